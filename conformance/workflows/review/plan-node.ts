/** Plans a review. It prepares both versions for loading, and locates the change in each binding. */

import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { usageError } from '../../checker/index.ts';
import { type Changed, type Compiler, changedLines, loadCompiler } from '../../mutation/index-node.ts';
import { type AnyBinding, titleOf } from '../../runner/index.ts';
import { bindingsIn, importBindings, isChild, modelsOf } from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import { isFile, readTextFile } from '../../support/index-node.ts';
import { type CheckChange, type Checks, checksOf } from './checks-node.ts';
import { changedArms, type Declaration, Declarations, functionsIn, type Module } from './declarations-node.ts';
import type { LoadedVersion, ModelJob } from './model-node.ts';
import {
  type Counterpart,
  counterparts,
  counterpartsFor,
  type Definitions,
  definitionsOf,
  type Locate,
  type Pairing,
  piecesOf,
} from './places-node.ts';
import type { Repository } from './repository-node.ts';
import { Scope, type ScopeOptions } from './scope-node.ts';
import { Snapshot } from './snapshot-node.ts';
import { loadable, readVersion, type Version } from './versions-node.ts';

/** A version whose modules can be loaded. */
export type Ready = Version & { readonly loaded: LoadedVersion; readonly bindings: readonly Exported[]; readonly checks: Checks };

/** A binding and its export: the name, and the index if the export is a list. */
interface Exported {
  readonly binding: AnyBinding;
  readonly name: string;
  readonly element: number | undefined;
}

export interface Plan {
  /** The titles of changed bindings that have none of the selected models. */
  readonly leftOut: readonly string[];
  /** The models that the change may affect, but that were not selected. */
  readonly notRun: readonly string[];
  readonly after: Ready;
  readonly checks: readonly CheckChange[];
  /** Whether the versions could influence each other in one thread, through a global variable or a package. */
  readonly mayShareState: boolean;
  /** The smallest model of each binding comes first. */
  readonly jobs: readonly ModelJob[];
  readonly counterparts: readonly Counterpart[];
  /** An action's rule and code, and the changed helpers that they use. */
  counterpartsFor(binding: string, action: string): readonly Counterpart[];
  /** The constants that the steps depend on, by the title of the binding. */
  readonly constants: ReadonlyMap<string, ReadonlySet<string>>;
  /** The changed files that certainly no binding runs. */
  readonly besides: readonly string[];
  readonly isChanged: Changed;
  /** The declarations and members of classes that are new or have changed. */
  readonly changed: readonly Declaration[];
}

export interface PlanOptions extends ScopeOptions {
  /** The module that exports the bindings, relative to the root of the repository. */
  readonly entry: string;
  /** A temporary folder that exists until the review ends. */
  readonly folder: string;
}

/** @throws TlaError `usage` if a version has no bindings */
export async function planned(repository: Repository, options: PlanOptions): Promise<Plan> {
  const { range, model } = options;
  const before = await versionOf(new Snapshot(repository, range.base, join(options.folder, 'old')), range.names[0], options.entry);
  const after = await versionOf(new Snapshot(repository, range.head, join(options.folder, 'new')), range.names[1], options.entry);
  const names = [...after.checks.keys()];
  if (before.checks.size + names.length === 0) throw usageError(`${options.entry} exports no binding with a model`);
  if (model !== undefined && !names.some((name) => name === model || name.endsWith(`/${model}`)))
    throw usageError(`There is no model ${model}; there are: ${names.join(', ')}`);
  const isChanged = changedLines(repository.root, range.base, range.head);
  const compiler = loadCompiler();
  const changes = new Changes(before, after, isChanged, repository.root, compiler, repository.changed(range));
  const scope = new Scope(repository, before, after, compiler, options);
  const found = after.bindings.map((exported) => {
    const change = changes.of(exported);
    return { title: titleOf(exported.binding), ...change, ...scope.modelsFor(exported.binding, change.isCodeChanged) };
  });
  return {
    leftOut: found.filter(({ jobs, notRun }) => jobs.length === 0 && notRun.length > 0).map(({ title }) => title),
    notRun: found.flatMap(({ notRun }) => notRun),
    after,
    checks: scope.checks,
    mayShareState: !scope.isClosed,
    jobs: found.flatMap(({ jobs }) => jobs),
    constants: new Map(found.map(({ title, constants }) => [title, constants])),
    counterparts: distinct(found.flatMap(({ pairing }) => counterparts(pairing))),
    counterpartsFor: (binding, action) =>
      found.flatMap(({ title, pairing }) => (title === binding ? counterpartsFor(pairing, action) : [])),
    besides: scope.besides,
    isChanged,
    changed: found.flatMap((one) => one.changed),
  };
}

