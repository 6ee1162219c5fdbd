import { type Store, WrongType } from '../data/store.ts';
import { isOf, type Of, type Structure, type StructureType } from '../data/types.ts';

/** A command's error, in Redis's words. The default error code is ERR. */
export class Refusal extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'Refusal';
  }
}

/** The store as one command reads and changes it. If the command throws, its changes are discarded. */
export class Keys {
  /** The seed for random choices, which must be the same on all servers. */
  readonly seed: number;
  private current: Store;

  constructor(store: Store, seed: number) {
    [this.current, this.seed] = [store, seed];
  }

  get store(): Store {
    return this.current;
  }

  /** Milliseconds since 1970. */
  get now(): number {
    return this.current.now;
  }

  /** @throws WrongType if the key holds another type */
  get<T extends StructureType>(key: string, type: T): Of<T> | undefined {
    const value = this.current.value(key);
    if (value === undefined) return undefined;
    if (typeof value === 'string' || !isOf(value, type)) throw new WrongType();
    return value;
  }

  /** Sets a key's value and keeps its expiry time. `undefined` deletes the key. */
  put(key: string, value: Structure | undefined): void {
    this.current = value === undefined ? this.current.delete(key) : this.current.set(key, value, this.current.due(key));
  }

  /** Replaces a key's value and expiry time. Without `due`, the key does not expire. */
  replace(key: string, value: Structure | string | undefined, due?: number): void {
    this.current = value === undefined ? this.current.delete(key) : this.current.set(key, value, due);
  }
}
