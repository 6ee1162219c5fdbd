/** Reads the tokens and expressions of an algorithm. An expression ends at a PlusCal keyword. */
import { Expression } from './expression.ts';
import { Lexer, type Token } from './lexer.ts';
import { Mistake, type Place } from './mistake.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));

const ENDS_EXPRESSION = words(
  '; do then := ≔ begin variable variables || ‖ end else elsif if either or while with call return goto print assert skip procedure define process fair',
);
/** A field may be named like a statement. */
const BEFORE_FIELD = words('. [ ,');
const OPENING = words('( [ { << ⟨');
const CLOSING = words(') ] } >> ⟩ >>_ ]_ ⟩_');
const QUANTIFIER = words('\\A ∀ \\E ∃');

/** Before these words a semicolon may be left out... */
const NEEDS_NO_SEMICOLON = words(
  'end begin else elsif or do macro procedure process fair define } {',
);
/** ...and before these it was forgotten. */
const NEEDS_SEMICOLON = words('if either while with call return goto print assert skip');

export class Reader {
  private readonly lexer: Lexer;
  private index: number = 0;
  /** The word that was taken last. */
  private last: Token;

  constructor(lines: readonly string[], line: number, column: number) {
    this.lexer = new Lexer(lines, line, column);
    this.last = { kind: 'end', text: '', line, column };
  }

  /** The place of the last word that was taken. */
  get place(): Place {
    return tokenPlace(this.last);
  }

  get nextPlace(): Place {
    return tokenPlace(this.peek());
  }

  peek(ahead: number = 0): Token {
    return this.lexer.at(this.index + ahead);
  }

  isNext(...texts: readonly string[]): boolean {
    const { kind, text } = this.peek();
    if (kind === 'end')
      throw new Mistake(
        'The file ends within the algorithm; perhaps a comment is not closed',
        this.place,
      );
    return texts.includes(text);
  }

  take(): string {
    const token = this.peek();
    if (token.kind === 'end')
      throw new Mistake(
        'The file ends within the algorithm; perhaps a comment is not closed',
        this.place,
      );
    this.index++;
    this.last = token;
    return token.text;
  }

  expect(text: string, otherwise?: string): void {
    const found = this.take();
    if (found !== text && found !== otherwise) this.fail(`Expected "${text}" but found "${found}"`);
  }

  /** Consumes the next token if it has this text. @returns whether it did */
  skip(text: string): boolean {
    const isThere = this.isNext(text);
    if (isThere) this.take();
    return isThere;
  }

  semicolon(): void {
    const { text } = this.peek();
    if (NEEDS_NO_SEMICOLON.has(text)) return;
    if (NEEDS_SEMICOLON.has(text))
      throw new Mistake(`A semicolon is missing before "${text}"`, this.nextPlace);
    this.expect(';');
  }

  commaOrSemicolon(): void {
    if (!this.skip(',')) this.semicolon();
  }

  /** `=` or `\in`. @returns whether it is `=` */
  equalOrIn(): boolean {
    const found = this.take();
    if (found === '=') return true;
    if (found !== '\\in' && found !== '∈') this.fail(`Expected "=" or "\\in" but found "${found}"`);
    return false;
  }

  /** An expression, which may be empty. */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one loop over the tokens, with shared state
  expression(): Expression {
    const tokens: Token[] = [];
    let depth = 0;
    let isBinding = false;
    let before = '';
    for (;;) {
      const token = this.peek();
      const { kind, text } = token;
      if (kind === 'end') throw new Mistake('The file ends within an expression', this.place);
      const isText = kind === 'string';
      const isWord = ENDS_EXPRESSION.has(text) && !(kind === 'name' && BEFORE_FIELD.has(before));
      const isSign = depth === 0 && ((text === ',' && !isBinding) || text === ')' || text === '}');
      if (!isText && (isWord || isSign)) {
        if (depth > 0)
          throw new Mistake(`A bracket is still open before "${text}"`, tokenPlace(token));
        if (isBinding)
          throw new Mistake(
            `A quantifier without its colon stands before "${text}"`,
            tokenPlace(token),
          );
        return Expression.fromTokens(tokens);
      }
      if (!isText && OPENING.has(text)) depth++;
      if (!isText && CLOSING.has(text)) depth--;
      if (depth < 0) throw new Mistake(`"${text}" closes nothing`, tokenPlace(token));
      if (!isText && depth === 0 && QUANTIFIER.has(text)) isBinding = true;
      if (!isText && depth === 0 && text === ':') isBinding = false;
      before = isText ? '' : text;
      tokens.push(token);
      this.index++;
    }
  }

  /** Reads an expression that must not be empty. */
  value(what: string): Expression {
    const found = this.expression();
    if (found.isEmpty) this.fail(`${what} is missing`);
    return found;
  }

  /** @throws Mistake at the last word that was taken */
  fail(message: string): never {
    throw new Mistake(message, this.place);
  }
}

function tokenPlace({ line, column }: Token): Place {
  return { line: line + 1, col: column + 1 };
}
