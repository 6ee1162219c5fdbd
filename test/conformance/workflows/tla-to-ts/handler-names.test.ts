/** The types that `codegen --live` writes for handlers, and whether the runner agrees with them. */
import { expect, test } from 'vitest';
import { liveBinding } from '../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { module, project } from '../../runner/stateful/support.ts';

const folder = project();
const CODEGEN = ['codegen', 'Player.tla', '--live', '--out', 'types.ts'];

/** No step changes the state, so handlers that do nothing conform. */
async function generate(next: string): Promise<void> {
  const body = `VARIABLE x
Init == x = {1}
Settle(p, v) == UNCHANGED x
Pause == Settle(TRUE, x)
Resume == Settle(FALSE, x)
Put(n) == UNCHANGED x
${next}`;
  folder.write(module('Player', body));
  expect(await folder.run(CODEGEN)).toMatchObject({ code: 0 });
}

/** The members of a generated type, such as `Put n: number`. */
function membersOf(type: string): readonly string[] | undefined {
  const text = folder.read('types.ts').split(`type ${type} =`)[1]?.split(';\n')[0];
  return text
    ?.match(/(?<=type: ').*?(?= \})/g)
    ?.map((member) => member.replace(/'|; readonly/g, ''));
}

test.each([
  [
    'a shared helper',
    'Set(n) == Settle(x, n)\nNext == Pause \\/ Set(1)',
    ['Pause', 'Set n: number'],
  ],
  ['a helper with one caller', 'Next == Pause', ['Pause']],
  [
    'a helper with constant arguments',
    'One == Put(1)\nTwo == Put(2)\nNext == One \\/ Two',
    ['One', 'Two'],
  ],
  ['a helper in Next', 'Next == \\E n \\in {1, 2} : Settle(x, n)', ['Settle v: number']],
  [
    'a group and its alias',
    'Admin == Pause \\/ Resume\nAll == Admin\nNext == All',
    ['Pause', 'Resume'],
  ],
  [
    'a group over one element',
    'Some == \\E n \\in {1} : Put(n)\nNext == Some \\/ Pause',
    ['Put n: number', 'Pause'],
  ],
  [
    'a group with its own helper',
    'Some == \\E n \\in {1, 2} : Settle(x, n)\nNext == Some',
    ['Settle v: number'],
  ],
  [
    'a group with a shared helper',
    'Some == \\E n \\in {1, 2} : Settle(x, n)\nNext == Some \\/ Pause',
    ['Some', 'Pause'],
  ],
  ['a group with an unnamed part', 'Admin == Pause \\/ UNCHANGED x\nNext == Admin', ['Admin']],
  ['a set that depends on the state', 'Next == Pause \\/ \\E n \\in x : Put(n)', ['Pause', 'Next']],
  ['an empty set', 'Next == Put(1) \\/ \\E n \\in {} : Put(n)', ['Put n: number']],
  [
    'odd names',
    '1st(type) == Settle(x, type)\ntoString == Pause\nNext == 1st(1) \\/ toString',
    ['1st type_: number', 'toString'],
  ],
])('the types list the calls that the handlers get, with %s', async (_, next, members) => {
  await generate(next);
  expect(membersOf('HandlerAction') ?? membersOf('Action')).toEqual(members);
  const calls = new Set<string>();
  const record = (_system: unknown, { type, ...fields }: Readonly<Record<string, unknown>>): void =>
    void calls.add(
      [type, ...Object.entries(fields).map(([name, value]) => `${name}: ${typeof value}`)].join(
        ' ',
      ),
    );
  const handlers = Object.fromEntries(members.map((member) => [member.replace(/ .*/, ''), record]));
  const binding = liveBinding({
    spec: 'Player.tla',
    create: () => ({}),
    handlers,
    read: () => ({ x: [1] }),
  });
  const report = await expectLockstep(binding, { root: folder.path }).then(
    ({ claim }) => claim,
    String,
  );
  expect(calls, report).toEqual(new Set(members));
});

test('there is no HandlerAction if Action fits', async () => {
  await generate('Next == Put(1)');
  expect(folder.read('types.ts')).not.toContain('HandlerAction');
});

test('each caller of a definition gets its choices, and the types of the steps keep the name of the definition', async () => {
  await generate(
    'Take(k) == \\E n \\in x \\ {0} : Put(n)\nOne == Take(1)\nTwo == Take(2)\nNext == One \\/ Two',
  );
  expect(membersOf('HandlerActionWithChoices')).toEqual(['One n: number', 'Two n: number']);
  expect([membersOf('Action'), membersOf('ActionWithChoices')]).toEqual([
    ['Take k: number'],
    ['Take k: number n: number'],
  ]);
});
