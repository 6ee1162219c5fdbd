import { match as original, P } from 'ts-pattern';
import { describe, expect, it } from 'vitest';
import { match } from '../../../src/core/index.ts';

type Match = (value: unknown) => unknown;

const VALUES: readonly unknown[] = [
  { type: 'a' },
  { type: 'b', n: 1 },
  { type: 'b', n: 2 },
  { type: 'c', n: 2 },
  { type: 'd' },
  { type: 1 },
  { n: 1 },
  ['a'],
  'a',
  null,
  undefined,
];

/** Each chain has one kind of arm after an arm that the shortcut can skip. */
function chains(m: typeof match): Readonly<Record<string, Match>> {
  const start = (value: unknown) => m<unknown, unknown>(value).with({ type: 'a' }, () => 'first');
  const rest = (): string => 'rest';
  return {
    'several patterns': (x) =>
      start(x)
        .with({ type: 'b' }, { type: 'c' }, { type: 'd' }, (found) => found)
        .otherwise(rest),
    'a second field': (x) =>
      start(x)
        .with({ type: 'b', n: 1 }, () => 1)
        .with({ type: 'b' }, () => 2)
        .otherwise(rest),
    'a guard': (x) =>
      start(x)
        .with(
          { type: 'b', n: P.number },
          ({ n }) => n > 1,
          () => 'guarded',
        )
        .otherwise(rest),
    'a selection': (x) =>
      start(x)
        .with({ type: 'c', n: P.select() }, (n) => n)
        .otherwise(rest),
    'a union': (x) =>
      start(x)
        .with({ type: P.union('c', 'd') }, () => 'union')
        .otherwise(rest),
    'no type': (x) =>
      start(x)
        .with({ n: 1 }, 'a', P.nullish, () => 'untagged')
        .otherwise(rest),
    'a predicate': (x) =>
      start(x)
        .when(
          (y) => y === VALUES[3],
          () => 'when',
        )
        .otherwise(rest),
    'a wildcard': (x) => start(x).with(P._, rest).exhaustive(),
    'no arm for the value': (x) => start(x).run(),
  };
}

function outcome(chain: Match | undefined, value: unknown): unknown {
  try {
    return chain?.(value);
  } catch (error) {
    return { thrown: String(error) };
  }
}

describe('match', () => {
  it.each(Object.keys(chains(match)))('gives the results of ts-pattern with %s', (name) => {
    const results = (m: typeof match): readonly unknown[] => VALUES.map((value) => outcome(chains(m)[name], value));
    expect(results(match)).toEqual(results(original));
  });

  it('throws if an exhaustive match has no arm for the value', () => {
    const dispatch = (x: { readonly type: 'a' }): number =>
      match(x)
        .returnType<number>()
        .with({ type: 'a' }, () => 1)
        .exhaustive();
    expect(() => dispatch(JSON.parse('{"type":"b"}'))).toThrow('no pattern matches value {"type":"b"}');
  });
});
