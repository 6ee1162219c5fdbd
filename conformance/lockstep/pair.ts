/**
 * One pair (state of the code, state of the spec): are their labelled successors the same map, both ways? The heart of the
 * lockstep check; the exhaustive search, random walks and replay are different ways to choose the pairs.
 */
import { compare, none, type Tagged } from '../../src/core/index.ts';
import { TlaError, withPlace } from '../checker/common/errors.ts';
import type { Sink } from '../checker/internal.ts';
import type { OwedStep } from './binding.ts';
import { Recent } from './recent.ts';
import {
  type CodeSuccessor,
  type LeftOut,
  type Mismatch,
  type Pair,
  type Sides,
  type SpecState,
  STUTTER,
  type StepLabel,
} from './sides.ts';

/** Called for each step that is confirmed and that does not lead out of the constraints of the model; not for stutters. */
type OnMatch<S, A> = (c: CodeSuccessor<S, A>) => void;

/** What examines one pair after another; how, is a matter of the relation that is to be shown. */
export interface PairCheck<S, A> {
  /** The code's successors of the pair that was examined last. */
  readonly successors: readonly CodeSuccessor<S, A>[];
  /** What was found wrong with it. */
  readonly mismatches: readonly Mismatch<S, A>[];
  /** The steps that were confirmed. */
  readonly transitions: number;
  /** Examines a pair. @returns whether all is well @throws TlaError where the spec cannot be evaluated */
  compare(pair: Pair<S>): boolean;
}

/** Compares the successors of one pair after another. */
class Comparison<S, A extends Tagged> implements Sink, PairCheck<S, A> {
  /** The spec's action that is being evaluated; set by the program. */
  action = -1;
  /** Action properties are the business of the model check. */
  readonly steps = false;
  /** The code's successors of the pair that was compared last. */
  successors: CodeSuccessor<S, A>[] = [];
  /** What was found wrong with it. */
  mismatches: Mismatch<S, A>[] = [];
  /** Steps of the last pair that both sides took. */
  transitions = 0;
  private readonly sides: Sides<S, A>;
  private readonly onMatch: OnMatch<S, A> | undefined;
  private readonly constrained: boolean;
  /** Does the code take the spec's step, and with which steps that wait for the constraints to be evaluated? */
  private found = false;
  private fresh: CodeSuccessor<S, A>[] = [];
  private readonly rules: Rules<S, A>;

  constructor(sides: Sides<S, A>, onMatch?: OnMatch<S, A>) {
    this.sides = sides;
    this.onMatch = onMatch;
    this.constrained = sides.constraints.length > 0;
    this.rules = new Rules(sides);
  }

  offer(fpA: number, fpB: number): boolean {
    const label = this.sides.labelOfInstance[this.action];
    this.found = false;
    for (const c of this.successors) {
      if (c.label !== label || c.fpA !== fpA || c.fpB !== fpB) continue;
      // More than one action of the code may be the same step of the spec, and lead to states that are one to the spec.
      this.found = true;
      if (c.matched) continue;
      c.matched = true;
      this.transitions += 1;
      if (this.constrained) this.fresh.push(c);
      else this.onMatch?.(c);
    }
    // Only the predicates of a constraint need the complete next state, and reports.
    return !this.found || this.fresh.length > 0;
  }

  take(): void {
    if (!this.found) this.mismatches.push({ kind: 'spec-only', instance: this.action, values: this.sides.program.readT() });
    else if (this.sides.constraints.every((c) => c.holds())) for (const c of this.fresh) this.onMatch?.(c);
    this.fresh = [];
  }

  /** Compares one pair. @returns whether the two sides agree @throws TlaError where the spec cannot be evaluated */
  compare(pair: Pair<S>): boolean {
    const { sides } = this;
    const { program } = sides;
    this.successors = [];
    this.mismatches = [];
    this.transitions = 0;
    const refused: A[] = [];
    sides.codeSuccessors(pair, this.successors, this.mismatches, refused);
    sides.load(pair);
    program.setSink(this);
    withPlace(
      () => program.next(),
      () => program.position(),
    );
    for (const c of this.successors) {
      if (c.label === STUTTER) {
        if (c.fpA !== pair.fpA || c.fpB !== pair.fpB) this.mismatches.push({ kind: 'not-a-stutter', successor: c });
      } else if (!c.matched) this.mismatches.push({ kind: 'code-only', successor: c });
    }
    this.mismatches.push(...this.rules.broken(pair, this.successors, refused));
    return this.mismatches.length === 0;
  }
}

