/**
 * Decides when a leader makes way because its links cannot carry its load.
 *
 * Packets count as signs of life (see `Timers.delayed`), so no timeout replaces a leader whose
 * links are slow. That is right for one large command. But if commands keep arriving faster than
 * they leave, the backlog grows without end, although the other members could work at full speed.
 * So the leader steps down, as it does when it hears no quorum, if all of this holds:
 *
 * - Its commits have stayed late for a while.
 * - No single entry is to blame, and no single message, such as an entry of another group.
 * - Its links are to blame: data waits on the link to every voter that gets any. A leader that is
 *   merely busy, or that has one fast link, would gain nothing from an election.
 * - The voters that it hears are a quorum without it. The loop checks this.
 *
 * The notice that it has stepped down travels behind the backlog, as its last heartbeats do. So the
 * others elect a leader only once they have received the backlog. The former leader does not run
 * until they have had time for that, because its longer log would often let it win.
 *
 * A leader cannot see whether the other members have better links. Only an election shows that. If
 * the successor's commits are late too, the load is too high for any leader, and more elections
 * would only add to the delay. So a member that has got the notice, or has sent it, does not make
 * way until its commits have been on time for a long while.
 *
 * Stepping down and not running for election are always safe, so no lease or read depends on this.
 */
import type { Delay } from './links/signals.ts';

/** The durations of these rules, in election timeouts. */
export const TIMEOUTS = {
  /** A commit is late once its oldest command has waited this long. */
  late: 2,
  /** A leader makes way once its commits have stayed late for this long. */
  patience: 8,
  /**
   * Commits stay late unless none is late for this long. It exceeds `late`, so that slow commands
   * also count if each is sent only after the answer to the previous one.
   */
  relief: 3,
  /**
   * No entry excuses a spell for longer than this after the message that began it. Sizes can
   * mislead, because the links also carry data that is not in this log.
   */
  longestExcuse: 20,
  /** A link is slow if data has waited this long for its receipt. */
  slowLink: 0.5,
  /** The former leader does not run for election until this long after its backlog has arrived. */
  abstention: 5,
  /** A successor may make way too, once none of its commits has been late for this long. */
  probation: 30,
} as const;

/** An entry is to blame if it is more than this share of all data that was proposed with it. */
const LARGE_SHARE = 1 / 4;
/** A spell keeps this many stretches. They cover more time than `TIMEOUTS.patience`. */
const MAX_STRETCHES = 32;

/** The total length of some entries, and the length of the largest. */
interface Load {
  total: number;
  largest: number;
}

/** Uncommitted entries up to the index `last`, whose commands arrived at about the same time. */
interface Proposals extends Load {
  readonly arrivedAt: number;
  last: number;
}

/** The load that was committed between a time and the start of the next stretch. */
interface Stretch extends Load {
  readonly since: number;
}

/** A period of late commits. */
interface Spell {
  /** Its last stretches, newest first. Each but the newest lasts at least an election timeout. */
  stretches: readonly Stretch[];
  /** It ends at this time, unless another commit is late before. */
  endsAt: number;
  /** When a link first got past the message that it was carrying at the start of the spell. */
  movedAt?: number;
}

/** When a link last confirmed any data, and when it last confirmed data that had waited long. */
interface Receipts {
  confirmedAt: number;
  slowAt: number;
  /** When the last confirmed data was queued, which tells one message from the next. */
  queuedAt: number;
}

const NEVER: number = Number.NEGATIVE_INFINITY;

function add(sum: Load, { total, largest }: Load): void {
  sum.total += total;
  sum.largest = Math.max(sum.largest, largest);
}

export class LateCommits {
  private readonly election: number;
  private readonly receipts: Map<string, Receipts> = new Map();
  /** For each peer, when its last packet arrived, and when it had queued that packet. */
  private readonly packets: Map<string, { readonly at: number; readonly queuedAt: number }> =
    new Map();
  /** Oldest first. */
  private open: Proposals[] = [];
  private spell: Spell | undefined;
  private madeWayAt: number = NEVER;
  private abstainsUntil: number = NEVER;
  private probationEnds: number = NEVER;

  /** @param election the election timeout, in milliseconds */
  constructor(election: number) {
    this.election = election;
  }

  /** Forgets the entries of earlier terms, because the server has just become the leader. */
  begin(): void {
    this.open = [];
    this.spell = undefined;
  }

  /** Records a new entry. @param arrivedAt when its oldest command reached the leader */
  proposed(index: number, length: number, arrivedAt: number): void {
    const load: Load = { total: length, largest: length };
    const newest = this.open.at(-1);
    // Close entries share a record, so that a busy leader keeps only a few.
    if (newest !== undefined && arrivedAt - newest.arrivedAt < this.election / 10) {
      newest.last = index;
      add(newest, load);
    } else this.open.push({ ...load, arrivedAt, last: index });
  }

