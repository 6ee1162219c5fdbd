/**
 * Emits long chains of conditions as sequential tests, because V8 takes quadratic time to compile
 * nested blocks.
 */
import type { Expr, ExprOf } from '../../semantics/ir.ts';
import type { Block, Ctx } from './code.ts';
import type { Gen } from './gen.ts';

export type Arms = Pick<ExprOf<'case'>, 'arms' | 'other'>;

/** Flattens a chain of IF ... ELSE IF into the arms of a CASE. */
export function armsOf(x: ExprOf<'if'>, most: number = Infinity): Arms {
  const arms: { guard: Expr; value: Expr }[] = [];
  let other: Expr = x;
  for (; other.k === 'if' && arms.length < most; other = other.else)
    arms.push({ guard: other.cond, value: other.then });
  return { arms, other };
}

/**
 * Emits a block that runs the first arm whose guard holds. `write` gets undefined for the case that
 * no arm applies.
 */
export function overArms(
  g: Gen,
  { arms, other }: Arms,
  ctx: Ctx,
  write: (value: Expr | undefined, ctx: Ctx) => void,
): void {
  const label = g.name('L');
  const scope = g.openBranch(ctx, `${label}: {`);
  const arm = (cond: string, value: Expr | undefined): void =>
    write(value, g.openBranch(scope, `if (${cond}) {`, `break ${label};\n}`));
  const isDecided = arms.some(({ guard, value }) => {
    const cond = g.bool(guard, scope);
    if (cond !== 'false') arm(cond, value);
    return cond === 'true';
  });
  if (!isDecided) arm('true', other);
}

/**
 * The blocks that hold nothing but the rest of an action after a guard: how many guards lead to
 * each, and the label that leaves it.
 */
const guarded = new WeakMap<Block, { readonly depth: number; readonly label: string }>();

/**
 * Emits the rest of an action so that it runs only if a guard holds. The caller must not write to
 * the block of `ctx` afterwards.
 */
export function underGuard(g: Gen, js: string, ctx: Ctx, rest: (ctx: Ctx) => void): void {
  const { out } = ctx.block;
  const { depth = 0, label = '' } = guarded.get(ctx.block) ?? {};
  if (label !== '') {
    out.line(`if (!(${js})) break ${label};`);
    return rest(ctx);
  }
  const own = depth < g.thresholds.nestedArms ? '' : g.name('L');
  const then = g.openBranch(ctx, `${own === '' ? '' : `${own}: `}if (${js}) {`);
  guarded.set(then.block, { depth: depth + 1, label: own });
  rest(then);
}