// One pair (state of the code, state of the spec), one way: can the spec take the steps that the binding claims for each step of the
// code, one after another, and does it arrive where the code does? What only the spec can do is no matter, unless the code owes it.

/** More states than this after one step of a sequence are not followed. */
const MAX_REACHED = 10_000;

/** Examines one pair after another. */
class Justification<S, A extends Tagged> implements PairCheck<S, A> {
  successors: CodeSuccessor<S, A>[] = [];
  mismatches: Mismatch<S, A>[] = [];
  /** Steps of the code that were confirmed. */
  transitions = 0;
  private readonly sides: Sides<S, A>;
  private readonly onMatch: OnMatch<S, A> | undefined;
  private readonly collector: Collector;
  private readonly debts: Debts<S, A>;
  private readonly known: SpecStates = new SpecStates();
  private readonly rules: Rules<S, A>;
  /** The state that is the program's current one. */
  private loaded: SpecState | undefined;

  constructor(sides: Sides<S, A>, onMatch?: OnMatch<S, A>) {
    const { program } = sides;
    this.sides = sides;
    this.onMatch = onMatch;
    this.collector = new Collector(() => program.readT());
    this.rules = new Rules(sides);
    this.debts = new Debts(sides, (from, label) => this.after(from, label));
  }

  compare(pair: Pair<S>): boolean {
    const { sides } = this;
    this.successors = [];
    this.mismatches = [];
    this.transitions = 0;
    const refused: A[] = [];
    sides.codeSuccessors(pair, this.successors, this.mismatches, refused);
    // Others use the program, too.
    this.loaded = undefined;
    sides.program.setSink(this.collector);
    for (const c of this.successors) this.justify(pair, c);
    if (sides.owed !== undefined) this.collect(pair, refused);
    this.mismatches.push(...this.rules.broken(pair, this.successors, refused));
    for (const c of this.successors) if (c.matched && c.label !== STUTTER && this.isWithin(pair, c)) this.onMatch?.(c);
    return this.mismatches.length === 0;
  }

  /** Looks for what the code has left out, in each of its steps and where it took none. */
  private collect(pair: Pair<S>, refused: readonly A[]): void {
    const found = [
      ...this.successors.filter((c) => c.matched).map((c) => this.debts.leftOut(c.action, pair, c, c.claim.steps)),
      ...refused.map((action) => this.debts.leftOut(action, pair, pair, [])),
    ];
    this.mismatches.push(...found.filter((m) => m !== undefined));
  }

  private justify(pair: Pair<S>, c: CodeSuccessor<S, A>): void {
    let reached: readonly SpecState[] = [pair];
    for (const [at, { label, text }] of c.claim.steps.entries()) {
      const next = distinct(reached.flatMap((from) => this.after(from, label)));
      if (next.length === 0) return void this.mismatches.push({ kind: 'no-sequence', successor: c, at, reached });
      if (next.length > MAX_REACHED)
        throw new TlaError('usage', `${text} leads to more than ${MAX_REACHED} states in one step of the code`);
      reached = next;
    }
    if (reached.some((s) => s.fpA === c.fpA && s.fpB === c.fpB)) {
      c.matched = true;
      this.transitions += 1;
    } else if (c.label === STUTTER) this.mismatches.push({ kind: 'not-a-stutter', successor: c });
    else this.mismatches.push({ kind: 'no-sequence', successor: c, at: c.claim.steps.length, reached });
  }

  /** Where the spec comes to from a state by the steps with a label. */
  private after(from: SpecState, label: number): readonly SpecState[] {
    const { after } = this.known.of(from);
    let found = after.get(label);
    if (found === undefined) {
      found = this.generated(from, label);
      after.set(label, found);
    }
    return found;
  }

