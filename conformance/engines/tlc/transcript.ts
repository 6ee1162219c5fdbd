/** Collects TLC's messages during a run. answer.ts interprets them. */

import type { Coverage, Progress } from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';

/** A state of a counterexample: `<Step(p1,2) line 11, col 3 to ...>` and TLA+ text. */
export interface PrintedState {
  readonly heading: string;
  readonly text: string;
}

export type Ending =
  | { readonly k: 'stuttering' }
  | { readonly k: 'back'; readonly to: number; readonly heading: string };

interface TranscriptOptions {
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /**
   * Receives the specification's own output, which is every line that belongs neither to a message
   * nor to the parser.
   */
  readonly onPrint?: ((text: string) => void) | undefined;
}

const NUMBER = String.raw`(\d{1,15}|\d{1,3}(?:,\d{3}){1,4})`;
/** Matches an optional rate in parentheses. */
const RATE = String.raw`(?: \([^()\n]*\))?`;
const COUNTS = `${NUMBER} states generated${RATE}, ${NUMBER} distinct states found${RATE}, ${NUMBER} states left on queue\\.`;
const PROGRESS = new RegExp(`^Progress\\((\\d+)\\) at .{1,40}: ${COUNTS}$`);
const STATS = new RegExp(`^${COUNTS}$`);
const SIMULATION_PROGRESS = new RegExp(
  `^Progress\\((-?\\d+)\\) at .{1,40}: ${NUMBER} states generated, `,
);
const SIMULATION = new RegExp(
  `^The number of states generated: ${NUMBER}\nSimulation using seed (-?\\d+) and aril -?\\d+$`,
);
const DEPTH = new RegExp(`^The depth of the complete state graph search is ${NUMBER}\\.$`);
const INITIAL = new RegExp(
  `^Finished computing initial states: ${NUMBER} distinct states? generated`,
);
const INITIAL_OF_MANY = new RegExp(
  `^Finished computing initial states: ${NUMBER} states? generated, with ${NUMBER} of them distinct`,
);
const ACTION = new RegExp(
  `^<([^\\s(]+)(?: .*)? line \\d+, col \\d+ .*of module [^>]+>: ${NUMBER}:${NUMBER}$`,
);
const PARSED_FILE = /^Parsing file (.*?)([^/\\]+)\.tla(?: \(jar:.*\))?$/;
/** Matches the parser's routine progress lines. */
const PARSER_ROUTINE =
  /^(Parsing file|Parsing module|Semantic processing of module|Linting of module) /;

export class Transcript implements Listener {
  version: string | undefined;
  stats:
    | { readonly generated: number; readonly distinct: number; readonly queue: number }
    | undefined;
  depth: number | undefined;
  /** The number of distinct initial states. */
  initial: number | undefined;
  /** The number of initial states, including duplicates. */
  initialGenerated: number | undefined;
  simulated: { readonly generated: number; readonly runs: number | undefined } | undefined;
  progress: Progress | undefined;
  ending: Ending | undefined;
  actions: Coverage[] | undefined;
  /** Describes the first unexpected message, if any. */
  wrong: string | undefined;
  /** Messages of the classes error and bug, in order. */
  readonly problems: Message[] = [];
  readonly warnings: string[] = [];
  /** The warnings about an EXCEPT whose key is not in the domain. */
  readonly outsideDomain: string[] = [];
  readonly states: PrintedState[] = [];
  /** The parser's output, without its routine lines. */
  readonly parser: string[] = [];
  /** The files of the modules. */
  readonly modules: Map<string, string> = new Map();

  private readonly options: TranscriptOptions;
  private readonly seconds = stopwatch();
  /** The codes of the messages so far. */
  private readonly codes = new Set<number>();
  private runs: number | undefined;

  constructor(options: TranscriptOptions = {}) {
    this.options = options;
  }

  get finished(): boolean {
    return this.codes.has(CODE.finished);
  }

  get success(): boolean {
    return this.codes.has(CODE.success);
  }

  get simulating(): boolean {
    return this.codes.has(CODE.simulationMode) || this.codes.has(CODE.progressSimulation);
  }

  line(text: string): void {
    const file = PARSED_FILE.exec(text);
    if (file?.[2] !== undefined) this.modules.set(file[2], `${file[1] ?? ''}${file[2]}.tla`);
    // The parser prints before TLC's start message, and the specification after it.
    if (this.codes.has(CODE.parsing) && !this.codes.has(CODE.parsed)) {
      if (!PARSER_ROUTINE.test(text)) this.parser.push(text);
    } else if (this.codes.has(CODE.starting)) this.options.onPrint?.(text);
  }

  message(message: Message): void {
    if (this.wrong !== undefined) return;
    // Progress messages come from another thread of TLC, so they may arrive after the end.
    if (
      this.finished &&
      message.code !== CODE.progress &&
      message.code !== CODE.progressSimulation
    ) {
      this.wrong = `message ${message.code} comes after the end`;
      return;
    }
    this.codes.add(message.code);
    this.take(message);
    if (message.kind === CLASS.warning) this.warnings.push(message.text.trim());
    if (message.code === CODE.outsideDomain) this.outsideDomain.push(message.text);
    if (message.kind !== CLASS.error && message.kind !== CLASS.bug) return;
    if (message.code !== CODE.behaviour && message.code !== CODE.counterexample)
      this.problems.push(message);
  }

