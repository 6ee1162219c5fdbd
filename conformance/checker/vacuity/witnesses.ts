/**
 * Finds the parts of the properties that can be vacuous, and derives a witness for each. The
 * witness of `\A x \in S : P => Q` is a state in which P is true for some x. If the search finds
 * none, Q was never tested.
 */

import { nth } from '../common/cast.ts';
import { decisiveVariables } from '../compile/actions/possible.ts';
import type { Analysis } from '../compile/analysis/analysis.ts';
import { prim, unchangedOf } from '../compile/analysis/forms.ts';
import { someArgument } from '../compile/program/temporal-scope.ts';
import { isStandardText } from '../modules/index.ts';
import type { Expr, ExprOf, Named, OpSym } from '../semantics/ir.ts';
import { levelOf } from '../semantics/levels.ts';
import type { Model } from '../semantics/model.ts';
import { entered, levelIn, meaningOf, type Scope } from '../semantics/unfolding.ts';
import { Strings } from './strings.ts';

/** Where a formula is evaluated. */
export type Time = 'initial' | 'state' | 'step';

export interface Witness {
  /**
   * `=>` and `~>` need a true premise, `set` needs an element, `string` needs a value that equals
   * a string, and `subscript` needs a step that changes the v of `[A]_v`. The other two are never
   * reported: `branch` needs its conditions to hold, and `disabled` needs a state in which the
   * action of `<<A>>_v` is disabled.
   */
  readonly kind: '=>' | '~>' | 'set' | 'string' | 'subscript' | 'branch' | 'disabled';
  readonly property: string;
  /** The innermost conjunct around the part. */
  readonly conjunct: Conjunct;
  /** The outermost formula of which the part is only an alternative, if there is one. */
  readonly choice: Subformula | undefined;
  /** The premise, the set, the string, the subscript or the action. */
  readonly part: Expr;
  /** A closed formula that is false where the witness is found. */
  readonly absent: Expr;
  readonly time: Time;
  /**
   * For a step, the subscript of the action property. A step that does not change it is no witness.
   */
  readonly subscript: Expr | undefined;
  /**
   * Whether only the states within the constraints count. A temporal property sees no others, and
   * no step starts in them.
   */
  readonly needsExplored: boolean;
  /** The numbers of the witnesses of all enclosing parts. */
  readonly outer: readonly number[];
  /** The numbers of the witnesses that are found whenever this one is, in the same state. */
  readonly implied: readonly number[];
  /**
   * Set for the S of `\A x \in S : x \in T`, where T is constant. That only states a type, as
   * `S \subseteq T` does.
   */
  readonly isOfType: boolean;
  /** Whether the part is only evaluated under a condition. */
  readonly isGuarded: boolean;
  /** The calls that lead from the property to the part. */
  readonly calls: readonly Expr[];
}

/** A part of a property that must hold whatever the other parts are. It may be the whole. */
export interface Conjunct {
  /**
   * The path from the property, as in `Safe.Paid.2`. Each step is the definition that the conjunct
   * calls, or else its position.
   */
  readonly name: string;
  readonly x: Expr;
  readonly scope: Scope;
}

/** A subformula of a property, with the witnesses that it needs in order to be tested. */
export interface Subformula extends Pick<Witness, 'property' | 'outer'> {
  /** A `choice` holds if one of its operands does. */
  readonly kind: 'choice' | 'constant' | 'other';
  readonly operands: readonly Subformula[];
}

export interface Witnesses {
  readonly all: readonly Witness[];
  /** The outermost conjuncts of all properties. */
  readonly formulas: readonly Subformula[];
  /** The operands of `/\` in the invariants, outermost first. */
  readonly conjuncts: readonly (Conjunct & Pick<Witness, 'property'>)[];
  /** The properties that were too large to examine completely. */
  readonly truncated: ReadonlySet<string>;
}

/** The limits for one property. Chains of definitions can unfold to exponentially many parts. */
const MAX_VISITS = 20_000;
const MAX_WITNESSES = 500;

/** A quantifier, definition or condition around a part. */
interface Frame {
  readonly wrap: (x: Expr) => Expr;
  /** Set for a condition. `moves` is the condition that a step changes the v of `[A]_v`. */
  readonly guard?: 'constant' | 'varying' | 'moves';
}

