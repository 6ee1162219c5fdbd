import { type Assembly, at, moveOf, none, received, unlessIdle } from '../core/index.ts';
import { allowsAction, allowsEvent, withCommand } from './bounds.ts';
import { CheckQuorum } from './constants.ts';
import { delivered, delivery, isBetweenReplicas } from './messages.ts';
import { protocol } from './protocol.ts';
import { type MultiPaxosEvent, type MultiPaxosStepAction, step } from './step.ts';
import type {
  MultiPaxosAction,
  MultiPaxosDurable,
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
} from './types.ts';

/**
 * The domains of Next in each of the four specifications, first for single actions and then for the
 * events of running servers. All assemblies run the same code. They differ only in which actions
 * or events a model checker tries.
 */

type Config = MultiPaxosModelConfig;
type OfActions = Assembly<
  Config,
  MultiPaxosState,
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosDurable,
  MultiPaxosAction
>;
type OfEvents = Assembly<
  Config,
  MultiPaxosState,
  MultiPaxosEvent,
  MultiPaxosMessage,
  MultiPaxosDurable,
  MultiPaxosStepAction
>;

/** For each server, one action of each type. */
function forReplicas<T extends string>(
  c: Config,
  ...types: readonly T[]
): readonly { readonly type: T; readonly i: string }[] {
  return c.replicas.flatMap((i) => types.map((type) => ({ type, i })));
}

/**
 * For each server, one action of this type for each set of servers that it may have heard from.
 * Without `checkQuorum`, one set is enough.
 */
function forHeard<T extends string>(
  c: Config,
  type: T,
): readonly { readonly type: T; readonly i: string; readonly heard: readonly string[] }[] {
  const names = CheckQuorum(c) ? c.replicas : [];
  const sets = names.reduce<readonly (readonly string[])[]>(
    (all, j) => all.flatMap((set) => [set, [...set, j]]),
    [[]],
  );
  return forReplicas(c, type).flatMap((a) => sets.map((heard) => ({ ...a, heard })));
}

function snapshots(c: Config): readonly { readonly type: 'TakeSnapshot'; readonly i: string }[] {
  return (c.bounds.compacting ?? c.replicas).map((i) => ({ type: 'TakeSnapshot', i }));
}

/** For each server, one action of this type for each server that may succeed it. */
function forSuccessors<T extends string>(
  c: Config,
  type: T,
): readonly { readonly type: T; readonly i: string; readonly j: string }[] {
  const successors = c.bounds.successors ?? c.replicas;
  return forReplicas(c, type).flatMap((a) => successors.map((j) => ({ ...a, j })));
}

/** MultiPaxos!Next. The network is a set, like `msgs`. */
export const multiPaxos: OfActions = {
  protocol,
  network: 'set',
  processes: (c) => c.replicas,
  actions: (c) => [
    ...forReplicas(c, 'Phase1a'),
    ...forReplicas(c, 'BecomeLeader'),
    ...forReplicas(c, 'Propose').flatMap((a) => at(c.bounds.input, a.i).map((v) => ({ ...a, v }))),
    ...forReplicas(c, 'Resend'),
    ...forReplicas(c, 'Commit'),
    ...forReplicas(c, 'Heartbeat'),
    ...forReplicas(c, 'ClientRead').flatMap((a) => c.reads.map((r) => ({ ...a, r }))),
    ...forReplicas(c, 'StartReadRound'),
    ...forReplicas(c, 'AnswerReads'),
    ...c.bounds.crashable.map((i) => ({ type: 'Restart', i }) as const),
    ...forHeard(c, 'LoseQuorum'),
  ],
  deliveries: (c, m) => (isBetweenReplicas(c, m) ? [{ ...delivery(m), i: m.to }] : none()),
  move: moveOf,
  allows: allowsAction,
};

