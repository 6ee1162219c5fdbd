/**
 * Identifies resolved formulas. Unlike their text, this ignores comments and covers indentation,
 * substitutions and every definition in use.
 */
import { createHash } from 'node:crypto';

/**
 * These fields only say where something is written. Every other field counts, so a new kind of
 * expression needs no code here.
 */
const PLACES: ReadonlySet<string> = new Set(['loc', 'none', 'module', 'index']);

export interface Fingerprint {
  readonly hash: string;
  /** Every object that the formula reaches. */
  readonly parts: ReadonlyMap<object, number>;
}

/** @param named the definitions that count only by their names */
export function fingerprintOf(
  formula: unknown,
  named: Fingerprint['parts'] = new Map(),
): Fingerprint {
  const parts = new Map<object, number>();
  const word = (value: unknown): string => {
    if (typeof value !== 'object' || value === null)
      return typeof value === 'string' ? JSON.stringify(value) : String(value);
    if (named.has(value) && 'name' in value) return `@${value.name}`;
    if (!parts.has(value)) parts.set(value, parts.size);
    return `#${parts.get(value)}`;
  };
  const lines = [word(formula)];
  for (const part of parts.keys())
    lines.push(
      Object.entries(part)
        .map(([key, value]) => (PLACES.has(key) ? '' : `${key}=${word(value)}`))
        .join(),
    );
  return { hash: createHash('sha256').update(lines.join('\n')).digest('hex'), parts };
}
