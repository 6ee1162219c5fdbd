/**
 * The property-based tests of Raft. A generated configuration has any number of voters, so few
 * sizes of `Server` are needed.
 */

import { MAX_ENTRIES } from '../../../src/raft/constants.ts';
import type { ObservedRaft, RaftModelConfig } from '../../../src/raft/index.ts';
import type { LongWalks, WideModel } from '../../index.ts';
import type { WideModels } from '../common/modules.ts';
import { varied } from '../common/varied.ts';
import { setOf, withoutOld } from '../common/wide.ts';
import { isPossible, MAX_RECORDED_INDEX, raftState } from './wide-states.ts';

/** The actions and events that depose a leader, stop its work, or change its voters. */
const RARE = ['Restart', 'TransferLeadership', 'AddServer', 'RemoveServer', 'ChangeVoters'];
const RARE_ACTIONS = [...RARE, 'Timeout', 'LoseQuorum'];
const RARE_EVENTS = [...RARE, 'ElectionTimeout', 'QuorumTimeout'];

/** One short run, because generated states show more in the same time. */
function far(depth: number, rare: readonly string[]): LongWalks {
  return { count: 1, depth, rare };
}

/**
 * In long random walks, the first `voters` vote, the next server is a learner, and any others may
 * join. Generated servers are all alike, so it is enough that a few may take over or be removed.
 * Those actions are almost always enabled, and would take most of the time.
 */
function cluster(
  servers: number,
  voters: number,
  transferable: string = servers > 5 ? `{s1, s4, s${servers}}` : setOf('s', servers),
): readonly string[] {
  const all = setOf('s', servers);
  const newVoters = [
    '{s2}',
    '{s1, s3}',
    setOf('s', Math.ceil(servers / 2)),
    setOf('s', servers - 1),
    all,
  ];
  return [
    ...['Server', 'Applying', 'Compacting', 'Crashable'].map((name) => `${name} = ${all}`),
    `Transferable = ${transferable}`,
    `Removable = {s1, s2, s${servers}}`,
    `InitVoters = ${setOf('s', voters)}`,
    `InitLearners = {s${voters + 1}}`,
    `NewVoters = {${newVoters.join(', ')}}`,
    'MaxConfigs = 99',
  ];
}

const RECORDED = [`MaxIndex = ${MAX_RECORDED_INDEX}`];
const LARGE_INDEXES = ['MaxIndex = 1000000000', 'CommittedBy <- CommittedAfterGap'];
const TWO_VALUES = 'Value = {v1, v2}';
const MANY_READS = `Read = ${setOf('r', 12)}`;
/** Each term is an action of every server, so only small clusters have many. */
const SOME_TERMS = 'Electable <- AnyoneFor26Terms';
const MANY_TERMS = 'Electable <- AnyoneFor260Terms';
/**
 * Pipelining has an action for each length of a batch, and CheckQuorum for each set of servers.
 * Without them, both can be large.
 */
const UNPIPELINED = ['Pipelining = FALSE', 'CheckQuorum = FALSE'];

/**
 * Times like those of real servers, which count milliseconds. `Elapse` has an action for each
 * combination of the servers' rates.
 */
function leases(servers: number, rates: string): readonly string[] {
  return [
    `Promising = ${setOf('s', servers)}`,
    'ElectionTimeout = 300',
    'LeaseTime = 270',
    `Rates = ${rates}`,
  ];
}

const MIXED_TIMES = ['TimeoutOf <- ShorterOnSecond', 'LeaseTimeOf <- ShorterLeaseOnSecond'];

type RaftWide = WideModels<RaftModelConfig, ObservedRaft>;

function wide(
  { isSettled, turn }: { readonly isSettled: boolean; readonly turn: number },
  models: readonly WideModel[],
): RaftWide {
  return {
    models: varied('raft', models, turn),
    isPossible: (state, c) => isPossible(c, state),
    lose: withoutOld,
    state: (draw, c) => raftState(draw, c, isSettled),
  };
}

