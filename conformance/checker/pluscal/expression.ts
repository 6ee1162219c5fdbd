/**
 * Expressions with their layout. If a replacement is longer than the name, the rest of the line
 * shifts. Each later line shifts with the word above its start, so that junction lists stay
 * aligned.
 */
import type { Token, WordKind } from './lexer.ts';
import { Mistake, type Origin, type Place, type Span, spanAt } from './mistake.ts';

interface Word {
  text: string;
  column: number;
  kind: Kind;
  /** Where it stands in the algorithm; undefined if the translation added it. */
  at?: Place | undefined;
  origin: Origin;
}

/**
 * `own` is a per-process variable that the translator inserted. `initial` is the default value of
 * an uninitialized variable.
 */
type Kind = Exclude<WordKind, 'end'> | 'own' | 'initial';

/** The word that a line is aligned to, and its column at the last alignment. */
interface Anchor {
  readonly word: Word;
  column: number;
}

interface Position {
  readonly line: number;
  readonly index: number;
}

export type NewWord = readonly [kind: Kind, text: string, column?: number, at?: Place];

/**
 * The words of a text that the translator inserts, which are separated by spaces. `pc` and `stack`
 * are its own variables.
 */
export function inserted(text: string): readonly NewWord[] {
  return text.split(' ').map((word) => {
    if (word === 'pc' || word === 'stack') return ['own', word];
    return [/^\w/.test(word) ? 'name' : 'symbol', word];
  });
}

/** A word of the algorithm with its location. */
export interface Mention {
  readonly text: string;
  readonly at: Place;
}

export class Expression {
  private lines: Word[][] = [];
  private anchors: (Anchor | undefined)[] = [];

  static readonly EMPTY: Expression = Expression.of([]);

  /** Lines of words with their columns. */
  static of(lines: readonly (readonly NewWord[])[]): Expression {
    const result = new Expression();
    result.lines = lines.map((line) =>
      line.map(([kind, text, column = 0, at]) => ({
        kind,
        text,
        column,
        at,
        origin: at === undefined ? [] : [spanAt(at, widthOf({ kind, text }))],
      })),
    );
    result.normalize();
    return result;
  }

  /** One line, with `spaces` spaces between the words. */
  static line(words: readonly NewWord[], spaces: number = 0): Expression {
    let column = 0;
    const placed = words.map(([kind, text]): NewWord => {
      const at = column;
      column += widthOf({ kind, text }) + spaces;
      return [kind, text, at];
    });
    return Expression.of([placed]);
  }

  static fromTokens(tokens: readonly Token[]): Expression {
    const [first] = tokens;
    if (first === undefined) return Expression.EMPTY;
    const lines: NewWord[][] = [];
    for (const { kind, text, line, column } of tokens) {
      while (lines.length <= line - first.line) lines.push([]);
      if (kind !== 'end')
        lines.at(-1)?.push([kind, text, column, { line: line + 1, col: column + 1 }]);
    }
    return Expression.of(lines);
  }

  get isEmpty(): boolean {
    return this.lines.length === 0;
  }

  /** The text of the only word, if there is just one. */
  get single(): string | undefined {
    return this.isOneWord ? this.lines[0]?.[0]?.text : undefined;
  }

  private get isOneWord(): boolean {
    return this.lines.length === 1 && this.lines[0]?.length === 1;
  }

  /** All words, from the first line to the last. */
  words(): readonly Readonly<Word>[] {
    return this.lines.flat();
  }

  /** The names and symbols in the expression, excluding strings and field names. */
  mentions(): readonly Mention[] {
    const found: Mention[] = [];
    let position: Position | undefined = this.isEmpty ? undefined : { line: 0, index: 0 };
    while (position !== undefined) {
      const word = this.wordAt(position);
      const skipped = this.fieldLength(position);
      if (skipped === 0 && word?.at !== undefined && word.kind !== 'string')
        found.push({ text: word.text, at: word.at });
      position = this.after(position, Math.max(1, skipped));
    }
    return found;
  }

  /** The words of each line. */
  wordLines(): readonly (readonly Readonly<Word>[])[] {
    return this.lines;
  }

  /** The text, line by line. */
  texts(): readonly string[] {
    return this.lines.map((line, i) => {
      const anchor = this.anchors[i];
      let text =
        anchor === undefined ? '' : ' '.repeat(Math.max(0, anchor.word.column - anchor.column));
      let end = 0;
      for (const word of line) {
        text += ' '.repeat(Math.max(0, word.column - end)) + wordText(word);
        end = word.column + widthOf(word);
      }
      return text;
    });
  }

