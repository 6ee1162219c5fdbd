/** Messages of earlier terms that reach a member without a vote. */
import { expect, it } from 'vitest';
import { read } from '../../../src/core/index.ts';
import type { Message, ProtocolName } from '../../../src/replica/index.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';
import { Cluster } from './cluster.ts';

function withLearner(protocol: ProtocolName): Cluster {
  const cluster = new Cluster(protocol);
  cluster.start('d');
  cluster.run(3000);
  cluster.leader()?.node.change({ type: 'AddLearner', j: 'd' });
  cluster.run(1000);
  return cluster;
}

function officeIn(cluster: Cluster) {
  const { leader, term } = cluster.leader()?.node.status() ?? {};
  return { leader, term };
}

/**
 * Transfers leadership twice, and returns the messages that the learner got before the last term.
 */
function oldMessages(cluster: Cluster): readonly Message[] {
  const messages: Message[] = [];
  cluster.passes = (message) => message.to !== 'd' || messages.push(message) > 0;
  cluster.run(300);
  const first = officeIn(cluster).leader ?? '';
  for (const j of [first === 'a' ? 'b' : 'a', first]) {
    cluster.leader()?.node.change({ type: 'TransferLeadership', j });
    cluster.run(1000);
    expect(officeIn(cluster).leader).toBe(j);
  }
  cluster.passes = () => true;
  return messages;
}

it.each(PROTOCOLS)('late messages to a learner of %s cause no election', (protocol) => {
  const cluster = withLearner(protocol);
  const messages = oldMessages(cluster);
  const before = officeIn(cluster);
  for (const message of messages) {
    cluster.machines.get('d')?.node.receive(message);
    cluster.run(100);
  }
  expect(officeIn(cluster)).toEqual(before);
});

it.each(PROTOCOLS)('late messages to a restarted learner of %s cause no election', (protocol) => {
  const cluster = withLearner(protocol);
  const messages = oldMessages(cluster);
  const before = officeIn(cluster);
  for (let restarts = 0; restarts < 2; restarts++) {
    cluster.start('d');
    cluster.machines.get('d')?.node.receive(messages[0] ?? expect.fail('nothing was sent'));
    cluster.run(2000);
  }
  expect(officeIn(cluster)).toEqual(before);
});

it('a learner of MultiPaxos reveals a ballot that its leader does not know', () => {
  const cluster = withLearner('multi-paxos');
  const [from = ''] = ['a', 'b'].filter((name) => name !== officeIn(cluster).leader);
  // The ballots of the three initial members take turns.
  const bal = 300 + 'abc'.indexOf(from) + 1;
  cluster.passes = ({ body }) => read.peek(read.peek(body, 'm'), 'bal') !== bal;
  const learner = cluster.machines.get('d');
  const m = { type: '1a', to: 'd', bal, first: 1000 };
  learner?.node.receive({ from, to: 'd', body: { kind: 'protocol', m, takesSignals: true } });
  cluster.run(100);
  expect(learner?.node.status().term).toBe(bal);
  cluster.run(3000);
  cluster.leader()?.node.propose('x');
  cluster.run(500);
  expect(learner?.list).toEqual(['x']);
});
