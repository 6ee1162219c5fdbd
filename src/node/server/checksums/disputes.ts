import type { PeerMessage, Send } from '../world/messages.ts';
import { DivergenceError } from './digester.ts';
import { describe, type Journal } from './journal.ts';
import type { Kind } from './track.ts';
import { type Difference, readStatement, type Statement, Witness } from './witness.ts';

/**
 * Exchanges checksums with the other servers, and decides who must stop if they differ.
 *
 * - A server goes on if a majority of the voters agrees with it, and stops if a majority differs
 *   from it.
 * - If the running voters give no majority, the server with less support stops, or else the one
 *   that started later, because its code is the newer one.
 */

/** Without new checksums, statements are sent with one of this many heartbeats. */
const BEATS = 3;
/** The most checksums of one kind in a statement. */
const MAX_SAMPLES = 4096;

interface DisputeParts<V, R> {
  readonly settings: {
    readonly self: string;
    readonly heartbeat: number;
    readonly election: number;
  };
  readonly journal: Journal<V, R>;
  /** See `Statement`. */
  readonly since: number;
  readonly voters: () => readonly string[];
  readonly send: Send;
  readonly warn: (reason: string) => void;
}

export class Disputes<V, R> {
  /** Set once this server has lost a dispute. */
  defeat: DivergenceError | undefined;
  private readonly p: DisputeParts<V, R>;
  private readonly witnesses: Map<string, Witness> = new Map();
  /** The servers that were heard since the last round of statements. */
  private readonly present: Set<Witness> = new Set();
  /** A witness counts as down after this many heartbeats. A tie is broken after twice as many. */
  private readonly timeout: number;
  /** Whether any witness has ever differed. Until then, no turn needs to search for opponents. */
  private hasDiffered = false;
  private support = 0;
  private beats = 0;
  /** The sum of the latest checksums' positions at the last round of statements. */
  private told = 0;

  constructor(p: DisputeParts<V, R>) {
    this.p = p;
    this.timeout = Math.max(2 * BEATS, p.settings.election / p.settings.heartbeat);
  }

  /** Whether this server's state may be wrong. */
  get isOpen(): boolean {
    return (
      this.defeat !== undefined || this.opponents().length > 0 || this.p.journal.doubt !== undefined
    );
  }

  /**
   * Whether clients should wait for a decision. The wait is limited, because a slow witness must
   * not block a healthy server.
   */
  get holdsClients(): boolean {
    return this.defeat !== undefined || this.opponents().some(({ age }) => age <= 2 * this.timeout);
  }

  /**
   * Whether a majority agrees with the state at this position, or all running voters that take
   * checksums do.
   */
  isConfirmed(position: number): boolean {
    const asked = this.voting().filter((one) => this.isUp(one) && one.difference === undefined);
    const { length } = asked.filter((one) => one.confirms({ kind: 'state', position }));
    return (
      !this.p.journal.isOn || length === asked.length || 2 * (length + 1) > this.p.voters().length
    );
  }

  /** Call it for every message. Returns true if it is a statement. */
  heard(from: string, message: PeerMessage): boolean {
    const statement = message.kind === 'digests' ? readStatement(message.digests) : undefined;
    const known = this.witnesses.get(from);
    const run = message.stamp?.[0] ?? 0;
    const witness = known?.run === run ? known : new Witness(from, run);
    this.witnesses.set(from, witness);
    this.present.add(witness);
    if (statement !== undefined) {
      witness.hear(statement);
      this.p.journal.wanted = [...this.witnesses.values()].map(
        (one) => one.statement?.state.samples.at(-1)?.[0] ?? 0,
      );
      this.judge();
    }
    if (witness !== known || statement?.wantsAnswer === true) this.tell(witness, witness !== known);
    return statement !== undefined;
  }

