/**
 * RaftLease.tla, which specifies src/raft/leases.ts, and its models. It calls every step that does
 * not involve time `Untimed`. The models of Raft.tla check those steps one by one.
 */

import { at, mapOf } from '../../../src/core/index.ts';
import type { Lease, ObservedRaft, RaftModelConfig } from '../../../src/raft/index.ts';
import { raftLeaseObserver } from '../../../src/raft/index.ts';
import type { Abstraction } from '../../index.ts';
import { asNames, asNumber, asNumbers, ofPart, type Plain, type Tla } from '../../index.ts';
import type { ServerAction, StepOf } from '../common/actions.ts';
import { grouped, specStepOf, specStepWith } from '../common/actions.ts';
import { asMap } from '../common/constants.ts';
import { modelsOf } from '../common/models.ts';
import { networkOf, processesOf } from '../common/systems.ts';
import type { RaftModule } from './binding.ts';
import { raftConfig, raftVariables, values } from './binding.ts';
import type { Variable as RaftVariable } from './generated.ts';
import { raftWalks } from './walks.ts';
import { raftLeaseWide } from './wide.ts';

export type Variable = RaftVariable | 'promise' | 'lease' | 'permitted';

/** The names in RaftLease.tla of the actions that involve time. */
const NAMES: Readonly<Record<string, string>> = {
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
};

const names = grouped(NAMES, 'Untimed');

/** Builds the code's configuration from the constants of a model. */
export function raftLeaseConfig(constant: (name: string) => Plain): RaftModelConfig {
  const config = raftConfig(constant);
  const own = (name: string, i: string): number =>
    asNumber(at(Object.fromEntries(asMap(constant(name))), i));
  const leasesOf = mapOf(asNames(constant('Promising')), (i) => ({
    electionTimeout: own('TimeoutOf', i),
    leaseTime: own('LeaseTimeOf', i),
  }));
  return {
    ...config,
    leases: {
      electionTimeout: asNumber(constant('ElectionTimeout')),
      leaseTime: asNumber(constant('LeaseTime')),
    },
    leasesOf,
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

/** `TimedReconfigure` stands for every change of the voters, and has only the parameter `i`. */
function stepOf(t: Tla): StepOf<ServerAction> {
  const specStep = specStepOf(t);
  return (a) => (NAMES[a.type] === 'TimedReconfigure' ? specStepWith(t, a.type, a.i) : specStep(a));
}

/** Computes the variables of RaftLease.tla. Without leases, they keep their initial values. */
export function leaseVariables(
  t: Tla,
  config: RaftModelConfig,
): Readonly<Record<Variable, Abstraction<ObservedRaft>>> {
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

const models = modelsOf('MCRaftLease', [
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

export const raftLease: RaftModule = {
  spec: 'spec/raft/MCRaftLease.tla',
  config: raftLeaseConfig,
  variables: leaseVariables,
  names,
  stepOf,
  clocks: { action: 'Elapse', rates: (constant) => asNumbers(constant('Rates')) },
  actions: {
    part: 'lease',
    assembly: 'raftLease',
    observer: raftLeaseObserver,
    start: (s, c, constant) => (constant('StartsLed') === true ? led(c, s) : s),
    file: 'src/raft/leases.ts',
    accept: names.accept,
    models,
    wide: raftLeaseWide,
  },
};
