/**
 * Builds the state graph of one version of a protocol in a bounded model. States are expressed in
 * the variables of the specification, so two versions can be compared even if their code stores the
 * state differently.
 */

import {
  type Entry,
  invalidBy,
  type Keyed,
  Reached,
  type Sameness,
  type StatefulModel,
  stepHash,
  Unfinished,
} from '../../runner/index.ts';
import { Edges, type Step } from './edges.ts';
import type { PathNumbers } from './labels.ts';

/**
 * The explored part of a model. States are numbered in breadth-first order, and each iteration
 * order of a state has its own number.
 */
export interface Graph {
  /**
   * The variables of each state, as one value of the heap. Code states that map to the same
   * specification state have the same value.
   */
  readonly states: readonly number[];
  readonly edges: Edges;
  /**
   * For each state, the labels of the steps on which the code and the specification of this version
   * disagree.
   */
  readonly refuted: ReadonlyMap<number, ReadonlySet<number>>;
  /** The path on which a state was first reached. */
  wayTo(n: number): Way;
  /** Numbers those paths, so that equal paths in two graphs have the same number. */
  numberPaths(numbering: PathNumbers): readonly number[];
  /** The reason why a stateful system could not be explored further. */
  readonly stopped: string | undefined;
  readonly sameness: Pick<Sameness, 'formMatters' | 'hasAllForms'>;
  /** The number of states, not counting their further iteration orders. */
  readonly count: number;
  /** The variables of the initial states, which have the first numbers. */
  readonly initial: readonly number[];
  /** The results of `dataKey` for the initial states. */
  readonly initialKeys: readonly string[];
  readonly transitions: number;
  readonly depth: number;
  readonly complete: boolean;
  /** The record of a stateful system's calls. */
  readonly live: StatefulModel | undefined;
}

/** The path to a state: the states on it, and the labels of the steps between them. */
export interface Way {
  readonly states: readonly number[];
  readonly labels: readonly number[];
  /** Set for a generated state, to which no path is known. */
  readonly mayBeUnreachable?: true;
}

/** The code or the specification of a version, as a transition system. */
export interface Side<N extends Keyed> {
  /** May stop after more than `limit` different states. */
  initial(limit: number): readonly N[];
  next(from: N): readonly Step<N>[];
  /**
   * Returns a promise if the state at `index` must be prepared before `next`. It may prepare later
   * states too.
   */
  prepare?(states: readonly N[], index: number): Promise<void> | undefined;
  /** True if the bounds depend on the step, and not only on its target. */
  readonly boundsSteps?: boolean;
  /**
   * Returns whether a state is within the model's bounds. Unless the state is initial, call this
   * right after the `next` that found it.
   */
  isWithin(to: N, isInitial: boolean): boolean;
  /**
   * The labels of the steps from the last expanded state on which the code and the specification
   * disagree.
   */
  readonly refuted?: readonly number[];
  /** Set for a stateful system. */
  readonly live?: StatefulModel | undefined;
}

export interface ExploreOptions {
  readonly identity: Identity;
  readonly maxStates: number;
  /** Receives the number of states from time to time. It returns false to stop the search. */
  readonly onProgress: (states: number) => boolean;
}

const PROGRESS_EVERY = 512;

/** Packs the variables that two versions share into one value of the heap. */
export type Identity = (state: Pick<Keyed, 'values'>) => number;

/** Whether the steps of some graph depend on the order of a set, a map or object keys. */
export function orderMatters(...graphs: readonly (Graph | undefined)[]): boolean {
  return graphs.some((graph) => graph?.sameness.formMatters);
}

/** Identifies the data of a state of pure code, including what the variables leave out. */
export function dataKey({ keyA, keyB }: Keyed): string {
  return `${keyA} ${keyB}`;
}

/** Explores a side breadth first. */
export async function explore<N extends Keyed>(
  side: Side<N>,
  { identity, maxStates, onProgress }: ExploreOptions,
): Promise<Graph> {
  const reached = new Reached<N>();
  const states: number[] = [];
  const edges = new Edges();
  const refuted = new Map<number, ReadonlySet<number>>();
  const outside = new Set<number>();
  /** @returns the number of the state */
  const visit = (to: N, from: Entry<N> | undefined, label: number): number => {
    let n = reached.find(to);
    if (n < 0) {
      const isWithin = side.isWithin(to, from === undefined);
      n = reached.add(to, from, label, isWithin);
      states[n] = identity(to);
      if (!isWithin) outside.add(n);
    } else if (
      to.state !== from?.node.state &&
      !outside.has(n) &&
      (side.boundsSteps !== true || side.isWithin(to, from === undefined))
    )
      reached.meet(to, n, from, label);
    return n;
  };
  const initialKeys: string[] = [];
  for (const n of side.initial(maxStates)) initialKeys[visit(n, undefined, -1)] = dataKey(n);
  const initial = states.slice(0, reached.states);
  let depth = 0;
  let transitions = 0;
  let done = 0;
  let isOver = initial.length > maxStates;
  const expand = (from: Entry<N>): void => {
    const { number: n, kind } = from;
    const next = side.next(from.node);
    const targets = next.map(({ label, to }) => visit(to, from, label));
    const hash = next.reduce((sum, { label, to }) => (sum + stepHash(from.node, label, to)) | 0, 0);
    done += 1;
    const wrong = side.refuted ?? [];
    const differs = reached.differs(from, hash + wrong.length);
    if (kind === 'copy' && !differs) return;
    if (wrong.length > 0 && (kind === 'first' || differs)) refuted.set(n, new Set(wrong));
    edges.set(n, next, targets);
    if (kind === 'first') transitions += next.filter((step) => step.kind === 'visible').length;
  };
  let stopped: string | undefined;
  try {
    while (!isOver) {
      if (reached.queue.length > 0) depth += 1;
      const current = reached.nextLevel();
      if (current.length === 0) break;
      for (const { number, like } of current) states[number] = states[like] ?? 0;
      const nodes = current.map(({ node }) => node);
      for (const [i, from] of current.entries()) {
        const prepared = side.prepare?.(nodes, i);
        if (prepared !== undefined) await prepared;
        expand(from);
        isOver =
          reached.states > maxStates ||
          ((done % PROGRESS_EVERY === 0 || prepared !== undefined) && !onProgress(reached.states));
        if (isOver) break;
      }
    }
  } catch (error) {
    if (!(error instanceof Unfinished)) throw error;
    stopped = error.message;
  }
  const { sameness } = reached;
  stopped ??= invalidBy(sameness);
  const counts = {
    count: reached.states,
    initial,
    initialKeys,
    transitions,
    depth,
    complete: !isOver && stopped === undefined,
  };
  return {
    states,
    edges,
    refuted,
    wayTo(to) {
      const numbers = reached.path(to);
      return {
        states: numbers.map((n) => states[n] ?? 0),
        labels: numbers.slice(1).map((n) => reached.choiceOf(n)),
      };
    },
    numberPaths(numbering) {
      const paths: number[] = [];
      for (const [n, state] of states.entries()) {
        const before = paths[reached.parentOf(n)];
        const label = before === undefined ? undefined : reached.choiceOf(n);
        paths.push(numbering.of(before ?? -1, label, state));
      }
      return paths;
    },
    stopped,
    sameness,
    live: side.live,
    ...counts,
  };
}
