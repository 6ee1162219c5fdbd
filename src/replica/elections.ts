import type { ReplicaEvent, View } from './contract/runnable.ts';
import { Delays } from './delays.ts';
import type { Delay } from './links/signals.ts';

/**
 * A replica's timers: election timeouts, a leader's contact with its majority, and the clock for
 * leases.
 */

/** A replica's source of time and randomness. */
export interface Clock {
  /** A monotonic clock in milliseconds. */
  now(): number;
  /** Returns a number in [0, 1). */
  random(): number;
}

/** The settings of the timers, in milliseconds. */
export interface Timing {
  readonly self: string;
  readonly heartbeat: number;
  readonly election: number;
  readonly leaseReads?: boolean;
  readonly acceptQuorum?: number;
}

/** Lists the voters, including the outgoing voters of a change in progress. */
export function electors({ voters, outgoing = [] }: View): readonly string[] {
  return [...voters, ...outgoing.filter((name) => !voters.includes(name))];
}

/** Lists the voters, the outgoing voters and the learners. */
export function membersOf(view: View): readonly string[] {
  return [...electors(view), ...view.learners];
}

/** The random part of an election timeout, as a fraction of the minimum. */
const SPREAD = 0.5;
/**
 * When several servers are about to run for election, their starts are staggered by this fraction
 * of an election timeout.
 */
const TURN = 1 / 16;
/**
 * How many failed elections are retried quickly. After that the full timeout applies, because the
 * other servers may be down or slow.
 */
const QUICK_RETRIES = 1;
/** An election gets the time of this many writes to the disk before it is retried. */
const ELECTION_WRITES = 4;
/**
 * A server is absent after an election timeout and this many heartbeats of silence. A repeated
 * request comes sooner (see `Mail`).
 */
const ABSENT_BEATS = 15;

/**
 * All timers of one replica. Election timeouts are random, so that candidates rarely collide (Raft,
 * section 5.2). After a collision, or a leader's notice that it has stepped down, servers run in a
 * fixed order.
 */
export class Timers {
  private readonly timing: Timing;
  private readonly clock: Clock;
  /**
   * When each server last sent a message. A leader needs this for CheckQuorum (Ongaro's
   * dissertation, 6.2).
   */
  private readonly heardAt: Map<string, number> = new Map();
  /** When each server was first heard after an absence. */
  private readonly returnedAt: Map<string, number> = new Map();
  /**
   * When the leader began to wait for the others, because it was elected or its process was paused.
   */
  private waitsSince = 0;
  /**
   * When the election timer was last reset, when it ends, and how often it has ended since a leader
   * was heard.
   */
  private resetAt = 0;
  private deadline = 0;
  private attempts = 0;
  /** The time up to which leases have been counted down. */
  private leaseTime: number;
  private tickedAt: number;
  /** The deadline of a leadership transfer. */
  private transferEnds: number | undefined;
  /** When this server last heard from a leader, or voted. */
  private ledAt: number = Number.NEGATIVE_INFINITY;
  /** The busy links of a leader's followers. */
  private readonly followerDelays: Delays;
  /**
   * Set if a busy link has paused the election timer since it was last reset, with the times of the
   * first and the last packet.
   */
  private hold: { readonly delays: Delays; readonly since: number; until: number } | undefined;
  /** The last leader that has said that it has stepped down, and this server's term at the time. */
  private former: { readonly leader: string; readonly term: number } | undefined;

  constructor(timing: Timing, clock: Clock, view: View) {
    this.timing = timing;
    this.clock = clock;
    this.followerDelays = this.newDelays();
    this.tickedAt = clock.now();
    this.leaseTime = Math.floor(this.tickedAt);
    this.restart(this.tickedAt);
    // The only voter need not wait for another leader.
    if (electors(view).every((name) => name === timing.self)) this.hurry(view);
  }

