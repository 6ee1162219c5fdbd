/** Converts the options of `lockstep check` into a task for the embedded engine. check-external.ts does the same for TLC and Apalache. */

import { resolve } from 'node:path';
import { type AuditMode, countedFor, joinsStates, type Model, usageError, usesChance } from '../../checker/index.ts';
import type { ByName, Engine, EngineName, Question } from '../../engines/index.ts';
import { allowEffects, embeddedEngine, type ModelLoader, makeModel, whyAlone, whyInMemory, whyInOrder } from '../../engines/index-node.ts';
import { type Parts, refuseMisspelledOverrides, type Subject, subjectOf } from '../../runner/index.ts';
import { findModel, modelInputs, recordedStates, type SpecFiles, type SpecOptions } from '../../runner/index-node.ts';
import { DEPTH } from '../../support/index.ts';
import { buildInputs, checkWritable, type Inputs, inputsOf, randomShare, type Shard, shellLine } from '../../support/index-node.ts';
import type { Host } from '../../cli/shared/host.ts';

/** The default port of TLC's server. */
export const TLC_PORT = 10_997;

/** The options of `lockstep check`. */
export interface CheckFlags extends SpecOptions, ByName, Parts {
  readonly engine: EngineName;
  /** For Apalache, the maximum number of steps in a behaviour. */
  readonly length?: number;
  /** For TLC, Apalache and each model of a folder, the time limit in seconds. */
  readonly timeLimit?: number;
  /** For a folder, the marked configurations that are checked too. */
  readonly include?: 'slow' | 'all';
  readonly maxStates?: number;
  readonly maxDepth?: number;
  readonly workers: number;
  /** For TLC, search with its server, which workers reach at `host` and `port`. */
  readonly distributed?: boolean;
  readonly host?: string;
  readonly port?: number;
  readonly memory?: number;
  readonly checkpoint?: string;
  readonly resume?: boolean;
  /** False with `--no-deadlock`. Otherwise the configuration decides. */
  readonly deadlock: boolean;
  readonly simulate?: number;
  readonly shard?: Shard;
  readonly depth?: number;
  readonly rare?: readonly string[];
  readonly guided?: boolean;
  readonly seed?: number;
  readonly traceOut?: string;
  /** The specification may write files and start programs. */
  readonly allowIo?: boolean;
  /** Use a module's TLA+ definitions even if a Java class beside it would override them in TLC. */
  readonly skipJava?: boolean;
  /** The index of TLC's fingerprint polynomial, for operators that return fingerprints. */
  readonly polynomial?: number;
  readonly coverage?: boolean;
  readonly requireCoverage?: boolean;
  readonly requireDecisive?: boolean;
  readonly failOnVacuity?: boolean;
  readonly audit?: AuditMode;
  readonly cache?: string;
  readonly json?: boolean;
  readonly wholeStates?: boolean;
  readonly quiet?: boolean;
  readonly reporter?: unknown;
  readonly report?: string;
}

export interface Task {
  readonly engine: Engine;
  readonly question: Question;
  readonly subject: Subject;
  readonly files: SpecFiles;
  /** The command that repeats the run, with the seed that was chosen. */
  readonly command: string;
  /** Warnings to print before the search begins. */
  readonly warnings?: readonly string[];
  /** The recorded number of states, if known. */
  readonly states?: number | undefined;
  /** Removes the temporary files of the task. */
  close(): void;
}

type Refusal = readonly [given: boolean, message: string];

