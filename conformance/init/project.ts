/** The projects that `lockstep init` writes: small ones that pass, and one for a specification that somebody brings, whose code is still to be written. */

import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { usageError } from '../checker/common/errors.ts';
import { loadModule, type Model, type Source, TlaError } from '../checker/index.ts';
import {
  constantValue,
  forEachChild,
  initialStatesOf,
  levelOf,
  type OpSym,
  type ResolvedModule,
  withoutProperties,
  withProgram,
  type X,
} from '../checker/internal.ts';
import { configsIn } from '../engines/config-files.ts';
import { makeModel } from '../engines/embedded/load.ts';
import { reason } from '../engines/files.ts';
import { packageOf } from '../engines/package.ts';
import { readText, readTextFile } from '../engines/read.ts';
import { packageRoot } from '../project/folder.ts';
import { findModule } from '../project/spec-files.ts';
import { shellLine } from '../text/escape.ts';
import { emit } from '../tla-to-ts/emit.ts';
import { type Learned, learn } from '../tla-to-ts/learn.ts';
import { bindingText, codeText, type SkeletonInput, testText } from '../tla-to-ts/skeleton.ts';

/** The examples, each a folder of templates. */
export const EXAMPLES = {
  counter: 'a counter with a limit: the smallest there is',
  'two-phase-commit': 'two-phase commit: several processes and a network',
  'bounded-queue': 'a bounded queue: code structured unlike its specification',
  replay: "an election whose tests replay TLC's traces and a counterexample",
  'replicated-list': 'a replicated to-do list that uses the library, with tests on a cluster in memory',
} as const;

export type Example = keyof typeof EXAMPLES;

/** The example that is a program to run. The others only have tests. */
export const APPLICATION: Example = 'replicated-list';

/** The templates are read where they stand in the package, in the sources and in what is installed. */
const TEMPLATES = 'conformance/init/templates';

/** A file that is to be written: its path in the project, and its text. */
export interface ProjectFile {
  readonly path: string;
  readonly text: string;
}

/** The files of a project. @param project its folder */
export function filesOf(example: Example, project: string): readonly ProjectFile[] {
  return partsOf(['common', example], project);
}

/** The files that every project has. @param project its folder */
function commonFiles(project: string): readonly ProjectFile[] {
  return partsOf(['common'], project);
}

function partsOf(parts: readonly string[], project: string): readonly ProjectFile[] {
  const isApplication = parts.includes(APPLICATION);
  const files = parts.flatMap((part) => {
    const folder = join(packageRoot(), TEMPLATES, part);
    const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    return entries.map((entry) => {
      const path = relative(folder, join(entry.parentPath, entry.name));
      const text = readTextFile(join(folder, path));
      return { path, text: path === 'package.json' ? manifestText(text, project, isApplication) : text };
    });
  });
  const allowed = npmSettings(ownOrigin(project)).map((setting): ProjectFile => {
    return { path: '.npmrc', text: `# From version 12 on, npm installs ${OWN} from its address only with this setting.\n${setting}\n` };
  });
  // No template, as a package cannot hold a file of this name.
  return [{ path: '.gitignore', text: isApplication ? 'node_modules\ndata\n' : 'node_modules\n' }, ...allowed, ...files];
}

const OWN = 'lockstep-consensus';

function ownOrigin(project: string): string {
  return originFor(packageRoot(), { name: OWN, version: packageOf().version }, project);
}

