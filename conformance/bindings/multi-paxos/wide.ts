/**
 * The property-based tests of MultiPaxos. Most of the time goes to MultiPaxosExtended.tla. It
 * covers every feature, and its Next does not range over ballots and slots, so only there can they
 * be large.
 */

import { compare } from '../../../src/core/index.ts';
import type { MultiPaxosModelConfig, ObservedMultiPaxos } from '../../../src/multi-paxos/index.ts';
import type { Draw, WideModel } from '../../index.ts';
import type { WideModels } from '../common/modules.ts';
import { varied } from '../common/varied.ts';
import { asNetwork, setOf, times, withoutOld } from '../common/wide.ts';
import { isPossible } from './wide-possible.ts';
import { announcements, anyState, restingState } from './wide-states.ts';

type MultiPaxosWide = WideModels<MultiPaxosModelConfig, ObservedMultiPaxos>;

/**
 * The attempts to make a message for one state. A message costs little, and each one tests a
 * handler.
 */
const MESSAGES = 48;

/**
 * Two specifications have one name for most of their actions. An event that takes several of those
 * actions is matched against all their sequences, so the cost grows with a power of the number of
 * messages.
 */
const FEW_MESSAGES = 6;

type StateOf = (draw: Draw, c: MultiPaxosModelConfig, messages: number) => ObservedMultiPaxos;

function wideOf(
  state: StateOf,
  { messages, turn }: { readonly messages: number; readonly turn: number },
  models: readonly WideModel[],
): MultiPaxosWide {
  return {
    models: varied('multi-paxos', models, turn),
    isPossible,
    lose: withoutOld,
    state: (draw, c) => state(draw, c, messages),
  };
}

/** Gives `Replica`, `Crashable` and these constants the set of all servers. */
function replicas(count: number, ...more: readonly string[]): readonly string[] {
  return ['Replica', 'Crashable', ...more].map((name) => `${name} = ${setOf('r', count)}`);
}

/**
 * The constants of a cluster whose first voters own the low ballots, as on servers, and whose
 * voters can have any number.
 */
function cluster(count: number, voters: number, reads: number): readonly string[] {
  const changes = times(2 * count - 1, (k) => `c${k + 1}`);
  return [
    ...replicas(count, 'Compacting', 'Successor'),
    `FirstVoters = ${setOf('r', voters)}`,
    `Value = {v1, v2, ${changes.join(', ')}}`,
    `Read = ${setOf('q', reads)}`,
    'Order <- FirstVotersLead',
    'SortedReplicas <- AllReplicas',
    'NameCodes <- SpelledCodes',
    'Change <- FirstOrLast',
    'Base <- SnapshotSlot',
    'Input <- AnyInput',
    'MaxSlot = 400',
    'MaxInbox = 10',
  ];
}

const RARE_EVENTS = ['ElectionTimeout', 'Restart', 'QuorumTimeout'];
const RARE_CHANGES = [...RARE_EVENTS, 'TransferLeadership', 'ChangeVoters', 'RemoveServer'];
const RARE_ACTIONS = ['Phase1a', 'Restart', 'LoseQuorum'];
const RARE_EXTENDED = [...RARE_ACTIONS.map((type) => `Do${type}`), 'Lose'];

/**
 * A run of a large cluster commits next to nothing within its budget, so the runs are left to the
 * smaller clusters.
 */
const NO_RUNS = { count: 0, depth: 0 };

const SERVER = 'models/MCMultiPaxosExtended_step_server.cfg';

export const multiPaxosExtendedStepWide: MultiPaxosWide = wideOf(
  restingState,
  { messages: MESSAGES, turn: 1 },
  [
    {
      name: 'wide_server',
      config: SERVER,
      constants: [...cluster(5, 4, 4), 'Alpha = 32', 'MaxEntries = 16', 'FollowerReads = TRUE'],
      far: NO_RUNS,
      generated: 38,
    },
    {
      name: 'wide_options',
      config: SERVER,
      constants: [
        ...cluster(4, 3, 4),
        'AcceptQuorum = 2',
        'FollowerReads = TRUE',
        'ChunkSize = 3',
        'MaxRetained = 4',
      ],
      far: { count: 1, depth: 240, rare: [...RARE_CHANGES, 'Lose'] },
      generated: 40,
    },
  ],
);

