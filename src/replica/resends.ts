import type { Message } from './mail.ts';
import type { Outgoing, Replica } from './replica.ts';

/**
 * Lets a leader repeat an entry only if a follower's replies show that the entry is missing.
 * MultiPaxos!Resend offers every open slot to every follower at each heartbeat. Dropping those
 * copies is safe, because any message may be lost.
 *
 * A follower answers in the order of the requests. So an entry or its acknowledgement is lost once
 * the follower has answered a heartbeat that was sent after the entry. A reply does not name its
 * heartbeat, so the leader counts heartbeats and replies. A lost heartbeat leaves the count of
 * replies behind, until the next acknowledgement shows how far the follower has come.
 *
 * A follower that is behind names the first committed entry that it lacks. The protocol answers
 * with the following entries too, and those get the same test.
 */

/** The number of entries to remember for each follower. */
const MAX_KEPT = 1024;
/**
 * A pause between two replies counts as at most this share of an election timeout, because the
 * acknowledgement may be waiting behind a large message too.
 */
const MAX_PAUSE = 1 / 10;

/** An entry that the follower has not acknowledged yet. */
interface Sent {
  /** The number of heartbeats before the first copy. */
  readonly beatsBefore: number;
  /** When the first copy was sent, by the clock and by `Exchange.replyTime`. */
  readonly at: number;
  readonly replyTime: number;
  readonly isRepeated: boolean;
}

/** What was sent to one follower, and what it has answered. */
class Exchange {
  private readonly election: number;
  /** By the names of their payloads, oldest first. */
  private entries: Map<string, Sent | 'acknowledged'> = new Map();
  private beats = 0;
  /** The number of heartbeats that are answered or lost. The true number may be higher. */
  private settledBeats = 0;
  private repliedAt: number = Number.NEGATIVE_INFINITY;
  /** The milliseconds during which replies to heartbeats have been arriving. */
  private replyTime = 0;
  private replyTimeAtAcknowledgement = 0;

  constructor(election: number) {
    this.election = election;
  }

  sentHeartbeat(): void {
    this.beats += 1;
  }

  sentEntry(name: string, now: number): void {
    const first = this.unanswered(name);
    const sent = first ?? { beatsBefore: this.beats, at: now, replyTime: this.replyTime };
    this.remember(name, { ...sent, isRepeated: first !== undefined });
  }

  heardReply(now: number): void {
    this.settledBeats = Math.min(this.settledBeats + 1, this.beats);
    this.replyTime += Math.min(now - this.repliedAt, MAX_PAUSE * this.election);
    this.repliedAt = now;
  }

  heardAcknowledgement(name: string): void {
    const sent = this.unanswered(name);
    this.remember(name, 'acknowledged');
    if (sent === undefined) return;
    // It may answer the first copy. The count may also fall, because a reply can arrive twice.
    this.settledBeats = sent.beatsBefore;
    this.replyTimeAtAcknowledgement = this.replyTime;
  }

  /**
   * Any number of heartbeats may have been lost. So an entry also counts as lost once the follower
   * has answered only heartbeats for an election timeout.
   */
  isMissing(name: string): boolean {
    const sent = this.entries.get(name);
    if (sent === undefined) return true;
    if (sent === 'acknowledged') return false;
    // A lost entry stays missing until it is acknowledged, because its copy may be lost too.
    return (
      sent.isRepeated ||
      this.settledBeats > sent.beatsBefore ||
      this.replyTime - Math.max(sent.replyTime, this.replyTimeAtAcknowledgement) >= this.election
    );
  }

  /** Whether the entry is unacknowledged an election timeout after its first copy. */
  isOverdue(name: string, now: number): boolean {
    return now - (this.unanswered(name)?.at ?? now) >= this.election;
  }

  isAcknowledged(name: string): boolean {
    return this.entries.get(name) === 'acknowledged';
  }

  forget(name: string): void {
    this.entries.delete(name);
  }

  private unanswered(name: string): Sent | undefined {
    const sent = this.entries.get(name);
    return sent === 'acknowledged' ? undefined : sent;
  }

  private remember(name: string, state: Sent | 'acknowledged'): void {
    this.entries.set(name, state);
    if (this.entries.size >= 2 * MAX_KEPT)
      this.entries = new Map([...this.entries].slice(-MAX_KEPT));
  }
}

/**
 * The entry that a follower has asked for. It is always sent, because the follower may have lost
 * its disk. If the answer is a snapshot, the entries after it were not asked for.
 */
function requestedIn(messages: readonly Outgoing[]): Outgoing | undefined {
  const first = messages.find(
    ({ missed, replaceable }) => missed !== undefined || replaceable === 'snapshot',
  );
  return first?.missed === undefined ? undefined : first;
}

export class Resends {
  private readonly replica: Replica;
  private readonly election: number;
  private readonly exchanges: Map<string, Exchange> = new Map();

  /** @param election the election timeout, in milliseconds */
  constructor(replica: Replica, election: number) {
    this.replica = replica;
    this.election = election;
  }

  /** Call it for each message that the protocol has handled. */
  heard(from: string, m: unknown, now: number): void {
    const name = this.replica.acknowledgedBy(m);
    if (name !== undefined) this.with(from).heardAcknowledgement(name);
    else if (this.replica.heartbeatKind(m) === 'reply') this.with(from).heardReply(now);
  }

  /** Call it with the messages that really leave, because a turn merges its heartbeats. */
  countHeartbeats(messages: readonly Message[]): void {
    for (const { to, body } of messages)
      if (body.kind === 'protocol' && this.replica.heartbeatKind(body.m) === 'request')
        this.with(to).sentHeartbeat();
  }

  forget(server: string): void {
    this.exchanges.delete(server);
  }

  /** Selects the messages of one step that are worth sending, and records their entries as sent. */
  select(messages: readonly Outgoing[], now: number): readonly Outgoing[] {
    if (!this.replica.repeatsEntries) return messages;
    const requested = requestedIn(messages);
    return messages.filter((message) => {
      const { to, m, missed, replaceable } = message;
      const name = replaceable === undefined ? this.replica.payloadOf(m)?.name : undefined;
      if (name === undefined) return true;
      if (message !== requested && !this.isMissing(message, name, now)) return false;
      // `Mail` may delay a missed entry, so its acknowledgement says nothing about the heartbeats.
      if (missed === undefined) this.with(to).sentEntry(name, now);
      else this.with(to).forget(name);
      return true;
    });
  }

  private isMissing({ to, missed }: Outgoing, name: string, now: number): boolean {
    const exchange = this.with(to);
    if (!this.replica.marksHeartbeats) return !exchange.isAcknowledged(name);
    // A follower that returns after a long absence must not wait for its entries.
    return exchange.isMissing(name) || (missed !== undefined && exchange.isOverdue(name, now));
  }

  private with(server: string): Exchange {
    let exchange = this.exchanges.get(server);
    if (exchange === undefined) {
      exchange = new Exchange(this.election);
      this.exchanges.set(server, exchange);
    }
    return exchange;
  }
}
