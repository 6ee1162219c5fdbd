/** Records the states that the test of one version has visited, and the runs that led to them. */
import type { Tagged } from '../../../src/core/index.ts';
import {
  CodeSuccessor,
  type OnPair,
  type Pair,
  type Run,
  type Sides,
  type StatefulModel,
} from '../../runner/index.ts';
import { once } from '../../support/index.ts';
import type { Step } from './edges.ts';
import type { Identity } from './graph.ts';
import type { Labels } from './labels.ts';
import { CodeSide } from './sides.ts';

/**
 * A state of one version's code, with the step that has led to it. The walks are long, so its parts
 * are computed on demand.
 */
export interface Stop extends Pick<Step<unknown>, 'label' | 'kind'> {
  /** The values of this version's variables. */
  values(): readonly number[];
  /** The variables that both versions have, as one value of the heap. */
  state(): number;
  /** Undefined for a state of a stateful system that the test has not visited. */
  next(): readonly Step<Stop>[] | undefined;
}

/** What the test of one version has visited. */
export interface Trails {
  readonly initial: readonly Stop[];
  /** The random walks, short or long. */
  readonly runs: readonly (readonly Stop[])[];
  readonly generated: readonly Stop[];
  /** The stops of the runs in which the test has asked the specification. */
  readonly compared: ReadonlySet<Stop>;
  /** The record of a stateful system's calls. */
  readonly live: StatefulModel | undefined;
}

const START = -1;

/** Follows a test through its hooks. */
export class Recorder<S, A extends Tagged> {
  private readonly labels: Labels;
  private readonly walks: Step<Pair<S>>[][] = [];
  private readonly longWalks: { readonly run: Run<S, A>; readonly compared: ReadonlySet<S> }[] = [];
  /**
   * The states that were compared since the last long random walk. At the end, they are the
   * generated states.
   */
  private latest: S[] = [];
  /** A stateful system is closed after its test, so its steps are kept. */
  private readonly liveSteps: Map<S, readonly Step<Pair<S>>[]> = new Map();
  private seen: Seen<S, A> | undefined;

  constructor(labels: Labels) {
    this.labels = labels;
  }

  readonly onWalk: OnPair<S, A> = (pair, _, { sides, successors, depth }) => {
    const { side } = this.see(sides);
    const stepTo = (c: CodeSuccessor<S, A>): Step<Pair<S>> => side.stepTo(c, pair);
    if (depth === 1) this.walks.push([]);
    this.walks
      .at(-1)
      ?.push(
        pair instanceof CodeSuccessor
          ? side.stepTo(pair)
          : { label: START, kind: 'visible', to: pair },
      );
    if (sides.traits.hasOpaqueStates) this.liveSteps.set(pair.state, successors.map(stepTo));
  };

  readonly onWide: OnPair<S, A> = ({ state }, _, { sides }) => {
    this.see(sides);
    this.latest.push(state);
  };

  readonly onRun = (run: Run<S, A>): void => {
    this.longWalks.push({ run, compared: new Set(this.latest) });
    this.latest = [];
  };

  private see(sides: Sides<S, A>): Seen<S, A> {
    if (this.seen !== undefined) return this.seen;
    const side = new CodeSide(sides, this.labels, false);
    this.seen = { sides, side, initial: side.initial() };
    return this.seen;
  }

  /** Returns undefined if the test has compared no state. */
  trails(identity: Identity): Trails | undefined {
    if (this.seen === undefined) return undefined;
    const { sides, side, initial } = this.seen;
    const stop = (label: number, pair: () => Pair<S>, kind: Stop['kind'] = 'visible'): Stop => ({
      label,
      kind,
      values: () => pair().values,
      state: once(() => identity(pair())),
      next: () =>
        (sides.traits.hasOpaqueStates ? this.liveSteps.get(pair().state) : side.next(pair()))?.map(
          (step) => ({ ...step, to: reached(step) }),
        ),
    });
    const reached = ({ label, to, kind }: Step<Pair<S>>): Stop => stop(label, () => to, kind);
    const inState = (state: S, label: number): Stop =>
      stop(
        label,
        once(() => sides.pair(state)),
      );
    const walks = this.walks.map((steps) => steps.map(reached));
    const compared = new Set(walks.flat());
    const longWalks = this.longWalks.map(({ run: { states, actions }, compared: own }) =>
      states.map((state, at) => {
        const action = actions[at - 1];
        const previous = states[at - 1];
        // A state of the code may be null.
        const from = previous === undefined ? state : previous;
        const made = inState(
          state,
          action === undefined ? START : side.labelOfAction(action, from),
        );
        if (own.has(state)) compared.add(made);
        return made;
      }),
    );
    const generated = this.latest.map((state) => inState(state, START));
    return {
      initial: initial.map((to) => stop(START, () => to)),
      runs: [...walks, ...longWalks],
      generated,
      compared,
      live: side.live,
    };
  }
}

interface Seen<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  readonly side: CodeSide<S, A>;
  readonly initial: readonly Pair<S>[];
}
