/** Membership changes: one server at a time, and joint consensus. */
import { describe, expect, it } from 'vitest';
import {
  actions,
  Config,
  ConfigAt,
  ConfigIsCommitted,
  Decides,
  decode,
  decodeDurable,
  Electors,
  type Entry,
  IsQuorum,
  MayBeNeeded,
  Members,
  NoSnapshot,
  protocol,
  type RaftState,
  step,
  Voters,
} from '../../../src/raft/index.ts';
import {
  append,
  appended,
  c,
  candidate,
  entries,
  follower,
  install,
  leader,
  members,
  noop,
  preCandidate,
  reading,
  rejected,
  snapshot,
} from './make.ts';

const {
  AddLearner,
  AddServer,
  BecomeLeader,
  ChangeVoters,
  ForgetProgress,
  HandleAppendEntriesRequest,
  HandleInstallSnapshotRequest,
  LeaveJoint,
  RemoveServer,
  Retire,
  TakeSnapshot,
} = actions;

/** A leader of term 2 that has committed `log` and its own no-op. */
function established(log: readonly Entry[], changes: Partial<RaftState> = {}): RaftState {
  return leader(2, {
    log: [...log, noop(2)],
    commitIndex: log.length + 1,
    matchIndex: { s1: 0, s2: 9, s3: 9 },
    ...changes,
  });
}

const three = established([]);
const two = established([members(1, ['s1', 's2'])]);
const learning = established([members(1, ['s1', 's2'], ['s3'])]);

describe('the current configuration (thesis 4.1)', () => {
  it('a server uses the latest configuration in its log, committed or not', () => {
    const s = follower({
      log: [members(1, ['s1', 's2'], ['s3']), noop(1), members(1, ['s1'], ['s3']), noop(1)],
    });
    expect(Config(s)).toEqual({ voters: ['s1'], learners: ['s3'] });
    expect(Voters(s)).toEqual(['s1']);
    expect(Members(s)).toEqual(['s1', 's3']);
    expect([1, 2, 3, 4].map((k) => ConfigAt(s, k).voters.length)).toEqual([2, 2, 1, 1]);
  });

  it('a server without a configuration in its log uses the snapshot’s, or the initial configuration', () => {
    expect(Config(follower())).toEqual({ voters: ['s1', 's2', 's3'], learners: [] });
    const config = { voters: ['s3'], learners: ['s1'] };
    expect(Config(follower({ snapshot: snapshot(2, 1, { config }), log: entries(1) }))).toEqual(
      config,
    );
    expect(NoSnapshot({ ...c, initVoters: ['s3', 's1'], initLearners: ['s2'] }).config).toEqual({
      voters: ['s1', 's3'],
      learners: ['s2'],
    });
  });

  it('ConfigIsCommitted holds once the commit index reaches the latest configuration entry', () => {
    const s = follower({ log: [noop(1), members(1, ['s1']), noop(1)], commitIndex: 1 });
    expect(ConfigIsCommitted(s)).toBe(false);
    expect(ConfigIsCommitted({ ...s, commitIndex: 2 })).toBe(true);
    expect(ConfigIsCommitted(follower({ log: entries(1) }))).toBe(true);
    expect(
      ConfigIsCommitted(
        follower({ snapshot: snapshot(3, 1), log: [members(1, ['s1'])], commitIndex: 3 }),
      ),
    ).toBe(false);
  });

  it('a quorum is more than half of the voters, and non-voters do not count (thesis 4.2.1)', () => {
    expect(IsQuorum(['s1', 's2'], ['s1', 's2', 's3'])).toBe(true);
    expect(IsQuorum(['s1'], ['s1', 's2', 's3'])).toBe(false);
    expect(IsQuorum(['s1', 's2'], ['s1', 's2', 's3', 's4'])).toBe(false);
    expect(IsQuorum(['s1', 's4', 's5'], ['s1', 's2', 's3'])).toBe(false);
    expect(IsQuorum(['s1'], ['s1'])).toBe(true);
    expect(IsQuorum([], [])).toBe(false);
  });

  it('overwriting the only configuration entry restores the initial configuration', () => {
    const s = follower({
      currentTerm: 2,
      log: [noop(1), members(1, ['s1', 's2'])],
      commitIndex: 1,
    });
    expect(Voters(s)).toEqual(['s1', 's2']);
    const m = append(2, { prevLogIndex: 1, prevLogTerm: 1, entries: [noop(2)] });
    expect(Voters(HandleAppendEntriesRequest('s1', s, m)?.state ?? s)).toEqual(['s1', 's2', 's3']);
  });

  it('a follower reverts to the previous voters when a no-op overwrites its latest configuration entry', () => {
    const s = follower({
      currentTerm: 2,
      log: [members(1, ['s1', 's2']), members(1, ['s1'])],
      commitIndex: 1,
    });
    const undone = append(2, { prevLogIndex: 1, prevLogTerm: 1, entries: [noop(2)] });
    expect(Voters(HandleAppendEntriesRequest('s1', s, undone)?.state ?? s)).toEqual(['s1', 's2']);
    const replaced = append(2, { prevLogIndex: 1, prevLogTerm: 1, entries: [members(2, ['s2'])] });
    expect(Voters(HandleAppendEntriesRequest('s1', s, replaced)?.state ?? s)).toEqual(['s2']);
  });

  it('a follower adopts the membership in an installed snapshot unless its log has a later configuration entry', () => {
    const s = follower({ currentTerm: 2, log: [noop(1), noop(1), members(1, ['s1'])] });
    const config = { voters: ['s2', 's3'], learners: ['s1'] };
    const kept =
      HandleInstallSnapshotRequest('s1', s, install(2, snapshot(2, 1, { config })))?.state ?? s;
    expect([Voters(kept), kept.snapshot.config]).toEqual([['s1'], config]);
    const discarded =
      HandleInstallSnapshotRequest('s1', s, install(2, snapshot(2, 2, { config })))?.state ?? s;
    expect(Config(discarded)).toEqual(config);
  });
});

