/**
 * Checks the proofs of spec/ with tlapm, and checks that they fail when a key guard is removed. Arguments select proofs, such as
 * `Paxos_proofs`. See docs/proofs.md.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { proofs, type Run, runsOf, summaryIfExpected } from './proofs/runs.ts';

/** Runs tlapm in a new folder, so that it reuses no earlier result. */
async function passes({ title, modules, args, expected }: Run): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-proofs-'));
  try {
    for (const [name, source] of Object.entries(modules)) writeFileSync(join(folder, `${name}.tla`), source);
    // Standard input stays open, because --toolbox polls a closed input in a busy loop.
    const child = spawn('tlapm', ['--cache-dir', join(folder, 'cache'), ...args], { cwd: folder });
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    const summary = summaryIfExpected(expected, child.exitCode, stdout + stderr);
    if (summary === undefined)
      console.error(`${stdout}${stderr}\nFAILED ${title} (tlapm ended with ${child.exitCode ?? child.signalCode})`);
    else console.log(`ok ${title} (${summary})`);
    return summary !== undefined;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const names = process.argv.slice(2);
const runs = (names.length > 0 ? names : [...proofs.keys()]).flatMap(runsOf);
const version = spawnSync('tlapm', ['--version'], { encoding: 'utf8' });
if (version.status !== 0) throw new Error('Cannot run tlapm. Install it as docs/proofs.md describes, and add its bin folder to PATH.');
console.log(`tlapm ${version.stdout.trim()}`);

let failed = 0;
for (const run of runs) if (!(await passes(run))) failed++;
console.log(`${runs.length - failed} passed, ${failed} failed`);
if (failed > 0) process.exitCode = 1;
