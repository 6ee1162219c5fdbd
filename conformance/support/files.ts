/** Helpers for files and folders that the user names, with atomic writes and readable errors. */

import {
  accessSync,
  closeSync,
  constants,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { usageError } from '../checker/index.ts';
import { attempt } from './collections.ts';
import { errorCode, messageOf } from './text/message.ts';

/**
 * Writes a file atomically, by writing a temporary file and renaming it.
 * @throws TlaError `usage`
 */
export function writeWhole(cwd: string, path: string, text: string | Uint8Array): void {
  const target = resolve(cwd, path);
  const draft = join(dirname(target), `.${basename(target)}.${process.pid}.tmp`);
  try {
    // A rename would put a regular file in the place of a device or a pipe.
    if (isSpecialFile(cwd, path)) {
      writeFileSync(target, text);
      return;
    }
    const file = openSync(draft, 'w');
    try {
      writeFileSync(file, text);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(draft, target);
  } catch (error) {
    attempt(() => rmSync(draft));
    throw usageError(`The file ${path} cannot be written: ${reason(error)}`);
  }
}

/** Whether a path is a device, such as /dev/null, or a pipe. */
export function isSpecialFile(cwd: string, path: string): boolean {
  const found = attempt(() => statSync(resolve(cwd, path)));
  return found !== undefined && !found.isFile() && !found.isDirectory();
}

/** A pipe counts as a file. */
export function isFile(cwd: string, path: string): boolean {
  return statSync(resolve(cwd, path), { throwIfNoEntry: false })?.isDirectory() === false;
}

export function isRegularFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}

export function isFolder(cwd: string, path: string): boolean {
  return statSync(resolve(cwd, path), { throwIfNoEntry: false })?.isDirectory() ?? false;
}

/** Describes a file system error in words. */
export function reason(error: unknown): string {
  switch (errorCode(error)) {
    case 'ENOENT':
      return 'there is no such file or folder';
    case 'ENOTDIR':
      return 'a part of the path is not a folder';
    case 'EISDIR':
      return 'it is a folder';
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return 'permission denied';
    case 'ENOSPC':
      return 'the disk is full';
    default:
      return messageOf(error);
  }
}

/**
 * Turns a failure that no early check can rule out into a usage error: a full or read-only disk, or
 * a temporary folder that cannot be made. Returns any other error unchanged.
 */
export function blameDisk(error: unknown): unknown {
  if (!(error instanceof Error && 'syscall' in error)) return error;
  const isFolderCall = error.syscall === 'mkdir' || error.syscall === 'mkdtemp';
  if (!isFolderCall && !/^(ENOSPC|EDQUOT|EROFS)$/.test(errorCode(error) ?? '')) return error;
  const place = 'path' in error ? String(error.path) : 'A file';
  return usageError(`${place} cannot be written: ${reason(error)}`);
}

/** Checks that a path can name a file in an existing folder. @throws TlaError `usage` */
export function checkFilePath(cwd: string, path: string): void {
  const folder = dirname(path);
  const why = reasonOf(() => {
    if (!isFolder(cwd, folder)) return `there is no folder ${folder}`;
    return isFolder(cwd, path) ? 'it is a folder' : undefined;
  });
  if (why !== undefined) throw usageError(`The file ${path} cannot be written: ${why}`);
}

/**
 * Checks that `writeWhole` can write a file, so that a long run does not fail at its end.
 * @throws TlaError `usage`
 */
export function checkOutput(cwd: string, path: string): void {
  checkFilePath(cwd, path);
  if (isSpecialFile(cwd, path)) return;
  const why = whyUnwritable(dirname(resolve(cwd, path)));
  if (why !== undefined) throw usageError(`The file ${path} cannot be written: ${why}`);
}

/** Like `checkOutput`, for `writeWithFolders`. @throws TlaError `usage` */
export function checkOutputWithFolders(cwd: string, path: string): void {
  if (attempt(() => isFolder(cwd, dirname(path)))) checkOutput(cwd, path);
  else checkWritable(cwd, dirname(path));
}

/** Like `writeWhole`, but creates the missing folders first. @throws TlaError `usage` */
export function writeWithFolders(cwd: string, path: string, text: string): void {
  makeFolder(cwd, dirname(path));
  writeWhole(cwd, path, text);
}

/** Returns the reason that a probe returns or throws. */
function reasonOf(probe: () => string | undefined): string | undefined {
  try {
    return probe();
  } catch (error) {
    return reason(error);
  }
}

function whyUnwritable(folder: string): string | undefined {
  return reasonOf(() => {
    if (!isFolder(folder, '.')) return 'a part of the path is not a folder';
    accessSync(folder, constants.W_OK | constants.X_OK);
    return undefined;
  });
}

/** Creates a folder if it is missing. @throws TlaError `usage` */
export function makeFolder(cwd: string, path: string): void {
  try {
    mkdirSync(resolve(cwd, path), { recursive: true });
  } catch (error) {
    throw usageError(`The folder ${path} cannot be made: ${reason(error)}`);
  }
}

/**
 * Checks that files can be written in a folder, without creating the folder.
 * @throws TlaError `usage`
 */
export function checkWritable(cwd: string, path: string): void {
  const folder = resolve(cwd, path);
  let existing = folder;
  // A broken link counts as existing, because no folder can be made in its place.
  while (attempt(() => lstatSync(existing)) === undefined && existing !== dirname(existing))
    existing = dirname(existing);
  const why = whyUnwritable(existing);
  if (why === undefined) return;
  const found = attempt(() => statSync(folder));
  const failure = found?.isDirectory() ? 'written' : 'made';
  throw usageError(
    `The folder ${path} cannot be ${failure}: ${found?.isFile() ? 'it is a file' : why}`,
  );
}

/** Like `checkOutput`, for a folder of behaviours. */
export function checkFolder(cwd: string, path: string): void {
  if (attempt(() => isFile(cwd, path)))
    throw usageError(
      `The behaviours cannot be written to ${path}: it is a file; --runs writes a folder`,
    );
  checkWritable(cwd, path);
}

/** Returns the path from a folder to a file, or undefined if the file is outside the folder. */
export function pathIn(folder: string, file: string): string | undefined {
  const parts = relative(folder, file).split(sep);
  return parts[0] === '..' || isAbsolute(parts.join(sep)) ? undefined : parts.join('/');
}