// All these configurations have the settings of `lockstep node`: PreVote, the no-op, pipelining and
// CheckQuorum.
const PLAIN = 'models/MCRaft_step_walks.cfg';
const TIMED = 'models/MCRaftLease_walks.cfg';
const EXTENDED = 'models/MCRaftExtended_walks.cfg';

export const raftWide: RaftWide = wide({ isSettled: false, turn: 0 }, [
  {
    name: 'wide_9',
    config: PLAIN,
    constants: [
      ...cluster(9, 2),
      ...LARGE_INDEXES,
      ...UNPIPELINED,
      SOME_TERMS,
      TWO_VALUES,
      'MaxEntries = 40',
    ],
    far: far(160, RARE_ACTIONS),
    generated: 70,
  },
  {
    name: 'wide_4',
    config: PLAIN,
    constants: [
      ...cluster(4, 3),
      ...RECORDED,
      SOME_TERMS,
      MANY_READS,
      'MaxEntries = 11',
      'PreVote = FALSE',
      'NoOp = FALSE',
    ],
    far: far(200, RARE_ACTIONS),
    generated: 70,
  },
]);

export const raftStepWide: RaftWide = wide({ isSettled: true, turn: 2 }, [
  {
    name: 'wide_4',
    config: PLAIN,
    constants: [
      ...cluster(4, 3),
      ...LARGE_INDEXES,
      MANY_TERMS,
      TWO_VALUES,
      `MaxEntries = ${MAX_ENTRIES}`,
    ],
    far: far(120, RARE_EVENTS),
    generated: 45,
  },
]);

export const raftLeaseWide: RaftWide = wide({ isSettled: false, turn: 1 }, [
  {
    name: 'wide_4',
    config: TIMED,
    constants: [...cluster(4, 2), ...RECORDED, ...leases(3, '{90}'), ...MIXED_TIMES, SOME_TERMS],
    far: far(160, RARE_ACTIONS),
    generated: 45,
  },
]);

export const raftExtendedWide: RaftWide = wide({ isSettled: false, turn: 2 }, [
  {
    name: 'wide_6',
    config: EXTENDED,
    constants: [
      ...cluster(6, 2),
      ...LARGE_INDEXES,
      ...leases(6, '{90}'),
      SOME_TERMS,
      TWO_VALUES,
      'CheckQuorum = FALSE',
      'ChunkSize = 3',
      'MaxRetained = 12',
    ],
    far: far(160, RARE_ACTIONS),
    generated: 70,
  },
  {
    name: 'wide_3',
    config: EXTENDED,
    constants: [
      ...cluster(3, 1),
      ...LARGE_INDEXES,
      MANY_TERMS,
      MANY_READS,
      'Pipelining = FALSE',
      'LeaseTime = 0',
      'MaxEntries = 20',
      'ChunkSize = 0',
      'MaxRetained = 70',
    ],
    far: far(200, RARE_ACTIONS),
    generated: 70,
  },
]);

export const raftExtendedStepWide: RaftWide = wide({ isSettled: true, turn: 0 }, [
  {
    name: 'wide_5',
    config: EXTENDED,
    constants: [
      ...cluster(5, 2),
      ...LARGE_INDEXES,
      ...leases(5, '{90}'),
      SOME_TERMS,
      TWO_VALUES,
      'ChunkSize = 0',
      'MaxRetained = 0',
    ],
    far: far(100, RARE_EVENTS),
    generated: 40,
  },
  {
    name: 'wide_7',
    config: EXTENDED,
    constants: [
      // A running leader that retires chooses its successor among all voters.
      ...cluster(7, 2, setOf('s', 7)),
      ...LARGE_INDEXES,
      ...UNPIPELINED,
      SOME_TERMS,
      TWO_VALUES,
      'LeaseTime = 0',
      'PreVote = FALSE',
      'MaxEntries = 5',
      'ChunkSize = 10',
      'MaxRetained = 8',
    ],
    far: far(80, RARE_EVENTS),
    generated: 30,
  },
]);
