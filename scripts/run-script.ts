/** Runs one of the scripts in this folder, for `npm run bench` and `npm run generate`. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/**
 * Each script reads its own command line, so it gets its own process. A failure ends the caller.
 */
export function runScript(name: string, args: readonly string[] = []): void {
  const file = fileURLToPath(new URL(`${name}.ts`, import.meta.url));
  const { status } = spawnSync(process.execPath, [...process.execArgv, file, ...args], {
    stdio: 'inherit',
  });
  if (status !== 0) process.exit(status ?? 1);
}
