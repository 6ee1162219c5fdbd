/** Files and folders that the user names: files are written whole, and errors of the system are put into words. */
import { closeSync, fsyncSync, mkdirSync, openSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { TlaError } from '../checker/common/errors.ts';

/** Writes a file so that it appears whole or not at all: under another name first, then renamed. @throws TlaError `usage` */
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
    throw new TlaError('usage', `The file ${path} cannot be written: ${reason(error)}`);
  }
}

/** A pipe counts as a file. */
export function isFile(cwd: string, path: string): boolean {
  return statSync(resolve(cwd, path), { throwIfNoEntry: false })?.isDirectory() === false;
}

export function isFolder(cwd: string, path: string): boolean {
  return statSync(resolve(cwd, path), { throwIfNoEntry: false })?.isDirectory() ?? false;
}

/** Why the system refused, in words. */
export function reason(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  switch (code) {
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
      return error instanceof Error ? error.message : String(error);
  }
}

/** Refuses an output file that could not be written, before the work whose result it is to hold. @throws TlaError `usage` */
export function checkOutput(cwd: string, path: string): void {
  const folder = dirname(path);
  if (!isFolder(cwd, folder)) throw new TlaError('usage', `The file ${path} cannot be written: there is no folder ${folder}`);
  if (isFolder(cwd, path)) throw new TlaError('usage', `The file ${path} cannot be written: it is a folder`);
}

/** Makes a folder, where there is none yet. @throws TlaError `usage` */
export function makeFolder(cwd: string, path: string): void {
  try {
    mkdirSync(resolve(cwd, path), { recursive: true });
  } catch (error) {
    throw new TlaError('usage', `The folder ${path} cannot be made: ${reason(error)}`);
  }
}

/** Refuses a folder for behaviours that could not be written to, before the work whose result it is to hold. */
export function checkFolder(cwd: string, path: string): void {
  const found = statSync(resolve(cwd, path), { throwIfNoEntry: false });
  if (found === undefined) return checkOutput(cwd, join(dirname(path), 'behaviours'));
  if (!found.isDirectory())
    throw new TlaError('usage', `The behaviours cannot be written to ${path}: it is a file; --simulate writes a folder`);
}
