import type { NewVoters, ReplicaEvent } from './contract/runnable.ts';

/**
 * Finds the membership changes after which too few voters would be up. The cluster could not even
 * undo such a change.
 */

/**
 * A change of the members or of the leader. With `force`, the leader accepts it even if the voters
 * that it hears would be no quorum afterwards.
 */
export type ClusterChange = (Extract<ReplicaEvent<never>, { readonly j: string }> | NewVoters) & {
  readonly force?: boolean;
};

/**
 * Returns the voters after a change, or `undefined` if they stay the same or none would be left.
 */
export function votersAfter(
  change: ClusterChange,
  voters: readonly string[],
): readonly string[] | undefined {
  const after = new Set(change.type === 'ChangeVoters' ? change.voters : voters);
  if (change.type === 'AddServer') after.add(change.j);
  if (change.type === 'RemoveServer') after.delete(change.j);
  const isSame = after.size === voters.length && voters.every((name) => after.has(name));
  return isSame || after.size === 0 ? undefined : [...after].toSorted();
}

/** The number of voters that can both elect a leader and commit. */
export function quorumSize(voters: number, acceptQuorum: number | undefined): number {
  return acceptQuorum === undefined
    ? Math.floor(voters / 2) + 1
    : Math.max(acceptQuorum, voters + 1 - acceptQuorum);
}

export function whyNoQuorum(
  voters: readonly string[],
  isUp: (name: string) => boolean,
  acceptQuorum?: number,
): string | undefined {
  const silent = voters.filter((name) => !isUp(name));
  const needed = quorumSize(voters.length, acceptQuorum);
  if (silent.length === 0 || voters.length - silent.length >= needed) return undefined;
  const cause = `${needed} of the voters ${voters.join(', ')} would have to be up, but the leader does not hear ${silent.join(', ')}`;
  return `the change would leave no live majority: ${cause}. Start or remove the silent members first, or set the option force`;
}