  private take(message: Message): void {
    const { code, text } = message;
    switch (code) {
      case CODE.version:
        this.version = /^TLC2 Version (.+)$/m.exec(text)?.[1];
        return;
      case CODE.state:
        return this.state(message);
      case CODE.stuttering:
        if (text !== `${this.states.length + 1}: Stuttering`) return this.odd(message);
        this.ending = { k: 'stuttering' };
        return;
      case CODE.backToState:
        return this.back(message);
      case CODE.coverageStart:
        this.actions = [];
        return;
      case CODE.coverageAction:
        return this.action(message);
      case CODE.initial:
        [this.initial] = this.numbers(message, INITIAL);
        this.initialGenerated = this.initial;
        return;
      case CODE.initialOfMany:
        [this.initialGenerated, this.initial] = this.numbers(message, INITIAL_OF_MANY);
        return;
      case CODE.depth:
        [this.depth] = this.numbers(message, DEPTH);
        return;
      case CODE.stats: {
        const [generated = 0, distinct = 0, queue = 0] = this.numbers(message, STATS);
        this.stats = { generated, distinct, queue };
        return;
      }
      case CODE.progress: {
        const [depth = 0, generated = 0, distinct = 0, queue = 0] = this.numbers(message, PROGRESS);
        this.tell({ generated, distinct, depth, queue });
        return;
      }
      case CODE.progressSimulation: {
        const [runs = -1, generated = 0] = this.numbers(message, SIMULATION_PROGRESS);
        this.runs = runs < 0 ? undefined : runs;
        // A simulation reports no other counts.
        this.progress = { generated, distinct: 0, depth: 0, queue: 0, seconds: this.seconds() };
        return;
      }
      case CODE.statsSimulation: {
        const [generated = 0] = this.numbers(message, SIMULATION);
        this.simulated = { generated, runs: this.runs };
        return;
      }
    }
  }

  private state(message: Message): void {
    const [, number, heading, text] = /^(\d+): (<[^\n]*>)\n([\s\S]*)$/.exec(message.text) ?? [];
    if (
      heading === undefined ||
      text === undefined ||
      Number(number) !== this.states.length + 1 ||
      this.ending !== undefined
    )
      return this.odd(message);
    this.states.push({ heading, text });
  }

  private back(message: Message): void {
    const [, number, heading] =
      /^(\d+): Back to state(?:: (<[^\n]*>))?\s*$/.exec(message.text) ?? [];
    const to = Number(number);
    if (number === undefined || to < 1 || to > this.states.length || this.ending !== undefined)
      return this.odd(message);
    this.ending = { k: 'back', to, heading: heading ?? '' };
  }

  private action(message: Message): void {
    const [, name, distinct, generated] = ACTION.exec(message.text.trim()) ?? [];
    if (
      name === undefined ||
      distinct === undefined ||
      generated === undefined ||
      this.actions === undefined
    )
      return this.odd(message);
    const before = this.actions.find((a) => a.name === name);
    // An action may occur more than once in the next-state relation.
    const sum = {
      name,
      generated: integer(generated) + (before?.generated ?? 0),
      distinct: integer(distinct) + (before?.distinct ?? 0),
    };
    if (before === undefined) this.actions.push(sum);
    else this.actions[this.actions.indexOf(before)] = sum;
  }

  private tell(counts: Omit<Progress, 'seconds'>): void {
    if (this.wrong !== undefined) return;
    this.progress = { ...counts, seconds: this.seconds() };
    this.options.onProgress?.(this.progress);
  }

  private numbers(message: Message, pattern: RegExp): readonly number[] {
    const [, ...found] = pattern.exec(message.text.trim()) ?? [];
    if (found.length === 0) this.odd(message);
    return found.map(integer);
  }

  private odd(message: Message): void {
    this.wrong ??= `message ${message.code} is ${JSON.stringify(message.text.slice(0, 120))}`;
  }
}

/**
 * Matches releases 1.7.3 and 1.7.4. Builds of 1.8 have used the same numbers, but with "Day Month"
 * in place of a date.
 */
export function isRelease17({ version }: Pick<Transcript, 'version'>): boolean {
  return /^2\.1[89] of \d/.test(version ?? '');
}

function integer(text: string): number {
  return Number(text.replaceAll(',', ''));
}

/**
 * The codes of the messages that are interpreted here (from `tlc2.output.EC`). Other messages are
 * kept as text.
 */
