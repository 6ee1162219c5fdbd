/**
 * Presents a stateful system to the runner as if it were pure code. A state is a number that stands
 * for the state of each node, the messages sent so far, and the values of the specification's
 * variables. An action is a recorded edge.
 *
 * The runner compares values of the specification, but a stateful system gives only JSON, and may
 * leave out variables. So this model works backwards. For each edge it asks the specification for
 * the results of that action, or of the serial orders of a race, and keeps the one that the JSON
 * describes. That result becomes the next state, and the runner then verifies it as it would for
 * pure code. If no result fits, the model builds a state from the JSON, and the runner reports it.
 *
 * Invariant: a `Transition` without `allowed` leads to a state that the specification reaches by
 * the transition's steps, and that agrees with everything that `read` has returned.
 *
 * The edges come from a search, which asks the driver for them (`prepare`), or from test sequences,
 * which bring them (`record`).
 */
import type { Model as CodeModel } from '../../../../src/core/index.ts';
import {
  type ActionLabel,
  compileProgram,
  type Program,
  plainLayout,
  TlaError,
} from '../../../checker/index.ts';
import { getOrCompute, listOf } from '../../../support/index.ts';
import { tlaValue } from '../../compare/cast.ts';
import { atOnce, begun, type Coroutine } from '../../compare/coroutine.ts';
import type { Refinement, RequiredStep, SpecStep } from '../../compare/refinement.ts';
import type { LongRuns } from '../../compare/result.ts';
import type { Relation } from '../../compare/sides.ts';
import { Skippable } from '../../compare/skippable.ts';
import { toJson } from '../../compare/to-json.ts';
import { type Caveat, limits, ONE_WAY, unread } from '../../notes/caveats.ts';
import type { Unchecked } from '../../notes/notes.ts';
import {
  type Action,
  BACKGROUND,
  CHOICES,
  type Driver,
  type Failure,
  isFailure,
  type Observation,
  type Sent,
  type Setting,
  type Tried,
} from '../contract/contract.ts';
import type { Returns } from '../contract/returns.ts';
import type { ActionText } from '../values/action-text.ts';
import { Values } from '../values/values.ts';
import {
  differingField,
  type Edge,
  Graph,
  type Message,
  merged,
  type NodeState,
  type Route,
  routeTo,
  UnusableKey,
  type Wanted,
} from './graph.ts';
import { isEndless } from './growth.ts';
import { Merger, VARIANTS } from './merge.ts';
import { callerLabels, type HandlerNames, handlerLabels, isOverEmptySet } from './names.ts';
import { groupMessage, lostCallNote } from './race-report.ts';
import { resultTest } from './result-test.ts';
import { actionTextIn } from './step-text.ts';
import {
  distinct,
  joined,
  NO_STEPS,
  type ResultTest,
  type Run,
  type State,
  Steps,
} from './steps.ts';
import { type Network, Variables } from './variables.ts';

/** A stateful system, as its binding describes it. */
export interface Description {
  readonly relation: Relation;
  readonly network: Network | undefined;
  readonly timeout: number;
  /** The actions of the specification that the report counts. */
  readonly deviations: readonly string[];
  /**
   * The number of calls that may overlap. If it is set, the runner chooses the order in which
   * awaited calls complete.
   */
  readonly concurrency?: number | undefined;
  /** True if test sequences may replace the search. */
  readonly allowsSequences?: boolean;
  /** Whether the binding has `actions`. For another program, only its replies show that. */
  readonly listsActions?: boolean;
  /** The options of the binding that a search uses, and test sequences do not. */
  readonly searchOptions?: readonly string[];
  /**
   * The same system with overlapping calls. Its test sequences run after those of this one, if the
   * code turns out to be async.
   */
  readonly races?: Description | undefined;
  /** The same system without `copy`, which must not keep async code from its races. */
  readonly withoutCopy?: Description | undefined;
  readonly lateTimers?: number | undefined;
  readonly neverOverlap?: readonly (readonly string[])[] | undefined;
  readonly returns?: Returns | undefined;
  /** What `read` leaves out. */
  readonly omit?: readonly string[] | undefined;
  /** Undefined for another program. */
  readonly handlers?: HandlerNames | undefined;
  /**
   * For another program, true if an action keeps its own name where the checker names it after a
   * helper.
   */
  readonly namesCallers?: boolean | undefined;
  /** Set if a replay runs only the steps of its traces. */
  readonly replay?: 'recorded' | undefined;
  /**
   * The most keys to explore for each state of the specification. Keys then need not repeat in a
   * replay.
   */
  readonly variants?: number | undefined;
  /** The program that serves the adapter, if the system is a child process. */
  readonly command: readonly string[] | undefined;
  driver(setting: Setting): Driver;
}

