/**
 * The examples of docs/library.md, and the project of
 * `lockstep init --example replicated-list`, run as a reader runs them. To save time, each runs
 * with one protocol.
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { exampleFiles, pageCommands } from '../../scripts/site/commands.ts';
import { compiled } from '../conformance/cli/compile.ts';
import { addOnce, askLeader, leaderOf } from './leader.ts';
import { Project } from './project.ts';

const pageOf = (path: string) =>
  pageCommands(readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8'));
const page = pageOf('docs/library.md');
const files: Readonly<Record<string, string>> = {
  ...page.files,
  ...exampleFiles(fileURLToPath(new URL('../../docs/examples', import.meta.url))),
};
const example = (name: string): string =>
  files[name] ?? expect.fail(`No page has the file ${name}`);
const NAMES = ['a', 'b', 'c'];

const project = new Project();
beforeAll(async () => {
  project.install();
  project.write(files);
  await project.run(['init', 'my-list', '--example', 'replicated-list']);
});
afterEach(() => project.killAll());
afterAll(() => project.remove());

test('the TypeScript examples pass a strict type check', () => {
  const { files: checked, complaints } = compiled(project.path);
  expect(complaints).toEqual([]);
  expect(checked).toEqual(
    expect.arrayContaining(['todo.ts', 'raw-todo.ts', 'upgrade.test.ts', 'my-list/src/main.ts']),
  );
});

test('the two main code examples in docs/library.md stay short', () => {
  const text = readFileSync(new URL('../../docs/library.md', import.meta.url), 'utf8');
  expect(text.match(/^```[jt]s$/gm)).toHaveLength(Object.keys(page.files).length);
  const lines = (name: string): number => example(name).trimEnd().split('\n').length;
  expect(lines('todo.ts')).toBeLessThan(30);
  expect(lines('raw-todo.ts')).toBeLessThan(120);
});

test('the shell commands that docs/library.md says this test file covers match the list in this file', () => {
  expect(
    page.commands
      .filter((command) => command.test === 'test/docs/library.slow.test.ts')
      .map(({ line }) => line),
  ).toEqual([
    'node --import tsx todo.ts a bootstrap',
    'node --import tsx todo.ts d 127.0.0.1:7004',
    'node --import tsx raw-todo.ts a',
    'npx lockstep validate a.ndjson b.ndjson c.ndjson',
  ]);
});

test('the example tests in docs/library.md pass, as do the tests of a project created by `lockstep init`', () => {
  const vitest = join(project.path, 'node_modules/vitest/vitest.mjs');
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [vitest, 'run', '--reporter=json', 'upgrade', 'retry', 'my-list'],
    {
      cwd: project.path,
      encoding: 'utf8',
    },
  );
  expect(JSON.parse(stdout), stdout + stderr).toMatchObject({ success: true, numPassedTests: 11 });
});

test('the backup.ts example restores its counter', async () => {
  const { cwd } = await project.place('backup.ts', example('backup.ts'), 'raft');
  const ran = spawnSync(process.execPath, ['--import', 'tsx', 'backup.ts'], {
    cwd,
    encoding: 'utf8',
  });
  expect(ran).toMatchObject({ status: 0, stdout: '5\n' });
});

test('a failure ends the process unless the member has a listener for errors', async () => {
  const program = `import { replicate } from 'lockstep-consensus';
    const [, , data] = process.argv;
    const a = await replicate({ name: 'a', members: { a: '127.0.0.1:7001' }, data, bootstrap: true, protocol: 'raft', initial: 0, apply: () => JSON.parse('{') });
    if (data === 'listening') a.on('error', () => console.log('failed'));
    await a.submit(1).catch(() => {});`;
  const { cwd } = await project.place('failing.mjs', program, 'raft');
  const runs = ['listening', 'deaf'].map((data) =>
    spawnSync(process.execPath, ['failing.mjs', data], { cwd, encoding: 'utf8' }),
  );
  expect(runs).toMatchObject([
    { status: 0, stdout: 'failed\n' },
    { status: 1, stderr: expect.stringContaining('ApplyError') },
  ]);
});

test('the todo.ts example survives kill -9 of the leader, and adds a fourth member', async () => {
  const { start, spare } = await project.place('todo.ts', example('todo.ts'), 'raft');
  const first = NAMES.map((name) => start(name, 'bootstrap'));
  const fourth = start('d', spare);
  const leader = await leaderOf(first);
  const [one = leader, two = leader] = first.filter((terminal) => terminal !== leader);
  expect(await one.ask('add milk')).toBe("[ 'milk' ]");
  expect(await two.ask('done tea')).toBe('RejectedError: tea is not on the list');

  await leader.kill();
  expect(await two.ask('add rye bread')).toBe("[ 'milk', 'rye bread' ]");
  expect(await one.ask(`join d ${spare}`)).toBe("[ 'milk', 'rye bread' ]");
  // One of the four is down, so this needs the vote of the new member.
  expect(await fourth.ask('done milk')).toBe("[ 'rye bread' ]");
  expect(await start(leader.name).ask('list')).toBe("[ 'rye bread' ]");
});

test('the raw-todo.ts example survives kill -9 and a torn write, and its trace logs pass validation', async () => {
  const { start, cwd } = await project.place('raw-todo.ts', example('raw-todo.ts'), 'raft');
  const first = NAMES.map((name) => start(name));
  expect(await askLeader(first, 'list')).toEqual(['[]']);
  expect(await addOnce(first, 'milk')).toBe("[ 'milk' ]");

  const leader = await leaderOf(first);
  await leader.kill();
  appendFileSync(join(cwd, `${leader.name}.store`), '[{"key":"log/9","val');
  const others = first.filter((terminal) => terminal !== leader);
  expect(await askLeader(others, 'list')).toEqual(["[ 'milk' ]"]);
  // Enough commands for a snapshot, which the old leader then needs.
  const answers = await askLeader(others, ...Array(110).fill('done tea'));
  expect(new Set(answers)).toEqual(new Set(['tea is not on the list']));
  expect(await addOnce(others, 'bread')).toBe("[ 'milk', 'bread' ]");
  start(leader.name);
  await expect
    .poll(() => readFileSync(join(cwd, `${leader.name}.store`), 'utf8'))
    .toMatch(/"snapshot\/.*bread/s);

  await project.killAll();
  const again = NAMES.map((name) => start(name));
  expect(await askLeader(again, 'list')).toEqual(["[ 'milk', 'bread' ]"]);
  await project.killAll();
  const { code, out, err } = await project.run([
    'validate',
    ...NAMES.map((name) => join(cwd, `${name}.ndjson`)),
  ]);
  expect(code, out + err).toBe(0);
});

test('a project created by init has the library as a runtime dependency, and starts with the command that init prints', async () => {
  const { out } = await project.run(['init', 'other', '--example', 'replicated-list']);
  expect(out).toContain('  npm test\n  npm start a bootstrap ');
  const { scripts, dependencies, devDependencies } = JSON.parse(project.read('other/package.json'));
  const own = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
  expect(dependencies).toEqual({
    'lockstep-consensus': expect.stringMatching(/^file:/),
    tsx: own.devDependencies.tsx,
  });
  expect(devDependencies).not.toHaveProperty('lockstep-consensus');
  expect(scripts.start).toBe('node --import tsx src/main.ts');

  const main = project.read('other/src/main.ts').replace('./list.ts', '../other/src/list.ts');
  const { start } = await project.place('main.ts', main, 'multi-paxos');
  const leader = await leaderOf(NAMES.map((name) => start(name, 'bootstrap')));
  expect(await leader.ask('add milk')).toBe("[ 'milk' ]");
});
