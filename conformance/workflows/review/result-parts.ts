/**
 * Splits the result of a call into parts that can be compared one by one, so that a random id does
 * not hide a changed status beside it.
 */
import { EventEmitter } from 'node:events';
import { types } from 'node:util';
import { isHandle, Timer } from '../../runner/index-node.ts';
import { attempt } from '../../support/index.ts';

export interface Part {
  /** A primitive value, or what kind of container it is. */
  readonly text: string;
  /** Parts of one type are equal if both are random. */
  readonly type: string;
  /** True if it is not data, so that only its type is compared. */
  readonly isOpaque?: true;
  /** True for an object with methods. Its fields may be private, so a version may lack some. */
  readonly hasMethods?: true;
  /** The place of the object that has this field. */
  readonly owner?: string | undefined;
}

/** The parts by their places, such as `result.items[0]`. */
export type Parts = ReadonlyMap<string, Part>;

export const WHOLE = 'result';

const MAX_OBJECTS = 10_000;
const MAX_DEPTH = 50;

export interface Surrounding {
  /** The system that has returned the value. Its representation may change freely. */
  readonly system: unknown;
  /** The folder of this version's copy, which a result may name. */
  readonly home: string;
}

export function partsOf(value: unknown, surrounding: Surrounding): Parts {
  return new Splitter(surrounding).split(value);
}

class Splitter {
  private parts: Map<string, Part> = new Map();
  private readonly surrounding: Surrounding;
  /** The objects that contain the current one. */
  private readonly around: object[] = [];
  private objects = 0;

  constructor(surrounding: Surrounding) {
    this.surrounding = surrounding;
  }

  split(value: unknown): Parts {
    const outer = this.parts;
    const own = new Map<string, Part>();
    this.parts = own;
    this.add(WHOLE, value);
    this.parts = outer;
    return own;
  }

  private add(place: string, x: unknown, owner?: string): void {
    const set = (part: Part): void => void this.parts.set(place, { ...part, owner });
    if (typeof x === 'function') return set(opaque('a function'));
    if (typeof x !== 'object' || x === null) return set(this.primitive(x));
    if (this.around.includes(x)) return set(named('a cycle'));
    const whole = this.unsplit(x);
    if (whole !== undefined) return set(whole);

    this.around.push(x);
    const items = this.itemsOf(x);
    if (items === undefined) {
      const hasMethods = isHandle(x);
      set({ ...named(classOf(x)), ...(hasMethods && { hasMethods }) });
      for (const [name, field] of fieldsOf(x))
        if (field !== undefined || hasMethods) this.add(`${place}.${name}`, field, place);
    } else {
      set({ text: `${classOf(x)} of length ${items.length}`, type: classOf(x) });
      for (const [i, item] of items.entries()) this.add(`${place}[${i}]`, item);
    }
    this.around.pop();
  }

  private primitive(x: unknown): Part {
    const type = x === null ? 'null' : typeof x;
    if (typeof x === 'string')
      return { type, text: JSON.stringify(x.replaceAll(this.surrounding.home, '.')) };
    return { type, text: typeof x === 'bigint' ? `${x}n` : String(x) };
  }

  /** The one part for an object whose fields do not count. */
  private unsplit(x: object): Part | undefined {
    if (++this.objects > MAX_OBJECTS || this.around.length > MAX_DEPTH)
      return opaque('a part of a large value');
    // Reading a proxy may make a wrapped call.
    if (types.isProxy(x)) return opaque('a proxy');
    if (this.isSystem(x)) return opaque('the system');
    if (types.isDate(x)) return { type: 'Date', text: `Date ${x.toJSON()}` };
    if (types.isAnyArrayBuffer(x)) return bytes(Buffer.from(x));
    if (ArrayBuffer.isView(x)) return bytes(Buffer.from(x.buffer, x.byteOffset, x.byteLength));
    if (x instanceof Timer) return opaque('a timer');
    if (x instanceof EventEmitter) return opaque('an event emitter');
    if (types.isPromise(x)) return opaque('a promise');
    const isIterator = 'next' in x && Symbol.iterator in x;
    return isIterator || Symbol.asyncIterator in x ? opaque('an iterator') : undefined;
  }

  /** A binding often keeps the object under test in a field, and its methods may return `this`. */
  private isSystem(x: object): boolean {
    const { system } = this.surrounding;
    if (x === system) return true;
    if (typeof system !== 'object' || system === null || !isHandle(x)) return false;
    return Object.values(Object.getOwnPropertyDescriptors(system)).some(({ value }) => value === x);
  }

  /** Sets and maps are sorted, like the fields of an object. */
  private itemsOf(x: object): readonly unknown[] | undefined {
    if (Array.isArray(x)) return x;
    if (!(types.isSet(x) || types.isMap(x) || x instanceof Headers)) return undefined;
    const textOf = (item: unknown): string => JSON.stringify([...this.split(item)]);
    return Array.from<unknown>(x)
      .map((item) => ({ item, text: textOf(item) }))
      .sort((a, b) => (a.text < b.text ? -1 : 1))
      .map(({ item }) => item);
  }
}

function named(text: string): Part {
  return { text, type: text };
}

function opaque(text: string): Part {
  return { ...named(text), isOpaque: true };
}

function bytes(buffer: Buffer): Part {
  return { type: 'bytes', text: `bytes ${buffer.toString('hex')}` };
}

function classOf(x: object): string {
  return Object.getPrototypeOf(x)?.constructor?.name || 'Object';
}

/** What a caller can read: the own fields, and the getters of the class. */
function fieldsOf(x: object): readonly (readonly [string, unknown])[] {
  const names = new Set(Object.keys(x));
  if (types.isNativeError(x))
    for (const name of ['name', 'message', 'cause', 'errors']) names.add(name);
  for (let at = Object.getPrototypeOf(x); at !== null; at = Object.getPrototypeOf(at))
    for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(at)))
      if (get !== undefined && name !== '__proto__') names.add(name);

  // A stack names lines, which every edit moves.
  const isHidden = (name: string): boolean =>
    (name === 'stack' && types.isNativeError(x)) || (name.startsWith('_') && isHandle(x));
  return [...names]
    .filter((name) => !isHidden(name))
    .sort()
    .map((name) => [name, attempt(() => Reflect.get(x, name))]);
}
