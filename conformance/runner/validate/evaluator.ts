/**
 * Finds the steps of an unchanged specification that fit a line of an ordinary log. Each pass over
 * the logs has its own evaluator, and passes with the same files share the compiled actions.
 */
import { K_SET, shownError, TlaError, unpackValues, ValuePacker } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { Actions, type CallStep, type Signature } from './actions.ts';
import { Checks, type Violated } from './checks.ts';
import { type Entry, unknownAt } from './entry.ts';
import { matches } from './json.ts';
import { Mapping, type MappingOptions } from './mapping.ts';
import { Restarts } from './restarts.ts';
import type { Omissions } from './result.ts';
import { type Mismatch, ShownValues } from './shown.ts';
import { modelOf, type SpecificationFiles, type State } from './specification.ts';
import { LIMITS, type Limits, nextRenewal, OutOfBounds } from './stops.ts';

export interface EvaluatorOptions
  extends MappingOptions,
    Partial<Pick<Limits, 'garbage' | 'values'>> {
  /** For an action that follows a crash, the number of steps that may be missing before it. */
  readonly unloggedBefore?: ReadonlyMap<string, number> | undefined;
}

/**
 * Unused values are also discarded at this size of the heap, because each version of a growing set
 * is one large value.
 */
const GARBAGE_BYTES = 2 ** 28;
const MAX_HARMLESS = 100_000;

type Loaded = readonly [Actions, Checks];

/** Compiling a specification takes longer than checking a short log. */
const latest: WeakMap<SpecificationFiles, Loaded> = new WeakMap();

/** A property's error belongs to the log that caused it, and a large heap should be freed. */
function isReusable([{ model }, checks]: Loaded): boolean {
  const share = Math.max(model.heap.count / LIMITS.garbage, model.heap.bytes() / GARBAGE_BYTES);
  return checks.error === undefined && share < 1 / 8;
}

export class Evaluator {
  readonly files: SpecificationFiles;
  readonly mapping: Mapping;
  readonly restarts: Restarts;
  readonly variables: readonly string[];
  readonly signatures: ReadonlyMap<string, Signature>;
  readonly initName: string;
  /** The variables and chosen values of the lines that have fitted. */
  readonly fitted: Set<string> = new Set();
  actions: Actions;
  checks: Checks;
  private readonly options: EvaluatorOptions;
  private readonly shown: ShownValues = new ShownValues();
  /** The actions with a step that matched a line. */
  private readonly taken: Set<string> = new Set();
  /**
   * The variables that the properties read, and their values in recent steps that violated none.
   */
  private readonly watched: readonly number[];
  private readonly harmless: Set<string> = new Set();
  private initial: State = [];
  private renewAt: number;
  private renewAtBytes: number = GARBAGE_BYTES;

  /** @throws TlaError if the specification or an option is invalid */
  constructor(files: SpecificationFiles, options: EvaluatorOptions) {
    this.files = files;
    this.options = options;
    const known = latest.get(files);
    [this.actions, this.checks] = known !== undefined && isReusable(known) ? known : this.load();
    const { model, signatures } = this.actions;
    const start: Signature = { parameters: [], choices: new Map(), isWhole: true };
    this.signatures = signatures;
    this.initName = model.init?.name ?? '';
    this.variables = model.module.variables.map(({ name }) => name);
    this.watched = [...this.variables.keys()].filter((v) => this.checks.reads(v));
    this.mapping = new Mapping(
      options,
      this.variables,
      new Map([[this.initName, start], ...signatures]),
      this.actions.hidden,
    );
    this.restarts = new Restarts(this.actions, options.unloggedBefore);
    this.renewAt = model.heap.count + (options.garbage ?? LIMITS.garbage);
  }

  /** Returns the initial states, or more than `limit` of them. @throws OutOfBounds */
  initialStates(limit: number): readonly State[] {
    const { model, analysis } = this.actions;
    if (
      [model.init, model.next].some((part) => part !== undefined && analysis.dependsOnRun(part.x))
    )
      throw new OutOfBounds(
        'the steps of the specification cannot be listed, because they depend on random operators or on TLCGet',
      );
    const states = this.actions.initial(limit);
    if (states[0] === undefined) throw new OutOfBounds('the specification has no initial state');
    this.initial = states[0];
    return states;
  }

  /** The variables that are finite sets in all of these states. */
  setsIn(states: readonly State[]): readonly number[] {
    const { heap } = this.actions.model;
    return [...this.variables.keys()].filter((v) =>
      states.every((state) => heap.kind(state[v] ?? 0) === K_SET),
    );
  }

  /** The first property that a step violates. */
  violated(from: State, to: State): Violated | undefined {
    // The orders of merged lines mostly differ in variables that no property reads, such as the
    // messages.
    const key = this.watched.map((v) => `${from[v]} ${to[v]}`).join();
    if (this.harmless.has(key)) return undefined;
    const property = this.checks.atStep(from, to);
    if (this.harmless.size >= MAX_HARMLESS) this.harmless.clear();
    if (property === undefined) this.harmless.add(key);
    return property;
  }

