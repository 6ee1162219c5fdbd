/**
 * Builds the graph of pure code from the search that compares it with its specification, so that
 * the new version runs only once.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { Visited } from '../../checker/index.ts';
import {
  CodeSuccessor,
  type LockstepResult,
  type OnPair,
  type Pair,
  type PairPath,
  pairA,
  pairB,
} from '../../runner/index.ts';
import { Edges } from './edges.ts';
import { dataKey, type Graph, type Way } from './graph.ts';
import type { Labels } from './labels.ts';
import { CodeSide } from './sides.ts';
import type { Identity } from './trails.ts';

/**
 * It records one form of each state. That is the whole graph only if the order of sets, maps and
 * keys does not matter.
 */
export class GraphRecorder<S, A extends Tagged> {
  private readonly labels: Labels;
  private readonly identity: Identity;
  private readonly states: number[] = [];
  private readonly edges: Edges = new Edges();
  private readonly paths: (() => PairPath<S, A>)[] = [];
  private readonly numbers: Visited = new Visited();
  private readonly initialKeys: string[] = [];
  private side: CodeSide<S, A> | undefined;

  constructor(labels: Labels, identity: Identity) {
    this.labels = labels;
    this.identity = identity;
  }

  readonly onPair: OnPair<S, A> = (pair, path, { sides, successors, isRepeat }) => {
    if (isRepeat === true) return;
    if (this.side === undefined) {
      this.side = new CodeSide(sides, this.labels, false);
      for (const start of this.side.initial())
        this.initialKeys[this.numberOf(start)] = dataKey(start);
    }

    const steps = this.side.stepsTo(successors, pair);
    const n = this.numberOf(pair);
    this.paths[n] = path;
    this.edges.set(
      n,
      steps,
      successors.map((to) => this.numberOf(to)),
    );
  };

  private numberOf(pair: Pair<S>): number {
    const n = this.numbers.add(pairA(pair), pairB(pair), -1);
    if (n < 0) return this.numbers.find(pairA(pair), pairB(pair));
    this.states[n] = this.identity(pair);
    return n;
  }

  /** @returns undefined if the search has compared no state */
  graph({ verdict, states, transitions, depth, sameness }: LockstepResult): Graph | undefined {
    const { side } = this;
    if (side === undefined) return undefined;

    const wayTo = (n: number): Way => {
      const pairs = this.paths[n]?.() ?? [];
      return {
        states: pairs.map((pair) => this.identity(pair)),
        labels: pairs.flatMap((pair) =>
          pair instanceof CodeSuccessor ? side.stepTo(pair).label : [],
        ),
      };
    };
    return {
      states: this.states,
      edges: this.edges,
      initial: this.states.slice(0, this.initialKeys.length),
      initialKeys: this.initialKeys,
      refuted: new Map(),
      wayTo,
      numberPaths: (numbering) =>
        this.states.map((_, n) => {
          const { states: passed, labels } = wayTo(n);
          return passed.reduce((path, state, i) => numbering.of(path, labels[i - 1], state), -1);
        }),
      stopped: undefined,
      sameness: sameness ?? { formMatters: false, hasAllForms: true },
      count: states,
      transitions,
      depth,
      complete: verdict === 'identical',
    };
  }
}
