import { resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { readText } from '../../support/index-node.ts';
import { parseJson } from '../../traces/index.ts';
import { liveBinding } from '../adapters/binding.ts';
import { importFile } from './import-file.ts';

/** Returns the exports of a binding's file. A binding.json exports one live binding. */
export async function importBindings(cwd: string, path: string): Promise<Readonly<Record<string, unknown>>> {
  if (!path.endsWith('.json')) return importFile(resolve(cwd, path));
  const text = readText(cwd, path, 'binding');
  // This parser names the line of a syntax error.
  if (parseJson(text, path).kind !== 'object') throw usageError(`The binding ${path} must be a JSON object with "spec" and "command"`);
  return { binding: liveBinding(JSON.parse(text)) };
}
