/** Collects the changes that show in the states of a test. */
import { successorsOf, TlaError } from '../../checker/index.ts';
import { type Divergence, evaluate, type PathStep } from '../../runner/index.ts';
import { isLive } from '../../runner/index-node.ts';
import { type Bound, namesOf } from './bounds-node.ts';
import { Changes, differingStarts, differingSteps, distinct, stepOf } from './changes.ts';
import { type ShownModel, shownExample, shownInitial, stateLines } from './examples-node.ts';
import { identityOf, type Way } from './graph.ts';
import type { ModelChange } from './job.ts';
import { callOf, type Labels } from './labels.ts';
import { SpecSide } from './sides.ts';
import { comparedPlaces, type Identity, type Trails, twinsOf } from './trails.ts';

export interface SampleOptions {
  readonly old: Bound;
  readonly now: Bound;
  /** The variables that both versions have. */
  readonly variables: readonly string[];
  readonly labels: Labels;
  readonly maxStates: number;
  /** Throws if the time is up. */
  goOn(): void;
}

type SideName = 'code' | 'specification';

/** A state in which a step has changed. */
interface Origin {
  readonly state: number;
  /** Undefined if no path is known. */
  readonly way: (() => Way) | undefined;
}

export class SampledChanges {
  /** The reason why a change may have been missed. */
  leftOut: string | undefined;
  private readonly options: SampleOptions;
  private readonly shown: ShownModel;
  private readonly origins: Origin[] = [];
  private readonly steps: Readonly<Record<SideName, Changes>>;
  private readonly starts: ModelChange[] = [];

  constructor(options: SampleOptions) {
    const { now, variables, labels } = options;
    this.options = options;
    this.shown = { model: now.model, heap: now.model.heap, variables };
    this.steps = { code: new Changes(labels), specification: new Changes(labels) };
  }

  identityIn({ model }: Bound): Identity {
    const names = namesOf(model);
    return identityOf(
      model.heap,
      this.options.variables.map((name) => names.indexOf(name)),
    );
  }

  inCode(old: Trails, now: Trails): void {
    const initialOf = ({ initial }: Trails): readonly number[] =>
      initial.map((stop) => stop.state());
    this.compareStarts('code', initialOf(old), initialOf(now));
    for (const { stop, way, before, after } of twinsOf(old, now, this.hasChoice())) {
      this.options.goOn();
      this.compareSteps('code', { state: stop.state(), way }, before, after);
    }
  }

  /** Whether the code may take only some steps of its specification. */
  private hasChoice(): boolean {
    return [this.options.old, this.options.now].some(
      ({ binding }) => binding.relation === 'refines' || isLive(binding),
    );
  }

  /**
   * A specification is a function of its variables, so the old one can be asked in the states of
   * the new version.
   */
  inSpecification(trails: Trails): void {
    const { old, now, variables, maxStates, goOn } = this.options;
    const positions = namesOf(old.model).map((name) => namesOf(now.model).indexOf(name));
    if (positions.length > variables.length) {
      this.leftOut =
        'a variable was removed, so the earlier specification has no steps from the tested states';
      return;
    }
    const was = this.specification(old);
    const is = this.specification(now);
    if (Math.max(was.initial.length, is.initial.length) <= maxStates)
      this.compareStarts('specification', was.initial, is.initial);
    const seen = new Set<number>();
    for (const { stop, way } of comparedPlaces(trails)) {
      if (seen.has(stop.state())) continue;
      seen.add(stop.state());
      goOn();
      const values = stop.values();
      const before = was.steps(positions.map((at) => values[at] ?? 0));
      const after = is.steps(values);
      if (before instanceof TlaError || after instanceof TlaError) this.undefinedIn(before, after);
      else this.compareSteps('specification', { state: stop.state(), way }, before, after);
    }
  }

  /**
   * A test tries only some steps of a state, so it may pass although others are undefined. That is
   * no change if it holds for both versions.
   */
  private undefinedIn(before: unknown, after: unknown): void {
    const [error, ...others] = [before, after].filter((one) => one instanceof TlaError);
    if (others.length === 0)
      this.leftOut ??= `only one version of the specification is defined in a tested state: ${error?.message}`;
  }

