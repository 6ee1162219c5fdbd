/** Which signs of vacuity are gaps, what they are called, and which other models close them. */
import { describe, expect, it } from 'vitest';
import {
  type CheckResult,
  checkModel,
  loadModel,
} from '../../../../conformance/checker/published.ts';

/** A job runs, and then is done for good. Only a bug would set `failed`, and `owner` is fixed. */
const JOB = String.raw`EXTENDS Integers, Sequences, TLC
CONSTANTS Audited, Guests, Labels, Top
VARIABLES phase, tries, failed, owner, queue
vars == <<phase, tries, failed, owner, queue>>
Init == phase = "new" /\ tries = 0 /\ failed = FALSE /\ owner = 1 /\ queue = <<>>
Start == phase = "new" /\ phase' = "running" /\ UNCHANGED <<tries, failed, owner, queue>>
Retry == /\ phase = "running" /\ tries < Top
         /\ tries' = tries + 1 /\ failed' = (tries > 9) /\ owner' = owner /\ UNCHANGED <<phase, queue>>
Finish == phase = "running" /\ phase' = "done" /\ UNCHANGED <<tries, failed, owner, queue>>
Next == Start \/ Retry \/ Finish
Set(v, e) == v' = e
Steal == Set(owner, 2) /\ UNCHANGED <<phase, tries, failed, queue>>
Stealing == Next \/ Steal
Still == UNCHANGED vars
AnyOwner == phase = "new" /\ tries = 0 /\ failed = FALSE /\ owner \in 1..2 /\ queue = <<>>
TypeOK == tries \in 0..Top /\ owner \in 1..2 /\ queue \in Seq(Nat) /\ Top \in Nat
Late == tries = 3 => phase # "new"
Within(s, t) == Len(s) <= Len(t) /\ \A i \in 1..Len(s) : s[i] = t[i]
Upto(n) == [i \in 1..n |-> i]
Mood == IF tries = 0 THEN "fresh" ELSE "tired"
Unfinished == phase # "done"
`;

const CONSTANTS = { Audited: 'FALSE', Guests: '{}', Labels: '{}', Top: '2' };

interface Settings extends Partial<typeof CONSTANTS> {
  readonly init?: string;
  readonly next?: string;
  readonly more?: string;
}

function check(
  formula: string,
  { init = 'Init', next = 'Next', more = '', ...own }: Settings = {},
): CheckResult {
  const constants = Object.entries({ ...CONSTANTS, ...own }).map((pair) => pair.join(' = '));
  const section = formula.includes('[]') ? 'PROPERTY' : 'INVARIANT';
  const config = `INIT ${init} NEXT ${next} ${section} P CHECK_DEADLOCK FALSE ${more}
    CONSTANTS ${constants.join(' ')}`;
  const model = loadModel(
    { path: 'M.tla', text: `---- MODULE M ----\n${JOB}P == ${formula}\n====\n` },
    { path: 'M.cfg', text: config },
    () => undefined,
  );
  const result = checkModel(model, { vacuity: true });
  expect(result.verdict, result.message).toBe('ok');
  return result;
}

function gaps(formula: string, settings?: Settings): readonly string[] | undefined {
  return check(formula, settings).vacuity?.flatMap(({ untested }) => untested?.name ?? []);
}

/** Each line has a formula and, after `--`, the names of its gaps. */
function cases(table: string): readonly (readonly [string, readonly string[]])[] {
  return table
    .trim()
    .split('\n')
    .map((line) => {
      const [formula = '', names] = line.split(' -- ');
      return [formula.trim(), names?.split(' ') ?? []];
    });
}

