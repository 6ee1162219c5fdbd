import { isNumber } from '../../parsing/long-double.ts';
import { integerOf } from '../../parsing/numbers.ts';
import { countOf, entriesOf, find, withEntry, withoutEntry } from '../data/hash-table.ts';
import type { Entry as Field } from '../data/page.ts';
import type { Hash } from '../data/types.ts';
import { type Call, draws, integer, OK, type Reply, reads, SYNTAX, writes } from './call.ts';
import { CommandError, type Keys } from './keys.ts';
import { drawn } from './random.ts';
import { scanElements, scans } from './scan.ts';
import { longDouble, summed } from './string.ts';

/** The commands of Redis on hashes. */

function withField(hash: Hash | undefined, key: string, value: string): Hash {
  return { type: 'hash', fields: withEntry(hash?.fields, key, value) };
}

function withoutField(hash: Hash | undefined, key: string): Hash | undefined {
  const fields = withoutEntry(hash?.fields, key);
  return fields === hash?.fields ? hash : fields && { type: 'hash', fields };
}

const sizeOf = (hash: Hash | undefined): number => countOf(hash?.fields);

const valueIn = (hash: Hash | undefined, field: string): string | undefined =>
  find(hash?.fields, field);

/** @param say builds the reply from the number of new fields */
function set(command: string, say: (added: number) => Reply): Call {
  return writes(-4, (keys, [key = '', ...words]) => {
    if (words.length % 2 === 1)
      throw new CommandError(`wrong number of arguments for '${command}' command`);
    const before = keys.get(key, 'hash');
    let hash = before;
    for (let n = 0; n < words.length; n += 2)
      hash = withField(hash, words[n] ?? '', words[n + 1] ?? '');
    keys.put(key, hash);
    return say(sizeOf(hash) - sizeOf(before));
  });
}

function setNew(keys: Keys, [key = '', field = '', value = '']: readonly string[]): Reply {
  const hash = keys.get(key, 'hash');
  if (valueIn(hash, field) !== undefined) return 0;
  keys.put(key, withField(hash, field, value));
  return 1;
}

function remove(keys: Keys, [key = '', ...fields]: readonly string[]): Reply {
  const before = keys.get(key, 'hash');
  const hash = fields.reduce(withoutField, before);
  if (hash !== before) keys.put(key, hash);
  return sizeOf(before) - sizeOf(hash);
}

function increment(keys: Keys, [key = '', field = '', by = '']: readonly string[]): Reply {
  const n = integer(by);
  const hash = keys.get(key, 'hash');
  const old = integerOf(valueIn(hash, field) ?? '0');
  if (old === undefined) throw new CommandError('hash value is not an integer');
  const value = old + n;
  if (!Number.isSafeInteger(value)) throw new CommandError('increment or decrement would overflow');
  keys.put(key, withField(hash, field, String(value)));
  return value;
}

function incrementFloat(keys: Keys, [key = '', field = '', by = '']: readonly string[]): Reply {
  const n = longDouble(by);
  if (!isNumber(n)) throw new CommandError('value is NaN or Infinity');
  const hash = keys.get(key, 'hash');
  const value = summed(longDouble(valueIn(hash, field) ?? '0', 'hash value is not a float'), n);
  keys.put(key, withField(hash, field, value));
  return value;
}

function draw(keys: Keys, [key = '', count, ...options]: readonly string[]): Reply {
  const name = ({ key }: Field): readonly string[] => [key];
  if (count === undefined) {
    const hash = keys.get(key, 'hash');
    return (hash && drawn(hash.fields, 1, keys.seed, name)[0]) ?? null;
  }
  const n = integer(count);
  const [option] = options;
  if (options.length > 1 || (option !== undefined && option.toLowerCase() !== 'withvalues'))
    throw new CommandError(SYNTAX);
  const hash = keys.get(key, 'hash');
  if (hash === undefined) return [];
  if (option === undefined) return drawn(hash.fields, n, keys.seed, name);
  return { pairs: drawn(hash.fields, n, keys.seed, withValue) };
}

/** Builds a command that lists all fields. */
function all(
  show: (field: Field) => readonly string[],
  say: (words: readonly string[]) => Reply = (words) => words,
): Call {
  return reads(2, (keys, [key = '']) =>
    say([...entriesOf(keys.get(key, 'hash')?.fields)].flatMap(show)),
  );
}

const withValue = ({ key, value }: Field): readonly string[] => [key, value];

function getMany(keys: Keys, [key = '', ...fields]: readonly string[]): Reply {
  const hash = keys.get(key, 'hash');
  return fields.map((field) => valueIn(hash, field) ?? null);
}

export const hashCalls: readonly (readonly [name: string, call: Call])[] = [
  ['hset', set('hset', (added) => added)],
  ['hmset', set('hmset', () => OK)],
  ['hsetnx', writes(4, setNew)],
  [
    'hget',
    reads(3, (keys, [key = '', field = '']) => valueIn(keys.get(key, 'hash'), field) ?? null),
  ],
  ['hmget', reads(-3, getMany)],
  ['hgetall', all(withValue, (map) => ({ map }))],
  ['hkeys', all(({ key }) => [key])],
  ['hvals', all(({ value }) => [value])],
  ['hdel', writes(-3, remove)],
  [
    'hexists',
    reads(3, (keys, [key = '', field = '']) =>
      valueIn(keys.get(key, 'hash'), field) === undefined ? 0 : 1,
    ),
  ],
  ['hlen', reads(2, (keys, [key = '']) => sizeOf(keys.get(key, 'hash')))],
  [
    'hstrlen',
    reads(3, (keys, [key = '', field = '']) => valueIn(keys.get(key, 'hash'), field)?.length ?? 0),
  ],
  ['hincrby', writes(4, increment)],
  ['hincrbyfloat', writes(4, incrementFloat)],
  ['hrandfield', draws(reads(-2, draw))],
  ['hscan', scans('hash', ({ fields }, words) => scanElements(fields, words, withValue))],
];
