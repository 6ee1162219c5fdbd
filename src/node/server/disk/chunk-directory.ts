import type { ChunkStore, Done } from '../world/world.ts';
import { compress, expand } from './compression.ts';
import { type Files, hasCode } from './files.ts';
import { explained } from './place.ts';
import { asError, call, promised, Queue, type Task } from './tasks.ts';

export const CHUNK_PREFIX = 'chunk-';

function awaited<T>(start: () => Promise<T>): Task<T> {
  return call((done) => void start().then((result) => done(null, result), done));
}

/**
 * The chunks of all groups, as files in the data directory. Jobs of one kind run one after another,
 * so that they leave threads of the pool for the log's writes.
 */
export class ChunkDirectory implements ChunkStore {
  private readonly files: Files;
  private readonly changes: Queue = new Queue();
  private readonly reads: Queue = new Queue();
  private readonly codec: Queue = new Queue();
  private isClosed = false;

  constructor(files: Files) {
    this.files = files;
    for (const name of files.names())
      if (name.startsWith(CHUNK_PREFIX) && name.endsWith('.new'))
        files.fs.unlinkSync(files.path(name));
  }

  names(): readonly string[] {
    const { files } = this;
    try {
      return files
        .names()
        .filter((name) => name.startsWith(CHUNK_PREFIX) && !name.endsWith('.new'))
        .map((name) => name.slice(CHUNK_PREFIX.length));
    } catch (error) {
      throw explained(asError(error), files.directory);
    }
  }

  write(name: string, bytes: Uint8Array, done: Done<void>): void {
    const task = this.files.make(CHUNK_PREFIX + name, (output) => output.add(bytes));
    this.add(this.changes, task, done);
  }

  remove(name: string, done: Done<void>): void {
    this.add(this.changes, this.files.remove(CHUNK_PREFIX + name), (result) =>
      done(hasCode(result, 'ENOENT') ? undefined : result),
    );
  }

  read(name: string, done: Done<Uint8Array>): void {
    const { files } = this;
    const task = call<Buffer>((read) => files.fs.readFile(files.path(CHUNK_PREFIX + name), read));
    this.add(this.reads, task, done);
  }

  compress(text: Uint8Array, done: Done<Uint8Array>, prefersSpeed: boolean = false): void {
    const task = awaited(() => compress(text, prefersSpeed));
    this.add(this.codec, task, done);
  }

  expand(bytes: Uint8Array, done: Done<Uint8Array>): void {
    const task = awaited(() => expand(bytes));
    this.add(this.codec, task, done);
  }

  /** Finishes the current jobs, and drops the others. */
  async close(): Promise<void> {
    const queues = [this.changes, this.reads, this.codec];
    if (!this.isClosed) for (const queue of queues) queue.clear();
    this.isClosed = true;
    for (const queue of queues) await promised(queue.finish());
  }

  private add<T>(queue: Queue, task: Task<T>, done: Done<T>): void {
    if (!this.isClosed) queue.add(task, done);
  }
}
