/**
 * What the test sequences have learned about a system: the states of the specification that it has
 * reached, the calls that are possible there, and the scheduler steps that lead from one state to
 * another. The code may have hidden state, so the same scheduler steps may lead elsewhere the next
 * time.
 */
import { getOrCompute, sumOf } from '../../../support/index.ts';
import type { Pair } from '../../compare/paired-states.ts';
import type { Action, TakenStep } from '../contract/contract.ts';
import { callsOf, isCompletion } from '../scheduler/steps.ts';

/** The scheduler steps from one quiet state of a system to the next: a single call, or a race. */
export type Segment = readonly TakenStep[];

export function stepsOf(segment: Segment): readonly Action[] {
  return segment.map(({ action }) => action);
}

/** The calls that some scheduler steps start. */
export function callsIn(steps: readonly Action[]): readonly Action[] {
  return steps.flatMap((step) => (isCompletion(step) ? [] : callsOf(step).flatMap((x) => x ?? [])));
}

/**
 * The number of calls in a segment. It builds no list, because each segment is counted several
 * times.
 */
export function callCount(segment: Segment): number {
  return sumOf(segment, ({ action }) => (isCompletion(action) ? 0 : callsOf(action).length));
}

/**
 * The scheduler steps and the calls of a segment, where calls that overlap count for more than
 * calls in a row.
 */
export function costOf(segment: Segment): number {
  return segment.length + 3 * callCount(segment) ** 2;
}

/**
 * The segments of a sequence so far, last first. Taking them again also repeats the hidden state.
 */
export interface History {
  readonly segment: Segment;
  readonly before: History | undefined;
}

export function segmentsOf(history: History | undefined): readonly Segment[] {
  const segments: Segment[] = [];
  for (let at = history; at !== undefined; at = at.before) segments.push(at.segment);
  return segments.reverse();
}

/** A call that is possible at a vertex, or a timer that may fire there. */
export interface Offer {
  readonly action: Action;
  readonly key: string;
  /** The history after which it was first offered. */
  readonly history: History | undefined;
  /** Set once it has led beyond the model's constraints, which ends a sequence. */
  isExit?: true;
}

export interface Link {
  readonly from: Vertex;
  readonly to: Vertex;
  readonly segment: Segment;
}

/**
 * A vertex is a state of the specification, or several if `read` does not show the order of a race.
 */
export class Vertex {
  readonly pair: Pair<number>;
  readonly offers: Map<string, Offer> = new Map();
  /** The simplest known segment to each neighbour. */
  readonly links: Map<Vertex, Link> = new Map();
  /** The offers of the last visit, which mostly are those of the next one. */
  lastOffers: readonly Offer[] = [];

  constructor(pair: Pair<number>) {
    this.pair = pair;
  }
}

const keys: WeakMap<Action, string> = new WeakMap();

export function keyOf(action: Action): string {
  return getOrCompute(keys, action, () => JSON.stringify(action));
}

export class StateGraph {
  /** By the states of the `StatefulModel`, in the order of their discovery. */
  readonly vertices: Map<number, Vertex> = new Map();

  vertexOf(pair: Pair<number>): Vertex {
    return getOrCompute(this.vertices, pair.state, () => new Vertex(pair));
  }

  link(from: Vertex, to: Vertex, segment: Segment): void {
    const known = from.links.get(to);
    if (from !== to && (known === undefined || costOf(segment) < costOf(known.segment)))
      from.links.set(to, { from, to, segment });
  }

  /** The fewest links to the nearest goal, which may be none. Undefined if no goal is in reach. */
  route(
    from: Vertex,
    isGoal: (vertex: Vertex) => boolean,
    isUsable: (link: Link) => boolean,
  ): readonly Link[] | undefined {
    const via = new Map<Vertex, Link | undefined>([[from, undefined]]);
    // The loop also visits the vertices that it adds.
    for (const vertex of via.keys()) {
      if (isGoal(vertex)) {
        const links: Link[] = [];
        for (let link = via.get(vertex); link !== undefined; link = via.get(link.from))
          links.push(link);
        return links.reverse();
      }
      for (const link of vertex.links.values())
        if (!via.has(link.to) && isUsable(link)) via.set(link.to, link);
    }
    return undefined;
  }
}
