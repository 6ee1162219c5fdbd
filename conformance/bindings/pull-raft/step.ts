/**
 * Binds running members (src/pull-raft/step.ts) to spec/pull-raft/PullRaft.tla. Each event corresponds to the sequence of actions that
 * `plan` returns for it, which may be empty.
 */
import { match } from 'ts-pattern';
import { type Assembly, at, compare, kept, type Model, mapOf, none, type Observed, type System } from '../../../src/core/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import {
  type CoreEvent,
  inputs,
  isBetweenMembers,
  LastIndex,
  type PullRaftAction,
  type PullRaftDurable,
  type PullRaftEvent,
  type PullRaftHistory,
  type PullRaftInput,
  type PullRaftMessage,
  type PullRaftModelConfig,
  type PullRaftStepAction,
  type RunningMember,
} from '../../../src/pull-raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Binding, BoundModel, OwedStep, Refinement, SpecStep } from '../../lockstep/binding.ts';
import type { Tla } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { perEvent, rememberingObserver } from '../../system/remember.ts';
import { once, specStepOf, strangersOf } from '../common/systems.ts';
import { type Code, pullRaftConfig, pullRaftHelpers, pullRaftVariables } from './binding.ts';
import type { Variable } from './generated.ts';

/** One event sends several messages, so these models have higher bounds on messages. They still have fewer states. */
const models: readonly BoundModel[] = [
  { name: 'pulling', config: 'models/MCPullRaft_step.cfg', size: 'default' },
  { name: 'reads', config: 'models/MCPullRaft_step_reads.cfg', size: 'default' },
  { name: 'rollback', config: 'models/MCPullRaft_step_rollback.cfg', size: 'default' },
  { name: 'waiting', config: 'models/MCPullRaft_step_waiting.cfg', size: 'default' },
  { name: 'unchained', config: 'models/MCPullRaft_step_unchained.cfg', size: 'default' },
];

/** A system of running members, with its history variables. */
export type Running = Observed<System<RunningMember, PullRaftMessage>, PullRaftHistory>;
export type MemberEvent = { readonly i: string } & PullRaftEvent;

type Table = Refinement<Running, CoreEvent, Variable>;
type Owed = OwedStep<Running>;

/** The action in which member i takes this input. */
export function actionOf(i: string, input: PullRaftInput): PullRaftAction {
  return 'm' in input ? { ...input, i, j: input.m.from } : { ...input, i };
}

/** The whole system of running members, one event per step. */
export function runningSystemOf<A extends PullRaftStepAction>(
  assembly: Assembly<PullRaftModelConfig, RunningMember, PullRaftEvent, PullRaftMessage, PullRaftDurable, A>,
  config: PullRaftModelConfig,
  own: Code,
): Model<Running, A> {
  const observer = rememberingObserver(own.pullRaftStepObserver(config));
  return observed<RunningMember, PullRaftMessage, A, PullRaftHistory>(rememberingModel(assembly, config), observer);
}

/** The specification's steps for an event. */
type Planned = (a: PullRaftStepAction, from: Running) => readonly SpecStep[];

/** Maps an event to the actions that the code plans for it. `specStep` names each action in the specification. */
export function plannedSteps(config: PullRaftModelConfig, own: Code, specStep: (a: PullRaftAction) => SpecStep): Planned {
  const ofMember = perEvent((member: RunningMember, a: MemberEvent) =>
    own.plan(config, a.i, member, a).map((input) => specStep(actionOf(a.i, input))),
  );
  return (a, from) => (a.type === 'Restart' ? [specStep(a)] : ofMember(at(from.processes, a.i), a));
}

/** The rows of the action table that all bindings of running members share. */
export function coreEvents(planned: Planned): Table['actions'] {
  return {
    Receive: planned,
    ElectionTimeout: planned,
    HeartbeatTimeout: planned,
    ClientRequest: planned,
    ClientRead: planned,
    TransferLeadership: planned,
    Restart: planned,
  };
}

