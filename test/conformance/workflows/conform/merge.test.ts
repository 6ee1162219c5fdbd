/** The reports of one model merge alike in any order and grouping, and lose no caveat. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  type Caveat,
  caveatNotes,
  gap,
  gapsIn,
  isLimit,
  type PlainResult,
} from '../../../../conformance/runner/index.ts';
import {
  type Limit,
  NAMES,
  ONE_WAY,
  unread,
} from '../../../../conformance/runner/notes/caveats.ts';
import { moduleAddress } from '../../../../conformance/support/threads.ts';
import {
  byModel,
  type ModelReport,
} from '../../../../conformance/workflows/conform/model-report.ts';
import { emptyReport } from '../../../../conformance/workflows/conform/run.ts';
import { module, project } from '../../runner/stateful/support.ts';

const count = fc.nat(9);
const names = fc.shuffledSubarray(['A', 'B', 'C']);
const counts = fc.dictionary(fc.constantFrom('A', 'B', 'C'), count, { noNullPrototype: true });
const isSet = fc.constant(true as const);

const LIFTABLE: Limit = { kind: 'untried', text: 'failures' };
const gapOf = (name: string): Caveat =>
  gap('hidden', name, name, { syntax: 'binding', where: 'b.ts', accepted: { hidden: ['A'] } });

const caveat: fc.Arbitrary<readonly Caveat[]> = fc.oneof(
  names.map((some) => some.map(gapOf)),
  names.map(unread),
  names.map((some) => some.map((text): Limit => ({ kind: 'unproved', text }))),
  names.map((some): Limit[] => [{ kind: 'untried', text: `calls of ${NAMES}`, names: some }]),
  fc.constantFrom<Limit[]>([ONE_WAY], [LIFTABLE], [{ ...LIFTABLE, isLifted: true }]),
);

const ending = fc.constantFrom<Partial<PlainResult>>(
  { verdict: 'identical', message: undefined },
  { verdict: 'identical', message: undefined },
  { verdict: 'divergent', message: 'a difference' },
  { verdict: 'incomplete', message: 'interrupted', cause: 'interrupted' },
  {
    verdict: 'incomplete',
    message: 'Safe does not hold',
    violation: { kind: 'invariant', name: 'Safe', source: 'M.tla:1', path: [] },
  },
);

const live = fc.record(
  {
    compared: names,
    deviations: counts,
    notes: names,
    seed: count,
    isPathLonger: isSet,
    longRuns: fc.record({ count, calls: count }),
    races: fc.record(
      {
        states: count,
        transitions: count,
        runs: count,
        conflicts: fc.record({ tried: count, all: count }),
      },
      { requiredKeys: ['states', 'transitions'] },
    ),
  },
  { requiredKeys: ['compared', 'deviations'] },
);

const figures = fc.record(
  {
    complete: fc.boolean(),
    states: count,
    transitions: count,
    depth: count,
    seconds: count,
    actions: counts.map((byName) => new Map(Object.entries(byName))),
    caveats: fc.array(caveat, { maxLength: 3 }).map((lists) => lists.flat()),
    live,
    levels: fc.array(count),
    untakenSteps: names,
    inferred: fc.record({ isOneToOne: fc.boolean() }),
    choices: names.map((some) => some.map((action) => ({ action, count: 1, example: action }))),
    audit: fc.record({ states: count, unevaluated: fc.constant([]) }),
    properties: fc.record({ checked: names, notChecked: names, testedParts: names }),
  },
  { requiredKeys: ['caveats'] },
);

const about = fc.record(
  {
    relation: fc.constantFrom('identical', 'refines'),
    unapplied: names,
    looksBeyond: isSet,
    cached: isSet,
  },
  { requiredKeys: [] },
);

const EMPTY = emptyReport('lock');
const report = fc.tuple(about, figures, ending).map(
  ([own, found, end]): ModelReport => ({
    ...EMPTY,
    ...own,
    details: end.message ?? '',
    result: { ...EMPTY.result, ...found, ...end },
  }),
);
const reports = fc.array(report, { minLength: 2, maxLength: 6 });

/** Sorts each list, because lists follow the order of the reports. */
function sorted(data: unknown): unknown {
  const byText = (a: unknown, b: unknown): number =>
    JSON.stringify(a).localeCompare(JSON.stringify(b));
  if (data instanceof Map || Array.isArray(data)) return [...data].map(sorted).sort(byText);
  if (typeof data !== 'object' || data === null) return data;
  const fields = Object.entries(data).filter(([, value]) => value !== undefined);
  // A list of names becomes part of a line, so its order must not vary.
  const own = fields.map(([key, value]) => [key, key === 'names' ? value : sorted(value)]);
  return Object.fromEntries(own.sort(byText));
}

