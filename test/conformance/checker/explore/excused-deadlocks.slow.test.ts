/** Compares `excusesDeadlocks` with direct searches of generated graphs. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../../conformance/checker/index.ts';

type Edge = readonly [from: number, to: number];

interface Graph {
  readonly edges: readonly Edge[];
  readonly isFair: boolean;
  readonly p: readonly number[];
  readonly q: readonly number[];
}

const STATES = [0, 1, 2, 3, 4];
const outside = (states: readonly number[]): readonly number[] =>
  STATES.filter((x) => !states.includes(x));
const successors = ({ edges }: Graph, x: number): readonly number[] =>
  edges.filter(([from]) => from === x).map(([, to]) => to);

function reached(
  graph: Graph,
  from: readonly number[],
  within: readonly number[] = STATES,
): readonly number[] {
  const found = new Set(from.filter((x) => within.includes(x)));
  for (const x of found) for (const y of successors(graph, x)) if (within.includes(y)) found.add(y);
  return [...found];
}

/** Whether a behaviour without a deadlock can visit a state for ever. */
function recurs(graph: Graph, x: number, within: readonly number[] = STATES): boolean {
  const next = successors(graph, x);
  const moves = next.filter((y) => y !== x);
  const mayStay = next.length > 0 && (!graph.isFair || moves.length === 0);
  return mayStay || reached(graph, moves, within).includes(x);
}

const avoidsQ = (graph: Graph, from: readonly number[]): boolean =>
  reached(graph, from, outside(graph.q)).some((x) => recurs(graph, x, outside(graph.q)));
const withP = (graph: Graph): readonly number[] =>
  reached(graph, [0]).filter((x) => graph.p.includes(x));

function verdictOf({ edges, isFair, p, q }: Graph, property: string): string {
  const text = `---- MODULE M ----
VARIABLE x
Next == FALSE ${edges.map(([from, to]) => `\\/ (x = ${from} /\\ x' = ${to})`).join(' ')}
Spec == x = 0 /\\ [][Next]_x ${isFair ? '/\\ WF_x(Next)' : ''}
P == x \\in {${p.join()}}
Q == x \\in {${q.join()}}
Property == ${property}
====`;
  const config = 'SPECIFICATION Spec PROPERTY Property CHECK_DEADLOCK FALSE';
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: config },
    () => undefined,
  );
  return checkModel({ ...model, excusesDeadlocks: true }).verdict;
}

const state = fc.constantFrom(...STATES);
const graphs: fc.Arbitrary<Graph> = fc.record({
  edges: fc.array(fc.tuple(state, state), { minLength: 3, maxLength: 8 }),
  isFair: fc.boolean(),
  p: fc.subarray(STATES, { minLength: 1 }),
  q: fc.subarray(STATES, { minLength: 1 }),
});

it.each<[string, (graph: Graph) => boolean]>([
  ['<>Q', (graph) => avoidsQ(graph, [0])],
  ['[]<>Q', (graph) => avoidsQ(graph, reached(graph, [0]))],
  ['P ~> Q', (graph) => avoidsQ(graph, withP(graph))],
  ['<>[]~P', (graph) => withP(graph).some((x) => recurs(graph, x))],
  ['[](P => []~Q)', (graph) => reached(graph, withP(graph)).some((x) => graph.q.includes(x))],
])('%s is violated if and only if a violation needs no deadlock', (property, isViolated) => {
  fc.assert(
    fc.property(graphs, (graph) => {
      expect(verdictOf(graph, property)).toMatch(
        isViolated(graph) ? /^(liveness|safety)$/ : /^ok$/,
      );
    }),
    { numRuns: 60 },
  );
});
