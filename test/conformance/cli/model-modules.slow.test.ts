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
    // The search skips a hidden file, so a module's name selects binding.mjs.
    '.own.mjs': `${IMPORTS}export const tank = ${tankBinding(models)};`,
  });
  const ran = (line: string) => siblings.run(`${line} --workers 1`.split(' '));
  const BUG = /DIVERGENT +The specification (takes|allows) Fill/;

  test.each([
    'B.cfg',
    'B.tla',
    'B.tla --config A.cfg',
    '.own.mjs --config A.cfg',
    '.own.mjs --model A,B',
  ])('%s shows the bug, also in the trace from conform', async (name) => {
    expect((await ran(`replay ${name} --seed 1`)).out).toMatch(BUG);
    const { out } = await ran(`conform ${name} --trace-out found.itf.json`);
    expect((await ran(suggested(out, 'replay:'))).out).toMatch(BUG);
    expect((await ran('replay .own.mjs found.itf.json')).out).toMatch(BUG);
  });

  test('correct models pass together', async () => {
    expect(await ran('replay .own.mjs --model A,C --seed 1')).toMatchObject({ code: 0 });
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
    ['replay Vat.tla low.itf.json', 21, 'no trace belongs to Vat.tla'],
    ['replay Vat.cfg low.itf.json', 21, 'no trace belongs to Vat.cfg'],
    ['replay Tank.tla low.itf.json', 0, 'tank/five'],
    ['replay binding.mjs --model five,tank/two high.itf.json', 21, '--accept unused=tank/two'],
    ['replay binding.mjs --model five,tank/two low.itf.json --json', 0, '"name":"tank/two"'],
  ])('%s exits with %i', async (line, exit, text) => {
    const { code, out, err } = await project.run(`${line} --workers 1`.split(' '));
    expect([code, out + err]).toEqual([exit, expect.stringContaining(text)]);
  });
});

describe('a trace of other code does not pass in the name of a module', () => {
  const bound = (module: string, protocol: string, more = '') =>
    tankBinding([{ name: 'two', config: 'Tank.cfg', size: 'default' }], protocol).replace(
      "spec: 'Tank.tla'",
      `${more} spec: '${module}.tla'`,
    );
  const trace = (name: string) =>
    JSON.stringify({ vars: [name], states: [0, 1].map((n) => ({ [name]: n })) });
  /** The second binding has the variable y. */
  const projectWith = (other: string, own: string) => {
    const project = tankProject();
    onTestFinished(() => project.remove());
    project.write({
      'Vat.tla': project.read('Tank.tla').replace('Tank', 'Vat').replace(/\bx\b/g, 'y'),
      'Wide.tla': '---- MODULE Wide ----\nEXTENDS Tank\nVARIABLE y\n====',
      'traces/x.itf.json': trace('x'),
      'traces/y.itf.json': trace('y'),
      'binding.mjs': `${IMPORTS}export const both = [${other}, ${own.replace('{ x:', '{ y:')}];`,
    });
    return project;
  };

  test.each([
    ['a title that extends its title', 'Vat', bound('Tank', 'v', "part: 't',"), bound('Vat', 'v')],
    ['the same title', 'Vat', bound('Tank', 'v'), bound('Vat', 'v')],
    ['the module that it extends', 'Wide', bound('Tank', 'v'), bound('Wide', 'w')],
  ])('if that code has %s', async (_, module, other, own) => {
    const project = projectWith(other, own);
    const { code, out } = await project.run(['replay', `${module}.tla`, 'traces/x.itf.json']);
    expect([code, out]).toEqual([21, expect.stringContaining(`no trace belongs to ${module}.tla`)]);
  });

  test.each([
    ['traces/x.itf.json', 21],
    ['traces', 0],
  ])('if shards replay %s, their merged run exits with %i', async (traces, exit) => {
    const project = projectWith(bound('Tank', 'tank'), bound('Vat', 'vat'));
    for (const shard of ['1/2', '2/2']) {
      const line = `conform Vat.tla --traces ${traces} --workers 1 --shard ${shard}`;
      expect(await project.run(line.split(' '))).toMatchObject({ code: 0 });
    }
    const { code, out, err } = await project.run(['merge']);
    expect(code, out + err).toBe(exit);
  });
});

