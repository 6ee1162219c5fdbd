/**
 * The domains of the quantifiers in `Next`, which turn single servers into a whole system. As in
 * the specification, the domains are constants, except that messages come from the network.
 */

import { type Assembly, type Move, moveOf, received, unlessRefused } from '../core/index.ts';
import { isWithinBounds } from './bounds.ts';
import { CheckQuorum, MaxEntries, Pipelining } from './constants.ts';
import { delivery, isBetweenServers, sender } from './messages.ts';
import { protocol } from './protocol.ts';
import { type EntryLimits, type RaftEvent, step } from './step.ts';
import type {
  Delivery,
  ExtendedInput,
  RaftAction,
  RaftDurable,
  RaftInput,
  RaftMessage,
  RaftModelConfig,
  RaftState,
  TimedInput,
} from './types.ts';

/**
 * An action of RaftLease.tla that one server takes. `Elapse` is missing, because time passes for
 * all servers at once.
 */
export type RaftLeaseAction =
  | RaftAction
  | { readonly type: 'LeaseRead'; readonly i: string; readonly r: string };

/** An event at running server `i`, or its crash. */
export type RaftStepAction =
  | ({ readonly i: string } & Exclude<RaftEvent, TimedInput>)
  | { readonly type: 'Restart'; readonly i: string };

/** An action of RaftExtended.tla that one server takes. */
export type RaftExtendedAction =
  | RaftLeaseAction
  | ({ readonly i: string } & Exclude<ExtendedInput, Delivery>);

/** An event at a running server that may have leases. */
export type RaftExtendedStepAction = RaftStepAction | Extract<RaftLeaseAction, TimedInput>;

/** Raft!Lengths: with pipelining, a request may carry fewer entries than fit. */
function shorterLengths(c: RaftModelConfig): readonly number[] {
  return Pipelining(c) ? Array.from({ length: MaxEntries(c) }, (_, n) => n) : [];
}

/**
 * `SUBSET Server`: the sets of servers that a leader may have heard from. Without CheckQuorum, one
 * set shows that the action is disabled.
 */
function heardSets(c: RaftModelConfig): readonly (readonly string[])[] {
  const servers = CheckQuorum(c) ? c.servers : [];
  return servers.reduce<readonly (readonly string[])[]>(
    (sets, j) => sets.flatMap((set) => [set, [...set, j]]),
    [[]],
  );
}

/** Every instance of every action that does not need a message, in the order of Raft!Next. */
function actions(c: RaftModelConfig): readonly RaftAction[] {
  const { servers, values, reads, bounds } = c;
  const each = <T extends RaftAction>(make: (i: string) => T): readonly T[] => servers.map(make);
  const pairs = <T extends RaftAction>(make: (i: string, j: string) => T): readonly T[] =>
    servers.flatMap((i) => servers.map((j) => make(i, j)));
  return [
    ...each((i) => ({ type: 'Timeout', i })),
    ...each((i) => ({ type: 'ForgetLeader', i })),
    ...each((i) => ({ type: 'BecomeCandidate', i })),
    ...each((i) => ({ type: 'BecomeLeader', i })),
    ...servers.flatMap((i) => values.map((v) => ({ type: 'ClientRequest', i, v }) as const)),
    ...pairs((i, j) => ({ type: 'AppendEntries', i, j })),
    ...shorterLengths(c).flatMap((n) => pairs((i, j) => ({ type: 'AppendEntries', i, j, n }))),
    ...each((i) => ({ type: 'AdvanceCommitIndex', i })),
    ...bounds.applying.map((i) => ({ type: 'Apply', i }) as const),
    ...servers.flatMap((i) => reads.map((r) => ({ type: 'ClientRead', i, r }) as const)),
    ...each((i) => ({ type: 'StartReadRound', i })),
    ...each((i) => ({ type: 'AnswerReads', i })),
    ...bounds.compacting.map((i) => ({ type: 'TakeSnapshot', i }) as const),
    ...pairs((i, j) => ({ type: 'InstallSnapshot', i, j })),
    ...pairs((i, j) => ({ type: 'AddLearner', i, j })),
    ...pairs((i, j) => ({ type: 'AddServer', i, j })),
    ...towards(c, 'RemoveServer', bounds.removable),
    ...each((i) => ({ type: 'Retire', i })),
    ...towards(c, 'TransferLeadership', bounds.transferable),
    ...pairs((i, j) => ({ type: 'SendTimeoutNow', i, j })),
    ...each((i) => ({ type: 'AbortTransfer', i })),
    ...bounds.crashable.map((i) => ({ type: 'Restart', i }) as const),
    ...voterChanges(c),
    ...each((i) => ({ type: 'LeaveJoint', i })),
    ...heardSets(c).flatMap((heard) => each((i) => ({ type: 'LoseQuorum', i, heard }))),
  ];
}

