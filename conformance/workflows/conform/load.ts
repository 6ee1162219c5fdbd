/** Loads the bindings that a command names: Lockstep's own, or the exports of a user's file. */

import { existsSync } from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { TlaError, usageError } from '../../checker/index.ts';
import { raftBinding } from '../../clusters/index.ts';
import { requireParts, titleOf } from '../../runner/index.ts';
import {
  bindingsIn,
  type Catalogue,
  hasName,
  importBindings,
  modelsOf,
  packageRoot,
  wideModelsOf,
} from '../../runner/index-node.ts';
import { messageWithLine } from '../../support/index-node.ts';

/**
 * Lockstep's own protocols load on demand, because they are a quarter of the command's code and a
 * user's binding needs none of it.
 */
async function ownBindings(): Promise<Catalogue['bindings']> {
  return (await import('./own-bindings.ts')).bindings;
}

/** Whether a name such as `raft/small` is a model of one of Lockstep's own protocols. */
export async function isOwnModel(name: string | undefined): Promise<boolean> {
  if (name === undefined || !name.includes('/')) return false;
  const catalogue = { bindings: await ownBindings(), root: '' };
  return [...modelsOf(catalogue), ...wideModelsOf(catalogue)].some((model) => hasName(model, name));
}

/** Whether an argument has the extension of a file of bindings. */
export function isBindingFile(argument: string): boolean {
  return /\.([cm]?[jt]s|json)$/.test(argument);
}

/**
 * Like `isBindingFile`, but also accepts a path without an extension, unless it names a part of a
 * protocol, such as `storage/log-file`.
 */
export async function isBindingPath(argument: string): Promise<boolean> {
  return (
    isBindingFile(argument) ||
    (/[/\\]/.test(argument) && !(await ownBindings()).some((b) => titleOf(b) === argument))
  );
}

/**
 * The bindings that an argument names: `all`, a protocol of this package or a part of one, or a
 * file that exports bindings.
 */
export async function catalogueFor(argument: string, cwd: string): Promise<Catalogue> {
  if (await isBindingPath(argument)) return fileCatalogue(argument, cwd);
  const bindings = await ownBindings();
  const part = bindings.filter((b) => b.part !== undefined && titleOf(b) === argument);
  if (part.length > 0) return { bindings: part, root: packageRoot() };
  const chosen = bindings.filter((b) => argument === 'all' || b.protocol === argument);
  if (chosen.length > 0) return { bindings: chosen, root: packageRoot() };
  throw usageError(
    `There is no protocol ${argument}; there are: ${[...new Set(bindings.map((b) => b.protocol))].join(', ')}, all, or a file that exports bindings`,
  );
}

async function fileCatalogue(path: string, cwd: string): Promise<Catalogue> {
  const file = resolve(cwd, path);
  if (!existsSync(file))
    throw usageError(`The binding ${path} cannot be read: there is no such file or folder`);
  const exported = await importBindings(cwd, path, raftBinding).catch((error: unknown) => {
    if (file.endsWith('.json')) throw error;
    const reason = error instanceof TlaError ? error.message : messageWithLine(error, cwd);
    throw usageError(
      `The binding ${path} cannot be loaded: ${reason.replaceAll(`${cwd}${sep}`, '')}`,
    );
  });
  const found = bindingsIn(exported);
  for (const binding of found) binding.open(requireParts);
  if (found.length === 0) throw usageError(`${path} exports no binding; ${whatToExport(exported)}`);
  return { bindings: found, root: dirname(file) };
}

function whatToExport(exported: Readonly<Record<string, unknown>>): string {
  const bare = Object.entries(exported).find(
    ([, x]) => typeof x === 'object' && x !== null && 'refinement' in x,
  );
  if (bare !== undefined)
    return `${bare[0]} must be wrapped in anyBinding(...) from lockstep-consensus/conformance`;
  return 'export the result of anyBinding(...) from lockstep-consensus/conformance, or of liveBinding(...) from lockstep-consensus/live';
}
