import { type LongDouble, longDoubleOf, longDoubleText, sum } from '../../parsing/long-double.ts';
import { NO_DOUBLE } from '../../parsing/numbers.ts';
import { type Call, type Reply, writes } from './call.ts';
import { CommandError, type Keys } from './keys.ts';

/** The Redis commands on strings that have no dedicated operation in the log. */

/** @throws CommandError if the text is not a number */
export function longDouble(text: string, otherwise: string = NO_DOUBLE): LongDouble {
  const n = longDoubleOf(text);
  if (n === undefined) throw new CommandError(otherwise);
  return n;
}

/** @throws CommandError if the sum is not finite */
export function summed(a: LongDouble, b: LongDouble): string {
  const value = sum(a, b);
  if (value === undefined) throw new CommandError('increment would produce NaN or Infinity');
  return longDoubleText(value);
}

function incrementFloat(keys: Keys, [key = '', by = '']: readonly string[]): Reply {
  const { store } = keys;
  const value = summed(longDouble(store.get(key) ?? '0'), longDouble(by));
  keys.replace(key, value, store.due(key));
  return value;
}

function setNew(keys: Keys, words: readonly string[]): Reply {
  if (words.length % 2 === 1)
    throw new CommandError("wrong number of arguments for 'msetnx' command");
  if (words.some((key, n) => n % 2 === 0 && keys.store.has(key))) return 0;
  for (let n = 0; n < words.length; n += 2) keys.replace(words[n] ?? '', words[n + 1] ?? '');
  return 1;
}

export const textCalls: readonly (readonly [name: string, call: Call])[] = [
  ['incrbyfloat', writes(3, incrementFloat)],
  ['msetnx', writes(-3, setNew, [1, -1, 2])],
];
