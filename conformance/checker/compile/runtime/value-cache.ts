/** Remembers the results of an expression by the values of its inputs (passes/by-value.ts). */

/** The number of results that are cached per expression. */
const ENTRIES = 1 << 14;

/** A cache of one expression's recent results. Its inputs are the arguments of a call. */
export class ValueCache {
  private readonly width: number;
  /** Entries of `width` words: the arguments, and the result. */
  private readonly words: Int32Array;
  private readonly used: Uint8Array = new Uint8Array(ENTRIES);
  private readonly args: Int32Array;
  private pushed = 0;

  /** @param arity the number of arguments, at least one */
  constructor(arity: number) {
    this.width = arity + 1;
    this.words = new Int32Array(ENTRIES * this.width);
    this.args = new Int32Array(arity);
  }

  /** Adds an argument of the call for the next `find` or `keep`. */
  push(id: number): void {
    this.args[this.pushed++] = id;
  }

  /** The cached result of the call, or -2 if there is none. */
  find(): number {
    const entry = this.entry();
    const at = entry * this.width;
    if (this.used[entry] === 0) return -2;
    for (let i = 0; i < this.args.length; i++) if (this.words[at + i] !== this.args[i]) return -2;
    return this.words[at + this.args.length] as number;
  }

  /** Like `push` and `find`, for an arity of one. Most expressions have only one input. */
  findOne(id: number): number {
    const entry = entryOf(mixed(0, id));
    if (this.used[entry] === 0 || this.words[2 * entry] !== id) return -2;
    return this.words[2 * entry + 1] as number;
  }

  /** Caches the result of the call. */
  keep(result: number): void {
    const entry = this.entry();
    const at = entry * this.width;
    for (let i = 0; i < this.args.length; i++) this.words[at + i] = this.args[i] as number;
    this.words[at + this.args.length] = result;
    this.used[entry] = 1;
  }

  private entry(): number {
    let h = 0;
    for (let i = 0; i < this.args.length; i++) h = mixed(h, this.args[i] as number);
    this.pushed = 0;
    return entryOf(h);
  }
}

function mixed(hash: number, id: number): number {
  return Math.imul(hash ^ id, 0x9e3779b1);
}

function entryOf(hash: number): number {
  return (hash ^ (hash >>> 15)) & (ENTRIES - 1);
}
