import { createHash, randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Version } from '../replies.ts';
import { type Chunk, Lua } from './lua.ts';

/** What scripts find beside Lua itself, and what is kept of them. */

/** In a clone it is where npm has put it. */
const PROGRAM = import.meta.url.endsWith('.ts')
  ? createRequire(import.meta.url).resolve('wasmoon-lua5.1/dist/liblua5.1.wasm')
  : new URL('./lua.wasm', import.meta.url);

const LIBRARIES = [
  new URL('./numbers.lua', import.meta.url),
  new URL('./bit.lua', import.meta.url),
  new URL('./msgpack.lua', import.meta.url),
  new URL('./json.lua', import.meta.url),
];
const BUDGET = new URL('./budget.lua', import.meta.url);
const REDIS = new URL('./redis.lua', import.meta.url);

/** What Lua cannot do with integers of 32 bits. */
const BITS: Readonly<Record<string, (a: number, b: number) => number>> = {
  band: (a, b) => a & b,
  bor: (a, b) => a | b,
  bxor: (a, b) => a ^ b,
  lshift: (a, b) => a << b,
  rshift: (a, b) => a >>> b,
  arshift: (a, b) => a >> b,
};

/** A number as MessagePack has it: 32 bits, if that is exact, or 64. */
function floatOf(n: number): string {
  const isShort = Math.fround(n) === n || Number.isNaN(n);
  const bytes = Buffer.alloc(isShort ? 5 : 9, isShort ? 0xca : 0xcb);
  if (isShort) bytes.writeFloatBE(n, 1);
  else bytes.writeDoubleBE(n, 1);
  return bytes.toString('latin1');
}

function numberIn(float: string): string {
  const bytes = Buffer.from(float, 'latin1');
  const n = bytes.length === 4 ? bytes.readFloatBE() : bytes.readDoubleBE();
  return Object.is(n, -0) ? '-0' : String(n).replace('Infinity', 'inf');
}

/** What C writes for what is no finite number. */
const ENDLESS: Readonly<Record<string, number>> = { inf: Number.POSITIVE_INFINITY, '-inf': Number.NEGATIVE_INFINITY };

/** So many characters of scripts are kept as Lua has read them. */
const MAX_KEPT = 524_288;
/** Of so many scripts it is known that they were run. */
const MAX_SEEN = 1000;

/** How much of the time that a hasty script has it takes to do 10,000 steps, a command, or what is long in one step: 1 is about 5 microseconds. */
const EFFORT = { most: 1000, steps: 20, call: 1, long: 1001 } as const;

/** A script would take longer than it may. */
export class TooSlow extends Error {
  constructor() {
    super('the script takes too long here');
    this.name = 'TooSlow';
  }
}

/** Runs scripts in the thread of who asks, one after another. */
export class Interpreter {
  private readonly lua: Lua;
  /** Scripts that are kept as Lua has read them, by their hashes. */
  private readonly kept: Set<string> = new Set();
  private size = 0;
  /** Others that were run of late: one that comes again is kept. */
  private readonly seen: Set<string> = new Set();
  private effort = 0;

  /**
   * @param call what is said to a command; what it throws ends the script
   * @param isHasty does somebody wait? Then a script ends after some milliseconds, and what would take long in one step does at once
   */
  constructor(call: (words: readonly string[], version: Version) => string, isHasty: boolean) {
    const chunks = [...LIBRARIES, ...(isHasty ? [BUDGET] : []), REDIS];
    this.lua = new Lua(
      PROGRAM,
      chunks.map((url): Chunk => ['@redis', readFileSync(url, 'latin1')]),
      ([what, first = '', ...words]) => {
        if (what === 'call') {
          if (isHasty) this.hurry(EFFORT.call);
          return call(words, first === '3' ? 3 : 2);
        }
        if (what === 'effort') return this.hurry(EFFORT[first === 'steps' ? first : 'long']);
        if (what === 'seed') return String(randomInt(2 ** 32));
        if (what === 'unsigned') return BigInt.asUintN(64, BigInt(words[0] ?? 0)).toString(Number(first));
        if (what === 'bit') return String(words.map(Number).reduce(BITS[first] ?? (() => 0)) | 0);
        if (what === 'float') return floatOf(ENDLESS[first] ?? Number(first));
        if (what === 'number') return numberIn(first);
        return createHash('sha1').update(first, 'latin1').digest('hex');
      },
      () => {
        if (isHasty) throw new TooSlow();
      },
    );
  }

  /** @param words as `redis.lua` takes them @throws what has ended the script */
  run(words: readonly string[]): string {
    this.effort = 0;
    // What is kept is known only after that.
    this.lua.renew();
    if (words.length > 2) this.remember(words);
    // Lua need not have the text again.
    const isKept = this.lua.kept > 0 && this.kept.has(words[1] ?? '');
    return this.lua.run(isKept ? ['', ...words.slice(1)] : words);
  }

  private hurry(effort: number): string {
    this.effort += effort;
    if (this.effort > EFFORT.most) throw new TooSlow();
    return '';
  }

  /** To read a script takes longer than most of them run. */
  private remember([text = '', hash = '']: readonly string[]): void {
    const { lua, kept, seen } = this;
    // Lua has begun anew.
    if (lua.kept === 0) {
      kept.clear();
      this.size = 0;
    }
    if (kept.has(hash) || this.size + text.length > MAX_KEPT) return;
    if (!seen.delete(hash)) {
      if (seen.size === MAX_SEEN) seen.clear();
      seen.add(hash);
      return;
    }
    // What is no script is not.
    if (!lua.keep([text, hash])) return;
    this.size += text.length;
    kept.add(hash);
  }
}
