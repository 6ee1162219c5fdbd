/** Membership in a set that is known while compiling. */

import { getOrCompute } from '../../common/memo.ts';
import type { Expr } from '../../semantics/ir.ts';
import { type Heap, K_MODEL, K_SET, K_STR, L_INT, L_NAT, L_SUBSET } from '../../values/heap.ts';
import { elementsOf } from '../../values/sets.ts';
import { boundsOfInterval } from '../analysis/forms.ts';
import { bool, type Code, type Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';

/** Compiles `x \in a..b` for constant bounds, without listing the interval. */
function memberOfInterval(g: Gen, e: Code, set: Expr, ctx: Ctx): Code | undefined {
  const [a, b] = boundsOfInterval(unfold(g, set, ctx).x)?.map((bound) => g.constantOf(bound)) ?? [];
  if (a === undefined || b === undefined || (a & b & 1) === 0) return undefined;
  if (e.rep === 'int') return bool(`(${e.js} >= ${a >> 1} && ${e.js} <= ${b >> 1})`);
  const id = g.tmpJs(ctx, g.toPart(e));
  return bool(
    `((${id} & 1) === 1 ? ${id} >= ${a} && ${id} <= ${b} : ${g.at(set.loc, `H.inInterval(${a}, ${b}, ${id})`)})`,
  );
}

/**
 * The elements of a set literal in source order. TLC compares them in that order, which decides
 * whether a type error occurs.
 */
function written(g: Gen, set: Expr): string | undefined {
  if (set.k !== 'setEnum') return undefined;
  const ids = set.items.flatMap((item) => g.constantOf(item) ?? []);
  return ids.length === set.items.length ? g.ref('K', Int32Array.from(ids)) : undefined;
}

/**
 * JavaScript for whether a value is one of some constants. Ids decide that, but comparing values of
 * different types is an error.
 * @param compare the full comparison, which runs only if the value may have another type
 */
export function isOneOf(
  heap: Heap,
  id: string,
  constants: readonly number[],
  compare: string,
): string {
  // An untyped model value can be compared with everything.
  const guards = new Set(
    constants.filter((k) => !heap.isUntypedModel(k)).map((k) => hasOtherType(heap, id, k)),
  );
  const tests = constants.map((k) => `${id} === ${k}`);
  if (guards.size > 0 || constants.length === 0)
    tests.push(`(${guards.size === 1 ? [...guards].join('') : ''}${compare})`);
  return `(${tests.join(' || ')})`;
}

/** The start of a conjunction, which is false if the value is a scalar of the constant's type. */
function hasOtherType(heap: Heap, id: string, constant: number): string {
  if ((constant & 1) === 1) return `(${id} & 1) === 0 && `;
  const kind = heap.kind(constant);
  if (kind > K_MODEL) return '';
  const hasOtherKind = `(${id} & 1) === 1 || H.arena[${id} << 1] !== ${heap.arena[constant << 1]}`;
  return `(${hasOtherKind}${kind === K_MODEL ? ` || H.modelType(${id}) !== ${heap.modelType(constant)}` : ''}) && `;
}

/** Compiles `e \in x` for a set whose value is known at compile time. */
export function memberOfKnown(g: Gen, e: Code, set: number, x: Expr, ctx: Ctx): Code {
  const interval = memberOfInterval(g, e, x, ctx);
  if (interval !== undefined) return interval;
  const { heap } = g;
  const { loc } = x;
  const kind = heap.kind(set);
  if (e.rep === 'int' && kind === L_NAT) return bool(`(${e.js} >= 0)`);
  if (e.rep === 'int' && kind === L_INT) return bool('true');
  const id = g.toPart(e);
  if (kind === K_SET) {
    const elements = elementsOf(heap, set);
    const scalar = elements.every(
      (v) => (v & 1) === 1 || heap.kind(v) === K_STR || heap.kind(v) === K_MODEL || heap.isBool(v),
    );
    if (scalar && elements.length <= g.thresholds.unrolled) {
      const listed = written(g, x);
      const has = listed === undefined ? `H.has(${set}, ${id})` : `among(${listed}, ${id})`;
      return bool(isOneOf(heap, id, elements, g.at(loc, has)));
    }
  }
  if (kind < L_SUBSET && kind !== K_SET) return bool(g.at(loc, `H.has(${set}, ${id})`));
  // The same values are tested again and again (messages, logs): the answer is kept for each id.
  const cache = getOrCompute(g.functions, `member/${set}`, () =>
    g.ref('M', { bits: new Uint8Array(1024) }),
  );
  return bool(g.at(loc, `inConst(${cache}, ${set}, ${id})`));
}
