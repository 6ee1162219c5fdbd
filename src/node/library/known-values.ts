import { types } from 'node:util';
import { asGiven, asRecord } from '../../core/assert.ts';
import type { Codec } from './machine.ts';
import { formOf, hasPrivateData, isObject } from './parts.ts';

/**
 * The built-in `Codec.contents`. Some common classes store caches, stack traces or other details
 * beside their value, and no codec restores those. Libraries are recognized by their marks and
 * methods, so that Lockstep need not depend on them.
 */

type Contents = Codec<unknown>['contents'];
/** Returns the data that stands for an object, or `undefined` for the object itself. */
type Reader = (x: never) => unknown;

function hasMethods(x: object, ...names: readonly string[]): boolean {
  return names.every((name) => typeof asRecord(x)[name] === 'function');
}

/** Gives `target` the own properties of `x`, except for the listed ones. */
function withProperties(target: object, x: object, omitted: readonly string[]): object {
  const properties = Object.getOwnPropertyDescriptors(x);
  for (const name of omitted) delete properties[name];
  return Object.defineProperties(target, properties);
}

/** Immer and Mutative freeze a collection by hiding its methods behind one function that throws. */
function readCollection(x: Map<unknown, unknown> | Set<unknown>): unknown {
  if (!Object.hasOwn(x, 'delete') || !Object.isFrozen(x)) return undefined;
  const hiding = Object.getOwnPropertyNames(x).filter((name) => asRecord(x)[name] === x.delete);
  const copy = withProperties(types.isMap(x) ? new Map(x) : new Set(x), x, hiding);
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(x));
}

/** A stack trace depends on the server's files, and `decode` creates a new one. */
function readError(x: Error): unknown {
  return withProperties({ name: x.name, message: x.message }, x, ['stack', 'name', 'message']);
}

/** A search leaves `lastIndex` behind. Only a sticky expression exists to keep that position. */
function readRegExp(x: RegExp): unknown {
  if (x.lastIndex === 0 || x.sticky) return undefined;
  const copy = withProperties(new RegExp(x), x, ['lastIndex']);
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(x));
}

/** Their bytes would tell -0 from 0, and one NaN from another. */
function readFloats(x: Float64Array): unknown {
  if (!x.some((n) => Number.isNaN(n) || Object.is(n, -0))) return undefined;
  return x.map((n) => (Number.isNaN(n) ? Number.NaN : n + 0));
}

/**
 * The digits of big.js, decimal.js and bignumber.js have several forms for one number, such as -0.
 * The property `constructor` stays, because it determines the precision of later results.
 */
function readDecimal(x: { toExponential(): string }): unknown {
  return withProperties({ value: x.toExponential() }, x, ['s', 'e', 'c', 'd']);
}

interface LuxonZone {
  readonly name: string;
}

interface LuxonValue {
  readonly isValid: boolean;
  readonly locale: string;
  readonly numberingSystem: string | null;
}

interface LuxonDateTime extends LuxonValue {
  readonly zone: LuxonZone;
  readonly outputCalendar: string | null;
  toMillis(): number;
}

interface LuxonDuration extends LuxonValue {
  toObject(): Readonly<Record<string, number>>;
}

/** Luxon asks `Intl` for the name of the system's zone each time, which is slow. */
const zoneNames: WeakMap<LuxonZone, string> = new WeakMap();
let systemLocale: string | undefined;

function nameOf(zone: LuxonZone): string {
  const name = zoneNames.get(zone) ?? zone.name;
  zoneNames.set(zone, name);
  return name;
}

/** A value without a chosen locale gets the machine's, or `en-US` if it was parsed by a format. */
function localeOf({ locale, numberingSystem }: LuxonValue): string {
  systemLocale ??= new Intl.DateTimeFormat().resolvedOptions().locale;
  const chosen = locale === systemLocale || locale === 'en-US' ? '' : locale;
  return `${chosen} ${numberingSystem ?? ''}`;
}

function readDateTime(x: LuxonDateTime): unknown {
  if (!x.isValid) return 'invalid';
  const calendar = x.outputCalendar ?? '';
  return { time: x.toMillis(), zone: nameOf(x.zone), locale: localeOf(x), calendar };
}