describe('a configuration of a sibling module is refused if it would mean another model', () => {
  const project = tankProject();
  afterAll(() => project.remove());
  const USUAL = 'INIT Init NEXT Next CONSTANT Size = 7';

  /** Each place is a configuration, and the definitions that bring the value N into it. */
  const places = {
    constant: ['INIT Init NEXT Next CONSTANT Size <- N', ''],
    definition: ['INIT Init NEXT Capped CONSTANT Size = 7 Cap <- N', ''],
    init: ['INIT Start NEXT Next CONSTANT Size = 7', 'Start == x = N'],
    next: ['INIT Init NEXT Step CONSTANT Size = 7', 'Step == (x < N /\\ Fill) \\/ Drain'],
    specification: ['SPECIFICATION Spec CONSTANT Size = 7', 'Spec == x = N /\\ [][Next]_x'],
    constraint: [`${USUAL} CONSTRAINT Low`, 'Low == x <= N'],
    actionConstraint: [`${USUAL} ACTION_CONSTRAINT Low`, "Low == x' <= N"],
    invariant: [`${USUAL} INVARIANT Low`, 'Low == x <= N'],
  } as const;
  /** Each spelling defines N, so that the text of that definition hides its value. */
  const spellings = {
    helper: (n: number) => `M == ${n}\nN == M`,
    instance: (n: number) => `I == INSTANCE Given WITH K <- ${n}\nN == I!Value`,
    operatorArgument: (n: number) => `F(a) == ${n}\nAt(G(_)) == G(0)\nN == At(F)`,
    string: (n: number) => `N == IF "a${' '.repeat(n)}b" = "a  b" THEN 2 ELSE 7`,
  };
  const cases = Object.entries(places).flatMap(([place, [config, definitions]]) =>
    Object.entries(spellings).map(([spelling, define]) => {
      const name = `${place}_${spelling}`;
      const module = (prefix: string, n: number) => ({
        [`${prefix}${name}.tla`]: `---- MODULE ${prefix}${name} ----\nEXTENDS Base\n${define(n)}\n${definitions}\n====`,
        [`${prefix}${name}.cfg`]: config,
      });
      const binding = tankBinding([{ name: 'own', config: `Own${name}.cfg`, size: 'default' }]);
      project.write({
        ...module('Own', 2),
        ...module('Same', 2),
        ...module('Other', 7),
        [`${name}.mjs`]: `${IMPORTS}export const tank = ${binding.replace('Tank.tla', `Own${name}.tla`)};`,
      });
      return name;
    }),
  );
  project.write({
    'Base.tla':
      '---- MODULE Base ----\nEXTENDS Tank\nCap == 1\nCapped == (x < Cap /\\ Fill) \\/ Drain\n====',
    'Given.tla': '---- MODULE Given ----\nCONSTANT K\nValue == K\n====',
  });

  test.each(cases)('%s', async (name) => {
    for (const command of ['conform', 'replay --seed 1 --runs 1']) {
      const run = (prefix: string) =>
        project.run(`${command} ${name}.mjs --config ${prefix}${name}.cfg --workers 1`.split(' '));
      expect(await run('Other')).toMatchObject({
        code: 1,
        err: expect.stringMatching(/defines \w+ differently/),
      });
      expect((await run('Same')).code).toBe((await run('Own')).code);
    }
  });

  test('a definition that the configuration overrides may differ', async () => {
    project.write({ 'Otherconstraint_helper.cfg': `${USUAL} N = 3 CONSTRAINT Low` });
    const line = 'conform constraint_helper.mjs --config Otherconstraint_helper.cfg';
    const { out, err } = await project.run(line.split(' '));
    // The tank's bug lies above N.
    expect(out, err).toMatch(/is beyond the constraints.*Size = 7, N = 3/s);
  });

  test('a module that cannot be read is not replaced by the module of the binding', async () => {
    project.write({ 'Torn.tla': '---- MODULE Torn ----\nN ==\n====', 'Torn.cfg': USUAL });
    const { code, err } = await project.run('conform binding.mjs --config Torn.cfg'.split(' '));
    expect([code, err]).toEqual([150, expect.stringContaining('Torn.tla')]);
  });
});

