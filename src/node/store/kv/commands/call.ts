import { parsed } from '../../../../replica/records.ts';
import { integerOf, NO_INTEGER } from '../../parsing/numbers.ts';
import { type Keys, Refusal } from './keys.ts';

/** What commands on structures are, and what they say. */

/**
 * What a command says, as plain data: a text, an integer, nothing, or several of these. What clients that speak RESP3 are told in another way has the name
 * of that: `double` is a number as Redis writes it, `map` has names and values in turn, `pairs` are lists of two only there.
 */
export type Said =
  | string
  | number
  | null
  | readonly Said[]
  | { readonly ok: string }
  | { readonly double: string }
  | { readonly map: readonly Said[] }
  | { readonly set: readonly Said[] }
  | { readonly pairs: readonly Said[] }
  /** Names and values in turn: a map, and where there is none, a list with a list for each name. */
  | { readonly named: readonly Said[] }
  /** Nothing, where there would be a list. */
  | { readonly none: 'list' };

export function isList(value: Said): value is readonly Said[] {
  return Array.isArray(value);
}

/** What a command has said, from its text; `undefined` where it is none. */
export function decodeSaid(text: string): Said | undefined {
  const x = parsed(text);
  return isSaid(x) ? x : undefined;
}

function isSaid(x: unknown): x is Said {
  if (x === null || typeof x === 'string' || typeof x === 'number') return true;
  if (Array.isArray(x)) return x.every(isSaid);
  const [[name, value] = [], ...more] = Object.entries(Object(x));
  if (more.length > 0) return false;
  if (name === 'ok' || name === 'double') return typeof value === 'string';
  if (name === 'none') return value === 'list';
  return (name === 'map' || name === 'set' || name === 'pairs' || name === 'named') && Array.isArray(value) && value.every(isSaid);
}

/**
 * Which words are keys, the command itself being word 0: from which, to which (negative: from the end), and in what distance; or which word says how many
 * follow it; or after which word they are the first half of all.
 */
export type KeyPlaces =
  | readonly [first: number, last: number, step: number]
  | { readonly count: number; readonly first?: number }
  /** The options that may stand before that word, in upper case, with how many words follow each. */
  | { readonly after: string; readonly options: Readonly<Record<string, number>> };

/**
 * A command on structures. The log has its words, so what a command makes of words and of what there was must stay the same for ever: servers read old logs,
 * and not all of them have the same version.
 */
export interface Call {
  /** How many words it has, its name included; negative: at least so many. */
  readonly arity: number;
  readonly writes: boolean;
  readonly keys: KeyPlaces;
  /** It draws something by chance: the operation carries a seed. */
  readonly isDrawn?: true;
  /** Where its first word says which of several commands is meant: how many words each has, both names included. */
  readonly parts?: ReadonlyMap<string, number>;
  /** @param args the words after the name, as many as there must be @throws Refusal, WrongType */
  run(keys: Keys, args: readonly string[]): Said;
}

export const ONE: KeyPlaces = [1, 1, 1];
export const TWO: KeyPlaces = [1, 2, 1];

export const reads = (arity: number, run: Call['run'], keys: KeyPlaces = ONE): Call => ({ arity, writes: false, keys, run });
export const writes = (arity: number, run: Call['run'], keys: KeyPlaces = ONE): Call => ({ arity, writes: true, keys, run });
export const draws = (call: Call): Call => ({ ...call, isDrawn: true });

/** So many bytes the values have that one operation is answered with. */
export const MAX_ANSWER = 4_194_304;
export const TOO_LONG: string = `the values are too long for one answer: at most ${MAX_ANSWER}`;

export const OK: Said = { ok: 'OK' };
export const SYNTAX = 'syntax error';

/** A command of several parts has other words than any of them. */
export const misread = (command: string, part: string): Refusal =>
  new Refusal(`unknown subcommand or wrong number of arguments for '${part.slice(0, 128)}'. Try ${command} HELP.`);

/** @throws Refusal where the text is no integer */
export function integer(text: string, otherwise: string = NO_INTEGER): number {
  const n = integerOf(text);
  if (n === undefined) throw new Refusal(otherwise);
  return n;
}

function keysAfter(words: readonly string[], after: string, options: Readonly<Record<string, number>>): readonly string[] {
  let at = 1;
  for (let word = words[at]?.toUpperCase(); word !== after; word = words[at]?.toUpperCase()) {
    // Such a command is refused, whatever it is about.
    if (word === undefined || !Object.hasOwn(options, word)) return [];
    at += 1 + (options[word] ?? 0);
  }
  return words.slice(at + 1, at + 1 + Math.floor((words.length - at - 1) / 2));
}

/** The words of a command that are keys. @param words all of them, its name first */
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
