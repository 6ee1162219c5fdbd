/** Reads the files of a question for TLC or Apalache, so that our own parser can inspect them. */
import { dirname, join } from 'node:path';
import type { ModuleReader, Source } from '../checker/index.ts';
import { isRegularFile, readTextFile } from '../support/index-node.ts';
import type { Question } from './engine.ts';

/** Reads a source file. Returns `undefined` if the path is not a file. */
export function sourceOf(path: string): Source | undefined {
  return isRegularFile(path) ? { path, text: readTextFile(path) } : undefined;
}

/** Looks for modules as both engines do: beside the specification, and then in the libraries. */
export function moduleReader({ spec, libraries }: Question): ModuleReader {
  return (name) =>
    [dirname(spec), ...libraries].map((folder) => sourceOf(join(folder, `${name}.tla`))).find((found) => found !== undefined);
}
