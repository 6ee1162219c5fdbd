/** docs/your-own.md, taken at its word: what stands there is written into a folder, fails as it says, and passes with its last line. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { AnyBinding } from '../../../conformance/lockstep/index.ts';
import { expectLockstep } from '../../../conformance/vitest/index.ts';
import { compiled } from './compile.ts';
import { Folder } from './support.ts';

const page = readFileSync(new URL('../../../docs/your-own.md', import.meta.url), 'utf8');
const blocks = [...page.matchAll(/^```(\w*)\n(.*?)^```$/gms)].map(([, language = '', text = '']) => ({ language, text }));

/** The text of the block that begins with this line. */
function block(first: string): string {
  const found = blocks.filter(({ text }) => text.startsWith(`${first}\n`));
  if (found.length !== 1) throw new Error(`${found.length} blocks begin with ${first}`);
  return found[0]?.text ?? '';
}

const before = new Folder();
const after = new Folder();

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
  before.remove();
  after.remove();
});

async function compare({ path: root }: Folder): ReturnType<typeof expectLockstep> {
  const { lock }: { readonly lock: AnyBinding } = await import(join(root, 'binding.ts'));
  return expectLockstep(lock, { root, coverage: 'guards' });
}

test('the specification holds, with as many states as the page says', async () => {
  const { code, out } = await before.run(['check', 'FairLock.tla', '--json']);
  expect([code, JSON.parse(out).distinct]).toEqual([0, 16]);
  expect(page).toContain('# its invariant holds in all 16 states');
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
