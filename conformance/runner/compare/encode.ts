/**
 * Computes an equality key for an immutable state of the code. The key covers every field, so there is no list of fields to keep up
 * to date. States must be plain data: objects, arrays, maps, sets, strings, numbers, booleans, null and undefined.
 */

import { asRecord } from '../../../src/core/assert.ts';
import { type Heap, TlaError } from '../../checker/internal.ts';
import { pushed, sequenceOf } from '../../traces/index.ts';
import { hasJson } from './cast.ts';
import { Recent } from './recent.ts';

/** Describes objects that have the same fields in the same order. */
interface Shape {
  readonly names: readonly string[];
  readonly shape: number;
  readonly order: readonly string[];
}

/**
 * Encodes states as heap ids, so that two states get the same id exactly if they are equal. A value that TLA+ lacks, such as `null`,
 * becomes a model value with a name that cannot occur in a specification.
 */
export class Encoder {
  private readonly heap: Heap;
  private readonly known: Recent<number> = new Recent();
  private readonly shapes: Shape[] = [];
  private readonly missing: number;
  private readonly empty: number;
  private readonly mapTag: number;
  private readonly setTag: number;

  constructor(heap: Heap) {
    this.heap = heap;
    this.missing = heap.model('lockstep undefined');
    this.empty = heap.model('lockstep {}');
    this.mapTag = heap.model('lockstep map');
    this.setTag = heap.model('lockstep set');
  }

  /** The id of a state. @throws TlaError for data that is not plain (a function, a class instance) */
  encode(x: unknown): number {
    switch (typeof x) {
      case 'undefined':
        return this.missing;
      case 'boolean':
        return x ? 2 : 0;
      case 'number':
        return Number.isInteger(x) && Math.abs(x) < 2 ** 31 ? this.heap.int(x) : this.heap.model(`lockstep number ${x}`);
      case 'bigint':
        return this.heap.model(`lockstep bigint ${x}`);
      case 'string':
        return this.heap.str(x);
      case 'object':
        return x === null ? this.heap.model('lockstep null') : this.object(x);
      default:
        throw new TlaError('usage', `A state of the code contains a ${typeof x}, which is not data`);
    }
  }

  private object(x: object): number {
    const known = this.known.get(x);
    if (known !== undefined) return known;
    const id = this.encodeObject(x);
    this.known.set(x, id);
    return id;
  }

  private encodeObject(x: object): number {
    if (Array.isArray(x))
      return sequenceOf(
        this.heap,
        x.map((item) => this.encode(item)),
      );
    if (x instanceof Map) {
      const entries = [...x].map(([k, v]): readonly [number, number] => [this.encode(k), this.encode(v)]);
      return sequenceOf(this.heap, [this.mapTag, ...entries.sort(([a], [b]) => a - b).flat()]);
    }
    if (x instanceof Set) return sequenceOf(this.heap, [this.setTag, ...[...x].map((item) => this.encode(item)).sort((a, b) => a - b)]);
    return this.record(x);
  }

  /** A state has few object shapes, so a linear search is faster than building a key from the names. */
  private shapeOf(names: readonly string[]): Shape {
    for (const s of this.shapes) if (sameNames(s.names, names)) return s;
    const shape = this.heap.shape(names);
    const s: Shape = { names, shape, order: this.heap.shapeFields(shape).map((f) => this.heap.strVal(f)) };
    this.shapes.push(s);
    return s;
  }

  private record(x: object): number {
    if (hasJson(x)) return this.encode(x.toJSON());
    const proto: unknown = Object.getPrototypeOf(x);
    if (proto !== Object.prototype && proto !== null)
      throw new TlaError('usage', 'A state of the code contains a class instance, which is not data');
    const names = Object.keys(x);
    if (names.length === 0) return this.empty;
    const s = this.shapeOf(names);
    const fields = asRecord(x);
    const ids: number[] = [];
    for (const name of s.order) ids.push(this.encode(fields[name]));
    return this.heap.recFrom(s.shape, pushed(this.heap, ids));
  }
}

function sameNames(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
