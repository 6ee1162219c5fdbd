/** Settings and inputs that a program may use, but that no model and no server has. */
import { expect, test } from 'vitest';
import { withCommand } from '../../src/multi-paxos/bounds.ts';
import * as multiPaxosConstants from '../../src/multi-paxos/constants.ts';
import * as multiPaxos from '../../src/multi-paxos/index.ts';
import * as paxos from '../../src/paxos/index.ts';
import { isWithinBounds } from '../../src/pull-raft/bounds.ts';
import * as pullConstants from '../../src/pull-raft/constants.ts';
import * as pull from '../../src/pull-raft/index.ts';
import * as raftConstants from '../../src/raft/constants.ts';
import * as raft from '../../src/raft/index.ts';

const alone: raft.RaftConfig = {
  servers: ['a', 'b'],
  initVoters: ['a'],
  initLearners: ['b'],
  preVote: true,
  noOp: true,
};
const run = (c: raft.RaftConfig, ...events: readonly raft.RaftEvent[]): raft.Taken =>
  events.reduce(
    ({ state }, event) => raft.step(c, 'a', state, event),
    raft.step(c, 'a', raft.protocol.init(c, 'a'), { type: 'ElectionTimeout' }),
  );
const requests = (count: number): readonly raft.RaftEvent[] =>
  Array.from({ length: count }, (_, n) => ({ type: 'ClientRequest', v: `${n}` }));

test("Raft's snapshot is what `condense` makes of the applied values", () => {
  const c = { ...alone, condense: (values: readonly string[]) => [values.join('+')] };
  const { state } = run(c, ...requests(3), { type: 'TakeSnapshot' });
  expect([state.snapshot.machine, state.machine]).toEqual([['0+1+2'], ['0+1+2']]);
});

test("a batch of Raft ends at the heartbeat's limit, or at 64 entries", () => {
  const sent = (limit: number) =>
    run({ ...alone, batching: true }, ...requests(99), {
      type: 'HeartbeatTimeout',
      entries: { b: limit },
    }).send.map((m) => m.type === 'AppendEntriesRequest' && m.entries.length);
  expect([sent(50), sent(1000)]).toEqual([[50], [64]]);
});

test('a leader of Raft without entries transfers leadership to a voter that it has met since its election', () => {
  const c = { ...alone, servers: ['a', 'b', 'c'], initVoters: ['a', 'b', 'c'], noOp: false };
  const leader: raft.RaftState = {
    ...raft.protocol.init({ ...c, servers: ['a', 'b'] }, 'a'),
    state: 'Leader',
    leaderId: 'a',
  };
  const { send } = raft.step(c, 'a', leader, { type: 'TransferLeadership', j: 'c' });
  expect(send).toContainEqual(expect.objectContaining({ type: 'TimeoutNowRequest', to: 'c' }));
});

test('a proposer of Paxos without input proposes nothing of its own', () => {
  const roles = { proposers: ['p'], acceptors: ['a'], learners: [], quorums: [['a']] };
  const c = { ...roles, ballots: [0], values: ['x'], owner: { 0: 'p' } };
  const promise = { type: '1b', acc: 'a', bal: 0, maxVBal: -1, maxVal: undefined } as const;
  const s = { role: 'proposer', bal: 0, phase: 'prepare', promises: [promise] } as const;
  const propose = (input: Record<string, string[]>) =>
    paxos.protocol.step({ ...c, input }, 'p', s, { type: 'Phase2a', v: 'x' })?.send;
  expect([propose({}), propose({ p: ['x'] })]).toEqual([undefined, [paxos.msg2a(0, 'x')]]);
});

test('MultiPaxos delivers a leadership transfer as a new ballot', () => {
  const m = { type: 'HandOver', to: 'b', from: 'a', bal: 1 } as const;
  expect(multiPaxos.delivery(m)).toEqual({ type: 'Phase1a', m });
});

test('pull-based Raft gives no reason against a change that it accepts', () => {
  const rules = { positionTerm: true, sourceTermChecked: false, dryRun: true };
  const c = { servers: ['a', 'b'], voters: ['a'], chaining: true, cursor: true, ...rules };
  const start = pull.runningProtocol.init(c, 'a');
  const { state } = pull.step(c, 'a', start, { type: 'ElectionTimeout' });
  expect(pull.whyRefused(c, 'a', state, { type: 'AddLearner', j: 'b' })).toBeUndefined();
});

