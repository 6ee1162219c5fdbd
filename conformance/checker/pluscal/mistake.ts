/** Translation errors and their locations. */

/** A location in the file, counted from 1. A tab advances to the next multiple of eight. */
export interface Place {
  readonly line: number;
  readonly col: number;
  /** For a statement of a macro: where the macro was called. */
  readonly call?: Place;
}

/** The place of text that the translator inserts. */
export const NOWHERE: Place = { line: 0, col: 0 };

/** A region of the file. `to` is the place after its last character. */
export interface Span {
  readonly from: Place;
  readonly to: Place;
}

/**
 * Where a piece of a translation comes from, from the outside in. For an argument of a macro, these
 * are the statement, the parameter in that statement, and the word in the argument. It is empty for
 * what the translator made up.
 */
export type Origin = readonly Span[];

export function spanAt(from: Place, width: number): Span {
  return { from, to: { line: from.line, col: from.col + width } };
}

export class Mistake extends Error {
  readonly place: Place | undefined;

  constructor(message: string, place?: Place) {
    super(message);
    this.name = 'Mistake';
    this.place = place;
  }
}

export function placeText({ line, col, call }: Place): string {
  return `line ${line}, column ${col}${call === undefined ? '' : ` of macro called at line ${call.line}, column ${call.col}`}`;
}

/** A place where an algorithm and its translation mean different things. */
export interface Finding {
  readonly at: Place;
  readonly message: string;
}
