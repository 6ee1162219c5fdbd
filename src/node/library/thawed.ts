import { asGiven, asRecord } from '../../core/assert.ts';
import { isSortedMap, mapOf, rootOf } from '../server/values/sorted-map.ts';

/**
 * Writable copies of frozen states. Each list or object is copied when it is first read, so the
 * parts that nobody reads cost nothing.
 */
export class Thawed {
  private readonly copies: Map<object, object> = new Map();

  copyOf<T>(x: T): T {
    if (typeof x !== 'object' || x === null) return x;
    const copy =
      this.copies.get(x) ??
      (isSortedMap(x) ? mapOf(this.copyOf(rootOf(x)), x.size, false) : this.lazyCopy(x));
    this.copies.set(x, copy);
    return asGiven(copy);
  }

  /** Whether any copy differs from its original. */
  isChanged(): boolean {
    return [...this.copies].some(([original, copy]) =>
      [...Object.getOwnPropertyNames(original), ...Object.keys(copy)].some((key) => {
        const { get, value } = Object.getOwnPropertyDescriptor(copy, key) ?? {};
        if (get !== undefined) return false;
        const old = asRecord(original)[key];
        return value !== old && JSON.stringify(value) !== JSON.stringify(old);
      }),
    );
  }

  private lazyCopy(x: object): object {
    const copy = Array.isArray(x) ? [...x] : { ...x };
    for (const [key, part] of Object.entries(x)) {
      if (typeof part !== 'object' || part === null) continue;
      Object.defineProperty(copy, key, {
        get: () => this.copyOf(part),
        set: (value: unknown) => Reflect.defineProperty(copy, key, { value, writable: true }),
      });
    }
    return copy;
  }
}