/** Rejects options that conflict with each other or with the engine. @throws TlaError `usage` */
export function refuseOptions(flags: CheckFlags): void {
  const { engine, simulate, checkpoint, memory } = flags;
  const bounds = flags.maxStates !== undefined || flags.maxDepth !== undefined;
  const apalacheOnly = (['cinit', 'features'] as const).map(
    (option): Refusal => [engine !== 'apalache' && flags[option] !== undefined, `--${option} needs --engine apalache`],
  );
  const depth: Refusal = [flags.depth !== undefined && simulate === undefined, '--depth needs --simulate'];
  const embedded: readonly Refusal[] = [
    [flags.shard !== undefined && simulate === undefined, '--shard needs --simulate: a search cannot be split'],
    [flags.resume === true && checkpoint === undefined, '--resume needs --checkpoint, the folder with the saved search'],
    ...apalacheOnly,
    [flags.length !== undefined, '--length is for --engine apalache; use --max-depth to bound a search'],
    [flags.timeLimit !== undefined, '--time-limit needs another engine (--engine tlc, apalache)'],
    [simulate !== undefined && checkpoint !== undefined, '--checkpoint saves a search; to repeat random behaviours, use the same --seed'],
    [
      simulate !== undefined && bounds,
      '--max-states and --max-depth bound a search; use --simulate and --depth to bound random behaviours',
    ],
    [simulate !== undefined && memory !== undefined, '--memory bounds a search; random behaviours keep no states that could go to disk'],
    depth,
    [flags.rare !== undefined && simulate === undefined, '--rare needs --simulate'],
    [flags.guided === true && simulate === undefined, '--guided needs --simulate, for example --simulate 1000'],
    [flags.guided === true && flags.rare !== undefined, '--rare does not go with --guided, which chooses its own mix of actions'],
    [
      simulate !== undefined && flags.failOnVacuity === true,
      '--fail-on-vacuity needs a search: random behaviours cannot show that a condition is never true',
    ],
  ];
  const own = (option: string, given: boolean): Refusal => [
    given,
    `${option} works only with the embedded engine, not with --engine ${engine}`,
  ];
  const others: readonly Refusal[] = [
    own('--max-states', flags.maxStates !== undefined),
    own('--memory', memory !== undefined),
    own('--checkpoint', checkpoint !== undefined),
    own('--resume', flags.resume === true),
    own('--shard', flags.shard !== undefined),
    own('--cache', flags.cache !== undefined),
    own('--audit', flags.audit !== undefined),
    own('--rare', flags.rare !== undefined),
    own('--guided', flags.guided === true),
    own('--allow-io', flags.allowIo === true),
    own('--skip-java', flags.skipJava === true),
    own('--require-coverage', flags.requireCoverage === true),
    own('--require-decisive', flags.requireDecisive === true),
    own('--fail-on-vacuity', flags.failOnVacuity === true),
    depth,
    ...apalacheOnly,
  ];
  const distributed: readonly Refusal[] =
    flags.distributed === true
      ? [
          [engine !== 'tlc', '--distributed needs --engine tlc'],
          [simulate !== undefined, "--simulate: TLC's distributed mode does not support random behaviours"],
          [flags.coverage === true, "--coverage: TLC's distributed mode does not count how often actions are taken"],
        ]
      : (['host', 'port'] as const).map((option): Refusal => [flags[option] !== undefined, `--${option} needs --distributed`]);
  const include: Refusal = [flags.include !== undefined, '--include needs a folder in place of the specification'];
  const wrong = [include, ...distributed, ...(engine === 'embedded' ? embedded : others)].find(([given]) => given);
  if (wrong !== undefined) throw usageError(wrong[1]);
}

type Caller = Pick<Host, 'argv'> & { readonly io: Pick<Host['io'], 'cwd'> };

