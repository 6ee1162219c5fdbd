/** Parses TLC's command line. */

import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import type { CheckOptions } from '../../checker/index.ts';
import { lockstepCommand } from '../../support/index-node.ts';
import { CODE } from './codes.ts';
import { type JavaSettings, OVERRIDES, readJava } from './java.ts';

/** The settings of `-dump`. */
export interface Dump {
  readonly file: string;
  /** The GraphViz settings in lower case, such as `dot,colorize`, or undefined for a text file. */
  readonly dot: string | undefined;
}

const TRACE_FORMATS = ['tlc', 'json', 'tla', 'tlcplain', 'tlcaction', 'tlctespec', 'dot'] as const;
export type TraceFormat = (typeof TRACE_FORMATS)[number];

export interface Simulation {
  /** The number of behaviours. Without it, the simulation runs until it finds a violation. */
  readonly runs: number | undefined;
  /** The prefix of the files that the behaviours are written to. */
  readonly file: string | undefined;
}

export interface TlcCommand extends JavaSettings {
  readonly spec: string;
  readonly config?: string;
  readonly workers: number;
  /** False with `-deadlock`. */
  readonly deadlock: boolean;
  /** True with `-tool`. */
  readonly forPrograms: boolean;
  /** False with `-nowarning`. */
  readonly warns: boolean;
  /** True with `-difftrace`. */
  readonly differences: boolean;
  /** True with `-continue`. */
  readonly goesOn: boolean;
  readonly coverage: boolean;
  /** The files that a counterexample is written to. */
  readonly traces: readonly { readonly format: TraceFormat; readonly file: string }[];
  readonly dump?: Dump;
  readonly simulation?: Simulation;
  /** The length of a random walk. */
  readonly depth: number;
  /** The expressions of `-inv` and `-invlevel`. */
  readonly invariants: readonly string[];
  /** The values of `-postCondition`. */
  readonly postconditions: readonly { readonly module: string; readonly operator: string }[];
  /** The codes of suppressed messages. */
  readonly hidden: readonly number[];
  /** The codes of warnings that end the run. */
  readonly fatal: readonly number[];
  readonly seed?: bigint;
  readonly aril: bigint;
  /**
   * The index of the fingerprint polynomial. It matters because operators such as TLCFP return
   * fingerprints.
   */
  readonly fingerprint: number;
  /** Whether to write the trace specification. If undefined, the other options decide. */
  readonly explains?: boolean;
  /** Whether a binary trace is written next to the trace specification. */
  readonly hasBinary: boolean;
  /** The folder or file name of the trace specification. */
  readonly explanation?: string;
  /** The last level of iterative deepening. */
  readonly levels?: number;
  /** Minutes between two checkpoints. */
  readonly checkpoint?: number;
  /** The folder of a checkpoint to resume from. */
  readonly recover?: string;
  /** The folder for new checkpoints. */
  readonly folder: string;
  /** The file that receives the output of Print and PrintT. */
  readonly userFile?: string;
  /** When to look for cycles that violate temporal properties (`-lncheck`). */
  readonly cycles?: CheckOptions['cycles'];
}

/** A usage error. */
export class WrongCommandLine extends Error {}

/** Unsupported options, each with an alternative. */
const UNSUPPORTED: ReadonlyMap<string, string> = new Map([
  ['-debugger', `${lockstepCommand()} explore SPEC steps through a specification`],
  ['-loadtrace', `${lockstepCommand()} conform --mode replay replays traces`],
  ['-help', `${lockstepCommand()} tlc --help shows the usage`],
]);

type Draft = Omit<TlcCommand, 'spec' | 'folder'> & { readonly folder?: string };

/** TLC's default for `-maxSetSize`, which is fixed here. */
const SET_SIZE = 1_000_000;

const DEFAULTS: Omit<Draft, keyof JavaSettings> = {
  ...{
    workers: 1,
    deadlock: true,
    forPrograms: false,
    warns: true,
    differences: false,
    goesOn: false,
    coverage: false,
  },
  ...{ traces: [], invariants: [], aril: 0n, fingerprint: 0, depth: 100 },
  ...{ postconditions: [], hidden: [], fatal: [], hasBinary: true },
};

