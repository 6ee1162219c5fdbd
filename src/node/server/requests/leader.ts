import type { World } from '../world/world.ts';

/** A leader's bookkeeping for clients: queued commands and batch pacing. */

/** An encoded command that is not appended yet. */
interface Pending {
  readonly client: string;
  /** Identifies the request, so that retries can be recognized. */
  readonly key: string;
  readonly text: string;
  readonly arrivedAt: number;
}

/** The commands that the leader has not appended yet. */
export class Commands {
  private entries: Pending[] = [];
  /** The keys of the queued entries. */
  private readonly waiting: Set<string> = new Set();
  /**
   * The keys of each batch that is in the log, but was not applied when the last one was appended.
   */
  private batches: readonly { readonly index: number; readonly keys: ReadonlySet<string> }[] = [];

  get isEmpty(): boolean {
    return this.entries.length === 0;
  }

  add(entry: Pending): void {
    this.waiting.add(entry.key);
    this.entries.push(entry);
  }

  /**
   * Whether the command is queued, or appended but not applied. Without this check, client retries
   * would fill a slow leader's log with duplicates.
   */
  has(key: string, applied: number, last: number): boolean {
    return (
      this.waiting.has(key) ||
      this.batches.some(({ index, keys }) => applied < index && index <= last && keys.has(key))
    );
  }

  appended(batch: readonly Pending[], index: number, applied: number): void {
    this.batches = [
      ...this.batches.filter((open) => open.index > applied),
      { index, keys: new Set(batch.map(({ key }) => key)) },
    ];
  }

  /** Takes the next batch, which ends once its commands reach this total length. */
  next(length: number): readonly Pending[] {
    let n = 0;
    let size = 0;
    while (n < this.entries.length && (n === 0 || size < length)) {
      size += this.entries[n]?.text.length ?? 0;
      n += 1;
    }
    const batch = this.entries.splice(0, n);
    for (const { key } of batch) this.waiting.delete(key);
    return batch;
  }

  /** Empties the queue, and returns the commands that were not appended. */
  clear(): readonly Pending[] {
    const { entries } = this;
    if (entries.length > 0) this.entries = [];
    if (this.waiting.size > 0) this.waiting.clear();
    if (this.batches.length > 0) this.batches = [];
    return entries;
  }
}

/**
 * Batches overlap only if a commit takes at least this many times as long as the leader's own
 * write. Otherwise the next write would delay the acknowledgements.
 */
const WRITES = 4;
/** Batches overlap only if a commit takes at least this many milliseconds. */
const LEAST_ROUND = 4;
/** The weight of the latest measurement in the moving averages. */
const WEIGHT = 0.2;

/**
 * Decides when a leader appends a batch before earlier ones are committed. This helps only if the
 * followers are far away. On a fast network it would produce more and smaller batches without
 * reducing latency.
 */
export class Pace {
  private readonly most: number;
  /** The batches that are appended but not yet known to be committed. */
  private open: { readonly last: number; readonly at: number }[] = [];
  private appendedAt = 0;
  /**
   * The average times until a batch is on the leader's disk (`write`) and until it is committed
   * (`round`).
   */
  private write = 0;
  private round = 0;
  private isWriting = false;
  private isWaiting = false;
  private readonly world: Pick<World, 'now' | 'after'>;
  private readonly wake: () => void;

  /**
   * @param most the maximum number of batches in flight
   * @param wake called when a delayed batch may be appended
   */
  constructor(most: number, world: Pick<World, 'now' | 'after'>, wake: () => void) {
    [this.most, this.world, this.wake] = [most, world, wake];
  }

  /** Records that a batch was appended at index `last`. */
  appended(last: number): void {
    this.appendedAt = this.world.now();
    this.isWriting = true;
    this.open.push({ last, at: this.appendedAt });
  }

  /** Records that the leader's write is durable. */
  written(): void {
    if (this.isWriting) this.write += WEIGHT * (this.world.now() - this.appendedAt - this.write);
    this.isWriting = false;
  }

  /** Records the new commit index. */
  committed(commit: number): void {
    if ((this.open[0]?.last ?? Number.POSITIVE_INFINITY) > commit) return;
    const now = this.world.now();
    for (const { last, at } of this.open)
      if (last <= commit) this.round += WEIGHT * (now - at - this.round);
    this.open = this.open.filter(({ last }) => last > commit);
  }

  /** Forgets the batches in flight, because the server is no longer the leader. */
  end(): void {
    if (this.open.length > 0) this.open = [];
  }

  /** Whether the next batch may be appended now. @param open the number of uncommitted entries */
  mayAppend(open: number): boolean {
    const [oldest] = this.open;
    if (open === 0) return true;
    if (open >= this.most || oldest === undefined) return false;
    const waited = this.world.now() - oldest.at;
    const round = Math.max(this.round, waited);
    const least = Math.max(LEAST_ROUND, WRITES * this.write);
    const wait =
      round < least ? least - waited : this.appendedAt + round / this.most - this.world.now();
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
