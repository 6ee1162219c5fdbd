/** Runs Lockstep's checker, TLC and `lockstep conform` as separate processes, as a user would. */
import { mkdtempSync, rmSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { manifestLibraries } from '../../conformance/runner/project/manifest.ts';
import type { Group } from './derived-models.ts';
import type { Task } from './models.ts';
import { type Cost, type Ended, runProcess } from './process.ts';

/** The counts that an engine reports. */
export interface Counts {
  readonly generated: number | undefined;
  readonly distinct: number | undefined;
  readonly depth: number | undefined;
}

export interface Outcome {
  readonly cost: Cost;
  readonly counts: Counts;
}

export interface Engine {
  /** As `--engines` names it. */
  readonly name: string;
  /** Runs the model to its end. @throws Error if the verdict is not the expected one */
  run(task: Task): Promise<Outcome>;
}

/** Where the programs are. */
export interface Places {
  /** The repository. */
  readonly root: string;
  /** The built command, main.js. */
  readonly bin: string;
  /** TLC's class path. */
  readonly classPath: string;
  /** The folder for TLC's output. */
  readonly scratch: string;
  /**
   * The command of another model checker, with `{spec}` and `{config}` where the files are named.
   */
  readonly peer: string | undefined;
}

/** Names of this engine and of TLC with one worker, which the tables compare. */
export const OURS = 'lockstep/1';
export const THEIRS = 'TLC/1';
export const TWO_WORKERS = 'lockstep/2';
/** Another model checker. */
export const PEER = 'peer';

/** The engines by name, in the order of the tables. */
const MAKERS: Readonly<Record<string, (name: string, places: Places) => Engine>> = {
  [OURS]: (name, places) => embedded(name, places, []),
  [TWO_WORKERS]: (name, places) => embedded(name, places, ['--workers', '2']),
  [THEIRS]: tlc,
  [PEER]: other,
};

export const ENGINES: readonly string[] = Object.keys(MAKERS);

/** The engines that run each group of models. */
const ENGINES_OF: Readonly<Record<Group, readonly string[]>> = {
  untouched: [OURS, THEIRS, PEER],
  tuned: [OURS, THEIRS, PEER],
  industrial: [OURS, THEIRS, PEER],
  long: [OURS, THEIRS, PEER],
  public: [OURS, THEIRS, PEER],
  vanlightly: [OURS, THEIRS, PEER],
  ours: [OURS, THEIRS, PEER],
  workers: [OURS, TWO_WORKERS],
  temporal: [OURS, TWO_WORKERS],
  growth: [OURS],
};

export function enginesOf(group: Group): readonly string[] {
  return ENGINES_OF[group];
}

/** @throws Error for an unknown name */
export function engineOf(name: string, places: Places): Engine {
  const make = MAKERS[name];
  if (make === undefined)
    throw new Error(`There is no engine ${name}; there are: ${ENGINES.join(', ')}`);
  return make(name, places);
}

/**
 * Lockstep and TLC both exit with 12 at a violated invariant. Lockstep exits with 21 at a limit.
 */
function expectedExit({ violated, maxStates }: Task): number {
  if (maxStates !== undefined) return 21;
  return violated === true ? 12 : 0;
}

function failure(program: string, task: Task, { exit, stdout, stderr }: Ended): Error {
  return new Error(
    `${program} on ${task.name} ended with exit code ${exit}:\n${stdout.slice(-1000)}${stderr.slice(-1000)}`,
  );
}

function embedded(name: string, { root, bin }: Places, flags: readonly string[]): Engine {
  return {
    name,
    async run(task) {
      const limit = task.maxStates === undefined ? [] : ['--max-states', String(task.maxStates)];
      const ended = await runProcess(
        process.execPath,
        [bin, 'check', task.spec, '--config', task.cfg, '--json', ...flags, ...limit],
        root,
      );
      // A published model may have a gap, which does not change what the search costs.
      const exit = ended.stdout.includes('"gaps":[') ? 0 : ended.exit;
      if (exit !== expectedExit(task)) throw failure('lockstep check', task, ended);
      const { generated, distinct, depth }: Counts = JSON.parse(ended.stdout);
      return { cost: ended.cost, counts: { generated, distinct, depth } };
    },
  };
}

function tlc(name: string, { root, classPath, scratch }: Places): Engine {
  return {
    name,
    async run(task) {
      const meta = mkdtempSync(join(scratch, 'states-'));
      const libraries = manifestLibraries(root, dirname(task.spec)).map((folder) =>
        resolve(root, folder),
      );
      const options = [
        '-workers',
        '1',
        '-noGenerateSpecTE',
        '-metadir',
        meta,
        '-config',
        task.cfg,
        task.spec,
      ];
      const java = [
        '-XX:+UseParallelGC',
        `-DTLA-Library=${libraries.join(delimiter)}`,
        '-cp',
        classPath,
        'tlc2.TLC',
      ];
      try {
        const ended = await runProcess('java', [...java, ...options], dirname(task.spec));
        if (ended.exit !== expectedExit(task)) throw failure('TLC', task, ended);
        return { cost: ended.cost, counts: tlcCounts(ended.stdout) };
      } finally {
        rmSync(meta, { recursive: true, force: true });
      }
    },
  };
}

/**
 * Runs any other checker. It must exit with 0 unless the model is violated, and any count that it
 * prints must match.
 */
function other(name: string, { peer = '' }: Places): Engine {
  return {
    name,
    async run(task) {
      const words = peer.split(/\s+/).filter((word) => word !== '');
      const [command = '', ...args] = words.map((word) =>
        word.replaceAll('{spec}', task.spec).replaceAll('{config}', task.cfg),
      );
      const ended = await runProcess(command, args, dirname(task.spec));
      if ((ended.exit !== 0) !== (task.violated === true)) throw failure(peer, task, ended);
      return { cost: ended.cost, counts: peerCounts(ended.stdout) };
    },
  };
}

/** The last number before the word "distinct", if there is one. */
export function peerCounts(printed: string): Counts {
  const found = [...printed.matchAll(/(\d[\d,_]*) (?:unique|distinct)/gi)].at(-1)?.[1];
  return {
    generated: undefined,
    distinct: found === undefined ? undefined : Number(found.replace(/[,_]/g, '')),
    depth: undefined,
  };
}

/** Reads the counts from what TLC prints. */
export function tlcCounts(printed: string): Counts {
  // Progress lines have the same form, so take the last match.
  const states = [
    ...printed.matchAll(/(\d[\d,]*) states generated, (\d[\d,]*) distinct states found/g),
  ].at(-1);
  const depth = /The depth of the complete state graph search is (\d+)/.exec(printed);
  const number = (text: string | undefined): number =>
    Number(text?.replaceAll(',', '') ?? Number.NaN);
  if (states === undefined || depth === null)
    throw new Error(`TLC did not say what it found:\n${printed.slice(-1000)}`);
  return { generated: number(states[1]), distinct: number(states[2]), depth: number(depth[1]) };
}

/** Runs a one-state model to read TLC's version and heap size. @throws Error if TLC is missing */
export async function tlcVersion(
  { classPath, scratch }: Places,
  idle: Pick<Task, 'spec' | 'cfg'>,
): Promise<string> {
  const args = [
    '-XX:+UseParallelGC',
    '-cp',
    classPath,
    'tlc2.TLC',
    '-metadir',
    scratch,
    '-config',
    idle.cfg,
    idle.spec,
  ];
  const { stdout, stderr } = await runProcess('java', args, scratch);
  const memory = /with (\d+MB heap and \d+MB offheap) memory/.exec(stdout)?.[1];
  const java = /\(\S+ \S+ \S+, ([^,]+),/.exec(stdout)?.[1];
  if (memory === undefined)
    throw new Error(
      `TLC does not run from the class path ${classPath}:\n${stdout.slice(-500)}${stderr.slice(-500)}`,
    );
  // A build from source prints its start time instead of a version.
  const version = /^TLC2 Version (\d+\.\d+ .*)$/m.exec(stdout)?.[1] ?? 'built from sources';
  return `TLC ${version}, ${memory}, Java: ${java ?? 'unknown'}`;
}
