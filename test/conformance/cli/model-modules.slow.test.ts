/** In a project with several modules, a name selects the models of the right one. */
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { IMPORTS, suggested, tankBinding, tankProject } from './tank.ts';

describe('in a file that binds two modules, a pass of one does not stand in for the other', () => {
  const two = tankProject();
  afterAll(() => two.remove());
  const sized = (n: number) => two.read('Tank.cfg').replace('2', String(n));
  const model = (name: string, config: string, more = {}) => ({
    name,
    config,
    size: 'large',
    ...more,
  });
  const tank = tankBinding([
    model('default', 'Tank.cfg', { size: 'default' }),
    model('large', 'Three.cfg'),
    model('full', 'Full.cfg'),
    model('mc', 'Wrong.cfg', { spec: 'MCTank.tla', size: 'default' }),
  ]);
  const vat = tankBinding([model('default', 'Vat.cfg', { size: 'default' })], 'vat');
  two.write({
    'Vat.tla': two.read('Tank.tla').replace('Tank', 'Vat'),
    'Vat.cfg': sized(2),
    'Full.cfg': sized(7),
    'Wrong.cfg': sized(7),
    'models/Vat_large.cfg': sized(7),
    'a/Vat_twin.cfg': sized(2),
    'b/Vat_twin.cfg': sized(7),
    'binding.mjs': `${IMPORTS}export const both = [${tank}, ${vat.replace('Tank.tla', 'Vat.tla')}];`,
  });

  describe.each(['conform', 'replay --seed 1'])('%s', (command) => {
    test.each([
      ['Vat.tla --model large', 'vat'],
      ['Vat.tla --config Full.cfg', 'vat'],
      ['Vat.tla --constant Size=7', 'vat'],
      ['models/Vat_large.cfg', 'vat'],
      ['binding.mjs --model vat/large', 'vat'],
      ['binding.mjs --model b/Vat_twin.cfg', 'vat'],
      ['binding.mjs --model large,full', 'tank'],
      ['MCTank.tla --model mc', 'tank'],
    ])('%s finds the bug in %s', async (name, title) => {
      const { code, out, err } = await two.run(`${command} ${name} --workers 1 --json`.split(' '));
      expect(code, err).toBe(20);
      for (const one of JSON.parse(out).models) expect(one.name).toMatch(`${title}/`);
    });
  });

  test.each([
    ['conform MCTank.tla', 20, 'tank/mc'],
    ['check Vat.tla --model large', 0, 'Size = 7'],
    ['conform Vat.tla --model full', 1, 'There is no model full'],
    ['conform binding.mjs --model vat/four', 1, 'There is no model vat/four'],
    ['conform binding.mjs --model large', 0, 'Vat_large.cfg is left out'],
    ['mutate binding.mjs --model twin --min-score 0', 1, 'The original code must pass'],
  ])('%s exits with %i', async (line, exit, text) => {
    const { code, out, err } = await two.run(line.split(' '));
    expect([code, out + err]).toEqual([exit, expect.stringContaining(text)]);
  });
});

describe('if two extensions define the same name, a replay uses the right one', () => {
  const siblings = tankProject();
  afterAll(() => siblings.remove());
  const module = (name: string, n: number) =>
    `---- MODULE ${name} ----\nEXTENDS Tank\nN == ${n}\n====`;
  const config = siblings.read('MCTank.cfg').replace('Five', 'N');
  const models = [...'ABC'].map((name) => ({
    name,
    spec: `${name}.tla`,
    config: 'A.cfg',
    size: 'default',
  }));
  siblings.write({
    'A.tla': module('A', 2),
    'B.tla': module('B', 7),
    'C.tla': module('C', 4),
    'A.cfg': config,
    'B.cfg': config,
    'own.mjs': `${IMPORTS}export const tank = ${tankBinding(models)};`,
  });
  const ran = (line: string) => siblings.run(`${line} --workers 1`.split(' '));
  const BUG = /DIVERGENT +The specification (takes|allows) Fill/;

  test.each([
    'B.cfg',
    'B.tla',
    'B.tla --config A.cfg',
    'own.mjs --config A.cfg',
    'own.mjs --model A,B',
  ])('%s shows the bug, also in the trace from conform', async (name) => {
    expect((await ran(`replay ${name} --seed 1`)).out).toMatch(BUG);
    const { out } = await ran(`conform ${name} --trace-out found.itf.json`);
    expect((await ran(suggested(out, 'replay:'))).out).toMatch(BUG);
    expect((await ran('replay own.mjs found.itf.json')).out).toMatch(BUG);
  });

  test('correct models pass together', async () => {
    expect(await ran('replay own.mjs --model A,C --seed 1')).toMatchObject({ code: 0 });
  });

  test('the suggested check keeps the named module', async () => {
    const { out } = await ran('replay C.tla --config A.cfg --seed 1');
    expect(suggested(out, 'To check')).toBe('check C.tla --config A.cfg');
  });
});

