/**
 * Explains why the specification does not take a step, by listing the false guards and the
 * constants that the step reads.
 */

import {
  type ActionLabel,
  type Callee,
  compileProgram,
  type Expr,
  forEachChild,
  formatLoc,
  type GuardCoverage,
  labelsOfInstance,
  loadValues,
  type Model,
  plainLayout,
  withoutProperties,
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

/** The guards that were evaluated and were never true. */
export function refusingGuards(guards: readonly GuardCoverage[]): readonly GuardCoverage[] {
  const failed = guards.filter((guard) => guard.true === 0 && guard.false > 0);
  // A false IF condition only selects the other branch, so it is reported only if no real guard
  // failed.
  return failed.some(({ kind }) => kind === 'guard')
    ? failed.filter(({ kind }) => kind === 'guard')
    : failed;
}

/**
 * Returns the guards that refuse a step in a state, in source order. `at` is `file:line:column`.
 */
export function falseGuards(
  model: Model,
  values: readonly number[],
  step: ActionLabel,
): readonly (Guard & { readonly at: string })[] {
  const program = compileProgram(withoutProperties(model), plainLayout(model.module), {
    coverage: true,
  });
  program.setSink({ action: -1, steps: false, offer: () => false, take() {} });
  loadValues(program, values);
  const isStep = ({ name, parameters }: ActionLabel): boolean =>
    name === step.name &&
    (step.parameters.length === 0 ||
      parameters.every((p, n) => p.value === step.parameters[n]?.value));
  program.instances.forEach((instance, i) => {
    if (labelsOfInstance(instance).some(isStep)) program.step(i);
  });
  const guards = program.coverage()?.flatMap((action) => action.guards) ?? [];
  return refusingGuards(guards).map(({ at, text, via: [call] = [] }) => {
    const [, file = at, line] = /^(.*):(\d+):\d+$/.exec(at) ?? [];
    return {
      file,
      line: Number(line),
      text,
      at,
      ...(call === undefined ? {} : { usedAt: call.replace(/:\d+$/, '') }),
    };
  });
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
