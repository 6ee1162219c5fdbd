/**
 * One run of a cluster: the user's nodes, the network between them, and the rules that each step
 * has broken.
 */

import { TlaError } from '../../checker/index.ts';
import type { Coroutine, Failure, Fields } from '../../runner/index.ts';
import { Clients, isRead } from './clients.ts';
import type { Event, Goal, Message } from './events.ts';
import { deliveredBy, prepare } from './inputs.ts';
import { Monitor, type Observation } from './monitor.ts';
import type { Feature, Input, Nodes, Output } from './nodes.ts';
import { isInvariant, isStepRule, PROPERTIES, type RaftRule, WITHOUT_LOGS } from './rules.ts';
import { positionOf, type Step } from './schedule.ts';
import { Tracked } from './tracked.ts';
import { type Entry, isUpToDate, type View, ViewReader } from './view.ts';

export interface Faults {
  readonly isOrdered: boolean;
  readonly duplicates: boolean;
  readonly restarts: boolean;
  readonly overlaps: boolean;
}

export interface Setup {
  readonly names: readonly string[];
  readonly nodes: Nodes;
  readonly faults: Faults;
  /** What the nodes have shown that they can do, in any run. */
  readonly features: Set<Feature>;
  /** The nodes' election timeout in milliseconds, roughly. */
  readonly timeout: number;
  /** Whether a wait becomes one step for each timer that it fires. */
  readonly splitsWaits?: boolean;
  /**
   * Whether the nodes get no commands, so that a leader is all the progress that they must make.
   */
  readonly electsOnly?: boolean;
  /** See `Schedule`. */
  readonly lateTimers?: boolean;
  /** Whether the run ends when this rule is broken. */
  endsAt(rule: RaftRule): boolean;
  onStep(): void;
}

/** A timer step ticks until the node sends or changes something, but at most this often. */
const MAX_TICKS = 1000;

const NONE: readonly never[] = [];

export class Cluster {
  readonly setup: Setup;
  readonly events: Event[] = [];
  readonly messages: Message[] = [];
  readonly clients: Clients = new Clients();
  readonly initial: Map<string, View> = new Map();
  /** Checks what the nodes show. It is the same as `guide`, unless the logs are guessed. */
  monitor: Monitor;
  readonly committed: readonly Entry[];
  /** The number of steps after which each rule was first broken. */
  readonly broken: Map<RaftRule, number> = new Map();
  /**
   * Like `broken`, for the second level. It steers the search, so it also has rules that a race may
   * only seem to break.
   */
  readonly warnings: Map<RaftRule, number> = new Map();
  /**
   * The node whose step has broken a rule of the second level, until the search has tried to make
   * use of that.
   */
  suspect: string | undefined;
  /** Set if the search for an order of the clients' requests has reached its limit. */
  hasUncheckedReads = false;
  /** The number of steps after which the faults ended. */
  healedAt: number | undefined;
  /** The number of steps that show best how the cluster is stuck, if later ones show less. */
  stuckAt: number | undefined;
  /** The nodes that stayed down after that. */
  down: readonly string[] = [];
  /** The number of commands before the faults ended. */
  oldCommands = 0;
  /** The last evaluation of each goal, which the specification can confirm. */
  readonly goals: Map<Goal['name'], Goal> = new Map();
  hasRecovered = false;
  /** The rules about time that were checked to their end, and held. */
  readonly timely: RaftRule[] = [];
  /** Set if a rule about time has needed too many steps. */
  isTimingUndecided = false;
  /** Says how a rule was broken, where the steps do not show it. */
  readonly explanations: Map<RaftRule, string> = new Map();
  /**
   * Whether a step was left unfinished. The kit then misses states, so it cannot judge the second
   * level.
   */
  hasRace = false;
  /** The most places to stall that one step has had. */
  mostStalls = 0;
  failure: Failure | undefined;
  isOver = false;
  private readonly tracked: readonly Tracked[];
  /** Checks all that the search knows, to find where it should go on. */
  private readonly guide: Monitor;
  private readonly reader: ViewReader;

  constructor(setup: Setup) {
    const { names, features } = setup;
    this.setup = setup;
    this.monitor = new Monitor(names, this.clients.commands);
    this.guide = this.monitor;
    this.committed = this.guide.committed;
    this.reader = new ViewReader(names, features, this.committed);
    this.tracked = names.map(() => new Tracked(names));
  }

