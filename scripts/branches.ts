/**
 * Measures which branches of the protocols `conform` reaches. A bug in any other branch would pass,
 * so each of them must be listed in branches/unreached.ts, with its reason and with tests that take
 * it.
 *
 * The property-based tests reach nearly everything. The other models of a protocol run only while
 * it has a branch that is neither reached nor listed.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { bindings } from '../conformance/bindings/index.ts';
import { type Selected, selectWithWide } from '../conformance/runner/index-node.ts';
import { groupBy } from '../conformance/support/index.ts';
import { type Branch, instrumentedCopy } from './branches/instrument.ts';
import { entryOf, isReached, problemsOf, type Reached } from './branches/judge.ts';
import { UNREACHED } from './branches/unreached.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const copy = realpathSync(mkdtempSync(join(tmpdir(), 'lockstep-branches-')));
const reached = new Set<string>();

/** What a model or a test file has reached. */
interface Line {
  readonly name: string;
  readonly reached: readonly string[];
}

/** Runs models in the copy, until there is nothing left that they could reach. */
async function runModels(models: readonly Selected[], isNeeded: () => boolean): Promise<void> {
  if (models.length === 0 || !isNeeded()) return;
  const args = ['--import', 'tsx', 'scripts/branches/run-models.ts'];
  const child = spawn(process.execPath, [...args, ...models.map(({ name }) => name)], {
    cwd: copy,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  for await (const text of createInterface({ input: child.stdout })) {
    const line: Line = JSON.parse(text);
    for (const counter of line.reached) reached.add(counter);
    console.error(`${line.name}: done`);
    if (!isNeeded()) child.kill();
  }
  const [code] = await closed;
  if (code !== 0 && !child.killed) throw new Error('The models could not be compared');
}

async function runConform(all: readonly Branch[]): Promise<void> {
  const models = selectWithWide({ bindings }, undefined, 'exhaustive').filter(
    ({ binding }) => binding.protocol !== 'storage',
  );
  const isOpen = (branch: Branch): boolean =>
    !isReached(branch, reached) && entryOf(branch, UNREACHED) === undefined;

  await runModels(
    models.filter(({ wide }) => wide !== undefined),
    () => true,
  );
  const others = models.filter(({ wide }) => wide === undefined);
  const hasOpen = (folder: string): boolean =>
    all.some((branch) => branch.file.startsWith(`src/${folder}/`) && isOpen(branch));
  for (const [protocol, own] of groupBy(others, ({ binding }) => binding.protocol))
    await runModels(own, () => hasOpen(protocol.replace(/^basic-.*/, 'basic')));
  // Any protocol may reach the shared code.
  await runModels(others, () => hasOpen('core'));
}

function runTests(): ReadonlyMap<string, Reached> {
  const test = {
    include: [...new Set(UNREACHED.flatMap(({ tests }) => tests))],
    setupFiles: ['test/seed.ts', 'scripts/branches/after-test-file.ts'],
    testTimeout: 0,
    maxWorkers: 1,
  };
  writeFileSync(join(copy, 'vitest.config.mjs'), `export default ${JSON.stringify({ test })};`);
  execFileSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], {
    cwd: copy,
    stdio: ['ignore', process.stderr, 'inherit'],
  });
  const lines = readFileSync(join(copy, 'reached.jsonl'), 'utf8').trim().split('\n');
  const files = lines.map((text): Line => JSON.parse(text));
  return new Map(files.map((file) => [file.name, new Set(file.reached)]));
}

try {
  const all = instrumentedCopy(root, copy);
  const byTest = runTests();
  await runConform(all);

  const problems = problemsOf(all, UNREACHED, reached, byTest);
  for (const problem of problems) console.log(problem);
  const count = all.filter((branch) => isReached(branch, reached)).length;
  console.log(`conform reaches at least ${count} of ${all.length} branches`);
  if (problems.length > 0) {
    console.log('Let a model reach each of these, or list it in scripts/branches/unreached.ts');
    process.exitCode = 1;
  }
} finally {
  rmSync(copy, { recursive: true, force: true });
}
