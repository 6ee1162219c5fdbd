import { assert } from '../../../core/index.ts';
import {
  type Applied,
  type Base,
  type Chunk,
  type Commands,
  endOf,
  type Files,
  type Manifest,
  total,
} from './manifest.ts';
import { ChunkWriter, type WriterParts } from './writer.ts';

/**
 * A snapshot is due after this many values, however short they are, because updating a log copies
 * lists whose size grows with it.
 */
const MAX_VALUES = 5000;
/**
 * The base is rebuilt when the files are longer than a new base would be, by this share. That
 * bounds the data directory's size.
 */
const MAX_WASTE = 0.25;
/**
 * Commands load more slowly than a base. So it is also rebuilt when the commands after it reach
 * this share of its length, or when there is one for every `COMMAND_COST` characters of it. A base
 * far above `LARGE` characters may double first, because rewriting it takes long.
 */
const MAX_COMMANDS = { busy: 0.25, quiet: 0.06 } as const;
const COMMAND_COST = 1000;
const LARGE = 200_000_000;
/**
 * A server counts as quiet if it has written no commands into chunks for this many milliseconds. It
 * can then afford more rebuilds, and uncompressed chunks.
 */
const QUIET = 5000;
/**
 * A rebuild writes this many characters for each one that is applied, so that it ends before many
 * more commands pile up.
 */
const PACE = 8;
/**
 * The commands of about this many snapshots are kept even if the base includes them, for servers
 * that are slightly behind.
 */
const HISTORY = 3;
/**
 * While another server fetches chunks or receives entries slowly, this many snapshots are skipped,
 * so that the log that it needs stays.
 */
const SKIPPED = 4;
/**
 * A new base waits for a flush unless the pending values are shorter than this share of a chunk,
 * because every offer of the snapshot carries them.
 */
const MAX_TAIL = 1 / 16;
/**
 * After a failed attempt to save the state, the next one waits at least this many milliseconds, and
 * this many times as long as the attempt took.
 */
const RETRY = { least: 1000, factor: 50 } as const;

/** The state machine as it is now. */
export interface Live {
  /** The number of commands applied. */
  count(): number;
  size(): number;
  /** Serializes this version of the state lazily. */
  lines(): Iterable<string | undefined>;
  /** Serializes the state before the first command. */
  initialLines(): Iterable<string | undefined>;
  /** Is called when saving the state at a position has failed, and once it works again. */
  report(failure: Failure | undefined): void;
}

/** Why the state at position `count` cannot be saved. */
export interface Failure {
  readonly error: Error;
  readonly count: number;
}

/** Lets the writer catch an exception of `lines` itself, too. */
function* lazily<T>(lines: () => Iterable<T>): Generator<T> {
  yield* lines();
}

/**
 * Prepares snapshots in the background. Most of them only add chunks with the latest commands. Now
 * and then the base is rebuilt from the live state. If the application cannot save that state, the
 * old base stays, and so do all commands after it.
 */
export class Builder {
  private readonly p: WriterParts;
  private readonly live: Live;
  private readonly threshold: number;
  /** There is no base before the first snapshot, nor while a small one is being replaced. */
  private base: Base | undefined;
  private commands: readonly Commands[] = [];
  /** The lengths of the base, of the chunks after it, and of `pending`. */
  private lengths = { base: 0, commands: 0, pending: 0 };
  /** The values that are in no durable chunk yet. */
  private pending: Applied[] = [];
  private flush: ChunkWriter | undefined;
  private flushedAt = 0;
  private rebuild: (Omit<Base, 'chunks'> & { readonly writer: ChunkWriter }) | undefined;
  /** How often the files have changed since the last snapshot. */
  private changes = 0;
  /** The length of the values that were applied since the last snapshot. */
  private logged = 0;
  /** Whether a snapshot of the present files was postponed. */
  private isPostponed = false;
  private failure: (Failure & { readonly retryAt: number }) | undefined;
  private hasTriedInitial = false;

  /** @param threshold a snapshot is due when the values applied since the last one are this long */
  constructor(p: WriterParts, live: Live, threshold: number) {
    [this.p, this.live, this.threshold] = [p, live, threshold];
  }

  /** The durable chunks that the next snapshot will use. */
  files(): Files | undefined {
    return this.base && { base: this.base, commands: this.commands };
  }

  /** The position of a new base that is written, but not in use yet. */
  get nextBase(): number | undefined {
    return this.rebuild?.writer.isDone === true ? this.rebuild.count : undefined;
  }

  /** All chunks that must not be deleted. */
  used(): readonly Chunk[] {
    const written = [this.flush, this.rebuild?.writer].flatMap((writer) => writer?.written() ?? []);
    return [...(this.base?.chunks ?? []), ...this.commands, ...written.map(({ chunk }) => chunk)];
  }

