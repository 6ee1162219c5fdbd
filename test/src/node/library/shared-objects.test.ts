/** A state without a codec keeps the identity of its objects in a snapshot. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createTestCluster, SortedMap } from '../../../../src/node/library/index.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';
import { frozenCopy } from '../../../../src/node/server/values/json.ts';
import { NAMES } from './changes.ts';

const { app } = prepare<unknown, null>({ initial: null, apply: (state) => ({ state }) });
const frozen = (x: unknown) => (frozenCopy(x, 'state') as { copy: object }).copy;
const stored = (pieces: Iterable<unknown>) =>
  JSON.parse(JSON.stringify([...pieces].filter((piece) => piece !== undefined)));
const reloaded = (state: unknown) => app.load(stored(app.save({ state })))?.state;

/** Lists the values of a state, with a number for each object that has occurred before. */
function layout(x: unknown, numbers = new Map<object, number>()): unknown {
  if (typeof x !== 'object' || x === null) return x;
  if (numbers.has(x)) return `object ${numbers.get(x)}`;
  numbers.set(x, numbers.size);
  const entries = x instanceof SortedMap ? [...x] : Object.entries(x);
  return [x.constructor.name, ...entries.map(([key, part]) => [key, layout(part, numbers)])];
}

const shape = fc.record({
  kind: fc.constantFrom('object', 'wide', 'list', 'map'),
  earlier: fc.array(fc.nat(), { maxLength: 3 }),
});

const states = fc.array(shape, { minLength: 1, maxLength: 8 }).map((shapes) => {
  const made: object[] = [];
  for (const { kind, earlier } of shapes) {
    const values = earlier.map((n) => made[n % (made.length + 1)] ?? { n: 1 });
    const entries = values.map((value, n): [string, unknown] => [['z', '7', 'a'][n] ?? '', value]);
    const padding = Array.from({ length: kind === 'wide' ? 50 : 0 }, (_, n) => [`k${n}`, n]);
    const record = Object.fromEntries([...entries, ...padding]);
    made.push(frozen(kind === 'list' ? values : kind === 'map' ? new SortedMap(entries) : record));
  }
  return frozen(made);
});

it('restores which references lead to one object, and merges no others', () => {
  fc.assert(
    fc.property(states, (state) => {
      const copy = reloaded(state);
      expect(layout(copy)).toEqual(layout(state));
      expect(frozen(copy)).toBe(copy);
      expect(layout(reloaded(copy))).toEqual(layout(state));
    }),
    { seed: 1, numRuns: 300 },
  );
});

const indexed = (length: number) => {
  const all = frozen(Array.from({ length }, (_, id) => ({ id }))) as object[];
  return frozen({ all, reversed: all.toReversed() }) as { all: object[]; reversed: object[] };
};
const isIndexed = ({ all, reversed }: ReturnType<typeof indexed>) =>
  all.every((item, n) => item === reversed.at(-1 - n));

it('pauses in a large state, while other snapshots of its objects start and are cancelled', () => {
  const state = indexed(20_000);
  const other = frozen({ first: [], all: state.reversed, reversed: state.all });
  const [first, cancelled, second] = [state, state, other].map((one) =>
    app.save({ state: one })[Symbol.iterator](),
  );
  const pieces: unknown[][] = [[], []];
  pieces[0]?.push(first?.next().value);
  cancelled?.next();
  for (let turn = 0; turn < 100; turn++)
    for (const [n, source] of [first, second].entries()) pieces[n]?.push(source?.next().value);
  expect(pieces[0]?.slice(0, 2)).toEqual([undefined, undefined]);
  expect(pieces.map((some) => isIndexed(app.load(stored(some))?.state as never))).toEqual([
    true,
    true,
  ]);
});

it('writes the pieces of a state without repeats alone, so that they need no head', () => {
  expect(stored(app.save({ state: frozen([{}, {}]) }))).toEqual([[[0], [1], [], [1], [], []]]);
});

it.each([2, 20_000])(
  'removes the current one of %i jobs by === after a restart',
  async (length) => {
    interface Queue {
      readonly jobs: readonly object[];
      readonly current?: object | undefined;
    }
    const cluster = createTestCluster({
      members: NAMES,
      initial: { jobs: Array.from({ length }, () => ({ name: 'backup' })) } as Queue,
      apply: ({ jobs, current }: Queue, command: 'start' | 'finish') => ({
        state:
          command === 'start'
            ? { jobs, current: jobs[1] }
            : { jobs: jobs.filter((job) => job !== current) },
      }),
    });
    await cluster.member('a').submit('start');
    await cluster.member('a').snapshot();
    cluster.crash('a');
    await cluster.start('a');
    await cluster.member('a').submit('finish');
    expect(await cluster.member('a').read(({ jobs }) => jobs.length)).toBe(length - 1);
  },
);
