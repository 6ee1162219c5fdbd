/** The specifications have no timers, so no model runs `restartsTimer`. */
import { expect, test } from 'vitest';
import * as pull from '../../src/pull-raft/index.ts';
import * as raft from '../../src/raft/index.ts';

const servers = ['a', 'b', 'c'];
const inRaft = { ...raft.protocol.init({ servers, initVoters: servers }, 'a'), currentTerm: 2 };
const inPull = { ...pull.protocol.init({ servers, voters: servers }, 'a'), currentTerm: 2 };

test.each([
  ['a first vote', {}, { votedFor: 'b' }, true],
  ['the same vote in a new term', { votedFor: 'b' }, { votedFor: 'b', currentTerm: 3 }, true],
  ['a vote that was cast before', { votedFor: 'b' }, { votedFor: 'b' }, false],
  ['a new term without a vote', { votedFor: 'b' }, { currentTerm: 3 }, false],
])('whether the election timer restarts after %s', (_, before, after, restarts) => {
  expect(raft.restartsTimer({ ...inRaft, ...before }, { ...inRaft, ...after }, [])).toBe(restarts);
  expect(pull.restartsTimer({ ...inPull, ...before }, { ...inPull, ...after }, [])).toBe(restarts);
});

// The functions read only these fields of an input.
test.each([
  ['Timeout', {}, true],
  ['TransferLeadership', {}, true],
  ['HandleAppendEntriesRequest', { term: 2 }, true],
  ['HandleAppendEntriesRequest', { term: 1 }, false],
  ['HandleInstallSnapshotRequest', { term: 2 }, true],
  ['HandleRequestVoteRequest', { term: 2 }, false],
])("whether Raft's timer restarts after %s with %j", (type, m, restarts) => {
  expect(raft.restartsTimer(inRaft, inRaft, [{ type, m } as raft.RaftInput])).toBe(restarts);
});

test.each([
  ['Timeout', {}, true],
  ['HandleHeartbeatRequest', { term: 2 }, true],
  ['HandleHeartbeatRequest', { term: 1 }, false],
  ['HandlePullEntriesResponse', { term: 2, primary: true }, true],
  ['HandlePullEntriesResponse', { term: 2, primary: false }, false],
  ['InitialSync', { term: 2, primary: true }, true],
  ['InitialSync', { term: 1, primary: true }, false],
  ['HandleRequestVoteRequest', { term: 2 }, false],
])("whether pull-based Raft's timer restarts after %s with %j", (type, m, restarts) => {
  expect(pull.restartsTimer(inPull, inPull, [{ type, m } as pull.PullRaftInput])).toBe(restarts);
});
