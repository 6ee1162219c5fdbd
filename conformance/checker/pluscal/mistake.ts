/** What keeps an algorithm from its translation, and where. */

/** A location in the file, counted from 1. A tab advances to the next multiple of eight. */
export interface Place {
  readonly line: number;
  readonly col: number;
  /** For a statement of a macro: where the macro was called. */
  readonly call?: Place;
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
