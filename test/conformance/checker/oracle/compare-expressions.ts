/** One constant expression, compiled by the engine and evaluated by the oracle. */

import { TlaError } from '../../../../conformance/checker/common/errors.ts';
import { evaluateDefinition } from '../../../../conformance/checker/evaluate.ts';
import { Heap, loadModule } from '../../../../conformance/checker/index.ts';
import type { ResolvedModule } from '../../../../conformance/checker/semantics/ir.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';
import { COMMUNITY_MODULES } from './community.ts';
import { Interpreter, type Reading } from './evaluate.ts';
import { DEFINITIONS, EMPTY, Writer } from './expressions.ts';
import type { Tape } from './tape.ts';
import { isOverLimit, withLowLimits } from './thresholds.ts';
import { randomType } from './types.ts';
import { OracleError, OutOfReach, Universe } from './values.ts';

/** A text, `error`, or undefined where the oracle gave up. */
type Outcome = string | undefined;

function ofOracle(module: ResolvedModule, reading: Reading): Outcome {
  const op = module.lookup('Value');
  if (op?.k !== 'op' || op.body === undefined) throw new Error('Value is not defined');
  const u = new Universe(module.names);
  try {
    return u.show(new Interpreter(u, reading).eval(op.body, undefined, { now: [], next: [] }));
  } catch (e) {
    if (e instanceof OracleError) return 'error';
    if (e instanceof OutOfReach || e instanceof RangeError) return undefined;
    throw e;
  }
}

const REFUSED = 'refused';

function ofEngine(module: ResolvedModule, heap: Heap): string {
  try {
    const { value, text } = evaluateDefinition(module, 'Value', undefined, heap);
    // A set beyond the low limits is printed as a formula.
    return heap.isSettled(value) || Heap.thresholdsOf(heap).maxSet === THRESHOLDS.maxSet ? text : REFUSED;
  } catch (e) {
    if (!(e instanceof TlaError)) throw e;
    if (isOverLimit(e.message)) return REFUSED;
    return e.errorClass === 'evaluation' ? 'error' : `${e.errorClass}: ${e.message}`;
  }
}

/** The engine's results, first with the real thresholds, and the oracle's results with eager and with lazy evaluation. */
export function compareExpression(
  expression: string,
  thresholds: Thresholds,
): { readonly engine: readonly string[]; readonly oracle: readonly Outcome[] } {
  const text = `---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC, ${COMMUNITY_MODULES}\n${DEFINITIONS}\nValue == <<${expression}>>\n====\n`;
  const module = loadModule({ path: 'M.tla', text }, () => undefined);
  const withTrees = new Heap(undefined, thresholds);
  withTrees.lists = true;
  const heaps = [new Heap(), withTrees, new Heap(undefined, withLowLimits(thresholds))];
  const engine = heaps.map((heap) => ofEngine(module, heap)).filter((result) => result !== REFUSED);
  return { engine, oracle: [ofOracle(module, 'eager'), ofOracle(module, 'lazy')] };
}

/** A random expression. */
export function randomExpression(t: Tape): string {
  return new Writer(t, true).expr(randomType(t, 2), 3 + t.below(3), EMPTY);
}