/** Reads the model for the embedded engine. @throws TlaError */
export async function embeddedTask(host: Caller, spec: string, flags: CheckFlags, load?: ModelLoader): Promise<Task> {
  const { io } = host;
  const { simulate, depth = DEPTH, rare, guided, traceOut, maxDepth, maxStates, memory, workers, shard } = flags;
  const { runs: share, seed } = randomShare(simulate ?? 0, flags.seed, shard);
  const runs = simulate === undefined ? undefined : share;
  if (flags.checkpoint !== undefined) checkWritable(io.cwd, flags.checkpoint);
  const files = findModel(host.io.cwd, host.argv, spec, flags);
  const read = await makeModel(io.cwd, files.spec, files.config, files.read, flags.polynomial, flags.skipJava, load);
  const { model } = read;
  refuseMisspelledOverrides(model, files.config);
  if (flags.allowIo === true) allowEffects(model, io.cwd);
  const absolute = (path: string): string => resolve(io.cwd, path);
  const folder = traceOut === undefined ? {} : { folder: absolute(traceOut) };
  const question: Question = {
    spec: absolute(files.spec.path),
    config: absolute(files.config.path),
    libraries: files.libraries.map(absolute),
    model: read,
    workers,
    seed,
    coverage: countedFor(flags),
    vacuity: true,
    audit: flags.audit,
    ...(flags.deadlock ? {} : { checkDeadlock: false }),
    ...(maxDepth === undefined ? {} : { maxDepth }),
    ...(maxStates === undefined ? {} : { maxStates }),
    ...(memory === undefined ? {} : { memory }),
    ...(flags.checkpoint === undefined ? {} : { checkpoint: { folder: absolute(flags.checkpoint), resume: flags.resume === true } }),
    ...(runs === undefined ? {} : { simulate: { runs, depth, seed, rare, guided, ...folder } }),
  };
  return {
    engine: embeddedEngine(),
    question,
    files,
    subject: subjectOf(model, files, { steps: runs === undefined ? undefined : depth, deadlock: flags.deadlock }),
    command: commandLine(host, seed, runs !== undefined || usesChance(model)),
    warnings: [...model.warnings, ...withoutEffect(model, flags), ...(runs === undefined ? allStatesNeeded(model) : [])],
    states: runs === undefined ? recordedStates(io.cwd, files.config.path) : undefined,
    close() {},
  };
}

/** The inputs of a task of the embedded engine, with its options. */
export function taskInputs(cwd: string, { question }: Task): readonly Inputs[] {
  // The libraries count by the modules that were found in them. A search uses the seed only for random choices, which rule out
  // the cache, and a simulation has its own copy of the seed.
  const { model, libraries: _, seed: __, ...options } = question;
  return [buildInputs(cwd), inputsOf(cwd, options), model === undefined ? 'another engine checks the model' : modelInputs(model)];
}

/** The command line that repeats the run. @param matters whether the result depends on the seed */
export function commandLine({ argv }: Caller, seed: number, matters: boolean): string {
  const chosen = matters && !argv.some((word) => /^--seed(=|$)/.test(word));
  return shellLine(chosen ? [...argv, '--seed', String(seed)] : argv);
}

/** Warnings about options that have no effect on this model. */
function withoutEffect(model: Model, { workers, memory, checkpoint, simulate, guided, rare = [] }: CheckFlags): readonly string[] {
  if (simulate !== undefined) {
    const inOrder = guided === true ? 'a guided behaviour builds on all earlier ones; use --shard instead' : whyInOrder(model);
    const why = workers > 1 ? inOrder : undefined;
    const unknown = rare.filter((name) => model.module.lookup(name) === undefined);
    return [
      ...(why === undefined ? [] : [`--workers has no effect: one thread runs the behaviours, because ${why}`]),
      ...(unknown.length === 0 ? [] : [`--rare names ${unknown.join(', ')}, which module ${model.module.name} does not define`]),
    ];
  }
  const usesDisk = memory !== undefined || checkpoint !== undefined;
  const alone = workers > 1 || usesDisk ? whyAlone(model) : undefined;
  if (alone !== undefined)
    return [`--workers, --memory and --checkpoint have no effect: one thread checks the model in memory, because ${alone}`];
  const why = usesDisk ? whyInMemory(model) : undefined;
  return why === undefined ? [] : [`--memory and --checkpoint have no effect: all states stay in memory, because ${why}`];
}

/** Warns that liveness needs a second search, without SYMMETRY or VIEW. */
function allStatesNeeded(model: Model): readonly string[] {
  if (!joinsStates(model)) return [];
  const names = [model.symmetry && `SYMMETRY ${model.symmetry.name}`, model.view && `VIEW ${model.view.name}`].filter(
    (n) => n !== undefined,
  );
  return [`${names.join(' and ')} can hide violations of temporal properties, so a second search checks these properties on all states`];
}
