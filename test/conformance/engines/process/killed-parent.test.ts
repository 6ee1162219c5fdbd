/** External programs leave no processes or files behind, even if their parent is killed. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { isAlive } from '../../../processes.ts';

/** Starts parent.ts, and returns its process, its scratch folder and its descendants' pids. */
async function startParent(): Promise<{
  readonly parent: ChildProcess;
  readonly folder: string;
  readonly pids: readonly number[];
}> {
  const parent = spawn(
    process.execPath,
    ['--import', 'tsx', fileURLToPath(new URL('./parent.ts', import.meta.url))],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const lines: string[] = [];
  if (parent.stdout !== null)
    createInterface({ input: parent.stdout }).on('line', (line) => lines.push(line));
  await expect.poll(() => lines.length === 2).toBe(true);
  const [folder = '', pids = ''] = lines;
  return { parent, folder, pids: pids.split(' ').map(Number) };
}

describe('a killed parent', () => {
  it.each(['SIGKILL', 'SIGTERM', 'SIGINT'] as const)(
    'child processes and the scratch folder are removed if the parent gets the signal %s',
    async (signal) => {
      const { parent, folder, pids } = await startParent();
      expect([existsSync(folder), ...pids.map(isAlive)]).toEqual([true, true, true]);
      parent.kill(signal);
      await expect.poll(() => !existsSync(folder) && !pids.some(isAlive)).toBe(true);
    },
  );
});
