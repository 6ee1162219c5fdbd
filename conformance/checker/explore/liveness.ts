/**
 * Liveness: checks that every fair behaviour satisfies a temporal property.
 *
 * A counterexample is infinite. In a finite state graph it can be written as a lasso: a path from
 * an initial state, and then a cycle that repeats for ever. Every state can stutter, so every state
 * is on a cycle, and only fairness rules such cycles out:
 *
 *     Init == x = 0        Next == x = 0 /\ x' = 1        Property == <>(x = 1)
 *
 * The negated property is `[](x # 1)`, and stuttering at x = 0 satisfies it. With `WF_x(Next)`, a
 * cycle must take `Next` or visit a state where `Next` is disabled. The cycle at x = 0 does
 * neither, so the property then holds.
 *
 * 1. The search records the graph, with the truth of each state predicate and action that the
 *    formulas contain (behaviour-graph.ts).
 * 2. Conjuncts such as `[]<>P`, `<>[]P`, WF and SF become a `Condition` on cycles: a cycle with an
 *    `often` edge needs a `then` edge. They stay out of the automaton, which can grow
 *    exponentially.
 * 3. The other conjuncts become an automaton (automaton.ts), which runs along the graph
 *    (product.ts).
 * 4. fair-components.ts looks in that product for a strongly connected component that the automaton
 *    accepts, and that meets all conditions.
 *
 * Invariant: `allow(F)` is true if and only if a fair lasso through the expanded states satisfies
 * F. So a lasso in a partial graph is already a counterexample, but only the whole graph can give a
 * pass. The edges must be real steps, so check.ts searches again without SYMMETRY and VIEW. If a
 * VIEW hides too many states for that, it uses the merged states and warns.
 *
 * Tests: "random graphs and formulas" in test/conformance/checker/explore/liveness.test.ts compares
 * the verdicts with evaluating each formula directly on lassos. In a user's run, the reference
 * interpreter confirms a counterexample (confirm.ts), but it cannot confirm a pass.
 */

import { compileProgram } from '../compile/program/program.ts';
import type { Formula } from '../compile/program/temporal.ts';
import { plainLayout } from '../compile/runtime/layout.ts';
import { type Model, withoutProperties } from '../semantics/model.ts';
import {
  automatonOf,
  countBranches,
  decidedEarly,
  infinitelyOften,
  inTheEndAlways,
  splitAt,
  subformulas,
} from './automaton.ts';
import { type BehaviourGraph, type EdgeSet, joinWords, set } from './behaviour-graph.ts';
import { type Demands, type Digraph, fairComponents } from './fair-components.ts';
import type { InParts } from './parts.ts';
import { type Lasso, Product } from './product.ts';

export const TRUE: Formula = { k: 'const', value: true };

/** If `often` is true of infinitely many steps, `then` must be. */
interface Condition {
  readonly often: Formula;
  readonly then: Formula;
}

/** A conjunction, split into conditions on cycles and the formulas that need an automaton. */
interface Question {
  readonly conditions: readonly Condition[];
  readonly others: readonly Formula[];
}

/**
 * The fair behaviours of a graph, as far as it has been recorded. Its fair components are found
 * once, for all properties.
 */
export class FairBehaviours {
  private readonly graph: BehaviourGraph;
  private readonly initial: number;
  private readonly assumed: Question;
  private readonly fairness: Demands;
  /** The edges that lie on a fair cycle. */
  private fairEdges: EdgeSet | undefined;

  /** @param initial behaviours start in this many first states */
  constructor(graph: BehaviourGraph, initial: number, assumed: readonly Formula[]) {
    this.graph = graph;
    this.initial = initial;
    this.assumed = questionOf(assumed);
    this.fairness = this.with({ each: [], alone: graph.where(TRUE) }, this.assumed.conditions);
  }

  /**
   * Whether a fair behaviour satisfies the formula. Each disjunct is asked on its own, which keeps
   * the automata small.
   */
  *allow(formula: Formula): InParts<boolean> {
    for (const one of splitAt(formula, 'or'))
      if (yield* this.answer(questionOf([one]))) return true;
    return false;
  }

  /** A fair behaviour that satisfies the formula, with the shortest way to its cycle. */
  *lasso(formula: Formula): InParts<Lasso | undefined> {
    if (!(yield* this.allow(formula))) return undefined;
    const { conditions, others } = questionOf([formula]);
    const product = new Product(
      this.graph,
      automatonOf(conjunction([...this.assumed.others, ...others])),
      yield* this.usable(conditions),
    );
    return yield* product.nearestLasso(this.initial, this.with(this.fairness, conditions));
  }

  private *answer({ conditions, others }: Question): InParts<boolean> {
    const { graph } = this;
    const usable = yield* this.usable(conditions);
    if (usable.every((word) => word === 0)) return false;

    const rest = [...this.assumed.others, ...others].filter((f) => !isConstant(f, true));
    const demands = this.with(this.fairness, conditions);
    if (rest.length === 0)
      return yield* fairComponents(subgraph(graph, usable), demands, () => true);

    // Every state is reachable, so <>F holds of a behaviour if F holds of one that starts anywhere.
    const formula = conjunction(rest);
    const startsAnywhere = formula.k === 'eventually';
    const product = new Product(
      graph,
      automatonOf(startsAnywhere ? formula.body : formula),
      usable,
    );
    if (!product.mayAccept()) return false;

    const reached = yield* product.explore(startsAnywhere ? graph.states : this.initial);
    return yield* fairComponents(reached, demands, () => true);
  }

