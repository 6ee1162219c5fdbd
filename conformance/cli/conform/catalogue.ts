/** What there is to check: the bindings of this package, or those of a file of the user's. */

import { existsSync } from 'node:fs';
import { register } from 'node:module';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { bindings } from '../../bindings/index.ts';
import { readTextFile } from '../../engines/read.ts';
import { moduleAddress } from '../../engines/threads.ts';
import type { LeftOut } from '../../engines/trace-files.ts';
import { type AnyBinding, type BoundModel, titleOf } from '../../lockstep/binding.ts';
import { requireParts } from '../../lockstep/fit.ts';
import { usageError } from '../host.ts';
import { isLockstepRoot } from './project.ts';

/** Bindings, and the folder that their files are named from. */
export interface Catalogue {
  readonly bindings: readonly AnyBinding[];
  readonly root: string;
}

/** One model of one binding. */
export interface Selected {
  /** `paxos/default`; `raft/step/default` where the binding is one of several. */
  readonly name: string;
  readonly binding: AnyBinding;
  readonly model: BoundModel;
}

/** Whether a name such as `raft/small` is a model of one of Lockstep's own protocols. */
export function isOwnModel(name: string | undefined): boolean {
  return modelsOf({ bindings, root: '' }).some((model) => model.name === name);
}

/** The bindings that an argument names: `all`, a protocol of this package or a part of one, or a file that exports bindings. */
export async function catalogueFor(argument: string, cwd: string): Promise<Catalogue> {
  const part = bindings.filter((b) => b.part !== undefined && titleOf(b) === argument);
  if (part.length > 0) return { bindings: part, root: packageRoot() };
  if (/[/\\]|\.[cm]?[jt]s$/.test(argument)) return fileCatalogue(argument, cwd);
  const own: Catalogue = { bindings, root: packageRoot() };
  if (argument === 'all') return own;
  const chosen = bindings.filter((b) => b.protocol === argument);
  if (chosen.length > 0) return { ...own, bindings: chosen };
  throw usageError(
    `There is no protocol ${argument}; there are: ${[...new Set(bindings.map((b) => b.protocol))].join(', ')}, all, or a file that exports bindings`,
  );
}

/** Whether this thread can import TypeScript. */
let loadsTypes = Boolean(Reflect.get(process.features, 'typescript'));

async function fileCatalogue(path: string, cwd: string): Promise<Catalogue> {
  const file = resolve(cwd, path);
  if (!existsSync(file)) throw usageError(`The binding ${path} cannot be read: there is no such file or folder`);
  if (!loadsTypes && /\.m?ts$/.test(file)) {
    const hook = moduleAddress(new URL('./typescript-hook.ts', import.meta.url));
    // When Lockstep runs from its sources, a loader for TypeScript is already in place.
    if (!hook.endsWith('.ts')) register(hook);
    loadsTypes = true;
  }
  let exported: Readonly<Record<string, unknown>>;
  try {
    exported = await import(pathToFileURL(file).href);
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const old = /Unknown file extension "\.[cm]?ts"/.test(message)
      ? '. Before Node 22.18, TypeScript needs its compiler: npm install --save-dev typescript@6'
      : '';
    throw usageError(`The binding ${path} cannot be loaded: ${message}${old}`);
  }
  const found = Object.values(exported).flat().filter(isBinding);
  for (const binding of found) binding.open(requireParts);
  if (found.length === 0) throw usageError(`${path} exports no binding; ${whatToExport(exported)}`);
  return { bindings: [...new Set(found)], root: dirname(file) };
}

/** Also one that lacks a part: which, is told. */
function isBinding(x: unknown): x is AnyBinding {
  if (typeof x !== 'object' || x === null) return false;
  return 'protocol' in x && 'spec' in x && 'models' in x && 'open' in x && typeof x.open === 'function';
}

function whatToExport(exported: Readonly<Record<string, unknown>>): string {
  const bare = Object.entries(exported).find(([, x]) => typeof x === 'object' && x !== null && 'refinement' in x);
  if (bare !== undefined) return `${bare[0]} becomes one if you pass it to anyBinding(...) from lockstep-consensus/conformance`;
  return 'export what anyBinding(...) from lockstep-consensus/conformance returns';
}

