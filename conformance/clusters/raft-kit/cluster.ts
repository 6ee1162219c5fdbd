/** One run of a cluster: the user's nodes, the network between them, and the rules that each step has broken. */
import { TlaError } from '../../checker/index.ts';
import type { Failure, Waiting } from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { Clients, isRead } from './clients.ts';
import type { Judge, Observation } from './judge.ts';
import { type Answer, type Entry, type Feature, type Input, type Nodes, type Output, type View, viewOf } from './nodes.ts';
import { isStepRule, type RaftRule } from './rules.ts';
import { hasOverlap, type Step } from './schedule.ts';

export interface Faults {
  readonly isOrdered: boolean;
  readonly duplicates: boolean;
  readonly restarts: boolean;
  readonly overlaps: boolean;
}

export interface Message {
  readonly type: 'deliver';
  readonly from: string;
  readonly node: string;
  readonly number: number;
  readonly body: unknown;
  /** The position of the step that sent it, or -1 for the start. */
  readonly cause: number;
  /** The sender's view after that step. */
  readonly sender: View;
  status: 'sent' | 'delivered' | 'lost';
}

/** A step that has run. */
export interface Event {
  readonly step: Step;
  readonly received: Message | undefined;
  readonly sent: readonly Message[];
  /** The name of the command or read that the step has started. */
  readonly request: string | undefined;
  readonly answers: readonly Answer[];
  /** What the rules have seen. Undefined if there was nothing new. */
  readonly observation: Observation | undefined;
  readonly before: View;
  /** The same object as `before` if nothing has changed. */
  readonly after: View;
  readonly replicated: number;
}

/** A step's `hold` if it had an effect, and what clients were told. */
type Performed = Pick<Step, 'hold'> & Pick<Event, 'answers'>;

export interface Setup {
  readonly names: readonly string[];
  readonly nodes: Nodes;
  readonly judge: Judge;
  readonly faults: Faults;
  /** What the nodes have shown that they can do, in any run. */
  readonly features: Set<Feature>;
  readonly isAudited: boolean;
  /** Whether an error of the binding after an overlap fails only its step, and not the whole check. */
  readonly excusesOverlaps: boolean;
  /** Whether the run ends when this rule is broken. */
  endsAt(rule: RaftRule): boolean;
  onStep(): void;
}

/** A timer step ticks until the node sends or changes something, but at most this often. */
const MAX_TICKS = 1000;

/** A lone voter could append, commit and compact an entry in one step, and the kit would never see the entry. */
const MIN_VOTERS = 2;

const UNSTARTED: View = { term: 0, state: 'Follower', log: [], commitIndex: 0, snapshotIndex: 0, applied: undefined, members: [[]] };

/** What the kit knows about one node. */
class Tracked {
  view: View = UNSTARTED;
  /** The JSON from which `view` was made. */
  text = '';
  /** The last view outside a pause. Only this view is judged, because a paused node may be half updated. */
  settled: View = UNSTARTED;
  replicated = 0;
  paused = 0;
  isOverlapping = false;
}

export class Cluster {
  readonly setup: Setup;
  readonly events: Event[] = [];
  readonly messages: Message[] = [];
  readonly clients: Clients = new Clients();
  readonly initial: Map<string, View> = new Map();
  /** The entry that was first reported as committed at each index. */
  readonly committed: Entry[] = [];
  /** The number of steps after which each rule was first broken. */
  readonly broken: Map<RaftRule, number> = new Map();
  /** Like `broken`, for the second level. It steers the search, so it also has rules that a race may only seem to break. */
  readonly warnings: Map<RaftRule, number> = new Map();
  /** Set if the search for an order of the clients' requests has reached its limit. */
  hasUncheckedReads = false;
  /** The number of steps after which the faults ended. */
  healedAt: number | undefined;
  /** The nodes that stayed down after that. */
  down: readonly string[] = [];
  failure: Failure | undefined;
  isOver = false;
  private readonly tracked: Map<string, Tracked> = new Map();
  /** The entries that a paused node has shown as committed. They may reach a snapshot before the node is judged. */
  private committedInPause: readonly Entry[] = [];
  private readonly links: Map<string, Message[]> = new Map();

  constructor(setup: Setup) {
    this.setup = setup;
  }

  /** Whether a step was left unfinished. The kit then misses states, so it cannot judge the second level. */
  get hasRace(): boolean {
    return this.events.some(({ step }) => step.hold !== undefined);
  }

  /** @throws TlaError if a node cannot be created */
  *start(): Waiting<void> {
    const { judge, names, nodes } = this.setup;
    judge.reset();
    for (const name of names) {
      const output = yield* nodes.create(name, names);
      if ('error' in output) throw new TlaError('config', `The node ${name} cannot be created or read: ${output.error}`);
      this.absorb(name, output, -1);
      this.initial.set(name, this.view(name));
      this.check({ node: name, event: 'start', view: this.view(name), submitted: 0, confirmed: [] });
    }
  }

  view(name: string): View {
    return this.node(name).view;
  }

