/**
 * Generates small random specifications with variables of several types, parameterized actions, and
 * a configuration.
 */
import { nth } from '../../../../conformance/checker/common/cast.ts';
import { definedAndUsed } from './definitions.ts';
import { moduleHead, Writer, withoutUnused } from './expressions.ts';
import { EMPTY, extend, type Scope } from './scope.ts';
import type { Tape } from './tape.ts';
import { BOOL, DOMAINS, INT, PROC, randomType, STR, same, type Type } from './types.ts';

interface Variable {
  readonly name: string;
  readonly type: Type;
}

export interface Specification {
  readonly text: string;
  readonly config: string;
  /** Another configuration, which asks for a temporal property. */
  readonly temporalConfig: string;
}

/**
 * The elements of the constant P. `p_2` and `p_3` are typed, so they cannot be compared with other
 * kinds of values.
 */
export const PROCESSES: readonly string[] = ['p1', 'p_2', 'p_3'];

const VARIABLE_TYPES: readonly [Type, ...Type[]] = [
  INT,
  BOOL,
  { k: 'set', of: INT },
  { k: 'fn', domain: 'procs', to: INT },
  { k: 'seq', of: STR },
  { k: 'fn', domain: 'triple', to: INT },
  { k: 'rec', a: { k: 'fn', domain: 'triple', to: BOOL }, b: { k: 'set', of: INT } },
  STR,
  { k: 'fn', domain: 'small', to: BOOL },
  { k: 'rec', a: INT, b: STR },
  { k: 'set', of: PROC },
  { k: 'set', of: { k: 'rec', a: INT, b: PROC } },
  { k: 'fn', domain: 'procs', to: { k: 'rec', a: STR, b: BOOL } },
  { k: 'fn', domain: 'pair', to: INT },
  { k: 'fn', domain: 'words', to: { k: 'set', of: INT } },
  { k: 'set', of: { k: 'tuple', first: PROC, second: BOOL } },
  { k: 'fn', domain: 'grid', to: INT },
  { k: 'tuple', first: INT, second: { k: 'fn', domain: 'procs', to: BOOL } },
  { k: 'fn', domain: 'procs', to: { k: 'seq', of: INT } },
  { k: 'seq', of: { k: 'rec', a: INT, b: STR } },
  { k: 'fn', domain: 'procs', to: { k: 'fn', domain: 'truth', to: INT } },
];

/**
 * Operators that take actions, variables and next values, and a module with a variable of its own.
 */
const ACTIONS = `
Do(A) == A
Both(A, p) == A /\\ p
Either(A, B) == A \\/ B
Apply(Op(_), x) == Op(x)
Put(v, e) == v' = e
Is(v, e) == v = e
In(v, S) == v \\in S
Keep(v) == UNCHANGED v
RECURSIVE Later(_, _)
Later(n, A) == IF n = 0 THEN A ELSE Later(n - 1, A)
RECURSIVE Each(_, _)
Each(Op(_), n) == Op(n) \\/ (n > 0 /\\ Each(Op, n - 1))
---- MODULE Cell ----
VARIABLE cell
Write(e) == cell' = e
Choose(S) == cell' \\in S
Same == UNCHANGED cell
Holds(e) == cell = e
Can(A) == ENABLED A
Free(e) == ENABLED (cell = e /\\ cell' # e /\\ cell' = e)
====
`;

class SpecWriter {
  private readonly t: Tape;
  private readonly w: Writer;
  private readonly variables: readonly Variable[];
  private readonly definitions: string[];
  /** The actions so far, without parameters. */
  private readonly steps: string[] = [];
  /** The scope of a state predicate. */
  private state: Scope;

