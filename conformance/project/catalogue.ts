/** What there is to check: the bindings of this package, or those of a file of the user's. */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { usageError } from '../checker/common/errors.ts';
import { readTextFile } from '../engines/read.ts';
import { type AnyBinding, type BoundModel, titleOf } from '../lockstep/binding.ts';
import { typedPath } from './folder.ts';
import { recordOf } from './manifest.ts';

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
  return recordOf(join(catalogue.root, dirname(binding.spec)), model.config)?.distinct ?? guess;
}

/** The specification of a binding and a model's configuration, as paths from the current folder. */
export function pathsOf(catalogue: Catalogue, selected: Selected, cwd: string): { readonly spec: string; readonly config: string } {
  const { binding, model } = selected;
  const spec = shownPath(catalogue, binding.spec, cwd);
  return { spec, config: join(dirname(spec), model.config) };
}

/** A file that a binding names, as the user would type it: from the current folder, or in full where it is not below. */
export function shownPath(catalogue: Catalogue, file: string, cwd: string): string {
  return typedPath(cwd, join(catalogue.root, file));
}

/** Reads a file that a binding names; undefined where there is none. */
export function sourceReader(catalogue: Catalogue): (file: string) => string | undefined {
  return (file) => {
    const path = join(catalogue.root, file);
    return existsSync(path) ? readTextFile(path) : undefined;
  };
}

/** The bindings that a module exports, alone or in lists. Incomplete bindings count, so that `requireParts` can name the missing part. */
export function bindingsIn(exported: Readonly<Record<string, unknown>>): readonly AnyBinding[] {
  return [...new Set(Object.values(exported).flat().filter(isBinding))];
}

function isBinding(x: unknown): x is AnyBinding {
  return typeof x === 'object' && x !== null && 'protocol' in x && 'models' in x && 'open' in x && typeof x.open === 'function';
}
