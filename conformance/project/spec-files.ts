/** The files that a command line names: a specification with its configuration, which options amend or replace, and what is to be written. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { orUndefined, TlaError, usageError } from '../checker/common/errors.ts';
import { type Loc, loadModule, type Model, type ModuleReader, type Source } from '../checker/index.ts';
import {
  type Config,
  cfgTokens,
  configInModuleFile,
  levelOfOperator,
  type OpSym,
  parseConfig,
  type ResolvedModule,
} from '../checker/internal.ts';
import { configsIn, movedConfig } from '../engines/config-files.ts';
import { makeModel, moduleReader, untranslatedHint } from '../engines/embedded/load.ts';
import type { ModelSources } from '../engines/engine.ts';
import { isFile, isFolder } from '../engines/files.ts';
import { isPipe, readText } from '../engines/read.ts';
import { shellLine } from '../text/escape.ts';
import { refuseUnknownConstant } from './constants.ts';
import { manifestLibraries } from './manifest.ts';

/** Where the command found what it works on. Paths are as the user would type them. */
export interface SpecFiles extends ModuleFiles {
  readonly config: Source;
}

interface ModuleFiles {
  readonly spec: Source;
  readonly read: ModuleReader;
  /** The folders in which modules are looked up after that of the specification. */
  readonly libraries: readonly string[];
}

export interface SpecOptions {
  readonly config?: string;
  /** Where none is named there need be none: then it is empty. */
  readonly configOptional?: boolean;
  readonly library?: readonly string[];
}

/** Finds the specification, its configuration (default: SPEC.cfg beside it) and its library folders. @throws TlaError `usage` */
export function findSpec(cwd: string, path: string, options: SpecOptions): SpecFiles {
  const files = findModule(cwd, path, options);
  return { ...files, config: findConfig(cwd, files.spec.path, options) };
}

/** Finds the specification and its library folders, for what needs no configuration. @throws TlaError `usage` */
export function findModule(cwd: string, path: string, options: SpecOptions): ModuleFiles {
  const specPath = withSuffix(cwd, path, '.tla');
  const spec: Source = { path: specPath, text: readText(cwd, specPath, 'The specification') };
  const folder = dirname(specPath);
  for (const library of options.library ?? []) {
    if (!isFolder(cwd, library)) throw usageError(`The library folder ${library} cannot be read: there is no such folder`);
  }
  const libraries = [...(options.library ?? []), ...manifestLibraries(cwd, folder)];
  return { spec, read: moduleReader(cwd, [folder, ...libraries]), libraries };
}

/** TLC takes names of files without the suffix, and so do we. */
function withSuffix(cwd: string, path: string, suffix: string): string {
  return path.endsWith(suffix) || isFile(cwd, path) ? path : `${path}${suffix}`;
}

function findConfig(cwd: string, specPath: string, { config: given, configOptional = false }: SpecOptions): Source {
  if (given !== undefined) {
    const path = given.endsWith('.tla') ? given : movedConfig(cwd, withSuffix(cwd, given, '.cfg'));
    const inside = path.endsWith('.tla') ? configWithin(cwd, path) : undefined;
    if (inside !== undefined) return inside;
    if (path.endsWith('.tla') && isFile(cwd, path))
      throw usageError(`${path} contains no configuration: it has no line ---- CONFIG ${basename(path, '.tla')} ----`);
    return { path, text: readText(cwd, path, 'The configuration') };
  }
  const path = specPath.replace(/(\.tla)?$/, '.cfg');
  const within = isFile(cwd, path) ? undefined : configWithin(cwd, specPath);
  if (within !== undefined) return within;
  if (!isFile(cwd, path) && configOptional) return { path, text: '' };
  if (!isFile(cwd, path))
    throw usageError(`The configuration ${path} cannot be read: there is no such file; name another one with --config`);
  return { path, text: readText(cwd, path, 'The configuration') };
}

/** A configuration in the file of the specification, after its modules, as in those that TLC writes of a trace. */
export function configWithin(cwd: string, path: string): Source | undefined {
  return isFile(cwd, path) ? configInModuleFile({ path, text: readText(cwd, path, 'The specification') }) : undefined;
}

/** Reads and resolves a specification with its configuration. @throws TlaError */
export async function loadSpec(
  cwd: string,
  path: string,
  options: SpecOptions,
): Promise<{ readonly model: Model; readonly files: SpecFiles; readonly sources: ModelSources }> {
  const files = findSpec(cwd, path, options);
  return { files, ...(await makeModel(cwd, files.spec, files.config, files.read)) };
}

/** Options that say what a configuration says. */
export interface Parts {
  readonly init?: string;
  readonly next?: string;
  readonly spec?: string;
  readonly inv?: readonly string[];
  readonly invariant?: readonly string[];
  readonly property?: readonly string[];
  /** `N=3`, `C <- Op`. */
  readonly constant?: readonly string[];
}

