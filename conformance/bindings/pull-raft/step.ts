/**
 * Pull-based Raft as it runs: spec/pull-raft/PullRaft.tla and src/pull-raft/step.ts. Each event is several actions of the specification, one
 * after another, or none: which ones, the code says itself.
 */
import { at, compare, type Model, mapOf, none, type Observed, type System } from '../../../src/core/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import {
  inputs,
  isBetweenMembers,
  LastIndex,
  type PullRaftAction,
  type PullRaftEvent,
  type PullRaftHistory,
  type PullRaftInput,
  type PullRaftMessage,
  type PullRaftStepAction,
  pullRaftStep,
  type RunningMember,
} from '../../../src/pull-raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Binding, BoundModel, OwedStep, Refinement, SpecStep } from '../../lockstep/binding.ts';
import type { Tla } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { kept, perEvent, rememberingObserver } from '../../system/remember.ts';
import { once, specStepOf, strangersOf } from '../common/systems.ts';
import { pullRaftConfig, pullRaftDefinitions, pullRaftVariables } from './binding.ts';
import type { Variable } from './generated.ts';

/** One event sends several messages, so these models allow for more of them, and have fewer states nevertheless. */
const models: readonly BoundModel[] = [
  { name: 'pulling', config: 'models/MCPullRaft_step.cfg', size: 'default' },
  { name: 'reads', config: 'models/MCPullRaft_step_reads.cfg', size: 'default' },
  { name: 'rollback', config: 'models/MCPullRaft_step_rollback.cfg', size: 'default' },
  { name: 'waiting', config: 'models/MCPullRaft_step_waiting.cfg', size: 'default' },
  { name: 'unchained', config: 'models/MCPullRaft_step_unchained.cfg', size: 'default' },
];

type Running = Observed<System<RunningMember, PullRaftMessage>, PullRaftHistory>;

type Table = Refinement<Running, PullRaftStepAction, Variable>;
type Owed = OwedStep<Running>;
type Received = Extract<PullRaftStepAction, { readonly type: 'Receive' }>;

/** What an input is as an action of the system. */
function actionOf(i: string, input: PullRaftInput): PullRaftAction {
  return 'm' in input ? { ...input, i, j: input.m.from } : { ...input, i };
}

function steps(t: Tla, config: ReturnType<typeof pullRaftConfig>, own: typeof code): Table['actions'] {
  const specStep = specStepOf(t);
  const ofMember = perEvent((member: RunningMember, a: { readonly i: string } & PullRaftEvent) =>
    own.plan(config, a.i, member, a).map((input) => specStep(actionOf(a.i, input))),
  );
  const planned = (a: { readonly i: string } & PullRaftEvent, from: Running): readonly SpecStep[] => ofMember(at(from.processes, a.i), a);
  return {
    Receive: planned,
    ElectionTimeout: planned,
    HeartbeatTimeout: planned,
    ClientRequest: planned,
    ClientRead: planned,
    TransferLeadership: planned,
    Restart: (a) => [specStep(a)],
  };
}

/** Does the sender of a message say that it is the primary of the member's term? */
function isOfPrimary(m: code.members.Message, { currentTerm }: RunningMember): boolean {
  return m.term === currentTerm && (m.type === 'HeartbeatRequest' || (m.type === 'PullEntriesResponse' && m.primary));
}

/** A member knows the primary of its term from the heartbeats, until the term ends or it restarts. */
export function knowsThePrimary(a: code.membersStep.StepAction, before: RunningMember, after: RunningMember): boolean {
  if (a.type === 'Receive' && a.m.type === 'HeartbeatRequest' && isOfPrimary(a.m, after)) return after.primary === a.m.from;
  const isKept = a.type !== 'Restart' && after.currentTerm === before.currentTerm;
  return after.primary === (isKept ? before.primary : undefined);
}

/** What a running member keeps beside what the specification has of it, and whom it pulls from, which the specification leaves open. */
function properties(config: ReturnType<typeof pullRaftConfig>, own: typeof code): NonNullable<Table['properties']> {
  const isQuery = (a: PullRaftStepAction, after: RunningMember): boolean =>
    a.type === 'Receive' && a.m.type === 'PullEntriesRequest' && a.m.exclusive && a.m.index === LastIndex(after);
  /** The sync sources that a member chooses at a message. */
  const chosenAt = perEvent((member: RunningMember, a: Received) =>
    own.plan(config, a.i, member, a).flatMap((step) => (step.type === 'ChooseSyncSource' ? [step.j] : [])),
  );
  return {
    KnowsThePrimary: (a, to, from) => knowsThePrimary(a, at(from.processes, a.i), at(to.processes, a.i)),
    /** Who asks for more than there is waits, with one query; and nobody else does. */
    OthersWaitForMore: (a, to, from) => {
      const [before, after] = [at(from.processes, a.i), at(to.processes, a.i)];
      const asked = a.type === 'Receive' && isQuery(a, after) ? [a.m] : [];
      const kept = a.type === 'Restart' ? [] : before.waiting.filter((m) => asked.every(({ from }) => from !== m.from));
      const waiting = [...kept.filter((m) => m.index === LastIndex(after)), ...asked];
      return after.waiting.length === waiting.length && waiting.every((m) => after.waiting.some((known) => compare(known, m) === 0));
    },
    /** Whomever it chooses to pull from has just said that it is the primary. */
    PullsFromThePrimary: (a, to, from) => {
      const chosen = a.type === 'Receive' ? chosenAt(at(from.processes, a.i), a) : [];
      return chosen.every((j) => a.type === 'Receive' && j === a.m.from && isOfPrimary(a.m, at(to.processes, a.i)));
    },
  };
}

