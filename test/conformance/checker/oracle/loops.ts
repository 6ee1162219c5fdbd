/**
 * Random specifications for the compiler's passes: quantifiers with guards that may fail, and calls
 * of operators that read no state.
 */
import type { Specification } from './specs.ts';
import type { Tape } from './tape.ts';

/**
 * An event of kind "c" has no field `v`, so a guard that reads it fails unless an earlier one has
 * excluded the event.
 */
const HEAD = `---- MODULE M ----
EXTENDS Integers, FiniteSets, Sequences
VARIABLES log, s, parts
Events == {[kind |-> "a", v |-> 0], [kind |-> "b", v |-> 1], [kind |-> "c"]}
Quorums(S) == {Q \\in SUBSET S : 2 * Cardinality(Q) > Cardinality(S)}
Above(S, n) == Cardinality({x \\in S : x > n})
Overlap(S, T) == \\A p \\in Quorums(S), q \\in Quorums(T) : p \\cap q # {}
Has(S, n) == \\E x \\in S : x = n
Seen(n) == \\E x \\in s[1] : x >= n
Least(S) == CHOOSE x \\in S : \\A y \\in S : x <= y
Parts(S) == IF \\E x \\in S : x = 1 THEN SUBSET S ELSE {S}
Init == log = <<>> /\\ s = <<{}, {1}>> /\\ parts = <<{{}, {1}}>>
`;

function call(t: Tape, n: string): string {
  const set = () => t.of(['s[1]', 's[2]', '{1, 2}']);
  return t.one(
    () => `Above(${set()}, ${n}) ${t.of(['= 0', '> 0', '< 2'])}`,
    () => `Overlap(${set()}, {${t.of(['1', '2'])}})`,
    () => `Has(${set()}, ${n})`,
    // The second argument is not needed while the set is empty.
    () => 'Has(s[1], log[3].v)',
    () => `Seen(${n})`,
    () => `(\\E Q \\in ${t.of(['Quorums', 'Parts'])}(${set()}) : ${n} \\in Q)`,
    () => `Least(${set()}) # ${n}`,
    () => `Parts(${set()}) \\in {{{}, {1}}, {{3}}}`,
  );
}

function quantifier(t: Tape, log: string): string {
  const names = ['i', 'j', 'k'] as const;
  const guard = (n = t.of(names)): string =>
    t.one(
      () => `${log}[${n}].kind = ${t.of(['"a"', '"b"'])}`,
      () => `${log}[${n}].kind # "c" /\\ ${log}[${n}].v = ${t.below(2)}`,
      () => `${log}[${n}].v = ${t.below(2)}`,
      () => `${log}[i].v = ${log}[j].v /\\ k > 2`,
      () => `${log}[i].v = 1 /\\ ${n} > 2`,
      () => `${n} \\in s[${t.of([1, 2])}]`,
      () => `${n} > ${t.of(['1', '2', '3', ...names])}`,
    );
  const guards = Array.from({ length: 1 + t.below(3) }, () => guard()).join(' /\\ ');
  const bounds = t.of([
    `i, j, k \\in DOMAIN ${log}`,
    `i \\in 2 .. Len(${log}), j, k \\in 1 .. Len(${log})`,
  ]);
  const last = t.rarely(2) ? call(t, t.of(names)) : t.of(['i = j', 'j < k', 'i # k']);
  return t.of([
    `(\\A ${bounds} : ${guards} => ${last})`,
    `(\\E ${bounds} : ${guards} /\\ ${last})`,
    `(\\A ${bounds} : ~(${guards} /\\ ${last}))`,
    `(\\A ${bounds} : ${guards} /\\ ${last})`,
  ]);
}

export function randomLoopSpecification(t: Tape): Specification {
  const events = t.of(['Events', '{x \\in Events : x.kind # "c"}']);
  const fields = t.of([
    'e.kind = "b" /\\ e.v = n',
    'e.kind = "a"',
    'e.kind # "c" /\\ e.v = n',
    'e.kind = "b" \\/ n = 2',
    'e.v = n /\\ e.kind = "b"',
  ]);
  const text = `${HEAD}Log == Len(log) < 3 /\\ \\E e \\in ${events} : log' = Append(log, e) /\\ UNCHANGED s
Add(n) == /\\ \\E e \\in {log[x] : x \\in DOMAIN log} : ${fields}
          /\\ s' = [s EXCEPT ![IF ${call(t, 'n')} THEN 2 ELSE 1] = @ \\cup {n, Len(log)}]
          /\\ UNCHANGED log
Next == (Log \\/ \\E n \\in 1 .. 2 : Add(n)) /\\ (UNCHANGED parts \\/ parts' = ${t.of(['<<Quorums(s[2])>>', '<<Parts(s[2])>>'])})
OfState == Len(log) < 2 \\/ ${t.of(['', '~'])}${quantifier(t, 'log')}
OfStep == Len(log) < 1 \\/ ${t.of(['', '~'])}${quantifier(t, "log'")}
====
`;
  const use = t.of(['CONSTRAINT OfState', 'ACTION_CONSTRAINT OfStep', 'INVARIANT OfState']);
  const config = `INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n${use}\n`;
  return { text, config, temporalConfig: config };
}
