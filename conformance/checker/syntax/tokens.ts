/**
 * The tokens of a module, as SANY splits them: each symbol is as long as it can be, comments are
 * left out, columns count tabs.
 */
import type { ErrorClass, Loc, Source } from '../common/errors.ts';
import { TlaError } from '../common/errors.ts';
import { symbolAt } from './operators.ts';

export interface Token {
  /**
   * `word`: a name or a reserved word. `step`: the number of a proof's step. `line`: ---- between
   * units or before MODULE. `end`: the ==== of a module, or the end of the text. `strange`: a
   * character that begins no token.
   */
  readonly kind: 'word' | 'number' | 'string' | 'symbol' | 'step' | 'line' | 'end' | 'strange';
  /** The canonical form of a symbol, or the source text of any other token. */
  readonly text: string;
  /** The token's offset in the text. A token never spans lines. */
  readonly start: number;
  readonly length: number;
  readonly line: number;
  readonly col: number;
  /** The column used for aligning bulleted lists. A tab advances to the next multiple of eight. */
  readonly column: number;
}

interface Lexer {
  readonly source: Source;
  readonly text: string;
  readonly tokens: Token[];
  at: number;
  line: number;
  lineStart: number;
  /** By how much tabs have moved the column of this line. */
  shift: number;
}

const tabSize = 8;
const header = /-{4,} *MODULE/g;
const string = /"(?:[^"\\\n]|\\.)*"/y;

/** The characters that follow a backslash in a string, and their meanings. */
export const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  f: '\f',
  '"': '"',
  '\\': '\\',
};

/** The tokens other than strings and operators, in order of preference. */
const LEXEMES: readonly { readonly kind: Token['kind']; readonly pattern: RegExp }[] = [
  // A name needs a letter, and cannot start with `WF_` or `SF_`.
  { kind: 'word', pattern: /[WS]F_|[\d_]*[A-Za-z]\w*/y },
  { kind: 'number', pattern: /\d+(?:\.\d+)?|\\[bB][01]+|\\[oO][0-7]+|\\[hH][0-9a-fA-F]+/y },
  { kind: 'symbol', pattern: /_/y },
  { kind: 'line', pattern: /-{4,}/y },
  { kind: 'end', pattern: /={4,}|$/y },
  { kind: 'step', pattern: /<(?:\d+|\+|\*)>\w*\.*/y },
];

const NUMBER_SETS: Readonly<Record<string, string>> = { ℕ: 'Nat', ℤ: 'Int', ℝ: 'Real' };

/** The offset at which the next module of a text begins, or undefined. */
export function nextModule(text: string, from: number): number | undefined {
  header.lastIndex = from;
  for (let found = header.exec(text); found !== null; found = header.exec(text)) {
    // After the first module, a header may be commented out, as in TLC's trace files.
    if (
      from === 0 ||
      !text.slice(text.lastIndexOf('\n', found.index) + 1, found.index).includes('\\*')
    )
      return found.index;
  }
  return undefined;
}

/**
 * Splits the module at an offset into tokens. The last token has the kind `end`, and text after the
 * module is not read.
 */
export function tokensOf(source: Source, from: number): readonly Token[] {
  const { text } = source;
  const lineStart = text.lastIndexOf('\n', from - 1) + 1;
  const lexer: Lexer = {
    source,
    text,
    tokens: [],
    at: lineStart,
    line: text.slice(0, from).split('\n').length,
    lineStart,
    shift: 0,
  };
  // Text before the module on its first line counts for the columns.
  while (lexer.at < from) skipCharacter(lexer);
  let depth = 0;
  for (;;) {
    skipBlank(lexer);
    const token = nextToken(lexer);
    lexer.tokens.push(token);
    if (token.kind === 'end') {
      depth--;
      if (depth <= 0 || token.length === 0) return lexer.tokens;
    } else if (token.kind === 'line' && /^ *MODULE/.test(text.slice(lexer.at, lexer.at + 40)))
      depth++;
  }
}

function skipCharacter(lexer: Lexer): void {
  const code = lexer.text.charCodeAt(lexer.at);
  if (code === 10) {
    lexer.line++;
    lexer.lineStart = lexer.at + 1;
    lexer.shift = 0;
  } else if (code === 9) {
    const column = lexer.at - lexer.lineStart + lexer.shift;
    lexer.shift += tabSize - 1 - (column % tabSize);
  }
  lexer.at++;
}

