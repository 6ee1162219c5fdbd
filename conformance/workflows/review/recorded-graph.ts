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
} from '../../runner/index.ts';
import { Digest } from './digest.ts';
import { CodeSide, type Graph, type Labels, stepOf, type Way } from './graph.ts';
import type { Identity } from './trails.ts';

/**
 * It records one form of each state. That is the whole graph only if the order of sets, maps and
 * keys does not matter.
 */
export class GraphRecorder<S, A extends Tagged> {
  private readonly labels: Labels;
  private readonly identity: Identity;
  private readonly digest: Digest;
  private readonly states: number[] = [];
  private readonly steps: (readonly number[])[] = [];
  private readonly paths: (() => PairPath<S, A>)[] = [];
  /** The results of `identity`, by fingerprint. Most steps lead to a known state. */
  private readonly known: Visited = new Visited();
  private readonly identities: number[] = [];
  private side: CodeSide<S, A> | undefined;

  constructor(labels: Labels, identity: Identity) {
    this.labels = labels;
    this.identity = identity;
    this.digest = new Digest(labels.texts);
  }

  readonly onPair: OnPair<S, A> = (pair, path, { sides, successors, isRepeat }) => {
    if (isRepeat === true) return;
    this.side ??= new CodeSide(sides, this.labels, false, false);
    const { side } = this;
    const steps = successors.map((c) => side.stepTo(c));

    this.digest.add(pair, steps);
    this.states.push(this.stateOf(pair));
    this.paths.push(path);
    this.steps.push(
      steps.map(({ label, to }) => stepOf(label, this.stateOf(to))).sort((a, b) => a - b),
    );
  };

  private stateOf(pair: Pair<S>): number {
    const n = this.known.add(pair.fpA, pair.fpB, -1);
    if (n >= 0) this.identities[n] = this.identity(pair);
    return this.identities[n >= 0 ? n : this.known.find(pair.fpA, pair.fpB)] ?? 0;
  }

  /** @returns undefined if the search has compared no state */
  graph({ verdict, states, transitions, depth, sameness }: LockstepResult): Graph | undefined {
    const { side } = this;
    if (side === undefined) return undefined;

    const wayTo = (n: number): Way => {
      const pairs = this.paths[n]?.() ?? [];
      return {
        states: pairs.map((pair) => this.stateOf(pair)),
        labels: pairs.flatMap((pair) =>
          pair instanceof CodeSuccessor ? side.stepTo(pair).label : [],
        ),
      };
    };
    return {
      states: this.states,
      steps: this.steps,
      initial: side.initial().map((pair) => this.stateOf(pair)),
      refuted: new Map(),
      wayTo,
      numberPaths: (numbering) =>
        this.states.map((_, n) => {
          const { states: passed, labels } = wayTo(n);
          return passed.reduce(
            (path, state, i) => numbering.ofPath(path, labels[i - 1], state),
            -1,
          );
        }),
      digest: this.digest.text(),
      hasRaces: false,
      stopped: undefined,
      sameness: sameness ?? { formMatters: false, hasAllForms: true },
      count: states,
      transitions,
      depth,
      complete: verdict === 'identical',
    };
  }
}
