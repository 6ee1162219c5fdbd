/**
 * Decides whether a small formula of temporal logic is contradictory, whatever its atoms mean. A
 * formula that is too large counts as satisfiable.
 */
import { both, either, type Formula } from '../compile/program/temporal.ts';
import { type Automaton, automatonOf, casesOf, isImmediate, subformulas } from './automaton.ts';

/**
 * An automaton is exponential in the number of temporal operators, and the search for truth values
 * in the number of atoms.
 */
const MAX_OPERATORS = 8;
const MAX_CASES = 64;
const MAX_GUESSES = 1000;

export function isContradictory(formula: Formula): boolean {
  if (isImmediate(formula)) return !hasSolution(formula, { guesses: MAX_GUESSES });
  const cases = casesOf(formula);
  if (cases === undefined || cases.length > MAX_CASES) return false;
  return cases
    .map(both)
    .every((one) => operatorsIn(one) <= MAX_OPERATORS && isEmpty(automatonOf(one)));
}

/** The atoms of a formula, with repetitions. */
export function atomsIn(f: Formula): readonly number[] {
  if (f.k === 'const') return [];
  if (f.k === 'atom') return [f.atom];
  return 'parts' in f ? f.parts.flatMap(atomsIn) : atomsIn(f.body);
}

function operatorsIn(f: Formula): number {
  return subformulas(f).filter((part) => 'body' in part).length;
}

function hasSolution(f: Formula, budget: { guesses: number }): boolean {
  const [atom] = atomsIn(f);
  if (atom === undefined) return f.k !== 'const' || f.value;
  return (
    --budget.guesses < 0 ||
    [true, false].some((value) => hasSolution(assigned(f, atom, value), budget))
  );
}

function assigned(f: Formula, atom: number, value: boolean): Formula {
  if (f.k === 'atom' && f.atom === atom) return { k: 'const', value: value !== f.negated };
  return 'parts' in f
    ? (f.k === 'and' ? both : either)(f.parts.map((part) => assigned(part, atom, value)))
    : f;
}

/** Whether no reachable cycle visits every accepting set. */
function isEmpty({ nodes, initial, accepting }: Automaton): boolean {
  const isPossible = nodes.map(({ must }) => !isContradictory(both(must)));
  const reachedFrom = (starts: readonly number[]): ReadonlySet<number> => {
    const reached = new Set(starts.filter((n) => isPossible[n]));
    for (const n of reached)
      for (const next of nodes[n]?.next ?? []) if (isPossible[next] === true) reached.add(next);
    return reached;
  };
  const after = nodes.map(({ next }) => reachedFrom(next));
  return ![...reachedFrom(initial)].some((n) => {
    const component = [...(after[n] ?? [])].filter((other) => after[other]?.has(n));
    return component.length > 0 && accepting.every((set) => component.some((other) => set[other]));
  });
}
