import { none, notCaughtUp, read, whyNoSuccessor } from '../../core/index.ts';
import {
  Base,
  ConfigOf,
  decode,
  decodeConfig,
  decodeDurable,
  EntryAt,
  LastIndex,
  type members,
  membersStep,
  type PullRaftConfig,
  type PullRaftDurable,
  type RunningMember,
  Writable,
} from '../../pull-raft/index.ts';
import { sharedDurable } from '../../pull-raft/protocol.ts';
import type { Role, Runnable, View } from '../contract/runnable.ts';

/** Pull-based Raft as the shell runs it: src/pull-raft/step.ts, initial-sync.ts and members-step.ts. */

/** So many entries one answer carries at most; each is a batch of commands. */
const MAX_ENTRIES = 16;

/** Who has no vote learns, whatever it was before that. */
function roleOf(c: PullRaftConfig, self: string, s: RunningMember): Role {
  return s.state === 'Primary' || ConfigOf(c, s).voters.includes(self) ? ROLES[s.state] : 'learner';
}

const ROLES: Readonly<Record<RunningMember['state'], Role>> = {
  Secondary: 'follower',
  DryRunCandidate: 'candidate',
  Candidate: 'candidate',
  Primary: 'leader',
};

/** Whoever hears from a primary, or votes for a candidate, waits anew; and whoever stands. */
function restartsTimer(before: RunningMember, after: RunningMember, taken: readonly members.Input[]): boolean {
  const votes = after.votedFor !== undefined && (after.votedFor !== before.votedFor || after.currentTerm !== before.currentTerm);
  return votes || taken.some((input) => input.type === 'Timeout' || isFromPrimary(after, input));
}

function isFromPrimary(s: RunningMember, input: members.Input): boolean {
  if (input.type === 'HandlePullEntriesResponse' || input.type === 'InitialSync') return input.m.primary && input.m.term === s.currentTerm;
  return input.type === 'HandleHeartbeatRequest' && input.m.term === s.currentTerm;
}

/**
 * A primary gives entries to others while it writes them: PullRaftOnDisk.tla says why that is safe. The first entry of its term is written before. What it says is
 * committed is on its own disk, too, as it may be a part of the majority.
 */
function leavesEarly(m: members.Message, written: RunningMember | undefined, s: RunningMember): boolean {
  if (m.type !== 'PullEntriesResponse' || m.snapshot !== undefined || written === undefined || Base(written) !== Base(s)) return false;
  return Writable(written) && written.currentTerm === s.currentTerm && m.commitPoint.index <= LastIndex(written);
}

/** Why a primary does not hand over now. */
function whyNoTransfer(c: PullRaftConfig, self: string, s: RunningMember, j: string): string {
  return whyNoSuccessor(self, ConfigOf(c, s).voters, j) ?? notCaughtUp(j, { has: s.lastPosition[j]?.index ?? 0, needs: LastIndex(s) });
}

/** Who the members are, and while a change goes on, who they shall be. */
function membersIn(c: PullRaftConfig, s: RunningMember): Pick<View, 'voters' | 'learners' | 'outgoing'> {
  const { voters, learners } = ConfigOf(c, s);
  return s.wanted === undefined ? { voters, learners } : { ...s.wanted, outgoing: voters };
}

export const pullRaft: Runnable<PullRaftConfig, RunningMember, members.Message, members.Input, PullRaftDurable> = {
  name: 'pull-raft',
  config: (voters, _, servers) => ({
    servers,
    voters,
    members: voters,
    positionTerm: true,
    sourceTermChecked: false,
    chaining: true,
    dryRun: true,
    cursor: true,
    maxEntries: MAX_ENTRIES,
  }),
  init: membersStep.runningProtocol.init,
  restart: membersStep.runningProtocol.restart,
  durable: sharedDurable,
  act: membersStep.runningProtocol.step,
  step: (c, i, s, event) => {
    switch (event.type) {
      case 'Receive':
      case 'ElectionTimeout':
      case 'HeartbeatTimeout':
      case 'ClientRequest':
      case 'ClientRead':
        return membersStep.step(c, i, s, event);
      case 'TakeSnapshot': {
        const { machine } = event;
        return membersStep.step(c, i, s, { type: event.type, ...(machine && { machine }) });
      }
      case 'AddLearner':
      case 'AddServer':
      case 'RemoveServer':
        return membersStep.step(c, i, s, { type: event.type, j: event.j });
      case 'TransferLeadership':
        return membersStep.step(c, i, s, { type: event.type, j: event.j });
      default:
        // What the protocol does not have it refuses.
        return { state: s, send: [], taken: [] };
    }
  },
  newVoters: {
    step: membersStep.step,
    whyRefused: (s, change, c, self) => membersStep.whyRefused(c, self, s, change) ?? 'it makes no sense',
  },
  whyRefused: (self, s, event, c) => {
    if (!('j' in event)) return 'it makes no sense';
    const { type, j } = event;
    return (
      (type === 'TransferLeadership' ? whyNoTransfer(c, self, s, j) : membersStep.whyRefused(c, self, s, { type, j })) ??
      'it makes no sense'
    );
  },
  whyUnsettled: membersStep.whyNotNow,
  decode: (x) => decodeConfig(x) ?? decode(x),
  receiver: (m) => m.to,
  readAt: (m) => (m.type === 'ReadResponse' ? { read: m.read, index: m.index } : undefined),
  leavesEarly,
  // All else is an answer, or a report that others make use of.
  replaceable: (m) => {
    if (m.type === 'PullEntriesResponse' && m.snapshot !== undefined) return 'snapshot';
    return m.type === 'HeartbeatRequest' ? 'light' : undefined;
  },
  isQuestion: (m) => m.type === 'PullEntriesRequest',
  view: (c, self, s) => ({
    role: roleOf(c, self, s),
    term: s.currentTerm,
    leader: s.state === 'Primary' ? self : s.primary,
    commit: s.commitPoint.index,
    first: Base(s) + 1,
    last: LastIndex(s),
    ...membersIn(c, s),
  }),
  value: (s, k) => EntryAt(s, k)?.value,
  machineAt: ({ snapshot }) => snapshot && { index: snapshot.position.index, machine: snapshot.machine },
  stored: ({ log, snapshot, ...meta }) => ({
    meta,
    snapshot: { lastIncludedIndex: snapshot?.position.index ?? 0, lastIncludedTerm: snapshot?.position.term ?? 0 },
    machine: snapshot?.machine ?? none(),
    first: (snapshot?.position.index ?? 0) + 1,
    log,
  }),
  restored: (_, { meta, snapshot, machine, first, log }) => {
    if (typeof meta !== 'object') return undefined;
    // Folders that were written without snapshots have no such record.
    const index = first - 1;
    const taken = index === 0 ? {} : { snapshot: { position: { term: read.peek(snapshot, 'lastIncludedTerm'), index }, machine } };
    const isWhole = index === (read.peek(snapshot, 'lastIncludedIndex') ?? 0);
    return isWhole ? decodeDurable({ votedFor: undefined, ...meta, log, ...taken }) : undefined;
  },
  restartsTimer,
};
