/**
 * The warnings, verdicts and state lines of `lockstep tlc`. The verdicts, counts and labels are
 * those that TLC printed for the same models.
 */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Folder } from './support.ts';

// Column numbers count tabs as SANY does.
const MODULE = `---- MODULE Words ----
EXTENDS Naturals, TLC
VARIABLES x, y
Init ==
	x = 0 /\\ y = [x |-> 3]
Next ==
	x' = x + 1 /\\ UNCHANGED y
Live == WF_x(Next)
Spec == Init /\\ [][Next]_x /\\ Live
Const == Print("once", TRUE)
Small ==
	x < 1
Many ==
	TLCGet("distinct") > 9
====
`;

const SAID = `*** Warnings: 1

line 5, col 22 to line 5, col 30 of module Words

The field x is the string "x". It is unrelated to the x that the module defines or declares.


Starting... (TIME)
"once"  TRUE
Warning: The invariant Const uses no variable, so it is evaluated only once. Consider an ASSUME instead.
Warning: The variable y is missing from the v in [][Next]_v.
Warning: The property Live cannot fail, because the specification assumes it as its fairness condition.
Implied-temporal checking--satisfiability problem has 1 branches.
Computing initial states...
Finished computing initial states: 1 distinct state generated at TIME.
Error: Invariant Small is violated.
Error: The behavior up to this point is:
State 1: <Initial predicate>
/\\ x = 0
/\\ y = [x |-> 3]

State 2: <Next line 7, col 9 to line 7, col 33 of module Words>
/\\ x = 1
/\\ y = [x |-> 3]

Error: Postcondition Many at line 14, col 9 to line 14, col 30 of module Words is false.
2 states generated, 2 distinct states found, 0 states left on queue.
The depth of the complete state graph search is 2.
`;

let folder: Folder;
beforeAll(() => {
  folder = new Folder();
});
afterAll(() => folder.remove());

it('lockstep tlc prints warnings first, then the verdict, then the trace', async () => {
  folder.write({
    'Words.tla': MODULE,
    'Words.cfg': `SPECIFICATION Spec
INVARIANTS Const Small
PROPERTY Live
POSTCONDITION Many
`,
  });
  const { out } = await folder.run(['tlc', 'Words.tla']);
  const told = out.slice(out.indexOf('*** Warnings'), out.indexOf('Finished in'));
  const plain = told.replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, 'TIME');
  expect(plain).toBe(SAID);
});

it("`lockstep tlc` obeys TLC's options for adding a postcondition, hiding a warning and making a warning an error", async () => {
  folder.write({
    'Words.tla': MODULE,
    'Words.cfg': 'SPECIFICATION Spec\nINVARIANTS Const Small\n',
  });
  folder.write({
    'Post.tla':
      '---- MODULE Post ----\nEXTENDS TLC\nSeen == PrintT(TLCGet("distinct"))\nNever == FALSE\n====\n',
  });
  const both = await folder.run([
    'tlc',
    '-postCondition',
    'Post!Seen',
    '-postCondition',
    'Post!Never',
    'Words.tla',
  ]);
  expect([both.code, both.out]).toEqual([
    12,
    expect.stringContaining('\n2\nError: Postcondition Never at line 4, col 10 to line 4, col 14'),
  ]);
  const quiet = await folder.run(['tlc', '-suppressMessages', '2149,4802', 'Words.tla']);
  expect([quiet.code, quiet.out]).toEqual([
    12,
    expect.not.stringMatching(/uses no variable|The field x/),
  ]);
  const strict = await folder.run(['tlc', '-messagesAsErrors', '2149', 'Words.tla']);
  expect([strict.code, strict.out]).toEqual([
    255,
    expect.stringContaining('Error: The invariant Const uses no variable'),
  ]);
});

it('an initial state that violates an invariant is printed as its ALIAS record, with fields in the declared order', async () => {
  const alias = "Inv == x > 1\nShown == [z |-> x', x |-> x, a |-> 1]\n";
  folder.write({
    'Al.tla':
      `---- MODULE Al ----\nVARIABLE x\nInit == x = 1\nNext == x' = x\n${alias}====\n`.replace(
        'VARIABLE',
        'EXTENDS Naturals\nVARIABLE',
      ),
  });
  folder.write({ 'Al.cfg': 'INIT Init NEXT Next INVARIANT Inv ALIAS Shown' });
  const { out } = await folder.run(['tlc', 'Al.tla']);
  expect(out).toContain('violated by the initial state:\n/\\ z = 1\n/\\ x = 1\n/\\ a = 1\n');
});

