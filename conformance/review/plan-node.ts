/** Plans a review. It prepares both versions for loading, and finds the bindings that the change affects. */
import { join, posix } from 'node:path';
import { usageError } from '../checker/common/errors.ts';
import { type AnyBinding, type BoundModel, titleOf } from '../lockstep/binding.ts';
import { type Changed, type Compiler, changedLines, loadCompiler } from '../mutation/sources-node.ts';
import { bindingsIn, expectedStates } from '../project/catalogue.ts';
import { changedArms, type Declaration, Declarations, type Module } from './declarations-node.ts';
import { isChild, type LoadedVersion, type ModelJob } from './model-node.ts';
import { type Counterpart, counterparts, type Definitions, definitionsOf, piecesOf } from './places-node.ts';
import { importBindings, type Range, type Repository, readVersion, type Version, writeModules } from './versions-node.ts';

/** A version whose modules can be loaded. */
export type Ready = Version & { readonly loaded: LoadedVersion; readonly bindings: readonly Exported[] };

/** A binding and its export: the name, and the index if the export is a list. */
interface Exported {
  readonly binding: AnyBinding;
  readonly name: string;
  readonly element: number | undefined;
}

export interface Plan {
  /** Notes about the parts of the review that had to be skipped. */
  readonly notes: readonly string[];
  /** The titles of changed bindings that have none of the selected models. */
  readonly leftOut: readonly string[];
  readonly after: Ready;

  /** The smallest model of each binding comes first. */
  readonly jobs: readonly ModelJob[];
  readonly counterparts: readonly Counterpart[];
  /** The constants that the steps depend on, by the title of the binding. */
  readonly constants: ReadonlyMap<string, ReadonlySet<string>>;
  /** The changed files that no binding runs. */
  readonly besides: readonly string[];
  readonly isChanged: Changed;
  /** The declarations and members of classes that are new or have changed. */
  readonly changed: readonly Declaration[];
}

export interface PlanOptions {
  /** The module that exports the bindings, relative to the root of the repository. */
  readonly entry: string;
  readonly range: Range;
  /** A temporary folder that exists until the review ends. */
  readonly folder: string;
  readonly model: string | undefined;
  readonly maxStates: number;
  readonly until: number;
  /** The titles of the bindings that are built into the explorer. */
  readonly explored: readonly string[];
}

const NOT_CODE = /\.(tla|cfg|md)$/;

/** @throws TlaError `usage` if a version has no bindings */
export async function planned(repository: Repository, options: PlanOptions): Promise<Plan> {
  const { range, model } = options;
  const before = await versionOf(repository, range.base, range.names[0], options);
  const after = await versionOf(repository, range.head, range.names[1], options);
  const names = after.bindings.flatMap(({ binding }) => binding.models.map(({ name }) => `${titleOf(binding)}/${name}`));
  if (model !== undefined && !names.some((name) => name === model || name.endsWith(`/${model}`)))
    throw usageError(`There is no model ${model}; there are: ${names.join(', ')}`);
  const isChanged = changedLines(repository.root, range.base, range.head);
  const compiler = await loadCompiler(repository.root).catch(() => undefined);
  const changes = new Changes(before, after, isChanged, repository.root, compiler);
  const changed = repository.changed(range);
  const found = after.bindings.map((exported) => {
    const change = changes.of(exported);
    // A child process may depend on any file.
    const code = change.compares.code || (isChild(exported.binding) && changed.some((path) => !NOT_CODE.test(path)));
    return { exported, ...change, compares: { ...change.compares, code } };
  });
  const isCheckedOut = range.head === undefined || repository.git('diff', '--name-only', range.head, '--') === '';
  const checkedOut = isCheckedOut ? join(repository.root, after.home) : undefined;
  const read = new Set(found.flatMap(({ files }) => [...files]));
  const hasChild = after.bindings.some(({ binding }) => isChild(binding));
  const isRun = (path: string): boolean =>
    read.has(path) || after.texts.has(path) || before.texts.has(path) || (hasChild && !NOT_CODE.test(path));
  // Each specification is compared only once, preferably by a binding that matches it step for step.
  const hasStepBinding = ({ spec }: AnyBinding): boolean =>
    after.bindings.some(({ binding }) => binding.spec === spec && binding.relation !== 'refines');
  const without =
    'The package typescript is not installed, so review tracks changes only by file and tries no mutants. Run: npm install --save-dev typescript@6';
  const leftOut = found
    .filter(({ exported: { binding }, compares: { code, spec } }) => (code || spec) && chosenModels(binding, model).length === 0)
    .map(({ exported: { binding } }) => titleOf(binding));
  return {
    notes: compiler === undefined ? [without] : [],
    leftOut,
    after,
    jobs: found.flatMap(({ exported: { binding }, compares: { code, spec } }) => {
      const isCompared = binding.relation !== 'refines' || !hasStepBinding(binding);
      return code || spec
        ? jobsFor(binding, before, after, options, {
            compares: { code, spec: spec && isCompared },
            folder: repository.fromHere(after.home),
            checkedOut,
          })
        : [];
    }),
    constants: new Map(found.map(({ exported, constants }) => [titleOf(exported.binding), constants])),
    counterparts: distinct(found.flatMap((one) => one.counterparts)),
    besides: changed.filter((path) => /\.(tla|[cm]?[jt]s)$/.test(path) && !isRun(path)),
    isChanged,
    changed: found.flatMap((one) => one.changed),
  };
}