export interface ModelOptions {
  readonly root: string;
  /** Notices if the system seems to have infinitely many states. */
  readonly detectsGrowth?: boolean;
  readonly apart?: readonly Route[];
  /**
   * Also tells states apart by the variables that `read` leaves out, which often stand for what the
   * key cannot see.
   */
  readonly isSplit?: boolean;
  /** Lifts the limit on variants, for walks and traces, which end without it. */
  readonly keepsAllKeys?: boolean;
  /**
   * True if test sequences bring the edges. States without a key are then merged by their
   * variables.
   */
  readonly isRecorded?: boolean;
  /** Makes `prepare` throw `NeedsSequences` once no exhaustive search is possible. */
  readonly yieldsToSequences?: boolean;
}

export class NeedsSequences extends Error {}

/** A state of the whole system. */
export interface Global {
  readonly locals: readonly NodeState[];
  /** Sorted by id. */
  readonly messages: readonly Message[];
  readonly state: State;
  /**
   * Set if several serial orders explain a race, and differ in variables that `read` leaves out.
   * For example, two clients that join a hidden queue may be in either order. Guessing could blame
   * correct code, so all of these runs go on until later actions leave only one. `state` stays
   * where they began, and the runner sees no step until then.
   */
  readonly open?: readonly Run[] | undefined;
  /** The state and the action that first led here. */
  readonly via: readonly [Global, Edge] | undefined;
}

/** With a network, an action also names its node, and the message that it delivers. */
export interface TriedOnNode extends Tried {
  readonly node?: number;
  readonly received?: Sent | undefined;
}

/** What an action means in one state. */
export interface Transition {
  /** Undefined for a refusal or a failure. */
  readonly to: number | undefined;
  readonly steps: readonly SpecStep[];
  /**
   * Set if the specification does not allow the result. It lists what the specification allows
   * instead.
   */
  readonly allowed?: readonly Run[];
  /** Set if the specification's state is not known after it. */
  readonly isLost?: true;
}

interface Unexplained {
  readonly to: NodeState;
  readonly sent: readonly Message[];
  readonly allowed: readonly Run[];
  /** True for an action of the code that the specification does not define. */
  readonly isOwn: boolean;
}

/** The actions of this many states run at once, which saves round trips to a child process. */
const BATCH = 128;

/**
 * A race is followed for this many steps while its order is open. A hidden history may never reveal
 * the order.
 */
const MAX_OPEN_STEPS = 8;

const NAME_IT =
  "Use the specification's names for the action and its fields, or report the step and its values with `world.took`";

const REFUSED: Transition = { to: undefined, steps: NO_STEPS };

export class StatefulModel {
  /**
   * Its functions answer from what `prepare` has recorded. They run synchronous code on demand, and
   * throw if they would have to wait.
   */
  readonly code: CodeModel<number, Edge>;
  readonly refinement: Refinement<number, Edge, string>;
  readonly description: Description;
  readonly constants: Setting['constants'];
  readonly graph: Graph;
  readonly values: Values;
  readonly variables: Variables;
  readonly steps: Steps;
  readonly labels: readonly ActionLabel[];
  readonly actionText: ActionText;
  readonly isRecorded: boolean;
  readonly globals: Global[] = [];
  /** Whether the code has reported steps, and whether it has reported required steps. */
  readonly reported: { steps: boolean; owed: boolean } = { steps: false, owed: false };
  /** The fields of actions that were not compared with the specification, such as `Cancel.id`. */
  readonly uncompared: Set<string> = new Set();
  private readonly skippable: Skippable = new Skippable('owes');
  /** The actions and parameters that were allowed to match anything. */
  private readonly wildcards: Set<string> = new Set();
  readonly merger: Merger;
  /**
   * Set once the keys have turned out not to end. It has a field in which they differ, if known.
   */
  endless: { readonly field: string | undefined } | undefined;
  /** Set once long runs have followed the search of this model. */
  longRuns: { readonly size: LongRuns; readonly hasNewStep: boolean } | undefined;
  private readonly hasResult: ResultTest | undefined;
  private readonly yieldsToSequences: boolean;
  /** True if every step of the specification is known to have a handler. */
  private readonly handlesAll: boolean;
  private readonly ofNode: readonly (readonly Action[])[];
  /** The recorded states in which the test sequences have tried every action. */
  private readonly allTried: Set<number> = new Set();
  /** The states in which a replay has tried only some actions, with their edges. */
  private readonly partlyTried: Map<number, Edge[]> = new Map();
  private readonly visited: Set<number> = new Set();
  private readonly ids: Map<string, number> = new Map();
  /** The runner asks about the same state several times in a row. */
  private last: { readonly state: number; readonly transitions: Map<Edge, Transition> } = {
    state: -1,
    transitions: new Map(),
  };
  /** A batch that has been sent, and whose results are not recorded yet. */
  private ahead: Coroutine<void> | undefined;
  private readonly requiredTested: Set<Edge> = new Set();
  private readonly repeatsTested: Set<Edge> = new Set();
  /** The table of actions. It grows, because a system may name new actions at any time. */
  private readonly table: Record<string, (edge: Edge, from: number) => readonly SpecStep[]> =
    Object.create(null);

