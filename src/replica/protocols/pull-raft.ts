import { except, none, read } from '../../core/index.ts';
import { type MemberChange, notCaughtUp, whyNoSuccessor } from '../../core/members.ts';
import { DEFAULT_SOURCES } from '../../pull-raft/constants.ts';
import {
  Base,
  ConfigOf,
  decode,
  decodeDurable,
  EntryAt,
  LastIndex,
  type PullRaftConfig,
  type PullRaftDurable,
  type PullRaftInput,
  type PullRaftMessage,
  type RunningMember,
  restartsTimer,
  runningProtocol,
  step,
  Writable,
  whyNotNow,
  whyRefused,
} from '../../pull-raft/index.ts';
import { Id, LastTerm, NoPosition } from '../../pull-raft/log.ts';
import { sharedDurable } from '../../pull-raft/protocol.ts';
import { nextMembers } from '../../pull-raft/step.ts';
import type { Payload, Recoverable, Role, Runnable, View } from '../contract/runnable.ts';

/** Adapts src/pull-raft/step.ts to the replica loop. */

/** A member without a vote is shown as a learner, unless it is still primary. */
function roleOf(c: PullRaftConfig, self: string, s: RunningMember): Role {
  return s.state === 'Primary' || ConfigOf(c, s).voters.includes(self) ? ROLES[s.state] : 'learner';
}

function stages(from: readonly string[], to: readonly string[]): readonly (readonly string[])[] {
  const { voters } = nextMembers({ voters: from, learners: [] }, { voters: to, learners: [] });
  return voters === to ? [to] : [voters, ...stages(voters, to)];
}

const ROLES: Readonly<Record<RunningMember['state'], Role>> = {
  Secondary: 'follower',
  DryRunCandidate: 'candidate',
  Candidate: 'candidate',
  Primary: 'leader',
};

/**
 * A primary may send entries while it is still writing them to disk, as PullRaftOnDisk.tla shows.
 * The first entry of its term must already be on its disk. The commit point in the response must be
 * too, because the primary may have counted itself in the majority, and so must the configuration
 * that defines the majority.
 */
function leavesEarly(
  m: PullRaftMessage,
  written: RunningMember | undefined,
  s: RunningMember,
): boolean {
  if (
    m.type !== 'PullEntriesResponse' ||
    m.snapshot !== undefined ||
    written === undefined ||
    Base(written) !== Base(s)
  )
    return false;
  if (written.config !== s.config) return false;
  return (
    Writable(written) &&
    written.currentTerm === s.currentTerm &&
    m.commitPoint.index <= LastIndex(written)
  );
}

/** Explains why the primary cannot transfer leadership to j now. */
function whyNoTransfer(c: PullRaftConfig, self: string, s: RunningMember, j: string): string {
  return (
    whyNoSuccessor(self, ConfigOf(c, s).voters, j) ??
    notCaughtUp(j, { has: s.lastPosition[j]?.index ?? 0, needs: LastIndex(s) })
  );
}

function whyNoChange(
  c: PullRaftConfig,
  self: string,
  s: RunningMember,
  change: MemberChange,
): string {
  return whyRefused(c, self, s, change) ?? 'it makes no sense';
}

/**
 * The current members. During a change, these are the requested members, and `outgoing` lists the
 * current voters.
 */
function membersIn(
  c: PullRaftConfig,
  s: RunningMember,
): Pick<View, 'voters' | 'learners' | 'outgoing'> {
  const { voters, learners } = ConfigOf(c, s);
  return s.wanted === undefined ? { voters, learners } : { ...s.wanted, outgoing: voters };
}

/**
 * Two responses to the same query count as copies, even if the later one has more entries. The
 * member asks for those next.
 */
function payload(m: PullRaftMessage): Payload | undefined {
  if (m.type !== 'PullEntriesResponse' || (m.entries.length === 0 && m.snapshot === undefined))
    return undefined;
  return { name: `${m.term} ${m.rollbackId} ${m.index} ${m.exclusive}`, heldUntil: 'handled' };
}

