/** The options of Apalache's commands, and their conversion to arguments. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

/**
 * Matches an operator's name, possibly of an instance. Such names are safe in comma-separated
 * lists.
 */
const NAME = /^\w+(!\w+)*$/;
const TUNING_KEY = /^[\w.-]+$/;
/** Apalache splits tuning options at colons and equals signs, and supports no escaping. */
const TUNING_VALUE = /^[^:=]+$/;

export interface CommonOptions {
  /** Experimental features, such as `no-rows`. */
  readonly features?: readonly string[];
  /** Folders in which modules are looked up, after the folder of the specification. */
  readonly libraries?: readonly string[];
}

/** The options of `check` and `simulate`. Omitted options have Apalache's defaults. */
export interface CheckOptions extends CommonOptions {
  /**
   * A TLC configuration, as a path or as text. Apalache reads its constants, INIT and NEXT or
   * SPECIFICATION, INVARIANT, PROPERTY and CHECK_DEADLOCK.
   */
  readonly config?: string | { readonly text: string };
  /** The operator that initializes the variables; default: Init. */
  readonly init?: string;
  /** The next-state relation. Default: Next. */
  readonly next?: string;
  /** The operator that gives the constants their values. */
  readonly cinit?: string;
  /** State, action and trace invariants. */
  readonly inv?: readonly string[];
  /** Temporal properties. Apalache ignores fairness. */
  readonly temporal?: readonly string[];
  /** The maximum length of a behaviour, in steps after the initial state. Default: 10. */
  readonly length?: number;
  /** Continues until this many violations are found. A value above 1 requires `view`. */
  readonly maxError?: number;
  /** The operator whose value distinguishes violations. */
  readonly view?: string;
  /** If false, a state without a successor is not reported. */
  readonly deadlock?: boolean;
  /** If false, disabled transitions are not filtered out first. */
  readonly discardDisabled?: boolean;
  /** Includes an example trace of each symbolic run in the result. */
  readonly outputTraces?: boolean;
  readonly tuning?: Readonly<Record<string, string | number | boolean>>;
  /**
   * The time limit of one solver query, in seconds. If it is exceeded, the outcome is `unknown`.
   */
  readonly timeoutSmt?: number;
  readonly smtSolver?: 'z3' | 'cvc5';
  readonly smtEncoding?: 'oopsla19' | 'arrays' | 'funArrays';
  readonly algo?: 'incremental' | 'offline';
}

export interface SimulateOptions extends CheckOptions {
  /**
   * The number of symbolic runs. Each covers one sequence of transitions with all its data values.
   * Default: 100.
   */
  readonly maxRun?: number;
}

export interface TypecheckOptions extends CommonOptions {
  /** If false, polymorphic types are not inferred. */
  readonly inferPoly?: boolean;
}

export const DEFAULT_LENGTH = 10;

function flag(name: string, value: string | number | boolean | undefined): readonly string[] {
  return value === undefined ? [] : [`--${name}=${value}`];
}

function whole(name: string, value: number | undefined): readonly string[] {
  if (value !== undefined && !(Number.isSafeInteger(value) && value >= 0))
    throw new RangeError(`${name} must be a whole number, not ${value}`);
  return flag(name, value);
}

function names(name: string, values: readonly string[] | undefined): readonly string[] {
  for (const value of values ?? [])
    if (!NAME.test(value))
      throw new RangeError(`${name} must name operators, not ${JSON.stringify(value)}`);
  return values === undefined || values.length === 0 ? [] : [`--${name}=${values.join(',')}`];
}

function name(option: string, value: string | undefined): readonly string[] {
  return names(option, value === undefined ? undefined : [value]);
}

function tuning(options: CheckOptions['tuning']): readonly string[] {
  const pairs = Object.entries(options ?? {}).map(([key, value]) => {
    if (!TUNING_KEY.test(key) || !TUNING_VALUE.test(String(value)))
      throw new RangeError(`${key}=${value} cannot be a tuning option`);
    return `${key}=${value}`;
  });
  return pairs.length === 0 ? [] : [`--tuning-options=${pairs.join(':')}`];
}

/** The arguments that all commands share, and the only ones of `parse`. @throws RangeError */
export function commonArguments(options: CommonOptions): readonly string[] {
  const { features } = options;
  for (const feature of features ?? [])
    if (!/^[\w-]+$/.test(feature)) throw new RangeError(`${feature} cannot be a feature`);
  return features === undefined || features.length === 0
    ? []
    : [`--features=${features.join(',')}`];
}

/** Returns the `--config` argument. A configuration given as text is written to `folder`. */
export function configArgument({ config }: CheckOptions, folder: string): readonly string[] {
  if (config === undefined) return [];
  if (typeof config === 'string') return flag('config', resolve(config));
  const path = join(folder, 'model.cfg');
  writeFileSync(path, config.text);
  return flag('config', path);
}

/**
 * The arguments of `check`, without the command, files and folders.
 * @throws RangeError if Apalache would misread a value
 */
export function checkArguments(options: CheckOptions): readonly string[] {
  return [
    ...commonArguments(options),
    ...name('init', options.init),
    ...name('next', options.next),
    ...name('cinit', options.cinit),
    ...names('inv', options.inv),
    ...names('temporal', options.temporal),
    ...whole('length', options.length),
    ...whole('max-error', options.maxError),
    ...name('view', options.view),
    ...flag('no-deadlock', options.deadlock === undefined ? undefined : !options.deadlock),
    ...flag('discard-disabled', options.discardDisabled),
    ...flag('output-traces', options.outputTraces),
    ...tuning(options.tuning),
    ...whole('timeout-smt', options.timeoutSmt),
    ...flag('smt-solver', options.smtSolver),
    ...flag('smt-encoding', options.smtEncoding),
    ...flag('algo', options.algo),
  ];
}

/** The arguments of `simulate`, without the command, files and folders. @throws RangeError */
export function simulateArguments(options: SimulateOptions): readonly string[] {
  return [...checkArguments(options), ...whole('max-run', options.maxRun)];
}

/** The arguments of `typecheck`, without the command, files and folders. @throws RangeError */
export function typecheckArguments(options: TypecheckOptions): readonly string[] {
  return [...commonArguments(options), ...flag('infer-poly', options.inferPoly)];
}
