/** Helpers for files and folders that the user names, with atomic writes and readable errors. */

import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { type TlaError, usageError } from '../checker/index.ts';
import { errorCode, messageOf } from './text/message.ts';

/**
 * Writes a file atomically, by writing a temporary file and renaming it.
 * @throws TlaError `usage`
 */
export function writeWhole(cwd: string, path: string, text: string | Uint8Array): void {
  const target = resolve(cwd, path);
  const draft = join(dirname(target), `.${basename(target)}.${process.pid}.tmp`);
  try {
    const file = openSync(draft, 'w');
    try {
      writeFileSync(file, text);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(draft, target);
  } catch (error) {
    rmSync(draft, { force: true });
    throw usageError(`The file ${path} cannot be written: ${reason(error)}`);
  }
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
 * Checks that an output file's path is usable, so that a long run does not fail at its end.
 * @throws TlaError `usage`
 */
export function checkOutput(cwd: string, path: string): void {
  const folder = dirname(path);
  if (!isFolder(cwd, folder))
    throw usageError(`The file ${path} cannot be written: there is no folder ${folder}`);
  if (isFolder(cwd, path)) throw usageError(`The file ${path} cannot be written: it is a folder`);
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
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing);
  const refusal = (why: string): TlaError =>
    usageError(`The folder ${path} cannot be ${existing === folder ? 'written' : 'made'}: ${why}`);
  if (!isFolder(cwd, existing)) throw refusal('a part of the path is not a folder');
  try {
    accessSync(existing, constants.W_OK | constants.X_OK);
  } catch (error) {
    throw refusal(reason(error));
  }
}

/** Like `checkOutput`, for a folder of behaviours. */
export function checkFolder(cwd: string, path: string): void {
  const found = statSync(resolve(cwd, path), { throwIfNoEntry: false });
  if (found === undefined) return checkOutput(cwd, join(dirname(path), 'behaviours'));
  if (!found.isDirectory())
    throw usageError(
      `The behaviours cannot be written to ${path}: it is a file; --runs writes a folder`,
    );
}

/** Returns the path from a folder to a file, or undefined if the file is outside the folder. */
export function pathIn(folder: string, file: string): string | undefined {
  const parts = relative(folder, file).split(sep);
  return parts[0] === '..' || isAbsolute(parts.join(sep)) ? undefined : parts.join('/');
}