  supports(feature: Feature): boolean {
    return this.setup.features.has(feature) && (feature !== 'overlap' || this.setup.faults.overlaps);
  }

  /** Whether the node is in the middle of a step. */
  isHeld(name: string): boolean {
    return this.node(name).paused > 0 || this.node(name).isOverlapping;
  }

  isDue(name: string): boolean {
    return this.setup.nodes.isDue(name);
  }

  /** The nodes that believe that they lead, newest term first. */
  leaders(): readonly string[] {
    return this.setup.names.filter((name) => this.view(name).state === 'Leader').sort((a, b) => this.view(b).term - this.view(a).term);
  }

  /** The length of the longest log that a node, as a leader, has given to a follower. */
  replicated(name: string): number {
    return this.node(name).replicated;
  }

  link(from: string, to: string): Message[] {
    return getOrCompute(this.links, `${from}>${to}`, () => []);
  }

  canDeliver({ status }: Message): boolean {
    return status === 'sent' || (status === 'delivered' && this.setup.faults.duplicates);
  }

  /** Takes a step, if it is possible now. */
  *take(step: Step): Waiting<Event | undefined> {
    const { node, type } = step;
    const received = step.type === 'deliver' ? this.link(step.from, node)[step.number - 1] : undefined;
    const input = this.isOver ? undefined : this.prepare(step, received);
    if (input === undefined) return undefined;
    this.setup.onStep();
    const { view: before, settled } = this.node(node);
    const count = this.messages.length;
    const { hold, answers } = yield* this.attempt(step, input);
    const confirmed = answers.map(({ id }) => id).filter((id) => !isRead(id));
    const { view: after, settled: view, replicated } = this.node(node);
    const isNew = type === 'restart' || view !== settled || confirmed.length > 0;
    const event: Event = {
      step: hold === step.hold ? step : { ...step, hold },
      received,
      sent: this.messages.slice(count),
      request: input.type === 'Submit' ? input.command : input.type === 'Query' ? input.id : undefined,
      answers,
      observation: isNew
        ? { node, event: type === 'restart' ? type : 'step', view, submitted: this.clients.commands.length, confirmed }
        : undefined,
      before,
      after,
      replicated,
    };
    this.events.push(event);
    if (this.failure !== undefined) this.breaks('NoExceptions');
    else if (event.observation !== undefined) this.check(event.observation);
    // An acknowledgement cannot contradict the earlier reads.
    if (confirmed.length < answers.length) this.checkReads();
    return event;
  }

  /** Lets a node finish the steps in which it is held. */
  *finish(node: string): Waiting<void> {
    if (this.node(node).isOverlapping) yield* this.take({ type: 'wait', node });
    for (let left = this.node(node).paused; left > 0; left--) yield* this.take({ type: 'resume', node });
  }

  /** Takes a step. If the node stays silent, it gets a little time, because it may send only after a short timer. */
  *takeAndWait(step: Step): Waiting<Event | undefined> {
    const event = yield* this.take(step);
    const later = event?.sent.length === 0 ? yield* this.take({ type: 'wait', node: step.node }) : undefined;
    return event && later ? { ...event, after: later.after } : event;
  }

  breaks(rule: RaftRule): void {
    if (!this.broken.has(rule)) this.broken.set(rule, this.events.length);
    this.isOver ||= rule === 'NoExceptions' || this.setup.endsAt(rule);
  }

  private node(name: string): Tracked {
    return getOrCompute(this.tracked, name, () => new Tracked());
  }

  /** Code that does not expect an overlap may then show a state that the kit cannot read. */
  private *attempt(step: Step, input: Input): Waiting<Performed> {
    try {
      return yield* this.perform(step, input);
    } catch (error) {
      if (!(error instanceof TlaError && error.errorClass === 'config')) throw error;
      if (!this.setup.excusesOverlaps || !hasOverlap(this.events.map((event) => event.step))) throw error;
      this.failure = { error: error.message };
      return { hold: step.hold, answers: [] };
    }
  }

  /** Runs the node's code. */
  private *perform({ node, type, hold }: Step, input: Input): Waiting<Performed> {
    const { names, nodes } = this.setup;
    const before = this.view(node);
    const count = this.messages.length;
    const position = this.events.length;
    const overlaps = hold === 'overlap' && this.setup.faults.overlaps;
    // Only one node pauses at a time, so that every majority has a node that is judged.
    const pause = typeof hold === 'number' && names.every((name) => name === node || this.node(name).paused === 0) ? hold : undefined;
    this.node(node).isOverlapping = overlaps;
    for (let ticks = type === 'timer' && !this.supports('clock') ? MAX_TICKS : 1; ticks > 0; ticks--) {
      const output = yield* nodes.step(node, overlaps ? { ...input, overlaps } : pause ? { ...input, pause } : input);
      if ('error' in output) {
        this.failure = output;
        return { hold, answers: [] };
      }
      this.absorb(node, output, position);
      const answers = output.status.answers.filter((answer) => this.clients.hear(answer, position));
      const isHeld = overlaps || (pause !== undefined && output.status.pauses >= pause && output.status.paused > 0);
      if (isHeld || answers.length > 0 || this.view(node) !== before || this.messages.length > count)
        return { hold: isHeld ? hold : undefined, answers };
    }
    return { answers: [] };
  }

