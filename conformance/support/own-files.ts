/**
 * Protects the user's files from output whose name Lockstep chooses, such as `index.html` in the
 * folder of `--report`. Such output may only replace earlier output of the same kind.
 *
 * Each writer has a signature, which is a pattern that matches the start of its files. A list of
 * the written files would be more exact, but earlier releases left none, and their output must stay
 * replaceable. So a signature must match the files of every release.
 *
 * Tests: test/conformance/cli/outputs.slow.test.ts has a row for every option that writes.
 */
import { closeSync, existsSync, lstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { constants, gunzipSync } from 'node:zlib';
import { type TlaError, usageError } from '../checker/index.ts';
import { attempt } from './collections.ts';
import { checkWritable } from './files.ts';
import { orUsageError } from './read.ts';

/** A signature sees this many bytes of a file. */
const START_BYTES = 2 ** 20;

/** Reads the start of a file, and decompresses it if it is in gzip format. */
function startOf(path: string, size: number): string {
  const buffer = Buffer.alloc(Math.min(size, START_BYTES));
  const file = openSync(path, 'r');
  try {
    const bytes = buffer.subarray(0, readSync(file, buffer));
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
    return String(isGzip ? gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }) : bytes);
  } finally {
    closeSync(file);
  }
}

/**
 * Whether a file is Lockstep's output. A link never is. An empty file counts, because a killed run
 * can leave one.
 */
export function isOwnFile(path: string, signature: RegExp): boolean {
  const found = attempt(() => lstatSync(path));
  if (found === undefined || !found.isFile()) return false;
  return found.size === 0 || attempt(() => signature.test(startOf(path, found.size))) === true;
}

export function inTheWay(path: string, remedy = 'write to another place'): TlaError {
  return usageError(
    `${path} would be replaced, but it is not earlier output of this command. Move it, or ${remedy}`,
  );
}

/**
 * Checks that a file which the user did not name can be written without loss. Its folder may be
 * missing.
 * @param remedy the alternative to moving the file
 * @throws TlaError `usage`
 */
export function checkReplaceable(
  cwd: string,
  path: string,
  signature: RegExp,
  remedy?: string,
): void {
  checkWritable(cwd, dirname(path));
  const target = resolve(cwd, path);
  if (attempt(() => lstatSync(target)) !== undefined && !isOwnFile(target, signature))
    throw inTheWay(path, remedy);
}

/** Lists a folder for output, which may be missing. @throws TlaError `usage` if it is unwritable */
export function outputNames(cwd: string, folder: string): readonly string[] {
  checkWritable(cwd, folder);
  const path = resolve(cwd, folder);
  return existsSync(path) ? orUsageError('The folder', folder, () => readdirSync(path)) : [];
}

/** Numbered files, whose exact names are only known after the run. */
export interface FileSeries {
  includes(name: string): boolean;
  readonly signature: RegExp;
}

/** Like `checkReplaceable`, for all files of a series. @throws TlaError `usage` */
export function checkSeries(cwd: string, folder: string, series: FileSeries): void {
  for (const name of outputNames(cwd, folder))
    if (series.includes(name)) checkReplaceable(cwd, join(folder, name), series.signature);
}