  /** @throws TlaError */
  constructor(program: Program, description: Description, options: ModelOptions) {
    const { root, detectsGrowth = false, apart = [], isRecorded = false } = options;
    const { handlers, concurrency, network } = description;
    const returns = concurrency === undefined ? undefined : description.returns;
    const isSplit =
      isRecorded ||
      options.isSplit === true ||
      description.variants !== undefined ||
      (handlers !== undefined && network === undefined);
    const { model } = program;
    this.description = description;
    this.values = new Values(model);
    this.variables = new Variables(model, this.values, description);
    this.hasResult = returns && resultTest(returns, this.variables.result, this.values);
    this.labels = labelsFor(program, description);
    this.isRecorded = isRecorded;
    this.yieldsToSequences = options.yieldsToSequences === true;
    // The search for an explanation must not count towards the coverage of guards.
    this.steps = new Steps(
      program.guardCounts === undefined
        ? program
        : compileProgram(model, plainLayout(model.module)),
      this.values,
      this.labels,
    );
    this.actionText = actionTextIn(model, this.steps);
    this.merger = new Merger(this.variables, {
      detectsGrowth,
      isSplit,
      variants: () => (options.keepsAllKeys || isRecorded ? undefined : this.variants),
    });
    this.constants = this.values.constants();
    const possible = this.steps.all.filter(
      ({ instances }) => !handlers || !instances.every((i) => isOverEmptySet(program.instances[i])),
    );
    const offered = possible.filter(
      ({ name }) => !handlers || handlers.isListed || handlers.names.includes(name),
    );
    this.handlesAll = handlers?.isListed === false && offered.length === possible.length;
    const actions = offered.map((step) => step.action);
    const { nodes } = this.variables;
    this.ofNode = nodes.map((node) =>
      actions.filter((action) => node === undefined || String(Object.values(action)[1]) === node),
    );
    this.graph = new Graph({
      driver: description.driver({
        constants: this.constants,
        actions,
        root,
        timeout: description.timeout,
        actionText: this.actionText,
      }),
      actionText: this.actionText,
      nodes,
      actions: (node) => this.actionsOf(node),
      validate: (seen) => this.variables.validate(seen),
      fits: (variables, { values, seen }) =>
        values === undefined
          ? JSON.stringify(variables) === JSON.stringify(seen.variables)
          : this.variables.fit(variables, values),
      apart,
      isSplit,
      keysRepeat: () => this.variants === undefined,
      advice: handlers
        ? 'Make all state anew in `create`, and pass real I/O through `world.wrap`'
        : 'Let the adapter supply time and random numbers, and make all state anew in `create`',
    });
    if (description.relation === 'identical')
      for (const name of this.steps.names) this.register(name);
    this.code = {
      init: () => this.init(),
      actions: (s) => this.actions(s),
      next: (s, edge) => this.next(s, edge),
    };
    this.refinement = {
      variables: Object.fromEntries(
        this.variables.names.map((name, i) => [
          name,
          (s: number) => tlaValue(this.at(s).state[i] ?? -1),
        ]),
      ),
      actions: this.table,
      owed: (edge, to) => this.requiredSteps(edge, to),
    };
  }

  /**
   * The most keys to explore for each state of the specification. Code gets a limit once no
   * exhaustive search is possible.
   */
  get variants(): number | undefined {
    const { variants, network } = this.description;
    const isUnprovable = this.endless !== undefined || this.graph.options.driver.isUnprovable;
    return variants ?? (isUnprovable && network === undefined ? VARIANTS : undefined);
  }

  /** The gaps and limits of the transitions so far, in a search or in a replay. */
  caveats(): readonly Caveat[] {
    const { description, reported, variables } = this;
    // If the code chooses its own steps and requires none, a skipped step goes unnoticed.
    const isOneWay = description.relation === 'refines' && reported.steps && !reported.owed;
    return [
      ...this.unchecked(),
      ...limits('weakness', ...this.weaknesses()),
      ...(isOneWay ? [ONE_WAY] : []),
      ...unread(variables.summary().notCompared),
    ];
  }

