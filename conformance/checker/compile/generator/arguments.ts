/**
 * Analyses of an expression that also follow its parameters to their arguments. Results are
 * memoized per argument.
 */
import type { Expr } from '../../semantics/ir.ts';
import type { Analysis } from '../analysis/analysis.ts';
import { type Binding, type Env, hasTwoStates, lookup } from './code.ts';

type Question<T> = (analysis: Analysis, x: Expr, env: Env | undefined) => T;

/**
 * Makes a question from the answer for an expression alone, and a way to join it with the answer
 * for an argument.
 * @param ofPassed the answer for an argument that is passed at run time
 */
function question<T>(
  own: (analysis: Analysis, x: Expr) => T,
  join: (a: T, b: T) => T,
  ofPassed?: (binding: Binding) => T,
): Question<T> {
  const known = new WeakMap<Binding, T>();
  const ask: Question<T> = (analysis, x, env) => {
    let answer = own(analysis, x);
    for (const sym of analysis.parameters(x)) {
      const binding = lookup(env, sym)?.binding;
      if (binding !== undefined && ofPassed !== undefined) answer = join(answer, ofPassed(binding));
      if (binding?.k !== 'closure' && binding?.k !== 'operator') continue;
      const body: Expr =
        binding.k === 'closure' ? binding.x : { k: 'call', op: binding.op, args: [], loc: x.loc };
      const ofArgument = known.get(binding) ?? ask(analysis, body, binding.env);
      known.set(binding, ofArgument);
      answer = join(answer, ofArgument);
    }
    return answer;
  };
  return ask;
}

const or = (a: boolean, b: boolean): boolean => a || b;

/** Whether an expression contains a prime. */
export const primed: Question<boolean> = question(
  (analysis, x) => analysis.hasPrime(x),
  or,
  (binding) => hasTwoStates(binding) && binding.k === 'function',
);

/** Whether an expression reads a variable. */
export const readsState: Question<boolean> = question(
  (analysis, x) => analysis.varies(x),
  or,
  hasTwoStates,
);

/** Whether an expression has a side effect, or depends on the run. */
export const isImpure: Question<boolean> = question((analysis, x) => !analysis.isPure(x), or);

/** Whether a conjunct may lead to more than one state. If in doubt, the answer is true. */
export const branches: Question<boolean> = question(
  (analysis, x) => analysis.recurses(x) || analysis.hasChoice(x),
  or,
);

/**
 * Whether an extra evaluation may take long, or be visible. An argument that is not evaluated yet
 * could be anything.
 */
export const isCostly: Question<boolean> = question(
  (analysis, x) => analysis.loops(x) || analysis.searches(x) || !analysis.isPure(x),
  or,
  (binding) => binding.k === 'function' || (binding.k === 'code' && binding.code.lazy === true),
);

/** The indexes of the variables that an expression reads. */
export const variablesRead: Question<readonly number[]> = question<readonly number[]>(
  (analysis, x) => analysis.variables(x),
  (a, b) => [...new Set([...a, ...b])],
);

/**
 * Returns JavaScript that tests whether the step changed a variable that the expression reads,
 * directly or through its parameters.
 */
export function anyChanged(
  { analysis }: { readonly analysis: Analysis },
  x: Expr,
  env?: Env,
): string {
  const read = variablesRead(analysis, x, env);
  return read.length === 0 ? 'false' : `(${read.map((v) => `C[${v}]`).join(' | ')}) !== 0`;
}
