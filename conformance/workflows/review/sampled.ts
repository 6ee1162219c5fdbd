/**
 * Feeds the paired walk with the states of a test. A sample cannot be compared as a graph, because
 * code may keep more than the specification's variables, and so take other steps in a state that
 * looks the same. Two states of the code are therefore twins only if the same steps have led to
 * both, or if the generators have made them from the same random choices.
 */
import type { Divergence } from '../../runner/index.ts';
import { isStateful } from '../../runner/index-node.ts';
import { identityIn } from './bounds.ts';
import { type Changes, distinct } from './changes.ts';
import { type Comparing, labelIn, shownChanges, wayOf } from './examples.ts';
import type { Way } from './graph.ts';
import type { ModelChange } from './job.ts';
import { followed, PairedWalk, type Walked } from './paired-walk.ts';
import { compareSpecifications, type Place } from './specifications.ts';
import type { Stop, Trails } from './trails.ts';

export interface SampleOptions extends Comparing {
  readonly maxStates: number;
  /** Throws if the time is up. */
  goOn(): void;
}

const CODE: Walked<Stop> = {
  variablesOf: (stop) => stop.state(),
  stepsFrom: (stop) => stop.next(),
};

export class SampledChanges {
  /** The reason why a change may have been missed. */
  leftOut: string | undefined;
  private readonly options: SampleOptions;
  private readonly code: PairedWalk<Stop>;
  private specification: Changes | undefined;

  constructor(options: SampleOptions) {
    this.options = options;
    this.code = new PairedWalk(CODE, CODE, options.labels);
  }

  inCode(old: Trails, now: Trails): void {
    this.code.changes.compareStarts(
      old.initial.map(CODE.variablesOf),
      now.initial.map(CODE.variablesOf),
    );
    for (const [n, run] of now.runs.entries()) this.followRun(run, old.runs[n] ?? [], old, now);

    for (const [n, stop] of this.hasChoice() ? now.generated.entries() : []) {
      const twin = old.generated[n];
      if (twin?.state() === stop.state()) this.compare(twin, stop, () => generatedWay(stop));
    }
  }

  /**
   * Both tests have the same seed, so their runs are the same until a step differs. They also part
   * if the code only lists its actions in another order.
   * @param other the same run of the old version
   */
  private followRun(run: readonly Stop[], other: readonly Stop[], old: Trails, now: Trails): void {
    const starts = [...other.slice(0, 1), ...old.initial];
    let twin = starts.find((one) => isAlike(one, run[0]));
    for (const [at, stop] of run.entries()) {
      if (twin === undefined) return;
      const next = run[at + 1];
      const own: Stop | undefined = twin === other[at] ? other[at + 1] : undefined;
      const isTogether = isAlike(own, next);

      // Without a choice, the tests have shown the steps of both versions in the compared states.
      const isOpen = this.hasChoice() && (now.compared.has(stop) || old.compared.has(twin));
      if (isOpen || !isTogether) this.compare(twin, stop, () => wayIn(run, at));
      twin = isTogether ? own : next && followed(CODE, twin, next, next.state())[0];
    }
  }

  private compare(twin: Stop, stop: Stop, wayTo: () => Way): void {
    this.options.goOn();
    this.code.compare({ old: [twin], now: [stop], wayTo });
  }

  /** Whether the code may take only some steps of its specification. */
  private hasChoice(): boolean {
    return [this.options.old, this.options.now].some(
      ({ binding }) => binding.relation === 'refines' || isStateful(binding),
    );
  }

  inSpecification(trails: Trails): void {
    const { options } = this;
    const places = comparedPlaces(trails, options.goOn);
    const { changes, leftOut } = compareSpecifications(options, places, options.maxStates);
    this.specification = changes;
    this.leftOut = leftOut;
  }

  /** The old code differed from its specification in a test that the new code has passed. */
  mended(divergence: Divergence): void {
    const { step = { label: 'Init', action: undefined }, source, path, code, spec } = divergence;
    const { options } = this;
    const { old, labels, variables } = options;
    const label = labelIn(options, step, source?.action);
    // The comparison of the versions tells better which side has changed.
    if (this.all(false).some(({ action }) => action === labels.callOf(label).action)) return;

    const identity = identityIn(old, variables);
    const statesOf = (all: readonly (readonly number[])[]): readonly number[] =>
      distinct(all.map((values) => identity({ values })));
    const results = { before: statesOf(code), after: statesOf(spec) };
    const way = (): Way => wayOf(options, old, divergence);

    const { changes } = this.code;
    if (path.length === 0) changes.initial = results;
    else changes.add({ label, ...results, isRefuted: false, way });
  }

  /**
   * @param hasOldPassed whether the old code has passed its test too. Code without a choice has
   *   then changed like its specification.
   */
  all(hasOldPassed: boolean): readonly ModelChange[] {
    const { options } = this;
    const { initial, steps = [] } = this.specification ?? {};
    const side = hasOldPassed && !this.hasChoice() ? 'both' : 'specification';
    const found = [
      ...shownChanges(options, 'specification', { initial, steps: [] }),
      ...shownChanges(options, 'code', this.code.changes),
      ...shownChanges(options, side, { initial: undefined, steps }),
    ];
    return found.map((one) => ({ ...one, example: { ...one.example, isTested: true } }));
  }
}

function isAlike(a: Stop | undefined, b: Stop | undefined): boolean {
  return a !== undefined && b !== undefined && a.label === b.label && a.state() === b.state();
}

/** The states in which a test has asked the specification, each of them once. */
function* comparedPlaces(
  { runs, generated, compared }: Trails,
  goOn: () => void,
): Generator<Place> {
  const seen = new Set<number>();
  const placeOf = (stop: Stop, wayTo: () => Way): readonly Place[] => {
    if (seen.has(stop.state())) return [];
    seen.add(stop.state());
    goOn();
    return [{ values: stop.values(), wayTo }];
  };

  for (const run of runs)
    for (const [at, stop] of run.entries())
      if (compared.has(stop)) yield* placeOf(stop, () => wayIn(run, at));
  for (const stop of generated) yield* placeOf(stop, () => generatedWay(stop));
}

function wayIn(run: readonly Stop[], at: number): Way {
  const stops = run.slice(0, at + 1);
  return { states: stops.map(CODE.variablesOf), labels: stops.slice(1).map(({ label }) => label) };
}

function generatedWay(stop: Stop): Way {
  return { states: [stop.state()], labels: [], mayBeUnreachable: true };
}