  /** Records the progress of a link. */
  delayed(peer: string, { direction, queuedAt }: Delay, now: number): void {
    if (direction === 'in') this.received(peer, queuedAt, now);
    else this.confirmed(peer, queuedAt, now);
  }

  /** Times the open entries. A leader calls it with each heartbeat. */
  beat(commit: number, now: number): void {
    if (this.spell !== undefined && now > this.spell.endsAt) this.spell = undefined;
    const committed = this.open.filter(({ last }) => last <= commit);
    if (this.spell !== undefined && committed.length > 0) this.record(this.spell, committed, now);
    this.open = this.open.filter(({ last }) => last > commit);
    if (!this.isLate(now)) return;
    this.spell ??= { stretches: [{ since: now, total: 0, largest: 0 }], endsAt: now };
    this.spell.endsAt = now + this.duration('relief');
    this.extendProbation(now);
  }

  /** Whether another leader may do better. @param voters the other voters that the leader hears */
  shouldMakeWay(voters: readonly string[], now: number): boolean {
    const { spell } = this;
    if (spell === undefined || !this.isLate(now) || now < this.probationEnds) return false;
    return this.isSustained(spell, now) && this.areLinksSlow(voters, now);
  }

  /** Records that this leader has stepped down because of its late commits. */
  madeWay(now: number): void {
    this.madeWayAt = now;
    this.abstainsUntil = now + this.duration('abstention');
    this.beginProbation(now);
  }

  /** Records that a leader has given up, so that its successor does not do the same at once. */
  beginProbation(now: number): void {
    this.probationEnds = now + this.duration('probation');
  }

  /** Starts a running probation again, because the group has not shown yet that it keeps up. */
  extendProbation(now: number): void {
    if (now < this.probationEnds) this.beginProbation(now);
  }

  /** Whether this server has made way, and still leaves the election to the others. */
  abstains(now: number): boolean {
    return now < this.abstainsUntil;
  }

  private confirmed(peer: string, queuedAt: number, now: number): void {
    const receipts = this.receipts.get(peer) ?? { confirmedAt: now, slowAt: NEVER, queuedAt };
    this.receipts.set(peer, receipts);
    if (this.spell !== undefined && queuedAt !== receipts.queuedAt) this.spell.movedAt ??= now;
    receipts.queuedAt = queuedAt;
    receipts.confirmedAt = now;
    if (now - queuedAt >= this.duration('slowLink')) receipts.slowAt = now;
    if (queuedAt <= this.madeWayAt) this.abstainsUntil = now + this.duration('abstention');
  }

  /**
   * The time between two packets of one message is no relief, because the next command may still be
   * crossing the slow link from the member that forwards it.
   */
  private received(peer: string, queuedAt: number, now: number): void {
    const { spell } = this;
    const previous = this.packets.get(peer);
    this.packets.set(peer, { at: now, queuedAt });
    if (spell === undefined || previous?.queuedAt !== queuedAt) return;
    spell.endsAt = Math.min(spell.endsAt + now - previous.at, now + this.duration('relief'));
  }

  private record(spell: Spell, committed: readonly Load[], now: number): void {
    const [newest] = spell.stretches;
    if (newest === undefined) return;
    for (const load of committed) add(newest, load);
    if (now - newest.since < this.election) return;
    const next: Stretch = { since: now, total: 0, largest: 0 };
    spell.stretches = [next, ...spell.stretches].slice(0, MAX_STRETCHES);
  }

  /**
   * Whether commits have been late for long enough with no single entry or message to blame. That
   * time may begin with any stretch, because an entry excuses no delay after its commit.
   */
  private isSustained({ stretches, movedAt }: Spell, now: number): boolean {
    // The commands that have waited behind one large message get a moment to be committed.
    if (movedAt === undefined || now - movedAt < this.duration('late')) return false;
    if (now - movedAt >= this.duration('longestExcuse')) return true;
    const load: Load = { total: 0, largest: 0 };
    for (const proposals of this.open) add(load, proposals);
    for (const stretch of stretches) {
      add(load, stretch);
      const isLong = now - stretch.since >= this.duration('patience');
      if (isLong && load.largest <= LARGE_SHARE * load.total) return true;
    }
    return false;
  }

  private isLate(now: number): boolean {
    const [oldest] = this.open;
    return oldest !== undefined && now - oldest.arrivedAt >= this.duration('late');
  }

  /**
   * A voter that confirms no packets is left out, because in pull-based Raft it may get its entries
   * from another member.
   */
  private areLinksSlow(voters: readonly string[], now: number): boolean {
    const isRecent = (at: number): boolean => now - at < this.election;
    const used = voters
      .flatMap((name) => this.receipts.get(name) ?? [])
      .filter(({ confirmedAt }) => isRecent(confirmedAt));
    return used.length > 0 && used.every(({ slowAt }) => isRecent(slowAt));
  }

  private duration(name: keyof typeof TIMEOUTS): number {
    return TIMEOUTS[name] * this.election;
  }
}
