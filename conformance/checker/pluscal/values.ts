/** Places where the translation computes another value than the algorithm. */
import type { Unit } from '../syntax/ast.ts';
import type { Expression } from './expression.ts';
import type { Finding, Place } from './mistake.ts';
import { needsParentheses } from './output.ts';
import { formulaOf, unprimedNames } from './parsed.ts';
import {
  type Algorithm,
  allStatements,
  blocksOf,
  bodiesOf,
  type Declaration,
  expressionsOf,
  type Statement,
  type Step,
} from './tree.ts';

/** The variables that a step has assigned to so far, and where. */
type Assigned = ReadonlyMap<string, Place>;

/** After an assignment, the translation primes the variable, but not a definition that reads it. */
export function oldValues(
  actions: Algorithm<Step>,
  definitions: readonly Unit[],
): readonly Finding[] {
  const uses = new Map(
    definitions.flatMap((unit) =>
      unit.k === 'opDef' || unit.k === 'fcnDef' ? [[unit.name, unprimedNames(unit)] as const] : [],
    ),
  );
  const found: Finding[] = [];
  const read = (expression: Expression, assigned: Assigned): void => {
    // With a prime of its own, an expression says which state it means.
    if (expression.words().some(({ text, kind }) => text === "'" && kind === 'symbol')) return;
    for (const { text, at } of expression.mentions()) {
      const reached = new Set(uses.get(text));
      for (const name of reached) for (const next of uses.get(name) ?? []) reached.add(next);
      for (const [variable, { line }] of assigned)
        if (reached.has(variable))
          found.push({
            at,
            message: `${text} reads the old value of ${variable}, although line ${line} assigns to it earlier in the same step. Add a label between them, or write the definition out`,
          });
    }
  };
  const after = (before: Assigned, statement: Statement): Assigned => {
    for (const expression of expressionsOf(statement)) read(expression, before);
    const own =
      statement.kind === 'assign'
        ? statement.parts.map(({ variable, at }) => [variable, at] as const)
        : [];
    return new Map([
      ...before,
      ...own,
      ...blocksOf(statement).flatMap(({ first }) => [...first.reduce(after, before)]),
    ]);
  };
  for (const { statements } of bodiesOf(actions).flat()) statements.reduce(after, new Map());
  return found;
}

/**
 * Finds values that lack parentheses in the translation. The translator looks only at a value's
 * first line, and adds none for the variables of a single process.
 */
export function missingParentheses(actions: Algorithm<Step>): readonly Finding[] {
  const { declarations, procedures, processes } = actions;
  const ofProcedures = procedures.flatMap((one) => [...one.params, ...one.declarations]);
  const ofSingles = (processes ?? []).flatMap((one) => (one.isEqual ? one.declarations : []));
  // The others are functions of the process, so their values stand in brackets.
  const plain = [...declarations, ...(processes === undefined ? ofProcedures : [])];
  const names = new Set([...plain, ...ofSingles].map(({ name }) => name));
  const assignments = allStatements(bodiesOf(actions).flat())
    .flatMap((statement) => (statement.kind === 'assign' ? statement.parts : []))
    .flatMap(({ variable: name, index, value, at }) =>
      index.isEmpty && names.has(name) ? [{ name, value, at }] : [],
    );
  const long = [...plain, ...assignments].filter(
    ({ value }) => value.wordLines().length > 1 && !needsParentheses(value),
  );
  return [...long, ...ofSingles].flatMap(({ name, value, at }): readonly Finding[] => {
    const formula = formulaOf('v = ', value);
    if (formula === undefined || (formula.k === 'apply' && formula.name === '=')) return [];
    return [
      {
        at: value.words()[0]?.at ?? at,
        message: `the translation gives ${name} only the first operand of this value. Put the value in parentheses`,
      },
    ];
  });
}

/**
 * `v \in S` of a set of processes becomes one set of functions, so `S` cannot differ between the
 * processes.
 */
export function sharedChoices({ processes = [] }: Algorithm<Step>): readonly Finding[] {
  const within = (own: readonly Declaration[]): readonly Finding[] =>
    own.flatMap(({ name, isEqual, value }) =>
      (isEqual ? [] : value.mentions())
        .filter(({ text }) => own.some((one) => one.name === text))
        .map(({ text, at }) => ({
          at,
          message: `the translation chooses ${name} of every process by the ${text} of one arbitrary process`,
        })),
    );
  return processes.flatMap(({ isEqual, declarations }) => (isEqual ? [] : within(declarations)));
}
