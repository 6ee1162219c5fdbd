/** What a command gets from the program around it, what it may do with the world, and how its options are read. Tests put their own world in its place. */

import { allOf, type TlaError } from '../../checker/common/errors.ts';
import type { InParts } from '../../checker/internal.ts';
import type { Report } from '../../report/finding.ts';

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
