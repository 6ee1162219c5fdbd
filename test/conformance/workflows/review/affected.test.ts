import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { loadCompiler } from '../../../../conformance/mutation/index-node.ts';
import {
  affectedBindings,
  OWN_ENTRY,
} from '../../../../conformance/workflows/review/affected-node.ts';

const ENTRY = `import { a } from '../../src/a.ts';
import { b as other } from '../../src/b.ts';
export const bindings = [a(), { ...other() }];`;

function narrowed(changed: string, entry = ENTRY) {
  const versions: Record<string, string[]> = {
    [OWN_ENTRY]: [entry],
    'src/a.ts': ["export * from './shared.ts';", "import './removed.ts';"],
    'src/b.ts': ["import { c } from './shared.ts';"],
    'src/shared.ts': ["import './deep.ts';"],
  };
  return affectedBindings(loadCompiler(), [changed], (path) => versions[path] ?? []);
}

test.each([
  ['src/a.ts', '[a()]'],
  ['src/removed.ts', '[a()]'],
  ['src/b.ts', '[{ ...other() }]'],
  ['src/deep.ts', '[a(), { ...other() }]'],
])('an edit of %s keeps the bindings %s', (changed, list) => {
  expect(narrowed(changed)?.text).toContain(`bindings = ${list};`);
  expect(narrowed(changed)?.modules).toContain(changed);
});

test('an entry with further code is not narrowed', () => {
  expect(narrowed('src/a.ts', `${ENTRY} bindings.push(a());`)).toBeUndefined();
});

test("an edit of Paxos loads only Paxos from Lockstep's own bindings", () => {
  const found = affectedBindings(loadCompiler(), ['src/paxos/actions.ts'], (path) => [
    readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8'),
  ]);
  expect(found?.text).toContain('deepPaxosBinding(');
  expect(found?.modules).not.toContain('src/raft/actions.ts');
});