export const multiPaxosExtendedWide: MultiPaxosWide = wideOf(
  anyState,
  { messages: MESSAGES, turn: 2 },
  [
    {
      name: 'wide_nine',
      config: SERVER,
      // With `CheckQuorum`, each server would have an action for each of 512 sets.
      constants: [
        ...cluster(9, 7, 5),
        'Alpha = 4',
        'MaxEntries = 5',
        'CheckQuorum = FALSE',
        'ChunkSize = 2',
        'MaxRetained = 11',
      ],
      far: NO_RUNS,
      generated: 48,
    },
    {
      name: 'wide_flexible',
      config: SERVER,
      constants: [
        ...cluster(6, 6, 7),
        'Alpha = 11',
        'MaxEntries = 3',
        'AcceptQuorum = 3',
        'FollowerReads = TRUE',
        'MaxRetained = 2',
      ],
      far: NO_RUNS,
      generated: 40,
    },
    {
      name: 'wide_runs',
      config: SERVER,
      constants: [
        ...cluster(3, 3, 4),
        'Input <- OneEach',
        'FollowerReads = TRUE',
        'ChunkSize = 2',
        'MaxRetained = 1',
      ],
      far: { count: 1, depth: 200, rare: RARE_EXTENDED },
      generated: 0,
    },
  ],
);

const MEMBERS = 'models/MCMultiPaxosMembers_walks.cfg';

export const membersWide: MultiPaxosWide = wideOf(anyState, { messages: MESSAGES / 4, turn: 2 }, [
  {
    name: 'wide',
    config: MEMBERS,
    constants: [
      ...replicas(4, 'Compacting', 'Successor'),
      `FirstVoters = ${setOf('r', 4)}`,
      'Change <- LearnsAndVotes',
      'MaxBallot = 6',
    ],
    far: { count: 1, depth: 40, rare: RARE_ACTIONS },
    generated: 35,
  },
]);

export const membersStepWide: MultiPaxosWide = wideOf(
  restingState,
  { messages: FEW_MESSAGES, turn: 0 },
  [
    {
      name: 'wide',
      config: MEMBERS,
      constants: [
        'Read = {q1, q2}',
        'Change <- TwoOrThree',
        'Alpha = 1',
        'MaxBallot = 6',
        'MaxSlot = 8',
      ],
      far: { count: 1, depth: 24, rare: RARE_CHANGES },
      generated: 40,
    },
  ],
);

const SNAPSHOTS = 'models/MCMultiPaxosSnapshots_walks.cfg';
const PAIR = [...replicas(2, 'Compacting'), 'Order <- TwoLead', 'MaxBallot = 4'];

export const snapshotsWide: MultiPaxosWide = wideOf(anyState, { messages: MESSAGES / 2, turn: 1 }, [
  {
    name: 'wide',
    config: SNAPSHOTS,
    constants: [...PAIR, 'MaxSlot = 80', 'MaxEntries = 16'],
    far: { count: 1, depth: 100, rare: RARE_ACTIONS },
    generated: 40,
  },
]);

export const snapshotsStepWide: MultiPaxosWide = wideOf(
  restingState,
  { messages: FEW_MESSAGES, turn: 2 },
  [
    {
      name: 'wide',
      config: SNAPSHOTS,
      constants: PAIR,
      far: { count: 1, depth: 24, rare: RARE_EVENTS },
      generated: 10,
    },
  ],
);

const CORE = 'models/MCMultiPaxos_step_walks.cfg';

export const multiPaxosWide: MultiPaxosWide = wideOf(
  anyState,
  { messages: MESSAGES / 2, turn: 0 },
  [
    {
      name: 'wide',
      config: CORE,
      constants: [...replicas(8), 'MaxBallot = 6'],
      far: NO_RUNS,
      generated: 30,
    },
    {
      name: 'wide_runs',
      config: CORE,
      constants: [...replicas(3), 'MaxBallot = 6'],
      far: { count: 1, depth: 80, rare: RARE_ACTIONS },
      generated: 0,
    },
  ],
);

/**
 * MultiPaxos.tla's rules require a heartbeat after any event, unless the same heartbeat is in
 * flight. So their states have those, and never lose them.
 */
const announcedState: StateOf = (draw, c, messages) => {
  const state = restingState(draw, c, messages);
  return { ...state, network: asNetwork([...state.network, ...announcements(state)]) };
};

export const multiPaxosStepWide: MultiPaxosWide = {
  ...wideOf(announcedState, { messages: MESSAGES, turn: 1 }, [
    {
      name: 'wide_alone',
      config: CORE,
      constants: [...replicas(1), 'Order <- OneLeads'],
      far: { count: 1, depth: 60, rare: RARE_EVENTS },
      generated: 10,
    },
    {
      name: 'wide_flexible',
      config: CORE,
      constants: [...replicas(7), 'MaxBallot = 6', 'AcceptSize = 3', 'PrepareSize = 5'],
      far: NO_RUNS,
      generated: 15,
    },
  ]),
  lose: (state, isOld) => {
    const kept = announcements(state);
    return withoutOld(state, (m) => isOld(m) && !kept.some((other) => compare(other, m) === 0));
  },
};
