/**
 * The default key of a JavaScript system: a hash of everything that is reachable from it. Each
 * object is numbered when it is first met, so two fields that share one object differ from two
 * fields with equal objects.
 */
import { hash } from 'node:crypto';
import { types } from 'node:util';
import { getOrCompute, isAnyError } from '../../../support/index.ts';
import {
  hasFieldsElsewhere,
  hasPrivateFields,
  type NamedValues,
  privateFields,
} from './debugger.ts';

export interface Key {
  readonly key: string;
  /** Names a part of the system that the key cannot see. */
  readonly unseen: string | undefined;
}

/** Returns what an object stands for, if it belongs to the runner. */
export type Unwrap = (x: object) => unknown;

/**
 * @param isQuick true to leave out `#private` fields, which take far longer to read than all others
 */
export function structuralKey(system: unknown, unwrap: Unwrap, isQuick: boolean = false): Key {
  const fast = new Outline(system, unwrap, undefined, isQuick);
  return { key: hashOfText(fast.parts.join()), unseen: fast.unseen };
}

export function hashOfText(text: string): string {
  return hash('sha1', text, 'base64');
}

/** The parts of a system at one moment, and the place of each. */
export type Snapshot = Pick<Outline, 'parts' | 'queue'>;

/** Lists parts of an object or function that are not its fields. */
type Hidden = (x: object) => NamedValues;

export function snapshot(system: unknown, unwrap: Unwrap, hidden?: Hidden): Snapshot {
  return new Outline(system, unwrap, hidden);
}

export function objectsIn(system: unknown, unwrap: Unwrap): readonly object[] {
  return [...new Outline(system, unwrap).numbers.keys()];
}

/** Names the first field in which two systems differ. */
export function firstDifference(left: Snapshot, right: Snapshot): string | undefined {
  const place = left.queue.find((_, i) => left.parts[i] !== right.parts[i]);
  return place && pathOf(place);
}

/** The built-in objects whose contents can be listed, besides typed arrays. */
const READABLE: ReadonlySet<string> = new Set([
  'Object',
  'Array',
  'Map',
  'Set',
  'Date',
  'RegExp',
  'Error',
  'ArrayBuffer',
]);

const MAX_ELEMENTS = 2 ** 16;

/** A value to describe, and the way to it. */
export interface Place {
  readonly value: unknown;
  readonly parent: Place | undefined;
  readonly name: string;
}

class Outline {
  readonly parts: string[] = [];
  unseen: string | undefined;
  private readonly unwrap: Unwrap;
  private readonly hidden: Hidden | undefined;
  private readonly isQuick: boolean;
  readonly numbers: Map<object, number> = new Map();
  /** A queue instead of recursion, because a linked list may be long. */
  readonly queue: Place[] = [];

  constructor(system: unknown, unwrap: Unwrap, hidden?: Hidden, isQuick: boolean = false) {
    this.isQuick = isQuick;
    this.unwrap = unwrap;
    this.hidden = hidden;
    this.queue.push({ value: system, parent: undefined, name: '' });
    for (const place of this.queue) this.parts.push(this.describe(place.value, place));
  }

  private describe(x: unknown, place: Place): string {
    if (typeof x === 'string') return JSON.stringify(x);
    if (typeof x === 'bigint') return `${x}n`;
    if (Object.is(x, -0)) return '-0';
    if (typeof x === 'symbol' && x.description === undefined)
      return this.opaque(place, 'a symbol without a description', 'Symbol');
    if (x === null || (typeof x !== 'object' && typeof x !== 'function')) return String(x);
    const own = this.unwrap(x);
    if (own !== x) return this.describe(own, place);
    const known = this.numbers.get(x);
    if (known !== undefined) return `@${known}`;
    this.numbers.set(x, this.numbers.size);
    if (this.hidden !== undefined)
      for (const [name, value] of this.hidden(x)) this.queue.push({ value, parent: place, name });
    if (typeof x === 'function')
      return this.opaque(
        place,
        `a function, which may hold state of its own`,
        `function ${x.name}`,
      );
    if (types.isProxy(x)) return this.opaque(place, 'a proxy', 'Proxy');
    const kind = Object.prototype.toString.call(x).slice(8, -1);
    if (isOpaque(x, kind))
      return this.opaque(place, `${/^[AEIO]/.test(kind) ? 'an' : 'a'} ${kind}`, kind);
    const prototype: object | null = Object.getPrototypeOf(x);
    if (prototype !== null && !Object.hasOwn(prototype, 'constructor'))
      this.opaque(place, 'an object that inherits from another object', '');
    const base = prototype === null ? undefined : opaqueBase(prototype);
    if (base !== undefined) this.opaque(place, `an object of the built-in class ${base}`, '');
    return `${this.contents(x, place)}{${this.fields(x, place)}}`;
  }

