/**
 * Random expressions of a given type, as text. Nearly all have a value; some divide by zero,
 * overflow, or leave a domain.
 */
import { COMMUNITY_MODULES, communityCall } from './community.ts';
import { definedAndUsed } from './definitions.ts';
import { EMPTY, extend, primable, type Scope } from './scope.ts';
import type { Tape } from './tape.ts';
import {
  BOOL,
  DOMAINS,
  type Domain,
  INT,
  KEYS,
  nearType,
  PROC,
  randomType,
  STR,
  same,
  seqOf,
  setOf,
  type Type,
} from './types.ts';

/** Definitions that every random expression may use. */
const DEFINITIONS = `
Inc(n) == n + 1
Twice(F(_), n) == F(F(n))
Pick(c, n, m) == IF c THEN n ELSE m
RECURSIVE Sum(_)
Sum(S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \\in S : TRUE IN x + Sum(S \\ {x})
RECURSIVE Flat(_)
Flat(s) == IF s = <<>> THEN <<>> ELSE Head(s) \\o Flat(Tail(s))
Fib[n \\in 0 .. 6] == IF n < 2 THEN n ELSE Fib[n - 1] + Fib[n - 2]
---- MODULE Box ----
VARIABLE box
Get == box
After == box'
RECURSIVE Down(_)
Down(n) == IF n = 0 THEN box ELSE Down(n - 1)
down[n \\in 0 .. 1] == IF n = 0 THEN box ELSE down[n - 1]
====
At(c) == INSTANCE Box WITH box <- c
`;

/**
 * The start of a module. Only some modules use the community's, because they take long to load and
 * TLC does not include them.
 */
export function moduleHead(hasCommunity: boolean): string {
  const more = hasCommunity ? `, ${COMMUNITY_MODULES}` : '\nRange(f) == {f[x] : x \\in DOMAIN f}';
  return `---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC${more}${DEFINITIONS}`;
}

/**
 * Drops the one-line definitions that the rest does not mention, which makes a module faster to
 * load and a failure easier to read.
 */
export function withoutUnused(text: string, roots: string): string {
  let used = roots;
  const kept = text
    .split('\n')
    .reverse()
    .filter((line) => {
      const [, name] = /^(?:RECURSIVE )?([A-Z]\w*)(?:.* == |\([_, ]+\)$)/.exec(line) ?? [];
      if (name !== undefined && name !== 'RECURSIVE' && !new RegExp(`\\b${name}\\b`).test(used))
        return false;
      used += `\n${line}`;
      return true;
    });
  return kept.reverse().join('\n');
}

/** Generates expressions from the choices on a tape. */
export class Writer {
  /** The definitions that the expressions so far need at the top of the module. */
  readonly definitions: string[] = [];
  readonly hasCommunity: boolean;
  private readonly t: Tape;
  /**
   * Whether expressions often fail. That is rare in a specification, because it ends the search.
   */
  private readonly mayFail: boolean;
  private readonly hasSlips: boolean;

  constructor(t: Tape, mayFail: boolean) {
    this.t = t;
    this.mayFail = mayFail;
    this.hasCommunity = t.rarely(mayFail ? 2 : 5);
    this.hasSlips = t.rarely(4);
  }

  /**
   * Whether to generate something that may fail: once in `n` times, or far less often without
   * `mayFail`.
   */
  private risk(n: number): boolean {
    return this.mayFail ? this.t.rarely(n) : this.t.rarely(40 * n);
  }

  /** The type, or rarely a wrong one. */
  slipped(type: Type, rarity = 60): Type {
    return this.hasSlips && this.t.rarely(rarity) ? nearType(this.t, type) : type;
  }

  /** Mostly the type of a name or of its elements, so that expressions depend on the state. */
  someType(s: Scope): Type {
    const { type } = s.names[this.t.below(s.names.length + 1)] ?? { type: randomType(this.t, 1) };
    return 'of' in type && !this.t.rarely(3) ? type.of : type;
  }