/**
 * Reads the arguments from left to right. Its methods throw `WrongCommandLine` if an option's value
 * is missing or invalid.
 */
class Words {
  /** The option that is being read, as it was typed. */
  option = '';
  private readonly rest: string[];

  constructor(words: readonly string[]) {
    this.rest = [...words];
  }

  next(): string | undefined {
    return this.rest.shift();
  }

  peek(): string {
    return this.rest[0] ?? '';
  }

  /** @param expected describes the value in the error message */
  value(expected: string, pattern: RegExp = /^/): string {
    const text = this.next();
    if (text === undefined || !pattern.test(text)) throw this.wrong(expected, text);
    return text;
  }

  number(least: number, most?: number): number {
    const expected =
      most === undefined
        ? `an integer of at least ${least}`
        : `an integer from ${least} to ${most}`;
    const n = Number(this.value(expected, /^-?\d{1,9}$/));
    if (n < least || n > (most ?? n)) throw this.wrong(expected, String(n));
    return n;
  }

  long(): bigint {
    return BigInt(this.value('an integer', /^[+-]?\d{1,19}$/));
  }

  /** Reads a list such as `2149,2190`. */
  codes(): readonly number[] {
    return this.value('message codes with commas between them', /^\s*\d{1,9}\s*(,\s*\d{1,9}\s*)*$/)
      .split(',')
      .map(Number);
  }

  wrong(expected: string, given: string | undefined): WrongCommandLine {
    return new WrongCommandLine(
      `${this.option} needs ${expected}${given === undefined ? '' : `, not ${given}`}`,
    );
  }
}

type Take = (words: Words, draft: Draft) => Partial<Draft>;

/** Skips an option that only tunes TLC's storage. */
function skipValue(words: Words): Partial<Draft> {
  words.next();
  return {};
}

/** The keys are in lower case, because TLC ignores case. */
const OPTIONS: ReadonlyMap<string, Take> = new Map<string, Take>([
  ['-config', configuration],
  ['-workers', (words) => ({ workers: workers(words) })],
  ['-deadlock', () => ({ deadlock: false })],
  ['-tool', () => ({ forPrograms: true })],
  ...['-nogeneratespecte', '-note'].map((name): [string, Take] => [
    name,
    () => ({ explains: false }),
  ]),
  ...['-nogeneratespectebin', '-notebin'].map((name): [string, Take] => [
    name,
    () => ({ hasBinary: false }),
  ]),
  [
    '-generatespecte',
    (words) => ({ ...(words.peek() === 'nomonolith' ? skipValue(words) : {}), explains: true }),
  ],
  ['-tespecoutdir', (words) => ({ explanation: words.value('a path') })],
  ['-nowarning', () => ({ warns: false })],
  ['-difftrace', () => ({ differences: true })],
  ['-continue', () => ({ goesOn: true })],
  ['-coverage', (words) => ({ coverage: words.number(0) >= 0 })],
  ['-seed', (words) => ({ seed: words.long() })],
  ['-aril', (words) => ({ aril: words.long() })],
  ['-fp', (words) => ({ fingerprint: words.number(0, 130) })],
  ['-depth', (words) => ({ depth: words.number(-1) })],
  ['-dfid', (words) => ({ levels: words.number(0) })],
  ['-simulate', simulation],
  ['-generate', simulation],
  ['-dump', (words) => ({ dump: dump(words) })],
  ['-dumptrace', (words, { traces }) => ({ traces: [...traces, trace(words)] })],
  [
    '-inv',
    (words, { invariants }) => ({ invariants: [...invariants, words.value('an expression')] }),
  ],
  [
    '-invlevel',
    (words, { invariants }) => ({ invariants: [...invariants, levelBelow(words.number(0))] }),
  ],
  [
    '-postcondition',
    (words, { postconditions }) => ({ postconditions: [...postconditions, postcondition(words)] }),
  ],
  ['-suppressmessages', (words, { hidden }) => ({ hidden: [...hidden, ...words.codes()] })],
  ['-messagesaserrors', (words, { fatal }) => ({ fatal: [...fatal, ...words.codes()] })],
  ['-checkpoint', (words) => ({ checkpoint: words.number(0) })],
  ['-recover', (words) => ({ recover: words.value('a folder') })],
  ['-lncheck', (words) => livenessCheck(words.value('a strategy such as final'))],
  ['-metadir', (words) => ({ folder: words.value('a folder') })],
  ['-userfile', (words) => ({ userFile: words.value('a file name') })],
  ['-terse', (_, draft) => ignoring(draft, '-terse has no effect: values are printed in full.')],
  ['-view', (_, draft) => ignoring(draft, '-view has no effect: states are printed in full.')],
  ['-maxsetsize', maxSetSize],
  ...['-cleanup', '-debug', '-gzip', '-modelcheck'].map((name): [string, Take] => [
    name,
    () => ({}),
  ]),
  ['-fpbits', skipValue],
  ['-fpmem', skipValue],
]);

