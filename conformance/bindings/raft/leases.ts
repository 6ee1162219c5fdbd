/**
 * The binding between spec/raft/RaftLease.tla and src/raft/leases.ts. The specification calls every step that does not involve time
 * `Untimed`. The binding of Raft.tla checks those steps one by one.
 */
import { at, type Model, mapOf } from '../../../src/core/index.ts';
import {
  type Lease,
  type ObservedRaft,
  type RaftLeaseAction,
  type RaftModelConfig,
  raftLease,
  raftLeaseObserver,
} from '../../../src/raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import {
  asMap,
  asNames,
  asNumber,
  asNumbers,
  type Binding,
  type BoundModel,
  ofPart,
  type Plain,
  type Refinement,
  type SpecStep,
  type Tla,
} from '../../runner/index.ts';
import { networkOf, processesOf, renamed } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { raftConfig, raftMessages, raftStepOf, raftVariables } from './binding.ts';
import { quorumLeaseModels } from './check-quorum.ts';
import { type Elapse, elapsed, withClocks } from './clocks.ts';
import type { Variable as RaftVariable } from './generated.ts';
import { raftWalks } from './walks.ts';

export type Variable = RaftVariable | 'promise' | 'lease' | 'permitted';

/** The actions of Raft.tla for which RaftLease.tla has a `Timed` version. */
const TIMED = [
  'Timeout',
  'UpdateTerm',
  'HandleRequestPreVoteRequest',
  'HandleRequestVoteRequest',
  'HandleAppendEntriesRequest',
  'HandleAppendEntriesResponse',
  'StartReadRound',
  'AnswerReads',
  'Retire',
  'SendTimeoutNow',
  'HandleTimeoutNowRequest',
  'Restart',
  'LoseQuorum',
] as const;

const VOTER_CHANGES: readonly RaftLeaseAction['type'][] = ['AddServer', 'RemoveServer', 'ChangeVoters', 'LeaveJoint'];

type Name = `Timed${(typeof TIMED)[number]}` | 'LeaseRead' | 'Untimed';

/** The name of an action in RaftLease.tla. */
function nameOf({ type }: RaftLeaseAction): Step['type'] {
  if (type === 'LeaseRead') return type;
  if (VOTER_CHANGES.includes(type)) return 'TimedReconfigure';
  const timed = TIMED.find((name) => name === type);
  return timed === undefined ? 'Untimed' : `Timed${timed}`;
}

/** A step of one server. */
type Step =
  | { readonly type: Name; readonly action: RaftLeaseAction }
  | { readonly type: 'TimedReconfigure'; readonly action: RaftLeaseAction };

type Action = Step | Elapse;
type Table = Refinement<ObservedRaft, Action, Variable>;

/** Builds the code's configuration from the constants of a model. */
export function raftLeaseConfig(constant: (name: string) => Plain): RaftModelConfig {
  const config = raftConfig(constant);
  const own = (name: string, i: string): number => asNumber(at(Object.fromEntries(asMap(constant(name))), i));
  const leaseTimes = mapOf(config.servers, (i) => ({ electionTimeout: own('TimeoutOf', i), leaseTime: own('LeaseTimeOf', i) }));
  return {
    ...config,
    leases: { electionTimeout: asNumber(constant('ElectionTimeout')), leaseTime: asNumber(constant('LeaseTime')) },
    bounds: { ...config.bounds, promising: asNames(constant('Promising')), leaseTimes },
  };
}

/** MCRaftLease!Led: s1 is leader, its first entry is committed and on every disk, and the network is empty. */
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

/** The whole system, with `Elapse` as one action of all servers together. */
function timedModel(
  assembly: typeof raftLease,
  config: RaftModelConfig,
  rates: readonly number[],
  startsLed: boolean,
): Model<ObservedRaft, Action> {
  const servers = observed(rememberingModel(assembly, config), raftLeaseObserver(config));
  const named = renamed(servers, (action): Step => ({ type: nameOf(action), action }));
  const timed = withClocks(named, config.servers, rates, (i, p, d) => assembly.protocol.step(config, i, p, { type: 'Elapse', d })?.state);
  return { ...timed, init: () => timed.init().map((s) => (startsLed ? led(config, s) : s)) };
}

