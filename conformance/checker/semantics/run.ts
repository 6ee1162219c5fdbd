/**
 * The checker state that a specification can read and change: TLC's registers, statistics and
 * random numbers. All generated code of a model shares one Run.
 */
import { type Loc, TlaError } from '../common/errors.ts';
import { TlcRandom } from '../values/chance.ts';
import { definition, type Expr, type Named, type OpSym, type ParamSym } from './ir.ts';
import { levelOf } from './levels.ts';

/** The progress of a run. */
export interface Statistics {
  readonly generated: number;
  readonly distinct: number;
  readonly initial: number;
  /** The number of queued states. */
  readonly queue: number;
  /** The level of the deepest state so far. */
  readonly diameter: number;
  /** Behaviours so far; in a simulation only. */
  readonly traces?: number;
  /**
   * In a simulation: how often each action was taken in this behaviour, and the lengths of earlier
   * behaviours.
   */
  readonly simulated?: {
    readonly steps: ReadonlyMap<string, number>;
    readonly mean: number;
    readonly variance: number;
  };
}

/** The mode and settings of a run. */
export interface RunOptions {
  readonly mode: 'bfs' | 'simulate';
  readonly checkDeadlock: boolean;
  /** The seed for RandomElement and the other random operators. */
  readonly seed: number;
  /** In a simulation: steps of a behaviour, and how many behaviours. */
  readonly depth?: number;
  readonly traces?: number;
}

/** The environment variables and files that I/O operators can read. */
export interface Outside {
  readonly environment: Readonly<Record<string, string>>;
  /** The folder of the program that runs the specification. */
  readonly installation?: string;
  /** The text of a file. @throws TlaError `evaluation` where there is none */
  read(path: string): string;
  /** Whether a file exists. If this method is absent, every file is assumed to exist. */
  exists?(path: string): boolean;
  /** The bytes of a file, which may be compressed by gzip. @throws TlaError `evaluation` */
  bytes?(path: string, isCompressed: boolean): Uint8Array;
  /** The allowed side effects, or undefined if none are allowed. */
  readonly effects?: Effects;
}

/** A mode for opening a file to write, named as in Java's StandardOpenOption. */
export type OpenOption =
  | 'WRITE'
  | 'APPEND'
  | 'CREATE'
  | 'CREATE_NEW'
  | 'TRUNCATE_EXISTING'
  | 'SPARSE'
  | 'SYNC'
  | 'DSYNC';

/** The side effects that a specification may have if the user allows I/O. */
export interface Effects {
  /**
   * Writes a file. With `how.folders`, it also creates the missing parent folders.
   * @throws TlaError `evaluation`
   */
  write(
    path: string,
    content: string | Uint8Array,
    how: {
      readonly open: readonly OpenOption[];
      readonly folders?: boolean;
      readonly compressed?: boolean;
    },
  ): void;
  /**
   * Runs a program to its end. `environment` is added to that of this process.
   * @throws TlaError `evaluation` where it cannot be started
   */
  execute(
    command: readonly string[],
    environment: Readonly<Record<string, string>>,
  ): { readonly exitValue: number; readonly stdout: string; readonly stderr: string };
}

/** An action with the values of its parameters and the location of its definition. */
export interface StepTaken {
  readonly name: string;
  readonly parameters: readonly { readonly name: string; readonly value: number }[];
  readonly loc: Loc;
}

const NOTHING: Statistics = { generated: 0, distinct: 0, initial: 0, queue: 0, diameter: 1 };

/** Thrown instead of a warning while `Run.isTentative` is set. */
export class EarlyWarning extends Error {}

/** The mutable state of the current run, such as its options and TLC's registers. */
export class Run {
  options: RunOptions = { mode: 'bfs', checkDeadlock: true, seed: 0 };
  /**
   * TLC's registers, keyed by number or by a name that starts with "s:" or "-D". The values are ids
   * in the model's heap.
   */
  registers: Map<number | string, number> = new Map();
  /** How often each predicate of `_POSSIBLE` was true. */
  readonly possible: Map<string, number> = new Map();
  /**
   * The random values of parameterless definitions and of TLCEval expressions, which are drawn only
   * once.
   */
  readonly drawn: Map<OpSym | Expr, number | undefined> = new Map();
  /**
   * The values of parameterless definitions that print, so that they print only once. The value is
   * undefined if evaluation failed.
   */
  readonly printed: Map<OpSym | Expr, number | undefined> = new Map();
  chance: TlcRandom = new TlcRandom(0n);
  /** The level of the current state; 0 where there is none. */
  level = 0;
  /** The step that led to the current state, in a simulation. */
  action: StepTaken | undefined;
  /** Whether printing is suppressed. */
  isQuiet = false;
  /** Whether a cache is evaluating something that the search has not reached. */
  isTentative = false;
  /** The specification asked the run to end. */
  ended = false;
  /** The behaviour up to the current state, as the variables' values in each state. */
  behaviour: () => readonly (readonly number[])[] = () => [];
  /** The violation that was found, as a value, while postconditions are evaluated. */
  counterexample: number | undefined;
  /**
   * The number of the polynomial of TLC's fingerprints, for the operators that show them (TLC's
   * option -fp).
   */
  polynomial = 0;
  /**
   * Set by `lockstep tlc`, which tolerates what TLC does: an untested SYMMETRY, an EXCEPT outside
   * the domain, and a truncated JSON number.
   */
  followsTlc = false;
  /** Java's system properties from the command line of `lockstep tlc`. */
  properties: ReadonlyMap<string, string> = new Map();
  /** Access to files and the environment, if the run has any. */
  outside: Outside | undefined;
  statistics: () => Statistics = () => NOTHING;
  /** The value of TLCGet("spec"). */
  specification: () => number | undefined = () => undefined;
  /** Warnings for the user, keyed by location or subject so that each appears once. */
  readonly warnings: Map<string, string> = new Map();
  private started = 0;
  /** The random generator as it was before the initial states. */
  private first: TlcRandom | undefined;
  private saved: { readonly registers: Run['registers']; readonly chance: TlcRandom } | undefined;

