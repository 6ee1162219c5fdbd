/** Reads the text that a logger writes before its JSON, or in place of it. */
import { withoutTimes } from './times.ts';

/** The path of the last word before the JSON, where some loggers put the message. */
export const PREFIX = '@prefix';

/** The path of the words before that last one, if an option reads it. */
export const LEAD = '@lead';

/** The path of the start of a line, where docker compose and kubectl name the server. */
export const FIRST_WORD = '@first-word';

const FIRST = /^\s*\[?([^\s\]|]+)/;
const LAST = /([\w.-]+)[\s:]*$/;
/** Only the end of a long line is searched. */
const END = 100;

const LEVELS = [
  'trace',
  'debug',
  'info',
  'notice',
  'warn',
  'warning',
  'error',
  'fatal',
  'critical',
];

export function firstWord(prefix: string): string | undefined {
  return FIRST.exec(prefix)?.[1];
}

export function withoutFirstWord(prefix: string): string {
  return prefix.replace(FIRST, '');
}

export function lastWord(prefix: string): string | undefined {
  return prefix === '' ? undefined : LAST.exec(prefix.slice(-END))?.[1];
}

/** The words of a text, apart from its times, its level and punctuation. */
export function ownWords(text: string): readonly string[] {
  if (text === '') return [];
  const words = withoutTimes(text).match(/[\p{L}\p{N}][\p{L}\w.-]*/gu) ?? [];
  const level = words.findIndex((word) => LEVELS.some((one) => isSpelt(word, one)));
  return words.filter((_, n) => n !== level);
}

/** `Error` is no level, because exceptions and actions have that name. */
function isSpelt(word: string, level: string): boolean {
  return word === level || word === level.toUpperCase();
}
