/**
 * Raft with leases: spec/raft/RaftLease.tla and src/raft/lease.ts. A step that has nothing to do with time is `Untimed` in the specification, whichever it
 * is: the binding of Raft.tla tells them apart.
 */
import { at, type Model, mapOf } from '../../../src/core/index.ts';
import {
  joint,
  type Lease,
  type ObservedRaft,
  type RaftLeaseAction,
  type RaftModelConfig,
  type RaftState,
  raftLease,
  raftLeaseObserver,
} from '../../../src/raft/index.ts';
import { observed, systemModel } from '../../../src/system/index.ts';
import { type Binding, type BoundModel, ofPart, type Plain, type Refinement, type SpecStep } from '../../lockstep/binding.ts';
import { asNames, asNumber, asNumbers, type Tla } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { kept } from '../../system/remember.ts';
import { networkOf, processesOf, specStepOf } from '../common/systems.ts';
import { raftConfig, raftMessages, raftVariables } from './binding.ts';
import type { Variable as RaftVariable } from './generated.ts';

type Variable = RaftVariable | 'promise' | 'lease' | 'permitted';

/** Time passes: on each server's clock so much. */
interface Elapse {
  readonly type: 'Elapse';
  readonly d: Readonly<Record<string, number>>;
}

/** An action of the specification that one server takes. */
type Name =
  | 'Untimed'
  | 'LeaseRead'
  | 'TimedTimeout'
  | 'TimedUpdateTerm'
  | 'TimedHandleRequestPreVoteRequest'
  | 'TimedHandleRequestVoteRequest'
  | 'TimedHandleAppendEntriesRequest'
  | 'TimedHandleAppendEntriesResponse'
  | 'TimedStartReadRound'
  | 'TimedAnswerReads'
  | 'TimedRetire'
  | 'TimedSendTimeoutNow'
  | 'TimedHandleTimeoutNowRequest'
  | 'TimedRestart';

type ServerAction = RaftLeaseAction | joint.Action;

/** What each action of the code is there. */
const NAMES: Readonly<Record<ServerAction['type'], Name>> = {
  Timeout: 'TimedTimeout',
  ForgetLeader: 'Untimed',
  BecomeCandidate: 'Untimed',
  UpdateTerm: 'TimedUpdateTerm',
  HandleRequestPreVoteRequest: 'TimedHandleRequestPreVoteRequest',
  HandleRequestPreVoteResponse: 'Untimed',
  HandleRequestVoteRequest: 'TimedHandleRequestVoteRequest',
  HandleRequestVoteResponse: 'Untimed',
  BecomeLeader: 'Untimed',
  ClientRequest: 'Untimed',
  AppendEntries: 'Untimed',
  HandleAppendEntriesRequest: 'TimedHandleAppendEntriesRequest',
  HandleAppendEntriesResponse: 'TimedHandleAppendEntriesResponse',
  AdvanceCommitIndex: 'Untimed',
  Apply: 'Untimed',
  ClientRead: 'Untimed',
  StartReadRound: 'TimedStartReadRound',
  AnswerReads: 'TimedAnswerReads',
  LeaseRead: 'LeaseRead',
  TakeSnapshot: 'Untimed',
  InstallSnapshot: 'Untimed',
  HandleInstallSnapshotRequest: 'Untimed',
  HandleInstallSnapshotResponse: 'Untimed',
  AddLearner: 'Untimed',
  AddServer: 'Untimed',
  RemoveServer: 'Untimed',
  ChangeVoters: 'Untimed',
  LeaveJoint: 'Untimed',
  Retire: 'TimedRetire',
  TransferLeadership: 'Untimed',
  SendTimeoutNow: 'TimedSendTimeoutNow',
  AbortTransfer: 'Untimed',
  HandleTimeoutNowRequest: 'TimedHandleTimeoutNowRequest',
  Restart: 'TimedRestart',
};

/** A step of one server. */
interface Step {
  readonly type: Name;
  readonly action: ServerAction;
}

type Action = Step | Elapse;
type Table = Refinement<ObservedRaft, Action, Variable>;

/** The constants of the specification, as the code wants them. */
export function raftLeaseConfig(constant: (name: string) => Plain): RaftModelConfig {
  const config = raftConfig(constant);
  return {
    ...config,
    leases: { electionTimeout: asNumber(constant('ElectionTimeout')), leaseTime: asNumber(constant('LeaseTime')) },
    bounds: { ...config.bounds, promising: asNames(constant('Promising')) },
  };
}

/** `[servers -> rates]`. */
function functions(servers: readonly string[], rates: readonly number[]): readonly Elapse['d'][] {
  return servers.reduce<readonly Elapse['d'][]>((all, i) => all.flatMap((d) => rates.map((rate) => ({ ...d, [i]: rate }))), [{}]);
}

function isJoint(action: ServerAction): action is Exclude<ServerAction, RaftLeaseAction> {
  return action.type === 'ChangeVoters' || action.type === 'LeaveJoint';
}

