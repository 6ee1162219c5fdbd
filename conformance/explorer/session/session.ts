/** A session over one subject. It answers the page's requests with the steps of a machine. */
import {
  labelsOfInstance,
  type Model,
  type Predicate,
  Random,
  TlaError,
  usesChanceOrClock,
  withPlace,
} from '../../checker/index.ts';
import { getOrCompute, groupBy, grouped, once } from '../../support/index.ts';
import type { Cause } from '../api/cause.ts';
import { isOfCode, type StepDifference } from '../api/difference.ts';
import { type Call, callOf, differingIn, labelOf, MAX_PATH, violatedIn } from '../api/path.ts';
import type {
  About,
  Failure,
  Followed,
  Guard,
  Path,
  Property,
  Scene,
  SearchResult,
  Session,
  Step,
  TextFile,
  Value,
  View,
} from '../api/types.ts';
import { Causes, type PathStep } from '../causes/causes.ts';
import type { Reference } from '../causes/reference.ts';
import { divergenceFailure } from '../failures/divergence.ts';
import { duel } from '../failures/duel.ts';
import { withRule } from '../failures/fallback.ts';
import { protocolFailure } from '../failures/index.ts';
import type { Moment } from '../failures/moment.ts';
import { genericScene } from '../scenes/index.ts';
import { arrowsOf, NOTHING, type Picture } from '../scenes/table.ts';
import { effectsOf, type Valuation } from './effects.ts';
import { endingOf, errorFailure } from './ending.ts';
import { explainViolation } from './explain.ts';
import {
  constantOf,
  fingerprintOf,
  handledMessages,
  isWithin,
  loadState,
  type Machine,
  SpecGuards,
  type State,
  type Transition,
  treeOf,
} from './machine.ts';
import { forbiddenBy, ruleOf } from './rules.ts';
import { type ModelFiles, predicateOf, recordedWay, search } from './search.ts';

/** A cached state with its steps. */
interface Known<T extends State> {
  readonly state: T;
  readonly transitions: readonly Transition<T>[];
  /** The state before; undefined for an initial one. */
  readonly before: T | undefined;
  /** The state before with the index of the step that led here. */
  readonly from: { readonly known: Known<T>; readonly step: number } | undefined;
  /** The step that led here. */
  readonly last: PathStep | undefined;
  /** The number of steps that led here. */
  readonly depth: number;
  readonly leftBoundsAt: View['leftBoundsAt'];
  /** A cache for the explanations of later failures. */
  scene?: Scene;
  /** Set if the steps cannot be evaluated. `transitions` is then empty. */
  readonly error?: TlaError;
}

/** The maximum number of cached states. */
const REMEMBERED = 2000;

/** Naming a step evaluates it again, so a state with more steps names only the first ones. */
const MAX_NAMED = 100;

function pathStep(
  { values }: State,
  { name, parameters, side, to, wanted }: Transition<State>,
): PathStep {
  return {
    before: values,
    after: to?.values ?? wanted ?? values,
    name,
    parameters,
    isCodeOnly: side === 'code',
  };
}

function stepsTo(known: Known<State>): readonly PathStep[] {
  const steps: PathStep[] = [];
  for (let at: Known<State> | undefined = known; at?.last !== undefined; at = at.from?.known)
    steps.push(at.last);
  return steps.reverse();
}

/** The parts of a session. */
export interface Opened<T extends State> {
  readonly about: About;
  readonly machine: Machine<T>;
  readonly files: ModelFiles;
  /** How to draw its states. Without it, `genericScene` is used. */
  readonly picture: Picture | undefined;
  /** The model to compare steps with, if the specification itself may be at fault. */
  readonly reference: Reference | undefined;
  /** Reads a file that a place names. */
  readonly text: (path: string) => Promise<string>;
}

export class OpenSession<T extends State> implements Session {
  readonly about: About;
  readonly text: (path: string) => Promise<string>;
  private readonly files: ModelFiles;
  private readonly picture: Picture | undefined;
  private readonly machine: Machine<T>;
  private readonly model: Model;
  private readonly known: Map<string, Known<T>> = new Map();
  private readonly constants: Map<string, Value> = new Map();
  private readonly starts: () => readonly T[] = once(() => this.machine.initial());
  /** It is built up front, so that the first step is not slow. */
  private readonly specGuards: SpecGuards;
  private readonly causes: Causes;

