/**
 * In our message-passing models, most of the interpreter's work would go into conditions such as
 * `m.type = "Ack" /\ m.to = i /\ ...`, once for each message. Here their first conjuncts are read
 * once for all messages. The comparisons, their order and their errors stay the same.
 */
import type { Binder, Expr } from '../semantics/ir.ts';
import type { Env, Names } from './names.ts';
import type { Universe, Value } from './values.ts';

/**
 * About the work of interpreting a test. A sample has a budget of work, so counting less would
 * enlarge it instead of saving time.
 */
const WORK = 6;

const always = (): boolean => true;

/** Returns a test that is false only for elements that fail the condition. */
export function fieldTests(
  { u, names }: { readonly u: Universe; readonly names: Names },
  { syms: [element], tuple }: Binder,
  condition: Expr | undefined,
  env: Env,
): (item: Value) => boolean {
  if (tuple || condition === undefined) return always;
  const tests: { readonly field: string; readonly value: Value }[] = [];
  const givenValue = (x: Expr): Value | undefined => {
    if (x.k === 'str') return x.value;
    const meaning =
      x.k === 'ref' && x.sym.k !== 'var' && x.sym !== element
        ? names.meaningOf(x.sym, env)
        : undefined;
    return meaning !== undefined && 'value' in meaning ? meaning.value : undefined;
  };
  /** @returns whether the formula consists only of such tests */
  const collect = (x: Expr): boolean => {
    if (x.k !== 'prim') return false;
    if (x.op === '/\\') return x.args.every(collect);
    const [left, right] = x.args;
    if (x.op !== '=' || left?.k !== 'dot' || left.rec.k !== 'ref' || left.rec.sym !== element)
      return false;
    const value = right && givenValue(right);
    if (value !== undefined) tests.push({ field: left.field, value });
    return value !== undefined;
  };
  collect(condition);
  return (item) => {
    let work = 0;
    for (const { field, value } of tests) {
      work += WORK;
      if (u.equal(u.apply(item, field), value)) continue;
      u.spend(work);
      return false;
    }
    return true;
  };
}