/** Where a part of a property stands. */
interface Place
  extends Pick<
    Witness,
    'property' | 'conjunct' | 'choice' | 'time' | 'subscript' | 'outer' | 'implied' | 'calls'
  > {
  /** Whether the part belongs to a temporal property. */
  readonly isTemporal: boolean;
  readonly scope: Scope;
  readonly frames: readonly Frame[];
  /** The operands of the enclosing subformula, to which the part is added. */
  readonly operands: Subformula[];
  /** Whether the part stands under an odd number of negations. */
  readonly isNegated: boolean;
  /** Whether there are conditions around the part that no outer witness covers. */
  readonly isInBranch: boolean;
}

/** The witnesses of all properties. The order is the same in every thread. */
export function witnessesOf(model: Model, analysis: Analysis): Witnesses {
  const roots: readonly Root[] = [
    ...model.invariants.map((invariant): Root => ({ ...invariant, time: 'state' })),
    ...model.impliedInits.map((predicate): Root => ({ ...predicate, time: 'initial' })),
    ...model.impliedActions.map(
      ({ name, action, sub }): Root => ({ name, x: action, time: 'step', subscript: sub }),
    ),
    ...model.liveness.map((formula): Root => ({ ...formula, time: 'initial', isTemporal: true })),
  ];
  const finder = new Finder(analysis, new Strings(model, analysis));
  for (const root of roots) {
    const own = roots
      .filter(({ name }) => name === root.name)
      .sort(({ x: { loc: a } }, { x: { loc: b } }) => a.line - b.line || a.col - b.col);
    finder.property(root, own.length > 1 ? `${root.name}.${own.indexOf(root) + 1}` : root.name);
  }
  return finder;
}

/** An invariant, or a conjunct of a temporal property. */
interface Root extends Named {
  readonly time: Time;
  readonly subscript?: Expr;
  readonly isTemporal?: boolean;
}

const not = (x: Expr): Expr => prim('~', [x]);
const never = ({ loc }: Expr): Expr => ({ k: 'bool', value: false, loc });

class Finder implements Witnesses {
  readonly all: Witness[] = [];
  readonly formulas: Subformula[] = [];
  readonly conjuncts: Witnesses['conjuncts'][number][] = [];
  readonly truncated: Set<string> = new Set();
  private readonly analysis: Analysis;
  private readonly strings: Strings;
  private visits = 0;
  private first = 0;
  /** False for most properties, which spares a search of each of their conditions. */
  private hasLoneString = false;

  constructor(analysis: Analysis, strings: Strings) {
    this.analysis = analysis;
    this.strings = strings;
  }

  property({ name, x, time, subscript, isTemporal = false }: Root, path: string): void {
    this.visits = 0;
    this.first = this.all.length;
    this.hasLoneString = this.strings.comparedIn([x]).length > 0;
    const outside = {
      subscript,
      scope: undefined,
      frames: [],
      outer: [],
      implied: [],
      calls: [],
      operands: this.formulas,
    };
    const at: Place = {
      ...outside,
      property: name,
      conjunct: { name: path, x, scope: undefined },
      choice: undefined,
      time,
      isTemporal,
      isNegated: false,
      isInBranch: false,
    };
    this.visit(
      x,
      subscript === undefined ? at : inside(at, [this.add('subscript', subscript, never(x), at)]),
    );
  }

  private visit(x: Expr, place: Place): void {
    const { property, outer } = place;
    if (++this.visits > MAX_VISITS || this.all.length - this.first > MAX_WITNESSES)
      return void this.truncated.add(property);
    const kind = this.analysis.isClosedConstant(x)
      ? 'constant'
      : isChoice(x, place)
        ? 'choice'
        : 'other';
    const operands: Subformula[] = [];
    const formula: Subformula = { kind, property, outer, operands };
    place.operands.push(formula);
    if (kind === 'constant') return;

    const hasAlternatives = kind === 'choice' || (x.k === 'quant' && !isForAll(x, place));
    const choice = place.choice ?? (hasAlternatives ? formula : undefined);
    const at: Place = { ...place, operands, choice };
    switch (x.k) {
      case 'prim':
        return this.primitive(x, at);
      case 'quant':
        return this.quantifier(x, at);
      case 'if':
        return this.arms([{ guard: x.cond, value: x.then }], x.else, at);
      case 'case':
        return this.arms(x.arms, x.other, at);
      case 'boxAction':
        return this.boxAction(x, at);
      case 'angleAction':
        return this.angleAction(x, at);
      default:
        return this.enter(x, at);
    }
  }

