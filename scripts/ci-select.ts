/**
 * Decides which checks .ci/run reuses, and prints the decision. Besides plan.json, it writes these files for the shell: `selected` and `reused`, with one check
 * on each line, and `model-cache`, with the folder for `--cache`.
 * Usage: tsx scripts/ci-select.ts OUT_FOLDER [RECORD_FOLDER]
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readCheckout } from './ci/checkout.ts';
import { digestsOf } from './ci/digests.ts';
import type { Plan } from './ci/plan.ts';
import { PassRecord } from './ci/record.ts';
import { describeTools } from './ci/tools.ts';

const [out = '', folder = ''] = process.argv.slice(2);
const record = folder === '' ? undefined : new PassRecord(folder);
const checkout = readCheckout(process.cwd());
const tools = describeTools(process.env);
const digests = digestsOf(checkout, tools);
const units = [...digests.units].map(([name, digest]) => ({ name, digest, reused: record?.find(digest) }));
const selected = units.filter(({ reused }) => reused === undefined).map(({ name }) => name);
const reused = units.map(({ name }) => name).filter((name) => !selected.includes(name));

const plan: Plan = { record: folder, tools, files: Object.fromEntries(checkout.files), units };
const lines = (names: readonly string[]): string => names.map((name) => `${name}\n`).join('');
writeFileSync(join(out, 'plan.json'), JSON.stringify(plan));
writeFileSync(join(out, 'selected'), lines(selected));
writeFileSync(join(out, 'reused'), lines(reused));
writeFileSync(join(out, 'model-cache'), record?.modelCache(digests.common) ?? '');
console.log(`Checks to run: ${selected.length}. Checks to reuse: ${reused.length}. Record: ${folder || 'none'}.`);
