/**
 * Explains an ordinary log with an unchanged specification. A line need not determine its step, so the search keeps the candidates: all
 * states in which a behaviour that explains the log so far can end. docs/adr/0017 has the argument.
 */
import { Analysis, TlaError, unpackValues, ValuePacker } from '../../checker/index.ts';
import { counted, grouped, oneLine } from '../../support/index.ts';
import type { Json } from '../adapters/contract.ts';
import { suggestion } from '../compare/misfit.ts';
import { propertyTitle } from '../project/properties.ts';
import { Actions, type CallStep } from './actions.ts';
import { Checks, type Violated } from './checks.ts';
import { equals } from './json.ts';
import { type LogSource, objectLines } from './lines.ts';
import { Mapping, type MappingOptions, type Observation } from './mapping.ts';
import type { Difference, Unexplained, ValidationResult } from './result.ts';
import { modelOf, type SpecificationFiles, type State } from './specification.ts';
import { LIMITS, type Limits, nextRenewal, OutOfBounds, outcomeOf, Stuck, Unknown } from './stops.ts';

export interface OrdinaryOptions extends MappingOptions, Partial<Pick<Limits, 'garbage' | 'values'>> {
  /** The number of steps that may be missing before each line. */
  readonly unlogged?: number | undefined;
  /** The validation stops if there are more candidates. */
  readonly maxStates?: number | undefined;
}

export const MAX_CANDIDATES = 10_000;

interface Candidate {
  readonly state: State;
  /** True if some behaviour that ends here satisfies all properties. */
  readonly isClean: boolean;
  /** Set if some behaviour that ends here violates a property. `line` is the line that was being explained then. */
  readonly violation: { readonly property: Violated; readonly line: number } | undefined;
}

/** Candidates by their states' values. */
type Candidates = Map<string, Candidate>;

/** A variable or parameter, with a logged value that differs from its value in a step. */
type Mismatch = readonly [log: Json, name: string, value: number];

const ANY_STEP = { action: undefined, parameters: {} };

export class OrdinaryLog {
  private readonly files: SpecificationFiles;
  private readonly log: LogSource;
  private readonly group: number;
  private readonly options: OrdinaryOptions;
  private readonly mapping: Mapping;
  private readonly variables: readonly string[];
  private actions: Actions;
  private checks: Checks;
  private renewAt = 0;
  private candidates: Candidates = new Map();
  private line = 1;
  private events = 0;
  private skippedLines = 0;
  private readonly counts: Map<string, number> = new Map();
  /** The actions with a step that matched a line. */
  private readonly taken: Set<string> = new Set();

  /** @throws TlaError if the specification or an option is invalid */
  constructor(files: SpecificationFiles, log: LogSource, group: number, options: OrdinaryOptions) {
    this.files = files;
    this.log = log;
    this.group = group;
    this.options = options;
    [this.actions, this.checks] = this.load();
    const { model, parameters } = this.actions;
    this.variables = model.module.variables.map(({ name }) => name);
    this.mapping = new Mapping(options, this.variables, new Map([[model.init?.name ?? '', []], ...parameters]));
  }

  get warnings(): readonly string[] {
    return this.actions.model.warnings;
  }

  /** @param onProgress called regularly with the number of explained lines; it returns true to stop the run */
  run(onProgress: (events: number) => boolean = () => false): ValidationResult {
    const outcome = outcomeOf(() => this.follow(onProgress));
    const { events, skippedLines } = this;
    const omissions = { ...this.mapping.omissions(), skippedLines, untakenActions: this.actions.except(this.taken) };
    return { ...outcome, events, actions: this.counts, omissions, properties: { ...this.checks.summary(), isOnlyBehaviour: true } };
  }

  private follow(onProgress: (events: number) => boolean): void {
    this.start();
    // Text such as a banner counts as an unrelated line, but a brace may belong to a damaged event.
    for (const { line, data } of objectLines(this.log, { shortcut: (text) => (/[{}]/.test(text) ? undefined : {}) })) {
      this.line = line;
      try {
        this.take(this.mapping.read(data));
      } catch (error) {
        if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
        throw this.unknown(undefined, `cannot be checked, because the specification fails: ${error.message}`);
      }
      if (this.actions.model.heap.count > this.renewAt) this.renew();
      if (onProgress(this.events)) throw new OutOfBounds('the check was interrupted');
    }
    if (this.events === 0)
      throw new OutOfBounds('nothing was compared, because no line has "action" or a variable; --field maps other field names');
    const violation = [...this.candidates.values()].find((one) => one.violation !== undefined)?.violation;
    if (violation !== undefined) {
      this.line = violation.line;
      const title = propertyTitle(violation.property);
      throw this.unknown(undefined, `violates ${title} in some of the behaviours that explain the log, but not in all; log more variables`);
    }
    const doubt = this.mapping.doubt();
    if (doubt !== undefined) throw new OutOfBounds(doubt);
  }