it('a depth-first search with `lockstep tlc -dfid` reports the same state counts at each depth as TLC', async () => {
  const steps =
    "Up == x < 4 /\\ x' = x + 1 /\\ y' = y\nRight == y < 3 /\\ y' = y + 1 /\\ x' = x\nBack == x = 4 /\\ x' = 0 /\\ y' = y\n";
  const text = `EXTENDS Naturals\nVARIABLES x, y\nInit == x \\in 0..1 /\\ y = 0\n${steps}Next == Up \\/ Right \\/ Back\nInv == x + y < 6\n`;
  folder.write({
    'Df.tla': `---- MODULE Df ----\n${text}====\n`,
    'Df.cfg': 'INIT Init NEXT Next',
    'Inv.cfg': 'INIT Init NEXT Next INVARIANT Inv',
  });
  const { code, out } = await folder.run(['tlc', '-dfid', '30', 'Df.tla']);
  // The expected counts are TLC's.
  const levels = [
    ...out.matchAll(/^Starting level \d+: (\d+) states generated, (\d+) distinct/gm),
  ].map(([, ...counts]) => counts.join(' '));
  expect([code, levels]).toEqual([0, ['2 2', '6 5', '16 9', '34 14', '60 17', '91 19', '125 20']]);
  expect(out).toContain('\n160 states generated, 20 distinct states found.\n');
  const violated = await folder.run(['tlc', '-dfid', '30', '-config', 'Inv.cfg', 'Df.tla']);
  expect([violated.code, violated.out]).toEqual([
    12,
    expect.stringContaining('\nState 1: \n/\\ x = 1\n'),
  ]);
});

it('lockstep tlc names all temporal properties that the behaviour violates', async () => {
  const text =
    "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = (x + 1) % 4\nSpec == Init /\\ [][Next]_x /\\ WF_x(Next)\n";
  const properties =
    'A == <>[](x = 1)\nB == (x = 2) ~> (x = 5)\nC == []<>(x = 3)\nD == [](x = 0 => <>(x = 7))\n';
  folder.write({
    'Pp.tla': `---- MODULE Pp ----\n${text}${properties}====\n`,
    'Pp.cfg': 'SPECIFICATION Spec PROPERTIES C A B D',
  });
  const { code, out } = await folder.run(['tlc', 'Pp.tla']);
  expect([code, out]).toEqual([
    13,
    expect.stringContaining('\nError: Temporal properties A, B, and D were violated.\n'),
  ]);
});

it('lockstep tlc labels the steps of an instantiated module as TLC does', async () => {
  const inner =
    "CONSTANT N\nVARIABLE x\nInit == x = 0\nStep(k) == x < N /\\ x' = x + k\nNext == \\E k \\in {1} : Step(k)\nSpec == Init /\\ [][Next]_x\n";
  folder.write({ 'Inn.tla': `---- MODULE Inn ----\nEXTENDS Naturals\n${inner}====\n` });
  const instances =
    'J == INSTANCE Inn WITH x <- y, N <- 9\nK(n) == INSTANCE Inn WITH x <- y, N <- n\n';
  const own =
    'Init == y = 0\nNext == J!Step(2) \\/ (y > 2 /\\ J!Next) \\/ K(5)!Step(3)\nUnder == y < 7\nSpec == J!Spec\n';
  folder.write({
    'Out.tla': `---- MODULE Out ----\nEXTENDS Naturals\nVARIABLE y\n${instances}${own}====\n`,
  });
  folder.write({
    'Out.cfg': 'INIT Init NEXT Next INVARIANT Under',
    'Spec.cfg': 'SPECIFICATION Spec INVARIANT Under',
  });
  const steps = async (...words: string[]): Promise<readonly string[]> => {
    const { out } = await folder.run(['tlc', ...words, 'Out.tla']);
    return [
      ...new Set(
        [...out.matchAll(/^State [2-9]: <(.*) of module Out>$/gm)].map(([, step = '']) => step),
      ),
    ];
  };
  expect(await steps()).toEqual([
    'J!Step(2) line 4, col 1 to line 4, col 37',
    'K!Step(5,3) line 5, col 1 to line 5, col 40',
  ]);
  expect(await steps('-config', 'Spec.cfg')).toEqual(['Action line 4, col 1 to line 4, col 37']);
});