  /** The edges that a fair cycle may use if it is to meet these conditions, too. */
  private *usable(conditions: readonly Condition[]): InParts<EdgeSet> {
    const { graph } = this;
    this.fairEdges ??= yield* this.onFairCycles();
    const usable = graph.where({
      k: 'and',
      parts: conditions.flatMap(({ often, then }) =>
        isConstant(then, false) ? [negation(often)] : [],
      ),
    });
    joinWords(usable, this.fairEdges, 0, 1, 0, true);
    return usable;
  }

  private *onFairCycles(): InParts<EdgeSet> {
    const all = subgraph(this.graph, this.graph.where(TRUE));
    const fair = this.graph.where(negation(TRUE));
    yield* fairComponents(all, this.fairness, (_, edges) => {
      for (let i = 0; i < edges.length; i++) set(fair, 0, edges[i] ?? 0);
      return false;
    });
    return fair;
  }

  private with(demands: Demands, conditions: readonly Condition[]): Demands {
    const { graph } = this;
    const alone = graph.where({
      k: 'and',
      parts: conditions.map(({ often, then }) => ({ k: 'or', parts: [negation(often), then] })),
    });
    joinWords(alone, demands.alone, 0, 1, 0, true);

    const more = conditions.map(({ often, then }) => ({
      often: isConstant(often, true) ? undefined : graph.where(often),
      then: graph.where(then),
    }));
    return { each: [...demands.each, ...more], alone };
  }
}

/**
 * The expanded states, with the edges of a set between them. A search of the result changes the
 * set.
 */
function subgraph({ states, first, to }: BehaviourGraph, usable: EdgeSet): Digraph {
  return {
    count: states,
    first,
    to,
    usable,
    over: undefined,
    places: new Int32Array(0),
    accepting: [],
  };
}

/**
 * The shortest path from one of the first `initial` states that violates a property however it
 * continues, which makes it a safety violation. Returns undefined if only an infinite behaviour
 * shows the violation.
 */
export function violationWithin(
  graph: BehaviourGraph,
  initial: number,
  assumed: readonly Formula[],
  negated: Formula,
): readonly number[] | undefined {
  const paths = decidedEarly([...assumed, negated]).flatMap((automaton) => {
    const path = new Product(graph, automaton, graph.where(negation(TRUE))).pathToFree(initial);
    return path === undefined ? [] : [path];
  });
  return paths.sort((a, b) => a.length - b.length)[0];
}

/**
 * Whether a formula holds for one infinite behaviour, regardless of the specification's fairness.
 */
export function isTrueOf(
  graph: BehaviourGraph,
  { prefix, cycle }: Lasso,
  formula: Formula,
): boolean {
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
        const state = states[at] ?? 0;
        const next = states[after(at)] ?? 0;
        let step = graph.begins(state);
        while (step < graph.ends(state) && graph.target(state, step) !== next) step++;
        return graph.satisfies(f, state, step < graph.ends(state) ? step : -1);
      }
    }
  };

  return holds(formula, 0);
}

/**
 * []<>P, <>[]P, and <>[]P \/ []<>Q, are conditions on cycles; for the rest there is an automaton.
 */
function questionOf(formulas: readonly Formula[]): Question {
  const conditions: Condition[] = [];
  const others: Formula[] = [];
  for (const f of splitAt(conjunction(formulas), 'and')) {
    const condition = conditionOf(f);
    if (condition === undefined) others.push(f);
    else conditions.push(condition);
  }
  return { conditions, others };
}

function conjunction(parts: readonly Formula[]): Formula {
  return parts.length === 1 && parts[0] !== undefined ? parts[0] : { k: 'and', parts };
}

function isConstant(f: Formula, value: boolean): boolean {
  return f.k === 'const' && f.value === value;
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
  return { often: q === undefined ? TRUE : negation(q), then: { k: 'or', parts: then } };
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

/**
 * The number of branches in which TLC checks the temporal properties. It is 0 if they are trivially
 * true, and undefined if there are too many cases.
 */
export function branchesOf(model: Model): number | undefined {
  const { liveness } = model;
  const program = compileProgram(
    { ...withoutProperties(model), liveness },
    plainLayout(model.module),
    { temporal: 'as TLC' },
  );
  const { temporal } = program;
  if (temporal === undefined) return undefined;

  const wrong: Formula = { k: 'or', parts: temporal.negated.map(({ formula }) => formula) };
  return countBranches({ k: 'and', parts: [...temporal.fairness, wrong] });
}

/**
 * Whether only a cycle can violate this property. For other properties, a finite path is a
 * counterexample.
 */
export function isViolatedByCycles(model: Model, property: string): boolean {
  const { temporal } = compileProgram(model, plainLayout(model.module), { temporal: true });
  const formula = temporal?.negated.find(({ name }) => name === property)?.formula;
  if (formula === undefined) return true;

  const promisesForEver = (f: Formula): boolean =>
    f.k === 'eventually' && subformulas(f).some(({ k }) => k === 'always');
  return (
    splitAt(formula, 'and', 'or').some((f) => infinitelyOften(f) !== undefined) ||
    subformulas(formula).some(promisesForEver)
  );
}
