/**
 * Plans a review. It prepares both versions for loading, and locates the change in each binding.
 */

import { join, posix } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { type Changed, changedLines, loadCompiler } from '../../mutation/index-node.ts';
import { type AnyBinding, titleOf } from '../../runner/index.ts';
import { bindingsIn, hasName, isChild, type Selected } from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import { isFile, readTextFile } from '../../support/index-node.ts';
import { changedFunctions, compareCalls, keyOf } from './changed-functions-node.ts';
import { allModelsOf, type CheckChange, checksOf } from './checks-node.ts';
import { type Compile, CompiledModules } from './compiled-node.ts';
import {
  changedArms,
  type Declaration,
  Declarations,
  functionsIn,
  type Module,
  type Name,
} from './declarations-node.ts';
import { type ModelJob, type ModelReview, nameOf } from './job.ts';
import { firstLooks, inOrder, quickLooks } from './order-node.ts';
import {
  apartOf,
  type Counterpart,
  counterparts,
  counterpartsFor,
  type Definitions,
  definitionsOf,
  type Locate,
  type Pairing,
  piecesOf,
  touchedSteps,
  type UntestedPairs,
} from './places-node.ts';
import type { Repository } from './repository-node.ts';
import { Scope, type ScopeOptions } from './scope-node.ts';
import { Snapshot } from './snapshot-node.ts';
import {
  exportsOf,
  isCode,
  isOwnEntry,
  isOwnInput,
  loadable,
  type Ready,
  readVersion,
  type Version,
} from './versions-node.ts';

export interface Plan {
  /** The titles of changed bindings that have none of the selected models. */
  readonly leftOut: readonly string[];
  /** The models that the change may affect, but that were not selected. */
  readonly notRun: readonly string[];
  readonly after: Ready;
  readonly checks: readonly CheckChange[];
  /**
   * Whether the versions could influence each other in one thread, through a global variable or a
   * package.
   */
  readonly mayShareState: boolean;
  /** Quick looks at the changed actions in the wide models, which run before the jobs. */
  readonly looks: readonly ModelJob[];
  /** In the order in which they run. */
  readonly jobs: readonly ModelJob[];
  /** The changed functions and definitions. */
  readonly counterparts: readonly Counterpart[];
  /** An action's rule and code, and the changed helpers that they use. */
  counterpartsFor(binding: string, action: string): readonly Counterpart[];
  apart(reviewed: readonly ModelReview[]): readonly UntestedPairs[];
  /** The changed files that certainly no binding runs. */
  readonly besides: readonly string[];
  readonly isChanged: Changed;
  /** Compiles Lockstep's own modules, mostly from a cache. */
  readonly compile: Compile;
  /** The declarations and members of classes that are new or have changed. */
  readonly changed: readonly Declaration[];
}

/**
 * @param entry the module that exports the bindings, relative to the root of the repository
 * @param folder a temporary folder that exists until the review ends
 * @throws TlaError `usage` if the bindings cannot be loaded
 */
