/**
 * Redis's glob patterns, with `*`, `?`, `[a-z]`, `[^a]` and `\` as the escape. Every string is a
 * valid pattern.
 */

/** A star, or a test for one character. */
type Part = '*' | ((c: number) => boolean);

const BACKSLASH = 92;

/**
 * Parses a character class. A missing `]` is implied at the pattern's end.
 * @param from the index after the `[`
 */
function setAt(pattern: string, from: number): readonly [part: Part, end: number] {
  const isNot = pattern.charAt(from) === '^';
  const ranges: (readonly [low: number, high: number])[] = [];
  let at = isNot ? from + 1 : from;
  while (at < pattern.length && pattern.charAt(at) !== ']') {
    const left = pattern.length - at;
    if (left >= 2 && pattern.charCodeAt(at) === BACKSLASH) at += 1;
    else if (left >= 3 && pattern.charAt(at + 1) === '-') {
      const a = pattern.charCodeAt(at);
      const b = pattern.charCodeAt(at + 2);
      ranges.push([Math.min(a, b), Math.max(a, b)]);
      at += 3;
      continue;
    }
    ranges.push([pattern.charCodeAt(at), pattern.charCodeAt(at)]);
    at += 1;
  }
  return [(c) => ranges.some(([low, high]) => c >= low && c <= high) !== isNot, at + 1];
}

function parsePattern(pattern: string): readonly Part[] {
  const parts: Part[] = [];
  for (let at = 0; at < pattern.length; ) {
    const c = pattern.charAt(at);
    if (c === '[') {
      const [part, end] = setAt(pattern, at + 1);
      parts.push(part);
      at = end;
      continue;
    }
    if (c === '\\' && at + 1 < pattern.length) at += 1;
    const code = pattern.charCodeAt(at);
    parts.push(c === '*' ? c : c === '?' ? () => true : (other) => other === code);
    at += 1;
  }
  return parts;
}

/** Compiles a pattern. Matching takes at most the name's length times the pattern's length. */
export function matcher(pattern: string): (name: string) => boolean {
  const parts = parsePattern(pattern);
  return (name) => {
    let at = 0;
    let n = 0;
    // The last star and the end of its match. Only this star ever needs backtracking.
    let star = -1;
    let tried = 0;
    while (at < name.length) {
      const part = parts[n];
      if (part === '*') {
        if (n === parts.length - 1) return true;
        [star, tried] = [n, at];
        n += 1;
      } else if (part?.(name.charCodeAt(at)) === true) {
        n += 1;
        at += 1;
      } else if (star < 0) return false;
      else {
        tried += 1;
        [n, at] = [star + 1, tried];
      }
    }
    while (parts[n] === '*') n += 1;
    return n === parts.length;
  };
}

/** Compiles the options MATCH and TYPE of a scan. */
export function keyFilter(
  match: string | undefined,
  kind: string | undefined,
): (key: string, type: string) => boolean {
  const matches = match === undefined ? (): boolean => true : matcher(match);
  return (key, type) => (kind === undefined || type === kind) && matches(key);
}
