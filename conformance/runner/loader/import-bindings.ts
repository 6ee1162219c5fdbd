import { resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { readText } from '../../support/index-node.ts';
import { parseJson } from '../../traces/index.ts';
import type { AnyBinding } from '../compare/binding.ts';
import { madeBindings } from '../compare/made-bindings.ts';
import { liveBinding } from '../stateful/binding/binding.ts';
import type { Command } from '../stateful/binding/options.ts';
import { traceBinding } from '../stateful/binding/trace-binding.ts';
import { importFile } from './import-file.ts';

type Kit = (options: Command) => AnyBinding;

/**
 * Returns the exports of a binding's file. A binding.json exports one binding.
 * @param kit makes the binding if the JSON names a kit
 */
export async function importBindings(
  cwd: string,
  path: string,
  kit?: Kit,
): Promise<Readonly<Record<string, unknown>>> {
  // This starts the record that `refuseUnexported` reads.
  madeBindings();
  if (!path.endsWith('.json')) return importFile(resolve(cwd, path));
  return { binding: { ...jsonBinding(cwd, path, kit), jsonFile: resolve(cwd, path) } };
}

function jsonBinding(cwd: string, path: string, kit: Kit | undefined): AnyBinding {
  const text = readText(cwd, path, 'binding');
  // This parser names the line of a syntax error.
  if (parseJson(text, path).kind !== 'object')
    throw usageError(`The binding ${path} must be a JSON object with "spec" and "command"`);
  const options = JSON.parse(text);
  const { spec, ...adapter } = options;
  if (spec === null) return traceBinding(adapter);
  if (!('kit' in options)) return liveBinding(options);
  if (kit === undefined)
    throw usageError(
      `${path} is a binding of the Raft kit, which only \`lockstep conform\` can run`,
    );
  return kit(options);
}
