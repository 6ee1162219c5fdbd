/**
 * Records the bindings that a user's modules make, so that a forgotten `export` is noticed. The
 * list is global, because the command and the binding may use different copies of this package.
 */

export interface MadeBinding<B> {
  readonly binding: B;
  /** True once some code has opened it, for example to build another binding from it. */
  isOpened: boolean;
}

const LIST = Symbol.for('lockstep.madeBindings');

/** The first call starts the recording, so that other programs keep no binding alive. */
export function madeBindings<B>(): readonly MadeBinding<B>[] {
  if (!(LIST in globalThis)) Object.defineProperty(globalThis, LIST, { value: [] });
  return Reflect.get(globalThis, LIST);
}

export function noteMade<B>(made: MadeBinding<B>): void {
  const list: MadeBinding<B>[] | undefined = Reflect.get(globalThis, LIST);
  list?.push(made);
}
