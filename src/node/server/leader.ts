import type { World } from './world/world.ts';

/** What a leader keeps for its clients: commands until they are in the log, where their answers go, and the time of the log. */

/** The entry of a command, as text, until it is appended. */
interface Pending {
  readonly client: string;
  /** The same for the same request, however often it is made. */
  readonly key: string;
  readonly text: string;
}

/** The commands that the leader has not appended yet. */
export class Commands {
  private entries: Pending[] = [];
  /** The keys of those entries, and of those that were appended last. */
  private readonly waiting: Set<string> = new Set();
  private appended: ReadonlySet<string> = new Set();

  get isEmpty(): boolean {
    return this.entries.length === 0;
  }

  add(entry: Pending): void {
    this.waiting.add(entry.key);
    this.entries.push(entry);
  }

  /**
   * Is this command on its way? Clients without an answer ask again, and a slow leader would fill its log with copies.
   * @param isAllCommitted is the last batch committed?
   */
  has(key: string, isAllCommitted: boolean): boolean {
    return this.waiting.has(key) || (!isAllCommitted && this.appended.has(key));
  }

  /** Takes the next batch: commands until they have this length together. */
  next(length: number): readonly Pending[] {
    let [n, size] = [0, 0];
    while (n < this.entries.length && (n === 0 || size < length)) {
      size += this.entries[n]?.text.length ?? 0;
      n += 1;
    }
    const batch = this.entries.splice(0, n);
    for (const { key } of batch) this.waiting.delete(key);
    this.appended = new Set(batch.map(({ key }) => key));
    return batch;
  }

  /** Forgets everything. @returns what was not appended */
  clear(): readonly Pending[] {
    const { entries } = this;
    if (entries.length > 0) this.entries = [];
    if (this.waiting.size > 0) this.waiting.clear();
    if (this.appended.size > 0) this.appended = new Set();
    return entries;
  }
}

/** The most clients whose servers are remembered. */
const MAX_ORIGINS = 100_000;

/** The server that each client came through, where its answers go. A client that was forgotten asks again. */
export class Origins {
  private readonly servers: Map<string, string> = new Map();

  remember(client: string, server: string): void {
    if (this.servers.size >= MAX_ORIGINS) this.servers.clear();
    this.servers.set(client, server);
  }

  get(client: string): string | undefined {
    return this.servers.get(client);
  }

  clear(): void {
    if (this.servers.size > 0) this.servers.clear();
  }
}

/** A leader's own write, and so many times that, is over before others confirm a batch: otherwise the next one would only be in the way of their answers. */
const WRITES = 4;
/** Milliseconds: where a batch is committed sooner, the next one waits for that. */
const LEAST_ROUND = 4;
/** How much the last measurement counts. */
const WEIGHT = 0.2;

/**
 * When a leader appends a batch before the last ones are committed: where the others are far away. On a near network it would have more batches, and smaller ones, and clients
 * would wait no less.
 */
export class Pace {
  private readonly most: number;
  /** What was appended and is not known to be committed. */
  private open: { readonly last: number; readonly at: number }[] = [];
  private appendedAt = 0;
  /** How long it takes until a batch is on the leader's disk, and until it is committed. */
  private write = 0;
  private round = 0;
  private isWriting = false;
  private isWaiting = false;
  private readonly world: Pick<World, 'now' | 'after'>;
  private readonly wake: () => void;

  /** @param most so many batches may be on their way @param wake is called when the next one may be appended, if only time was missing */
  constructor(most: number, world: Pick<World, 'now' | 'after'>, wake: () => void) {
    [this.most, this.world, this.wake] = [most, world, wake];
  }

  /** A batch was appended, which is the entry `last`. */
  appended(last: number): void {
    this.appendedAt = this.world.now();
    this.isWriting = true;
    this.open.push({ last, at: this.appendedAt });
  }

  /** The disk has it. */
  written(): void {
    if (this.isWriting) this.write += WEIGHT * (this.world.now() - this.appendedAt - this.write);
    this.isWriting = false;
  }

  /** The entries up to here are committed. */
  committed(commit: number): void {
    if ((this.open[0]?.last ?? Number.POSITIVE_INFINITY) > commit) return;
    const now = this.world.now();
    for (const { last, at } of this.open) if (last <= commit) this.round += WEIGHT * (now - at - this.round);
    this.open = this.open.filter(({ last }) => last > commit);
  }

  /** The server does not lead any more. */
  end(): void {
    if (this.open.length > 0) this.open = [];
  }

  /** May the next batch be appended? @param open so many entries are not committed */
  mayAppend(open: number): boolean {
    const [oldest] = this.open;
    if (open === 0) return true;
    if (open >= this.most || oldest === undefined) return false;
    const waited = this.world.now() - oldest.at;
    const round = Math.max(this.round, waited);
    const least = Math.max(LEAST_ROUND, WRITES * this.write);
    const wait = round < least ? least - waited : this.appendedAt + round / this.most - this.world.now();
    if (wait <= 0) return true;
    if (!this.isWaiting) this.world.after(wait, () => this.goOn());
    this.isWaiting = true;
    return false;
  }

  private goOn(): void {
    this.isWaiting = false;
    if (this.open.length > 0) this.wake();
  }
}

/**
 * The time that a leader writes into entries: that of its clock. Time in the log never goes back, so where an earlier leader's clock was ahead, it would
 * stand still until this one has caught up, and nothing would expire. Instead it goes on at half its pace.
 */
export class LogClock {
  private readonly world: Pick<World, 'now' | 'time'>;
  private shown = 0;
  private shownAt: number;

  constructor(world: Pick<World, 'now' | 'time'>) {
    this.world = world;
    this.shownAt = world.now();
  }

  /** @param known the latest time in the log */
  time(known: number): number {
    const now = this.world.now();
    this.shown = Math.max(this.world.time(), known, this.shown + (now - this.shownAt) / 2);
    this.shownAt = now;
    return Math.floor(this.shown);
  }
}