/** The actions that a message in flight makes possible, once there are snapshots. */
function deliveriesOf(c: Config, m: MultiPaxosMessage): readonly MultiPaxosAction[] {
  return m.to === undefined ? none() : delivered(c, m).map((input) => ({ ...input, i: m.to }));
}

/** MultiPaxosSnapshots!SnapshotsNext. */
export const multiPaxosSnapshots: OfActions = {
  ...multiPaxos,
  actions: (c) => [...multiPaxos.actions(c), ...snapshots(c)],
  deliveries: deliveriesOf,
};

/** Adds the new members to a proposal if its command is one of the model's membership changes. */
function withMembers(c: Config, a: MultiPaxosAction): MultiPaxosAction {
  if (a.type !== 'Propose') return a;
  const voters = c.changes?.[a.v];
  return voters === undefined ? a : { ...a, members: { voters, learners: none() } };
}

/** MultiPaxosMembers!MembersNext. */
export const multiPaxosMembers: OfActions = {
  ...multiPaxosSnapshots,
  actions: (c) => [
    ...multiPaxosSnapshots.actions(c).map((a) => withMembers(c, a)),
    ...forReplicas(c, 'GoOnProposing', 'Retire'),
    ...forSuccessors(c, 'HandOver'),
  ],
};

/** MultiPaxosExtended!ExtendedNext. */
export const multiPaxosExtended: OfActions = {
  ...multiPaxosMembers,
  actions: (c) => [
    ...multiPaxosMembers.actions(c),
    ...forReplicas(c, 'FollowerRead').flatMap((a) => c.reads.map((r) => ({ ...a, r }))),
    ...forReplicas(c, 'RequestReadIndexes', 'AnswerFollowerReads'),
  ],
  deliveries: (c, m) => [
    ...deliveriesOf(c, m),
    ...(m.type === 'HeartbeatReply' ? [{ type: 'SendRetained', i: m.to, m } as const] : []),
  ],
};

/** Running servers, with the events that MultiPaxos.tla covers. */
export const multiPaxosStep: OfEvents = {
  protocol: {
    ...protocol,
    step: (c, i, s, event) => unlessIdle(s, step(c, i, s, withCommand(c, i, s, event))),
  },
  network: 'set',
  processes: (c) => c.replicas,
  actions: (c) => [
    ...forReplicas(c, 'ElectionTimeout', 'HeartbeatTimeout'),
    // Membership changes come from operators, so clients submit only the other commands.
    ...forReplicas(c, 'ClientRequest').flatMap((a) =>
      at(c.bounds.input, a.i)
        .filter((v) => c.changes?.[v] === undefined)
        .map((v) => ({ ...a, v })),
    ),
    ...forReplicas(c, 'ClientRead').flatMap((a) => c.reads.map((r) => ({ ...a, r }))),
    ...c.bounds.crashable.map((i) => ({ type: 'Restart', i }) as const),
    ...forHeard(c, 'QuorumTimeout'),
  ],
  deliveries: received,
  move: moveOf,
  allows: allowsEvent,
};

/** Running servers that also take snapshots. */
export const multiPaxosSnapshotsStep: OfEvents = {
  ...multiPaxosStep,
  actions: (c) => [...multiPaxosStep.actions(c), ...snapshots(c)],
};

const CHANGES = ['AddLearner', 'AddServer', 'RemoveServer'] as const;

/**
 * Running servers that also take snapshots and change their membership. The options of
 * MultiPaxosExtended.tla add no events.
 */
export const multiPaxosMembersStep: OfEvents = {
  ...multiPaxosStep,
  actions: (c) => [
    ...multiPaxosSnapshotsStep.actions(c),
    ...forSuccessors(c, 'TransferLeadership'),
    ...c.replicas.flatMap((i) =>
      c.replicas.flatMap((j) => CHANGES.map((type) => ({ type, i, j }))),
    ),
    ...forReplicas(c, 'ChangeVoters').flatMap((a) =>
      Object.values(c.changes ?? {}).map((voters) => ({ ...a, voters })),
    ),
  ],
};
