/** Presents the code or the specification of a version as a transition system. */
import type { Tagged } from '../../../src/core/index.ts';
import { initUpTo, type Program, type Sink } from '../../checker/index.ts';
import {
  type CodeSuccessor,
  evaluate,
  finished,
  isNotWritten,
  type Mismatch,
  type Pair,
  type PairCheck,
  type Sides,
  type SpecState,
  STUTTER,
  StateCollector,
  type StatefulModel,
  statefulModelOf,
} from '../../runner/index.ts';
import { getOrCompute, messageOf } from '../../support/index.ts';
import type { Step } from './edges.ts';
import type { Side } from './graph.ts';
import { type Call, callOf, type Labels } from './labels.ts';

/** A stateful system runs the actions of this many states at once. */
const BATCH = 64;

/** The code of a version, with its states and steps mapped to the specification. */
export class CodeSide<S, A extends Tagged> implements Side<Pair<S>> {
  refuted: readonly number[] = [];
  readonly boundsSteps: boolean;
  readonly live: StatefulModel | undefined;
  private readonly sides: Sides<S, A>;
  private readonly labels: Labels;
  private readonly check: PairCheck<S, A> | undefined;
  private readonly known: Map<number, number> = new Map();
  /**
   * The last wrong results of a stateful system. The search ends there, because only the
   * specification gives its variables a meaning.
   */
  private unexplained: ReadonlySet<Pair<S>> = new Set();
  private readonly ofAction: WeakMap<A, number> = new WeakMap();
  private readonly fields: WeakMap<A, string> = new WeakMap();
  /** The steps of the specification, by their labels in `sides`. */
  private readonly specCalls: readonly (Call | undefined)[];
  private readonly specActions: ReadonlySet<string>;

  /** @param isCompared whether each step is also compared with the specification */
  constructor(sides: Sides<S, A>, labels: Labels, isCompared: boolean) {
    this.live = statefulModelOf(sides);
    this.boundsSteps = !sides.traits.hasOpaqueStates && sides.program.actionConstraints.length > 0;
    this.sides = sides;
    this.labels = labels;
    this.check = isCompared ? sides.pairCheck() : undefined;
    this.specCalls = sides.instanceOfLabel
      .map((instance) => sides.named[instance])
      .map((step) => step && callOf(sides.program.model.heap, step));
    this.specActions = new Set(sides.named.map(({ name }) => name));
  }

  initial(): readonly Pair<S>[] {
    return this.sides.code.init().map((s) => this.sides.pair(s));
  }

  prepare(pairs: readonly Pair<S>[], index: number): Promise<void> | undefined {
    const { sides } = this;
    const first = pairs[index];
    if (first === undefined || sides.isPrepared(first.state)) return undefined;
    return finished(sides.prepare(pairs.slice(index, index + BATCH).map(({ state }) => state)));
  }

  next(from: Pair<S>): readonly Step<Pair<S>>[] {
    const { sides, check } = this;
    const unchecked: { successors: CodeSuccessor<S, A>[]; mismatches: Mismatch<S, A>[] } = {
      successors: [],
      mismatches: [],
    };
    if (check === undefined) sides.codeSuccessors(from, unchecked.successors, unchecked.mismatches);
    else check.compare(from);
    const { successors, mismatches } = check ?? unchecked;
    this.refuted = check === undefined ? [] : mismatches.map((m) => this.labelOfMismatch(m));
    if (sides.constraints.length > 0) sides.load(from);
    const failed = mismatches.flatMap((m): readonly Step<Pair<S>>[] => {
      if (m.kind !== 'code-failed' || isNotWritten(m.error)) return [];
      // The error of a child process goes on with its output.
      const [text] = messageOf(m.error).split('\n');
      const { type } = m.action;
      const label = this.labels.of({ action: type, parameters: [] }, `${type}: ${text}`);
      return [{ label, kind: 'visible', to: from }];
    });
    const wrong = new Set<Pair<S>>(
      mismatches.flatMap((m) => ('successor' in m ? [m.successor] : [])),
    );
    this.unexplained = sides.traits.hasOpaqueStates ? wrong : new Set();
    const steps = this.stepsTo(successors, from).map(
      (step): Step<Pair<S>> => (wrong.has(step.to) ? { ...step, kind: 'visible' } : step),
    );
    return [...steps, ...failed];
  }

  /** The step to a successor that the specification has confirmed. */
  stepTo(c: CodeSuccessor<S, A>, from?: Pair<S>): Step<Pair<S>> {
    return {
      label: this.labelOf(c),
      call: undefined,
      kind: this.kindOf(c, from),
      isInexact: this.sides.factsOf?.(c.action).isInexact === true,
      to: c,
    };
  }

  /** The steps to all successors of a state. */
  stepsTo(successors: readonly CodeSuccessor<S, A>[], from: Pair<S>): readonly Step<Pair<S>>[] {
    const steps = successors.map((c) => [this.stepTo(c, from), c.action] as const);
    const counts = new Map<number, number>();
    for (const [{ label }] of steps) counts.set(label, (counts.get(label) ?? 0) + 1);

    return steps.map(([step, action]) =>
      counts.get(step.label) === 1 ? step : { ...step, call: this.labelOfCall(action, step.label) },
    );
  }

  private labelOfCall(action: A, label: number): number {
    const fields = getOrCompute(this.fields, action, () => {
      const { type: _, ...own } = action;
      return fieldsText(this.sides.factsOf?.(action).fields() ?? own);
    });
    return this.labels.ofAction(label, fields);
  }