/** Finds a specification and its configuration, with what the command line says besides. @throws TlaError `usage` */
export function findModel(cwd: string, argv: readonly string[], spec: string, options: SpecOptions & Parts): SpecFiles {
  const files = findModule(cwd, spec, options);
  const beside = files.spec.path.replace(/(\.tla)?$/, '.cfg');
  const isThere = options.config !== undefined || isFile(cwd, beside) || configWithin(cwd, files.spec.path) !== undefined;
  if (!isThere && !saysAnything(options) && options.configOptional !== true) throw noConfiguration(cwd, argv, files, beside);
  const found = findSpec(cwd, spec, { ...options, configOptional: true });
  // The engine reports a specification that cannot be read.
  const module = options.constant === undefined ? undefined : orUndefined(() => loadModule(files.spec, files.read));
  if (module !== undefined) for (const given of options.constant ?? []) refuseUnknownConstant(module, constantOf(given).text);
  return { ...found, config: amendedText(found.config, options, isThere) };
}

/** TLC and Apalache open files by their names, and would find a pipe empty. @throws TlaError `usage` */
export function refusePipe(cwd: string, { path }: Source): void {
  if (isPipe(resolve(cwd, path))) throw usageError(`${path} is a pipe, which TLC and Apalache cannot read; save it as a file`);
}

/** Writes a configuration from the command line or a pipe to a file, for engines that read one. @returns the files, and what removes them */
export function configurationFile(cwd: string, files: SpecFiles, parts: Parts): { readonly files: SpecFiles; remove(): void } {
  refusePipe(cwd, files.spec);
  if (!saysAnything(parts) && !isPipe(resolve(cwd, files.config.path))) return { files, remove() {} };
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
  const path = join(folder, `${basename(files.spec.path, '.tla')}.cfg`);
  writeFileSync(path, files.config.text);
  return { files: { ...files, config: { ...files.config, path } }, remove: () => rmSync(folder, { recursive: true, force: true }) };
}

function saysAnything({ init, next, spec, inv, invariant, property, constant }: Parts): boolean {
  return [init, next, spec, inv, invariant, property, constant].some((part) => part !== undefined);
}

/** The text without what is said anew, which is added below it: what else it says stays in its place. */
function amendedText(config: Source, parts: Parts, isThere: boolean): Source {
  if (!saysAnything(parts)) return config;
  const said = parseConfig(config);
  const behaviour = behaviourOf(said, parts, isThere);
  const constants = (parts.constant ?? []).map(constantOf);
  const invariants = [...(parts.inv ?? []), ...(parts.invariant ?? [])];
  const lines = [
    ...behaviour,
    ...invariants.map((name) => ['INVARIANT', name] as const),
    ...(parts.property ?? []).map((name) => ['PROPERTY', name] as const),
    ...constants.map(({ text }) => ['CONSTANT', text] as const),
  ];
  const replaced = new Set(lines.map(([keyword]) => keyword));
  const drops = (keyword: string): boolean => {
    if (/^(INIT|NEXT|SPECIFICATION)$/.test(keyword)) return behaviour.length > 0;
    return (/^INVARIANTS?$/.test(keyword) && replaced.has('INVARIANT')) || (/^PROPERT(Y|IES)$/.test(keyword) && replaced.has('PROPERTY'));
  };
  const added = lines.map(([keyword, text]) => `${keyword} ${text} \\* on the command line\n`).join('');
  const rest = without(config, said, drops, new Set(constants.map(({ name }) => name)));
  // Errors name the place: without a file, it is the command line.
  return isThere ? { ...config, text: `${rest.replace(/\n?$/, '\n')}${added}` } : { path: 'the command line', text: added };
}

type Line = readonly [keyword: string, text: string];

/** What behaviours there are; nothing where the configuration goes on to say it. @throws TlaError `usage` */
function behaviourOf(said: Config, { init, next, spec }: Parts, isThere: boolean): readonly Line[] {
  if (spec !== undefined) {
    if (init !== undefined || next !== undefined)
      throw usageError('--spec names a whole specification, and --init and --next name its parts; use one or the other');
    return [['SPECIFICATION', spec]];
  }
  if (init === undefined && next === undefined && isThere) return [];
  if (said.specification !== undefined && (init === undefined || next === undefined))
    throw usageError(
      `--init and --next are needed together here: the configuration has SPECIFICATION ${said.specification.name}, which has both`,
    );
  return [
    ['INIT', init ?? said.init?.name ?? 'Init'],
    ['NEXT', next ?? said.next?.name ?? 'Next'],
  ];
}