  constructor({ about, machine, files, picture, text, reference }: Opened<T>) {
    this.picture = picture;
    this.about = about;
    this.text = text;
    this.files = files;
    this.machine = machine;
    this.model = machine.program.model;
    this.specGuards = new SpecGuards(this.model);
    this.causes = new Causes(this.model, reference);
  }

  async initial(): Promise<readonly View[]> {
    return Promise.all(this.starts().map((_, initial) => this.view({ initial, steps: [] })));
  }

  async guards(
    path: Path,
    action: string,
    parameters: readonly string[],
  ): Promise<readonly Guard[]> {
    const { state } = this.at(path);
    return [
      ...this.specGuards.of(state, action, parameters),
      ...this.machine.guards(state, action, parameters),
    ];
  }

  async reportedCause(path: Path, difference: StepDifference): Promise<Cause | undefined> {
    const known = this.at(path);
    if (!isOfCode(difference) || known.error !== undefined) return undefined;
    const call = callOf(difference, this.calls());
    if (call === undefined) return undefined;

    // If the specification was edited since the report, it may contradict the kind of difference.
    const transition = known.transitions.find(
      ({ side, name, parameters }) =>
        side !== 'code' && name === call.action && parameters.join() === call.values.join(),
    );
    if (difference.kind === (transition === undefined ? 'spec-only' : 'code-only'))
      return undefined;
    if (transition !== undefined)
      return this.causes.ofReported(stepsTo(known), pathStep(known.state, transition), difference);

    const { values } = known.state;
    const step = { name: call.action, parameters: call.values, before: values, after: values };
    return this.causes.ofReported(stepsTo(known), { ...step, isCodeOnly: true }, difference);
  }

  /** Each action with each list of parameters, as texts and as values. */
  private calls(): readonly (Call & { readonly values: readonly number[] })[] {
    const { heap } = this.model;
    const { instances } = this.machine.program;
    return [...instances, ...instances.flatMap(labelsOfInstance)].map((label) => {
      const values = label.parameters.map(({ value }) => value);
      return { action: label.name, parameters: values.map((id) => heap.toText(id)), values };
    });
  }

  /** The steps that a walk or a search from a state may take. */
  private boundsFrom({ leftBoundsAt }: Known<T>): (from: T, to: T) => boolean {
    return (from, to) => leftBoundsAt !== undefined || isWithin(this.machine.program, from, to);
  }

  /** A constraint that cannot be evaluated excludes no state. */
  private isOutside(from: T | undefined, to: T): boolean {
    return this.orError(() => isWithin(this.machine.program, from, to)) === false;
  }

  async walk(path: Path, seed: number, steps: number): Promise<Path> {
    const random = new Random(seed);
    const { machine } = this;
    const seen = new Set<string>();
    const isInBounds = this.boundsFrom(this.at(path));
    let at = path;
    for (let i = 0; i < steps; i++) {
      const { state, transitions } = this.at(at);
      seen.add(machine.key(state));
      const next = transitions.flatMap(({ name, to }, step) =>
        to !== undefined && isInBounds(state, to) ? [{ name, step, key: machine.key(to) }] : [],
      );
      const chosen = random.step(next, {
        name: (n) => n.name,
        changes: (n) => n.key !== machine.key(state),
        fresh: (n) => !seen.has(n.key),
      });
      if (chosen === undefined) return at;
      at = { ...at, steps: [...at.steps, chosen.step] };
    }
    return at;
  }

  async search(
    path: Path,
    expression: string,
    progress: (states: number) => boolean,
  ): Promise<SearchResult> {
    const isWanted = predicateOf(this.model, this.files, expression);
    const start = this.at(path);
    const goesOn = async (states: number): Promise<boolean> => {
      // Yield, so that a request to stop can arrive.
      await new Promise((resume) => setTimeout(resume, 0));
      return progress(states);
    };
    const found = await search(this.machine, start.state, isWanted, this.boundsFrom(start), goesOn);
    if (!('steps' in found))
      return { ...found, found: false, complete: found.complete && !usesChanceOrClock(this.model) };
    if (found.steps.length > MAX_PATH)
      throw new Error(
        `A state matches after ${grouped(found.steps.length)} steps, but the page shows at most ${grouped(MAX_PATH)}.`,
      );
    return { found: true, path: { ...path, steps: [...path.steps, ...found.steps] } };
  }

