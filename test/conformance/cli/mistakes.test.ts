/** Typical mistakes of newcomers, and the remedy that each one gets. */
import { afterAll, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const STEPS = "Init == count = 0\nNext == count' = 1\nSafe == TRUE";

function write(body: string, config = ''): void {
  folder.write({
    'M.tla': `---- MODULE M ----\nVARIABLE count\n${body}\n====\n`,
    'M.cfg': `INIT Init\nNEXT Next\n${config}`,
  });
}

it.each([
  ['A == count + 1', 'add Naturals to EXTENDS'],
  ['A == count \\leq 1', 'add Naturals to EXTENDS'],
  ['A == -1', 'negative numbers, add Integers'],
  ['A == count \\circ count', 'add Sequences to EXTENDS'],
  ['A == count \\oplus count', 'add Bags to EXTENDS'],
  ['A == SetToSeq({})', 'add SequencesExt to EXTENDS'],
  ['A == cuont', 'Did you mean count?'],
  ['A == \\E item \\in {} : itme', 'Did you mean item?'],
  ['A == true', 'Did you mean TRUE?'],
  ['S == INSTANCE Sequences\nA == S!Haed(count)', 'Did you mean S!Head?'],
  ['INSTANCE Natural', 'Did you mean Naturals?'],
  ['A == B\nB == 1', 'B is introduced in line 4'],
  ['F(n) == F(n)', 'RECURSIVE'],
  ['Init = count = {}', 'M.tla:3:6: = is not expected here'],
  ["Next = count' = 1", 'M.tla:3:6: = is not expected here'],
  ['A == count != 1 \\* see http://x', 'Inequality is written #'],
  ['A == count = 1 && count = 2', '"And" is written'],
  ["A == count = 'a'", 'double quotes'],
])('the module text %j gets the remedy %j', async (body, remedy) => {
  write(body);
  const { code, err } = await folder.run(['check', 'M.tla']);
  expect([code, err]).toEqual([150, expect.stringContaining(remedy)]);
});

it.each([
  ['CONSTANT Size = 1 INVARIANT Save', 'Did you mean Safe?'],
  ['CONSTANT Size = 1 INVARIENT Safe', 'Did you mean INVARIANT?'],
  ['CONSTANT Size <- Save', 'Did you mean Safe?'],
  ['CONSTANT Sise = 1', 'sets Sise. Did you mean Size?'],
  ['CONSTANT Size = 1..3', 'cannot be an expression'],
  ['CONSTANT Size = 1 INVARIANT Next', 'under PROPERTY'],
])('the configuration %j gets the remedy %j', async (config, remedy) => {
  write(`CONSTANT Size\n${STEPS}`, config);
  const { code, err } = await folder.run(['check', 'M.tla']);
  expect([code, err]).toEqual([151, expect.stringContaining(remedy)]);
});

it('a hint is a field of the JSON, and `lockstep tlc` does not print it', async () => {
  write('A == cuont');
  const { out } = await folder.run(['check', 'M.tla', '--json']);
  expect(JSON.parse(out).error.hint).toBe('Did you mean count?');

  const tlc = await folder.run(['tlc', 'M.tla']);
  expect(tlc.out).toContain('cuont');
  expect(tlc.out + tlc.err).not.toContain('Did you mean');
});

it.each([
  ['check Lamp.tla Lamp.cfg', 'check Lamp.tla --config Lamp.cfg'],
  ['check Lmap.tla', 'Did you mean Lamp.tla?'],
  ['simulate lamp.binding.ts', 'conform lamp.binding.ts'],
  ['conform Lamp.tla', 'init --from Lamp.tla'],
  ['conform Lamp.cfg', 'init --from Lamp.tla'],
  ['validate app.log', 'name the specification: --spec'],
  ['validate Lamp.tla app.log', 'validate app.log --spec Lamp.tla'],
])('`%s` gets the remedy %j', async (line, remedy) => {
  folder.write({ ...spec('Lamp', ''), 'lamp.binding.ts': '', 'app.log': '{"action":"On"}\n' });
  const { code, err } = await folder.run(line.split(' '));
  expect([code, err]).toEqual([1, expect.stringContaining(remedy)]);
});