describe('thesis 4.1: when a leader may change the configuration', () => {
  /** Each of the three changes, with s4 as a learner for the last one. */
  const changes = (s: RaftState) => {
    const config = { voters: ['s1', 's2', 's3'], learners: ['s4'] };
    const taught = {
      ...s,
      snapshot: { ...s.snapshot, config },
      matchIndex: { ...s.matchIndex, s4: 9 },
    };
    const last = s.log.slice().findLast(({ type }) => type === 'config');
    const log = s.log
      .slice()
      .map((entry) => (entry === last ? { ...entry, type: 'config' as const, config } : entry));
    return [
      RemoveServer(c, s, 's2'),
      AddLearner(c, s, 's5'),
      AddServer(c, { ...taught, log }, 's4'),
    ];
  };

  it('a leader may change members once the last change and an entry of its own term are committed', () => {
    for (const result of changes(three)) expect(result).toBeDefined();
  });

  it('only a leader may change the membership', () => {
    for (const state of ['Follower', 'PreCandidate', 'Candidate'] as const)
      for (const result of changes({ ...three, state })) expect(result).toBeUndefined();
  });

  it('a membership change is refused while the previous change is uncommitted', () => {
    const pending = established([], {
      log: [noop(2), members(2, ['s1', 's2', 's3'])],
      commitIndex: 1,
    });
    for (const result of changes(pending)) expect(result).toBeUndefined();
    for (const result of changes({ ...pending, commitIndex: 2 })) expect(result).toBeDefined();
  });

  it('a membership change is refused until the leader commits an entry of its own term', () => {
    for (const commitIndex of [0, 1]) {
      const fresh = leader(2, { log: [noop(1), noop(2)], commitIndex });
      for (const result of changes(fresh)) expect(result).toBeUndefined();
    }
    for (const result of changes(leader(2, { log: [noop(1), noop(2)], commitIndex: 2 })))
      expect(result).toBeDefined();
  });

  it('a membership change is refused during a leadership transfer (thesis 3.10)', () => {
    for (const result of changes({ ...three, transferee: 's2' })) expect(result).toBeUndefined();
  });
});

describe('AddLearner (thesis 4.2.1, catching up new servers)', () => {
  it('AddLearner appends a configuration entry, which takes effect immediately', () => {
    const result = AddLearner(c, two, 's3');
    const added = members(2, ['s1', 's2'], ['s3']);
    expect(result).toEqual({ state: { ...two, log: [...two.log.slice(), added] }, send: [] });
    expect(Members(result?.state ?? two)).toEqual(['s1', 's2', 's3']);
  });

  it('AddLearner refuses a server that is already a voter or learner', () => {
    expect(AddLearner(c, two, 's2')).toBeUndefined();
    expect(AddLearner(c, learning, 's3')).toBeUndefined();
  });
});

