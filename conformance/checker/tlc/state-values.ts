/**
 * Prints the values of a state as TLC does, which keeps sets such as `1..3` and `SUBSET S` in the
 * form in which they were assigned.
 */
import { orUndefined } from '../common/errors.ts';
import { assignments, shortText, textWriter } from '../compile/natives/intervals.ts';
import { createGen } from '../compile/program/evaluate.ts';
import { plainLayout } from '../compile/runtime/layout.ts';
import { levelOf } from '../semantics/levels.ts';
import type { Model } from '../semantics/model.ts';
import { K_LAZY } from '../values/heap.ts';

/**
 * Returns a function that prints the value of the variable at an index. The engine stores sets as
 * lists, so their form is inferred from the assignments.
 */
export function variableWriter(model: Model): (index: number, value: number) => string {
  const { heap, module, init, next } = model;
  const g = createGen(model, plainLayout(module));
  const writers = module.variables.map((sym) => {
    const lazyConstants = [...assignments(sym, init?.x, false), ...assignments(sym, next?.x, true)]
      .filter(({ x, isChoice }) => !isChoice && levelOf(x) === 0)
      .flatMap(({ x }) => g.constantOf(x) ?? [])
      .filter((set) => heap.kind(set) >= K_LAZY);
    const write = textWriter(g, { k: 'ref', sym, loc: sym.loc }, undefined, shortText);
    return (value: number): string => {
      const lazy = lazyConstants.find((set) => orUndefined(() => heap.eq(set, value)));
      return lazy === undefined ? write(value) : heap.toText(lazy);
    };
  });
  return (index, value) => writers[index]?.(value) ?? heap.toText(value);
}
