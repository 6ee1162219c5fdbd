/** The lines of a translation. */
import type { Expression, Mention } from './expression.ts';
import type { Origin, Place, Span } from './mistake.ts';

/** A line of a translation, with the words and the statement that it comes from. */
export interface Line {
  readonly text: string;
  readonly words: readonly Mention[];
  readonly statement: Place | undefined;
  /** The origin of each character. It is empty for a line that the translator made up. */
  readonly origins: readonly Origin[];
}

export class Output {
  readonly lines: Line[] = [];
  /** The place of the statement that is being written. */
  statement: Place | undefined;
  /** The text of the algorithm that `add` is translating. */
  span: Span | undefined;
  private origins: Origin[] = [];
  private current: string = '';
  private words: Mention[] = [];

  /** The length of the current line. */
  get column(): number {
    return this.current.length;
  }

  /** Continues the current line. */
  add(...parts: readonly (string | Expression)[]): void {
    for (const part of parts) {
      if (typeof part === 'string') this.text(part);
      else this.expression(part);
    }
  }

  private text(text: string): void {
    const origin = this.span === undefined ? [] : [this.span];
    this.current += text;
    while (this.origins.length < this.column) this.origins.push(origin);
  }

  /** Writes an expression, with its later lines aligned under its first. */
  private expression(expression: Expression): void {
    const indent = ' '.repeat(this.column);
    for (const [i, text] of expression.texts().entries()) {
      if (i > 0) {
        this.push();
        this.add(indent);
      }
      for (const origin of expression.origins(i, text))
        this.origins.push(this.span === undefined ? origin : [this.span, ...origin]);
      this.current += text;
      for (const { text: word, at } of expression.wordLines()[i] ?? [])
        if (at !== undefined) this.words.push({ text: word, at });
    }
  }

  /** Ends a line that has been begun. */
  end(): void {
    if (this.current !== '') this.push();
  }

  /** A whole line, which may be empty. */
  line(text: string = ''): void {
    this.end();
    this.current = text;
    this.push();
  }

  private push(): void {
    this.lines.push({
      text: this.current,
      words: this.words,
      statement: this.statement,
      origins: this.origins,
    });
    this.origins = [];
    this.current = '';
    this.words = [];
  }

  /** Writes a list over several lines, each aligned under the first name. */
  names(before: string, lines: readonly string[], after: string): void {
    const indent = ' '.repeat(before.length);
    lines.forEach((text, i) => {
      this.line(`${i === 0 ? before : indent}${text}${i === lines.length - 1 ? after : ''}`);
    });
  }
}

/** Joins names with commas, and wraps them to a width. */
export function wrapped(names: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  names.forEach((name, i) => {
    if (i > 0) line += ', ';
    if (line.length + name.length > width) {
      if (line !== '') lines.push(line);
      line = name;
    } else line += name;
  });
  if (line !== '') lines.push(line);
  return lines;
}

/** `UNCHANGED x`; a short name is written out: `x' = x`. */
export function unchangedOne(name: string): string {
  return name.length > 5 ? `UNCHANGED ${name}` : `${name}' = ${name}`;
}

/** Whether an expression after `x' = ` needs parentheses, judged from its first line only. */
export function needsParentheses(expression: Expression): boolean {
  const [line] = expression.texts();
  if (line === undefined) return false;
  let depth = 0;
  for (let i = 0; i < line.length; i++) {
    const rest = line.slice(i, i + 2);
    const char = rest.charAt(0);
    if (char === '"') {
      const end = /^"(?:[^"\\]|\\.)*"/.exec(line.slice(i));
      if (end === null) return true;
      i += end[0].length - 1;
    } else if (rest === '<<' || '([{'.includes(char)) {
      depth++;
      if (rest === '<<') i++;
    } else if (rest === '>>' || ')]}'.includes(char)) {
      if (depth === 0) return true;
      depth--;
      if (rest === '>>') i++;
    } else if (depth === 0 && isOperator(line, i)) return true;
  }
  return false;
}

function isOperator(line: string, at: number): boolean {
  const next = line.charAt(at + 1) || ' ';
  switch (line.charAt(at)) {
    case '=':
    case '#':
    case '<':
    case '>':
      return true;
    case '|':
      return next === '-' || line.charAt(at - 1) === '-';
    case '\\':
      return !' oX'.includes(next);
    case '/':
      return next === '\\';
    default:
      return false;
  }
}