describe('AddServer (thesis 4.2.1, catching up new servers)', () => {
  it('a learner that has caught up becomes a voter', () => {
    const result = AddServer(c, learning, 's3');
    expect(result).toEqual({
      state: { ...learning, log: [...learning.log.slice(), members(2, ['s1', 's2', 's3'])] },
      send: [],
    });
  });

  it('AddServer refuses a learner that lacks committed entries', () => {
    const { commitIndex } = learning;
    expect(
      AddServer(c, { ...learning, matchIndex: { s1: 0, s2: 9, s3: commitIndex - 1 } }, 's3'),
    ).toBeUndefined();
    expect(
      AddServer(c, { ...learning, matchIndex: { s1: 0, s2: 9, s3: commitIndex } }, 's3'),
    ).toBeDefined();
    expect(AddServer(c, { ...learning, matchIndex: {} }, 's3')).toBeUndefined();
  });

  it('AddServer refuses a server that is not a learner', () => {
    expect(AddServer(c, learning, 's2')).toBeUndefined();
    expect(AddServer(c, two, 's3')).toBeUndefined();
  });
});

describe('RemoveServer (thesis 4.1)', () => {
  it('RemoveServer removes a voter and keeps the learners', () => {
    const result = RemoveServer(c, learning, 's2');
    expect(result).toEqual({
      state: { ...learning, log: [...learning.log.slice(), members(2, ['s1'], ['s3'])] },
      send: [],
    });
  });

  it('a leader can remove itself (thesis 4.2.2)', () => {
    expect(Voters(RemoveServer(c, three, 's1')?.state ?? three)).toEqual(['s2', 's3']);
  });

  it('RemoveServer removes a learner', () => {
    const result = RemoveServer(c, learning, 's3');
    expect(result).toEqual({
      state: { ...learning, log: [...learning.log.slice(), members(2, ['s1', 's2'], [])] },
      send: [],
    });
  });

  it('RemoveServer refuses a server that is not a member', () => {
    expect(RemoveServer(c, two, 's3')).toBeUndefined();
  });

  it('RemoveServer refuses to remove the last voter, but still removes a learner', () => {
    const one = established([members(1, ['s1'], ['s3'])]);
    expect(RemoveServer(c, one, 's1')).toBeUndefined();
    expect(Config(RemoveServer(c, one, 's3')?.state ?? one)).toEqual({
      voters: ['s1'],
      learners: [],
    });
  });
});

describe('Retire (thesis 4.2.2, removing the current leader)', () => {
  const removed = leader(2, {
    log: [noop(2), members(2, ['s2', 's3'])],
    commitIndex: 2,
    lastApplied: 1,
    matchIndex: { s1: 0, s2: 2, s3: 2 },
  });

  it('a removed leader steps down and clears its leader state once the removal commits', () => {
    const s = {
      ...removed,
      transferee: 's2',
      reading: reading({ queue: [{ read: 'r1', index: 1 }], round: 1 }),
    };
    const { log, commitIndex, lastApplied } = removed;
    expect(Retire(c, 's1', s)).toEqual({
      state: follower({ currentTerm: 2, votedFor: 's1', log, commitIndex, lastApplied }),
      send: [],
    });
  });

  it('a leader that has removed itself does not step down before the removal commits', () => {
    expect(Retire(c, 's1', { ...removed, commitIndex: 1 })).toBeUndefined();
  });

  it('a leader that is still a voter cannot take the action that makes a removed leader step down', () => {
    expect(Retire(c, 's1', three)).toBeUndefined();
  });

  it('a leader that a membership change has made a learner steps down', () => {
    expect(
      Retire(c, 's1', { ...removed, log: [noop(2), members(2, ['s2', 's3'], ['s1'])] })?.state
        .state,
    ).toBe('Follower');
  });

  it('a removed follower or candidate cannot take the action that makes a removed leader step down', () => {
    const rest = { log: removed.log, commitIndex: 2 };
    for (const s of [follower(rest), preCandidate(2, rest), candidate(2, rest)])
      expect(Retire(c, 's1', s)).toBeUndefined();
  });
});