describe('the gaps of a property', () => {
  it.each(
    cases(String.raw`
      TypeOK /\ (tries = 3 => failed) -- P.2
      TypeOK /\ Late -- P.Late
      Late /\ Late /\ TypeOK -- P.1 P.2
      \A n \in 1..2 : tries >= 0 /\ (tries = n + 2 => failed) -- P.2
      TypeOK /\ (tries = 1 => ~failed /\ Late) -- P.2.Late
      TypeOK /\ (failed \/ Late) -- P.2
      IF tries = 0 THEN ~failed ELSE Late -- P.Late
      TypeOK /\ \A i \in DOMAIN queue : queue[i] > tries -- P.2
      TypeOK /\ \A a, b \in {owner} : a # b /\ tries = 1 => failed -- P.2
      TypeOK /\ \A a \in 1..2 : a # a => failed -- P.2
      TypeOK /\ tries = tries -- P.2
      TypeOK /\ (tries = 1 => TRUE) -- P.2
      []TypeOK /\ [][tries' = 3 => failed]_vars -- P.2
      Late /\ (tries = 4 => failed) -- P P
      tries = 3 => Len(Upto(2)) = 2 -- P
      TypeOK
      TypeOK /\ \A i \in DOMAIN queue : queue[i] \in 0..Top
      tries # 1 \/ Len(Upto(2)) = 2
      TypeOK /\ (tries = 2 => ~failed)
      Within(Upto(tries), <<>>) \/ Within(<<>>, Upto(tries))
    `),
  )('a conjunct that is never tested has a gap of its own: %s', (formula, expected) =>
    expect(gaps(formula)).toEqual(expected),
  );

  it.each(
    cases(String.raw`
      TypeOK /\ (Audited => failed)
      TypeOK /\ (Audited /\ tries = 1 => failed)
      TypeOK /\ (~Audited \/ failed)
      TypeOK /\ (IF Audited THEN Late ELSE TRUE)
      TypeOK /\ \A g \in Guests : g > tries
      TypeOK /\ \A n \in 1..2 : n \in Guests => failed
      TypeOK /\ \A n \in 0..tries : Top > 5 => failed
      Top > 0
      Audited => failed -- P
    `),
  )('the constants may switch off a conjunct, but not a whole property: %s', (formula, expected) =>
    expect(gaps(formula)).toEqual(expected),
  );

  it.each(
    cases(String.raw`
      owner = 1 -- P
      [](owner <= Top /\ queue = <<>>) -- P
      ~failed
      owner <= tries + 1
    `),
  )('an invariant needs a variable that some action can change: %s', (formula, expected) =>
    expect(gaps(formula)).toEqual(expected),
  );

  it.each([
    ['an operator primes the variable as its parameter', { next: 'Stealing' }],
    ['the model has no step that changes anything', { next: 'Still' }],
    ['the initial predicate chooses the value', { init: 'AnyOwner' }],
  ])('an invariant counts as tested if %s', (_, settings) =>
    expect(gaps('owner < 3', settings)).toEqual([]),
  );

  it.each(
    cases(String.raw`
      ~(phase = "runing" /\ failed) -- P
      ~(~failed /\ phase = "runing") -- P
      phase # "runing" \/ failed -- P
      TypeOK /\ ~\E n \in 0..2 : tries = n /\ phase = "runing" -- P.2
      ~(phase = "running" /\ failed)
      ~(tries = 1 /\ phase = "new")
      phase = "paused" \/ phase \in {"new", "running", "done"}
      ~(tries = 1 /\ Mood = "fresh")
      ~(tries = 0 /\ ToString(tries) = "1") \/ failed
    `),
  )('a string that nothing can equal makes a negation vacuous: %s', (formula, expected) =>
    expect(gaps(formula)).toEqual(expected),
  );

  it.each(
    cases(String.raw`
      TypeOK /\ (IF phase = "runing" THEN tries < 9 ELSE ~failed) -- P.2
      TypeOK /\ (CASE phase = "runing" -> tries < 9 [] OTHER -> ~failed) -- P.2
      TypeOK /\ (phase \in {"new", "runing"} => ~failed) -- P.2
      TypeOK /\ (phase = "new" \/ phase = "runing" => ~failed) -- P.2
      TypeOK /\ (tries > 0 => phase \notin {"new", "runing"}) -- P.2
      TypeOK /\ (tries = 0 \/ ~(phase \in {"new", "runing"})) -- P.2
      TypeOK /\ {n \in 0..2 : phase = "runing" /\ n > tries} = {} -- P.2
      TypeOK /\ \A n \in {m \in 0..2 : phase \in {"new", "runing"}} : n + tries < 9 -- P.2
      TypeOK /\ (phase = "runing" => failed) -- P.2
      TypeOK /\ (phase \in {"new", "running"} => ~failed)
      TypeOK /\ (tries > 0 => phase \in {"running", "done", "paused"})
      TypeOK /\ (IF "strict" \in Labels THEN tries < 9 ELSE ~failed)
      TypeOK /\ (IF ToString(Top) = "none" THEN tries < 9 ELSE ~failed)
    `),
  )('a misspelt string disables a part of a condition: %s', (formula, expected) =>
    expect(gaps(formula)).toEqual(expected),
  );

  it.each(
    cases(String.raw`
      [][phase = "done" => phase' = "done"]_phase
      [][phase = "done" => (tries = 2 => UNCHANGED tries)]_vars
      \A n \in 1..2 : [][phase = "done" /\ tries = n => tries' = n]_tries
      [][\A n \in {m \in 1..tries : phase = "done"} : tries' >= n]_vars
      [][phase = "done" /\ tries = 3 => phase' = "done"]_phase -- P
      [][phase = "done" /\ tries' = 1 => phase' = "done"]_vars -- P
      [][phase = "done" => phase' = "done"]_owner -- P
    `),
  )('a final state tests that it stays final: %s', (formula, expected) =>
    expect(gaps(formula)).toEqual(expected),
  );

  it('a state outside the constraint does not test that it stays final', () => {
    const stays = `[][phase = "done" => phase' = "done"]_phase`;
    expect(gaps(stays, { more: 'CONSTRAINT Unfinished' })).toEqual(['P']);
  });

  it.each<readonly [string, Settings]>([
    ['TypeOK /\\ Late', { Top: '3' }],
    ['Audited => ~failed', { Audited: 'TRUE' }],
    ['owner < 3', { next: 'Stealing' }],
    ['phase # "paused"', { Labels: '{"paused"}' }],
  ])('another model closes the gap of %s only if it tests the same part', (formula, other) => {
    const parts = check(formula).vacuity?.flatMap((warning) => warning.parts ?? []) ?? [];
    const isClosedBy = (settings: Settings): boolean =>
      parts.every((id) => check(formula, settings).testedParts?.includes(id));
    expect([isClosedBy(other), isClosedBy({ Top: '1' })]).toEqual([true, false]);
  });
});