  /**
   * The steps that a line's action allows. A line without an action may also show an unchanged
   * state.
   * @throws Unknown
   */
  steps(entry: Entry, state: State): readonly CallStep[] {
    const stay: CallStep = { state, branch: undefined, args: [] };
    if (entry.isStart) return [stay];
    try {
      const steps = this.actions.steps(entry, state);
      return entry.action === undefined ? [stay, ...steps] : steps;
    } catch (error) {
      if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
      const { hint } = shownError(error);
      const cause = hint === undefined ? error.message : `${error.message}. ${hint}`;
      throw unknownAt(entry, `cannot be checked, because the specification fails: ${cause}`);
    }
  }

  /** The states to which a line can lead. @throws Unknown */
  after(entry: Entry, state: State): readonly State[] {
    const { heap } = this.actions.model;
    let fitting = this.steps(entry, state).filter(
      (step) => this.wrongArguments(entry, step).length === 0,
    );
    for (const shown of entry.seen) {
      // Many steps may share a large value.
      const known = new Map<number | undefined, boolean>();
      const fits = (to: State): boolean =>
        this.shown.mismatch(heap, shown, entry.owners, to, this.initial) === undefined;
      fitting = fitting.filter((step) =>
        getOrCompute(known, step.state[shown.variable], () => fits(step.state)),
      );
    }
    if (fitting.length === 0) return [];
    for (const { name } of entry.seen) this.fitted.add(name);
    for (const name in entry.chosen) this.fitted.add(name);
    for (const { branch } of fitting) {
      for (const { name } of branch?.actions ?? []) this.taken.add(name);
      if (entry.action !== undefined)
        for (const name of branch?.alongside ?? []) this.taken.add(name);
    }
    return fitting.map((step) => step.state);
  }

  /** The states to which a call leads, whatever its line shows of the variables. @throws Unknown */
  statesOf(entry: Entry, state: State): readonly State[] {
    return this.steps(entry, state).flatMap((step) =>
      this.wrongArguments(entry, step).length === 0 ? [step.state] : [],
    );
  }

  /** The variables of a state that differ from what a line shows. */
  wrongVariables({ seen, owners }: Entry, state: State): ReadonlyMap<number, Mismatch> {
    const { heap } = this.actions.model;
    return new Map(
      seen.flatMap((shown) => {
        const mismatch = this.shown.mismatch(heap, shown, owners, state, this.initial);
        return mismatch === undefined ? [] : [[shown.variable, mismatch] as const];
      }),
    );
  }

  /** Compares the logged arguments and variables with a step. */
  mismatches(entry: Entry, step: CallStep): readonly Mismatch[] {
    const { heap } = this.actions.model;
    const variables = entry.seen.flatMap(
      (shown) => this.shown.mismatch(heap, shown, entry.owners, step.state, this.initial) ?? [],
    );
    return [...this.wrongArguments(entry, step), ...variables];
  }

  private wrongArguments({ parameters }: Entry, { args }: CallStep): readonly Mismatch[] {
    const all = Object.entries(parameters).map(([name, log], i) => ({
      name,
      log,
      value: args[i] ?? 0,
    }));
    return all.filter(({ log, value }) => !matches(this.actions.model.heap, log, value));
  }

  omissions(): Omissions {
    const { mapping, shown } = this;
    return {
      ...mapping.omissions(),
      partialVariables: this.variables.filter((_, i) => shown.partial.has(i)),
      unloggedBefore: Object.fromEntries(this.restarts.limits),
      untakenActions: this.actions.except(this.taken),
    };
  }

  get hasGarbage(): boolean {
    const { heap } = this.actions.model;
    return heap.count > this.renewAt || heap.bytes() > this.renewAtBytes;
  }

  /**
   * Copies these states to a fresh heap, so that unused values are freed.
   * @returns the copy of each
   * @throws OutOfBounds
   */
  renew(states: readonly State[]): (state: State) => State {
    const packer = new ValuePacker(this.actions.model.heap);
    const packed = new Map(
      [this.initial, ...states].map((state) => [state, state.map((value) => packer.add(value))]),
    );
    [this.actions, this.checks] = this.load();
    const { heap } = this.actions.model;
    const find = unpackValues(heap, packer.packed());
    const copyOf = (state: State): State => packed.get(state)?.map(find) ?? [];
    this.harmless.clear();
    this.initial = copyOf(this.initial);
    this.renewAt = nextRenewal(heap.count, { ...LIMITS, ...this.options });
    this.renewAtBytes = Math.max(GARBAGE_BYTES, 2 * heap.bytes());
    return copyOf;
  }

  private load(): Loaded {
    const model = modelOf(this.files, new Set());
    // Every heap must order names alike, because values move between them.
    model.heap.sealNames();
    const loaded = [new Actions(model), new Checks(model, this.files.config)] as const;
    latest.set(this.files, loaded);
    return loaded;
  }
}
