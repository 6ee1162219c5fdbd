/**
 * Lets one process at a time write a build's output.
 *
 * A process writes a claim, which is a file named after its id, and then lists the folder. It has
 * the lock if it finds no other claim, and otherwise withdraws and tries again. Of two processes,
 * the later one sees the claim of the earlier. A single lock file would not do, because two
 * processes can both find it abandoned, and the second would then delete the first one's lock.
 */
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** A claim expires unless it is renewed, because the id of a killed process can be used again. */
const EXPIRY_MS = 120_000;
const RENEWAL_MS = 1000;

function isAbandoned(claim: string, id: number): boolean {
  const renewed = statSync(claim, { throwIfNoEntry: false })?.mtimeMs;
  if (renewed !== undefined && Math.abs(Date.now() - renewed) > EXPIRY_MS) return true;
  try {
    // Signal 0 only tests that the process exists.
    process.kill(id, 0);
    return false;
  } catch (error) {
    return !(error instanceof Error && 'code' in error && error.code === 'EPERM');
  }
}

/** The id of another process that claims the lock. Abandoned claims are deleted. */
function findRival(folder: string): string | undefined {
  for (const id of readdirSync(folder)) {
    if (Number(id) === process.pid) continue;
    if (!isAbandoned(join(folder, id), Number(id))) return id;
    rmSync(join(folder, id), { force: true });
  }
  return undefined;
}

export async function withLock(folder: string, work: () => Promise<void>): Promise<void> {
  const file = join(folder, String(process.pid));
  const claim = (): void => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, 'building\n');
  };

  for (let attempt = 0; ; attempt++) {
    claim();
    const rival = findRival(folder);
    if (rival === undefined) break;
    rmSync(file, { force: true });
    if (attempt === 0) console.error(`Waiting for the build in process ${rival} ...`);
    // The delay varies, so that two processes do not keep withdrawing together.
    await sleep(50 + 100 * Math.random());
  }

  const renewal = setInterval(claim, RENEWAL_MS).unref();
  try {
    await work();
  } finally {
    clearInterval(renewal);
    rmSync(file, { force: true });
  }
}
