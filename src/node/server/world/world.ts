import type { Change, Key } from '../../../replica/records.ts';
import type { Envelope } from './envelope.ts';

export type { Change, Key };

/** Durable storage of one server. One write at a time. */
export interface Disk {
  /**
   * Returns all records, sorted by group, part and index.
   * @throws Error if they are unreadable or corrupted
   */
  read(): readonly (readonly [key: Key, value: string])[];
  /**
   * Writes the changes atomically, and calls `done` when they are durable, possibly before it
   * returns. After an error it is unknown whether they were written, so the server must stop.
   */
  write(changes: readonly Change[], done: (error?: Error) => void): void;
  close(): void;
}

/** Receives the result of background work, or its error. It is never called synchronously. */
export type Done<T> = (result: T | Error) => void;

/**
 * The immutable files that hold snapshots. Writes and removals take effect in the order of their
 * calls.
 */
export interface ChunkStore {
  /** Lists the chunks that are on the disk now. */
  names(): readonly string[];
  /** Calls `done` when the chunk is durable. A crash leaves the whole chunk or none of it. */
  write(name: string, bytes: Uint8Array, done: Done<void>): void;
  read(name: string, done: Done<Uint8Array>): void;
  remove(name: string, done: Done<void>): void;
  /**
   * Encodes UTF-8 text for a chunk, into new bytes. All servers of a cluster must use the same
   * encoding.
   * @param prefersSpeed whether a somewhat larger chunk is acceptable if it loads faster
   */
  compress(text: Uint8Array, done: Done<Uint8Array>, prefersSpeed?: boolean): void;
  expand(bytes: Uint8Array, done: Done<Uint8Array>): void;
}

/** Cancels a timer. */
export type Cancel = () => void;

/**
 * A server's only access to time, randomness, other servers and the disk, so that a simulation can
 * replace them all. Timer callbacks are never called synchronously.
 */
export interface World {
  /** A monotonic clock in milliseconds, for timers. */
  now(): number;
  /** The wall-clock time in milliseconds since 1970, for log entries. It may jump. */
  time(): number;
  /** Returns a number in [0, 1). */
  random(): number;
  after(milliseconds: number, f: () => void): Cancel;
  /** Calls `f` soon, but after the input that has already arrived. */
  soon(f: () => void): void;
  /**
   * Sends envelopes to another server. They may be delayed, duplicated, reordered or lost, but
   * never corrupted.
   */
  send(to: string, envelopes: readonly Envelope[]): void;
  readonly disk: Disk;
  readonly chunks: ChunkStore;
  /**
   * The leader has accepted a new member that listens at this address. Called before any message
   * about that member is sent.
   */
  introduce?(name: string, address: string): void;
  /**
   * Called before each turn of the first group's leader, so that a cluster without an id gets one.
   */
  leads?(term: number, voters: readonly string[]): void;
  /** Calls `done` once the trace log contains all lines so far, possibly before it returns. */
  afterTrace?(done: () => void): void;
  clusterId?(): string | undefined;
  /** Reports a fatal error. The server does nothing more, and its process must exit. */
  fail(error: Error): void;
}

/** The timers of Node.js. */
export const realTimers: Pick<World, 'after' | 'soon'> = {
  after: (milliseconds, f) => {
    const timer = setTimeout(f, milliseconds);
    return () => clearTimeout(timer);
  },
  soon: (f) => void setImmediate(f),
};

/** Combines the real clocks, timers and randomness with the given disk and connections. */
export function realWorld(
  { disk, chunks }: Pick<World, 'disk' | 'chunks'>,
  send: (to: string, envelopes: readonly Envelope[]) => void,
  fail: (error: Error) => void,
): World {
  return {
    now: () => performance.now(),
    time: () => Date.now(),
    random: () => Math.random(),
    ...realTimers,
    send,
    disk,
    chunks,
    fail,
  };
}