/** The action of this type for each server i, and each of the servers j. */
function towards<const T>(
  c: RaftModelConfig,
  type: T,
  others: readonly string[],
): readonly { readonly type: T; readonly i: string; readonly j: string }[] {
  return c.servers.flatMap((i) => others.map((j) => ({ type, i, j })));
}

function voterChanges(
  c: RaftModelConfig,
): readonly Extract<RaftAction, { readonly type: 'ChangeVoters' }>[] {
  return c.servers.flatMap((i) =>
    (c.bounds.newVoters ?? []).map((voters) => ({ type: 'ChangeVoters', i, voters }) as const),
  );
}

/** The actions that a message allows: its receiver adopts the term, or handles the message. */
function deliveries(c: RaftModelConfig, m: RaftMessage): readonly RaftAction[] {
  if (!isBetweenServers(c, m)) return [];
  return [
    { type: 'UpdateTerm', i: m.to, t: m.term },
    { ...delivery(m), i: m.to, j: sender(m) },
    ...(m.type === 'AppendEntriesResponse'
      ? [{ type: 'ForgetProgress', m, i: m.to, j: m.from } as const]
      : []),
  ];
}

/**
 * `UpdateTerm` needs any message with its term. Every other action names its message, if it has
 * one.
 */
function move(c: RaftModelConfig, action: RaftExtendedAction): Move<RaftInput, RaftMessage> {
  if (action.type !== 'UpdateTerm') return moveOf<RaftMessage, RaftInput>(c, action);
  const { i, t } = action;
  return {
    kind: 'receive',
    at: i,
    input: (m) => (m.to === i && m.term === t ? action : undefined),
  };
}

/**
 * Raft!Next. Pass this to `systemModel` to get a whole system. The network is a set, like `msgs`.
 */
export const raft: Assembly<
  RaftModelConfig,
  RaftState,
  RaftInput,
  RaftMessage,
  RaftDurable,
  RaftAction
> = {
  protocol,
  network: 'set',
  processes: (c) => c.servers,
  actions,
  deliveries,
  move,
  allows: isWithinBounds,
};

/** RaftLease!TimedNext, without `Elapse`. */
export const raftLease: Assembly<
  RaftModelConfig,
  RaftState,
  RaftInput,
  RaftMessage,
  RaftDurable,
  RaftLeaseAction
> = {
  ...raft,
  actions: (c) => [...actions(c), ...forEachRead(c, 'LeaseRead')],
};

function forEachRead<T extends string>(
  c: RaftModelConfig,
  type: T,
): readonly { readonly type: T; readonly i: string; readonly r: string }[] {
  return c.servers.flatMap((i) => c.reads.map((r) => ({ type, i, r })));
}