  private primitive(x: ExprOf<'prim'>, at: Place): void {
    const [a, b] = x.args;
    if (a === undefined) return;
    if (x.op === '~') return this.visit(a, { ...at, isNegated: !at.isNegated });
    if (x.op === '/\\' || x.op === '\\/') return this.chain(x, at);
    if (x.op === '[]' || x.op === '<>') return this.visit(a, later(at));
    if (b !== undefined && !at.isNegated && (x.op === '=>' || x.op === '~>')) {
      const when = x.op === '~>' ? later : (place: Place): Place => place;
      const conclusion = when(this.premise(x.op, a, when(at)));
      this.conditions([a], conclusion);
      return this.visit(b, conclusion);
    }
    if (x.op === (at.isNegated ? '=' : '/=')) this.inequality(x, at);
    // Without a negation, a misspelt element only makes the property stronger.
    this.conditions(x.op === (at.isNegated ? '\\in' : '\\notin') ? [x] : x.args, at);
  }

  /** An operand is only evaluated if the earlier ones have not decided the result. */
  private chain(x: ExprOf<'prim'>, at: Place): void {
    const isAnd = x.op === '/\\';
    // The alternatives of an action are abstract actions, which a refinement need not take.
    if (isChoice(x, at) && at.time === 'step') return;
    let place = at;
    const operands = operandsOf(x, x.op);
    for (const [i, operand] of operands.entries()) {
      this.visit(operand, this.inConjunct(operands, i, place));
      if (at.choice !== undefined) place = this.branch(place, isAnd ? operand : not(operand));
    }
  }

  /** The place of one of several formulas that must all hold, unless they are in an alternative. */
  private inConjunct(all: readonly Expr[], i: number, at: Place): Place {
    if (at.choice !== undefined || all.length === 1) return at;
    const x = nth(all, i);
    const called = calledName(x);
    const isUnique =
      called !== undefined && all.filter((y) => calledName(y) === called).length === 1;
    const conjunct = {
      name: `${at.conjunct.name}.${isUnique ? called : i + 1}`,
      x,
      scope: at.scope,
    };
    if (at.time === 'state' && !at.isTemporal && !at.isNegated)
      this.conjuncts.push({ ...conjunct, property: at.property });
    return { ...at, conjunct };
  }

  /** `s # "typo"` is true whatever the specification does. */
  private inequality(x: ExprOf<'prim'>, at: Place): void {
    const text = x.args.map((y) => meaningOf(y, at.scope)).find((y) => y.k === 'str');
    if (text === undefined || !this.strings.isLone(text.value)) return;
    const place = this.reached(at, x);
    // The witness exists even then, because it closes the gap of another configuration.
    const absent = this.strings.isInConfiguration(text.value) ? never(x) : { ...x, op: '/=' };
    const { property, outer } = inside(place, [this.add('string', text, absent, place)]);
    at.operands.push({ kind: 'other', property, outer, operands: [] });
  }

  /**
   * A misspelt string may disable a part of a condition, such as an arm of an IF or one element of
   * a set, while the rest is still tested. So the text alone decides.
   */
  private conditions(formulas: readonly Expr[], at: Place): void {
    if (!this.hasLoneString) return;
    const outside: Place = {
      ...at,
      time: 'initial',
      subscript: undefined,
      frames: [],
      implied: [],
    };
    for (const text of this.strings.comparedIn(formulas)) {
      const isAbsent = !this.strings.isInConfiguration(text.value);
      this.add('string', text, { k: 'bool', value: isAbsent, loc: text.loc }, outside);
    }
  }

  private arms(arms: ExprOf<'case'>['arms'], other: Expr | undefined, at: Place): void {
    let rest = at;
    const values = [...arms.map(({ value }) => value), other ?? []].flat();
    for (const [i, { guard, value }] of arms.entries()) {
      this.conditions([guard], rest);
      this.visit(value, this.inConjunct(values, i, this.branch(rest, guard)));
      rest = this.branch(rest, not(guard));
    }
    if (other !== undefined) this.visit(other, this.inConjunct(values, arms.length, rest));
  }

