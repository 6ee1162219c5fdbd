/** A model as plain terms, and the answer that a checker must give for it. */
import { conjuncts, type Graph, hasBehaviour } from './behaviours.ts';
import { type Bound, evaluate, STATES } from './evaluate.ts';
import { make, operand, replaced, type Term } from './terms.ts';

export interface Claim {
  readonly keyword: 'INVARIANT' | 'PROPERTY' | 'ASSUME';
  readonly formula: Term;
}

export interface Meaning {
  readonly init: Term;
  readonly next: Term;
  readonly fairness: readonly Term[];
  readonly constraints: readonly Term[];
  readonly actionConstraints: readonly Term[];
  readonly claims: readonly Claim[];
  readonly checksDeadlock: boolean;
}

export interface Answer {
  readonly verdict:
    | 'ok'
    | 'safety'
    | 'liveness'
    | 'deadlock'
    | 'assumption'
    | 'refused'
    | 'error'
    | 'crash';
  /** The counts of a complete search. */
  readonly distinct?: number | undefined;
  readonly generated?: number | undefined;
  /** Whether the answer is from TLC 2.19 or earlier. */
  readonly isOld?: true;
  readonly message?: string | undefined;
}

interface Space extends Graph {
  readonly size: number;
  /** Safety is also checked on the states and steps that a constraint excludes. */
  readonly allInitial: readonly number[];
  readonly allSteps: Graph['steps'];
  readonly hasDeadlock: boolean;
  readonly verdicts: Map<string, Answer['verdict'] | undefined>;
}

/** The latest state spaces, because most questions are about the same one. */
const spaces = new Map<string, Space>();

export function spaceOf({ init, next, constraints, actionConstraints }: Meaning): Space {
  const key = [[init, next], constraints, actionConstraints]
    .map((terms) => terms.map(({ text }) => text))
    .join(';');
  const known = spaces.get(key);
  if (known !== undefined) return known;
  const isKept = (state: number): boolean =>
    constraints.every((t) => evaluate(t, state, state, {}));
  const allInitial = STATES.filter((state) => evaluate(init, state, state, {}));
  const initial = allInitial.filter(isKept);
  const reached = new Set(initial);
  const steps: [number, number][] = [];
  const allSteps: [number, number][] = [];
  let hasDeadlock = false;
  for (const from of reached) {
    const successors = STATES.filter((to) => evaluate(next, from, to, {}));
    hasDeadlock ||= successors.length === 0;
    steps.push([from, from]);
    for (const to of successors) {
      allSteps.push([from, to]);
      if (to === from || !isKept(to) || !actionConstraints.every((t) => evaluate(t, from, to, {})))
        continue;
      steps.push([from, to]);
      reached.add(to);
    }
  }
  const space = {
    initial,
    steps,
    size: reached.size,
    allInitial,
    allSteps,
    hasDeadlock,
    verdicts: new Map(),
    tables: new Map(),
  };
  if (spaces.size > 100) spaces.clear();
  spaces.set(key, space);
  return space;
}

/**
 * Whether a conjunct of a property holds, if it is one that is checked without regard to fairness.
 */
function isSafe(t: Term, bound: Bound, { allInitial, allSteps }: Space): boolean | undefined {
  if (t.level < 2) return allInitial.every((state) => evaluate(t, state, state, bound));
  const body = t.op === 'always' ? operand(t, 0) : t;
  if (body.level < 2)
    return [...allInitial, ...allSteps.map(([, to]) => to)].every((state) =>
      evaluate(body, state, state, bound),
    );
  return body.op === 'box'
    ? allSteps.every(([from, to]) => evaluate(body, from, to, bound))
    : undefined;
}

function judged(
  { keyword, formula }: Claim,
  fairness: readonly Term[],
  space: Space,
): Answer['verdict'] | undefined {
  if (keyword === 'ASSUME') return evaluate(formula, 0, 0, {}) ? 'ok' : 'assumption';
  if (keyword === 'INVARIANT') return isSafe(make('always', formula), {}, space) ? 'ok' : 'safety';
  const fair = fairness.flatMap((t) => conjuncts(t));
  const verdicts = conjuncts(formula).map(([t, bound]) => {
    const safe = isSafe(t, bound, space);
    if (safe === true) return 'ok';
    const isViolated = hasBehaviour(space, [...fair, [make('not', t), bound]]);
    // If no fair behaviour violates a safety property, the verdict depends on how far a checker
    // splits the formula.
    if (safe === false) return isViolated ? 'safety' : undefined;
    return isViolated === undefined ? undefined : isViolated ? 'liveness' : 'ok';
  });
  return only(verdicts);
}

/** With two kinds of violation, the verdict depends on the order of the search. */
function only(verdicts: readonly (Answer['verdict'] | undefined)[]): Answer['verdict'] | undefined {
  const bad = [...new Set(verdicts)].filter((verdict) => verdict !== 'ok');
  return bad.length === 0 ? 'ok' : bad.length === 1 ? bad[0] : undefined;
}

/** @returns undefined if several answers are right, or a formula is too large */
export function answerOf(meaning: Meaning): Answer | undefined {
  const space = spaceOf(meaning);
  const verdicts = meaning.claims.map((claim) => {
    const key = [
      claim.keyword,
      claim.formula.text,
      ...meaning.fairness.map(({ text }) => text),
    ].join();
    if (!space.verdicts.has(key)) space.verdicts.set(key, judged(claim, meaning.fairness, space));
    return space.verdicts.get(key);
  });
  const verdict = only([
    ...verdicts,
    meaning.checksDeadlock && space.hasDeadlock ? 'deadlock' : 'ok',
  ]);
  return verdict && { verdict, distinct: verdict === 'ok' ? space.size : undefined };
}

/** The model with one of its terms replaced. */
export function changed(meaning: Meaning, old: Term, by: Term): Meaning {
  const change = (t: Term): Term => replaced(t, (part) => (part === old ? by : undefined));
  return {
    ...meaning,
    init: change(meaning.init),
    next: change(meaning.next),
    fairness: meaning.fairness.map(change),
    constraints: meaning.constraints.map(change),
    actionConstraints: meaning.actionConstraints.map(change),
    claims: meaning.claims.map((claim) => ({ ...claim, formula: change(claim.formula) })),
  };
}
