/**
 * Raft as it runs: spec/raft/Raft.tla and src/raft/step.ts. Each event is several actions of the specification, one after another;
 * which ones, the code says itself.
 */
import { at, type Model, mapOf } from '../../../src/core/index.ts';
import * as code from '../../../src/raft/index.ts';
import {
  delivery,
  isBetweenServers,
  LastIndex,
  type ObservedRaft,
  type RaftMessage,
  type RaftState,
  type RaftStepAction,
  raftStep,
  sender,
  Voters,
} from '../../../src/raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Binding, BoundModel, OwedStep, Plain, Refinement, SpecStep, Stranger } from '../../lockstep/binding.ts';
import type { Tla } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { kept, perEvent, rememberingObserver } from '../../system/remember.ts';
import { once, specStepOf, strangersOf } from '../common/systems.ts';
import { raftConfig, raftDefinitions, raftVariables } from './binding.ts';
import type { Variable } from './generated.ts';

/** A step sends to all members what they lack, so these models allow for more messages, and have fewer states nevertheless. */
const models: readonly BoundModel[] = [
  { name: 'replication', config: 'models/MCRaft_step.cfg', size: 'default' },
  { name: 'reads', config: 'models/MCRaft_step_reads.cfg', size: 'default' },
  { name: 'membership', config: 'models/MCRaft_step_membership.cfg', size: 'default' },
  { name: 'pipelined', config: 'models/MCRaft_step_pipelined.cfg', size: 'default' },
];

/** The one in which several voters change at once, too. */
const jointModels: readonly BoundModel[] = [...models, { name: 'joint', config: 'models/MCRaft_step_joint.cfg', size: 'default' }];

type Owed = OwedStep<ObservedRaft>;
type Received = Extract<RaftStepAction, { readonly type: 'Receive' }>;
type Table = Omit<Refinement<ObservedRaft, code.joint.StepAction, Variable>, 'strangers'> & {
  readonly strangers: (s: ObservedRaft) => readonly Stranger<ObservedRaft, Received>[];
};

/** What an input is as an action of the system. */
function actionOf(i: string, input: code.joint.Input): code.joint.Action {
  return 'm' in input ? { ...input, i, j: sender(input.m) } : { ...input, i };
}

function steps(t: Tla, config: ReturnType<typeof raftConfig>, own: typeof code): Table['actions'] {
  const specStep = specStepOf(t);
  const ofServer = perEvent((server: RaftState, a: { readonly i: string } & code.joint.Event) =>
    own.joint.plan(config, a.i, server, a).map((input) => specStep(actionOf(a.i, input))),
  );
  const planned = (a: { readonly i: string } & code.joint.Event, from: ObservedRaft): readonly SpecStep[] =>
    ofServer(at(from.processes, a.i), a);
  return {
    Receive: planned,
    ElectionTimeout: planned,
    HeartbeatTimeout: planned,
    ClientRequest: planned,
    ClientRead: planned,
    TakeSnapshot: planned,
    AddLearner: planned,
    AddServer: planned,
    RemoveServer: planned,
    ChangeVoters: planned,
    TransferLeadership: planned,
    AbortTransfer: planned,
    Restart: (a) => [specStep(a)],
  };
}

/** Does voter j hold the whole log of leader i, as far as i knows once it has taken this message? */
function isCaughtUp(j: string, a: Received, before: RaftState, after: RaftState): boolean {
  const told = a.m.type === 'AppendEntriesResponse' && a.m.success && a.m.from === j ? a.m.matchIndex : 0;
  return Math.max(told, before.matchIndex[j] ?? 0) === LastIndex(after);
}

function properties({ bounds }: ReturnType<typeof raftConfig>): NonNullable<Table['properties']> {
  return {
    /** A leader that was removed tells the first voter that has its whole log to stand. The specification lets it step down without a word. */
    HandsOverWhenRemoved: (a, to, from) => {
      const [before, after] = [at(from.processes, a.i), at(to.processes, a.i)];
      const isRemoved = before.state === 'Leader' && after.state === 'Follower' && after.currentTerm === before.currentTerm;
      if (a.type !== 'Receive' || !isRemoved || before.transferee !== undefined) return true;
      const next = Voters(after).find((j) => isCaughtUp(j, a, before, after));
      if (next === undefined || !bounds.transferable.includes(next)) return true;
      return to.network.some((m) => m.type === 'TimeoutNowRequest' && m.to === next && m.leaderId === a.i && m.term === after.currentTerm);
    },
    /** As long as it leads it hands over only when it is asked to. */
    HandsOverWhenAsked: (a, to, from) =>
      a.type === 'TransferLeadership' || at(to.processes, a.i).transferee === undefined || at(from.processes, a.i).transferee !== undefined,
  };
}

/** What follows from any change. No event will remind the server of it. */
const AT_ONCE = ['BecomeCandidate', 'BecomeLeader', 'AdvanceCommitIndex', 'Apply', 'AnswerReads', 'LeaveJoint', 'Retire'];

/**
 * What a server owes at an event. The specification says what it may do, and never that it has to. A running one does what the event asks for, and
 * then all that nothing else would make it do. A leader also sends what is new, and more to a follower that has replied and is still behind, unless it does not wait for
 * answers: then heartbeats say whom it has to send something.
 */
