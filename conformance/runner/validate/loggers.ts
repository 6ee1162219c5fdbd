/** The fields that a logger adds to every line. docs/validate.md has the same list. */
import { PREFIX } from './text/prefixes.ts';
import { USUAL_SOURCES } from './text/times.ts';

export const MESSAGE_FIELDS: readonly string[] = ['msg', 'message'];

const LOGGERS_OWN: ReadonlySet<string> = new Set([
  ...MESSAGE_FIELDS,
  ...['level', 'levelname', 'severity', 'log.level'],
  ...['pid', 'hostname', 'logger', 'caller'],
  ...USUAL_SOURCES.filter((source) => source !== PREFIX),
]);

export function isLoggersOwn(path: string): boolean {
  return LOGGERS_OWN.has(path);
}
