/**
 * The binding between spec/raft/RaftLease.tla and src/raft/leases.ts. The specification calls every
 * step that does not involve time `Untimed`. The binding of Raft.tla checks those steps one by one.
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
import {
  asMap,
  asNames,
  asNumber,
  asNumbers,
  type Binding,
  ofPart,
  type Plain,
  type Refinement,
  type Tla,
} from '../../runner/index.ts';
import { grouped, type Named, specStepOf, specStepWith } from '../common/actions.ts';
import { modelsOf } from '../common/models.ts';
import { networkOf, processesOf } from '../common/systems.ts';
import { observedModel } from '../system/model.ts';
import { raftConfig, raftVariables, values } from './binding.ts';
import { type Elapse, elapsed, withClocks } from './clocks.ts';
import type { Variable as RaftVariable } from './generated.ts';
import { raftWalks } from './walks.ts';

export type Variable = RaftVariable | 'promise' | 'lease' | 'permitted';

/** The names in RaftLease.tla of the actions that involve time. */
const NAMES = {
  Timeout: 'TimedTimeout',
  UpdateTerm: 'TimedUpdateTerm',
  HandleRequestPreVoteRequest: 'TimedHandleRequestPreVoteRequest',
  HandleRequestVoteRequest: 'TimedHandleRequestVoteRequest',
  HandleAppendEntriesRequest: 'TimedHandleAppendEntriesRequest',
  HandleAppendEntriesResponse: 'TimedHandleAppendEntriesResponse',
  StartReadRound: 'TimedStartReadRound',
  AnswerReads: 'TimedAnswerReads',
  LeaseRead: 'LeaseRead',
  AddServer: 'TimedReconfigure',
  RemoveServer: 'TimedReconfigure',
  ChangeVoters: 'TimedReconfigure',
  LeaveJoint: 'TimedReconfigure',
  Retire: 'TimedRetire',
  SendTimeoutNow: 'TimedSendTimeoutNow',
  HandleTimeoutNowRequest: 'TimedHandleTimeoutNowRequest',
  Restart: 'TimedRestart',
  LoseQuorum: 'TimedLoseQuorum',
} as const;

type Name = (typeof NAMES)[keyof typeof NAMES] | 'Untimed';
const names = grouped<Name>(NAMES, 'Untimed');

type Action =
  | Named<RaftLeaseAction, Exclude<Name, 'TimedReconfigure'>>
  | Named<RaftLeaseAction, 'TimedReconfigure'>
  | Elapse;
type Table = Refinement<ObservedRaft, Action, Variable>;

/** Builds the code's configuration from the constants of a model. */
export function raftLeaseConfig(constant: (name: string) => Plain): RaftModelConfig {
  const config = raftConfig(constant);
  const own = (name: string, i: string): number =>
    asNumber(at(Object.fromEntries(asMap(constant(name))), i));
  const leaseTimes = mapOf(config.servers, (i) => ({
    electionTimeout: own('TimeoutOf', i),
    leaseTime: own('LeaseTimeOf', i),
  }));
  return {
    ...config,
    leases: {
      electionTimeout: asNumber(constant('ElectionTimeout')),
      leaseTime: asNumber(constant('LeaseTime')),
    },
    bounds: { ...config.bounds, promising: asNames(constant('Promising')), leaseTimes },
  };
}

/**
 * MCRaftLease!Led: s1 is leader, its first entry is committed and on every disk, and the network is
 * empty.
 */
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
    processes: mapOf(servers, (i) => ({
      ...at(s.processes, i),
      ...all,
      ...(i === 's1' ? leading : {}),
    })),
    history: {
      ...s.history,
      elections: [{ term: 1, leader: 's1' }],
      committed: [{ entry, term: 1 }],
    },
  };
}

