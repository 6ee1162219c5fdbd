import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { BehaviourGraph, GraphAssembly, Heap } from '../../../../conformance/checker/index.ts';
import { THRESHOLDS } from '../../../../conformance/checker/values/thresholds.ts';
import { type ParallelOptions, whyAlone } from '../../../../conformance/engines/embedded/check.ts';
import { modelAgain } from '../../../../conformance/engines/embedded/load.ts';
import { expectSameInThreads } from './graphs.ts';
import { loaded } from './support.ts';

const BODY = `EXTENDS Naturals, TLC
CONSTANT P
VARIABLES x, y, r
vars == <<x, y, r>>
Init == x = [p \\in P |-> 0] /\\ y \\in 0 .. 1 /\\ r = [a |-> 0]
Done == \\A p \\in P : x[p] = 4
Inc(p) == y = 1 /\\ x[p] < 4 /\\ x' = [x EXCEPT ![p] = @ + 1] /\\ UNCHANGED <<y, r>>
Flip == ~Done /\\ y' = 1 - y /\\ UNCHANGED <<x, r>>
Next == Flip \\/ \\E p \\in P : Inc(p)
Unfair == Init /\\ [][Next]_vars
Direct == Init /\\ [][\\E p \\in P : Inc(p) \\/ (y = 0 /\\ Flip)]_vars
Weak == Unfair /\\ WF_y(Flip) /\\ \\A p \\in P : WF_vars(Inc(p))
Strong == Unfair /\\ WF_y(Flip) /\\ \\A p \\in P : SF_<<x[p]>>(Inc(p))
Reshaped == Init /\\ [][Next \\/ (Done /\\ r' = [b |-> 1] /\\ x' \\in [P -> 0 .. 3] /\\ y' = y)]_vars /\\ WF_vars(Next)
Endless == Init /\\ [][Next \\/ (r' = [a |-> r.a + 1] /\\ UNCHANGED <<x, y>>)]_vars /\\ WF_vars(Next)
Ends == <>Done /\\ <>[][y' = y]_vars /\\ (y = 2 ~> Done)
Stays == [](y = 0 => []~Done)
Fails == <>(1 \\div (IF Done THEN 0 ELSE 1) = 2)
Small == \\E p \\in P : x[p] < 3
Perms == Permutations(P)`;

const config = (text: string): string =>
  `CONSTANT P = {p, q, s}\nCHECK_DEADLOCK FALSE\nSPECIFICATION ${text}`;

const CASES: readonly (readonly [string, string, object, ParallelOptions?])[] = [
  [
    'a property that holds',
    'Strong PROPERTY Ends',
    { verdict: 'ok', memory: { disk: 0 } },
    { workers: 3, memory: 1, audit: 'all' },
  ],
  [
    'a constraint that cuts off all fair behaviours',
    'Strong PROPERTY Ends CONSTRAINT Small',
    { vacuous: expect.arrayContaining(['Ends']) },
  ],
  [
    'a cycle under SYMMETRY',
    'Weak PROPERTY Ends SYMMETRY Perms',
    { verdict: 'liveness', audit: { confirmed: true } },
    { cycles: 'at the end' },
  ],
  [
    'a cycle among infinitely many states',
    'Endless PROPERTY Ends',
    { verdict: 'liveness', complete: false },
  ],
  [
    'a finite counterexample',
    'Unfair PROPERTY Stays',
    { verdict: 'safety', audit: { confirmed: true } },
  ],
  // With other states on the deadlock's level, timing would decide whether the graph gets that far.
  [
    'a deadlock in the same state',
    'Direct PROPERTY Stays',
    { verdict: 'deadlock', besides: { property: 'Stays' } },
    { checkDeadlock: true },
  ],
  ['a predicate that cannot be evaluated', 'Strong PROPERTY Fails', { verdict: 'error' }],
  ['a limit', 'Strong PROPERTY Ends', { verdict: 'incomplete' }, { maxStates: 100 }],
  [
    'a cycle after a change of layout',
    'Reshaped PROPERTY Ends',
    { verdict: 'liveness' },
    { cycles: 'at the end' },
  ],
];

describe('temporal properties in several threads', () => {
  it.for(CASES)(
    'threads give the same graph, verdict and counterexample as one thread: %s',
    ([, text, expected, options]) => {
      const spec = { path: 'M.tla', text: `---- MODULE M ----\n${BODY}\n====\n` };
      const sources = {
        cwd: '.',
        spec,
        config: { path: 'M.cfg', text: config(text) },
        modules: new Map(),
      };
      const thresholds = {
        ...THRESHOLDS,
        queueBlock: 64,
        fingerprintChunk: 4,
        firstCycleCheck: 50,
        sampledStates: 8,
        sampledSteps: 2,
      };
      const load = () => modelAgain(sources, new Heap(undefined, thresholds));
      expect(expectSameInThreads(load, sources, { vacuity: true, ...options })).toMatchObject(
        expected,
      );
    },
  );

  it('a lost piece of the graph is an internal error, and not a pass', () => {
    const lost = vi.spyOn(GraphAssembly.prototype, 'receive').mockImplementationOnce(() => {});
    onTestFinished(() => lost.mockRestore());
    expect(() =>
      loaded(BODY, config('Weak PROPERTY Ends')).run({ workers: 2, alone: Infinity }),
    ).toThrow('the graph lacks states');
  });

  it('a step to a state that went to disk ends the search as out of memory', () => {
    const assembly = new GraphAssembly(
      new BehaviourGraph({ tests: [], testOf: [], isExact: true }),
      1,
    );
    const piece = { first: Int32Array.of(0, 2), to: Int32Array.of(0, -1), bits: new Int32Array(0) };
    expect(() => assembly.receive(piece)).toThrow('do not fit into memory');
  });

  it('temporal properties under a VIEW are checked by one thread', () => {
    expect(whyAlone(loaded(BODY, config('Weak PROPERTY Ends VIEW vars')).model)).toContain('VIEW');
  });
});
