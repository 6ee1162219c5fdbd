/**
 * Makes the project for `lockstep init --from`: the user's specification, its types, and skeletons
 * of the code, the binding and a test.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, posix, relative, resolve, sep } from 'node:path';
import {
  initUpTo,
  levelOf,
  loadModule,
  type Model,
  orUndefined,
  type ResolvedModule,
  type Source,
  successorsOf,
  TlaError,
  usageError,
  withoutProperties,
  withProgram,
} from '../../checker/index.ts';
import { configsIn, makeModel, orShipped } from '../../engines/index-node.ts';
import { findModule } from '../../runner/index-node.ts';
import { shellWords } from '../../support/index.ts';
import { readText } from '../../support/index-node.ts';
import { emit } from '../tla-to-ts/emit.ts';
import { type Learned, learn } from '../tla-to-ts/learn.ts';
import { liveSkeleton } from '../tla-to-ts/live-skeleton.ts';
import { pureSkeleton } from '../tla-to-ts/skeleton.ts';
import type { SkeletonInput } from '../tla-to-ts/stubs.ts';
import { constantSetsOf } from './constant-sets.ts';
import { choicesOf, unnamedSteps } from './hints.ts';
import { filesOf, npmSettings, ownOrigin, type ProjectFile } from './project.ts';
import { shippedModel, shippedPath } from './shipped-model.ts';

interface FromProject {
  readonly files: readonly ProjectFile[];
  /** The common files that already exist, and are left unchanged. */
  readonly kept: readonly string[];
  readonly notes: readonly string[];
  readonly title: string;
  /** The command that installs what the project needs. */
  readonly install: string;
}

const USE_LIVE =
  'The stubs are pure functions. If your code is a class or another object with state, run init with --live instead.';

const useChoices = (live: boolean): string =>
  `Some actions choose a value from the state. To pass it to your code, use SPEC_WITH_CHOICES, and list the \`${live ? 'actions' : 'events'}\` in binding.ts.`;

const ONE_MODEL =
  'The configuration is one of the shipped models, and may leave actions out. If the test says that some are never taken, ' +
  'add models from node_modules/lockstep-consensus/spec, or add the line that it prints to the binding.';

/**
 * @param folder the folder of the project
 * @param live whether the code is a class with a stateful binding, instead of pure functions
 * @throws TlaError
 */
export async function projectFrom(
  cwd: string,
  path: string,
  folder: string,
  live = false,
): Promise<FromProject> {
  const brought = await loadUserSpec(cwd, path);
  const { specFolder, files: specFiles } = placed(cwd, brought, folder);
  const spec = posix.join(specFolder, `${brought.name}.tla`);
  const { input, hints } = skeletonOf(brought, spec, live);
  const { code, binding, test } = live ? liveSkeleton(input) : pureSkeleton(input);
  const [first] = brought.configs;
  const config =
    first.file === `${brought.name}.cfg` ? [] : ['--config', spec.replace(/[^/]*$/, first.file)];
  const command = shellWords([
    'lockstep',
    'codegen',
    spec,
    ...config,
    '--live',
    '--out',
    'types.ts',
  ]);
  const common = filesOf(undefined, folder);
  const kept = common.filter((f) => existsSync(join(folder, f.path)));
  return {
    files: [
      ...common.filter((f) => !kept.includes(f)),
      ...specFiles,
      { path: 'types.ts', text: emit(brought.learned, [command], 'json') },
      { path: `src/${input.name}.ts`, text: code },
      { path: 'binding.ts', text: binding },
      { path: `test/${input.name}.test.ts`, text: test },
    ],
    kept: kept.map((f) => f.path),
    notes: [
      ...brought.notes,
      ...hints,
      ...([...brought.learned.choices.values()].flat().length > 0 ? [useChoices(live)] : []),
      ...(live ? [] : [USE_LIVE]),
    ],
    install: installing(kept, folder),
    title: `a project for ${brought.name}, with stubs for the code`,
  };
}

/**
 * The `npm install` command. It adds the settings and packages from the files that were not
 * written.
 * @param kept the common files that already existed
 */
function installing(kept: readonly ProjectFile[], project: string): string {
  const manifest = kept.find(({ path }) => path === 'package.json');
  const settings = kept.some(({ path }) => path === '.npmrc')
    ? npmSettings(ownOrigin(project))
    : [];
  const install = ['npm install', ...settings.map((setting) => `--${setting}`)].join(' ');
  if (manifest === undefined) return install;
  const {
    devDependencies: needed = {},
  }: { readonly devDependencies?: Readonly<Record<string, string>> } = JSON.parse(manifest.text);
  return [
    install,
    '--save-dev',
    ...Object.entries(needed).map(([name, version]) => `${name}@${version}`),
  ].join(' ');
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
  const isHere =
    own?.isShipped !== true &&
    !inside.startsWith('..') &&
    resolve(folder, inside) === from &&
    basename(own?.path ?? '') === `${name}.tla`;
  const specFolder = isHere ? inside.split(sep).join('/') : 'spec';
  const all = [
    ...[...modules].map(([module, { text }]) => ({ path: `${module}.tla`, text })),
    ...configs.map(({ file, text }) => ({ path: file, text })),
  ].map((f) => ({ ...f, path: posix.join(specFolder, f.path) }));
  return { specFolder, files: isHere ? all.filter((f) => !existsSync(join(folder, f.path))) : all };
}

