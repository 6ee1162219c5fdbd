/**
 * Decides whether a graph has a behaviour that satisfies some temporal formulas. Unlike the
 * checker, it builds no automaton: it labels each state with every guess of which `<>` formulas
 * hold there, and looks for a cycle that keeps all promises.
 */
import { type Bound, bindings, evaluate, STATES } from './evaluate.ts';
import { make, operand, type Term } from './terms.ts';

export interface Graph {
  readonly initial: readonly number[];
  /** With the stuttering steps. */
  readonly steps: readonly (readonly [from: number, to: number])[];
  /** The known values of formulas, by state or step. */
  readonly tables: Map<string, number[]>;
}

/** The truth of a formula at a step of a behaviour. `guess` has a bit for each `<>` formula. */
type Truth = (step: number, guess: number) => boolean;

interface Edge {
  readonly from: number;
  readonly to: number;
  readonly step: number;
  readonly guess: number;
}

/** If a behaviour has infinitely many steps that ask, it must have infinitely many that answer. */
interface Duty {
  readonly asks: Truth;
  readonly answers: Truth;
}

const MAX_EVENTUALITIES = 7;

/** The conjuncts of a formula, through `/\` and `\A`. */
export function conjuncts(t: Term, bound: Bound = {}): readonly (readonly [Term, Bound])[] {
  if (t.level === 3 && t.op === 'and') return t.args.flatMap((part) => conjuncts(part, bound));
  if (t.level === 3 && t.op === 'all')
    return bindings(t, bound).flatMap((inner) => conjuncts(operand(t, 1), inner));
  return [[t, bound]];
}

class Formulas {
  /** The bodies of the `<>` formulas, inner ones first. */
  readonly eventualities: Truth[] = [];
  private readonly numbers = new Map<string, number>();
  private readonly graph: Graph;

  constructor(graph: Graph) {
    this.graph = graph;
  }

  truth(t: Term, bound: Bound): Truth {
    if (t.level < 3) {
      const key = keyOf(t, bound);
      const table = this.graph.tables.get(key) ?? [];
      this.graph.tables.set(key, table);
      return (step) => {
        const [from = 0, to = 0] = this.graph.steps[step] ?? [];
        const at = t.level < 2 ? from : from * STATES.length + to;
        table[at] ??= evaluate(t, from, to, bound);
        return table[at] === 1;
      };
    }
    const a = operand(t, 0);
    const same = (other: Term): Truth => this.truth(other, bound);
    const not = (other: Term): Term =>
      other.op === 'not' ? operand(other, 0) : make('not', other);
    const often = (other: Term): Term => make('always', make('eventually', other));
    switch (t.op) {
      case 'eventually': {
        const key = keyOf(a, bound);
        const bit = this.numbers.get(key) ?? this.eventualities.push(same(a)) - 1;
        this.numbers.set(key, bit);
        return (_, guess) => ((guess >> bit) & 1) === 1;
      }
      case 'not': {
        const body = same(a);
        return (step, guess) => !body(step, guess);
      }
      case 'and':
      case 'all':
      case 'or':
      case 'some': {
        const parts = t.binds
          ? bindings(t, bound).map((inner) => this.truth(operand(t, 1), inner))
          : t.args.map(same);
        const method = t.op === 'and' || t.op === 'all' ? 'every' : 'some';
        return (step, guess) => parts[method]((part) => part(step, guess));
      }
      case 'always':
        return same(make('not', make('eventually', not(a))));
      case '=>':
        return same(make('or', not(a), operand(t, 1)));
      case '<=>':
        return same(make('if', a, operand(t, 1), not(operand(t, 1))));
      case 'if':
        return same(make('or', make('and', a, operand(t, 1)), make('and', not(a), operand(t, 2))));
      case '~>':
        return same(make('always', make('=>', a, make('eventually', operand(t, 1)))));
      case 'WF':
        return same(often(make('=>', make('enabled', taken(t)), taken(t))));
      case 'SF':
        return same(make('=>', often(make('enabled', taken(t))), often(taken(t))));
      default:
        throw new Error(`${t.text} is no temporal formula`);
    }
  }
}

