import { createHash, randomInt } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Version } from '../replies.ts';
import { type Chunk, Lua } from './lua.ts';

/** Runs scripts with Redis's Lua libraries, and caches compiled scripts. */

/** When run from the sources, the WebAssembly module is loaded from node_modules. */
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

/** The 32-bit operations that Lua 5.1 lacks. */
const BITS: Readonly<Record<string, (a: number, b: number) => number>> = {
  band: (a, b) => a & b,
  bor: (a, b) => a | b,
  bxor: (a, b) => a ^ b,
  lshift: (a, b) => a << b,
  rshift: (a, b) => a >>> b,
  arshift: (a, b) => a >> b,
};

/** Encodes a MessagePack float, in 32 bits if that is exact and otherwise in 64. */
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

/** C's spellings of infinity. */
const ENDLESS: Readonly<Record<string, number>> = {
  inf: Number.POSITIVE_INFINITY,
  '-inf': Number.NEGATIVE_INFINITY,
};

/** The maximum total length of the compiled scripts that are cached. */
const MAX_KEPT = 524_288;
/** The maximum number of script hashes in `seen`. */
const MAX_SEEN = 1000;

/**
 * A script's budget on the server's thread, and the costs of 10,000 steps, a command and a long
 * operation. One unit is about 5 microseconds.
 */
const EFFORT = { most: 1000, steps: 20, call: 1, long: 1001 } as const;

/** A script has exceeded its budget. */
export class TooSlow extends Error {
  constructor() {
    super('the script takes too long here');
    this.name = 'TooSlow';
  }
}

/** Runs scripts on the calling thread, one at a time. */
export class Interpreter {
  private readonly lua: Lua;
  /** The hashes of the compiled scripts that are cached. */
  private readonly kept: Set<string> = new Set();
  private size = 0;
  /** The hashes of other recent scripts. A script is cached when it runs a second time. */
  private readonly seen: Set<string> = new Set();
  private effort = 0;

  /**
   * @param call executes a script's command. If it throws, the script ends.
   * @param hasBudget whether to stop a script with `TooSlow` after a few milliseconds, or before a
   *   long operation
   */
  constructor(call: (words: readonly string[], version: Version) => string, hasBudget: boolean) {
    if (!existsSync(PROGRAM))
      throw new Error(
        'scripts need the Lua files of lockstep-consensus: mark that package as external in your bundler',
      );
    const chunks = [...LIBRARIES, ...(hasBudget ? [BUDGET] : []), REDIS];
    this.lua = new Lua(
      PROGRAM,
      chunks.map((url): Chunk => ['@redis', readFileSync(url, 'latin1')]),
      // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each request from Lua
      ([what, first = '', ...words]) => {
        if (what === 'call') {
          if (hasBudget) this.spend(EFFORT.call);
          return call(words, first === '3' ? 3 : 2);
        }
        if (what === 'effort') return this.spend(EFFORT[first === 'steps' ? first : 'long']);
        if (what === 'seed') return String(randomInt(2 ** 32));
        if (what === 'unsigned')
          return BigInt.asUintN(64, BigInt(words[0] ?? 0)).toString(Number(first));
        if (what === 'bit') return String(words.map(Number).reduce(BITS[first] ?? (() => 0)) | 0);
        if (what === 'float') return floatOf(ENDLESS[first] ?? Number(first));
        if (what === 'number') return numberIn(first);
        return createHash('sha1').update(first, 'latin1').digest('hex');
      },
      () => {
        if (hasBudget) throw new TooSlow();
      },
    );
  }

  /** @param words the arguments of `redis.lua` @throws the error that ended the script */
  run(words: readonly string[]): string {
    this.effort = 0;
    // `renew` may reset the cache, so it comes first.
    this.lua.renew();
    if (words.length > 2) this.remember(words);
    // A cached script's source need not be passed again.
    const isKept = this.lua.kept > 0 && this.kept.has(words[1] ?? '');
    return this.lua.run(isKept ? ['', ...words.slice(1)] : words);
  }

  private spend(effort: number): string {
    this.effort += effort;
    if (this.effort > EFFORT.most) throw new TooSlow();
    return '';
  }

  /** Caches a script, because compiling takes longer than most scripts run. */
  private remember([text = '', hash = '']: readonly string[]): void {
    const { lua, kept, seen } = this;
    // Lua was reset, so the cache is empty.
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
    // A script that does not compile is not cached.
    if (!lua.keep([text, hash])) return;
    this.size += text.length;
    kept.add(hash);
  }
}
