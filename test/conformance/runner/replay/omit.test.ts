/** A trace binding whose `read` leaves out nested fields. */
import { describe, expect, test } from 'vitest';
import { toJson } from '../../../../conformance/runner/compare/to-json.ts';
import { differences } from '../../../../conformance/runner/replay/plain-values.ts';
import { liveBinding, traceBinding } from '../../../../conformance/runner/stateful/index.ts';
import { moduleAddress } from '../../../../conformance/support/threads.ts';
import { expectLockstep, expectReplay } from '../../../../conformance/workflows/vitest/index.ts';
import { module, project } from '../stateful/support.ts';
import { quintTrace } from './itf.ts';

const folder = project();
const map = (...pairs: readonly unknown[]): object => ({ '#map': pairs });
const set = (...elements: readonly unknown[]): object => ({ '#set': elements });
const trace = (values: readonly unknown[]): string =>
  quintTrace(
    folder,
    values.map((v) => ['Step', { v }]),
  );

/** Replays a trace of the variable `v` on code that shows the given values in turn. */
function replay(recorded: readonly unknown[], shown: readonly unknown[], omit?: string[]) {
  return expectReplay(
    traceBinding({
      create: () => ({ at: 0 }),
      handlers: { Step: (s) => s.at++ },
      read: ({ at }) => ({ v: shown[at] }),
      omit,
    }),
    trace(recorded),
  );
}

const [ab0, ab1, ab2] = [0, 1, 2].map((n) => ({ a: n, b: n }));
const [a0, a1, a2] = [0, 1, 2].map((a) => ({ a }));
const NONE = { tag: 'None', value: { '#tup': [] } };

test.each<[string, unknown[], unknown[], string]>([
  ['a record', [ab0, ab1], [a0, a1], 'v.b'],
  ['a nested record', [{ r: ab0 }, { r: ab1 }], [{ r: a0 }, { r: a1 }], 'v.r.b'],
  ["a map's values", [map(), map(['k', ab1])], [{}, { k: a1 }], 'v[*].b'],
  [
    'the values of a map with tuple keys',
    [map(), map([[1, 2], ab1])],
    [[], [[[1, 2], a1]]],
    'v[*].b',
  ],
  ["a list's elements", [[], [ab1, ab2]], [[], [a1, a2]], 'v[*].b'],
  ["a set's elements", [set(), set(ab1, ab2, { a: 1, b: 9 })], [[], [a2, a1, a1]], 'v[*].b'],
  [
    "a variant's value",
    [NONE, { tag: 'Some', value: ab1 }],
    [
      { tag: 'None', value: [] },
      { tag: 'Some', value: a1 },
    ],
    'v.value.b',
  ],
])(
  'read may leave out a field of %s only if omit lists it, and the verdict names it',
  async (_, recorded, shown, name) => {
    expect((await replay(recorded, shown, [name])).claim).toContain(`Not compared: ${name},`);
    await expect(replay(recorded, shown)).rejects.toThrow('DIVERGENT');
  },
);

test.each<[string, unknown[], unknown[], string]>([
  ['a field disappears', [ab0, ab1], [ab0, a1], 'v.b: the trace has 1, the code has nothing'],
  [
    'a field becomes undefined',
    [ab0, ab1],
    [ab0, { a: 1, b: undefined }],
    'v.b: the trace has 1, the code has null',
  ],
  [
    'a field is always undefined',
    [ab0, ab1],
    [0, 1].map((a) => ({ a, b: undefined })),
    'v.b: the trace has 0, the code has null',
  ],
  ['a field appears later', [ab0, ab1], [a0, ab1], 'v.b: the trace has 0, the code has nothing'],
  [
    'only some elements have a field',
    [[], [ab1, ab2]],
    [[], [ab1, a2]],
    'v[1].b: the trace has 2, the code has nothing',
  ],
  [
    'a field is misspelled',
    [ab0, ab1],
    [0, 1].map((a) => ({ a, c: a })),
    'v.c: the trace has nothing',
  ],
  [
    'a map lacks a key',
    [map(['a', 0], ['b', 0]), map(['a', 1], ['b', 1])],
    [a0, a1],
    'v.b: the trace has 0, the code has nothing',
  ],
  [
    'a growing record lacks a key',
    [a0, ab1],
    [a0, a1],
    'v.b: the trace has 1, the code has nothing',
  ],
  [
    'a function that was empty lacks a key',
    [[], ab1],
    [{}, a1],
    'v.b: the trace has 1, the code has nothing',
  ],
  ["a map's key lacks a field", [map(), map([ab1, 1])], [[], [[a1, 1]]], 'an element of v'],
  [
    'a set lacks an element that differs only in that field',
    [set(), set(ab1, { a: 1, b: 9 })],
    [[], [a1]],
    'an element of v',
  ],
  ['a record is empty', [ab0, ab1], [{}, {}], 'v.a: the trace has 0, the code has nothing'],
  [
    'a nested record is empty',
    [0, 1].map((a) => ({ a, r: ab0 })),
    [0, 1].map((a) => ({ a, r: {} })),
    'v.r.a: the trace has 0',
  ],
])('a replay does not pass if %s', async (_, recorded, shown, message) => {
  await expect(replay(recorded, shown)).rejects.toThrow(message);
});