  /** An expression of this type. `depth` bounds how deep it is nested. */
  expr(wanted: Type, depth: number, s: Scope): string {
    const { t } = this;
    const type = this.slipped(wanted);
    if (s.hasPrimes && t.rarely(depth > 0 ? 8 : 2))
      return `((${this.expr(type, depth, primable(s))})')`;
    const named = s.names.flatMap((name) =>
      this.parts(() => name.text, name.type, type, depth < 0 ? EMPTY : s),
    );
    const name =
      t.below(5) === 0
        ? undefined
        : named[t.rarely(3) ? named.length - 1 : t.below(named.length || 1)];
    if (name !== undefined && (depth <= 0 || t.below(3) === 0)) return name();
    if (depth <= 0 || t.below(8) === 0) return this.literal(type, s, depth);
    return t.below(5) < 3 ? this.own(type, depth - 1, s) : this.general(type, depth - 1, s);
  }

  /** The ways to get a value of the wanted type out of an expression. */
  private parts(text: () => string, type: Type, wanted: Type, s: Scope): readonly (() => string)[] {
    const into = (selector: () => string, part: Type) =>
      this.parts(() => text() + selector(), part, wanted, s);
    if (same(type, wanted)) return [text];
    switch (type.k) {
      case 'fn':
        return into(() => `[${this.key(type.domain, -1, s)}]`, type.to);
      case 'rec':
        return [...into(() => '.a', type.a), ...into(() => '.b', type.b)];
      case 'tuple':
        return [...into(() => '[1]', type.first), ...into(() => '[2]', type.second)];
      case 'set':
      case 'seq':
        return this.parts(
          () => `${type.k === 'set' ? 'Cardinality' : 'Len'}(${text()})`,
          INT,
          wanted,
          s,
        );
      case 'int':
        return wanted.k === 'bool' ? [() => `(${text()} ${this.t.of(['<', '=', '<='])} 1)`] : [];
      default:
        return [];
    }
  }

  private literal(type: Type, s: Scope, depth: number): string {
    const { t } = this;
    const part = (p: Type): string => this.expr(p, Math.min(depth - 1, 0), s);
    switch (type.k) {
      case 'int':
        return this.risk(60)
          ? t.of(['2147483647', '(-2147483647)', '65536', '1073741823'])
          : t.of(['0', '1', '2', '3', '5', '(-1)']);
      case 'bool':
        return t.of(['TRUE', 'FALSE']);
      case 'str':
        return t.of(['"a"', '"b"', '"c"']);
      case 'proc':
        return `(CHOOSE ${t.name('q')} \\in P : TRUE)`;
      case 'set':
        return `{${Array.from({ length: t.below(3) }, () => part(type.of)).join(', ')}}`;
      case 'seq':
        return `<<${Array.from({ length: t.below(3) }, () => part(type.of)).join(', ')}>>`;
      case 'fn':
        return `[${t.name('k')} \\in ${DOMAINS[type.domain]} |-> ${part(type.to)}]`;
      case 'rec':
        return `[a |-> ${part(type.a)}, b |-> ${part(type.b)}]`;
      case 'tuple':
        return `<<${part(type.first)}, ${part(type.second)}>>`;
    }
  }

  /** A construct that exists for every type. */
  private general(type: Type, depth: number, s: Scope): string {
    const { t } = this;
    const e = (p: Type): string => this.expr(p, depth, s);
    switch (t.below(20)) {
      case 0:
        return `(IF ${e(BOOL)} THEN ${e(type)} ELSE ${e(type)})`;
      case 1: {
        const other = this.risk(4) ? '' : ` [] OTHER -> ${e(type)}`;
        return `(CASE ${t.rarely(3) ? 'FALSE' : e(BOOL)} -> ${e(type)} [] ${e(BOOL)} -> ${e(type)}${other})`;
      }
      case 4: {
        const x = t.name('x');
        return `(CHOOSE ${x} \\in ${this.filled(type, depth, s)} : ${this.risk(2) ? this.expr(BOOL, depth, extend(s, x, type)) : 'TRUE'})`;
      }
      case 5: {
        const domain = t.of<Domain>(['small', 'pair', 'triple', 'words', 'truth', 'grid']);
        return `${e({ k: 'fn', domain, to: type })}[${this.key(domain, depth, s)}]`;
      }
      case 6:
        return t.below(2) === 0
          ? `${e({ k: 'rec', a: type, b: INT })}.a`
          : `${e({ k: 'rec', a: BOOL, b: type })}.b`;
      case 7:
        return t.below(2) === 0
          ? `${e({ k: 'tuple', first: type, second: STR })}[1]`
          : `${e({ k: 'tuple', first: INT, second: type })}[2]`;
      case 8:
        return `Head(Append(${e(seqOf(type))}, ${e(type)}))`;
      case 9: {
        const sequence = e(seqOf(type));
        return !this.risk(3) ? `(${sequence} \\o <<${e(type)}>>)[1]` : `${sequence}[${e(INT)}]`;
      }
      case 2:
        return `At(${this.expr(type, depth, primable(s))})!${t.of(['Get', 'Down(1)', 'down[1]', s.hasPrimes ? 'After' : 'Get'])}`;
      case 3:
        return this.endless(type, depth, s);
      default:
        return this.hasCommunity && t.rarely(2)
          ? this.community(type, depth, s)
          : definedAndUsed(t, this, type, depth, s);
    }
  }

