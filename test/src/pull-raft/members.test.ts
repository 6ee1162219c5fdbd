/** Membership changes in a running replica set. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compare, countIn } from '../../../src/core/index.ts';
import {
  actions,
  type ConfigRequest,
  type ConfigResponse,
  decode,
  decodeDurable,
  type Members,
  nextMembers,
  type PullRaftConfig,
  type PullRaftEvent,
  type PullRaftInput,
  type PullRaftMessage,
  plan,
  type RunningMember,
  runningProtocol,
  step,
  whyRefused,
} from '../../../src/pull-raft/index.ts';
import { RunningCluster } from '../running.ts';
import { c, entries, position, primary, requestVote, secondary } from './make.ts';

/** Five servers, of which three are members at first. */
const five: PullRaftConfig = { ...c, servers: ['s1', 's2', 's3', 's4', 's5'], members: c.voters };

type Event = Exclude<PullRaftEvent, { readonly type: 'Receive' }>;

/** s1 leads the others, and has committed the first entry of its term. */
function started(
  config = five,
): RunningCluster<PullRaftConfig, RunningMember, PullRaftMessage, PullRaftInput, Event, unknown> {
  const { init, restart, durable } = runningProtocol;
  const again = (constants: PullRaftConfig, i: string, x: unknown): RunningMember =>
    restart(constants, i, decodeDurable(x) ?? expect.unreachable());
  const cluster = new RunningCluster<
    PullRaftConfig,
    RunningMember,
    PullRaftMessage,
    PullRaftInput,
    Event,
    unknown
  >(config, config.servers, {
    init,
    durable,
    restart: again,
    step,
    plan,
  });
  cluster.on('s1', { type: 'ElectionTimeout' });
  return cluster;
}

const config = { voters: ['s1', 's2'], learners: ['s4'], version: 3, term: 2 };
const request: ConfigRequest = { type: 'ConfigRequest', to: 's1', from: 's2', term: 2, config };
const response: ConfigResponse = {
  type: 'ConfigResponse',
  to: 's1',
  from: 's2',
  term: 2,
  config: { version: 3, term: 2 },
};

describe('decoding configurations', () => {
  it('messages and durable state with a configuration survive a JSON round trip', () => {
    for (const m of [request, response]) expect(decode(JSON.parse(JSON.stringify(m)))).toEqual(m);
    const asked = requestVote(2, position(1, 1), { config: { version: 2, term: 1 } });
    expect(decode(JSON.parse(JSON.stringify(asked)))).toEqual(asked);
    const durable = { currentTerm: 2, votedFor: 's1', log: entries(1), rollbackId: 0, config };
    expect(decodeDurable(JSON.parse(JSON.stringify(durable)))).toEqual(durable);
  });

  it('the decoders reject an invalid configuration, such as one without voters', () => {
    const wrong = [
      { voters: [] },
      { voters: ['s2', 's1'] },
      { learners: ['s1'] },
      { version: 0 },
      { term: -1 },
      { more: 1 },
    ];
    for (const change of wrong) {
      const bad = { ...config, ...change };
      expect(decode({ ...request, config: bad })).toBeUndefined();
      expect(
        decodeDurable({ currentTerm: 2, votedFor: 's1', log: [], rollbackId: 0, config: bad }),
      ).toBeUndefined();
    }
    expect(decode({ ...response, config })).toBeUndefined();
    expect(decode({ ...requestVote(2), config })).toBeUndefined();
  });
});

describe('before the first change', () => {
  it('members neither send nor store a membership configuration as long as the membership has never changed', () => {
    const cluster = started();
    cluster.on('s1', { type: 'ClientRequest', v: 'x' });
    cluster.crash('s1');
    cluster.on('s2', { type: 'ElectionTimeout' });
    expect(cluster.state('s2')).toMatchObject({ state: 'Primary', currentTerm: 2 });
    expect(cluster.story.filter((text) => text.includes('Config'))).toEqual([]);
    for (const i of five.servers) expect(cluster.state(i)).not.toHaveProperty('config');
    // A server that is not a member yet receives no messages.
    expect(cluster.state('s4').currentTerm).toBe(0);
  });
});

