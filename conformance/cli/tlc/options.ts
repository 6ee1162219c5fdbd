/** TLC's command line. */
import type { CheckOptions } from '../../checker/index.ts';
import { wordsOf } from '../commands/tlc-options.ts';
import { type JavaSettings, OVERRIDES, readJava } from './java.ts';
import { SAYS } from './messages.ts';

/** What the states and steps are written as, with `-dump`. */
export interface Dump {
  readonly file: string;
  /** Undefined: as text. */
  readonly dot:
    | {
        readonly colorize: boolean;
        readonly labels: boolean;
        readonly snapshot: boolean;
        readonly strict: boolean;
      }
    | undefined;
}

export const TRACE_FORMATS = ['tlc', 'json', 'tla', 'tlcplain', 'tlcaction', 'tlctespec', 'dot'] as const;
export type TraceFormat = (typeof TRACE_FORMATS)[number];

/** TLC's modules that write them. */
const WRITERS: Readonly<Record<TraceFormat, string>> = {
  tlc: '_TLCTrace',
  json: '_JsonTrace',
  tla: '_TLAPlusCounterExample',
  tlcplain: '_TLCTracePlain',
  tlcaction: '_TLCActionTrace',
  tlctespec: '_TLCTESpec',
  dot: '_DotTrace',
};

/** Random behaviours. */
export interface Simulation {
  /** Undefined: until something is violated. */
  readonly runs: number | undefined;
  /** What the names of the files begin with that the behaviours are written to. */
  readonly file: string | undefined;
  readonly depth: number;
}

export interface TlcCommand extends JavaSettings {
  readonly spec: string;
  readonly config?: string;
  readonly workers: number | 'auto';
  /** False with `-deadlock`. */
  readonly deadlock: boolean;
  readonly forPrograms: boolean;
  readonly warns: boolean;
  readonly differences: boolean;
  /** Go on after a violation. */
  readonly goesOn: boolean;
  readonly coverage: boolean;
  /** Where a behaviour that violates something goes, too. */
  readonly traces: readonly { readonly format: TraceFormat; readonly file: string }[];
  readonly dump?: Dump;
  readonly simulation?: Simulation;
  /** Invariants that the configuration does not name. */
  readonly invariants: readonly string[];
  /** Postconditions that the configuration does not name: `Module!Operator`. */
  readonly postconditions: readonly { readonly module: string; readonly operator: string }[];
  /** Messages that are not said, by their numbers. */
  readonly hidden: readonly number[];
  /** Warnings that end a run. */
  readonly fatal: readonly number[];
  /** As it was typed. */
  readonly seed?: bigint;
  readonly aril: bigint;
  /** By which number fingerprints are made: some operators show them. */
  readonly fingerprint: number;
  /** Is a specification of a trace written? Undefined: unless programs read what is said. */
  readonly explains?: boolean;
  /** Is the trace written to a file of its own with it? */
  readonly hasBinary: boolean;
  /** Where that specification goes: a folder, or a file. */
  readonly explanation?: string;
  /** The last level of iterative deepening. */
  readonly levels?: number;
  /** Minutes between two checkpoints. */
  readonly checkpoint?: number;
  /** The folder of a checkpoint to go on with. */
  readonly recover?: string;
  /** Where checkpoints go. */
  readonly folder?: string;
  /** Where the specification prints to. */
  readonly userFile?: string;
  /** When temporal properties are judged, but for what a path of states violates; undefined: at the end and before. */
  readonly cycles?: CheckOptions['cycles'];
}

/** The modules that TLC adds to what a specification extends, for the files that it writes. */
export function addedModules(command: TlcCommand): readonly string[] {
  const { traces, postconditions, hasBinary } = command;
  const writers = [...traces.map(({ format }) => WRITERS[format]), ...postconditions.map(({ module }) => module)];
  return hasBinary && isExplained(command) ? [...writers, '_TLCTrace'] : writers;
}

/** Is a specification written of a trace? Not of one that comes from such a specification, unless that is asked for. */
export function isExplained({ spec, forPrograms, goesOn, explains }: TlcCommand): boolean {
  return explains ?? !(forPrograms || goesOn || /_TTrace[^\\/]*$/.test(spec));
}

/** The command line is none. */
export class WrongCommandLine extends Error {}

/** What there is to do in place of an option that is not answered. */
const ELSEWHERE: ReadonlyMap<string, string> = new Map([
  ['-debugger', 'lockstep explore SPEC steps through a specification'],
  ['-loadtrace', 'lockstep conform --mode replay replays traces'],
  ['-help', 'lockstep tlc --help shows the usage'],
]);

