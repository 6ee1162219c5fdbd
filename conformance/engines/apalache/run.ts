/** Starts Apalache in its own scratch folder, isolated from the user's Apalache settings. */

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { TlaError } from '../../checker/index.ts';
import { isFolder, isRegularFile } from '../../support/index-node.ts';
import { type Limits, ofEngine, withScratch } from '../process/guarded.ts';
import { shippedImports } from '../sources.ts';
import type { Evidence } from './outcome.ts';

/** Options for starting Apalache. */
export interface LaunchOptions {
  /** The path of a Java executable to use instead of the one in PATH. */
  readonly java?: string;
  /**
   * The size of the Java heap in megabytes, which excludes the solver's memory. Default: 4096, set
   * by the launcher.
   */
  readonly heap?: number;
}

export interface RunOptions {
  readonly limits?: Limits;
  /** Called with each line that Apalache writes to stdout. */
  readonly onLine?: (line: string) => void;
  /** Polled ten times a second. If it returns true, Apalache is killed. */
  readonly interrupted?: () => boolean;
}

/** The results of a run, collected before its folder was removed. */
export interface Run extends Evidence {
  readonly seconds: number;
  /** The contents of the `--output` file, if there is one. */
  readonly output: string | undefined;
}

const TRACE = /^(violation|example)(\d+)\.itf\.json$/;
/** The subfolder of the scratch folder for the run's files. */
const RUN = 'run';
const OUTPUT = 'output.json';

/**
 * Returns the launcher in the folder of an unpacked release, or `path` itself if it is not a
 * folder.
 */
export function launcherOf(path: string): string {
  return isFolder('.', path)
    ? join(path, 'bin', process.platform === 'win32' ? 'apalache-mc.bat' : 'apalache-mc')
    : path;
}

/** Creates the folders that a run writes to. */
export function prepare(folder: string): void {
  for (const name of ['tmp', 'out', RUN]) mkdirSync(join(folder, name));
}

/** Returns the options that confine Apalache's output and settings to the scratch folder. */
export function contained(folder: string, settings: object = {}): readonly string[] {
  const config = join(folder, 'settings.json');
  writeFileSync(config, JSON.stringify(settings));
  return [
    `--config-file=${config}`,
    `--out-dir=${join(folder, 'out')}`,
    `--run-dir=${join(folder, RUN)}`,
  ];
}

/**
 * Returns the path to pass to Apalache. It looks for modules only beside the specification, so with
 * library folders all modules are copied into one folder. The first module of each name wins.
 * @throws TlaError `usage` if the file or a folder is missing
 */
export function specFile(folder: string, spec: string, libraries: readonly string[]): string {
  if (!isRegularFile(spec))
    throw new TlaError('usage', `The specification ${spec} cannot be read: there is no such file`);
  const shipped = shippedImports({ spec, libraries });
  if (libraries.length + shipped.length === 0) return resolve(spec);
  const together = join(folder, 'spec');
  mkdirSync(together);
  for (const path of [spec, ...shipped]) copyFileSync(path, join(together, basename(path)));
  for (const library of [dirname(spec), ...libraries]) {
    if (!existsSync(library))
      throw new TlaError(
        'usage',
        `The library folder ${library} cannot be read: there is no such folder`,
      );
    for (const name of readdirSync(library)) {
      const copy = join(together, name);
      if (name.endsWith('.tla') && !existsSync(copy) && isRegularFile(join(library, name)))
        copyFileSync(join(library, name), copy);
    }
  }
  return join(together, basename(spec));
}

/**
 * Environment variables that Apalache reads as options. The options from `contained` override its
 * other variables.
 */
const SETTINGS: readonly string[] = [
  'SMT_ENCODING',
  'SMT_SOLVER',
  'PROFILING',
  'WRITE_INTERMEDIATE',
];

/** Returns the launcher's environment variables. A value of `undefined` removes the variable. */
export function environmentOf(
  launcher: string,
  folder: string,
  { java, heap }: LaunchOptions,
): NodeJS.ProcessEnv {
  const { JVM_ARGS = '', PATH = '' } = process.env;
  if (heap !== undefined && !(Number.isSafeInteger(heap) && heap > 0))
    throw new RangeError(`heap must be megabytes, not ${heap}`);
  const args = [
    JVM_ARGS,
    // Without this option, a killed Java leaves a file in the system's temporary folder.
    '-XX:-UsePerfData',
    // Before 0.59, ~/.tlaplus/apalache.cfg is read even with --config-file. "." is the scratch
    // folder; the launcher would split a path with spaces.
    '-Duser.home=.',
    ...(heap === undefined ? [] : [`-Xmx${heap}m`]),
  ];
  // APALACHE_JAR would replace the jar of the release that was chosen.
  const hidden = isRegularFile(join(dirname(launcher), '..', 'lib', 'apalache.jar'))
    ? [...SETTINGS, 'APALACHE_JAR']
    : SETTINGS;
  return {
    ...Object.fromEntries(hidden.map((name) => [name, undefined])),
    TMPDIR: join(folder, 'tmp'),
    JVM_ARGS: args.join(' ').trim(),
    ...(java === undefined ? {} : { PATH: `${dirname(java)}${delimiter}${PATH}` }),
  };
}

/**
 * Runs an Apalache command.
 * @param args builds the arguments from the scratch folder's path
 * @throws EngineFailure if Apalache cannot be started
 */
export async function runApalache(
  launcher: string,
  args: (folder: string) => readonly string[],
  { limits, onLine, interrupted, ...launch }: LaunchOptions & RunOptions,
): Promise<Run> {
  return withScratch(async (scratch) => {
    prepare(scratch.folder);
    const lines: Record<'stdout' | 'stderr', string[]> = { stdout: [], stderr: [] };
    const command = {
      program: launcher,
      args: args(scratch.folder),
      env: environmentOf(launcher, scratch.folder, launch),
    };
    const keep = (line: string, stream: 'stdout' | 'stderr'): void => {
      lines[stream].push(line);
      if (stream === 'stdout') onLine?.(line);
    };
    const ended = await ofEngine(
      'apalache',
      scratch.run(command, { limits, interrupted, onLine: keep }),
    );
    const output = join(scratch.folder, OUTPUT);
    const json = isRegularFile(output) ? readFileSync(output, 'utf8') : undefined;
    return { ...ended, ...lines, files: tracesIn(join(scratch.folder, RUN)), output: json };
  });
}

/**
 * Returns the argument that makes `typecheck` and `parse` write the intermediate representation.
 */
export function outputTo(folder: string): string {
  return `--output=${join(folder, OUTPUT)}`;
}

function tracesIn(folder: string): Evidence['files'] {
  const found = readdirSync(folder).flatMap((name) => {
    const [, prefix, index] = TRACE.exec(name) ?? [];
    return prefix === undefined ? [] : [{ name, order: Number(index) }];
  });
  return found
    .sort((a, b) => a.order - b.order)
    .map(({ name }) => ({ name, text: readFileSync(join(folder, name), 'utf8') }));
}
