/**
 * Reads the files that users name, whole or line by line. A file may be a pipe, which can be read
 * only once, so the first read keeps its content for later reads in this thread, and in the threads
 * that it starts afterwards.
 */

import {
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, parse, resolve } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { nearest, TlaError, usageError, withHint } from '../checker/index.ts';
import { reason } from './files.ts';
import { decodeText, hasInvalidBytes, LineDecoder, NOT_UTF8 } from './text/decode.ts';
import { errorCode } from './text/message.ts';

/**
 * Reads text that may have comments in any encoding, such as a specification. Its parser refuses
 * invalid bytes elsewhere.
 */
export function readTextFile(path: string): string {
  return decodeText(readBytes(path));
}

/**
 * Reads text in which every character counts, such as JSON or a password.
 * @param comment matches the lines that may contain anything
 * @throws Error at invalid bytes
 */
export function readDataFile(path: string, comment?: RegExp): string {
  const text = readTextFile(path);
  if (!hasInvalidBytes(text)) return text;
  const at = text
    .split('\n')
    .findIndex((line) => hasInvalidBytes(line) && comment?.test(line) !== true);
  if (at >= 0) throw new Error(`line ${at + 1} ${NOT_UTF8}`);
  return text;
}

/**
 * `readTextFile` for a path that the user typed.
 * @param what such as "The module"
 * @throws TlaError `usage`
 */
export function readText(cwd: string, path: string, what: string): string {
  const file = resolve(cwd, path);
  try {
    return orUsageError(what, path, () => readTextFile(file));
  } catch (error) {
    throw error instanceof TlaError ? withHint(error, () => similarFile(file)) : error;
  }
}

function similarFile(file: string): string | undefined {
  if (existsSync(file)) return undefined;
  const { dir, name, ext } = parse(file);
  try {
    const stems = readdirSync(dir)
      .map((one) => parse(one))
      .filter((one) => one.ext === ext)
      .map((one) => one.name);
    const near = nearest(name, stems);
    return near === undefined ? undefined : `Did you mean ${near}${ext}?`;
  } catch {
    // The folder cannot be read either.
    return undefined;
  }
}

/** `readDataFile` for a path that the user typed. @throws TlaError `usage` */
export function readData(cwd: string, path: string, what: string, comment?: RegExp): string {
  return orUsageError(what, path, () => readDataFile(resolve(cwd, path), comment));
}

export function orUsageError<T>(what: string, path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw usageError(`${what} ${path} cannot be read: ${reason(error)}`);
  }
}

export function readBytes(path: string): Uint8Array {
  return isPipe(path) ? Buffer.concat([...readPieces(path)]) : readFileSync(path);
}

/**
 * The maximum line length in characters. Even the line in which a restarted server logs its whole
 * log is shorter.
 */
const LONGEST_LINE = 2 ** 27;

/**
 * Reads a file that may be larger than memory. The lines are those of `split`: the last one is
 * empty unless the file ends within a line.
 */
export function* readLines(path: string): Generator<string, void, void> {
  const decoder = new LineDecoder();
  let count = 0;
  for (const piece of readPieces(path)) {
    const lines = decoder.push(piece);
    count += lines.length;
    yield* lines;
    if (decoder.pending > LONGEST_LINE)
      throw new Error(`line ${count + 1} has more than ${LONGEST_LINE} characters`);
  }
  yield* decoder.end();
}

export function* readPieces(path: string): Generator<Uint8Array, void, void> {
  const kept = keepPipe(path);
  if (kept === undefined) yield* piecesOfFile(path);
  else yield* typeof kept === 'number' ? piecesOf(kept, 0) : kept;
}

const STANDARD = /^\/dev\/(?:stdin|fd\/(\d+))$/;

/**
 * Whether the file can be read only once. Paths of descriptors always count, because on some
 * systems their readers share one position.
 */
export function isPipe(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !found.isDirectory() && (!found.isFile() || STANDARD.test(path));
}

/** The content of a pipe: in memory, or the descriptor of a temporary file. */
type Kept = readonly Uint8Array[] | number;

/**
 * A pipe's content stays in memory up to this many bytes, so that a password never reaches the
 * disk. Larger content goes to a temporary file.
 */
const IN_MEMORY = 2 ** 20;

/**
 * Reads a pipe to its end, unless that was done. Call it before starting threads that read the
 * file.
 * @returns undefined for an ordinary file
 */
export function keepPipe(path: string): Kept | undefined {
  if (!isPipe(path)) return undefined;
  const key = `lockstep pipe ${path}`;
  const known = getEnvironmentData(key);
  if (typeof known === 'number' || Array.isArray(known)) return known;
  const kept = drain(path);
  setEnvironmentData(key, kept);
  return kept;
}

function drain(path: string): Kept {
  const pieces: Uint8Array[] = [];
  let size = 0;
  let copy: number | undefined;
  const descriptor = STANDARD.exec(path);
  // Linux cannot open a socket by its name, and Node gives a child process sockets for its standard
  // streams.
  for (const piece of descriptor === null
    ? piecesOfFile(path)
    : piecesOf(Number(descriptor[1] ?? 0), null)) {
    pieces.push(new Uint8Array(piece));
    size += piece.length;
    if (size <= IN_MEMORY) continue;
    copy ??= openNamelessFile();
    for (const waiting of pieces.splice(0)) writeFileSync(copy, waiting);
  }
  return copy ?? pieces;
}

/** Opens a temporary file and unlinks it, so that the system frees it however the process ends. */
function openNamelessFile(): number {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
  try {
    return openSync(join(folder, 'pipe'), 'w+');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function* piecesOfFile(path: string): Generator<Uint8Array, void, void> {
  const file = openSync(path, 'r');
  try {
    yield* piecesOf(file, null);
  } finally {
    closeSync(file);
  }
}

const PIECE = 2 ** 18;

/** @param from the offset, or `null` for the current position */
function* piecesOf(file: number, from: number | null): Generator<Uint8Array, void, void> {
  for (let at = from; ; ) {
    const piece = Buffer.allocUnsafe(PIECE);
    const length = readWaiting(file, piece, at);
    if (length === 0) return;
    if (at !== null) at += length;
    yield piece.subarray(0, length);
  }
}

/** Retries on EAGAIN, because an inherited descriptor may be non-blocking. */
function readWaiting(file: number, into: Uint8Array, at: number | null): number {
  for (;;) {
    try {
      return readSync(file, into, 0, into.length, at);
    } catch (error) {
      if (errorCode(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    }
  }
}
