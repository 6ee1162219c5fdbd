/**
 * Tests the election limits of a server with an old data directory, while the servers disagree on
 * the voters.
 */
import { expect, it } from 'vitest';
import { type Answer, recoveryOf } from '../../../../../src/node/server/recovery/recovery.ts';
import { type Limits, NO_LIMITS } from '../../../../../src/replica/limits.ts';
import { Loop } from '../../../../../src/replica/loop.ts';
import { multiPaxos } from '../../../../../src/replica/protocols/multi-paxos.ts';
import { openReplica } from '../../../../../src/replica/replica.ts';

function standing(
  server: string,
  term: number,
  index: number,
  voters: Answer['voters'],
  isOld = false,
): Answer {
  return {
    server,
    term,
    firstTerm: term,
    rank: [1, index],
    firstRank: [1, index],
    voters,
    learners: [],
    isOld,
  };
}

function limitsOf(own: Answer, ...answers: readonly Answer[]): Limits {
  return recoveryOf({
    self: own.server,
    own,
    answers,
    commit: 0,
    floor: 0,
    witness: 'b',
    gone: [],
    acceptQuorum: undefined,
  }).limits;
}

it('a server restored from a backup may vote for the peer with the newest log, even if the backup does not list that peer as a voter', () => {
  const outdated = [['a', 'c']];
  const limits = limitsOf(
    standing('a', 1, 5, outdated, true),
    standing('b', 1, 9, [['a', 'b']]),
    standing('c', 1, 4, outdated, true),
  );
  expect(limits).toMatchObject({ mayWin: false, candidates: ['b'] });
});

it('a server restored from a backup may vote for an up-to-date server that is being removed from the cluster', () => {
  const all = ['a', 'b', 'c'];
  const rest = ['a', 'c'];
  const old = (server: string, index: number): Answer => ({
    ...standing(server, 1, index, [rest, all], true),
    electorates: [all],
  });
  expect(limitsOf(old('a', 4), standing('b', 1, 9, [rest, all]), old('c', 5))).toMatchObject({
    mayWin: false,
    candidates: ['b'],
  });
});

it('a server may not start an election while it recovers from an outdated backup that lists it as the only voter', () => {
  const leader = standing('b', 3, 9, [['b']]);
  expect(limitsOf(standing('a', 7, 5, [['b'], ['a', 'b']], true), leader)).toMatchObject({
    mayWin: false,
    mayCampaign: true,
  });
  expect(limitsOf(standing('a', 7, 5, [['a', 'b'], ['a']], true), leader)).toMatchObject({
    mayWin: false,
    mayCampaign: false,
  });
});

it('a server that is recovering from data loss grants pre-votes only to the members that it is allowed to vote for', () => {
  const servers = ['a', 'b', 'c', 'removed'];
  const config = () => multiPaxos.config(['a', 'b', 'c'], (machine) => machine, servers);
  const replica = openReplica({
    runnable: multiPaxos,
    self: 'a',
    group: 0,
    servers,
    acceptsUnlisted: false,
    config,
    records: [],
    tracer: undefined,
  });
  const loop = new Loop(
    replica,
    { self: 'a', heartbeat: 10, election: 100 },
    { now: () => 0, random: () => 0 },
  );
  loop.limit({ ...NO_LIMITS, candidates: ['c', 'removed'] });
  for (const from of ['b', 'c', 'removed'])
    loop.receive(from, { kind: 'protocol', m: { type: 'Poll', id: 1, term: 5, commit: 0 } });
  expect(loop.ready().sendAfterWrite).toMatchObject([
    { to: 'c', body: { m: { type: 'Support' } } },
  ]);
});

it('in a joint configuration, a restored server supports no candidate that is behind an intact outgoing voter', () => {
  const joint = [['a'], ['a', 'b', 'c']];
  const limits = limitsOf(
    standing('a', 1, 5, joint, true),
    standing('b', 1, 9, joint),
    standing('c', 1, 5, joint),
  );
  expect(limits).toMatchObject({ mayWin: false, candidates: ['b'] });
});

