import type { Ballot, PaxosConfig, PaxosMessage, Value } from './types.ts';

/**
 * The operators of Paxos.tla on quorums, which the actions and the invariants share. Paxos decides
 * one value, so it has no log.
 */

/** Paxos!HasQuorum: whether `S` contains a quorum that can choose a value. */
export function HasQuorum(c: PaxosConfig, S: readonly string[]): boolean {
  return c.quorums.some((Q) => Q.every((a) => S.includes(a)));
}

/** Paxos!HasPrepareQuorum: whether `S` contains a quorum whose promises allow a proposal. */
export function HasPrepareQuorum(c: PaxosConfig, S: readonly string[]): boolean {
  return (c.prepareQuorums ?? c.quorums).some((Q) => Q.every((a) => S.includes(a)));
}

/**
 * Paxos!AcceptedBy: the acceptors that reported accepting v at ballot b. Votes for the same value
 * at different ballots do not form a quorum.
 */
export function AcceptedBy(heard: readonly PaxosMessage[], b: Ballot, v: Value): readonly string[] {
  const result: string[] = [];
  for (const m of heard) if (m.type === '2b' && m.bal === b && m.val === v) result.push(m.acc);
  return result;
}

/**
 * All majorities of the acceptors. The paper uses these as its quorums.
 * @example
 * console.log(majorities(['a', 'b'])); // => [ [ 'a', 'b' ] ]
 */
export function majorities(acceptors: readonly string[]): readonly (readonly string[])[] {
  const all = [...new Set(acceptors)];
  let subsets: readonly (readonly string[])[] = [[]];
  for (const a of all) subsets = subsets.concat(subsets.map((S) => [...S, a]));
  return subsets.filter((Q) => 2 * Q.length > all.length);
}
