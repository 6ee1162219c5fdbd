/** Finds the user's lines in the stack of an exception. */

import { isAbsolute, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { attempt, isAnyError, messageOf, uniqueBy } from './index.ts';
import { packageOf } from './package.ts';

/** A call on a stack. */
export interface Frame {
  /** The function's name as V8 prints it, or an empty string. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
  /** True for a caller that awaits the function above it. */
  readonly isAsync: boolean;
}

/** Matches `at PATH:1:2` and `at name (PATH:1:2)`. The path may contain spaces and parentheses. */
const FRAME =
  /^\s*at (async )?(?:(.*?) \()??((?:file:\/\/|\/|\\\\|[A-Za-z]:[\\/]).*):(\d+):\d+\)?$/;

/** Causes may form a cycle. */
const MAX_CAUSES = 4;

/** The frames that have a file, innermost first. The paths are absolute. */
export function framesIn(stack: string): readonly Frame[] {
  return stack.split('\n').flatMap((text) => {
    const [, awaits, name = '', path, line] = FRAME.exec(text) ?? [];
    const file = path?.startsWith('file:') ? attempt(() => fileURLToPath(path)) : path;
    if (file === undefined || name === 'eval') return [];
    return { name, file, line: Number(line), isAsync: awaits !== undefined };
  });
}

/**
 * The user's frames of an error, followed by the frames of its causes. A thrown value that is not
 * an `Error` has none. Paths below `cwd` are relative.
 */
export function userFrames(error: unknown, cwd: string = process.cwd()): readonly Frame[] {
  const frames: Frame[] = [];
  let current = error;
  for (let depth = 0; depth <= MAX_CAUSES && isAnyError(current); depth++) {
    // A message may quote another stack, or input that looks like one.
    const stack = String(current.stack).replace(current.message, '');
    frames.push(...withoutRunner(framesIn(stack)));
    current = current.cause;
  }

  return uniqueBy(frames, frameText).map((frame) => {
    const below = relative(cwd, frame.file);
    return below.startsWith('..') || isAbsolute(below) ? frame : { ...frame, file: below };
  });
}

function withoutRunner(frames: readonly Frame[]): readonly Frame[] {
  const first = frames.findIndex(isOfLockstep);
  const inner = first < 0 ? frames : frames.slice(0, first);
  // A caller that awaits Lockstep is the test that started the check.
  const outer = frames.slice(inner.length).filter((one) => !one.isAsync && !isOfLockstep(one));

  const own = [...inner, ...outer].filter((frame) => !isOfLibrary(frame));
  // V8 keeps only ten frames, so all of them may be in a library.
  return own.length > 0 ? own : inner;
}

function isOfLibrary({ file }: Frame): boolean {
  return /[\\/]node_modules[\\/]/.test(file);
}

function isOfLockstep({ file }: Frame): boolean {
  const { root } = packageOf();
  return ['dist', 'conformance'].some((folder) => file.startsWith(join(root, folder, sep)));
}

/** For example, `stepOf (dimmer.mjs:7)`. */
export function frameText({ name, file, line }: Frame): string {
  return name === '' ? `${file}:${line}` : `${name} (${file}:${line})`;
}

/** The `file:line` of the innermost frame in the user's own files. */
export function userLine(error: unknown, cwd?: string): string | undefined {
  const top = userFrames(error, cwd).find((frame) => !isOfLibrary(frame));
  return top && `${top.file}:${top.line}`;
}

/** An error's message with the user's line that threw it, for reports that show no stack. */
export function messageWithLine(error: unknown, cwd?: string): string {
  const line = userLine(error, cwd);
  return line === undefined ? messageOf(error) : `${messageOf(error)} (at ${line})`;
}
