/**
 * Sets of servers at the edge of a quorum. The arithmetic is repeated here, so that a bug in the
 * code cannot steer the generator.
 */
import { compare } from '../../../src/core/index.ts';
import type { Configuration } from '../../../src/raft/index.ts';
import type { Draw } from '../../index.ts';
import { shuffled } from './wide-past.ts';

export function isElector({ voters, outgoing = [] }: Configuration, i: string): boolean {
  return voters.includes(i) || outgoing.includes(i);
}

export function decides(
  set: readonly string[],
  { voters, outgoing = voters }: Configuration,
): boolean {
  return [voters, outgoing].every(
    (group) => 2 * group.filter((j) => set.includes(j)).length > group.length,
  );
}

/**
 * A set with server i that one more server would make a quorum. It is a quorum only if i is one by
 * itself.
 */
export function almostQuorum(
  draw: Draw,
  servers: readonly string[],
  config: Configuration,
  i: string,
): readonly string[] {
  // The largest such sets show a count that is too generous. The others become the smallest quorums
  // with the next reply.
  const isLargest = draw.oneIn(2);
  const set = [i];
  for (const j of shuffled(draw, servers)) {
    if (j === i) continue;
    if (!decides([...set, j], config)) set.push(j);
    else if (!isLargest) break;
  }
  return set.toSorted(compare);
}

/** A quorum with server i, from which no other server can be left out. */
export function bareQuorum(
  draw: Draw,
  servers: readonly string[],
  config: Configuration,
  i: string,
): readonly string[] {
  let set = servers;
  for (const j of shuffled(draw, servers)) {
    const rest = set.filter((k) => k !== j);
    if (j !== i && decides(rest, config)) set = rest;
  }
  return set.toSorted(compare);
}