export const CODE = {
  outsideDomain: 2144,
  general: 1000,
  outOfMemory: 1001,
  outOfMemoryInitial: 1002,
  outOfMemoryLiveness: 1003,
  stackOverflow: 1005,
  nestedExpression: 2103,
  assumptionFalse: 2104,
  invariantInitial: 2107,
  propertyInitial: 2108,
  notSpecifiedNext: 2109,
  invariant: 2110,
  actionProperty: 2112,
  deadlock: 2114,
  temporal: 2116,
  noInitial: 2118,
  behaviour: 2121,
  backToState: 2122,
  starting: 2185,
  finished: 2186,
  simulationMode: 2188,
  initial: 2190,
  initialOfMany: 2191,
  success: 2193,
  depth: 2194,
  stats: 2199,
  progress: 2200,
  coverageStart: 2201,
  progressSimulation: 2209,
  statsSimulation: 2210,
  state: 2217,
  stuttering: 2218,
  parsed: 2219,
  parsing: 2220,
  version: 2262,
  counterexample: 2264,
  postconditionFalse: 2404,
  coverageAction: 2772,
  serverReady: 7000,
  workerJoined: 7001,
  workerDismissed: 7003,
  workerLost: 7006,
  blockRepeated: 7007,
} as const;

/** The class of a message, from its STARTMSG line. */
export const CLASS = { none: 0, error: 1, bug: 2, warning: 3, state: 4 } as const;

export interface Message {
  readonly code: number;
  readonly kind: number;
  /** Without the last line feed. */
  readonly text: string;
  /** The code of the first nested message, because TLC wraps its own exceptions. */
  readonly inner: number | undefined;
}

interface Listener {
  message(message: Message): void;
  /** A line outside of messages. */
  line(text: string): void;
}

/** The maximum length of a message. Any readable state is smaller. */
const MAX_MESSAGE = 64 * 2 ** 20;
const START = /^@!@!@STARTMSG (\d{1,9}):(\d) @!@!@$/;
const INNER_START = /^(.*[^"])@!@!@STARTMSG (\d{1,9}):\d @!@!@$/;
const END = /^@!@!@ENDMSG (\d{1,9}) @!@!@$/;
const MARK = '@!@!@';

/**
 * Splits the output of `-tool` into messages, which are enclosed in
 * `@!@!@STARTMSG code:class @!@!@` and `@!@!@ENDMSG code @!@!@`, and other lines. It never throws,
 * but reports malformed output in `close`.
 */
export class MessageReader {
  private readonly listener: Listener;
  /**
   * The message being read. `inside` holds the codes of its unfinished nested messages, innermost
   * last.
   */
  private open:
    | {
        readonly code: number;
        readonly kind: number;
        readonly lines: string[];
        inner: number | undefined;
        readonly inside: number[];
      }
    | undefined;
  private size = 0;
  /** Describes the first malformed part of the output, if any. */
  failure: string | undefined;

  constructor(listener: Listener) {
    this.listener = listener;
  }

  read(line: string): void {
    if (this.failure !== undefined) return;
    if (line.includes('\0')) return this.fail('it wrote a NUL character');
    const start = START.exec(line);
    const end = END.exec(line);
    if (start !== null) this.start(Number(start[1]), Number(start[2]));
    else if (end !== null) this.end(Number(end[1]));
    else if (line.startsWith(MARK)) this.fail(`it wrote ${JSON.stringify(line.slice(0, 80))}`);
    else if (this.open === undefined) this.listener.line(line);
    else this.collect(line);
  }

  /** Call it at the end of the output. Returns the first problem, if any. */
  close(): string | undefined {
    if (this.failure === undefined && this.open !== undefined)
      this.fail(`its output ends inside message ${this.open.code}`);
    return this.failure;
  }

  private fail(why: string): void {
    this.failure = why;
  }

  private start(code: number, kind: number): void {
    const { open } = this;
    if (open === undefined) {
      this.open = { code, kind, lines: [], inner: undefined, inside: [] };
      this.size = 0;
      // Only errors may contain nested messages.
    } else if (open.kind === CLASS.error || open.kind === CLASS.bug) this.nest(code);
    else this.fail(`message ${code} begins inside message ${open.code}`);
  }

  private nest(code: number): void {
    if (this.open === undefined) return;
    this.open.inner ??= code;
    this.open.inside.push(code);
  }

  private collect(line: string): void {
    const { open } = this;
    if (open === undefined) return;
    this.size += line.length;
    if (this.size > MAX_MESSAGE)
      return this.fail(`message ${open.code} is longer than ${MAX_MESSAGE} characters`);
    const inner = INNER_START.exec(line);
    if (inner !== null) this.nest(Number(inner[2]));
    open.lines.push(inner?.[1] ?? line);
  }

  private end(code: number): void {
    const { open } = this;
    if (open === undefined) return this.fail(`message ${code} ends, and it had not begun`);
    const innermost = open.inside.pop();
    if ((innermost ?? open.code) !== code)
      return this.fail(`message ${code} ends inside message ${innermost ?? open.code}`);
    if (innermost !== undefined) return;
    this.open = undefined;
    const { kind, lines, inner } = open;
    this.listener.message({ code, kind, text: lines.join('\n'), inner });
  }
}