  /**
   * Describes what a built-in object contains besides its properties. The order of a set or map
   * counts, because code can see it.
   */
  private contents(x: object, parent: Place): string {
    const name: unknown = Object.getPrototypeOf(x)?.constructor?.name;
    if (Array.isArray(x)) return `${name === 'Array' ? '' : name}[${x.length}]`;
    if (types.isMap(x) || types.isSet(x)) {
      for (const [key, value] of x.entries()) {
        this.queue.push({ value: key, parent, name: '' });
        if (types.isMap(x))
          this.queue.push({ value, parent, name: typeof key === 'object' ? '' : String(key) });
      }
      return `${name} ${x.size}`;
    }
    // The other bytes cannot be part of the key, because Node cuts small buffers from one pool.
    if (types.isTypedArray(x) && x.byteLength < x.buffer.byteLength)
      this.opaque(parent, 'a view of a part of a buffer', '');
    // Two views of one buffer differ from views of two equal buffers.
    else if (types.isTypedArray(x)) this.queue.push({ value: x.buffer, parent, name: 'buffer' });
    if (types.isTypedArray(x) && x.length > MAX_ELEMENTS)
      this.opaque(parent, 'a large typed array, whose other fields are not read', '');
    if (types.isDate(x)) return `Date ${x.getTime()}`;
    if (types.isRegExp(x)) return String(x);
    if (types.isAnyArrayBuffer(x)) return `${name} ${hash('sha1', new Uint8Array(x), 'base64')}`;
    return String(name);
  }

  private fields(x: object, parent: Place): string {
    // The stack of an error depends on the runner's own calls.
    const names = keysOf(x).filter((name) => name !== 'stack' || !isAnyError(x));
    for (const name of names) {
      const { value, get } = Reflect.getOwnPropertyDescriptor(x, name) ?? {};
      this.queue.push({ value: get ?? value, parent, name: String(name) });
    }
    if (hasFieldsElsewhere(x))
      this.opaque(parent, 'an object that seems to keep fields in a WeakMap', '');
    if (hasPrivateFields(x)) {
      const found = this.isQuick ? undefined : privateFields(x);
      if (found === undefined)
        this.opaque(
          parent,
          `an object whose private fields ${this.isQuick ? 'were not' : 'cannot be'} read`,
          '',
        );
      for (const [name, value] of found ?? []) this.queue.push({ value, parent, name });
    }
    return JSON.stringify(names.map(String));
  }

  private opaque(place: Place, what: string, text: string): string {
    this.unseen ??= `${pathOf(place)} is ${what}`;
    return text;
  }
}

/** The elements of a large typed array are too many to list, and its buffer stands for them. */
function keysOf(x: object): readonly (string | symbol)[] {
  const isLarge = types.isTypedArray(x) && x.length > MAX_ELEMENTS;
  return isLarge ? [] : Reflect.ownKeys(x);
}

/** True for promises, weak maps, iterators and other built-in objects that hide their state. */
function isOpaque(x: object, kind: string): boolean {
  if (READABLE.has(kind) || types.isTypedArray(x)) return false;
  const maker: unknown = Object.getPrototypeOf(x)?.constructor;
  return types.isPromise(x) || typeof maker !== 'function' || isNative(maker);
}

const opaqueBases: WeakMap<object, { readonly name: string | undefined }> = new WeakMap();

/**
 * Names a built-in class that hides state in the objects with this prototype, as in
 * `class Registry extends WeakMap`.
 */
function opaqueBase(prototype: object): string | undefined {
  return getOrCompute(opaqueBases, prototype, () => {
    const maker: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
    const parent: object | null = Object.getPrototypeOf(prototype);
    const isBuiltIn = typeof maker === 'function' && !types.isProxy(maker) && isNative(maker);
    if (!isBuiltIn) return { name: parent === null ? undefined : opaqueBase(parent) };
    return {
      name: READABLE.has(maker.name) || /(Array|Error)$/.test(maker.name) ? undefined : maker.name,
    };
  }).name;
}

export function isNative(f: object): boolean {
  return Function.prototype.toString.call(f).endsWith('{ [native code] }');
}

export function pathOf(place: Place): string {
  const names: string[] = [];
  for (let at: Place | undefined = place; at !== undefined; at = at.parent)
    if (at.name !== '') names.push(at.name);
  return names.length === 0 ? 'the system' : `the field ${names.reverse().join('.')}`;
}
