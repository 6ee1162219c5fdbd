/**
 * Does every fair behaviour satisfy a temporal property? A counterexample is a behaviour that is fair and violates it: a cycle of the
 * product of the graph with the automaton of the negated property that fulfils all that must happen infinitely often.
 */

import { plainLayout } from '../compile/layout.ts';
import { compileProgram } from '../compile/program.ts';
import type { Formula } from '../compile/temporal.ts';
import { type Model, withoutProperties } from '../semantics/model.ts';
import { automatonOf, branchesIn, decidedEarly, isImmediate } from './automaton.ts';
import type { BehaviourGraph } from './behaviour-graph.ts';
import { type InParts, whole } from './parts.ts';
import { type Condition, type Lasso, Product, type Question, TRUE } from './product.ts';

export type { Lasso };

/** Looks for a behaviour that starts in one of the first `initial` states and satisfies both `assumed` and `negated`. */
export function findLasso(graph: BehaviourGraph, initial: number, assumed: readonly Formula[], negated: Formula): Lasso | undefined {
  return whole(lassoInParts(graph, initial, assumed, negated));
}

/** Like `findLasso`, but pauses regularly (see `InParts`). */
export function lassoInParts(
  graph: BehaviourGraph,
  initial: number,
  assumed: readonly Formula[],
  negated: Formula,
): InParts<Lasso | undefined> {
  return new Product(graph, questionOf([...assumed, negated])).search(initial);
}

/**
 * The shortest path from one of the first `initial` states that violates a property however it continues, which makes it a safety
 * violation. Returns undefined if only an infinite behaviour shows the violation.
 */
export function violationWithin(
  graph: BehaviourGraph,
  initial: number,
  assumed: readonly Formula[],
  negated: Formula,
): readonly number[] | undefined {
  const paths = decidedEarly([...assumed, negated]).flatMap((automaton) => {
    const path = new Product(graph, { automaton, conditions: [] }).pathToFree(initial);
    return path === undefined ? [] : [path];
  });
  return paths.sort((a, b) => a.length - b.length)[0];
}

/** Whether a formula holds for one infinite behaviour, regardless of the specification's fairness. */
export function isTrueOf(graph: BehaviourGraph, { prefix, cycle }: Lasso, formula: Formula): boolean {
  const states = [...prefix, ...cycle];
  const loop = prefix.length - 1;
  const after = (at: number): number => (at + 1 < states.length ? at + 1 : loop);
  const holds = (f: Formula, at: number): boolean => {
    switch (f.k) {
      case 'and':
        return f.parts.every((part) => holds(part, at));
      case 'or':
        return f.parts.some((part) => holds(part, at));
      case 'always':
        return states.every((_, later) => later < Math.min(at, loop) || holds(f.body, later));
      case 'eventually':
        return states.some((_, later) => later >= Math.min(at, loop) && holds(f.body, later));
      default: {
        const [state, next] = [states[at] ?? 0, states[after(at)] ?? 0];
        let step = graph.begins(state);
        while (step < graph.ends(state) && graph.target(state, step) !== next) step++;
        return graph.satisfies(f, state, step < graph.ends(state) ? step : -1);
      }
    }
  };
  return holds(formula, 0);
}

/** []<>P, <>[]P, and <>[]P \/ []<>Q, are conditions on cycles; for the rest there is an automaton. */
function questionOf(formulas: readonly Formula[]): Question {
  const conditions: Condition[] = [];
  const others: Formula[] = [];
  for (const f of formulas.flatMap(conjuncts)) {
    const condition = conditionOf(f);
    if (condition === undefined) others.push(f);
    else conditions.push(condition);
  }
  return { automaton: automatonOf(others.length === 1 && others[0] !== undefined ? others[0] : { k: 'and', parts: others }), conditions };
}

function conjuncts(f: Formula): readonly Formula[] {
  return f.k === 'and' ? f.parts.flatMap(conjuncts) : [f];
}

function conditionOf(f: Formula): Condition | undefined {
  const often = infinitelyOften(f);
  if (often !== undefined) return { often: TRUE, then: often };
  const always = inTheEndAlways(f);
  if (always !== undefined) return { often: negation(always), then: { k: 'const', value: false } };
  if (f.k !== 'or') return undefined;
  const then: Formula[] = [];
  const unless: Formula[] = [];
  for (const part of f.parts) {
    const p = infinitelyOften(part);
    const q = inTheEndAlways(part);
    if (p !== undefined) then.push(p);
    else if (q !== undefined && unless.length === 0) unless.push(q);
    else return undefined;
  }
  const [q] = unless;
  return q === undefined ? { often: TRUE, then: { k: 'or', parts: then } } : { often: negation(q), then: { k: 'or', parts: then } };
}

function infinitelyOften(f: Formula): Formula | undefined {
  return f.k === 'always' && f.body.k === 'eventually' && isImmediate(f.body.body) ? f.body.body : undefined;
}

function inTheEndAlways(f: Formula): Formula | undefined {
  return f.k === 'eventually' && f.body.k === 'always' && isImmediate(f.body.body) ? f.body.body : undefined;
}

/** The negation of a formula without temporal operators. */
function negation(f: Formula): Formula {
  switch (f.k) {
    case 'const':
      return { k: 'const', value: !f.value };
    case 'atom':
      return { ...f, negated: !f.negated };
    case 'and':
    case 'or':
      return { k: f.k === 'and' ? 'or' : 'and', parts: f.parts.map(negation) };
    default:
      throw new Error('internal: the negation of a temporal formula is asked for');
  }
}

/** How many cases TLC makes of the question whether the temporal properties can be violated: it names their number. */

/** The number of branches in which TLC checks the temporal properties. It is 0 if they are trivially true, and undefined if there are too many cases. */
export function branchesOf(model: Model): number | undefined {
  const { liveness } = model;
  const program = compileProgram({ ...withoutProperties(model), liveness }, plainLayout(model.module), { temporal: 'as TLC' });
  const { temporal } = program;
  if (temporal === undefined) return undefined;
  const wrong: Formula = { k: 'or', parts: temporal.negated.map(({ formula }) => formula) };
  return branchesIn({ k: 'and', parts: [...temporal.fairness, wrong] })?.length;
}

/** Whether only a cycle can violate this property. For other properties, a finite path is a counterexample. */
export function isViolatedByCycles(model: Model, property: string): boolean {
  const { temporal } = compileProgram(model, plainLayout(model.module), { temporal: true });
  const formula = temporal?.negated.find(({ name }) => name === property)?.formula;
  return formula === undefined || partsOf(formula).some((f) => infinitelyOften(f) !== undefined || promisesForEver(f));
}

function partsOf(f: Formula): readonly Formula[] {
  return f.k === 'and' || f.k === 'or' ? f.parts.flatMap(partsOf) : [f];
}

/** Is there <> of something with [] in it? */
function promisesForEver(f: Formula): boolean {
  const hasAlways = (part: Formula): boolean =>
    part.k === 'always' || (part.k === 'eventually' ? hasAlways(part.body) : partsOf(part).some((one) => one !== part && hasAlways(one)));
  if (f.k === 'and' || f.k === 'or') return f.parts.some(promisesForEver);
  return f.k === 'eventually' ? hasAlways(f.body) : f.k === 'always' && promisesForEver(f.body);
}
