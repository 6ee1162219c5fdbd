/**
 * Tests the events of running servers, from the first timeout until all members know that an entry
 * is committed.
 */
import { describe, expect, it } from 'vitest';
import { mapValues, type Observed, type System } from '../../../src/core/index.ts';
import {
  type ObservedPullRaft,
  type PullRaftConfig,
  type PullRaftDurable,
  type PullRaftEvent,
  type PullRaftHistory,
  type PullRaftInput,
  type PullRaftMessage,
  type PullRaftModelConfig,
  plan,
  pullRaftStep,
  pullRaftStepObserver,
  type RunningMember,
  runningProtocol,
  step,
} from '../../../src/pull-raft/index.ts';
import { observed, systemModel } from '../../../src/system/index.ts';
import { deepFreeze } from '../freeze.ts';
import { RunningCluster } from '../running.ts';
import { walkUntil } from '../walk.ts';
import { entries, heartbeat, position, secondary } from './make.ts';
import { config, replicaSet, servers } from './models.ts';
import { violated } from './properties.ts';

class Cluster extends RunningCluster<
  PullRaftConfig,
  RunningMember,
  PullRaftMessage,
  PullRaftInput,
  PullRaftEvent,
  PullRaftDurable
> {
  private readonly servers: readonly string[];

  constructor(c: PullRaftConfig) {
    super(c, c.servers, { ...runningProtocol, step, plan });
    this.servers = c.servers;
  }

  commits(): readonly number[] {
    return this.servers.map((i) => this.state(i).commitPoint.index);
  }
}

/** With two members, the order of the actions is fixed. */
const pair: PullRaftConfig = { ...replicaSet, servers: ['s1', 's2'], voters: ['s1', 's2'] };

/** s1 is primary. */
function led(c: PullRaftConfig): Cluster {
  const cluster = new Cluster(c);
  cluster.on('s1', { type: 'ElectionTimeout' });
  cluster.take();
  return cluster;
}

describe('a replica set', () => {
  it('after an election timeout in a two-member cluster, one server becomes primary and commits its first entry (the paper, elections)', () => {
    const two = new Cluster({ ...pair, dryRun: false });
    two.on('s1', { type: 'ElectionTimeout' });
    expect(two.take()).toEqual([
      's1 Timeout',
      's2 UpdateTerm',
      's2 HandleRequestVoteRequest',
      's1 HandleRequestVoteResponse',
      's1 BecomePrimary',
      's1 WriteFirstEntry',
      's1 Heartbeat',
      's2 HandleHeartbeatRequest',
      's2 ChooseSyncSource',
      's2 PullEntries',
      's1 HandleHeartbeatResponse',
      's1 HandlePullEntriesRequest',
      's2 HandlePullEntriesResponse',
      's2 UpdatePosition',
      's2 GetMore',
      's1 HandleUpdatePositionRequest',
      's1 AdvanceCommitPoint',
    ]);
    expect([two.state('s1').primary, two.state('s2').primary]).toEqual([undefined, 's1']);
  });

  it('in a two-member replica set, a write commits as soon as the secondary has pulled and acknowledged it (the paper, pulling)', () => {
    const two = led(pair);
    two.on('s1', { type: 'ClientRequest', v: 'x' });
    expect(two.take()).toEqual([
      's1 ClientRequest',
      's1 HandlePullEntriesRequest',
      's2 HandlePullEntriesResponse',
      's2 UpdatePosition',
      's2 GetMore',
      's1 HandleUpdatePositionRequest',
      's1 AdvanceCommitPoint',
    ]);
    expect(two.commits()).toEqual([2, 1]);
    two.on('s1', { type: 'HeartbeatTimeout' });
    expect(two.commits()).toEqual([2, 2]);
  });

  it('replication resumes after lost messages and after a server crashes (the paper, catch-up)', () => {
    const three = led(replicaSet);
    for (const lost of ['s2', 's3']) three.cutOff.add(lost);
    three.on('s1', { type: 'ClientRequest', v: 'x' });
    three.cutOff.clear();
    expect(three.commits()).toEqual([1, 0, 0]);
    for (const i of ['s2', 's3', 's1']) three.on(i, { type: 'HeartbeatTimeout' });
    expect(three.commits()).toEqual([2, 2, 2]);
    three.crash('s2');
    three.on('s1', { type: 'ClientRequest', v: 'y' });
    three.on('s1', { type: 'HeartbeatTimeout' });
    expect(three.state('s2').log).toEqual(three.state('s1').log);
    expect(three.commits()).toEqual([3, 3, 3]);
  });

  it('a deposed primary rolls back the entries that no other server has (the paper, rollback)', () => {
    const three = led(replicaSet);
    three.cutOff.add('s1');
    for (const v of ['a', 'b', 'c']) three.on('s1', { type: 'ClientRequest', v });
    three.on('s2', { type: 'ElectionTimeout' });
    three.on('s2', { type: 'ClientRequest', v: 'x' });
    three.cutOff.clear();
    three.on('s2', { type: 'HeartbeatTimeout' });
    expect(three.state('s1').rollbackId).toBe(3);
    expect(three.state('s1').log).toEqual(three.state('s2').log);
    three.on('s2', { type: 'HeartbeatTimeout' });
    expect(three.commits()).toEqual([3, 3, 3]);
  });

  it('a primary answers a read once a round of heartbeats has confirmed its leadership (thesis 6.4)', () => {
    const three = led(replicaSet);
    three.on('s1', { type: 'ClientRead', r: 'r1' });
    expect(three.toClients).toEqual([]);
    three.on('s1', { type: 'HeartbeatTimeout' });
    expect(three.toClients).toEqual([
      { type: 'ReadResponse', from: 's1', term: 0, read: 'r1', index: 1 },
    ]);
  });

  it('a primary transfers leadership to an up-to-date server (thesis 3.10)', () => {
    const three = led(replicaSet);
    three.on('s1', { type: 'TransferLeadership', j: 's2' });
    expect(three.state('s2')).toMatchObject({ state: 'Primary', currentTerm: 2 });
    expect(three.state('s1')).toMatchObject({
      state: 'Secondary',
      syncSource: 's2',
      primary: 's2',
    });
  });
});