  /** Applies a function with an infinite domain, or with a tuple pattern. */
  private endless(type: Type, depth: number, s: Scope): string {
    const { t } = this;
    const x = t.name('x');
    const y = t.name('y');
    const body = this.expr(type, depth, extend(s, x, INT));
    const key = this.expr(INT, 0, s);
    return t.one(
      () => `[${x} \\in Int |-> ${body}][${key}]`,
      () => `[[${x} \\in Int |-> ${body}] EXCEPT ![1] = ${this.except(type, 0, s)}][${key}]`,
      () => `[${x}, ${y} \\in ${t.of(['Int', `{0, ${key}}`])} |-> ${body}][${key}, 0]`,
      () => {
        const tuple = `<<${key}, 0${this.slipped(INT, 3) === INT ? '' : ', 0'}>>`;
        return `[<<${x}, ${y}>> \\in {${tuple}} |-> ${body}][${tuple}]`;
      },
    );
  }

  /** The arguments are written only for the call that is chosen. */
  private community(type: Type, depth: number, s: Scope): string {
    const holes: (() => string)[] = [];
    const call = communityCall(this.t, type, (part, ...bound) => {
      const scope = bound.reduce((inner, [name, of]) => extend(inner, name, of, !s.hasPrimes), s);
      return `§${holes.push(() => this.expr(part, Math.min(depth, 2), scope)) - 1}§`;
    });
    return call.replace(/§(\d+)§/g, (_, n) => holes[n]?.() ?? '');
  }

  /** A set that is almost always non-empty. */
  private filled(of: Type, depth: number, s: Scope): string {
    const set = this.expr(setOf(of), depth, s);
    return this.risk(8) ? set : `(${set} \\cup {${this.expr(of, 0, s)}})`;
  }

  /** A key that is almost always in the domain. */
  key(domain: Domain, depth: number, s: Scope): string {
    const { t } = this;
    if (this.risk(20)) return this.expr(KEYS[domain], depth, s);
    const wordly = (): string =>
      t.below(2) === 0
        ? t.of(['"a"', '"b"'])
        : `(IF ${this.expr(BOOL, depth, s)} THEN "a" ELSE "b")`;
    const modulo = (n: number): string => `(${this.expr(INT, depth, s)} % ${n})`;
    switch (domain) {
      case 'small':
        return modulo(3);
      case 'pair':
        return `(1 + ${modulo(2)})`;
      case 'triple':
        return `(1 + ${modulo(3)})`;
      case 'words':
        return wordly();
      case 'truth':
        return this.expr(BOOL, depth, s);
      case 'grid':
        return `<<${modulo(2)}, ${wordly()}>>`;
      case 'procs':
        return this.expr(PROC, depth, s);
    }
  }

  /** A construct that is specific to the type. */
  own(type: Type, depth: number, s: Scope): string {
    switch (type.k) {
      case 'int':
        return this.integer(depth, s);
      case 'bool':
        return this.truth(depth, s);
      case 'set':
        return this.set(type.of, depth, s);
      case 'seq':
        return this.sequence(type.of, depth, s);
      case 'fn':
        return this.fn(type.domain, type.to, depth, s);
      case 'rec': {
        const field = this.t.of(['a', 'b'] as const);
        if (this.t.below(2) === 0) return this.literalOf(type, depth, s);
        const at = this.t.name('r');
        return `(LET ${at} == ${this.expr(type, depth, s)} IN [${at} EXCEPT !.${field} = ${this.except(type[field], depth, s)}])`;
      }
      case 'tuple':
        return this.literalOf(type, depth, s);
      case 'proc':
        return `(IF ${this.expr(BOOL, depth, s)} THEN ${this.expr(PROC, depth, s)} ELSE ${this.expr(PROC, depth, s)})`;
      case 'str':
        return `(IF ${this.truth(depth, s)} THEN ${this.expr(STR, depth, s)} ELSE ${this.expr(STR, depth, s)})`;
    }
  }

