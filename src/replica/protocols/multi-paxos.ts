import { propertiesOf } from '../../core/assert.ts';
import { compare, none, read, type Taken } from '../../core/index.ts';
import { notCaughtUp, whyNoSuccessor } from '../../core/members.ts';
import { ALPHA } from '../../multi-paxos/constants.ts';
import {
  Base,
  decode,
  decodeDurable,
  Electorates,
  step as handleEvent,
  LastSlot,
  type MembershipRequest,
  type MultiPaxosConfig,
  type MultiPaxosDurable,
  type MultiPaxosInput,
  type MultiPaxosMessage,
  type MultiPaxosState,
  membersAfter,
  Newest,
  Owner,
  protocol,
  restartsTimer,
  VoteOf,
  VotersAt,
} from '../../multi-paxos/index.ts';
import { IsPrepareQuorum } from '../../multi-paxos/log.ts';
import { whyNotNow } from '../../multi-paxos/members.ts';
import { sharedDurable } from '../../multi-paxos/protocol.ts';
import { mayRunForElection } from '../../multi-paxos/step.ts';
import type {
  NewVoters,
  Payload,
  Recoverable,
  ReplicaEvent,
  Role,
  Runnable,
  View,
  Weight,
} from '../contract/runnable.ts';

/** Adapts src/multi-paxos to the replica loop. */

const ROLES: Readonly<Record<MultiPaxosState['phase'], Role>> = {
  idle: 'follower',
  prepare: 'candidate',
  lead: 'leader',
};

/**
 * The owner of the highest ballot is assumed to be the leader, unless the owner is this replica and
 * it does not lead.
 */
function leaderOf(c: MultiPaxosConfig, self: string, s: MultiPaxosState): string | undefined {
  if (s.phase === 'lead') return self;
  const owner = Owner(c, s.maxBal);
  return owner === self ? undefined : owner;
}

/**
 * A leader may send a proposal before its own vote is on disk, if its ballot is already there.
 * After a crash it starts a higher ballot, so it cannot propose a different value at the old one.
 */
function maySendBeforeWrite(
  m: MultiPaxosMessage,
  written: MultiPaxosState | undefined,
  s: MultiPaxosState,
): boolean {
  return m.type === '2a' && written?.maxBal === s.maxBal;
}

/**
 * Whether j needs proposals and heartbeats, because it is a learner or votes in one of the next
 * slots.
 */
function isListener(c: MultiPaxosConfig, s: MultiPaxosState, j: string): boolean {
  return (
    Newest(c, s).learners.includes(j) || Electorates(c, s).some((voters) => voters.includes(j))
  );
}

/**
 * Handles an event, and drops proposals and heartbeats to non-members, which is safe because any
 * message may be lost. Prepare requests still go to every known server, so that a removed leader
 * learns about the new ballot.
 */
function step(
  c: MultiPaxosConfig,
  self: string,
  s: MultiPaxosState,
  event: ReplicaEvent<MultiPaxosMessage> | NewVoters,
): Taken<MultiPaxosState, MultiPaxosMessage, MultiPaxosInput> {
  // A leadership transfer is a single message, so there is nothing to abort.
  if (event.type === 'AbortTransfer') return { state: s, send: none(), taken: none() };
  const result = handleEvent(c, self, s, event);
  const { state, send } = result;
  if (send.length === 0 || Newest(c, state).voters.length === c.replicas.length) return result;
  // The state before the step counts too, so that a replica is told when it has lost its vote.
  const isWanted = (m: MultiPaxosMessage): boolean =>
    (m.type !== '2a' && m.type !== 'Heartbeat') ||
    isListener(c, state, m.to) ||
    isListener(c, s, m.to);
  return send.every(isWanted) ? result : { ...result, send: send.filter(isWanted) };
}

function whyRefused(
  c: MultiPaxosConfig,
  self: string,
  s: MultiPaxosState,
  change: MembershipRequest,
): string {
  if (change.type === 'TransferLeadership')
    return whyNoSuccessor(self, Newest(c, s).voters, change.j) ?? notCaughtUp(change.j);
  const wanted = membersAfter(c, self, s, change);
  return typeof wanted === 'string' ? wanted : 'too much is under way';
}

function roleOf(c: MultiPaxosConfig, self: string, s: MultiPaxosState): Role {
  const votes = [...Electorates(c, s), Newest(c, s).voters].some((voters) => voters.includes(self));
  return s.phase === 'idle' && !votes ? 'learner' : ROLES[s.phase];
}

/** The old voters, while a change of voters has not taken effect yet. */
function outgoing(c: MultiPaxosConfig, s: MultiPaxosState): Pick<View, 'outgoing'> {
  const voters = VotersAt(c, s, s.commit + 1);
  return compare(voters, Newest(c, s, LastSlot(s)).voters) === 0 ? {} : { outgoing: voters };
}

/** A newer snapshot or heartbeat makes an older one in the send queue unnecessary. */
function replaceable(m: MultiPaxosMessage): Weight | undefined {
  if (m.type === 'Snapshot') return 'snapshot';
  return m.type === 'Heartbeat' ? 'light' : undefined;
}

function payload(m: MultiPaxosMessage): Payload | undefined {
  if (m.type === 'Snapshot') return { name: `snapshot ${m.slot}`, heldUntil: 'handled' };
  return m.type === '2a' ? { name: `${m.bal} ${m.slot}`, heldUntil: 'handled' } : undefined;
}

