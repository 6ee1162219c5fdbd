/**
 * Lockstep's own checker tests the answers of Apalache. All of them are real, including the wrong
 * ones. `second-opinion.test.ts` in the engines' folder has the other kinds of counterexample.
 */
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { unwrapped } from '../../unwrapped.ts';
import { recordedApalache } from '../engines/apalache/recorded.ts';
import { Folder, type Ran } from './support.ts';

beforeEach(() => void recordedApalache());

/** Checks `Inv` in a module that has the integer variable `x` and these further lines. */
function check(lines: string, ...flags: readonly string[]): Promise<Ran> {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({
    'Case.tla': `---- MODULE Case ----\nEXTENDS Integers, Apalache\nVARIABLE (* @type: Int; *) x\n${lines}\n====\n`,
  });
  const options = ['--engine', 'apalache', '--inv', 'Inv', '--no-deadlock'];
  return folder.run(['check', 'Case.tla', ...options, ...flags]);
}

/** Apalache takes a function over Nat for 0 everywhere. */
const DOUBLE = String.raw`Double[n \in Nat] == 2 * n
Init == x = 1
Next == x < 20 /\ x' = Double[x]
Inv == x < 4`;

describe('a pass', () => {
  it('fails with both answers and the counterexample if Apalache has missed a violation', async () => {
    const { code, out } = await check(DOUBLE, '--length', '2');
    expect(code).toBe(20);
    expect(out).toMatch(/State 3 .*\n.*\b4\n/);
    expect(unwrapped(out)).toMatch(
      /\nCompared Apalache finds no violation within 2 steps Lockstep finds a violation of Inv after 2 steps\n.*FAILED Apalache and Lockstep disagree/s,
    );
  });

  it('stands if the violation needs more steps than Apalache was asked for', async () => {
    const { code, out } = await check(DOUBLE, '--length', '1');
    expect([code, unwrapped(out)]).toEqual([
      0,
      expect.stringContaining("\nAudited 2 states, by Lockstep's own checker\n"),
    ]);
  });

  it('fails if Apalache has missed a step, with the constants of --cinit', async () => {
    const lines = String.raw`CONSTANT (* @type: Set(Int); *) Open
Only(set) == Open = set
ConstInit == Only({})
Init == x = 0
Next == x = 0 /\ \E f \in [Open -> {}] : x' = 1
Inv == x = 0`;
    const { out } = await check(lines, '--cinit', 'ConstInit', '--length', '2', '--json');
    expect(JSON.parse(out)).toMatchObject({
      outcome: 'failed',
      complete: false,
      secondOpinion: { kind: 'disagrees', ours: 'a violation of Inv after 1 step' },
    });
  });

  it('is a gap until it is accepted, if Lockstep cannot list the steps', async () => {
    const lines = "Init == x = 0\nNext == \\E n \\in Nat : x' = n\nInv == x >= 0";
    const { code, out } = await check(lines, '--length', '1');
    expect(code).toBe(21);
    expect(unwrapped(out)).toMatch(/Gaps Apalache's answer, which Lockstep could not test: .*Nat/);
    expect(out).toContain(' --accept unconfirmed=apalache\n');
    expect((await check(lines, '--length', '1', '--accept', 'unconfirmed=apalache')).code).toBe(0);
  });

  it('stands if an OVERRIDE_ definition makes the invariant true', async () => {
    const lines = `Top == 1\nOVERRIDE_Top == 9\nInit == x = 0\nNext == x' = x + 1\nInv == x < Top`;
    expect((await check(lines, '--length', '2')).code).toBe(0);
  });
});

describe('a counterexample', () => {
  it('fails with both answers, and is no violation, if the specification does not allow it', async () => {
    // Apalache lets each CHOOSE pick anew.
    const lines = String.raw`Pick == CHOOSE n \in {1, 2} : TRUE
Init == x = 0
Next == x' = 10 * x + Pick
Inv == x # 12 /\ x # 21`;
    const { code, out } = await check(lines, '--length', '2');
    expect(code).toBe(20);
    expect(unwrapped(out)).toMatch(
      /\nCompared Apalache finds a violation of Inv after 2 steps Lockstep finds that Next does not allow step [12] of this trace\n/,
    );
  });

  it('is followed even if the initial states cannot be listed', async () => {
    const lines = "Init == x \\in Nat\nNext == x' = x - 1\nInv == x # -1";
    const { code, out } = await check(lines, '--length', '1');
    expect([code, unwrapped(out)]).toEqual([
      12,
      expect.stringContaining("\nAudited the counterexample, by Lockstep's own checker\n"),
    ]);
  });

  it('is followed for an action invariant', async () => {
    const { out } = await check("Init == x = 0\nNext == x' = 1 - x\nInv == x' > x", '--json');
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'safety',
      secondOpinion: { kind: 'followed' },
    });
  });

  it('stays a violation, and says why it was not followed, if the model uses Guess', async () => {
    const { code, out } = await check("Init == x = Guess({1, 2})\nNext == x' = x\nInv == x # 2");
    expect([code, unwrapped(out)]).toEqual([
      12,
      expect.stringContaining('could not follow: only Apalache can evaluate Guess\n'),
    ]);
  });
});
