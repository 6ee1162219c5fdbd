/** `lockstep mutate SPEC.tla`, as a user runs it. */
import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

/** A lock with leases, whose properties do not state mutual exclusion. */
const LOCK = {
  'Lease.tla': String.raw`---- MODULE Lease ----
EXTENDS Integers
CONSTANTS Client, None
VARIABLES now, owner, expires, token, belief
Init == now = 0 /\ owner = None /\ expires = 0 /\ token = 0 /\ belief = [c \in Client |-> 0]
Tick ==
    /\ now < 3
    /\ now' = now + 1
    /\ UNCHANGED <<owner, expires, token, belief>>
Valid == owner # None /\ now < expires
Acquire(c) ==
    /\ ~ Valid
    /\ token < 2 /\ belief[c] = 0
    /\ owner' = c
    /\ expires' = now + 2
    /\ token' = token + 1
    /\ belief' = [belief EXCEPT ![c] = token + 1]
    /\ UNCHANGED now
Next == Tick \/ \E c \in Client : Acquire(c)
OwnerKnows == Valid => belief[owner] = token
Always == token >= 0
====
`,
  'Lease.cfg':
    'CONSTANTS Client = {c1, c2} None = None\nINIT Init\nNEXT Next\nINVARIANTS OwnerKnows Always\nCHECK_DEADLOCK FALSE\n',
};

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  folder.write(LOCK);
});
afterEach(() => folder.remove());

/** The time limit is for a busy machine. */
const mutate = (...more: readonly string[]) =>
  folder.run(['mutate', 'Lease.tla', '--workers', '1', '--time-limit', '200', ...more]);
const json = async (...more: readonly string[]) =>
  JSON.parse((await mutate('--json', ...more)).out);
const verdicts = (document: { mutants: { id: string; verdict: string }[] }) =>
  document.mutants.map(({ id, verdict }) => `${id} ${verdict}`);