  add(applied: Applied): void {
    this.pending.push(applied);
    this.logged += applied.value.length;
    this.lengths.pending += applied.value.length;
    for (const writer of [this.flush, this.rebuild?.writer])
      writer?.hurry(PACE * applied.value.length);
  }

  /**
   * Continues from a snapshot that was just loaded. A rebuild goes on if the state was kept, and
   * the snapshot's commands cover all that follows it.
   */
  adopt({ base, commands, tail }: Manifest, isStateKept: boolean): void {
    if (this.rebuild !== undefined && (!isStateKept || this.rebuild.count <= base.count))
      this.cancelRebuild();
    this.reset(base, commands, tail);
    // The server is not quiet, because it has to catch up with the log.
    this.flushedAt = this.p.world.now();
  }

  /** Drops all files, and builds a base from the live state. */
  startOver(): void {
    this.cancelRebuild();
    this.reset(undefined, [], []);
    this.startRebuild();
  }

  /** Starts over unless all chunks in use are still on the disk. Returns whether they are. */
  checkChunks(): boolean {
    const isWhole = this.used().every(({ name }) => this.p.chunks.has(name));
    if (!isWhole) this.startOver();
    return isWhole;
  }

  /** Records that a state cannot be saved. @param took the milliseconds of the attempt */
  fail(failure: Failure, took: number = 0): void {
    const retryAt = this.p.world.now() + Math.max(RETRY.least, RETRY.factor * took);
    this.failure = { ...failure, retryAt };
    this.live.report(failure);
  }

  /**
   * Starts and finishes background work. Returns true if the base has changed.
   * @param isLent whether another server is fetching chunks. It would have to start again if the
   *   base changed.
   * @param wanted a base before this position is rebuilt in any case
   */
  work(isLent: boolean, wanted: number = 0): boolean {
    const { lengths, threshold } = this;
    this.dropFailedRebuild();
    const isHeld =
      isLent &&
      this.base !== undefined &&
      lengths.commands < 2 * Math.max(lengths.base, SKIPPED * threshold);
    const flushed = this.flush?.isDone === true ? this.flush : undefined;
    if (flushed !== undefined) this.finishFlush(flushed, isHeld);
    const isWritten = !isHeld && this.rebuild?.writer.isDone === true;
    const awaitsFlush = isWritten && flushed === undefined && this.hasLongTail();
    const isRebuilt = isWritten && !awaitsFlush;
    if (isRebuilt) this.finishRebuild();
    if (this.rebuild === undefined && !isHeld && this.isRebuildDue(wanted)) {
      // Writing the commands is not worth it if the whole state is shorter. A new base is kept,
      // because no snapshot has used it yet.
      const isShort = !isRebuilt && this.lengths.base <= this.lengths.pending;
      this.startRebuild(isShort && this.failure === undefined);
    }
    if (this.failure !== undefined && this.rebuild === undefined) this.startInitialBase();
    if (awaitsFlush || this.isDue()) this.startFlush();
    return isRebuilt;
  }

  /** Whether the files have changed enough for a snapshot. */
  isReady(isLent: boolean): boolean {
    return this.base !== undefined && this.changes > (isLent ? SKIPPED : 0);
  }

  /**
   * Returns whether a snapshot that is ready must wait. Afterwards it also waits for a flush of the
   * values that have arrived meanwhile.
   * @param isLogNeeded whether a member is still receiving entries
   */
  postpones(isLogNeeded: boolean): boolean {
    if (isLogNeeded && this.logged < (SKIPPED + 1) * this.threshold) this.isPostponed = true;
    else if (this.isPostponed && this.hasLongTail()) this.startFlush();
    else this.isPostponed = false;
    return this.isPostponed;
  }

  /** The snapshot of the live state, which has applied the log up to `index`. */
  manifest(index: number): Manifest | undefined {
    const files = this.files();
    const manifest = files && { index, ...files, tail: [...this.pending] };
    // The snapshot replaces the log, so a gap must not wait for the next start to be noticed.
    assert(
      manifest === undefined || endOf(manifest) === this.live.count(),
      'a new snapshot lacks commands',
    );
    return manifest;
  }

  /** The protocol has taken the snapshot. */
  taken(): void {
    this.changes = 0;
    this.logged = 0;
  }

  private hasLongTail(): boolean {
    return this.lengths.pending >= MAX_TAIL * this.p.chunkLength;
  }

  private startFlush(): void {
    this.flush ??= new ChunkWriter(this.p, this.pending.map(({ value }) => value).values());
  }

  private isDue(): boolean {
    return this.lengths.pending >= this.threshold || this.pending.length >= MAX_VALUES;
  }

  private isQuiet(): boolean {
    return this.p.world.now() - this.flushedAt >= QUIET;
  }

