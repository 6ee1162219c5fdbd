/** The events in a server's log. Each is one line of JSON. docs/operating.md lists them. */

/** A change that an operator should know about. */
export interface ServerEvent {
  readonly level: 'info' | 'warn' | 'error';
  /** A stable name, for programs. */
  readonly event: string;
  /** An explanation, for people. */
  readonly reason: string;
  readonly [field: string]: unknown;
}

export type Emit = (event: ServerEvent) => void;

/**
 * JSON leaves these characters unescaped, although some readers treat them as line breaks or
 * terminal commands.
 */
const UNESCAPED = /[\u007f-\u009f\u2028\u2029]/g;

/**
 * Returns a function that passes each event to `log`, as a line with the time and the server's
 * name.
 */
export function eventLog(server: string, log: (message: string) => void = () => {}): Emit {
  return ({ level, event, reason, ...fields }) => {
    const line = JSON.stringify({
      time: new Date().toISOString(),
      level,
      server,
      event,
      ...fields,
      reason,
    });
    log(
      line.replace(
        UNESCAPED,
        (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
      ),
    );
  };
}

/** A log that prints warnings and errors, and drops the other events. */
export function printWarnings(line: string): void {
  if (JSON.parse(line).level !== 'info') console.warn(line);
}