function debts(t: Tla, config: ReturnType<typeof raftConfig>): NonNullable<Table['owed']> {
  const { servers, pipelining = false } = config;
  const specStep = specStepOf(t);
  const replication = mapOf(servers, (i) =>
    mapOf(servers, (j) => [specStep({ type: 'AppendEntries', i, j }), specStep({ type: 'InstallSnapshot', i, j })].map(once)),
  );
  const toAll = mapOf(servers, (i) => servers.flatMap((j) => at(at(replication, i), j)));
  const settled = mapOf(servers, (i) => [
    ...AT_ONCE.map((type) => specStep({ type, i })),
    ...servers.map((j) => specStep({ type: 'SendTimeoutNow', i, j })),
  ]);
  const heard = kept((m: Parameters<typeof delivery>[0]) => ({
    term: specStep({ type: 'UpdateTerm', i: m.to, t: m.term }),
    handled: once(specStep(actionOf(m.to, delivery(m)))),
    network: [m],
  }));
  const received = ({ i, m }: Received, to: ObservedRaft): readonly Owed[] => {
    if (!isBetweenServers(config, m)) return [];
    const { state, currentTerm, nextIndex } = at(to.processes, i);
    const isReply = m.type === 'AppendEntriesResponse' || m.type === 'InstallSnapshotResponse';
    const isBehind = state === 'Leader' && m.term === currentTerm && at(nextIndex, sender(m)) <= LastIndex(at(to.processes, i));
    const { term, handled, network } = heard(m);
    // Of all messages only this one has come.
    const alone = { ...to, network };
    const owed = [
      { ...term, in: alone },
      { ...handled, in: alone },
    ];
    return isReply && isBehind && !pipelining ? [...owed, ...at(at(replication, i), sender(m))] : owed;
  };
  const told = kept((a: Exclude<code.joint.StepAction, Received>): readonly Owed[] => {
    const { i } = a;
    if (a.type === 'ElectionTimeout') return [once(specStep({ type: 'Timeout', i })), specStep({ type: 'ForgetLeader', i })];
    if (a.type === 'HeartbeatTimeout') {
      const told = servers.filter((j) => a.entries === undefined || Object.hasOwn(a.entries, j));
      return [specStep({ type: 'StartReadRound', i }), ...told.flatMap((j) => at(at(replication, i), j))];
    }
    return [once(specStep(a))];
  });
  return (a, to, from) => {
    const [before, after] = [at(from.processes, a.i), at(to.processes, a.i)];
    const isNews = !pipelining && after.state === 'Leader' && (before.state !== 'Leader' || LastIndex(after) > LastIndex(before));
    return [...(a.type === 'Receive' ? received(a, to) : told(a)), ...at(settled, a.i), ...(isNews ? at(toAll, a.i) : [])];
  };
}

/** What is the same with and without changes of several voters at once. */
interface Common {
  readonly protocol: string;
  readonly part: string;
  readonly relation: 'refines';
  readonly spec: string;
  readonly refinement: (t: Tla, constant: (name: string) => Plain) => Table;
  readonly source: () => { readonly file: string; readonly name: string };
}

function common(own: typeof code): Common {
  return {
    protocol: 'raft',
    part: 'step',
    relation: 'refines',
    spec: 'spec/raft/MCRaft.tla',
    refinement: (t, constant) => {
      const config = raftConfig(constant);
      return {
        variables: raftVariables(t, config),
        actions: steps(t, config, own),
        owed: debts(t, config),
        properties: properties(config),
        strangers: strangersOf(config.servers, (to, candidateId, { currentTerm }): RaftMessage => {
          return { type: 'RequestVoteRequest', to, term: currentTerm + 1, candidateId, lastLogIndex: 0, lastLogTerm: 0 };
        }),
        helpers: raftDefinitions(t, config, own),
      };
    },
    source: () => ({ file: 'src/raft/step.ts', name: 'step' }),
  };
}

/**
 * A binding of Raft's events without changes of several voters at once; `assembly` is the code to check, and `own` the module that it is of, which says what it
 * does.
 */
export function raftStepBinding(
  assembly: typeof raftStep = raftStep,
  own: typeof code = code,
): Binding<ObservedRaft, RaftStepAction, Variable> {
  return {
    ...common(own),
    models,
    code: (constant): Model<ObservedRaft, RaftStepAction> => {
      const config = raftConfig(constant);
      return observed(rememberingModel(assembly, config), rememberingObserver(own.raftStepObserver(config)));
    },
  };
}

/** A binding of all events; `own` is the module with the code to check, which a mutant replaces. */
export function jointRaftStepBinding(own: typeof code = code): Binding<ObservedRaft, code.joint.StepAction, Variable> {
  return {
    ...common(own),
    models: jointModels,
    code: (constant): Model<ObservedRaft, code.joint.StepAction> => {
      const config = raftConfig(constant);
      return observed(rememberingModel(own.joint.raftStep, config), rememberingObserver(own.joint.raftStepObserver(config)));
    },
  };
}
