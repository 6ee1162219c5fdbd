/**
 * The file around an algorithm: where it begins, its options, and the comments that its translation
 * goes between.
 */
import { Mistake, type Place } from './mistake.ts';

/** The lines of a file, with the positions of its algorithm and its translation. */
export interface Located {
  /** The original lines, without the old translation. */
  readonly lines: readonly string[];
  /** The same lines as they are read: without tabs, and without comments in the algorithm. */
  readonly plain: readonly string[];
  /** The first word after `--algorithm` or `--fair`, from 0. */
  readonly line: number;
  readonly column: number;
  readonly isFair: boolean;
  /** The line of `BEGIN TRANSLATION`. */
  readonly translation: number;
}

const BEGIN = '\\* BEGIN TRANSLATION';
const END = '\\* END TRANSLATION ';

/** The checksums in the first line of a translation. */
const CHECKSUMS =
  /(\\\* BEGIN TRANSLATION\s+\(\s*ch(?:ec)?ksum\(p(?:lus)?cal\)\s*)(?:(=\s*")([0-9A-Fa-f]*)(")|\\in\s*STRING)(\s*\/\\\s*ch(?:ec)?ksum\(tla\+?\)\s*)(?:(=\s*")([0-9A-Fa-f]*)(")|\\in\s*STRING)\s*\)/i;

/** Expands the tabs in each line, and appends a space. */
export function untabbed(lines: readonly string[]): readonly string[] {
  return lines.map((line) => {
    let result = '';
    for (const part of line.split(/(\t)/))
      result += part === '\t' ? ' '.repeat(8 - (result.length % 8)) : part;
    return `${result} `;
  });
}

/** The words of `PlusCal options (...)`, and where they begin. */
export function optionsIn(
  lines: readonly string[],
): { readonly words: readonly string[]; readonly place: Place } | undefined {
  const text = lines.join('\n');
  const found = /(?<=^|[ \n])PlusCal(?![A-Za-z_])[^ \n]*[ \n]+(options(?!\w)\s*)/.exec(text);
  if (found === null) return undefined;
  const start = found.index + found[0].length;
  const before = text.slice(0, start - (found[1]?.length ?? 0)).split('\n');
  const place: Place = { line: before.length, col: (before.at(-1)?.length ?? 0) + 1 };
  const list = /^\(([^)]*)\)/.exec(text.slice(start));
  if (list === null) throw new Mistake('The options of PlusCal need parentheses', place);
  return { words: (list[1] ?? '').split(/[\s,]+/).filter((word) => word !== ''), place };
}

/** The index of the first line at or after `from` that contains two words in a row, or -1. */
export function lineWith(
  lines: readonly string[],
  first: string,
  second: string,
  from: number = 0,
): number {
  return lines.findIndex((line, i) => {
    const at = line.indexOf(first);
    if (i < from || at < 0) return false;
    const next = at + first.length;
    return line.length - line.slice(next).trimStart().length === line.indexOf(second);
  });
}

/** Finds the algorithm of a file, and makes room for its translation. @throws Mistake */
export function locate(original: readonly string[]): Located {
  const lines = [...original];
  const plain = [...untabbed(original)];
  let translation = lineWith(plain, 'BEGIN', 'TRANSLATION');
  if (translation >= 0) {
    const end = lineWith(plain, 'END', 'TRANSLATION', translation + 1);
    if (end < 0)
      throw new Mistake('The translation has no END TRANSLATION', {
        line: translation + 1,
        col: 1,
      });
    for (const all of [lines, plain]) all.splice(translation + 1, end - translation - 1);
  }
  const line = plain.findIndex((text) => /--(algorithm|fair)/.test(text));
  if (line < 0) throw new Mistake('There is no --algorithm in the file');
  const text = plain[line] ?? '';
  const isFair = !text.includes('--algorithm');
  const begin = isFair ? '--fair' : '--algorithm';
  const column = text.indexOf(begin) + begin.length;
  if (translation < 0) {
    translation = endOfComment(plain, line, column) + 1;
    lines.splice(
      translation,
      0,
      `${BEGIN} (chksum(pcal) = "ffffffff" /\\ chksum(tla) = "ffffffff")`,
      END,
    );
    plain.splice(translation, 0, BEGIN, END);
  }
  return { lines, plain: withoutComments(plain, line, column), line, column, isFair, translation };
}

/** The last line of the comment that contains the algorithm. */
function endOfComment(lines: readonly string[], line: number, column: number): number {
  let depth = 1;
  for (let i = line; i < lines.length; i++) {
    const text = lines[i] ?? '';
    const bracket = /\(\*|\*\)/g;
    bracket.lastIndex = i === line ? column : 0;
    for (let found = bracket.exec(text); found !== null; found = bracket.exec(text)) {
      depth += found[0] === '(*' ? 1 : -1;
      if (depth > 0) continue;
      const rest = text.slice(bracket.lastIndex).trim();
      if (rest !== '' && !rest.startsWith('\\*'))
        throw new Mistake('The translation needs the line after the comment of the algorithm', {
          line: i + 1,
          col: bracket.lastIndex + 1,
        });
      return i;
    }
  }
  throw new Mistake('The algorithm is not in a comment that ends', {
    line: line + 1,
    col: column + 1,
  });
}

/** Replaces the algorithm's comments with spaces, and drops the rest of its last line. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one loop over the characters, with shared state
function withoutComments(
  lines: readonly string[],
  first: number,
  column: number,
): readonly string[] {
  const result = [...lines];
  let depth = 0;
  const part = /\(\*|\*\)|\\\*|"(?:[^"\\]|\\.)*"?|./g;
  for (let i = first; i < lines.length; i++) {
    const text = lines[i] ?? '';
    let plain = i === first ? text.slice(0, column) : '';
    part.lastIndex = plain.length;
    for (let found = part.exec(text)?.[0]; found !== undefined; found = part.exec(text)?.[0]) {
      if (found === '*)' && depth === 0) {
        result[i] = `${plain}*)`;
        return result;
      }
      if (found === '(*') depth++;
      if (found === '*)') depth--;
      const isComment = depth > 0 || found === '*)';
      if (isComment) {
        // Inside a comment, only comment delimiters matter.
        const width = found === '(*' || found === '*)' ? 2 : 1;
        part.lastIndex -= found.length - width;
        plain += ' '.repeat(width);
      } else if (found === '\\*') break;
      else if (found.startsWith('"') && !/^"(?:[^"\\]|\\.)*"$/.test(found))
        throw new Mistake('A string does not end on its line', {
          line: i + 1,
          col: plain.length + 1,
        });
      else plain += found;
    }
    result[i] = `${plain} `;
  }
  return result;
}

/** The checksums in the first line of a translation, if any. */
export function checksumsIn(line: string): {
  readonly pcal: string | undefined;
  readonly tla: string | undefined;
} {
  const [, , , pcal, , , , tla] = CHECKSUMS.exec(line) ?? [];
  return { pcal, tla };
}

/** Updates the checksums in the first line of a translation, if it has any. */
export function withChecksums(line: string, pcal: string, tla: string): string {
  return line.replace(CHECKSUMS, (whole: string, ...groups: readonly (string | undefined)[]) => {
    const [, open, , , , openTla] = groups;
    const rest = whole.split('"');
    if (open !== undefined) rest[1] = pcal;
    if (openTla !== undefined) rest[open === undefined ? 1 : 3] = tla;
    return rest.join('"');
  });
}
