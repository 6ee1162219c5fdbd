/**
 * Runs a cluster on one shared clock: each timer fires when the node has set it to, and each
 * message arrives after its link's delay.
 *
 * Every node still has a virtual clock of its own, which the timeline moves only when the node has
 * something to do. For example, if n2 last ran at 100 ms and a message arrives at 130 ms, the step
 * is `deliver n1>n2 4 after 30`. So a run on the shared clock is an ordinary schedule, which can be
 * saved, shrunk, and continued by the plans. The steps of one instant do not depend on each other's
 * results, so they take a single round trip to an adapter.
 *
 * For nodes without timers of their own, the timeline imitates Raft's usual timers with `timer`
 * steps.
 */
import type { Random } from '../../checker/index.ts';
import type { Coroutine } from '../../runner/index.ts';
import type { Cluster } from './cluster.ts';
import type { Event, Message } from './events.ts';
import type { Step } from './schedule.ts';

/** How the network and the hosts behave. Times are whole milliseconds. */
export interface Conditions {
  /** The nodes' election timeout, roughly. */
  readonly timeout: number;
  /** The least time between two instants. With more, an instant has more steps. */
  readonly grain: number;
  /**
   * A node whose last timer did nothing may be polling. It is left alone for up to this long, and
   * one wait then fires all its timers.
   */
  readonly slack: number;
  /** Whether each link keeps the order of its messages. */
  readonly isOrdered: boolean;
  /** Undefined means that the message is lost. */
  delayOf(message: Message): number | undefined;
  holdOf?(node: string, message?: Message): Step['hold'];
}

interface Host {
  readonly name: string;
  /** The shared time up to which the node's clock has run. */
  time: number;
  /** The node is not woken for a timer before this time. */
  restsUntil: number;
  isDown: boolean;
  /** The messages on their way to the node, in the order of their arrival. */
  readonly inbox: { readonly time: number; readonly message: Message }[];
}

const HEARTBEATS_PER_TIMEOUT = 3;

export class Timeline {
  now = 0;
  private readonly cluster: Cluster;
  private readonly conditions: Conditions;
  private readonly random: Random;
  private readonly hosts: readonly Host[];
  private readonly hasTimers: boolean;
  /** The number of the cluster's messages that have entered the network. */
  private posted: number;

  /** The messages that are already in flight never arrive. */
  constructor(cluster: Cluster, conditions: Conditions, random: Random) {
    this.cluster = cluster;
    this.conditions = conditions;
    this.random = random;
    this.hasTimers = cluster.supports('time');
    this.posted = cluster.events.length === 0 ? 0 : cluster.messages.length;
    this.hosts = cluster.setup.names.map((name) => ({
      name,
      time: 0,
      restsUntil: this.hasTimers ? 0 : random.below(conditions.timeout),
      isDown: false,
      inbox: [],
    }));
  }

  /** A node that is down gets neither time nor messages. */
  setDown(name: string, isDown: boolean): void {
    const host = this.host(name);
    if (host.isDown) host.time = this.now;
    if (isDown) host.inbox.length = 0;
    host.isDown = isDown;
  }

  /** Brings a node's clock up to date, for a step that does not come from the timeline. */
  *catchUp(name: string): Coroutine<void> {
    const after = this.elapse(this.host(name));
    if (after !== undefined) yield* this.cluster.take({ type: 'wait', node: name, after });
  }

  /**
   * Moves to the next instant at which something happens, or else to `limit`, and takes its steps.
   */
  *advance(limit: number): Coroutine<readonly Event[]> {
    const { cluster, hosts } = this;
    for (; this.posted < cluster.messages.length; this.posted++)
      this.post(cluster.messages[this.posted]);

    let next = limit;
    for (const host of hosts)
      if (!host.isDown) next = Math.min(next, this.wakeTime(host), host.inbox[0]?.time ?? limit);
    this.now = Math.max(next, this.now + this.conditions.grain);

    const steps: Step[] = [];
    for (const host of hosts) if (!host.isDown) this.addSteps(host, steps);
    const events = yield* cluster.takeAll(steps);
    for (const event of events) this.planRest(event);
    return events;
  }

  /** Puts a message into the network. Doing that twice duplicates it. */
  post(message: Message | undefined): void {
    const delay = message && this.conditions.delayOf(message);
    if (message === undefined || delay === undefined) return;
    const { inbox, isDown } = this.host(message.node);
    if (isDown) return;

    const previous = this.conditions.isOrdered
      ? inbox.findLast((one) => one.message.from === message.from)
      : undefined;
    const arrival = { time: Math.max(this.now + delay, previous?.time ?? 0), message };
    let at = inbox.length;
    while (at > 0 && (inbox[at - 1]?.time ?? 0) > arrival.time) at--;
    if (at === inbox.length) inbox.push(arrival);
    else inbox.splice(at, 0, arrival);
  }

  private host(name: string): Host {
    for (const host of this.hosts) if (host.name === name) return host;
    throw new Error(`internal: there is no node ${name}`);
  }

  private timerTime(host: Host): number {
    return this.hasTimers ? host.time + this.cluster.nextTimer(host.name) : host.restsUntil;
  }

  private wakeTime(host: Host): number {
    return Math.max(host.restsUntil, this.timerTime(host));
  }

  /** Returns the `after` of the node's next step. */
  private elapse(host: Host): number | undefined {
    const elapsed = this.now - host.time;
    host.time = this.now;
    return this.hasTimers && elapsed > 0 ? elapsed : undefined;
  }

  private addSteps(host: Host, steps: Step[]): void {
    const { now, conditions } = this;
    const { name: node, inbox } = host;
    const hasMail = inbox[0] !== undefined && inbox[0].time <= now;
    if ((hasMail ? this.timerTime(host) : this.wakeTime(host)) <= now)
      steps.push({
        type: this.hasTimers ? 'wait' : 'timer',
        node,
        after: this.elapse(host),
        hold: conditions.holdOf?.(node),
      });

    for (; inbox[0] !== undefined && inbox[0].time <= now; inbox.shift()) {
      const { message } = inbox[0];
      if (!this.cluster.canDeliver(message)) continue;
      const { from, number } = message;
      steps.push({
        type: 'deliver',
        node,
        after: this.elapse(host),
        hold: conditions.holdOf?.(node, message),
        from,
        number,
      });
    }
  }

  private planRest({ step, received, sent, before, after }: Event): void {
    const { now, random } = this;
    const { slack, timeout } = this.conditions;
    const host = this.host(step.node);
    if (this.hasTimers) {
      const isIdle = step.type === 'wait' && sent.length === 0 && after === before;
      host.restsUntil = isIdle ? now + slack - random.below(slack / 2) : now;
      return;
    }
    const hasHeardLeader =
      received?.sender.state === 'Leader' && received.sender.term === after.term;
    if (step.type !== 'timer' && after.state === before.state && !hasHeardLeader) return;
    host.restsUntil =
      now +
      (after.state === 'Leader'
        ? Math.ceil(timeout / HEARTBEATS_PER_TIMEOUT)
        : timeout + random.below(timeout));
  }
}
