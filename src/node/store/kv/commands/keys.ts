import { type Store, WrongType } from '../data/store.ts';
import { isOf, type Of, type Structure, type StructureType } from '../data/types.ts';

/** Why a command is not done, as Redis says it. Where no code is named it is ERR. */
export class Refusal extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'Refusal';
  }
}

/** The keys of a store as one command finds and leaves them. What it throws, it has not done. */
export class Keys {
  /** Where a command draws by chance, all servers have to draw the same. */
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

  /** @throws WrongType where the key has something else */
  get<T extends StructureType>(key: string, type: T): Of<T> | undefined {
    const value = this.current.value(key);
    if (value === undefined) return undefined;
    if (typeof value === 'string' || !isOf(value, type)) throw new WrongType();
    return value;
  }

  /** Another value for a key, which is due when it was before; `undefined`: it is gone. */
  put(key: string, value: Structure | undefined): void {
    this.current = value === undefined ? this.current.delete(key) : this.current.set(key, value, this.current.due(key));
  }

  /** In place of whatever the key has, a value that does not expire, unless a time is said. */
  replace(key: string, value: Structure | string | undefined, due?: number): void {
    this.current = value === undefined ? this.current.delete(key) : this.current.set(key, value, due);
  }
}