function acknowledges(m: unknown): string | undefined {
  return read.peek(m, 'type') === '2b'
    ? `${read.index(read.peek(m, 'bal'))} ${read.index(read.peek(m, 'slot'))}`
    : undefined;
}

function heartbeatKind(m: unknown): 'request' | 'reply' | undefined {
  const type = read.peek(m, 'type');
  if (type === 'Heartbeat') return 'request';
  return type === 'HeartbeatReply' ? 'reply' : undefined;
}

const recovery: Recoverable<MultiPaxosState> = {
  terms: (m) => {
    const type = read.peek(m, 'type');
    const term = read.index(read.peek(m, 'bal'));
    if (type === 'HandOver' && term !== undefined)
      return { term, election: term + 1, isGrant: true };
    return {
      term,
      election: type === '1a' || type === '1b' ? term : undefined,
      isGrant: type === '1b',
    };
  },
  // The commit comes first, so that no copy is left out of an election while it knows more
  // decisions than one that takes part.
  rank: (s) => [s.commit, LastSlot(s)],
  promised: (s) => s.promised,
  // A replica asks for the slots that it lacks, whatever it has accepted before.
  forget: (s) => s,
};

export const multiPaxos: Runnable<
  MultiPaxosConfig,
  MultiPaxosState,
  MultiPaxosMessage,
  MultiPaxosInput,
  MultiPaxosDurable
> = {
  name: 'multi-paxos',
  config: (voters, _, servers, __, acceptQuorum) => ({
    replicas: servers,
    order: voters,
    voters,
    ...(acceptQuorum !== undefined && {
      acceptSize: acceptQuorum,
      prepareSize: voters.length + 1 - acceptQuorum,
    }),
  }),
  init: protocol.init,
  restart: protocol.restart,
  durable: sharedDurable,
  act: protocol.step,
  step,
  checkQuorum: (c, self, s, heard) => handleEvent(c, self, s, { type: 'QuorumTimeout', heard }),
  newVoters: { step, whyRefused: (s, change, c, self) => whyRefused(c, self, s, change) },
  whyRefused: (self, s, event, c) =>
    'j' in event ? whyRefused(c, self, s, event) : 'it makes no sense',
  whyUnsettled: (c, _, s) => whyNotNow(c, s),
  decode: decode,
  // A sender that has not met the owner of its ballots would otherwise obtain promises and votes
  // for that owner.
  impliedSender: (c, m) => ('from' in m ? undefined : Owner(c, m.bal)),
  receiver: (m) => m.to,
  withFollowerReads: (c) => ({ ...c, followerReads: true }),
  reading: (s) => s.reading,
  readAt: (m) => (m.type === 'ReadResponse' ? { read: m.read, index: m.index } : undefined),
  leavesEarly: maySendBeforeWrite,
  // `commit` is written only with the next vote, ballot or snapshot. MultiPaxosOnDisk.tla shows
  // that this is safe.
  maySkip: (written, s) =>
    written.votes === s.votes && written.maxBal === s.maxBal && written.snapshot === s.snapshot,
  replaceable,
  payload,
  acknowledges,
  heartbeatKind,
  mostOpen: ALPHA,
  // A leader proposes a committed slot again only to a replica that reported it as missing.
  missed: (m, s) => (m.type === '2a' && m.slot <= s.commit ? m.slot : undefined),
  view: (c, self, s) => ({
    role: roleOf(c, self, s),
    term: s.maxBal,
    leader: leaderOf(c, self, s),
    commit: s.commit,
    first: Base(s) + 1,
    last: LastSlot(s),
    ...Newest(c, s, LastSlot(s)),
    ...outgoing(c, s),
  }),
  value: (s, k) => {
    const { val } = VoteOf(s, k);
    return val?.type === 'value' && val.members === undefined ? val.value : undefined;
  },
  machineAt: ({ snapshot }) =>
    snapshot === undefined ? undefined : { index: snapshot.slot, machine: snapshot.machine },
  snapshotPath: ['machine'],
  stored: ({ votes, snapshot, ...meta }) => ({
    meta,
    snapshot: {
      lastIncludedIndex: snapshot?.slot ?? 0,
      ...(snapshot?.members && { members: snapshot.members }),
    },
    machine: snapshot?.machine ?? none(),
    first: (snapshot?.slot ?? 0) + 1,
    log: votes,
  }),
  restored: (_, { meta, snapshot, machine, first, log }) => {
    if (typeof meta !== 'object') return undefined;
    const { lastIncludedIndex: slot = 0, ...rest } = propertiesOf(snapshot);
    const durable = decodeDurable({
      ...meta,
      votes: log,
      ...(slot !== 0 && { snapshot: { slot, machine, ...rest } }),
    });
    return durable !== undefined && first === Base(durable) + 1 ? durable : undefined;
  },
  poll: {
    mayRun: (c, self, s) => s.phase !== 'lead' && mayRunForElection(c, self, s),
    wouldElect: (c, s, supporters) =>
      Electorates(c, s).every((voters) => IsPrepareQuorum(c, supporters, voters)),
  },
  recovery,
  electorates: Electorates,
  restartsTimer,
};
