/**
 * Compares the behaviour graph of an optimized search with the graph in which every temporal atom
 * is evaluated in every step.
 */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compileProgram } from '../../../../conformance/checker/compile/program/program.ts';
import type { TemporalUse } from '../../../../conformance/checker/compile/program/temporal.ts';
import { plainLayout } from '../../../../conformance/checker/compile/runtime/layout.ts';
import { BehaviourGraph } from '../../../../conformance/checker/explore/behaviour-graph.ts';
import { Search } from '../../../../conformance/checker/explore/bfs.ts';
import { learnLayout } from '../../../../conformance/checker/explore/sampling.ts';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';
import type { Model } from '../../../../conformance/checker/semantics/model.ts';

const INNER = `---- MODULE Inner ----
EXTENDS Integers
VARIABLE n
Up(k) == n < k /\\ n' = n + 1
Fair(k) == WF_n(Up(k))
====`;

const BODY = `EXTENDS Integers, TLC
VARIABLES x, y, s
vars == <<x, <<y, s>>>>
P == 1 .. 2
Init == x = [p \\in P |-> 0] /\\ y = 0 /\\ s = {}
Inc(p) == x[p] < 2 /\\ x' = [x EXCEPT ![p] = @ + 1] /\\ UNCHANGED <<y, s>>
Set(p, v) == x' = [x EXCEPT ![p] = v] /\\ UNCHANGED <<y, s>>
Flip == y' = 1 - y /\\ UNCHANGED <<x, s>>
Send(p) == s' = s \\cup {p} /\\ y' \\in {0, y} /\\ x' = x
Take(p) == p \\in s /\\ s' = s \\ {p} /\\ UNCHANGED <<x, y>>
Next == Flip \\/ (\\E p \\in P : Inc(p) \\/ Send(p) \\/ \\E v \\in 0 .. 1 : Set(p, v)) \\/ \\E p \\in s : Take(p)
I == INSTANCE Inner WITH n <- x[1] + y
Weak(A, v) == WF_v(A)
Of(p) == SF_vars(Inc(p) \\/ Send(3 - p))
Small == x[1] + x[2] < 3
Still == x'[1] = x[1] \\/ y = 1
Moves == vars' # vars
Level == TLCGet("level") < 4`;

function modelOf(fairness: string, property: string, more = ''): Model {
  const text = `---- MODULE M ----\n${BODY}\nSpec == Init /\\ [][Next]_vars /\\ ${fairness}\nProperty == ${property}\n====\n`;
  const config = { path: 'M.cfg', text: `SPECIFICATION Spec\nPROPERTY Property\n${more}\n` };
  return loadModel({ path: 'M.tla', text }, config, (name) =>
    name === 'Inner' ? { path: 'Inner.tla', text: INNER } : undefined,
  );
}

/** Each state's edges with their targets and the values of all atoms. */
function recorded(model: Model, use: TemporalUse, isLearned: boolean): readonly string[] {
  model.run.start({ mode: 'bfs', checkDeadlock: false, seed: 0 });
  model.run.save();
  const program = compileProgram(
    model,
    isLearned ? learnLayout(model) : plainLayout(model.module),
    { temporal: use },
  );
  const atoms = program.temporal?.atoms ?? expect.unreachable();
  const graph = new BehaviourGraph(atoms);
  const limits = { maxStates: Infinity, maxDepth: Infinity };
  const search = new Search(program, {
    ...limits,
    checkDeadlock: false,
    permutations: [],
    onProgress: undefined,
    graph,
  });
  search.run();
  expect(search.stop).toBeUndefined();
  return Array.from({ length: graph.states }, (_, state) => {
    const steps = [
      -1,
      ...Array.from(
        { length: graph.ends(state) - graph.begins(state) },
        (_, i) => graph.begins(state) + i,
      ),
    ];
    const bits = (step: number): string =>
      atoms.testOf
        .map((_, atom) => +graph.satisfies({ k: 'atom', atom, negated: false }, state, step))
        .join('');
    return steps.map((step) => `${graph.target(state, step)}:${bits(step)}`).join(' ');
  });
}