  private generated(from: SpecState, label: number): readonly SpecState[] {
    const { sides, collector } = this;
    const { program } = sides;
    collector.found = undefined;
    withPlace(
      () => {
        if (this.loaded !== from) sides.load(from);
        this.loaded = from;
        for (const instance of sides.instancesOf(label)) program.step(instance);
      },
      () => program.position(),
    );
    return collector.found ?? none();
  }

  /** The constraints of the model judge the step of the code as a whole; what is between two steps of the spec is no state of it. */
  private isWithin(pair: Pair<S>, c: CodeSuccessor<S, A>): boolean {
    const { sides } = this;
    const { constraints, actionConstraints } = sides.program;
    if (sides.constraints.length === 0) return true;
    const facts = this.known.of(c);
    if (facts.isWithin === undefined || (facts.isWithin && actionConstraints.length > 0)) {
      if (this.loaded !== pair) sides.load(pair);
      this.loaded = pair;
      sides.project(c);
      facts.isWithin ??= constraints.every((p) => p.holds());
      return facts.isWithin && actionConstraints.every((p) => p.holds());
    }
    return facts.isWithin;
  }
}

function distinct(states: readonly SpecState[]): readonly SpecState[] {
  return states.length < 2 ? states : [...new Map(states.map((s) => [`${s.fpA},${s.fpB}`, s])).values()];
}

/** Collects the states that the program generates. */
class Collector implements Sink {
  action = -1;
  readonly steps = false;
  /** Mostly there are none, and then no list is made. */
  found: SpecState[] | undefined;
  private fpA = 0;
  private fpB = 0;
  private readonly values: () => readonly number[];

  constructor(values: () => readonly number[]) {
    this.values = values;
  }

  offer(fpA: number, fpB: number): boolean {
    this.fpA = fpA;
    this.fpB = fpB;
    return true;
  }

  take(): void {
    this.found ??= [];
    this.found.push({ values: this.values(), fpA: this.fpA, fpB: this.fpB });
  }
}

// What the code may not leave out: the steps that its binding says it owes, held against what the spec can still do.

/** Where the spec comes to from a state by the steps with a label. */
type After = (from: SpecState, label: number) => readonly SpecState[];

/** Looks for steps that the code has left out. */
class Debts<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;
  private readonly after: After;
  /** For parts of states, the steps that are impossible wherever the part is the same: most steps that are owed, in most states. */
  private readonly impossible: Recent<Set<number>> = new Recent(1 << 14);

  constructor(sides: Sides<S, A>, after: After) {
    this.sides = sides;
    this.after = after;
  }

  /** The first step that the code owes after an action, and has not taken. An action that it refuses leads nowhere. */
  leftOut(action: A, from: Pair<S>, to: Pair<S>, taken: readonly StepLabel[]): LeftOut<S, A> | undefined {
    const { sides } = this;
    // Several steps in a row are judged in the same state.
    let [place, judged] = [to.state, to];
    for (const owed of sides.owed?.(action, to.state, from.state) ?? []) {
      const step = sides.owedLabel(owed);
      if (step.label < 0 || this.isPaid(owed, taken)) continue;
      const wanted = owed.in ?? to.state;
      if (wanted !== place) [place, judged] = [wanted, wanted === to.state ? to : sides.specState(wanted, to)];
      const leads = this.leads(judged, step.label);
      if (leads.length > 0) return { kind: 'left-out', action, taken, step, reached: to, judged, leads };
    }
    return undefined;
  }

  /** Where a step leads to other states. */
  private leads(judged: Pair<S>, label: number): readonly SpecState[] {
    const decider = this.sides.deciderOf(label);
    const part = decider === undefined ? undefined : judged.parts[decider];
    let impossible = part && this.impossible.get(part);
    if (impossible?.has(label) === true) return none();
    const after = this.after(judged, label);
    if (part !== undefined && after.length === 0) {
      if (impossible === undefined) {
        impossible = new Set();
        this.impossible.set(part, impossible);
      }
      impossible.add(label);
    }
    return after.filter((s) => s.fpA !== judged.fpA || s.fpB !== judged.fpB);
  }

  private isPaid({ unless = [] }: OwedStep<S>, taken: readonly StepLabel[]): boolean {
    return unless.some((step) => {
      const { label } = this.sides.owedLabel(step);
      return taken.some((t) => t.label === label);
    });
  }
}

