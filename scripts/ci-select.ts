/**
 * Decides which checks .ci/run executes, and prints the decision. Besides plan.json, it writes
 * these files for the shell, each with one entry on a line: `static`, `beside` and `after` name the
 * steps, `commands/STEP` has a step's words, `slow-tests` has the test files, and `left-out` has
 * the notes.
 *
 * Usage: tsx scripts/ci-select.ts gate|full OUT_FOLDER [RECORD_FOLDER]
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Checkout, readCheckout } from './ci/checkout.ts';
import { readCosts } from './ci/costs.ts';
import { digestsOf } from './ci/digests.ts';
import { selectFull } from './ci/full.ts';
import { selectGate } from './ci/gate.ts';
import type { Plan } from './ci/plan.ts';
import { PassRecord } from './ci/record.ts';
import { readRepository } from './ci/repository.ts';
import { describeTools } from './ci/tools.ts';

const [kind, out = '', recordFolder = ''] = process.argv.slice(2);
const root = process.cwd();

function planGate({ files }: Checkout): Plan {
  const costs = readCosts(root);
  const { seconds, budget, ...selection } = selectGate(
    readRepository(root, [...files.keys()], costs.commit),
    costs,
  );
  console.log(
    `The gate's checks took ${Math.round(seconds)} processor seconds in the full run. The budget is ${Math.round(budget)}.`,
  );
  return { ...selection, record: '', tools: {}, files: {}, units: [] };
}

function planFull(checkout: Checkout, folder: string): Plan {
  const record = folder === '' ? undefined : new PassRecord(folder);
  const tools = describeTools(process.env);
  const digests = digestsOf(checkout, tools);
  const units = [...digests.units].map(([name, digest]) => ({
    name,
    digest,
    reused: record?.find(digest),
  }));
  const reused = new Set(units.filter((unit) => unit.reused !== undefined).map(({ name }) => name));
  console.log(
    `Checks to run: ${units.length - reused.size}. Checks to reuse: ${reused.size}. Record: ${folder || 'none'}.`,
  );
  const selection = selectFull(
    [...checkout.files.keys()],
    reused,
    record?.modelCache(digests.common),
  );
  return { ...selection, record: folder, tools, files: Object.fromEntries(checkout.files), units };
}

function writeLines(name: string, lines: readonly string[]): void {
  writeFileSync(join(out, name), lines.map((line) => `${line}\n`).join(''));
}

const plan =
  kind === 'full' ? planFull(readCheckout(root), recordFolder) : planGate(readCheckout(root));

writeFileSync(join(out, 'plan.json'), JSON.stringify(plan));
mkdirSync(join(out, 'commands'), { recursive: true });
for (const { name, command } of plan.steps) writeLines(join('commands', name), command);
for (const when of ['static', 'beside', 'after']) {
  const names = plan.steps.filter((step) => step.when === when).map(({ name }) => name);
  writeLines(when, names);
}
writeLines('slow-tests', plan.slowTests);
writeLines('left-out', plan.leftOut);
