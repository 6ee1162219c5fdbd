/** A deadlock shows each action's false guard before the advice to turn the check off. */
import { afterAll, expect, it } from 'vitest';
import { Folder } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

/** The last conjunct of Return lacks a prime. */
const SHELF = {
  'shelf/Shelf.tla': `---- MODULE Shelf ----
EXTENDS Naturals
CONSTANT Book
VARIABLES lent, count
Init == lent = {} /\\ count = 0
Lend(b) == /\\ b \\notin lent
           /\\ lent' = lent \\cup {b}
           /\\ count' = count + 1
Return(b) == /\\ b \\in lent
             /\\ lent' = lent \\ {b}
             /\\ count = count - 1
Next == \\E b \\in Book : Lend(b) \\/ Return(b)
====
`,
  'shelf/Shelf.cfg': 'INIT Init NEXT Next CONSTANT Book = {b1, b2}',
};

const GUARDS = `These guards are false:
  Lend(b1), and 1 more step
    shelf/Shelf.tla:6: b \\notin lent
  Return(b1), and 1 more step
    shelf/Shelf.tla:11: count = count - 1
      with count = 2
`;

it.each(['shelf/Shelf.tla', 'shelf'])(
  'check %s shows the guards before its advice',
  async (what) => {
    folder.write(SHELF);
    const { out } = await folder.run(['check', what]);
    expect(out).toContain(GUARDS);
    expect(out.indexOf('CHECK_DEADLOCK FALSE')).toBeGreaterThan(out.indexOf(GUARDS));
  },
);

it('--quiet, --json and the reports have the same guards', async () => {
  folder.write(SHELF);
  const quiet = await folder.run(['check', 'shelf/Shelf.tla', '--quiet', '--report', 'report']);
  expect(quiet.out).toContain(GUARDS);
  expect(folder.read('report/summary.md')).toContain('Shelf.tla:11: count = count - 1');

  const { out } = await folder.run(['check', 'shelf/Shelf.tla', '--json']);
  expect(JSON.parse(out).blocked).toMatchObject([
    { step: { action: 'Lend', parameters: ['b1'] }, others: 1, isWaiting: false },
    { guards: [{ line: 11, text: 'count = count - 1', values: ['with count = 2'] }] },
  ]);
});

async function stuck(next: string, config: string = ''): Promise<string> {
  folder.write({
    'M.tla': `---- MODULE M ----
EXTENDS Naturals, TLC
VARIABLE x
Init == x = 0
Large(n) == n > 5
Shown == [y |-> x]
Next == ${next}
====
`,
    'M.cfg': `INIT Init NEXT Next ${config}`,
  });
  const { code, out } = await folder.run(['check', 'M.tla']);
  expect(code).toBe(11);
  return out;
}

it.each([
  ["\\E n \\in {x, 1} : Large(n) /\\ x' = n", 'in Large, 0 > 5 is false'],
  ["\\E n \\in 1..x : x' = n", "M.tla:7: \\E n \\in 1..x : x' = n\n      the set is empty"],
  ["x' = 1 /\\ x' > 2", "M.tla:7: x' > 2"],
  ["(x = 1 /\\ x' = 0) \\/ (x = 2 /\\ x' = 0)", 'M.tla:7: x = 2'],
  ["x' \\in 1..x", 'no guard is false, but its assignments have no solution'],
])('the deadlock of %s is explained', async (next, cause) => {
  expect(await stuck(next)).toContain(cause);
});

it('the guards are evaluated in the real state, although an ALIAS hides it', async () => {
  expect(await stuck("x > 0 /\\ x' = 0", 'ALIAS Shown')).toContain('x > 0\n      with x = 0');
});

it('the explanation does not print the output of an action again', async () => {
  const out = await stuck(`PrintT("hello") /\\ x > 0 /\\ x' = 0`);
  expect(out.match(/^"hello"$/gm)).toHaveLength(1);
});