/** White space and comments. */
function skipBlank(lexer: Lexer): void {
  const { text } = lexer;
  for (;;) {
    const code = text.charCodeAt(lexer.at);
    if (code === 32) lexer.at++;
    else if (
      code === 10 ||
      code === 9 ||
      code === 13 ||
      (code > 127 && /\s/.test(text.charAt(lexer.at))) ||
      code === 11 ||
      code === 12
    )
      skipCharacter(lexer);
    else if (code === 92 && text.charCodeAt(lexer.at + 1) === 42) {
      const end = text.indexOf('\n', lexer.at);
      lexer.at = end < 0 ? text.length : end;
    } else if (code === 40 && text.charCodeAt(lexer.at + 1) === 42) skipComment(lexer);
    else return;
  }
}

function skipComment(lexer: Lexer): void {
  const end = endOfComment(lexer.text, lexer.at);
  if (end === undefined)
    throw new TlaError('parse', 'this comment is never closed', tokenLoc(lexer, 2));
  // Only the tabs on its last line matter.
  for (
    let at = lexer.text.indexOf('\n', lexer.at);
    at >= 0 && at < end;
    at = lexer.text.indexOf('\n', lexer.at)
  ) {
    lexer.at = at;
    skipCharacter(lexer);
  }
  while (lexer.at < end) skipCharacter(lexer);
}

/** The offset after the block comment that starts here; comments nest. */
export function endOfComment(text: string, from: number): number | undefined {
  let depth = 0;
  const border = /\(\*|\*\)/g;
  border.lastIndex = from;
  for (let found = border.exec(text); found !== null; found = border.exec(text)) {
    depth += found[0] === '(*' ? 1 : -1;
    if (depth === 0) return border.lastIndex;
  }
  return undefined;
}

function tokenLoc({ source, at, line, lineStart }: Lexer, length: number): Loc {
  const col = at - lineStart + 1;
  return { source, line, col, endLine: line, endCol: col + length };
}

function take(lexer: Lexer, kind: Token['kind'], length: number, text?: string): Token {
  const { at: start, line, lineStart, shift } = lexer;
  // Only a string can hold a tab.
  if (kind === 'string') while (lexer.at < start + length) skipCharacter(lexer);
  else lexer.at += length;
  const col = start - lineStart + 1;
  return {
    kind,
    text: text ?? lexer.text.slice(start, start + length),
    start,
    length,
    line,
    col,
    column: col + shift,
  };
}

function nextToken(lexer: Lexer): Token {
  const { text, at } = lexer;
  for (const { kind, pattern } of LEXEMES) {
    const length = lengthOf(pattern, text, at);
    if (length !== undefined) return take(lexer, kind, length);
  }
  if (text.charAt(at) === '"') return stringAt(lexer);
  const found = symbolAt(text, at);
  if (found !== undefined) return take(lexer, 'symbol', found.text.length, found.symbol);
  const character = String.fromCodePoint(text.codePointAt(at) ?? 0);
  if (character in NUMBER_SETS) return take(lexer, 'word', 1, NUMBER_SETS[character]);
  refuseInvalidBytes(character, 'parse', tokenLoc(lexer, 1));
  return take(lexer, 'strange', character.length);
}

function stringAt(lexer: Lexer): Token {
  const length = lengthOf(string, lexer.text, lexer.at) ?? unclosed(lexer);
  const place = tokenLoc(lexer, length);
  const token = take(lexer, 'string', length);
  refuseInvalidBytes(token.text, 'parse', place);
  return token;
}

/**
 * Refuses bytes that are not UTF-8, which the decoder passes on as lone surrogates. Only comments
 * may contain them, because their meaning is unknown.
 */
export function refuseInvalidBytes(text: string, errorClass: ErrorClass, loc: Loc): void {
  if (/\p{Surrogate}/u.test(text))
    throw new TlaError(
      errorClass,
      'this contains bytes that are not UTF-8; save the file as UTF-8',
      loc,
    );
}

function unclosed(lexer: Lexer): never {
  throw new TlaError('parse', 'this string has no closing quote', tokenLoc(lexer, 1));
}

/** The length of the match of a sticky pattern at an offset. */
export function lengthOf(pattern: RegExp, text: string, at: number): number | undefined {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex - at : undefined;
}