  private needsBase(): boolean {
    const { base, lengths, threshold } = this;
    if (base === undefined) return this.isDue();
    const count = this.live.count() - base.count;
    const after = lengths.commands + lengths.pending;
    if (count === 0) return false;
    const needed = base.size === 0 ? lengths.base : (lengths.base * this.live.size()) / base.size;
    if (lengths.base + after - needed >= Math.max(threshold, MAX_WASTE * needed)) return true;
    const share = this.isQuiet() ? MAX_COMMANDS.quiet : MAX_COMMANDS.busy;
    const isSlow =
      after >= Math.max(share * lengths.base, lengths.base - LARGE) ||
      COMMAND_COST * count >= lengths.base;
    return isSlow && (after >= threshold || this.isDue());
  }

  private isRebuildDue(wanted: number): boolean {
    const { failure } = this;
    if (failure === undefined) return (this.base?.count ?? 0) < wanted || this.needsBase();
    if (failure.count < wanted) return true;
    return failure.count !== this.live.count() && this.p.world.now() >= failure.retryAt;
  }

  /** @param dropsFiles whether to drop the present files, unless the rebuild fails at once */
  private startRebuild(dropsFiles: boolean = false): void {
    const { live, p } = this;
    const began = p.world.now();
    const lines = lazily(() => live.lines());
    this.rebuild = {
      count: live.count(),
      size: live.size(),
      writer: new ChunkWriter(p, lines, () => this.isQuiet()),
    };
    this.dropFailedRebuild(p.world.now() - began);
    if (dropsFiles && this.rebuild !== undefined) this.reset(undefined, [], []);
  }

  /**
   * Without any base, the log would fill the memory for as long as saving fails. The initial state
   * can serve as the base, if no command is missing.
   */
  private startInitialBase(): void {
    const first = this.commands[0] ?? this.pending[0];
    if (this.base !== undefined || this.hasTriedInitial || first?.from !== 0) return;
    this.hasTriedInitial = true;
    const lines = lazily(() => this.live.initialLines());
    this.rebuild = { count: 0, size: 0, writer: new ChunkWriter(this.p, lines) };
  }

  private dropFailedRebuild(took?: number): void {
    const { rebuild } = this;
    if (rebuild?.writer.failure === undefined) return;
    this.rebuild = undefined;
    const count = Math.max(rebuild.count, this.failure?.count ?? 0);
    this.fail({ error: rebuild.writer.failure, count }, took);
  }

  private cancelRebuild(): void {
    this.rebuild?.writer.cancel();
    this.rebuild = undefined;
  }

  private finishRebuild(): void {
    if (this.rebuild === undefined) return;
    const { writer, ...base } = this.rebuild;
    this.rebuild = undefined;
    if (this.failure !== undefined && base.count > this.failure.count) {
      this.failure = undefined;
      this.live.report(undefined);
    }
    this.change(
      { ...base, chunks: writer.written().map(({ chunk }) => chunk) },
      this.commands,
      false,
    );
  }

  private finishFlush(flush: ChunkWriter, isHeld: boolean): void {
    const added = flush.written().map(({ chunk, lines }): Commands => {
      const values = this.pending.splice(0, lines);
      for (const { value } of values) this.lengths.pending -= value.length;
      return { ...chunk, from: values[0]?.from ?? 0, to: values.at(-1)?.to ?? 0 };
    });
    this.flush = undefined;
    this.flushedAt = this.p.world.now();
    this.change(this.base, [...this.commands, ...added], isHeld);
  }

  private reset(
    base: Base | undefined,
    commands: readonly Commands[],
    tail: readonly Applied[],
  ): void {
    this.flush?.cancel();
    this.flush = undefined;
    this.pending = [...tail];
    this.lengths.pending = tail.reduce((sum, { value }) => sum + value.length, 0);
    this.change(base, commands, true);
    this.changes = 0;
  }

  /** @param keepsHistory whether to keep all commands that the base includes */
  private change(
    base: Base | undefined,
    commands: readonly Commands[],
    keepsHistory: boolean,
  ): void {
    let first = commands.findIndex(({ to }) => to > (base?.count ?? -1));
    if (first < 0) first = commands.length;
    this.lengths.base = total(base?.chunks ?? [], 'length');
    this.lengths.commands = total(commands.slice(first), 'length');
    const history = keepsHistory
      ? Number.POSITIVE_INFINITY
      : Math.min(HISTORY * this.threshold, this.lengths.base);
    for (let kept = this.lengths.commands; first > 0 && kept < history; first--)
      kept += commands[first - 1]?.length ?? 0;
    [this.base, this.commands] = [base, commands.slice(first)];
    this.changes += 1;
    this.isPostponed = false;
  }
}