/** The settings that let npm 12 install a dependency from this origin; older versions need none, and accept them. */
export function npmSettings(origin: string): readonly string[] {
  if (/^(git(\+\w+)?|github|gitlab|bitbucket|gist):|^git@|^[\w-]+\/[\w.-]+(#|$)|^https?:.*\.git(#|$)/.test(origin))
    return ['allow-git=root'];
  return /^https?:/.test(origin) ? ['allow-remote=root'] : [];
}

/**
 * The manifest with the name of the project, and with this package, from where it was installed: the templates are tested with no other.
 * @param isApplication the project is a program that needs this package when it runs, and tsx because Node 20 cannot run TypeScript
 */
function manifestText(text: string, project: string, isApplication: boolean): string {
  const manifest: Manifest = JSON.parse(text);
  const own = { [OWN]: ownOrigin(project) };
  const changes = isApplication
    ? {
        scripts: { start: 'node --import tsx src/main.ts', ...manifest.scripts },
        dependencies: { ...own, tsx: '4.23.15' },
        devDependencies: { ...manifest.devDependencies, [OWN]: undefined },
      }
    : { devDependencies: { ...manifest.devDependencies, ...own } };
  return `${JSON.stringify({ ...manifest, name: packageName(project), ...changes }, undefined, 2)}\n`;
}

/** A name that npm accepts, from that of a folder. */
export function packageName(folder: string): string {
  const name = basename(folder)
    .toLowerCase()
    .replace(/[^a-z0-9._-]+/g, '-')
    .replace(/^[._-]+|-+$/g, '');
  return name === '' ? 'example' : name;
}

/** Writes the files, all or none, and never in the place of others. @param shown the folder as the user named it @throws TlaError `usage` */
export function writeProject(folder: string, shown: string, files: readonly ProjectFile[]): void {
  if (existsSync(folder) && !statSync(folder).isDirectory())
    throw usageError(`The project cannot be written to ${shown}: it is a file. Nothing was written`);
  const there = files.filter(({ path }) => existsSync(join(folder, path))).map(({ path }) => path);
  if (there.length > 0)
    throw usageError(
      `${there.join(', ')} ${there.length === 1 ? 'is' : 'are'} already in ${shown}. Nothing was written; name a new folder: lockstep init DIR`,
    );
  const made: string[] = [];
  try {
    for (const { path, text } of files) {
      const file = join(folder, path);
      const first = mkdirSync(dirname(file), { recursive: true });
      if (first !== undefined) made.push(resolve(first));
      // Not even a file that came into being since the look above.
      writeFileSync(file, text, { flag: 'wx' });
      made.push(file);
    }
  } catch (error) {
    for (const path of made.reverse()) rmSync(path, { recursive: true, force: true });
    throw usageError(`The project cannot be written to ${shown}: ${reason(error)}. Nothing was written`);
  }
}

interface Manifest {
  readonly [kind: string]: Readonly<Record<string, string>> | undefined;
}

/** What npm calls a version, a range or a tag has neither; addresses and paths have one of them. */
const isOfRegistry = (wanted: string): boolean => !/[:/]/.test(wanted);

/**
 * What a project writes into its `package.json` to have the same package.
 * @param installed the folder of the package @param project the folder of the project, which need not be there yet
 */
export function originFor(
  installed: string,
  { name, version }: { readonly name: string; readonly version: string },
  project: string,
): string {
  const user = basename(dirname(installed)) === 'node_modules' ? dirname(dirname(installed)) : undefined;
  const wanted = user === undefined ? undefined : wantedBy(user, name);
  // A clone, or the folder of all that is installed for every project: nobody has written down where that came from.
  if (user === undefined || wanted === undefined) return fileAddress(installed, project);
  if (isOfRegistry(wanted)) return version;
  const path = /^(?:file:|(?=[./]))(.+)$/.exec(wanted)?.[1];
  return path === undefined ? wanted : fileAddress(resolve(user, path), project);
}

function wantedBy(user: string, name: string): string | undefined {
  const file = join(user, 'package.json');
  if (!existsSync(file)) return undefined;
  const manifest: Manifest = JSON.parse(readTextFile(file));
  return ['dependencies', 'devDependencies', 'optionalDependencies']
    .map((kind) => manifest[kind]?.[name])
    .find((text) => text !== undefined);
}

/** npm reads a path from the folder of the project, after all links. */
function fileAddress(target: string, project: string): string {
  return `file:${relative(realFolder(project), target).replaceAll('\\', '/')}`;
}

function realFolder(folder: string): string {
  return existsSync(folder) ? realpathSync(folder) : join(realFolder(dirname(folder)), basename(folder));
}

interface FromProject {
  readonly files: readonly ProjectFile[];
  /** Files of every project that are there already, and stay as they are. */
  readonly kept: readonly string[];
  readonly notes: readonly string[];
  readonly title: string;
  /** The command that installs what the project needs. */
  readonly install: string;
}

/** So many initial states are written down. */
const MOST_INITIAL = 4;
/** A set that is larger is no set of parameters. */
const LARGEST = 1000;

/** @param folder of the project @throws TlaError */
export async function projectFrom(cwd: string, path: string, folder: string): Promise<FromProject> {
  const brought = await bring(cwd, path);
  const { specFolder, files: specFiles } = placed(cwd, brought, folder);
  const spec = `${specFolder === '' ? '' : `${specFolder}/`}${brought.name}.tla`;
  const input = skeletonOf(brought, spec);
  const [first] = brought.configs;
  const config = first === undefined || first.file === `${brought.name}.cfg` ? [] : ['--config', spec.replace(/[^/]*$/, first.file)];
  const command = shellLine(['codegen', spec, ...config, '--out', 'types.ts']);
  const common = commonFiles(folder);
  const kept = common.filter((f) => existsSync(join(folder, f.path)));
  return {
    files: [
      ...common.filter((f) => !kept.includes(f)),
      ...specFiles,
      { path: 'types.ts', text: emit(brought.learned, [command]) },
      { path: `src/${input.name}.ts`, text: codeText(input) },
      { path: 'binding.ts', text: bindingText(input) },
      { path: `test/${input.name}.test.ts`, text: testText(input) },
    ],
    kept: kept.map((f) => f.path),
    notes: brought.notes,
    install: installing(kept, folder),
    title: `a project for ${brought.name}, whose code is still to be written`,
  };
}

/** @param kept the files that would have been written, had the project not had its own */
function installing(kept: readonly ProjectFile[], project: string): string {
  const manifest = kept.find(({ path }) => path === 'package.json');
  const settings = kept.some(({ path }) => path === '.npmrc') ? npmSettings(ownOrigin(project)) : [];
  const install = ['npm install', ...settings.map((setting) => `--${setting}`)].join(' ');
  if (manifest === undefined) return install;
  const { devDependencies: needed = {} }: { readonly devDependencies?: Readonly<Record<string, string>> } = JSON.parse(manifest.text);
  return [install, '--save-dev', ...Object.entries(needed).map(([name, version]) => `${name}@${version}`)].join(' ');
}

/** Files that are in the folder of the project stay where they are; others are copied into `spec`. */
function placed(
  cwd: string,
  { name, modules, configs }: Specification,
  folder: string,
): { readonly specFolder: string; readonly files: readonly ProjectFile[] } {
  const own = modules.get(name);
  const from = resolve(cwd, dirname(own?.path ?? ''));
  const inside = relative(folder, from);
  const isHere = !inside.startsWith('..') && resolve(folder, inside) === from && basename(own?.path ?? '') === `${name}.tla`;
  const specFolder = isHere ? inside.split(sep).join('/') : 'spec';
  const all = [
    ...[...modules].map(([module, { text }]) => ({ path: `${module}.tla`, text })),
    ...configs.map(({ file, text }) => ({ path: file, text })),
  ].map((f) => ({ ...f, path: specFolder === '' ? f.path : `${specFolder}/${f.path}` }));
  return { specFolder, files: isHere ? all.filter((f) => !existsSync(join(folder, f.path))) : all };
}

function skeletonOf({ name, configs, learned }: Specification, spec: string): SkeletonInput {
  const model = configs[0]?.model;
  if (model === undefined) throw new Error('internal: there is no configuration');
  return {
    learned,
    heap: model.heap,
    name: name
      .replace(/([a-z0-9])([A-Z])/g, '$1-$2')
      .replaceAll('_', '-')
      .toLowerCase(),
    spec,
    models: configs.map(({ file }, i) => ({ name: modelName(file, name, i), config: file, size: i === 0 ? 'default' : 'large' })),
    initial: initialOf(model),
    constantOf: constantsOf(model),
    about: (action) => aboutAction(model, action, spec),
  };
}

function modelName(file: string, module: string, i: number): string {
  const own = basename(file, '.cfg');
  return i === 0 ? 'default' : own.replace(new RegExp(`^${module}_`), '');
}

/** The initial states, if they are few. */
function initialOf(model: Model): readonly (readonly number[])[] {
  const found = withProgram(withoutProperties(model), initialStatesOf);
  const distinct = [...new Map(found.map((values) => [values.join(), values])).values()];
  return distinct.length > MOST_INITIAL ? [] : distinct;
}

/** Finds the constant, or else the constant definition, whose elements are the values of a parameter. */
function constantsOf(model: Model): SkeletonInput['constantOf'] {
  const { module, heap } = model;
  const names = [
    ...module.constants,
    ...module.definitions.filter((d) => d.params.length === 0 && d.body !== undefined && levelOf(d.body) === 0),
  ];
  const sets = names.flatMap(({ name }) => {
    try {
      const value = constantValue(model, name);
      if (!heap.isSet(value) || heap.sizeBound(value) > LARGEST) return [];
      const set = heap.norm(value);
      return [{ name, members: new Set(Array.from({ length: heap.size(set) }, (_, i) => heap.elem(set, i))) }];
    } catch (error) {
      if (error instanceof TlaError) return [];
      throw error;
    }
  });
  return (values) => sets.find(({ members }) => members.size === values.size && [...values].every((v) => members.has(v)))?.name;
}

/** Where the specification has an action, and what there is to know of it. */
function aboutAction(model: Model, action: string, spec: string): string {
  const defined = model.module.lookup(action);
  if (defined?.k !== 'op') return `${spec}.`;
  const place = `${spec.replace(/[^/]*$/, '')}${basename(defined.loc.source.path)}:${defined.loc.line}.`;
  const next = model.next?.x;
  if (next?.k === 'call' && next.op === defined)
    return `${place}\n * These steps have no name. Give each an operator in the specification, so that they can be told apart.\n`;
  const chosen = choices(defined);
  if (chosen.length === 0) return place;
  return `${place}\n * It finds ${chosen.join(', ')} for itself. Where that leaves a choice, the code's action needs a field for it: list each choice in binding.ts.\n`;
}

/** What is bound by an \\E around next values. */
function choices(op: OpSym): readonly string[] {
  const names: string[] = [];
  const visit = (x: X): void => {
    if (x.k === 'quant' && x.q === 'E' && levelOf(x.body) >= 2) names.push(...x.bounds.flatMap((b) => b.syms.map((s) => s.name)));
    forEachChild(x, visit);
  };
  if (op.body !== undefined) visit(op.body);
  return [...new Set(names)];
}

/** A configuration that fits the specification. */
interface Brought {
  /** Its name in the project. */
  readonly file: string;
  readonly text: string;
  readonly model: Model;
}

interface Specification {
  readonly name: string;
  /** The files of the specification, by the names that they must have; the first one is its own. */
  readonly modules: ReadonlyMap<string, Source>;
  /** The one to begin with is the first. */
  readonly configs: readonly Brought[];
  readonly learned: Learned;
  /** What whoever brought it has to know, in sentences. */
  readonly notes: readonly string[];
}

/** So many states show what the values look like. */
const MAX_STATES = 20_000;
/** So many show whether a guess makes sense. */
const FEW = 300;
/** Values that are tried for a constant that has none, the likeliest first. */
function guessesFor(constant: string): readonly string[] {
  const letter = constant.toLowerCase().slice(0, 1);
  const [set, itself] = [`{${letter}1, ${letter}2}`, constant];
  const isNothing = /^(no(ne|thing|t?[A-Z_])|nil|null|empty|undef)/i.test(constant);
  return [...(isNothing ? [itself, set] : [set, itself]), '2', '{1, 2}', 'TRUE'];
}
const MOST_GUESSES = 200;
const GUESSED = '\\* The values of the constants are a guess. Choose your own, small enough to explore all states.';

/** @throws TlaError where the specification has an error, or nothing can be said of it without a configuration */
async function bring(cwd: string, path: string): Promise<Specification> {
  const { spec, read } = findModule(cwd, path, {});
  const name = /^\s*-{4,}\s*MODULE\s+(\w+)/m.exec(spec.text)?.[1] ?? basename(spec.path, '.tla');
  const modules = new Map([[name, spec]]);
  // The file may be called otherwise here; in the project it is called as its module.
  const root: Source = { path: join(dirname(spec.path), `${name}.tla`), text: spec.text };
  const load = async (config: Source): Promise<Model> => {
    const { model } = await makeModel(cwd, root, config, (module, from) => {
      const found = read(module, from);
      if (found !== undefined) modules.set(module, found);
      return found;
    });
    return model;
  };
  const notes: string[] = [];
  const configs = await configsOf(cwd, spec, name, load, notes);
  if (configs.length === 0) configs.push(await guessed(loadModule(root, read), load, notes));
  const [first] = configs;
  if (first === undefined) throw new Error('internal: there is no configuration');
  return { name, modules, configs, learned: learn(first.model, { maxStates: MAX_STATES, partial: true }), notes };
}

type Load = (config: Source) => Promise<Model>;

/** The configurations beside the specification that are not of another one: that of its own name first. */
async function configsOf(cwd: string, spec: Source, name: string, load: Load, notes: string[]): Promise<Brought[]> {
  const folder = dirname(spec.path);
  const files = readdirSync(resolve(cwd, folder)).sort();
  const stems = files.filter((f) => f.endsWith('.tla')).map((f) => basename(f, '.tla'));
  const own = basename(spec.path, '.tla');
  const owner = (config: string): string | undefined =>
    stems.filter((stem) => config === `${stem}.cfg` || config.startsWith(`${stem}_`)).sort((a, b) => b.length - a.length)[0];
  const candidates = configsIn(cwd, folder).filter((f) => [own, undefined].includes(owner(basename(f))));
  candidates.sort((a, b) => Number(b === `${own}.cfg`) - Number(a === `${own}.cfg`));
  const found: Brought[] = [];
  for (const file of candidates) {
    const path = join(folder, file);
    const text = readText(cwd, path, 'The configuration');
    try {
      const model = await load({ path, text });
      if (model.next === undefined) throw usageError('it names neither SPECIFICATION nor INIT and NEXT');
      found.push({ file: file === `${own}.cfg` ? `${name}.cfg` : basename(file), text, model });
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      // What is wrong with the specification itself is no matter of its configurations.
      if (error.errorClass === 'parse' || error.errorClass === 'unsupported') throw error;
      notes.push(`${path} was left out: ${error.message}`);
    }
  }
  return found;
}

/** A configuration for a specification that has none: what it leaves open is tried until the specification can take steps. */
async function guessed(module: ResolvedModule, load: Load, notes: string[]): Promise<Brought> {
  const file = `${module.name}.cfg`;
  const behaviour = behaviourOf(module);
  const constants = module.constants.map((c) => c.name);
  const guesses = constants.map(guessesFor);
  const total = Math.min(
    guesses.reduce((product, g) => product * g.length, 1),
    MOST_GUESSES,
  );
  for (let n = 0; n < total && behaviour !== undefined; n++) {
    const values = constants.map(
      (c, i) => `  ${c} = ${guesses[i]?.[Math.floor(n / (guesses[i]?.length ?? 1) ** i) % (guesses[i]?.length ?? 1)]}`,
    );
    const text = [...(values.length === 0 ? [] : [GUESSED, 'CONSTANTS', ...values]), behaviour, ''].join('\n');
    const model = await runs(load, { path: file, text });
    if (model === undefined) continue;
    const open = constants.length === 0 ? '' : `. The values of ${constants.join(', ')} in it are a guess: check them first`;
    notes.push(`The specification had no configuration, so init wrote spec/${file}${open}`);
    return { file, text, model };
  }
  const needed = [
    ...(constants.length === 0 ? [] : [`a value for ${constants.join(', ')}`]),
    behaviour === undefined ? 'SPECIFICATION, or INIT and NEXT' : behaviour.replace('\n', ' and '),
  ];
  throw usageError(
    `${module.name} has no configuration, and init could not guess one. Write ${file} beside it, with ${needed.join(', and ')}. Nothing was written`,
  );
}

/** What the configuration has to name; undefined where the names do not tell. */
function behaviourOf(module: ResolvedModule): string | undefined {
  if (module.lookup('Init') !== undefined && module.lookup('Next') !== undefined) return 'INIT Init\nNEXT Next';
  const formulas = module.definitions
    .filter((d) => d.params.length === 0 && d.body !== undefined && levelOf(d.body) === 3)
    .map((d) => d.name);
  const [name] = [...formulas.filter((f) => /spec/i.test(f)), ...formulas];
  return name === undefined ? undefined : `SPECIFICATION ${name}`;
}

/** The model, if it can take a step. */
async function runs(load: Load, config: Source): Promise<Model | undefined> {
  try {
    const model = await load(config);
    return (learn(model, { maxStates: FEW, partial: true }).states ?? 0) > 1 ? model : undefined;
  } catch (error) {
    if (error instanceof TlaError) return undefined;
    throw error;
  }
}
