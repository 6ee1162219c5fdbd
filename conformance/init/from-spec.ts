/** Makes the project for `lockstep init --from`: the user's specification, its types, and skeletons of the code, the binding and a test. */
import { existsSync, readdirSync } from 'node:fs';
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
import { readText } from '../engines/read.ts';
import { findModule } from '../project/spec-files.ts';
import { shellLine } from '../text/escape.ts';
import { emit } from '../tla-to-ts/emit.ts';
import { type Learned, learn } from '../tla-to-ts/learn.ts';
import { bindingText, codeText, type SkeletonInput, testText } from '../tla-to-ts/skeleton.ts';
import { commonFiles, npmSettings, ownOrigin, type ProjectFile } from './project.ts';

interface FromProject {
  readonly files: readonly ProjectFile[];
  /** The common files that already exist, and are left unchanged. */
  readonly kept: readonly string[];
  readonly notes: readonly string[];
  readonly title: string;
  /** The command that installs what the project needs. */
  readonly install: string;
}

/** The skeleton lists the initial states only if there are at most this many. */
const MAX_INITIAL = 4;

/** Larger sets are not considered as the domain of a parameter. */
const MAX_SET_SIZE = 1000;

/** @param folder the folder of the project @throws TlaError */
export async function projectFrom(cwd: string, path: string, folder: string): Promise<FromProject> {
  const brought = await loadUserSpec(cwd, path);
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
    title: `a project for ${brought.name}, with stubs for the code`,
  };
}

/** The `npm install` command. It adds the settings and packages from the files that were not written. @param kept the common files that already existed */
function installing(kept: readonly ProjectFile[], project: string): string {
  const manifest = kept.find(({ path }) => path === 'package.json');
  const settings = kept.some(({ path }) => path === '.npmrc') ? npmSettings(ownOrigin(project)) : [];
  const install = ['npm install', ...settings.map((setting) => `--${setting}`)].join(' ');
  if (manifest === undefined) return install;
  const { devDependencies: needed = {} }: { readonly devDependencies?: Readonly<Record<string, string>> } = JSON.parse(manifest.text);
  return [install, '--save-dev', ...Object.entries(needed).map(([name, version]) => `${name}@${version}`)].join(' ');
}

/** Files that are already inside the project stay in place. Other files are copied into `spec`. */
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

/** The initial states, or an empty list if there are too many. */
function initialOf(model: Model): readonly (readonly number[])[] {
  const found = withProgram(withoutProperties(model), initialStatesOf);
  const distinct = [...new Map(found.map((values) => [values.join(), values])).values()];
  return distinct.length > MAX_INITIAL ? [] : distinct;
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
      if (!heap.isSet(value) || heap.sizeBound(value) > MAX_SET_SIZE) return [];
      const set = heap.norm(value);
      return [{ name, members: new Set(Array.from({ length: heap.size(set) }, (_, i) => heap.elem(set, i))) }];
    } catch (error) {
      if (error instanceof TlaError) return [];
      throw error;
    }
  });
  return (values) => sets.find(({ members }) => members.size === values.size && [...values].every((v) => members.has(v)))?.name;
}

/** The comment for an action in the skeleton: its location, and hints for implementing it. */
function aboutAction(model: Model, action: string, spec: string): string {
  const defined = model.module.lookup(action);
  if (defined?.k !== 'op') return `${spec}.`;
  const place = `${spec.replace(/[^/]*$/, '')}${basename(defined.loc.source.path)}:${defined.loc.line}.`;
  const next = model.next?.x;
  if (next?.k === 'call' && next.op === defined)
    return `${place}\n * These steps have no name. Give each an operator in the specification, so that they can be told apart.\n`;
  const chosen = choices(defined);
  if (chosen.length === 0) return place;
  return `${place}\n * The action chooses ${chosen.join(', ')} itself. If several values are possible, add a field to the code's action, and list each value in binding.ts.\n`;
}

/** The variables that an action binds with an existential quantifier around a primed expression. */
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
interface UserConfig {
  /** The file name in the project. */
  readonly file: string;
  readonly text: string;
  readonly model: Model;
}

interface Specification {
  readonly name: string;
  /** The source of each module, by module name. The root module comes first. */
  readonly modules: ReadonlyMap<string, Source>;
  /** The default configuration comes first. */
  readonly configs: readonly UserConfig[];
  readonly learned: Learned;
  /** Notes to print for the user. */
  readonly notes: readonly string[];
}

