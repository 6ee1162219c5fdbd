/** The names that a generated expression may use, and whether it may contain primes. */
import type { Type } from './types.ts';

export interface Name {
  readonly text: string;
  readonly type: Type;
  /**
   * Whether it has a value under a prime. That excludes actions, and variables that the action has
   * not assigned yet.
   */
  readonly isPrimable: boolean;
  readonly isGlobal?: boolean;
}

export interface Scope {
  readonly names: readonly Name[];
  readonly hasPrimes?: boolean;
  /** Writes a formula with ENABLED. */
  readonly enabled?: ((scope: Scope) => string) | undefined;
}

export const EMPTY: Scope = { names: [] };

export function extend(
  s: Scope,
  text: string,
  type: Type,
  isPrimable: boolean = text !== '@',
): Scope {
  return { ...s, names: [...s.names, { text, type, isPrimable }] };
}

/** The scope of an expression that may stand under a prime. */
export function primable(s: Scope): Scope {
  if (!s.hasPrimes) return s;
  const isComplete = s.names.every(({ isGlobal, isPrimable }) => !isGlobal || isPrimable);
  return {
    names: s.names.filter(({ isPrimable }) => isPrimable),
    enabled: isComplete ? s.enabled : undefined,
  };
}

/** The scope of a definition at the top of the module. */
export function global(s: Scope): Scope {
  return { ...s, names: s.names.filter(({ isGlobal }) => isGlobal) };
}
