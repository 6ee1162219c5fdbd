/**
 * The property-based tests of pull-based Raft. Each model costs a compilation, so the modules share
 * the sizes and the switches between them.
 */

import type {
  PullRaftModelConfig,
  PullRaftState,
  RunningMember,
  reconfig,
} from '../../../src/pull-raft/index.ts';
import { asNames, type Wide, type WideModel } from '../../index.ts';
import type { WideModels } from '../common/modules.ts';
import { varied } from '../common/varied.ts';
import { setOf, times } from '../common/wide.ts';
import { reconfigConfig } from './reconfig.ts';
import { memberOf } from './wide-members.ts';
import { runningMemberOf } from './wide-running.ts';
import { replicaSetOf } from './wide-sets.ts';
import {
  type AnyMember,
  isPossible,
  type MemberOf,
  type State,
  stateOf,
  withoutOldMessages,
} from './wide-states.ts';

/** The constants of a model by name. A text that starts with `<-` names a definition. */
type Constants = Readonly<Record<string, string | number | boolean>>;

function assignments(constants: Constants): readonly string[] {
  return Object.entries(constants).map(([name, value]) => {
    const text = typeof value === 'boolean' ? String(value).toUpperCase() : String(value);
    return text.startsWith('<-') ? `${name} ${text}` : `${name} = ${text}`;
  });
}

/**
 * The configuration that the models of a specification start from, and their constants with a given
 * set of servers.
 */
interface Family {
  readonly config: string;
  readonly constants: (all: string) => Constants;
}

/** These are the settings of running servers. A model lists only its differences from them. */
const CORE: Family = {
  config: 'models/MCPullRaft_walks.cfg',
  constants: (all) => ({
    Server: all,
    Voter: all,
    Heartbeating: all,
    Crashable: all,
    Successor: all,
    SyncFrom: '<- FromAnyone',
    Electable: '<- AnyVoterOften',
    LastElection: 26,
    Value: setOf('v', 2),
    Read: setOf('r', 4),
    PositionTerm: true,
    ReturningMembers: true,
    SourceTermChecked: false,
    Chaining: true,
    DryRun: true,
    Cursor: true,
    CheckQuorum: true,
    MaxEntries: 16,
    MaxIndex: 1000,
  }),
};

const SYNC: Family = {
  config: 'models/MCPullRaftInitialSync_small.cfg',
  constants: (all) => ({ ...CORE.constants(all), Compacting: all }),
};

const CHANGING: Constants = { MaxVersion: 100_000, Overlap: '<- LeavesNoMajority' };

const MEMBERS: Family = {
  config: 'models/MCPullRaftReconfig_step_walks.cfg',
  constants: (all) => ({ ...SYNC.constants(all), ...CHANGING }),
};

/**
 * A server that takes single actions would otherwise change its source all the time, and a long
 * random walk would commit nothing.
 */
const ONE_SOURCE: Constants = { SyncFrom: '<- TowardsFirst' };

interface Size {
  readonly servers: number;
  /** The number of steps in the model's one long random walk. */
  readonly depth: number;
  readonly generated: number;
  readonly constants: Constants;
}

/** @param rare the actions that undo progress */
function models(
  { config, constants }: Family,
  rare: readonly string[],
  ...sizes: readonly Size[]
): readonly WideModel[] {
  return sizes.map((size) => ({
    name: `wide_${size.servers}`,
    config,
    constants: assignments({ ...constants(setOf('s', size.servers)), ...size.constants }),
    far: { count: 1, depth: size.depth, rare },
    generated: size.generated,
  }));
}

/** Heartbeats undo nothing, but they are always possible, and would crowd out elections. */
const RARE_ACTIONS = [
  'Restart',
  'Timeout',
  'StepDown',
  'LoseQuorum',
  'LeaveSyncSource',
  'Heartbeat',
];
const RARE_EVENTS = [
  'Restart',
  'ElectionTimeout',
  'TransferLeadership',
  'QuorumTimeout',
  'HeartbeatTimeout',
];

type WideOf<S> = WideModels<PullRaftModelConfig, State<S>>;

/** @param turn selects the names of the first model */
function wide<S extends AnyMember>(
  member: MemberOf<S>,
  turn: number,
  all: readonly WideModel[],
): WideOf<S> {
  return {
    models: varied('pull-raft', all, turn),
    isPossible,
    lose: withoutOldMessages,
    state: (draw, c, code) => stateOf(draw, c, draw.pick(code.init()), member),
  };
}

const actingMemberOf: MemberOf<PullRaftState> = (draw, past, i) => memberOf(draw, past, i, false);

