/** Mistakes in a model's name, the commands that messages suggest, and runs of many models. */
import { afterAll, expect, test } from 'vitest';
import { spec } from './support.ts';
import { IMPORTS, suggested, tankBinding, tankProject } from './tank.ts';

const project = tankProject();
afterAll(() => project.remove());
const run = (line: string) => project.run(line.split(' '));

project.write({
  ...spec('paxos', "Init == x = 0\nNext == x' = x"),
  'Other.cfg': '\\* module: paxos\nINIT Init NEXT Next',
  'Seven.cfg': project.read('Tank.cfg').replace('2', '7'),
});

test.each([
  ['conform binding.mjs --constant Sise=3', 'did you mean Size?'],
  ['replay binding.mjs --constant Sise=3', 'did you mean Size?'],
  ['check binding.mjs --model fuor', 'Did you mean four?'],
  ['check basic-pull-raft --model missing-term', 'Did you mean missing-term-bug?'],
  ['check binding.mjs --model four --config Three.cfg', 'use one of them'],
  ['conform Tank.cfg --model four', 'leave out --model'],
  ['conform binding.mjs --config Other.cfg', 'which this code is not bound to'],
  ['check basic-raft --model wide_4', 'is a property-based test'],
])('%s is a usage error', async (line, message) => {
  expect(await run(line)).toMatchObject({ code: 1, err: expect.stringContaining(message) });
});

test("check takes the user's module before a protocol of the same name", async () => {
  expect(JSON.parse((await run('check paxos --json')).out)).toMatchObject({ distinct: 1 });
});

test.each(['--constant Size=7', '--config Seven.cfg'])(
  'a difference that only %s shows comes with commands for that model',
  async (option) => {
    const { code, out } = await run(`conform binding.mjs ${option} --trace-out found.itf.json`);
    expect(code).toBe(20);
    expect(suggested(out, 'See it:')).toContain(option);
    const replayed = await run(suggested(out, 'replay:'));
    expect(replayed.out.split('\n').at(-2)).toBe(out.split('\n').at(-2));
  },
);

test.each(['check', 'codegen'])(
  '%s suggests the model of an extension for a module without one, and no model of a similar name',
  async (command) => {
    project.write({
      'bare/Tank.tla': project.read('Tank.tla'),
      'bare/MCTank.tla': project.read('MCTank.tla'),
      'bare/MCTank.cfg': project.read('MCTank.cfg'),
      'bare/TankLight.tla': '---- MODULE TankLight ----\n====',
      'bare/TankLight.cfg': 'INIT Off NEXT Flip',
    });
    const { err } = await run(`${command} bare/Tank.tla`);
    expect(await run(suggested(err, 'Tank has 1 model:'))).toMatchObject({ code: 0 });
  },
);

const six = [...'abcdef'].map((name) => ({ name, config: 'Tank.cfg', size: 'default' }));
project.write({
  'many.mjs': `${IMPORTS}export const all = [${tankBinding(six, 'one')}, ${tankBinding(six, 'two')}];`,
});

test('a run of many models says so, and begins with a model of each protocol', async () => {
  const { code, err } = await run('conform many.mjs --workers 1');
  expect(err).toMatch(/^Comparing 12 models\..*\n.*\none\/a: identical.*\ntwo\/a: identical.*\n$/);
  expect(code).toBe(0);
  expect(await run(suggested(err, 'for example:'))).toMatchObject({ code: 0 });
});

test('an interrupted run does not pass, and lists the models that never ran', async () => {
  let polls = 0;
  const { code, out, setOutputOnAbort } = await project.run(
    ['conform', 'many.mjs', '--workers', '1', '--json'],
    { interrupted: () => ++polls > 3 },
  );
  const { models, notRun, conclusion } = JSON.parse(out);

  expect(code).toBe(21);
  expect(models.length + notRun.length).toBe(12);
  expect(notRun).toContain('one/f');
  expect(notRun).not.toContain('two/a');
  expect(conclusion.summary).toContain(`${notRun.length} models never ran`);
  expect(JSON.parse(setOutputOnAbort?.stdout ?? '')).toMatchObject({ notRun });
});
