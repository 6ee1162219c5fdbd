/** Compares generated state machines whose variables show only a part of their state. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Edges, type Step } from '../../../../conformance/workflows/review/edges.ts';
import type { Graph } from '../../../../conformance/workflows/review/graph.ts';
import { hashOf } from '../../../../conformance/workflows/review/graph-hash.ts';
import { Labels } from '../../../../conformance/workflows/review/labels.ts';
import { compareGraphs } from '../../../../conformance/workflows/review/searched.ts';

/** For each state and call, the next state. The machine starts in state 0. */
type Machine = readonly (readonly number[])[];

const SIZE = 6;
const labels = new Labels();
const CALLS = ['A', 'B'].map((action) => labels.of({ action, parameters: [] }));
const NO_CHANGE = { steps: [], hidden: [] };
const options = { labels, goOn: () => true };

/** The only variable is the parity of the state. A call that leaves it alone is a refusal. */
const variableOf = (state: number) => 1 + (state % 2);
const next = (machine: Machine, state: number, call: number) => machine[state]?.[call] ?? 0;

function graphOf(machine: Machine, hidden: Step<number>['kind'] = 'refused'): Graph {
  const edges = new Edges();
  const reached = new Set([0]);
  for (const from of reached) {
    const steps = CALLS.flatMap((label): Step<number>[] => {
      const to = next(machine, from, label);
      const kind = variableOf(to) === variableOf(from) ? hidden : 'visible';
      reached.add(to);
      return to === from ? [] : [{ label, kind, to }];
    });
    edges.set(
      from,
      steps,
      steps.map(({ to }) => to),
    );
  }
  return {
    edges,
    states: [...machine.keys()].map(variableOf),
    initial: [variableOf(0)],
    initialKeys: [''],
    count: reached.size,
    refuted: new Map(),
    sameness: { formMatters: false },
  } as unknown as Graph;
}

/** Two machines with n states in all that differ do so within n calls. */
function differ(old: Machine, now: Machine, a = 0, b = 0, depth = 2 * SIZE): boolean {
  if (variableOf(a) !== variableOf(b)) return true;
  return (
    depth > 0 &&
    CALLS.some((call) => differ(old, now, next(old, a, call), next(now, b, call), depth - 1))
  );
}

const state = fc.noBias(fc.nat(SIZE - 1));
const machines = fc.array(fc.tuple(state, state), { minLength: SIZE, maxLength: SIZE });

test('an edit is found if and only if some sequence of calls shows it, and its path does', () => {
  let missedByVariables = 0;
  fc.assert(
    fc.property(machines, state, state, (old: Machine, from, to) => {
      const now = old.with(from, [to, next(old, from, 1)]);
      const { steps, hidden, doubt } = compareGraphs(graphOf(old), graphOf(now), options);

      expect(doubt).toBeUndefined();
      expect(steps.length + hidden.length > 0).toBe(differ(old, now));
      for (const { nearest } of hidden) {
        const calls = [...nearest.way().labels, nearest.label];
        const end = (machine: Machine) => calls.reduce((at, call) => next(machine, at, call), 0);
        expect(variableOf(end(old))).not.toBe(variableOf(end(now)));
      }
      if (steps.length === 0 && hidden.length > 0) missedByVariables += 1;
    }),
    { numRuns: 500 },
  );
  expect(missedByVariables).toBeGreaterThan(10);
});

test('a new hidden counter of calls is no change', () => {
  fc.assert(
    fc.property(machines, (old) => {
      const counting = [...old.map((row) => row.map((to) => to + SIZE)), ...old];
      expect(compareGraphs(graphOf(old), graphOf(counting), options)).toEqual(NO_CHANGE);
    }),
  );
});

test('paths that cannot be followed give a doubt, and no change', () => {
  const lazy = graphOf(
    [
      [2, 0],
      [1, 1],
      [2, 1],
    ],
    'internal',
  );
  const other = graphOf(
    [
      [0, 2],
      [1, 1],
      [2, 1],
    ],
    'internal',
  );
  const doubtful = { ...NO_CHANGE, doubt: expect.stringContaining('only some paths') };

  expect(compareGraphs(lazy, lazy, options)).toEqual(NO_CHANGE);
  expect(compareGraphs(lazy, other, options)).toEqual(doubtful);

  lazy.edges.set(0, [{ label: 0, kind: 'internal', isInexact: true, to: 2 }], [2]);
  expect(compareGraphs(lazy, lazy, options)).toEqual(doubtful);
});

test('hashes differ if a sequence of calls shows an edit, and ignore the numbers of states', () => {
  const hash = (machine: Machine) => hashOf(graphOf(machine), labels, (value) => value);
  // These two states have the same variables.
  const swapped = (n: number) => (n === 1 || n === 3 ? 4 - n : n);
  fc.assert(
    fc.property(machines, state, state, (old: Machine, from, to) => {
      const now = old.with(from, [to, next(old, from, 1)]);
      if (differ(old, now)) expect(hash(now)).not.toBe(hash(old));

      const renumbered = old.map((_, n) =>
        CALLS.map((call) => swapped(next(old, swapped(n), call))),
      );
      expect(hash(renumbered)).toBe(hash(old));
    }),
    { numRuns: 500 },
  );
});