/** Options that say how TLC does its work: here there is nothing to be said of it. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set(['-cleanup', '-debug', '-fpbits', '-fpmem', '-gzip', '-modelcheck']);

type Draft = Omit<TlcCommand, 'spec' | 'simulation'> & { readonly depth: number; readonly simulates?: Omit<Simulation, 'depth'> };

/** Steps of a random behaviour, unless `-depth` says something else. */
const DEPTH = 100;

/** TLC's default for `-maxSetSize`, which is fixed here. */
const SET_SIZE = 1_000_000;

const DEFAULTS: Omit<Draft, keyof JavaSettings> = {
  ...{ workers: 1, deadlock: true, forPrograms: false, warns: true, differences: false, goesOn: false, coverage: false },
  ...{ traces: [], invariants: [], aril: 0n, fingerprint: 0, depth: DEPTH },
  ...{ postconditions: [], hidden: [], fatal: [], hasBinary: true },
};

/** The words of the command line that are not read yet. */
class Words {
  private readonly words: readonly string[];
  private at = 0;

  constructor(words: readonly string[]) {
    this.words = words;
  }

  next(): string | undefined {
    this.at += 1;
    return this.words[this.at - 1];
  }

  peek(): string {
    return this.words[this.at] ?? '';
  }

  /** @throws WrongCommandLine without a next word: `missing` */
  value(missing: string): string {
    const value = this.next();
    if (value === undefined) throw new WrongCommandLine(missing);
    return value;
  }

  /** @throws WrongCommandLine where it is no number from `least` on */
  number(missing: string, wrong: string, least: number): number {
    const text = this.value(missing);
    if (!/^-?\d{1,9}$/.test(text) || Number(text) < least) throw new WrongCommandLine(`${wrong} But encountered ${text}`);
    return Number(text);
  }

  /** Passes over what belongs to an option without effect. */
  skip(option: string): void {
    this.at += wordsOf(option, this.words.slice(this.at));
  }
}

type Take = (words: Words, draft: Draft) => Partial<Draft>;

const OPTIONS: ReadonlyMap<string, Take> = new Map<string, Take>([
  ['-config', (words) => ({ config: words.value('expect a file name for -config option.') })],
  ['-workers', (words) => ({ workers: threads(words.value("expect an integer or 'auto' for -workers option.")) })],
  ['-deadlock', () => ({ deadlock: false })],
  ['-tool', () => ({ forPrograms: true })],
  ...['-nogeneratespecte', '-note'].map((name): [string, Take] => [name, () => ({ explains: false })]),
  ...['-nogeneratespectebin', '-notebin'].map((name): [string, Take] => [name, () => ({ hasBinary: false })]),
  [
    '-generatespecte',
    (words) => {
      words.skip('-generatespecte');
      return { explains: true };
    },
  ],
  ['-tespecoutdir', (words) => ({ explanation: words.value('Error: expected a path for -teSpecOutDir option.') })],
  ['-nowarning', () => ({ warns: false })],
  ['-difftrace', () => ({ differences: true })],
  ['-continue', () => ({ goesOn: true })],
  [
    '-coverage',
    (words) => ({
      coverage: words.number('coverage report interval required.', 'An integer for coverage report interval required.', 0) >= 0,
    }),
  ],
  ['-seed', (words) => ({ seed: long(words.value('seed required.'), 'An integer for seed required.') })],
  ['-aril', (words) => ({ aril: long(words.value('aril required.'), 'An integer for aril required.') })],
  ['-fp', (words) => ({ fingerprint: polynomial(words) })],
  ['-depth', (words) => ({ depth: words.number('trace length required.', 'An integer for trace length required.', -1) })],
  [
    '-dfid',
    (words) => {
      const wrong = 'expect a nonnegative integer for -dfid option.';
      return { levels: words.number(wrong, wrong, 0) };
    },
  ],
  ['-simulate', simulation],
  ['-generate', simulation],
  ['-dump', (words) => ({ dump: dump(words) })],
  ['-dumptrace', (words, { traces }) => ({ traces: [...traces, trace(words)] })],
  ['-inv', (words, { invariants }) => ({ invariants: [...invariants, words.value('expect an expression for -inv option.')] })],
  ['-invlevel', (words, { invariants }) => ({ invariants: [...invariants, level(words)] })],
  ['-postcondition', (words, { postconditions }) => ({ postconditions: [...postconditions, postcondition(words)] })],
  ['-suppressmessages', (words, { hidden }) => ({ hidden: [...hidden, ...numbers(words, '-suppressMessages')] })],
  ['-messagesaserrors', (words, { fatal }) => ({ fatal: [...fatal, ...numbers(words, '-messagesAsErrors')] })],
  [
    '-checkpoint',
    (words) => ({ checkpoint: words.number('checkpoint interval required.', 'An integer for checkpoint interval is required.', 0) }),
  ],
  ['-recover', (words) => ({ recover: words.value('need to specify the metadata directory for recovery.') })],
  ['-lncheck', (words) => livenessCheck(words.value('expect a strategy such as final for -lncheck option.'))],
  ['-metadir', (words) => ({ folder: words.value('need to specify the metadata directory.') })],
  ['-terse', (_, draft) => ignoring(draft, '-terse has no effect: values are printed in full.')],
  ['-view', (_, draft) => ignoring(draft, '-view has no effect: states are printed in full.')],
  [
    '-maxsetsize',
    (words, draft) => {
      const size = words.value('maxSetSize required.');
      return Number(size) === SET_SIZE ? {} : ignoring(draft, `-maxSetSize ${size} has no effect: the limit is ${SET_SIZE} elements.`);
    },
  ],
  ['-userfile', (words) => ({ userFile: words.value('need to specify the full qualified file.') })],
]);