/** Every instance of the new actions of RaftExtended.tla that do not need a message. */
function extendedActions(c: RaftModelConfig): readonly RaftExtendedAction[] {
  const pairs = c.servers.flatMap((i) => c.servers.map((j) => ({ i, j })));
  return [
    ...forEachRead(c, 'FollowerRead'),
    ...forEachRead(c, 'RequestReadIndex'),
    ...c.servers.map((i) => ({ type: 'SendReadIndexes', i }) as const),
    ...c.servers.map((i) => ({ type: 'AnswerFollowerReads', i }) as const),
    ...pairs.map((pair) => ({ type: 'AppendRetained', ...pair }) as const),
    ...shorterLengths(c).flatMap((n) =>
      pairs.map((pair) => ({ type: 'AppendRetained', ...pair, n }) as const),
    ),
    ...pairs.map((pair) => ({ type: 'SendSnapshotChunk', ...pair }) as const),
  ];
}

/** RaftExtended!ExtendedNext, without `Elapse`. */
export const raftExtended: Assembly<
  RaftModelConfig,
  RaftState,
  RaftInput,
  RaftMessage,
  RaftDurable,
  RaftExtendedAction
> = {
  ...raft,
  actions: (c) => [...extendedActions(c), ...raftLease.actions(c)],
  move,
};

/**
 * The limits that a model tries for a heartbeat with pipelining: send nothing, or send one server
 * fewer entries than fit.
 */
function entryLimits(c: RaftModelConfig): readonly EntryLimits[] {
  if (!Pipelining(c)) return [];
  return [{}, ...c.servers.flatMap((j) => shorterLengths(c).map((n) => ({ [j]: n })))];
}

/** Every event that does not need a message. */
function events(c: RaftModelConfig): readonly RaftStepAction[] {
  const { servers, values, reads, bounds } = c;
  const withoutParameter = ['ElectionTimeout', 'HeartbeatTimeout', 'AbortTransfer'] as const;
  return [
    ...servers.flatMap((i) => withoutParameter.map((type) => ({ type, i }))),
    ...servers.flatMap((i) =>
      entryLimits(c).map((entries) => ({ type: 'HeartbeatTimeout', i, entries }) as const),
    ),
    ...servers.flatMap((i) => values.map((v) => ({ type: 'ClientRequest', i, v }) as const)),
    ...servers.flatMap((i) => reads.map((r) => ({ type: 'ClientRead', i, r }) as const)),
    ...towards(c, 'AddLearner', servers),
    ...towards(c, 'AddServer', servers),
    ...towards(c, 'RemoveServer', bounds.removable),
    ...towards(c, 'TransferLeadership', bounds.transferable),
    ...bounds.compacting.map((i) => ({ type: 'TakeSnapshot', i }) as const),
    ...bounds.crashable.map((i) => ({ type: 'Restart', i }) as const),
    ...voterChanges(c),
    ...heardSets(c).flatMap((heard) =>
      servers.map((i) => ({ type: 'QuorumTimeout', i, heard }) as const),
    ),
  ];
}

/**
 * A system of running servers. Each step is one event, with all the actions that follow from it.
 */
export const raftStep: Assembly<
  RaftModelConfig,
  RaftState,
  RaftEvent,
  RaftMessage,
  RaftDurable,
  RaftStepAction
> = {
  protocol: { ...protocol, step: (c, i, s, event) => unlessRefused(step(c, i, s, event)) },
  network: 'set',
  processes: (c) => c.servers,
  actions: events,
  deliveries: (c, m) => (isBetweenServers(c, m) ? received(c, m) : []),
  move: moveOf<RaftMessage, RaftEvent>,
  allows: isWithinBounds,
};

/** Running servers that also get reads by lease. */
export const raftExtendedStep: Assembly<
  RaftModelConfig,
  RaftState,
  RaftEvent,
  RaftMessage,
  RaftDurable,
  RaftExtendedStepAction
> = {
  ...raftStep,
  actions: (c) => [...events(c), ...forEachRead(c, 'LeaseRead')],
  move: moveOf<RaftMessage, RaftEvent>,
};