  beat(): void {
    for (const witness of this.witnesses.values()) witness.silence += 1;
    for (const witness of this.opponents()) witness.age += 1;
    const { outcome, state } = this.p.journal.tracks;
    if (this.beats++ % BEATS > 0 && this.told === outcome.last + state.last) return;
    this.told = outcome.last + state.last;
    for (const witness of this.present) this.tell(witness, false);
    this.present.clear();
  }

  /** Compares new checksums, and decides the disputes that can be decided. */
  judge(): void {
    const { journal, warn } = this.p;
    for (const witness of this.witnesses.values()) {
      const found = witness.compare(journal.tracks);
      if (found === undefined) continue;
      this.hasDiffered = true;
      warn(`${witness.name} computed ${describe(found.kind, found.position)} than this server`);
      for (const other of this.witnesses.values()) this.tell(other, true);
    }
    for (const opponent of this.opponents())
      if (opponent.difference !== undefined) this.decide(opponent, opponent.difference);
    this.askForFullChecksums();
  }

  private askForFullChecksums(): void {
    const { journal } = this.p;
    journal.isFull = false;
    journal.doubt = undefined;
    for (const witness of this.witnesses.values()) {
      if (!this.isUp(witness)) continue;
      journal.isFull ||= witness.needsFull;
      if (witness.doubt !== undefined) journal.doubt = Math.max(journal.doubt ?? 0, witness.doubt);
    }
  }

  private voting(): readonly Witness[] {
    const voters = this.p.voters();
    return [...this.witnesses.values()].filter(({ name }) => voters.includes(name));
  }

  private opponents(): readonly Witness[] {
    if (!this.hasDiffered) return [];
    return this.voting().filter(
      ({ difference, lostBy }) => difference !== undefined && lostBy === undefined,
    );
  }

  private decide(opponent: Witness, difference: Difference): void {
    const voters = this.p.voters();
    const voting = this.voting();
    const hasVote = voters.includes(this.p.settings.self);
    const against = voting.filter(
      (one) => one.difference !== undefined && one.lostBy !== 'majority',
    );
    const isAwaited = (one: Witness): boolean =>
      this.isUp(one) && one.difference === undefined && !one.confirms(difference);
    this.support = voting.filter((one) => one.confirms(difference)).length + Number(hasVote);
    if (2 * this.support > voters.length) opponent.lostBy = 'majority';
    else if (2 * against.length > voters.length) this.lose(difference, against);
    else if (opponent.age < 2 * this.timeout || voting.some(isAwaited)) return;
    else if (this.isUp(opponent) && (!hasVote || this.yieldsTo(opponent)))
      this.lose(difference, against);
    else opponent.lostBy = 'tie';
  }

  private isUp({ statement, silence }: Witness): boolean {
    return statement !== undefined && silence <= this.timeout;
  }

  private yieldsTo({ name, statement }: Witness): boolean {
    const { support = 0, since = 0 } = statement ?? {};
    const lead = this.support - support || since - this.p.since;
    return lead === 0 ? name < this.p.settings.self : lead < 0;
  }

  private lose({ kind, position }: Difference, against: readonly Witness[]): void {
    const names = against.map(({ name }) => name).toSorted();
    this.defeat ??= new DivergenceError(`${describe(kind, position)} than ${names.join(' and ')}`);
    // The wrong checksums would stop a corrected version at its start.
    this.p.journal.discard();
  }

  private tell({ name, statement, compared }: Witness, wantsAnswer: boolean): void {
    const { journal, since, send } = this.p;
    if (!journal.isOn) return;
    const part = (kind: Kind): Statement[Kind] => ({
      samples:
        statement === undefined
          ? []
          : journal.tracks[kind].after(statement[kind].compared, MAX_SAMPLES),
      compared: compared[kind],
    });
    const digests: Statement = {
      outcome: part('outcome'),
      state: part('state'),
      since,
      support: this.support,
      wantsAnswer,
    };
    send(name, { kind: 'digests', digests });
  }
}
