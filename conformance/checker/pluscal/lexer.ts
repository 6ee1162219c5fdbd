/**
 * The lexer of PlusCal. It has the tokens of TLA+ plus `;`, and treats statement keywords as names.
 */
import { prefixOf } from '../common/source-text.ts';
import { symbolAt } from '../syntax/operators.ts';
import { Mistake } from './mistake.ts';

export type WordKind = 'name' | 'number' | 'string' | 'symbol' | 'end';

export interface Token {
  readonly kind: WordKind;
  /** The token's text. For a string, it excludes the quotes. */
  readonly text: string;
  /** From 0. */
  readonly line: number;
  readonly column: number;
}

/** The reserved words of TLA+. */
const RESERVED: ReadonlySet<string> = new Set(
  [
    '_ ASSUME ASSUMPTION AXIOM BOOLEAN CASE CONSTANT CONSTANTS EXCEPT EXTENDS FALSE IF INSTANCE LOCAL MODULE OTHER STRING THEOREM TRUE',
    'VARIABLE VARIABLES WITH WF_ SF_ CHOOSE ENABLED UNCHANGED SUBSET UNION DOMAIN ELSE THEN LET IN',
  ]
    .join(' ')
    .split(' '),
);

const WORD = /\d*[A-Za-z_]\w*|\d+/y;
const NUMBER = /\\[bBoOhH]\d+/y;
const STRING = /"((?:[^"\\]|\\["\\tnfr])*)"/y;
const NAMED_SYMBOL = /\\[A-Za-z]+/y;

/** Reads tokens on demand, because the text after the algorithm may not be valid PlusCal. */
export class Lexer {
  private readonly lines: readonly string[];
  private readonly tokens: Token[] = [];
  private line: number;
  private column: number;

  constructor(lines: readonly string[], line: number, column: number) {
    this.lines = lines;
    this.line = line;
    this.column = column;
  }

  at(index: number): Token {
    for (;;) {
      const token = this.tokens[index];
      if (token !== undefined) return token;
      this.tokens.push(this.next());
    }
  }

  private next(): Token {
    this.skipBlank();
    const { line, column } = this;
    const text = this.lines[line];
    if (text === undefined) return { kind: 'end', text: '', line, column };
    const [kind, word, length = word.length] = this.wordAt(text, column);
    this.column += length;
    return { kind, text: word, line, column };
  }

  private skipBlank(): void {
    for (;;) {
      const text = this.lines[this.line];
      if (text === undefined) return;
      while (/[ \f\r]/.test(text.charAt(this.column))) this.column++;
      if (this.column < text.length && !text.startsWith('\\*', this.column)) {
        if (!text.startsWith('(*', this.column)) return;
        this.skipComment();
        continue;
      }
      this.line++;
      this.column = 0;
    }
  }

  /** Comments remain only in the text after the algorithm. */
  private skipComment(): void {
    let depth = 0;
    for (; this.line < this.lines.length; this.line++, this.column = 0) {
      const text = this.lines[this.line] ?? '';
      for (; this.column < text.length; this.column++) {
        if (text.startsWith('(*', this.column)) depth++;
        else if (text.startsWith('*)', this.column)) depth--;
        else continue;
        this.column++;
        if (depth > 0) continue;
        this.column++;
        return;
      }
    }
  }

  private wordAt(
    text: string,
    at: number,
  ): readonly [kind: WordKind, text: string, length?: number] {
    const first = text.charAt(at);
    const match = (pattern: RegExp): RegExpExecArray | null => {
      pattern.lastIndex = at;
      return pattern.exec(text);
    };
    const word = match(WORD)?.[0];
    if (word !== undefined) {
      if (/^\d+$/.test(word)) return ['number', word];
      if (/^[WS]F_/.test(word)) return ['symbol', word.slice(0, 3)];
      return [RESERVED.has(word) ? 'symbol' : 'name', word];
    }
    if (first === '"') {
      const string = match(STRING);
      if (string !== null) return ['string', string[1] ?? '', string[0].length];
    }
    const number = match(NUMBER)?.[0];
    if (number !== undefined) return ['number', number];
    if (first === ';') return ['symbol', first];
    if ('ℕℤℝ'.includes(first)) return ['name', first];
    const named = match(NAMED_SYMBOL)?.[0];
    // PlusCal has no `::` token, so it is read as two colons.
    const symbol = symbolAt(text, at)?.text.replace(/^::$/, ':');
    if (
      symbol !== undefined &&
      (named === undefined || named === symbol) &&
      !/^(-{3}|={3})/.test(text.slice(at, at + 3))
    )
      return ['symbol', symbol];
    throw new Mistake(
      `Nothing in an algorithm begins with ${JSON.stringify(prefixOf(text.slice(at), 3).trim())}`,
      {
        line: this.line + 1,
        col: at + 1,
      },
    );
  }
}