  private start(): void {
    const { model } = this.actions;
    const analysis = new Analysis(model);
    if ([model.init, model.next].some((part) => part !== undefined && analysis.dependsOnRun(part.x)))
      throw new OutOfBounds('the steps of the specification cannot be listed, because they depend on random operators or on TLCGet');
    for (const state of this.actions.initial(this.options.maxStates ?? MAX_CANDIDATES)) {
      const property = this.checks.atStart(state);
      this.add(this.candidates, { state, isClean: property === undefined, violation: property && { property, line: 1 } });
    }
    if (this.candidates.size === 0) throw new OutOfBounds('the specification has no initial state');
  }

  private take(observed: Observation): void {
    const { action, seen } = observed;
    const { parameters, model } = this.actions;
    const isStart = this.events === 0 && action === model.init?.name && !parameters.has(action ?? '');
    if ((action === undefined || isStart) && Object.keys(seen).length === 0) {
      this.skippedLines += 1;
      return;
    }
    if (action !== undefined && !isStart && !parameters.has(action)) {
      const advice = `${suggestion(action, [...parameters.keys()].slice(1))} (--action maps other names)`;
      throw this.unknown(action, `has the action ${JSON.stringify(action)}, which ${this.files.spec.path} does not know${advice}`);
    }
    const before = isStart ? [...this.candidates.values()] : this.afterUnlogged();
    const after: Candidates = new Map();
    this.visitSteps(observed, before, isStart, (from, step) => {
      if (this.mismatches(observed, step).length > 0) return;
      for (const { name } of step.branch?.actions ?? []) this.taken.add(name);
      if (action !== undefined) for (const name of step.branch?.alongside ?? []) this.taken.add(name);
      this.add(after, step.state === from.state ? from : this.moved(from, step.state));
    });
    const [first] = after.values();
    if (first === undefined) throw this.stuck(observed, before, isStart);
    if (first.violation !== undefined && ![...after.values()].some(({ isClean }) => isClean)) {
      const violated = first.violation.property;
      const message = `${propertyTitle(violated)} is violated at or before this line, and no behaviour explains the log without a violation`;
      throw this.unexplained(observed, message, { violated });
    }
    this.candidates = after;
    this.events += 1;
    this.counts.set(action ?? '(not named)', (this.counts.get(action ?? '(not named)') ?? 0) + 1);
  }

  /** Visits the steps that a line's action allows. A line without an action may also show an unchanged state. */
  private visitSteps(
    observed: Observation,
    before: readonly Candidate[],
    isStart: boolean,
    visit: (from: Candidate, step: CallStep) => void,
  ): void {
    const stepper = isStart ? undefined : this.actions.stepper(observed);
    for (const from of before) {
      if (isStart || observed.action === undefined) visit(from, { state: from.state, branch: undefined, args: [] });
      stepper?.(from.state, (step) => visit(from, step));
    }
  }

  /** Returns the candidates together with all states that unlogged steps reach from them. */
  private afterUnlogged(): readonly Candidate[] {
    const all = new Map(this.candidates);
    let level = [...all.values()];
    for (let depth = 0; depth < (this.options.unlogged ?? 0) && level.length > 0; depth++) {
      const stepper = this.actions.stepper(ANY_STEP);
      const next: Candidate[] = [];
      const visit = (candidate: Candidate): unknown => this.add(all, candidate) && next.push(candidate);
      for (const from of level) stepper(from.state, ({ state }) => visit(this.moved(from, state)));
      level = next;
    }
    return [...all.values()];
  }

  private moved({ state: before, isClean, violation }: Candidate, state: State): Candidate {
    const property = isClean ? this.checks.atStep(before, state) : undefined;
    return { state, isClean: isClean && property === undefined, violation: violation ?? (property && { property, line: this.line }) };
  }

