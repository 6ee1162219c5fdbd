/** Hints for notation from programming languages, which TLA+ writes differently. */

import type { Loc } from '../common/errors.ts';

const HABITS: readonly (readonly [pattern: RegExp, hint: string])[] = [
  [/\/\/|\/\*/, 'A comment begins with \\*, or stands between (* and *).'],
  [/!=/, 'Inequality is written # or /=.'],
  [/&&|\band\b/, '"And" is written /\\.'],
  [/\|\||\bor\b/, '"Or" is written \\/.'],
  [/(?<![\w)])![A-Za-z(]|\bnot\b/, '"Not" is written ~.'],
  [/:=|\+=|-=/, "An action gives a variable its next value with a prime, as in x' = x + 1."],
  [/(?<![\w)\]>'])'\w+'/, 'A string needs double quotes.'],
  [/= *\[\w+(, *\w+)+\]/, 'A sequence is written <<1, 2>>, and a set {1, 2}.'],
  [/\bif\b/, 'Keywords are written in capitals: IF ... THEN ... ELSE ...'],
  [/;\s*$/, 'TLA+ has no semicolons. Join conditions with /\\.'],
];

export function habitIn(text: string): string | undefined {
  return HABITS.find(([pattern]) => pattern.test(text))?.[1];
}

/** Searches the whole line, because the parser often fails a few tokens after the mistake. */
export function habitAt({ source, line }: Loc): string | undefined {
  const text = source.text.split(/\r?\n/)[line - 1] ?? '';
  const stringsAndComments = /"(\\.|[^"\\])*"|\\\*.*|\(\*.*?(\*\)|$)/g;
  return habitIn(text.replace(stringsAndComments, ' '));
}
