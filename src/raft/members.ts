/**
 * The actions of spec/raft/Raft.tla for membership changes: one server at a time (thesis 4.1), and
 * joint consensus (thesis 4.3).
 */
import { append, except, insert, none } from '../core/index.ts';
import {
  Config,
  ConfigIsCommitted,
  Electors,
  HasCommittedInTerm,
  IsJoint,
  Members,
  matchIndexOf,
  StopLeading,
  Voters,
} from './log.ts';
import type {
  AppendEntriesResponse,
  Configuration,
  RaftConfig,
  RaftOutcome,
  RaftState,
} from './types.ts';

/**
 * Raft!MayReconfigure, thesis 4.1. The previous change must be committed, so that the majorities of
 * all configurations in use overlap. The leader must also have committed an entry of its own term.
 * Otherwise two leaders could each make a change that the other one does not know.
 */
function MayReconfigure(s: RaftState): boolean {
  if (s.state !== 'Leader') return false;
  if (s.transferee !== undefined) return false;
  if (IsJoint(Config(s))) return false;
  if (!ConfigIsCommitted(s)) return false;
  return HasCommittedInTerm(s);
}

/** Raft!Reconfigure, thesis 4.1. A new configuration takes effect as soon as it is in the log. */
function Reconfigure(s: RaftState, config: Configuration): RaftOutcome {
  return {
    state: { ...s, log: append(s.log, { term: s.currentTerm, type: 'config', config }) },
    send: none(),
  };
}

// One server at a time.

/**
 * Raft!AddLearner, thesis 4.2.1. A new server joins as a learner, which receives the log but does
 * not vote.
 */
export function AddLearner(_c: RaftConfig, s: RaftState, j: string): RaftOutcome {
  if (!MayReconfigure(s)) return undefined;
  if (Members(s).includes(j)) return undefined;
  return Reconfigure(s, { voters: Voters(s), learners: insert(Config(s).learners, j) });
}

/** Raft!AddServer, thesis 4.2.1. A learner that has caught up becomes a voter. */
export function AddServer(_c: RaftConfig, s: RaftState, j: string): RaftOutcome {
  if (!MayReconfigure(s)) return undefined;
  if (!Config(s).learners.includes(j)) return undefined;
  if (matchIndexOf(s, j) < s.commitIndex) return undefined;
  return Reconfigure(s, {
    voters: insert(Voters(s), j),
    learners: Config(s).learners.filter((k) => k !== j),
  });
}

/**
 * Raft!RemoveServer, thesis 4.1. The leader removes a voter or a learner. It may remove itself, but
 * not the last voter.
 */
export function RemoveServer(_c: RaftConfig, s: RaftState, j: string): RaftOutcome {
  if (!MayReconfigure(s)) return undefined;
  if (!Members(s).includes(j)) return undefined;
  const { voters, learners } = Config(s);
  if (voters.length === 1 && voters.includes(j)) return undefined;
  return Reconfigure(s, {
    voters: voters.filter((k) => k !== j),
    learners: learners.filter((k) => k !== j),
  });
}

/**
 * Raft!Retire, thesis 4.2.2. A leader that was removed steps down once the configuration without it
 * is committed.
 */
export function Retire(c: RaftConfig, i: string, s: RaftState): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  if (Electors(Config(s)).includes(i)) return undefined;
  if (!ConfigIsCommitted(s)) return undefined;
  return {
    state: { ...s, state: 'Follower', leaderId: undefined, ...StopLeading(c) },
    send: none(),
  };
}

/**
 * Raft!ForgetProgress, thesis 4.2.1. A learner rejects an entry that it has acknowledged, so it may
 * have returned with an empty disk. The leader forgets its progress, because it would otherwise
 * never send the lost entries again. The thesis has no such rule.
 */
export function ForgetProgress(s: RaftState, m: AppendEntriesResponse): RaftOutcome {
  const j = m.from;
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'Leader') return undefined;
  if (m.success) return undefined;
  if (m.prevLogIndex === 0 || m.prevLogIndex !== matchIndexOf(s, j)) return undefined;
  if (!Config(s).learners.includes(j)) return undefined;
  if (matchIndexOf(s, j) >= s.commitIndex) return undefined;
  return { state: { ...s, matchIndex: except(s.matchIndex, j, 0) }, send: none() };
}

// Joint consensus.

/**
 * Raft!ChangeVoters, thesis 4.3. The leader appends a joint configuration, in which the old and the
 * new voters decide together. Each added voter must have caught up. Only a learner can have done
 * so, because the leader sends entries only to members.
 */
export function ChangeVoters(_c: RaftConfig, s: RaftState, voters: readonly string[]): RaftOutcome {
  if (!MayReconfigure(s)) return undefined;
  const { voters: old, learners } = Config(s);
  const added = voters.filter((j) => !old.includes(j));
  const removed = old.filter((j) => !voters.includes(j));
  if (voters.length === 0 || added.length + removed.length === 0) return undefined;
  if (!added.every((j) => matchIndexOf(s, j) >= s.commitIndex)) return undefined;
  const sorted = voters.reduce<readonly string[]>(insert, none());
  return Reconfigure(s, {
    voters: sorted,
    learners: learners.filter((j) => !voters.includes(j)),
    outgoing: old,
  });
}

/**
 * Raft!LeaveJoint, thesis 4.3. Once the joint configuration is committed, the leader appends one
 * with only the new voters.
 */
export function LeaveJoint(s: RaftState): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  if (s.transferee !== undefined) return undefined;
  if (!IsJoint(Config(s))) return undefined;
  if (!ConfigIsCommitted(s)) return undefined;
  return Reconfigure(s, { voters: Voters(s), learners: Config(s).learners });
}