function ignoring({ ignored }: Draft, ...warnings: readonly string[]): Partial<Draft> {
  return { ignored: [...ignored, ...warnings] };
}

/** Warnings about options that the chosen kind of search does not use. */
function unusedByMode({
  simulation,
  levels,
  goesOn,
  dump,
  coverage,
  checkpoint = 0,
  recover,
  cycles,
}: Draft): readonly string[] {
  if (simulation === undefined && levels === undefined) return [];
  const given = {
    '-continue': goesOn,
    '-dump': dump !== undefined,
    '-coverage': coverage,
    '-checkpoint': checkpoint > 0,
    '-recover': recover !== undefined,
    '-dfid': simulation !== undefined && levels !== undefined,
    '-lncheck off': simulation !== undefined && cycles === 'never',
  };
  const mode = simulation === undefined ? 'with -dfid' : 'in a simulation';
  return Object.entries(given).flatMap(([option, isGiven]) =>
    isGiven ? [`${option} has no effect ${mode}.`] : [],
  );
}

/** `-messagesAsErrors` cannot end a run for a message that lockstep never prints. */
function unknownWarnings({ fatal }: Draft): readonly string[] {
  const known: readonly number[] = Object.values(CODE);
  return fatal
    .filter((code) => !known.includes(code))
    .map((code) => `-messagesAsErrors ${code} has no effect: lockstep has no such message.`);
}

/** @param typed the arguments after `tlc` @throws WrongCommandLine */
export function readTlcCommand(typed: readonly string[]): TlcCommand {
  const { words: own, settings } = readJava(typed, process.env);
  if (settings.properties.has(OVERRIDES) && settings.properties.get(OVERRIDES) !== OVERRIDES)
    throw new WrongCommandLine(
      `-D${OVERRIDES} needs Java: lockstep runs no Java classes in place of definitions`,
    );
  const words = new Words(own);
  let draft: Draft = { ...DEFAULTS, ...settings };
  let spec: string | undefined;
  for (let word = words.next(); word !== undefined; word = words.next()) {
    words.option = word;
    const name = word.toLowerCase();
    const take = OPTIONS.get(name);
    if (!word.startsWith('-')) {
      if (spec !== undefined)
        throw new WrongCommandLine(`Give one specification, not both ${spec} and ${word}`);
      spec = word.replace(/\.tla$/, '');
    } else if (take !== undefined) {
      draft = { ...draft, ...take(words, draft) };
    } else if (UNSUPPORTED.has(name))
      throw new WrongCommandLine(`${word} is not supported: ${UNSUPPORTED.get(name)}`);
    else throw new WrongCommandLine(`Unknown option ${word}`);
  }
  if (spec === undefined) throw new WrongCommandLine('Give the specification to check');
  const both = draft.hidden.filter((code) => draft.fatal.includes(code));
  if (!draft.warns && draft.hidden.length > 0)
    throw new WrongCommandLine('Use either -nowarning or -suppressMessages');
  if (both.length > 0)
    throw new WrongCommandLine(
      `-suppressMessages and -messagesAsErrors both list ${both.join(', ')}`,
    );
  return {
    spec,
    folder: join(dirname(spec), 'states'),
    ...draft,
    ...ignoring(draft, ...unusedByMode(draft), ...unknownWarnings(draft)),
  };
}

