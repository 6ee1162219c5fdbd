/**
 * Reads a log in which JSON objects follow prefixes, between lines of plain text. Text that may
 * hide an event is refused.
 */
import { TOO_DEEP } from '../../../checker/index.ts';
import { hasInvalidBytes, NOT_UTF8 } from '../../../support/index.ts';
import type { Fields } from '../../stateful/contract/contract.ts';
import { printedLines } from './containers.ts';
import { endOfObject, isDeepLine, type LogSource, noteTorn, parsed, refusal } from './lines.ts';
import { type RepeatedKey, repeatedKeys } from './repeated-keys.ts';

export interface LoggerLine {
  /** The 1-based line number. */
  readonly line: number;
  /** Undefined for plain text. */
  readonly data: Fields | undefined;
  /**
   * The text before the object, or all of a line of plain text. A container runtime's timestamp
   * comes first.
   */
  readonly prefix: string;
  /**
   * True if the line was cut off. `data` is then the object at its end, if any, because a restarted
   * process goes on writing in the same line.
   */
  readonly isTorn?: true;
  /** The keys for which `data` has only the last of several values. */
  readonly repeated?: readonly RepeatedKey[] | undefined;
}

type Content = Omit<LoggerLine, 'line'>;

/** The reasons to refuse a line. */
const CAUSES = {
  unclosed:
    'its object is not closed; log each event on one line (only a last line without a newline counts as cut off by a crash)',
  unopened: 'it contains only the end of one',
  invalid: 'its syntax is invalid',
  several: 'it contains several objects; log each event on its own line',
  trailing: 'text follows the event; end the line with the object',
  outside: 'the action or a variable appears outside the object',
  spread: 'it seems to be part of an event that spans several lines; turn off pretty-printing',
  notation:
    'it seems to show an event in another notation, such as a Python dict; log it with json.dumps or JSON.stringify',
} as const;

type Cause = keyof typeof CAUSES;

const ESCAPE = '\u001b';
const COLOUR = new RegExp(`${ESCAPE}\\[[0-9;]*[mK]`, 'g');

/**
 * Yields every line that is not blank.
 * @param mayBeEvent returns true if unparsed text has the action's field or a variable as a key
 * @param yieldsTorn whether the caller judges damaged lines, because it knows of restarts
 * @throws TlaError `usage` for a line that may be an event but cannot be read
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of line
export function* loggerLines(
  source: LogSource,
  mayBeEvent: (text: string) => boolean,
  yieldsTorn = false,
): Generator<LoggerLine, void, void> {
  // An event inside a string has escaped quotes.
  const reader = new TextReader((text) => mayBeEvent(text.replaceAll('\\', '')));
  const refuse = (line: number, cause: Cause): Error =>
    refusal(source, line, `is not a JSON object, because ${CAUSES[cause]}`);
  let torn: number | undefined;
  /**
   * A line that ends just after its brace. It starts pretty-printed text, unless it is the last
   * line.
   */
  let opening: LoggerLine | undefined;
  for (const { line, text, stamp, data, isPartial = false } of printedLines(source)) {
    if (torn !== undefined && !isPartial) throw refuse(torn, 'unclosed');
    if (opening !== undefined) yield opening;
    opening = undefined;
    if (text.trim() === '') continue;
    const content = reader.read(text, data);
    if (content === 'unclosed' && isPartial) noteTorn(source, line);
    else if (yieldsTorn && mayBeTorn(content, text)) yield tornLine(line, stamp, text);
    else if (content === 'unclosed') torn = line;
    else if (hasInvalidBytes(text)) throw refusal(source, line, NOT_UTF8);
    else if (typeof content === 'string') throw refuse(line, content);
    else if (isDeepLine(text, content.data)) throw refusal(source, line, `is ${TOO_DEEP}`);
    else {
      // A spread here would slow the whole validation by a quarter.
      const repeated = content.repeated?.length ? content.repeated : undefined;
      const found = { line, data: content.data, prefix: stamp + content.prefix, repeated };
      if (text.trimEnd().endsWith('{')) opening = found;
      else yield found;
    }
  }
  const last = torn ?? opening?.line;
  if (last !== undefined) noteTorn(source, last);
}

/** An open string in the torn part can make the rest of the line look like anything. */
function mayBeTorn(content: Content | Cause, text: string): boolean {
  if (content === 'unclosed') return true;
  return (content === 'invalid' || content === 'several') && objectAtEnd(text) !== undefined;
}

function tornLine(line: number, stamp: string, text: string): LoggerLine {
  const prefix = stamp + text.slice(0, text.indexOf('{')).replace(COLOUR, '');
  return { line, data: objectAtEnd(text), prefix, isTorn: true };
}

