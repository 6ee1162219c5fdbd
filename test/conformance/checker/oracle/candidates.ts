/**
 * Random specifications whose loops reject most elements of a lazy set, for the batches and for the
 * skipping of sizes.
 */
import type { Specification } from './specs.ts';
import type { Tape } from './tape.ts';

const HEAD = String.raw`---- MODULE M ----
EXTENDS Integers, FiniteSets
VARIABLES n, s, u
S == 1 .. 3 + n
Few(a, m) == Cardinality(a) <= m
Both(A, B) == A /\ B
Set(v, a) == v' = a
`;

function sets(t: Tape): string {
  return t.of([
    'SUBSET S',
    'SUBSET (1 .. 4)',
    String.raw`(SUBSET S) \ {{}, {2}}`,
    String.raw`(SUBSET S) \cap SUBSET (2 .. 6)`,
    String.raw`(SUBSET (1 .. 3)) \cup SUBSET (3 .. 4 + n)`,
    String.raw`((SUBSET S) \ SUBSET {1, 2}) \cup SUBSET {5, 6}`,
    String.raw`UNION {SUBSET (i .. i + 2) : i \in 1 .. 2 + n}`,
    String.raw`{b \in SUBSET S : 1 \in b}`,
  ]);
}

/** @param others expressions for the sets that are known at this point */
function tests(t: Tape, a: string, others: readonly [string, ...string[]]): string {
  const test = (): string =>
    t.one(
      () => `Cardinality(${a}) ${t.of(['=', '>', '#'])} ${t.of(['2', 'n + 1', '3'])}`,
      () => `Few(${a}, ${t.of(['2', `Cardinality(${t.of(others)})`])})`,
      () => `${a} # {}`,
      () => `${t.of(['2', '3', 'n + 3'])} ${t.of(['\\in', '\\notin'])} ${a}`,
      () => `${t.of(others)} \\subseteq ${a}`,
      () => `(\\E i \\in ${a} : i > 2)`,
      () => `(${test()} \\/ ${test()})`,
      () => `Both(${test()}, ${test()})`,
      () => `(LET c == ${a} \\ ${t.of(others)} IN Few(c, 1))`,
      () => `6 \\div (Cardinality(${a} \\ {${t.of(['1', '9'])}}) - ${t.of(['9', '4'])}) < 1`,
    );
  return Array.from({ length: 1 + t.below(3) }, test).join(' /\\ ');
}

function step(t: Tape): string {
  const known = ['s', 'u', "u'", '{2}'] as const;
  const loop = (): string => `a \\in ${sets(t)} : ${tests(t, 'a', known)}`;
  return t.one(
    () => `s' \\in ${sets(t)} /\\ ${tests(t, "s'", known)}`,
    () => `(s' \\subseteq S \\/ s' = {1}) /\\ ${tests(t, "s'", known)}`,
    () => `\\E ${loop()} /\\ ${t.of(["s' = a", 'Set(s, a)'])} /\\ ${tests(t, "s'", known)}`,
    () => `LET was == s \\cup {1} IN s' \\in ${sets(t)} /\\ ${tests(t, "was'", ['was'])}`,
    () => `s' = UNION {${loop()}}`,
    () => `s' = {Cardinality(a \\ ${t.of(known)}) : a \\in ${sets(t)}}`,
    () => `s' = IF \\E ${loop()} THEN {1} ELSE {}`,
    () => `s' = (CHOOSE ${loop()})`,
  );
}

export function randomCandidateSpecification(t: Tape): Specification {
  const property = (known: readonly [string, ...string[]]): string =>
    `\\A a \\in ${sets(t)} : ${tests(t, 'a', known)} => ${t.of(['a # {5}', 'a # {1, 4}'])}`;
  const text = `${HEAD}Init == n = 0 /\\ u \\in {{}, {3}} /\\ s \\in ${sets(t)} /\\ ${tests(t, 's', ['u', 's'])}
Next == n < 2 /\\ n' = n + 1 /\\ ${t.of(['UNCHANGED u', "u' = s", "(u' = {1} \\/ UNCHANGED u)"])} /\\ ${step(t)}
OfState == ${property(['s', 'u'])}
OfStep == ${property(['s', "s'"])}
====
`;
  const use = t.of(['', 'CONSTRAINT OfState', 'ACTION_CONSTRAINT OfStep', 'INVARIANT OfState']);
  const config = `INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n${use}\n`;
  return { text, config, temporalConfig: config };
}
