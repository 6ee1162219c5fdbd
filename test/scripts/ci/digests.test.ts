/**
 * Guards the inputs by which the full run reuses checks. A missing input would let a failing check
 * pass.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { type Checkout, readCheckout } from '../../../scripts/ci/checkout.ts';
import { COSTS_FILE } from '../../../scripts/ci/costs.ts';
import { digestsOf } from '../../../scripts/ci/digests.ts';
import { VARIABLES } from '../../../scripts/ci/tools.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const paths = [...readCheckout(root).files.keys()];

it('every environment variable that a test reads is an input, or is known not to matter', () => {
  // The first two name programs, whose versions are inputs. CI_COSTS only names a report. The tests
  // set the last three themselves.
  const others = [
    'CHROMIUM_PATH',
    'TLA2TOOLS_JAR',
    'CI_COSTS',
    'PATH',
    'INIT_CWD',
    'RUNNER_TEMP',
    'TERM',
    'FORBID',
    'INPUT_TOKEN',
    'STRIDE',
    'CONNECTIONS',
    'VARIANT',
  ];
  const code = paths
    .filter((path) => /^test\/.*\.(ts|mjs)$/.test(path))
    .map((path) => readFileSync(join(root, path), 'utf8'));
  const names = code.flatMap((text) =>
    [...text.matchAll(/process\.env(?:\.|\[')([A-Z]\w+)/g)].map(([, name = '']) => name),
  );
  expect(names.filter((name) => !VARIABLES.test(name) && !others.includes(name))).toEqual([]);
});

const TESTS = ['test/a.slow.test.ts', 'test/b.slow.test.ts', 'test/docs/c.slow.test.ts'];
const checkout: Checkout = {
  files: new Map(TESTS.map((path) => [path, ''])),
  committed: new Map([['a', '']]),
};
const before = digestsOf(checkout, {});
const ALL = [...before.units.keys(), 'models'];

const edited = (path: string): Checkout => ({
  ...checkout,
  files: new Map([...checkout.files, [path, 'edited']]),
});

/** The checks that run again. `models` stands for the cache of check, conform and mutate. */
function repeated(after: Checkout, tools = {}) {
  const { units, common } = digestsOf(after, tools);
  return [
    ...[...units.keys()].filter((unit) => before.units.get(unit) !== units.get(unit)),
    ...(common === before.common ? [] : ['models']),
  ];
}

it.each([
  'src/paxos/actions.ts',
  'test/helper.ts',
  'spec/raft/Raft.tla',
  'conformance/templates/README.md',
  'new/file',
])('a change to %s repeats every check', (path) => expect(repeated(edited(path))).toEqual(ALL));

it('another version of a tool repeats every check', () => {
  expect(repeated(checkout, { node: 'v1' })).toEqual(ALL);
});

it('a change to the manual repeats every test, but no model or simulation', () => {
  expect(repeated(edited('docs/reference/cli.md'))).toEqual(['package', 'documents', ...TESTS]);
});

it("a change to a test repeats only that test and the manual's tests", () => {
  expect(repeated(edited('test/a.slow.test.ts'))).toEqual([
    'test/a.slow.test.ts',
    'test/docs/c.slow.test.ts',
  ]);
});

it('a change to a test of the protocols repeats the check of their branches', () => {
  expect(repeated(edited('test/src/raft/step.test.ts'))).toContain('branches');
});

it('a new commit of the same working tree repeats only the package check', () => {
  expect(repeated({ ...checkout, committed: new Map() })).toEqual(['package']);
});

it('new costs repeat nothing', () => {
  expect(repeated(edited(COSTS_FILE))).toEqual([]);
});