test('a replay uses every model that has the given name', async () => {
  const parts = tankProject();
  onTestFinished(() => parts.remove());
  const part = (name: string, config: string) =>
    tankBinding([{ name: 'same', config, size: 'default' }]).replace(
      'spec:',
      `part: '${name}', spec:`,
    );
  parts.write({
    'Full.cfg': parts.read('Tank.cfg').replace('2', '7'),
    'binding.mjs': `${IMPORTS}export const both = [${part('a', 'Tank.cfg')}, ${part('b', 'Full.cfg')}];`,
  });
  const { out } = await parts.run('replay binding.mjs --model same --seed 1 --json'.split(' '));
  expect(JSON.parse(out).models).toContainEqual(
    expect.objectContaining({ name: 'tank/b/same', verdict: 'divergent' }),
  );

  // The traces of the larger model do not fit the smaller one.
  parts.write({ 'Full.cfg': parts.read('Tank.cfg').replace('2', '5') });
  const correct = await parts.run('replay binding.mjs --model same --seed 1'.split(' '));
  expect(correct.code, correct.out).toBe(0);
});

describe('a replay does not pass in the name of a model that it has not used', () => {
  const project = tankProject();
  afterAll(() => project.remove());
  const model = (name: string, config: string) => ({ name, config, size: 'default' });
  const tank = tankBinding([model('five', 'MCTank.cfg'), model('two', 'Tank.cfg')]);
  const vat = tankBinding([model('two', 'Vat.cfg')], 'vat').replace('{ x:', '{ y:');
  const sibling = (name: string, n: string) => ({
    [`${name}.tla`]: project.read('MCTank.tla').replace('MCTank', name).replace('5', n),
    [`${name}.cfg`]: project.read('MCTank.cfg'),
  });
  const upTo = (n: number) =>
    JSON.stringify({ vars: ['x'], states: Array.from({ length: n + 1 }, (_, x) => ({ x })) });
  project.write({
    ...sibling('Big', '7'),
    ...sibling('Same', '5'),
    'Stated.cfg': `\\* module: Big\n${project.read('MCTank.cfg')}`,
    'Vat.tla': project.read('Tank.tla').replace('Tank', 'Vat').replace(/\bx\b/g, 'y'),
    'Vat.cfg': project.read('Tank.cfg'),
    'low.itf.json': upTo(2),
    'high.itf.json': upTo(4),
    'binding.mjs': `${IMPORTS}export const both = [${tank.replace('Tank.tla', 'MCTank.tla')}, ${vat.replace('Tank.tla', 'Vat.tla')}];`,
  });

  test.each([
    ['conform binding.mjs --config Big.cfg', 1, 'defines Five differently'],
    ['replay binding.mjs --config Big.cfg', 1, 'defines Five differently'],
    ['replay binding.mjs --config Stated.cfg low.itf.json', 1, 'defines Five differently'],
    ['replay binding.mjs --config Same.cfg low.itf.json', 0, 'tank/Same.cfg'],
    ['replay Vat.tla low.itf.json', 1, 'No trace has the variables of the named model'],
    ['replay Vat.cfg low.itf.json', 1, 'No trace has the variables of the named model'],
    ['replay Tank.tla low.itf.json', 0, 'tank/five'],
    [
      'replay binding.mjs --model five,tank/two high.itf.json',
      0,
      'no trace was replayed in tank/two',
    ],
    ['replay binding.mjs --model five,tank/two low.itf.json --json', 0, '"name":"tank/two"'],
  ])('%s exits with %i', async (line, exit, text) => {
    const { code, out, err } = await project.run(`${line} --workers 1`.split(' '));
    expect([code, out + err]).toEqual([exit, expect.stringContaining(text)]);
  });
});