describe('lockstep mutate SPEC.tla', () => {
  it('if deleting a guard violates no property, `mutate` prints a trace that the deletion makes possible', async () => {
    const { out, code } = await mutate('--reporter', 'sarif=out.sarif');
    expect(out).toContain(
      [
        '  No property notices it. Only the mutant reaches the last state of this path:',
        '    initial state  now = 0, owner = None, expires = 0, token = 0, belief = (c1 :> 0 @@ c2 :> 0)',
        '    Acquire(c1)    owner = c1, expires = 2, token = 1, belief[c1] = 1',
        '    Acquire(c2)    owner = c2, token = 2, belief[c2] = 2',
        '    last state     now = 0, owner = c2, expires = 2, token = 2, belief = (c1 :> 1 @@ c2 :> 2)',
      ].join('\n'),
    );
    expect(out).toMatch(
      /^survived {2}Lease.tla:12 {2}Acquire without ~ Valid {2}\(Acquire-\w{5}\)$/m,
    );
    expect(out).toMatch(
      /^16 +Acquire leaves token unchanged +1 {2}\. {2}killed by OwnerKnows after 1 step$/m,
    );
    expect(out).toMatch(
      /^B {2}Always +0 +0\n\nNo mutant is noticed by Always, as far as they were searched/m,
    );
    expect(folder.read('out.sarif')).toContain('Acquire without ~ Valid: no property notices it');
    expect(code).toBe(22);
  });

  it('`mutate` passes despite undetected mutants if the percentage of detected mutants reaches --min-score', async () => {
    const { score, mutants } = await json('--kinds', 'assignment');
    expect(score).toBe(40);
    expect((await mutate('--kinds', 'assignment', '--min-score', '40')).code).toBe(0);
    expect((await mutate('--kinds', 'assignment', '--min-score', '41')).code).toBe(22);
    const accepted = Object.fromEntries(
      [...mutants, { id: 'Gone-00000' }].map(({ id }) => [id, 'Harmless.']),
    );
    folder.write({ 'Lease.survivors.json': JSON.stringify(accepted) });
    const { out, code } = await mutate('--kinds', 'assignment');
    expect(out).toContain('It is listed as a survivor. Remove it from the list.');
    expect(out).toContain(
      'Lease.survivors.json lists mutants that this run does not have: Gone-00000.',
    );
    expect(code).toBe(0);
  });

  it('a mutation run that is split with --shard and then merged gives each mutant the same result as an unsplit run', async () => {
    const whole = await json('--kinds', 'comparison');
    for (const shard of ['1/2', '2/2']) await mutate('--kinds', 'comparison', '--shard', shard);
    const merged = await folder.run(['merge', '--json']);
    expect([verdicts(JSON.parse(merged.out)), merged.code]).toEqual([verdicts(whole), 22]);
  });

  it('`mutate --since HEAD` mutates only the lines that changed since the last commit', async () => {
    const git = (...args: string[]) =>
      execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
        cwd: folder.path,
      });
    git('init', '-q');
    git('add', '.');
    git('commit', '-qm', 'first');
    folder.write({ 'Lease.tla': LOCK['Lease.tla'].replace('now + 2', 'now + 1') });
    expect((await json('--since', 'HEAD')).mutants).toMatchObject([
      { title: 'Acquire leaves expires unchanged' },
    ]);
  });

  it('`mutate --time-limit` stops the run even in the middle of evaluating a very slow expression', async () => {
    folder.write(
      spec(
        'Slow',
        "Init == x = 0\nNext == x = 1 /\\ (\\A a, b, c \\in 1..9000 : a + b + c > x) /\\ x' = x",
        'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE',
      ),
    );
    const { out, code } = await folder.run([
      'mutate',
      'Slow',
      '--kinds',
      'guard',
      '--time-limit',
      '2',
    ]);
    expect(out).toMatch(/Next without x = 1 +undecided/);
    expect(out).toMatch(
      /Left out: the verdict on \d mutants?, .* The time limit of 2.00 s was reached/,
    );
    expect(code).toBe(21);
  });

  it('a mutant whose search becomes too slow is undecided, and no survivor', async () => {
    folder.write(
      spec(
        'Slow',
        "Init == x = 0\nNext == x < 1 /\\ x' = x + 1\nInv == x < 900 /\\ \\A a, b, c \\in 1..x : a + b + c > 0",
        'INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE',
      ),
    );
    const { out, code } = await folder.run([
      'mutate',
      'Slow',
      '--kinds',
      'guard',
      '--time-limit',
      '200',
    ]);
    expect(out).toMatch(/became too slow.*--accept undecided=Next-/s);
    expect(code).toBe(21);
  });

  it('`mutate` exits with code 21 instead of passing if it is interrupted or generates no mutants', async () => {
    const interrupted = await folder.run(['mutate', 'Lease.tla', '--min-score', '0'], {
      interrupted: () => true,
    });
    expect([interrupted.code, interrupted.out]).toEqual([
      21,
      expect.stringContaining('The run was interrupted.'),
    ]);
    expect((await mutate('--kinds', 'fairness', '--min-score', '0')).code).toBe(21);
  });

  it.each([
    [['--only', 'Gone-00000'], /has no mutant Gone-00000/],
    [['--modules', 'Least'], /no mutants in module Least; there are some in: Lease/],
    [['--kinds', 'gard'], /--kinds takes guard, .* but not "gard"/],
    [['--generated'], /--generated applies only to code/],
    [
      ['--invariant', 'Valid'],
      /Lease must pass lockstep check before it is mutated, but it does not: Invariant Valid is violated/,
    ],
  ])('mutate rejects the invalid options %j as a usage error', async (args, message) => {
    expect(await mutate(...args)).toMatchObject({ code: 1, err: expect.stringMatching(message) });
  });
});

describe('lockstep mutate PROTOCOL --specification', () => {
  it('`mutate paxos --specification` reports which property is violated when a guard of Phase1b is deleted', async () => {
    const { out } = await folder.run([
      'mutate',
      'paxos',
      '--specification',
      '--model',
      'small',
      '--only',
      'Phase1b-bu506,ReceivePromise-tgvas',
      '--json',
    ]);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'ok',
      mutants: [
        {
          guard: 'b > maxBal[a]',
          verdict: 'killed',
          violation: { property: 'MonotonicMaxBal', depth: 4 },
          models: ['small'],
        },
        {
          guard: 'm.acc = a',
          verdict: 'equivalent',
          file: expect.stringMatching(/spec\/paxos\/Paxos.tla$/),
        },
      ],
    });
  });

  it('`mutate paxos` rejects --no-deadlock, because it mutates code and that option applies only to mutating a specification', async () => {
    expect((await folder.run(['mutate', 'paxos', '--no-deadlock'])).err).toMatch(
      /--no-deadlock applies only to a specification/,
    );
  });
});