  /** The label of an action of pure code. */
  labelOfAction(action: A, from: S): number {
    const label =
      this.sides.relation === 'identical' ? this.sides.labelFor(action, from).label : STUTTER;
    return label >= 0 ? this.labelOfSpec(label) : this.ownLabel(action);
  }

  /** A stateful system may change its hidden state without changing its behaviour. */
  private kindOf(to: CodeSuccessor<S, A>, from: Pair<S> | undefined): Step<unknown>['kind'] {
    const { label, action } = to;
    if (!this.sides.traits.hasOpaqueStates) return 'visible';

    // In a network, a repeated step that changes nothing is no successor. It must not seem new just
    // because it now changes a hidden field.
    const isSame = to.fpA === from?.fpA && to.fpB === from.fpB;
    if (isSame && label !== STUTTER && this.sides.factsOf?.(action).mayRepeat()) return 'refused';
    if (label !== STUTTER) return 'visible';
    return this.specActions.has(action.type) ? 'refused' : 'internal';
  }

  private labelOfMismatch(m: Mismatch<S, A>): number {
    if (m.kind === 'spec-only')
      return this.labelOfSpec(this.sides.labelOfInstance[m.instance] ?? -1);
    return 'successor' in m ? this.labelOf(m.successor) : this.ownLabel(m.action);
  }

  isWithin(to: Pair<S>, isInitial: boolean): boolean {
    const { sides } = this;
    if (this.unexplained.has(to)) return false;
    const constraints = isInitial ? sides.program.constraints : sides.constraints;
    if (constraints.length === 0) return true;
    sides.project(to);
    return constraints.every((c) => c.holds());
  }

  /**
   * Uses the code's own action name if one step of the code may be several steps of the
   * specification.
   */
  private labelOf(c: CodeSuccessor<S, A>): number {
    const { steps, text } = c.claim;
    const [first] = steps;
    if (!this.sides.traits.listsActions)
      for (const { name } of steps) this.labels.noteTaken(c.action.type, name);
    // The actions of a stateful system name messages, which another version may rename.
    if (this.sides.traits.hasOpaqueStates && first !== undefined)
      return this.labels.of(this.specCall(first.label, first.name), text);
    return c.label >= 0 && this.sides.relation === 'identical'
      ? this.labelOfSpec(c.label)
      : this.ownLabel(c.action);
  }

  private labelOfSpec(spec: number): number {
    return getOrCompute(this.known, spec, () =>
      this.labels.of(this.specCall(spec, this.sides.labelText(spec))),
    );
  }

  /** @param name names the step if the specification lacks it */
  private specCall(label: number, name: string): Call {
    return this.specCalls[label] ?? { action: name, parameters: [] };
  }

  private ownLabel(action: A): number {
    const { sides, labels } = this;
    return getOrCompute(this.ofAction, action, () =>
      sides.traits.hasPlainActions
        ? labels.of(ownCall(action))
        : labels.of({ action: action.type, parameters: [] }, sides.actionText(action)),
    );
  }
}

/** The specification of a version. */
export class SpecSide implements Side<SpecState> {
  private readonly program: Program;
  private readonly labels: readonly number[];

  constructor(program: Program, labels: Labels) {
    const { heap } = program.model;
    this.program = program;
    this.labels = program.instances.map((instance) => labels.of(callOf(heap, instance)));
  }

  initial(limit: number): readonly SpecState[] {
    return this.found((sink) => initUpTo(this.program, limit, sink)).map(({ to }) => to);
  }

  next(from: SpecState): readonly Step<SpecState>[] {
    this.program.assign(from.values);
    this.program.advance(from.fpA, from.fpB);
    return this.found(() => this.program.next());
  }

  isWithin(to: SpecState, isInitial: boolean): boolean {
    const { constraints, actionConstraints } = this.program;
    const all = isInitial ? constraints : [...constraints, ...actionConstraints];
    if (all.length === 0) return true;
    this.program.assign(to.values);
    return all.every((c) => c.holds());
  }

  private found(generate: (sink: Sink) => void): readonly Step<SpecState>[] {
    const { program, labels } = this;
    const steps: Step<SpecState>[] = [];
    const sink = new StateCollector(program, (to, instance) =>
      steps.push({ label: labels[instance] ?? -1, kind: 'visible', to }),
    );
    program.setSink(sink);
    evaluate(program, () => generate(sink));
    return steps;
  }
}

function ownCall({ type, ...fields }: Tagged): Call {
  return { action: type, parameters: Object.values(fields).map(fieldText) };
}

/** A message shows only its type, because another version may rename its fields. */
function fieldText(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  return 'type' in value && typeof value.type === 'string'
    ? value.type
    : Object.values(value).join('/');
}

/** Deeper parts do not tell two actions apart, so that a cyclic value has a text too. */
const MAX_DEPTH = 6;

/** The fields are sorted, because another version may write them in another order. */
function fieldsText(value: unknown, depth: number = 0): string {
  if (typeof value !== 'object' || value === null) return String(value);
  if (depth > MAX_DEPTH) return '...';
  const textOf = (part: unknown): string => fieldsText(part, depth + 1);
  if (Array.isArray(value) || value instanceof Set || value instanceof Map)
    return `[${Array.from<unknown>(value).map(textOf).join(', ')}]`;

  const fields = Object.entries(value).map(([name, part]) => `${name}: ${textOf(part)}`);
  return `{${fields.sort().join(', ')}}`;
}
