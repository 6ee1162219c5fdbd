import { messageOf } from '../world/errors.ts';
import type { World } from '../world/world.ts';
import type { Chunks, Guard } from './chunks.ts';
import type { Chunk } from './manifest.ts';

/** The most chunks that wait for the disk. */
const MAX_WRITING = 4;
/** One step takes at least this many characters, and at most `MAX_STEP` more than its last line. */
const LEAST_STEP = 2 ** 16;
const MAX_STEP = 2 ** 21;
/**
 * Unless it is in a hurry, the writer rests this many times as long as it works. It also causes
 * work in other threads, such as compression.
 */
const REST = 3;

export interface WriterParts {
  readonly chunks: Chunks;
  readonly world: Pick<World, 'now' | 'after' | 'soon'>;
  readonly guard: Guard;
  /** Schedules a turn. */
  readonly wake: () => void;
  /** A chunk is full at this many characters. */
  readonly chunkLength: number;
}

/** A chunk that is written, and the number of its lines. */
export interface Written {
  readonly chunk: Chunk;
  readonly lines: number;
}

/**
 * The lines of one chunk. They wait in a buffer, because as strings they would fill the heap with
 * old garbage, and cause a full collection every second or two.
 */
class ChunkText {
  lines = 0;
  /** In characters. `size` is in bytes. */
  length = 0;
  private size = 0;
  private buffer: Buffer = Buffer.alloc(0);

  add(line: string): void {
    const needed = this.size + 1 + Buffer.byteLength(line);
    if (needed > this.buffer.length)
      this.buffer = Buffer.concat([this.bytes()], Math.max(needed, 2 * this.buffer.length));
    if (this.lines > 0) this.append('\n');
    this.append(line);
    this.lines += 1;
  }

  bytes(): Uint8Array {
    return this.buffer.subarray(0, this.size);
  }

  clear(): void {
    [this.lines, this.length, this.size] = [0, 0, 0];
  }

  private append(text: string): void {
    this.size += this.buffer.write(text, this.size);
    this.length += text.length;
  }
}

/**
 * Writes lines into chunks in the background, a few lines per step, so that the server stays
 * responsive and few lines are in memory.
 */
export class ChunkWriter {
  /** Set if the source has thrown. The writer then never finishes. */
  failure: Error | undefined;
  private readonly p: WriterParts;
  private readonly source: Iterator<string | undefined>;
  private readonly prefersSpeed: () => boolean;
  /** In the order of the lines. A chunk that is still being written is `undefined`. */
  private readonly all: (Written | undefined)[] = [];
  private text: ChunkText = new ChunkText();
  /** The texts of chunks that are written, for reuse. */
  private readonly spare: ChunkText[] = [];
  private writing = 0;
  /** How many characters to write without pausing. */
  private debt = 0;
  private state: 'scheduled' | 'waiting' | 'read' | 'cancelled' = 'scheduled';

  /**
   * Takes the first lines at once, because an application may rely on the state not changing before
   * that.
   * @param source gives `undefined` after a step's worth of work without a line
   * @param prefersSpeed is asked for each chunk. See `ChunkStore.compress`.
   */
  constructor(
    p: WriterParts,
    source: Iterator<string | undefined>,
    prefersSpeed: () => boolean = () => false,
  ) {
    [this.p, this.source, this.prefersSpeed] = [p, source, prefersSpeed];
    this.step();
  }

  get isDone(): boolean {
    return this.state === 'read' && this.writing === 0;
  }

  /** The chunks that are durable so far. */
  written(): readonly Written[] {
    return this.all.filter((one) => one !== undefined);
  }

  /** Asks for this many more characters to be written without pausing. */
  hurry(length: number): void {
    this.debt += length;
  }

  cancel(): void {
    this.state = 'cancelled';
  }

  private step(): void {
    const goal = Math.min(MAX_STEP, Math.max(this.debt, Math.min(LEAST_STEP, this.p.chunkLength)));
    const began = this.p.world.now();
    let taken = 0;
    while (taken < goal && this.state === 'scheduled') taken += this.take();
    this.debt = Math.max(0, this.debt - taken);
    if (this.state === 'scheduled') this.schedule(this.p.world.now() - began);
    else if (this.isDone) this.p.wake();
  }

  /** Takes the next line, and returns its length. */
  private take(): number {
    let next: IteratorResult<string | undefined>;
    try {
      next = this.source.next();
    } catch (error) {
      this.failure = error instanceof Error ? error : new Error(messageOf(error));
      this.cancel();
      this.p.wake();
      return 0;
    }
    if (next.done === true) {
      this.state = 'read';
      if (this.text.lines > 0) this.write();
      return 0;
    }
    if (next.value === undefined) return LEAST_STEP;
    this.text.add(next.value);
    if (this.text.length + 1 >= this.p.chunkLength) this.write();
    if (this.writing >= MAX_WRITING) this.state = 'waiting';
    return next.value.length + 1;
  }

  /** @param worked the milliseconds that the last step took */
  private schedule(worked: number = 0): void {
    const { world, guard } = this.p;
    const step = (): void => guard(() => this.step());
    this.state = 'scheduled';
    if (this.debt > 0) world.soon(step);
    else world.after(Math.max(1, Math.round(REST * worked)), step);
  }

  private write(): void {
    const { text } = this;
    const place = this.all.push(undefined) - 1;
    this.text = this.spare.pop() ?? new ChunkText();
    this.writing += 1;
    const written = (chunk: Chunk): void => {
      this.all[place] = { chunk, lines: text.lines };
      text.clear();
      if (this.state !== 'read') this.spare.push(text);
      this.writing -= 1;
      if (this.state === 'waiting') this.schedule();
      else if (this.isDone) this.p.wake();
    };
    this.p.chunks.write(text.bytes(), text.length, written, this.prefersSpeed());
  }
}
