/** Cuts the few lines that a report shows out of a specification or a source file. */

import { truncate } from '../../support/index.ts';

export interface SourceExcerpt {
  readonly file: string;
  /** The number of the first line, from 1. */
  readonly line: number;
  readonly lines: readonly string[];
  /** The number of the line with the false guard or the exception. */
  readonly marked?: number | undefined;
  /** True if the definition goes on below these lines. */
  readonly isCut: boolean;
}

const MAX_LINES = 12;
const MAX_COLUMNS = 160;
/** The lines to show on each side of an exception's line. */
const CONTEXT = 2;

const linesIn = (text: string): readonly string[] => text.trimEnd().split(/\r?\n/);
const indentOf = (line: string): number => line.search(/\S/);

/**
 * The number of the last line of the definition that starts at `line`. Indentation decides, because
 * that works for TLA+ and for the languages of all adapters.
 */
export function definitionEnd(lines: readonly string[], line: number): number {
  const head = lines[line - 1] ?? '';
  let end = line;
  for (let i = line; i < lines.length; i++) {
    const next = lines[i] ?? '';
    if (next.trim() === '') continue;
    const continuesHead =
      indentOf(next) === indentOf(head) && /^\s*([{})\]>]|\/\\|\\\/|where\b)/.test(next);
    if (indentOf(next) <= indentOf(head) && !continuesHead) break;
    end = i + 1;
  }
  return end;
}

/** The start of a definition, or the part of it that contains the marked line. */
export function definitionExcerpt(
  file: string,
  text: string,
  line: number,
  marked?: number,
): SourceExcerpt {
  const end = definitionEnd(linesIn(text), line);
  if (marked !== undefined && (marked < line || marked > end))
    return lineExcerpt(file, text, marked);

  const first = Math.max(line, Math.min(end, (marked ?? line) + CONTEXT) - MAX_LINES + 1);
  const last = Math.min(end, first + MAX_LINES - 1);
  return { file, line: first, lines: cut(text, first, last), marked, isCut: last < end };
}

/** A marked line with the lines around it that are in the same top-level definition. */
export function excerptAround(file: string, text: string, marked: number): SourceExcerpt {
  const lines = linesIn(text);
  const start = lines.slice(0, marked).findLastIndex((line) => /^[\w$]/.test(line)) + 1;
  const end = Math.max(marked, definitionEnd(lines, start));
  const line = Math.max(1, start, marked - MAX_LINES);
  const last = Math.min(end, marked + MAX_LINES / 2);
  return { file, line, lines: cut(text, line, last), marked, isCut: last < end };
}

/** A marked line with its neighbours. */
export function lineExcerpt(file: string, text: string, marked: number): SourceExcerpt {
  const line = Math.max(1, marked - CONTEXT);
  return { file, line, lines: cut(text, line, marked + CONTEXT), marked, isCut: false };
}

function cut(text: string, first: number, last: number): readonly string[] {
  const lines = linesIn(text).slice(first - 1, last);
  const indent = Math.min(...lines.map(indentOf).filter((columns) => columns >= 0));
  return lines.map((line) => truncate(line.slice(indent).replaceAll('\t', '    '), MAX_COLUMNS));
}

/** The lines with their numbers. The marked line begins with `>`. */
export function excerptLines({ line, lines, marked, isCut }: SourceExcerpt): readonly string[] {
  const width = String(line + lines.length - 1).length;
  const numbered = lines.map((text, i) => {
    const sign = line + i === marked ? '>' : ' ';
    return `${sign} ${String(line + i).padStart(width)} | ${text}`.trimEnd();
  });
  return isCut ? [...numbered, `  ${' '.repeat(width)} | ...`] : numbered;
}