  private literalOf(type: Type & { readonly k: 'rec' | 'tuple' }, depth: number, s: Scope): string {
    if (type.k === 'rec')
      return `[a |-> ${this.expr(type.a, depth, s)}, b |-> ${this.expr(type.b, depth, s)}]`;
    return `<<${this.expr(type.first, depth, s)}, ${this.expr(type.second, depth, s)}>>`;
  }

  /** The new value in an EXCEPT, which may use the old one. */
  private except(type: Type, depth: number, s: Scope): string {
    return this.expr(
      type,
      depth,
      extend({ ...s, names: s.names.filter((n) => !/(?<!@)@(?!@)/.test(n.text)) }, '@', type),
    );
  }

  private integer(depth: number, s: Scope): string {
    const { t } = this;
    const e = (p: Type): string => this.expr(p, depth, s);
    const n = (): string => e(INT);
    switch (t.below(15)) {
      case 0:
        return `(${n()} + ${n()})`;
      case 1:
        return `(${n()} - ${n()})`;
      case 2:
        return `(${n()} * ${n()})`;
      case 3:
        return `(${n()} ${t.of(['%', '\\div'])} ${this.risk(3) ? n() : t.of(['2', '3'])})`;
      case 4:
        return `(-${n()})`;
      case 5:
        return `Cardinality(${e(setOf(this.someType(s)))})`;
      case 6:
        return `Len(${e(seqOf(this.someType(s)))})`;
      case 7:
        return `Sum(${e(setOf(INT))})`;
      case 8:
        return `Inc(${n()})`;
      case 9:
        return `Twice(${t.of(['Inc', `LAMBDA ${this.lambda(s, depth)}`])}, ${n()})`;
      case 10:
        return `Pick(${e(BOOL)}, ${n()}, ${n()})`;
      case 11:
        return `Fib[${this.risk(3) ? n() : t.of(['3', '5'])}]`;
      case 12:
        return `(${t.of(['2', n()])} ^ ${this.risk(3) ? n() : t.of(['2', '3'])})`;
      case 13:
        return `(CHOOSE ${t.name('m')} \\in ${this.filled(INT, depth, s)} : TRUE)`;
      default:
        return `Cardinality({${t.name('c')} \\in ${this.small(INT, depth, s)} : ${e(BOOL)}})`;
    }
  }

  private lambda(s: Scope, depth: number): string {
    const l = this.t.name('l');
    return `${l} : ${this.expr(INT, depth, extend(s, l, INT, !s.hasPrimes))}`;
  }

  private truth(depth: number, s: Scope): string {
    const { t } = this;
    const e = (p: Type): string => this.expr(p, depth, s);
    const p = (): string => e(BOOL);
    if (s.hasPrimes && t.rarely(8))
      return `(UNCHANGED (${this.expr(this.someType(s), depth, primable(s))}))`;
    if (s.enabled !== undefined && t.rarely(12)) return s.enabled(primable(s));
    switch (t.rarely(8) ? 4 : t.below(13)) {
      case 0:
        return `(${p()} ${t.of(['/\\', '\\/', '=>', '<=>'])} ${p()})`;
      case 1:
        return `(~${p()})`;
      case 2: {
        const type = this.someType(s);
        return `(${e(this.slipped(type, 8))} ${t.of(['=', '#'])} ${e(type)})`;
      }
      case 3:
        return `(${e(INT)} ${t.of(['<', '>', '<=', '>='])} ${e(INT)})`;
      case 4: {
        const type = this.someType(s);
        return `(${e(this.slipped(type, 4))} ${t.of(['\\in', '\\notin'])} ${t.rarely(3) ? e(setOf(type)) : this.set(type, depth, s)})`;
      }
      case 5: {
        const type = setOf(this.someType(s));
        return `(${e(type)} \\subseteq ${e(type)})`;
      }
      case 6:
      case 7:
        return this.quantifier(depth, s);
      case 8: {
        const type = this.someType(s);
        return `(${e(type)} \\in ${this.universe(this.slipped(type, 8))})`;
      }
      case 9:
        return `(${p()} /\\ ${p()} /\\ ${p()})`;
      case 10:
        return `(${p()} \\/ ${p()} \\/ ${p()})`;
      case 11:
        return `IsFiniteSet(${e(setOf(INT))})`;
      default:
        return `(DOMAIN ${e({ k: 'fn', domain: t.of(['small', 'pair']), to: INT })} = ${e(setOf(INT))})`;
    }
  }

