/**
 * Removes what terminals, web pages and CI services add to a trace: colour codes, no-break spaces,
 * and a prefix on every line, such as a timestamp.
 */

/** Escape sequences, and the byte order marks of files that were joined. */
const INVISIBLE = new RegExp(`${String.fromCharCode(27)}\\[[\\d;?]*[A-Za-z]|\\ufeff`, 'g');

/** Matches lines that only TLC prints. Any text before the match on the same line is a prefix. */
const ANCHOR =
  /TLC2 Version \d|@!@!@STARTMSG \d+:\d+ @!@!@[ \t]*$|State 1: <Init.{0,200}>[ \t]*$/gm;

const LONGEST_PREFIX = 300;

/**
 * Cleans a log. Prefixes are replaced by blanks, so that errors still name the right line and
 * column.
 */
export function plainLog(log: string): string {
  const text = withPlainSpaces(log.replace(INVISIBLE, ''));
  const prefixes = new Set<string>();
  for (const { index } of text.matchAll(ANCHOR)) {
    const before = text.slice(Math.max(0, index - LONGEST_PREFIX), index);
    const prefix = before.slice(before.lastIndexOf('\n') + 1);
    if (prefix.trim() !== '' && prefix.length < LONGEST_PREFIX) prefixes.add(patternOf(prefix));
  }
  if (prefixes.size === 0) return text;
  const longestFirst = [...prefixes].sort((a, b) => b.length - a.length);
  return text.replace(new RegExp(`^[ \\t]*(?:${longestFirst.join('|')})`, 'gm'), (prefix) =>
    ' '.repeat(prefix.length),
  );
}

/** Replaces no-break spaces, except inside strings, where they are part of the value. */
function withPlainSpaces(text: string): string {
  if (!text.includes('\u00a0')) return text;
  return text.replace(/"(?:[^"\\\n]|\\.)*"|\u00a0/g, (found) => (found === '\u00a0' ? ' ' : found));
}

/** Returns a pattern that matches the prefix with any numbers in it, however they are padded. */
function patternOf(prefix: string): string {
  return prefix
    .trim()
    .replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
    .replace(/[ \t]*\d+|[ \t]+/g, (part) => (/\d/.test(part) ? '[ \\t]*\\d+' : '[ \\t]+'));
}
