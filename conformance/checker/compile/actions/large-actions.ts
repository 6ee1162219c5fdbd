/**
 * A large definition that an action uses repeatedly becomes a function, which calls a continuation
 * for each way to satisfy it.
 */

import { getOrCompute } from '../../common/memo.ts';
import type { Expr } from '../../semantics/ir.ts';
import { branches, primed, readsState } from '../generator/arguments.ts';
import { type Assigned, assignedKey, type Ctx, type Home } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { bodyContext, type LargeCall, passedArguments } from '../generator/large.ts';
import { type ConjunctCompiler, callBack, type Rest } from './rest.ts';

/**
 * Whether an expression, including its arguments, only tests known values: it neither branches nor
 * assigns.
 */
export function onlyTests(g: Gen, x: Expr, ctx: Ctx): boolean {
  const { analysis } = g;
  const mayAssign =
    ctx.initial === true ? readsState(analysis, x, ctx.env) : primed(analysis, x, ctx.env);
  if (mayAssign && ctx.assigned.size < g.layout.shapes.length) return false;
  return !branches(analysis, x, ctx.env);
}

interface ActionFunction {
  readonly name: string;
  /**
   * The possible sets of assigned variables after the call. The continuation receives an index into
   * this list.
   */
  readonly ends: readonly Assigned[];
}

export class LargeActions {
  private readonly g: Gen;
  private readonly compiler: ConjunctCompiler;
  /** The start of the action's code. */
  private readonly home: Home;
  private readonly uses: Map<Expr, number> = new Map();
  private readonly functions: Map<string, ActionFunction> = new Map();

  constructor(g: Gen, start: Ctx, compiler: ConjunctCompiler) {
    this.g = g;
    this.compiler = compiler;
    this.home = g.home(start);
  }

  /** Counts a use of a definition. The first uses are inlined, because that code is faster. */
  isRepeated(body: Expr): boolean {
    const uses = (this.uses.get(body) ?? 0) + 1;
    this.uses.set(body, uses);
    return uses > this.g.thresholds.inlinedAction;
  }

  /** Writes the call, and the rest of the action. */
  call(call: LargeCall, ctx: Ctx, rest: Rest): void {
    const { g } = this;
    const key = `${call.key}/${assignedKey(ctx)}`;
    const { name, ends } = getOrCompute(this.functions, key, () => this.declare(call, ctx));
    const { out } = ctx.block;
    out.line(`${name}(${[...passedArguments(g, call, ctx), '(w) => {'].join(', ')}`);
    for (const [i, end] of ends.entries())
      this.compiler.rest(
        rest,
        g.openLoop({ ...ctx, assigned: ctx.assigned.extendedAs(end) }, `if (w === ${i}) {`),
      );
    out.line('});');
  }

  private declare(call: LargeCall, ctx: Ctx): ActionFunction {
    const { g } = this;
    const name = g.name('g');
    const names = call.passed.map(() => g.name('p'));
    const inner = bodyContext(g, call, names, ctx);
    const ends = new Map<string, Assigned>();
    this.compiler.item(call.body, inner, callBack(`${name}k`, ends));
    const { slot } = call.home ?? this.home;
    slot.text += `function ${name}(${[...names, `${name}k`].join(', ')}) {\n${inner.block.out}\n}\n`;
    return { name, ends: [...ends.values()] };
  }
}
