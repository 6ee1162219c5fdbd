/** Questions about an expression together with the arguments that its parameters stand for. Each is answered once for each argument. */
import type { X } from '../semantics/ir.ts';
import type { Analysis } from './analysis.ts';
import { type Binding, type Env, lookup } from './code.ts';

type Question<T> = (analysis: Analysis, x: X, env: Env | undefined) => T;

/** Makes a question from the answer for an expression alone, and a way to join it with the answer for an argument. */
function question<T>(own: (analysis: Analysis, x: X) => T, join: (a: T, b: T) => T): Question<T> {
  const known = new WeakMap<Binding, T>();
  const ask: Question<T> = (analysis, x, env) => {
    let answer = own(analysis, x);
    for (const sym of analysis.parameters(x)) {
      const binding = lookup(env, sym)?.binding;
      if (binding?.k !== 'closure' && binding?.k !== 'operator') continue;
      const body = binding.k === 'closure' ? binding.x : binding.op.k === 'op' ? binding.op.body : undefined;
      if (body === undefined) continue;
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
export const primed: Question<boolean> = question((analysis, x) => analysis.hasPrime(x), or);

/** Whether an expression reads a variable. */
export const readsState: Question<boolean> = question((analysis, x) => analysis.varies(x), or);

/** Whether a conjunct may lead to more than one state. If in doubt, the answer is true. */
export const branches: Question<boolean> = question((analysis, x) => analysis.recurses(x) || analysis.hasChoice(x), or);

/** The indexes of the variables that an expression reads. */
export const variablesRead: Question<readonly number[]> = question<readonly number[]>(
  (analysis, x) => analysis.variables(x),
  (a, b) => [...new Set([...a, ...b])],
);

/** Returns JavaScript that tests whether the step changed a variable that the expression reads, directly or through its parameters. */
export function anyChanged({ analysis }: { readonly analysis: Analysis }, x: X, env?: Env): string {
  const read = variablesRead(analysis, x, env);
  return read.length === 0 ? 'false' : `(${read.map((v) => `C[${v}]`).join(' | ')}) !== 0`;
}
