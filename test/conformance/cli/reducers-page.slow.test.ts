/**
 * Follows the tutorial's lock and docs/reducers.md, and makes the mistakes that the generated types
 * promise to catch.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { argumentsOf, blocksOf, EXAMPLE, pageCommands } from '../../../scripts/site/commands.ts';
import { Project } from '../../docs/project.ts';
import { LOCKSTEP } from '../../processes.ts';
import { compiled } from './compile.ts';
import { Folder } from './support.ts';

const [tutorial = ''] = readFileSync('docs/tutorial.md', 'utf8').split(EXAMPLE);
const reducers = readFileSync('docs/reducers.md', 'utf8');

function block(first: string): string {
  const found = blocksOf(reducers).find(({ text }) => text.startsWith(`${first}\n`));
  return found?.text ?? expect.fail(first);
}

function newFolder(): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  return folder;
}

/** The files of a page, and the types of its specification. */
async function projectOf(page: string, spec: string): Promise<Folder> {
  const folder = newFolder();
  folder.write({ ...pageCommands(page).files, 'package.json': '{ "type": "module" }' });
  await folder.run(['codegen', spec, '--live', '--out', 'types.ts']);
  return folder;
}

const lock = (): Promise<Folder> => projectOf(tutorial, 'FairLock.tla');

async function example(...options: readonly string[]): Promise<Folder> {
  const folder = newFolder();
  expect(await folder.run(['init', '.', ...options])).toMatchObject({ code: 0 });
  return folder;
}

function edit(folder: Folder, file: string, from: string, to: string): void {
  expect(folder.read(file)).toContain(from);
  folder.write({ [file]: folder.read(file).replace(from, to) });
}

test("the tutorial's commands print its outputs, its tests pass, and its bug is caught", () => {
  const project = new Project();
  onTestFinished(() => project.remove());
  const { files, commands } = pageCommands(tutorial);
  project.install();
  project.write(files);
  const node = (args: readonly string[], exit = 0): string => {
    const ran = spawnSync(process.execPath, args, { cwd: project.path, encoding: 'utf8' });
    expect(ran.status, ran.stdout + ran.stderr).toBe(exit);
    return ran.stdout;
  };

  const outputs = commands
    .filter(({ why }) => why === undefined)
    .map(({ line }) => node([...LOCKSTEP, ...argumentsOf(line).split(' ')]));
  expect(node(['node_modules/vitest/vitest.mjs', 'run'])).toContain('21 passed');

  edit(project, 'lock.ts', /Delete `(.*?)` from/.exec(tutorial)?.[1] ?? 'no bug', '');
  const printed = [...outputs, node([...LOCKSTEP, 'conform', 'binding.ts'], 20)].join('');
  expect(printed, 'the report does not offer to accept the bug').not.toContain('unasked');
  const shown = blocksOf(tutorial).filter(({ language }) => language === 'text');
  expect(shown).toHaveLength(3);
  for (const part of shown.flatMap(({ text }) => text.split(/^\.\.\.$/m)))
    expect(printed).toContain(part.trim());
});

test('the lock is bound in ten lines, and compiles', async () => {
  const folder = await lock();
  expect(folder.read('binding.ts').trim().split('\n').length).toBeLessThanOrEqual(10);
  expect(compiled(folder.path).complaints).toEqual([]);
});

test('a refused trace says that the binding names no source, instead of an empty place', async () => {
  const folder = await lock();
  folder.write({
    'Eager.tla': `---- MODULE Eager ----
EXTENDS FairLock
Grab(c) == holder' = holder \\cup {c} /\\ UNCHANGED waiting
Alone == \\A a, b \\in holder : a = b
====`,
    'Eager.cfg':
      'CONSTANT Client = {c1, c2, c3} Acquire <- Grab INIT Init NEXT Next INVARIANT Alone',
  });
  await folder.run(['check', 'Eager.tla', '--trace-out', 'eager.itf.json']);
  const { out } = await folder.run(['replay', 'eager.itf.json', '--config', 'Eager.cfg']);
  expect(out).toContain('code: the binding names no `source`');
});

test.for([
  ['an unknown action', 'Release:', 'Steal:'],
  ['a misspelled parameter', '{ c }) => acquire', '{ client: c }) => acquire'],
  ['a missing variable', '  handlers:', '  read: ({ holder }) => ({ holder }), handlers:'],
  ['a wrong shape', '  handlers:', '  read: (s) => ({ ...s, holder: 1 }), handlers:'],
] as const)("%s in the lock's binding is a compile error", async ([, from, to]) => {
  const folder = await lock();
  edit(folder, 'binding.ts', from, to);
  expect(compiled(folder.path).complaints).toContainEqual(expect.stringMatching(/^binding\.ts/));
});

