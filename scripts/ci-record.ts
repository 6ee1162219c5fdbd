/**
 * Adds the checks that passed in a run of .ci/run to the record, unless their inputs changed during the run.
 * Usage: tsx scripts/ci-record.ts OUT_FOLDER
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readCheckout } from './ci/checkout.ts';
import { digestsOf } from './ci/digests.ts';
import type { Plan } from './ci/plan.ts';
import { PassRecord } from './ci/record.ts';
import { passedUnits } from './ci/results.ts';
import { describeTools } from './ci/tools.ts';

const [out = ''] = process.argv.slice(2);
const plan: Plan = JSON.parse(readFileSync(join(out, 'plan.json'), 'utf8'));
const record = new PassRecord(plan.record);
const checkout = readCheckout(process.cwd());
const tools = describeTools(process.env);
const now = digestsOf(checkout, tools).units;
const passed = passedUnits(process.cwd(), out);

let added = 0;
for (const { name, digest } of plan.units) {
  const result = passed.get(name);
  if (result === undefined || now.get(name) !== digest) continue;
  record.add(digest, result);
  added += 1;
}
record.prune();

const before = { ...plan.files, ...plan.tools };
const after = { ...Object.fromEntries(checkout.files), ...tools };
for (const name of Object.keys({ ...before, ...after }))
  if (before[name] !== after[name]) console.log(`${name} changed during the run, so the checks that depend on it are not recorded.`);
console.log(`Checks added to the record: ${added}.`);
