/** What a command gets from the program around it, what it may do with the world, and how its options are read. Tests put their own world in its place. */

import { availableParallelism } from 'node:os';
import { allOf, TlaError } from '../checker/common/errors.ts';
import type { InParts } from '../checker/internal.ts';
import { oneLine, terminalText } from '../text/escape.ts';
import type { Report } from './reporters/finding.ts';

export interface Host {
  readonly io: Io;
  /** The command line without the program's name. */
  readonly argv: readonly string[];
  /** Sets the exit code of the process. */
  exit(code: number): void;
  /** Takes what was found, for the documents of `--reporter`. */
  report(found: Report): void;
}

/** Exit codes that are not TLC's: see `exitCodeOf` for those of errors. */
export const EXIT = {
  ok: 0,
  usage: 1,
  assumption: 10,
  deadlock: 11,
  safety: 12,
  liveness: 13,
  divergence: 20,
  incomplete: 21,
  /** A mutant survived. */
  survived: 22,
  /** A defect of this program (sysexits' EX_SOFTWARE). */
  internal: 70,
  /** Another engine did not do its work: TLC's and Apalache's code for whatever else went wrong. */
  engine: 255,
} as const;

/** Takes away the last line of a terminal, so that another one can be there. */
export const CLEAR = '\r\u001b[2K';

/** What is said when a thread had no room left. */
export const MORE_MEMORY = 'out of memory; a larger heap: NODE_OPTIONS=--max-old-space-size=<MB>\n';

/** An error of the class `usage`: the command line or the files that it names. */
export function usageError(message: string): TlaError {
  return new TlaError('usage', message);
}

/** An error as the JSON documents of all commands have it. */
export interface ErrorDocument {
  readonly class: string;
  readonly message: string;
  /** The construct that is refused, for the class `unsupported`. */
  readonly feature?: string;
  readonly file?: string;
  readonly line?: number;
  readonly col?: number;
  /** Mistakes that were found together with it. */
  readonly others?: readonly ErrorDocument[];
}

export function errorDocument(error: TlaError): ErrorDocument {
  const { errorClass, message, feature, loc } = error;
  const others = allOf(error).filter((one) => one !== error);
  return {
    class: errorClass,
    message,
    ...(feature === undefined ? {} : { feature }),
    ...(loc === undefined ? {} : { file: loc.source.path, line: loc.line, col: loc.col }),
    ...(others.length === 0 ? {} : { others: others.map(errorDocument) }),
  };
}

/** Names given to an option, with commas between them: of operators, also of instances (`V!Safe`); or of features (`no-rows`). */
export function nameList(option: string, kind: 'operators' | 'features' = 'operators'): (text: string) => readonly string[] {
  const name = kind === 'operators' ? /^\w+(!\w+)*$/ : /^\w[\w-]*$/;
  return (text) => {
    const names = text.split(',');
    if (!names.every((n) => name.test(n)))
      throw usageError(`${option} needs names of ${kind}, separated by commas, not ${JSON.stringify(text)}`);
    return names;
  };
}

/** The name of an operator given to an option. */
export function operatorName(option: string): (text: string) => string {
  return (text) => {
    if (!/^\w+(!\w+)*$/.test(text)) throw usageError(`${option} needs the name of an operator, not ${JSON.stringify(text)}`);
    return text;
  };
}

/** A number of threads given to an option: `auto`, as many as the machine has processors. */
export function threadCount(option: string): (text: string) => number {
  return (text) => (text === 'auto' ? availableParallelism() : positiveInteger(option)(text));
}

/** Bytes given to an option, as in 512MB or 4GB. */
export function byteCount(option: string): (text: string) => number {
  return (text) => {
    const [, number, unit] = /^(\d+(?:\.\d+)?)\s*([kMGT]i?)?B?$/i.exec(text) ?? [];
    const scale = 1024 ** ['', 'K', 'M', 'G', 'T'].indexOf((unit ?? '').charAt(0).toUpperCase());
    if (number === undefined || Number(number) * scale < 1)
      throw usageError(`${option} needs a size such as 512MB or 4GB, not ${JSON.stringify(text)}`);
    return Math.floor(Number(number) * scale);
  };
}

/** A positive integer given to an option. */
export function positiveInteger(option: string): (text: string) => number {
  return integerFrom(1, `${option} needs a positive whole number`);
}

/** A natural number, which may be 0, given to an option. */
export function naturalNumber(option: string): (text: string) => number {
  return integerFrom(0, `${option} needs a whole number, 0 or more`);
}

function integerFrom(least: number, need: string): (text: string) => number {
  return (text) => {
    const n = Number(text);
    if (!/^\d+$/.test(text) || n < least || !Number.isSafeInteger(n)) throw usageError(`${need}, not ${JSON.stringify(text)}`);
    return n;
  };
}

/** The command line as a shell reads it. */
export function shellLine(argv: readonly string[]): string {
  return ['lockstep', ...argv].map(shellWord).join(' ');
}

function shellWord(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (terminalText(oneLine(word)) === word) return `'${word.replaceAll("'", "'\\''")}'`;
  // Printing would change this word, so its bytes are spelled out.
  const spelled = (text: string): string => Buffer.from(text).toString('hex').replace(/../g, '\\x$&');
  return `$'${word.replace(/[^\w ./=-]+/g, spelled)}'`;
}

/** What is said if the command cannot speak for itself any more, because it was stopped by force. */
export interface LastWords {
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode: number;
  /** What stands on stdout if the command ends before it is done, in a way that nobody foresaw. */
  readonly unended?: string;
  /** Milliseconds that the command may take to end in its own way; default: a few seconds. */
  readonly patience?: number;
}

export interface Io {
  /** The folder that relative paths start from. */
  readonly cwd: string;
  /** Width of the terminal in columns. */
  readonly columns: number;
  readonly colors: boolean;
  /** Whether people read what is written: then long sentences are broken between words. Default: no. */
  readonly isRead?: boolean;
  /** Whether a line on stderr can be rewritten, for progress. */
  readonly live: boolean;
  out(text: string): void;
  err(text: string): void;
  /** Whether the user asked to stop (Ctrl-C, or SIGTERM); a long computation asks now and then, and ends with what it has. */
  interrupted(): boolean;
  lastWords(words: LastWords): void;
  /** Runs a long computation; default: without a pause. */
  inParts?<T>(parts: InParts<T>): Promise<T>;
  /** The stack was too small for an evaluation. */
  overflowed?(): void;
}

/** Thrown out of a computation that was asked to stop. */
export class Interrupted extends Error {
  constructor() {
    super('interrupted');
    this.name = 'Interrupted';
  }
}
