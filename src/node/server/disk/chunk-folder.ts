import { readdirSync, rmSync } from 'node:fs';
import { readFile, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { ChunkStore, Done } from '../world/world.ts';
import { compress, expand } from './compression.ts';
import { makeFile } from './files.ts';

const PREFIX = 'chunk-';

function unlessMissing(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error;
}

/** Runs jobs one after another, so that they leave threads of the pool for the log's writes. */
class Queue {
  private last: Promise<void> = Promise.resolve();
  private isClosed = false;

  add<T>(job: () => Promise<T>, done: Done<T>): void {
    this.last = this.last.then(async () => {
      if (!this.isClosed) done(await job().catch((error: Error) => error));
    });
  }

  /** Finishes the current job, and drops the others. */
  close(): Promise<void> {
    this.isClosed = true;
    return this.last;
  }
}

/** The chunks of all groups, as files in the data folder. */
export class ChunkFolder implements ChunkStore {
  private readonly folder: string;
  private readonly found: readonly string[];
  private readonly changes: Queue = new Queue();
  private readonly reads: Queue = new Queue();
  private readonly codec: Queue = new Queue();

  constructor(folder: string) {
    this.folder = folder;
    const files = readdirSync(folder).filter((file) => file.startsWith(PREFIX));
    for (const file of files) if (file.endsWith('.new')) rmSync(join(folder, file));
    this.found = files
      .filter((file) => !file.endsWith('.new'))
      .map((file) => file.slice(PREFIX.length));
  }

  names(): readonly string[] {
    return this.found;
  }

  write(name: string, bytes: Uint8Array, done: Done<void>): void {
    this.changes.add(async () => {
      await makeFile(this.folder, PREFIX + name, [bytes]);
    }, done);
  }

  remove(name: string, done: Done<void>): void {
    // `rm` would first examine the file, which takes more rounds of the event loop.
    this.changes.add(() => unlink(join(this.folder, PREFIX + name)).catch(unlessMissing), done);
  }

  read(name: string, done: Done<Uint8Array>): void {
    this.reads.add(() => readFile(join(this.folder, PREFIX + name)), done);
  }

  compress(text: Uint8Array, done: Done<Uint8Array>, prefersSpeed: boolean = false): void {
    this.codec.add(() => compress(text, prefersSpeed), done);
  }

  expand(bytes: Uint8Array, done: Done<Uint8Array>): void {
    this.codec.add(() => expand(bytes), done);
  }

  async close(): Promise<void> {
    await Promise.all([this.changes, this.reads, this.codec].map((queue) => queue.close()));
  }
}