  /** Updates the network and the clients for a step. @returns undefined if the step is not possible */
  private prepare(step: Step, received: Message | undefined): Input | undefined {
    const { faults, names } = this.setup;
    const { type, node } = step;
    const { view, paused, isOverlapping } = this.node(node);
    // An overlapping message may depose the leader first.
    const leads = view.state === 'Leader' && !isOverlapping;
    const [voters] = view.members;
    switch (type) {
      case 'timer':
        return { type: 'Tick' };
      case 'wait':
        return this.isDue(node) || isOverlapping ? { type: 'Wait' } : undefined;
      case 'resume':
        return paused > 0 ? { type: 'Resume' } : undefined;
      case 'submit':
        return leads || this.supports('acknowledges') ? { type: 'Submit', command: this.clients.ask(type, this.events.length) } : undefined;
      case 'query':
        return this.supports(type) ? { type: 'Query', id: this.clients.ask(type, this.events.length) } : undefined;
      case 'compact':
        return this.supports(type) ? { type: 'Compact' } : undefined;
      case 'transfer':
        return this.supports(type) && leads && step.other !== node && voters.includes(step.other)
          ? { type: 'Transfer', to: step.other }
          : undefined;
      case 'add':
      case 'remove': {
        const members = names.filter((name) => (name === step.other ? type === 'add' : voters.includes(name)));
        const isChange = members.length !== voters.length && members.length >= MIN_VOTERS;
        return this.supports('reconfigure') && leads && isChange
          ? { type: 'Reconfigure', change: type, member: step.other, members }
          : undefined;
      }
      case 'restart':
        if (!faults.restarts) return undefined;
        if (faults.isOrdered) for (const from of names) lose(this.link(from, node));
        return { type: 'Restart' };
      case 'deliver':
        if (received === undefined || !this.canDeliver(received)) return undefined;
        received.status = 'delivered';
        if (faults.isOrdered) lose(this.link(received.from, node).slice(0, received.number));
        return { type: 'Deliver', from: received.from, message: received.body };
    }
  }

  private absorb(name: string, output: Output, cause: number): void {
    const { names, features } = this.setup;
    const { status, sent = [] } = output;
    for (const feature of status.supports) features.add(feature);
    if (status.pauses > 0) features.add('pause');
    this.node(name).paused = status.paused;
    try {
      this.updateView(name, output);
    } catch (error) {
      if (status.paused === 0 || !(error instanceof TlaError)) throw error;
    }
    for (const { to, message: body } of sent) {
      if (!names.includes(to))
        throw new TlaError('config', `${name} sends a message to ${JSON.stringify(to)}, but the nodes are ${names.join(', ')}`);
      const link = this.link(name, to);
      const message: Message = {
        type: 'deliver',
        from: name,
        node: to,
        number: link.length + 1,
        body,
        cause,
        sender: this.view(name),
        status: 'sent',
      };
      link.push(message);
      this.messages.push(message);
    }
  }

  private updateView(name: string, output: Output): void {
    const node = this.node(name);
    const text = JSON.stringify(output.variables);
    const { log } = node.view;
    if (text !== node.text) {
      // A node may commit and compact an entry in one step, or start from a snapshot.
      const compacted = (at: number): Entry => this.committed[at] ?? this.committedInPause[at] ?? log[at] ?? { term: 0, value: 'snapshot' };
      node.view = viewOf(output, this.setup.names, compacted);
      node.text = text;
    }
    const { view } = node;
    if (node.paused > 0) {
      if (view.commitIndex >= this.committedInPause.length) this.committedInPause = view.log.slice(0, view.commitIndex);
      return;
    }
    node.settled = view;
    this.committed.push(...view.log.slice(this.committed.length, view.commitIndex));
    const leader = view.log.length > log.length ? this.leaders().find((one) => this.view(one).term === view.term) : undefined;
    if (leader !== undefined && leader !== name) this.node(leader).replicated = Math.max(view.log.length, this.replicated(leader));
  }

  private check(observation: Observation): void {
    const { judge, names, isAudited } = this.setup;
    for (const rule of judge.observe(observation, this.clients.commands, isAudited)) {
      if (!this.hasRace || !isStepRule(rule)) this.breaks(rule);
      const isWarning = this.hasRace ? rule === 'OnlyCompleteLogsCanWin' && !names.some((name) => this.isHeld(name)) : isStepRule(rule);
      if (isWarning && !this.warnings.has(rule)) this.warnings.set(rule, this.events.length);
    }
  }

  private checkReads(): void {
    const verdict = this.hasUncheckedReads || this.broken.has('ReadsAreLinearizable') ? undefined : this.clients.verdict();
    if (verdict === 'violation') this.breaks('ReadsAreLinearizable');
    this.hasUncheckedReads ||= verdict === 'incomplete';
  }
}

function lose(messages: readonly Message[]): void {
  for (const message of messages) if (message.status === 'sent') message.status = 'lost';
}
