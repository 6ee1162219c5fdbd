/** Why the specification does not take a step: the guards that are false, and the constants that the step depends on. */

import { type ActionLabel, formatLoc, type Model } from '../checker/index.ts';
import { type Callee, compileProgram, forEachChild, loadValues, plainLayout, withoutProperties, type X } from '../checker/internal.ts';

/** A condition in the specification or in the code. */
export interface Guard {
  readonly file: string;
  readonly line: number;
  /** The source text, on one line. */
  readonly text: string;
  /** If the condition is inside a definition that the action uses: the action's own conjunct, as `file:line`. */
  readonly usedAt?: string;
}

export function guardText({ file, line, text, usedAt }: Guard): string {
  return `${file}:${line}: ${text}${usedAt === undefined ? '' : ` (used at ${usedAt})`}`;
}

/** The guards of a step that were reached in a state and never held, in the order of the text. `at` is `file:line:column`. */
export function falseGuards(model: Model, values: readonly number[], step: ActionLabel): readonly (Guard & { readonly at: string })[] {
  const program = compileProgram(withoutProperties(model), plainLayout(model.module), { coverage: true });
  program.setSink({ action: -1, steps: false, offer: () => false, take() {} });
  loadValues(program, values);
  program.instances.forEach(({ name, parameters }, i) => {
    if (name === step.name && parameters.every((p, n) => p.value === step.parameters[n]?.value)) program.step(i);
  });
  const guards = program.coverage()?.find(({ name }) => name === step.name)?.guards ?? [];
  const failed = guards.filter((guard) => guard.true === 0 && guard.false > 0);
  // A false condition of IF only chooses the other branch, unless there is no other reason.
  const refusing = failed.some(({ kind }) => kind === 'guard') ? failed.filter(({ kind }) => kind === 'guard') : failed;
  return refusing.map(({ at, text, via: [call] = [] }) => {
    const [, file = at, line] = /^(.*):(\d+):\d+$/.exec(at) ?? [];
    return { file, line: Number(line), text, at, ...(call === undefined ? {} : { usedAt: call.replace(/:\d+$/, '') }) };
  });
}

/**
 * The constants that a formula reads, as the configuration sets them: `N = 3`, `Quorum <- Majorities`.
 * @param only the place of a part of the formula, as `file:line:column`, if only that part counts
 */
export function constantsIn(model: Model, formula: X, only?: string): readonly string[] {
  const found = new Set<string>();
  const entered = [new Set<Callee>(), new Set<Callee>()] as const;
  const visit = (x: X, outer: boolean): void => {
    const counts = outer || formatLoc(x.loc) === only;
    const symbol = x.k === 'call' ? x.op : x.k === 'ref' && x.sym.k === 'const' ? x.sym : undefined;
    const seen = entered[counts ? 1 : 0];
    if (symbol !== undefined && !seen.has(symbol)) {
      seen.add(symbol);
      const setting = settingOf(model, symbol);
      if (counts && setting !== undefined) found.add(setting);
      if (setting === undefined && symbol.k === 'op' && symbol.body !== undefined) visit(symbol.body, counts);
    }
    forEachChild(x, (child) => visit(child, counts));
  };
  visit(formula, only === undefined);
  return [...found];
}

/** Undefined if the configuration does not set the symbol, or only declares a model value, as in `a1 = a1`. */
export function settingOf({ values, replaced, heap }: Model, symbol: Callee): string | undefined {
  const [value, by] = [values.get(symbol), replaced.get(symbol)];
  if (by !== undefined) return `${symbol.name} <- ${by.name}`;
  return value === undefined || heap.toText(value) === symbol.name ? undefined : `${symbol.name} = ${heap.toText(value)}`;
}
