import type { ReplicaEvent, View } from './contract/runnable.ts';

/** A replica's timers: election timeouts, a leader's contact with its majority, and the clock for leases. */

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
/** When several servers are about to run for election, their starts are staggered by this fraction of an election timeout. */
const TURN = 1 / 16;
/** How many failed elections are retried quickly. After that the full timeout applies, because the other servers may be down or slow. */
const QUICK_RETRIES = 1;

/**
 * Decides when a server runs for election. Timeouts are random, so that candidates rarely collide (Raft, section 5.2). After a collision, or a leader's
 * notice that it hears no majority, servers run in a fixed order.
 */
class ElectionTimer {
  private readonly least: number;
  private readonly random: () => number;
  private heardAt = 0;
  private deadline = 0;
  private attempts = 0;

  /** @param least an election timeout, in milliseconds */
  constructor(least: number, random: () => number, now: number) {
    [this.least, this.random] = [least, random];
    this.heard(now);
  }

  /** The server has heard a leader, or has given its vote. */
  heard(now: number): void {
    this.attempts = 0;
    this.reset(now);
  }

  /** The server has started an election. @param place its position among the voters */
  campaigned(now: number, place: number): void {
    this.attempts += 1;
    if (this.attempts > QUICK_RETRIES) this.reset(now);
    else this.deadline = now + 2 * this.turn(place);
  }

  /** Brings the election forward, because all voters know that there is no working leader. */
  hurry(now: number, place: number): void {
    this.heardAt = now - this.least;
    this.deadline = Math.min(this.deadline, now + this.turn(place));
  }

  /** Puts the next election off for one timeout. The leader's silence still counts. */
  delay(now: number): void {
    this.deadline = Math.max(this.deadline, now + this.least * (1 + SPREAD * this.random()));
  }

  /** Extends the timeout by the time for which the process was paused. */
  shift(milliseconds: number): void {
    this.heardAt += milliseconds;
    this.deadline += milliseconds;
  }

  /** Milliseconds until the server runs for election. */
  left(now: number): number {
    return this.deadline - now;
  }

  /** Whether the minimum election timeout has passed without a leader, so that other servers may already be candidates. */
  hearsNobody(now: number): boolean {
    return now - this.heardAt >= this.least;
  }

  private reset(now: number): void {
    this.heardAt = now;
    this.deadline = now + this.least * (1 + SPREAD * this.random());
  }

  private turn(place: number): number {
    return TURN * this.least * (place + 1);
  }
}

/** All timers of one replica. */
export class Timers {
  private readonly self: string;
  private readonly heartbeat: number;
  private readonly election: number;
  private readonly clock: Pick<Clock, 'now'>;
  /** When each server last sent a message. A leader needs this for CheckQuorum (Ongaro's dissertation, 6.2). */
  private readonly heardAt: Map<string, number> = new Map();
  /** When the leader began to wait for the others, because it was elected or its process was paused. */
  private waitsSince = 0;
  private readonly timer: ElectionTimer;
  private tickedAt: number;
  /** The deadline of a leadership transfer. */
  private transferEnds: number | undefined;
  /** When this server last heard from a leader, or voted. */
  private ledAt: number = Number.NEGATIVE_INFINITY;

  constructor({ self, heartbeat, election }: Timing, clock: Clock, view: View) {
    [this.self, this.heartbeat, this.election, this.clock] = [self, heartbeat, election, clock];
    this.tickedAt = clock.now();
    this.timer = new ElectionTimer(election, () => clock.random(), this.tickedAt);
    // The only voter need not wait for another leader.
    if (electors(view).every((name) => name === self)) this.hurry(view);
  }