  constructor(t: Tape) {
    this.t = t;
    this.w = new Writer(t, false);
    this.variables = Array.from({ length: 1 + t.below(4) }, (_, i) => ({
      name: `w${i + 1}`,
      type: t.of(VARIABLE_TYPES),
    }));
    this.definitions = this.w.definitions;
    const names = this.variables.map(({ name, type }) => ({
      text: name,
      type,
      isPrimable: true,
      isGlobal: true,
    }));
    const enabled = (s: Scope): string => {
      const v = nth(this.variables, t.below(this.variables.length));
      const inner = { names: s.names.filter(({ text }) => !text.includes('@')) };
      const action = this.assignment(v, inner);
      return `(ENABLED ${t.one(
        () => `<<${action}>>_${v.name}`,
        () => `(${action} /\\ ${v.name}' # ${this.w.expr(v.type, 1, inner)})`,
      )})`;
    };
    this.state = { names, enabled };
  }

  /** A value from a small range, which keeps the models small. */
  private bounded(wanted: Type, depth: number, s: Scope): string {
    const { t } = this;
    const type = this.w.slipped(wanted);
    const part = (p: Type): string => this.bounded(p, depth - 1, s);
    switch (type.k) {
      case 'int':
        return `((${this.w.expr(INT, depth, s)}${t.of(['', ' + 1'])}) % 3)`;
      case 'bool':
      case 'str':
      case 'proc':
        return this.w.expr(type, depth, s);
      case 'set':
        if (type.of.k === 'int' && t.below(2) === 1) return this.interval(depth, s);
        return `{${Array.from({ length: t.below(3) }, () => part(type.of)).join(', ')}}`;
      case 'seq':
        return `<<${Array.from({ length: t.below(3) }, () => part(type.of)).join(', ')}>>`;
      case 'fn': {
        const x = t.name('k');
        return `[${x} \\in ${DOMAINS[type.domain]} |-> ${part(type.to)}]`;
      }
      case 'rec':
        return `[a |-> ${part(type.a)}, b |-> ${part(type.b)}]`;
      case 'tuple':
        return `<<${part(type.first)}, ${part(type.second)}>>`;
    }
  }

  /** A set of integers that the engine may store as its two ends. */
  private interval(depth: number, s: Scope): string {
    const { t } = this;
    switch (t.below(4)) {
      case 0:
        return t.of(['(1 .. 2)', '(0 .. 2)']);
      case 1:
        return `(1 .. ${this.bounded(INT, depth - 1, s)})`;
      case 2:
        return `(DOMAIN (<<${this.bounded(INT, depth - 1, s)}>> \\o ${this.bounded({ k: 'seq', of: INT }, 0, s)}))`;
      default:
        return `(IF ${this.w.expr(BOOL, 1, s)} THEN 1 .. 2 ELSE {2, 1})`;
    }
  }

  /** A finite set of values of a type. */
  private choices(type: Type, s: Scope): string {
    const two = (): string => `{${this.bounded(type, 1, s)}, ${this.bounded(type, 1, s)}}`;
    if (this.t.below(2) === 0) return two();
    if (type.k === 'int') return '(0 .. 1)';
    if (type.k === 'bool') return 'BOOLEAN';
    if (type.k === 'proc') return 'P';
    if (type.k === 'set')
      return `(SUBSET {${this.bounded(type.of, 0, s)}, ${this.bounded(type.of, 0, s)}})`;
    if (type.k === 'rec') return `[a : ${this.choices(type.a, s)}, b : ${this.choices(type.b, s)}]`;
    if (type.k === 'fn' && type.domain !== 'grid')
      return `[${DOMAINS[type.domain]} -> {${this.bounded(type.to, 0, s)}, ${this.bounded(type.to, 0, s)}}]`;
    return two();
  }

  /** A new value of a variable, mostly made of the old one. */
  private changed({ name, type }: Variable, s: Scope): string {
    const { t } = this;
    if (t.rarely(6)) return this.bounded(type, 2, s);
    const alike = s.names.find(
      (other) =>
        other.text !== name &&
        /^a\d$/.test(other.text) &&
        type.k === 'set' &&
        same(other.type, type),
    );
    if (alike !== undefined && t.below(2) === 0) return alike.text;
    switch (type.k) {
      case 'set':
        switch (t.below(4)) {
          case 0:
            return `${name} \\cup {${this.bounded(type.of, 1, s)}}`;
          case 1:
            return `${name} \\ {${this.bounded(type.of, 1, s)}}`;
          case 2:
            return `(${name} \\ {${this.bounded(type.of, 1, s)}}) \\cup {${this.bounded(type.of, 1, s)}}`;
          default: {
            const x = t.name('x');
            return `{${x} \\in ${name} : ${this.w.expr(BOOL, 2, extend(s, x, type.of))}}`;
          }
        }
      case 'seq':
        return t.of([
          `IF Len(${name}) < ${t.of([2, 3])} THEN Append(${name}, ${this.bounded(type.of, 1, s)}) ELSE ${name}`,
          `IF ${name} = <<>> THEN ${name} ELSE Tail(${name})`,
          `[${name} EXCEPT ![1] = ${this.bounded(type.of, 1, extend(s, '@', type.of))}]`,
        ]);
      case 'fn':
      case 'rec':
        return this.updated(name, type, s);
      default:
        return this.bounded(type, 2, s);
    }
  }

  private updated(name: string, type: Type, s: Scope): string {
    const { t } = this;
    const [one, of] = this.path(type, s);
    const value = this.bounded(of, 1, extend(s, '@', of));
    if (t.below(4) < 3) return `[${name} EXCEPT !${one} = ${value}]`;
    const [two, then] = this.path(type, s);
    return `[${name} EXCEPT !${one} = ${value}, !${two} = ${this.bounded(then, 1, extend(s, '@', then))}]`;
  }

  /** A path into a function or record, and the type at its end. */
  private path(type: Type, s: Scope): readonly [string, Type] {
    if (type.k === 'rec') {
      const field = this.t.of(['a', 'b'] as const);
      return [`.${field}`, type[field]];
    }
    if (type.k !== 'fn') return ['', type];
    const key = `[${this.w.key(type.domain, 1, s)}]`;
    if ((type.to.k !== 'fn' && type.to.k !== 'rec') || this.t.below(3) === 0) return [key, type.to];
    const [more, of] = this.path(type.to, s);
    return [key + more, of];
  }

  /** Conjuncts that give one variable its next value. */
  private assignment(v: Variable, s: Scope): string {
    const { t } = this;
    const { name, type } = v;
    const equation = (scope: Scope = s): string => `${name}' = (${this.changed(v, scope)})`;
    switch (t.below(20)) {
      case 9:
      case 10:
        return this.nested(v, s);
      case 14:
        return t.of([
          `Put(${name}, ${this.changed(v, s)})`,
          `C${name}!Write(${this.changed(v, s)})`,
        ]);
      case 15:
        return t.of([
          `Is(${name}', ${this.changed(v, s)})`,
          `In(${name}', ${this.choices(type, s)})`,
        ]);
      case 16:
        return t.of([
          `Keep(${name})`,
          `C${name}!Same`,
          `C${name}!Choose(${this.choices(type, s)})`,
        ]);
      case 17: {
        const x = t.name('z');
        return `Apply(LAMBDA ${x} : ${equation(extend(s, x, INT, !s.hasPrimes))}, ${this.w.expr(INT, 1, s)})`;
      }
      case 1:
        return `UNCHANGED ${name}`;
      case 2:
        return `${name}' \\in ${this.choices(type, s)}`;
      case 3:
        return `(IF ${this.w.expr(BOOL, 2, s)} THEN ${equation()} ELSE ${t.of([`UNCHANGED ${name}`, equation()])})`;
      case 4:
        return `(${equation()} \\/ (${this.w.expr(BOOL, 1, s)} /\\ ${equation()}))`;
      case 5: {
        const x = t.name('x');
        const of = randomType(t, 0);
        return `(\\E ${x} \\in ${this.choices(of, s)} : ${equation(extend(s, x, of))})`;
      }
      case 6: {
        const x = t.name('y');
        const of = randomType(t, 1);
        return `(LET ${x} == ${this.w.expr(of, 2, s)} IN ${equation(extend(s, x, of, !s.hasPrimes))})`;
      }
      case 7:
        return `${name}' = (IF ${this.w.expr(BOOL, 2, s)} THEN ${this.changed(v, s)} ELSE ${name})`;
      case 8:
        return `(CASE ${this.w.expr(BOOL, 1, s)} -> ${equation()} [] OTHER -> ${name}' = ${name})`;
      default:
        return equation();
    }
  }

  /** An assignment inside a recursion, a function or a universal quantifier. */
  private nested(v: Variable, s: Scope): string {
    const { t } = this;
    const f = t.name('f');
    const n = t.name('n');
    const inner = () => this.assignment(v, extend(s, n, INT, false));
    return t.one(
      () => `Later(1, ${this.assignment(v, s)})`,
      () => `Each(LAMBDA ${n} : ${inner()}, 1)`,
      () =>
        `(LET RECURSIVE ${f}(_) ${f}(${n}) == (${n} > 0 /\\ ${f}(${n} - 1)) \\/ ${inner()} IN ${f}(1))`,
      () => `(LET ${f}[${n} \\in 0 .. 1] == IF ${n} > 0 THEN ${f}[0] ELSE ${inner()} IN ${f}[1])`,
      () => `[${n} \\in 0 .. 1 |-> ${inner()}][1]`,
      () => `(\\A ${n} \\in {1, ${this.bounded(INT, 0, s)}} : ${n} = 1 => ${inner()})`,
      () => `(\\E <<${n}, ${f}>> \\in ${this.choices(INT, s)} \\X {0} : ${inner()})`,
      () => `(\\E ${n} \\in ${this.w.expr({ k: 'set', of: INT }, 1, s)} : ${inner()})`,
    );
  }

  /**
   * Generates an action: guards, an assignment to every variable in any order, and sometimes a test
   * of the next state.
   */
  private action(i: number): string {
    const { t } = this;
    const params = Array.from({ length: t.below(3) }, (_, n) => ({
      name: `a${n + 1}`,
      type: t.of<Type>([PROC, INT, BOOL, STR, { k: 'set', of: INT }]),
    }));
    let s = params.reduce((scope, p) => extend(scope, p.name, p.type), this.state);
    const conjuncts: string[] = [];
    for (let n = t.below(2); n > 0; n--)
      conjuncts.push(`(${this.w.expr(BOOL, 1, s)} \\/ ${this.w.expr(BOOL, 1 + t.below(2), s)})`);
    const rest = [...this.variables];
    while (rest.length > 0) {
      const [v] = rest.splice(t.below(rest.length), 1);
      if (v === undefined) break;
      conjuncts.push(this.assignment(v, s));
      if (rest.length > 0 && !t.rarely(2)) continue;
      const isAssigned = (text: string) =>
        rest.length === 0 || this.variables.some((one) => one.name === text && !rest.includes(one));
      s = {
        ...s,
        hasPrimes: true,
        names: s.names.map((n) => ({ ...n, isPrimable: !n.isGlobal || isAssigned(n.text) })),
      };
      if (t.rarely(5)) conjuncts.push(this.w.expr(BOOL, 2, s));
    }
    const name = `A${i}`;
    const args = params.length === 0 ? '' : `(${params.map((p) => p.name).join(', ')})`;
    this.definitions.push(`${name}${args} ==\n${conjuncts.map((c) => `  /\\ ${c}`).join('\n')}`);
    // A set is passed as it is written, because a quantifier would list it.
    const bound = params.filter((p) => p.type.k !== 'set');
    const quantified = bound
      .map((p) => `\\E ${p.name} \\in ${this.choices(p.type, EMPTY)} : `)
      .join('');
    const given = params.map((p) => (bound.includes(p) ? p.name : this.bounded(p.type, 1, EMPTY)));
    const step = `(${quantified}${name}${args && `(${given.join(', ')})`})`;
    this.steps.push(step);
    if (!t.rarely(3)) return step;
    const other = t.of([step, ...this.steps]);
    const guard = (): string => this.w.expr(BOOL, 1, this.state);
    return t.of([
      `<<${step}>>_w1`,
      `[${step}]_w1`,
      `(<<${step}>>_vars)`,
      `Do(${step})`,
      `Both(${step}, ${guard()})`,
      `Either(${step}, ${other})`,
      `Later(${t.of(['1', '0', '2'])}, ${step})`,
      `(${step} \\cdot ${other})`,
      `(${t.of(['', '~'])}ENABLED ${other} /\\ ${step})`,
      `(LET Now == ${step} IN ${guard()} /\\ Now)`,
    ]);
  }

  write(): Specification {
    const { t } = this;
    for (let i = t.below(3); i > 0; i--) {
      const type = randomType(t, 1);
      const name = `Def${i}`;
      const param = t.below(2) === 0 ? '' : 'z';
      this.definitions.push(
        `${name}${param && '(z)'} == ${this.w.expr(type, 3, param === '' ? this.state : extend(this.state, 'z', INT))}`,
      );
      const text = param === '' ? name : `${name}(${t.of(['0', '1'])})`;
      this.state = {
        ...this.state,
        names: [...this.state.names, { text, type, isPrimable: true, isGlobal: true }],
      };
    }
    const init = this.variables.map((v) =>
      t.rarely(3)
        ? `${v.name} \\in ${this.choices(v.type, EMPTY)}`
        : `${v.name} = ${this.bounded(v.type, 1, EMPTY)}`,
    );
    this.definitions.push(`Init ==\n${init.map((c) => `  /\\ ${c}`).join('\n')}`);
    this.definitions.push(`vars == <<${this.variables.map((v) => v.name).join(', ')}>>`);
    const actions = Array.from({ length: 1 + t.below(3) }, (_, i) => this.action(i + 1));
    this.definitions.push(`Next ==\n${actions.map((a) => `  \\/ ${a}`).join('\n')}`);
    return this.configured();
  }

  /** A predicate of the state that an instance defines. */
  private ofCell(): string {
    const { t } = this;
    const { name, type } = t.of([nth(this.variables, 0), ...this.variables]);
    const e = this.bounded(type, 1, this.state);
    return t.of([`C${name}!Holds(${e})`, `C${name}!Free(${e})`, `C${name}!Can(${name}' = ${e})`]);
  }

  /** The usual forms of invariants, which the compiler takes apart. */
  private typical(s: Scope = this.state, depth = 2): string {
    const { t, w } = this;
    const { name, type } = nth(this.variables, t.below(this.variables.length));
    const x = t.name('x');
    const inner = (scope = s) =>
      depth > 0 ? this.typical(scope, depth - 1) : w.expr(BOOL, 1, scope);
    return t.one(
      () => `(${name} \\in ${w.universe(type)})`,
      () => (type.k === 'set' ? `(${name} \\subseteq ${w.universe(type.of)})` : `Do(${inner()})`),
      () => `(${inner()} /\\ ${inner()})`,
      () => `(${w.expr(BOOL, 1, s)} => ${inner()})`,
      () =>
        type.k === 'set'
          ? `(\\A ${x} \\in ${name} : ${inner(extend(s, x, type.of))})`
          : `(\\A ${x} \\in P : ${inner(extend(s, x, PROC))})`,
    );
  }

  /** A predicate of a step. */
  private ofStep(): string {
    const { t, w } = this;
    const s = { ...this.state, hasPrimes: true };
    const v = nth(this.variables, t.below(this.variables.length));
    const defined = () =>
      `(${definedAndUsed(t, w, v.type, 0, s)} ${t.of(['#', '='])} ${v.name}${t.of(['', "'"])})`;
    return t.one(
      () => w.expr(BOOL, 2 + t.below(2), s),
      defined,
      defined,
      // A refinement uses actions as predicates.
      () => t.of(['Next', ...this.steps]),
      () => `(${v.name}' ${t.of(['#', '='])} (${this.changed(v, this.state)}))`,
    );
  }

  private temporal(p: string, q: string, depth: number): string {
    const { t } = this;
    const step = t.of(['Next', ...this.steps]);
    const simple = t.of([
      `[]<>${p}`,
      `<>[]${q}`,
      `${p} ~> ${q}`,
      `<>${p}`,
      `[](${p} => []${q})`,
      `[]<><<${step}>>_vars`,
      `WF_w1(${step})`,
    ]);
    if (depth === 0 || t.below(2) === 0) return `(${simple})`;
    const other = this.temporal(q, p, depth - 1);
    return t.of([
      `(${simple}) => ${other}`,
      `~${other}`,
      `Either(${simple}, ${other})`,
      `\\E q \\in P : ${other}`,
      `IF ${p} THEN ${simple} ELSE ${other}`,
    ]);
  }

  /** Adds the properties and the configuration. */
  private configured(): Specification {
    const { t } = this;
    const names = this.variables.map((v) => v.name).join(', ');
    this.definitions.push('Spec == Init /\\ [][Next]_vars', 'Perms == Permutations(P)');
    const predicate = (name: string): string => {
      const enabled = (): string => `(ENABLED ${t.of(['Next', ...this.steps])})`;
      const part = (): string =>
        t.rarely(8)
          ? enabled()
          : t.rarely(12)
            ? this.ofCell()
            : t.rarely(4)
              ? this.typical()
              : this.w.expr(BOOL, 3, this.state);
      this.definitions.push(
        `${name} == ${t.below(2) === 0 ? part() : `(${part()} ${t.of(['\\/', '\\/', '/\\'])} ${part()})`}`,
      );
      return name;
    };
    const some = (n: number, name: string): readonly string[] =>
      t.rarely(n) ? [predicate(name)] : [];
    const invariants = some(2, 'Inv');
    const constraints = some(4, 'Bound');
    const actionConstraints = t.rarely(2) ? ['Kept'] : [];
    if (actionConstraints.length > 0)
      this.definitions.push(`Kept == ${this.ofStep()} \\/ ${this.ofStep()}`);
    const steps = t.rarely(2) ? ['Rule'] : [];
    if (steps.length > 0) {
      const sub = t.of(['vars', t.of(this.variables.length === 1 ? ['w1'] : ['w1', 'w2'])]);
      this.definitions.push(`Rule == [][${this.ofStep()}]_${sub}`);
    }
    // The audit compares a view's whole value, so no difference inside it is lost.
    const probe = (): string =>
      this.w.own(t.rarely(2) ? BOOL : this.w.someType(this.state), 1, this.state);
    const view = t.rarely(2) ? 'View' : undefined;
    const symmetry = view === undefined && steps.length === 0 && t.rarely(3) ? 'Perms' : undefined;
    if (view !== undefined)
      this.definitions.push(
        `View == <<${probe()}, ${probe()}, ${probe()}, ${t.rarely(4) ? 'w1' : 'vars'}>>`,
      );
    const checkDeadlock = t.rarely(4);
    const p = predicate('First');
    const q = predicate('Second');
    this.definitions.push(
      `Fair == Spec /\\ ${t.of(['', '\\A q \\in P : '])}${t.of(['WF', 'SF'])}_${t.of(['vars', 'w1'])}(${t.of(['Next', ...this.steps])})`,
      `Live == ${this.temporal(p, q, 1)}`,
    );
    // A comparison with constants has a fast path, which must still report a value of another type.
    const compared = t.rarely(8) ? ['Compared'] : [];
    if (compared.length > 0)
      this.definitions.push(
        `Compared == w1 ${t.of(['# 1', '\\notin P', '# "a"', '# TRUE'])} \\/ w1 = w1`,
      );
    const cells = this.variables
      .map((v) => `C${v.name} == INSTANCE Cell WITH cell <- ${v.name}`)
      .join('\n');
    const lines = [
      `CONSTANT P = {${PROCESSES.join(', ')}}`,
      t.below(2) === 0 ? 'SPECIFICATION Spec' : 'INIT Init\nNEXT Next',
      ...[...invariants, ...compared].map((n) => `INVARIANT ${n}`),
      ...constraints.map((n) => `CONSTRAINT ${n}`),
      ...actionConstraints.map((n) => `ACTION_CONSTRAINT ${n}`),
      ...steps.map((n) => `PROPERTY ${n}`),
      ...(view === undefined ? [] : [`VIEW ${view}`]),
      ...(symmetry === undefined ? [] : [`SYMMETRY ${symmetry}`]),
      `CHECK_DEADLOCK ${checkDeadlock ? 'TRUE' : 'FALSE'}`,
    ];
    const text = `${moduleHead(this.w.hasCommunity)}CONSTANT P\nVARIABLES ${names}${ACTIONS}${cells}\n${this.definitions.join('\n')}\n====\n`;
    return {
      text: withoutUnused(text, `${lines.join(' ')} Fair Live`),
      config: `${lines.join('\n')}\n`,
      temporalConfig: `${lines[0]}\nSPECIFICATION Fair\nPROPERTY Live\nCHECK_DEADLOCK FALSE\n`,
    };
  }
}

