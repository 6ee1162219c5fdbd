/** Finds the lines of a user's file that an error of its binding is about. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readTextFile } from '../engines/read.ts';
import type { AnyBinding } from '../lockstep/binding.ts';
import { BindingError, type Locate } from '../lockstep/misfit.ts';
import { packageRoot, typedPath } from './folder.ts';

interface Place {
  readonly file: string;
  readonly line: number;
}

/** An error of a binding, with the places in its file where they can be found; any other error as it is. */
export function withPlaces(error: unknown, binding: AnyBinding, cwd: string): unknown {
  if (!(error instanceof BindingError)) return error;
  const place = placeOf(binding.madeAt);
  return place === undefined ? error : error.located(locatorFor(place, cwd));
}

/** What makes bindings, in the sources; all that is built stands in one folder. */
const MAKING = /conformance[\\/](lockstep[\\/]binding|vitest[\\/]\w+)\.[jt]s$/;

/** The first place of a stack that is not in this package. */
function placeOf(stack: string | undefined): Place | undefined {
  for (const frame of stack?.split('\n') ?? []) {
    const [, path, line] = /(?:at |\()((?:file:\/\/)?(?:\/|[A-Za-z]:[\\/])[^()]*):(\d+):\d+\)?$/.exec(frame.trim()) ?? [];
    if (path === undefined) continue;
    const file = path.startsWith('file:') ? fileURLToPath(path) : path;
    if (MAKING.test(file) || file.startsWith(join(packageRoot(), 'dist'))) continue;
    return existsSync(file) ? { file, line: Number(line) } : undefined;
  }
  return undefined;
}

function locatorFor({ file, line }: Place, cwd: string): Locate {
  const text = readTextFile(file);
  const start = text.split('\n', line - 1).join('\n').length;
  return ({ at }) => `${typedPath(cwd, file)}:${text.slice(0, found(text, start, at)).split('\n').length}`;
}

/** Follows the names, one after the other, as far as they stand in the text: a table may be made elsewhere. */
function found(text: string, start: number, names: readonly string[]): number {
  let from = start + 1;
  for (const name of names) {
    const pattern = new RegExp(`(?<![\\w$.])${name.replace(/[^\w]/g, '\\$&')}['"\`]?\\s*[:(,}=]`, 'g');
    pattern.lastIndex = from;
    const match = pattern.exec(text);
    if (match === null) break;
    from = match.index;
  }
  return from;
}