  async load(file: TextFile): Promise<Followed> {
    const { path, refused } = recordedWay(this.machine, this.model, file);
    if (refused === undefined) return { path };
    const { message, action, after } = refused;
    const known = this.at(path);
    const logged = { name: action?.name ?? 'Next', parameters: action?.parameters ?? [] };
    const step = after && { ...logged, before: known.state.values, after, isCodeOnly: true };
    const named = action && {
      action: action.name,
      parameters: action.parameters.map((id) => this.model.heap.toText(id)),
    };
    // A trace may name no action, or leave out its parameters.
    const nearest = step && this.causes.nearest({ ...step, name: 'Next', parameters: [] });
    const isNearest = named === undefined || named.action === nearest?.action;
    const call = isNearest && logged.parameters.length === 0 ? (nearest ?? named) : named;
    const label = call && labelOf(call);
    const guess = label === undefined ? 'which has no name' : `which is nearest to ${label}`;
    const words = {
      step: named === undefined ? guess : labelOf(named),
      call: label,
      detail: undefined,
    };
    // Only a mutant refuses a step that the specification allows.
    if (step !== undefined && this.causes.allows(step)) {
      const difference = { ...words, kind: 'spec-only' } as const;
      return { path, refused: { message, difference, cause: undefined } };
    }
    const difference = { ...words, kind: 'trace' } as const;
    const exact = callOf(difference, this.calls());
    const next = step && {
      ...step,
      ...(exact && { name: exact.action, parameters: exact.values }),
    };
    const cause = next && this.causes.of([...stepsTo(known), next], undefined);
    return { path, refused: { message, difference, cause } };
  }

  /** Returns the state at the end of a path, using the cache. */
  private at({ initial, steps }: Path): Known<T> {
    const start = this.starts()[initial];
    if (this.starts().length === 0)
      throw new Error('This model has no initial state, so there is nothing to step through.');
    if (start === undefined)
      throw new Error(
        `The path begins in initial state ${initial + 1}, but there are only ${this.starts().length}`,
      );
    let key = String(initial);
    let known = this.expanded(key, start, undefined);
    for (const [i, step] of steps.entries()) {
      const to = known.transitions[step]?.to;
      if (to === undefined)
        throw new Error(`The path is invalid: state ${i + 1} has no possible step ${step + 1}`);
      key = `${key}.${step}`;
      known = this.expanded(key, to, { known, step });
    }
    return known;
  }

  private expanded(key: string, state: T, from: Known<T>['from']): Known<T> {
    let known = this.known.get(key);
    if (known === undefined) {
      const transitions = this.orError(() => this.machine.transitions(state));
      const transition = from?.known.transitions[from.step];
      const last = from && transition && pathStep(from.known.state, transition);
      const depth = from === undefined ? 0 : from.known.depth + 1;
      known = {
        state,
        depth,
        leftBoundsAt:
          from?.known.leftBoundsAt ??
          (this.isOutside(from?.known.state, state) ? depth : undefined),
        before: from?.known.state,
        from,
        last,
        ...(transitions instanceof TlaError
          ? { transitions: [], error: transitions }
          : { transitions }),
      };
      if (this.known.size >= REMEMBERED) this.known.clear();
      this.known.set(key, known);
    }
    return known;
  }

  /** An evaluation error belongs to a state, which the page must still show. */
  private orError<R>(evaluate: () => R): R | TlaError {
    try {
      return withPlace(evaluate, this.machine.program.position);
    } catch (error) {
      if (error instanceof TlaError) return error;
      throw error;
    }
  }

  /**
   * The deadlock, cycle or evaluation error with which a path through a user's specification ends.
   */
  private ending(path: Path): Failure | undefined {
    const { about, machine } = this;
    const inner = (from: T, transition: Transition<T>): Step['inner'] =>
      this.causes.name(pathStep(from, transition));
    const found = this.orError(() =>
      endingOf({ about, machine, inner, at: (one) => this.at(one) }, path),
    );
    return found instanceof TlaError ? errorFailure(found, undefined) : found;
  }

