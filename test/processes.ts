/** Helpers for tests that start other processes. */
import { nodeArgs } from '../conformance/support/threads.ts';

/** The arguments of Node.js that start the built `lockstep`. */
export const LOCKSTEP: readonly string[] = nodeArgs(
  new URL('../conformance/cli/main.ts', import.meta.url),
);

export function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
