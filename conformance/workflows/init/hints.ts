/** Advice for the author of a binding about how the specification's actions are written. */
import {
  type Expr,
  forEachChild,
  levelOf,
  type Model,
  type OpSym,
  withoutProperties,
  withProgram,
  writtenText,
} from '../../checker/index.ts';
import { alternatives } from '../tla-to-ts/choices.ts';
import type { Learned } from '../tla-to-ts/learn.ts';
import { type ConstantSet, smallestWith } from './constant-sets.ts';

/**
 * Explains why some steps are named after the next-state relation itself, and how to give them
 * their own names.
 */
export function unnamedSteps(
  model: Model,
  learned: Learned,
  sets: readonly ConstantSet[],
): readonly string[] {
  const instances = withProgram(withoutProperties(model), (program) => program.instances);
  const parts = instances
    .filter(({ name }) => name === model.next?.name)
    .flatMap(({ x }) => alternatives(x, []));
  const hints = parts.map(({ x, binders }) => {
    const binder = binders.find(({ set }) => levelOf(set) > 0);
    if (x.k !== 'call' || binder === undefined)
      return `Some steps of ${model.next?.name} have no name. Give each an operator in the specification, so that they can be told apart.`;
    const { set, syms, tuple } = binder;
    const variable = learned.variables.find(({ name }) => set.k === 'ref' && set.sym.name === name);
    const seen = variable?.shape.set?.known;
    const wider = (seen?.size ? smallestWith(sets, seen)?.name : undefined) ?? 'a constant set';
    const names = syms.map((sym) => sym.name);
    const guard = (tuple ? [`<<${names.join(', ')}>>`] : names)
      .map((name) => `${name} \\in ${writtenText(set.loc)}`)
      .join(' /\\ ');
    return `${x.op.name} is chosen from ${writtenText(set.loc)}, which changes: choose from ${wider}, and keep ${guard} as a guard.`;
  });
  // A relation that is a single formula is one action, and its own name is enough.
  return parts.length === 1 && instances.length === 1 && parts[0]?.x.k !== 'call'
    ? []
    : [...new Set(hints)];
}

/** The variables that an action binds with an existential quantifier around a primed expression. */
export function choicesOf(op: OpSym): readonly string[] {
  const names: string[] = [];
  const visit = (x: Expr): void => {
    if (x.k === 'quant' && x.q === 'E' && levelOf(x.body) >= 2)
      names.push(...x.bounds.flatMap((b) => b.syms.map((s) => s.name)));
    forEachChild(x, visit);
  };
  if (op.body !== undefined) visit(op.body);
  return [...new Set(names)];
}
