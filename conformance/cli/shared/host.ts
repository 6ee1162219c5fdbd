/**
 * The interface between a command and its process: output, interruption and exit codes. Tests
 * provide their own implementation.
 */

import { allOf, type InParts, shownError, type TlaError } from '../../checker/index.ts';
import type { Report } from '../../runner/index-node.ts';

export { EXIT } from '../../support/index.ts';

export interface Host {
  readonly io: Io;
  /** The command line without the program's name. */
  readonly argv: readonly string[];
  /** Sets the exit code of the process. */
  exit(code: number): void;
  /** Passes the findings to `--reporter` and `--report`. */
  report(found: Report): void;
}

/** Erases the current line of a terminal. */
export const CLEAR = '\r\u001b[2K';

/** The message for a thread that ran out of memory. */
export const MORE_MEMORY = 'out of memory; a larger heap: NODE_OPTIONS=--max-old-space-size=<MB>\n';

/**
 * An error as all JSON documents print it. `others` are the further errors that were found in the
 * same pass.
 */
export function errorDocument(error: TlaError): object {
  const { errorClass, feature } = error;
  const { message, loc, hint } = shownError(error);
  const others = allOf(error).filter((one) => one !== error);
  return {
    class: errorClass,
    message,
    hint,
    feature,
    ...(loc === undefined ? {} : { file: loc.source.path, line: loc.line, col: loc.col }),
    ...(others.length === 0 ? {} : { others: others.map(errorDocument) }),
  };
}

/** The output and exit code to use if the command is terminated before it finishes. */
export interface OutputOnAbort {
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode: number;
  /** The text for stdout if the command crashes. */
  readonly unended?: string;
  /** The time for a graceful stop, in milliseconds. The default is a few seconds. */
  readonly patience?: number;
  /** If the process grows beyond this many bytes, the command is terminated with this output. */
  readonly memory?: { readonly limit: number; readonly stdout: string };
}

export interface Io {
  /** The folder that relative paths start from. */
  readonly cwd: string;
  /** Width of the terminal in columns. */
  readonly columns: number;
  readonly colors: boolean;
  /** Whether stdout is a terminal, so that paragraphs should be wrapped. The default is false. */
  readonly isRead?: boolean;
  /** Whether a line on stderr can be rewritten, for progress. */
  readonly live: boolean;
  out(text: string): void;
  err(text: string): void;
  /**
   * Prints a prompt and reads a line, or returns undefined at Ctrl-C or Ctrl-D. Only `init` has it,
   * and only on a terminal.
   */
  ask?(prompt: string): Promise<string | undefined>;
  /**
   * Whether the user asked to stop, with Ctrl-C or SIGTERM. Long computations poll this, and return
   * a partial result.
   */
  interrupted(): boolean;
  setOutputOnAbort(words: OutputOnAbort): void;
  /**
   * Runs a long computation with pauses for signals. Without it, the computation runs in one piece.
   */
  inParts?<T>(parts: InParts<T>): Promise<T>;
  /** Reports a stack overflow, so that the command can restart with a larger stack. */
  overflowed?(): void;
}
