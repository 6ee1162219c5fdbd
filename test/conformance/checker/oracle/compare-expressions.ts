/** One constant expression, compiled by the engine and evaluated by the oracle. */

import { Opinion } from '../../../../conformance/checker/audit/opinion.ts';
import { TlaError } from '../../../../conformance/checker/common/errors.ts';
import { evaluateDefinition } from '../../../../conformance/checker/evaluate.ts';
import { Heap } from '../../../../conformance/checker/published.ts';
import { NO_STEP } from '../../../../conformance/checker/reference/names.ts';
import { NoValue, type Reading } from '../../../../conformance/checker/reference/values.ts';
import type { ResolvedModule } from '../../../../conformance/checker/semantics/ir.ts';
import { buildModel } from '../../../../conformance/checker/semantics/model.ts';
import { loadModule } from '../../../../conformance/checker/semantics/modules.ts';
import { parseConfig } from '../../../../conformance/checker/syntax/config.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';
import { moduleHead, Writer, withoutUnused } from './expressions.ts';
import { EMPTY } from './scope.ts';
import type { Tape } from './tape.ts';
import { isOverLimit, withLowLimits } from './thresholds.ts';
import { randomType } from './types.ts';

/** A text, `error`, or undefined if the interpreter gave up. */
type Outcome = string | undefined;

/** Evaluates the definition `Value` with the reference interpreter. */
export function interpreted(module: ResolvedModule, reading: Reading): Outcome {
  const op = module.lookup('Value');
  if (op?.k !== 'op' || op.body === undefined) throw new Error('Value is not defined');
  const x = op.body;
  const opinion = new Opinion(
    buildModel(module, parseConfig({ path: 'M.cfg', text: '' }), new Heap()),
    'sample',
    reading,
  );
  const text = opinion.ask({ name: 'Value', x }, () =>
    opinion.u.show(opinion.interpreter.value(x, undefined, NO_STEP)),
  );
  return text instanceof NoValue ? 'error' : text;
}

const REFUSED = 'refused';

function ofEngine(module: ResolvedModule, heap: Heap): string {
  try {
    const { value, text } = evaluateDefinition(module, 'Value', undefined, heap);
    // A set beyond the low limits is printed as a formula.
    return heap.isSettled(value) || Heap.thresholdsOf(heap).maxSet === THRESHOLDS.maxSet
      ? text
      : REFUSED;
  } catch (e) {
    if (!(e instanceof TlaError)) throw e;
    if (isOverLimit(e.message)) return REFUSED;
    return e.errorClass === 'evaluation' ? 'error' : `${e.errorClass}: ${e.message}`;
  }
}

/**
 * The engine's results, first with the real thresholds, and the oracle's results with eager and
 * with lazy evaluation.
 */
export function compareExpression(
  text: string,
  thresholds: Thresholds,
): { readonly engine: readonly string[]; readonly oracle: readonly Outcome[] } {
  const module = loadModule({ path: 'M.tla', text }, () => undefined);
  const withTrees = new Heap(undefined, thresholds);
  withTrees.lists = true;
  const heaps = [new Heap(), withTrees, new Heap(undefined, withLowLimits(thresholds))];
  const engine = heaps.map((heap) => ofEngine(module, heap)).filter((result) => result !== REFUSED);
  return { engine, oracle: [interpreted(module, 'eager'), interpreted(module, 'lazy')] };
}

/** A module that defines `Value` as a random expression. */
export function randomExpression(t: Tape): string {
  const writer = new Writer(t, true);
  const expression = writer.expr(randomType(t, 2), 2 + t.below(3), EMPTY);
  return withoutUnused(
    `${moduleHead(writer.hasCommunity)}${writer.definitions.join('\n')}\nValue == <<${expression}>>\n====\n`,
    'Value',
  );
}
