/**
 * Builds the automaton of a temporal formula. A behaviour satisfies the formula exactly if some run
 * over it visits each accepting set infinitely often. The construction follows R. Gerth, D. Peled,
 * M. Vardi and P. Wolper, "Simple On-the-fly Automatic Verification of Linear Temporal Logic"
 * (1995), for formulas of [] and <>. Subformulas without temporal operators are not split.
 */
import type { Formula } from '../compile/program/temporal.ts';

/** A state of an automaton. */
export interface Node {
  /** The formulas that a step must satisfy at this node. They contain neither [] nor <>. */
  readonly must: readonly Formula[];
  /** The numbers of the successor nodes. */
  readonly next: readonly number[];
  /** Whether every run that reaches this node is accepted, whatever follows. */
  readonly isFree: boolean;
}

/** A generalized Buechi automaton. */
export interface Automaton {
  readonly nodes: readonly Node[];
  readonly initial: readonly number[];
  /** For each accepting set, which nodes are in it. */
  readonly accepting: readonly (readonly boolean[])[];
}

function operandsOf(f: Formula): readonly Formula[] {
  if ('parts' in f) return f.parts;
  return 'body' in f ? [f.body] : [];
}

/** A formula and all formulas within it, outermost first. */
export function subformulas(f: Formula): readonly Formula[] {
  return [f, ...operandsOf(f).flatMap(subformulas)];
}

/** Splits a formula at these connectives, for example into its conjuncts. */
export function splitAt(f: Formula, ...connectives: readonly ('and' | 'or')[]): readonly Formula[] {
  return 'parts' in f && connectives.includes(f.k)
    ? f.parts.flatMap((part) => splitAt(part, ...connectives))
    : [f];
}

/** Whether a formula depends only on the current step. */
export function isImmediate(f: Formula): boolean {
  return f.k !== 'always' && f.k !== 'eventually' && operandsOf(f).every(isImmediate);
}

/**
 * A node under construction, with its unprocessed formulas and its obligations for this step and
 * the next.
 */
interface Draft {
  readonly todo: readonly Formula[];
  readonly now: ReadonlySet<string>;
  readonly must: readonly Formula[];
  readonly next: ReadonlyMap<string, Formula>;
}

/** Builds the automaton of a formula. */
export function automatonOf(formula: Formula): Automaton {
  const drafts: Draft[] = [];
  const numbers = new Map<string, number>();
  const nextOf: number[][] = [];
  /** The nodes in which all these formulas hold. */
  const nodesFor = (formulas: readonly Formula[]): number[] => {
    const found: number[] = [];
    for (const draft of expand({ todo: formulas, now: new Set(), must: [], next: new Map() })) {
      const key = `${[...draft.now].sort().join(';')} | ${[...draft.next.keys()].sort().join(';')}`;
      let n = numbers.get(key);
      if (n === undefined) {
        n = drafts.push(draft) - 1;
        numbers.set(key, n);
      }
      if (!found.includes(n)) found.push(n);
    }
    return found;
  };
  const initial = nodesFor([formula]);
  for (let n = 0; n < drafts.length; n++)
    nextOf[n] = nodesFor([...(drafts[n]?.next.values() ?? [])]);
  const eventualities = subformulas(formula).filter((f) => f.k === 'eventually');
  const promises = new Map(eventualities.map((f) => [keyOf(f), keyOf(f.body)]));
  return {
    nodes: drafts.map((d, n) => ({
      must: d.must,
      next: nextOf[n] ?? [],
      isFree: d.now.size === 0,
    })),
    initial,
    // A node is accepting for `<>g` if it does not require `<>g`, or if g holds in it.
    accepting: [...promises].map(([promise, body]) =>
      drafts.map((d) => !d.now.has(promise) || d.now.has(body)),
    ),
  };
}

/** All ways in which a draft can be completed. */
function expand(draft: Draft): readonly Draft[] {
  const [f, ...todo] = draft.todo;
  if (f === undefined) return [draft];
  const key = keyOf(f);
  if (draft.now.has(key)) return expand({ ...draft, todo });
  const now = new Set([...draft.now, key]);
  if (f.k === 'const') return f.value ? expand({ ...draft, todo }) : [];
  if (isImmediate(f)) return expand({ ...draft, todo, now, must: [...draft.must, f] });
  const later = (): ReadonlyMap<string, Formula> => new Map([...draft.next, [key, f]]);
  switch (f.k) {
    case 'and':
      return expand({ ...draft, todo: [...f.parts, ...todo], now });
    case 'or':
      return f.parts.flatMap((part) => expand({ ...draft, todo: [part, ...todo], now }));
    case 'always':
      return expand({ ...draft, todo: [f.body, ...todo], now, next: later() });
    case 'eventually':
      return [
        ...expand({ ...draft, todo: [f.body, ...todo], now }),
        ...expand({ ...draft, todo, now, next: later() }),
      ];
    default:
      return [];
  }
}