  private quantifier(x: ExprOf<'quant'>, at: Place): void {
    // `~\E x \in S : TRUE` only states that S is empty.
    if (x.body.k === 'bool' || (!isForAll(x, at) && at.time === 'step')) return;
    const frames = [...at.frames, { wrap: (body: Expr): Expr => ({ ...x, q: 'A', body }) }];
    if (!isForAll(x, at)) return this.visit(x.body, { ...at, frames, isInBranch: true });
    // `P => ~\E x \in S : Q` often says that S has been cleared by then, so an empty S is the
    // expected case.
    if (at.isNegated && isGuarded(at))
      return this.visit(x.body, { ...at, frames, isInBranch: true });
    const place = this.reached(at, x);
    const isOfType = !at.isNegated && this.statesType(x.body);
    const sets = x.bounds.map((bound) => {
      const absent: Expr = { ...x, q: 'A', bounds: [bound], body: never(x) };
      return this.add('set', meaningOf(bound.set, at.scope), absent, place, isOfType);
    });
    this.conditions(
      x.bounds.map(({ set }) => set),
      inside(place, sets),
    );
    this.visit(x.body, { ...inside(place, sets), frames });
  }

  private statesType(x: Expr): boolean {
    if (x.k === 'quant') return x.q === 'A' && this.statesType(x.body);
    if (x.k !== 'prim') return false;
    if (x.op === '/\\') return x.args.every((y) => this.statesType(y));
    return ['\\in', '\\subseteq'].includes(x.op) && this.analysis.isClosedConstant(nth(x.args, 1));
  }

  /** Enters a LET, the argument of a parameter, or the definition that is called. */
  private enter(x: Expr, at: Place): void {
    // A witness cannot bind the parameters of an operator that was passed as an argument.
    const inner = x.k === 'call' && x.op.k === 'param' ? undefined : entered(x, at.scope);
    if (inner === undefined || isStandardText(inner.x.loc.source.text)) return;
    const calls = x.k === 'call' && x.op.name !== 'LAMBDA' ? [...at.calls, x] : at.calls;
    this.visit(inner.x, {
      ...at,
      scope: inner.scope,
      calls,
      frames: [...at.frames, { wrap: (part) => this.bound(part, x) }],
    });
  }

  /** Binds the names that a part takes from the LET or the call around it. */
  private bound(part: Expr, around: Expr): Expr {
    const free = this.analysis.free(part);
    if (around.k === 'let')
      return around.defs.some((d) => free.includes(d)) ? { ...around, body: part } : part;
    const op = around.k === 'call' ? around.op : undefined;
    if (around.k !== 'call' || op?.k !== 'op' || !op.params.some((p) => free.includes(p)))
      return part;
    // The copy is a local definition, because a part that was passed as an argument uses the
    // caller's names.
    const copy: OpSym = { ...op, name: 'WITNESS', module: '', body: part, captures: true };
    return { k: 'let', defs: [copy], body: { ...around, op: copy }, loc: around.loc };
  }

  private boxAction({ action, sub }: ExprOf<'boxAction'>, at: Place): void {
    if (at.time !== 'step' || at.isNegated) return;
    const place = this.reached(at, sub);
    const same = unchangedOf(sub);
    const moved = inside(place, [this.add('subscript', sub, same, place)]);
    const moves: Frame = { wrap: (body) => prim('=>', [not(same), body]), guard: 'moves' };
    this.visit(action, { ...moved, frames: [...moved.frames, moves] });
  }

  /** `[]<><<A>>_v` restates `WF_v(A)` if A has no guard and always changes v. */
  private angleAction(x: ExprOf<'angleAction'>, at: Place): void {
    if (!at.isTemporal || at.isNegated || decisiveVariables(this.analysis, x.action)?.length !== 0)
      return;
    const frames = at.frames.filter(({ guard }) => guard === undefined);
    this.add('disabled', x, prim('ENABLED', [x]), { ...at, frames, outer: [], implied: [] });
  }

  /** Adds the witness of a premise. @returns the place of the conclusion */
  private premise(kind: '=>' | '~>', x: Expr, at: Place): Place {
    const part = meaningOf(x, at.scope);
    // A literal argument switches a helper on or off on purpose.
    if (part !== x && part.k === 'bool') return this.branch(at, x);
    const needed = this.predicateIn(x);
    if (this.isTemporal(needed, at)) return at;
    const place = this.reached(at, x);
    if (needed === x) return this.guarded(inside(place, [this.add(kind, part, not(x), place)]), x);
    return { ...place, outer: [...place.outer, this.add(kind, needed, not(needed), later(place))] };
  }

