/** Evaluates a temporal formula on one infinite behaviour, to confirm a counterexample. */
import { nth } from '../common/cast.ts';
import type { Expr } from '../semantics/ir.ts';
import type { Interpreter } from './interpreter.ts';
import { bindLet, type Env, type State } from './names.ts';
import { giveUp } from './values.ts';

/**
 * Whether the formula holds for the behaviour that passes through `states`, and then repeats those
 * from `loop` on for ever.
 */
export function holdsOnLasso(
  interpreter: Interpreter,
  formula: Expr,
  states: readonly State[],
  loop: number,
): boolean {
  const positions = states.map((_, i) => i);
  const cycle = positions.slice(loop);
  const future = (i: number): readonly number[] => positions.slice(Math.min(i, loop));

  const holds = (x: Expr, env: Env, i: number): boolean => {
    const step = { now: states[i], next: states[i + 1] ?? states[loop] };
    interpreter.u.spend();
    switch (x.k) {
      case 'prim':
        return connective(x.op, x.args, env, i) ?? interpreter.holds(x, env, step);
      case 'if':
        return holds(holds(x.cond, env, i) ? x.then : x.else, env, i);
      case 'case':
        return holds(interpreter.branch(x, env, step), env, i);
      case 'let':
        return holds(x.body, bindLet(x, env), i);
      case 'quant':
        return interpreter
          .instances(x, env, step)
          [x.q === 'A' ? 'every' : 'some']((term) => holds(term.x, term.env, i));
      case 'fairness': {
        const taken: Expr = { ...x, k: 'angleAction' };
        const enabled: Expr = { k: 'prim', op: 'ENABLED', args: [taken], own: x.own, loc: x.loc };
        return (
          !cycle[x.strong ? 'some' : 'every']((j) => holds(enabled, env, j)) ||
          cycle.some((j) => holds(taken, env, j))
        );
      }
      default: {
        const inner = interpreter.names.unfold(x, env);
        return inner === undefined ? interpreter.holds(x, env, step) : holds(inner.x, inner.env, i);
      }
    }
  };

  const connective = (
    op: string,
    args: readonly Expr[],
    env: Env,
    i: number,
  ): boolean | undefined => {
    const left = (j: number): boolean => holds(nth(args, 0), env, j);
    const right = (j: number): boolean => holds(nth(args, 1), env, j);
    switch (op) {
      case '[]':
        return future(i).every(left);
      case '<>':
        return future(i).some(left);
      case '~>':
        return future(i).every((j) => !left(j) || future(j).some(right));
      case '-+->':
        return giveUp(op);
      case '/\\':
        return args.every((arg) => holds(arg, env, i));
      case '\\/':
        return args.some((arg) => holds(arg, env, i));
      case '~':
        return !left(i);
      case '=>':
        return !left(i) || right(i);
      case '<=>':
        return left(i) === right(i);
      default:
        return undefined;
    }
  };

  return holds(formula, undefined, 0);
}