/** The models to check: those that are named, alone or with their binding, or for each binding the default ones. */
export function selectModels(catalogue: Catalogue, name: string | undefined, walking: boolean): readonly Selected[] {
  const all = modelsOf(catalogue);
  const selected = catalogue.bindings.flatMap((binding) => {
    const own = all.filter((s) => s.binding === binding);
    if (name !== undefined) return own.filter((s) => s.model.name === name || s.name === name);
    const large = walking ? own.filter((s) => s.model.size === 'walks') : [];
    return large.length > 0 ? large : own.filter((s) => s.model.size === 'default');
  });
  if (selected.length > 0) return selected;
  const known = all.map((s) => s.name);
  throw usageError(`There is no ${name === undefined ? 'default model' : `model ${name}`}; there are: ${known.join(', ')}`);
}

export function modelsOf(catalogue: Catalogue): readonly Selected[] {
  return catalogue.bindings.flatMap((binding) =>
    binding.models.map((model) => ({ name: `${titleOf(binding)}/${model.name}`, binding, model })),
  );
}

/** What to say after --model to have this model alone, where the catalogue has more than one of its name. */
export function unambiguous(catalogue: Catalogue, { model, name }: Selected): string {
  return modelsOf(catalogue).filter((s) => s.model.name === model.name).length > 1 ? name : model.name;
}

/** How many states a model is expected to have: by the manifest beside the specification, or else by the model's size. */
export function expectedStates(catalogue: Catalogue, { binding, model }: Selected): number {
  const guess = { small: 1e4, default: 1e5, large: 1e6, walks: 1e6 }[model.size] ?? 1e5;
  const path = join(catalogue.root, dirname(binding.spec), 'manifest.json');
  if (!existsSync(path)) return guess;
  try {
    const found: { readonly models?: readonly { readonly config?: unknown; readonly distinct?: unknown }[] } = JSON.parse(
      readTextFile(path),
    );
    const distinct = found.models?.find((m) => m.config === model.config)?.distinct;
    return typeof distinct === 'number' ? distinct : guess;
  } catch {
    // Only the order of the work and its speed depend on it.
    return guess;
  }
}

/** The specification of a binding and a model's configuration, as paths from the current folder. */
export function pathsOf(catalogue: Catalogue, selected: Selected, cwd: string): { readonly spec: string; readonly config: string } {
  const { binding, model } = selected;
  const spec = shownPath(catalogue, binding.spec, cwd);
  return { spec, config: join(dirname(spec), model.config) };
}

/** A file that a binding names, as the user would type it: from the current folder, or in full where it is not below. */
export function shownPath(catalogue: Catalogue, file: string, cwd: string): string {
  const path = join(catalogue.root, file);
  const below = relative(cwd, path);
  return below.startsWith('..') ? path : below;
}

/** Reads a file that a binding names; undefined where there is none. */
export function sourceReader(catalogue: Catalogue): (file: string) => string | undefined {
  return (file) => {
    const path = join(catalogue.root, file);
    return existsSync(path) ? readTextFile(path) : undefined;
  };
}

/** The folder of this package, above the sources and above the build. */
export function packageRoot(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!isLockstepRoot(folder)) {
    const above = dirname(folder);
    if (above === folder) throw new Error('internal: the folder of the package was not found');
    folder = above;
  }
  return folder;
}

/** What is to be done with a model. */
export type Task =
  | { readonly mode: 'exhaustive'; readonly maxStates: number | undefined }
  | { readonly mode: 'simulate'; readonly walks: number; readonly depth: number; readonly seed: number }
  /** The traces of these files, which are read where they are replayed. */
  | Replaying;

export interface Replaying {
  readonly mode: 'replay';
  readonly files: readonly string[];
  /** The entries of folders that are not replayed. */
  readonly leftOut: readonly LeftOut[];
  /** `--config`. */
  readonly config: string | undefined;
  /** The model checker that wrote the traces for this run. */
  readonly generated?:
    | { readonly engine: string; readonly version: string; readonly seed: number | undefined; readonly depth: number }
    | undefined;
}

/** What is to be done with the states of a model, however they are chosen. */
export type Search = Exclude<Task, { readonly mode: 'replay' }>;