  /** Strips `[]` and `<>`, because such a formula is false if its operand is never true. */
  private predicateIn(x: Expr): Expr {
    if (levelOf(x) < 3) return x;
    const operand = x.k === 'prim' && (x.op === '[]' || x.op === '<>') ? x.args[0] : undefined;
    const inner = x.k === 'call' && x.args.length === 0 ? this.analysis.inlined(x.op) : operand;
    return inner === undefined ? x : this.predicateIn(inner);
  }

  private isTemporal(x: Expr, { scope, time }: Place): boolean {
    return time !== 'step' && levelIn(x, scope) > 1;
  }

  /** Whether an expression reads a variable, possibly through an argument. */
  private varies(x: Expr, { scope }: Place): boolean {
    return someArgument(this.analysis, x, scope, (y) => this.analysis.varies(y));
  }

  private guarded(at: Place, condition: Expr): Place {
    const guard = this.varies(condition, at) ? 'varying' : 'constant';
    return {
      ...at,
      frames: [...at.frames, { wrap: (body) => prim('=>', [condition, body]), guard }],
    };
  }

  private branch(at: Place, condition: Expr): Place {
    return this.isTemporal(condition, at)
      ? at
      : { ...this.guarded(at, condition), isInBranch: true };
  }

  /**
   * Adds the witness of a branch. The parts of a branch that is never reached are not reported,
   * because the fault is not in them.
   */
  private reached(at: Place, part: Expr): Place {
    return at.isInBranch
      ? { ...inside(at, [this.add('branch', part, never(part), at)]), isInBranch: false }
      : at;
  }

  /** Adds a witness. @returns its number */
  private add(
    kind: Witness['kind'],
    part: Expr,
    formula: Expr,
    place: Place,
    isOfType = false,
  ): number {
    const at = kind === 'subscript' ? place : this.earliest(formula, place);
    const { property, conjunct, choice, time, subscript, outer, implied, calls } = at;
    return (
      this.all.push({
        kind,
        property,
        conjunct,
        choice,
        part,
        absent: closedAt(formula, at),
        time,
        subscript,
        needsExplored: at.isTemporal || time !== place.time,
        outer,
        implied,
        isOfType,
        isGuarded: isGuarded(at),
        calls,
      }) - 1
    );
  }

  /**
   * A condition of an action property that reads only the current state needs no step. In a final
   * state, the absence of a step is just what `[][done => done']_v` demands.
   */
  private earliest(formula: Expr, at: Place): Place {
    if (at.time !== 'step') return at;
    const before: Place = {
      ...at,
      time: 'state',
      subscript: undefined,
      implied: at.implied.filter((n) => nth(this.all, n).time === 'state'),
      frames: at.frames.filter(({ guard }) => guard !== 'moves'),
    };
    return this.analysis.hasPrime(closedAt(formula, before)) ? at : before;
  }
}

/** Wraps a formula in the quantifiers, definitions and conditions around its place. */
function closedAt(formula: Expr, { frames }: Place): Expr {
  return frames.reduceRight((body, { wrap }) => wrap(body), formula);
}

/** The operands of `a /\ b /\ c`, which the parser nests. */
function operandsOf(x: Expr, op: string): readonly Expr[] {
  const [first, ...rest] = x.k === 'prim' && x.op === op ? x.args : [];
  return first === undefined ? [x] : [...operandsOf(first, op), ...rest];
}

/** The definition that a formula calls, unless its name is an operator's symbol. */
function calledName(x: Expr): string | undefined {
  const name = x.k === 'call' ? (x.replaces ?? x.op).name : '';
  return /^[\w!]+$/.test(name) ? name : undefined;
}

function isForAll(x: ExprOf<'quant'>, { isNegated }: Place): boolean {
  return (x.q === 'A') !== isNegated;
}

function isChoice(x: Expr, { isNegated }: Place): boolean {
  return x.k === 'prim' && x.op === (isNegated ? '/\\' : '\\/');
}

function isGuarded({ frames }: Place): boolean {
  return frames.some(({ guard }) => guard !== undefined);
}

/** The place within the parts that have these witnesses. */
function inside(at: Place, witnesses: readonly number[]): Place {
  return { ...at, outer: [...at.outer, ...witnesses], implied: [...at.implied, ...witnesses] };
}

/** The place under a temporal operator. Conditions on an earlier state do not apply there. */
function later(at: Place): Place {
  return {
    ...at,
    time: 'state',
    implied: [],
    frames: at.frames.filter(({ guard }) => guard !== 'varying'),
  };
}
