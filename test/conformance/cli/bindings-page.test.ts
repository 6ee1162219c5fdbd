/** Follows docs/bindings.md: writes its files into a folder, and checks that they fail and pass as the page describes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { AnyBinding } from '../../../conformance/lockstep/index.ts';
import { expectLockstep } from '../../../conformance/vitest/index.ts';
import { compiled } from './compile.ts';
import { Folder } from './support.ts';

const page = readFileSync(new URL('../../../docs/bindings.md', import.meta.url), 'utf8');
const blocks = [...page.matchAll(/^```(\w*)\n(.*?)^```$/gms)].map(([, language = '', text = '']) => ({ language, text }));

/** The text of the block that begins with this line. */
function block(first: string): string {
  const found = blocks.filter(({ text }) => text.startsWith(`${first}\n`));
  if (found.length !== 1) throw new Error(`${found.length} blocks begin with ${first}`);
  return found[0]?.text ?? '';
}

const before = new Folder();
const after = new Folder();
const variants: Folder[] = [];

beforeAll(() => {
  const files = {
    'FairLock.tla': block('---- MODULE FairLock ----'),
    'FairLock.cfg': block('\\* FairLock.cfg'),
    'lock.ts': block('// lock.ts'),
    'binding.ts': block('// binding.ts'),
    'lock.test.ts': block('// lock.test.ts'),
    'package.json': '{ "type": "module" }',
  };
  before.write(files);
  const line = block('// lock.ts, in acquire').replace(/^.*\n/, '');
  after.write({ ...files, 'lock.ts': files['lock.ts'].replace(/(acquire\(.*\n)/, `$1${line}`) });
});
afterAll(() => {
  for (const folder of [before, after, ...variants]) folder.remove();
});

async function compare({ path: root }: Folder): ReturnType<typeof expectLockstep> {
  const { lock }: { readonly lock: AnyBinding } = await import(join(root, 'binding.ts'));
  return expectLockstep(lock, { root, coverage: 'guards' });
}

test('the specification holds, with as many states as the page says', async () => {
  const { code, out } = await before.run(['check', 'FairLock.tla', '--json']);
  expect([code, JSON.parse(out).distinct]).toEqual([0, 16]);
  expect(page).toContain('# the invariant holds in all 16 states');
});

test('what stands there compiles, before and after', () => {
  for (const { path } of [before, after])
    expect(compiled(path)).toEqual({ files: ['binding.ts', 'lock.test.ts', 'lock.ts'], complaints: [] });
});

test('the code fails with the text of the page', async () => {
  const text = block('lock/default: The code takes Acquire(c1) here, the specification does not.');
  const error = await compare(before).catch((e: unknown) => e);
  expect(error).toBeInstanceOf(Error);
  const message = error instanceof Error ? error.message.replaceAll(/\S*\/(?=FairLock|lock)/g, '') : '';
  expect(`${message}\n`).toBe(text);
});

test('with one line more it passes', async () => {
  await expect(compare(after)).resolves.toMatchObject({ states: 16 });
});

type Edit = readonly [file: string, from: string | RegExp, to: string];

/** Copies the corrected project, and applies the edits. */
function variant(...edits: readonly Edit[]): Folder {
  const folder = new Folder();
  variants.push(folder);
  for (const name of ['FairLock.tla', 'FairLock.cfg', 'lock.ts', 'binding.ts', 'package.json']) folder.write({ [name]: after.read(name) });
  for (const [file, from, to] of edits) {
    expect(folder.read(file)).toMatch(from);
    folder.write({ [file]: folder.read(file).replace(from, to) });
  }
  return folder;
}

test('mistakes in the binding are reported with the text of the page', async () => {
  const shown = blocks.find(({ text }) => text.startsWith('The binding of '))?.text ?? '';
  const folder = variant(['binding.ts', 'waiting: (s)', 'waitng: (s)'], ['binding.ts', "name: 'Acquire'", "name: 'Aquire'"]);
  const error = await compare(folder).catch((e: unknown) => e);
  const plain = (text: string): string => text.replaceAll(/[^\s(]*\/(?=FairLock|binding)/g, '').trim();
  expect(plain(error instanceof Error ? error.message : '')).toBe(plain(shown));
});

test('the example of several steps passes, and its owed step rejects a lock that ignores requests', async () => {
  const requeues: readonly Edit[] = [
    ['binding.ts', /^ {4}actions: \{\n.*?^ {4}\},\n/ms, block('// binding.ts, in refinement')],
    ['binding.ts', "protocol: 'lock',", "protocol: 'lock', relation: 'refines',"],
    ['lock.ts', 'this.holder = this.waiting.shift();', '{ this.holder = this.waiting.shift(); this.acquire(client); }'],
  ];
  const run = async ({ path: root }: Folder): ReturnType<typeof expectLockstep> => {
    const { lock }: { readonly lock: AnyBinding } = await import(join(root, 'binding.ts'));
    return expectLockstep(lock, { root, coverage: 'none' });
  };
  const ignores: Edit = ['lock.ts', 'else this.waiting.push(client);', ''];
  await expect(run(variant(...requeues))).resolves.toMatchObject({ states: 16 });
  await expect(run(variant(...requeues, ignores))).rejects.toThrow('Acquire(c2)');
  await expect(run(variant(...requeues, ignores, ['binding.ts', /^owed: .*$/m, '']))).resolves.toMatchObject({ states: 4 });
});