export async function planned(
  repository: Repository,
  options: ScopeOptions,
  entry: string,
  folder: string,
): Promise<Plan> {
  const { range, model } = options;
  const changedFiles = repository.changed(range);
  const compiler = loadCompiler();
  const compiled = new CompiledModules(compiler, repository.root);
  const only = isOwnEntry(repository.root, entry) ? isOwnInput : undefined;
  const base = new Snapshot(repository, range.base, join(folder, 'old'), only);
  // Lockstep's own models are declared outside src, so they need to be loaded only once.
  const hasSameModels =
    only !== undefined && changedFiles.every((file) => /^src\/.*\.ts$|\.md$/.test(file));
  const oldVersion = (same?: Loaded): Promise<Loaded> | undefined =>
    isFile(base.root, entry) ? versionOf(base, range.names[0], entry, compiled, same) : undefined;
  const earlier = hasSameModels ? undefined : await oldVersion();
  const second = await versionOf(
    new Snapshot(repository, range.head, join(folder, 'new'), only),
    range.names[1],
    entry,
    compiled,
  );
  const first =
    (hasSameModels ? await oldVersion(second) : earlier) ?? withoutBindings(base, second);
  compiled.keep();
  const names = allModelsOf(second.bindings).map(({ name }) => name);
  if (allModelsOf(first.bindings).length + names.length === 0)
    throw usageError(`${entry} exports no binding with a model`);
  if (
    model !== undefined &&
    !allModelsOf(second.bindings).some(
      (one) => hasName(one, model) || one.name.endsWith(`/${model}`),
    )
  )
    throw usageError(`There is no model ${model}; there are: ${names.join(', ')}`);
  const isChanged = changedLines(repository.root, range.base, range.head);
  const parsed = new Map<string, Module>();
  const oldDeclarations = new Declarations(compiler, first.texts, parsed, first.imports);
  const newDeclarations = new Declarations(compiler, second.texts, parsed, second.imports);
  // If only code has changed, the declarations show which of Lockstep's own bindings are affected.
  // Loading the others would take seconds.
  const isOnlyCode =
    second.isOwn &&
    range.head === undefined &&
    changedFiles.every((file) => /\.(ts|md)$/.test(file));
  const traced = second.bindings.flatMap((binding) => {
    const roots = {
      old: rootsOf(binding, first, oldDeclarations, second),
      now: rootsOf(binding, second, newDeclarations, second),
    };
    if (isOnlyCode && !importsAny(second, [...roots.old, ...roots.now], changedFiles)) return [];
    const isNew = namesakeIn(first, binding) === undefined;
    const now = newDeclarations.neededBy(roots.now);
    // The code of a new binding may have existed before, and must then not be shown as added.
    const old = oldDeclarations.neededBy(isNew ? [...now.values()] : roots.old);
    const isCodeChanged =
      isNew ||
      [...old.keys(), ...now.keys()].some((key) => old.get(key)?.meaning !== now.get(key)?.meaning);
    return isOnlyCode && !isCodeChanged
      ? []
      : [{ binding, roots, code: { old, now }, isCodeChanged }];
  });
  const isTouched = (one: AnyBinding): boolean =>
    namesakeIn(second, one) === undefined ||
    traced.some(({ binding }) => titleOf(binding) === titleOf(one));
  const configs = new Set(
    allModelsOf([...first.bindings, ...second.bindings].filter(isTouched)).map(configOf),
  );
  const ready = (version: Loaded): Ready => {
    if (only !== undefined) version.snapshot.add((path) => configs.has(path));
    return {
      ...version,
      checks: checksOf(version.bindings.filter(isTouched), version.loaded.home),
    };
  };
  const before = ready(first);
  const after = ready(second);
  const scope = new Scope(repository, before, after, compiler, options);
  const used = traced.map(({ code, ...one }) => ({
    ...one,
    old: usedBy(one.binding, before, oldDeclarations, code.old),
    now: usedBy(one.binding, after, newDeclarations, code.now),
  }));
  // The bindings of a protocol share functions, which only one specification may name.
  const defined = new Set(used.flatMap(({ now }) => [...now.pieces.keys()]));
  const found = used.map(({ binding, roots, old, now, isCodeChanged }) => {
    const pairing = {
      ...pairingOf(binding, old, now, changedFiles),
      isChanged,
      root: repository.root,
    };
    const { jobs, notRun } = scope.modelsFor(binding, isCodeChanged);
    const functions = jobs.some(isOnlyOwnCode)
      ? changedFunctions(
          after,
          { declarations: oldDeclarations, roots: roots.old },
          { declarations: newDeclarations, roots: roots.now },
          defined,
        )
      : undefined;
    const calls = functions?.map(keyOf);
    // The actions of a binding that only refines its specification are events, whose names do not
    // tell which code they run.
    const touched =
      binding.relation !== 'refines' && jobs.some((job) => job.hasGeneratedStates)
        ? touchedSteps(pairing, now.steps)
        : [];
    return {
      binding,
      title: titleOf(binding),
      old,
      now,
      pairing,
      functions,
      jobs: jobs.map((job) => ({
        ...job,
        calls: isOnlyOwnCode(job) ? calls : undefined,
        touched: job.hasGeneratedStates && touched.length > 0 ? touched : undefined,
      })),
      notRun,
    };
  });
  const compared = found.flatMap(({ functions = [] }) => functions);
  if (!options.quick) compareCalls(before, after, compared);
  const all = inOrder(found.flatMap(({ jobs }) => jobs));
  const jobs = options.quick ? quickLooks(found) : all;
  const skipped = all.map(nameOf).filter((name) => !jobs.some((job) => nameOf(job) === name));
  const edited = distinct(found.flatMap(({ pairing }) => counterparts(pairing)));
  return {
    leftOut: found
      .filter(({ jobs, notRun }) => jobs.length === 0 && notRun.length > 0)
      .map(({ title }) => title),
    notRun: [...skipped, ...found.flatMap(({ notRun }) => notRun)],
    after,
    checks: scope.checks,
    mayShareState: !scope.isClosed && !options.quick,
    looks: options.quick ? [] : firstLooks(found),
    jobs,
    apart: (reviewed) =>
      found.flatMap(({ binding, now }) =>
        apartOf(binding, now.constants, after.loaded.home, reviewed, edited),
      ),
    counterparts: edited,
    counterpartsFor: (binding, action) =>
      found.flatMap(({ title, pairing }) =>
        title === binding ? counterpartsFor(pairing, action) : [],
      ),
    besides: scope.besides,
    isChanged,
    compile: compiled.compile,
    changed: found.flatMap(({ old, now }) => changedIn(old.code, now.code)),
  };
}

