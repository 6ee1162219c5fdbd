/**
 * Checks that the code has no guard that the specification lacks. Deleting a guard, or one operand
 * of a condition, must cause a difference in a default model. That shows that a model triggers the
 * guard, and that the specification refuses the same step.
 *
 * Trying all guards takes minutes, so guards/checked-guards.json records the ones that passed, and
 * only new or changed guards are tried. The nightly run tries all of them again. With `--check`,
 * the record is not updated. Other arguments select protocols.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { known } from '../conformance/bindings/known.ts';
import { faultLists } from '../conformance/bindings/mutants.ts';
import { generateAll, mutatedCodeOf } from '../conformance/mutation/code/survey.ts';
import { failuresOf, guardsOf, type MutateResult } from './guards/select.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const recordFile = new URL('./guards/checked-guards.json', import.meta.url);

/** Runs the mutants with the built command. */
function tryMutants(protocol: string, ids: readonly string[]): MutateResult {
  const args = [
    'dist/conformance/cli/main.js',
    'mutate',
    protocol,
    '--generated',
    '--workers',
    '1',
    '--json',
    '--only',
    ids.join(),
  ];
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const result: Partial<MutateResult> = stdout === '' ? {} : JSON.parse(stdout);
  if (result.mutants === undefined)
    throw new Error(`mutate ${protocol} failed: ${stderr}${stdout}`);
  return { mutants: result.mutants };
}

const names = process.argv.slice(2).filter((arg) => arg !== '--check');
const own = faultLists.filter(({ beside }) => beside === undefined);
const chosen = own.filter(({ protocol }) => names.length === 0 || names.includes(protocol));
if (chosen.length < names.length)
  throw new Error(`The protocols are: ${own.map(({ protocol }) => protocol).join(', ')}`);

const record: Record<string, readonly string[]> = JSON.parse(readFileSync(recordFile, 'utf8'));
for (const faultList of chosen) {
  const { protocol } = faultList;
  const guards = guardsOf(
    (await generateAll(mutatedCodeOf(root, faultList))).mutants,
    known[protocol] ?? {},
  );
  const fresh = guards.filter((id) => record[protocol]?.includes(id) !== true);
  const failures = failuresOf(fresh.length === 0 ? { mutants: [] } : tryMutants(protocol, fresh));
  for (const text of failures.values()) console.error(text);
  console.log(
    `${protocol}: ${guards.length} guards and operands, ${fresh.length} of them new, ${failures.size} failed`,
  );
  if (failures.size > 0) process.exitCode = 1;
  record[protocol] = guards.filter((id) => !failures.has(id)).toSorted();
}
if (!process.argv.includes('--check'))
  writeFileSync(recordFile, `${JSON.stringify(record, null, 2)}\n`);