function configuration(words: Words, draft: Draft): Partial<Draft> {
  const config = words.value('a file name');
  if (draft.config === undefined || draft.config === config) return { config };
  return {
    config,
    ...ignoring(draft, `-config ${draft.config} has no effect: only the last -config is used.`),
  };
}

function workers(words: Words): number {
  const text = words.value('a positive integer or auto', /^(\s*auto\s*|(?!0+$)\d{1,4})$/i);
  return /\d/.test(text) ? Number(text) : availableParallelism();
}

/** Like TLC, this treats an unknown strategy as the default. */
function livenessCheck(typed: string): Partial<Draft> {
  const strategy = typed.toLowerCase();
  if (strategy === 'off') return { cycles: 'never' };
  return strategy === 'final' || strategy === 'seqfinal' ? { cycles: 'at the end' } : {};
}

function maxSetSize(words: Words, draft: Draft): Partial<Draft> {
  const size = words.value('an integer');
  return Number(size) === SET_SIZE
    ? {}
    : ignoring(draft, `-maxSetSize ${size} has no effect: the limit is ${SET_SIZE} elements.`);
}

/** Reads `num=10,file=F`. Both parts are optional. */
function simulation(words: Words, draft: Draft): Partial<Draft> {
  const parts = /stats=|file=|num=|sched/.test(words.peek()) ? (words.next() ?? '').split(',') : [];
  const part = (name: string): string | undefined =>
    parts.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1);
  const runs = part('num');
  const file = part('file');
  if (runs !== undefined && !/^\d{1,15}$/.test(runs))
    throw new WrongCommandLine(`num is a number of behaviours, not ${runs}`);
  if (file !== undefined && runs === undefined)
    throw new WrongCommandLine('file= needs num= too, as in num=5,file=walk');
  const others = parts
    .filter((one) => !/^(num|file)=/.test(one))
    .map((one) => `${one} has no effect: a simulation takes num and file.`);
  return {
    simulation: { runs: runs === undefined ? undefined : Number(runs), file },
    ...ignoring(draft, ...others),
  };
}

function dump(words: Words): Dump {
  const first = words.value('a file name');
  if (first.startsWith('class,'))
    throw new WrongCommandLine(
      '-dump class needs Java; -dump dot,actionlabels FILE writes the graph',
    );
  const ending = (file: string, suffix: string): string =>
    file.endsWith(suffix) ? file : file + suffix;
  if (!first.startsWith('dot') || words.peek() === '')
    return { file: ending(first, '.dump'), dot: undefined };
  const dot = first.toLowerCase();
  if (dot.includes('stuttering'))
    throw new WrongCommandLine(
      '-dump dot,stuttering is not supported: any state may stay as it is',
    );
  if (dot.includes('constrained'))
    throw new WrongCommandLine(
      '-dump dot,constrained is not supported: states beyond the constraints are not written',
    );
  return { file: ending(words.value('a file name'), '.dot'), dot };
}

function trace(words: Words): TlcCommand['traces'][number] {
  const typed = words.value('a format and a file name');
  const file = words.value('a format and a file name');
  const format = TRACE_FORMATS.find((one) => one === typed.toLowerCase());
  if (format === undefined)
    throw words.wrong(`one of the formats ${TRACE_FORMATS.join(', ')}`, typed);
  return { format, file };
}

function postcondition(words: Words): TlcCommand['postconditions'][number] {
  const [module = '', operator = ''] = words.value('Module!Operator', /^[^!.]+![^!.]+$/).split('!');
  return { module, operator };
}

/**
 * An invariant that limits the depth of the search. It has its own instances, so the specification
 * need not extend TLC.
 */
function levelBelow(limit: number): string {
  return `LET _T == INSTANCE TLC _N == INSTANCE Naturals IN _N!<(_T!TLCGet("level"), ${limit})`;
}