/** s1 leads s2. The learner s3 has caught up and will replace s2. */
const withLearner = leader(2, {
  log: [members(1, ['s1', 's2'], ['s3']), noop(2)],
  commitIndex: 2,
  matchIndex: { s1: 0, s2: 2, s3: 2 },
});
const both = { voters: ['s1', 's3'], learners: [], outgoing: ['s1', 's2'] };
const entry: Entry = { term: 2, type: 'config', config: both };
const changing: RaftState = { ...withLearner, log: [...withLearner.log.slice(), entry] };
const decided: RaftState = { ...changing, commitIndex: 3 };

describe('ChangeVoters (thesis 4.3)', () => {
  it('replacing a voter appends a joint configuration with both the old and the new voters', () => {
    expect(ChangeVoters(c, withLearner, ['s3', 's1'])).toEqual({ state: changing, send: [] });
    expect(Electors(Config(changing))).toEqual(['s1', 's2', 's3']);
    expect(Members(changing)).toEqual(['s1', 's2', 's3']);
  });

  it('during joint consensus, a candidate needs votes from a majority of both the old and the new voters', () => {
    const some = [
      ['s1', 's2'],
      ['s1', 's3'],
      ['s2', 's3'],
      ['s1', 's2', 's3'],
    ];
    expect(some.map((S) => Decides(S, both))).toEqual([false, false, false, true]);
    const elected = candidate(2, { log: changing.log, votesGranted: ['s1', 's3'] });
    expect(BecomeLeader(c, 's1', elected)).toBeUndefined();
    expect(BecomeLeader(c, 's1', { ...elected, votesGranted: ['s1', 's2', 's3'] })).toBeDefined();
  });

  it('`ChangeVoters` refuses an invalid set of voters, such as an empty set or one with a lagging learner', () => {
    const without = {
      ...withLearner,
      log: [members(1, ['s1', 's2']), noop(2)],
      matchIndex: { s1: 0, s2: 2, s3: 0 },
    };
    expect(ChangeVoters(c, without, ['s1', 's3'])).toBeUndefined();
    expect(ChangeVoters(c, withLearner, ['s1', 'constructor'])).toBeUndefined();
    expect(
      ChangeVoters(c, { ...withLearner, matchIndex: { s1: 0, s2: 2, s3: 1 } }, ['s1', 's3']),
    ).toBeUndefined();
    expect(ChangeVoters(c, withLearner, [])).toBeUndefined();
    expect(ChangeVoters(c, withLearner, ['s2', 's1'])).toBeUndefined();
  });

  it('no other membership change is allowed during a joint configuration', () => {
    expect(RemoveServer(c, decided, 's3')).toBeUndefined();
    expect(AddServer(c, decided, 's3')).toBeUndefined();
    expect(ChangeVoters(c, decided, ['s1'])).toBeUndefined();
  });
});

describe('LeaveJoint (thesis 4.3)', () => {
  it('once the joint configuration commits, the leader appends a configuration with only the new voters', () => {
    expect(LeaveJoint(changing)).toBeUndefined();
    expect(LeaveJoint({ ...decided, transferee: 's3' })).toBeUndefined();
    expect(LeaveJoint({ ...decided, state: 'Follower' })).toBeUndefined();
    expect(LeaveJoint(withLearner)).toBeUndefined();
    expect(LeaveJoint(decided)).toEqual({
      state: { ...decided, log: [...decided.log.slice(), members(2, ['s1', 's3'])] },
      send: [],
    });
  });

  it('a leader that is not among the new voters steps down only after the final configuration commits', () => {
    const leaves: Entry = { ...entry, config: { ...both, voters: ['s3'] } };
    const last = { ...decided, log: [...withLearner.log.slice(), leaves] };
    expect(Retire(c, 's1', last)).toBeUndefined();
    const { state } = LeaveJoint(last) ?? { state: last };
    expect(Retire(c, 's1', state)).toBeUndefined();
    expect(Retire(c, 's1', { ...state, commitIndex: 4 })).toBeDefined();
  });

  it('an outgoing voter may run for election until the final configuration commits', () => {
    const end = { ...decided, log: [...decided.log.slice(), members(2, ['s1', 's3'])] };
    expect(MayBeNeeded('s2', end)).toBe(true);
    expect(MayBeNeeded('s2', { ...end, commitIndex: 4 })).toBe(false);
  });
});

