/**
 * Compares two versions in the states that a test has visited. A sample cannot be compared as a
 * graph, because code may keep more than the specification's variables, and so take other steps in
 * a state that looks the same. Two states are therefore compared only if the same steps have led to
 * both, or if the generators have made them from the same random choices.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { CodeSuccessor, type OnPair, type Pair, type Run, type Sides } from '../../runner/index.ts';
import { once } from '../../support/index.ts';
import { distinct, stepOf } from './changes.ts';
import type { Step } from './edges.ts';
import type { Way } from './graph.ts';
import type { Labels } from './labels.ts';
import { CodeSide } from './sides.ts';

/**
 * A state of one version's code, with the step that has led to it. Far runs are long, so its parts
 * are computed on demand.
 */
export interface Stop {
  readonly label: number;
  readonly isHidden: boolean;
  /** The values of this version's variables. */
  values(): readonly number[];
  /** The variables that both versions have, as one value of the heap. */
  state(): number;
  /** Undefined for a state of a live system that the test has not visited. */
  next(): readonly Stop[] | undefined;
}

/** What the test of one version has visited. */
export interface Trails {
  readonly initial: readonly Stop[];
  /** The walks or the far runs. */
  readonly runs: readonly (readonly Stop[])[];
  readonly generated: readonly Stop[];
  /** The stops of the runs in which the test has asked the specification. */
  readonly compared: ReadonlySet<Stop>;
}

export type Identity = (state: { readonly values: readonly number[] }) => number;

const START = -1;

/** Follows a test through its hooks. */
export class Recorder<S, A extends Tagged> {
  private readonly labels: Labels;
  private readonly walks: Step<Pair<S>>[][] = [];
  private readonly farRuns: { readonly run: Run<S, A>; readonly compared: ReadonlySet<S> }[] = [];
  /**
   * The states that were compared since the last far run. At the end, they are the generated
   * states.
   */
  private latest: S[] = [];
  /** A live system is closed after its test, so its steps are kept. */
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
    if (sides.running !== undefined) this.liveSteps.set(pair.state, successors.map(stepTo));
  };

  readonly onWide: OnPair<S, A> = ({ state }, _, { sides }) => {
    this.see(sides);
    this.latest.push(state);
  };

  readonly onRun = (run: Run<S, A>): void => {
    this.farRuns.push({ run, compared: new Set(this.latest) });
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
    const stop = (label: number, pair: () => Pair<S>, isHidden: boolean = false): Stop => ({
      label,
      isHidden,
      values: () => pair().values,
      state: once(() => identity(pair())),
      next: () =>
        (sides.running === undefined ? side.next(pair()) : this.liveSteps.get(pair().state))?.map(
          reached,
        ),
    });
    const reached = ({ label, to, kind }: Step<Pair<S>>): Stop =>
      stop(label, () => to, kind !== 'visible');
    const inState = (state: S, label: number): Stop =>
      stop(
        label,
        once(() => sides.pair(state)),
      );
    const walks = this.walks.map((steps) => steps.map(reached));
    const compared = new Set(walks.flat());
    const farRuns = this.farRuns.map(({ run: { states, actions }, compared: own }) =>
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
      runs: [...walks, ...farRuns],
      generated,
      compared,
    };
  }
}

interface Seen<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  readonly side: CodeSide<S, A>;
  readonly initial: readonly Pair<S>[];
}

/** A state of the new version in which the versions are compared. */
export interface Place {
  readonly stop: Stop;
  /** Undefined for a generated state. */
  readonly way: (() => Way) | undefined;
}

function placeIn(run: readonly Stop[], at: number, stop: Stop): Place {
  const way = (): Way => {
    const stops = run.slice(0, at + 1);
    return {
      states: stops.map((one) => one.state()),
      labels: stops.slice(1).map(({ label }) => label),
    };
  };
  return { stop, way };
}

/** The states in which a test has asked the specification. */
export function* comparedPlaces({ runs, generated, compared }: Trails): Generator<Place> {
  for (const run of runs)
    for (const [at, stop] of run.entries()) if (compared.has(stop)) yield placeIn(run, at, stop);
  for (const stop of generated) yield { stop, way: undefined };
}

/** The steps of the old and the new code from one state, in the form of a graph's steps. */
export interface Twins extends Place {
  readonly before: readonly number[];
  readonly after: readonly number[];
}

/**
 * Follows the new version's trails in the old version. Both tests have the same seed, so their runs
 * are the same until a step differs.
 * @param hasChoice whether the specification leaves the code a choice. Otherwise the tests have
 *   shown the steps of both versions in the compared states
 */
export function* twinsOf(old: Trails, now: Trails, hasChoice: boolean): Generator<Twins> {
  for (const [n, run] of now.runs.entries()) {
    const other = old.runs[n] ?? [];
    let twin = [...other.slice(0, 1), ...old.initial].find((one) => isAlike(one, run[0]));
    for (const [at, stop] of run.entries()) {
      if (twin === undefined) break;
      const next = run[at + 1];
      const own: Stop | undefined = twin === other[at] ? other[at + 1] : undefined;
      const isTogether = isAlike(own, next);
      const isCompared = now.compared.has(stop) || old.compared.has(twin);
      const steps: readonly Stop[] | undefined =
        !isTogether || (hasChoice && isCompared) ? twin.next() : undefined;
      yield* twins(placeIn(run, at, stop), steps);
      // The runs also part if the code only lists its actions in another order.
      twin = isTogether ? own : steps?.find((one) => isAlike(one, next));
    }
  }
  for (const [n, stop] of hasChoice ? now.generated.entries() : []) {
    const twin = old.generated[n];
    if (isAlike(twin, stop)) yield* twins({ stop, way: undefined }, twin?.next());
  }
}

function isAlike(a: Stop | undefined, b: Stop | undefined): boolean {
  return a !== undefined && b !== undefined && a.label === b.label && a.state() === b.state();
}

function twins(place: Place, before: readonly Stop[] | undefined): readonly Twins[] {
  const after = before && place.stop.next();
  return before === undefined || after === undefined
    ? []
    : [{ ...place, before: packed(before), after: packed(after) }];
}

function packed(stops: readonly Stop[]): readonly number[] {
  return distinct(
    stops.filter(({ isHidden }) => !isHidden).map((stop) => stepOf(stop.label, stop.state())),
  );
}
