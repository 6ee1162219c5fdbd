/**
 * Lets one process at a time write a build's output. Parallel tests, for example, may each find the
 * explorer out of date.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const codeOf = (error: unknown): unknown =>
  error instanceof Error && 'code' in error ? error.code : undefined;

function tryLock(file: string): boolean {
  try {
    writeFileSync(file, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false;
    throw error;
  }
}

/** Whether the lock's process was killed before it could remove the file. */
function isAbandoned(file: string): boolean {
  try {
    // Signal 0 only tests that the process exists.
    process.kill(Number(readFileSync(file, 'utf8')) || process.pid, 0);
    return false;
  } catch (error) {
    return codeOf(error) === 'ESRCH';
  }
}

/** Much longer than a build takes. */
const MAX_WAIT_MS = 200_000;

export async function withLock(file: string, work: () => Promise<void>): Promise<void> {
  mkdirSync(dirname(file), { recursive: true });
  const deadline = Date.now() + MAX_WAIT_MS;
  while (!tryLock(file)) {
    if (Date.now() > deadline)
      throw new Error(`Another build holds ${file}. If none is running, delete that file.`);
    if (isAbandoned(file)) rmSync(file, { force: true });
    else await sleep(100);
  }
  try {
    await work();
  } finally {
    rmSync(file, { force: true });
  }
}
