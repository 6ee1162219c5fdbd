import { propertiesOf } from '../../../../core/assert.ts';
import { parsed } from '../../../../core/json.ts';
import { integerOf, NO_INTEGER } from '../../parsing/numbers.ts';
import { CommandError, type Keys } from './keys.ts';

/** The types and helpers for commands on structures. */

/**
 * A command's reply as plain data. Types that RESP3 distinguishes are tagged: `double` is a
 * formatted number, `map` has alternating names and values, and `pairs` is a flat list that RESP3
 * groups in twos.
 */
export type Reply =
  | string
  | number
  | null
  | readonly Reply[]
  | { readonly ok: string }
  | { readonly double: string }
  | { readonly map: readonly Reply[] }
  | { readonly set: readonly Reply[] }
  | { readonly pairs: readonly Reply[] }
  /** Alternating names and values. RESP3 gets a map, and RESP2 a list of pairs. */
  | { readonly named: readonly Reply[] }
  /** A null in place of a list. */
  | { readonly none: 'list' };

export function isList(value: Reply): value is readonly Reply[] {
  return Array.isArray(value);
}

/** Parses a reply from JSON. Returns `undefined` if it is invalid. */
export function decodeReply(text: string): Reply | undefined {
  const x = parsed(text);
  return isSaid(x) ? x : undefined;
}

function isSaid(x: unknown): x is Reply {
  if (x === null || typeof x === 'string' || typeof x === 'number') return true;
  if (Array.isArray(x)) return x.every(isSaid);
  const [[name, value] = [], ...more] = Object.entries(propertiesOf(x));
  if (more.length > 0) return false;
  if (name === 'ok' || name === 'double') return typeof value === 'string';
  if (name === 'none') return value === 'list';
  return (
    (name === 'map' || name === 'set' || name === 'pairs' || name === 'named') &&
    Array.isArray(value) &&
    value.every(isSaid)
  );
}

/**
 * The positions of a command's keys, where its name is word 0. They are a range with a step (a
 * negative end counts from the end), or follow the word at `count` that gives their number, or are
 * the first half of the words after the keyword `after`.
 */
export type KeyPlaces =
  | readonly [first: number, last: number, step: number]
  | { readonly count: number; readonly first?: number }
  /** The options that may precede the keyword, in upper case, each with its number of arguments. */
  | { readonly after: string; readonly options: Readonly<Record<string, number>> };

/**
 * A command on structures. Its behaviour must never change, because the log stores its words, and
 * servers of different versions replay old logs.
 */
export interface Call {
  /** The number of words, including the name. A negative number is a minimum. */
  readonly arity: number;
  readonly writes: boolean;
  readonly keys: KeyPlaces;
  /** Set if the command uses randomness. The operation then carries a seed. */
  readonly isDrawn?: true;
  /** The arity of each subcommand, counting both names. */
  readonly parts?: ReadonlyMap<string, number>;
  /**
   * @param args the words after the name, already checked against `arity`
   * @throws CommandError, WrongType
   */
  run(keys: Keys, args: readonly string[]): Reply;
}

export const ONE: KeyPlaces = [1, 1, 1];
export const TWO: KeyPlaces = [1, 2, 1];

export const reads = (arity: number, run: Call['run'], keys: KeyPlaces = ONE): Call => ({
  arity,
  writes: false,
  keys,
  run,
});
export const writes = (arity: number, run: Call['run'], keys: KeyPlaces = ONE): Call => ({
  arity,
  writes: true,
  keys,
  run,
});
export const draws = (call: Call): Call => ({ ...call, isDrawn: true });

/** The maximum total size of the values in one response, in bytes. */
export const MAX_ANSWER = 4_194_304;
export const TOO_LONG: string = `the values are too long for one answer: at most ${MAX_ANSWER}`;

export const OK: Reply = { ok: 'OK' };
export const SYNTAX = 'syntax error';

/** The error for an unknown subcommand or wrong arguments. */
export const misread = (command: string, part: string): CommandError =>
  new CommandError(
    `unknown subcommand or wrong number of arguments for '${part.slice(0, 128)}'. Try ${command} HELP.`,
  );

/** @throws CommandError if the text is not an integer */
export function integer(text: string, otherwise: string = NO_INTEGER): number {
  const n = integerOf(text);
  if (n === undefined) throw new CommandError(otherwise);
  return n;
}

/** @throws CommandError with `message` if the text is not an integer of at least `least` */
export function atLeast(least: number, text: string, message: string): number {
  const n = integer(text, message);
  if (n < least) throw new CommandError(message);
  return n;
}

/** Parses an argument such as `numkeys`. @throws CommandError */
export const positive = (text: string, name: string): number =>
  atLeast(1, text, `${name} should be greater than 0`);

/** Parses the count of a pop command. @throws CommandError */
export const popCount = (text: string): number =>
  atLeast(0, text, 'value is out of range, must be positive');

function keysAfter(
  words: readonly string[],
  after: string,
  options: Readonly<Record<string, number>>,
): readonly string[] {
  let at = 1;
  for (let word = words[at]?.toUpperCase(); word !== after; word = words[at]?.toUpperCase()) {
    // The command will be refused anyway, so its keys do not matter.
    if (word === undefined || !Object.hasOwn(options, word)) return [];
    at += 1 + (options[word] ?? 0);
  }
  return words.slice(at + 1, at + 1 + Math.floor((words.length - at - 1) / 2));
}

/** Returns a command's keys. @param words the whole command, starting with its name */
export function keysIn(words: readonly string[], places: KeyPlaces): readonly string[] {
  if ('count' in places) {
    const count = Math.max(0, integerOf(words[places.count] ?? '') ?? 0);
    const first = places.first === undefined ? [] : words.slice(places.first, places.first + 1);
    return [...first, ...words.slice(places.count + 1, places.count + 1 + count)];
  }
  if ('after' in places) return keysAfter(words, places.after, places.options);
  const [first, last, step] = places;
  const end = last < 0 ? words.length + last : last;
  return words.filter((_, n) => n >= first && n <= end && (n - first) % step === 0);
}
