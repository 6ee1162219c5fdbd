/**
 * The checks on members and on an operator's request that are the same in every protocol. Each
 * protocol adds its own, such as when a learner has caught up.
 */
import { compare, insert, sortedSet } from './collections.ts';

/** The servers of a cluster. Both lists are sorted. */
export interface MemberLists {
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

/** A caller may list members in any order or twice, and the decoders accept only sorted sets. */
export function sortedMembers({ voters, learners }: MemberLists): MemberLists {
  return { voters: sortedSet(voters), learners: sortedSet(learners) };
}

/**
 * An operator's request to change the members. `ChangeVoters` replaces all voters at once, and
 * keeps the other learners.
 */
export type MemberChange =
  | { readonly type: 'AddLearner' | 'AddServer' | 'RemoveServer'; readonly j: string }
  | { readonly type: 'ChangeVoters'; readonly voters: readonly string[] };

/**
 * Returns the members after a change, or a sentence that says why the change is refused.
 * @param servers all servers that can take part
 */
export function changeMembers(
  now: MemberLists,
  change: MemberChange,
  servers: readonly string[],
): MemberLists | string {
  if (change.type === 'ChangeVoters') return withVoters(now, change.voters);
  const { voters, learners } = now;
  const { type, j } = change;
  if (type === 'AddServer')
    return voters.includes(j) ? `${j} has a vote already` : withVoters(now, [...voters, j]);
  if (type === 'AddLearner') {
    if (isMember(now, j)) return `${j} is a member already`;
    return servers.includes(j)
      ? { voters, learners: insert(learners, j) }
      : `it does not know a server ${j}`;
  }
  if (voters.includes(j)) return withVoters(now, without(voters, [j]));
  return learners.includes(j)
    ? { voters, learners: without(learners, [j]) }
    : `${j} is not a member`;
}

function withVoters(now: MemberLists, wanted: readonly string[]): MemberLists | string {
  if (wanted.length === 0) return 'there must be at least one voter';
  const outsider = wanted.find((j) => !isMember(now, j));
  if (outsider !== undefined) return `add ${outsider} as a learner first`;
  const voters = wanted.reduce<readonly string[]>(insert, []);
  return compare(voters, now.voters) === 0
    ? 'they are the voters already'
    : { voters, learners: without(now.learners, voters) };
}

function isMember({ voters, learners }: MemberLists, j: string): boolean {
  return voters.includes(j) || learners.includes(j);
}

function without(names: readonly string[], others: readonly string[]): readonly string[] {
  return names.filter((name) => !others.includes(name));
}

/**
 * Says why `leader` cannot transfer leadership to `j`. Returns `undefined` if `j` is another voter.
 */
export function whyNoSuccessor(
  leader: string,
  voters: readonly string[],
  j: string,
): string | undefined {
  if (j === leader) return `${j} leads already`;
  return voters.includes(j) ? undefined : `${j} has no vote`;
}

/** The refusal for a server that lacks entries, with the counts if the leader knows them. */
export function notCaughtUp(
  j: string,
  entries?: { readonly has: number; readonly needs: number },
): string {
  return `${j} has not caught up${entries === undefined ? '' : `: it has ${entries.has} of ${entries.needs} entries`}`;
}

/** @throws TypeError if a list of a configuration repeats a name, whose vote would count twice */
export function checkDistinct(...lists: readonly (readonly string[] | undefined)[]): void {
  for (const names of lists) {
    const repeated = names?.find((name, n) => names.indexOf(name) !== n);
    if (repeated !== undefined)
      throw new TypeError(`the configuration lists ${repeated} twice: ${names?.join(', ')}`);
  }
}
