/** The texts of wrapped calls, for reports and keys. */
import { EventEmitter } from 'node:events';
import { inspect } from 'node:util';

/** Shows an argument or a result of a wrapped call. A connection has thousands of fields. */
export function valueText(value: unknown): string {
  const depth = value instanceof EventEmitter ? -1 : 6;
  return inspect(value, { breakLength: Infinity, compact: true, depth });
}

/** Shows a wrapped call, as in `db.set(1)`. */
export function callText(name: string, args: readonly unknown[]): string {
  return `${name}(${args.map(valueText).join(', ')})`;
}
