/**
 * Imports a user's JavaScript or TypeScript, on every supported version of Node and in any thread.
 */
import { dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Namespace } from './module-exports.ts';

export async function importFile(path: string): Promise<Namespace> {
  const file = resolve(path);
  const { Loader } = await import('./loader.ts');
  return new Loader(dirname(file)).import(file, pathToFileURL(file).href);
}
