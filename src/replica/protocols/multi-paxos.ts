import { asRecord } from '../../core/assert.ts';
import { compare, none, notCaughtUp, type Taken, whyNoSuccessor } from '../../core/index.ts';
import {
  Base,
  decodeDurable,
  Electorates,
  LastSlot,
  type MultiPaxosConfig,
  type MultiPaxosDurable,
  type MultiPaxosState,
  members,
  Newest,
  Owner,
  VoteOf,
  VotersAt,
} from '../../multi-paxos/index.ts';
import { whyNotNow } from '../../multi-paxos/proposals.ts';
import { sharedDurable } from '../../multi-paxos/protocol.ts';
import type { NewVoters, ReplicaEvent, Role, Runnable, View, Weight } from '../contract/runnable.ts';

/** MultiPaxos as the shell runs it: src/multi-paxos/members.ts. */

/** So many slots a leader proposes again at once to a replica that missed them; each has a batch of commands. */
const MAX_ENTRIES = 16;

/**
 * What a slot decides about members governs the slots from so many later on; so a leader has at most so many open. All servers of a cluster must have the same number
 * here, for ever.
 */
export const ALPHA = 32;

const ROLES: Readonly<Record<MultiPaxosState['phase'], Role>> = { idle: 'follower', prepare: 'candidate', lead: 'leader' };

/** Whoever last began a ballot leads, or is about to; but who is idle itself knows that it does not. */
function leaderOf(c: MultiPaxosConfig, self: string, s: MultiPaxosState): string | undefined {
  if (s.phase === 'lead') return self;
  const owner = Owner(c, s.maxBal);
  return owner === self ? undefined : owner;
}

/** Whoever hears from a leader, or promises something, waits anew; and whoever begins a ballot. */
function restartsTimer(_: MultiPaxosState, __: MultiPaxosState, taken: readonly members.Input[]): boolean {
  const reasons: readonly members.Input['type'][] = ['Phase1a', 'Phase1b', 'Phase2b', 'HandleHeartbeat'];
  return taken.some((input) => reasons.includes(input.type));
}

/**
 * A leader proposes while it writes its own vote. What it says is that nobody else proposes in its ballot, nor it itself another value; and after a crash it does
 * neither, as long as the ballot is on its disk: the next one that it begins is a higher one.
 */
function leavesEarly(m: members.Message, written: MultiPaxosState | undefined, s: MultiPaxosState): boolean {
  return m.type === '2a' && written?.maxBal === s.maxBal;
}

/** Does a replica have to tell j anything? All members, and those who vote until a change is in force. */
function isListener(c: MultiPaxosConfig, s: MultiPaxosState, j: string): boolean {
  return Newest(c, s).learners.includes(j) || Electorates(c, s).some((voters) => voters.includes(j));
}

function eventOf(event: ReplicaEvent<members.Message> | NewVoters): members.Event | undefined {
  switch (event.type) {
    case 'TakeSnapshot':
      return { type: event.type, ...(event.machine && { machine: event.machine }) };
    // To hand over takes one message. There is nothing to abort.
    case 'AbortTransfer':
      return undefined;
    default:
      return event;
  }
}

/**
 * What a leader says to everybody goes to the members alone: a message may always be lost. Whoever wants to lead tells everybody, so that one who led, and was removed,
 * hears of it.
 */
function step(
  c: MultiPaxosConfig,
  self: string,
  s: MultiPaxosState,
  event: ReplicaEvent<members.Message> | NewVoters,
): Taken<MultiPaxosState, members.Message, members.Input> {
  const what = eventOf(event);
  if (what === undefined) return { state: s, send: none(), taken: none() };
  const result = members.step(c, self, s, what);
  const { state, send } = result;
  if (send.length === 0 || Newest(c, state).voters.length === c.replicas.length) return result;
  // Whoever has lost its vote hears of that.
  const isHeard = (m: members.Message): boolean =>
    (m.type !== '2a' && m.type !== 'Heartbeat') || isListener(c, state, m.to) || isListener(c, s, m.to);
  return send.every(isHeard) ? result : { ...result, send: send.filter(isHeard) };
}