  /** The origin of each character of a line of `texts()`. */
  origins(line: number, text: string): readonly Origin[] {
    const found: Origin[] = [];
    for (const word of this.lines[line] ?? []) {
      const end = text.indexOf(wordText(word), found.length) + widthOf(word);
      while (found.length < end) found.push(word.origin);
    }
    return found;
  }

  /** The region from a place to the end of this expression, as it was written. */
  spanFrom(from: Place): Span | undefined {
    const to = this.lines.at(-1)?.at(-1)?.origin[0]?.to;
    return to === undefined ? undefined : { from, to };
  }

  /** A copy that counts as the translator's own text. */
  withoutOrigins(): Expression {
    const result = this.copy();
    for (const word of result.lines.flat()) word.origin = [];
    return result;
  }

  /** A copy that starts at column 0, with each line aligned again to the word above it. */
  normalized(): Expression {
    const result = new Expression();
    result.lines = this.lines.map((line) => line.map((word) => ({ ...word })));
    result.normalize();
    return result;
  }

  /**
   * A copy in which names are replaced by expressions. Field names stay.
   * @param brackets puts parentheses around a replacement of several words
   */
  with(replacements: ReadonlyMap<string, Expression>, brackets: boolean): Expression {
    const result = this.copy();
    let at: Position | undefined = result.lines.length === 0 ? undefined : { line: 0, index: 0 };
    while (at !== undefined) {
      const word = result.wordAt(at);
      const skipped = result.fieldLength(at);
      const replacement =
        skipped > 0 || word?.kind === 'string' ? undefined : replacements.get(word?.text ?? '');
      at =
        replacement === undefined
          ? result.after(at, Math.max(1, skipped))
          : result.replace(at, replacement, brackets);
    }
    return result;
  }

  /** With another expression in front of it, on the same line. */
  following(other: Expression, spaces: number = 0): Expression {
    const result = this.copy();
    result.prepend(other.copy(), spaces);
    return result;
  }

  /** Without its first word. */
  withoutFirst(): Expression {
    const result = this.normalized();
    result.lines[0]?.shift();
    result.normalize();
    return result;
  }

  /** In square brackets, as an index. */
  asIndex(): Expression {
    const result = this.normalized();
    for (const word of result.lines.flat()) word.column++;
    result.lines[0]?.unshift({ kind: 'symbol', text: '[', column: 0, origin: [] });
    const last = result.lines.at(-1);
    const end = last?.at(-1);
    // A string's quotes are not counted, which affects only the alignment of later lines.
    if (end !== undefined)
      last?.push({ kind: 'symbol', text: ']', column: end.column + end.text.length, origin: [] });
    return result;
  }

  private copy(): Expression {
    const copies = new Map<Word, Word>();
    const copyOf = (word: Word): Word => {
      const known = copies.get(word) ?? { ...word };
      copies.set(word, known);
      return known;
    };
    const result = new Expression();
    result.lines = this.lines.map((line) => line.map(copyOf));
    result.anchors = this.anchors.map((anchor) =>
      anchor === undefined ? undefined : { word: copyOf(anchor.word), column: anchor.column },
    );
    return result;
  }

  private normalize(): void {
    const { lines } = this;
    while (lines[0]?.length === 0) lines.shift();
    while (lines.at(-1)?.length === 0) lines.pop();
    const least = Math.min(
      ...lines.flatMap(([first]) => (first === undefined ? [] : [first.column])),
    );
    for (const word of lines.flat()) word.column -= least;
    this.anchors = lines.map(([first], i) => {
      if (first === undefined) return undefined;
      const above = lines
        .slice(0, i)
        .findLast((line) => (line[0]?.column ?? Number.POSITIVE_INFINITY) <= first.column);
      if (above === undefined) return undefined;
      const beyond = above.findIndex((word) => word.column > first.column);
      const word = above[(beyond < 0 ? above.length : beyond) - 1];
      return word === undefined ? undefined : { word, column: word.column };
    });
  }

  /** Shifts each line by as much as its anchor has moved. */
  private follow(): void {
    this.lines.forEach((line, i) => {
      const anchor = this.anchors[i];
      if (anchor === undefined) return;
      const shift = anchor.word.column - anchor.column;
      if (shift < 0)
        throw new Mistake(
          'An expression of several lines would lose its layout, because a name in it becomes shorter',
        );
      anchor.column = anchor.word.column;
      for (const word of line) word.column += shift;
    });
  }

