/**
 * Random plain models: a few actions, fairness, and claims that a small change would make true or
 * false.
 */
import type { Tape } from '../oracle/tape.ts';
import { pick, several, shuffled } from './chance.ts';
import { answerOf, type Claim, type Meaning, spaceOf } from './meaning.ts';
import { mirrored, mutant } from './mutants.ts';
import {
  boundName,
  joined,
  literal,
  make,
  SIZE,
  type Term,
  term,
  VARIABLES,
  X,
  Y,
} from './terms.ts';

type Names = readonly Term[];

export class Models {
  private readonly tape: Tape;
  /** Whether to use formulas that only Lockstep can check. */
  private readonly isBeyondTlc: boolean;
  /**
   * Whether to aim at cycles that are fair only because they avoid the states in which an action is
   * enabled.
   */
  private readonly isStrong: boolean;
  /** The set of most quantifiers, so that they can share a definition. */
  private readonly usual: Term;
  private actions: readonly Term[] = [];
  /** The action of a process, if the model has processes. */
  private process: { readonly name: Term; readonly action: Term } | undefined;

  constructor(tape: Tape, isBeyondTlc: boolean, isStrong: boolean) {
    this.isStrong = isStrong;
    this.tape = tape;
    this.isBeyondTlc = isBeyondTlc;
    this.usual = this.set([]);
  }

  private constant(names: Names): Term {
    return names.length > 0 && !this.tape.rarely(4)
      ? pick(this.tape, names)
      : literal(this.tape.below(SIZE));
  }

  private set(names: Names): Term {
    const items = shuffled(this.tape, [0, 1, 2, 3].map(literal)).slice(
      0,
      this.tape.of([2, 2, 2, 3, 1]),
    );
    return make(
      'set',
      ...items.map((item, i) => (i === 0 && names.length > 0 ? pick(this.tape, names) : item)),
    );
  }

  private variable(): Term {
    return this.tape.of([X, Y]);
  }

  private number(names: Names): Term {
    return this.tape.one(
      () => this.constant(names),
      () => this.constant(names),
      () => make('sum', this.variable(), this.constant(names)),
      () => make('sum', this.variable(), literal(1)),
      () => this.variable(),
      () => make('if', this.comparison(names), this.constant(names), this.variable()),
    );
  }

  private comparison(names: Names): Term {
    const v = this.variable();
    return this.tape.one(
      () => make('=', v, this.constant(names)),
      () => make(this.tape.of(['=', '#', '<', '<=']), v, this.constant(names)),
      () => make(this.tape.of(['=', '#', '<', '<=']), v, v === X ? Y : X),
      () => make('in', v, this.set(names)),
      () =>
        make(
          this.tape.of(['=', '#', '<']),
          make('sum', v, this.tape.rarely(2) ? Y : this.constant(names)),
          this.constant(names),
        ),
    );
  }

  private quantified(op: 'all' | 'some', names: Names, body: (names: Names) => Term): Term {
    const name = boundName(this.tape.name('i'));
    return term(
      op,
      [this.tape.rarely(4) ? this.set(names) : this.usual, body([...names, name])],
      name,
    );
  }

  private predicate(names: Names, depth = 1): Term {
    const { tape } = this;
    const part = (inner = names): Term => this.predicate(inner, depth - 1);
    if (depth === 0 || tape.rarely(2)) return this.comparison(names);
    return tape.one(
      () => make(tape.of(['and', 'or', '=>', '<=>']), part(), part()),
      () => make(tape.of(['and', 'or']), part(), part()),
      () => make('not', part()),
      () => this.quantified(tape.of(['all', 'some']), names, part),
      () => make('enabled', this.knownAction(names)),
      () => make('enabled', make('and', pick(tape, this.actions), this.change(names))),
      () => make('enabled', make('angle', pick(tape, this.actions), this.subscript())),
    );
  }

  private predicateOrConstant(names: Names): Term {
    if (!this.tape.rarely(names.length > 0 ? 2 : 5)) return this.predicate(names);
    return make(this.tape.of(['=', '#', '<']), this.constant(names), this.constant([]));
  }

  /** An action that assigns both variables. */
  private action(names: Names): Term {
    const { tape } = this;
    const moves = tape.of([[X], [Y], [X], [Y], [X, Y]]);
    const assignment = (v: Term): Term => {
      if (!moves.includes(v)) return tape.rarely(3) ? make('becomes', v, v) : make('unchanged', v);
      return tape.rarely(8)
        ? make('becomesOneOf', v, this.set(names))
        : make('becomes', v, this.number(names));
    };
    return make(
      'and',
      ...several(tape, tape.rarely(8) ? 0 : 1, tape.of([1, 1, 2]), () => this.comparison(names)),
      ...[X, Y].map(assignment),
    );
  }