test("the page's single reducer compiles and passes", async () => {
  const folder = await lock();
  const options = block("// the tutorial's lock as a single reducer");
  folder.write({
    'binding.ts': `${folder.read('binding.ts').replace(/ {2}handlers:.*/, options)}
function reduce(s: Lock, { kind, id }: { kind: 'lock' | 'unlock'; id: string }): Lock {
  return kind === 'lock' ? acquire(s, id) : release(s, id);
}`,
  });
  expect(compiled(folder.path).complaints).toEqual([]);
  expect(await folder.run(['conform'])).toMatchObject({ code: 0 });
});

test('an entry in `steps` gets only the events of its kind', async () => {
  const folder = await lock();
  const options = `step: reduce,
  events: (_, { Client }): Event[] => [{ type: 'tick' }, ...Client.map((id): Event => ({ type: 'in', payload: { id } }))],
  steps: { tick: [], in: (e) => [{ type: 'Acquire', c: e.payload.id }] },`;
  folder.write({
    'binding.ts': `${folder.read('binding.ts').replace(/ {2}handlers:.*/, options)}
type Event = { type: 'tick' } | { type: 'in'; payload: { id: string } };
function reduce(s: Lock, e: Event): Lock {
  return e.type === 'in' ? acquire(s, e.payload.id) : release(s, '');
}`,
  });
  expect(compiled(folder.path).complaints).toEqual([]);
});

test('a replay of a skeleton names the function to write', async () => {
  const folder = await lock();
  await folder.run(['init', 'new', '--from', 'FairLock.tla']);
  expect(await folder.run(['replay', 'new/binding.ts'])).toMatchObject({
    code: 20,
    out: expect.stringContaining('Acquire is not written yet'),
  });
});

test("the page's election compiles and passes, and prints its entry if that is missing", async () => {
  const folder = await projectOf(reducers, 'Election.tla');
  expect(compiled(folder.path).complaints).toEqual([]);
  expect(await folder.run(['conform', '--require-coverage'])).toMatchObject({
    code: 0,
    out: expect.stringContaining('IDENTICAL'),
  });

  const bare = await projectOf(reducers, 'Election.tla');
  bare.write({ 'binding.ts': bare.read('binding.ts').replace(/ *steps: .*\n/, '') });
  const { code, out } = await bare.run(['conform']);
  expect(code).toBe(21);
  const shown = blocksOf(reducers).find(({ language }) => language === 'text')?.text ?? 'none';
  for (const part of shown.split(/^\.\.\.$/m)) expect(out).toContain(part.trim());
});

test("the page's election fails if its nodes never vote", async () => {
  const folder = await projectOf(reducers, 'Election.tla');
  edit(folder, 'election.ts', 's.votedFor !== null', "s.votedFor !== null || event.type === 'ask'");
  expect(await folder.run(['conform'])).toMatchObject({
    code: 20,
    out: expect.stringContaining("declined: { Vote: 'TRUE' }"),
  });
});

test.for([
  ['a missing variable', '    ready,\n', ''],
  ['a wrong shape', '({ vote }) => vote)', '({ vote }) => [vote])'],
  ['an event that the reducer does not take', "{ type: 'refuse' }", "{ type: 'decline' }"],
  ['an entry for an event that does not exist', 'steps: { refuse', 'steps: { decline'],
  ["the other role's reducer", 'step: code.participant', 'step: code.coordinator'],
] as const)('%s in the binding of nodes is a compile error', async ([, from, to]) => {
  const folder = await example();
  edit(folder, 'binding.ts', from, to);
  expect(compiled(folder.path).complaints).toContainEqual(expect.stringMatching(/^binding\.ts/));
});

test('a copy of basic Raft compiles and passes, and fails with the bug that its README suggests', async () => {
  const folder = await example('--example', 'basic-raft');
  expect(compiled(folder.path).complaints).toEqual([]);
  const passed = await folder.run(['conform']);
  expect(passed.code, passed.out + passed.err).toBe(0);
  expect(await folder.run(['check', 'binding.ts', '--model', 'small'])).toMatchObject({ code: 0 });

  const broken = await example('--example', 'basic-raft');
  edit(broken, 'src/basic/raft.ts', 's.votedFor !== undefined && s.votedFor !== m.from', 'false');
  const failed = await broken.run(['conform', '--model', 'votes']);
  expect([failed.code, failed.out]).toEqual([20, expect.stringContaining('HandleRequestVote')]);
});
