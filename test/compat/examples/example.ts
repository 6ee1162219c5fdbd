/** The form in which a release's templates and the examples of its manual are recorded. */
import type { Language } from '../../../conformance/workflows/init/language.ts';

/** The text of each file, by its path. */
export type Files = Readonly<Record<string, string>>;

export interface Step {
  /** The files that the reader writes or changes before this step. */
  readonly files?: Files;
  readonly line: string;
  readonly exit: number;
  /** A part of the output. It tells the documented failure from a crash with the same exit code. */
  readonly prints?: string;
}

/** Commands that share a folder. */
export interface Example {
  /** The page of the manual, or the arguments of `lockstep init`. */
  readonly name: string;
  readonly kind: 'template' | 'kit' | 'tutorial' | 'page' | 'command';
  readonly language?: Language;
  readonly files: Files;
  readonly steps: readonly Step[];
}

/** A program that starts servers on the ports 7001 to 7003. */
export interface Application {
  readonly name: string;
  readonly main: string;
  readonly files: Files;
  /**
   * The whole output of a program that ends by itself. The other programs are to-do lists that read
   * commands from stdin.
   */
  readonly prints?: string;
}

export interface LeftOut {
  /** A command, or the first line of a block of code. */
  readonly line: string;
  readonly why: string;
}

export interface Recorded {
  readonly examples: readonly Example[];
  readonly applications: readonly Application[];
  readonly leftOut: readonly LeftOut[];
}