test('the verdict says if whole variables are compared but never change', async () => {
  expect((await replay([a0, a0], [a0, a0])).claim).toContain('no step changes what `read` returns');
});

test('the JSON names the fields that were left out', async () => {
  const live = moduleAddress(
    new URL('../../../../conformance/runner/stateful/index.ts', import.meta.url),
  );
  folder.write({
    'binding.mjs': `import { traceBinding } from ${JSON.stringify(live)};
export default traceBinding({ create: () => ({ a: 0 }), handlers: { Step: (v) => v.a++ }, read: (v) => ({ v }), omit: ['v.b'] });`,
  });
  const { code, out } = await folder.run([
    'replay',
    'binding.mjs',
    trace([ab0, ab1]),
    '--json',
    '--workers',
    '1',
  ]);
  expect([code, JSON.parse(out).models]).toMatchObject([
    0,
    [{ live: { compared: ['v'], notCompared: ['v.b'] } }],
  ]);
});

test('each record of a set is compared once, although the code has another order and fewer fields', () => {
  const records = Array.from({ length: 500 }, (_, id) => ({
    id,
    note: 'x',
    to: { host: 'h', port: id },
  }));
  const shown = records.map(({ id }) => ({ to: { port: id, host: 'h' }, id })).reverse();
  let comparisons = 0;
  const omits = (_: unknown, field: string): boolean => field === 'note' && ++comparisons > 0;
  expect(differences(new Set(records), toJson(shown, ''), 'v', { omits })).toEqual([]);
  expect(comparisons).toBe(500);
});

describe('with omit', () => {
  const accounts = [0, 1].map((n) => ({ ann: { a: n, b: 0 }, bob: { a: 0, b: n } }));
  const shown = [0, 1].map((n) => ({ ann: { a: n }, bob: a0 }));

  test('[*] also stands for the keys of a map that is written as a record', async () => {
    expect((await replay(accounts, shown, ['v[*].b'])).claim).toContain('Not compared: v[*].b,');
  });

  test('the other fields are compared', async () => {
    await expect(replay([ab0, ab1], [a0, a2], ['v.b'])).rejects.toThrow(
      'v.a: the trace has 1, the code has 2',
    );
  });

  test('a trace in which only the omitted field changes does not pass', async () => {
    await expect(replay([ab0, { a: 0, b: 1 }], [a0, a0], ['v.b'])).rejects.toThrow(
      'nothing was compared',
    );
  });

  test.each(['w', 'v.c', 'v.ann.c', 'v[*].c', 'v[*].a.b', 'v[ann].b'])(
    'the misspelled entry %s is an error, although read returns everything',
    async (path) => {
      await expect(replay(accounts, accounts, [path])).rejects.toThrow(
        `\`omit\` lists ${path}, which the trace does not have`,
      );
    },
  );

  test('an entry may name the fields of a collection that stays empty', async () => {
    const states = [0, 1].map((a) => ({ a, list: [] }));
    expect((await replay(states, states, ['v.list[*].b'])).traces).toHaveLength(1);
  });

  test('an entry with a question mark applies to the traces that have it', async () => {
    expect((await replay([a0, a1], [a0, a1], ['v.b?', 'w?'])).claim).not.toContain('Not compared');
    expect((await replay([ab0, ab1], [a0, a1], ['v.b?'])).claim).toContain('Not compared: v.b,');
  });

  test('a lost account is a difference', async () => {
    const lost = shown.map(({ ann }) => ({ ann }));
    await expect(replay(accounts, lost, ['v[*].b'])).rejects.toThrow('v.bob: the trace has');
  });

  test("a map's keys cannot be listed", () => {
    expect(() => replay(accounts, [{}, {}], ['v[*]'])).toThrow('cannot be left out');
  });

  test('a listed field must not be returned', async () => {
    await expect(replay([ab0, ab1], [ab0, ab1], ['v.b'])).rejects.toThrow('although `omit` lists');
  });

  test.each<[string[] | undefined, string | undefined]>([
    [undefined, '`read` leaves out y, which `omit` does not list'],
    [['y', 'z'], '`omit` lists z'],
    [['y'], undefined],
    [[], '`read` leaves out y, which `omit` does not list'],
    [['x', 'y'], '`omit` lists x, but the binding supplies that'],
  ])('%j is checked against the variables that read returns', async (omit, error) => {
    const body = "VARIABLES x, y\nInit == x = 0 /\\ y = 0\nSet == x' = 1 /\\ y' = 1\nNext == Set";
    folder.write(module('Two', body));
    const code = {
      create: () => ({ x: 0 }),
      handlers: { Set: (s: object) => Object.assign(s, { x: 1 }) },
      read: (s: object) => s,
      omit,
    };
    const path = quintTrace(
      folder,
      [0, 1].map((x) => ['Set', { x, y: x }]),
    );
    const live = liveBinding({ spec: 'Two.tla', ...code });
    const options = { root: folder.path };
    for (const run of [
      () => expectLockstep(live, options),
      () => expectReplay(live, path, options),
      () => expectReplay(traceBinding(code), path),
    ])
      expect(await run().then(() => undefined, String)).toEqual(
        error && expect.stringContaining(error),
      );
  });
});
