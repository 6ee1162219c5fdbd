/** Replaces built-in functions while a check needs them. Tests may run several checks at once. */

/** Handles a call of a replaced function. `real` calls the original with the same `this`. */
export type Around = (real: (...args: unknown[]) => unknown, args: never[]) => unknown;

export class Replacements {
  private readonly users: Set<object> = new Set();
  private readonly restorers: (() => void)[] = [];
  private readonly install: () => void;

  /** @param install makes the replacements when the first user arrives */
  constructor(install: () => void) {
    this.install = install;
  }

  acquire(user: object): void {
    if (this.users.size === 0) this.install();
    this.users.add(user);
  }

  /** Restores the originals if this was the last user. */
  release(user: object): void {
    if (!this.users.delete(user) || this.users.size > 0) return;
    for (const restore of this.restorers.splice(0)) restore();
  }

  /** The functions run in the order in which they were added. */
  onRelease(restore: () => void): void {
    this.restorers.push(restore);
  }

  /** Does nothing if this version of Node lacks the function. */
  method(owner: object, name: string, around: Around, traps?: ProxyHandler<object>): void {
    const real: unknown = Reflect.get(owner, name);
    if (typeof real !== 'function') return;
    const apply = (_: unknown, self: unknown, args: never[]): unknown =>
      around((...given) => Reflect.apply(real, self, given), args);
    Reflect.set(owner, name, new Proxy(real, { ...traps, apply }));
    this.onRelease(() => Reflect.set(owner, name, real));
  }

  /** Passes each result of a prototype's getter through `change`. */
  getter(prototype: object, name: string, change: (real: never) => unknown): void {
    const get = Object.getOwnPropertyDescriptor(prototype, name)?.get;
    if (get === undefined) return;
    Reflect.defineProperty(prototype, name, {
      get(): unknown {
        return Reflect.apply(change, undefined, [get.call(this)]);
      },
    });
    this.onRelease(() => Reflect.defineProperty(prototype, name, { get }));
  }
}