/** Writes out the modules and specifications of a version, and loads its bindings. @throws TlaError `usage` if it has no bindings */
async function versionOf(repository: Repository, commit: string | undefined, name: string, { entry, folder }: PlanOptions): Promise<Ready> {
  const tree = repository.tree(commit);
  const version = readVersion(tree, entry);
  if (version === undefined) throw usageError(`There is no ${entry} in ${name}: there is nothing to compare with`);
  const to = join(folder, commit ?? 'now');
  const url = await writeModules(version, repository.root, join(to, 'modules'));
  let exported: Readonly<Record<string, unknown>>;
  try {
    exported = await importBindings(url);
  } catch (error) {
    throw usageError(
      `The bindings in ${name} cannot be loaded by this version of lockstep: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
  const bindings = bindingsIn(exported);
  const files = tree.folder ?? join(to, 'files');
  const folders = bindings.flatMap(({ spec, models }) =>
    ['.', ...models.map(({ config }) => posix.dirname(config))].map((folder) => posix.join(version.home, posix.dirname(spec), folder)),
  );
  tree.write?.([...new Set(folders)], files);
  return {
    ...version,
    loaded: { url, home: join(files, version.home) },
    bindings: bindings.map((binding) => ({ binding, ...placeIn(exported, binding) })),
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
  readonly compares: ModelJob['compares'];
  readonly counterparts: readonly Counterpart[];
  readonly changed: Plan['changed'];
  readonly constants: Definitions['constants'];
  /** The files of the binding's specification. */
  readonly files: ReadonlySet<string>;
}

/** The declarations that a binding runs, by file and name. */
type Needed = ReadonlyMap<string, Declaration>;

/** Determines how a change affects each binding. */
class Changes {
  private readonly versions: readonly [before: Ready, after: Ready];
  private readonly declarations: readonly [before: Declarations, after: Declarations];
  private readonly isChanged: Changed;
  private readonly root: string;

  constructor(before: Ready, after: Ready, isChanged: Changed, root: string, compiler: Compiler | undefined) {
    this.versions = [before, after];
    const read = new Map<string, Module>();
    this.declarations = [new Declarations(compiler, before.texts, read), new Declarations(compiler, after.texts, read)];
    this.isChanged = isChanged;
    this.root = root;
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
    const isSpecChanged = [...new Set([...old.steps.keys(), ...now.steps.keys()])].some((key) => old.steps.get(key) !== now.steps.get(key));
    const isCodeChanged = [...new Set([...code[0].keys(), ...code[1].keys()])].some(
      (key) => code[0].get(key)?.meaning !== code[1].get(key)?.meaning,
    );
    const isBound = ({ file }: Declaration): boolean => isCode(this.versions[1], file);
    const defined = [...old.pieces.keys(), ...now.pieces.keys()];
    return {
      compares: { code: isCodeChanged, spec: isSpecChanged },
      counterparts: counterparts(
        [piecesOf([...code[0].values()].filter(isBound), defined), piecesOf([...code[1].values()].filter(isBound), defined)],
        [old.pieces, now.pieces],
        (changed) => this.usersOf(changed, code, now),
        this.isChanged,
        this.root,
      ),
      changed: changedIn(code),
      constants: now.constants,
      files: new Set([...old.files, ...now.files]),
    };
  }

  /** Returns the definitions of the specification whose code uses a function. If only arms of its `match` changed, returns their actions. */
  private usersOf(name: string, [old, code]: readonly [Needed, Needed], { steps }: Definitions): readonly string[] {
    const [, declarations] = this.declarations;
    const defined = new Set([...steps.keys()].map((key) => key.slice(key.indexOf(' ') + 1)));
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

function changedIn([before, after]: readonly [Needed, Needed]): readonly Declaration[] {
  return [...after].flatMap(([key, now]) => {
    const old = before.get(key);
    const known = old?.members ?? [old];
    return (now.members ?? [now]).filter(({ name, meaning }) => !known.some((one) => one?.name === name && one.meaning === meaning));
  });
}

/** Whether a file belongs to the implementation. Binding files are excluded, because they have no counterparts. */
function isCode({ entry, home }: Version, file: string): boolean {
  return file !== entry && (home !== '' || !file.startsWith('conformance/'));
}

/** Removes duplicates, which arise because the bindings of one protocol share most of their code. */
function distinct(all: readonly Counterpart[]): readonly Counterpart[] {
  const keyOf = ({ name, code, specification }: Counterpart): string => `${name} ${code?.file} ${specification?.file}`;
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}

/** The named model of a binding, or its default models. A model with its own module is left out, because the old version may lack it. */
function chosenModels(binding: AnyBinding, model: string | undefined): BoundModel[] {
  return binding.models.filter(
    ({ name, size, spec }) =>
      spec === undefined && (model === undefined ? size === 'default' : [name, `${titleOf(binding)}/${name}`].includes(model)),
  );
}

function jobsFor(
  binding: AnyBinding,
  before: Ready,
  after: Ready,
  { model, maxStates, until, explored }: PlanOptions,
  common: Pick<ModelJob, 'compares' | 'folder' | 'checkedOut'>,
): readonly ModelJob[] {
  const title = titleOf(binding);
  const isExplored = after.home === '' && explored.includes(title);
  const statesOf = (bound: BoundModel): number =>
    expectedStates({ bindings: [binding], root: after.loaded.home }, { name: title, binding, model: bound });
  return chosenModels(binding, model)
    .sort((a, b) => statesOf(a) - statesOf(b))
    .map(({ name }) => ({
      ...common,
      before: before.loaded,
      after: after.loaded,
      binding: title,
      model: name,
      maxStates,
      isExplored,
      until,
    }));
}
