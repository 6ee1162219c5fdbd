import { types } from 'node:util';
import { asGiven } from '../../core/assert.ts';
import { isPlain } from '../server/values/json.ts';
import { isSortedMap } from '../server/values/sorted-map.ts';

/**
 * Defines the parts of a value that has a codec. The comparison of states and their checksums both
 * read a value through this file, so they cannot disagree about what belongs to it.
 */

/** How to read the objects that share a prototype. */
export interface Form {
  /** The items of a `map` are pairs. Only the order of a `list` belongs to the state. */
  readonly kind: 'object' | 'list' | 'set' | 'map';
  readonly items: (x: object) => readonly unknown[];
  /** The object's own properties, apart from its items. */
  readonly keys: (x: object) => readonly (string | symbol)[];
  /** Whether it is a user's class. Its name is not hashed, because a bundler may change it. */
  readonly isCustom?: boolean;
  /** Whether it is a collection that cannot be changed, such as those of Immutable.js. */
  readonly isPersistent?: boolean;
  /** Why some data of these objects cannot be read, if that is so. */
  readonly hidden?: string;
}

const NONE: readonly never[] = [];
const none = (): readonly never[] => NONE;
const iterated = (x: object): readonly unknown[] => [...asGiven<Iterable<unknown>>(x)];

function ownKeys(x: object): readonly (string | symbol)[] {
  // `Reflect.ownKeys` takes twice as long.
  const names = Object.getOwnPropertyNames(x);
  const symbols = Object.getOwnPropertySymbols(x);
  return symbols.length === 0 ? names : [...names, ...symbols];
}

/** Listing all keys of an array is slow, so the number of its values must show a need for that. */
function keysOfArray(x: object): readonly (string | symbol)[] {
  const list = asGiven<readonly unknown[]>(x);
  if (Object.values(list).length === list.length && !list.includes(undefined))
    return Object.getOwnPropertySymbols(list);
  return ownKeys(list).filter((key) => typeof key === 'symbol' || !/^(\d+|length)$/.test(key));
}

const timeOf = (x: object): readonly unknown[] => [asGiven<Date>(x).getTime()];

/** Listing all keys of a `Date` takes longer than saving it, so only a subclass pays for that. */
function keysOfDate(x: object): readonly (string | symbol)[] {
  return x.constructor === Date ? Object.keys(x) : ownKeys(x);
}

export type Bytes = ArrayBufferView | ArrayBufferLike;

export function hasBytes(x: object): x is Bytes {
  return ArrayBuffer.isView(x) || types.isAnyArrayBuffer(x);
}

/** The result shares its memory with the argument. */
export function bytesOf(x: Bytes): Buffer {
  return ArrayBuffer.isView(x) ? Buffer.from(x.buffer, x.byteOffset, x.byteLength) : Buffer.from(x);
}

const bytesAsText = (x: object): readonly unknown[] => [bytesOf(asGiven(x)).toString('latin1')];

const PLAIN: Form = { kind: 'object', items: none, keys: ownKeys };
const ARRAY: Form = { kind: 'list', items: asGiven, keys: keysOfArray };

/** The form of a class whose inner structure is no part of the state. */
function sealedForm(x: object): Form | undefined {
  // Immutable.js marks its collections, so that its copies recognize each other's.
  const isImmutable = (mark: string): boolean => `@@__IMMUTABLE_${mark}__@@` in x;
  const persistent = { items: iterated, keys: none, isPersistent: true };
  if (isSortedMap(x) || isImmutable('KEYED') || isImmutable('RECORD'))
    return { ...persistent, kind: 'map' };
  if (isImmutable('ITERABLE'))
    return { ...persistent, kind: isImmutable('INDEXED') ? 'list' : 'set' };
  if (x.constructor === URL || x.constructor === URLSearchParams)
    return { kind: 'list', items: (url) => [String(url)], keys: none };
  return undefined;
}

/** The form of a built-in class whose contents can be read. */
function builtInForm(x: object): Form | undefined {
  if (Array.isArray(x)) return ARRAY;
  if (types.isMap(x)) return { kind: 'map', items: iterated, keys: ownKeys };
  if (types.isSet(x)) return { kind: 'set', items: iterated, keys: ownKeys };
  if (types.isDate(x)) return { kind: 'list', items: timeOf, keys: keysOfDate };
  if (types.isRegExp(x)) return { kind: 'list', items: (text) => [String(text)], keys: ownKeys };
  if (hasBytes(x)) return { kind: 'list', items: bytesAsText, keys: none };
  return undefined;
}

