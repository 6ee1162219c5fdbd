/**
 * Random specifications for the cache by values. A few loops are used in many places, and get their
 * inputs through arguments, LET, primes and operators. Some inputs fail, but may not be needed.
 */
import type { Specification } from './specs.ts';
import type { Tape } from './tape.ts';

const HEAD = String.raw`---- MODULE M ----
EXTENDS Integers, FiniteSets, Sequences
VARIABLES s, f, out
Above(S, n) == Cardinality({x \in S : x > n})
Pairs(S, T) == Cardinality({p \in (1..3) \X (1..3) : p[1] \in S /\ p[2] \notin T})
Near(S) == Cardinality({x \in S : x > f[1]})
Common == Cardinality({i \in 1..2 : f[i] + i \in s})
Count(S, P(_)) == Cardinality({x \in S : P(x)})
Through(S, F(_)) == Cardinality({x \in 1..3 : x \in F(S)})
Added(S) == Cardinality({x \in 1..3 : x \in S' /\ x \notin S})
Length(S) == LET l[i \in 0..3] == IF i = 0 THEN 0 ELSE l[i - 1] + (IF i \in S THEN i ELSE 0) IN l[3]
RECURSIVE Sum(_), Down(_)
Sum(S) == IF S = {} THEN 0 ELSE LET x == CHOOSE y \in S : TRUE IN x + Sum(S \ {x})
Down(n) == IF n <= 0 THEN f[2] ELSE Down(n - 1) + Above(s, n)
Init == s = {} /\ f = <<0, 0>> /\ out = 0
`;

interface Scope {
  readonly sets: readonly [string, ...string[]];
  readonly numbers: readonly [string, ...string[]];
  /** Whether s' and f' may be read. */
  readonly hasNext: boolean;
  readonly depth: number;
}

const STATE: Scope = { sets: ['s'], numbers: ['f[1]', 'f[2]', '1'], hasNext: false, depth: 2 };

function set(t: Tape, scope: Scope): string {
  const name = scope.hasNext && t.rarely(3) ? "s'" : t.of(scope.sets);
  if (scope.depth === 0) return name;
  const inner = { ...scope, depth: scope.depth - 1 };
  const x = t.name('x');
  return t.one(
    () => name,
    () => name,
    () => `(${set(t, inner)} ${t.of(['\\cup', '\\'])} {${number(t, inner)}})`,
    () => `{${x} \\in ${set(t, inner)} : ${x} # ${number(t, inner)}}`,
    () => `(IF ${number(t, inner)} = 0 THEN ${name} ELSE {2})`,
    () => `(1..(${number(t, inner)} % 4))`,
  );
}

function number(t: Tape, scope: Scope): string {
  if (scope.depth > 0 && t.rarely(2)) return costly(t, scope);
  if (t.rarely(60)) return 'f[f[1] + f[2] + 1]';
  return scope.hasNext && t.rarely(3) ? t.of(["f'[1]", "f[2]'"]) : t.of(scope.numbers);
}

function costly(t: Tape, outer: Scope): string {
  const scope = { ...outer, depth: outer.depth - 1 };
  const x = t.name('x');
  const y = t.name('y');
  const S = () => set(t, scope);
  const n = () => number(t, scope);
  const withX: Scope = { ...scope, numbers: [x, ...scope.numbers] };
  const test = () => `${x} + ${number(t, withX)} \\in ${set(t, withX)}`;
  const again = (more: Partial<Scope>) =>
    costly(t, { ...scope, depth: Math.max(1, scope.depth), ...more });

  if (scope.hasNext && t.rarely(5))
    return t.one(
      () => `(${costly(t, STATE)})'`,
      () => `Added(${set(t, STATE)})`,
      () => `Through(${set(t, STATE)}, LAMBDA ${x} : ${x}')`,
    );
  return t.one(
    () => `Above(${S()}, ${n()})`,
    () => `Pairs(${S()}, ${S()})`,
    () => `${t.of(['Near', 'Sum', 'Length'])}(${S()})`,
    () => t.of(['Common', `Down(${t.of(scope.numbers)} % 3)`]),
    () => `Cardinality({${x} \\in ${S()} : ${test()}})`,
    () => `Count(${S()}, LAMBDA ${x} : ${test()})`,
    () => `(LET ${y}(${x}) == ${test()} IN Count(${S()}, ${y}))`,
    () => `Len(SelectSeq(<<1, 2>>, LAMBDA ${x} : ${test()}))`,
    () => `(LET ${y} == ${S()} IN ${again({ sets: [y, ...scope.sets] })})`,
    () => `(LET ${y} == ${n()} IN ${y} + ${again({ numbers: [y, ...scope.numbers] })})`,
    // f[0] fails, but then the set is empty.
    () => `Above(1..f[1], f[f[1]])`,
    () => `Cardinality({${x} \\in 1..3 : f[2] > 0 /\\ ${x} + f[f[2]] \\in ${S()}})`,
  );
}

export function randomSpelledSpecification(t: Tape): Specification {
  const step: Scope = { ...STATE, numbers: ['e', ...STATE.numbers], hasNext: true, depth: 3 };
  // A wrong value changes the number of successors, even if it leads to a known state.
  const text = String.raw`${HEAD}Emit(n) == \E i \in 0..(n % 5) : out' = n % 2
Change(e) == LET all == IF e \in s THEN s \ {e} ELSE s \cup {e}
             IN s' = all /\ UNCHANGED f /\ Emit(${costly(t, { ...step, sets: ['all', 's'] })})
Flip(e) == f' = [f EXCEPT ![e] = 1 - @] /\ UNCHANGED s /\ Emit(${costly(t, step)})
Next == (\E e \in 1..3 : Change(e)) \/ (\E e \in 1..2 : Flip(e))
OfStep == out' = 0 \/ ${costly(t, { ...STATE, hasNext: true })} % 2 = 0
====
`;
  const config = 'INIT Init\nNEXT Next\nACTION_CONSTRAINT OfStep\n';
  return { text, config, temporalConfig: config };
}