  /** Resets everything for a new run. */
  start(options: RunOptions): void {
    this.options = options;
    this.registers = new Map();
    this.drawn.clear();
    this.possible.clear();
    this.warnings.clear();
    this.chance = new TlcRandom(BigInt(options.seed));
    this.started = performance.now();
    this.saved = undefined;
    this.leave();
  }

  warn(about: string, text: string): void {
    if (this.warnings.has(about)) return;
    if (this.isTentative) throw new EarlyWarning();
    this.warnings.set(about, text);
  }

  /** Keeps what the assumptions have set, for `restore`. */
  save(): void {
    this.saved = { registers: new Map(this.registers), chance: this.chance.copy() };
  }

  /** Restores the saved state, so that a trial run does not affect the real one. */
  restore(): void {
    this.registers = new Map(this.saved?.registers);
    this.possible.clear();
    this.chance = this.saved?.chance.copy() ?? new TlcRandom(BigInt(this.options.seed));
    this.leave();
  }

  /**
   * Moves to a new current state at this level.
   * @param fingerprint computes that state's fingerprint, which only random operators need
   */
  enter(level: number, fingerprint: () => bigint): void {
    this.level = level;
    this.chance.forState(fingerprint);
  }

  /**
   * Called before the initial states are computed. With `again`, the random choices of the first
   * time are repeated.
   */
  begin(again: boolean): void {
    if (again && this.first !== undefined) this.chance = this.first.copy();
    else this.first = this.chance.copy();
  }

  /**
   * Runs `work` without visible effects: nothing is printed, and registers and counts are restored
   * afterwards.
   */
  aside<T>(work: () => T): T {
    const { registers, isQuiet } = this;
    const possible = [...this.possible];
    this.registers = new Map(registers);
    this.isQuiet = true;
    try {
      return work();
    } finally {
      this.registers = registers;
      this.isQuiet = isQuiet;
      this.possible.clear();
      for (const [name, n] of possible) this.possible.set(name, n);
    }
  }

  /** There is no current state. */
  leave(): void {
    this.level = 0;
    this.action = undefined;
    this.ended = false;
    this.behaviour = () => [];
    this.counterexample = undefined;
    this.statistics = () => NOTHING;
  }

  /** Whole seconds since the run began. */
  seconds(): number {
    return Math.floor((performance.now() - this.started) / 1000);
  }
}

// `_POSSIBLE` counts each predicate in every state or step, and requires it to be true at least
// once.

/** Wraps each predicate so that it counts the times that it holds, and always returns TRUE. */
export function counted(predicates: readonly Named[]): readonly Named[] {
  return predicates.map(({ name, x }) => {
    if (levelOf(x) > 2)
      throw new TlaError(
        'config',
        `The possible ${name} is a temporal formula: only states and steps can be counted`,
        x.loc,
      );
    return { name, x: computed('_Track', x, x.loc, { k: 'str', value: name, loc: x.loc }) };
  });
}

/** For each predicate, makes a check that it held at least once. */
export function witnessed(predicates: readonly Named[]): readonly Named[] {
  return predicates.map(({ name, x }) => ({
    name,
    x: computed('_CheckName', { k: 'str', value: name, loc: x.loc }, x.loc),
  }));
}

/** The call of an operator of module _Possible, which the specification need not extend. */
function computed(name: string, first: Expr, loc: Expr['loc'], ...others: readonly Expr[]): Expr {
  const args = [first, ...others];
  const params = args.map((_, i): ParamSym => ({ k: 'param', name: `a${i + 1}`, arity: 0, loc }));
  const op: OpSym = {
    ...definition(name, params, undefined, loc),
    module: '_Possible',
    native: `_Possible!${name}`,
  };
  return { k: 'call', op, args, loc };
}