function ignoring({ ignored }: Draft, ...warnings: readonly string[]): Partial<Draft> {
  return { ignored: [...ignored, ...warnings] };
}

/** Warnings about options that the chosen kind of search does not use. */
function unusedByMode({ simulates, levels, goesOn, dump, coverage, checkpoint = 0, recover, cycles }: Draft): readonly string[] {
  if (simulates === undefined && levels === undefined) return [];
  const given = {
    '-continue': goesOn,
    '-dump': dump !== undefined,
    '-coverage': coverage,
    '-checkpoint': checkpoint > 0,
    '-recover': recover !== undefined,
    '-dfid': simulates !== undefined && levels !== undefined,
    '-lncheck off': simulates !== undefined && cycles === 'never',
  };
  const mode = simulates === undefined ? 'with -dfid' : 'in a simulation';
  return Object.entries(given).flatMap(([option, isGiven]) => (isGiven ? [`${option} has no effect ${mode}.`] : []));
}

/** `-messagesAsErrors` cannot end a run for a message that lockstep never prints. */
function unknownWarnings({ fatal }: Draft): readonly string[] {
  const known: readonly number[] = [...Object.values(SAYS), ...PARSER_WARNINGS];
  return fatal
    .filter((code) => !known.includes(code))
    .map((code) => `-messagesAsErrors ${code} has no effect: lockstep has no such message.`);
}

const PARSER_WARNINGS: readonly number[] = [4800, 4801, 4802, 4803, 4804, 4805];

const REDUNDANT =
  '-nowarning already suppresses all warnings, making -suppressMessages redundant. Remove -nowarning to suppress only the specified messages, or remove -suppressMessages to suppress all warnings.';

/** @param typed after `tlc` @throws WrongCommandLine with TLC's words */
export function readTlcCommand(typed: readonly string[]): TlcCommand {
  const { words: own, settings } = readJava(typed, process.env);
  if (settings.properties.has(OVERRIDES) && settings.properties.get(OVERRIDES) !== OVERRIDES)
    throw new WrongCommandLine(`-D${OVERRIDES} needs Java: lockstep runs no Java classes in place of definitions`);
  const words = new Words(own);
  let draft: Draft = { ...DEFAULTS, ...settings };
  let spec: string | undefined;
  for (let word = words.next(); word !== undefined; word = words.next()) {
    const name = word.toLowerCase();
    const take = OPTIONS.get(name);
    if (!word.startsWith('-')) {
      if (spec !== undefined) throw new WrongCommandLine(`more than one input files: ${spec} and ${word}`);
      spec = word.replace(/\.tla$/, '');
    } else if (take !== undefined) draft = { ...draft, ...take(words, draft) };
    else if (WITHOUT_EFFECT.has(name)) words.skip(name);
    else if (ELSEWHERE.has(name)) throw new WrongCommandLine(`${word} is not answered by lockstep: ${ELSEWHERE.get(name)}`);
    else throw new WrongCommandLine(`unrecognized option: ${word}`);
  }
  if (spec === undefined) throw new WrongCommandLine('Missing input TLA+ module.');
  const { depth, simulates, ...command } = draft;
  const both = command.hidden.filter((code) => command.fatal.includes(code));
  if (!command.warns && command.hidden.length > 0) throw new WrongCommandLine(REDUNDANT);
  if (both.length > 0)
    throw new WrongCommandLine(`The following codes were set to both -suppressMessages and -messagesAsErrors: [${both.join(', ')}]`);
  return {
    ...command,
    ...ignoring(draft, ...unusedByMode(draft), ...unknownWarnings(draft)),
    spec,
    ...(simulates === undefined ? {} : { simulation: { ...simulates, depth } }),
  };
}

