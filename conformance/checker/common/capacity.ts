/**
 * The limits of the checker's packed fields and 32-bit counters. Such a number would wrap without
 * an error, and the search would then confuse values or skip states. So the code that allocates a
 * value, a state or an edge tests its limit, and the code that only reads them needs no test.
 *
 * Other numbers are bounded by these limits. A depth is at most the number of states, and a value's
 * id is an offset into an arena of at most 2^30 words. Counts of generated states and of guards are
 * doubles, which are exact up to 2^53.
 */

export interface Capacity {
  readonly most: number;
  /** A plural noun phrase, for the message. */
  readonly what: string;
}

/** A value's header is a positive 32-bit integer, and five of its bits hold the kind. */
export const VALUE_PARTS: Capacity = { most: 2 ** 26 - 1, what: 'elements in one value' };

/** This also keeps the length of a sequence that is stored as a tree within 32 bits. */
export const PENDING_PARTS: Capacity = { most: 2 ** 30, what: 'elements in unfinished values' };

/** The table of fingerprints is less than half full, and its mask has 31 bits. */
export const STATES_IN_MEMORY: Capacity = { most: 2 ** 30 - 1, what: 'states in memory' };

/** A state stores its parent's number plus 2 in a 32-bit integer. */
export const STATE_NUMBERS: Capacity = { most: 2 ** 31 - 2, what: 'states in one search' };

/** The search for cycles marks finished nodes with the next larger number. */
export const GRAPH_NODES: Capacity = {
  most: 2 ** 30 - 2,
  what: 'nodes in the graph of a temporal property',
};

/** A set of edges rounds their number up to a multiple of 32. */
export const GRAPH_EDGES: Capacity = {
  most: 2 ** 31 - 32,
  what: 'edges in the graph of a temporal property',
};

/** Positions in arrays are stored in other arrays of 32-bit integers. */
export const ARRAY_WORDS: Capacity = {
  most: 2 ** 31 - 1,
  what: 'words in one array of the search',
};

/** A permutation is encoded with one UTF-16 unit for each model value. */
export const PERMUTED_VALUES: Capacity = { most: 2 ** 16, what: 'model values in a SYMMETRY' };

/**
 * The model is too large, so the check is incomplete. It is a `RangeError`, like a failed
 * allocation, because an evaluation error would blame the specification.
 */
export class CapacityError extends RangeError {
  override readonly name: string = 'CapacityError';
}

export function exceeded({ most, what }: Capacity): CapacityError {
  return new CapacityError(
    `the checker's limit of ${most.toLocaleString('en-US')} ${what} was reached`,
  );
}
