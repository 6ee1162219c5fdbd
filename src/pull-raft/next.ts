/**
 * The whole system for each specification: the domains of the quantifiers in its Next. Actions that
 * handle a message come from the network, and the others from the constants.
 */

import { type Assembly, at, insert, moveOf, none, received, unlessIdle } from '../core/index.ts';
import type { MemberChange } from '../core/members.ts';
import { isWithinBounds } from './bounds.ts';
import { CheckQuorum } from './constants.ts';
import { inputs, isBetweenMembers } from './messages.ts';
import { protocol } from './protocol.ts';
import { subsets } from './reconfig.ts';
import {
  type PullRaftEvent,
  type PullRaftStepAction,
  type RunningMember,
  runningProtocol,
  step,
} from './step.ts';
import type {
  PullRaftAction,
  PullRaftDurable,
  PullRaftInput,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftState,
} from './types.ts';

type Config = PullRaftModelConfig;
type Actions<A extends PullRaftAction> = Assembly<
  Config,
  PullRaftState,
  PullRaftInput,
  PullRaftMessage,
  PullRaftDurable,
  A
>;
type Events<A extends PullRaftStepAction> = Assembly<
  Config,
  RunningMember,
  PullRaftEvent,
  PullRaftMessage,
  PullRaftDurable,
  A
>;

const FEATURE_ACTIONS = [
  'TakeSnapshot',
  'InitialSync',
  'BringConfig',
  'Reconfigure',
  'SendConfig',
  'HandleConfigRequest',
  'HandleConfigResponse',
] as const;

/** An action of PullRaft.tla, which has neither snapshots nor membership changes. */
export type CoreAction = Exclude<
  PullRaftAction,
  { readonly type: (typeof FEATURE_ACTIONS)[number] }
>;

/** An event that is not a membership change. */
export type SnapshotsEvent = Exclude<PullRaftStepAction, MemberChange>;

/** An event that is neither a snapshot nor a membership change. */
export type CoreEvent = Exclude<SnapshotsEvent, { readonly type: 'TakeSnapshot' }>;

function isCore(action: PullRaftAction): action is CoreAction {
  return FEATURE_ACTIONS.every((type) => type !== action.type);
}

/** The action of this type for each server i. */
function each<const T>(
  { servers }: Config,
  type: T,
): readonly { readonly type: T; readonly i: string }[] {
  return servers.map((i) => ({ type, i }));
}

/** The action of this type for each server i, and each of its partners j. */
function pairs<const T>(
  c: Config,
  type: T,
  partnersOf: (i: string) => readonly string[] = () => c.servers,
): readonly { readonly type: T; readonly i: string; readonly j: string }[] {
  return each(c, type).flatMap((action) => partnersOf(action.i).map((j) => ({ ...action, j })));
}

/** The members to which i sends heartbeats and configurations. */
function receiversOf({ servers, bounds }: Config): (i: string) => readonly string[] {
  return (i) => (bounds.heartbeating.includes(i) ? servers : none());
}

function snapshots(c: Config): readonly { readonly type: 'TakeSnapshot'; readonly i: string }[] {
  return (c.bounds.compacting ?? c.servers).map((i) => ({ type: 'TakeSnapshot', i }));
}

/**
 * The action of this type for each server i and each set of members. Without CheckQuorum, one set
 * shows that the action is disabled.
 */
function eachHeard<const T>(
  c: Config,
  type: T,
): readonly { readonly type: T; readonly i: string; readonly heard: readonly string[] }[] {
  const sets = subsets(CheckQuorum(c) ? c.servers : none());
  return each(c, type).flatMap((action) => sets.map((heard) => ({ ...action, heard })));
}

/**
 * The sets of voters that an operator may request. Several memberships can have the same voters.
 */
function wantedVoters({ bounds }: Config): readonly (readonly string[])[] {
  return (bounds.wanted ?? none()).reduce<readonly (readonly string[])[]>(
    (sets, { voters }) => insert(sets, voters),
    none(),
  );
}

/**
 * The actions that a message enables. Its receiver can adopt its term, if it has one, and can
 * handle it.
 */
function deliveries(c: Config, m: PullRaftMessage): readonly PullRaftAction[] {
  if (!isBetweenMembers(c, m)) return [];
  const handled = inputs(m).map((input) => ({ ...input, i: m.to, j: m.from }));
  return m.term === 0 ? handled : [{ type: 'UpdateTerm', i: m.to, t: m.term }, ...handled];
}

