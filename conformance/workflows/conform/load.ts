/** Loads the bindings that a command names: Lockstep's own, or the exports of a user's file. */

import { existsSync } from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { orUndefined, TlaError, usageError, withHint } from '../../checker/index.ts';
import { raftBinding } from '../../clusters/index.ts';
import { requireParts, titleOf } from '../../runner/index.ts';
import {
  bindingsBelow,
  bindingsIn,
  builtInProject,
  hasName,
  importBindings,
  isBindingFile,
  isInLockstep,
  modelsOf,
  type Project,
  projectOf,
  refuseUnexported,
  wideModelsOf,
} from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import { isFolder, messageWithLine } from '../../support/index-node.ts';

/**
 * Lockstep's own protocols load on demand, because they are a quarter of the command's code and a
 * user's binding needs none of it.
 */
async function ownBindings(): Promise<Project['bindings']> {
  return (await import('./own-bindings.ts')).bindings;
}

/** Whether a name such as `raft/small` is a model of one of Lockstep's own protocols. */
export async function isOwnModel(name: string | undefined): Promise<boolean> {
  if (name === undefined || !name.includes('/')) return false;
  const project = builtInProject(await ownBindings());
  return [...modelsOf(project), ...wideModelsOf(project)].some((model) => hasName(model, name));
}

/** Whether a name is `all`, one of Lockstep's protocols, or a part of one. */
export async function isProtocol(name: string): Promise<boolean> {
  if (name.includes('.')) return false;
  return (
    name === 'all' || (await ownBindings()).some((b) => [b.protocol, titleOf(b)].includes(name))
  );
}

export async function protocolList(): Promise<string> {
  return [...new Set((await ownBindings()).map((b) => b.protocol)), 'all'].join(', ');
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
export async function projectFor(argument: string, cwd: string): Promise<Project> {
  if (await isBindingPath(argument)) return fileProject(argument, cwd);
  const bindings = await ownBindings();
  const part = bindings.filter((b) => b.part !== undefined && titleOf(b) === argument);
  if (part.length > 0) return builtInProject(part);
  const chosen = bindings.filter((b) => argument === 'all' || b.protocol === argument);
  if (chosen.length > 0) return builtInProject(chosen);
  if (existsSync(resolve(cwd, argument)) || existsSync(resolve(cwd, `${argument}.tla`)))
    throw withHint(
      usageError(`${argument} is not a binding, which is a .ts, .js or .json file`),
      () => bindingsHint(cwd),
    );
  throw usageError(
    `There is no protocol ${argument}; there are: ${await protocolList()}, or a file that exports bindings`,
  );
}

async function fileProject(path: string, cwd: string): Promise<Project> {
  const file = resolve(cwd, path);
  if (!existsSync(file))
    throw withHint(
      usageError(`The binding ${path} cannot be read: there is no such file or folder`),
      () => bindingsHint(cwd),
    );
  const exported = await importBindings(cwd, path, raftBinding).catch((error: unknown) => {
    if (file.endsWith('.json')) throw error;
    const reason = error instanceof TlaError ? error.message : messageWithLine(error, cwd);
    throw withHint(
      usageError(`The binding ${path} cannot be loaded: ${reason.replaceAll(`${cwd}${sep}`, '')}`),
      () => (isFolder(cwd, path) ? bindingsHint(cwd) : importHint(messageOf(error))),
    );
  });
  const found = bindingsIn(exported);
  for (const binding of found) binding.open(requireParts);
  if (found.length === 0)
    throw withHint(usageError(`${path} exports no binding; ${whatToExport(exported)}`), () =>
      bindingsHint(cwd, file),
    );
  refuseUnexported(cwd, file);
  return projectOf(found, dirname(file));
}

/** Lists the project's bindings, other than the file that has just failed. */
function bindingsHint(cwd: string, failed?: string): string | undefined {
  const found = isInLockstep(cwd) ? undefined : orUndefined(() => bindingsBelow(cwd).bindings);
  const files =
    found?.map(({ file }) => file).filter((file) => resolve(cwd, file) !== failed) ?? [];
  return files.length === 0 ? undefined : `Name one of the project's bindings: ${files.join(', ')}`;
}

const ENTRY_POINTS = {
  liveBinding: 'live',
  pureBinding: 'conformance',
  anyBinding: 'conformance',
  raftBinding: 'raft-kit',
};

function importHint(message: string): string | undefined {
  if (/Cannot find \w+ 'lockstep-consensus/.test(message))
    return 'Install lockstep-consensus in this project, because the binding imports it.';
  if (!/is not a function|is not defined|export named/.test(message)) return undefined;
  const [name, entry] = Object.entries(ENTRY_POINTS).find(([one]) => message.includes(one)) ?? [];
  return name && `Import ${name} from 'lockstep-consensus/${entry}'.`;
}

function whatToExport(exported: Readonly<Record<string, unknown>>): string {
  const bare = Object.entries(exported).find(
    ([, x]) => typeof x === 'object' && x !== null && 'refinement' in x,
  );
  if (bare !== undefined)
    return `${bare[0]} must be wrapped in anyBinding(...) from lockstep-consensus/conformance`;
  return 'export the result of pureBinding(...) or anyBinding(...) from lockstep-consensus/conformance, or of liveBinding(...) from lockstep-consensus/live';
}