  /** Merges a candidate into a set. Returns true if it adds anything. @throws OutOfBounds */
  private add(all: Candidates, candidate: Candidate): boolean {
    const limit = this.options.maxStates ?? MAX_CANDIDATES;
    const key = candidate.state.join();
    const known = all.get(key);
    const isClean = candidate.isClean || known?.isClean === true;
    const violation = known?.violation ?? candidate.violation;
    all.set(key, { state: candidate.state, isClean, violation });
    if (this.checks.error !== undefined) throw this.unknown(undefined, `cannot be checked, because ${this.checks.error}`);
    if (all.size > limit)
      throw this.unknown(undefined, `leaves more than ${grouped(limit)} possible states; log more variables, or raise --max-states`);
    return known === undefined || isClean !== known.isClean || violation !== known.violation;
  }

  /** Compares the logged arguments and variables with a step. */
  private mismatches({ parameters, seen }: Observation, { state, args }: CallStep): readonly Mismatch[] {
    const all = [
      ...Object.entries(parameters).map(([name, x], i) => [x, name, args[i] ?? 0] as const),
      ...Object.entries(seen).map(([name, x]) => [x, name, state[this.variables.indexOf(name)] ?? 0] as const),
    ];
    return all.filter(([x, , value]) => !equals(this.actions.model.heap, x, value));
  }

  /** Explains why no step matches a line, by the closest step or by the false guards. */
  private stuck(observed: Observation, before: readonly Candidate[], isStart: boolean): Stuck {
    const { heap } = this.actions.model;
    let closest: readonly Mismatch[] = [];
    let isEnabled = false;
    this.visitSteps(observed, before, isStart, (_, step) => {
      const found = this.mismatches(observed, step);
      const hasArguments = found.every(([, name]) => !Object.hasOwn(observed.parameters, name));
      if (closest.length === 0 || (hasArguments === isEnabled ? found.length < closest.length : hasArguments)) closest = found;
      isEnabled ||= hasArguments;
    });
    const states = before.map(({ state }) => state);
    const guards = isEnabled ? [] : this.actions.falseGuards(observed, states);
    const shown = guards.length > 0 ? [] : closest;
    const differences = shown.map(([log, variable, value]): Difference => ({ variable, log, spec: heap.toText(value) }));
    const where = states.length === 1 ? 'here' : `in any of ${counted(states.length, 'possible state')}`;
    const message = isEnabled
      ? `no step fits this line ${where}, and the closest one disagrees on ${differences.map(({ variable }) => variable).join(', ')}`
      : `the specification does not allow this action ${guards.length > 0 ? '' : 'with these arguments '}${where}`;
    return this.unexplained(observed, message, { differences, guards });
  }

  private unexplained({ action = 'a step', parameters }: Observation, message: string, more: Partial<Unexplained>): Stuck {
    const args = Object.entries(parameters).map(([name, x]) => `${name} = ${JSON.stringify(x)}`);
    const text = oneLine(args.length === 0 ? action : `${action}(${args.join(', ')})`);
    const place = { file: this.log.name, line: this.line, group: this.group, process: '' };
    return new Stuck({ ...place, action: text, message, differences: [], guards: [], ...more }, 'no step');
  }

  private unknown(event: string | undefined, why: string): Unknown {
    return new Unknown({ file: this.log.name, line: this.line, event }, why);
  }

  private load(): readonly [Actions, Checks] {
    const model = modelOf(this.files, new Set());
    // Every heap must order names alike, because values move between them.
    model.heap.sealNames();
    this.renewAt = model.heap.count + (this.options.garbage ?? LIMITS.garbage);
    return [new Actions(model), new Checks(model, this.files.config)];
  }

  /** Copies the candidates to a fresh heap, so that unused values are freed. */
  private renew(): void {
    const packer = new ValuePacker(this.actions.model.heap);
    const packed = [...this.candidates.values()].map((one) => ({ ...one, state: one.state.map((value) => packer.add(value)) }));
    [this.actions, this.checks] = this.load();
    const { heap } = this.actions.model;
    const find = unpackValues(heap, packer.packed());
    this.candidates = new Map();
    for (const one of packed) this.add(this.candidates, { ...one, state: one.state.map(find) });
    this.renewAt = nextRenewal(heap.count, { ...LIMITS, ...this.options });
  }
}
