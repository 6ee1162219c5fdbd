/**
 * Checks the proofs of spec/ with tlapm, and checks that they fail when a key guard is removed.
 * Arguments select proofs, such as `Paxos_proofs`. Each proof that passes is written to the record
 * that `npm run proofs-unchanged` reads. See docs/proofs.md.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { RECORD, recordPass } from './proofs/record.ts';
import { proofs, type Run, runsOf, summaryIfExpected } from './proofs/runs.ts';

/** Runs tlapm in a new folder, so that it reuses no earlier result. */
async function passes({ title, modules, args, expected }: Run): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-proofs-'));
  try {
    for (const [name, source] of Object.entries(modules))
      writeFileSync(join(folder, `${name}.tla`), source);
    // With OCaml's default heap sizes, tlapm spends most of its time collecting garbage.
    const env = { OCAMLRUNPARAM: 's=32M,o=400', ...process.env };
    // Standard input stays open, because --toolbox polls a closed input in a busy loop.
    const child = spawn('tlapm', ['--cache-dir', join(folder, 'cache'), ...args], {
      cwd: folder,
      env,
    });
    const [stdout, stderr] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    const summary = summaryIfExpected(expected, child.exitCode, stdout + stderr);
    if (summary === undefined)
      console.error(
        `${stdout}${stderr}\nFAILED ${title} (tlapm ended with ${child.exitCode ?? child.signalCode})`,
      );
    else console.log(`ok ${title} (${summary})`);
    return summary !== undefined;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const { values, positionals } = parseArgs({
  options: { record: { type: 'string', default: RECORD } },
  allowPositionals: true,
});
const selected = new Map(
  (positionals.length > 0 ? positionals : [...proofs.keys()]).map((proof) => [
    proof,
    runsOf(proof),
  ]),
);
const version = spawnSync('tlapm', ['--version'], { encoding: 'utf8' });
if (version.status !== 0)
  throw new Error(
    'Cannot run tlapm. Install it as docs/proofs.md describes, and add its bin folder to PATH.',
  );
console.log(`tlapm ${version.stdout.trim()}`);

let failed = 0;
for (const [proof, runs] of selected) {
  const failedBefore = failed;
  for (const run of runs) if (!(await passes(run))) failed++;
  // The record describes the text that tlapm got, because a file may have been edited during the
  // run.
  if (failed === failedBefore) recordPass(values.record, proof, runs[0].modules);
}
console.log(`${[...selected.values()].flat().length - failed} passed, ${failed} failed`);
if (failed > 0) process.exitCode = 1;
