/** Prints the values of a state as TLC does. */
import { createGen } from '../compile/evaluate.ts';
import { shortText, textWriter } from '../compile/intervals.ts';
import { plainLayout } from '../compile/layout.ts';
import type { Model } from '../semantics/model.ts';

/** Returns a function that prints the value of the variable at an index. It writes `a..b` if every assignment to the variable produces an interval. */
export function variableWriter(model: Model): (index: number, value: number) => string {
  const g = createGen(model, plainLayout(model.module));
  const writers = model.module.variables.map((sym) => textWriter(g, { k: 'ref', sym, loc: sym.loc }, undefined, shortText));
  return (index, value) => writers[index]?.(value) ?? g.heap.toText(value);
}
