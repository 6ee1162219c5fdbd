/**
 * Records the bindings that a user's modules make, so that a forgotten `export` is noticed. The list
 * is global, because the command and the binding may use different copies of this package.
 */
import type { AnyBinding } from './binding.ts';

export interface MadeBinding {
  readonly binding: AnyBinding;
  /** True once some code has opened it, for example to build another binding from it. */
  isOpened: boolean;
}

const LIST = Symbol.for('lockstep.madeBindings');

/** The first call starts the recording, so that other programs keep no binding alive. */
export function madeBindings(): readonly MadeBinding[] {
  if (!(LIST in globalThis)) Object.defineProperty(globalThis, LIST, { value: [] });
  return Reflect.get(globalThis, LIST);
}

/** Returns the same binding, which now notes whether it is opened. */
export function recorded(binding: AnyBinding): AnyBinding {
  const made: MadeBinding = { binding, isOpened: false };
  const list: MadeBinding[] | undefined = Reflect.get(globalThis, LIST);
  list?.push(made);
  return {
    ...binding,
    open(use) {
      made.isOpened = true;
      return binding.open(use);
    },
  };
}