it('a trace labels a step with its arguments, as in Do(1,2,1), even if they come from \\E <<a, b>> \\in S', async () => {
  const next =
    "Do(a, b, c) == x = a /\\ x' = b + c\nNext == \\E <<a, b>> \\in {<<1, 2>>, <<2, 3>>}, c \\in 0..1 : Do(a, b, c) \\/ Do(c, a, b)\n";
  folder.write({
    'Tu.tla': `---- MODULE Tu ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 1\n${next}====\n`,
    'Tu.cfg': 'INIT Init NEXT Next',
  });
  const { out } = await folder.run(['tlc', 'Tu.tla']);
  expect(out.match(/^State 2: .*/m)?.[0]).toBe(
    'State 2: <Do(1,2,1) line 5, col 16 to line 5, col 34 of module Tu>',
  );
  expect(out).toContain('\n7 states generated, 5 distinct states found, 2 states left on queue.\n');
});

it('a trace prints a set variable as a..b if the variable is only ever assigned intervals', async () => {
  const next = "Next == y < 1 /\\ y' = y + 1 /\\ s' = 1..4 /\\ t' = t \\ {1}\n";
  folder.write({
    'Iv.tla': `---- MODULE Iv ----\nEXTENDS Naturals\nVARIABLES y, s, t\nInit == y = 0 /\\ s = 0..3 /\\ t = s\n${next}====\n`,
  });
  folder.write({ 'Iv.cfg': 'INIT Init NEXT Next' });
  const { out } = await folder.run(['tlc', 'Iv.tla']);
  expect(out.match(/ s = .*/g)).toEqual([' s = 0..3', ' s = 1..4']);
  expect(out.match(/ t = .*/g)).toEqual([' t = {0, 1, 2, 3}', ' t = {0, 2, 3}']);
});

it('lockstep tlc prints a large SUBSET in a state without enumerating it', async () => {
  const text =
    "EXTENDS Naturals\nVARIABLE s\nAll == SUBSET (1..12)\nInit == s = {}\nNext == s = {} /\\ s' = All\n";
  folder.write({
    'Lazy.tla': `---- MODULE Lazy ----\n${text}====\n`,
    'Lazy.cfg': 'INIT Init NEXT Next',
  });
  expect((await folder.run(['tlc', 'Lazy.tla'])).out).toContain(
    '\ns = SUBSET {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}\n',
  );
});

it('a search ended by TLCSet("exit", TRUE) counts as completed', async () => {
  const text =
    'EXTENDS Naturals, TLC\nVARIABLE x\nInit == x = 0\nNext == x\' = x + 1\nStop == TLCSet("exit", TLCGet("distinct") > 9)\n';
  folder.write({
    'Ex.tla': `---- MODULE Ex ----\n${text}====\n`,
    'Ex.cfg': 'INIT Init NEXT Next INVARIANT Stop',
  });
  const { code, out } = await folder.run(['tlc', 'Ex.tla']);
  expect([code, out]).toEqual([
    0,
    expect.stringContaining('\nModel checking completed. No error has been found.\n'),
  ]);
});

it('lockstep tlc lists each parsed file once, even if it is imported twice', async () => {
  folder.write({
    'Uses.tla':
      '---- MODULE Uses ----\nEXTENDS Over\nVARIABLE x\nInit == x = One\nNext == UNCHANGED x\n====\n',
    'Over.tla': '---- MODULE Over ----\nEXTENDS Under\nINSTANCE Shared\n====\n',
    'Under.tla': '---- MODULE Under ----\nLOCAL INSTANCE Shared\n====\n',
    'Shared.tla': '---- MODULE Shared ----\nOne == 1\n====\n',
    'Uses.cfg': 'INIT Init NEXT Next',
  });
  const { code, out } = await folder.run(['tlc', 'Uses.tla']);
  const read = [...out.matchAll(/^Parsing file .*\/(\w+)\.tla/gm)].map(([, name]) => name);
  expect([code, read]).toEqual([0, ['Uses', 'Over', 'Under', 'Shared']]);
  expect(out).not.toContain('Cannot find');
});