  /**
   * Returns the timeout events that are due.
   * @param period the expected milliseconds since the last tick. A longer gap means that the
   *   process was paused, and does not count as the leader's silence.
   */
  due(beat: boolean, period: number, view: View): readonly ReplicaEvent<never>[] {
    const now = this.clock.now();
    const paused = now - this.tickedAt - period;
    if (paused > Math.min(this.timing.heartbeat, this.timing.election / 10)) {
      this.postpone(paused);
      this.waitsSince = now;
    }
    this.tickedAt = now;
    const events: ReplicaEvent<never>[] =
      beat && !this.waitsForLink(now, view) ? [{ type: 'HeartbeatTimeout' }] : [];
    if (this.transferEnds !== undefined && now >= this.transferEnds) {
      this.transferEnds = undefined;
      events.push({ type: 'AbortTransfer' });
    }
    if (view.role === 'leader') this.restart(now);
    else if (now >= this.deadline) {
      this.attempts += 1;
      if (this.attempts > QUICK_RETRIES) this.reset(now);
      else this.deadline = now + 2 * this.staggerIn(view);
      events.push({ type: 'ElectionTimeout' });
    }
    return events;
  }

  /** Milliseconds until this server runs for election, unless the timer is reset. */
  untilElection({ role }: View): number {
    return role === 'leader' ? Number.POSITIVE_INFINITY : this.deadline - this.clock.now();
  }

  /** Records a message from another server. */
  heard(from: string): void {
    const now = this.clock.now();
    const silence = now - (this.heardAt.get(from) ?? Number.NEGATIVE_INFINITY);
    if (silence > this.timing.election + ABSENT_BEATS * this.timing.heartbeat)
      this.returnedAt.set(from, now);
    this.heardAt.set(from, now);
    this.followerDelays.heard(from);
  }

  /** Whether a server was absent until less than half an election timeout ago. */
  hasJustReturned(server: string): boolean {
    return (
      this.clock.now() - (this.returnedAt.get(server) ?? Number.NEGATIVE_INFINITY) <
      this.timing.election / 2
    );
  }

  /**
   * The link with a peer is moving a large message, behind which heartbeats and replies wait. That
   * time does not count as the peer's silence. Without a leader any peer counts, because a promise
   * of MultiPaxos may be large too. This only delays timeouts, which is always safe: leases and
   * reads depend on the protocol's own messages. A leader whose links stay busy steps down by
   * itself (see late-commits.ts).
   */
  delayed(peer: string, delay: Delay, { role, term, leader = peer }: View): void {
    const now = this.clock.now();
    if (role === 'leader') {
      if (this.followerDelays.excuses(peer, delay, now)) this.heardAt.set(peer, now);
      return;
    }
    if (peer !== leader) return;
    // In pull-based Raft, a former leader still sends entries, but no heartbeat follows them.
    if (peer === this.former?.leader && term === this.former.term) return;
    this.hold ??= { delays: this.newDelays(), since: now, until: now };
    if (!this.hold.delays.excuses(peer, delay, now)) return;
    // A pause of the process may already have postponed the timer.
    this.postpone(Math.max(0, now - Math.max(this.hold.until, this.resetAt)));
    this.hold.until = now;
  }

  /**
   * Records a message from the leader, or a vote for a candidate. Either restarts the election
   * timer.
   */
  led(): void {
    this.ledAt = this.clock.now();
    this.restart();
  }

  /**
   * Whether this server leads, or has recently heard from a leader other than `rival`. If so,
   * `rival` should not run for election.
   */
  hasLeader({ role, leader }: View, rival: string): boolean {
    return (
      role === 'leader' ||
      (leader !== undefined &&
        leader !== rival &&
        this.clock.now() - this.ledAt < this.timing.election)
    );
  }

  /**
   * Whether a message from `server` arrived within the last election timeout, and after `since`.
   */
  hears(server: string, since: number = Number.NEGATIVE_INFINITY): boolean {
    const at = this.heardAt.get(server) ?? Number.NEGATIVE_INFINITY;
    return at > since && this.clock.now() - at < this.timing.election;
  }

