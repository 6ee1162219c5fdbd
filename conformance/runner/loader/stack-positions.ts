/**
 * Makes stack traces show positions in the user's sources. Node applies source maps only to the
 * modules that it has loaded itself.
 */
import { SourceMap, type SourceMapping } from 'node:module';
import { once } from '../../support/index.ts';
import type { Shift } from './function-body.ts';

/** Returns `line:column` in the source. Lines and columns count from 1. */
type Locate = (line: number, column: number) => string;

const locators: Map<string, Locate> = new Map();

/** @param map the source map as JSON, or an empty string if the source is JavaScript */
export function mapStackPositions(file: string, shifts: readonly Shift[], map: string): void {
  if (locators.size === 0) wrapStackFormatter();
  const sourceMap = once(() => new SourceMap(JSON.parse(map)));
  locators.set(file, (scriptLine, column) => {
    // The first line of the script links the module.
    const line = Math.max(scriptLine - 1, 1);
    const unshifted = columnBefore(shifts, line - 1, column - 1);
    const entry: Partial<SourceMapping> =
      map === '' ? {} : sourceMap().findEntry(line - 1, unshifted);
    const { originalLine = line - 1, originalColumn = unshifted } = entry;
    return `${originalLine + 1}:${originalColumn + 1}`;
  });
}

function columnBefore(shifts: readonly Shift[], line: number, column: number): number {
  let original = column;
  for (const [, start, distance] of shifts.filter(([shifted]) => shifted === line)) {
    if (original < start + distance) return Math.min(original, start - 1);
    original -= distance;
  }
  return original;
}

function wrapStackFormatter(): void {
  const format = Error.prepareStackTrace;
  Error.prepareStackTrace = (error, calls) => {
    const stack: unknown =
      format?.(error, calls) ?? [Error.prototype.toString.call(error), ...calls].join('\n    at ');
    if (typeof stack !== 'string') return stack;
    // The frames are the last lines. The message may quote a stack that is already mapped.
    const lines = stack.split('\n');
    const firstFrame = lines.length - calls.length;
    return lines.map((text, i) => withSourcePosition(text, calls[i - firstFrame])).join('\n');
  };
}

function withSourcePosition(frame: string, call: NodeJS.CallSite | undefined): string {
  const locate = locators.get(call?.getFileName() ?? '');
  if (call === undefined || locate === undefined) return frame;
  const position = locate(call.getLineNumber() ?? 1, call.getColumnNumber() ?? 1);
  return frame.replace(/\d+:\d+(?=\)?$)/, position);
}
