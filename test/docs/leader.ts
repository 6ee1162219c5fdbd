/** Talks to the leader among the running members of a to-do list example. */
import { randomUUID } from 'node:crypto';
import { expect } from 'vitest';
import type { Terminal } from './project.ts';

export async function leaderOf(terminals: readonly Terminal[]): Promise<Terminal> {
  const find = () => terminals.find(({ role }) => role === 'leader');
  let leader = find();
  await expect.poll(() => (leader = find())).toBeDefined();
  return leader ?? expect.fail();
}

const interrupted = new WeakSet<Terminal>();

/**
 * Types lines into the leader, and returns its answers. It starts again after a change of leader,
 * so the lines must be safe to repeat.
 */
export async function askLeader(
  terminals: readonly Terminal[],
  ...lines: readonly string[]
): Promise<readonly string[]> {
  const leader = await leaderOf(terminals);
  const { output } = leader;
  const begin = output.length;
  const isDeposed = (): boolean =>
    output.slice(begin).some((line) => /^refused|\(process \d+\)/.test(line));
  if (interrupted.delete(leader)) {
    // Late answers to the earlier attempt arrive before the answer to this command.
    const marker = randomUUID();
    leader.type(`done ${marker}`);
    await expect.poll(() => isDeposed() || output.at(-1)?.startsWith(marker)).toBe(true);
  }
  const first = output.length;
  if (!isDeposed()) for (const line of lines) leader.type(line);
  await expect.poll(() => isDeposed() || output.length >= first + lines.length).toBe(true);
  if (!isDeposed()) return output.slice(first);
  interrupted.add(leader);
  return askLeader(terminals, ...lines);
}

/** The item is removed first, so that a retry cannot add it twice. */
export const addOnce = async (
  terminals: readonly Terminal[],
  item: string,
): Promise<string | undefined> => (await askLeader(terminals, `done ${item}`, `add ${item}`))[1];
