import type { Change, Key } from '../../../replica/records.ts';
import type { Envelope } from './envelope.ts';

export type { Change, Key };

/**
 * All that a server has to do with the world outside, so that a simulation can be the world: time, chance, other servers, and the disk.
 * Every function calls back later or not at all, and never before it returns.
 */

/** Durable storage of one server. One write at a time. */
export interface Disk {
  /** All records, by group, part and index in ascending order. @throws Error where they cannot be read, or are not what was written */
  read(): readonly (readonly [key: Key, value: string])[];
  /**
   * Makes all of the changes, or none. `done` is called, perhaps at once, when they are on the disk and stay there, or with an error: then nobody
   * knows which, and the server has to stop.
   */
  write(changes: readonly Change[], done: (error?: Error) => void): void;
  close(): void;
}

/** Ends what was begun: a timer. */
export type Cancel = () => void;

/** The world, as one server sees it. */
export interface World {
  /** Milliseconds since some moment; never goes back. For timers. */
  now(): number;
  /** Milliseconds since 1970, as the server's clock shows them: may jump. For what is written into entries. */
  time(): number;
  /** From 0 up to, but without, 1. */
  random(): number;
  after(milliseconds: number, f: () => void): Cancel;
  /** Soon, but after what has already come in. */
  soon(f: () => void): void;
  /** To another server: they may come late, twice, in another order, or never; whole, or not at all. */
  send(to: string, envelopes: readonly Envelope[]): void;
  readonly disk: Disk;
  /** Every member announces its log formats, so releases that skip unknown commands must not run on this disk again. */
  upgraded?(): void;
  /** The leader has accepted a new member that listens at this address. Called before any message about that member is sent. */
  introduce?(name: string, address: string): void;
  /** The server cannot go on: its process must end. Nothing of it is called after that. */
  fail(error: Error): void;
}

/** The world of a server that is a process: its clocks, its chance and its timers. Disk and connections are given. */
export function realWorld(disk: Disk, send: (to: string, envelopes: readonly Envelope[]) => void, fail: (error: Error) => void): World {
  return {
    now: () => performance.now(),
    time: () => Date.now(),
    random: () => Math.random(),
    after: (milliseconds, f) => {
      const timer = setTimeout(f, milliseconds);
      return () => clearTimeout(timer);
    },
    soon: (f) => void setImmediate(f),
    send,
    disk,
    fail,
  };
}
