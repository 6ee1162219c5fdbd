/**
 * Identifies the behaviour of a graph, for a comparison with another thread.
 *
 * The set of steps is not enough, because hidden state may decide which step follows which path, as
 * in a queue that the specification treats as a set. So each state gets a hash of its variables,
 * and each round adds the hashes of the state's steps and their targets. After n rounds, a hash
 * covers all paths of n steps. The rounds end when they tell no more states apart.
 *
 * Invariant: the result does not depend on the order of the search, on how the code represents its
 * states, or on the ids of values and labels, which differ between threads.
 *
 * Tests: test/conformance/workflows/review/paired-walk.test.ts and hidden-state.slow.test.ts.
 */
import { mix } from '../../runner/index.ts';
import { sumOf } from '../../support/index.ts';
import type { Step } from './edges.ts';
import type { Graph } from './graph.ts';
import type { Labels } from './labels.ts';

/** @param hashOf the hash of a state's variables */
export function hashOf(
  { states, edges, initial }: Pick<Graph, 'states' | 'edges' | 'initial'>,
  labels: Labels,
  hashOf: (variables: number) => number,
): string {
  const ofLabel = labels.texts.map(hashOfText);
  // Only an action's name counts for a hidden step, because its fields may contain a random id.
  const ofAction = labels.texts.map((_, label) => hashOfText(`${labels.callOf(label).action}?`));
  const hashOfStep = ({ label, call = label, kind }: Step<number>): number =>
    (kind === 'visible' ? ofLabel[call] : ofAction[label]) ?? 0;

  // A graph may also contain further iteration orders of its states, to which no step leads.
  const reached = new Set(initial.keys());
  for (const n of reached) for (const { to } of edges.from(n)) reached.add(to);

  let hashes = Int32Array.from(states, (one, n) => mix(hashOf(one), Number(n < initial.length)));
  for (let known = 0; ; ) {
    const classes = new Set([...reached].map((n) => hashes[n] ?? 0));
    if (classes.size <= known) return `${classes.size} ${sumOf([...classes], (hash) => hash)}`;
    known = classes.size;

    const last = hashes;
    hashes = last.map((hash, n) => {
      const steps = new Set(edges.from(n).map((step) => mix(hashOfStep(step), last[step.to] ?? 0)));
      return mix(hash, sumOf([...steps], (step) => step) | 0);
    });
  }
}

function hashOfText(text: string): number {
  return [...text].reduce((hash, letter) => mix(hash, letter.codePointAt(0) ?? 0), 0);
}
