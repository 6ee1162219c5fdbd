import type { ReplicaEvent, View } from './contract/runnable.ts';

/** When a leader falls silent, when another server stands for election, and how long leases last. */

/** Time and chance, as a replica gets them. */
export interface Clock {
  /** Milliseconds since some moment. It never goes back. */
  now(): number;
  /** From 0 up to, but without, 1. */
  random(): number;
}

/** The settings of the timers, in milliseconds. */
export interface Timing {
  readonly self: string;
  readonly heartbeat: number;
  readonly election: number;
  readonly leaseReads?: boolean;
}

/** Who votes, as far as a replica knows; while several voters change at once the old ones do, too. */
export function electors({ voters, outgoing = [] }: View): readonly string[] {
  return [...voters, ...outgoing.filter((name) => !voters.includes(name))];
}

/** A leader that hears nobody is silent for so many election timeouts: the others have one and a half at most before they stand. */
const SILENCE = 3;

/**
 * Whom a leader hears. One that can send but hears nobody would lead for ever, as the others wait for its next heartbeat, and nothing would be committed. So a leader
 * that has heard no majority for an election timeout falls silent, and the others elect another one (Ongaro's dissertation, 6.2, lets it step down). It speaks again as
 * soon as it hears a majority, and otherwise after some time: a server that does not know yet that it has a vote elects nobody, and waits for the leader.
 */
export class Contact {
  private readonly heardAt: Map<string, number> = new Map();
  private readonly patience: number;
  /** When it began to wait for the others, and when it last spoke. */
  private since = 0;
  private spokeAt = 0;

  /** @param patience an election timeout, in milliseconds */
  constructor(patience: number) {
    this.patience = patience;
  }

  /** From now on somebody has to be heard: the server leads, or it stood still, and its process could hear nobody. */
  begin(now: number): void {
    this.since = now;
  }

  heard(from: string, now: number): void {
    this.heardAt.set(from, now);
  }

  /** May it say anything? `voters`: those of whom it needs a majority, itself among them. `outgoing`: others of whom it needs one, too. */
  maySpeak(self: string, voters: readonly string[], now: number, outgoing: readonly string[] = voters): boolean {
    if (now - this.since >= this.patience && ![voters, outgoing].every((names) => this.hearsMajority(self, names, now))) {
      if (now - this.spokeAt < SILENCE * this.patience) return false;
      this.begin(now);
    }
    this.spokeAt = now;
    return true;
  }

  hears(server: string, now: number): boolean {
    return now - (this.heardAt.get(server) ?? Number.NEGATIVE_INFINITY) < this.patience;
  }

  private hearsMajority(self: string, voters: readonly string[], now: number): boolean {
    const heard = voters.filter((j) => j === self || this.hears(j, now));
    return 2 * heard.length > voters.length;
  }
}

/** The spread of the times that servers wait for a leader, as a share of the least one. */
const SPREAD = 0.5;
/** Where several servers are about to stand, each has a turn of its own, of this share of an election timeout. */
const TURN = 1 / 16;
/** Whoever stood in vain stands again soon, and then waits as if it had heard a leader: the others may be away, or too slow. */
const SOON = 1;

/**
 * When a server that hears no leader stands for election. It waits a time of its own, so that seldom two stand at once (Raft, section 5.2). Where they did, and where the
 * leader has said that it hears nobody, they stand one after another.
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
    this.waitAnew(now);
  }

  /** The server stands. @param place its own among those who vote */
  stood(now: number, place: number): void {
    this.attempts += 1;
    if (this.attempts > SOON) this.waitAnew(now);
    else this.deadline = now + 2 * this.turn(place);
  }

  /** Nobody leads, and all know it. */
  hurry(now: number, place: number): void {
    this.heardAt = now - this.least;
    this.deadline = Math.min(this.deadline, now + this.turn(place));
  }

  /** The process stood still for so many milliseconds, and could hear nobody. */
  shift(milliseconds: number): void {
    this.heardAt += milliseconds;
    this.deadline += milliseconds;
  }

  /** Milliseconds until it stands. */
  left(now: number): number {
    return this.deadline - now;
  }

  /** Has it heard no leader for an election timeout? Others may stand sooner than this server. */
  hearsNobody(now: number): boolean {
    return now - this.heardAt >= this.least;
  }

  private waitAnew(now: number): void {
    this.heardAt = now;
    this.deadline = now + this.least * (1 + SPREAD * this.random());
  }

  private turn(place: number): number {
    return TURN * this.least * (place + 1);
  }
}