  /**
   * The other voters that a leader has heard during the last election timeout, or `undefined` if it
   * is too early to judge.
   */
  heardVoters(view: View): readonly string[] | undefined {
    if (this.clock.now() - this.waitsSince < this.timing.election) return undefined;
    return electors(view)
      .filter((name) => name !== this.timing.self && this.hears(name))
      .toSorted();
  }

  /** Resets the election timer. */
  restart(now: number = this.clock.now()): void {
    this.attempts = 0;
    this.reset(now);
  }

  /**
   * Delays this server's own candidacy. Unlike after `restart`, it still supports others if its
   * leader is silent.
   */
  abstain(): void {
    this.deadline = Math.max(this.deadline, this.clock.now() + this.randomTimeout());
  }

  /**
   * A new term took this long to write. The votes and the new leader's first entry probably wait
   * for disks that are just as slow.
   */
  wroteTerm(milliseconds: number): void {
    this.deadline = Math.max(
      this.deadline,
      this.clock.now() + ELECTION_WRITES * Math.min(milliseconds, this.timing.election),
    );
  }

  /** Brings the election forward, because there is no working leader. */
  hurry(view: View): void {
    const now = this.clock.now();
    this.ledAt = Number.NEGATIVE_INFINITY;
    this.resetAt = now - this.timing.election;
    this.deadline = Math.min(this.deadline, now + this.staggerIn(view));
  }

  /** Handles a leader's notice that it has stepped down. */
  steppedDown(leader: string, view: View): void {
    if (view.leader !== leader) return;
    this.former = { leader, term: view.term };
    // With leases, a replica that heard this leader has promised to wait.
    if (this.timing.leaseReads !== true) this.hurry(view);
  }

  /** Whether this server's leader has been silent for an election timeout. */
  missesLeader({ role, leader }: View): boolean {
    return (
      role !== 'leader' &&
      leader !== undefined &&
      this.clock.now() - this.resetAt >= this.timing.election
    );
  }

  /** Whether the election timer has ended since this server last heard a leader, voted or led. */
  get hasTimedOut(): boolean {
    return this.attempts > 0;
  }

  /** Records that this server has become the leader. */
  leads(): void {
    this.waitsSince = this.clock.now();
  }

  /**
   * Starts the deadline of a leadership transfer, which is one election timeout (Ongaro's
   * dissertation, 3.10).
   */
  handsOver(): void {
    this.transferEnds = this.clock.now() + this.timing.election;
  }

  /**
   * Returns the whole milliseconds since the last call, or 0 if leases are off. Call it at the
   * start of a turn, after all of the turn's input has arrived. So a promise counts from after the
   * message that caused it, and a lease is checked after the read that it confirms has arrived.
   */
  elapsedForLeases(): number {
    if (this.timing.leaseReads !== true) return 0;
    const before = this.leaseTime;
    this.leaseTime = Math.floor(this.clock.now());
    return this.leaseTime - before;
  }

  private newDelays(): Delays {
    return new Delays(this.timing.heartbeat + this.timing.election / 2);
  }

  /**
   * A follower skips its own heartbeat timeouts during a long delay, or pull-based Raft would fetch
   * the same entries from other members.
   */
  private waitsForLink(now: number, { role }: View): boolean {
    const { hold, timing } = this;
    return (
      role !== 'leader' &&
      hold !== undefined &&
      hold.until - hold.since > timing.heartbeat &&
      now - hold.until < timing.election / 2
    );
  }

  private postpone(milliseconds: number): void {
    this.resetAt += milliseconds;
    this.deadline += milliseconds;
    this.ledAt += milliseconds;
  }

  private reset(now: number): void {
    this.hold = undefined;
    this.resetAt = now;
    this.deadline = now + this.randomTimeout();
  }

  private randomTimeout(): number {
    return this.timing.election * (1 + SPREAD * this.clock.random());
  }

  /** This server's delay when the voters run for election in a fixed order. */
  private staggerIn(view: View): number {
    const place = Math.max(0, electors(view).indexOf(this.timing.self));
    return TURN * this.timing.election * (place + 1);
  }
}