  /** A test of a step, which assigns nothing. */
  private change(names: Names): Term {
    const v = this.variable();
    return this.tape.one(
      () =>
        make(
          this.tape.of(['<', '<=', '#', '=']),
          make('prime', v),
          this.tape.rarely(3) ? this.number(names) : v,
        ),
      () => make(this.tape.of(['<', '<=']), v, make('prime', v)),
      () => make('unchanged', this.tape.rarely(2) ? v : make('sum', X, Y)),
      () =>
        make(
          this.tape.of(['=>', 'or', 'and']),
          this.comparison(names),
          make('prime', this.comparison(names)),
        ),
    );
  }

  /** Mostly a part of the next-state relation. */
  private knownAction(names: Names): Term {
    const { tape, actions } = this;
    return tape.one(
      () => pick(tape, actions),
      () => pick(tape, actions),
      () => pick(tape, actions),
      () => joined('or', shuffled(tape, actions).slice(0, 2)),
      () => joined('or', actions),
      () => make('and', this.comparison(names), pick(tape, actions)),
      () => (tape.rarely(2) ? this.action(names) : pick(tape, actions)),
    );
  }

  private subscript(): Term {
    return this.tape.rarely(4)
      ? this.tape.of([X, Y, X, Y, make('sum', X, Y), make('tuple', Y)])
      : VARIABLES;
  }

  private step(op: 'box' | 'angle', names: Names): Term {
    return make(
      op,
      this.tape.rarely(2) ? this.knownAction(names) : this.change(names),
      this.subscript(),
    );
  }

  private fair(names: Names): Term {
    const { tape, process } = this;
    const op = tape.of<'WF' | 'SF'>(['WF', 'SF']);
    if (process === undefined || names.includes(process.name) || !tape.rarely(3))
      return make(op, this.knownAction(names), this.subscript());
    return term('all', [this.usual, make(op, process.action, this.subscript())], process.name);
  }

  /** A temporal formula without actions. */
  private ofStates(names: Names, depth: number): Term {
    const { tape } = this;
    const part = (inner = names): Term =>
      depth > 0 && !tape.rarely(3)
        ? this.ofStates(inner, depth - 1)
        : tape.rarely(12)
          ? this.predicateOrConstant(inner)
          : this.predicate(inner);
    if (this.isBeyondTlc && tape.rarely(8))
      return tape.rarely(2)
        ? make('eventually', this.step('angle', names))
        : make('always', this.step('box', names));
    if (depth > 0 && tape.rarely(3))
      return this.combined(names, (inner) => this.ofStates(inner, depth - 1));
    return tape.one(
      () => make('eventually', part()),
      () => make('always', part()),
      () => make('~>', part(), part()),
      () => make('always', make('eventually', part())),
      () => make('eventually', make('always', part())),
      () =>
        make(
          'always',
          make('=>', this.predicate(names), make(tape.of(['always', 'eventually']), part())),
        ),
    );
  }

  private combined(names: Names, part: (names: Names) => Term): Term {
    const { tape } = this;
    const either = (): Term => (tape.rarely(4) ? this.predicateOrConstant(names) : part(names));
    return tape.one(
      () => make(tape.of(['and', 'or', '=>']), either(), part(names)),
      () => make(tape.of(['and', 'or', '=>', 'or']), part(names), either()),
      () =>
        this.isBeyondTlc || tape.rarely(4)
          ? make('<=>', either(), part(names))
          : make('not', part(names)),
      () => make('not', part(names)),
      () =>
        make(
          'if',
          tape.rarely(3) ? part(names) : this.predicateOrConstant(names),
          part(names),
          either(),
        ),
      () => this.quantified(tape.of(['all', 'some']), names, part),
    );
  }

  private liveness(names: Names, depth: number): Term {
    const { tape } = this;
    if (depth > 0 && tape.rarely(2))
      return this.combined(names, (inner) => this.liveness(inner, depth - 1));
    return tape.one(
      () => this.ofStates(names, 0),
      () => this.ofStates(names, depth),
      () => this.ofStates(names, depth),
      () => this.fair(names),
      () =>
        make('always', make('=>', this.predicate(names), make('always', this.predicate(names)))),
      () =>
        tape.rarely(2)
          ? make('always', make('eventually', this.step('angle', names)))
          : this.ofStates(names, 1),
      () =>
        tape.rarely(2)
          ? make('eventually', make('always', this.step('box', names)))
          : this.ofStates(names, 1),
    );
  }

