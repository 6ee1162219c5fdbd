/**
 * Follows the pages about bindings: writes their files into a folder, and checks that they fail and
 * pass as described.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { AnyBinding } from '../../../conformance/runner/compare/binding.ts';
import { expectLockstep } from '../../../conformance/workflows/vitest/index.ts';
import { blocksOf, pageCommands } from '../../../scripts/site/commands.ts';
import { compiled } from './compile.ts';
import { Folder } from './support.ts';

/** The code blocks of a page. `block` returns the one that begins with a line. */
function pageOf(name: string) {
  const text = readFileSync(new URL(`../../../docs/${name}`, import.meta.url), 'utf8');
  const blocks = [...text.matchAll(/^```\w*\n(.*?)^```$/gms)].map(([, one = '']) => one);
  const block = (first: string): string => {
    const found = blocks.filter((one) => one.startsWith(`${first}\n`));
    if (found.length !== 1) throw new Error(`${found.length} blocks begin with ${first}`);
    return found[0] ?? '';
  };
  return { text, block };
}

const tutorial = pageCommands(pageOf('tutorial.md').text).files;
const live = pageOf('reference/bindings.md');
const races = pageOf('races.md');
const pure = pageOf('reference/pure-bindings.md');
const wide = { ...pure, text: pure.text.slice(pure.text.indexOf('## Property-based tests')) };

type Edit = readonly [file: string, from: string | RegExp, to: string];

const folders: Folder[] = [];
afterAll(() => {
  for (const folder of folders) folder.remove();
});

/** Writes the lock project from a page's code blocks, and applies the edits. */
function project(page: typeof live, ...edits: readonly Edit[]): Folder {
  const folder = new Folder();
  folders.push(folder);
  folder.write({
    ...tutorial,
    ...(page === live && { 'lock.ts': live.block('// lock.ts') }),
    'binding.ts': page.block('// binding.ts'),
    'package.json': '{ "type": "module" }',
  });
  for (const [file, from, to] of edits) {
    expect(folder.read(file)).toMatch(from);
    folder.write({ [file]: folder.read(file).replace(from, to) });
  }
  return folder;
}

async function compare(
  { path: root }: Folder,
  coverage: 'guards' | 'actions' = 'guards',
  file = 'binding.ts',
) {
  const [binding]: readonly AnyBinding[] = Object.values(await import(join(root, file)));
  if (binding === undefined) throw new Error(`${file} exports nothing`);
  return expectLockstep(binding, { root, coverage });
}

/** The report of a check that must fail, without the folder's path. */
async function failure(check: Promise<unknown>): Promise<string> {
  const error = await check.catch((e: unknown) => e);
  expect(error).toBeInstanceOf(Error);
  return `${(error as Error).message.replaceAll(/[^\s(]*\/(?=FairLock\.|lock\.|binding\.)/g, '')}\n`;
}

/** Expects the first output that a page shows. A line with `...` stands for omitted lines. */
function expectShown(output: string, page: string): void {
  const { text } =
    blocksOf(page).find(({ language }) => language === 'text') ??
    expect.fail('The page shows no output');
  for (const part of text.split(/^\.\.\.$/m)) expect(output).toContain(part.trim());
}

test("the example code on the manual's two pages about bindings compiles without type errors", () => {
  for (const { path } of [project(live), project(pure)])
    expect(compiled(path)).toEqual({
      files: ['binding.ts', 'lock.test.ts', 'lock.ts'],
      complaints: [],
    });
});

test.each<[string, string | RegExp, string, RegExp]>([
  ['a missing handler', /^ {4}Release: .*\n/m, '', /Release/],
  ['an unknown handler', 'handlers: {', 'handlers: { Steal: () => {},', /Steal/],
  ['a misspelled parameter', '{ c }', '{ client: c }', /client/],
  ['a parameter of the wrong type', 'lock.acquire(c)', 'lock.acquire(c.toFixed())', /toFixed/],
])("%s in the manual's binding is a compile error", (_, from, to, complaint) => {
  expect(compiled(project(live, ['binding.ts', from, to]).path).complaints).toEqual([
    expect.stringMatching(complaint),
  ]);
});

test("the manual's async bindings compile, including the snippet about calls that wait", () => {
  const folder = project(live);
  folder.write({
    'call.ts': races.block('// call.ts'),
    'bank.ts': races.block('// bank.ts'),
    'mutex.ts': `import { liveBinding } from 'lockstep-consensus/live';
declare class Mutex { acquire(): Promise<() => void> }
export const mutex = liveBinding({
  spec: 'Mutex.tla',
${races.block('// a binding of a mutex, whose acquire() resolves to a function that releases it')}});`,
  });
  expect(compiled(folder.path)).toEqual({
    files: expect.arrayContaining(['bank.ts', 'call.ts', 'mutex.ts']),
    complaints: [],
  });
});

test("the manual's lock with growing tickets is checked exhaustively with its key, and only tested without it", async () => {
  const tickets: readonly Edit[] = [
    ['lock.ts', 'class Lock {', '$& nextTicket = 0;'],
    ['lock.ts', 'includes(client)) return;', '$& this.nextTicket += 1;'],
  ];
  const [, key] = /`(key: .*?)`/.exec(live.text) ?? [];
  const withKey = project(live, ...tickets, ['binding.ts', 'handlers:', `${key}, $&`]);

  await expect(compare(project(live, ...tickets))).resolves.toMatchObject({
    proved: false,
    claim: expect.stringContaining('nextTicket'),
  });
  await expect(compare(withKey)).resolves.toMatchObject({ states: 16, proved: true });
});

