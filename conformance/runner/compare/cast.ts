/** Every cast of the lockstep check is in this file, with the reason why it is safe. */
import type { Tagged } from '../../../src/core/index.ts';

declare const value: unique symbol;
/** A TLA+ value, represented by its id in the heap of the model being checked. */
export type TlaValue = number & { readonly [value]: true };

/**
 * Marks a heap id as a value. Only value builders call this, so a binding cannot pass a plain
 * number by mistake.
 */
export function tlaValue(id: number): TlaValue {
  return id as TlaValue;
}

/**
 * The members of the union `A` whose type can be `K`. `Extract` would drop a member that has
 * several types.
 */
export type ActionOf<A extends Tagged, K> = A extends unknown
  ? K extends A['type']
    ? A
    : never
  : never;

/**
 * Looks up the entry for an action's type. The table's type guarantees that the entry accepts
 * actions of that type.
 */
export function entryOf<S, A extends Tagged, R>(
  table: { readonly [K in A['type']]: (a: ActionOf<A, K>, from: S) => R },
  action: A,
): ((a: A, from: S) => R) | undefined {
  const entries = table as unknown as Readonly<Record<string, (a: A, from: S) => R>>;
  return Object.hasOwn(table, action.type) ? entries[action.type] : undefined;
}

/**
 * Types the exports of a mutated module. The caller knows the original module, which has the same
 * types.
 */
export function exportsOf<M>(module: object): M {
  return module as M;
}

/**
 * True for a plain object with its own `toJSON`, such as a long `List`. It has methods, so its JSON
 * stands for it as data.
 */
export function hasJson(x: object): x is { toJSON(): unknown } {
  return Object.hasOwn(x, 'toJSON') && typeof Reflect.get(x, 'toJSON') === 'function';
}

/**
 * Gives data the type that its binding declares: a state that a result stores, or a stateful
 * system's actions, constants and objects.
 */
export function typedAs<T>(data: unknown): T {
  return data as T;
}
