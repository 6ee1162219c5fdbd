/**
 * Takes the steps of a plan, and mixes faults into them: lost and late messages, restarts, and
 * races inside a step.
 */
import type { Random } from '../../checker/index.ts';
import type { Coroutine } from '../../runner/index.ts';
import type { Cluster } from './cluster.ts';
import type { Event, Message } from './events.ts';
import type { Step } from './schedule.ts';
import { isFork, isUpToDate } from './view.ts';

export class Dice {
  readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  pick<T>(items: readonly T[]): T {
    const item = this.random.pick(items);
    if (item === undefined) throw new Error('internal: there is nothing to choose from');
    return item;
  }

  /** Draws one of the weights of each available choice, and lists the choice that many times. */
  weighted<T extends string>(
    weights: Readonly<Record<T, readonly number[]>>,
    isAvailable: (choice: T) => boolean,
  ): T[] {
    const choices: T[] = [];
    for (const choice in weights)
      for (let left = isAvailable(choice) ? this.pick(weights[choice]) : 0; left > 0; left--)
        choices.push(choice);
    return choices;
  }

  chance(percent: number): boolean {
    return this.random.below(100) < percent;
  }
}

/** The most deliveries in one exchange. */
const EXCHANGE = 30;

/** Which pause of a step to hold. Most steps have only one. */
const PAUSES: readonly number[] = [1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 3, 4];
const MAX_STALL = 12;

export class FaultInjector extends Dice {
  /** The chances, in percent, of each fault at a delivery within a plan. */
  readonly odds: Readonly<
    Record<'restart' | 'late' | 'loss' | 'duplicate' | 'race' | 'request', number>
  >;
  private readonly cluster: Cluster;

  constructor(cluster: Cluster, random: Random) {
    super(random);
    this.cluster = cluster;
    this.odds = {
      restart: this.pick([0, 0, 0, 3, 15]),
      late: this.pick([0, 0, 5, 25]),
      loss: this.pick([0, 0, 5, 20]),
      duplicate: this.pick([0, 0, 0, 30]),
      race: this.pick([0, 0, 10, 40]),
      request: this.pick([0, 5, 20]),
    };
  }

  /**
   * Delivers the messages within a group in order, from a position in the list of all messages.
   * @returns whether `isEnd` has ended it
   */
  *exchange(
    group: readonly string[],
    since: number,
    isEnd: (event: Event) => boolean = () => false,
  ): Coroutine<boolean> {
    const { cluster, odds } = this;
    for (let at = since, left = EXCHANGE; at < cluster.messages.length && left > 0; at++) {
      const message = cluster.messages[at];
      if (
        message?.status !== 'sent' ||
        !group.includes(message.from) ||
        !group.includes(message.node) ||
        this.chance(odds.loss)
      )
        continue;
      left -= 1;
      const event = yield* this.take(message);
      if (this.chance(odds.duplicate)) yield* cluster.take(message);
      if (this.chance(odds.restart)) yield* this.restart(message.node);
      if (this.chance(odds.late)) yield* this.late(message.node);
      const hasNewRole = event?.before.state !== event?.after.state;
      if (this.chance(hasNewRole ? 3 * odds.request : odds.request))
        yield* this.request(message.node);
      if (event === undefined || isEnd(event)) return true;
    }
    return false;
  }

  take(step: Step): Coroutine<Event | undefined> {
    if (this.chance(this.odds.race)) return this.race(step);
    return this.chance(95) ? this.cluster.takeAndWait(step) : this.cluster.take(step);
  }

  /**
   * Lets something else happen to a node before it has finished a step: perhaps a crash, and then
   * `rival` or any other step.
   */
  *race(step: Step, rival?: Step): Coroutine<Event | undefined> {
    const { cluster } = this;
    const { node } = step;
    const overlaps =
      step.type === 'deliver' &&
      cluster.supports('overlap') &&
      this.chance(cluster.supports('pause') ? 25 : 70);
    const event = yield* cluster.take({ ...step, hold: overlaps ? 'overlap' : this.anyHold() });
    // Storage that waits for a short timer leaves the step unfinished too.
    if (event === undefined || !(cluster.isHeld(node) || cluster.isDue(node))) return event;
    const hasReplied = event.sent.length + event.answers.length > 0;
    // With a slow disk, the plan goes on while the node waits.
    if (rival === undefined && hasReplied && this.chance(40)) return event;
    if (!overlaps && this.chance(hasReplied ? 60 : 20)) yield* this.restart(node);
    else if (rival === undefined)
      for (let left = this.pick([1, 1, 2, 3]); left > 0; left--) yield* this.interfere(node);
    if (rival !== undefined) yield* cluster.take(rival);
    if (this.chance(15)) yield* this.restart(node);
    yield* cluster.finish(node);
    yield* cluster.take({ type: 'wait', node });
    return { ...event, after: cluster.view(node) };
  }