function skeletonOf(
  { name, configs, learned }: Specification,
  spec: string,
  live: boolean,
): { readonly input: SkeletonInput; readonly hints: readonly string[] } {
  const [{ model }] = configs;
  const sets = constantSetsOf(model);
  const hints = unnamedSteps(model, learned, sets);
  const input: SkeletonInput = {
    learned,
    heap: model.heap,
    name: name
      .replace(/([a-z0-9])([A-Z])/g, '$1-$2')
      .replaceAll('_', '-')
      .toLowerCase(),
    spec,
    models: configs.map(({ file }, i) => ({
      name: modelName(file, name, i),
      config: file,
      size: i === 0 ? 'default' : 'large',
    })),
    ...initialOf(model),
    about: (action) => aboutAction(model, action, spec, hints, live),
  };
  return { input, hints };
}

function modelName(file: string, module: string, i: number): string {
  const own = basename(file, '.cfg');
  return i === 0 ? 'default' : own.replace(new RegExp(`^${module}_`), '');
}

function initialOf(model: Model): Pick<SkeletonInput, 'startCount' | 'start'> {
  return withProgram(withoutProperties(model), (program) => {
    const found = new Map<string, readonly number[]>();
    const take = (): void => void found.set(program.readT().join(), program.readT());
    initUpTo(program, MAX_STATES, { action: -1, steps: false, offer: () => true, take });
    const states = [...found.values()];
    const canMove = (state: readonly number[]): boolean =>
      orUndefined(() => successorsOf(program, state))?.some(
        ({ values }) => values.join() !== state.join(),
      ) === true;
    return {
      startCount: states.length,
      start: states.find(canMove) ?? states[0] ?? [],
    };
  });
}

/**
 * The comment for an action in the skeleton: its location, and hints for implementing it.
 * @param unnamed the hints for the next-state relation
 */
function aboutAction(
  model: Model,
  action: string,
  spec: string,
  unnamed: readonly string[],
  live: boolean,
): readonly string[] {
  const defined = model.module.lookup(action);
  const place =
    defined?.k === 'op'
      ? `${projectPath(defined.loc.source, spec)}:${defined.loc.line}.`
      : `${spec}.`;
  if (action === model.next?.name && unnamed.length > 0) return [place, ...unnamed];
  const chosen = defined?.k === 'op' ? choicesOf(defined) : [];
  if (chosen.length === 0) return [place];
  const advice = live
    ? 'The method may take any one of the possible values.'
    : 'If several values are possible, add a parameter, and list each value under `events` in binding.ts.';
  return [place, `The action chooses ${chosen.join(', ')} itself. ${advice}`];
}

function projectPath({ path, isShipped }: Source, spec: string): string {
  const folder =
    isShipped === true
      ? `node_modules/lockstep-consensus/spec/${basename(dirname(path))}/`
      : spec.replace(/[^/]*$/, '');
  return folder + basename(path);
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
  readonly configs: readonly [UserConfig, ...UserConfig[]];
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
  const set = `{${letter}1, ${letter}2}`;
  const isNothing = /^(no(ne|thing|t?[A-Z_])|nil|null|empty|undef)/i.test(constant);
  return [...(isNothing ? [constant, set] : [set, constant]), '2', '{1, 2}', 'TRUE'];
}

const MAX_GUESSES = 200;

const GUESSED =
  '\\* The values of the constants are a guess. Choose your own, small enough to explore all states.';

/**
 * Loads the user's specification and its configurations.
 * @throws TlaError if the specification has an error, or if no configuration can be found or
 *   guessed
 */