  private unchecked(): readonly Unchecked[] {
    const fields = [...this.uncompared].map(
      (name): Unchecked => ({
        of: 'unmatched',
        name,
        text: `the field ${name}, which matches no choice of the specification. ${NAME_IT}`,
      }),
    );
    const { unawaited = [], hidden = [] } = this.graph.options.driver;
    return [...fields, ...this.skippable.unchecked(), ...unawaited, ...hidden];
  }

  /** What the comparison takes on trust, as clauses for the verdict. */
  private weaknesses(): readonly string[] {
    const { description, variables, wildcards } = this;
    const mayOverlap = (description.concurrency ?? 1) > 1;
    const ignored = this.isRecorded ? (description.searchOptions ?? []) : [];
    return [
      ...wildcards,
      ...(ignored.length > 0
        ? [
            `test sequences ignore ${listOf(ignored.map((name) => `\`${name}\``))}, which only \`review\` and \`replay\` use`,
          ]
        : []),
      ...(mayOverlap ? ['the variables are not compared while calls overlap'] : []),
      ...(mayOverlap && this.reported.owed
        ? ['a race requires only the steps that all of its calls require']
        : []),
      ...(variables.hasNetwork ? ['a reported step may be explained by another message'] : []),
      ...(description.command === undefined
        ? []
        : ['work that outlives an action is noticed only if the adapter reports it']),
    ];
  }

  /**
   * If the specification does not allow an action's result, returns the results that it allows for
   * the action's arguments.
   */
  allowed(s: number, edge: Edge): readonly State[] | undefined {
    return this.transition(s, edge).allowed?.flatMap(({ steps, state }) =>
      steps.length === 0 ? [] : [state],
    );
  }

  at(s: number): Global {
    const found = this.globals[s];
    if (found === undefined) throw new Error('internal: a stateful system has no such state');
    return found;
  }

  /** Runs the actions of the first state, and perhaps those of the others. @throws Unfinished */
  *prepare(states: readonly number[]): Coroutine<void> {
    try {
      yield* this.expand(states);
    } catch (error) {
      // The nodes of a network rely on their keys alone.
      if (!(error instanceof UnusableKey) || this.variables.hasNetwork) throw error;
      this.endless = { field: yield* differingField(this.graph, error) };
      yield* this.expand(states);
    }
  }

  /** @throws UnusableKey */
  private *requireBoundedKeys(): Coroutine<void> {
    const { graph, merger } = this;
    const { growth } = merger;
    merger.growth = undefined;
    if (growth === undefined || this.variants !== undefined) return;
    if (growth.isBeyondLimits || (yield* isEndless(graph, growth)))
      throw new UnusableKey(
        'the code seems to have infinitely many states, because the same variables occur with ever more keys',
        'Give the binding a `key` that leaves out what cannot affect behaviour, or set --max-states if the number is finite',
        [routeTo(growth.from), routeTo(growth.to)],
      );
  }

  private *expand(states: readonly number[]): Coroutine<void> {
    const { graph, ahead } = this;
    yield* graph.start();
    this.ahead = undefined;
    if (ahead !== undefined) yield* ahead;
    const [first] = states;
    if (first === undefined) return;
    if (this.needsSequences) throw new NeedsSequences();
    yield* this.requireBoundedKeys();
    // For a single system in this process, a batch would only run many states beyond a difference.
    const batch = (this.description.command ?? this.description.network) === undefined ? 1 : BATCH;
    if (!this.isPrepared(first)) yield* graph.expand(this.missing(states.slice(0, batch)));
    // After a crash, the driver may not have reached all nodes of the first state.
    while (!this.isPrepared(first)) yield* graph.expand(this.missing([first]));
    // A child process works on the next batch while the runner compares this one.
    const later =
      this.description.command === undefined ? [] : this.missing(states.slice(BATCH, 2 * BATCH));
    if (later.length > 0) this.ahead = begun(graph.expand(later));
  }

  /** True once a search should give way to test sequences. */
  get needsSequences(): boolean {
    const { allowsSequences = false } = this.description;
    return (
      this.yieldsToSequences &&
      allowsSequences &&
      this.graph.options.driver.sequenceDriver?.needsSequences === true
    );
  }

  /** The actions to try if the system does not list its own. */
  actionsOf(node: number): readonly Action[] {
    return this.ofNode[node] ?? [];
  }

  /** Notes that the code may be asked to take an action of this type. */
  offer(type: string): void {
    this.register(type);
    this.steps.offered.add(type);
  }

  /** Adds an action that a test sequence or a replay has taken in a state. */
  record(s: number, tried: TriedOnNode): Edge {
    const { node = 0, received } = tried;
    const local = this.at(s).locals[node];
    if (local === undefined) throw new Error('internal: a stateful system has no such node');
    this.register(tried.action.type);
    if (this.isRecorded && !this.variables.hasNetwork) return this.graph.add(local, tried);

    // The state of a node is part of many states, in which a replay takes other actions.
    const edge = this.graph.edgeFor(local, tried, received && this.graph.messageFor(received));
    getOrCompute(this.partlyTried, s, () => []).push(edge);
    return edge;
  }

  /** Replaces what was recorded in a state with the results of all actions. */
  *prepareAgain(s: number): Coroutine<void> {
    this.partlyTried.delete(s);
    yield* this.prepare([s]);
  }

  /** Adds the steps of one system. Each gets a key of its own, so that no states are merged. */
  recordPath(path: readonly TriedOnNode[]): void {
    let [s] = this.init();
    for (const [i, { seen, ...tried }] of path.entries()) {
      if (s === undefined) return;
      const keyed = isFailure(seen) ? seen : { ...seen, key: String(i) };
      s = this.transition(s, this.record(s, { ...tried, seen: keyed })).to;
    }
  }

  /** @throws Unfinished unless a new system starts as the first one did */
  sameStart(seen: Observation | Failure): Observation {
    const [root] = this.graph.roots;
    if (root !== undefined) this.graph.requireSame(root, seen);
    if (isFailure(seen)) throw errorOf(seen);
    return seen;
  }

  noteAllTried(s: number): void {
    this.allTried.add(s);
  }

  /**
   * False if test sequences or a replay have left out the call for this action instance, so that
   * the missing step is no difference.
   */
  hasTried(s: number, instance: number): boolean {
    if (this.isRecorded ? this.allTried.has(s) : !this.partlyTried.has(s)) return true;
    const isRefusal = (edge: Edge): boolean =>
      !(CHOICES in edge.action) &&
      this.transition(s, edge).allowed !== undefined &&
      this.steps.named(edge.action).some(({ instances }) => instances.includes(instance));
    return this.actions(s).some(isRefusal);
  }

  isPrepared(s: number): boolean {
    if (this.isRecorded || this.partlyTried.has(s)) return true;
    const { locals, messages } = this.at(s);
    return (
      locals.every((local) => local.own !== undefined) &&
      messages.every((m) => locals[m.node]?.received?.has(m) === true)
    );
  }

  /** True while a call has not returned. The variables stay as they were before it. */
  isBusy(s: number): boolean {
    const { locals, open } = this.at(s);
    return open !== undefined || locals.some(({ seen }) => seen.isBusy === true);
  }

  /** True if the runner has compared the sides in this state. */
  isVisited(s: number): boolean {
    return this.visited.has(s);
  }

  private missing(states: readonly number[]): readonly Wanted[] {
    const found = new Map<NodeState, Set<Message>>();
    for (const { locals, messages } of states.map((s) => this.at(s))) {
      for (const local of locals)
        if (local.own === undefined && !found.has(local)) found.set(local, new Set());
      for (const message of messages) {
        const local = locals[message.node];
        if (local !== undefined && local.received?.has(message) !== true)
          found.set(local, (found.get(local) ?? new Set()).add(message));
      }
    }
    return [...found].map(([local, messages]) => ({ local, messages: [...messages] }));
  }

  text(edge: Edge): string {
    return this.graph.text(edge);
  }

  /** Rewords the message for a wrong action, where the system knows more than the runner. */
  reworded(message: string, s: number, edge: Edge): string {
    const { failure, calls = [] } = edge;
    const isOfGroup =
      failure === undefined && calls.length > 0 && this.transition(s, edge).allowed !== undefined;
    const text =
      (isOfGroup
        ? groupMessage(calls, this.wouldExplain(s, edge, calls), this.actionText)
        : undefined) ?? message;
    return this.description.concurrency === undefined ? text : `in a race, ${text}`;
  }

  /**
   * Advice for a difference at the end of a race.
   * @param step the text of the action that differs
   */
  raceNote(s: number, step: string): string | undefined {
    const edge = this.actions(s).find((one) => one.calls !== undefined && this.text(one) === step);
    return (
      edge?.calls &&
      lostCallNote(edge.calls, (calls) => this.wouldExplain(s, edge, calls), this.actionText)
    );
  }

  /**
   * True if these calls would explain the variables after an action, whatever they have returned.
   */
  private wouldExplain(s: number, edge: Edge, calls: Edge['calls']): boolean {
    const from = this.at(s);
    const { to } = edge;
    return (
      to !== undefined &&
      this.runsFrom(from, { ...edge, calls }, undefined).some(({ state }) =>
        this.variables.describes(state, from.state, to, []),
      )
    );
  }

  close(): void {
    this.graph.options.driver.close();
  }

  private register(type: string): void {
    this.table[type] ??= (edge, from) => this.transition(from, edge).steps;
  }

  private init(): readonly number[] {
    const { graph, variables } = this;
    atOnce(graph.start());
    if (graph.failure !== undefined) throw errorOf(graph.failure);
    const all = this.steps.initialStates().map((state) => ({ state, steps: NO_STEPS }));
    const initial = { result: toJson(this.description.returns?.initial, '`returns.initial`') };
    const fitting = all.filter(
      ({ state }) =>
        variables.withOnly(state, []).every((value, i) => value === state[i]) &&
        graph.roots.every((root) =>
          variables.fit(root.seen.variables, variables.partOf(state, root.node)),
        ),
    );
    const [first] = all;
    if (first === undefined) throw new TlaError('config', 'The specification has no initial state');
    const starts = fitting.filter(({ state }) => this.hasResult?.(initial, state, state) !== false);
    if (starts.length === 0 && fitting.length > 0)
      throw new TlaError('config', '`returns.initial` is not the value that Init gives');
    const state =
      this.only(starts, 'Init')?.state ??
      graph.roots.reduce(
        (built, root) => variables.converted(built, built, root, []),
        variables.withOnly(first.state, []),
      );
    return [
      this.idOf({
        locals: graph.roots.map((root) => this.merger.merge(root, [state])),
        messages: [],
        state,
        via: undefined,
      }),
    ];
  }

  private actions(s: number): readonly Edge[] {
    if (!this.isPrepared(s)) atOnce(this.prepare([s]));
    this.visited.add(s);
    const edges = this.partlyTried.get(s) ?? this.allEdges(s);
    for (const { type } of edges) this.offer(type);
    return edges;
  }

  private allEdges(s: number): readonly Edge[] {
    const { locals, messages } = this.at(s);
    const edges: Edge[] = [];
    for (const local of locals) for (const edge of local.own ?? []) edges.push(edge);
    for (const message of messages)
      for (const edge of locals[message.node]?.received?.get(message) ?? []) edges.push(edge);
    return edges;
  }

  private next(s: number, edge: Edge): number | undefined {
    const { to } = this.transition(s, edge);
    if (edge.failure !== undefined) throw errorOf(edge.failure);
    return to;
  }

  /**
   * Whether the binding has `actions`. A state's own list does not show that, because the scheduler
   * lists its transitions there too.
   */
  get listsActions(): boolean {
    return this.description.listsActions ?? this.graph.roots[0]?.seen.actions !== undefined;
  }

  transition(s: number, edge: Edge): Transition {
    if (this.last.state !== s) this.last = { state: s, transitions: new Map() };
    const { transitions } = this.last;
    let transition = transitions.get(edge);
    if (transition === undefined) {
      transition = this.explained(this.at(s), edge);
      if (transition !== REFUSED) transitions.set(edge, transition);
    }
    return transition;
  }

  /** Whether an action counts as a refusal if it changes nothing, even if it reports a step. */
  mayRepeat({ received, steps }: Edge): boolean {
    return received !== undefined || (steps !== undefined && this.variables.hasNetwork);
  }

  private explained(from: Global, edge: Edge): Transition {
    const { to } = edge;
    if (to === undefined || edge.failure !== undefined)
      return { to: undefined, steps: this.claimOf(edge), allowed: this.runsOf(from.state, edge) };
    const sent =
      edge.sent.length === 0
        ? edge.sent
        : [...new Set(edge.sent.filter((message) => !from.messages.includes(message)))];
    const isSame = sent.length === 0 && merged(to) === edge.from;
    // Most deliveries repeat an earlier one. Their required steps are still tested.
    if (isSame && this.mayRepeat(edge)) {
      this.noteUnverified(from, edge);
      return REFUSED;
    }
    const stay: Run = { steps: NO_STEPS, state: from.state };
    if (to.seen.isBusy === true) return this.arrive(from, edge, to, sent, stay, from.open);
    const fits = ({ state }: Run): boolean => this.variables.describes(state, from.state, to, sent);
    const isOwn =
      edge.steps === undefined && edge.calls === undefined && !this.steps.defines(edge.type);
    if (isOwn && fits(stay)) return this.arrive(from, edge, to, sent, stay);
    const allowed = this.runsFrom(from, edge, this.hasResult);
    const fitting = allowed.filter(fits);
    if (fitting.length > 1 && (from.open !== undefined || (edge.calls?.length ?? 0) > 1))
      return this.leaveOpen(from, edge, to, fitting);
    const run = this.only(fitting, edge);
    if (run !== undefined) {
      this.noteLimits(edge, run, allowed.length);
      return this.arrive(from, edge, to, sent, run);
    }
    return this.unexplained(from, edge, { to, sent, allowed, isOwn });
  }

  /**
   * Notes the reported steps of an action that changes nothing, unless they explain that. Only
   * `owes` tells a repeated message from one that the code has wrongly ignored.
   */
  private noteUnverified({ state }: Global, edge: Edge): void {
    const { steps, owed } = edge;
    if (steps === undefined || this.repeatsTested.has(edge)) return;
    this.repeatsTested.add(edge);

    const unrequired = steps.filter((step) => !owed?.some(({ type }) => type === step.type));
    const stays = (run: Run): boolean => run.state.every((value, i) => value === state[i]);
    if (unrequired.length === 0 || this.runsOf(state, edge).some(stays)) return;
    for (const { type } of unrequired) this.skippable.unverified.set(type, edge.type);
  }

  /**
   * The transition that lets the runner report an edge whose result the specification does not
   * allow.
   */
  private unexplained(
    from: Global,
    edge: Edge,
    { to, sent, allowed, isOwn }: Unexplained,
  ): Transition {
    const stay: Run = { steps: NO_STEPS, state: from.state };
    // The runner reports this refusal when it finds that only the specification takes the step.
    // Another choice or action could hide that.
    const isAlone =
      !(CHOICES in edge.action) &&
      (edge.from.own ?? [edge]).every(({ action }) => this.steps.isPlain(action));
    const isRefusal = this.variables.describes(from.state, from.state, to, sent);
    if (this.description.relation === 'identical' && isAlone && isRefusal)
      return { ...this.arrive(from, edge, to, sent, stay), allowed };
    const nearest = this.nearest(
      this.hasResult ? this.runsFrom(from, edge, undefined) : allowed,
      from.state,
      to,
      sent,
    );
    const state = this.variables.converted(nearest?.state ?? from.state, from.state, to, sent);
    const steps =
      nearest === undefined || nearest.steps.length === 0 || isOwn
        ? this.claimOf(edge)
        : nearest.steps;
    const transition = this.arrive(from, edge, to, sent, { steps, state });
    // A wrong result may change nothing, but must not pass as a refusal.
    return { ...transition, to: transition.to ?? (edge.calls && this.idOf(from)), allowed };
  }

  /** Keeps all explanations of a race; see `Global.open`. */
  private leaveOpen(from: Global, edge: Edge, to: NodeState, runs: readonly Run[]): Transition {
    for (const run of runs) this.noteLimits(edge, run, runs.length);
    // The code may be beyond the constraints, where the runner stops.
    const beyond = runs.find(({ state }) => !this.steps.isWithin(state));
    if (beyond !== undefined) return this.arrive(from, edge, to, [], beyond);
    if (runs.some(({ steps }) => steps.length > MAX_OPEN_STEPS)) {
      this.wildcards.add(
        `a race whose order \`read\` does not show was followed for only ${MAX_OPEN_STEPS} steps`,
      );
      return { ...REFUSED, isLost: true };
    }
    const sorted = runs.toSorted((a, b) => (a.state.join() < b.state.join() ? -1 : 1));
    return this.arrive(from, edge, to, [], { steps: NO_STEPS, state: from.state }, sorted);
  }

  private runsFrom(
    { state, open }: Global,
    edge: Edge,
    hasResult: ResultTest | undefined,
  ): readonly Run[] {
    if (open === undefined) return this.runsOf(state, edge, hasResult);
    return distinct(
      open.flatMap((run) =>
        this.runsOf(run.state, edge, hasResult).map((next) => joined(run, next)),
      ),
    );
  }

  private noteLimits({ action, steps, calls }: Edge, run: Run, results: number): void {
    for (const field of run.uncompared ?? []) this.uncompared.add(field);
    if (run.steps.length === 0) return;
    const choosesSteps = steps !== undefined || !this.steps.defines(action.type);
    if (choosesSteps && calls === undefined && this.description.relation === 'refines')
      this.skippable.stepping.add(action.type);
    if (steps !== undefined && results > 1)
      this.wildcards.add('a reported step may have any result that fits the reported values');
    for (const one of steps ?? calls?.map((call) => call.action) ?? [action]) {
      // Work in the background may take only a step that has no handler.
      if (one.type === BACKGROUND && this.handlesAll) continue;
      if (!this.steps.defines(one.type)) this.wildcards.add(`${one.type} may take any step`);
      for (const name of this.steps.omitted(one))
        this.wildcards.add(`${one.type} may have any ${name}`);
    }
  }

  /** What the specification allows for an action. @throws TlaError */
  private runsOf(
    state: State,
    { action, steps, owed, calls }: Edge,
    hasResult?: ResultTest,
  ): readonly Run[] {
    if (this.description.relation === 'identical' && (steps !== undefined || owed !== undefined))
      throw new TlaError(
        'config',
        "The code reports its steps, which needs relation: 'refines' in the binding",
      );
    this.reported.steps ||=
      steps !== undefined || (calls === undefined && !this.steps.defines(action.type));
    if (steps !== undefined) return this.steps.inOrder(state, steps, action);
    return calls === undefined
      ? this.steps.after(state, action)
      : this.steps.inAnyOrder(state, calls, hasResult);
  }

  /** The steps to name in a report if the specification cannot explain an action. */
  private claimOf({ action, steps, calls }: Edge): readonly SpecStep[] {
    const actions: readonly Action[] = steps ?? calls?.map((call) => call.action) ?? [action];
    return actions
      .filter(
        ({ type }) => this.steps.has(type) || (calls === undefined && this.steps.defines(type)),
      )
      .map((one) => this.steps.claimed(one));
  }

  /** The run that is closest to the code's result. */
  private nearest(
    runs: readonly Run[],
    from: State,
    to: NodeState,
    sent: readonly Message[],
  ): Run | undefined {
    const distance = ({ state }: Run): number =>
      this.variables.converted(state, from, to, sent).filter((x, i) => x !== state[i]).length;
    return runs
      .map((run) => ({ run, distance: distance(run) }))
      .sort((a, b) => a.distance - b.distance)[0]?.run;
  }

  /**
   * @throws TlaError if the runs lead to different states, because guessing one could blame correct
   *   code later
   */
  private only(runs: readonly Run[], cause: Edge | string): Run | undefined {
    const [first] = runs;
    if (first === undefined || runs.length === 1) return first;
    const open = this.variables.names.filter((_, i) =>
      runs.some(({ state }) => state[i] !== first.state[i]),
    );
    if (open.length === 0) return first;
    const step = typeof cause === 'string' ? cause : this.text(cause);
    throw new TlaError(
      'config',
      `After ${step}, the specification allows several values of ${open.join(', ')}. \`read\` must tell them apart`,
    );
  }

  private arrive(
    from: Global,
    edge: Edge,
    to: NodeState,
    sent: readonly Message[],
    { steps, state }: Run,
    open?: readonly Run[],
  ): Transition {
    const local = this.merger.merge(to, open?.map((run) => run.state) ?? [state]);
    if (
      steps.length === 0 &&
      local === edge.from &&
      sent.length === 0 &&
      state === from.state &&
      open === from.open
    )
      return REFUSED;
    const messages =
      sent.length === 0 ? from.messages : [...from.messages, ...sent].sort((a, b) => a.id - b.id);
    return {
      to: this.idOf({
        locals: from.locals.with(local.node, local),
        messages,
        state,
        open,
        via: [from, edge],
      }),
      steps,
    };
  }

  private idOf(global: Global): number {
    let identity = global.state.join();
    for (const { id } of global.locals) identity += ` ${id}`;
    for (const { id } of global.messages) identity += `;${id}`;
    for (const { state } of global.open ?? []) identity += `|${state}`;
    return getOrCompute(this.ids, identity, () => this.globals.push(global) - 1);
  }

  /**
   * With a network, only the messages of this action count. An older message could otherwise hide a
   * missing or wrong reply.
   */
  private requiredSteps(edge: Edge, to: number): readonly RequiredStep<number>[] {
    const { owed, received, sent } = edge;
    if (owed === undefined || this.requiredTested.has(edge) || this.at(to).open !== undefined)
      return NO_STEPS;
    this.reported.owed = true;
    if (owed.length > 0) this.skippable.requiring.add(edge.type);
    const steps = owed.flatMap((action) => this.steps.reported(action));
    if (!this.variables.hasNetwork) return steps;
    this.requiredTested.add(edge);
    const state = this.variables.withOnly(
      this.at(to).state,
      received === undefined ? sent : [received, ...sent],
    );
    const alone = this.idOf({ locals: [], messages: [], state, via: undefined });
    return steps.map(({ name, parameters }) => ({ name, parameters, in: alone }));
  }
}

/**
 * The name and parameters under which the code gets each action instance.
 * @throws BindingError if the handlers do not fit
 */
export function labelsFor(
  program: Program,
  { handlers, namesCallers }: Description,
): readonly ActionLabel[] {
  if (handlers !== undefined) return handlerLabels(program, handlers);
  return namesCallers ? callerLabels(program) : program.instances;
}

/** The actions that first led to a state. */
export function edgesOf(global: Global): readonly Edge[] {
  const edges: Edge[] = [];
  for (let via = global.via; via !== undefined; via = via[0].via) edges.push(via[1]);
  return edges.reverse();
}

function errorOf({ error, cause }: Failure): unknown {
  return cause ?? new Error(error);
}
