/**
 * Identifies resolved formulas. Unlike their text, this ignores comments and covers indentation,
 * substitutions and every definition in use.
 */
import { createHash } from 'node:crypto';
import { type Expr, levelOf } from '../../checker/index.ts';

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

/**
 * Identifies the fairness conditions of a specification, if it has any. Its actions count by name,
 * because their steps are compared.
 */
export function fairnessOf(specification: Expr): string | undefined {
  const conjuncts = (x: Expr): readonly Expr[] => {
    if (levelOf(x) < 3) return [];
    if (x.k === 'prim' && x.op === '/\\') return x.args.flatMap(conjuncts);
    return x.k === 'call' &&
      x.args.length === 0 &&
      x.op.k === 'op' &&
      !x.op.recursive &&
      x.op.body !== undefined
      ? conjuncts(x.op.body)
      : [x];
  };
  const isNext = (x: Expr): boolean =>
    x.k === 'prim' && x.op === '[]' && x.args[0]?.k === 'boxAction';
  const all = conjuncts(specification);
  const fairness = all.filter((x) => !isNext(x));
  return fairness.length === 0
    ? undefined
    : fingerprintOf(fairness, fingerprintOf(all.filter(isNext)).parts).hash;
}
