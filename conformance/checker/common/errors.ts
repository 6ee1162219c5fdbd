/**
 * The error type for everything that the user can fix: a file, a specification, a configuration or
 * a failed evaluation. Any other exception is a bug in the engine.
 */

import { MAX_SHOWN, shortValue } from './sizes.ts';

/**
 * A source file. `path` is shown to the user, and `text` is kept so that errors can quote the line.
 */
export interface Source {
  readonly path: string;
  readonly text: string;
  /**
   * True for a module that was taken from Lockstep's own specifications, because the user has none
   * of that name.
   */
  readonly isShipped?: boolean;
}

/** A half-open region of a source; lines and columns count from 1, columns in UTF-16 units. */
export interface Loc {
  readonly source: Source;
  readonly line: number;
  readonly col: number;
  readonly endLine: number;
  readonly endCol: number;
}

const TAB = 8;

/** Converts a location to SANY's columns, in which a tab advances to the next multiple of eight. */
export function withTabs(loc: Loc): Loc {
  const { text } = loc.source;
  if (!text.includes('\t')) return loc;
  const lines = text.split('\n');
  const column = (line: number, col: number): number =>
    [...(lines[line - 1] ?? '').slice(0, col - 1)].reduce(
      (at, c) => (c === '\t' ? at + TAB - (at % TAB) : at + 1),
      0,
    ) + 1;
  return { ...loc, col: column(loc.line, loc.col), endCol: column(loc.endLine, loc.endCol) };
}

/**
 * The class of an error, which decides the exit code (see `exitCodeOf`). `usage` is a missing file
 * or a wrong option. `parse` is a wrong syntax, name, arity or level. `config` is a configuration
 * that does not fit the module. `evaluation` is a failure at run time, such as an overflow or 1 =
 * "a". `unsupported` is a construct that the engine does not implement.
 */
export type ErrorClass = 'usage' | 'parse' | 'config' | 'evaluation' | 'unsupported';

/**
 * An error with its location. `message` is one sentence, and `render()` adds the location, the
 * source line and a caret.
 */
export class TlaError extends Error {
  readonly errorClass: ErrorClass;
  /** The location. An evaluation error gets it from the innermost expression that has one. */
  loc: Loc | undefined;
  /** For `unsupported`, the name of the refused construct. */
  readonly feature: string | undefined;
  /** The two errors of evaluation that some commands treat differently from the others. */
  kind: 'assertion' | 'overflow' | undefined;

  constructor(errorClass: ErrorClass, message: string, loc?: Loc, feature?: string) {
    // Any message may quote a value.
    super(message.length > MAX_SHOWN ? message.replace(/.+/g, shortValue) : message);
    this.name = 'TlaError';
    this.errorClass = errorClass;
    this.loc = loc;
    this.feature = feature;
  }

  /**
   * Formats this error and all errors found with it: `file:line:col: message`, the source line and
   * a caret.
   */
  render(): string {
    return allOf(this)
      .map(shownError)
      .flatMap(({ loc, message, hint }) => [
        loc === undefined ? message : `${formatLoc(loc)}: ${message}\n${caretLines(loc)}`,
        ...(hint === undefined ? [] : [`hint: ${hint}`]),
      ])
      .join('\n');
  }
}

export function assertionError(text: string, loc: Loc | undefined): TlaError {
  const error = new TlaError('evaluation', `Assertion failed: ${text}`, loc);
  error.kind = 'assertion';
  return error;
}

export function overflowError(problem: string, loc?: Loc): TlaError {
  const error = new TlaError('evaluation', `Overflow: ${problem}`, loc);
  error.kind = 'overflow';
  return error;
}

/** Help with an error. It is not in the error's fields, because `lockstep tlc` prints those. */
export interface Advice {
  /** The likely remedy. */
  readonly hint?: string | undefined;
  /** The real mistake, if it comes before the token at which the parser stopped. */
  readonly cause?: { readonly message: string; readonly loc: Loc };
}

const advisers = new WeakMap<TlaError, () => Advice>();

/** The advice is computed on demand, because many errors are caught and never shown. */
export function withAdvice(error: TlaError, advise: () => Advice): TlaError {
  advisers.set(error, advise);
  return error;
}

export function withHint(error: TlaError, hint: () => string | undefined): TlaError {
  return withAdvice(error, () => ({ hint: hint() }));
}