  async view(path: Path): Promise<View> {
    const known = this.at(path);
    const { state } = known;
    const variables = this.about.variables.map((name, i) => ({
      name,
      value: treeOf(this.model.heap, state.values[i] ?? 0),
    }));
    const scene = this.picture === undefined ? genericScene(variables) : this.moment(known).scene;
    const judged = this.properties(known);
    const error = [...judged.properties, ...judged.kept].find(({ holds }) => !holds)?.error;
    const failure = error ?? this.failure(known, violatedIn(judged), scene) ?? this.ending(path);
    // A user's liveness property is listed only at the end of its counterexample.
    const ended =
      failure?.repeats === true && this.about.subject.kind === 'spec'
        ? [{ name: failure.property, holds: false }]
        : [];
    const cause = (): Cause | undefined => this.cause(known, failure);
    return {
      path,
      fingerprint: fingerprintOf(state),
      variables,
      scene,
      steps: this.steps(known, scene),
      ...(known.leftBoundsAt !== undefined && { leftBoundsAt: known.leftBoundsAt }),
      properties: judged.properties,
      kept: [...judged.kept, ...ended],
      ...(failure === undefined ? {} : { failure }),
      // Stories never read the cause, so it is computed on demand.
      get cause(): Cause | undefined {
        return cause();
      },
    };
  }

  private cause(known: Known<T>, failure: Failure | undefined): Cause | undefined {
    const { state, transitions } = known;
    const differing = differingIn(transitions);
    // No single step causes a cycle.
    if (failure === undefined ? differing === undefined : failure.repeats === true)
      return undefined;
    const steps = stepsTo(known);
    if (failure !== undefined || differing === undefined) return this.causes.of(steps, failure);
    const { name, parameters } = differing;
    const ofCode = transitions.find(
      (transition) =>
        transition.side === 'code' &&
        transition.name === name &&
        transition.parameters.join() === parameters.join(),
    );
    if (ofCode !== undefined)
      return ofCode.to && this.causes.of([...steps, pathStep(state, ofCode)], undefined);
    const texts = parameters.map((id) => this.model.heap.toText(id));
    return this.causes.ofRefused(
      [...steps, pathStep(state, differing)],
      this.machine.guards(state, name, texts),
    );
  }

  /**
   * Describes a violated property, a last step that only the code takes, or a cycle without
   * progress.
   */
  private failure(
    known: Known<T>,
    violated: readonly string[],
    scene: Scene | undefined,
  ): Failure | undefined {
    const { subject } = this.about;
    const protocol = subject.kind === 'model' ? subject.protocol : '';
    const now = this.moment(known);
    const [first] = violated;
    if (first === undefined)
      return this.divergence(known, scene) ?? (protocol === 'paxos' ? duel(now) : undefined);
    const found = protocolFailure(protocol, violated, now);
    const general = explainViolation(this.model, found?.property ?? first, known, scene);
    // The protocol's sentence replaces the general one and its excerpt, but the same variables are
    // highlighted.
    if (found !== undefined)
      return { ...found, variables: general.variables, reads: general.reads ?? [] };
    if (this.picture === undefined) return general;
    const earlier = known.from && this.properties(known.from.known).properties;
    const isNew = earlier?.every(({ name, holds }) => holds || name !== first) ?? false;
    return withRule(general, ruleOf(this.model, first), isNew, now);
  }

  private divergence(known: Known<T>, scene: Scene | undefined): Failure | undefined {
    const { from } = known;
    if (from === undefined || from.known.transitions[from.step]?.side !== 'code') return undefined;
    const steps = this.steps(from.known, scene);
    const step = steps[from.step];
    if (step === undefined) return undefined;
    // The specification's version of the same step holds the difference.
    const same = steps.filter(
      ({ action, parameters }) =>
        action === step.action && parameters.join() === step.parameters.join(),
    );
    const difference = same.find((one) => one.difference !== undefined)?.difference;
    const rule = forbiddenBy(
      this.model,
      this.specGuards.of(from.known.state, step.action, step.parameters),
    );
    return divergenceFailure({ ...step, difference }, this.moment(known), rule);
  }