  /** A set, possibly infinite, of the values of a type. */
  universe(type: Type): string {
    const { t } = this;
    switch (type.k) {
      case 'int':
        if (t.rarely(5)) return '{even \\in Nat : even % 2 = 0}';
        return t.of(['Int', 'Nat', '(0 .. 3)', '(Nat \\ {1})', '(Nat \\cup {-1})']);
      case 'bool':
        return 'BOOLEAN';
      case 'str':
        return t.of(['STRING', '{"a", "b"}']);
      case 'proc':
        return 'P';
      case 'set':
        return `(SUBSET ${this.universe(type.of)})`;
      case 'seq':
        return `Seq(${this.universe(type.of)})`;
      case 'fn':
        return `[${DOMAINS[type.domain]} -> ${this.universe(type.to)}]`;
      case 'rec':
        return `[a : ${this.universe(type.a)}, b : ${this.universe(type.b)}]`;
      case 'tuple':
        return `(${this.universe(type.first)} \\X ${this.universe(type.second)})`;
    }
  }

  private quantifier(depth: number, s: Scope): string {
    const { t } = this;
    const q = t.of(['\\E', '\\A']);
    const x = t.name('x');
    const y = t.name('y');
    const of = this.someType(s);
    const set = this.small(of, depth, s);
    switch (t.below(4)) {
      case 0:
        return `(${q} ${x} \\in ${set} : ${this.expr(BOOL, depth, extend(s, x, of))})`;
      case 1:
        return `(${q} ${x}, ${y} \\in ${set} : ${this.expr(BOOL, depth, extend(extend(s, x, of), y, of))})`;
      case 2: {
        const to = randomType(t, 0);
        return `(${q} ${x} \\in ${set}, ${y} \\in ${this.small(to, depth, s)} : ${this.expr(BOOL, depth, extend(extend(s, x, of), y, to))})`;
      }
      default: {
        const pairs: Type = { k: 'tuple', first: of, second: INT };
        return `(${q} <<${x}, ${y}>> \\in ${this.small(pairs, depth, s)} : ${this.expr(BOOL, depth, extend(extend(s, x, of), y, INT))})`;
      }
    }
  }

  /** A set that is small enough for the oracle to enumerate. */
  private small(of: Type, depth: number, s: Scope): string {
    return this.expr(setOf(of), Math.min(depth, 2), s);
  }

  private set(of: Type, depth: number, s: Scope): string {
    const { t } = this;
    const e = (p: Type): string => this.expr(p, depth, s);
    switch (t.rarely(4) ? 1 : t.below(9)) {
      case 0:
        return `{${Array.from({ length: 1 + t.below(3) }, () => e(of)).join(', ')}}`;
      case 1:
        return `(${e(setOf(of))} ${t.of(['\\cup', '\\cap', '\\'])} ${e(setOf(of))})`;
      case 2: {
        const x = t.name('x');
        return `{${x} \\in ${e(setOf(of))} : ${this.expr(BOOL, depth, extend(s, x, of))}}`;
      }
      case 3: {
        const x = t.name('x');
        const from = this.someType(s);
        return `{(${this.expr(of, depth, extend(s, x, from))}) : ${x} \\in ${this.small(from, depth, s)}}`;
      }
      case 4: {
        const x = t.name('x');
        const y = t.name('y');
        const body = this.expr(of, depth, extend(extend(s, x, INT), y, BOOL));
        return `{${body} : ${x} \\in ${this.small(INT, depth, s)}, ${y} \\in BOOLEAN}`;
      }
      case 5:
        return `(UNION ${e(setOf(setOf(of)))})`;
      case 6:
        return `Range(${e({ k: 'fn', domain: t.of(['small', 'pair', 'words']), to: of })})`;
      case 7:
        return `Range(${e(seqOf(of))})`;
      default:
        return this.symbolic(of, depth, s);
    }
  }