it('while MultiPaxos shrinks five voters to two, a restored server promises a ballot only after all three departing voters', () => {
  const both = [[...'ab'], [...'abcde']];
  const own = { ...standing('a', 1, 0, both, true), promised: [] };
  const others = [...'cde'].map((name) => standing(name, 7, 9, both));
  const expected = (promised: readonly string[]) =>
    limitsOf(own, { ...standing('b', 7, 5, both), promised }, ...others).expected;
  const request = { from: 'b', election: 7, isGrant: false };
  expect(expected([...'bcde'])).toContainEqual(request);
  expect(expected([...'bcd'])).not.toContainEqual(request);
});

it('a recovering server of MultiPaxos expects a leadership transfer, unless it is a candidate', () => {
  const expected = (promised: readonly string[]) =>
    limitsOf({ ...standing('a', 7, 5, [['a']], true), promised }, standing('b', 7, 5, [['a']]))
      .expected;
  const handover = { from: 'b', election: 8, isGrant: true };
  expect(expected([])).toContainEqual(handover);
  expect(expected(['a'])).not.toContainEqual(handover);
});

it('a recovering server of MultiPaxos may win with outdated voters only if it needs the removed server that has the newest', () => {
  const mayWin = (outdated: readonly string[], promised: readonly string[] | undefined) =>
    limitsOf(
      { ...standing('a', 7, 5, [['a'], outdated], true), promised },
      standing('b', 7, 9, [['a']]),
    ).mayWin;
  expect(mayWin(['a', 'b'], [])).toBe(true);
  expect(mayWin(['a', 'b', 'c'], []), 'c could replace b').toBe(false);
  expect(mayWin(['a', 'c'], []), 'b is not asked').toBe(false);
  expect(mayWin(['a', 'b'], undefined), 'in Raft').toBe(false);
});

it('a recovering server that becomes the only voter through a snapshot ignores a timeout until its limits are renewed', () => {
  const servers = ['a', 'b'];
  const config = () => multiPaxos.config(servers, (machine) => machine, servers);
  const parts = {
    self: 'a',
    group: 0,
    servers,
    acceptsUnlisted: false,
    records: [],
    tracer: undefined,
  };
  let now = 0;
  const clock = { now: () => now, random: () => 0 };
  const loop = new Loop(
    openReplica({ ...parts, runnable: multiPaxos, config }),
    { self: 'a', heartbeat: 10, election: 100 },
    clock,
  );
  loop.limit({ ...NO_LIMITS, candidates: ['b'] });
  const members = { voters: ['a'], learners: ['b'] };
  loop.receive('b', {
    kind: 'protocol',
    m: { type: 'Snapshot', to: 'a', from: 'b', slot: 40, machine: [], members },
  });
  now = 200;
  loop.tick(false, now);
  loop.takeEvents();
  expect(loop.view).toMatchObject({ ...members, role: 'follower' });
});

it('a recovering server names the learner that blocks elections by being alone in knowing of its promotion', () => {
  const old = [[...'ab']];
  const joint = [[...'abc'], [...'ab']];
  const promoting = (server: string): Answer => ({
    ...standing(server, 1, 9, joint),
    electorates: old,
  });
  const survey = {
    self: 'a',
    own: standing('a', 1, 4, old, true),
    commit: 0,
    floor: 0,
    witness: 'b',
    gone: [],
    acceptQuorum: undefined,
  };
  expect(
    recoveryOf({ ...survey, answers: [standing('b', 1, 8, old), promoting('c')] }),
  ).toMatchObject({ blockedBy: 'c' });
  expect(recoveryOf({ ...survey, answers: [promoting('b'), promoting('c')] })).toMatchObject({
    blockedBy: undefined,
  });
});

it('a recovering server names the learner whose log outdates the change of the only intact voter', () => {
  const voters = [[...'abc']];
  const survey = {
    self: 'a',
    own: standing('a', 1, 4, voters, true),
    commit: 0,
    floor: 0,
    witness: 'c',
    gone: [],
    acceptQuorum: undefined,
  };
  const changing = standing('c', 1, 8, [[...'ade'], [...'abc']]);
  const learner = standing('d', 1, 9, voters);
  const blockerWith = (b: Answer) =>
    recoveryOf({ ...survey, answers: [b, changing, learner] }).blockedBy;
  expect(blockerWith(standing('b', 1, 5, voters, true))).toBe('d');
  expect(blockerWith(standing('b', 1, 8, voters))).toBeUndefined();
});