describe('membership changes', () => {
  it('an entry that is waiting for an unreachable voter is committed as soon as that voter is removed', () => {
    const cluster = started({ ...five, voters: ['s1', 's2'], members: ['s1', 's2'] });
    cluster.on('s1', { type: 'AddLearner', j: 's3' });
    for (const j of ['s2', 's3']) cluster.cutOff.add(j);
    cluster.on('s1', { type: 'ClientRequest', v: 'x' });
    expect(cluster.state('s1').commitPoint.index).toBe(1);
    cluster.on('s1', { type: 'RemoveServer', j: 's2' });
    expect(cluster.state('s1').commitPoint.index).toBe(2);
  });

  it('a server joins as a learner and becomes a voter, and every member gets the new configuration', () => {
    const cluster = started();
    cluster.on('s1', { type: 'AddLearner', j: 's4' });
    expect(cluster.state('s4')).toMatchObject({
      config: { voters: ['s1', 's2', 's3'], learners: ['s4'], version: 2, term: 1 },
      commitPoint: { index: 1 },
    });
    cluster.on('s1', { type: 'AddServer', j: 's4' });
    for (const i of ['s1', 's2', 's3', 's4'])
      expect(cluster.state(i).config).toEqual({
        voters: ['s1', 's2', 's3', 's4'],
        learners: [],
        version: 3,
        term: 1,
      });
    expect(cluster.state('s1')).not.toHaveProperty('wanted');
    cluster.crash('s4');
    expect(cluster.state('s4').config).toMatchObject({ version: 3 });
  });

  it('a primary refuses to promote a learner that has never responded or is more than 64 entries behind', () => {
    const few = { ...five, maxEntries: 1 };
    const begins = (writes: number, after: string): boolean => {
      const cluster = started(few);
      if (after === 'nothing') cluster.cutOff.add('s4');
      cluster.on('s1', { type: 'AddLearner', j: 's4' });
      cluster.cutOff.add('s4');
      for (let n = 0; n < writes; n++) cluster.on('s1', { type: 'ClientRequest', v: `${n}` });
      cluster.on('s1', { type: 'AddServer', j: 's4' });
      return cluster.state('s1').config?.voters.includes('s4') === true;
    };
    expect([
      begins(3, 'the first entry'),
      begins(64, 'the first entry'),
      begins(65, 'the first entry'),
      begins(0, 'nothing'),
    ]).toEqual([true, true, false, false]);
  });

  it('a membership change is undone if a server that never received it becomes primary', () => {
    const cluster = started();
    cluster.on('s1', { type: 'AddLearner', j: 's4' });
    for (const i of ['s2', 's3']) cluster.cutOff.add(i);
    cluster.on('s1', { type: 'RemoveServer', j: 's3' });
    expect(cluster.state('s1').config).toMatchObject({ voters: ['s1', 's2'], version: 3 });
    cluster.cutOff.clear();
    cluster.cutOff.add('s1');
    cluster.on('s2', { type: 'ElectionTimeout' });
    cluster.cutOff.clear();
    cluster.on('s2', { type: 'HeartbeatTimeout' });
    for (const i of ['s1', 's2', 's3'])
      expect(cluster.state(i).config).toEqual({
        voters: ['s1', 's2', 's3'],
        learners: ['s4'],
        version: 2,
        term: 2,
      });
    expect(cluster.state('s1')).not.toHaveProperty('wanted');
  });

  it("a partitioned primary's attempt to add a learner has no effect once another primary is elected", () => {
    const cluster = started();
    for (const i of ['s2', 's3']) cluster.cutOff.add(i);
    cluster.on('s1', { type: 'AddLearner', j: 's4' });
    expect(cluster.state('s1')).toMatchObject({
      config: { learners: [], version: 1, term: 1 },
      heldBy: ['s1'],
      wanted: { learners: ['s4'] },
    });
    cluster.cutOff.clear();
    cluster.cutOff.add('s1');
    cluster.on('s2', { type: 'ElectionTimeout' });
    expect(cluster.state('s2')).not.toHaveProperty('config');
    cluster.cutOff.clear();
    cluster.on('s2', { type: 'HeartbeatTimeout' });
    for (const i of ['s1', 's2', 's3'])
      expect(cluster.state(i).config).toEqual({
        voters: ['s1', 's2', 's3'],
        learners: [],
        version: 1,
        term: 2,
      });
  });

  it('a candidate that receives a new configuration discards its votes and becomes a secondary', () => {
    const { state: candidate } = step(
      { ...five, dryRun: false },
      's2',
      runningProtocol.init(five, 's2'),
      { type: 'ElectionTimeout' },
    );
    expect(candidate).toMatchObject({ state: 'Candidate', votesGranted: ['s2'], currentTerm: 1 });
    const alone = { voters: ['s2'], learners: [], version: 3, term: 1 };
    const told = step(five, 's2', candidate, {
      type: 'Receive',
      m: { ...request, to: 's2', from: 's1', term: 1, config: alone },
    });
    expect(told.state).toMatchObject({
      state: 'Secondary',
      votesGranted: [],
      currentTerm: 1,
      votedFor: 's2',
      config: alone,
    });
  });

  it('a removed member learns of its removal when it runs for election', () => {
    const cluster = started();
    cluster.cutOff.add('s3');
    cluster.on('s1', { type: 'RemoveServer', j: 's3' });
    cluster.cutOff.clear();
    expect(cluster.state('s3')).not.toHaveProperty('config');
    cluster.on('s3', { type: 'ElectionTimeout' });
    expect(cluster.state('s3')).toMatchObject({ config: { voters: ['s1', 's2'] }, currentTerm: 1 });
    expect(cluster.state('s1')).toMatchObject({ state: 'Primary', currentTerm: 1 });
  });

  it('a primary that removes itself steps down, and another server becomes primary', () => {
    const cluster = started();
    cluster.on('s1', { type: 'RemoveServer', j: 's1' });
    cluster.on('s1', { type: 'HeartbeatTimeout' });
    expect(cluster.state('s1').state).toBe('Secondary');
    const [leader] = ['s2', 's3'].filter((i) => cluster.state(i).state === 'Primary');
    expect(cluster.state(leader ?? '').config).toMatchObject({ voters: ['s2', 's3'], term: 2 });
  });

  it('a primary refuses to remove a voter until it knows that a majority has the committed entries', () => {
    const known = { s1: position(0, 0), s2: position(2, 1), s3: position(0, 0) };
    const wide = { voters: ['s1', 's2', 's3', 's4'], learners: [], version: 3, term: 2 };
    const s = primary(2, {
      log: entries(2),
      commitPoint: position(2, 1),
      config: wide,
      heldBy: wide.voters,
      lastPosition: known,
    });
    const leader: RunningMember = { ...s, primary: undefined, waiting: [] };
    const change = { type: 'RemoveServer', j: 's4' } as const;
    expect(whyRefused(five, 's1', leader, change)).toBe(
      'a majority of the voters has not reported yet what is committed',
    );
    expect(step(five, 's1', leader, change)).toEqual({ state: leader, send: [], taken: [] });
    const heard = { ...leader, lastPosition: { ...known, s3: position(2, 1) } };
    expect(step(five, 's1', heard, change).state.config).toMatchObject({
      voters: ['s1', 's2', 's3'],
      version: 4,
    });
  });

  it('a primary cannot change the membership until a majority has both the committed entries and the current configuration', () => {
    const s = primary(2, {
      log: entries(2, 2),
      commitPoint: position(2, 1),
      config,
      heldBy: ['s1', 's2'],
    });
    const wanted: Members = { voters: ['s1', 's2'], learners: [] };
    expect(actions.Reconfigure(five, 's1', s, wanted)).toBeUndefined();
    const known = { ...s, lastPosition: { ...s.lastPosition, s2: position(2, 1) } };
    expect(actions.Reconfigure(five, 's1', known, wanted)?.state.config).toEqual({
      ...wanted,
      version: 4,
      term: 2,
    });
    expect(actions.Reconfigure(five, 's1', { ...known, heldBy: ['s1'] }, wanted)).toBeUndefined();
    expect(
      actions.Reconfigure(five, 's1', secondary({ config, heldBy: [] }), wanted),
    ).toBeUndefined();
  });
});