test('the decoders of pull-based Raft refuse a disk or a configuration with a wrong field', () => {
  const disk = { currentTerm: 0, log: [], rollbackId: 0 };
  expect(pull.decodeDurable(disk)).toEqual(disk);
  for (const wrong of [{ more: 1 }, { votedFor: 7 }, { currentTerm: -1 }])
    expect(pull.decodeDurable({ ...disk, ...wrong })).toBeUndefined();

  const head = { to: 'a', from: 'b', term: 1 };
  for (const type of ['ConfigRequest', 'ConfigResponse'])
    expect(pull.decode({ type, ...head })).toBeUndefined();
});

/** Applies the functions of a module of constants to a configuration. */
function constantsOf<C>(module: object, c: C): object {
  const all = Object.entries(module).filter(([, value]) => typeof value === 'function');
  return Object.fromEntries(all.map(([name, value]) => [name, value(c)]));
}

test("Raft with only its members has the servers' settings", () => {
  const c = { servers: ['a', 'b'], initVoters: ['a', 'b'] };
  expect(constantsOf(raftConstants, c)).toEqual({
    PreVote: true,
    NoOp: true,
    Pipelining: true,
    CheckQuorum: true,
    MaxEntries: 64,
  });
  const { send } = raft.step(c, 'a', raft.protocol.init(c, 'a'), { type: 'ElectionTimeout' });
  expect(send).toMatchObject([{ type: 'RequestPreVoteRequest', to: 'b' }]);
});

test("pull-based Raft with only its members has the servers' settings", () => {
  const c = { servers: ['a', 'b'], voters: ['a', 'b'] };
  expect(constantsOf(pullConstants, c)).toEqual({
    PositionTerm: true,
    SourceTermChecked: false,
    ReturningMembers: true,
    Chaining: true,
    DryRun: true,
    Cursor: true,
    CheckQuorum: true,
    MaxEntries: 16,
    sourcesOf: pullConstants.DEFAULT_SOURCES,
  });
  for (const without of [{ chaining: false }, { cursor: false }])
    expect(pullConstants.sourcesOf({ ...c, ...without })).toBeUndefined();
});

test("MultiPaxos with only its members has the servers' settings, whatever their order", () => {
  const replicas = ['c', 'b', 'a'];
  const fixed = { Alpha: undefined, Order: ['a', 'b', 'c'], CheckQuorum: true, MaxEntries: 16 };
  expect(constantsOf(multiPaxosConstants, { replicas })).toEqual(fixed);
  expect(constantsOf(multiPaxosConstants, { replicas, voters: ['c', 'a'] })).toEqual({
    ...fixed,
    Alpha: 32,
    Order: ['a', 'c'],
  });
});

test('a leader of MultiPaxos sorts the members that it proposes', () => {
  const c = { replicas: ['a', 'b', 'c'], voters: ['a'] };
  const start = multiPaxos.protocol.init(c, 'a');
  const { state } = multiPaxos.step(c, 'a', start, { type: 'ElectionTimeout' });
  const wanted = { voters: ['a'], learners: ['c', 'b'] };
  expect(multiPaxos.actions.Propose(c, 'a', state, 'v', wanted)?.send[0]).toMatchObject({
    val: { members: { learners: ['b', 'c'] } },
  });
});

test('a model without bounds on changes of members allows them as they are', () => {
  const event = { type: 'AddLearner', j: 'b' } as const;
  const ofPull = {
    servers: ['a', 'b'],
    voters: ['a'],
    bounds: {},
  } as unknown as pull.PullRaftModelConfig;
  expect(isWithinBounds(ofPull, 'a', pull.protocol.init(ofPull, 'a'), event)).toBe(true);

  const c = {
    replicas: ['a', 'b'],
    voters: ['a'],
    bounds: {},
  } as unknown as multiPaxos.MultiPaxosModelConfig;
  const start = multiPaxos.protocol.init(c, 'a');
  const { state } = multiPaxos.step(c, 'a', start, { type: 'ElectionTimeout' });
  expect(multiPaxos.step(c, 'a', state, event).taken).not.toEqual([]);
  expect(withCommand(c, 'a', state, event)).toBe(event);
});
