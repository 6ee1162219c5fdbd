import { type Store, WrongType } from '../data/store.ts';
import { isOf, type Of, type Structure, type StructureType } from '../data/types.ts';

/** A command's error, in Redis's words. The default error code is ERR. */
export class CommandError extends Error {
  override name = 'CommandError';
}

/**
 * The store as one command reads and changes it. If the command throws, its changes are discarded.
 */
export class Keys {
  /** The seed for random choices, which must be the same on all servers. */
  readonly seed: number;
  store: Store;

  constructor(store: Store, seed: number) {
    [this.store, this.seed] = [store, seed];
  }

  /** Milliseconds since 1970. */
  get now(): number {
    return this.store.now;
  }

  /** @throws WrongType if the key holds another type */
  get<T extends StructureType>(key: string, type: T): Of<T> | undefined {
    const value = this.store.value(key);
    if (value === undefined) return undefined;
    if (typeof value === 'string' || !isOf(value, type)) throw new WrongType();
    return value;
  }

  /** Sets a key's value and keeps its expiry time. `undefined` deletes the key. */
  put(key: string, value: Structure | undefined): void {
    this.store =
      value === undefined
        ? this.store.delete(key)
        : this.store.set(key, value, this.store.due(key));
  }

  /** Replaces a key's value and expiry time. Without `due`, the key does not expire. */
  replace(key: string, value: Structure | string | undefined, due?: number): void {
    this.store = value === undefined ? this.store.delete(key) : this.store.set(key, value, due);
  }
}