// What is known of states of the spec. Many steps of the code lead to the same one, and each of them asks there for the same steps and for the
// same constraints.

/** So many states are remembered: a search comes back to those of the level before. */
const REMEMBERED = 1 << 15;

/** What is known of one state. */
interface SpecStateFacts {
  readonly fpB: number;
  /** Where the spec comes to by the steps with a label. */
  readonly after: Map<number, readonly SpecState[]>;
  /** Do the constraints on states hold? */
  isWithin: boolean | undefined;
  /** Another state with the same first half of a fingerprint. */
  readonly other: SpecStateFacts | undefined;
}

/** Remembers states by their fingerprints. */
class SpecStates {
  private readonly known: Map<number, SpecStateFacts> = new Map();
  /** What was asked for last: one step of the code asks for several steps of the spec. */
  private lastState: SpecState | undefined;
  private last: SpecStateFacts | undefined;

  of(state: SpecState): SpecStateFacts {
    if (this.last === undefined || this.lastState !== state) {
      this.last = this.found(state);
      this.lastState = state;
    }
    return this.last;
  }

  private found({ fpA, fpB }: SpecState): SpecStateFacts {
    const first = this.known.get(fpA);
    for (let facts = first; facts !== undefined; facts = facts.other) if (facts.fpB === fpB) return facts;
    if (this.known.size >= REMEMBERED) this.known.clear();
    const facts: SpecStateFacts = { fpB, after: new Map(), isWithin: undefined, other: first };
    this.known.set(fpA, facts);
    return facts;
  }
}

// What a binding says of the code where the specification says nothing: what holds of the state that is the code's own, and what comes from
// outside and has to be ignored.

/** For the many bindings without rules. */
const NOTHING: readonly never[] = [];

/** Looks for rules that the code breaks. */
class Rules<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;

  constructor(sides: Sides<S, A>) {
    this.sides = sides;
  }

  /** All that is broken at a pair, by its successors, by the actions that it refuses, and by what strangers ask for. */
  broken(from: Pair<S>, successors: readonly CodeSuccessor<S, A>[], refused: readonly A[]): readonly Mismatch<S, A>[] {
    const { properties, strangers } = this.sides;
    if (properties === undefined && strangers === undefined) return NOTHING;
    const found = Object.entries(properties ?? {}).flatMap(([name, holds]) => {
      const judge = (action: A, to: Pair<S>): readonly Mismatch<S, A>[] => {
        const text = reasonOf(() => (holds(action, to.state, from.state) ? undefined : 'does not hold'));
        return text === undefined ? [] : [{ kind: 'broken', action, rule: name, text: `the code's own property ${name} ${text}`, to }];
      };
      return [...successors.flatMap((c) => judge(c.action, c)), ...refused.flatMap((action) => judge(action, from))];
    });
    const heeded = (strangers?.(from.state) ?? []).flatMap(({ in: state, action }): readonly Mismatch<S, A>[] => {
      const text = reasonOf(() => {
        const next = this.sides.code.next(state, action);
        return next === undefined || next === state || compare(next, state) === 0 ? undefined : 'changes something';
      });
      return text === undefined ? [] : [{ kind: 'broken', action, rule: 'strangers', text: `a request from a stranger ${text}`, to: from }];
    });
    return [...found, ...heeded];
  }
}

/** What went wrong; an error is as bad as any other answer. */
function reasonOf(judge: () => string | undefined): string | undefined {
  try {
    return judge();
  } catch (error) {
    return `fails (${error instanceof Error ? error.message : String(error)})`;
  }
}

// How pairs are examined, by the relation that a binding claims.

/** What examines the pairs of a binding. */
export function pairCheck<S, A extends Tagged>(sides: Sides<S, A>, onMatch?: OnMatch<S, A>): PairCheck<S, A> {
  switch (sides.relation) {
    case 'identical':
      return new Comparison(sides, onMatch);
    case 'refines':
      return new Justification(sides, onMatch);
  }
}