/** The name and the parameters of each step in the specification. */
function steps(t: Tla, { servers }: RaftModelConfig): Table['actions'] {
  const specStep = raftStepOf(t);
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
    TimedReconfigure: ({ type: name, action }) => [{ name, parameters: specStep(action).parameters.slice(0, 1) }],
    TimedRetire: step,
    TimedSendTimeoutNow: step,
    TimedHandleTimeoutNowRequest: step,
    TimedRestart: step,
    TimedLoseQuorum: step,
    Untimed: step,
    Elapse: (a) => [{ name: 'Elapse', parameters: [elapsed(t, servers, a)] }],
  };
}

/** Computes the variables of RaftLease.tla. Without leases, they keep their initial values. */
export function leaseVariables(t: Tla, config: RaftModelConfig): Table['variables'] {
  const { servers } = config;
  const message = raftMessages(t, config);
  const lease = t.cached((x: Lease) => t.record({ left: t.int(x.left), claim: t.int(x.claim), yielded: t.bool(x.yielded) }));
  const missing = config.leases === undefined ? 0 : -1;
  const none: Lease = { left: missing, claim: missing, yielded: false };
  return {
    ...raftVariables(t, config),
    promise: ofPart(processesOf, (all) => t.fn(servers, (i) => t.int(at(all, i).promise ?? missing))),
    lease: ofPart(processesOf, (all) => t.fn(servers, (i) => lease(at(all, i).lease ?? none))),
    permitted: ofPart(networkOf, (network) =>
      t.set(network.filter((m) => m.type === 'RequestVoteRequest' && m.permitted === true).map(message)),
    ),
  };
}

/** The actions that depose a leader. */
const RARE = ['TimedTimeout', 'TimedRestart', 'TimedLoseQuorum', 'TimedSendTimeoutNow'];

/** The models of RaftLease.tla. */
const raftLeaseModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCRaftLease_small.cfg', size: 'small' },
  { name: 'lease', config: 'MCRaftLease.cfg', size: 'default' },
  { name: 'leaves', config: 'models/MCRaftLease_leaves.cfg', size: 'default' },
  { name: 'handover', config: 'models/MCRaftLease_handover.cfg', size: 'default' },
  { name: 'together', config: 'models/MCRaftLease_together.cfg', size: 'default' },
  { name: 'mixed_members', config: 'models/MCRaftLease_mixed_members.cfg', size: 'default' },
  { name: 'mixed_elections', config: 'models/MCRaftLease_mixed_elections.cfg', size: 'default' },
  { name: 'times_members', config: 'models/MCRaftLease_times_members.cfg', size: 'default' },
  { name: 'times_elections', config: 'models/MCRaftLease_times_elections.cfg', size: 'default' },
  { name: 'walks', config: 'models/MCRaftLease_walks.cfg', size: 'walks', walks: raftWalks(12, 250, RARE) },
  { name: 'mixed_walks', config: 'models/MCRaftLease_mixed_walks.cfg', size: 'walks', walks: raftWalks(4, 250, RARE) },
  { name: 'restart', config: 'models/MCRaftLease_restart.cfg', size: 'large' },
  { name: 'transfer', config: 'models/MCRaftLease_transfer.cfg', size: 'large' },
  { name: 'removal', config: 'models/MCRaftLease_removal.cfg', size: 'large' },
  { name: 'joint', config: 'models/MCRaftLease_joint.cfg', size: 'large' },
  ...quorumLeaseModels,
];

/** Binds RaftLease.tla to src/raft. `assembly` is the code to check, which may be a mutant. */
export function raftLeaseBinding(assembly: typeof raftLease = raftLease): Binding<ObservedRaft, Action, Variable> {
  return {
    protocol: 'raft',
    part: 'lease',
    spec: 'spec/raft/MCRaftLease.tla',
    models: raftLeaseModels,
    code: (constant) => timedModel(assembly, raftLeaseConfig(constant), asNumbers(constant('Rates')), constant('StartsLed') === true),
    refinement: (t, constant): Table => {
      const config = raftLeaseConfig(constant);
      return { variables: leaseVariables(t, config), actions: steps(t, config) };
    },
    source: (name) => (name === 'Untimed' ? { file: 'src/raft/protocol.ts', name: 'step' } : { file: 'src/raft/leases.ts', name }),
  };
}
