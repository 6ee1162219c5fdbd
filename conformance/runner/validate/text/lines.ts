/**
 * Parses the lines of a log as JSON objects. Only a line that a crash truncated is skipped, and
 * each skipped line gets a note.
 */

import {
  isTooDeep,
  MAX_DEPTH,
  type TlaError,
  TOO_DEEP,
  usageError,
} from '../../../checker/index.ts';
import { attempt, GZIP, hasInvalidBytes, NOT_UTF8 } from '../../../support/index.ts';
import { type Fields, isFields, type Json } from '../../stateful/contract/contract.ts';
import { repeatedKeys, repeatText } from './repeated-keys.ts';

export interface LogSource {
  /** The log's name in reports, usually the path of the file. */
  readonly name: string;
  /**
   * The lines, without line endings. They are iterated once. If the file ends with a line ending,
   * the last string is empty.
   */
  readonly lines: Iterable<string>;
  /** Receives a note for each skipped line. */
  readonly onNote?: ((note: string) => void) | undefined;
  /** Receives the number of each line that was cut off. */
  readonly onTorn?: (line: number) => void;
}

export interface ObjectLine {
  /** The 1-based line number. */
  readonly line: number;
  readonly data: Fields;
}

interface Format {
  /** Creates the error for a first line that is not a JSON object. */
  notALog?(): TlaError;
  /**
   * Returns true for the line that a process writes when it restarts. A truncated line is allowed
   * directly before it.
   */
  followsCrash?(data: Fields): boolean;
  /** Returns the relevant fields of a line that does not need full parsing. */
  shortcut?(text: string): Fields | undefined;
}

export function refusal({ name }: LogSource, line: number, why: string): TlaError {
  return usageError(`${name}:${line}: this line ${why}`);
}

export function noteTorn({ name, onNote, onTorn }: LogSource, line: number): void {
  onTorn?.(line);
  onNote?.(`${name}:${line}: this line is skipped, because it was cut off, probably by a crash`);
}

export function refuseCompressed({ name }: LogSource, firstLine: string): void {
  if (firstLine.startsWith(GZIP))
    throw usageError(`${name} is compressed; unpack it, or name it as <(zcat FILE)`);
}

/** @throws TlaError `usage` for a malformed line */
export function* objectLines(
  source: LogSource,
  format: Format = {},
): Generator<ObjectLine, void, void> {
  let line = 0;
  let isFirst = true;
  let torn: number | undefined;
  for (const text of source.lines) {
    line += 1;
    if (text.trim() === '') continue;
    if (line === 1) refuseCompressed(source, text);
    const short = format.shortcut?.(text);
    const data = short ?? parsed(text);
    if (torn !== undefined) {
      if (data === undefined || format.followsCrash?.(data) !== true)
        throw refusal(source, torn, 'is not a JSON object, and it is not the last one');
      noteTorn(source, torn);
      torn = undefined;
    }
    if (data === undefined && isFirst && format.notALog !== undefined) throw format.notALog();
    isFirst = false;
    if (data === undefined && isUnfinished(text)) torn = line;
    else yield objectLine(source, line, text, data, short === undefined);
  }
  if (torn === undefined) return;
  if (torn < line)
    throw refusal(
      source,
      torn,
      'is not a JSON object; it ends with a newline, so it was not cut off by a crash',
    );
  noteTorn(source, torn);
}

/** @param isWhole false if `data` is only the result of a shortcut */
function objectLine(
  source: LogSource,
  line: number,
  text: string,
  data: Fields | undefined,
  isWhole: boolean,
): ObjectLine {
  if (hasInvalidBytes(text)) throw refusal(source, line, NOT_UTF8);
  if (data === undefined) throw refusal(source, line, 'is not a JSON object');
  if (isDeepLine(text, data)) throw refusal(source, line, `is ${TOO_DEEP}`);
  const [repeated] = isWhole ? repeatedKeys(text, data) : [];
  if (repeated !== undefined) throw refusal(source, line, repeatText(repeated));
  return { line, data };
}

/** The length rules out nearly all lines, without a walk through their values. */
export function isDeepLine(text: string, data: Fields | undefined): boolean {
  return text.length > 2 * MAX_DEPTH && isTooDeep(data);
}

export function parsed(text: string): Fields | undefined {
  const x = attempt((): Json => JSON.parse(text));
  return isFields(x) ? x : undefined;
}

/**
 * Returns true if the text opens an object and never closes it, or contains only the zero bytes
 * that a power failure can leave.
 */
function isUnfinished(text: string): boolean {
  const start = text.trimStart();
  if (!start.startsWith('{')) return start.replaceAll('\0', '') === '';
  return endOfObject(start, 0) === undefined;
}

/**
 * Returns the position after the brace that closes the brace at `start`. Braces in JSON strings do
 * not count.
 */
export function endOfObject(text: string, start: number): number | undefined {
  let depth = 0;
  let isInString = false;
  for (let at = start; at < text.length; at++) {
    const c = text[at];
    if (c === '"') isInString = !isInString;
    else if (isInString) at += c === '\\' ? 1 : 0;
    else if (c === '{') depth += 1;
    else if (c === '}' && --depth === 0) return at + 1;
  }
  return undefined;
}