/** Fairness conditions, and whether the steps of the search decide them. */
const FAIRNESS: readonly (readonly [string, boolean])[] = [
  ['WF_vars(Next)', true],
  ['WF_y(Next)', true],
  ['SF_<<x, s>>(Flip \\/ Send(1))', true],
  ['\\A p \\in P : WF_vars(Inc(p))', true],
  ['\\A p \\in P : SF_vars(\\E v \\in 0 .. 1 : Set(p, v))', true],
  ['\\A p, q \\in P : WF_s(y = 0 /\\ x[q] > 0 /\\ Send(p))', true],
  ['\\A p \\in P : Of(p)', true],
  ['\\A p \\in P : SF_vars(Set(p, 2))', false],
  ['\\A p \\in P : SF_vars(Set(p, y))', false],
  ['\\A p \\in P : WF_vars(Take(p))', false],
  ["\\A p \\in P : SF_vars(Send(p) /\\ y' = 0)", false],
  ['\\A p \\in P : WF_<<x[p]>>(Inc(1))', false],
  ['\\A p \\in P : Weak(Inc(p), x)', false],
  ['\\A k \\in 1 .. 3 : I!Fair(k)', false],
  ['\\A p \\in P : LET q == 3 - p IN WF_vars(Inc(q))', false],
];

const PROPERTIES = [
  '<>(y = 1)',
  '\\A p, q \\in P : x[p] = 1 ~> q \\in s',
  '\\A p \\in P : []<><<Inc(p)>>_x',
  "\\A p \\in P : <>[][x'[p] >= x[p]]_<<x, y>>",
  '\\A p \\in P : <>[][Flip]_<<x[p]>>',
];

const BOUNDS = [
  '',
  'CONSTRAINT Small',
  'CONSTRAINT Level',
  'ACTION_CONSTRAINT Still',
  'ACTION_CONSTRAINT Moves',
];

describe('the atoms of temporal formulas', () => {
  it.each(FAIRNESS)(
    'an exhaustive search and a simulation agree on where the action of a fairness condition is enabled and taken: %s',
    (fairness, isDerived) => {
      const model = modelOf(fairness, '<>(y = 1)');
      const tests =
        compileProgram(model, plainLayout(model.module), { temporal: true }).temporal?.atoms
          .tests ?? [];
      expect(
        new Set(
          tests
            .filter(({ kind }) => kind === 'step')
            .map(({ instances }) => instances !== undefined),
        ),
      ).toEqual(new Set([isDerived]));
      for (const bound of BOUNDS) {
        const bounded = modelOf(fairness, '<>(y = 1)', bound);
        expect(recorded(bounded, true, true), bound).toEqual(recorded(bounded, 'walks', false));
      }
    },
  );

  it('randomly chosen temporal properties evaluate the same in an exhaustive search as in a simulation', () => {
    const fairness = fc.subarray(
      FAIRNESS.map(([text]) => `(${text})`),
      { minLength: 1 },
    );
    fc.assert(
      fc.property(
        fairness,
        fc.constantFrom(...PROPERTIES),
        fc.constantFrom(...BOUNDS),
        fc.boolean(),
        (fair, property, bound, isLearned) => {
          const model = modelOf(fair.join(' /\\ '), property, bound);
          expect(recorded(model, true, isLearned)).toEqual(recorded(model, 'walks', false));
        },
      ),
      { numRuns: 12, seed: 1 },
    );
  });

  it('temporal subformulas that differ only in an unused bound variable are compiled only once', () => {
    const model = modelOf('\\A p \\in P : WF_vars(Flip)', '\\A p, q \\in P : <>(x[p] = 1)');
    const atoms = compileProgram(model, plainLayout(model.module), { temporal: true }).temporal
      ?.atoms;
    expect([atoms?.testOf.length, atoms?.tests.length]).toEqual([8, 4]);
  });

  it('a temporal property that cannot be evaluated ends the search with an error and the state counts so far', () => {
    const result = checkModel(modelOf('WF_vars(Next)', '<>(x[y] = 1)'));
    expect(result).toMatchObject({ verdict: 'error', generated: 10, distinct: 6 });
  });
});
