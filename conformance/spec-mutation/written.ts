/** Finds how and where the expressions of a specification are written. */
import type { Loc, Source } from '../checker/index.ts';
import type { Arg } from '../checker/internal.ts';

const lines: WeakMap<Source, readonly string[]> = new WeakMap();

/** The text of a region on one line, without comments. */
export function writtenText(loc: Loc): string {
  return codeOf(loc).replace(/\s+/g, ' ').trim();
}

export function contains(outer: Loc, inner: Loc): boolean {
  const startsInside = (inner.line - outer.line || inner.col - outer.col) >= 0;
  return outer.source.path === inner.source.path && startsInside && (inner.endLine - outer.endLine || inner.endCol - outer.endCol) <= 0;
}

/**
 * Returns the places of the operands of a conjunction or comparison. A name that INSTANCE substitutes has the location of its substitute,
 * so its own place is taken from the text between the other operands.
 */
export function operandPlaces({ loc, args }: { readonly loc: Loc; readonly args: readonly Arg[] }): readonly Loc[] {
  const written = args.map((arg) => arg.loc).filter((place) => contains(loc, place));
  if (written.length === args.length) return written;
  const names = codeOf(loc)
    .split('\n')
    .flatMap((text, n) =>
      [...text.matchAll(/\/\\|\\[a-z]+|\w+\s*::|(\w[\w!]*)/g)].flatMap(({ 1: name, index }): readonly Loc[] => {
        const [line, col] = [loc.line + n, index + (n === 0 ? loc.col : 1)];
        return name === undefined ? [] : [{ source: loc.source, line, col, endLine: line, endCol: col + name.length }];
      }),
    )
    .filter((name) => !written.some((place) => contains(place, name)));
  return args.map((arg) => (contains(loc, arg.loc) ? arg.loc : (names.shift() ?? loc)));
}

/** The text of a region, with spaces in place of its comments. */
function codeOf({ source, line, col, endLine, endCol }: Loc): string {
  const all = lines.get(source) ?? source.text.split(/\r?\n/);
  lines.set(source, all);
  const region = all
    .slice(line - 1, endLine)
    .map((text, n) => text.slice(n === 0 ? col - 1 : 0, line + n === endLine ? endCol - 1 : undefined));
  return withoutComments(region.join('\n'));
}

/** Comments nest, and a string may contain the marks of a comment. */
function withoutComments(text: string): string {
  const [inCode, inComment] = [/"(?:[^"\\\n]|\\.)*"|\\\*[^\n]*|\(\*|./sy, /\(\*|\*\)|./sy];
  let [code, depth] = ['', 0];
  while (code.length < text.length) {
    const pattern = depth === 0 ? inCode : inComment;
    pattern.lastIndex = code.length;
    const token = pattern.exec(text)?.[0] ?? ' ';
    if (token === '(*') depth += 1;
    code += depth > 0 || token.startsWith('\\*') ? token.replace(/[^\n]/g, ' ') : token;
    if (token === '*)') depth -= 1;
  }
  return code;
}