/** True if the message shows that its sender is the primary of the member's term. */
function isOfPrimary(m: PullRaftMessage, { currentTerm }: RunningMember): boolean {
  return m.term === currentTerm && (m.type === 'HeartbeatRequest' || (m.type === 'PullEntriesResponse' && m.primary));
}

/** A member learns the primary from a heartbeat, and forgets it when its term changes or it restarts. */
export function knowsThePrimary(a: PullRaftStepAction, before: RunningMember, after: RunningMember): boolean {
  if (a.type === 'Receive' && a.m.type === 'HeartbeatRequest' && isOfPrimary(a.m, after)) return after.primary === a.m.from;
  const isKept = a.type !== 'Restart' && after.currentTerm === before.currentTerm;
  return after.primary === (isKept ? before.primary : undefined);
}

/** Checks the bookkeeping that the specification lacks, and the choice of sync source that it leaves open. */
function properties(config: PullRaftModelConfig, own: Code): NonNullable<Table['properties']> {
  const isQuery = (a: PullRaftStepAction, after: RunningMember): boolean =>
    a.type === 'Receive' && a.m.type === 'PullEntriesRequest' && a.m.exclusive && a.m.index === LastIndex(after);
  /** The sync sources that a member chooses during an event. */
  const chosenAt = perEvent((member: RunningMember, a: MemberEvent) =>
    own.plan(config, a.i, member, a).flatMap((step) => (step.type === 'ChooseSyncSource' ? [step.j] : [])),
  );
  return {
    KnowsThePrimary: (a, to, from) => knowsThePrimary(a, at(from.processes, a.i), at(to.processes, a.i)),
    /** A member keeps exactly the queries of up-to-date members waiting, and only the latest query of each. */
    OthersWaitForMore: (a, to, from) => {
      const [before, after] = [at(from.processes, a.i), at(to.processes, a.i)];
      const asked = a.type === 'Receive' && isQuery(a, after) ? [a.m] : [];
      const kept = a.type === 'Restart' ? [] : before.waiting.filter((m) => asked.every(({ from }) => from !== m.from));
      const waiting = [...kept.filter((m) => m.index === LastIndex(after)), ...asked];
      return after.waiting.length === waiting.length && waiting.every((m) => after.waiting.some((known) => compare(known, m) === 0));
    },
    /** A member chooses a sync source only when that source has just shown that it is the primary. */
    PullsFromThePrimary: (a, to, from) => {
      const chosen = a.type === 'Receive' ? chosenAt(at(from.processes, a.i), a) : [];
      return chosen.every((j) => a.type === 'Receive' && j === a.m.from && isOfPrimary(a.m, at(to.processes, a.i)));
    },
  };
}

/** A member must take these actions as soon as they are enabled, because no later event would trigger them. */
const AT_ONCE = ['BecomeCandidate', 'BecomePrimary', 'WriteFirstEntry', 'AdvanceCommitPoint', 'AnswerReads', 'GetMore'];

/**
 * The steps that a member must take for an event. The specification only says which steps are allowed, so without this check, code that
 * did nothing would pass. A member must do what the event asks for, and then every enabled action in `AT_ONCE`. A new primary must send
 * heartbeats, and a member that chooses a sync source must query it.
 */
