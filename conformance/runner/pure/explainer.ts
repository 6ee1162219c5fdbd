/**
 * Finds the steps of the specification that lead to the code's next state.
 *
 * The shortest explanation wins: no step, then one, then a few. Longer ones are first sought among
 * the steps that touch only what the code has changed, because that is fast, and because a step of
 * another node is seldom a part of the explanation. Each has the steps that the event means.
 *
 * Tests: test/conformance/runner/pure/inference.test.ts.
 */
import { elementsOf, type Heap, K_FN, K_REC, K_SET, NONE } from '../../checker/index.ts';
import { isSameState } from '../compare/collector.ts';
import type { SpecEdge, SpecGraph, SpecNode } from '../compare/spec-graph.ts';
import type { Meaning } from './meanings.ts';
import type { Patterns } from './patterns.ts';

/** The values of the variables that the code has reached. `OMITTED` fits any value. */
export type Target = readonly number[];

/** It is the id of no value, whereas -1 is the id of the integer -1. */
export const OMITTED: number = NONE;

/** The most further steps that Lockstep infers for one event, and the most states that it tries. */
const MAX_STEPS = 8;
const MAX_STATES = 2000;

export interface Explanation {
  readonly steps: readonly SpecEdge[];
  /** The steps that the event's meaning does not name. */
  readonly further: readonly SpecEdge[];
  /** The positions of the first state's steps that the code takes with this one. */
  readonly covers: readonly number[];
}

const SILENT: Explanation = { steps: [], further: [], covers: [] };

/** A way from the first state. */
interface Way extends Omit<Explanation, 'covers'> {
  readonly at: SpecNode;
}

export function isAt({ values }: SpecNode, target: Target): boolean {
  for (let v = 0; v < target.length; v++)
    if (target[v] !== values[v] && target[v] !== OMITTED) return false;
  return true;
}

export class Explainer {
  private readonly graph: SpecGraph;
  private readonly heap: Heap;
  private readonly patterns: Patterns;

  constructor(graph: SpecGraph, heap: Heap, patterns: Patterns) {
    this.graph = graph;
    this.heap = heap;
    this.patterns = patterns;
  }

  /** An explanation with at most one step. It covers all steps that fit and have that effect. */
  single(from: SpecNode, target: Target, { patterns, isNamed }: Meaning): Explanation | undefined {
    if (isAt(from, target)) return SILENT;
    if (isNamed && patterns.length !== 1) return undefined;

    const [pattern] = patterns;
    const all = this.graph.stepsFrom(from);
    const covers: number[] = [];
    all.forEach((step, i) => {
      if (!isAt(step.to, target)) return;
      if (pattern === undefined || this.patterns.allows(pattern, from, step, true)) covers.push(i);
    });
    const first = all[covers[0] ?? -1];
    return first && { steps: [first], further: isNamed ? [] : [first], covers };
  }

  /** @param onState receives each state of the wider search, which is left out without it */
  several(
    from: SpecNode,
    target: Target,
    meaning: Meaning,
    onState: ((node: SpecNode) => void) | undefined,
  ): Explanation | undefined {
    if (meaning.isNamed && meaning.patterns.length === 0) return undefined;

    const isDirect = ({ values }: SpecNode): boolean =>
      target.every(
        (end, v) =>
          end === OMITTED || !isDetour(this.heap, from.values[v] ?? end, values[v] ?? end, end),
      );
    const anywhere = (node: SpecNode): boolean => {
      onState?.(node);
      return true;
    };
    const way =
      this.search(from, target, meaning, isDirect) ??
      (onState && this.search(from, target, meaning, anywhere));
    if (way === undefined) return undefined;

    const { steps, further } = way;
    const labels = steps.map(({ label }) => label);
    return { steps, further, covers: this.graph.positionsOf(from, labels, steps[0]?.to) };
  }

  private search(
    from: SpecNode,
    target: Target,
    meaning: Meaning,
    isAllowed: (node: SpecNode) => boolean,
  ): Way | undefined {
    const ways: Way[] = [{ at: from, steps: [], further: [] }];
    const seen = new Set<string>();
    // The loop also visits the ways that it adds.
    for (const way of ways) {
      if (way.further.length >= MAX_STEPS || ways.length > MAX_STATES) return undefined;

      for (const next of this.continued(way, meaning)) {
        const met = next.steps.length - next.further.length;
        if (met === meaning.patterns.length && isAt(next.at, target)) return next;

        const key = `${next.at.fpA} ${next.at.fpB} ${met}`;
        if (seen.size < seen.add(key).size && isAllowed(next.at)) ways.push(next);
      }
    }
    return undefined;
  }

  /** A step that changes nothing counts only if it is the named one. */
  private continued({ at, steps, further }: Way, { patterns, isOwn }: Meaning): readonly Way[] {
    const wanted = patterns[steps.length - further.length];
    // Steps that first enable the named one would explain a missing guard.
    const mustBeNamed = isOwn && wanted !== undefined && steps.length === 0;
    return this.graph.stepsIfAny(at).flatMap((step) => {
      const isWanted = wanted !== undefined && this.patterns.allows(wanted, at, step, false);
      if (!isWanted && (mustBeNamed || isSameState(step.to, at))) return [];
      return {
        at: step.to,
        steps: [...steps, step],
        further: isWanted ? further : [...further, step],
      };
    });
  }
}

/** True if a value on the way changes a part that is the same at both ends. */
function isDetour(heap: Heap, start: number, middle: number, end: number): boolean {
  if (middle === start || middle === end) return false;
  if (start === end) return true;

  const all = [start, middle, end];
  if (all.every((value) => heap.kind(value) === K_SET)) {
    const ends = new Set([start, end].flatMap((set) => elementsOf(heap, set)));
    return elementsOf(heap, middle).some((element) => !ends.has(element));
  }

  const isFunction = (value: number): boolean => [K_FN, K_REC].includes(heap.kind(value));
  if (!all.every((value) => isFunction(value) && heap.domain(value) === heap.domain(start)))
    return false;
  for (let i = 0; i < heap.fnSize(start); i++)
    if (isDetour(heap, heap.fnValue(start, i), heap.fnValue(middle, i), heap.fnValue(end, i)))
      return true;
  return false;
}