const recovery: Recoverable<RunningMember> = {
  terms: (m) => {
    const type = read.peek(m, 'type');
    const term = read.index(read.peek(m, 'term'));
    const isGrant = read.peek(m, 'voteGranted') === true || type === 'StepUpRequest';
    const isVote = isGrant || type === 'RequestVoteRequest';
    const isForNextTerm = read.peek(m, 'dryRun') === true || type === 'StepUpRequest';
    return {
      term,
      election: isVote && term !== undefined ? term + Number(isForNextTerm) : undefined,
      isGrant,
    };
  },
  rank: (s) => [LastTerm(s), LastIndex(s)],
  configId: ({ config }) => [Id(config).term, Id(config).version],
  forget: (s, j) => ({
    ...s,
    lastPosition: except(s.lastPosition, j, NoPosition),
    // The old copy also has an old rollback id, so that id no longer shows whether the log of j has
    // changed.
    cursor: s.syncSource === j ? -1 : s.cursor,
    ...(s.heldBy && { heldBy: s.heldBy.filter((name) => name !== j) }),
  }),
};

export const pullRaft: Runnable<
  PullRaftConfig,
  RunningMember,
  PullRaftMessage,
  PullRaftInput,
  PullRaftDurable
> = {
  name: 'pull-raft',
  config: (voters, _, servers) => ({ servers, voters, members: voters }),
  withSyncSources: (c, preferred, beatsPerElection) => ({
    ...c,
    sources: {
      preferred,
      interval: Math.max(DEFAULT_SOURCES.interval, Math.ceil(beatsPerElection / 2)),
    },
  }),
  init: runningProtocol.init,
  restart: runningProtocol.restart,
  durable: sharedDurable,
  act: runningProtocol.step,
  // A leadership transfer takes one step, so there is never one to abort.
  step: (c, i, s, event) =>
    event.type === 'AbortTransfer' ? { state: s, send: [], taken: [] } : step(c, i, s, event),
  checkQuorum: (c, i, s, heard) => step(c, i, s, { type: 'QuorumTimeout', heard }),
  newVoters: {
    step,
    stages,
    whyRefused: (s, change, c, self) => whyNoChange(c, self, s, change),
  },
  whyRefused: (self, s, event, c) => {
    if (!('j' in event)) return 'it makes no sense';
    const { type, j } = event;
    return type === 'TransferLeadership'
      ? whyNoTransfer(c, self, s, j)
      : whyNoChange(c, self, s, { type, j });
  },
  whyUnsettled: whyNotNow,
  decode,
  mentioned: (m) => (m.type === 'UpdatePositionRequest' ? Object.keys(m.positions) : none()),
  receiver: (m) => m.to,
  reading: (s) => s.reading,
  readAt: (m) => (m.type === 'ReadResponse' ? { read: m.read, index: m.index } : undefined),
  leavesEarly,
  payload,
  // A later message cannot replace a response or a report, because the receiver needs each of them.
  replaceable: (m) => {
    if (m.type === 'PullEntriesResponse' && m.snapshot !== undefined) return 'snapshot';
    return m.type === 'HeartbeatRequest' ? 'light' : undefined;
  },
  invitesElection: (m) => m.type === 'RequestVoteResponse' && m.dryRun && m.voteGranted,
  isQuestion: (m) => m.type === 'PullEntriesRequest',
  view: (c, self, s) => ({
    role: roleOf(c, self, s),
    term: s.currentTerm,
    leader: s.state === 'Primary' ? self : s.primary,
    ...(s.syncSource !== undefined && { syncSource: s.syncSource }),
    commit: s.commitPoint.index,
    first: Base(s) + 1,
    last: LastIndex(s),
    ...membersIn(c, s),
  }),
  value: (s, k) => EntryAt(s, k)?.value,
  machineAt: ({ snapshot }) =>
    snapshot && { index: snapshot.position.index, machine: snapshot.machine },
  snapshotPath: ['snapshot', 'machine'],
  stored: ({ log, snapshot, ...meta }) => ({
    meta,
    snapshot: {
      lastIncludedIndex: snapshot?.position.index ?? 0,
      lastIncludedTerm: snapshot?.position.term ?? 0,
    },
    machine: snapshot?.machine ?? none(),
    first: (snapshot?.position.index ?? 0) + 1,
    log,
  }),
  restored: (_, { meta, snapshot, machine, first, log }) => {
    if (typeof meta !== 'object') return undefined;
    // A data directory that was written before snapshots existed has no snapshot record.
    const index = first - 1;
    const taken =
      index === 0
        ? {}
        : {
            snapshot: {
              position: { term: read.peek(snapshot, 'lastIncludedTerm'), index },
              machine,
            },
          };
    const isWhole = index === (read.peek(snapshot, 'lastIncludedIndex') ?? 0);
    return isWhole ? decodeDurable({ votedFor: undefined, ...meta, log, ...taken }) : undefined;
  },
  recovery,
  restartsTimer,
};
