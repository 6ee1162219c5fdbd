import type { View } from './contract/runnable.ts';
import { lengthOf } from './links/length.ts';
import type { Outgoing } from './replica.ts';

/** The body of a message between replicas. */
export type Body =
  /** A message of the protocol. For `takesSignals`, see raw-links.ts. */
  | { readonly kind: 'protocol'; readonly m: unknown; readonly takesSignals?: true }
  /**
   * From a leader. `removed`: the receiver is no longer a member. `deaf`: the sender has stepped
   * down for lack of a quorum or because its commits stay late, so the others need a new leader.
   */
  | { readonly kind: 'removed' | 'deaf' };

/** A message for another replica. It is plain JSON data. */
export interface Message {
  readonly from: string;
  readonly to: string;
  readonly body: Body;
}

/** The maximum number of heavy messages to a server that has not answered. */
const MAX_HEAVY = 4;
/**
 * A snapshot is resent only after this many times `patience`, because it is slow to send and to
 * load.
 */
const SNAPSHOT_RETRY = 20;

/**
 * An identical request is resent only after this many times `patience`, because its reply may be
 * large.
 */
const QUESTION_RETRY = 10;
/**
 * Under load, requests follow each other quickly. One is then resent sooner, once it has waited
 * this many times as long as the earlier ones, and at least for `patience`.
 */
const OVERDUE_WAITS = 8;
/** The weight of the latest wait in the average. */
const WEIGHT = 1 / 4;

/**
 * The maximum total length of missed entries in flight to one server. The server could not write
 * more any faster.
 */
const MAX_MISSED = 2 ** 21;

/** A missed entry that is in flight. */
interface Missed {
  readonly index: number;
  readonly length: number;
  readonly at: number;
}

/** The last request sent to a server. */
interface Question {
  readonly text: string;
  /** When it was first sent, and when last. */
  readonly since: number;
  readonly at: number;
  /** The average time from one request to the next different one. */
  readonly wait: number;
}

/** Counts the heavy messages sent to a server since its last message. */
interface Silence {
  readonly heavy: number;
  readonly since: number;
}

/**
 * Collects a turn's messages, and drops the redundant ones. At each turn a leader may resend
 * everything that a follower has not confirmed, so a slow follower would otherwise get the same
 * entries or snapshot hundreds of times.
 */
export class Mail {
  private readonly outgoing: Outgoing[] = [];
  private readonly notices: Omit<Message, 'from'>[] = [];
  private readonly silences: Map<string, Silence> = new Map();
  /** When each server was last sent a snapshot. */
  private readonly snapshots: Map<string, number> = new Map();
  private readonly questions: Map<string, Question> = new Map();
  private readonly missed: Map<string, readonly Missed[]> = new Map();
  private readonly patience: number;
  private term = 0;
  private first = 1;

  /**
   * @param patience milliseconds after which a server that does not answer is sent heavy messages
   *   again
   */
  constructor(patience: number) {
    this.patience = patience;
  }

  add(message: Outgoing): void {
    this.outgoing.push(message);
  }

  /** Adds a message of the loop itself, which is always sent, after the write. */
  notify(to: string, body: Body): void {
    this.notices.push({ to, body });
  }

  /** Ends the turn, and returns the messages that are worth sending. */
  take(
    from: string,
    { term, first }: View,
    now: number,
  ): Record<'sendNow' | 'sendAfterWrite', readonly Message[]> {
    const sendNow: Message[] = [];
    const sendAfterWrite = this.notices.splice(0).map((notice) => ({ from, ...notice }));
    for (const { to, m, isEarly } of this.sorted(this.outgoing.splice(0), now, term, first)) {
      const body: Body = { kind: 'protocol', m };
      (isEarly ? sendNow : sendAfterWrite).push({ from, to, body });
    }
    return { sendNow, sendAfterWrite };
  }

  /** Records a message from another server. */
  heard(from: string): void {
    this.silences.delete(from);
  }