  /** @throws TlaError if a node cannot be created */
  *start(): Coroutine<void> {
    const { names, nodes } = this.setup;
    for (const name of names) {
      const output = yield* nodes.create(name, names);
      if ('error' in output)
        throw new TlaError('config', `The node ${name} cannot be created or read: ${output.error}`);
      this.absorb(name, output, -1);
      this.initial.set(name, this.view(name));
      this.check({
        node: name,
        event: 'start',
        view: this.view(name),
        submitted: 0,
        confirmed: [],
      });
    }
  }

  view(name: string): View {
    return this.node(name).view;
  }

  supports(feature: Feature): boolean {
    return (
      this.setup.features.has(feature) && (feature !== 'overlap' || this.setup.faults.overlaps)
    );
  }

  /** Whether the node is in the middle of a step. */
  isHeld(name: string): boolean {
    return this.node(name).paused > 0 || this.node(name).isOverlapping;
  }

  isDue(name: string): boolean {
    return this.setup.nodes.isDue(name);
  }

  /** The milliseconds until the node's next timer. */
  nextTimer(name: string): number {
    return this.node(name).nextTimer;
  }

  /** The nodes that believe that they lead, newest term first. */
  leaders(): readonly string[] {
    return this.setup.names
      .filter((name) => this.view(name).state === 'Leader')
      .sort((a, b) => this.view(b).term - this.view(a).term);
  }

  /** The length of the longest log that a node, as a leader, has given to a follower. */
  replicated(name: string): number {
    return this.node(name).replicated;
  }

  link(from: string, to: string): Message[] {
    return this.node(to).inboxes[positionOf(from)] ?? [];
  }

  canDeliver({ status }: Message): boolean {
    return status === 'sent' || (status === 'delivered' && this.setup.faults.duplicates);
  }

  /** Takes a step, if it is possible now. */
  *take(step: Step): Coroutine<Event | undefined> {
    const { node, type } = step;
    // The rules must see the effects of a timer and of a message apart. Only a schedule that was
    // edited or shrunk could mix them.
    const isMixed = type !== 'wait' && (step.after ?? 0) >= this.nextTimer(node);
    if (step.after !== undefined && (isMixed || !this.supports('time')))
      return yield* this.take({ ...step, after: undefined });
    if (this.setup.splitsWaits && (step.after ?? 0) > this.nextTimer(node))
      return yield* this.takeInParts(step);
    const plain = this.isOver ? undefined : prepare(this, this.node(step.node), step);
    if (plain === undefined) return undefined;
    const input = step.hold === undefined ? plain : this.withHold(plain, step);
    this.node(node).isOverlapping = input.overlaps === true;
    this.setup.onStep();
    for (let ticks = type === 'timer' && !this.supports('clock') ? MAX_TICKS : 1; ; ticks--) {
      const event = this.conclude(
        step,
        input,
        yield* this.setup.nodes.step(node, input),
        ticks > 1,
      );
      if (event !== undefined) return event;
    }
  }

  /** Like `take` for each step, in as few round trips to an adapter as possible. */
  *takeAll(steps: readonly Step[]): Coroutine<readonly Event[]> {
    const first = this.events.length;
    const mayBatch = this.setup.nodes.stepAll !== undefined && !this.setup.splitsWaits;
    const batch: Step[] = [];
    for (const step of steps) {
      if (batch.length > 0 && !this.canJoin(step, batch)) yield* this.takeBatch(batch.splice(0));
      if (mayBatch && this.canJoin(step, batch)) batch.push(step);
      else yield* this.take(step);
    }
    if (batch.length > 0) yield* this.takeBatch(batch);
    return this.events.slice(first);
  }

  /** Lets a node finish the steps in which it is held. */
  *finish(node: string): Coroutine<void> {
    if (this.node(node).isOverlapping) yield* this.take({ type: 'wait', node });
    for (let left = this.node(node).paused; left > 0; left--)
      yield* this.take({ type: 'resume', node });
  }

  /**
   * Takes a step. If the node stays silent, it gets a little time, because it may send only after a
   * short timer.
   */
  *takeAndWait(step: Step): Coroutine<Event | undefined> {
    const event = yield* this.take(step);
    const later =
      event?.sent.length === 0 ? yield* this.take({ type: 'wait', node: step.node }) : undefined;
    return event && later ? { ...event, after: later.after } : event;
  }

  breaks(rule: RaftRule, explanation?: string): void {
    if (explanation !== undefined && !this.broken.has(rule))
      this.explanations.set(rule, explanation);
    if (!this.broken.has(rule)) this.broken.set(rule, this.events.length);
    this.isOver ||= rule === 'NoExceptions' || this.setup.endsAt(rule);
  }

