/**
 * Particle tableaux of temporal formulas (Z. Manna and A. Pnueli, "Temporal Verification of Reactive Systems: Safety", 1995, section 5.5), with their nodes
 * in the order in which TLC has them: it decides which counterexample TLC comes upon first. Verdicts come from `automaton.ts`, whose automata are smaller.
 */
import type { Formula } from '../compile/program/temporal.ts';

export interface TableauNode {
  /** The formulas that must hold in a state at this node. */
  readonly holds: readonly Formula[];
  readonly next: readonly number[];
  /** For each eventuality, whether it is absent from this node or fulfilled here. */
  readonly keeps: readonly boolean[];
  /** Whether the node puts no conditions on later states. */
  readonly isFree: boolean;
}

export interface Tableau {
  readonly nodes: readonly TableauNode[];
  /** The number of initial nodes, which come first. */
  readonly initial: number;
}

/** The tableau for a formula that only has conditions on cycles. */
export const NO_TABLEAU: Tableau = { nodes: [{ holds: [], next: [0], keeps: [], isFree: false }], initial: 1 };

/** Formulas are numbered; the same formula has the same number. */
type Term =
  | { readonly k: 'now'; readonly formula: Formula }
  | { readonly k: 'and' | 'or'; readonly parts: readonly [number, number] }
  | { readonly k: 'always' | 'eventually' | 'next'; readonly body: number };

/** The formulas that must hold at one point of a behaviour. */
type Particle = readonly number[];

/** A formula that expands to a conjunction or disjunction of two others. */
type Rule = readonly [whole: number, left: number, right: number];

/** Larger tableaux would take too long. */
const MAX_NODES = 1000;

/** @returns undefined where there are too many nodes */
export function tableauOf(formulas: readonly Formula[]): Tableau | undefined {
  const terms = new Terms();
  const whole = terms.of({ k: 'and', parts: formulas });
  const particles = [...terms.particles([whole])];
  const initial = particles.length;
  const next: number[][] = [];
  for (let n = 0; n < particles.length; n++) {
    if (n > MAX_NODES) return undefined;
    next[n] = terms.particles(terms.later(particles[n] ?? [])).map((one) => {
      const known = particles.findIndex((other) => isSame(one, other));
      return known < 0 ? particles.push(one) - 1 : known;
    });
  }
  const promises = terms.promisesIn(whole);
  const nodes = particles.map((particle, n) => ({
    holds: terms.now(particle),
    next: next[n] ?? [],
    keeps: promises.map(([promise, body]) => !particle.includes(promise) || particle.includes(body)),
    isFree: particle.length === 0,
  }));
  return { nodes, initial };
}

function isSame(a: Particle, b: Particle): boolean {
  return a.every((term) => b.includes(term)) && b.every((term) => a.includes(term));
}

class Terms {
  private readonly all: Term[] = [];
  private readonly numbers = new Map<string, number>();
  /** Each occurrence of an atom is a separate term. */
  private readonly places = new Map<Formula, number>();

  of(f: Formula): number {
    switch (f.k) {
      case 'and':
      case 'or':
        return this.halved(f.k, f.parts);
      case 'always':
      case 'eventually':
        return this.number({ k: f.k, body: this.of(f.body) });
      case 'const':
        return this.number({ k: 'now', formula: f }, String(f.value));
      case 'atom': {
        const place = this.places.get(f) ?? this.places.size;
        this.places.set(f, place);
        return this.number({ k: 'now', formula: f }, `at ${place}`);
      }
    }
  }

  /** Conjunctions and disjunctions of two parts each. */
  private halved(k: 'and' | 'or', parts: readonly Formula[]): number {
    const [first, ...others] = parts;
    if (first !== undefined && others.length === 0) return this.of(first);
    const middle = parts.length >> 1;
    return this.number({ k, parts: [this.halved(k, parts.slice(0, middle)), this.halved(k, parts.slice(middle))] });
  }

  private number(term: Term, key = JSON.stringify(term)): number {
    const known = this.numbers.get(key);
    if (known !== undefined) return known;
    const n = this.all.push(term) - 1;
    this.numbers.set(key, n);
    return n;
  }

  private next(body: number): number {
    return this.number({ k: 'next', body });
  }

  /** The formulas of a particle that constrain the current state. */
  now(particle: Particle): readonly Formula[] {
    return particle.flatMap((n) => {
      const term = this.all[n];
      return term?.k === 'now' ? [term.formula] : [];
    });
  }

  /** The formulas that a particle requires of the next state. */
  later(particle: Particle): Particle {
    return particle.flatMap((n) => {
      const term = this.all[n];
      return term?.k === 'next' ? [term.body] : [];
    });
  }

  /** The formulas `<>p` within a formula, each with its `p`. */
  promisesIn(whole: number): readonly (readonly [promise: number, body: number])[] {
    const found = new Map<number, number>();
    const visit = (n: number): void => {
      const term = this.all[n];
      if (term === undefined || term.k === 'now') return;
      if (term.k === 'eventually') found.set(n, term.body);
      if ('parts' in term) term.parts.forEach(visit);
      else visit(term.body);
    };
    visit(whole);
    return [...found];
  }

  /** All particles in which these formulas hold. */
  particles(formulas: Particle): readonly Particle[] {
    const both: Rule[] = [];
    const either: Rule[] = [];
    const todo = [...formulas];
    for (let n = todo.pop(); n !== undefined; n = todo.pop()) {
      const rule = this.ruleOf(n);
      if (rule !== undefined) (this.isBoth(n) ? both : either).push(rule);
      const term = this.all[n];
      if (term === undefined || term.k === 'now') continue;
      todo.push(...('parts' in term ? term.parts : [term.body]));
    }
    return this.closed(formulas, both, either);
  }

  private isBoth(n: number): boolean {
    const k = this.all[n]?.k;
    return k === 'and' || k === 'always';
  }

  /** `[]p` is p and next `[]p`; `<>p` is p or next `<>p`. */
  private ruleOf(n: number): Rule | undefined {
    const term = this.all[n];
    if (term === undefined || term.k === 'now' || term.k === 'next') return undefined;
    return 'parts' in term ? [n, ...term.parts] : [n, term.body, this.next(n)];
  }

  private closed(formulas: Particle, both: readonly Rule[], either: readonly Rule[]): readonly Particle[] {
    const here = [...formulas];
    for (let i = 0; i < here.length; i++) {
      const rule = this.isBoth(here[i] ?? -1) ? this.ruleOf(here[i] ?? -1) : undefined;
      if (rule !== undefined) here.push(...rule.slice(1).filter((part) => !here.includes(part)));
    }
    // Add each formula that follows from its parts.
    for (let before = -1; before < here.length; ) {
      before = here.length;
      for (const [whole, left, right] of both) if (here.includes(left) && here.includes(right) && !here.includes(whole)) here.push(whole);
    }
    for (const n of here) {
      const rule = this.isBoth(n) ? undefined : this.ruleOf(n);
      if (rule === undefined || here.includes(rule[1]) || here.includes(rule[2])) continue;
      const one = this.closed([...here, rule[1]], both, either);
      const other = this.closed([...here, rule[2]], both, either);
      return [...one.filter((particle) => !other.some((same) => isSame(particle, same))), ...other];
    }
    const implied = either.find(([whole, left, right]) => (here.includes(left) || here.includes(right)) && !here.includes(whole));
    return implied === undefined ? [here] : this.closed([...here, implied[0]], both, either);
  }
}
