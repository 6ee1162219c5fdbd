import * as fs from 'node:fs';
import { realTimers, type World } from '../world/world.ts';
import type { Callback } from './tasks.ts';

/** Two names or descriptors with the same `FileId` refer to the same file. */
export interface FileId {
  readonly dev: bigint;
  readonly ino: bigint;
}

export interface Status extends FileId {
  /** The time of the last change. For a directory, that includes every change of its names. */
  readonly ctimeNs: bigint;
}

/** The functions of `node:fs` that the log and the chunks use. */
export interface FileSystem {
  readdirSync(directory: string): string[];
  existsSync(path: string): boolean;
  openSync(path: string, flags: 'r' | number): number;
  closeSync(fd: number): void;
  statSync(path: string, options: { bigint: true }): Status;
  fstatSync(fd: number, options: { bigint: true }): FileId & { readonly size: bigint };
  readSync(fd: number, into: Buffer, from: number, length: number, at: number): number;
  writeSync(fd: number, bytes: Buffer, from: number, length: number, at: number): number;
  fsyncSync(fd: number): void;
  unlinkSync(path: string): void;

  open(path: string, flags: 'r' | 'w', mode: number, done: Callback<number>): void;
  stat(path: string, options: { bigint: true }, done: Callback<Status>): void;
  read(fd: number, into: Buffer, from: 0, length: number, at: number, done: Callback<number>): void;
  readFile(path: string, done: Callback<Buffer>): void;
  write(
    fd: number,
    bytes: Buffer,
    from: 0,
    length: number,
    at: number,
    done: Callback<number>,
  ): void;
  /** Appends the bytes. */
  writeFile(fd: number, bytes: Uint8Array, done: Callback): void;
  fsync(fd: number, done: Callback): void;
  fdatasync(fd: number, done: Callback): void;
  rename(from: string, to: string, done: Callback): void;
  unlink(path: string, done: Callback): void;
}

/**
 * The only access of the log and the chunks to files and time, so that a simulation can replace
 * both.
 */
export interface System extends Pick<World, 'now' | 'after'> {
  readonly fs: FileSystem;
  /**
   * Whether a write with O_DSYNC is durable. On macOS it reaches only the drive's cache, so Node's
   * `fsync` must follow.
   */
  readonly syncsWrites: boolean;
}

export const realSystem: System = {
  fs,
  syncsWrites: process.platform !== 'darwin',
  now: () => performance.now(),
  after: realTimers.after,
};