/** Whether a job has the same specification and packages in both versions of our own code. */
function isOnlyOwnCode({ isShipped, doubt }: ModelJob): boolean {
  return isShipped && doubt === undefined;
}

type Loaded = Omit<Ready, 'checks'>;

/**
 * Loads the bindings of a version.
 * @param same a loaded version that declares the same models
 * @throws TlaError `usage`
 */
async function versionOf(
  snapshot: Snapshot,
  name: string,
  entry: string,
  { compile }: CompiledModules,
  same?: Loaded,
): Promise<Loaded> {
  if (!isFile(snapshot.root, entry)) throw usageError(`There is no ${entry} in ${name}`);
  const refuse = (error: unknown): never => {
    throw usageError(
      `The bindings in ${name} cannot be loaded by this version of lockstep: ${messageOf(error).replaceAll(snapshot.root, '.')}`,
    );
  };
  let version: Version;
  try {
    version = readVersion(snapshot, entry);
  } catch (error) {
    return refuse(error);
  }
  const { url } = loadable(version, compile);
  const loaded = { url, home: join(snapshot.root, version.home), isOwn: version.isOwn };
  const exported = same?.exported ?? (await exportsOf(loaded).catch(refuse));
  const bindings = bindingsIn(exported);
  const twice = allModelsOf(bindings).find(
    (one, i, all) => all.findIndex((other) => other.name === one.name) < i,
  );
  if (twice !== undefined)
    throw usageError(
      `Two models in ${name} are named ${twice.name}: give each binding its own \`protocol\``,
    );
  return { ...version, loaded, exported, bindings };
}

/** The version before the file of bindings was added. */
function withoutBindings(snapshot: Snapshot, after: Loaded): Loaded {
  const loaded = { ...after.loaded, home: join(snapshot.root, after.home) };
  const present = [...after.texts.keys()].filter((path) => isFile(snapshot.root, path));
  const texts = new Map(present.map((path) => [path, readTextFile(join(snapshot.root, path))]));
  return { ...after, snapshot, loaded, texts, exported: {}, bindings: [] };
}

/** The export of a binding: its name, and the index if the export is a list. */
function exportOf(
  { exported }: Loaded,
  binding: AnyBinding,
): { readonly name: string; readonly element?: number } {
  for (const [name, value] of Object.entries(exported)) {
    if (value === binding) return { name };
    const element = Array.isArray(value) ? value.indexOf(binding) : -1;
    if (element >= 0) return { name, element };
  }
  throw new Error('internal: a binding that was exported is exported nowhere');
}

/** The code and the definitions that a binding uses in one version. */
interface Used extends Definitions {
  readonly version: Ready;
  readonly declarations: Declarations;
  /** The declarations that the binding runs, by file and name. */
  readonly code: ReadonlyMap<string, Declaration>;
}

/** Looks a binding up by its title, because its index in a list may have changed. */
function namesakeIn({ bindings }: Loaded, binding: AnyBinding): AnyBinding | undefined {
  return bindings.find((one) => titleOf(one) === titleOf(binding));
}

/** @param binding a binding of `after` */
function rootsOf(
  binding: AnyBinding,
  version: Loaded,
  declarations: Declarations,
  after: Loaded,
): readonly Name[] {
  const own = namesakeIn(version, binding);
  const { name, element } = own === undefined ? exportOf(after, binding) : exportOf(version, own);
  return declarations.rootsOf(version.entry, name, element);
}

