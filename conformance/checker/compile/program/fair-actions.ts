/**
 * Recognises an action of a temporal formula as a part of the next-state relation. The search then
 * knows when it is enabled and when it is taken.
 */

import { getOrCompute } from '../../common/memo.ts';
import type { Expr } from '../../semantics/ir.ts';
import { bindingOf, type Scope } from '../../semantics/unfolding.ts';
import { type ActionInstance, type EvaluateIn, splitActions } from '../actions/split.ts';
import type { Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { follow } from '../generator/names.ts';
import { evaluateConstant } from './evaluate.ts';
import { constantIn } from './temporal-scope.ts';

/**
 * An action that is the disjunction of some action instances, in the states that satisfy `guard`.
 */
export interface PartOfNext {
  readonly instances: readonly number[];
  readonly guard: Expr | undefined;
}

/**
 * Splitting gives up after this many evaluations for each instance of the next-state relation,
 * because a larger action cannot be a part of it.
 */
const EVALUATIONS = 16;

export class NextParts {
  private readonly g: Gen;
  private readonly instances: readonly ActionInstance[];
  private readonly byKey: Map<string, number[]> = new Map();

  constructor(g: Gen, instances: readonly ActionInstance[]) {
    this.g = g;
    this.instances = instances;
  }

  find(action: Expr, scope: Scope): PartOfNext | undefined {
    const { analysis } = this.g;
    const last = action.k === 'prim' && action.op === '/\\' ? action.args.at(-1) : undefined;
    const guards = action.k === 'prim' ? action.args.slice(0, -1) : [];
    const isGuarded =
      last !== undefined && guards.length > 0 && !guards.some((x) => analysis.hasPrime(x));
    const bindings = this.constants(action, scope);
    const instances = bindings && this.matching(isGuarded ? last : action, bindings);
    return (
      instances && {
        instances,
        guard: isGuarded ? { k: 'prim', op: '/\\', args: guards, loc: action.loc } : undefined,
      }
    );
  }

  /** The values of the parameters that an action mentions, if all of them are constants. */
  private constants(action: Expr, scope: Scope): ActionInstance['bindings'] | undefined {
    const { g } = this;
    const bindings: ActionInstance['bindings'][number][] = [];
    for (const sym of g.analysis.free(action)) {
      const found = sym.k === 'param' ? bindingOf(scope, sym) : undefined;
      if (found === undefined) return undefined;
      const isConstant =
        found.k === 'argument' && found.arg.k !== 'opArg' && !g.analysis.varies(found.arg);
      const value =
        found.k === 'value'
          ? found.value
          : isConstant
            ? constantIn(g, found.arg, found.within)
            : undefined;
      if (value === undefined) return undefined;
      bindings.push({ sym: found.sym, value });
    }
    return bindings;
  }

  private matching(
    action: Expr,
    bindings: ActionInstance['bindings'],
  ): readonly number[] | undefined {
    const { g, instances, byKey } = this;
    const next = g.model.next?.x;
    if (
      next?.k === 'call' &&
      action.k === 'call' &&
      next.op === action.op &&
      action.args.length === 0 &&
      bindings.length === 0
    )
      return instances.map((_, i) => i);
    if (byKey.size === 0)
      instances.forEach((instance, i) =>
        getOrCompute(byKey, this.keyOf(instance), () => []).push(i),
      );
    let budget = EVALUATIONS * instances.length;
    const evaluate: EvaluateIn = (x, env) => {
      const value = budget > 0 ? evaluateConstant(g, x, () => env) : undefined;
      budget -=
        value !== undefined && g.heap.isSet(value) && g.heap.isEnumerable(value)
          ? 1 + g.heap.size(g.heap.norm(value))
          : 1;
      return budget > 0 ? value : undefined;
    };
    const parts = splitActions(g, { name: '', x: action }, evaluate, bindings).map((part) =>
      byKey.get(this.keyOf(part)),
    );
    return parts.every((same) => same !== undefined) ? [...new Set(parts.flat())] : undefined;
  }

  /**
   * Equal for two instances that are the same expression with the same values for its parameters.
   */
  private keyOf({ x, bindings }: ActionInstance): string {
    const values = this.g.analysis
      .free(x)
      .map((sym) => bindings.findLast((b) => b.sym === sym)?.value);
    return `${this.g.ordinal(x)} ${values.join()}`;
  }
}

/**
 * The variables of a subscript that is a variable or a tuple of such subscripts. Otherwise
 * undefined.
 */
export function variablesOfSubscript(g: Gen, x: Expr, ctx: Ctx): readonly number[] | undefined {
  if (x.k === 'ref' && x.sym.k === 'var') return [x.sym.index];
  if (x.k === 'tuple') {
    const items = x.items.map((item) => variablesOfSubscript(g, item, ctx));
    return items.every((item) => item !== undefined) ? items.flat() : undefined;
  }
  const next = follow(g, x, ctx);
  return next && variablesOfSubscript(g, next.x, next.ctx);
}