/** All that time does to the replica of a group. */
export class Timers {
  private readonly self: string;
  private readonly heartbeat: number;
  private readonly election: number;
  private readonly clock: Pick<Clock, 'now'>;
  private readonly contact: Contact;
  private readonly timer: ElectionTimer;
  private tickedAt: number;
  /** When a transfer of the leadership has taken too long. */
  private transferEnds: number | undefined;
  /** Does it lead, and say nothing, as it hears nobody? */
  private isSilent = false;

  constructor({ self, heartbeat, election }: Timing, clock: Clock, view: View) {
    [this.self, this.heartbeat, this.election, this.clock] = [self, heartbeat, election, clock];
    this.contact = new Contact(election);
    this.tickedAt = clock.now();
    this.timer = new ElectionTimer(election, () => clock.random(), this.tickedAt);
    // There is no leader that it could hear.
    if (electors(view).every((name) => name === self)) this.hurry(view);
  }

  /**
   * What is due now.
   * @param period milliseconds since the last tick, if the process has not stood still: then it has heard no leader, and that was not the leader's silence
   */
  due(beat: boolean, period: number, view: View): readonly ReplicaEvent<never>[] {
    const now = this.clock.now();
    const stood = now - this.tickedAt - period;
    if (stood > Math.min(this.heartbeat, this.election / 10)) {
      this.timer.shift(stood);
      this.contact.begin(now);
    }
    this.tickedAt = now;
    const events: ReplicaEvent<never>[] = beat ? [{ type: 'HeartbeatTimeout' }] : [];
    if (this.transferEnds !== undefined && now >= this.transferEnds) {
      this.transferEnds = undefined;
      events.push({ type: 'AbortTransfer' });
    }
    if (view.role === 'leader') this.timer.heard(now);
    else if (this.timer.left(now) <= 0) {
      this.timer.stood(now, this.placeIn(view));
      events.push({ type: 'ElectionTimeout' });
    }
    return events;
  }

  /** Milliseconds until this server stands for election, if nothing happens before that. */
  standsIn({ role }: View): number {
    return role === 'leader' ? Number.POSITIVE_INFINITY : this.timer.left(this.clock.now());
  }

  /** Another server has said something. */
  heard(from: string): void {
    this.contact.heard(from, this.clock.now());
  }

  /** Has this server said something within the last election timeout? */
  hears(server: string): boolean {
    return this.contact.hears(server, this.clock.now());
  }

  /** A leader was heard, or a vote given. */
  restart(): void {
    this.timer.heard(this.clock.now());
  }

  /** The leader hears nobody. */
  hurry(view: View): void {
    this.timer.hurry(this.clock.now(), this.placeIn(view));
  }

  /** Has the leader that this server follows said nothing for an election timeout? */
  missesLeader({ role, leader }: View): boolean {
    return role !== 'leader' && leader !== undefined && this.timer.hearsNobody(this.clock.now());
  }

  /** From now on the server leads. */
  leads(): void {
    this.contact.begin(this.clock.now());
  }

  /** A successor that has not taken over within an election timeout never will (thesis 3.10). */
  handsOver(): void {
    this.transferEnds = this.clock.now() + this.election;
  }

  /** May the server say something? `falls silent`: not from now on, and the others need not wait until they miss it. */
  speech({ role, voters, outgoing }: View): 'speaks' | 'falls silent' | 'is silent' {
    const wasSilent = this.isSilent;
    this.isSilent = role === 'leader' && !this.contact.maySpeak(this.self, voters, this.clock.now(), outgoing);
    if (!this.isSilent) return 'speaks';
    return wasSilent ? 'is silent' : 'falls silent';
  }

  private placeIn(view: View): number {
    return Math.max(0, electors(view).indexOf(this.self));
  }
}

/**
 * What a replica with leases is told of time, in whole milliseconds. It is told at the begin of a turn, after all that the turn handles has come in: what a
 * server promises then counts from a moment after the message that it is for, and whoever gets an answer by a lease had asked before that was looked at.
 */
export class LeaseClock {
  private readonly isNeeded: boolean;
  private readonly clock: Pick<Clock, 'now'>;
  private shown: number;

  constructor({ leaseReads }: Timing, clock: Pick<Clock, 'now'>) {
    [this.isNeeded, this.clock] = [leaseReads === true, clock];
    this.shown = Math.floor(clock.now());
  }

  /** So much has passed since this was asked before; nothing where nobody has leases. */
  passed(): number {
    if (!this.isNeeded) return 0;
    const before = this.shown;
    this.shown = Math.floor(this.clock.now());
    return this.shown - before;
  }
}