/** Loads the bindings of a version. @throws TlaError `usage` */
async function versionOf(snapshot: Snapshot, name: string, entry: string): Promise<Ready> {
  if (!isFile(snapshot.root, entry)) throw usageError(`There is no ${entry} in ${name}: there is nothing to compare with`);
  const refuse = (error: unknown): never => {
    throw usageError(
      `The bindings in ${name} cannot be loaded by this version of lockstep: ${messageOf(error).replaceAll(snapshot.root, '.')}`,
    );
  };
  const version = await readVersion(snapshot, entry).catch(refuse);
  const { url } = loadable(version);
  const exported = await importBindings('', fileURLToPath(url)).catch(refuse);
  const bindings = bindingsIn(exported);
  const home = join(snapshot.root, version.home);
  const twice = modelsOf({ bindings, root: home }).find((one, i, all) => all.findIndex((other) => other.name === one.name) < i);
  if (twice !== undefined) throw usageError(`Two models in ${name} are named ${twice.name}: give each binding its own \`protocol\``);
  return {
    ...version,
    loaded: { url, home },
    bindings: bindings.map((binding) => ({ binding, ...placeIn(exported, binding) })),
    checks: checksOf(bindings, home),
  };
}

function placeIn(exported: Readonly<Record<string, unknown>>, binding: AnyBinding): Pick<Exported, 'name' | 'element'> {
  for (const [name, value] of Object.entries(exported)) {
    if (value === binding) return { name, element: undefined };
    const element = Array.isArray(value) ? value.indexOf(binding) : -1;
    if (element >= 0) return { name, element };
  }
  throw new Error('internal: a binding that was exported is exported nowhere');
}

interface BindingChange {
  readonly isCodeChanged: boolean;
  readonly pairing: Pairing;
  readonly changed: Plan['changed'];
  readonly constants: Definitions['constants'];
}

/** The declarations that a binding runs, by file and name. */
type Needed = ReadonlyMap<string, Declaration>;

/** Finds the changed declarations and definitions of each binding. */
class Changes {
  private readonly versions: readonly [before: Ready, after: Ready];
  private readonly declarations: readonly [before: Declarations, after: Declarations];
  private readonly isChanged: Changed;
  private readonly root: string;
  private readonly changedFiles: readonly string[];

  constructor(before: Ready, after: Ready, isChanged: Changed, root: string, compiler: Compiler, changedFiles: readonly string[]) {
    this.versions = [before, after];
    const read = new Map<string, Module>();
    this.declarations = [
      new Declarations(compiler, before.texts, read, before.imports),
      new Declarations(compiler, after.texts, read, after.imports),
    ];
    this.isChanged = isChanged;
    this.root = root;
    this.changedFiles = changedFiles;
  }