  /**
   * Gives the explanations access to a state and its past. Variables and scenes are only computed
   * when an explanation reads them.
   */
  private moment(known: Known<T>): Moment {
    const { state, from } = known;
    const { heap } = this.model;
    const transition = from?.known.transitions[from.step];
    const [actor] = transition?.parameters ?? [];
    const variable = (name: string): Value => {
      const id = state.values[this.about.variables.indexOf(name)];
      return id === undefined ? NOTHING : treeOf(heap, id);
    };
    const draw = (): Scene => {
      known.scene ??= this.picture?.draw(variable, this.constant) ?? {
        era: 'term',
        servers: [],
        messages: [],
      };
      return known.scene;
    };
    return {
      fingerprint: fingerprintOf(state),
      variable,
      constant: this.constant,
      get scene(): Scene {
        return draw();
      },
      action: transition?.name,
      actor: actor === undefined ? undefined : heap.toText(actor),
      before: () => from && this.moment(from.known),
    };
  }

  /** Caches constants, because evaluating a definition compiles it. */
  private readonly constant = (name: string): Value =>
    getOrCompute(this.constants, name, () => constantOf(this.model, name));

  private properties({ state, before }: Known<T>): Pick<View, 'properties' | 'kept'> {
    const { program } = this.machine;
    const judged = (p: Predicate): Property => {
      const holds = this.orError(p.holds);
      return holds instanceof TlaError
        ? { name: p.name, holds: false, error: errorFailure(holds, p.name) }
        : { name: p.name, holds };
    };
    program.assign(state.values);
    const properties = program.invariants.map(judged);
    if (before === undefined)
      return { properties, kept: program.impliedInits.map(judged).filter(({ holds }) => !holds) };
    loadState(program, before);
    program.assign(state.values);
    return { properties, kept: program.impliedActions.map(judged) };
  }

  /** The effects of the steps that share their label with another one. */
  private effects({
    state,
    transitions,
  }: Known<T>): ReadonlyMap<Transition<T>, string | undefined> {
    const { heap } = this.model;
    const valuation = ({ values }: State): Valuation =>
      new Map(this.about.variables.map((name, i) => [name, treeOf(heap, values[i] ?? 0)]));
    const labels = groupBy(
      transitions
        .slice(0, MAX_NAMED)
        .flatMap((transition) => (transition.to ? [{ transition, to: transition.to }] : [])),
      ({ transition }) => `${transition.name} ${transition.parameters.join()}`,
    );
    return new Map(
      [...labels.values()]
        .filter((alike) => alike.length > 1)
        .flatMap((alike) => {
          const nexts = alike.map(({ to }) => valuation(to));
          const effects = effectsOf(valuation(state), nexts);
          return alike.map(({ transition }, n) => [transition, effects[n]] as const);
        }),
    );
  }

  private steps(known: Known<T>, scene: Scene | undefined): readonly Step[] {
    const { state, transitions, leftBoundsAt } = known;
    const effects = once(() => this.effects(known));
    const { about, model, picture, machine } = this;
    const network = picture?.network === undefined ? -1 : about.variables.indexOf(picture.network);
    let messages: readonly (number | undefined)[] | undefined;
    return transitions.map((transition, i): Step => {
      const { name, parameters, side, difference } = transition;
      const inner =
        about.subject.kind === 'spec' && i < MAX_NAMED
          ? this.causes.name(pathStep(state, transition))
          : undefined;
      const texts = parameters.map((id) => model.heap.toText(id));
      // The first parameter is the process that acts.
      const server = scene?.servers.find(
        (one) => one.name === (inner?.parameters ?? texts)[0],
      )?.name;
      return {
        action: name,
        parameters: texts,
        ...(inner && { inner }),
        side,
        difference,
        // Finding the messages costs more than the rest of a view, and a story seldom needs them.
        get message(): string | undefined {
          messages ??=
            network < 0 ? [] : handledMessages(machine.program, state, network, transitions);
          const message = messages[i];
          // An action without a process, such as losing messages, receives no message.
          const arrows =
            message === undefined || texts.length === 0
              ? []
              : arrowsOf(treeOf(model.heap, message), scene);
          return (arrows.find((arrow) => arrow.to === server) ?? arrows[0])?.id;
        },
        get effect(): string | undefined {
          return effects().get(transition);
        },
        leavesBounds:
          leftBoundsAt === undefined &&
          transition.to !== undefined &&
          this.isOutside(state, transition.to),
        keepsMessage: picture?.keep.includes(name) ?? false,
        server,
      };
    });
  }
}
