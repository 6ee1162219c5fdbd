/** Words the guards of a report, and lists the constants that a step reads. */

import {
  type Callee,
  type Expr,
  forEachChild,
  formatLoc,
  type Model,
} from '../../checker/index.ts';
import { settingText } from '../project/subject.ts';

/** A condition in the specification or in the code. */
export interface Guard {
  readonly file: string;
  readonly line: number;
  /** The source text, on one line. */
  readonly text: string;
  /**
   * If the condition is in a definition that the action calls, this is the `file:line` of that
   * call.
   */
  readonly usedAt?: string;
}

export function guardText({ file, line, text, usedAt }: Guard): string {
  return `${file}:${line}: ${text}${usedAt === undefined ? '' : ` (used at ${usedAt})`}`;
}

/**
 * Lists the constants that a formula reads, with their configured values: `N = 3`,
 * `Quorum <- Majorities`.
 * @param only restricts the search to the subformula at this `file:line:column`
 */
export function constantsIn(model: Model, formula: Expr, only?: string): readonly string[] {
  const found = new Set<string>();
  const entered = [new Set<Callee>(), new Set<Callee>()] as const;
  const visit = (x: Expr, outer: boolean): void => {
    const counts = outer || formatLoc(x.loc) === only;
    const value = x.k === 'ref' && x.sym.k === 'const' ? model.values.get(x.sym) : undefined;
    const setting =
      x.k === 'ref' && value !== undefined
        ? settingText(x.sym.name, model.heap.toText(value))
        : undefined;
    if (counts && setting !== undefined) found.add(setting);
    const seen = entered[counts ? 1 : 0];
    if (x.k === 'call' && x.replaces !== undefined) {
      if (counts) found.add(`${x.replaces.name} <- ${x.op.name}`);
    } else if (x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined && !seen.has(x.op)) {
      seen.add(x.op);
      visit(x.op.body, counts);
    }
    forEachChild(x, (child) => visit(child, counts));
  };
  visit(formula, only === undefined);
  return [...found];
}
