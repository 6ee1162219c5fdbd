import type { Ballot, Msg1a, Msg1b, Msg2a, Msg2b, Value } from './types.ts';

/** The message constructors of Paxos.tla. */

/** `Msg1a(b)`. */
export function msg1a(b: Ballot): Msg1a {
  return { type: '1a', bal: b };
}

/** `Msg1b(a, b, vb, v)`. */
export function msg1b(a: string, b: Ballot, vb: Ballot, v: Value | undefined): Msg1b {
  return { type: '1b', acc: a, bal: b, maxVBal: vb, maxVal: v };
}

/** `Msg2a(b, v)`. */
export function msg2a(b: Ballot, v: Value): Msg2a {
  return { type: '2a', bal: b, val: v };
}

/** `Msg2b(a, b, v)`. */
export function msg2b(a: string, b: Ballot, v: Value): Msg2b {
  return { type: '2b', acc: a, bal: b, val: v };
}