/**
 * Only a small cluster can afford terms beyond 2^10, where the numbers of rounds wrap around, and
 * batches that are longer than a chunk.
 */
export const pullRaftWide: WideOf<PullRaftState> = wide(
  actingMemberOf,
  0,
  models(CORE, RARE_ACTIONS, {
    servers: 2,
    depth: 60,
    generated: 60,
    constants: {
      LastElection: 1040,
      Read: setOf('r', 40),
      MaxEntries: 70,
      SourceTermChecked: true,
    },
  }),
);

export const pullRaftStepWide: WideOf<RunningMember> = wide(
  runningMemberOf,
  1,
  models(CORE, RARE_EVENTS, {
    servers: 8,
    depth: 100,
    generated: 10,
    constants: {
      Voter: setOf('s', 7),
      DryRun: false,
    },
  }),
);

export const pullRaftSyncWide: WideOf<PullRaftState> = wide(
  actingMemberOf,
  2,
  models(SYNC, RARE_ACTIONS, {
    servers: 4,
    depth: 160,
    generated: 30,
    constants: {
      ...ONE_SOURCE,
      Voter: setOf('s', 3),
      MaxRetained: 3,
      MaxEntries: 5,
      PositionTerm: false,
    },
  }),
);

export const pullRaftSyncStepWide: WideOf<RunningMember> = wide(
  runningMemberOf,
  1,
  models(
    SYNC,
    RARE_EVENTS,
    { servers: 1, depth: 80, generated: 12, constants: { MaxRetained: 33 } },
    {
      servers: 3,
      depth: 120,
      generated: 24,
      constants: { MaxRetained: 10, Cursor: false, Chaining: false, Read: setOf('r', 12) },
    },
  ),
);

/** Voters of every number from 1 to 9, from both ends of the servers. */
const VOTER_SETS = times(
  9,
  (k) => `${setOf('s', k + 1)}, {${times(k + 1, (n) => `s${9 - n}`).join(', ')}}`,
);

export const pullRaftMembersWide: WideOf<PullRaftState> = wide(
  actingMemberOf,
  2,
  models(MEMBERS, RARE_ACTIONS, {
    servers: 9,
    depth: 60,
    generated: 26,
    constants: {
      ...ONE_SOURCE,
      // One voter needs no messages to commit, so even a short random walk changes the members.
      // Generated states have any number of voters.
      InitVoter: '{s1}',
      Wanted: '<- SomeOfAll',
      VoterSets: `{${VOTER_SETS.join(', ')}}`,
      Heartbeating: '{s1, s9}',
      // With these rules, hardly any generated server could get a vote.
      ReturningMembers: false,
    },
  }),
);

/**
 * A running primary may pass through any membership, and the specification has a step for each. So
 * these models have at most six servers.
 */
export const pullRaftMembersStepWide: WideOf<RunningMember> = wide(
  runningMemberOf,
  0,
  models(
    MEMBERS,
    RARE_EVENTS,
    { servers: 4, depth: 120, generated: 26, constants: {} },
    // With short responses, a learner can be too far behind for a vote.
    {
      servers: 6,
      depth: 100,
      generated: 20,
      constants: { InitVoter: setOf('s', 5), MaxEntries: 2 },
    },
  ),
);

const RECONFIG: Family = {
  config: 'models/MCPullLogReconfig_walks.cfg',
  constants: (all) => ({ Server: all, ...CHANGING }),
};

export const pullRaftReconfigWide: Wide<reconfig.ReplicaSet, never> = {
  models: varied(
    'replica-set',
    models(RECONFIG, ['BecomePrimary'], {
      servers: 7,
      depth: 60,
      generated: 70,
      constants: { InitMembers: setOf('s', 4), MaxIndex: 20 },
    }),
  ),
  states: ({ constant, drawn }) => drawn((draw) => replicaSetOf(draw, reconfigConfig(constant))),
};

export const pullRaftArbitersWide: Wide<reconfig.ReplicaSet, never> = {
  models: varied(
    'replica-set',
    models({ ...RECONFIG, config: 'models/MCPullLogArbiters_walks.cfg' }, ['Elect', 'StepDown'], {
      servers: 5,
      depth: 40,
      generated: 50,
      constants: { InitMembers: setOf('s', 4), Arbiter: '{s2, s4}' },
    }),
    1,
  ),
  states: ({ constant, drawn }) =>
    drawn((draw) =>
      replicaSetOf(draw, { ...reconfigConfig(constant), arbiters: asNames(constant('Arbiter')) }),
    ),
};