export function adviceOf(error: TlaError): Advice {
  return advisers.get(error)?.() ?? {};
}

/** An error as the user sees it, with its advice applied. */
export function shownError(
  error: TlaError,
): Pick<TlaError, 'message' | 'loc'> & Pick<Advice, 'hint'> {
  const { hint, cause } = adviceOf(error);
  const { message, loc } = error;
  if (cause === undefined || loc === undefined) return { message, loc, hint };
  // The path of the error's source may have been rewritten for the user.
  return { message: cause.message, loc: { ...cause.loc, source: loc.source }, hint };
}

const together = new WeakMap<TlaError, readonly TlaError[]>();

/** Attaches further errors to the first one, so that `allOf` can report them together. */
export function withOthers(first: TlaError, others: readonly TlaError[]): TlaError {
  together.set(first, [first, ...others]);
  return first;
}

/** Returns an error and all the errors that `withOthers` attached to it. */
export function allOf(error: TlaError): readonly TlaError[] {
  return together.get(error) ?? [error];
}

/** Formats a location as `path:line:col`. */
export function formatLoc(loc: Loc): string {
  return `${loc.source.path}:${loc.line}:${loc.col}`;
}

/**
 * Runs `f`. If it throws an evaluation error without a location, the error gets the location from
 * `place`.
 */
export function withPlace<T>(f: () => T, place: () => Loc | undefined): T {
  try {
    return f();
  } catch (e) {
    const error = evaluationError(e);
    if (error === undefined) throw e;
    error.loc ??= place();
    throw error;
  }
}

/** Runs `f`, and returns undefined if it throws a `TlaError`. */
export function orUndefined<T>(f: () => T): T | undefined {
  try {
    return f();
  } catch (error) {
    if (error instanceof TlaError) return undefined;
    throw error;
  }
}

export function isStackOverflow(e: unknown): boolean {
  return e instanceof RangeError && /call stack/.test(e.message);
}

/**
 * Runs a pass over a module, and turns a stack overflow into an error that says the module is
 * nested too deeply.
 */
export function withinStack<T>(pass: () => T, place: () => Loc | undefined): T {
  try {
    return pass();
  } catch (e) {
    if (!isStackOverflow(e)) throw e;
    const message =
      'this module is nested too deeply, or a chain of operators or definitions is too long for the stack';
    const error = new TlaError('unsupported', message, place(), 'deep nesting');
    error.cause = e;
    throw error;
  }
}

/**
 * Converts an exception from evaluation into an error for the user. A stack overflow counts as
 * endless recursion; other exceptions give undefined.
 */
export function evaluationError(e: unknown): TlaError | undefined {
  if (e instanceof TlaError) return e;
  if (!isStackOverflow(e)) return undefined;
  const error = new TlaError(
    'evaluation',
    'The evaluation is nested too deeply; a recursive definition may have no end',
  );
  error.cause = e;
  return error;
}

/** A longer line is shortened to the part around the error. */
const MAX_LINE = 400;

/**
 * Returns the first source line of a location, with a line of carets under it that marks the
 * region.
 */
export function caretLines(loc: Loc): string {
  const whole = loc.source.text.split(/\r?\n/)[loc.line - 1] ?? '';
  const from = whole.length > MAX_LINE ? Math.max(0, loc.col - 1 - MAX_LINE / 4) : 0;
  const line = whole.length > MAX_LINE ? `${whole.slice(from, from + MAX_LINE / 2)} ...` : whole;
  const col = loc.col - from;
  const end = Math.min(loc.endLine === loc.line ? loc.endCol - from : Infinity, line.length + 1);
  const gutter = `${loc.line} | `;
  const lead = line.slice(0, col - 1).replace(/[^\t]/g, ' ');
  return `${gutter}${line}\n${' '.repeat(gutter.length)}${lead}${'^'.repeat(Math.max(1, end - col))}`;
}

/**
 * TLC's exit code for a class of error; `unsupported` counts as a specification that could not be
 * parsed (150).
 */
export function exitCodeOf(errorClass: ErrorClass): number {
  switch (errorClass) {
    case 'usage':
      return 1;
    case 'parse':
    case 'unsupported':
      return 150;
    case 'config':
      return 151;
    case 'evaluation':
      return 75;
  }
}

/** An error in the command line, or in a file that the command line names. */
export function usageError(message: string): TlaError {
  return new TlaError('usage', message);
}