/**
 * Whether the entry, the modules of some names, or any module that these import is among the files.
 */
function importsAny(
  { imports, entry }: Loaded,
  names: readonly Name[],
  files: readonly string[],
): boolean {
  const reached = new Set(names.map(({ file }) => file));
  for (const file of reached)
    for (const imported of imports.get(file)?.values() ?? []) reached.add(imported);
  return files.some((file) => file === entry || reached.has(file));
}

function configOf({ binding, model }: Selected): string {
  return posix.join(posix.dirname(model.spec ?? binding.spec), model.config);
}

function usedBy(
  binding: AnyBinding,
  version: Ready,
  declarations: Declarations,
  code: Used['code'],
): Used {
  const { spec, models } = namesakeIn(version, binding) ?? binding;
  const definitions = definitionsOf(
    version.loaded.home,
    spec,
    join(posix.dirname(spec), models[0]?.config ?? ''),
    version.home,
  );
  return { ...definitions, version, declarations, code };
}

function pairingOf(
  binding: AnyBinding,
  old: Used,
  now: Used,
  changedFiles: readonly string[],
): Omit<Pairing, 'isChanged' | 'root'> {
  const after = now.version;
  const defined = new Set([...old.pieces.keys(), ...now.pieces.keys()]);
  const locate = locator(binding, after.home);
  // The files of bindings have no counterparts.
  const bound = ({ code }: Used): Declaration[] =>
    [...code.values()].filter(({ file }) => file !== after.entry && isCode(after, file));
  // Imports do not show which files another program consists of, so the changed sources below the
  // binding count too.
  const edited = changedFiles.filter(
    (file) =>
      isChild(binding) && SOURCE.test(file) && !posix.relative(after.home, file).startsWith('..'),
  );
  const named = after.isOwn ? [] : [...defined].flatMap((action) => locate(action)?.file ?? []);
  const unread = [...new Set([...named, ...edited])].filter(
    (file) => ![old, now].flatMap(bound).some((one) => one.file === file),
  );
  const pieces = (side: Used): Definitions['pieces'] => {
    const { root } = side.version.snapshot;
    const functions = unread.flatMap((file) =>
      isFile(root, file) ? functionsIn(file, readTextFile(join(root, file))) : [],
    );
    return piecesOf(bound(side), functions, defined, locate);
  };
  return {
    code: [pieces(old), pieces(now)],
    specification: [old.pieces, now.pieces],
    locate,
    usersOf: (name) => usersOf(name, old, now),
  };
}

/**
 * Returns the definitions of the specification whose code uses a function. If only arms of its
 * `match` changed, returns their actions.
 */
function usersOf(
  name: string,
  old: Used,
  { code, declarations, steps: defined }: Used,
): readonly string[] {
  const arms = [...code].flatMap(([key, after]) => {
    const before = old.code.get(key);
    return after.name === name && before !== undefined ? changedArms(before, after) : [];
  });
  if (arms.length > 0 && arms.every((type) => defined.has(type))) return [...new Set(arms)];
  const users = [...code.values()].filter((one) => defined.has(one.name));
  return users.flatMap((user) =>
    [...declarations.neededBy([user]).values()].some((one) => one.name === name) ? [user.name] : [],
  );
}

const SOURCE = /\.(go|rs|py|[cm]?[jt]s)$/;

function locator(binding: AnyBinding, home: string): Locate {
  return (action) => {
    try {
      const { file, name = action } = binding.open((typed) => typed.source(action));
      return { file: posix.join(home, file), name };
    } catch {
      // A binding's `source` may reject a definition that is not an action.
      return undefined;
    }
  };
}

function changedIn(before: Used['code'], after: Used['code']): readonly Declaration[] {
  return [...after].flatMap(([key, now]) => {
    const old = before.get(key);
    const known = old?.members ?? [old];
    return (now.members ?? [now]).filter(
      ({ name, meaning }) => !known.some((one) => one?.name === name && one.meaning === meaning),
    );
  });
}

/**
 * Removes duplicates, which arise because the bindings of one protocol share most of their code.
 */
function distinct(all: readonly Counterpart[]): readonly Counterpart[] {
  const keyOf = ({ name, code, specification }: Counterpart): string =>
    `${name} ${code?.file} ${specification?.file}`;
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}