/** What follows from any change. No event will remind the member of it. */
const AT_ONCE = ['BecomeCandidate', 'BecomePrimary', 'WriteFirstEntry', 'AdvanceCommitPoint', 'AnswerReads', 'GetMore'];

/**
 * What a member owes at an event. The specification says what it may do, and never that it has to. A running one does what the event asks for, and
 * then all that nothing else would make it do. A new primary also says that it is one, and whoever has chosen a source asks it. Whom a member
 * pulls from, and that only a primary sends heartbeats, is decided in src/pull-raft/step.ts: the rest of what is possible is not owed.
 */
function debts(t: Tla, config: ReturnType<typeof pullRaftConfig>): NonNullable<Table['owed']> {
  const { servers } = config;
  const specStep = specStepOf(t);
  const heartbeats = mapOf(servers, (i) => servers.map((j) => once(specStep({ type: 'Heartbeat', i, j }))));
  const settled = mapOf(servers, (i) => AT_ONCE.map((type) => specStep({ type, i })));
  /** What a message asks of whom it is for; one step is enough. */
  const asks = kept((m: PullRaftMessage) => {
    const steps = isBetweenMembers(config, m) ? inputs(m).map((input) => specStep(actionOf(m.to, input))) : [];
    return steps.map((step) => ({ ...step, unless: steps }));
  });
  const networkOf = kept((m: PullRaftMessage) => [m]);
  const answers = (m: PullRaftMessage, to: Running): readonly Owed[] => {
    // Of all messages only this one has come.
    const alone = { ...to, network: networkOf(m) };
    return asks(m).map((step) => ({ ...step, in: alone }));
  };
  const received = (i: string, m: PullRaftMessage, to: Running, from: Running): readonly Owed[] => {
    const [before, after] = [at(from.processes, i), at(to.processes, i)];
    // Who has all that there is gets no answer until there is more.
    const waits = m.type === 'PullEntriesRequest' && m.exclusive && m.index === LastIndex(after);
    // Whoever has left the primary of its term, such as to roll back, pulls from it again.
    const follows = m.type !== 'PullEntriesResponse' || (before.syncSource === m.from && after.syncSource === undefined);
    const isPrimary = follows && isOfPrimary(m, after);
    return [
      specStep({ type: 'UpdateTerm', i, t: m.term }),
      ...(waits ? [] : answers(m, to)),
      ...(isPrimary ? [specStep({ type: 'ChooseSyncSource', i, j: m.from })] : []),
    ];
  };
  const asked = (a: PullRaftStepAction, to: Running, from: Running): readonly Owed[] => {
    const { i } = a;
    if (a.type === 'Receive') return received(i, a.m, to, from);
    if (a.type === 'ElectionTimeout') return [once(specStep({ type: 'Timeout', i }))];
    if (a.type === 'TransferLeadership') return [once(specStep({ type: 'StepDown', i, j: a.j }))];
    if (a.type !== 'HeartbeatTimeout') return [once(specStep(a))];
    const { state, cursor } = at(to.processes, i);
    if (state === 'Primary') return [specStep({ type: 'StartReadRound', i }), ...at(heartbeats, i)];
    // What it asked before may be lost: it asks again.
    return [{ ...once(specStep({ type: cursor === -1 ? 'PullEntries' : 'GetMore', i })), in: { ...to, network: none() } }];
  };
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

/** A binding of pull-based Raft's events; `assembly` is the code to check, and `own` the module that it is of, which says what it does: a mutant replaces both. */
export function pullRaftStepBinding(
  assembly: typeof pullRaftStep = pullRaftStep,
  own: typeof code = code,
): Binding<Running, PullRaftStepAction, Variable> {
  return {
    protocol: 'pull-raft',
    part: 'step',
    relation: 'refines',
    spec: 'spec/pull-raft/MCPullRaft.tla',
    models,
    code: (constant): Model<Running, PullRaftStepAction> => {
      const config = pullRaftConfig(constant);
      return observed(rememberingModel(assembly, config), rememberingObserver(own.pullRaftStepObserver(config)));
    },
    refinement: (t, constant): Table => {
      const config = pullRaftConfig(constant);
      return {
        variables: pullRaftVariables(t, config),
        actions: steps(t, config, own),
        owed: debts(t, config),
        properties: properties(config, own),
        strangers: strangersOf(config.servers, (to, from, { currentTerm }): PullRaftMessage => {
          return { type: 'RequestVoteRequest', to, from, term: currentTerm + 1, dryRun: false, position: { term: 0, index: 0 } };
        }),
        helpers: pullRaftDefinitions(t, config, own),
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  };
}
