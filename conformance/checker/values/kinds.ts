/**
 * Ids, kinds and the few constants that the compiler and the explorer share with the heap.
 */

/**
 * A TLA+ value. An odd id is the integer `id >> 1`, and an even id refers to the heap at
 * `arena[2 * id]`. Negative even ids are never values.
 */
export type Id = number;

/** The id of FALSE. */
export const FALSE = 0;
/** The id of TRUE. */
export const TRUE = 2;
/**
 * Means "no value" in `applyOr` and the cursors. It cannot be -1, because that is the id of the
 * integer -1.
 */
export const NONE = -2;

export const K_BOOL = 0;
export const K_INT = 1;
/** Strings and model values: see `named` in scalars.ts for the payload. */
export const K_STR = 2;
export const K_MODEL = 3;
/** An explicit set: its elements in the order of `cmp`, without duplicates. */
export const K_SET = 4;
/**
 * A function whose domain is 1..n; the empty function is the empty sequence. Payload: the n values.
 */
export const K_SEQ = 5;
/**
 * Any other function. Payload: the id of its domain (an explicit set), then the values in the order
 * of the domain.
 */
export const K_FN = 6;
/**
 * A function whose domain is a non-empty set of strings. Payload as `K_FN`; the domain is the shape
 * of the record.
 */
export const K_REC = 7;
/** A long sequence, as a tree: see trees.ts. */
export const K_LONG = 8;

/** This kind and all higher ones are lazy sets, whose elements are not listed. */
export const K_LAZY = 9;
/** a..b. Payload: the ids of a and b. */
export const L_INTERVAL = 9;
/** SUBSET S. Payload: S. */
export const L_SUBSET = 10;
/** [S -> T]. Payload: S, T. */
export const L_FCNSET = 11;
/** [f1: S1, ...]. Payload: the shape, then the sets in the order of the shape. */
export const L_RECSET = 12;
/** S1 \X S2 \X ... Payload: the sets. */
export const L_PROD = 13;
/** Seq(S). Payload: S. */
export const L_SEQ = 14;
export const L_NAT = 15;
export const L_INT = 16;
export const L_STRING = 17;
/** TLC's Any: every value is an element. */
export const L_ANY = 18;
/** S \cup T, S \cap T, S \ T where an operand is itself lazy. Payload: S, T. */
export const L_CUP = 19;
export const L_CAP = 20;
export const L_DIFF = 21;
/**
 * {x \in S : P(x)} and [x \in S |-> e], where S cannot be enumerated. They are evaluated one
 * element at a time. Payload: S and a unique number.
 */
export const L_FILTER = 22;
export const L_FUNCTION = 23;
/** kSubset(k, S). Payload: S, which is explicit, and k. */
export const L_KSUBSET = 24;

/**
 * The number of header words before a value's payload. The total size of a value is a multiple of
 * it (see store.ts).
 */
export const BLOCK = 4;
/** The first header word is `length << HEADER_BITS | kind`. */
export const HEADER_BITS = 5;
export const KIND_MASK = 31;