describe('a model that overrides a definition or Init is the same in conform and replay', () => {
  const project = tankProject();
  afterAll(() => project.remove());
  const usual = project.read('Tank.cfg');
  // Only the specification stops at Cap, and only the code starts at 0.
  project.write({
    'Tank.tla': project
      .read('Tank.tla')
      .replace('Fill == x < Size', 'Cap == Size\nFill == x < Cap'),
    'Low.tla': '---- MODULE Low ----\nEXTENDS Tank\nOne == 1\n====',
    'Low.cfg': `${usual} CONSTANT Cap <- One`,
    'Low_bug.cfg': `${usual} CONSTANT Cap <- One`,
    'Late.tla': '---- MODULE Late ----\nEXTENDS Tank\nStart == x \\in 0..1\n====',
    'Late.cfg': usual.replace('INIT Init', 'INIT Start'),
    'Roomy.tla': '---- MODULE Roomy ----\nEXTENDS Tank\nSix == 6\n====',
    'Roomy.cfg': `${usual.replace('2', '9')} CONSTANT Cap <- Six`,
  });
  const run = (line: string) => project.run(`${line} --workers 1`.split(' '));

  test.each([
    ['Low.tla', 20],
    ['Low.cfg', 20],
    ['binding.mjs --model Low', 20],
    ['binding.mjs --model default,Low', 20],
    ['Late.cfg', 20],
    ['Roomy.tla --config Roomy.cfg', 0],
    ['binding.mjs --model Roomy', 0],
  ])('%s exits with %i', async (name, exit) => {
    const conform = await run(`conform ${name}`);
    const replay = await run(`replay ${name} --seed 1 --runs 3`);
    expect([conform.code, replay.code], replay.out + replay.err).toEqual([exit, exit]);
  });

  test.each(['Low.cfg', 'binding.mjs --config Low.cfg', 'Low.tla --config Low.cfg'])(
    'the replay that `conform %s` suggests shows the same difference',
    async (name) => {
      const { out } = await run(`conform ${name} --trace-out found.itf.json`);
      const replay = await run(suggested(out, 'replay:'));
      expect(replay.out.trimEnd().split('\n').at(-1)).toBe(out.trimEnd().split('\n').at(-1));
    },
  );

  test.each(['binding.mjs --config Low.cfg', 'Low_bug.cfg'])(
    '`replay %s` uses the intact specification, so the override is a gap',
    async (name) => {
      const { code, out } = await run(`replay ${name} --seed 1 --runs 3`);
      expect([code, out]).toEqual([21, expect.stringContaining("'unused=Cap <- One'")]);
    },
  );
});

describe('with a second binding on an extension of the module', () => {
  const project = tankProject();
  afterAll(() => project.remove());
  const bound = (protocol: string, config: string) =>
    tankBinding([{ name: 'default', config, size: 'default' }], protocol);
  const second = bound('second', 'MCTank.cfg').replace('Tank.tla', 'MCTank.tla');
  project.write({
    'binding.mjs': `${IMPORTS}export const both = [${bound('first', 'Tank.cfg')}, ${second}];`,
  });

  test.each([
    'conform models/Tank_four.cfg',
    'conform binding.mjs --config models/Tank_four.cfg',
    'conform binding.mjs --model first/default',
    'replay binding.mjs --model four --seed 1 --runs 2',
  ])('the verdict of `%s` names the binding that has not run', async (line) => {
    const { out } = await project.run(`${line} --workers 1`.split(' '));
    expect(out).toMatch(/Not compared +second, which is bound to MCTank.tla/);
  });
});

test('`check` finds a configuration beside its module, whatever the bindings are', async () => {
  const project = tankProject();
  onTestFinished(() => project.remove());
  project.write({ 'package.json': '{}', 'other.binding.mjs': project.read('binding.mjs') });
  const run = (model: string) => project.run(['check', 'Tank.tla', '--model', model]);
  expect((await run('four')).out).toContain('Size = 4');
  expect((await run('listed')).err).toContain('Several files export bindings');
});

test.each(['conform Other.cfg', 'conform binding.mjs --config Other.cfg', 'replay Other.cfg'])(
  '`%s` does not read a listed configuration of another module with that of the binding',
  async (line) => {
    const project = tankProject();
    onTestFinished(() => project.remove());
    project.write({
      'Other.tla': project.read('Tank.tla').replace('Tank', 'Other').replace('x > 0', 'x > 1'),
      'Other.cfg': project.read('Tank.cfg'),
      'binding.mjs': project.read('binding.mjs').replace('Three.cfg', 'Other.cfg'),
    });
    const { code, err } = await project.run(line.split(' '));
    expect([code, err]).toEqual([1, expect.stringContaining('defines Next differently')]);
  },
);