/** A unique key for a formula. */
function keyOf(f: Formula, atomKey?: (atom: Formula) => string): string {
  if (f.k === 'const') return String(f.value);
  if (f.k === 'atom') return atomKey?.(f) ?? `${f.negated ? '!' : ''}${f.atom}`;
  return `${f.k}(${operandsOf(f).map((part) => keyOf(part, atomKey))})`;
}

// Disjunctive normal form.

/** A conjunction. */
type Case = readonly Formula[];

/** The maximum number of cases. */
const MANY = 100_000;

/** The disjunctive normal form; undefined where there are too many cases. */
export function casesOf(f: Formula): readonly Case[] | undefined {
  switch (f.k) {
    case 'const':
      return f.value ? [[]] : [];
    case 'or':
      return joined(f.parts.map(casesOf));
    case 'and': {
      let all: readonly Case[] = [[]];
      for (const part of f.parts) {
        const more = casesOf(part);
        if (more === undefined || all.length * more.length > MANY) return undefined;
        all = all.flatMap((one) => more.map((other) => [...one, ...other]));
      }
      return all;
    }
    default:
      return [[f]];
  }
}

/**
 * Counts TLC's branches of a formula: the groups of cases that differ only in their conditions on
 * cycles. Undefined if there are too many cases.
 */
export function countBranches(formula: Formula): number | undefined {
  // TLC treats each occurrence of an atom as another atom.
  const occurrences = new Map<Formula, number>();
  const occurrenceKey = (atom: Formula): string => {
    if (!occurrences.has(atom)) occurrences.set(atom, occurrences.size);
    return String(occurrences.get(atom));
  };
  const keys = casesOf(formula)?.map((one) =>
    keyOf({ k: 'and', parts: one.filter((f) => !isOfCycles(f)) }, occurrenceKey),
  );
  return keys && new Set(keys).size;
}

/**
 * Automata for the cases of a formula that a finite prefix can decide. TLC checks these during the
 * search, and the cases that involve fairness afterwards.
 */
export function decidedEarly(formulas: readonly Formula[]): readonly Automaton[] {
  // With fairness, every case depends on cycles, so skip the costly expansion.
  if (formulas.some((f) => casesOf(f)?.every((one) => one.some(isOfCycles)))) return [];
  const cases = casesOf({ k: 'and', parts: formulas }) ?? [];
  const automata = cases
    .filter((one) => !one.some(isOfCycles))
    .map((parts) => automatonOf({ k: 'and', parts }));
  return automata.filter(({ nodes }) => nodes.some(({ isFree }) => isFree));
}

/** `[]<>P \/ []<>Q` is one case: `[]<>(P \/ Q)`. */
function joined(parts: readonly (readonly Case[] | undefined)[]): readonly Case[] | undefined {
  const all: Case[] = [];
  const often: Formula[] = [];
  for (const cases of parts) {
    if (cases === undefined) return undefined;
    for (const one of cases) {
      const [first] = one;
      if (one.length === 1 && first?.k === 'always' && first.body.k === 'eventually')
        often.push(first.body.body);
      else all.push(one);
    }
  }
  if (often.length === 0) return all;
  return [...all, [{ k: 'always', body: { k: 'eventually', body: { k: 'or', parts: often } } }]];
}

/**
 * Whether a formula has the form `[]<>P` or `<>[]P`, which does not depend on any finite prefix.
 */
function isOfCycles(f: Formula): boolean {
  return infinitelyOften(f) !== undefined || inTheEndAlways(f) !== undefined;
}

export function infinitelyOften(f: Formula): Formula | undefined {
  return f.k === 'always' && f.body.k === 'eventually' && isImmediate(f.body.body)
    ? f.body.body
    : undefined;
}

export function inTheEndAlways(f: Formula): Formula | undefined {
  return f.k === 'eventually' && f.body.k === 'always' && isImmediate(f.body.body)
    ? f.body.body
    : undefined;
}