/** MCRaftLease!Led: s1 leads, its first entry is committed and on all disks, and every message is lost. */
function led({ servers }: RaftModelConfig, s: ObservedRaft): ObservedRaft {
  const entry = { term: 1, type: 'noop' } as const;
  const leading = {
    state: 'Leader',
    commitIndex: 1,
    lastApplied: 1,
    nextIndex: mapOf(servers, () => 2),
    matchIndex: mapOf(servers, (j) => (j === 's1' ? 0 : 1)),
  } as const;
  const all = { currentTerm: 1, votedFor: 's1', leaderId: 's1', log: [entry] };
  return {
    ...s,
    processes: mapOf(servers, (i) => ({ ...at(s.processes, i), ...all, ...(i === 's1' ? leading : {}) })),
    history: { ...s.history, elections: [{ term: 1, leader: 's1' }], committed: [{ entry, term: 1 }] },
  };
}

/** The servers as a whole system, for which time passes. */
function timed(
  assembly: typeof raftLease,
  config: RaftModelConfig,
  rates: readonly number[],
  startsLed: boolean,
): Model<ObservedRaft, Action> {
  const servers = observed(rememberingModel(assembly, config), raftLeaseObserver(config));
  const named = kept((action: ServerAction): Step => ({ type: NAMES[action.type], action }));
  const elapses = functions(config.servers, rates).map((d): Elapse => ({ type: 'Elapse', d }));
  // Changes of several voters at once have nothing to do with time, so the code without leases takes them.
  const changing = observed(systemModel(joint.raft, config), joint.raftObserver(config));
  const changes = config.bounds.newVoters?.length === 0 ? [] : joint.raft.actions(config).filter(isJoint).map(named);
  return {
    init: () => servers.init().map((s) => (startsLed ? led(config, s) : s)),
    actions: (s) => [...[...servers.actions(s)].map(named), ...changes, ...elapses],
    next: (s, action) => {
      if (action.type !== 'Elapse') return isJoint(action.action) ? changing.next(s, action.action) : servers.next(s, action.action);
      const { type, d } = action;
      const after = (i: string, p: RaftState): RaftState => assembly.protocol.step(config, i, p, { type, d: at(d, i) })?.state ?? p;
      return { ...s, processes: mapOf(config.servers, (i) => after(i, at(s.processes, i))) };
    },
  };
}

/** What each step is called in the specification. */
function steps(t: Tla, { servers }: RaftModelConfig): Table['actions'] {
  const specStep = specStepOf(t);
  const step = ({ type: name, action }: Step): readonly SpecStep[] => [
    { name, parameters: name === 'Untimed' ? [] : specStep(action).parameters },
  ];
  return {
    TimedTimeout: step,
    TimedUpdateTerm: step,
    TimedHandleRequestPreVoteRequest: step,
    TimedHandleRequestVoteRequest: step,
    TimedHandleAppendEntriesRequest: step,
    TimedHandleAppendEntriesResponse: step,
    TimedStartReadRound: step,
    TimedAnswerReads: step,
    LeaseRead: step,
    TimedRetire: step,
    TimedSendTimeoutNow: step,
    TimedHandleTimeoutNowRequest: step,
    TimedRestart: step,
    Untimed: step,
    Elapse: ({ d }) => [{ name: 'Elapse', parameters: [t.fn(servers, (i) => t.int(at(d, i)))] }],
  };
}

function variables(t: Tla, config: RaftModelConfig): Table['variables'] {
  const { servers } = config;
  const message = raftMessages(t, config);
  const lease = t.cached((x: Lease) => t.record({ left: t.int(x.left), claim: t.int(x.claim), yielded: t.bool(x.yielded) }));
  const none: Lease = { left: -1, claim: -1, yielded: false };
  return {
    ...raftVariables(t, config),
    promise: ofPart(processesOf, (all) => t.fn(servers, (i) => t.int(at(all, i).promise ?? -1))),
    lease: ofPart(processesOf, (all) => t.fn(servers, (i) => lease(at(all, i).lease ?? none))),
    permitted: ofPart(networkOf, (network) =>
      t.set(network.filter((m) => m.type === 'RequestVoteRequest' && m.permitted === true).map(message)),
    ),
  };
}

/** The models in spec/raft. */
export const raftLeaseModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCRaftLease_small.cfg', size: 'small' },
  { name: 'lease', config: 'MCRaftLease.cfg', size: 'default' },
  { name: 'leaves', config: 'models/MCRaftLease_leaves.cfg', size: 'default' },
  { name: 'handover', config: 'models/MCRaftLease_handover.cfg', size: 'default' },
  { name: 'restart', config: 'models/MCRaftLease_restart.cfg', size: 'large' },
  { name: 'transfer', config: 'models/MCRaftLease_transfer.cfg', size: 'large' },
  { name: 'removal', config: 'models/MCRaftLease_removal.cfg', size: 'large' },
  { name: 'joint', config: 'models/MCRaftLease_joint.cfg', size: 'large' },
];

/** A binding of Raft with leases; `assembly` is the code to check, which the mutation runner replaces by a mutant. */
export function raftLeaseBinding(assembly: typeof raftLease = raftLease): Binding<ObservedRaft, Action, Variable> {
  return {
    protocol: 'raft',
    part: 'lease',
    spec: 'spec/raft/MCRaftLease.tla',
    models: raftLeaseModels,
    code: (constant) => timed(assembly, raftLeaseConfig(constant), asNumbers(constant('Rates')), constant('StartsLed') === true),
    refinement: (t, constant): Table => {
      const config = raftLeaseConfig(constant);
      return { variables: variables(t, config), actions: steps(t, config) };
    },
    source: (name) => (name === 'Untimed' ? { file: 'src/raft/protocol.ts', name: 'stepUntimed' } : { file: 'src/raft/lease.ts', name }),
  };
}
