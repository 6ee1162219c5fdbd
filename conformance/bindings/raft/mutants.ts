/** Bugs that implementations of Raft had, or could have, as changes to src/raft. */
import { mapValues } from '../../../src/core/index.ts';
import { invariants, type joint, leaseInvariants, type ObservedRaft, progress, stepProperties } from '../../../src/raft/index.ts';
import type { Plain } from '../../lockstep/binding.ts';
import {
  type AnySubject,
  anySubject,
  type Bound,
  boundByModels,
  type Catalogue,
  type LoadModule,
  type Mutant,
  type Properties,
} from '../../mutation/catalogue.ts';
import { jointModels, jointRaftBinding, raftConfig } from './binding.ts';
import { raftLeaseBinding, raftLeaseConfig, raftLeaseModels } from './leases.ts';
import { electionMutants } from './mutants-election.ts';
import { logMutants } from './mutants-log.ts';
import { membershipMutants } from './mutants-members.ts';
import { jointRaftStepBinding } from './step.ts';

/** What Raft.tla and src/raft/progress.ts say, of a model with these constants. */
export function raftProperties(constant: (name: string) => Plain): Properties<ObservedRaft, joint.Action> {
  const c = raftConfig(constant);
  return {
    states: mapValues({ ...invariants, ...progress.states }, (holds) => (s) => holds(c, s)),
    steps: mapValues({ ...stepProperties, ...progress.steps }, (holds) => (s, t) => holds(c, s, t)),
    enabled: mapValues(progress.enabled, (holds) => (s, enabled) => holds(c, s, enabled)),
    reachable: mapValues(progress.reachable, (holds) => (s) => holds(c, s)),
  };
}

/** What is loaded is a copy of src/raft/index.ts but for a change, bound as that is. */
async function subject(load: LoadModule): Promise<AnySubject> {
  const mutated = await load<typeof import('../../../src/raft/index.ts')>();
  return anySubject({
    mutant: jointRaftBinding(mutated),
    original: jointRaftBinding(),
    limits: { states: 50_000, walks: 300, steps: 40 },
    properties: raftProperties,
  });
}

/** The code of a running server. Its steps are several of the specification, and what goes wrong in them is nothing that a property names. */
const step = boundByModels('raft/step', jointRaftStepBinding);

const LEASE = 'src/raft/lease.ts';

const ofLeases: readonly Mutant[] = [
  {
    id: 'L1',
    title: 'a lease counts from the reply',
    why: 'The lease ignores the time that a round of reads takes. A server promised before its reply arrived, so its promise ends before the lease.',
    breaks: 'ReadsAreLinearizable',
    file: LEASE,
    in: 'Elapse',
    find: 'After(lease.claim, d)',
    replace: 'lease.claim',
    model: 'lease',
  },
  {
    id: 'L2',
    title: 'a vote within the election timeout',
    why: 'A server that has just heard from a leader elects another one, and the first leader still answers reads from its old state.',
    breaks: 'ReadsAreLinearizable',
    file: LEASE,
    in: 'TimedHandleRequestVoteRequest',
    guard: 'acted.state.votedFor',
    model: 'lease',
  },
  {
    id: 'L3',
    title: 'a restarted server votes at once',
    why: 'Promises are not on disk. After a crash, a server must wait as long as it may have promised.',
    breaks: '',
    file: LEASE,
    in: 'TimedRestart',
    find: 'within(c.bounds?.promising, i) ? times.electionTimeout : 0',
    replace: '0',
    model: 'handover',
  },
  {
    id: 'L4',
    title: 'a leader that hands over keeps its lease',
    why: 'Its successor is elected in spite of promises, while the old leader still answers.',
    breaks: '',
    file: LEASE,
    in: 'TimedSendTimeoutNow',
    find: 'leasing(acted, { ...NoLease, yielded: true })',
    replace: 'acted',
    model: 'handover',
  },
  {
    id: 'L5',
    title: 'a leader that resumes gets a lease again',
    why: 'The message that tells another server to stand may be late. That server then stands although the leader has given up the transfer.',
    breaks: '',
    file: LEASE,
    in: 'TimedSendTimeoutNow',
    find: '{ ...NoLease, yielded: true }',
    replace: 'NoLease',
    model: 'handover',
  },
  {
    id: 'L6',
    title: 'the reply of a server without leases is a promise',
    why: 'The operator has switched on leases for only some servers. The others confirm the leader, but may vote for the next one at any time.',
    breaks: '',
    file: LEASE,
    in: 'TimedHandleAppendEntriesResponse',
    find: '(m.promise ?? 0) >= times.electionTimeout ? acted : leasing(acted, update(leaseOf(s), { claim: 0 }))',
    replace: 'acted',
    model: 'handover',
  },
  {
    id: 'L7',
    title: 'a server stands in spite of its promise',
    why: 'A candidate votes for itself, and that is also a vote within the election timeout.',
    breaks: '',
    file: LEASE,
    in: 'TimedTimeout',
    guard: 'promiseOf(s) > 0',
    model: 'lease',
  },
  {
    id: 'L8',
    title: 'an answer before what is committed is applied',
    why: 'The leader knows that it leads, but its state machine lacks writes that clients were told of.',
    breaks: '',
    file: LEASE,
    in: 'LeaseRead',
    guard: 's.commitIndex !== s.lastApplied',
    model: 'lease',
  },
  {
    id: 'L9',
    title: 'the order of the guards',
    why: 'A control: a server with nothing applied has no lease, so the order does not matter.',
    breaks: '',
    file: LEASE,
    in: 'LeaseRead',
    find: 'if (leaseOf(s).left === 0) return undefined; if (s.commitIndex !== s.lastApplied) return undefined;',
    replace: 'if (s.commitIndex !== s.lastApplied) return undefined;\n  if (leaseOf(s).left === 0) return undefined;',
    model: 'handover',
    control: true,
  },
];

/** The code of a server with leases. */
const lease: Bound = {
  protocol: 'raft/lease',
  spec: raftLeaseBinding().spec,
  models: raftLeaseModels,
  async subject(load) {
    const mutated = await load<typeof import('../../../src/raft/index.ts')>();
    return anySubject({
      mutant: raftLeaseBinding(mutated.raftLease),
      original: raftLeaseBinding(),
      limits: { states: 10_000, walks: 0, steps: 0 },
      properties: (constant) => {
        const c = raftLeaseConfig(constant);
        return { states: { ...mapValues(invariants, (holds) => (s: ObservedRaft) => holds(c, s)), ...leaseInvariants }, steps: {} };
      },
    });
  },
};

/** The mutants R1 to R51 of Raft, of which R44 is the control. */
export const raftMutants: Catalogue = {
  protocol: 'raft',
  entry: 'src/raft/index.ts',
  spec: jointRaftBinding().spec,
  models: jointModels,
  mutants: [...electionMutants, ...logMutants, ...membershipMutants],
  subject,
  others: [step, lease],
};

/** The mutants L1 to L9 of Raft with leases, of which L9 is the control. */
export const raftLeaseMutants: Catalogue = { ...lease, entry: 'src/raft/index.ts', mutants: ofLeases, beside: 'raft' };