  /**
   * Selects the messages of a turn that are worth sending. A new term invalidates the missed
   * entries and the requests in flight.
   * @param first the index after the snapshot. A new snapshot is sent at once, or a follower of a
   *   busy leader would always get one that is outdated.
   */
  sorted(
    messages: readonly Outgoing[],
    now: number,
    term: number = this.term,
    first: number = this.first,
  ): readonly Outgoing[] {
    if (term !== this.term) for (const inFlight of [this.missed, this.questions]) inFlight.clear();
    if (first !== this.first) this.snapshots.clear();
    [this.term, this.first] = [term, first];
    if (messages.every((m) => m.replaceable === undefined && m.missed === undefined))
      return messages;
    const last = new Map<string, Outgoing>();
    const kindOf = ({ to, replaceable }: Outgoing): string =>
      replaceable === 'question' || replaceable === 'snapshot' ? `${replaceable} ${to}` : to;
    for (const m of messages) if (m.replaceable !== undefined) last.set(kindOf(m), m);
    const missed = this.missedToSend(messages, now);
    return messages.filter((m) => {
      if (m.missed !== undefined) return missed.has(m);
      return (
        m.replaceable === undefined || (last.get(kindOf(m)) === m && this.isWorthSending(m, now))
      );
    });
  }

  /**
   * Selects the missed entries to send. A lagging server asks for them at every heartbeat, so
   * entries in flight are resent only once they must have been lost.
   */
  private missedToSend(messages: readonly Outgoing[], now: number): ReadonlySet<Outgoing> {
    const chosen = new Set<Outgoing>();
    const firsts = new Map<string, number>();
    for (const m of messages) {
      const { to, missed: index } = m;
      if (index === undefined) continue;
      const first = Math.min(index, firsts.get(to) ?? index);
      firsts.set(to, first);
      const onTheWay = (this.missed.get(to) ?? []).filter(
        (x) => x.index >= first && now - x.at < this.patience * QUESTION_RETRY,
      );
      this.missed.set(to, onTheWay);
      if (
        onTheWay.some((x) => x.index === index) ||
        onTheWay.reduce((sum, x) => sum + x.length, 0) >= MAX_MISSED
      )
        continue;
      this.missed.set(to, [...onTheWay, { index, length: lengthOf(m.m), at: now }]);
      chosen.add(m);
    }
    return chosen;
  }

  private isWorthAsking(to: string, text: string, now: number): boolean {
    const longest = this.patience * QUESTION_RETRY;
    const asked = this.questions.get(to) ?? { text: '', since: now, at: now, wait: longest };
    if (asked.text !== text) {
      // One lost request must not delay the next retry much.
      const latest = Math.min(now - asked.since, OVERDUE_WAITS * asked.wait + 1, longest);
      const wait = asked.wait + WEIGHT * (latest - asked.wait);
      this.questions.set(to, { text, since: now, at: now, wait });
      return true;
    }
    // The pauses double, because the load may just have ended.
    const pause = Math.max(this.patience, OVERDUE_WAITS * asked.wait, asked.at - asked.since);
    if (now - asked.at < Math.min(pause, longest)) return false;
    this.questions.set(to, { ...asked, at: now });
    return true;
  }

  private isWorthSending({ to, m, replaceable }: Outgoing, now: number): boolean {
    if (replaceable === 'question') return this.isWorthAsking(to, JSON.stringify(m), now);
    if (replaceable === 'snapshot') {
      if (
        now - (this.snapshots.get(to) ?? Number.NEGATIVE_INFINITY) <
        this.patience * SNAPSHOT_RETRY
      )
        return false;
      this.snapshots.set(to, now);
      return true;
    }
    if (replaceable !== 'heavy') return true;
    const known = this.silences.get(to);
    const isOver = known === undefined || now - known.since >= this.patience;
    if (!isOver && known.heavy >= MAX_HEAVY) return false;
    this.silences.set(to, isOver ? { heavy: 1, since: now } : { ...known, heavy: known.heavy + 1 });
    return true;
  }
}