const NATIVE = /\{\s*\[native code\]\s*\}\s*$/;
/** Looks up data by its instance, as in `secrets.get(this)`. */
const BY_INSTANCE = /(?<!\bReflect|\b_)\.(get\(this\)|set\(this\s*,)/;
/** Compilers turn private fields into calls such as `__classPrivateFieldGet(this, ...)`. */
const COMPILED = /private_?(field_?)?(get|set|add|init|loose)\w*\)?\(this\s*,/i;
const PRIVATE_USE = /\.(#[\p{ID_Continue}$]+)/gu;
/** Declares a private name that stores nothing in an instance. */
const NO_FIELD =
  /\bstatic\s+(#[\p{ID_Continue}$]+)(?![\p{ID_Continue}$])|(?<!\.)(#[\p{ID_Continue}$]+)\s*\(/gu;

/** JavaScript cannot list private fields, so only the source of a class shows them. */
function hiddenIn(source: string): string | undefined {
  const others = [...source.matchAll(NO_FIELD)].map((match) => match[1] ?? match[2]);
  const field = [...source.matchAll(PRIVATE_USE)].find(([, name]) => !others.includes(name))?.[1];
  if (field !== undefined) return `has the private field ${field}`;
  return BY_INSTANCE.test(source) || COMPILED.test(source)
    ? 'keeps private data in a WeakMap'
    : undefined;
}

/** The prototypes of an object's class and its superclasses, without that of `Object`. */
function prototypesOf(x: object): readonly object[] {
  const prototype: object | null = Object.getPrototypeOf(x);
  if (prototype === null || isPlain(x)) return [];
  return [prototype, ...prototypesOf(prototype)];
}

/** A class may have a static `toString`. */
function textOf(f: unknown): string {
  return typeof f === 'function' ? Function.prototype.toString.call(f) : '';
}

/** The source of a class's constructor, methods and accessors. */
function sourceOf(prototype: object): string {
  return ownKeys(prototype)
    .flatMap((key) => Object.values(Object.getOwnPropertyDescriptor(prototype, key) ?? {}))
    .map(textOf)
    .join('\n');
}

function isBuiltIn(prototype: object): boolean {
  return (
    prototype === Buffer.prototype ||
    (Object.hasOwn(prototype, 'constructor') && NATIVE.test(textOf(prototype.constructor)))
  );
}

/** The built-in iterators have no constructor. */
function isIterator(x: object): boolean {
  return Symbol.iterator in x && 'next' in x && classOf(x) === undefined;
}

function customPrototypesOf(x: object): readonly object[] {
  return prototypesOf(x).filter((prototype) => !isBuiltIn(prototype));
}

/** Whether a user's class keeps data of this object outside its properties. */
export function hasPrivateData(x: object): boolean {
  return hiddenIn(customPrototypesOf(x).map(sourceOf).join('\n')) !== undefined;
}

function newForm(x: object): Form {
  const sealed = isPlain(x) ? PLAIN : sealedForm(x);
  if (sealed !== undefined) return sealed;
  const builtIn = builtInForm(x);
  const custom = customPrototypesOf(x);
  const problem =
    builtIn === undefined && (custom.length < prototypesOf(x).length || isIterator(x))
      ? 'does not show its contents'
      : hiddenIn(custom.map(sourceOf).join('\n'));
  return {
    ...(builtIn ?? PLAIN),
    isCustom: custom.length > 0,
    ...(problem && { hidden: `is an instance of ${classOf(x) || 'a class'}, which ${problem}` }),
  };
}

const forms: WeakMap<object, Form> = new WeakMap();

export function formOf(x: object): Form {
  const prototype: object | null = Object.getPrototypeOf(x);
  if (prototype === Object.prototype || prototype === null) return PLAIN;
  if (prototype === Array.prototype) return ARRAY;
  let form = forms.get(prototype);
  if (form === undefined) {
    form = newForm(x);
    forms.set(prototype, form);
  }
  return form;
}

function classOf(x: object): string | undefined {
  const prototype: object | null = Object.getPrototypeOf(x);
  if (prototype === null || isPlain(x)) return 'Object';
  // The type `Uint8Array` includes buffers, so a correct codec may return either for the other.
  if (prototype === Buffer.prototype) return 'Uint8Array';
  return Object.hasOwn(prototype, 'constructor') ? prototype.constructor.name : undefined;
}

/** Names count too, because test runners and factories create several copies of a class. */
export function isSameClass(a: object, b: object): boolean {
  if (Object.getPrototypeOf(a) === Object.getPrototypeOf(b)) return true;
  return classOf(a) !== undefined && classOf(a) === classOf(b);
}

export function isObject(x: unknown): x is object {
  return typeof x === 'object' && x !== null;
}
