/** The lines of a log as JSON objects. Only a line that a crash cut off is skipped, and never without a note. */

import { TlaError } from '../checker/common/errors.ts';
import { hasInvalidBytes, NOT_UTF8 } from '../text/decode.ts';
import { isObject, type Json } from './json.ts';

export type Fields = { readonly [name: string]: Json };

export interface LogSource {
  /** What reports call the log: the path of the file. */
  readonly name: string;
  /** The lines without their ends, read once. As with `split`, an empty string follows a last line that has its end. */
  readonly lines: Iterable<string>;
  /** Is told of each line that is skipped. */
  readonly onNote?: ((note: string) => void) | undefined;
}

interface ObjectLine {
  /** Number of the line in its file, from 1. */
  readonly line: number;
  readonly data: Fields;
}

interface Format {
  /** The error for a first line that is no JSON object. */
  notALog?(): TlaError;
  /** Does a process write this line when it starts again? It ends a line that was cut off before it does. */
  followsCrash?(data: Fields): boolean;
  /** The fields that matter, for a line that need not be parsed. */
  shortcut?(text: string): Fields | undefined;
}

/** A gzip file begins with the bytes 1F 8B. */
const GZIP = '\u001f\udc8b';

/** @throws TlaError `usage` at a line that is malformed */
export function* objectLines({ name, lines, onNote }: LogSource, format: Format = {}): Generator<ObjectLine, void, void> {
  const refusal = (at: number, why: string): TlaError => new TlaError('usage', `${name}:${at}: this line ${why}`);
  const skip = (at: number): void => onNote?.(`${name}:${at}: this line was cut off, as by a crash, and is skipped`);
  let line = 0;
  let isFirst = true;
  let torn: number | undefined;
  for (const text of lines) {
    line += 1;
    if (text.trim() === '') continue;
    if (line === 1 && text.startsWith(GZIP)) throw new TlaError('usage', `${name} is compressed; unpack it, or name it as <(zcat FILE)`);
    const data = format.shortcut?.(text) ?? parsed(text);
    if (torn !== undefined) {
      if (data === undefined || format.followsCrash?.(data) !== true)
        throw refusal(torn, 'is not a JSON object, and it is not the last one');
      skip(torn);
      torn = undefined;
    }
    if (data === undefined && isFirst && format.notALog !== undefined) throw format.notALog();
    isFirst = false;
    if (data === undefined && isUnfinished(text)) torn = line;
    else if (hasInvalidBytes(text)) throw refusal(line, NOT_UTF8);
    else if (data === undefined) throw refusal(line, 'is not a JSON object');
    else yield { line, data };
  }
  if (torn === undefined) return;
  if (torn < line) throw refusal(torn, 'is not a JSON object; it has a line end, so no crash cut it off');
  skip(torn);
}

function parsed(text: string): Fields | undefined {
  try {
    const x: Json = JSON.parse(text);
    return isObject(x) ? x : undefined;
  } catch {
    return undefined;
  }
}

/** Does the text open an object and never close it? After a power failure, zero bytes may stand for what was not written. */
function isUnfinished(text: string): boolean {
  const start = text.trimStart();
  if (!start.startsWith('{')) return start.replaceAll('\0', '') === '';
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < start.length; at++) {
    const c = start[at];
    if (c === '"') isInString = !isInString;
    else if (isInString) at += c === '\\' ? 1 : 0;
    else if (c === '{') depth += 1;
    else if (c === '}' && --depth === 0) return false;
  }
  return true;
}
