/** Runs git. */
import { execFileSync } from 'node:child_process';
import { usageError } from '../checker/index.ts';

/** @param failure begins the error message @throws TlaError `usage` with git's own message */
export function git(
  cwd: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
  failure: string = `git ${args[0]} failed`,
): string {
  try {
    return execFileSync('git', args, {
      cwd,
      env,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      maxBuffer: 2 ** 28,
    });
  } catch (error) {
    const output = error instanceof Error && 'stderr' in error ? String(error.stderr).trim() : '';
    throw usageError(`${failure}: ${output || String(error)}`);
  }
}
