/** One run of a cluster: the user's nodes, the network between them, and the rules that each step has broken. */
import { TlaError } from '../../checker/index.ts';
import type { Failure, Waiting } from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { Judge } from './judge.ts';
import { type Entry, type Input, type Nodes, type Output, type View, viewOf } from './nodes.ts';
import type { RaftRule } from './rules.ts';
import type { Step } from './schedule.ts';

export interface Faults {
  readonly isOrdered: boolean;
  readonly duplicates: boolean;
  readonly restarts: boolean;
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
  readonly before: View;
  /** The same object as `before` if nothing has changed. */
  readonly after: View;
  readonly replicated: number;
}

export interface Setup {
  readonly names: readonly string[];
  readonly nodes: Nodes;
  readonly judge: Judge;
  readonly faults: Faults;
  readonly isAudited: boolean;
  /** Whether the run ends when this rule is broken. */
  endsAt(rule: RaftRule): boolean;
  onStep(): void;
}

/** A timer step ticks until the node sends or changes something, but at most this often. */
const MAX_TICKS = 1000;

const UNSTARTED: View = { term: 0, state: 'Follower', log: [], commitIndex: 0, applied: undefined };

export class Cluster {
  readonly setup: Setup;
  readonly events: Event[] = [];
  readonly messages: Message[] = [];
  readonly commands: string[] = [];
  readonly initial: Map<string, View> = new Map();
  /** The entry that was first reported as committed at each index. */
  readonly committed: Entry[] = [];
  /** The number of steps after which each rule was first broken. */
  readonly broken: Map<RaftRule, number> = new Map();
  /** The number of steps after which the faults ended. */
  healedAt: number | undefined;
  /** The nodes that stayed down after that. */
  down: readonly string[] = [];
  failure: Failure | undefined;
  isOver = false;
  private readonly views: Map<string, View> = new Map();
  private readonly peaks: Map<string, number> = new Map();
  private readonly texts: Map<string, string> = new Map();
  private readonly links: Map<string, Message[]> = new Map();

  constructor(setup: Setup) {
    this.setup = setup;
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
      this.check(name, 'start');
    }
  }

  view(name: string): View {
    return this.views.get(name) ?? UNSTARTED;
  }

  /** The nodes that believe that they lead, newest term first. */
  leaders(): readonly string[] {
    return this.setup.names.filter((name) => this.view(name).state === 'Leader').sort((a, b) => this.view(b).term - this.view(a).term);
  }

  /** The length of the longest log that a node, as a leader, has given to a follower. */
  replicated(name: string): number {
    return this.peaks.get(name) ?? 0;
  }

  link(from: string, to: string): Message[] {
    return getOrCompute(this.links, `${from}>${to}`, () => []);
  }

  canDeliver({ status }: Message): boolean {
    return status === 'sent' || (status === 'delivered' && this.setup.faults.duplicates);
  }

  /** Takes a step, if it is possible now. */
  *take(step: Step): Waiting<Event | undefined> {
    const { nodes, onStep } = this.setup;
    const { node, type } = step;
    const received = step.type === 'deliver' ? this.link(step.from, node)[step.number - 1] : undefined;
    const input = this.isOver ? undefined : this.prepare(step, received);
    if (input === undefined) return undefined;
    onStep();
    const [before, count] = [this.view(node), this.messages.length];
    for (let ticks = type === 'timer' ? MAX_TICKS : 1; ticks > 0; ticks--) {
      const output = yield* nodes.step(node, input);
      if ('error' in output) this.failure = output;
      else this.absorb(node, output, this.events.length);
      if (this.failure !== undefined || this.view(node) !== before || this.messages.length > count) break;
    }
    const event = { step, received, before, after: this.view(node), sent: this.messages.slice(count), replicated: this.replicated(node) };
    this.events.push(event);
    if (this.failure !== undefined) this.breaks('NoExceptions');
    else if (type === 'restart' || event.after !== before) this.check(node, type === 'restart' ? type : 'step');
    return event;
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

  /** Updates the network for a step. @returns undefined if the step is not possible */
  private prepare({ type, node }: Step, received: Message | undefined): Input | undefined {
    const { faults, names, nodes } = this.setup;
    switch (type) {
      case 'timer':
        return { type: 'Tick' };
      case 'wait':
        return nodes.isDue(node) ? { type: 'Wait' } : undefined;
      case 'submit': {
        if (this.view(node).state !== 'Leader') return undefined;
        const command = `c${this.commands.length + 1}`;
        this.commands.push(command);
        return { type: 'Submit', command };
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

  private absorb(name: string, { variables, sent = [] }: Output, cause: number): void {
    const { names } = this.setup;
    const text = JSON.stringify(variables);
    if (text !== this.texts.get(name)) {
      // A node may commit and compact an entry in one step, or start from a snapshot.
      const { log } = this.view(name);
      const view = viewOf(variables, (position) => this.committed[position] ?? log[position] ?? { term: 0, value: 'snapshot' });
      this.committed.push(...view.log.slice(this.committed.length, view.commitIndex));
      this.views.set(name, view);
      const leader = view.log.length > log.length ? this.leaders().find((one) => this.view(one).term === view.term) : undefined;
      if (leader !== undefined && leader !== name) this.peaks.set(leader, Math.max(view.log.length, this.replicated(leader)));
      this.texts.set(name, text);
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

  private check(name: string, event: 'start' | 'restart' | 'step'): void {
    for (const rule of this.setup.judge.observe(name, event, this.view(name), this.setup.isAudited)) this.breaks(rule);
  }
}

function lose(messages: readonly Message[]): void {
  for (const message of messages) if (message.status === 'sent') message.status = 'lost';
}