describe('storing and sending a joint configuration (thesis 4.3)', () => {
  it('a snapshot preserves a joint configuration, including on the server that installs it', () => {
    const { state } = TakeSnapshot(c, 's1', { ...decided, lastApplied: 3 }) ?? { state: decided };
    expect(state.snapshot.config).toEqual(both);
    expect(Config(state)).toEqual(both);
    const late = actions.HandleInstallSnapshotRequest(
      's3',
      follower({ currentTerm: 2 }),
      install(2, state.snapshot),
    );
    expect(late && Config(late.state)).toEqual(both);
  });

  it('a joint configuration is decoded from messages and from disk, and an invalid one is rejected', () => {
    const m = append(2, { entries: [entry] });
    expect(decode(JSON.parse(JSON.stringify(m)))).toEqual(m);
    const disk = {
      ...protocol.durable(follower({ snapshot: snapshot(3, 2, { config: both }) })),
      votedFor: undefined,
    };
    expect(decodeDurable({ ...disk })).toEqual(disk);
    for (const wrong of [
      { outgoing: ['s2', 's1'] },
      { outgoing: undefined },
      { learners: ['s2'] },
      { incoming: [] },
    ])
      expect(
        decode({ ...m, entries: [{ ...entry, config: { ...both, ...wrong } }] }),
      ).toBeUndefined();
  });
});

describe('thesis 4.3: a running server', () => {
  const types = (taken: readonly { readonly type: string }[]): readonly string[] =>
    taken.map(({ type }) => type);

  it('a leader replicates a joint configuration, and moves on to the new configuration as soon as the joint one commits', () => {
    const { state, taken } = step(c, 's1', withLearner, {
      type: 'ChangeVoters',
      voters: ['s1', 's3'],
    });
    expect(types(taken)).toEqual([
      'ChangeVoters',
      'AppendEntries',
      'AppendEntries',
      'Apply',
      'Apply',
    ]);
    const one = step(c, 's1', state, { type: 'Receive', m: appended(2, 3) });
    expect(Config(one.state)).toEqual(both);
    const two = step(c, 's1', one.state, { type: 'Receive', m: appended(2, 3, { from: 's3' }) });
    expect(types(two.taken)).toContain('LeaveJoint');
    expect(Config(two.state)).toEqual({ voters: ['s1', 's3'], learners: [] });
    expect(step(c, 's1', two.state, { type: 'ChangeVoters', voters: ['s1'] }).taken).toEqual([]);
  });
});

describe('ForgetProgress (thesis 4.2.1)', () => {
  const s = leader(2, {
    log: [...entries(2, 2), members(2, ['s1', 's3'], ['s2'])],
    commitIndex: 3,
    matchIndex: { s1: 0, s2: 2, s3: 3 },
  });

  it('a leader forgets the progress of a learner that rejects an entry which it has acknowledged', () => {
    expect(ForgetProgress(s, rejected(2, 2, 0))?.state.matchIndex).toEqual({ s1: 0, s2: 0, s3: 3 });
  });

  it('a leader keeps the progress of a voter, and of a learner that it could promote', () => {
    const ofVoter = { ...s, log: entries(2, 2, 2) };
    expect(ForgetProgress(ofVoter, rejected(2, 2, 0))).toBeUndefined();
    expect(ForgetProgress({ ...s, commitIndex: 2 }, rejected(2, 2, 0))).toBeUndefined();
  });

  it('a leader keeps the progress after the rejection of another entry, or from another term', () => {
    for (const m of [rejected(2, 1, 0), rejected(2, 3, 0), rejected(1, 2, 0)])
      expect(ForgetProgress(s, m)).toBeUndefined();
  });

  it('only a leader forgets, and only after a rejection', () => {
    expect(ForgetProgress({ ...s, state: 'Follower' }, rejected(2, 2, 0))).toBeUndefined();
    expect(ForgetProgress(s, { ...rejected(2, 2, 0), success: true })).toBeUndefined();
  });
});
