/** Locates the errors of a binding in the user's source file. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readTextFile } from '../../support/index-node.ts';
import type { AnyBinding } from '../compare/binding.ts';
import { BindingError, type Locate } from '../compare/misfit.ts';
import { packageRoot, typedPath } from './folder.ts';

/** Adds source locations to a `BindingError`, if its file can be found. Other errors are returned unchanged. */
export function withPlaces(error: unknown, binding: AnyBinding, cwd: string): unknown {
  if (!(error instanceof BindingError)) return error;
  const place = placeOf(binding.madeAt);
  if (place === undefined) return error;
  const text = readTextFile(place.file);
  const start = text.split('\n', place.line - 1).join('\n').length;
  const locate: Locate = ({ at }) => `${typedPath(cwd, place.file)}:${text.slice(0, found(text, start, at)).split('\n').length}`;
  return error.located(locate);
}

/** Matches the source files of this package that create bindings. Built files are recognised by their folder instead. */
const BINDING_FACTORIES = /conformance[\\/](runner[\\/](compare|adapters)[\\/]binding|workflows[\\/]vitest[\\/]\w+)\.[jt]s$/;

/** The first stack frame outside this package. */
function placeOf(stack: string | undefined): { readonly file: string; readonly line: number } | undefined {
  for (const frame of stack?.split('\n') ?? []) {
    const [, path, line] = /(?:at |\()((?:file:\/\/)?(?:\/|[A-Za-z]:[\\/])[^()]*):(\d+):\d+\)?$/.exec(frame.trim()) ?? [];
    if (path === undefined) continue;
    const file = path.startsWith('file:') ? fileURLToPath(path) : path;
    if (BINDING_FACTORIES.test(file) || file.startsWith(join(packageRoot(), 'dist'))) continue;
    return existsSync(file) ? { file, line: Number(line) } : undefined;
  }
  return undefined;
}

/** Finds the offset of a path of names, such as `actions`, `Add`. It stops at the first missing name, because a table may be defined elsewhere. */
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
