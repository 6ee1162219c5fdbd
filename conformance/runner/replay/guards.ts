/** Explains why the specification does not take a step, by listing the false guards and the constants that the step reads. */

import {
  type ActionLabel,
  type Callee,
  compileProgram,
  forEachChild,
  formatLoc,
  loadValues,
  type Model,
  plainLayout,
  withoutProperties,
  type X,
} from '../../checker/index.ts';

/** A condition in the specification or in the code. */
export interface Guard {
  readonly file: string;
  readonly line: number;
  /** The source text, on one line. */
  readonly text: string;
  /** If the condition is in a definition that the action calls, this is the `file:line` of that call. */
  readonly usedAt?: string;
}

export function guardText({ file, line, text, usedAt }: Guard): string {
  return `${file}:${line}: ${text}${usedAt === undefined ? '' : ` (used at ${usedAt})`}`;
}

/** Returns the guards of a step that were evaluated in a state and were never true, in source order. `at` is `file:line:column`. */
export function falseGuards(model: Model, values: readonly number[], step: ActionLabel): readonly (Guard & { readonly at: string })[] {
  const program = compileProgram(withoutProperties(model), plainLayout(model.module), { coverage: true });
  program.setSink({ action: -1, steps: false, offer: () => false, take() {} });
  loadValues(program, values);
  program.instances.forEach(({ name, parameters }, i) => {
    if (name === step.name && parameters.every((p, n) => p.value === step.parameters[n]?.value)) program.step(i);
  });
  const guards = program.coverage()?.find(({ name }) => name === step.name)?.guards ?? [];
  const failed = guards.filter((guard) => guard.true === 0 && guard.false > 0);
  // A false IF condition only selects the other branch, so it is reported only if no real guard failed.
  const refusing = failed.some(({ kind }) => kind === 'guard') ? failed.filter(({ kind }) => kind === 'guard') : failed;
  return refusing.map(({ at, text, via: [call] = [] }) => {
    const [, file = at, line] = /^(.*):(\d+):\d+$/.exec(at) ?? [];
    return { file, line: Number(line), text, at, ...(call === undefined ? {} : { usedAt: call.replace(/:\d+$/, '') }) };
  });
}

/**
 * Lists the constants that a formula reads, with their configured values: `N = 3`, `Quorum <- Majorities`.
 * @param only restricts the search to the subformula at this `file:line:column`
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

/** Formats a symbol's setting. Returns undefined if the symbol is not set, or is only declared as a model value (`a1 = a1`). */
export function settingOf({ values, replaced, heap }: Model, symbol: Callee): string | undefined {
  const [value, by] = [values.get(symbol), replaced.get(symbol)];
  if (by !== undefined) return `${symbol.name} <- ${by.name}`;
  return value === undefined || heap.toText(value) === symbol.name ? undefined : `${symbol.name} = ${heap.toText(value)}`;
}