function whyRefused(c: MultiPaxosConfig, self: string, s: MultiPaxosState, change: members.Change): string {
  if (change.type === 'TransferLeadership') return whyNoSuccessor(self, Newest(c, s).voters, change.j) ?? notCaughtUp(change.j);
  const wanted = members.changed(c, self, s, change);
  return typeof wanted === 'string' ? wanted : 'too much is under way';
}

function roleOf(c: MultiPaxosConfig, self: string, s: MultiPaxosState): Role {
  const votes = [...Electorates(c, s), Newest(c, s).voters].some((voters) => voters.includes(self));
  return s.phase === 'idle' && !votes ? 'learner' : ROLES[s.phase];
}

/** Those who vote while a change is on its way: until it is decided, and until it is in force. */
function outgoing(c: MultiPaxosConfig, s: MultiPaxosState): Pick<View, 'outgoing'> {
  const voters = VotersAt(c, s, s.commit + 1);
  return compare(voters, Newest(c, s, LastSlot(s)).voters) === 0 ? {} : { outgoing: voters };
}

/** A snapshot takes long to send, and says all that an older one does. */
function replaceable(m: members.Message): Weight | undefined {
  if (m.type === 'Snapshot') return 'snapshot';
  return m.type === 'Heartbeat' ? 'light' : undefined;
}

export const multiPaxos: Runnable<MultiPaxosConfig, MultiPaxosState, members.Message, members.Input, MultiPaxosDurable> = {
  name: 'multi-paxos',
  config: (voters, _, servers, __, acceptQuorum) => ({
    replicas: servers,
    order: voters,
    voters,
    alpha: ALPHA,
    maxEntries: MAX_ENTRIES,
    ...(acceptQuorum !== undefined && { acceptSize: acceptQuorum, prepareSize: voters.length + 1 - acceptQuorum }),
  }),
  init: members.protocol.init,
  restart: members.protocol.restart,
  durable: sharedDurable,
  act: members.protocol.step,
  step,
  newVoters: { step, whyRefused: (s, change, c, self) => whyRefused(c, self, s, change) },
  whyRefused: (self, s, event, c) => ('j' in event ? whyRefused(c, self, s, event) : 'it makes no sense'),
  whyUnsettled: (c, _, s) => whyNotNow(c, s),
  decode: members.decode,
  receiver: (m) => m.to,
  readAt: (m) => (m.type === 'ReadResponse' ? { read: m.read, index: m.index } : undefined),
  leavesEarly,
  // What was decided up to where is written with the next vote, or with a snapshot: MultiPaxosOnDisk.tla says why that is safe.
  maySkip: (written, s) => written.votes === s.votes && written.maxBal === s.maxBal && written.snapshot === s.snapshot,
  replaceable,
  mostOpen: ALPHA,
  // What was decided in that slot the leader knows: it proposes it again to one that asked.
  missed: (m, s) => (m.type === '2a' && m.slot <= s.commit ? m.slot : undefined),
  isQuestion: (m) => m.type === 'HeartbeatReply' && m.missing > 0,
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
  machineAt: ({ snapshot }) => (snapshot === undefined ? undefined : { index: snapshot.slot, machine: snapshot.machine }),
  stored: ({ votes, snapshot, ...meta }) => ({
    meta,
    snapshot: { lastIncludedIndex: snapshot?.slot ?? 0, ...(snapshot?.members && { members: snapshot.members }) },
    machine: snapshot?.machine ?? none(),
    first: (snapshot?.slot ?? 0) + 1,
    log: votes,
  }),
  restored: (_, { meta, snapshot, machine, first, log }) => {
    if (typeof meta !== 'object') return undefined;
    const { lastIncludedIndex: slot = 0, ...rest } = asRecord(Object(snapshot));
    const durable = decodeDurable({ ...meta, votes: log, ...(slot !== 0 && { snapshot: { slot, machine, ...rest } }) });
    return durable !== undefined && first === Base(durable) + 1 ? durable : undefined;
  },
  restartsTimer,
};
