/** What TLC says, as it says it: for people, or with `-tool` for programs, each message between two lines with its number and its kind. */
import { CLASS } from '../../engines/tlc/transcript.ts';

/** What the command line asks of messages. */
interface Settings {
  readonly forPrograms: boolean;
  readonly warns: boolean;
  readonly hidden?: readonly number[];
  readonly fatal?: readonly number[];
  readonly isStrict?: boolean;
}

/** Thrown where TLC refuses a specification or its configuration. */
export class Refused extends Error {
  readonly code: number;

  constructor({ code, text }: { readonly code: number; readonly text: string }) {
    super(text);
    this.code = code;
  }
}

export class Messages {
  /** Is what is said for programs? */
  readonly forPrograms: boolean;
  private readonly out: (text: string) => void;
  private readonly warns: boolean;
  /** The numbers of messages that are not said, and of warnings that are errors. */
  private readonly hidden: ReadonlySet<number>;
  private readonly fatal: ReadonlySet<number>;
  private readonly isStrict: boolean;
  private hasWarned = false;

  /** @param warns whether there are warnings */
  constructor(out: (text: string) => void, { forPrograms, warns, hidden = [], fatal = [], isStrict = false }: Settings) {
    [this.out, this.forPrograms, this.warns] = [out, forPrograms, warns];
    [this.hidden, this.fatal] = [new Set(hidden), new Set(fatal)];
    this.isStrict = isStrict;
  }

  isHidden(code: number): boolean {
    return this.hidden.has(code);
  }

  /** What the specification prints, and what the parser says. */
  plain(text: string): void {
    this.out(`${text}\n`);
  }

  say(code: number, text: string): void {
    if (!this.isHidden(code)) this.write(code, CLASS.none, text);
  }

  /** What only programs are told. */
  tell(code: number, text: string): void {
    if (this.forPrograms) this.say(code, text);
  }

  error(code: number, text: string): void {
    this.write(code, CLASS.error, this.forPrograms ? text : `Error: ${text}`);
  }

  /** @throws Refused where a warning is to end the run */
  warn(code: number, text: string): void {
    if (this.isStrict || this.fatal.has(code)) throw new Refused({ code, text });
    if (!this.warns || this.isHidden(code)) return;
    const hint = this.forPrograms || this.hasWarned ? '' : '\n(Use the -nowarning option to disable this warning.)';
    this.hasWarned = true;
    this.write(code, CLASS.warning, this.forPrograms ? text : `Warning: ${text}${hint}`);
  }

  /** A state of a behaviour. */
  state(n: number, text: string): void {
    this.write(SAYS.state, CLASS.state, this.forPrograms ? `${n}: ${text}` : `State ${n}: ${text}`);
  }

  stuttering(n: number): void {
    this.write(SAYS.stuttering, CLASS.state, this.forPrograms ? `${n}: Stuttering` : `State ${n}: Stuttering`);
  }

  back(n: number, step: string): void {
    const text = this.forPrograms ? `${n}: Back to state: ${step}\n` : `Back to state ${n}: ${step}\n`;
    this.write(SAYS.backToState, CLASS.state, text);
  }

  /** A message within another one. */
  within(code: number, text: string): string {
    return this.forPrograms && code !== SAYS.general ? enveloped(code, CLASS.none, text) : text;
  }

  private write(code: number, kind: number, text: string): void {
    this.out(`${this.forPrograms ? enveloped(code, kind, text) : text}\n`);
  }
}

function enveloped(code: number, kind: number, text: string): string {
  return `@!@!@STARTMSG ${code}:${kind} @!@!@\n${text}\n@!@!@ENDMSG ${code} @!@!@`;
}

/** Times as TLC writes them. */

export function moment(date: Date = new Date()): string {
  const day = [date.getFullYear(), two(date.getMonth() + 1), two(date.getDate())].join('-');
  return `${day} ${[date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':')}`;
}

/** How long something took: `05s`, `02min 05s`, `01h 02min`, `1d 01h`. */
export function duration(milliseconds: number): string {
  const seconds = Math.floor(milliseconds / 1000);
  const [minutes, hours, days] = [Math.floor(seconds / 60), Math.floor(seconds / 3600), Math.floor(seconds / 86_400)];
  if (days > 0) return `${days}d ${two(hours % 24)}h`;
  if (hours > 0) return `${two(hours)}h ${two(minutes % 60)}min`;
  if (minutes > 0) return `${two(minutes)}min ${two(seconds % 60)}s`;
  return `${two(seconds)}s`;
}

function two(n: number): string {
  return String(n).padStart(2, '0');
}

/** The numbers of TLC's messages, as its `-tool` says them, and the exit codes that belong to them. */

