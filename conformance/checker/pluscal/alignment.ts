/**
 * Compares two translations of an algorithm token by token, ignoring the layout and what differs
 * between versions of the translator.
 */
import { orUndefined } from '../common/errors.ts';
import { parseModules } from '../syntax/parser.ts';

export interface Piece {
  readonly text: string;
  /** From 1. */
  readonly line: number;
  readonly col: number;
}

const COMMENT = /\(\*[\s\S]*?\*\)|\\\*.*/;
/** Versions differ in the order of the unchanged variables, and in when they write `x' = x`. */
const UNCHANGED = /UNCHANGED\s*(?:<<[\w\s,]*>>|\w+)|(?<name>\w+)' = \k<name> *$/;
const TOKEN = /"(?:[^"\\\n]|\\.)*"|[WS]F_|\w+|\/=|\/\\|\\\/|\\[a-zA-Z]+|\S/;
const NEXT = new RegExp(`${COMMENT.source}|${UNCHANGED.source}|(?<token>${TOKEN.source})`, 'gm');

/** Versions differ in where they put these. */
export function isOptional({ text }: Piece): boolean {
  return text === '(' || text === ')' || text === '/\\';
}

/**
 * The tokens of a module from line `first` to line `last`, by the name of the definition that they
 * belong to.
 */
export function definitionsOf(
  lines: readonly string[],
  first: number,
  last: number,
): ReadonlyMap<string, readonly Piece[]> {
  const units =
    orUndefined(() => parseModules({ path: 'M.tla', text: lines.join('\n') }))?.flatMap(
      (module) => module.units,
    ) ?? [];
  // Definitions that share a line go by the name of the first.
  const starts = new Map(
    units.toReversed().map((unit) => [unit.loc.line, 'nameLoc' in unit ? unit.name : '']),
  );
  const text = lines.slice(first - 1, last).join('\n');
  const found = new Map<string, Piece[]>();
  let line = first;
  let lineStart = 0;
  let name = starts.get(first) ?? '';
  for (const { index, groups } of text.matchAll(NEXT)) {
    for (
      let end = text.indexOf('\n', lineStart);
      end >= 0 && end < index;
      end = text.indexOf('\n', lineStart)
    ) {
      lineStart = end + 1;
      name = starts.get(++line) ?? name;
    }
    const { token } = groups ?? {};
    if (token === undefined) continue;
    const pieces = found.get(name) ?? [];
    found.set(name, pieces);
    pieces.push({ text: comparable(token), line, col: index - lineStart + 1 });
  }
  return found;
}

function comparable(token: string): string {
  // The message of an assertion has a line number, which is out of date as soon as lines are added
  // above.
  if (token.startsWith('"Failure of assertion')) return '"Failure"';
  // Formatters of TLA+ replace `#` in the translation, but not in the algorithm, which is a
  // comment.
  return token === '/=' ? '#' : token;
}

/** Limits the time and memory for two definitions that differ throughout. */
const MAX_CELLS = 16_000_000;

/**
 * Finds a longest common subsequence.
 * @returns for each index of `a` that is part of it, the index in `b`
 */
export function aligned(a: readonly Piece[], b: readonly Piece[]): ReadonlyMap<number, number> {
  const found = new Map<number, number>();
  const isSame = (i: number, j: number): boolean => a[i]?.text === b[j]?.text;
  let start = 0;
  let endA = a.length;
  let endB = b.length;
  for (; start < Math.min(endA, endB) && isSame(start, start); start++) found.set(start, start);
  while (start < Math.min(endA, endB) && isSame(endA - 1, endB - 1)) found.set(--endA, --endB);
  const width = endB - start + 1;
  const cells = (endA - start + 1) * width;
  if (cells > MAX_CELLS) return found;
  const lengths = new Uint16Array(cells);
  const cell = (i: number, j: number): number => (i - start) * width + j - start;
  const length = (i: number, j: number): number => lengths[cell(i, j)] ?? 0;
  for (let i = endA - 1; i >= start; i--)
    for (let j = endB - 1; j >= start; j--)
      lengths[cell(i, j)] = isSame(i, j)
        ? length(i + 1, j + 1) + 1
        : Math.max(length(i + 1, j), length(i, j + 1));
  for (let i = start, j = start; i < endA && j < endB; ) {
    if (isSame(i, j)) found.set(i++, j++);
    else if (length(i + 1, j) >= length(i, j + 1)) i++;
    else j++;
  }
  return found;
}
