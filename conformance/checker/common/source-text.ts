/** Reads the text of an expression from its source. */
import type { Loc, Source } from './errors.ts';

const TOKEN_IN_CODE = /"(?:[^"\\\n]|\\.)*"|\\\*[^\n]*|\(\*|./sy;
const TOKEN_IN_COMMENT = /\(\*|\*\)|./sy;
const lines: WeakMap<Source, readonly string[]> = new WeakMap();

/** The text of a region on one line, without comments. */
export function writtenText(loc: Loc): string {
  return codeOf(loc).replace(/\s+/g, ' ').trim();
}

/** The text of a region, with spaces in place of its comments. */
export function codeOf({ source, line, col, endLine, endCol }: Loc): string {
  const all = lines.get(source) ?? source.text.split(/\r?\n/);
  lines.set(source, all);
  const region = all
    .slice(line - 1, endLine)
    .map((text, n) =>
      text.slice(n === 0 ? col - 1 : 0, line + n === endLine ? endCol - 1 : undefined),
    );
  return withoutComments(region.join('\n'));
}

/**
 * The start of a string, up to `length` code units. It never ends with half of a surrogate pair,
 * which strict JSON parsers reject.
 */
export function prefixOf(text: string, length: number): string {
  return text.slice(0, length).replace(/[\ud800-\udbff]$/, '');
}

/** Comments nest, and a string may contain the marks of a comment. */
function withoutComments(text: string): string {
  let code = '';
  let depth = 0;
  while (code.length < text.length) {
    const pattern = depth === 0 ? TOKEN_IN_CODE : TOKEN_IN_COMMENT;
    pattern.lastIndex = code.length;
    const token = pattern.exec(text)?.[0] ?? ' ';
    if (token === '(*') depth += 1;
    code += depth > 0 || token.startsWith('\\*') ? token.replace(/[^\n]/g, ' ') : token;
    if (token === '*)') depth -= 1;
  }
  return code;
}