/** A constant as the configuration would have it. @throws TlaError `usage` */
function constantOf(given: string): { readonly name: string; readonly text: string } {
  // With blanks, as `=-` and the like are symbols of their own.
  const text = given.replace(/^([^=<]*)=/, '$1 = ');
  const wrong = (why: string): TlaError =>
    usageError(`--constant needs NAME=VALUE, as in N=3 or 'S={a, b}', not ${JSON.stringify(given)}${why}`);
  let said: Config;
  try {
    said = parseConfig({ path: '--constant', text: `CONSTANT ${text}` });
  } catch (error) {
    throw error instanceof TlaError ? wrong(`: ${error.message}`) : error;
  }
  const [one, ...others] = [...said.assignments, ...said.replacements];
  const sections = cfgTokens({ path: '--constant', text }).filter((token) => KEYWORD.test(token.text));
  if (one === undefined || others.length > 0 || sections.length > 0 || /[\n\r]|\\\*/.test(text)) throw wrong('');
  return { name: one.name, text };
}

/** What a section of a configuration begins with. */
const KEYWORD =
  /^(INIT|NEXT|SPECIFICATION|VIEW|ALIAS|SYMMETRY|_PERIODIC|CONSTANTS?|INVARIANTS?|PROPERTY|PROPERTIES|(ACTION_)?CONSTRAINTS?|POSTCONDITIONS?|CHECK_DEADLOCK)$/;

/** The text with blanks in the place of sections and constants, so that the others keep their places. */
function without(config: Source, said: Config, drops: (keyword: string) => boolean, constants: ReadonlySet<string>): string {
  const lines = config.text.split('\n');
  const starts = lines.map((_, i) => lines.slice(0, i).reduce((sum, line) => sum + line.length + 1, 0));
  const offset = ({ line, col }: { readonly line: number; readonly col: number }): number => (starts[line - 1] ?? 0) + col - 1;
  const sections = cfgTokens(config)
    .filter(({ kind, text }) => kind === 'word' && KEYWORD.test(text))
    .map(({ loc, text }) => ({ at: offset(loc), drop: drops(text) }));
  const entries = [...said.assignments, ...said.replacements].map(({ loc, name, module }) => ({
    at: offset(loc),
    drop: module === undefined && constants.has(name),
  }));
  const all = [...sections, ...entries].sort((a, b) => a.at - b.at);
  return all.reduce((text, { at, drop }, i) => {
    const end = all[i + 1]?.at ?? text.length;
    return drop ? text.slice(0, at) + text.slice(at, end).replace(/[^\n]/g, ' ') + text.slice(end) : text;
  }, config.text);
}

/** Says what there is instead of a configuration: others, or operators that look like what one would name. */
function noConfiguration(cwd: string, argv: readonly string[], files: ModuleFiles, path: string): TlaError {
  const head = `The configuration ${path} cannot be read: there is no such file; name another one with --config`;
  const name = basename(files.spec.path, '.tla');
  const folder = dirname(files.spec.path);
  const others = configsIn(cwd, folder).filter((file) => basename(file).startsWith(name));
  if (others.length > 0) return usageError([`${head}. There are:`, ...others.map((file) => `  --config ${join(folder, file)}`)].join('\n'));
  const module = orUndefined(() => loadModule(files.spec, files.read));
  const options = module === undefined ? [] : suggested(module);
  if (module === undefined || options.length === 0) return usageError(head + untranslatedHint(files.spec));
  const constants = module.constants.map((constant) => constant.name);
  const values = constants.length === 0 ? '' : `, with a value for each ?`;
  return usageError(
    [
      `${head}.`,
      `${name} can be checked without one${values}:`,
      `  ${shellLine([...argv, ...options, ...constants.flatMap((constant) => ['--constant', `${constant}=?`])])}`,
    ].join('\n'),
  );
}

/** The options that name what looks like a specification, or like its parts, and like invariants. */
function suggested(module: ResolvedModule): readonly string[] {
  const find = (level: number, usual: string, pattern: RegExp): string | undefined => {
    const known = module.lookup(usual);
    const fits = (op: OpSym): boolean => op.params.length === 0 && levelOfOperator(op) === level;
    if (known?.k === 'op' && fits(known)) return usual;
    return module.definitions.find((op) => pattern.test(op.name) && fits(op))?.name;
  };
  const spec = find(3, 'Spec', /spec/i);
  const [init, next] = [find(1, 'Init', /init/i), find(2, 'Next', /next/i)];
  const invariant = find(1, 'TypeOK', /^type|inv(ariant)?$/i);
  const behaviour =
    spec !== undefined ? ['--spec', spec] : init !== undefined && next !== undefined ? ['--init', init, '--next', next] : [];
  return behaviour.length === 0 || invariant === undefined ? behaviour : [...behaviour, '--invariant', invariant];
}

/** The error with the place in its file shown as the user would type it. */
export function withShownPlace(cwd: string, error: TlaError): TlaError {
  if (error.loc === undefined) return error;
  return new TlaError(error.errorClass, error.message, shownPlace(cwd, error.loc), error.feature);
}

export function shownPlace(cwd: string, loc: Loc): Loc {
  const path = relative(cwd, loc.source.path);
  return path.startsWith('..') ? loc : { ...loc, source: { ...loc.source, path } };
}