/** The whole system, with `Elapse` as one action of all servers together. */
function timedModel(
  assembly: typeof raftLease,
  config: RaftModelConfig,
  rates: readonly number[],
  startsLed: boolean,
): Model<ObservedRaft, Action> {
  const servers = observedModel(assembly, config, raftLeaseObserver(config));
  const named = names.model(servers);
  const timed = withClocks(
    named,
    config.servers,
    rates,
    (i, p, d) => assembly.protocol.step(config, i, p, { type: 'Elapse', d })?.state,
  );
  return { ...timed, init: () => timed.init().map((s) => (startsLed ? led(config, s) : s)) };
}

/** The name and the parameters of each step in the specification. */
function steps(t: Tla, { servers }: RaftModelConfig): Table['actions'] {
  return {
    ...names.table(names.stepOf(specStepOf(t))),
    TimedReconfigure: ({ type, action }) => [specStepWith(t, type, action.i)],
    Elapse: (a) => [{ name: 'Elapse', parameters: [elapsed(t, servers, a)] }],
  };
}

/** Computes the variables of RaftLease.tla. Without leases, they keep their initial values. */
export function leaseVariables(t: Tla, config: RaftModelConfig): Table['variables'] {
  const { servers } = config;
  const { message } = values(t);
  const lease = t.cached((x: Lease) =>
    t.record({ left: t.int(x.left), claim: t.int(x.claim), yielded: t.bool(x.yielded) }),
  );
  const missing = config.leases === undefined ? 0 : -1;
  const none: Lease = { left: missing, claim: missing, yielded: false };
  return {
    ...raftVariables(t, config),
    promise: ofPart(processesOf, (all) =>
      t.fn(servers, (i) => t.int(at(all, i).promise ?? missing)),
    ),
    lease: ofPart(processesOf, (all) => t.fn(servers, (i) => lease(at(all, i).lease ?? none))),
    permitted: ofPart(networkOf, (network) =>
      t.set(
        network.filter((m) => m.type === 'RequestVoteRequest' && m.permitted === true).map(message),
      ),
    ),
  };
}

/** The actions that depose a leader. */
const RARE = ['TimedTimeout', 'TimedRestart', 'TimedLoseQuorum', 'TimedSendTimeoutNow'];

/** The models of RaftLease.tla. */
const raftLeaseModels = modelsOf('MCRaftLease', [
  { name: 'small', size: 'small' },
  { name: 'lease', config: 'MCRaftLease.cfg' },
  { name: 'leaves' },
  { name: 'handover' },
  { name: 'together' },
  { name: 'mixed_members' },
  { name: 'mixed_elections' },
  { name: 'times_members' },
  { name: 'times_elections' },
  { name: 'walks', walks: raftWalks(4, 250, RARE) },
  { name: 'mixed_walks', walks: raftWalks(4, 250, RARE) },
  { name: 'restart', size: 'large' },
  { name: 'transfer', size: 'large' },
  { name: 'removal', size: 'large' },
  { name: 'joint', size: 'large' },
  { name: 'quorum' },
]);

/** Binds RaftLease.tla to src/raft. `assembly` is the code to check, which may be a mutant. */
export function raftLeaseBinding(
  assembly: typeof raftLease = raftLease,
): Binding<ObservedRaft, Action, Variable> {
  return {
    protocol: 'raft',
    part: 'lease',
    accept: names.accept,
    spec: 'spec/raft/MCRaftLease.tla',
    models: raftLeaseModels,
    code: (constant) =>
      timedModel(
        assembly,
        raftLeaseConfig(constant),
        asNumbers(constant('Rates')),
        constant('StartsLed') === true,
      ),
    refinement: (t, constant): Table => {
      const config = raftLeaseConfig(constant);
      return { variables: leaseVariables(t, config), actions: steps(t, config) };
    },
    source: (name) =>
      name === 'Untimed'
        ? { file: 'src/raft/protocol.ts', name: 'step' }
        : { file: 'src/raft/leases.ts', name },
  };
}
