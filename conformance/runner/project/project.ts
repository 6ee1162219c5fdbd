/**
 * A project is a list of bindings, with the settings that say how they are checked. This file makes
 * that record, selects its models and resolves its paths.
 */

import { dirname, join, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { isRegularFile, readTextFile, shellLine } from '../../support/index-node.ts';
import { type AnyBinding, type BoundModel, isDefault, titleOf } from '../compare/binding.ts';
import type { Rigour } from '../compare/rigour.ts';
import type { WideModel } from '../compare/wide.ts';
import { isTraceBinding } from '../stateful/binding/trace-binding.ts';
import { packageRoot, typedPath } from './folder.ts';
import { recordOf } from './manifest.ts';

/** It is made once, when the bindings load. No other code asks whose bindings they are. */
export interface Project {
  readonly bindings: readonly AnyBinding[];
  /** The folder that the bindings' paths are relative to. */
  readonly root: string;
  /** The rigour for the models as the bindings list them. */
  readonly rigour: Rigour;
  /**
   * How a command selects bindings and models. With `files`, it names a file, and the unlisted
   * models are the configurations near a module. With `protocols`, it names a protocol, whose
   * manifest lists them, and many protocols share a short name such as `small`.
   */
  readonly naming: 'files' | 'protocols';
  /**
   * True if each configuration is written for certain bindings. Otherwise every binding of a module
   * can run all of its configurations.
   */
  readonly hasFixedModels: boolean;
  /** Whether the explorer contains the code, so that a link can show its steps. */
  readonly isInExplorer: boolean;
  /** Set if the command line has changed the models that the bindings list. */
  readonly choice?: ModelChoice | undefined;
  /** Whether a test runner has loaded the code, and not Lockstep. */
  readonly isFromTest?: boolean;
}

export function projectOf(bindings: readonly AnyBinding[], root: string): Project {
  return {
    bindings,
    root,
    rigour: 'full',
    naming: 'files',
    hasFixedModels: false,
    isInExplorer: false,
  };
}

/** The project of some of the protocols that the package contains. */
export function builtInProject(bindings: readonly AnyBinding[]): Project {
  return {
    bindings,
    root: packageRoot(),
    rigour: 'light',
    naming: 'protocols',
    hasFixedModels: true,
    isInExplorer: true,
  };
}

/** The effect of `--config` and `--constant`. It is plain data, so that threads can share it. */
export interface ModelChoice {
  /** If set, only these models remain. `binding` is a position in the original project. */
  readonly models?: readonly {
    readonly binding: number;
    readonly title: string;
    readonly model: BoundModel;
  }[];
  /** If set, only the bindings with these titles remain, with all their models. */
  readonly titles?: readonly string[];
  /** The module of `--config`, if the user has named one. */
  readonly module?: string | undefined;
  /** These constants are set in every model. */
  readonly constant?: readonly string[] | undefined;
}

export function withChoice(project: Project, choice: ModelChoice | undefined): Project {
  const chosen = choice?.models;
  const bindings = project.bindings.flatMap((binding, i) => {
    if (choice?.titles?.includes(titleOf(binding)) === false) return [];
    if (chosen === undefined) return [binding];
    const models = chosen.filter((one) => one.binding === i).map(({ model }) => model);
    return models.length === 0 ? [] : [{ ...binding, models, wide: undefined }];
  });
  return { ...project, bindings, choice };
}

/** One model of one binding. */
export interface Selected {
  /** For example, `paxos/default`, or `raft/step/default` if the protocol has several bindings. */
  readonly name: string;
  readonly binding: AnyBinding;
  readonly model: BoundModel;
  /**
   * Set if the model is tested with long random walks and generated states, instead of being
   * searched.
   */
  readonly wide?: WideModel | undefined;
}

/**
 * Selects the models with a short or full name, or with one of several names that are separated by
 * commas. Without a name, it selects each binding's default models, or its models for walks if
 * `walking` is set.
 * @param wide further models, which are all defaults
 */
export function selectModels(
  project: Pick<Project, 'bindings'>,
  asked: string | undefined,
  walking: boolean,
  wide: readonly Selected[] = [],
): readonly Selected[] {
  const all = [...modelsOf(project), ...wide];
  const exists = (name: string): boolean => all.some((s) => hasName(s, name));
  const names = asked === undefined ? [] : namesIn(asked, all);
  const missing = names.find((name) => !exists(name));
  const selected = project.bindings.flatMap((binding) => {
    const own = all.filter((s) => s.binding === binding);
    if (asked !== undefined) return own.filter((s) => names.some((name) => hasName(s, name)));
    const large = walking ? own.filter((s) => s.model.size === 'walks') : [];
    return large.length > 0 ? large : own.filter((s) => isDefault(s.model) || s.wide !== undefined);
  });
  if (selected.length > 0 && missing === undefined) return selected;
  if (all.length === 0 && project.bindings.some(isTraceBinding))
    throw usageError(
      `A trace binding has no specification and no models. It can only replay ITF files: ${shellLine(['replay', 'BINDING', 'TRACES'])}`,
    );
  const known = all.map((s) => s.name);
  throw usageError(
    `There is no ${missing === undefined ? 'default model' : `model ${missing}`}; there are: ${known.join(', ')}`,
  );
}

/** The names of the models that are too large to run by default, and that nobody has selected. */
export function leftOutModels(project: Project, selected: readonly Selected[]): readonly string[] {
  return modelsOf(project)
    .filter(({ model }) => !isDefault(model) && selected.every((one) => one.model !== model))
    .map(({ name }) => name);
}

/** Splits a value of `--model` at its commas, unless they are part of a model's name. */
export function namesIn(asked: string, all: readonly Selected[]): readonly string[] {
  if (all.some((one) => hasName(one, asked))) return [asked];
  return asked.split(',').map((name) => name.trim());
}

/** Whether a value of `--model`, such as `small` or `raft/small`, selects this model. */
export function hasName({ name, model }: Selected, asked: string): boolean {
  return name === asked || model.name === asked;
}

export function modelsOf(project: Pick<Project, 'bindings'>): readonly Selected[] {
  return project.bindings.flatMap((binding) =>
    binding.models.map((model) => ({ name: `${titleOf(binding)}/${model.name}`, binding, model })),
  );
}

/**
 * The value of `--model` that selects only this model: its short name if that is unique, and
 * otherwise its full name.
 */
export function unambiguous(project: Project, { model, name, wide }: Selected): string {
  if (wide !== undefined) return name;
  return modelsOf(project).filter((s) => s.model.name === model.name).length > 1
    ? name
    : model.name;
}

/** The number of states that the manifest records for a model, or a guess from the model's size. */
export function expectedStates(
  project: Pick<Project, 'root'>,
  { binding, model, wide }: Selected,
): number {
  // A property-based test takes about as long as a search of this many states.
  if (wide !== undefined) return 30_000;
  // A state of a walk costs about as much as five states of a small model.
  if (model.walks !== undefined) return 5 * model.walks.count * model.walks.depth;
  const guess = { small: 1e4, default: 1e5, large: 1e6, walks: 1e6 }[model.size] ?? 1e5;
  return recordOf(join(project.root, dirname(binding.spec)), model.config)?.distinct ?? guess;
}

/** The paths of a model, as the user would type them, and the constants of the command line. */
export interface ModelPaths {
  readonly spec: string;
  readonly config: string;
  readonly constant?: readonly string[] | undefined;
}

export function pathsOf(project: Project, selected: Selected, cwd: string): ModelPaths {
  const { binding, model } = selected;
  if ('kit' in binding)
    throw usageError(
      `${binding.protocol} uses the Raft kit, which has no model for this command. Run: ${shellLine(['conform'])}`,
    );
  const spec = shownPath(project, model.spec ?? binding.spec, cwd);
  const config = join(dirname(spec), model.config);
  const { choice } = project;
  if (choice === undefined) return { spec, config };
  return { spec, config: typedPath(cwd, resolve(cwd, config)), constant: choice.constant };
}

/** The path of a binding's file, as the user would type it. */
export function shownPath(project: Project, file: string, cwd: string): string {
  return typedPath(cwd, resolve(project.root, file));
}

/**
 * Returns a function that reads a binding's files. The function returns undefined for a missing
 * file.
 */
export function sourceReader(project: Project): (file: string) => string | undefined {
  return (file) => {
    const path = resolve(project.root, file);
    return isRegularFile(path) ? readTextFile(path) : undefined;
  };
}

/**
 * The bindings that a module exports, alone or in lists and objects. Incomplete bindings count, so
 * that `requireParts` can name the missing part.
 */
export function bindingsIn(exported: Readonly<Record<string, unknown>>): readonly AnyBinding[] {
  const within = (x: unknown): readonly unknown[] =>
    typeof x !== 'object' || x === null || isBinding(x) ? [x] : Object.values(x).flat();
  return [...new Set(Object.values(exported).flatMap(within).filter(isBinding))];
}

function isBinding(x: unknown): x is AnyBinding {
  return (
    typeof x === 'object' &&
    x !== null &&
    'protocol' in x &&
    'models' in x &&
    'open' in x &&
    typeof x.open === 'function'
  );
}