export const SAYS = {
  general: 1000,
  outOfMemory: 1001,
  stackOverflow: 1005,
  wrongCommandLine: 1102,
  initialState: 2102,
  nestedExpression: 2103,
  assumptionFalse: 2104,
  assumptionFailed: 2105,
  invariantInitial: 2107,
  propertyInitial: 2108,
  incompleteNext: 2109,
  invariant: 2110,
  invariantFailed: 2111,
  actionProperty: 2112,
  actionPropertyFailed: 2113,
  deadlock: 2114,
  noNextState: 2115,
  temporal: 2116,
  behaviour: 2121,
  backToState: 2122,
  assertFailed: 2132,
  unknownSubscript: 2139,
  subscript: 2140,
  notAStatePredicate: 2146,
  starting: 2185,
  finished: 2186,
  breadthFirst: 2187,
  simulation: 2188,
  computing: 2189,
  initial: 2190,
  initialOfMany: 2191,
  checkingTemporal: 2192,
  success: 2193,
  depth: 2194,
  checkpointStart: 2195,
  checkpointEnd: 2196,
  recovering: 2197,
  recovered: 2198,
  stats: 2199,
  progress: 2200,
  coverageStart: 2201,
  coverageEnd: 2202,
  statsDeepening: 2204,
  startLevel: 2205,
  initialDeepening: 2208,
  progressSimulation: 2209,
  statsSimulation: 2210,
  branches: 2212,
  temporalFormula: 2213,
  state: 2217,
  stuttering: 2218,
  parsed: 2219,
  parsing: 2220,
  noValue: 2222,
  replacedAlready: 2223,
  wrongReplacement: 2224,
  wrongArguments: 2225,
  notInSpecification: 2226,
  bothSpecAndInit: 2227,
  takesArguments: 2228,
  notDefined: 2229,
  hasValue: 2230,
  noInit: 2231,
  noNext: 2232,
  isConstant: 2233,
  isNoSpecification: 2236,
  isFalse: 2237,
  noSuchConjunct: 2239,
  twoNextStates: 2240,
  noSuchModule: 2245,
  constantInvariant: 2149,
  stateProperty: 2255,
  noStates: 2256,
  noSpecification: 2257,
  tautologous: 2258,
  noFairness: 2259,
  version: 2262,
  tautology: 2253,
  counterexample: 2264,
  checkedTemporal: 2267,
  degrees: 2268,
  computed: 2269,
  deepening: 2271,
  actionLevel: 2272,
  boxLevel: 2273,
  angleLevel: 2274,
  symmetryInLiveness: 2279,
  notConstant: 2281,
  unknownField: 2144,
  fingerprint: 2147,
  postconditionFalse: 2404,
  postconditionFailed: 2405,
  explained: 2501,
  notExplained: 2502,
  coverageAction: 2772,
  coverageInit: 2773,
  coverageProperty: 2774,
  parsingFailed: 3002,
} as const;

const CONFIGURATION = 151;

/** Exit codes by the messages that end a run; all others end it with 255. */
const EXITS: ReadonlyMap<number, number> = new Map([
  [SAYS.tautology, 77],
  [SAYS.nestedExpression, 75],
  [SAYS.fingerprint, 75],
  [SAYS.incompleteNext, 75],
  [SAYS.noNextState, 75],
  [SAYS.invariantFailed, 76],
  [SAYS.notAStatePredicate, 76],
  [SAYS.invariantInitial, 12],
  [SAYS.invariant, 12],
  [SAYS.actionProperty, 13],
  [SAYS.actionPropertyFailed, 13],
  [SAYS.temporal, 13],
  [SAYS.propertyInitial, 13],
  [SAYS.deadlock, 11],
  [SAYS.assumptionFalse, 10],
  [SAYS.assumptionFailed, 10],
  [SAYS.postconditionFalse, 10],
  [SAYS.postconditionFailed, 10],
  [SAYS.assertFailed, 14],
  [SAYS.parsingFailed, 150],
  [SAYS.noValue, CONFIGURATION],
  [SAYS.replacedAlready, CONFIGURATION],
  [SAYS.wrongReplacement, CONFIGURATION],
  [SAYS.wrongArguments, CONFIGURATION],
  [SAYS.notInSpecification, CONFIGURATION],
  [SAYS.bothSpecAndInit, CONFIGURATION],
  [SAYS.takesArguments, CONFIGURATION],
  [SAYS.notDefined, CONFIGURATION],
  [SAYS.hasValue, CONFIGURATION],
  [SAYS.noInit, CONFIGURATION],
  [SAYS.noNext, CONFIGURATION],
  [SAYS.isConstant, CONFIGURATION],
  [SAYS.isNoSpecification, CONFIGURATION],
  [SAYS.isFalse, CONFIGURATION],
  [SAYS.noSuchConjunct, CONFIGURATION],
  [SAYS.twoNextStates, CONFIGURATION],
  [SAYS.noSuchModule, CONFIGURATION],
  [SAYS.actionLevel, CONFIGURATION],
  [SAYS.boxLevel, CONFIGURATION],
  [SAYS.angleLevel, CONFIGURATION],
  [SAYS.notConstant, CONFIGURATION],
]);

/** TLC's exit code for a message that ends a run. */
export function exitOf(message: number): number {
  return EXITS.get(message) ?? 255;
}