/**
 * Any state may follow any state, and the value of each generated expression decides something, so
 * that no wrong value goes unnoticed.
 */
function denseSpecification(t: Tape): Specification {
  const w = new Writer(t, false);
  const names = ['u', 'v'].map((text) => ({ text, type: INT, isPrimable: true, isGlobal: true }));
  const term = () => definedAndUsed(t, w, INT, t.below(2), { names, hasPrimes: true });
  const isOdd = () => `(${term()} + ${term()} + ${term()}) % 2 = 1`;
  const formulas = String.raw`Init == u \in 0 .. 1 /\ v \in 0 .. 2
Next == u' \in 0 .. 1 /\ v' \in 0 .. 2 /\ ${isOdd()}
Kept == ${isOdd()}
Fair == Init /\ [][Next]_<<u, v>> /\ WF_u(Next)
Live == []<><<Kept>>_v`;
  const text = `${moduleHead(w.hasCommunity)}VARIABLES u, v\n${w.definitions.join('\n')}\n${formulas}\n====\n`;
  return {
    text: withoutUnused(text, 'Fair Live'),
    config: 'INIT Init\nNEXT Next\nACTION_CONSTRAINT Kept\nCHECK_DEADLOCK FALSE\n',
    temporalConfig: 'SPECIFICATION Fair\nPROPERTY Live\nCHECK_DEADLOCK FALSE\n',
  };
}

export function randomSpecification(t: Tape): Specification {
  return t.rarely(4) ? denseSpecification(t) : new SpecWriter(t).write();
}