/** Every majority of these members. */
function majorities(all: readonly string[]): readonly (readonly string[])[] {
  const sets: (readonly string[])[] = [[]];
  for (const j of all) sets.push(...sets.map((S) => [...S, j]));
  return sets.filter((S) => 2 * S.length > all.length);
}

describe('changing several voters', () => {
  const some = fc.subarray(['s1', 's2', 's3', 's4', 's5', 's6'], { minLength: 1 });

  it('a change of several voters is split into steps so that the majorities before and after each step overlap', () => {
    fc.assert(
      fc.property(some, some, (before, after) => {
        const wanted: Members = { voters: after, learners: [] };
        let now: Members = { voters: before, learners: after.filter((j) => !before.includes(j)) };
        for (let steps = 0; compare(now, wanted) !== 0; steps++) {
          const next = nextMembers(now, wanted);
          const overlap = majorities(now.voters).every((Q) =>
            majorities(next.voters).every((R) => countIn(Q, R) > 0),
          );
          expect([overlap, next.voters.length > 0, steps < 12]).toEqual([true, true, true]);
          now = next;
        }
      }),
    );
  });
});

it('a retired primary sends its configuration only to a server that has its log and lacks that', () => {
  const retired: RunningMember = {
    ...runningProtocol.init(c, 's1'),
    currentTerm: 2,
    votedFor: 's1',
    log: entries(2, 2),
    config: { ...config, voters: ['s2'], learners: [] },
    heldBy: [],
  };
  const tells = (s: RunningMember, index: number): boolean => {
    const m = {
      type: 'PullEntriesRequest',
      to: 's1',
      from: 's2',
      term: 0,
      index,
      exclusive: true,
    } as const;
    return plan(c, 's1', s, { type: 'Receive', m }).some(({ type }) => type === 'SendConfig');
  };
  expect(tells(retired, 2)).toBe(true);
  expect(tells(retired, 1)).toBe(false);
  expect(tells({ ...retired, heldBy: ['s2'] }, 2)).toBe(false);
  expect(tells({ ...retired, votedFor: undefined }, 2)).toBe(false);
});