describe('the reports of one model', () => {
  test('merge alike in any order', () => {
    const orders = reports.chain((all) =>
      fc.tuple(fc.constant(all), fc.shuffledSubarray(all, { minLength: all.length })),
    );
    fc.assert(
      fc.property(orders, ([all, shuffled]) => {
        expect(sorted(byModel(shuffled))).toEqual(sorted(byModel(all)));
      }),
    );
  });

  test('merge alike in any grouping', () => {
    const inGroups = (
      all: readonly ModelReport[],
      cuts: readonly number[],
    ): readonly ModelReport[] => {
      const [cut, ...later] = cuts;
      if (cut === undefined || all.length < 2) return byModel(all);
      const at = 1 + (cut % (all.length - 1));
      return byModel([...inGroups(all.slice(0, at), later), ...inGroups(all.slice(at), later)]);
    };
    fc.assert(
      fc.property(reports, fc.array(count, { minLength: 1 }), (all, cuts) => {
        expect(inGroups(all, cuts)).toEqual(byModel(all));
      }),
    );
  });

  test('keep every gap, every limit with its names, and every failure', () => {
    fc.assert(
      fc.property(reports, (all) => {
        const merged = byModel(all)[0]?.result ?? expect.unreachable();
        const given = all.flatMap(({ result }) => result.caveats);
        expect(gapsIn(merged.caveats)).toEqual(expect.arrayContaining([...gapsIn(given)]));
        for (const { text, names: own = [] } of given.filter(isLimit)) {
          const kept = merged.caveats.filter(isLimit).filter((limit) => limit.text === text);
          expect(kept.map((limit) => limit.names ?? [])).toEqual([
            expect.arrayContaining([...own]),
          ]);
        }
        const hasPassed = all.every(({ result }) => result.verdict === 'identical');
        expect([merged.verdict === 'identical', merged.complete]).toEqual([hasPassed, false]);
      }),
    );
  });
});

test('no verdict is made from a gap whose acceptance has not been looked up', () => {
  const caveats = [{ of: 'hidden', name: 'key', text: 'hidden state' }] as const;
  expect(() => caveatNotes([{ binding: 'lock', caveats }])).toThrow('hidden=key');
});

describe('the order of two trace files does not change what was not tried', () => {
  const folder = project();
  const api = moduleAddress(
    new URL('../../../../conformance/runner/stateful/index.ts', import.meta.url),
  );
  const upTo = (last: number): string =>
    Array.from({ length: last + 1 }, (_, x) => JSON.stringify({ x })).join('\n');
  folder.write({
    ...module(
      'Far',
      "VARIABLE x\nInit == x = 0\nAdd == x < 80 /\\ x' = x + 1\nLook == UNCHANGED x\nNext == Add \\/ Look",
    ),
    'short.json': upTo(1),
    // The random calls before a replay must not get this far.
    'long.json': upTo(72),
  });

  async function notTried(file: string, handlers: string): Promise<readonly string[]> {
    folder.write({
      [file]: `import { liveBinding } from ${JSON.stringify(api)};
export const far = liveBinding({
  spec: 'Far.tla',
  create: (_, { wrap }) => ({ x: 0, db: wrap('db', { save(x) { if (x > 70) throw new Error('full'); } }) }),
  handlers: { ${handlers} },
  read: ({ x }) => ({ x }),
});`,
    });
    const replay = async (...traces: readonly string[]): Promise<readonly string[]> => {
      const { code, out } = await folder.run(['replay', file, ...traces, '--json']);
      expect(code).toBe(0);
      return JSON.parse(out).models[0].live.notTried.toSorted();
    };
    const shortFirst = await replay('short.json', 'long.json');
    expect(shortFirst).toEqual(await replay('long.json', 'short.json'));
    return shortFirst;
  }

  test('if only the long one sets a timer', async () => {
    const handlers =
      'Add(s) { if (s.x < 80 && ++s.x === 71) setTimeout(() => {}, 100); }, Look() {}';
    expect(await notTried('timer.mjs', handlers)).toContain('late timers (`lateTimers`)');
  });

  test('if only the long one has results of a second action', async () => {
    const handlers = 'Add(s) { if (s.x < 80 && ++s.x > 70) return s.x; }, Look: (s) => s.x';
    expect(await notTried('results.mjs', handlers)).toEqual([
      'comparing the results of Add, Look with the specification (`returns`)',
    ]);
  });

  test('if a wrapped call fails only in the long one', async () => {
    const handlers =
      'async Add(s) { if (s.x < 80) await s.db.save(++s.x).catch(() => {}); }, Look() {}';
    expect((await notTried('failure.mjs', handlers)).join()).not.toContain('failures');
  });
});