/** The system of PullRaft.tla. Its network is a set, like `msgs`. */
export const pullRaft: Actions<CoreAction> = {
  protocol,
  network: 'set',
  processes: (c) => c.servers,
  actions: (c) => [
    ...each(c, 'Timeout'),
    ...each(c, 'BecomeCandidate'),
    ...each(c, 'BecomePrimary'),
    ...each(c, 'WriteFirstEntry'),
    ...each(c, 'ClientRequest').flatMap((action) => c.values.map((v) => ({ ...action, v }))),
    ...pairs(c, 'ChooseSyncSource', (i) => at(c.bounds.syncFrom, i)),
    ...each(c, 'PullEntries'),
    ...each(c, 'GetMore'),
    ...each(c, 'UpdatePosition'),
    ...each(c, 'AdvanceCommitPoint'),
    ...pairs(c, 'Heartbeat', receiversOf(c)),
    ...each(c, 'ClientRead').flatMap((action) => c.reads.map((r) => ({ ...action, r }))),
    ...each(c, 'StartReadRound'),
    ...each(c, 'AnswerReads'),
    ...pairs(c, 'StepDown', () => c.bounds.successor),
    ...c.bounds.crashable.map((i) => ({ type: 'Restart', i }) as const),
    ...eachHeard(c, 'LoseQuorum'),
  ],
  deliveries: (c, m) => deliveries(c, m).filter(isCore),
  move: (c, action: PullRaftAction) => {
    if (action.type !== 'UpdateTerm') return moveOf<PullRaftMessage, PullRaftInput>(c, action);
    // UpdateTerm needs any message with that term to be in flight.
    return {
      kind: 'receive',
      at: action.i,
      input: (m) => (m.to === action.i && m.term === action.t ? action : undefined),
    };
  },
  allows: isWithinBounds,
};

/** The system of PullRaftInitialSync.tla, which adds snapshots. */
export const pullRaftSnapshots: Actions<PullRaftAction> = {
  ...pullRaft,
  actions: (c) => [...pullRaft.actions(c), ...snapshots(c)],
  deliveries,
};

/** The system of PullRaftReconfig.tla, which adds snapshots and membership changes. */
export const pullRaftMembers: Actions<PullRaftAction> = {
  ...pullRaftSnapshots,
  actions: (c) => [
    ...pullRaftSnapshots.actions(c),
    ...each(c, 'BringConfig'),
    ...each(c, 'Reconfigure').flatMap((action) =>
      (c.bounds.wanted ?? none()).map((wanted) => ({ ...action, wanted })),
    ),
    ...pairs(c, 'SendConfig', receiversOf(c)),
  ],
};

/** A system of running servers, with one event per step. It corresponds to PullRaft.tla. */
export const pullRaftStep: Events<CoreEvent> = {
  protocol: { ...runningProtocol, step: (c, i, s, event) => unlessIdle(s, step(c, i, s, event)) },
  network: 'set',
  processes: (c) => c.servers,
  actions: (c) => [
    ...c.servers.flatMap((i) =>
      (['ElectionTimeout', 'HeartbeatTimeout'] as const).map((type) => ({ type, i })),
    ),
    ...each(c, 'ClientRequest').flatMap((event) => c.values.map((v) => ({ ...event, v }))),
    ...each(c, 'ClientRead').flatMap((event) => c.reads.map((r) => ({ ...event, r }))),
    ...pairs(c, 'TransferLeadership', () => c.bounds.successor),
    ...c.bounds.crashable.map((i) => ({ type: 'Restart', i }) as const),
    ...eachHeard(c, 'QuorumTimeout'),
  ],
  deliveries: received,
  move: moveOf<PullRaftMessage, PullRaftEvent>,
  allows: isWithinBounds,
};

/**
 * A system of running servers that also take snapshots. It corresponds to PullRaftInitialSync.tla.
 */
export const pullRaftSnapshotsStep: Events<SnapshotsEvent> = {
  ...pullRaftStep,
  actions: (c) => [...pullRaftStep.actions(c), ...snapshots(c)],
};

/**
 * A system of running servers that also take snapshots and change their membership. It corresponds
 * to PullRaftReconfig.tla.
 */
export const pullRaftMembersStep: Events<PullRaftStepAction> = {
  ...pullRaftStep,
  actions: (c) => [
    ...pullRaftSnapshotsStep.actions(c),
    ...pairs(c, 'AddLearner'),
    ...pairs(c, 'AddServer'),
    ...pairs(c, 'RemoveServer'),
    ...each(c, 'ChangeVoters').flatMap((event) =>
      wantedVoters(c).map((voters) => ({ ...event, voters })),
    ),
  ],
};