  private specification(version: Bound): {
    readonly initial: readonly number[];
    steps(values: readonly number[]): readonly number[] | TlaError;
  } {
    const { labels, maxStates } = this.options;
    const identity = this.identityIn(version);
    return version.program.run((program) => {
      const numbers = program.instances.map((instance) =>
        labels.of(callOf(version.model.heap, instance)),
      );
      const steps = (values: readonly number[]): readonly number[] | TlaError => {
        let found: ReturnType<typeof successorsOf> = [];
        try {
          evaluate(program, () => {
            found = successorsOf(program, values);
          });
        } catch (error) {
          if (error instanceof TlaError) return error;
          throw error;
        }
        return distinct(found.map((to) => stepOf(numbers[to.instance] ?? -1, identity(to))));
      };
      return { initial: new SpecSide(program, labels).initial(maxStates).map(identity), steps };
    });
  }

  /** The old code differed from its specification in a test that the new code has passed. */
  mended({ step, source, path, code, spec, mayBeUnreachable }: Divergence): void {
    const { old, labels } = this.options;
    const labelOf = (
      { action, label = 'an internal step of the code' }: Omit<PathStep, 'values'>,
      name: string = label,
    ): number =>
      labels.of(action ? callOf(old.model.heap, action) : { action: name, parameters: [] }, label);
    const label = labelOf(step ?? { label: 'Init', action: undefined }, source?.action);
    // The comparison of the versions tells better which side has changed.
    if (this.all(false).some(({ action }) => action === labels.callOf(label).action)) return;
    const identity = this.identityIn(old);
    const statesOf = (all: readonly (readonly number[])[]): readonly number[] =>
      distinct(all.map((values) => identity({ values })));
    const states = path.map(identity);
    const state = states.at(-1);
    if (state === undefined)
      return this.addStarts('code', { before: statesOf(code), after: statesOf(spec) });
    const way = (): Way => ({
      states,
      labels: path.slice(1).map((one) => labelOf(one)),
    });
    const from = this.origins.push({ state, way: mayBeUnreachable ? undefined : way }) - 1;
    this.steps.code.add({ label, from, before: statesOf(code), after: statesOf(spec) }, false);
  }

  private compareStarts(side: SideName, before: readonly number[], after: readonly number[]): void {
    const initial = differingStarts(before, after);
    if (initial !== undefined) this.addStarts(side, initial);
  }

  private addStarts(side: SideName, initial: Parameters<typeof shownInitial>[1]): void {
    const example = shownInitial(this.shown, initial);
    this.starts.push({
      side,
      action: example.step,
      kind: 'elsewhere',
      steps: 1,
      refuted: 0,
      example,
      link: undefined,
    });
  }

  private compareSteps(
    side: SideName,
    origin: Origin,
    before: readonly number[],
    after: readonly number[],
  ): void {
    const differing = differingSteps(before, after);
    if (differing.length === 0) return;
    const from = this.origins.push(origin) - 1;
    for (const step of differing) this.steps[side].add({ ...step, from }, false);
  }

  /**
   * @param hasOldPassed whether the old code has passed its test too. Code without a choice has
   *   then changed like its specification.
   */
  all(hasOldPassed: boolean): readonly ModelChange[] {
    const { shown, options } = this;
    const isAlike = hasOldPassed && !this.hasChoice();
    const changesIn = (side: SideName): readonly ModelChange[] =>
      this.steps[side].all().map(({ nearest, ...change }) => {
        const { state = 0, way } = this.origins[nearest.from] ?? {};
        const example = shownExample(
          shown,
          options.labels,
          way?.() ?? { states: [state], labels: [] },
          nearest,
        );
        const where = way === undefined ? { state: stateLines(shown, state) } : {};
        return {
          side: isAlike && side === 'specification' ? 'both' : side,
          ...change,
          example: { ...example, ...where, isTested: true },
          link: undefined,
        };
      });
    return [...this.starts, ...changesIn('code'), ...changesIn('specification')];
  }
}