describe('a single-member replica set (the paper, commit)', () => {
  it('a single server commits writes and answers reads immediately', () => {
    const one = led({ ...replicaSet, servers: ['s1'], voters: ['s1'] });
    one.on('s1', { type: 'ClientRequest', v: 'x' });
    one.on('s1', { type: 'ClientRead', r: 'r1' });
    expect(one.commits()).toEqual([2]);
    expect(one.toClients).toEqual([
      { type: 'ReadResponse', from: 's1', term: 0, read: 'r1', index: 2 },
    ]);
  });
});

describe('invalid events (Raft, section 5.1)', () => {
  it('a secondary ignores client requests, misaddressed messages and messages from unknown servers', () => {
    const s1 = deepFreeze(runningProtocol.init(replicaSet, 's1'));
    const m = { type: 'StepUpRequest', to: 's1', from: 's2', term: 0 } as const;
    const events: readonly PullRaftEvent[] = [
      { type: 'ClientRequest', v: 'x' },
      { type: 'ClientRead', r: 'r1' },
      { type: 'HeartbeatTimeout' },
      ...[...servers, 'stranger'].map((j) => ({ type: 'TransferLeadership', j }) as const),
      { type: 'Receive', m: { ...m, to: 's2' } },
      { type: 'Receive', m: { ...m, from: 'constructor' } },
      { type: 'Receive', m: { type: 'ReadResponse', from: 's2', term: 0, read: 'r1', index: 0 } },
    ];
    for (const event of events)
      expect(step(replicaSet, 's1', s1, event)).toEqual({ state: s1, send: [], taken: [] });
  });
});

type Running = Observed<System<RunningMember, PullRaftMessage>, PullRaftHistory>;

/** Removes the fields that the specification does not have. */
function specified(s: Running): ObservedPullRaft {
  return {
    ...s,
    processes: mapValues(s.processes, ({ primary: _, waiting: __, ...member }) => member),
  };
}

describe('random walks (Raft, Figure 3)', () => {
  it('the specification’s properties hold after every event when members handle random timeouts, requests and messages', () => {
    // Dry runs are off, because TermNeedsMajority reads the state just before a candidacy, which
    // lies inside an event.
    const some = config({ dryRun: false });
    const c: PullRaftModelConfig = deepFreeze({
      ...some,
      bounds: {
        ...some.bounds,
        electable: Array.from({ length: 12 }, () => servers),
        maxIndex: 16,
      },
    });
    const types = [
      'Receive',
      'ElectionTimeout',
      'HeartbeatTimeout',
      'ClientRequest',
      'ClientRead',
      'TransferLeadership',
      'Restart',
    ];
    const fired = walkUntil(
      {
        model: observed(systemModel(pullRaftStep, c), pullRaftStepObserver(c)),
        weights: {
          ElectionTimeout: 1,
          Restart: 1,
          HeartbeatTimeout: 10,
          TransferLeadership: 40,
          ClientRead: 40,
          Receive: 200,
        },
        violated: (s, t) => violated(c, specified(s), specified(t)),
        steps: 100,
        numRuns: 5,
      },
      types,
      3,
    );
    for (const type of types) expect(fired.get(type) ?? 0, type).toBeGreaterThan(3);
  });
});

describe('a server with an entry that its primary has lost', () => {
  it("a secondary sends a new pull request if a heartbeat shows that its last entry conflicts with the primary's (the paper, rollback)", () => {
    const state = {
      ...secondary({ currentTerm: 5, log: entries(1, 4), syncSource: 's2', cursor: 0 }),
      primary: 's2',
      waiting: [],
    };
    const asks = (last: Parameters<typeof heartbeat>[1]): boolean =>
      step(replicaSet, 's1', state, { type: 'Receive', m: heartbeat(5, last) }).send.some(
        (m) => m.type === 'PullEntriesRequest' && !m.exclusive,
      );
    expect([position(5, 2), position(5, 3), position(4, 2)].map(asks)).toEqual([
      true,
      false,
      false,
    ]);
  });
});
