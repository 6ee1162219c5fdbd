import { afterEach, describe, expect, it, vi } from 'vitest';
import { checkModel } from '../../../../conformance/checker/published.ts';
import type { ParallelOptions } from '../../../../conformance/engines/embedded/check.ts';
import { WorkQueue } from '../../../../conformance/engines/embedded/queue.ts';
import {
  awaitLeaving,
  CONTROL_BYTES,
  JOINED,
  LEFT,
} from '../../../../conformance/engines/embedded/worker.ts';
import { CFG, counts, loaded, VALUES } from './support.ts';

/** Threads, and bytes of memory. */
const WAYS: readonly ParallelOptions[] = [
  { workers: 1, memory: 1 },
  { workers: 2 },
  { workers: 3, memory: 1 },
];

afterEach(() => vi.restoreAllMocks());

describe('a search by several threads', () => {
  it.each(WAYS)(
    'a parallel or disk-backed search counts as many states as a single-threaded search in memory (options %o)',
    (way) => {
      const alone = checkModel(loaded(VALUES, CFG).model);
      expect(alone.distinct).toBeGreaterThan(9_000);
      const result = loaded(VALUES, CFG).run(way);
      expect(counts(result)).toEqual(counts(alone));
      // With minimal memory, 9,000 states spill to disk several times.
      if (way.memory === undefined) expect(result.memory.disk).toBe(0);
      else expect(result.memory.disk).toBeGreaterThan(100_000);
    },
  );

  it.each([
    ['SYMMETRY Permuted'],
    ['VIEW Half'],
    ['CONSTRAINT Bounded'],
    ['ACTION_CONSTRAINT Forward\nCONSTRAINT Bounded'],
    ['CONSTRAINT Bounded\nSYMMETRY Permuted\nVIEW Half'],
  ])(
    'a search with SYMMETRY, a VIEW or constraints counts the same number of states with two threads as with one (%s)',
    (line) => {
      const body = `EXTENDS Naturals, FiniteSets, TLC
CONSTANT P
VARIABLES at, votes
Init == at = [p \\in P |-> 0] /\\ votes = {}
Step(p) == at[p] < 3 /\\ at' = [at EXCEPT ![p] = @ + 1] /\\ UNCHANGED votes
Vote(p, q) == votes' = votes \\cup {[by |-> p, for |-> q, at |-> at[p]]} /\\ UNCHANGED at
Next == \\E p \\in P : Step(p) \\/ (at[p] > 1 /\\ \\E q \\in P : Vote(p, q))
Spec == Init /\\ [][Next]_<<at, votes>>
Permuted == Permutations(P)
Half == <<at, Cardinality(votes)>>
Bounded == Cardinality(votes) < 4
Forward == \\A p \\in P : at'[p] >= at[p]`;
      const cfg = `SPECIFICATION Spec\nCONSTANT P = {p1, p2, p3}\nCHECK_DEADLOCK FALSE\n${line}`;
      const alone = checkModel(loaded(body, cfg).model);
      expect(counts(loaded(body, cfg).run({ workers: 2, memory: 1 }))).toEqual(counts(alone));
    },
  );

  const broken = (line: string): string => CFG.replace('INVARIANT Short', `INVARIANT ${line}`);

  it.each(WAYS)(
    'a parallel or disk-backed search finds a violation at the same depth as a single-threaded one (options %o)',
    (way) => {
      const m = loaded(VALUES, broken('Few'));
      const alone = checkModel(m.model);
      const result = m.run(way);
      expect([
        result.verdict,
        result.property,
        result.depth,
        result.trace?.states.length,
        result.complete,
      ]).toEqual(['safety', 'Few', alone.depth, alone.trace?.states.length, false]);
      // The last state violates the property, and each follows from the one before.
      const logs = (result.trace?.states ?? []).map((s) => m.model.heap.toText(s.values[0] ?? 0));
      expect(logs[0]).toBe('<<>>');
      expect(logs.at(-1)).toMatch(/^<<\[value \|-> 3, /);
      logs
        .slice(1)
        .forEach((log, i) =>
          expect(log === logs[i] || log.startsWith((logs[i] ?? '').slice(0, -2))).toBe(true),
        );
    },
  );

  it('a parallel search reports the same evaluation error as a single thread', () => {
    const way = { workers: 3, memory: 1 };
    const body = VALUES.replace('ToString(x) \\o', '(IF Len(log) = 4 THEN 1 ELSE ToString(x)) \\o');
    const alone = checkModel(loaded(body, CFG).model);
    const result = loaded(body, CFG).run(way);
    expect(alone.verdict).toBe('error');
    expect([
      result.verdict,
      result.message,
      result.error?.loc?.line,
      result.trace?.states.length,
    ]).toEqual(['error', alone.message, alone.error?.loc?.line, alone.trace?.states.length]);
  });

  it('a search with two threads finds a deadlock with a trace of the same length as a single-threaded search', () => {
    const way = { workers: 2, memory: 1 };
    const body = VALUES.replace('Len(log) < N\n', 'Len(log) < N /\\ seen = {}\n').replace(
      "seen' =",
      "log[i].value = 2 /\\ seen' =",
    );
    const cfg = CFG.replace('CHECK_DEADLOCK FALSE\n', '');
    const alone = checkModel(loaded(body, cfg).model);
    const dead = loaded(body, cfg).run(way);
    // One thread stops at the first state of the last level. Another thread may expand other states
    // of that level meanwhile.
    expect(alone.levels?.reduce((n, m) => n + m)).toBe(alone.distinct);
    expect(dead.distinct).toBeGreaterThanOrEqual(alone.distinct);
    const depth = alone.depth + (dead.distinct > alone.distinct ? 1 : 0);
    expect([dead.verdict, dead.depth, dead.trace?.states.length]).toEqual([
      'deadlock',
      depth,
      alone.trace?.states.length,
    ]);
    const levels = loaded(VALUES, CFG).run({ ...way, maxDepth: 4 });
    expect([levels.verdict, levels.message, levels.depth]).toEqual([
      'incomplete',
      'the limit of 4 levels was reached',
      4,
    ]);
    const states = loaded(VALUES, CFG).run({ ...way, maxStates: 1000 });
    expect([states.verdict, states.complete]).toEqual(['incomplete', false]);
    expect(states.distinct).toBeGreaterThan(1000);
  });

  it.each([
    { verdict: 'deadlock', next: "x = 1 /\\ x' = 3", depth: 2 },
    { verdict: 'deadlock', next: "x = 1 /\\ x' = 2", depth: 1 },
    { verdict: 'error', next: "x' = 3 + 1 \\div (2 - x)", depth: 2 },
    { verdict: 'safety', next: "x' = 3", depth: 2 },
  ])(
    'a two-thread search still gives the right state counts if the main thread is stalled (Next == $next)',
    ({ verdict, next, depth }) => {
      const body = `EXTENDS Naturals\nVARIABLE x\nInit == x \\in 1..2\nNext == ${next}\nStep == [][x = 2 => x' # 3]_x`;
      const cfg = 'INIT Init\nNEXT Next\nPROPERTY Step';
      const alone = checkModel(loaded(body, cfg).model);
      expect([alone.verdict, alone.depth]).toEqual([verdict, depth]);
      // Helpers load their own copy of the class, so only the first thread is held up.
      vi.spyOn(WorkQueue.prototype, 'take').mockImplementation(function (this: WorkQueue) {
        const never = new Int32Array(new SharedArrayBuffer(4));
        for (let i = 0; i < 10_000 && !this.ended; i++) Atomics.wait(never, 0, 0, 1);
        return undefined;
      });
      expect(counts(loaded(body, cfg).run({ workers: 2 }))).toEqual(counts(alone));
    },
  );

  it('the main thread keeps waiting for a busy worker thread even if a second worker starts and finishes in the meantime', () => {
    const control = new Int32Array(new SharedArrayBuffer(CONTROL_BYTES));
    control[JOINED] = 1;
    vi.spyOn(Atomics, 'load').mockImplementationOnce((_, index) => {
      const word = control[index];
      Atomics.add(control, JOINED, 1);
      Atomics.add(control, LEFT, 1);
      return word as never;
    });
    vi.spyOn(Atomics, 'wait').mockImplementation(() => {
      control[LEFT] = 2;
      return 'ok';
    });
    awaitLeaving(control);
    expect(control[LEFT]).toBe(2);
  });

  it('guard coverage from all threads adds up to the single-threaded coverage', () => {
    const alone = checkModel(loaded(VALUES, CFG).model, { coverage: true });
    expect(alone.coverage?.length).toBeGreaterThan(0);
    expect(loaded(VALUES, CFG).run({ workers: 2, coverage: true }).coverage).toEqual(
      alone.coverage,
    );
  });

  it('two threads count as many states as one thread even if a record variable gets a new set of fields late in the search', () => {
    const body = `EXTENDS Naturals
VARIABLES n, f
Init == n = 0 /\\ f = [a |-> 0, b |-> 0]
Next == n < 5000 /\\ n' = n + 1 /\\ f' = IF n = 4000 THEN [c |-> 1] ELSE [a |-> n % 7, b |-> n % 3]
Spec == Init /\\ [][Next]_<<n, f>>`;
    const cfg = 'SPECIFICATION Spec\nCHECK_DEADLOCK FALSE';
    expect(counts(loaded(body, cfg).run({ workers: 2 }))).toEqual(
      counts(checkModel(loaded(body, cfg).model)),
    );
  });
});