function owedSteps(t: Tla, config: PullRaftModelConfig): NonNullable<Table['owed']> {
  const { servers } = config;
  const specStep = specStepOf(t);
  const heartbeats = mapOf(servers, (i) => servers.map((j) => once(specStep({ type: 'Heartbeat', i, j }))));
  const settled = mapOf(servers, (i) => AT_ONCE.map((type) => specStep({ type, i })));
  /** The actions that can handle a message. The receiver must take one of them. */
  const asks = kept((m: PullRaftMessage) => {
    const steps = isBetweenMembers(config, m) ? inputs(m).map((input) => specStep(actionOf(m.to, input))) : [];
    return steps.map((step) => ({ ...step, unless: steps }));
  });
  const networkOf = kept((m: PullRaftMessage) => [m]);
  const answers = (m: PullRaftMessage, to: Running): readonly Owed[] => {
    // Only this message has been delivered, so the others are hidden.
    const alone = { ...to, network: networkOf(m) };
    return asks(m).map((step) => ({ ...step, in: alone }));
  };
  const received = (i: string, m: PullRaftMessage, to: Running, from: Running): readonly Owed[] => {
    const [before, after] = [at(from.processes, i), at(to.processes, i)];
    // A query from an up-to-date member waits for new entries.
    const waits = m.type === 'PullEntriesRequest' && m.exclusive && m.index === LastIndex(after);
    // A member that has left the primary, for example to roll back, must choose it again.
    const follows = m.type !== 'PullEntriesResponse' || (before.syncSource === m.from && after.syncSource === undefined);
    const isPrimary = follows && isOfPrimary(m, after);
    return [
      specStep({ type: 'UpdateTerm', i, t: m.term }),
      ...(waits ? [] : answers(m, to)),
      ...(isPrimary ? [specStep({ type: 'ChooseSyncSource', i, j: m.from })] : []),
    ];
  };
  const onHeartbeatTimeout = (i: string, to: Running): readonly Owed[] => {
    const { state, cursor } = at(to.processes, i);
    if (state === 'Primary') return [specStep({ type: 'StartReadRound', i }), ...at(heartbeats, i)];
    // The previous query may have been lost, so the member must repeat it.
    return [{ ...once(specStep({ type: cursor === -1 ? 'PullEntries' : 'GetMore', i })), in: { ...to, network: none() } }];
  };
  const asked = (a: CoreEvent, to: Running, from: Running): readonly Owed[] =>
    match(a)
      .with({ type: 'Receive' }, ({ i, m }) => received(i, m, to, from))
      .with({ type: 'ElectionTimeout' }, ({ i }) => [once(specStep({ type: 'Timeout', i }))])
      .with({ type: 'HeartbeatTimeout' }, ({ i }) => onHeartbeatTimeout(i, to))
      .with({ type: 'TransferLeadership' }, ({ i, j }) => [once(specStep({ type: 'StepDown', i, j }))])
      .with({ type: 'ClientRequest' }, { type: 'ClientRead' }, { type: 'Restart' }, () => [once(specStep(a))])
      .exhaustive();
  return (a, to, from) => {
    const { i } = a;
    const [before, after] = [at(from.processes, i), at(to.processes, i)];
    const isElected = after.state === 'Primary' && before.state !== 'Primary';
    const hasNews = after.state !== 'Primary' && LastIndex(after) > LastIndex(before);
    const isTold = a.type === 'Receive' && a.m.type === 'UpdatePositionRequest' && after.lastPosition !== before.lastPosition;
    return [
      ...asked(a, to, from),
      ...at(settled, i),
      ...(isElected ? at(heartbeats, i) : []),
      ...(after.syncSource !== before.syncSource ? [specStep({ type: 'PullEntries', i })] : []),
      ...(hasNews || isTold ? [specStep({ type: 'UpdatePosition', i })] : []),
      ...before.waiting.filter((m) => m.index !== LastIndex(after)).flatMap((m) => answers(m, to)),
    ];
  };
}

/** The binding of PullRaft.tla, event by event. */
export function pullRaftStepBinding(own: Code = code): Binding<Running, CoreEvent, Variable> {
  return {
    protocol: 'pull-raft',
    part: 'step',
    relation: 'refines',
    spec: 'spec/pull-raft/MCPullRaft.tla',
    models,
    code: (constant) => runningSystemOf(own.pullRaftStep, pullRaftConfig(constant), own),
    refinement: (t, constant): Table => {
      const config = pullRaftConfig(constant);
      return {
        variables: pullRaftVariables(t, config),
        actions: coreEvents(plannedSteps(config, own, specStepOf(t))),
        owed: owedSteps(t, config),
        properties: properties(config, own),
        strangers: strangersOf(config.servers, (to, from, { currentTerm }): PullRaftMessage => {
          return { type: 'RequestVoteRequest', to, from, term: currentTerm + 1, dryRun: false, position: { term: 0, index: 0 } };
        }),
        helpers: pullRaftHelpers(t, config, own),
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  };
}