  /** Chooses where to hold a step. The earlier steps show how many places to stall it may have. */
  anyHold(): Step['hold'] {
    const { cluster, random } = this;
    if (!cluster.supports('stall') || (cluster.supports('pause') && this.chance(50)))
      return this.pick(PAUSES);
    return { stall: 1 + random.below(1 + random.below(Math.min(cluster.mostStalls, MAX_STALL))) };
  }

  /** Ends the pause that a plan has left, with or without the write. */
  *endPauses(): Coroutine<void> {
    const { cluster } = this;
    for (const node of cluster.setup.names) {
      if (cluster.isHeld(node) && this.chance(60)) yield* this.restart(node);
      yield* cluster.finish(node);
    }
  }

  /** A node that has just restarted may have forgotten why it must refuse an old request. */
  *restart(node: string): Coroutine<void> {
    const event = yield* this.cluster.take({ type: 'restart', node });
    if (event !== undefined && this.chance(35)) yield* this.backlog(node, event.before.term);
  }

  /** Delivers the last messages that a node has missed, and its replies. */
  *backlog(node: string, term: number = this.cluster.view(node).term): Coroutine<void> {
    const { cluster } = this;
    // A newer term would reset the state in which the mistake lies.
    const missed = this.inbox(node).filter(
      ({ status, sender }) => status === 'sent' && sender.term <= term,
    );
    for (const message of missed.slice(-3)) {
      const since = cluster.messages.length;
      yield* cluster.takeAndWait(message);
      for (const reply of cluster.messages.slice(since))
        if (reply.node === message.from) yield* cluster.take(reply);
    }
  }

  /** Delivers some delayed or duplicated messages to one node. */
  *late(node: string): Coroutine<void> {
    const some = this.inbox(node).slice(this.chance(40) ? -4 : 0);
    for (let left = Math.min(some.length, this.pick([1, 1, 3, 6])); left > 0; left--)
      yield* this.cluster.take(this.pick(some));
  }

  /** Delivers old requests that would harm the node's log if it accepted them. */
  *stale(node: string): Coroutine<void> {
    const view = this.cluster.view(node);
    const harmful = this.inbox(node).filter(
      ({ sender }) => sender.state === 'Leader' && !isUpToDate(sender, view),
    );
    const forks = harmful.filter(({ sender }) => isFork(sender, view));
    const some = (forks.length > 0 && this.chance(80) ? forks : harmful).slice(-8);
    for (let left = Math.min(some.length, 4); left > 0; left--)
      yield* this.cluster.take(this.pick(some));
  }

  /** Delivers the messages of earlier terms to one node. */
  *flood(node: string): Coroutine<void> {
    const old = this.inbox(node).filter(({ sender }) => sender.term < this.cluster.view(node).term);
    yield* this.cluster.takeAll(old.slice(-EXCHANGE));
  }

  /**
   * A client or an operator asks something of a node. Nothing happens if the binding lacks that
   * hook.
   */
  private *request(node: string): Coroutine<void> {
    const type = this.pick(['submit', 'query', 'query', 'compact'] as const);
    if (type !== 'submit' || this.cluster.supports('acknowledges'))
      yield* this.cluster.take({ type, node });
  }

  private *interfere(node: string): Coroutine<void> {
    const { cluster } = this;
    const inbox = this.inbox(node);
    const fresh = inbox.filter(
      ({ status, sender }) => status === 'sent' && sender.term >= cluster.view(node).term,
    );
    const message = this.random.pick(
      (fresh.length > 0 && this.chance(80) ? fresh : inbox).slice(-3),
    );
    if (message !== undefined && this.chance(70)) yield* cluster.take(message);
    else if (this.chance(50)) yield* this.request(node);
    else yield* cluster.take({ type: this.pick(['timer', 'submit'] as const), node });
  }

  private inbox(node: string): readonly Message[] {
    return this.cluster.messages.filter(
      (message) => message.node === node && this.cluster.canDeliver(message),
    );
  }
}
