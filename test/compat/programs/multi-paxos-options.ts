/** MultiPaxos with its options: a follower answers a read, and a leader that hears nobody steps down. */
import { deepEqual, equal } from 'node:assert/strict';
import {
  type MultiPaxosConfig,
  type MultiPaxosEvent,
  type MultiPaxosState,
  multiPaxosExtended,
  protocol,
  step,
} from 'lockstep-consensus/multi-paxos';

const replicas = ['a', 'b', 'c'];
const config: MultiPaxosConfig = { replicas, order: replicas, checkQuorum: true, followerReads: true, chunkSize: 100, maxRetained: 10 };
const states = new Map<string, MultiPaxosState>();
const stateOf = (name: string): MultiPaxosState => states.get(name) ?? protocol.init(config, name);
const answers: unknown[] = [];

function happens(name: string, event: MultiPaxosEvent): void {
  const { state, send } = step(config, name, stateOf(name), event);
  states.set(name, state);
  for (const m of send) {
    if (m.type === 'ReadResponse') answers.push([name, m.read, m.index]);
    else happens(m.to, { type: 'Receive', m });
  }
}

happens('a', { type: 'ElectionTimeout' });
happens('a', { type: 'ClientRequest', v: 'one' });
happens('b', { type: 'ClientRead', r: 'read' });
happens('a', { type: 'HeartbeatTimeout' });
deepEqual(answers, [['b', 'read', 1]]);

happens('a', { type: 'QuorumTimeout', heard: [] });
equal(stateOf('a').phase, 'idle');
equal(multiPaxosExtended.protocol, protocol);
