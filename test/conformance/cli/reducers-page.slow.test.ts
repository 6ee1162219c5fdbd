/** Follows docs/reducers.md, and makes the mistakes that its types promise to catch. */
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { blocksOf } from '../../../scripts/site/commands.ts';
import { compiled } from './compile.ts';
import { Folder } from './support.ts';

function block(page: string, first: string): string {
  const blocks = blocksOf(readFileSync(`docs/${page}`, 'utf8'));
  return blocks.find(({ text }) => text.startsWith(`${first}\n`))?.text ?? expect.fail(first);
}

function newFolder(): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  return folder;
}

async function lock(): Promise<Folder> {
  const folder = newFolder();
  folder.write({
    'FairLock.tla': block('reference/bindings.md', '---- MODULE FairLock ----'),
    'FairLock.cfg': block('reference/bindings.md', '\\* FairLock.cfg'),
    'lock.ts': block('reducers.md', '// lock.ts'),
    'binding.ts': block('reducers.md', '// binding.ts'),
    'package.json': '{ "type": "module" }',
  });
  await folder.run(['codegen', 'FairLock.tla', '--live', '--out', 'types.ts']);
  return folder;
}

async function example(...options: readonly string[]): Promise<Folder> {
  const folder = newFolder();
  expect(await folder.run(['init', '.', ...options])).toMatchObject({ code: 0 });
  return folder;
}

function edit(folder: Folder, file: string, from: string, to: string): void {
  expect(folder.read(file)).toContain(from);
  folder.write({ [file]: folder.read(file).replace(from, to) });
}

test('the lock is bound in ten lines, compiles, and passes conform and replay', async () => {
  const folder = await lock();
  expect(folder.read('binding.ts').trim().split('\n').length).toBeLessThanOrEqual(10);
  expect(compiled(folder.path).complaints).toEqual([]);
  expect(await folder.run(['conform'])).toMatchObject({
    code: 0,
    out: expect.stringContaining('IDENTICAL'),
  });
  expect(await folder.run(['replay'])).toMatchObject({ code: 0 });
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
  const options = block('reducers.md', '  step: reduce, // (state, event) => state');
  folder.write({
    'binding.ts': `${folder.read('binding.ts').replace(/ {2}handlers:.*/, options)}
function reduce(s: Lock, { kind, id }: { kind: 'lock' | 'unlock'; id: string }): Lock {
  return kind === 'lock' ? acquire(s, id) : release(s, id);
}`,
  });
  expect(compiled(folder.path).complaints).toEqual([]);
  expect(await folder.run(['conform'])).toMatchObject({ code: 0 });
});

test('a replay of a skeleton names the function to write', async () => {
  const folder = await lock();
  await folder.run(['init', 'new', '--from', 'FairLock.tla']);
  expect(await folder.run(['replay', 'new/binding.ts'])).toMatchObject({
    code: 20,
    out: expect.stringContaining('Acquire is not written yet'),
  });
});

test('the page shows the binding that init writes', async () => {
  const shown = block('reducers.md', '// binding.ts of two-phase commit').replace(/.*\n/, '');
  expect((await example()).read('binding.ts')).toContain(shown.trim());
});

test.for([
  ['a missing variable', '    ready,\n', ''],
  ['a wrong shape', '({ vote }) => vote)', '({ vote }) => [vote])'],
  ['an event that the reducer does not take', "{ type: 'refuse' }", "{ type: 'decline' }"],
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
