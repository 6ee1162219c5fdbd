/** The wide models of Raft's five bindings. A generated configuration has any number of voters, so few sizes of `Server` are needed. */
import type { Tagged } from '../../../src/core/index.ts';
import type { ObservedRaft, RaftModelConfig } from '../../../src/raft/index.ts';
import type { FarRuns, Plain, Wide, WideModel } from '../../runner/index.ts';
import { setOf, withoutOld } from '../common/wide.ts';
import { raftConfig } from './binding.ts';
import { raftExtendedConfig } from './extended.ts';
import { raftLeaseConfig } from './leases.ts';
import { MAX_RECORDED_INDEX, raftState } from './wide-states.ts';

/** The actions and events that depose a leader, stop its work, or shrink its cluster. */
const RARE = ['Restart', 'TransferLeadership', 'RemoveServer', 'ChangeVoters'];
const RARE_ACTIONS = [...RARE, 'Timeout', 'LoseQuorum'];
const RARE_EVENTS = [...RARE, 'ElectionTimeout', 'QuorumTimeout'];

function far(count: number, depth: number, rare: readonly string[]): FarRuns {
  return { count, depth, rare };
}

/** Every server may do everything. In far runs, the first `voters` vote, the next is a learner, and any others may join. */
function cluster(servers: number, voters: number): readonly string[] {
  const all = setOf('s', servers);
  const newVoters = ['{s2}', `{s1, s${servers}}`, setOf('s', Math.ceil(servers / 2)), setOf('s', servers - 1), all];
  return [
    ...['Server', 'Crashable', 'Applying', 'Compacting', 'Transferable', 'Removable'].map((name) => `${name} = ${all}`),
    `InitVoters = ${setOf('s', voters)}`,
    `InitLearners = {s${voters + 1}}`,
    `NewVoters = {${newVoters.join(', ')}}`,
    'MaxConfigs = 99',
  ];
}

const RECORDED = [`MaxIndex = ${MAX_RECORDED_INDEX}`];
const LARGE_INDEXES = ['MaxIndex = 100000', 'CommittedBy <- CommittedAfterGap'];
const MANY_READS = `Read = ${setOf('r', 12)}`;
/** Each term is an action of every server, so only small clusters have many. */
const [SOME_TERMS, MANY_TERMS] = ['Electable <- AnyoneFor26Terms', 'Electable <- AnyoneFor260Terms'];
/** Pipelining has an action for each length of a batch, and CheckQuorum for each set of servers. Without them, both can be large. */
const UNPIPELINED = ['Pipelining = FALSE', 'CheckQuorum = FALSE'];

/** Times like those of real servers, which count milliseconds. `Elapse` has an action for each combination of the servers' rates. */
function leases(servers: number, rates: string): readonly string[] {
  return [`Promising = ${setOf('s', servers)}`, 'ElectionTimeout = 300', 'LeaseTime = 270', `Rates = ${rates}`];
}

const MIXED_TIMES = ['TimeoutOf <- ShorterOnSecond', 'LeaseTimeOf <- ShorterLeaseOnSecond'];

function wide(
  configOf: (constant: (name: string) => Plain) => RaftModelConfig,
  { isSettled }: { readonly isSettled: boolean },
  models: readonly WideModel[],
): Wide<ObservedRaft, Tagged> {
  return {
    models,
    lose: withoutOld,
    states: ({ constant, drawn }) => {
      const c = configOf(constant);
      return drawn((draw) => raftState(draw, c, isSettled));
    },
  };
}

// All these configurations have the settings of `lockstep node`: PreVote, the no-op, pipelining and CheckQuorum.
const PLAIN = 'models/MCRaft_step_walks.cfg';
const TIMED = 'models/MCRaftLease_walks.cfg';
const EXTENDED = 'models/MCRaftExtended_walks.cfg';

export const raftWide: Wide<ObservedRaft, Tagged> = wide(raftConfig, { isSettled: false }, [
  {
    name: 'wide_9',
    config: PLAIN,
    constants: [...cluster(9, 6), ...LARGE_INDEXES, ...UNPIPELINED, SOME_TERMS, 'MaxEntries = 40'],
    far: far(1, 300, RARE_ACTIONS),
    generated: 80,
  },
  {
    name: 'wide_4',
    config: PLAIN,
    constants: [...cluster(4, 2), ...RECORDED, SOME_TERMS, MANY_READS, 'MaxEntries = 11', 'PreVote = FALSE', 'NoOp = FALSE'],
    far: far(1, 300, RARE_ACTIONS),
    generated: 80,
  },
]);

export const raftStepWide: Wide<ObservedRaft, Tagged> = wide(raftConfig, { isSettled: true }, [
  {
    name: 'wide_7',
    config: PLAIN,
    constants: [...cluster(7, 6), ...LARGE_INDEXES, MANY_TERMS],
    far: far(1, 200, RARE_EVENTS),
    generated: 60,
  },
]);

export const raftLeaseWide: Wide<ObservedRaft, Tagged> = wide(raftLeaseConfig, { isSettled: false }, [
  {
    name: 'wide_4',
    config: TIMED,
    constants: [...cluster(4, 3), ...RECORDED, ...leases(3, '{90}'), ...MIXED_TIMES, SOME_TERMS],
    far: far(1, 300, RARE_ACTIONS),
    generated: 60,
  },
]);

export const raftExtendedWide: Wide<ObservedRaft, Tagged> = wide(raftExtendedConfig, { isSettled: false }, [
  {
    name: 'wide_6',
    config: EXTENDED,
    constants: [...cluster(6, 4), ...LARGE_INDEXES, ...leases(6, '{90}'), SOME_TERMS, MANY_READS, 'ChunkSize = 3', 'MaxRetained = 12'],
    far: far(1, 300, RARE_ACTIONS),
    generated: 80,
  },
  {
    name: 'wide_2',
    config: EXTENDED,
    constants: [
      ...cluster(2, 1),
      ...LARGE_INDEXES,
      ...UNPIPELINED,
      MANY_TERMS,
      'LeaseTime = 0',
      'MaxEntries = 20',
      'ChunkSize = 0',
      'MaxRetained = 70',
    ],
    far: far(1, 300, RARE_ACTIONS),
    generated: 80,
  },
]);

export const raftExtendedStepWide: Wide<ObservedRaft, Tagged> = wide(raftExtendedConfig, { isSettled: true }, [
  {
    name: 'wide_5',
    config: EXTENDED,
    constants: [
      ...cluster(5, 4),
      ...LARGE_INDEXES,
      ...leases(5, '{90}'),
      MANY_TERMS,
      MANY_READS,
      'MaxEntries = 11',
      'ChunkSize = 0',
      'MaxRetained = 0',
    ],
    far: far(1, 200, RARE_EVENTS),
    generated: 60,
  },
  {
    name: 'wide_8',
    config: EXTENDED,
    constants: [
      ...cluster(8, 4),
      ...LARGE_INDEXES,
      ...UNPIPELINED,
      SOME_TERMS,
      'LeaseTime = 0',
      'PreVote = FALSE',
      'MaxEntries = 5',
      'ChunkSize = 10',
      'MaxRetained = 8',
    ],
    far: far(1, 200, RARE_EVENTS),
    generated: 40,
  },
]);
