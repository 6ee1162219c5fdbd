/**
 * A typed API for the commands of Apalache, the symbolic model checker for TLA+. A call leaves no
 * process or file behind, even if the calling process is killed. Apalache must be installed.
 * `lockstep engines install` provides the pinned version, which needs Java 17 or later.
 */

import { apalacheUnsoundness } from '../unsound.ts';
import {
  type CheckOptions,
  type CommonOptions,
  checkArguments,
  commonArguments,
  configArgument,
  DEFAULT_LENGTH,
  type SimulateOptions,
  simulateArguments,
  type TypecheckOptions,
  typecheckArguments,
} from './options.ts';
import {
  type CheckOutcome,
  checkOutcome,
  failure,
  parseOutcome,
  readLog,
  typecheckOutcome,
  type Unchecked,
} from './outcome.ts';
import {
  contained,
  type LaunchOptions,
  launcherOf,
  outputTo,
  type Run,
  type RunOptions,
  runApalache,
  specFile,
} from './run.ts';

export { EngineFailure } from '../engine.ts';
export type { Cut, Limits } from '../process/guarded.ts';
export type { CheckOptions, CommonOptions, SimulateOptions, TypecheckOptions } from './options.ts';
export type {
  ApalacheTrace,
  CheckOutcome,
  Complaint,
  Refusal,
  Unchecked,
  Violation,
} from './outcome.ts';
export type { LaunchOptions, RunOptions } from './run.ts';

/** The result of a command. */
export interface Result<T> {
  readonly outcome: T;
  /** The version that Apalache printed. It is `undefined` if the run was killed before that. */
  readonly version: string | undefined;
  readonly warnings: readonly string[];
  readonly seconds: number;
}

/**
 * The specification in Apalache's intermediate representation (its ADR-005), as JSON. After
 * `typecheck` it includes each expression's type.
 */
export interface Intermediate {
  readonly json: string;
}

/**
 * An installed Apalache. Every method starts its own process, and throws `EngineFailure` if that
 * process crashes or its output makes no sense.
 */
export interface Apalache {
  /** The path of the program. */
  readonly launcher: string;
  /** The version, such as 0.61.0. */
  version(options?: RunOptions): Promise<string>;
  /**
   * Checks all behaviours up to a length.
   * @param spec the path of the module
   * @throws RangeError if an option is invalid
   */
  check(spec: string, options?: CheckOptions & RunOptions): Promise<Result<CheckOutcome>>;
  /**
   * Checks random symbolic behaviours. Runs are not repeatable, because Apalache takes no seed.
   * @throws RangeError
   */
  simulate(spec: string, options?: SimulateOptions & RunOptions): Promise<Result<CheckOutcome>>;
  /** Checks the types. @throws RangeError */
  typecheck(
    spec: string,
    options?: TypecheckOptions & RunOptions,
  ): Promise<Result<({ readonly kind: 'ok' } & Intermediate) | Unchecked>>;
  /** Parses only. @throws RangeError */
  parse(
    spec: string,
    options?: CommonOptions & RunOptions,
  ): Promise<Result<({ readonly kind: 'ok' } & Intermediate) | Unchecked>>;
}

/**
 * Returns the API of an installed Apalache.
 * @param path the folder of an unpacked release, or the launcher `apalache-mc`
 * @example
 * const checker = apalache(process.env.APALACHE_HOME ?? '/opt/apalache');
 * const { outcome } = await checker.typecheck('spec/Counter.tla');
 * console.log(outcome.kind); // => ok
 */
export function apalache(path: string, launch: LaunchOptions = {}): Apalache {
  const launcher = launcherOf(path);
  const command = (
    name: string,
    spec: string,
    args: readonly string[],
    options: CheckOptions & RunOptions,
  ): Promise<Run> => {
    const files = (folder: string): readonly string[] => [
      ...contained(folder),
      ...configArgument(options, folder),
      ...(name === 'typecheck' || name === 'parse' ? [outputTo(folder)] : []),
      specFile(folder, spec, options.libraries ?? []),
    ];
    return runApalache(launcher, (folder) => [name, ...args, ...files(folder)], {
      ...launch,
      ...options,
    });
  };
  return {
    launcher,
    async version(options = {}) {
      const run = await runApalache(launcher, () => ['version'], { ...launch, ...options });
      const [version] = run.stdout.flatMap((line) => /^\d+\.\d+\.\d+\S*$/.exec(line) ?? []);
      if (run.exit !== 0 || version === undefined)
        throw failure(run, 'Apalache does not tell its version');
      return version;
    },
    async check(spec, options = {}) {
      const run = await command('check', spec, checkArguments(options), options);
      return resultOf(run, checkOutcome(run, options.length ?? DEFAULT_LENGTH, 'check'));
    },
    async simulate(spec, options = {}) {
      const run = await command('simulate', spec, simulateArguments(options), options);
      return resultOf(run, checkOutcome(run, options.length ?? DEFAULT_LENGTH, 'simulate'));
    },
    async typecheck(spec, options = {}) {
      const run = await command('typecheck', spec, typecheckArguments(options), options);
      return resultOf(run, withOutput(run, typecheckOutcome(run)));
    },
    async parse(spec, options = {}) {
      const run = await command('parse', spec, commonArguments(options), options);
      return resultOf(run, withOutput(run, parseOutcome(run)));
    },
  };
}

function resultOf<T>(run: Run, outcome: T): Result<T> {
  const { version, messages } = readLog(run.stdout);
  const warnings = [
    ...messages.filter(({ level }) => level === 'W').map(({ line }) => line),
    apalacheUnsoundness(version),
  ];
  return {
    outcome,
    version,
    warnings: warnings.filter((text) => text !== undefined),
    seconds: run.seconds,
  };
}

function withOutput(
  run: Run,
  outcome: { readonly kind: 'ok' } | Unchecked,
): ({ readonly kind: 'ok' } & Intermediate) | Unchecked {
  if (outcome.kind !== 'ok') return outcome;
  if (run.output === undefined)
    throw failure(run, 'Apalache did not write the file that it was told to write');
  return { ...outcome, json: run.output };
}
