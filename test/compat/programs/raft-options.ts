/** Raft with all of its options: a learner catches up through a snapshot in chunks, and answers a read. */
import { deepEqual, equal } from 'node:assert/strict';
import { extendedOf, protocol, type RaftConfig, type RaftEvent, type RaftMessage, step } from 'lockstep-consensus/raft';

const config: RaftConfig = {
  servers: ['n1', 'n2'],
  initVoters: ['n1'],
  initLearners: ['n2'],
  preVote: true,
  noOp: true,
  checkQuorum: true,
  followerReads: true,
  chunkSize: 2,
  maxRetained: 1,
};
const states = { n1: protocol.init(config, 'n1'), n2: protocol.init(config, 'n2') };
const answers: RaftMessage[] = [];
let isConnected = false;

function happens(name: 'n1' | 'n2', event: RaftEvent): void {
  const { state, send } = step(config, name, states[name], event);
  states[name] = state;
  for (const m of send) {
    if (m.type === 'ReadResponse') answers.push(m);
    else if (isConnected) happens(name === 'n1' ? 'n2' : 'n1', { type: 'Receive', m });
  }
}

happens('n1', { type: 'ElectionTimeout' });
for (const v of ['a', 'b', 'c']) happens('n1', { type: 'ClientRequest', v });
happens('n1', { type: 'TakeSnapshot' });
equal(extendedOf(states.n1).retained.entries.length, 1);

isConnected = true;
happens('n1', { type: 'HeartbeatTimeout' });
deepEqual(states.n2.snapshot.machine, ['a', 'b', 'c']);

happens('n2', { type: 'ClientRead', r: 'first' });
happens('n1', { type: 'HeartbeatTimeout' });
deepEqual(answers, [{ type: 'ReadResponse', term: 0, read: 'first', index: 4 }]);

happens('n1', { type: 'QuorumTimeout', heard: [] });
equal(states.n1.state, 'Leader');