  private node(name: string): Tracked {
    const node = this.tracked[positionOf(name)];
    if (node === undefined) throw new Error(`internal: there is no node ${name}`);
    return node;
  }

  /** Whether a step's input can be made before the steps of the batch have run. */
  private canJoin(step: Step, batch: readonly Step[]): boolean {
    const { type, node, hold, after } = step;
    if (hold !== undefined || (after !== undefined && !this.supports('time'))) return false;
    if (type === 'wait') return after !== undefined;
    if (type === 'timer') return this.supports('clock');
    if (deliveredBy(this, step) === undefined) return type === 'compact';
    return (
      after === undefined ||
      (after < this.nextTimer(node) && batch.every((earlier) => earlier.node !== node))
    );
  }

  private *takeBatch(steps: readonly Step[]): Coroutine<void> {
    const { nodes } = this.setup;
    if (this.isOver || nodes.stepAll === undefined) return;
    const batch = [];
    for (const step of steps) {
      const input = prepare(this, this.node(step.node), step);
      if (input !== undefined) batch.push({ step, name: step.node, input });
    }
    const outputs = yield* nodes.stepAll(batch);
    for (const [at, { step, input }] of batch.entries()) {
      const output = outputs[at];
      if (output === undefined || this.isOver) return;
      this.setup.onStep();
      this.node(step.node).isOverlapping = false;
      this.conclude(step, input, output, false);
    }
  }

  /** @returns the last part, with the messages of all */
  private *takeInParts(wait: Step): Coroutine<Event | undefined> {
    const count = this.messages.length;
    let last: Event | undefined;
    for (let left = wait.after ?? 0; left > 0 && !this.isOver; ) {
      const after = Math.min(left, this.nextTimer(wait.node));
      left -= after;
      last = yield* this.take({ ...wait, after });
    }
    return last && { ...last, sent: this.messages.slice(count) };
  }

  private withHold(input: Input, { node, hold }: Step): Input {
    if (hold === 'overlap')
      return this.setup.faults.overlaps ? { ...input, overlaps: true } : input;
    // Only one node pauses at a time, so that every majority has a node that is judged.
    if (this.setup.names.some((name) => name !== node && this.node(name).paused > 0)) return input;
    if (typeof hold === 'number') return { ...input, pause: hold };
    return this.supports('stall') ? { ...input, ...hold } : input;
  }

  /**
   * Records and judges what a node has done.
   * @param mayRepeat whether to return undefined if it has done nothing
   */
  private conclude(
    step: Step,
    input: Input,
    output: Output | Failure,
    mayRepeat: boolean,
  ): Event | undefined {
    const { node, type } = step;
    const tracked = this.node(node);
    const { view: before, settled } = tracked;
    const position = this.events.length;
    const isFailure = 'error' in output;
    const sent = isFailure ? NONE : this.absorb(node, output, position);
    const heard = isFailure ? NONE : output.status.answers;
    const answers =
      heard.length === 0 ? NONE : heard.filter((answer) => this.clients.hear(answer, position));
    const misapplied = isFailure ? undefined : output.status.misapplied;
    const isHeld = step.hold !== undefined && (isFailure || isLeftUnfinished(input, output));
    const isSilent =
      !isFailure && !isHeld && misapplied === undefined && sent.length + answers.length === 0;
    if (mayRepeat && isSilent && tracked.view === before) return undefined;

    const confirmed =
      answers.length === 0 ? NONE : answers.map(({ id }) => id).filter((id) => !isRead(id));
    const { view: after, settled: view, replicated } = tracked;
    const isNew = type === 'restart' || view !== settled || confirmed.length > 0;
    const event: Event = {
      step: isHeld || step.hold === undefined ? step : { ...step, hold: undefined },
      received: deliveredBy(this, step),
      sent,
      request:
        input.type === 'Submit' ? input.command : input.type === 'Query' ? input.id : undefined,
      answers,
      observation: isNew
        ? {
            node,
            event: type === 'restart' ? type : 'step',
            view,
            submitted: this.clients.commands.length,
            confirmed,
          }
        : undefined,
      before,
      after,
      replicated,
      trace: isFailure ? undefined : output.status.trace,
    };
    this.events.push(event);
    this.hasRace ||= isHeld;

    if (misapplied !== undefined)
      this.breaks('AppliesInOrder', `The state machine of ${node}: ${misapplied}`);
    if (isFailure) {
      this.failure = output;
      this.breaks('NoExceptions');
    } else if (event.observation !== undefined) this.check(event.observation);
    // An acknowledgement cannot contradict the earlier reads.
    if (confirmed.length < answers.length) this.checkReads();
    return event;
  }

