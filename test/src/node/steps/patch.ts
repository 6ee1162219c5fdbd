import { syncBuiltinESMExports } from 'node:module';
import { type Process, running } from './processes.ts';

/** A call that a simulated process makes. */
export interface Call {
  readonly owner: Process;
  readonly self: unknown;
  readonly args: readonly unknown[];
  /** Calls the replaced function. */
  real(...args: readonly unknown[]): unknown;
}

const undo: (() => void)[] = [];
let isDirect = false;

/** Runs code with the real functions, because some of Node's functions call others. */
export function directly<T>(work: () => T): T {
  const before = isDirect;
  isDirect = true;
  try {
    return work();
  } finally {
    isDirect = before;
  }
}

export function invoke(f: unknown, args: readonly unknown[] = [], self?: unknown): unknown {
  return typeof f === 'function' ? Reflect.apply(f, self, args) : undefined;
}

/** Replaces a function for simulated processes only. */
export function patch(target: object, name: string, replacement: (call: Call) => unknown): void {
  const original: unknown = Reflect.get(target, name);
  if (typeof original !== 'function') throw new Error(`there is no function ${name}`);
  const apply = (_: unknown, self: unknown, args: readonly unknown[]): unknown => {
    const owner = isDirect ? undefined : running.getStore();
    const real = (...given: readonly unknown[]): unknown => invoke(original, given, self);
    return owner === undefined ? real(...args) : replacement({ owner, self, args, real });
  };
  undo.push(
    Object.hasOwn(target, name)
      ? () => Reflect.set(target, name, original)
      : () => Reflect.deleteProperty(target, name),
  );
  Reflect.set(target, name, new Proxy(original, { apply }));
}

export function unpatchAll(): void {
  for (const restore of undo.splice(0).reverse()) restore();
  syncBuiltinESMExports();
  running.disable();
}
