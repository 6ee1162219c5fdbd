/** The texts of wrapped calls, for reports and keys. */
import { EventEmitter } from 'node:events';
import { inspect } from 'node:util';

/** Shows an argument or a result of a wrapped call. */
export function valueText(value: unknown): string {
  // A connection has thousands of fields.
  const depth = value instanceof EventEmitter ? -1 : 6;
  return inspect(telling(value), { breakLength: Infinity, compact: true, depth });
}

/** A driver's result has many empty and private fields, which would crowd out its rows. */
function telling(value: unknown): unknown {
  const isInstance =
    Object.prototype.toString.call(value) === '[object Object]' &&
    !(value instanceof EventEmitter) &&
    Object.getPrototypeOf(value) !== Object.prototype;
  const fields = isInstance ? Object.entries(value ?? {}) : [];
  if (!fields.some(([name]) => name.startsWith('_'))) return value;
  const isEmpty = (x: unknown): boolean =>
    x === null || x === undefined || (Array.isArray(x) && x.length === 0);
  return Object.fromEntries(fields.filter(([name, x]) => !name.startsWith('_') && !isEmpty(x)));
}

/** Shows a wrapped call, as in `db.set(1)`. */
export function callText(name: string, args: readonly unknown[]): string {
  return `${name}(${args.map(valueText).join(', ')})`;
}