test("the manual's example lock conforms to its specification when the binding maps one method call to two TLA+ steps", async () => {
  const reports: Edit = [
    'binding.ts',
    /^ {2}handlers: \{\n.*?^ {2}\},\n/ms,
    live.block('// binding.ts, with several steps'),
  ];
  const requeues: Edit = [
    'lock.ts',
    'this.holder = this.waiting.shift();',
    '{ this.holder = this.waiting.shift(); this.acquire(client); }',
  ];
  await expect(compare(project(live, reports, requeues), 'actions')).resolves.toMatchObject({
    states: 16,
  });
  await expect(compare(project(live, reports), 'actions')).rejects.toThrow(
    'Release(c1); Acquire(c1)',
  );
  await expect(
    compare(project(live, reports, requeues, ['lock.ts', /else this.waiting.*/, '']), 'actions'),
  ).rejects.toThrow('Acquire(c2)');
});

test("checking the manual's buggy bank example prints the failure report that the manual shows", async () => {
  const folder = project(live);
  folder.write({
    'Bank.tla': races.block('---- MODULE Bank ----'),
    'Bank.cfg': races.block('\\* Bank.cfg'),
    'bank.ts': races.block('// bank.ts'),
  });
  const report = await failure(compare(folder, 'actions', 'bank.ts'));
  expectShown(report, races.text);
});

test("the manual's call with a timeout passes on the virtual clock, and fails if the timeout is 1 ms longer", async () => {
  const folder = project(live);
  const code = races.block('// call.ts');
  folder.write({
    'Call.tla': races.block('---- MODULE Call ----'),
    'Call.cfg': races.block('INIT Init NEXT Next \\* Call.cfg'),
    'call.ts': code,
    'late.ts': code.replace('2000', '2001'),
  });
  await expect(compare(folder, 'guards', 'call.ts')).resolves.toMatchObject({ proved: false });
  const { out } = await folder.run(['conform', './call.ts']);
  expectShown(out, races.text.slice(races.text.indexOf('## Time')));
  await expect(compare(folder, 'actions', 'late.ts')).rejects.toThrow('takes Tick here');
});

test("the manual's example lock, written as pure functions, conforms to its specification", async () => {
  await expect(compare(project(pure))).resolves.toMatchObject({ states: 16 });
});

test('misspelled action and variable names in a binding are reported with the right names', async () => {
  const folder = project(
    pure,
    ['binding.ts', 'waiting: (s)', 'waitng: (s)'],
    ['binding.ts', "name: 'Acquire'", "name: 'Aquire'"],
  );
  const report = await failure(compare(folder));
  expect(report).toContain('no variable waitng; did you mean waiting (FairLock.tla:4:19)?');
  expect(report).toContain('no action Aquire; did you mean Acquire(c) (FairLock.tla:10:1)?');
});

test('a lock that ignores Acquire requests fails, whether or not the binding lists required steps', async () => {
  const requeues: readonly Edit[] = [
    ['binding.ts', /^ {4}actions: \{\n.*?^ {4}\},\n/ms, pure.block('// binding.ts, in refinement')],
    ['binding.ts', "protocol: 'lock',", "protocol: 'lock', relation: 'refines',"],
    ['lock.ts', /return (\{ holder: s.waiting.*\});/, 'return acquire($1, c);'],
  ];
  const ignores: Edit = ['lock.ts', '{ ...s, waiting: [...s.waiting, c] }', 's'];
  await expect(compare(project(pure, ...requeues), 'actions')).resolves.toMatchObject({
    states: 16,
  });
  await expect(compare(project(pure, ...requeues, ignores), 'actions')).rejects.toThrow(
    'Acquire(c2)',
  );
  const oneWay = project(pure, ...requeues, ignores, ['binding.ts', /^owed: .*?^\},$/ms, '']);
  await expect(compare(oneWay, 'actions')).rejects.toThrow("declined: { Acquire: 'TRUE' }");
});

test("the manual's property-based test finds a bug that the small model misses, and its generator passes the correct lock", async () => {
  const bug: Edit = ['lock.ts', 's.waiting.includes(c)', 's.waiting.join().includes(c)'];
  const model: Edit = [
    'binding.ts',
    /^ {2}code: /m,
    `${wide.block('// binding.ts, after models')}  code: `,
  ];
  const generator: readonly Edit[] = [
    ['binding.ts', 'wide: {\n', `wide: {\n${wide.block('// binding.ts, in wide')}`],
    ['binding.ts', 'import {', "import fc from 'fast-check';\nimport {"],
  ];
  await expect(compare(project(pure, bug))).resolves.toMatchObject({ proved: true });
  const report = await failure(compare(project(pure, bug, model)));
  expectShown(report, wide.text);
  const { claim } = await compare(project(pure, model, ...generator));
  expect(claim).toContain('1,000 generated states');
  expect(claim).toContain('Sizes: sequences of 11 (waiting)');
  expect(compiled(project(pure, model, ...generator).path).complaints).toEqual([]);
});