/** ISO 8601 omits units that are 0, and writes milliseconds as a fraction of the seconds. */
function readDuration(x: LuxonDuration): unknown {
  if (!x.isValid) return 'invalid';
  const { seconds = 0, milliseconds = 0, ...larger } = x.toObject();
  const microseconds = Math.round(1_000_000 * seconds + 1000 * milliseconds);
  const units = Object.entries({ ...larger, microseconds }).filter(([, amount]) => amount !== 0);
  return { units: units.toSorted().join(), locale: localeOf(x) };
}

interface Moment {
  readonly _z?: { readonly name: string } | null;
  valueOf(): number;
  utcOffset(): number;
  isLocal(): boolean;
  locale(): string;
}

function readMoment(x: Moment): unknown {
  const zone = x._z?.name ?? (x.isLocal() ? 'local' : x.utcOffset());
  return { time: x.valueOf(), zone, locale: x.locale() };
}

/** The entries are a list, because their order decides which one is evicted next. */
function readLruCache(x: Map<unknown, unknown> & { max: number; maxSize: number }): unknown {
  // `decode` creates its own function for the sizes, so only its presence counts.
  const options = Object.entries(x).map(([name, value]) => [
    name,
    typeof value === 'function' || value,
  ]);
  return {
    ...Object.fromEntries(options),
    max: x.max,
    maxSize: x.maxSize,
    entries: [...x.entries()],
  };
}

/** The order of an `OrderedMap` or `OrderedSet` of Immutable.js is a part of its value. */
function isOrderedCollection(x: object): boolean {
  return '@@__IMMUTABLE_ORDERED__@@' in x && !('@@__IMMUTABLE_INDEXED__@@' in x);
}

function newReader(x: object): Reader | undefined {
  const { isLuxonDateTime, isLuxonDuration, _isAMomentObject } = asRecord(x);
  const tag = String(Reflect.get(x, Symbol.toStringTag));
  if (isLuxonDateTime === true) return readDateTime;
  if (isLuxonDuration === true) return readDuration;
  if (_isAMomentObject === true) return readMoment;
  if (tag.startsWith('Temporal.')) return String;
  if (isOrderedCollection(x)) return Array.from;
  // A subclass may have further data.
  if (tag === 'LRUCache' && Object.hasOwn(Object.getPrototypeOf(x), 'dump')) return readLruCache;
  if (hasPrivateData(x)) return undefined;
  if (types.isMap(x) || types.isSet(x)) return readCollection;
  if (types.isNativeError(x)) return readError;
  if (types.isRegExp(x)) return readRegExp;
  if (types.isFloat32Array(x) || types.isFloat64Array(x)) return readFloats;
  const hasDigits = 's' in x && 'e' in x && ('c' in x || 'd' in x);
  return hasDigits && hasMethods(x, 'toExponential', 'plus', 'times') ? readDecimal : undefined;
}

const readers: WeakMap<object, Reader | undefined> = new WeakMap();

function readerOf(x: object): Reader | undefined {
  const prototype: object | null = Object.getPrototypeOf(x);
  if (prototype === Object.prototype || prototype === Array.prototype || prototype === null)
    return undefined;
  if (!readers.has(prototype)) readers.set(prototype, newReader(x));
  return readers.get(prototype);
}

const IMMUTABLE: ReadonlySet<unknown> = new Set([readDateTime, readDuration, readDecimal, String]);

/** Whether its library treats an object as a value, which never changes and has no identity. */
export function isImmutableValue(x: object): boolean {
  return formOf(x).isPersistent === true || IMMUTABLE.has(readerOf(x));
}

/**
 * Adds the known classes to a codec's `contents`, which is asked first.
 * @param found is called for each object that is read as a known class
 */
export function withKnownValues(contents: Contents, found?: () => void): NonNullable<Contents> {
  return (x) => {
    const own = contents?.(x) ?? x;
    const known = isObject(own) ? readerOf(own)?.(asGiven(own)) : undefined;
    if (known !== undefined) found?.();
    return known ?? own;
  };
}
