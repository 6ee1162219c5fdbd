/**
 * Stores what a full run has shown. The checks that passed enter the record, unless their inputs
 * changed during the run, and their costs enter costs.json.
 *
 * Usage: tsx scripts/ci-record.ts passed|failed
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { changesSince, headOf, readCheckout } from './ci/checkout.ts';
import { COSTS_FILE, readCosts, writeCosts } from './ci/costs.ts';
import { digestsOf } from './ci/digests.ts';
import { measuredCosts } from './ci/measure.ts';
import { OUT, type Plan } from './ci/plan.ts';
import { PassRecord } from './ci/record.ts';
import { passedUnits } from './ci/results.ts';
import { describeTools } from './ci/tools.ts';

const root = process.cwd();
const hasPassed = process.argv[2] === 'passed';
const plan: Plan = JSON.parse(readFileSync(join(OUT, 'plan.json'), 'utf8'));
const checkout = readCheckout(root);
const tools = describeTools(process.env);
const passed = passedUnits(root, OUT);

const before = { ...plan.files, ...plan.tools };
const after = { ...Object.fromEntries(checkout.files), ...tools };
const changedMeanwhile = Object.keys({ ...before, ...after }).filter(
  (name) => before[name] !== after[name],
);
for (const name of changedMeanwhile)
  console.log(`${name} changed during the run, so the checks that depend on it are not recorded.`);

function addToRecord(record: PassRecord): void {
  const now = digestsOf(checkout, tools).units;
  let added = 0;
  for (const { name, digest } of plan.units) {
    const result = passed.get(name);
    if (result === undefined || now.get(name) !== digest) continue;
    record.add(digest, result);
    added += 1;
  }
  record.prune();
  console.log(`Checks added to the record: ${added}.`);
}

/**
 * The gate trusts the recorded commit, so it is written only if the run passed on exactly that
 * commit's files.
 */
function updateCosts(): void {
  const head = headOf(root);
  const isCommitted =
    changedMeanwhile.length === 0 &&
    changesSince(root, head)?.paths.every((path) => path === COSTS_FILE);
  const costs = measuredCosts(readCosts(root), plan, OUT, new Set(passed.keys()));
  writeCosts(root, hasPassed && isCommitted ? { ...costs, commit: head } : costs);
  if (hasPassed && isCommitted)
    console.log(
      `${COSTS_FILE} now names ${head.slice(0, 8)} as the last full run. Commit that file.`,
    );
  else
    console.log(
      `${COSTS_FILE} has the new costs. It names no new commit, because ${hasPassed ? 'the files differ from the commit' : 'the run failed'}.`,
    );
}

if (plan.record !== '') addToRecord(new PassRecord(plan.record));
if (passed.size > 0) updateCosts();
