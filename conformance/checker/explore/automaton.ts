/**
 * Builds the automaton of a temporal formula. A behaviour satisfies the formula exactly if some run over it visits each accepting set infinitely often. The
 * construction follows R. Gerth, D. Peled, M. Vardi and P. Wolper, "Simple On-the-fly Automatic Verification of Linear Temporal Logic" (1995), for formulas of
 * [] and <>. Subformulas without temporal operators are not split.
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

/** Whether a formula depends only on the current step. */
export function isImmediate(f: Formula): boolean {
  switch (f.k) {
    case 'const':
    case 'atom':
      return true;
    case 'and':
    case 'or':
      return f.parts.every(isImmediate);
    case 'always':
    case 'eventually':
      return false;
  }
}

/** A node under construction, with its unprocessed formulas and its obligations for this step and the next. */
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
  for (let n = 0; n < drafts.length; n++) nextOf[n] = nodesFor([...(drafts[n]?.next.values() ?? [])]);
  const promises = eventualitiesOf(formula);
  return {
    nodes: drafts.map((d, n) => ({ must: d.must, next: nextOf[n] ?? [], isFree: d.now.size === 0 })),
    initial,
    // A node is accepting for `<>g` if it does not require `<>g`, or if g holds in it.
    accepting: promises.map((p) => drafts.map((d) => !d.now.has(keyOf(p)) || d.now.has(keyOf(p.body)))),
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
      return [...expand({ ...draft, todo: [f.body, ...todo], now }), ...expand({ ...draft, todo, now, next: later() })];
    default:
      return [];
  }
}

/** The subformulas `<>g`. */
function eventualitiesOf(formula: Formula): readonly (Formula & { readonly k: 'eventually' })[] {
  const found = new Map<string, Formula & { readonly k: 'eventually' }>();
  const visit = (f: Formula): void => {
    if (f.k === 'eventually') found.set(keyOf(f), f);
    if (f.k === 'and' || f.k === 'or') f.parts.forEach(visit);
    if (f.k === 'always' || f.k === 'eventually') visit(f.body);
  };
  visit(formula);
  return [...found.values()];
}

/** A unique key for a formula. */
function keyOf(f: Formula): string {
  switch (f.k) {
    case 'const':
      return String(f.value);
    case 'atom':
      return `${f.negated ? '!' : ''}${f.atom}`;
    case 'and':
    case 'or':
      return `${f.k}(${f.parts.map(keyOf).join(',')})`;
    case 'always':
      return `[](${keyOf(f.body)})`;
    case 'eventually':
      return `<>(${keyOf(f.body)})`;
  }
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

/** The conditions on the final cycle of a behaviour: every step satisfies `always`, and each formula in `often` holds for at least one step. */
export interface ErrorModel {
  readonly always: readonly Formula[];
  readonly often: readonly Formula[];
}

/** A group of cases that differ only in their conditions on the final cycle. */
export interface Branch {
  readonly temporal: readonly Formula[];
  readonly models: readonly ErrorModel[];
}

/** The branches of a formula, which TLC checks one after another; undefined where there are too many cases. */
export function branchesIn(formula: Formula): readonly Branch[] | undefined {
  const places = new Map<Formula, number>();
  const branches = new Map<string, { readonly temporal: readonly Formula[]; readonly models: ErrorModel[] }>();
  const cases = casesOf(formula);
  for (const one of cases ?? []) {
    const temporal = one.filter((f) => !isOfCycles(f));
    const key = temporal.map((f) => placedKey(f, places)).join(';');
    const branch = branches.get(key) ?? { temporal, models: [] };
    branches.set(key, branch);
    const ofCycles = (k: Formula['k']): readonly Formula[] => one.flatMap((f) => (f.k === k && isOfCycles(f) ? bodyWithin(f) : []));
    branch.models.push({ always: ofCycles('eventually'), often: ofCycles('always') });
  }
  return cases && [...branches.values()];
}

/** `P` of `[]<>P` and of `<>[]P`. */
function bodyWithin(f: Formula): readonly Formula[] {
  return 'body' in f && 'body' in f.body ? [f.body.body] : [];
}

/** As in TLC, each occurrence of an atom gets its own key. */
function placedKey(f: Formula, places: Map<Formula, number>): string {
  switch (f.k) {
    case 'const':
      return String(f.value);
    case 'atom':
      places.set(f, places.get(f) ?? places.size);
      return `${places.get(f)}`;
    case 'and':
    case 'or':
      return `${f.k}(${f.parts.map((part) => placedKey(part, places)).join(',')})`;
    default:
      return `${f.k}(${placedKey(f.body, places)})`;
  }
}

/**
 * Automata for the cases of a formula that a finite prefix can decide. TLC checks these during the search, and the cases that involve
 * fairness afterwards.
 */
export function decidedEarly(formulas: readonly Formula[]): readonly Automaton[] {
  // With fairness, every case depends on cycles, so skip the costly expansion.
  if (formulas.some((f) => casesOf(f)?.every((one) => one.some(isOfCycles)))) return [];
  const cases = casesOf({ k: 'and', parts: formulas }) ?? [];
  const automata = cases.filter((one) => !one.some(isOfCycles)).map((parts) => automatonOf({ k: 'and', parts }));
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
      if (one.length === 1 && first?.k === 'always' && first.body.k === 'eventually') often.push(first.body.body);
      else all.push(one);
    }
  }
  if (often.length === 0) return all;
  return [...all, [{ k: 'always', body: { k: 'eventually', body: { k: 'or', parts: often } } }]];
}

/** Whether a formula has the form `[]<>P` or `<>[]P`, which does not depend on any finite prefix. */
export function isOfCycles(f: Formula): boolean {
  if (f.k !== 'always' && f.k !== 'eventually') return false;
  const { body } = f;
  return body.k === (f.k === 'always' ? 'eventually' : 'always') && !isTemporal(body.body);
}

function isTemporal(f: Formula): boolean {
  return f.k === 'and' || f.k === 'or' ? f.parts.some(isTemporal) : f.k === 'always' || f.k === 'eventually';
}