/** The outermost object that ends the text. */
function objectAtEnd(raw: string): Fields | undefined {
  const text = raw.replace(COLOUR, '').trimEnd();
  if (!text.endsWith('}')) return undefined;
  for (const { index } of text.matchAll(/\{\s*"/g)) {
    const data = parsed(text.slice(index));
    if (data !== undefined) return data;
  }
  return undefined;
}

/**
 * Tells events from text. It keeps state, because stack traces and pretty-printed objects span
 * several lines.
 */
class TextReader {
  private readonly mayBeEvent: (text: string) => boolean;
  /** The previous line, if it was plain text. */
  private previous = '';
  /** The number of braces that plain text has left open. */
  private depth = 0;
  /** True inside the properties of an error, which Node.js prints in braces after the stack. */
  private isInError = false;

  constructor(mayBeEvent: (text: string) => boolean) {
    this.mayBeEvent = mayBeEvent;
  }

  read(raw: string, data: Fields | undefined): Content | Cause {
    const content =
      data === undefined
        ? this.contentOf(raw.replace(COLOUR, '').trimEnd())
        : { data, prefix: '', repeated: repeatedKeys(raw, data) };
    const isText = typeof content !== 'string' && content.data === undefined;
    this.previous = isText ? content.prefix : '';
    this.isInError &&= isText && this.depth > 0;
    return content;
  }

  private contentOf(text: string): Content | Cause {
    const plain = { data: undefined, prefix: text };
    if (isSourceLine(text, this.previous)) return plain;
    // An error's properties may quote JSON, such as the body of a request.
    if (this.isInError && /^[^{]* {2}[\w$]+: /.test(text)) {
      this.countBraces(text);
      return plain;
    }
    const parts = splitAtObjects(text);
    if (parts === undefined) return 'unclosed';
    const { objects, outside } = parts;
    const last = parts.endsWithObject ? objects.at(-1) : undefined;
    const data =
      last === undefined ? undefined : (parsed(last) ?? parsed(withQuotedNonNumbers(last)));
    if (
      last !== undefined &&
      data === undefined &&
      (outside.trim() === '' || this.mayBeEvent(last))
    )
      return 'invalid';
    const unread = last === undefined ? objects : objects.slice(0, -1);
    if (unread.some(this.mayBeEvent)) return objects.length > 1 ? 'several' : 'trailing';
    const cause = this.causeIn(outside, data !== undefined);
    if (cause !== undefined) return cause;
    if (last !== undefined && data !== undefined)
      return { data, prefix: text.slice(0, -last.length), repeated: repeatedKeys(last, data) };
    this.countBraces(outside);
    this.isInError ||= text.endsWith(' {') && text.includes('    at ');
    return plain;
  }

  /** Looks for signs of an event in the text outside a line's objects. */
  private causeIn(text: string, isPrefix: boolean): Cause | undefined {
    const balance = braceBalance(text);
    if (this.depth + balance < 0 && text.includes('":')) return 'unopened';
    // A logger may have the name of a variable, as in `INFO:queue:`.
    if (isPrefix) return /[{}"'=]/.test(text) && this.mayBeEvent(text) ? 'outside' : undefined;
    // Prose such as `state: starting` is no event, so a key counts only on a line with braces or
    // between braces.
    const hasBraces = /[{}]/.test(text);
    if ((!hasBraces && this.depth === 0) || !this.mayBeEvent(text)) return undefined;
    if (this.depth > 0) return 'spread';
    return balance > 0 ? 'unclosed' : 'notation';
  }

  private countBraces(text: string): void {
    this.depth = Math.max(0, this.depth + braceBalance(text));
  }
}

/** Python's tracebacks quote a line of the program, indented under its position. */
export function isSourceLine(text: string, previous: string): boolean {
  const column = previous.search(/ {2}File "[^"]*", line \d/);
  return column >= 0 && text.startsWith('    ', column);
}

/** The number of opening braces minus the number of closing braces, outside quotes. */
function braceBalance(text: string): number {
  const bare = text.replace(/\\./g, '').replace(/"[^"]*"|'[^']*'/g, '');
  return bare.split('{').length - bare.split('}').length;
}

interface Parts {
  /** The outermost pieces of text that start as a JSON object does. */
  readonly objects: readonly string[];
  readonly outside: string;
  readonly endsWithObject: boolean;
}

/** Returns undefined if an object is not closed. */
function splitAtObjects(text: string): Parts | undefined {
  const starts = /\{\s*"/g;
  const objects: string[] = [];
  let outside = '';
  let at = 0;
  for (let start = starts.exec(text); start !== null; start = starts.exec(text)) {
    const end = endOfObject(text, start.index);
    if (end === undefined) return undefined;
    outside += text.slice(at, start.index);
    objects.push(text.slice(start.index, end));
    at = end;
    starts.lastIndex = end;
  }
  return { objects, outside: outside + text.slice(at), endsWithObject: at === text.length };
}

/**
 * Python writes NaN and Infinity, which JSON lacks. They become strings, because null would match
 * Nil.
 */
function withQuotedNonNumbers(text: string): string {
  let isInString = false;
  return text.replace(/\\.|"|NaN|-?Infinity/g, (token) => {
    if (token === '"') isInString = !isInString;
    return isInString || token === '"' || token.startsWith('\\') ? token : `"${token}"`;
  });
}
