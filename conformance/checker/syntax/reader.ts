/**
 * The parser's token cursor and syntax errors. The parser does not backtrack, so it reports the
 * first unexpected token.
 */
import type { Loc, Source } from '../common/errors.ts';
import { TlaError, withAdvice } from '../common/errors.ts';
import type { AstExpr, Unit } from './ast.ts';
import { habitAt } from './habits.ts';
import { operatorOfSymbol } from './operators.ts';
import type { Token } from './tokens.ts';

export interface Reader {
  readonly source: Source;
  readonly tokens: readonly Token[];
  /** The number of the next token. */
  at: number;
  /**
   * The column of the innermost bulleted list. The tokens of an item must be to the right of it.
   */
  bullet: number;
  /** The level of the innermost proof. It is 0 outside proofs, where step numbers are not names. */
  level: number;
  /**
   * The parsers for expressions and definitions. They are passed in here to avoid circular imports.
   */
  readonly expr: (r: Reader) => AstExpr;
  readonly definition: (r: Reader, local: Token | undefined) => Unit;
}

export const outsideLists = -1;

/**
 * Returns the token `ahead` positions after the next one. Past the end of the text, it returns the
 * last token.
 */
export function tokenAt(r: Reader, ahead = 0): Token {
  const token = r.tokens[r.at + ahead] ?? r.tokens.at(-1);
  if (token === undefined) throw new Error('a module has a token');
  return token;
}

/** Whether a token is this symbol or word. */
export function isToken(token: Token, text: string): boolean {
  return token.text === text && (token.kind === 'symbol' || token.kind === 'word');
}

const openers: ReadonlySet<string> = new Set(['(', '[', '{', '<<']);
const closers: ReadonlySet<string> = new Set([')', ']', '}', '>>', ']_', '>>_']);

/**
 * Returns the offset of the token after the one at `ahead`. If that one opens a bracket, the whole
 * bracket is skipped.
 */
export function afterBrackets(r: Reader, ahead: number): number {
  let depth = 0;
  for (;;) {
    const { kind, text } = tokenAt(r, ahead);
    if (kind === 'end') return ahead;
    ahead++;
    if (kind === 'symbol' && openers.has(text)) depth++;
    else if (kind === 'symbol' && closers.has(text)) depth--;
    if (depth <= 0) return ahead;
  }
}

/** Whether the next token is this symbol or word, and belongs to the list that is being read. */
export function sees(r: Reader, text: string): boolean {
  const token = tokenAt(r);
  return (
    token.text === text &&
    token.column > r.bullet &&
    (token.kind === 'symbol' || token.kind === 'word')
  );
}

/** Consumes the next token if it is this symbol or word. */
export function takes(r: Reader, text: string): boolean {
  if (!sees(r, text)) return false;
  r.at++;
  return true;
}

/**
 * Consumes the next token, which must be this symbol or word.
 * @param why is appended to the error message
 */
export function expect(r: Reader, text: string, why = ''): Token {
  const token = tokenAt(r);
  if (!takes(r, text)) fail(r, `${text === ':' ? 'a colon' : text}${why}`);
  return token;
}

/** Consumes the closing bracket for `open`. */
export function close(r: Reader, open: Token, closer: string): void {
  if (!takes(r, closer)) fail(r, `${closer} for the ${written(r, open)} in line ${open.line}`);
}

/** Reads a comma-separated list. */
export function commaList<T>(r: Reader, item: (r: Reader) => T): T[] {
  const items = [item(r)];
  while (takes(r, ',')) items.push(item(r));
  return items;
}

/** The location from `first` to the last consumed token. */
export function placeFrom(r: Reader, first: Token): Loc {
  return spanOf(r, first, lastTaken(r));
}

/** The last consumed token. */
export function lastTaken(r: Reader): Token {
  return tokenAt(r, -1);
}

export function spanOf({ source }: Reader, first: Token, last: Token): Loc {
  return {
    source,
    line: first.line,
    col: first.col,
    endLine: last.line,
    endCol: last.col + last.length,
  };
}

/** The source text of a token. */
export function written({ source }: Reader, token: Token): string {
  return source.text.slice(token.start, token.start + token.length);
}

/**
 * Throws a syntax error at the next token.
 * @param expected describes the expected token, such as `a name`
 * @param equals an earlier = that should have been ==
 */
export function fail(r: Reader, expected: string, equals?: Token): never {
  const token = tokenAt(r);
  const head = isToken(token, '==') ? definedBefore(r) : undefined;
  if (head !== undefined) {
    const message = `the definition of ${head.text} begins before the one above it is complete`;
    throw new TlaError('parse', message, spanOf(r, head, head));
  }
  if (token.kind === 'end' && token.length === 0) {
    const { endLine, endCol } = placeFrom(r, lastTaken(r));
    const loc = { source: r.source, line: endLine, col: endCol, endLine, endCol };
    throw new TlaError(
      'parse',
      'the module has no end: ==== is missing, or something before it',
      loc,
    );
  }
  const text = written(r, token);
  const message =
    token.column <= r.bullet && expected.startsWith(`${token.text} `)
      ? `${text} is not indented enough for the list item that it belongs to`
      : `${described(token, text, expected)} not expected here; ${hint(token, expected)}`;
  const loc = spanOf(r, token, token);
  throw withAdvice(new TlaError('parse', message, loc), () =>
    equals === undefined
      ? { hint: habitAt(loc) }
      : {
          cause: {
            message: `= is not expected here; ${hint(equals, expected)}`,
            loc: spanOf(r, equals, equals),
          },
        },
  );
}

/**
 * The name that the next token, a ==, defines. After a missing operand on the previous line, that
 * name was read as the operand.
 */
function definedBefore(r: Reader): Token | undefined {
  let at = r.at - 1;
  if (closers.has(r.tokens[at]?.text ?? '')) {
    for (let depth = 1; depth > 0 && at > 0; ) {
      at--;
      const text = r.tokens[at]?.text ?? '';
      if (openers.has(text)) depth--;
      else if (closers.has(text)) depth++;
    }
    at--;
  }
  const name = r.tokens[at];
  return name?.kind === 'word' && r.tokens[at - 1]?.line !== name.line ? name : undefined;
}

function described({ kind }: Token, text: string, expected: string): string {
  if (kind === 'line') return 'the line ---- is';
  if (kind === 'end') return 'the end of the module (====) is';
  // `x<-1` holds an arrow.
  const holdsOperator =
    kind === 'symbol' && text.length > 1 && text !== '==' && operatorOfSymbol.has(text.charAt(0));
  return holdsOperator && expected.startsWith('an operator')
    ? `${text} is one symbol and`
    : `${text} is`;
}

function hint({ text }: Token, expected: string): string {
  if (text === '=' && expected.startsWith('== ')) return 'a definition is written with ==';
  if (text === '==' && !expected.startsWith('a name')) return 'equality is written with =';
  return text === 'in' ? 'membership is written \\in' : `expected: ${expected}`;
}