/** The number of states from which the types are inferred. */
const MAX_STATES = 20_000;

/** The number of states that are explored to test a guessed configuration. */
const TRIAL_STATES = 300;

/** The values to try for a constant, most likely first. */
function guessesFor(constant: string): readonly string[] {
  const letter = constant.toLowerCase().slice(0, 1);
  const [set, itself] = [`{${letter}1, ${letter}2}`, constant];
  const isNothing = /^(no(ne|thing|t?[A-Z_])|nil|null|empty|undef)/i.test(constant);
  return [...(isNothing ? [itself, set] : [set, itself]), '2', '{1, 2}', 'TRUE'];
}

const MAX_GUESSES = 200;

const GUESSED = '\\* The values of the constants are a guess. Choose your own, small enough to explore all states.';

/** Loads the user's specification and its configurations. @throws TlaError if the specification has an error, or if no configuration can be found or guessed */
async function loadUserSpec(cwd: string, path: string): Promise<Specification> {
  const { spec, read } = findModule(cwd, path, {});
  const name = /^\s*-{4,}\s*MODULE\s+(\w+)/m.exec(spec.text)?.[1] ?? basename(spec.path, '.tla');
  const modules = new Map([[name, spec]]);
  // In the project the file is named after its module, whatever its name is now.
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

/** The configurations in the specification's folder, except those named after another module. The one with the specification's name comes first. */
async function configsOf(cwd: string, spec: Source, name: string, load: Load, notes: string[]): Promise<UserConfig[]> {
  const folder = dirname(spec.path);
  const files = readdirSync(resolve(cwd, folder)).sort();
  const stems = files.filter((f) => f.endsWith('.tla')).map((f) => basename(f, '.tla'));
  const own = basename(spec.path, '.tla');
  const owner = (config: string): string | undefined =>
    stems.filter((stem) => config === `${stem}.cfg` || config.startsWith(`${stem}_`)).sort((a, b) => b.length - a.length)[0];
  const candidates = configsIn(cwd, folder).filter((f) => [own, undefined].includes(owner(basename(f))));
  candidates.sort((a, b) => Number(b === `${own}.cfg`) - Number(a === `${own}.cfg`));
  const found: UserConfig[] = [];
  for (const file of candidates) {
    const path = join(folder, file);
    const text = readText(cwd, path, 'The configuration');
    try {
      const model = await load({ path, text });
      if (model.next === undefined) throw usageError('it names neither SPECIFICATION nor INIT and NEXT');
      found.push({ file: file === `${own}.cfg` ? `${name}.cfg` : basename(file), text, model });
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      // These errors are in the specification itself, so no other configuration would help.
      if (error.errorClass === 'parse' || error.errorClass === 'unsupported') throw error;
      notes.push(`${path} was left out: ${error.message}`);
    }
  }
  return found;
}

/** Guesses a configuration by trying values for the constants until the specification can take a step. */
async function guessed(module: ResolvedModule, load: Load, notes: string[]): Promise<UserConfig> {
  const file = `${module.name}.cfg`;
  const behaviour = behaviourOf(module);
  const constants = module.constants.map((c) => c.name);
  const guesses = constants.map(guessesFor);
  const total = Math.min(
    guesses.reduce((product, g) => product * g.length, 1),
    MAX_GUESSES,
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

/** The INIT and NEXT lines, or the SPECIFICATION line, guessed from the definitions. Undefined if none fits. */
function behaviourOf(module: ResolvedModule): string | undefined {
  if (module.lookup('Init') !== undefined && module.lookup('Next') !== undefined) return 'INIT Init\nNEXT Next';
  const formulas = module.definitions
    .filter((d) => d.params.length === 0 && d.body !== undefined && levelOf(d.body) === 3)
    .map((d) => d.name);
  const [name] = [...formulas.filter((f) => /spec/i.test(f)), ...formulas];
  return name === undefined ? undefined : `SPECIFICATION ${name}`;
}

/** Loads a model, and returns it if it can take a step. */
async function runs(load: Load, config: Source): Promise<Model | undefined> {
  try {
    const model = await load(config);
    return (learn(model, { maxStates: TRIAL_STATES, partial: true }).states ?? 0) > 1 ? model : undefined;
  } catch (error) {
    if (error instanceof TlaError) return undefined;
    throw error;
  }
}