  private absorb(name: string, output: Output, cause: number): readonly Message[] {
    const { names, features } = this.setup;
    const { status, sent = NONE } = output;
    const node = this.node(name);
    if (status.supports !== node.supports)
      for (const feature of status.supports) features.add(feature);
    if (status.pauses > 0) features.add('pause');
    node.supports = status.supports;
    node.paused = status.paused;
    node.nextTimer = status.next ?? Number.POSITIVE_INFINITY;
    this.mostStalls = Math.max(this.mostStalls, status.stalls ?? 0);
    try {
      this.updateView(node, output.variables);
    } catch (error) {
      if (status.paused === 0 || !(error instanceof TlaError)) throw error;
    }
    return sent.map(({ to, message: body }) => {
      if (!names.includes(to))
        throw new TlaError(
          'config',
          `${name} sends a message to ${JSON.stringify(to)}, but the nodes are ${names.join(', ')}`,
        );
      const link = this.link(name, to);
      const message: Message = {
        type: 'deliver',
        from: name,
        node: to,
        number: link.length + 1,
        body,
        cause,
        sender: node.view,
        status: 'sent',
      };
      link.push(message);
      this.messages.push(message);
      return message;
    });
  }

  private updateView(node: Tracked, variables: Fields): void {
    if (node.paused > 0 && variables.term === undefined) return;
    const { log } = node.view;
    if (variables !== node.variables)
      node.view = this.reader.read(variables, node.view, this.hasRace ? this.newestLog(node) : log);
    node.variables = variables;
    if (node.view.applied === undefined) this.setup.features.add('hiddenApplied');
    if (node.paused > 0) return;

    const { view } = node;
    node.settled = view;
    if (view.log.length <= log.length || view.state === 'Leader') return;
    for (const leader of this.tracked)
      if (leader.view.state === 'Leader' && leader.view.term === view.term)
        leader.replicated = Math.max(view.log.length, leader.replicated);
  }

  /**
   * Within one pause, a leader may commit entries, compact them and send its snapshot, all unseen.
   * But only one node pauses at a time, so some other node has shown these entries. By the election
   * restriction, the most up-to-date log then has them too.
   */
  private newestLog(node: Tracked): readonly Entry[] {
    let newest = node.settled;
    for (const { settled } of this.tracked) if (!isUpToDate(newest, settled)) newest = settled;
    return newest.log;
  }

  private check(observation: Observation): void {
    const suspected = this.guide.observe(observation);
    const broken = this.supports('guessedLog') ? this.checkWithoutGuess(observation) : suspected;
    if (broken.length + suspected.length === 0) return;
    for (const rule of PROPERTIES) {
      const isVisible = !this.supports('hiddenLog') || WITHOUT_LOGS.includes(rule);
      if (isVisible && broken.includes(rule) && !(this.hasRace && isStepRule(rule)))
        this.breaks(rule);
      if ((isVisible || this.supports('guessedLog')) && suspected.includes(rule))
        this.warn(rule, observation.node);
    }
  }

  private checkWithoutGuess(observation: Observation): readonly RaftRule[] {
    const node = this.node(observation.node);
    if (this.monitor === this.guide)
      this.monitor = new Monitor(this.setup.names, this.clients.commands);
    node.certain = this.reader.withoutGuess(observation.view, node.certain);
    return this.monitor.observe({ ...observation, view: node.certain });
  }

  private warn(rule: RaftRule, node: string): void {
    if (!isStepRule(rule) && !this.supports('guessedLog')) return;
    // A race makes most rules for steps seem broken.
    if (this.hasRace && (!isInvariant(rule) || this.setup.names.some((name) => this.isHeld(name))))
      return;
    if (this.warnings.has(rule) && isInvariant(rule)) return;
    this.suspect = node;
    if (!this.warnings.has(rule)) this.warnings.set(rule, this.events.length);
  }

  private checkReads(): void {
    const verdict =
      this.hasUncheckedReads || this.broken.has('ReadsAreLinearizable')
        ? undefined
        : this.clients.verdict();
    if (verdict === 'violation') this.breaks('ReadsAreLinearizable');
    this.hasUncheckedReads ||= verdict === 'incomplete';
  }
}

function isLeftUnfinished(
  { overlaps, pause, stall }: Input,
  { status: { pauses, stalls = 0, paused } }: Output,
): boolean {
  const isReached =
    (pause !== undefined && pauses >= pause) || (stall !== undefined && stalls >= stall);
  return overlaps === true || (isReached && paused > 0);
}
