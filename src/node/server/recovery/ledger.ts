import { crc32 } from 'node:zlib';
import { read } from '../../../core/index.ts';
import { parsed } from '../../../core/json.ts';
import type { Records } from '../../../replica/records.ts';
import type { Change, Key } from '../world/world.ts';
import { lostRuns, MAX_RUNS, type Memory, type Run, readRuns } from './history.ts';

/** The records with a data directory's own history and its memory of other data directories. */

/** The numbers of writes. This small record is part of every write. */
const COUNTS: Key = { group: 0, part: 'meta', index: 2 };
/** Everything else, which rarely changes. */
const HISTORY: Key = { group: 0, part: 'meta', index: 3 };

/** Beyond this number of remembered servers, former members are forgotten. */
const MAX_REMEMBERED = 16;

export function isLedgerRecord({ group, part, index }: Key): boolean {
  return (
    group === COUNTS.group &&
    part === COUNTS.part &&
    (index === COUNTS.index || index === HISTORY.index)
  );
}

/** What a server knows about its own data directory. */
export interface Own {
  /** The last run is the current one. */
  readonly runs: readonly Run[];
  /**
   * The server that found the data directory to be old. It is set until the recovery is complete.
   */
  readonly noticedBy: string | undefined;
  /**
   * For each group, the highest term in which a forgotten vote may have been given. It is empty if
   * there was no rollback.
   */
  readonly floors: readonly number[];
}

/**
 * The state that is on the disk. Other servers are told only this, so a crash never looks like a
 * rollback.
 */
interface Durable {
  readonly own: Own;
  readonly writes: number;
}

type Known = Omit<Memory, 'writes'>;

const readKnown: read.Reader<Known> = read.object<Known>({
  runs: read.list(read.index),
  time: read.index,
});

/** Reads a field of a record. @throws Error if the record exists, but the field is invalid */
function field<T>(
  records: Records,
  { index }: Key,
  name: string,
  reader: read.Reader<T>,
  otherwise: T,
): T {
  const text = records.find(([key]) => key.index === index)?.[1];
  const value = text === undefined ? otherwise : reader(read.peek(parsed(text), name));
  if (value === undefined) throw new Error("the record of the data directory's history is damaged");
  return value;
}

export class Ledger {
  /** The id of the current run. */
  readonly run: number;
  private current: Own;
  private writes: number;
  private written: Durable;
  private writing: Durable | undefined;
  private readonly peerRuns: Map<string, Known>;
  private readonly peerWrites: Map<string, number>;
  private hasNewRuns = false;
  private hasNewCounts = false;

  /** @param unique a text that no earlier start has used */
  constructor(records: Records, unique: string, time: number) {
    this.writes = field(records, COUNTS, 'own', read.index, 0);
    this.peerWrites = new Map(
      Object.entries(field(records, COUNTS, 'peers', read.record(read.index), {})),
    );
    this.peerRuns = new Map(
      Object.entries(field(records, HISTORY, 'peers', read.record(readKnown), {})),
    );
    const own: Own = {
      runs: field(records, HISTORY, 'runs', readRuns, []),
      noticedBy: field(records, HISTORY, 'noticedBy', read.text, '') || undefined,
      floors: field(records, HISTORY, 'floors', read.list(read.index), []),
    };
    this.run = crc32(`${unique} ${this.writes}`);
    this.written = { own, writes: this.writes };
    this.current = {
      ...own,
      runs: [...own.runs, { id: this.run, from: this.writes, time }].slice(-MAX_RUNS),
    };
  }

  get own(): Own {
    return this.current;
  }

  get durable(): Durable {
    return this.written;
  }

  /** Whether another server has confirmed writes that are not recorded on the disk yet. */
  get isBehind(): boolean {
    return this.hasNewCounts;
  }

  update(changes: Partial<Own>): void {
    this.current = { ...this.current, ...changes };
  }

  /** Sets the outcome of the current run, unless it has one. */
  conclude(outcome: NonNullable<Run['outcome']>, lost: readonly number[] = []): void {
    const { runs } = this.current;
    const last = runs.at(-1);
    if (last !== undefined && last.outcome === undefined)
      this.update({ runs: runs.with(-1, { ...last, outcome, ...(lost.length > 0 && { lost }) }) });
  }

  memoryOf(server: string): Memory | undefined {
    const known = this.peerRuns.get(server);
    return known && { ...known, writes: this.peerWrites.get(server) ?? 0 };
  }

  /**
   * Continues the memory of a server with its current history. Runs that a rollback has undone stay
   * known, because a copy of them may come back, too.
   */
  adopt(server: string, runs: readonly Run[], members: readonly string[]): void {
    if (this.peerRuns.get(server)?.runs.at(-1) === runs.at(-1)?.id) return;
    for (const name of this.peerRuns.keys()) {
      if (this.peerRuns.size < MAX_REMEMBERED || members.includes(name)) continue;
      this.peerRuns.delete(name);
      this.peerWrites.delete(name);
    }
    const ids = runs.map(({ id }) => id);
    const others = lostRuns(runs, this.memoryOf(server));
    this.peerRuns.set(server, {
      runs: [...others, ...ids].slice(-2 * MAX_RUNS),
      time: runs.at(-1)?.time ?? 0,
    });
    this.peerWrites.set(server, runs.at(-1)?.from ?? 0);
    this.hasNewRuns = true;
  }

  /** A server has confirmed this many writes in its adopted run. */
  confirmed(server: string, writes: number): void {
    if (writes <= (this.peerWrites.get(server) ?? 0)) return;
    this.peerWrites.set(server, writes);
    this.hasNewCounts = true;
  }

  /**
   * Returns the records to add to a turn's write. A write of memories alone is not counted, or two
   * idle servers would keep each other writing.
   * @param hasData whether the groups write something in this turn
   * @param isDue whether to write new counts even if they do not
   */
  changes(hasData: boolean, isDue: boolean): readonly Change[] {
    const own = this.current;
    const hasNewHistory = own !== this.written.own || this.hasNewRuns;
    if (!hasData && !hasNewHistory && !isDue) return [];
    if (hasData || own !== this.written.own) this.writes += 1;
    this.writing = { own, writes: this.writes };
    this.hasNewRuns = false;
    this.hasNewCounts = false;
    const counts = {
      key: COUNTS,
      value: JSON.stringify({ own: this.writes, peers: Object.fromEntries(this.peerWrites) }),
    };
    if (!hasNewHistory) return [counts];
    const history = {
      ...own,
      noticedBy: own.noticedBy ?? '',
      peers: Object.fromEntries(this.peerRuns),
    };
    return [counts, { key: HISTORY, value: JSON.stringify(history) }];
  }

  /** The turn's write is durable. Returns true if it changed `own`. */
  advance(): boolean {
    const before = this.written;
    this.written = this.writing ?? before;
    return this.written.own !== before.own;
  }
}
