import { isNumber } from '../../parsing/long-double.ts';
import { integerOf } from '../../parsing/numbers.ts';
import { entriesOf, find, withEntry, withoutEntry } from '../data/trie.ts';
import type { Field, Hash } from '../data/types.ts';
import { type Call, draws, integer, OK, reads, type Said, SYNTAX, writes } from './call.ts';
import { type Keys, Refusal } from './keys.ts';
import { drawn } from './random.ts';
import { scanElements, scans } from './scan.ts';
import { longDouble, summed } from './string.ts';

/** The commands of Redis on hashes. */

export function withField(hash: Hash | undefined, key: string, value: string): Hash {
  const isNew = find(hash?.fields, key) === undefined;
  return {
    type: 'hash',
    fields: withEntry(hash?.fields, key, (next) => ({ key, value, next })),
    size: (hash?.size ?? 0) + (isNew ? 1 : 0),
  };
}

function withoutField(hash: Hash | undefined, key: string): Hash | undefined {
  if (hash === undefined || find(hash.fields, key) === undefined) return hash;
  return hash.size === 1 ? undefined : { type: 'hash', fields: withoutEntry(hash.fields, key), size: hash.size - 1 };
}

const valueIn = (hash: Hash | undefined, field: string): string | undefined => find(hash?.fields, field)?.value;

/** @param say from how many fields are new */
function set(command: string, say: (added: number) => Said): Call['run'] {
  return (keys, [key = '', ...words]) => {
    if (words.length % 2 === 1) throw new Refusal(`wrong number of arguments for '${command}' command`);
    const before = keys.get(key, 'hash');
    let hash = before;
    for (let n = 0; n < words.length; n += 2) hash = withField(hash, words[n] ?? '', words[n + 1] ?? '');
    keys.put(key, hash);
    return say((hash?.size ?? 0) - (before?.size ?? 0));
  };
}

function setNew(keys: Keys, [key = '', field = '', value = '']: readonly string[]): Said {
  const hash = keys.get(key, 'hash');
  if (valueIn(hash, field) !== undefined) return 0;
  keys.put(key, withField(hash, field, value));
  return 1;
}

function remove(keys: Keys, [key = '', ...fields]: readonly string[]): Said {
  const before = keys.get(key, 'hash');
  const hash = fields.reduce(withoutField, before);
  if (hash !== before) keys.put(key, hash);
  return (before?.size ?? 0) - (hash?.size ?? 0);
}

function increment(keys: Keys, [key = '', field = '', by = '']: readonly string[]): Said {
  const n = integer(by);
  const hash = keys.get(key, 'hash');
  const old = integerOf(valueIn(hash, field) ?? '0');
  if (old === undefined) throw new Refusal('hash value is not an integer');
  const value = old + n;
  if (!Number.isSafeInteger(value)) throw new Refusal('increment or decrement would overflow');
  keys.put(key, withField(hash, field, String(value)));
  return value;
}

function incrementFloat(keys: Keys, [key = '', field = '', by = '']: readonly string[]): Said {
  const n = longDouble(by);
  if (!isNumber(n)) throw new Refusal('value is NaN or Infinity');
  const hash = keys.get(key, 'hash');
  const value = summed(longDouble(valueIn(hash, field) ?? '0', 'hash value is not a float'), n);
  keys.put(key, withField(hash, field, value));
  return value;
}

function draw(keys: Keys, [key = '', count, ...options]: readonly string[]): Said {
  const name = ({ key }: Field): readonly string[] => [key];
  if (count === undefined) {
    const hash = keys.get(key, 'hash');
    return (hash && drawn(hash.fields, hash.size, 1, keys.seed, name)[0]) ?? null;
  }
  const n = integer(count);
  const [option] = options;
  if (options.length > 1 || (option !== undefined && option.toLowerCase() !== 'withvalues')) throw new Refusal(SYNTAX);
  const hash = keys.get(key, 'hash');
  if (hash === undefined) return [];
  if (option === undefined) return drawn(hash.fields, hash.size, n, keys.seed, name);
  return { pairs: drawn(hash.fields, hash.size, n, keys.seed, ({ key, value }) => [key, value]) };
}

/** What is told of all fields. */
function all(show: (field: Field) => readonly string[]): (keys: Keys, args: readonly string[]) => readonly string[] {
  return (keys, [key = '']) => [...entriesOf(keys.get(key, 'hash')?.fields)].flatMap(show);
}

const both = all(({ key, value }) => [key, value]);

function getMany(keys: Keys, [key = '', ...fields]: readonly string[]): Said {
  const hash = keys.get(key, 'hash');
  return fields.map((field) => valueIn(hash, field) ?? null);
}

/** By name. */
export const hashCalls: readonly (readonly [name: string, call: Call])[] = [
  [
    'hset',
    writes(
      -4,
      set('hset', (added) => added),
    ),
  ],
  [
    'hmset',
    writes(
      -4,
      set('hmset', () => OK),
    ),
  ],
  ['hsetnx', writes(4, setNew)],
  ['hget', reads(3, (keys, [key = '', field = '']) => valueIn(keys.get(key, 'hash'), field) ?? null)],
  ['hmget', reads(-3, getMany)],
  ['hgetall', reads(2, (keys, args) => ({ map: both(keys, args) }))],
  [
    'hkeys',
    reads(
      2,
      all(({ key }) => [key]),
    ),
  ],
  [
    'hvals',
    reads(
      2,
      all(({ value }) => [value]),
    ),
  ],
  ['hdel', writes(-3, remove)],
  ['hexists', reads(3, (keys, [key = '', field = '']) => (valueIn(keys.get(key, 'hash'), field) === undefined ? 0 : 1))],
  ['hlen', reads(2, (keys, [key = '']) => keys.get(key, 'hash')?.size ?? 0)],
  ['hstrlen', reads(3, (keys, [key = '', field = '']) => valueIn(keys.get(key, 'hash'), field)?.length ?? 0)],
  ['hincrby', writes(4, increment)],
  ['hincrbyfloat', writes(4, incrementFloat)],
  ['hrandfield', draws(reads(-2, draw))],
  ['hscan', scans('hash', ({ fields, size }, words) => scanElements(fields, size, words, ({ key, value }) => [key, value]))],
];
