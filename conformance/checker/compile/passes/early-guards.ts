/**
 * Tests a quantifier's guards in the loops of their own names. In
 * `\A i, j, k \in S : P(i) /\ Q(k) => R(i, j, k)`, a `k` that fails `Q` needs no loops over `i` and
 * `j`. That could hide an error in `P`, or meet one in `Q` that TLC never gets to. So a trial first
 * evaluates each name's guards for all its elements, and after an error the quantifier is evaluated
 * as it is written.
 */
import type { Binder, Expr } from '../../semantics/ir.ts';
import { isCostly } from '../generator/arguments.ts';
import type { At, Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import { keysOf } from '../generator/state.ts';
import { attempt } from '../runtime/tentative.ts';

interface EarlyGuards {
  /** JavaScript: whether the trial has met no error. */
  readonly areSafe: string;
  /** The conjunction of the guards of each name that has any. */
  readonly of: ReadonlyMap<Binder, Expr>;
}

/** With fewer loops, the trial costs about as much as it saves. */
const MIN_NAMES = 3;

/** The first conjuncts, for as long as each is cheap and has exactly one of the names. */
function guardsByName(
  { analysis }: Gen,
  names: readonly Binder[],
  conjuncts: Iterable<At>,
): EarlyGuards['of'] {
  const found = new Map<Binder, Expr>();
  for (const { x: guard, ctx } of conjuncts) {
    const [name, other] = names.filter(({ syms }) =>
      syms.some((sym) => analysis.mentions(guard, sym)),
    );
    if (name === undefined || other !== undefined || isCostly(analysis, guard, ctx.env)) break;
    const before = found.get(name);
    found.set(
      name,
      before === undefined
        ? guard
        : { k: 'prim', op: '/\\', args: [before, guard], loc: guard.loc },
    );
  }
  return found;
}

function isPlainSet(g: Gen, { set, tuple }: Binder, ctx: Ctx): boolean {
  const { x, ctx: at } = unfold(g, set, g.branch(ctx));
  return !tuple && !isCostly(g.analysis, x, at.env) && keysOf(g, x, at) === undefined;
}

/**
 * Emits the trial.
 * @param names one for each loop, the innermost first
 * @param conjuncts the rounds in which one is false have no effect
 * @returns undefined if no guard can be tested early
 */
export function earlyGuards(
  g: Gen,
  names: readonly Binder[],
  conjuncts: Iterable<At>,
  ctx: Ctx,
): EarlyGuards | undefined {
  if (!ctx.frozen || names.length < MIN_NAMES) return undefined;
  const guards = guardsByName(g, names, conjuncts);
  if (
    !names.slice(1).some((name) => guards.has(name)) ||
    !names.every((name) => isPlainSet(g, name, ctx))
  )
    return undefined;
  const trial: Ctx = { ...g.loop(ctx), tabulating: true };
  for (const name of names) {
    const set = g.tmpJs(trial, g.any(name.set, trial));
    trial.block.out.line(`if (!H.isSet(${set}) || !H.isSettled(${set})) return false;`);
    const guard = guards.get(name);
    if (guard === undefined) continue;
    const i = g.name('i');
    const element = g.name('e');
    const round = name.syms.reduce(
      (at, sym) => g.bind(at, sym, { js: element, rep: 'id' }),
      g.loop(trial),
    );
    const head = `for (let ${i} = 0; ${i} < H.size(${set}); ${i}++) {\nconst ${element} = H.elem(${set}, ${i});`;
    trial.block.out.enclose(head, round, `${g.bool(guard, round)};\n}`);
  }
  // Errors are slow, so a trial that has failed is not repeated.
  let isSafe = true;
  const { model } = g;
  const run = g.ref('trial', (work: () => boolean) => (isSafe &&= attempt(model, work) === true));
  const areSafe = g.name('b');
  ctx.block.out.enclose(`const ${areSafe} = ${run}(() => {`, trial, 'return true;\n});');
  return { areSafe, of: guards };
}