const keyOf = (t: Term, bound: Bound): string =>
  `${t.text} ${t.free.map(({ text }) => bound[text])}`;

const taken = (fairness: Term): Term => make('angle', ...fairness.args);

/** @returns undefined if the formulas are too large */
export function hasBehaviour(
  graph: Graph,
  all: readonly (readonly [Term, Bound])[],
): boolean | undefined {
  const formulas = new Formulas(graph);
  const duties: Duty[] = [];
  const atStart: Truth[] = [];
  for (const [t, bound] of all) {
    const truth = (part: Term): Truth => formulas.truth(part, bound);
    if (t.op === 'WF')
      duties.push({
        asks: () => true,
        answers: truth(make('=>', make('enabled', taken(t)), taken(t))),
      });
    else if (t.op === 'SF')
      duties.push({ asks: truth(make('enabled', taken(t))), answers: truth(taken(t)) });
    else atStart.push(truth(t));
  }
  const { eventualities } = formulas;
  const bits = eventualities.length;
  if (bits > MAX_EVENTUALITIES) return undefined;
  eventualities.forEach((body, bit) => {
    duties.push({ asks: (_, guess) => ((guess >> bit) & 1) === 1, answers: body });
  });
  // The guess before a step follows from the guess after it.
  const edges: Edge[] = [];
  graph.steps.forEach(([from, to], step) => {
    for (let after = 0; after < 1 << bits; after++) {
      const guess = eventualities.reduce(
        (known, body, bit) => (body(step, known) ? known | (1 << bit) : known),
        after,
      );
      edges.push({ from: (from << bits) | guess, to: (to << bits) | after, step, guess });
    }
  });
  const first = edges.filter(
    ({ from, step, guess }) =>
      graph.initial.includes(from >> bits) && atStart.every((one) => one(step, guess)),
  );
  return hasFairCycle(
    edges,
    first.map(({ to }) => to),
    duties,
  );
}

function hasFairCycle(
  edges: readonly Edge[],
  roots: readonly number[],
  duties: readonly Duty[],
): boolean {
  return components(edges, roots).some((inside) => {
    const unmet = duties.filter(
      ({ answers }) => !inside.some(({ step, guess }) => answers(step, guess)),
    );
    const rest = inside.filter(({ step, guess }) => !unmet.some(({ asks }) => asks(step, guess)));
    const starts = rest.map(({ from }) => from);
    return rest.length === inside.length || hasFairCycle(rest, starts, duties);
  });
}

/**
 * The edges within each strongly connected component that the roots reach, by Kosaraju's two
 * searches.
 */
function components(
  edges: readonly Edge[],
  roots: readonly number[],
): readonly (readonly Edge[])[] {
  const out = grouped(edges, ({ from }) => from);
  const into = grouped(edges, ({ to }) => to);
  const waiting = new Set<number>();
  const finished: number[] = [];
  const forward = (node: number): void => {
    if (waiting.has(node)) return;
    waiting.add(node);
    for (const { to } of out.get(node) ?? []) forward(to);
    finished.push(node);
  };
  roots.forEach(forward);
  const leaders = new Map<number, number>();
  const backward = (node: number, leader: number): void => {
    if (!waiting.delete(node)) return;
    leaders.set(node, leader);
    for (const { from } of into.get(node) ?? []) backward(from, leader);
  };
  for (const node of finished.reverse()) backward(node, node);
  const inside = edges.filter(
    ({ from, to }) => leaders.has(from) && leaders.get(from) === leaders.get(to),
  );
  return [...grouped(inside, ({ from }) => leaders.get(from) ?? 0).values()];
}

function grouped(
  edges: readonly Edge[],
  groupOf: (edge: Edge) => number,
): ReadonlyMap<number, readonly Edge[]> {
  const groups = new Map<number, Edge[]>();
  for (const edge of edges)
    if (groups.get(groupOf(edge))?.push(edge) === undefined) groups.set(groupOf(edge), [edge]);
  return groups;
}
