/** The type that `codegen` writes for choices that depend on the state. */
import { expect, test } from 'vitest';
import { module, project } from '../../runner/stateful/support.ts';

const folder = project();

async function membersFor(next: string): Promise<string | undefined> {
  const body = `VARIABLES msgs, inbox, x
Init == msgs = {[type |-> "a"], [type |-> "b"]} /\\ inbox = [n \\in {0} |-> msgs] /\\ x = 0
Set(v) == x' = v /\\ UNCHANGED <<msgs, inbox>>
Handle(m) == m.type = "a" /\\ Set(1)
${next}`;
  folder.write(module('Mail', body));
  expect((await folder.run(['codegen', 'Mail.tla', '--live', '--out', 'types.ts'])).code).toBe(0);
  return folder
    .read('types.ts')
    .split('ActionWithChoices =')[1]
    ?.split('\n\n')[0]
    ?.replaceAll('readonly ', '')
    .replace(/\s+/g, ' ')
    .trim();
}

test.each([
  ['in Next', 'Next == \\E k \\in msgs : Handle(k)', "{ type: 'Handle'; m: Message };"],
  [
    'in an action',
    'Get == \\E m \\in msgs : Handle(m)\nNext == Get',
    "{ type: 'Get'; m: Message };",
  ],
  [
    'after a guard',
    'Get(n) == x = 0 /\\ \\E m \\in inbox[n] : Handle(m)\nNext == Get(0)',
    "{ type: 'Get'; n: number; m: Message };",
  ],
  [
    'in one branch',
    'Get == IF x = 0 THEN \\E m \\in msgs : Handle(m) ELSE Set(0)\nNext == Get',
    "{ type: 'Get'; m?: Message };",
  ],
  [
    'from an interval',
    'Get == \\E type \\in 0..x : Set(type)\nNext == Get',
    "{ type: 'Get'; type_: number };",
  ],
  [
    'that is never made',
    'Get == \\E i \\in 1..x : Set(i)\nNext == Get',
    "{ type: 'Get'; i: unknown };",
  ],
])('codegen keeps the parameter of a choice %s', async (_, next, members) => {
  expect(await membersFor(next)).toBe(members);
});

test('codegen does not take a quantifier in a guard for a choice', async () => {
  expect(await membersFor('Next == (\\E m \\in msgs : m.type = "a") /\\ Set(1)')).toBeUndefined();
});

test('--check fails if ActionWithChoices is missing or wrong', async () => {
  await membersFor('Next == \\E m \\in msgs : Handle(m)');
  const text = folder.read('types.ts');
  const check = (changed: string) => {
    folder.write({ 'types.ts': changed });
    return folder.run(['codegen', 'Mail.tla', '--live', '--out', 'types.ts', '--check']);
  };
  const cut = text.slice(0, text.indexOf('\n/** The actions with the values'));
  expect((await check(cut)).code).toBe(20);
  expect((await check(text.replace('m: Message', 'm: string'))).code).toBe(20);
});