async function loadUserSpec(cwd: string, path: string): Promise<Specification> {
  const shipped = shippedPath(cwd, path);
  const made = shipped === undefined ? undefined : shippedModel(shipped);
  const { spec, read } =
    made === undefined
      ? findModule(cwd, shipped ?? path, {})
      : { ...made, read: orShipped(() => undefined) };
  const name = /^\s*-{4,}\s*MODULE\s+(\w+)/m.exec(spec.text)?.[1] ?? basename(spec.path, '.tla');
  const modules = new Map([[name, spec]]);
  // In the project the file is named after its module, whatever its name is now.
  const root: Source = { path: join(dirname(spec.path), `${name}.tla`), text: spec.text };
  const load = async (config: Source): Promise<Model> => {
    const { model } = await makeModel(cwd, root, config, (module, from) => {
      const found = read(module, from);
      if (found !== undefined && found.isShipped !== true) modules.set(module, found);
      return found;
    });
    return model;
  };
  const notes: string[] = made === undefined ? [] : [ONE_MODEL];
  const configs =
    made === undefined
      ? await configsOf(cwd, spec, name, load, notes)
      : [{ file: made.config.path, text: made.config.text, model: await load(made.config) }];
  // A guess needs another name than an unusable configuration, which stays in place if the project
  // is in the same folder.
  const isTaken = existsSync(resolve(cwd, dirname(spec.path), `${name}.cfg`));
  const first =
    configs[0] ??
    (await guessed(loadModule(root, read), `${name}${isTaken ? '_guess' : ''}.cfg`, load, notes));
  const learned = learn(first.model, { maxStates: MAX_STATES, partial: true, live: true });
  return { name, modules, configs: [first, ...configs.slice(1)], learned, notes };
}

type Load = (config: Source) => Promise<Model>;

/**
 * The configurations in the specification's folder, except those named after another module. The
 * one with the specification's name comes first.
 */
async function configsOf(
  cwd: string,
  spec: Source,
  name: string,
  load: Load,
  notes: string[],
): Promise<UserConfig[]> {
  const folder = dirname(spec.path);
  const files = readdirSync(resolve(cwd, folder)).sort();
  const stems = files.filter((f) => f.endsWith('.tla')).map((f) => basename(f, '.tla'));
  const own = basename(spec.path, '.tla');
  const owner = (config: string): string | undefined =>
    stems
      .filter((stem) => config === `${stem}.cfg` || config.startsWith(`${stem}_`))
      .sort((a, b) => b.length - a.length)[0];
  const candidates = configsIn(cwd, folder).filter((f) =>
    [own, undefined].includes(owner(basename(f))),
  );
  candidates.sort((a, b) => Number(b === `${own}.cfg`) - Number(a === `${own}.cfg`));
  const found: UserConfig[] = [];
  for (const file of candidates) {
    const path = join(folder, file);
    const text = readText(cwd, path, 'The configuration');
    try {
      const model = await load({ path, text });
      if (model.next === undefined)
        throw usageError('it names neither SPECIFICATION nor INIT and NEXT');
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

/**
 * Guesses a configuration by trying values for the constants until the specification can take a
 * step.
 */
async function guessed(
  module: ResolvedModule,
  file: string,
  load: Load,
  notes: string[],
): Promise<UserConfig> {
  const behaviour = behaviourOf(module);
  const constants = module.constants.map((c) => c.name);
  const combinations = constants.reduce((product, c) => product * guessesFor(c).length, 1);
  for (let n = 0; n < Math.min(combinations, MAX_GUESSES) && behaviour !== undefined; n++) {
    // Each digit of `n` chooses the value of one constant.
    const values = constants
      .map(guessesFor)
      .map((all, i) => `  ${constants[i]} = ${all[Math.floor(n / all.length ** i) % all.length]}`);
    const text = [
      ...(values.length === 0 ? [] : [GUESSED, 'CONSTANTS', ...values]),
      behaviour,
      '',
    ].join('\n');
    const model = await runs(load, { path: file, text });
    if (model === undefined) continue;
    const open =
      constants.length === 0
        ? ''
        : `. The values of ${constants.join(', ')} in it are a guess: check them first`;
    notes.push(`The specification had no usable configuration, so init wrote ${file}${open}`);
    return { file, text, model };
  }
  const needed = [
    ...(constants.length === 0 ? [] : [`a value for ${constants.join(', ')}`]),
    behaviour === undefined ? 'SPECIFICATION, or INIT and NEXT' : behaviour.replace('\n', ' and '),
  ];
  const advice = `Write ${module.name}.cfg beside it, with ${needed.join(', and ')}. Nothing was written`;
  throw usageError(
    [
      `${module.name} has no usable configuration, and init could not guess one. ${advice}`,
      ...notes,
    ].join('\n'),
  );
}

/**
 * The INIT and NEXT lines, or the SPECIFICATION line, guessed from the definitions. Undefined if
 * none fits.
 */
function behaviourOf(module: ResolvedModule): string | undefined {
  if (module.lookup('Init') !== undefined && module.lookup('Next') !== undefined)
    return 'INIT Init\nNEXT Next';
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
    return (learn(model, { maxStates: TRIAL_STATES, partial: true }).states ?? 0) > 1
      ? model
      : undefined;
  } catch (error) {
    if (error instanceof TlaError) return undefined;
    throw error;
  }
}