function threads(text: string): number | 'auto' {
  if (text.trim().toLowerCase() === 'auto') return 'auto';
  if (!/^-?\d{1,4}$/.test(text)) throw new WrongCommandLine(`worker number or 'auto' required. But encountered ${text}`);
  if (Number(text) < 1) throw new WrongCommandLine('at least one worker required.');
  return Number(text);
}

/** TLC knows these words, and takes all others for its default. */
function livenessCheck(typed: string): Partial<Draft> {
  const strategy = typed.toLowerCase();
  if (strategy === 'off') return { cycles: 'never' };
  return strategy === 'final' || strategy === 'seqfinal' ? { cycles: 'at the end' } : {};
}

function polynomial(words: Words): number {
  const n = words.number('expect an integer for -fp option.', 'A number for -fp is required.', 0);
  if (n > 130) throw new WrongCommandLine('The number for -fp must be between 0 and 130 (inclusive).');
  return n;
}

function long(text: string, wrong: string): bigint {
  if (!/^[+-]?\d{1,19}$/.test(text)) throw new WrongCommandLine(`${wrong} But encountered ${text}`);
  return BigInt(text);
}

/** `num=10,file=F`: both may be left out. */
function simulation(words: Words, draft: Draft): Partial<Draft> {
  const parts = /stats=|file=|num=|sched/.test(words.peek()) ? (words.next() ?? '').split(',') : [];
  const part = (name: string): string | undefined => parts.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1);
  const [runs, file] = [part('num'), part('file')];
  if (runs !== undefined && !/^\d{1,15}$/.test(runs)) throw new WrongCommandLine(`num is a number of behaviours, not ${runs}`);
  if (file !== undefined && runs === undefined)
    throw new WrongCommandLine(
      `You need to specify a 'num' argument when using the 'file' argument, for example: '"num=5,file=test.txt"'.`,
    );
  const others = parts.filter((one) => !/^(num|file)=/.test(one)).map((one) => `${one} has no effect: a simulation takes num and file.`);
  return { simulates: { runs: runs === undefined ? undefined : Number(runs), file }, ...ignoring(draft, ...others) };
}

function dump(words: Words): Dump {
  const first = words.value('A file name for dumping states required.');
  if (first.startsWith('class,')) throw new WrongCommandLine('-dump class needs Java; -dump dot,actionlabels FILE writes the graph');
  const ending = (file: string, suffix: string): string => (file.endsWith(suffix) ? file : file + suffix);
  if (!first.startsWith('dot') || words.peek() === '') return { file: ending(first, '.dump'), dot: undefined };
  const has = (name: string): boolean => first.toLowerCase().includes(name);
  if (has('stuttering')) throw new WrongCommandLine('-dump dot,stuttering is not answered by lockstep: any state may stay as it is');
  if (has('constrained'))
    throw new WrongCommandLine('-dump dot,constrained is not answered by lockstep: states beyond the constraints are not written');
  return {
    file: ending(words.value('A file name for dumping states required.'), '.dot'),
    dot: {
      colorize: has('colorize'),
      labels: has('actionlabels'),
      snapshot: has('snapshot'),
      strict: has('strict'),
    },
  };
}

function trace(words: Words): TlcCommand['traces'][number] {
  const missing = 'A format and a file name for dumping traces required.';
  const [typed, file] = [words.value(missing), words.value(missing)];
  const format = TRACE_FORMATS.find((one) => one === typed.toLowerCase());
  if (format !== undefined) return { format, file };
  throw new WrongCommandLine(`Unknown format ${typed} given to -dumpTrace.`);
}

/** `Module!Operator`. */
function postcondition(words: Words): TlcCommand['postconditions'][number] {
  const text = words.value('Module!Operator for postCondition required.');
  const [, module, operator] = /^([^!.]+)!([^!.]+)$/.exec(text) ?? [];
  if (module !== undefined && operator !== undefined) return { module, operator };
  throw new WrongCommandLine(`Module!Operator for postCondition required. Encountered: ${text}`);
}

/** `2149,2190`. */
function numbers(words: Words, option: string): readonly number[] {
  const texts = words.value(`${option} requires a comma-separated list of message codes.`).split(',');
  const wrong = texts.find((text) => !/^\s*\d{1,9}\s*$/.test(text));
  if (wrong !== undefined) throw new WrongCommandLine(`For input string: "${wrong.trim()}"`);
  return texts.map(Number);
}

function level(words: Words): string {
  const text = words.value('An integer for -invlevel required.');
  if (!/^\d{1,9}$/.test(text)) throw new WrongCommandLine(`An integer for -invlevel required. But encountered ${text}`);
  return `LET _T == INSTANCE TLC _N == INSTANCE Naturals IN _N!<(_T!TLCGet("level"), ${text})`;
}
