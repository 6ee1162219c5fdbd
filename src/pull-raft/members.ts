/**
 * Membership changes: the actions that spec/pull-raft/PullRaftReconfig.tla adds. The other actions
 * need no change, because `protocol.step` passes them the voters of the server's current
 * configuration. reconfig.ts names the paper.
 */
import { append, compare, insert, none } from '../core/index.ts';
import { sortedMembers } from '../core/members.ts';
import { ReturningMembers } from './constants.ts';
import {
  among,
  Base,
  ConfigOf,
  EntryAt,
  HasCommittedInTerm,
  Id,
  IsMajority,
  IsQuorum,
  LastIndex,
  NewerConfig,
  Overlap,
  Reported,
} from './log.ts';
import type {
  ConfigRequest,
  ConfigResponse,
  Index,
  MemberConfig,
  Members,
  PullRaftConfig,
  PullRaftOutcome,
  PullRaftState,
} from './types.ts';

/** The server with a new configuration, which only the members in `heldBy` have confirmed. */
function withConfig(
  s: PullRaftState,
  config: MemberConfig,
  heldBy: readonly string[],
): PullRaftState {
  return { ...s, config, heldBy };
}

/**
 * PullRaftReconfig!BringConfig. The primary stamps its configuration with its own term, which makes
 * it newer than any configuration of an earlier primary. The paper does this during the election.
 * Here it may happen later, but before the primary changes the members.
 */
export function BringConfig(c: PullRaftConfig, i: string, s: PullRaftState): PullRaftOutcome {
  const config = ConfigOf(c, s);
  if (s.state !== 'Primary') return undefined;
  if (config.term >= s.currentTerm) return undefined;
  return { state: withConfig(s, { ...config, term: s.currentTerm }, [i]), send: none() };
}

/**
 * PullRaftReconfig!ConfigIsHeld, the paper's two quorum conditions: a majority has this
 * configuration and is in the primary's term.
 */
export function ConfigIsHeld({ config, heldBy = none(), currentTerm }: PullRaftState): boolean {
  return config?.term === currentTerm && IsMajority(heldBy, config.voters);
}

/**
 * PullRaftReconfig!LogIsHeld, the paper's log condition: the commit point is in the primary's term,
 * and a majority of the current voters has reached it.
 */
export function LogIsHeld(c: PullRaftConfig, i: string, s: PullRaftState): boolean {
  return HasCommittedInTerm(s) && IsQuorum(among(c, s), Reported(c, i, s, s.commitPoint.index));
}

/** PullRaftReconfig!LastNoOp: the index of the last no-op, or the end of a snapshot that has it. */
function LastNoOp(s: PullRaftState): Index {
  let n = LastIndex(s);
  while (n > Base(s) && EntryAt(s, n)?.value !== undefined) n--;
  return n;
}

/**
 * PullRaftReconfig!MayGetVote: the learners that have reported the primary's last no-op. A position
 * that a member reported before it returned with an empty disk is older than that entry.
 */
export function MayGetVote(c: PullRaftConfig, i: string, s: PullRaftState): readonly string[] {
  return Reported(c, i, s, LastNoOp(s)).filter((j) => ConfigOf(c, s).learners.includes(j));
}

/**
 * PullRaftReconfig!Reconfigure, as in the paper. The primary changes the voters and learners. It
 * may remove itself. Unlike in the paper, a new member joins as a learner, the primary writes a
 * no-op when it does, and the learner gets a vote only after it has reported that entry.
 */
export function Reconfigure(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  wanted: Members,
): PullRaftOutcome {
  const { voters, learners } = sortedMembers(wanted);
  const config = ConfigOf(c, s);
  if (s.state !== 'Primary') return undefined;
  if (voters.length === 0) return undefined;
  if (compare([voters, learners], [config.voters, config.learners]) === 0) return undefined;
  if (!Overlap(config.voters, voters)) return undefined;
  if (!ConfigIsHeld(s)) return undefined;
  if (!LogIsHeld(c, i, s)) return undefined;
  const allowed = ReturningMembers(c) ? [...config.voters, ...MayGetVote(c, i, s)] : voters;
  if (!voters.every((j) => allowed.includes(j))) return undefined;
  const known = [...config.voters, ...config.learners];
  const hasNewMember = learners.some((j) => !known.includes(j));
  const term = s.currentTerm;
  const log = ReturningMembers(c) && hasNewMember ? append(s.log, { term }) : s.log;
  const next = { voters, learners, version: config.version + 1, term };
  return { state: withConfig({ ...s, log }, next, [i]), send: none() };
}

/**
 * PullRaftReconfig!SendConfig. The server sends its configuration to j. The first configuration is
 * not sent, because every member has it.
 */
export function SendConfig(
  _c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  j: string,
): PullRaftOutcome {
  const { currentTerm: term, config } = s;
  if (j === i) return undefined;
  if (config === undefined) return undefined;
  return { state: s, send: [{ type: 'ConfigRequest', to: j, from: i, term, config }] };
}

/**
 * PullRaftReconfig!HandleConfigRequest. A server that is not primary adopts a newer configuration.
 * It also abandons any election, because its votes came from the old voters. The response names the
 * configuration that the server now has.
 */
export function HandleConfigRequest(
  i: string,
  s: PullRaftState,
  m: ConfigRequest,
): PullRaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  const isTaken = s.state !== 'Primary' && NewerConfig(m.config, Id(s.config));
  const state: PullRaftState = isTaken
    ? { ...withConfig(s, m.config, none()), state: 'Secondary', votesGranted: none() }
    : s;
  return {
    state,
    send: [
      {
        type: 'ConfigResponse',
        to: m.from,
        from: i,
        term: s.currentTerm,
        config: Id(state.config),
      },
    ],
  };
}

/**
 * PullRaftReconfig!HandleConfigResponse. The server records that the sender has the same
 * configuration and the same term.
 */
export function HandleConfigResponse(s: PullRaftState, m: ConfigResponse): PullRaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (compare(m.config, Id(s.config)) !== 0) return undefined;
  const { heldBy = none() } = s;
  return {
    state: heldBy.includes(m.from) ? s : { ...s, heldBy: insert(heldBy, m.from) },
    send: none(),
  };
}
