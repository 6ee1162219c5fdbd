/**
 * The binding of running servers (src/raft/step.ts). Each event is a sequence of actions of the
 * specification, and `plan` reports which ones.
 */

import { match } from 'ts-pattern';
import type { Tagged } from '../../../src/core/index.ts';
import { at, compare, find, kept, type Model, mapOf } from '../../../src/core/index.ts';
import { isWithinBounds } from '../../../src/raft/bounds.ts';
import * as code from '../../../src/raft/index.ts';
import {
  delivery,
  isBetweenServers,
  LastIndex,
  type ObservedRaft,
  type RaftEvent,
  type RaftInput,
  type RaftMessage,
  type RaftModelConfig,
  type RaftState,
  type RaftStepAction,
  sender,
  Voters,
} from '../../../src/raft/index.ts';
import { Committable, ConfigIndexes } from '../../../src/raft/log.ts';
import type { Binding, Refinement, RequiredStep } from '../../index.ts';
import { actionTable, type ServerAction, type StepOf } from '../common/actions.ts';
import {
  MEMBER_CHANGES,
  plannedByServer,
  rememberingObserver,
  requiredByServer,
} from '../common/by-server.ts';
import { bindingOf, type ModelGroup, type Rules } from '../common/modules.ts';
import { observedModel } from '../common/system/model.ts';
import { invalidInputsOf, once, requiredIn } from '../common/systems.ts';
import { type RaftCode, type RaftModule, stepIn } from './binding.ts';
import { elapseStep, type TimedEvent, withClocks, withTimedEvents } from './clocks.ts';

type Due = RequiredStep<ObservedRaft>;
type Received = Extract<RaftStepAction, { readonly type: 'Receive' }>;
type Table = Refinement<ObservedRaft, RaftStepAction, string>;

/** Adds the parameters `i` and `j` of the specification to an input. */
function actionOf(
  i: string,
  input: RaftInput,
): RaftInput & { readonly i: string; readonly j?: string } {
  return 'm' in input ? { ...input, i, j: sender(input.m) } : { ...input, i };
}

function steps(
  specStep: StepOf<ServerAction>,
  config: RaftModelConfig,
  own: RaftCode,
): Table['actions'] {
  const planned = plannedByServer((server: RaftState, a: { readonly i: string } & RaftEvent) =>
    own.plan(config, a.i, server, a).map((input) => specStep(actionOf(a.i, input))),
  );
  return {
    Receive: planned,
    ElectionTimeout: planned,
    HeartbeatTimeout: planned,
    ClientRequest: planned,
    ClientRead: planned,
    TakeSnapshot: planned,
    ...actionTable(MEMBER_CHANGES, planned),
    TransferLeadership: planned,
    AbortTransfer: planned,
    QuorumTimeout: planned,
    Restart: (a) => [specStep(a)],
  };
}

/** True if the leader knows, after this message, that voter j has its whole log. */
function isCaughtUp(j: string, { m }: Received, before: RaftState, after: RaftState): boolean {
  const isSuccess =
    m.type === 'InstallSnapshotResponse' || (m.type === 'AppendEntriesResponse' && m.success);
  const acknowledged = isSuccess && m.from === j ? m.matchIndex : 0;
  return Math.max(acknowledged, before.matchIndex[j] ?? 0) === LastIndex(after);
}

/**
 * A search interns its messages, so the first test mostly decides. Those of a generated state are
 * equal only by value.
 */
function isIn(network: ObservedRaft['network'], m: RaftMessage): boolean {
  return network.includes(m) || find(network, m) !== undefined;
}

function newRequests(
  to: ObservedRaft,
  from: ObservedRaft,
): readonly Extract<RaftMessage, { readonly type: 'AppendEntriesRequest' }>[] {
  if (to.network === from.network) return [];
  return to.network.flatMap((m) =>
    m.type === 'AppendEntriesRequest' && !isIn(from.network, m) ? [m] : [],
  );
}

/** True if this reply changes what the leader knows of its sender's log. */
function movesProgress(c: RaftModelConfig, m: RaftMessage, before: RaftState): boolean {
  if (m.type !== 'AppendEntriesResponse' && m.type !== 'InstallSnapshotResponse') return false;
  const handled = code.protocol.step(c, m.to, before, delivery(m))?.state ?? before;
  const forgotten = m.type === 'AppendEntriesResponse' && code.actions.ForgetProgress(handled, m);
  const after = forgotten ? forgotten.state : handled;
  return compare([after.nextIndex, after.matchIndex], [before.nextIndex, before.matchIndex]) !== 0;
}

/** A command goes at once only to the followers that were sent all earlier entries. */
function needsNewEntries(
  j: string,
  a: RaftStepAction,
  after: RaftState,
  before: RaftState,
): boolean {
  if (after.state !== 'Leader') return false;
  if (before.state !== 'Leader') return true;
  if (LastIndex(after) === LastIndex(before)) return false;
  return a.type !== 'ClientRequest' || at(before.nextIndex, j) > LastIndex(before);
}