  /** A set that the engine can represent without enumerating it. */
  private symbolic(of: Type, depth: number, s: Scope): string {
    const { t } = this;
    const set = (p: Type): string => this.expr(setOf(p), Math.min(depth, 1), s);
    switch (of.k) {
      case 'int':
        if (t.rarely(3))
          return `(DOMAIN ${this.expr(t.of<Type>([seqOf(INT), { k: 'fn', domain: 'triple', to: INT }]), depth, s)})`;
        return `(${this.expr(INT, depth, s)} .. ${t.of(['2', this.expr(INT, depth, s)])})`;
      case 'bool':
        return 'BOOLEAN';
      case 'proc':
        return 'P';
      case 'str':
        return `(DOMAIN ${this.expr({ k: 'fn', domain: 'words', to: INT }, depth, s)})`;
      case 'set':
        return `(SUBSET ${set(of.of)})`;
      case 'seq':
        return `[1 .. ${t.of(['2', '0', '1'])} -> ${set(of.of)}]`;
      case 'fn':
        return `[${DOMAINS[of.domain]} -> ${set(of.to)}]`;
      case 'rec':
        return `[a : ${set(of.a)}, b : ${set(of.b)}]`;
      case 'tuple':
        return `(${set(of.first)} \\X ${set(of.second)})`;
    }
  }

  private sequence(of: Type, depth: number, s: Scope): string {
    const { t } = this;
    const e = (p: Type): string => this.expr(p, depth, s);
    const self = (): string => e(seqOf(of));
    switch (t.below(9)) {
      case 0:
        return `<<${Array.from({ length: 1 + t.below(3) }, () => e(of)).join(', ')}>>`;
      case 1:
        return `Append(${self()}, ${e(of)})`;
      case 2:
        return `(${self()} \\o ${self()})`;
      case 3:
        return this.risk(4) ? `Tail(${self()})` : `Tail(<<${e(of)}>> \\o ${self()})`;
      case 4: {
        const v = t.name('s');
        return `(LET ${v} == ${self()} IN SubSeq(${v}, ${this.risk(2) ? '2' : '1'}, ${this.risk(2) ? e(INT) : `Len(${v})`}))`;
      }
      case 5: {
        const v = t.name('e');
        return `SelectSeq(${self()}, LAMBDA ${v} : ${this.expr(BOOL, depth, extend(s, v, of))})`;
      }
      case 6: {
        const i = t.name('i');
        return `[${i} \\in 1 .. ${t.of(['2', '0', '1', '3'])} |-> ${this.expr(of, depth, extend(s, i, INT))}]`;
      }
      case 7:
        return `[${self()} EXCEPT ![${t.of(['1', '2'])}] = ${this.except(of, depth, s)}]`;
      default:
        if (of.k === 'int') return `SortSeq(${self()}, ${t.of(['<', '>', '<='])})`;
        return `Flat(${e(seqOf(seqOf(of)))})`;
    }
  }

  private fn(domain: Domain, to: Type, depth: number, s: Scope): string {
    const { t } = this;
    const self: Type = { k: 'fn', domain, to };
    const x = t.name('x');
    switch (t.below(6)) {
      case 0:
      case 1:
        return `[${x} \\in ${DOMAINS[domain]} |-> ${this.expr(to, depth, extend(s, x, KEYS[domain]))}]`;
      case 2:
        return `[${this.expr(self, depth, s)} EXCEPT ![${this.key(domain, depth, s)}] = ${this.except(to, depth, s)}]`;
      case 3:
        return `((${this.key(domain, 0, s)} :> ${this.expr(to, depth, s)}) @@ ${this.expr(self, depth, s)})`;
      case 4:
        return `[${this.expr(self, depth, s)} EXCEPT ![${this.key(domain, depth, s)}] = ${this.expr(to, depth, s)}, ![${this.key(domain, depth, s)}] = ${this.except(to, depth, s)}]`;
      default: {
        const y = t.name('y');
        if (domain !== 'grid')
          return `[${x} \\in ${DOMAINS[domain]} |-> ${this.expr(to, depth, extend(s, x, KEYS[domain]))}]`;
        return `[${x} \\in {0, 1}, ${y} \\in {"a", "b"} |-> ${this.expr(to, depth, extend(extend(s, x, INT), y, STR))}]`;
      }
    }
  }
}