  of({ binding, name, element }: Exported): BindingChange {
    const code = this.sides((version, declarations) => {
      // The binding is looked up by its title, because its index in a list may have changed.
      const known = version.bindings.find((one) => titleOf(one.binding) === titleOf(binding)) ?? { name, element };
      return declarations.neededBy(declarations.rootsOf(version.entry, known.name, known.element));
    });
    const definitions = this.sides(({ loaded, home, bindings }) => {
      const { spec, models } = bindings.find((one) => titleOf(one.binding) === titleOf(binding))?.binding ?? binding;
      return definitionsOf(loaded.home, spec, join(posix.dirname(spec), models[0]?.config ?? ''), home);
    });
    const [old, now] = definitions;
    const isCodeChanged = [...new Set([...code[0].keys(), ...code[1].keys()])].some(
      (key) => code[0].get(key)?.meaning !== code[1].get(key)?.meaning,
    );
    const isBound = ({ file }: Declaration): boolean => isCode(this.versions[1], file);
    const [, after] = this.versions;
    const defined = new Set([...old.pieces.keys(), ...now.pieces.keys()]);
    const locate = locator(binding, after.home);
    const bound = [[...code[0].values()].filter(isBound), [...code[1].values()].filter(isBound)] as const;
    // Imports do not show which files another program consists of, so the changed sources below the binding count too.
    const edited = this.changedFiles.filter(
      (file) => isChild(binding) && SOURCE.test(file) && !posix.relative(after.home, file).startsWith('..'),
    );
    const named = after.isOwn ? [] : [...defined].flatMap((action) => locate(action)?.file ?? []);
    const unread = [...new Set([...named, ...edited])].filter((file) => !bound.flat().some((one) => one.file === file));
    const pieces = (side: 0 | 1): Definitions['pieces'] => {
      const { root } = this.versions[side].snapshot;
      const functions = unread.flatMap((file) => (isFile(root, file) ? functionsIn(file, readTextFile(join(root, file))) : []));
      return piecesOf(bound[side], functions, defined, locate);
    };
    return {
      isCodeChanged,
      pairing: {
        code: [pieces(0), pieces(1)],
        specification: [old.pieces, now.pieces],
        locate,
        usersOf: (changed) => this.usersOf(changed, code, now),
        isChanged: this.isChanged,
        root: this.root,
      },
      changed: changedIn(code),
      constants: now.constants,
    };
  }

  /** Returns the definitions of the specification whose code uses a function. If only arms of its `match` changed, returns their actions. */
  private usersOf(name: string, [old, code]: readonly [Needed, Needed], { steps: defined }: Definitions): readonly string[] {
    const [, declarations] = this.declarations;
    const arms = [...code].flatMap(([key, after]) => {
      const before = old.get(key);
      return after.name === name && before !== undefined ? changedArms(before, after) : [];
    });
    if (arms.length > 0 && arms.every((type) => defined.has(type))) return [...new Set(arms)];
    const users = [...code.values()].filter((one) => defined.has(one.name));
    return users.flatMap((user) => ([...declarations.neededBy([user]).values()].some((one) => one.name === name) ? [user.name] : []));
  }

  private sides<T>(read: (version: Ready, declarations: Declarations) => T): readonly [before: T, after: T] {
    return [read(this.versions[0], this.declarations[0]), read(this.versions[1], this.declarations[1])];
  }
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

function changedIn([before, after]: readonly [Needed, Needed]): readonly Declaration[] {
  return [...after].flatMap(([key, now]) => {
    const old = before.get(key);
    const known = old?.members ?? [old];
    return (now.members ?? [now]).filter(({ name, meaning }) => !known.some((one) => one?.name === name && one.meaning === meaning));
  });
}

/** Whether a file belongs to the implementation. Binding files are excluded, because they have no counterparts. */
function isCode({ entry, isOwn }: Version, file: string): boolean {
  return file !== entry && (!isOwn || !file.startsWith('conformance/'));
}

/** Removes duplicates, which arise because the bindings of one protocol share most of their code. */
function distinct(all: readonly Counterpart[]): readonly Counterpart[] {
  const keyOf = ({ name, code, specification }: Counterpart): string => `${name} ${code?.file} ${specification?.file}`;
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}