function properties(config: RaftModelConfig): NonNullable<Table['properties']> {
  return {
    /**
     * A removed leader sends TimeoutNow to the first voter that has its whole log. The
     * specification would let it just step down.
     */
    HandsOverWhenRemoved: (a, to, from) => {
      const before = at(from.processes, a.i);
      const after = at(to.processes, a.i);
      const isRemoved =
        before.state === 'Leader' &&
        after.state === 'Follower' &&
        after.leaderId === undefined &&
        after.currentTerm === before.currentTerm;
      if (a.type !== 'Receive' || !isRemoved || before.transferee !== undefined) return true;
      const next = Voters(after).find((j) => isCaughtUp(j, a, before, after));
      if (next === undefined) return true;
      return to.network.some(
        (m) =>
          m.type === 'TimeoutNowRequest' &&
          m.to === next &&
          m.leaderId === a.i &&
          m.term === after.currentTerm,
      );
    },
    /**
     * RaftRecovery!CoversConfig: a leader's commit includes the configuration by which it has
     * counted.
     */
    CommitsCoverConfig: (a, to, from) => {
      const before = at(from.processes, a.i);
      const { state, commitIndex } = at(to.processes, a.i);
      return (
        state !== 'Leader' ||
        commitIndex === before.commitIndex ||
        ConfigIndexes(before).every((n) => n <= commitIndex)
      );
    },
    /** A leader that stays in office starts a transfer only on request. */
    HandsOverWhenAsked: (a, to, from) =>
      a.type === 'TransferLeadership' ||
      at(to.processes, a.i).transferee === undefined ||
      at(from.processes, a.i).transferee !== undefined,
    /**
     * A heartbeat keeps to the caller's limits, which control the flow. It carries the round that
     * it starts, or reads would wait longer.
     */
    HeartbeatsFollowTheEvent: (a, to, from) =>
      a.type !== 'HeartbeatTimeout' ||
      newRequests(to, from).every((m) => {
        const limit = a.entries === undefined ? Number.POSITIVE_INFINITY : (a.entries[m.to] ?? -1);
        return m.entries.length <= limit && m.round === at(to.processes, a.i).reading.round;
      }),
    /**
     * A leader does not answer a reply with an empty request, because the two servers would then
     * never stop.
     */
    RepliesEndTheExchange: (a, to, from) =>
      a.type !== 'Receive' ||
      a.m.type !== 'AppendEntriesResponse' ||
      newRequests(to, from).every((m) => m.entries.length > 0),
    /**
     * A command or a reply causes a request only where it is needed. Under steady writes, the
     * requests in flight would otherwise multiply.
     */
    RequestsAreNeeded: (a, to, from) => {
      const before = at(from.processes, a.i);
      const after = at(to.processes, a.i);
      const isReply = a.type === 'Receive' && a.m.type === 'AppendEntriesResponse';
      if (a.type !== 'ClientRequest' && !isReply) return true;
      return newRequests(to, from).every(
        (m) =>
          needsNewEntries(m.to, a, after, before) ||
          (isReply && movesProgress(config, a.m, before)),
      );
    },
  };
}

/**
 * A server must take these actions as soon as they are enabled, because no later event triggers
 * them.
 */
const AT_ONCE = ['BecomeCandidate', 'BecomeLeader', 'Apply', 'AnswerReads', 'LeaveJoint', 'Retire'];

/**
 * The actions by which a leader brings a follower up to date. At most one of them is enabled at a
 * time.
 */
const REPLICATION = ['AppendEntries', 'InstallSnapshot'];

/** A module that also has models of running servers. */
export interface RunningModule<A extends Tagged = Tagged> extends RaftModule<A> {
  readonly steps: ModelGroup<RaftModelConfig, ObservedRaft> & {
    readonly assembly: 'raftStep' | 'raftExtendedStep';
    readonly observer: 'raftStepObserver' | 'raftExtendedStepObserver';
    /** The module's additions to `AT_ONCE`, `REPLICATION` and `requiredSteps`. */
    readonly atOnce?: readonly string[];
    readonly replication?: readonly string[];
    readonly owed?: (
      specStep: StepOf<ServerAction>,
      a: RaftStepAction,
      after: RaftState,
      before: RaftState,
    ) => readonly Due[];
  };
}

/**
 * The actions that a server must take for an event. The specification only says which actions are
 * allowed. A running server must take the action that the event asks for, and then those in
 * `AT_ONCE`. A leader must also send new entries, and send more to a follower whose reply has moved
 * it and that is still behind. With batching, the heartbeat event names the receivers instead.
 */