  /**
   * Returns the timeout events that are due.
   * @param period the expected milliseconds since the last tick. A longer gap means that the process was paused, and does not count as the leader's
   * silence.
   */
  due(beat: boolean, period: number, view: View): readonly ReplicaEvent<never>[] {
    const now = this.clock.now();
    const paused = now - this.tickedAt - period;
    if (paused > Math.min(this.heartbeat, this.election / 10)) {
      this.timer.shift(paused);
      this.ledAt += paused;
      this.waitsSince = now;
    }
    this.tickedAt = now;
    const events: ReplicaEvent<never>[] = beat ? [{ type: 'HeartbeatTimeout' }] : [];
    if (this.transferEnds !== undefined && now >= this.transferEnds) {
      this.transferEnds = undefined;
      events.push({ type: 'AbortTransfer' });
    }
    if (view.role === 'leader') this.timer.heard(now);
    else if (this.timer.left(now) <= 0) {
      this.timer.campaigned(now, this.placeIn(view));
      events.push({ type: 'ElectionTimeout' });
    }
    return events;
  }

  /** Milliseconds until this server runs for election, unless the timer is reset. */
  untilElection({ role }: View): number {
    return role === 'leader' ? Number.POSITIVE_INFINITY : this.timer.left(this.clock.now());
  }

  /** Records a message from another server. */
  heard(from: string): void {
    this.heardAt.set(from, this.clock.now());
  }

  /** Records a message from the leader, or a vote for a candidate. Either restarts the election timer. */
  led(): void {
    this.ledAt = this.clock.now();
    this.restart();
  }

  /** Whether this server leads, or has recently heard from a leader other than `rival`. If so, `rival` should not run for election. */
  hasLeader({ role, leader }: View, rival: string): boolean {
    return role === 'leader' || (leader !== undefined && leader !== rival && this.clock.now() - this.ledAt < this.election);
  }

  /** Whether a message from `server` arrived within the last election timeout, and after `since`. */
  hears(server: string, since: number = Number.NEGATIVE_INFINITY): boolean {
    const at = this.heardAt.get(server) ?? Number.NEGATIVE_INFINITY;
    return at > since && this.clock.now() - at < this.election;
  }

  /** The other voters that a leader has heard during the last election timeout, or `undefined` if it is too early to judge. */
  heardVoters(view: View): readonly string[] | undefined {
    if (this.clock.now() - this.waitsSince < this.election) return undefined;
    return electors(view)
      .filter((name) => name !== this.self && this.hears(name))
      .toSorted();
  }

  /** Resets the election timer. */
  restart(): void {
    this.timer.heard(this.clock.now());
  }

  /** Delays this server's own candidacy. Unlike after `restart`, it still supports others if its leader is silent. */
  abstain(): void {
    this.timer.delay(this.clock.now());
  }

  /** Brings the election forward, because there is no working leader. */
  hurry(view: View): void {
    this.ledAt = Number.NEGATIVE_INFINITY;
    this.timer.hurry(this.clock.now(), this.placeIn(view));
  }

  /** Whether this server's leader has been silent for an election timeout. */
  missesLeader({ role, leader }: View): boolean {
    return role !== 'leader' && leader !== undefined && this.timer.hearsNobody(this.clock.now());
  }

  /** Records that this server has become the leader. */
  leads(): void {
    this.waitsSince = this.clock.now();
  }

  /** Starts the deadline of a leadership transfer, which is one election timeout (Ongaro's dissertation, 3.10). */
  handsOver(): void {
    this.transferEnds = this.clock.now() + this.election;
  }

  private placeIn(view: View): number {
    return Math.max(0, electors(view).indexOf(this.self));
  }
}

/**
 * Measures elapsed time for leases, in whole milliseconds. It is read at the start of a turn, after all of the turn's input has arrived. So a promise
 * counts from after the message that caused it, and a lease is checked after the read that it confirms has arrived.
 */
export class LeaseClock {
  private readonly isNeeded: boolean;
  private readonly clock: Pick<Clock, 'now'>;
  private shown: number;

  constructor({ leaseReads }: Timing, clock: Pick<Clock, 'now'>) {
    [this.isNeeded, this.clock] = [leaseReads === true, clock];
    this.shown = Math.floor(clock.now());
  }

  /** Returns the milliseconds since the last call, or 0 if leases are off. */
  passed(): number {
    if (!this.isNeeded) return 0;
    const before = this.shown;
    this.shown = Math.floor(this.clock.now());
    return this.shown - before;
  }
}
