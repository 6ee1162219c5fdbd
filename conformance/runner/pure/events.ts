/** The kind and the fields of an event, as the user's reducer gets it. */
import { isObject } from './system.ts';

/** The kind of all events that have neither a `type` nor a `kind`. */
export const UNTAGGED = 'event';

const TAGS = ['type', 'kind'] as const;

/** The field that tells the kinds of events apart. A numeric enum gives it a number. */
function tagOf(event: unknown): string | undefined {
  if (!isObject(event)) return undefined;
  return TAGS.find((name) => typeof event[name] === 'string' || typeof event[name] === 'number');
}

/** The key of an event in the table `steps`. */
export function kindOf(event: unknown, otherwise: string = UNTAGGED): string {
  if (typeof event === 'string') return event;
  const tag = tagOf(event);
  return tag !== undefined && isObject(event) ? String(event[tag]) : otherwise;
}

/** The fields beside the tag, which an event that is named like its action passes on. */
export function argumentsOf(event: unknown): Readonly<Record<string, unknown>> {
  const tag = tagOf(event);
  if (!isObject(event)) return {};
  return Object.fromEntries(Object.entries(event).filter(([name]) => name !== tag));
}

/** Where an event carries a value. The path is empty if the event is only a number or a boolean. */
export interface Field {
  readonly path: readonly string[];
}

/** Each argument of `{ type, payload: { guest, seat } }` is a field of its own. */
export function fieldsOf(event: unknown): readonly Field[] {
  if (typeof event === 'string') return [];
  if (!isObject(event)) return [{ path: [] }];
  return Object.entries(argumentsOf(event)).flatMap(([name, value]) => leaves([name], value));
}

/** The limit ends the descent into a cyclic object. */
const MAX_DEPTH = 4;

function leaves(path: readonly string[], value: unknown): readonly Field[] {
  // Inside a record, the specification cannot tell null from a removed field.
  if (value === undefined || (value === null && path.length > 1)) return [];
  if (!isPlain(value) || path.length === MAX_DEPTH) return [{ path }];
  return Object.entries(value).flatMap(([name, part]) => leaves([...path, name], part));
}

function isPlain(x: unknown): x is Readonly<Record<string, unknown>> {
  return isObject(x) && Object.getPrototypeOf(x) === Object.prototype;
}

/** The name under which a binding accepts that a field is ignored, such as `Book.note`. */
export function nameOfField(kind: string, { path }: Field): string {
  return [kind, ...path].join('.');
}

export function valueAt(event: unknown, path: readonly string[]): unknown {
  return path.reduce((x, name) => (isObject(x) ? x[name] : undefined), event);
}

/** A copy of the event in which one field is undefined. */
export function without(event: unknown, path: readonly string[]): unknown {
  const [name, ...rest] = path;
  if (name === undefined || !isObject(event)) return undefined;
  const empty: object = Array.isArray(event) ? [] : Object.create(Object.getPrototypeOf(event));
  return Object.assign(empty, event, { [name]: without(event[name], rest) });
}

/** An instance of a class equals only itself, because it may have private fields. */
export function isSameEvent(a: unknown, b: unknown, depth: number = MAX_DEPTH): boolean {
  if (a === b) return true;
  const isData = (isPlain(a) && isPlain(b)) || (Array.isArray(a) && Array.isArray(b));
  if (!isData || depth === 0 || !isObject(a) || !isObject(b)) return false;

  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => Object.hasOwn(b, name) && isSameEvent(a[name], b[name], depth - 1))
  );
}