function requiredSteps(
  added: RunningModule['steps'],
  specStep: StepOf<ServerAction>,
  config: RaftModelConfig,
): NonNullable<Table['owed']> {
  const { servers, batching = false } = config;
  const replication = mapOf(servers, (i) =>
    mapOf(servers, (j) => {
      const unless = [...REPLICATION, ...(added.replication ?? [])].map((type) =>
        specStep({ type, i, j }),
      );
      return unless.map((step): Due => ({ ...step, unless }));
    }),
  );
  const settled = mapOf(servers, (i) => [
    ...[...AT_ONCE, ...(added.atOnce ?? [])].map((type) => specStep({ type, i })),
    ...servers.map((j) => specStep({ type: 'SendTimeoutNow', i, j })),
  ]);
  const commits = mapOf(servers, (i) => specStep({ type: 'AdvanceCommitIndex', i }));
  // The server has received only this message, so the others must not create obligations.
  const heard = kept((m: Parameters<typeof delivery>[0]) =>
    requiredIn<RaftMessage>(
      [m],
      specStep({ type: 'UpdateTerm', i: m.to, t: m.term }),
      once(specStep(actionOf(m.to, delivery(m)))),
      ...(m.type === 'AppendEntriesResponse'
        ? [specStep({ type: 'ForgetProgress', i: m.to, j: m.from })]
        : []),
    ),
  );
  const received = (a: Received, after: RaftState, before: RaftState): readonly Due[] => {
    const { i, m } = a;
    if (!isBetweenServers(config, m) || !isWithinBounds(config, i, before, a)) return [];
    const { state, currentTerm, nextIndex } = after;
    const isBehind =
      state === 'Leader' && m.term === currentTerm && at(nextIndex, sender(m)) <= LastIndex(after);
    const owed = heard(m);
    return isBehind && movesProgress(config, m, before) && !batching
      ? [...owed, ...at(at(replication, i), sender(m))]
      : owed;
  };
  const requested = kept((a: Exclude<RaftStepAction, Received>) =>
    match<typeof a, readonly Due[]>(a)
      .with({ type: 'ElectionTimeout' }, ({ i }) => [
        once(specStep({ type: 'Timeout', i })),
        specStep({ type: 'ForgetLeader', i }),
        specStep({ type: 'AbortTransfer', i }),
      ])
      .with({ type: 'HeartbeatTimeout' }, ({ i, entries }) => {
        const receivers = servers.filter((j) => entries === undefined || Object.hasOwn(entries, j));
        return [
          specStep({ type: 'StartReadRound', i }),
          ...receivers.flatMap((j) => at(at(replication, i), j)),
        ];
      })
      .with({ type: 'QuorumTimeout' }, ({ i, heard }) => [
        specStep({ type: 'LoseQuorum', i, heard }),
      ])
      .otherwise(() => [once(specStep(a))]),
  );
  return requiredByServer((a: RaftStepAction, after: RaftState, before): readonly Due[] => {
    const receivers = batching ? [] : servers.filter((j) => needsNewEntries(j, a, after, before));
    const coversConfig = ConfigIndexes(after).every(
      (n) => n <= (Committable(a.i, after) ?? after.commitIndex),
    );
    const commit = coversConfig ? [at(commits, a.i)] : [];
    const caused = a.type === 'Receive' ? received(a, after, before) : requested(a);
    const more = added.owed?.(specStep, a, after, before) ?? [];
    return [
      ...caused,
      ...commit,
      ...at(settled, a.i),
      ...receivers.flatMap((j) => at(at(replication, a.i), j)),
      ...more,
    ];
  });
}

function voteRequest(to: string, candidateId: string, { currentTerm }: RaftState): RaftMessage {
  return {
    type: 'RequestVoteRequest',
    to,
    term: currentTerm + 1,
    candidateId,
    lastLogIndex: 0,
    lastLogTerm: 0,
  };
}

/** Binds running servers to a module. `own` is the code to check, which may be a mutant. */
export function raftStepBinding(
  module: RunningModule,
  own: RaftCode = code,
): Binding<ObservedRaft, RaftStepAction | TimedEvent> {
  const { clocks } = module;
  const { assembly, observer } = module.steps;
  return bindingOf(module, module.steps, {
    protocol: 'raft',
    relation: 'refines',
    code: (c, constant): Model<ObservedRaft, RaftStepAction | TimedEvent> =>
      withClocks(
        observedModel(own[assembly], c, rememberingObserver(own[observer](c))),
        c.servers,
        clocks && { type: 'Elapse' as const, rates: clocks.rates(constant) },
        (i, p, d) => own.step(c, i, p, { type: 'Elapse', d }).state,
      ),
    rules: (t, c) => {
      const specStep = stepIn(module, t);
      const rules: Rules<ObservedRaft, RaftStepAction> = {
        actions: steps(specStep, c, own),
        owed: requiredSteps(module.steps, specStep, c),
        properties: properties(c),
        strangers: invalidInputsOf(c.servers, voteRequest),
        helpers: module.helpers?.(t, own),
      };
      return clocks ? withTimedEvents(rules, specStep, elapseStep(t, c.servers, clocks)) : rules;
    },
    source: () => ({ file: 'src/raft/step.ts', name: 'step' }),
  });
}