  /** A property that the checker splits into conjuncts. */
  private conjunction(names: Names, depth: number): Term {
    const { tape } = this;
    const part = (inner = names): Term => this.conjunction(inner, depth - 1);
    const relation = (): Term =>
      make(
        tape.of(['#', '<=', '=']),
        make('sum', this.variable(), this.constant(names)),
        this.number(names),
      );
    if (depth > 0)
      return tape.one(
        () => this.quantified('all', names, part),
        () => this.quantified('all', names, part),
        () => make('and', tape.rarely(3) ? this.predicate(names) : part(), part()),
      );
    const [a, b] = names.slice(-2);
    if (a !== undefined && b !== undefined && !tape.rarely(3))
      return make(
        'always',
        make(
          tape.of(['=>', 'or']),
          make(tape.of(['=', '#', '<']), X, a),
          make(tape.of(['=', '#', '<']), Y, b),
        ),
      );
    return tape.one(
      () => make('always', make('or', relation(), this.predicate(names))),
      () => make('always', this.step('box', names)),
      () => this.liveness(names, 0),
    );
  }

  /** A property of all pairs of a set, which often holds for the pairs of equal elements. */
  private ofPairs(): Term {
    const { tape } = this;
    const a = boundName(tape.name('i'));
    const b = boundName(tape.name('i'));
    const v = this.variable();
    const op = tape.of<'=' | '<' | '<='>(['=', '<', '<=']);
    const relation = make('=>', make(op, v, a), make('or', make(op, v, b), this.predicate([a, b])));
    const body = tape.rarely(4) ? this.conjunction([a, b], 0) : make('always', relation);
    return term('all', [this.usual, term('all', [this.usual, body], b)], a);
  }

  /** The specification of a similar system. */
  private refined(init: Term): Term {
    const { tape, actions } = this;
    const next = joined('or', tape.rarely(2) ? actions : [...actions.slice(1), this.change([])]);
    return make(
      'and',
      init,
      make('always', make('box', next, this.subscript())),
      ...several(tape, 0, 2, () => this.fair([])),
    );
  }

  private claim(init: Term): () => Claim {
    const { tape } = this;
    const property = (formula: () => Term) => (): Claim => ({
      keyword: 'PROPERTY',
      formula: formula(),
    });
    if (this.isStrong) return property(() => this.liveness([], tape.below(2)));
    if (tape.rarely(20))
      return () => ({
        keyword: 'ASSUME',
        formula: make(
          tape.of(['<', '#']),
          make('sum', this.constant([]), literal(1)),
          this.constant([]),
        ),
      });
    return tape.of([
      (): Claim => ({
        keyword: 'INVARIANT',
        formula: make('or', this.predicate([], 2), this.predicate([])),
      }),
      property(() => this.conjunction([], tape.of([0, 1, 2, 2]))),
      property(() => this.ofPairs()),
      property(() =>
        this.quantified(tape.of(['all', 'all', 'some']), [], (names) => this.ofStates(names, 0)),
      ),
      property(() => this.refined(init)),
      property(() => this.liveness([], 0)),
      property(() => this.liveness([], 1)),
      property(() => this.liveness([], 2)),
      property(() => this.liveness([], 2)),
    ]);
  }

