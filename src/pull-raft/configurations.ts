import { sortedSet } from '../core/collections.ts';
import { countIn, kept, none } from '../core/index.ts';
import type { ConfigId, MemberConfig, PullRaftConfig, PullRaftState } from './types.ts';

/** What is said of the members when they change: spec/pull-raft/Configurations.tla, and the definitions of PullRaftReconfig.tla that actions share. */

/** Configurations!NewerConfig: configurations are compared by term first, then by version. */
export function NewerConfig(c: ConfigId, d: ConfigId): boolean {
  return c.term > d.term || (c.term === d.term && c.version > d.version);
}

/** Configurations!IsMajority: majorities of these members. Others may stand in S: they do not count. */
export function IsMajority(S: readonly string[], members: readonly string[]): boolean {
  return 2 * countIn(members, S) > members.length;
}

/**
 * Configurations!Overlap: does every majority of the ones have a member in common with every majority of the others? The smallest majorities take as many as they
 * can of those that are only in one: what they still need of the others must be more than there are.
 */
export function Overlap(before: readonly string[], after: readonly string[]): boolean {
  const common = countIn(before, after);
  const needed = (members: readonly string[]): number => Math.max(0, Math.floor(members.length / 2) + 1 - (members.length - common));
  return needed(before) + needed(after) > common;
}

const FIRST: ConfigId = { version: 1, term: 0 };

/** PullRaftReconfig!Id: which configuration it is. Where there is none, it is the first one. */
export function Id(c: ConfigId | undefined): ConfigId {
  return c === undefined ? FIRST : { version: c.version, term: c.term };
}

/** `config[i]`, also where it is the first one. */
export function ConfigOf(c: PullRaftConfig, s: PullRaftState): MemberConfig {
  return s.config ?? { voters: sortedSet(c.voters), learners: none(), ...FIRST };
}

const amongThese = kept((c: PullRaftConfig) =>
  kept(({ voters, learners }: MemberConfig): PullRaftConfig => ({ ...c, voters, members: [...voters, ...learners] })),
);

/** PullRaftReconfig!Voters: the constants for a member that asks and counts the voters that it knows of. */
export function among(c: PullRaftConfig, { config }: PullRaftState): PullRaftConfig {
  return config === undefined ? c : amongThese(c)(config);
}
