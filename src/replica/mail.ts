import { lengthOf } from './length.ts';
import type { Outgoing } from './replica.ts';

/** The most heavy messages on their way to a server that has not answered. */
const MAX_HEAVY = 4;
/** A snapshot is sent again after so many times the patience for other messages: it takes long to send, and to load. */
const SNAPSHOT_PATIENCE = 20;

/** The same question is asked again after so many times the patience: its answer may be long, or there may be nothing new to say. */
const QUESTION_PATIENCE = 10;

/** So many characters of entries that another server has missed are on their way to it at once. It could not write more of them sooner. */
const MAX_MISSED = 2 ** 21;

/** An entry on its way to a server that has missed it. */
interface Missed {
  readonly index: number;
  readonly length: number;
  readonly at: number;
}

/** What was asked of another server last. */
interface Question {
  readonly text: string;
  readonly at: number;
}

/** What was sent to another server since it last said something. */
interface Silence {
  readonly heavy: number;
  readonly since: number;
}

/**
 * Passes over messages that are not worth sending. A leader says to each follower, at each turn, all that the follower has not confirmed; to
 * one that is slow or stopped that would be the same entries, or the same snapshot, hundreds of times.
 */
export class Mail {
  private readonly silences: Map<string, Silence> = new Map();
  /** When each server was last sent a snapshot. */
  private readonly snapshots: Map<string, number> = new Map();
  private readonly questions: Map<string, Question> = new Map();
  private readonly missed: Map<string, readonly Missed[]> = new Map();
  private readonly patience: number;
  private term = 0;

  /** @param patience milliseconds after which a server that does not answer is sent heavy messages again */
  constructor(patience: number) {
    this.patience = patience;
  }

  /** Another server has sent something. */
  heard(from: string): void {
    this.silences.delete(from);
  }

  /** Those to send, of the messages of one turn. In another term, or ballot, others can do nothing with what was on its way before. */
  sorted(messages: readonly Outgoing[], now: number, term: number = this.term): readonly Outgoing[] {
    if (term !== this.term) this.missed.clear();
    this.term = term;
    const last = new Map<string, Outgoing>();
    const kindOf = ({ to, replaceable }: Outgoing): string =>
      replaceable === 'question' || replaceable === 'snapshot' ? `${replaceable} ${to}` : to;
    for (const m of messages) if (m.replaceable !== undefined) last.set(kindOf(m), m);
    const missed = this.missedToSend(messages, now);
    return messages.filter((m) => {
      if (m.missed !== undefined) return missed.has(m);
      return m.replaceable === undefined || (last.get(kindOf(m)) === m && this.isWorthSending(m, now));
    });
  }

  /**
   * Whoever has missed entries asks for them at each heartbeat, from the first one that it lacks. What is on its way already is not sent again, until so much time
   * has passed that it must be lost.
   */
  private missedToSend(messages: readonly Outgoing[], now: number): ReadonlySet<Outgoing> {
    const chosen = new Set<Outgoing>();
    const firsts = new Map<string, number>();
    for (const m of messages) {
      const { to, missed: index } = m;
      if (index === undefined) continue;
      const first = Math.min(index, firsts.get(to) ?? index);
      firsts.set(to, first);
      const onTheWay = (this.missed.get(to) ?? []).filter((x) => x.index >= first && now - x.at < this.patience * QUESTION_PATIENCE);
      this.missed.set(to, onTheWay);
      if (onTheWay.some((x) => x.index === index) || onTheWay.reduce((sum, x) => sum + x.length, 0) >= MAX_MISSED) continue;
      this.missed.set(to, [...onTheWay, { index, length: lengthOf(m.m), at: now }]);
      chosen.add(m);
    }
    return chosen;
  }

  private isWorthSending({ to, m, replaceable }: Outgoing, now: number): boolean {
    if (replaceable === 'question') {
      const [text, asked] = [JSON.stringify(m), this.questions.get(to)];
      if (asked?.text === text && now - asked.at < this.patience * QUESTION_PATIENCE) return false;
      this.questions.set(to, { text, at: now });
      return true;
    }
    if (replaceable === 'snapshot') {
      if (now - (this.snapshots.get(to) ?? Number.NEGATIVE_INFINITY) < this.patience * SNAPSHOT_PATIENCE) return false;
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