  private wordAt({ line, index }: Position): Word | undefined {
    return this.lines[line]?.[index];
  }

  private after(from: Position, count: number): Position | undefined {
    let { line, index } = from;
    for (let i = 0; i < count; i++) {
      index++;
      while (index >= (this.lines[line]?.length ?? 0)) {
        line++;
        index = 0;
        if (line >= this.lines.length) return undefined;
      }
    }
    return { line, index };
  }

  /** How many words at a place name a field: `.name`, `[name |->`, `, name |->` or `, name :`. */
  private fieldLength(at: Position): number {
    const word = this.wordAt(at);
    if (word === undefined || word.kind === 'string') return 0;
    if (word.text === '.') return 2;
    if (word.text !== '[' && word.text !== ',') return 0;
    const second = this.after(at, 2);
    const sign = second === undefined ? undefined : this.wordAt(second);
    return sign !== undefined && sign.kind !== 'string' && [':', '|->', '↦'].includes(sign.text)
      ? 3
      : 0;
  }

  /** @returns the place after the replacement */
  private replace(at: Position, other: Expression, brackets: boolean): Position | undefined {
    const line = this.lines[at.line];
    const word = line?.[at.index];
    if (line === undefined || word === undefined) return undefined;
    const whole = other.normalized();
    for (const one of whole.lines.flat()) one.origin = [...word.origin, ...one.origin];
    if (this.isOneWord) {
      for (const one of whole.lines.flat()) one.at ??= word.at;
      this.lines = whole.lines;
      this.anchors = whole.anchors;
      return undefined;
    }
    const rest = line.splice(at.index + 1);
    const gap = (rest[0]?.column ?? 0) - word.column - widthOf(word);
    const { single } = other;
    word.at = other.lines[0]?.[0]?.at ?? word.at;
    const last = single === undefined ? this.insert(at.line, line, word, whole, brackets) : at.line;
    if (single !== undefined)
      Object.assign(word, {
        text: single,
        kind: other.lines[0]?.[0]?.kind,
        origin: whole.lines[0]?.[0]?.origin,
      });
    const lastLine = this.lines[last] ?? line;
    const index = lastLine.length - 1;
    const end = lastLine[index];
    const shift = end === undefined ? 0 : end.column + widthOf(end) + gap - (rest[0]?.column ?? 0);
    for (const moved of rest) moved.column += shift;
    lastLine.push(...rest);
    this.follow();
    return this.after({ line: last, index }, 1);
  }

  /** Replaces the last word of a line with several words. @returns the line where they end */
  private insert(
    at: number,
    line: Word[],
    word: Word,
    other: Expression,
    brackets: boolean,
  ): number {
    const [first = [], ...below] = other.lines;
    for (const moved of first) moved.column += word.column + (brackets ? 1 : 0);
    if (brackets) {
      word.text = '(';
      word.kind = 'symbol';
      line.push(...first);
    } else {
      word.text = first[0]?.text ?? '';
      word.kind = first[0]?.kind ?? word.kind;
      line.push(...first.slice(1));
    }
    this.lines.splice(at + 1, 0, ...below);
    this.anchors.splice(at + 1, 0, ...other.anchors.slice(1));
    const lastLine = this.lines[at + below.length] ?? line;
    const last = lastLine.at(-1);
    if (brackets && last !== undefined)
      lastLine.push({
        kind: 'symbol',
        text: ')',
        column: last.column + widthOf(last),
        origin: word.origin,
      });
    return at + below.length;
  }

  private prepend(other: Expression, spaces: number): void {
    const last = other.lines.at(-1) ?? [];
    const end = last.at(-1);
    const first = this.lines.shift() ?? [];
    const shift = end === undefined ? 0 : end.column + widthOf(end) + spaces;
    for (const word of first) word.column += shift;
    this.lines.unshift(...other.lines.slice(0, -1), [...last, ...first]);
    this.anchors.splice(0, 1, ...other.anchors);
    this.follow();
  }
}

function widthOf({ kind, text }: Pick<Word, 'kind' | 'text'>): number {
  return kind === 'string' ? text.length + 2 : text.length;
}

function wordText({ kind, text }: Word): string {
  return kind === 'string' ? `"${text}"` : text;
}
