/** Which checks the gate selects, with the recorded costs and this repository's files. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readCheckout } from '../../../scripts/ci/checkout.ts';
import { COSTS_FILE, readCosts, total } from '../../../scripts/ci/costs.ts';
import { selectFull } from '../../../scripts/ci/full.ts';
import { ALWAYS, type Gate, selectGate } from '../../../scripts/ci/gate.ts';
import { GATE_TESTS } from '../../../scripts/ci/gate-tests.ts';
import { isSlowTest, isTest } from '../../../scripts/ci/paths.ts';
import { readRepository } from '../../../scripts/ci/repository.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const costs = readCosts(root);
const files = [...readCheckout(root).files.keys()];
const repository = readRepository(root, files, 'HEAD');

const after = (...paths: readonly string[]): Gate =>
  selectGate({ ...repository, changes: { paths, commits: 2 } }, costs);
const commandOf = (gate: Gate, step: string) =>
  gate.steps.find(({ name }) => name === step)?.command ?? [];
const optionOf = (gate: Gate, step: string, option: string) =>
  commandOf(gate, step)[commandOf(gate, step).indexOf(option) + 1] ?? '';
const modelsOf = (gate: Gate) => optionOf(gate, 'conform', '--model').split(',');
const unchanged = after();
const addedTests = (gate: Gate) => gate.slowTests.filter((path) => !ALWAYS.includes(path));

it('without a change, the gate runs its fixed tests and a model of every binding', () => {
  expect(unchanged.slowTests.toSorted()).toEqual(ALWAYS.toSorted());
  const bindings = (models: typeof repository.models) =>
    new Set(models.map(({ binding }) => binding));
  expect(
    bindings(repository.models.filter(({ name }) => modelsOf(unchanged).includes(name))),
  ).toEqual(bindings(repository.models));
  expect(after(COSTS_FILE)).toEqual(unchanged);
});

it('every test file is in one tier, and the gate may omit only those named *.slow.test.ts', () => {
  const listed: readonly { readonly file: string; readonly projectName: string }[] = JSON.parse(
    execFileSync(
      process.execPath,
      ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', '--json'],
      { cwd: root, encoding: 'utf8' },
    ),
  );
  const filesOf = (tier: string) =>
    listed
      .filter(({ projectName }) => projectName.startsWith(tier))
      .map(({ file }) => relative(root, file));
  const tests = files.filter(isTest).toSorted();
  expect([...filesOf('fast'), ...filesOf('slow')].toSorted()).toEqual(tests);
  expect(filesOf('slow').toSorted()).toEqual(tests.filter(isSlowTest));

  const inGate = new Set([...filesOf('fast'), ...unchanged.slowTests]);
  expect(tests.filter((path) => !inGate.has(path) && !path.endsWith('.slow.test.ts'))).toEqual([]);
});

it('`npm test` keeps a test of each source folder that has tests in GATE_TESTS', () => {
  const fast = files.filter((path) => isTest(path) && !isSlowTest(path));
  const untested = GATE_TESTS.map((path) => dirname(path))
    .filter((folder) => existsSync(join(root, relative('test', folder))))
    .filter((folder) => !fast.some((path) => path.startsWith(`${folder}/`)));
  expect(untested).toEqual([]);
});

it('the gate always runs every wide model, and every binding has one', () => {
  const wide = repository.models.filter(({ isWide }) => isWide);
  expect(modelsOf(unchanged)).toEqual(expect.arrayContaining(wide.map(({ name }) => name)));
  expect(new Set(wide.map(({ binding }) => binding))).toEqual(
    new Set(repository.models.map(({ binding }) => binding)),
  );
});

it('the fixed checks leave a twentieth of the budget for the checks of a change', () => {
  // docs/development.md says what to do if this fails after a full run.
  expect(unchanged.seconds).toBeLessThan(0.95 * unchanged.budget);
});

it('for any change, the recorded cost of the gate is below a quarter of the full run', () => {
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...files), { maxLength: 5 }), (paths) => {
      const gate = after(...paths);
      expect(gate.seconds).toBeLessThan(total(costs.steps) / 4);
      expect(gate.slowTests).toEqual(expect.arrayContaining([...ALWAYS]));
      expect(modelsOf(gate)).toEqual(expect.arrayContaining(modelsOf(unchanged)));
    }),
    { numRuns: 30 },
  );
});

it('a change selects the slow tests of its own folder first, and then those of the parent folder', () => {
  const added = addedTests(after('conformance/runner/replay/guards.ts'));
  const own = files.filter(
    (path) =>
      isSlowTest(path) &&
      !ALWAYS.includes(path) &&
      path.startsWith('test/conformance/runner/replay/'),
  );
  expect(added.slice(0, own.length).toSorted()).toEqual(own);
  expect(added[own.length]).toMatch(/^test\/conformance\/runner\//);
});

it('a changed or new slow test runs before the others of its folder', () => {
  const path = 'test/conformance/cli/new.slow.test.ts';
  const gate = selectGate(
    { ...repository, files: [...files, path], changes: { paths: [path], commits: 1 } },
    costs,
  );
  expect(addedTests(gate)[0]).toBe(path);
});

it("a change to a protocol selects its models, and a change to its specification also checks the specification's folder", () => {
  const own = repository.models
    .filter(({ binding }) => binding === 'paxos')
    .map(({ name }) => name);
  for (const path of ['src/paxos/actions.ts', 'spec/paxos/Paxos.tla'])
    expect(modelsOf(after(path))).toEqual(expect.arrayContaining(own));
  expect(commandOf(after('spec/paxos/Paxos.tla'), 'models-paxos')).toEqual(
    expect.arrayContaining(['check', 'spec/paxos']),
  );
});

it("a change to a page selects the page's commands and the manual's tests, and nothing else", () => {
  const gate = after('docs/library.md');
  expect(commandOf(gate, 'documents').slice(-2)).toEqual(['--', 'docs/library.md']);
  expect(new Set(addedTests(gate).map((path) => path.split('/')[1]))).toEqual(new Set(['docs']));
  expect(modelsOf(gate)).toEqual(modelsOf(unchanged));
});

it.each(['a/b.go', 'a/go.mod', 'b.rs', 'c.py', '.ci/ruff.toml', '.ci/languages'])(
  'a change to %s selects the linters of other languages',
  (path) => {
    expect([commandOf(unchanged, 'languages'), commandOf(after(path), 'languages')]).toEqual([
      [],
      ['.ci/languages'],
    ]);
  },
);

it('if the clone lacks the commit of the last full run, every file counts as changed', () => {
  const gate = selectGate(readRepository(root, files, '0'.repeat(40)), costs);
  expect(commandOf(gate, 'languages')).not.toEqual([]);
  expect(gate.seconds).toBeGreaterThan(0.98 * gate.budget);
  expect(gate.leftOut.at(-1)).toContain('which this clone lacks');
});

it('the hashes of commits choose every shard', () => {
  const heads = Array.from({ length: 12 }, (_, i) => i.toString(16).padStart(8, '0'));
  const shards = heads.map((head) =>
    optionOf(
      selectGate({ ...repository, head, changes: { paths: [], commits: 0 } }, costs),
      'models',
      '--shard',
    ),
  );
  expect(shards).toEqual(heads.map((_, i) => `${i + 1}/12`));
});

it('the gate counts what it leaves out, and says if that concerns a changed folder', () => {
  const tests = files.filter(isSlowTest).length - unchanged.slowTests.length;
  const models = repository.models.length - modelsOf(unchanged).length;
  expect(unchanged.leftOut[0]).toContain(` ${tests} slow test files`);
  expect(unchanged.leftOut[0]).toContain(` ${models} models`);
  expect(unchanged.leftOut.at(-1)).toContain(
    `Last full run: ${costs.commit.slice(0, 8)}, 2 commits ago.`,
  );
  expect(unchanged.leftOut.join('\n')).not.toContain('own folders changed');
  expect(after('conformance/cli/run.ts', 'test/compat/releases.ts').leftOut.join('\n')).toContain(
    'own folders changed',
  );
});

it('the full run has every slow test, and requires coverage, pairs and no vacuity', () => {
  const { steps, slowTests } = selectFull(files, new Set(), undefined);
  expect(slowTests).toEqual(
    files.filter(
      (path) =>
        (path.startsWith('test/') && path.endsWith('.slow.test.ts')) || GATE_TESTS.includes(path),
    ),
  );
  const commands = steps.map(({ command }) => command.join(' ')).join('\n');
  for (const words of [
    'conform --require-coverage',
    'check spec/ --fail-on-vacuity',
    '--require-coverage --require-pairs',
  ])
    expect(commands).toContain(words);
  expect(commands).not.toMatch(/--(shard|model|quick)\b/);
});