  private system(): Meaning {
    const { tape } = this;
    const name = boundName(tape.name('i'));
    this.process = tape.rarely(2) ? { name, action: this.action([name]) } : undefined;
    const first = several(tape, 2, 4, () => this.action([]));
    const twins = first.slice(0, tape.below(2)).map(mirrored);
    this.actions = [
      ...first,
      ...twins,
      ...(this.process ? [term('some', [this.usual, this.process.action], name)] : []),
    ];
    const start = (v: Term): Term =>
      tape.rarely(4) ? make('in', v, this.set([])) : make('=', v, this.constant([]));
    const condition = (): Term => (tape.rarely(8) ? this.liveness([], 1) : this.fair([]));
    // TLC takes `[]P` and `[][A]_v` for other parts of a specification.
    const isFairness = ({ op, text }: Term): boolean =>
      op !== 'and' && !/^(\(\\A [^:]*: )*\(\[\](?!\(<>)/.test(text);
    const progress = tape.rarely(2) ? [make('WF', joined('or', this.actions), VARIABLES)] : [];
    // Such an action is seldom a step of the model, so a fair cycle must avoid the few states that
    // enable it.
    const rare = (): Term => {
      const v = this.variable();
      return make(
        'SF',
        make(
          'and',
          make('=', X, this.constant([])),
          make(tape.of(['=', '#']), Y, this.constant([])),
          make('becomesOneOf', v, this.set([])),
        ),
        v,
      );
    };
    const conditions = this.isStrong
      ? [
          make('WF', joined('or', this.actions), VARIABLES),
          ...several(tape, 2, 3, rare),
          ...several(tape, 0, 1, () => this.fair([])),
        ]
      : [...progress, ...several(tape, 0, 3, condition).filter(isFairness)];
    return {
      init: make('and', start(X), start(Y)),
      next: joined('or', this.actions),
      fairness: [...(tape.rarely(6) ? [] : conditions), ...(tape.rarely(8) ? [literal(true)] : [])],
      constraints: tape.rarely(8) ? [make('or', this.predicate([]), this.comparison([]))] : [],
      actionConstraints: tape.rarely(10) ? [make('or', this.change([]), this.comparison([]))] : [],
      claims: [],
      checksDeadlock: false,
    };
  }

  /** Higher for a claim whose verdict depends on its details and on the fairness. */
  private sharpness(system: Meaning, claim: Claim, verdict: string): number {
    const differs = (fairness: readonly Term[], formula: Term): boolean =>
      (answerOf({ ...system, fairness, claims: [{ ...claim, formula }] })?.verdict ?? verdict) !==
      verdict;
    const { fairness } = system;
    const others = [
      verdict === 'ok' ? [] : this.actions.map((action) => make('SF', action, VARIABLES)),
      fairness.map((t) =>
        t.op === 'WF' || t.op === 'SF' ? make(t.op === 'WF' ? 'SF' : 'WF', ...t.args) : t,
      ),
      fairness.slice(0, -1),
    ];
    const mutants = several(this.tape, 3, 3, () => mutant(claim.formula, this.tape));
    return (
      2 * others.filter((other) => differs(other, claim.formula)).length +
      mutants.filter((t) => differs(fairness, t)).length
    );
  }

  private sharpClaim(system: Meaning, isTrue: boolean): readonly Claim[] {
    const candidate = this.claim(system.init);
    const found: { claim: Claim; score: number }[] = [];
    for (let tries = 0; tries < 15 && found.length < 3; tries++) {
      const claim = candidate();
      const verdict = answerOf({ ...system, claims: [claim] })?.verdict;
      if (verdict !== undefined && (verdict === 'ok') === isTrue)
        found.push({ claim, score: this.sharpness(system, claim, verdict) });
    }
    const [best] = found.sort((a, b) => b.score - a.score);
    return best === undefined ? [] : [best.claim];
  }

  /** At most one claim is false, so that no violation hides another. */
  model(): Meaning {
    const { tape } = this;
    let system = this.system();
    const least = this.isStrong ? 10 : tape.of([3, 6, 6, 9]);
    for (let tries = 0; tries < 20 && spaceOf(system).size < least; tries++) system = this.system();
    const isFalse = tape.rarely(2);
    const trueOnes = several(tape, isFalse ? 0 : 1, isFalse ? 1 : 3, () =>
      this.sharpClaim(system, true),
    ).flat();
    const claims = shuffled(tape, [
      ...trueOnes,
      ...(isFalse ? this.sharpClaim(system, false) : []),
    ]);
    return {
      ...system,
      claims,
      checksDeadlock: spaceOf(system).hasDeadlock ? !isFalse && tape.rarely(6) : tape.rarely(2),
    };
  }

  /** A claim with a level error. */
  wrongClaim(): Claim {
    const { tape } = this;
    const action = this.change([]);
    const predicate = this.comparison([]);
    const steps = (body: Term): Term => make('always', make('box', body, VARIABLES));
    if (tape.rarely(8))
      return { keyword: tape.of(['INVARIANT', 'PROPERTY', 'ASSUME']), formula: action };
    const formula = tape.of([
      make('eventually', make('always', action)),
      make('always', make('eventually', action)),
      make(tape.of(['always', 'eventually']), action),
      make('~>', predicate, action),
      steps(make(tape.of(['prime', 'unchanged']), action)),
      steps(make('eventually', predicate)),
      make('always', make('enabled', make('eventually', predicate))),
    ]);
    return { keyword: 'PROPERTY', formula };
  }
}
