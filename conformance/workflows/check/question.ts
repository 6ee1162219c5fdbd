/** The options of a check, and the question that they put to any engine. */
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { ByName, Engine, EngineName, Question } from '../../engines/index.ts';
import type { AcceptedNames, Overrides, Subject } from '../../runner/index.ts';
import type { SpecFiles, SpecOptions } from '../../runner/index-node.ts';
import { DEPTH } from '../../support/index.ts';
import { type Shard, shellLine } from '../../support/index-node.ts';

/** The default port of TLC's server. */
export const TLC_PORT = 10_997;

/** The options of `lockstep check`. */
export interface CheckFlags
  extends SpecOptions,
    ByName,
    Overrides,
    Pick<Question, 'maxStates' | 'maxDepth' | 'memory' | 'seed' | 'audit'> {
  readonly engine: EngineName;
  /** For Apalache, the maximum number of steps in a behaviour. */
  readonly length?: number;
  /** For TLC, Apalache and each model of a folder, the time limit in seconds. */
  readonly timeLimit?: number;
  /** For a folder, the marked configurations that are checked too. */
  readonly include?: 'slow' | 'all';
  readonly parseOnly?: boolean;
  readonly workers: number;
  /** For TLC, search with its server, which workers reach at `host` and `port`. */
  readonly distributed?: boolean;
  readonly host?: string;
  readonly port?: number;
  readonly checkpoint?: string;
  readonly resume?: boolean;
  /** False with `--no-deadlock`. Otherwise the configuration decides. */
  readonly deadlock: boolean;
  readonly runs?: number;
  readonly shard?: Shard;
  readonly depth?: number;
  readonly rare?: readonly string[];
  readonly guided?: boolean;
  readonly traceOut?: string;
  /** The specification may write files and start programs. */
  readonly allowIo?: boolean;
  /** Use a module's TLA+ definitions even if a Java class beside it would override them in TLC. */
  readonly skipJava?: boolean;
  readonly coverage?: boolean;
  readonly requireCoverage?: boolean;
  readonly requireDecisive?: boolean;
  readonly failOnVacuity?: boolean;
  readonly accept?: AcceptedNames;
  readonly cache?: string;
  readonly json?: boolean;
  readonly wholeStates?: boolean;
  readonly quiet?: boolean;
  readonly reporter?: unknown;
  readonly report?: string;
}

export interface CheckTask {
  readonly engine: Engine;
  readonly question: Question;
  readonly subject: Subject;
  readonly files: SpecFiles;
  /** The command that repeats the run, with the seed that was chosen. */
  readonly command: string;
  /** Warnings to print before the search begins. */
  readonly warnings: readonly string[];
  /** The recorded number of states, if known. */
  readonly states?: number | undefined;
  /** Removes the temporary files of the task. */
  close?(): void;
}

/** A command line, and the folder that it runs in. */
export interface Invocation {
  readonly cwd: string;
  readonly argv: readonly string[];
}

/** Copies those of the named options that are set. */
export function pickFlags<K extends keyof CheckFlags>(
  flags: CheckFlags,
  names: readonly K[],
): Partial<Pick<CheckFlags, K>> {
  const picked: Partial<Pick<CheckFlags, K>> = {};
  for (const name of names) if (flags[name] !== undefined) picked[name] = flags[name];
  return picked;
}

/**
 * The command has already refused the options that its engine lacks.
 * @param runs this machine's share of the random walks
 */
export function questionOf(
  cwd: string,
  files: SpecFiles,
  flags: CheckFlags,
  { runs, seed }: { runs: number; seed: number },
): Question {
  const { depth = DEPTH, rare, guided, traceOut, checkpoint, maxDepth = flags.length } = flags;
  const folder = traceOut === undefined ? {} : { folder: resolve(cwd, traceOut) };
  return {
    spec: resolve(cwd, files.spec.path),
    config: resolve(cwd, files.config.path),
    libraries: files.libraries.map((path) => resolve(cwd, path)),
    ...pickFlags(flags, [
      'workers',
      'seed',
      'coverage',
      'audit',
      'maxStates',
      'memory',
      'timeLimit',
    ]),
    ...(flags.deadlock ? {} : { checkDeadlock: false }),
    ...(maxDepth === undefined ? {} : { maxDepth }),
    ...(checkpoint === undefined
      ? {}
      : { checkpoint: { folder: resolve(cwd, checkpoint), resume: flags.resume === true } }),
    ...(flags.distributed === true
      ? { distributed: { host: flags.host ?? hostname(), port: flags.port ?? TLC_PORT } }
      : {}),
    ...(flags.runs === undefined
      ? {}
      : { simulate: { runs, depth, seed, rare, guided, ...folder } }),
  };
}

/** The command line that repeats the run. @param matters whether the result depends on the seed */
export function seededCommand(argv: readonly string[], seed: number, matters: boolean): string {
  const chosen = matters && !argv.some((word) => /^--seed(=|$)/.test(word));
  return shellLine(chosen ? [...argv, '--seed', String(seed)] : argv);
}
