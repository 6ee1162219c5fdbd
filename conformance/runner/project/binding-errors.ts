/** Locates the errors of a binding in the user's source file. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { TlaError } from '../../checker/index.ts';
import { framesIn, messageWithLine, readTextFile, userLine } from '../../support/index-node.ts';
import { type AnyBinding, titleOf } from '../compare/binding.ts';
import { BindingError, type Locate } from '../compare/binding-problem.ts';
import { packageRoot, typedPath } from './folder.ts';

/**
 * Adds source locations to a `BindingError`, and to an exception that the user's code threw outside
 * a step, as in `code` or `actions`. Other errors are returned unchanged.
 */
export function withPlaces(error: unknown, binding: AnyBinding, cwd: string): unknown {
  if (!(error instanceof TlaError) && userLine(error, cwd) !== undefined)
    return new TlaError(
      'config',
      `The binding of ${titleOf(binding)} raised an error: ${messageWithLine(error, cwd)}`,
    );
  if (!(error instanceof BindingError)) return error;

  const [call] = callersOf(binding);
  if (call === undefined) return error;
  const locate: Locate = ({ at, cause }) =>
    userLine(cause, cwd) ?? `${typedPath(cwd, call.file)}:${lineOf(call, at)}`;
  return error.located(locate);
}

interface Line {
  readonly file: string;
  readonly line: number;
}

/** The line that accepts a gap, or else the line that creates the binding. */
export function acceptingLineOf(
  binding: AnyBinding,
  { of, name }: { readonly of: string; readonly name: string },
  cwd: string,
): Line {
  const { jsonFile } = binding;
  const [call] = jsonFile === undefined ? callersOf(binding) : [{ file: jsonFile, line: 1 }];
  if (call === undefined) return { file: titleOf(binding), line: 1 };

  // A constant above the binding may hold its acceptances.
  const lines = readTextFile(call.file).split('\n');
  const line = [call.line, 1]
    .map((first) => lineOf({ ...call, line: first }, [of, name]))
    .find((candidate) => lines[candidate - 1]?.includes(name));
  return { file: typedPath(cwd, call.file), line: line ?? call.line };
}

function lineOf({ file, line }: Line, at: readonly string[]): number {
  const text = readTextFile(file);
  const start = text.split('\n', line - 1).join('\n').length;
  return text.slice(0, found(text, start, at)).split('\n').length;
}

/**
 * Matches the source files of this package that create bindings. Built files are recognised by
 * their folder instead.
 */
const BINDING_FACTORIES =
  /conformance[\\/]((runner[\\/](compare|stateful|pure)|clusters[\\/]raft-kit)[\\/](trace-)?binding|workflows[\\/]vitest[\\/]\w+)\.[jt]s$/;
/** The frame in which Node or Vitest runs a module. The frames below it only import that module. */
const MODULE_START = /^\s*at (?:async )?(?:ModuleJob\.run|\w+\._?runInlinedModule) /m;

/** The calls outside this package that led to a binding's creation, innermost first. */
export function callersOf({ madeAt = '' }: AnyBinding): readonly Line[] {
  const built = join(packageRoot(), 'dist');
  const [ofModule = ''] = madeAt.split(MODULE_START);
  return framesIn(ofModule)
    .filter(
      ({ file }) => !BINDING_FACTORIES.test(file) && !file.startsWith(built) && existsSync(file),
    )
    .map(({ file, line }) => ({ file, line }));
}

/**
 * Finds the offset of a path of names, such as `actions`, `Add`. It stops at the first missing
 * name, because a table may be defined elsewhere.
 */
function found(text: string, start: number, names: readonly string[]): number {
  let from = start + 1;
  for (const name of names) {
    const pattern = new RegExp(
      `(?<![\\w$.])${name.replace(/[^\w]/g, '\\$&')}['"\`]?\\s*[:(,}\\]=]`,
      'g',
    );
    pattern.lastIndex = from;
    const match = pattern.exec(text);
    if (match === null) break;
    from = match.index;
  }
  return from;
}
