/** Small entries bypass flow control, so the leader itself must not repeat them without reason. */
import { describe, expect, it } from 'vitest';
import { read } from '../../../src/core/index.ts';
import type { Message, ProtocolName } from '../../../src/replica/index.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';
import { Cluster } from './cluster.ts';

/** A link that suspects a loss puts each message into a bundle. */
function typeOf({ body }: Message): unknown {
  const bundled = read.peek(read.peek(body, 'm'), 'messages');
  return read.peek(read.peek(Array.isArray(bundled) ? bundled[0] : body, 'm'), 'type');
}

/** A leader whose only follower is `b`, so that every commit needs `b`. */
class Pair {
  /** The values in the messages to `b`, including the lost messages. */
  readonly sent: string[] = [];
  isLost: (message: Message) => boolean = () => false;
  /** The milliseconds by which the messages to `b` are delayed. They keep their order. */
  delay = 0;
  private readonly cluster: Cluster;
  private readonly delayed: { readonly at: number; readonly message: Message }[] = [];
  private now = 0;

  constructor(protocol: ProtocolName) {
    this.cluster = new Cluster(protocol, 1, false, { a: {}, b: {} });
    this.cluster.run(3000);
    this.leader?.node.change({ type: 'TransferLeadership', j: 'a' });
    this.cluster.run(1000);
    expect(this.leader).toBe(this.cluster.machines.get('a'));
    this.cluster.passes = (message) => this.passes(message);
  }

  get leader() {
    return this.cluster.leader();
  }

  propose(...values: string[]): void {
    for (const value of values) expect(this.leader?.node.propose(value).accepted).toBe(true);
  }

  run(milliseconds: number): void {
    for (const end = this.now + milliseconds; this.now < end; this.now += 20) {
      for (const { at, message } of this.delayed.splice(0)) {
        if (at > this.now) this.delayed.push({ at, message });
        else this.cluster.machines.get('b')?.node.receive(message);
      }
      this.cluster.run(20);
    }
  }

  private passes(message: Message): boolean {
    if (message.to === 'b') this.sent.push(...(JSON.stringify(message).match(/value-\d+/g) ?? []));
    if (this.isLost(message)) return false;
    if (message.to === 'b') this.delayed.push({ at: this.now + this.delay, message });
    return message.to !== 'b';
  }
}

function threeReplicas() {
  const cluster = new Cluster('multi-paxos');
  cluster.run(3000);
  const leader = cluster.leader()?.node ?? expect.fail('nobody leads');
  return {
    cluster,
    leader,
    followers: [...'abc'].filter((name) => name !== leader.status().leader),
  };
}

it.each(PROTOCOLS)('%s does not repeat small values at each heartbeat of a long wait', (name) => {
  const pair = new Pair(name);
  pair.delay = 600;
  const values = Array.from({ length: 20 }, (_, n) => `value-${n}`);
  for (const value of values) {
    pair.propose(value);
    pair.run(60);
  }
  pair.run(3000);
  expect(pair.leader?.list).toEqual(values);
  // A member of pull-based Raft repeats its query every second, which can cross the answer.
  const allowed = name === 'pull-raft' ? 2 : 1;
  for (const value of values)
    expect(pair.sent.filter((one) => one === value).length).toBeLessThanOrEqual(allowed);
});

describe('a leader of MultiPaxos', () => {
  it.each(['2a', '2b'])('soon repeats only the slot whose %s is lost', (type) => {
    const pair = new Pair('multi-paxos');
    pair.delay = 100;
    let seen = 0;
    pair.isLost = (message) => typeOf(message) === type && ++seen === 3;
    pair.propose('value-1', 'value-2', 'value-3');
    pair.run(700);
    expect(pair.leader?.list).toHaveLength(3);
    expect(new Set(pair.sent.slice(3))).toEqual(new Set(['value-3']));
  });

  it('repeats nothing to a silent follower', () => {
    const pair = new Pair('multi-paxos');
    pair.isLost = () => true;
    pair.propose('value-1');
    pair.run(800);
    expect(pair.sent).toEqual(['value-1']);
  });

  it('repeats a lost slot after an election timeout, however many heartbeats were lost', () => {
    const pair = new Pair('multi-paxos');
    let beats = 0;
    pair.isLost = (message) => typeOf(message) === 'Heartbeat' && ++beats % 2 === 0;
    pair.run(20_000);
    let proposals = 0;
    pair.isLost = (message) => typeOf(message) === '2a' && ++proposals === 1;
    pair.propose('value-1');
    pair.run(1400);
    expect(pair.leader?.list).toEqual(['value-1']);
  });

  it('sends a large value once, although only heartbeats are answered for a long time', () => {
    const pair = new Pair('multi-paxos');
    for (; pair.delay < 1500; pair.delay += 100) pair.run(200);
    pair.propose('value-1'.padEnd(5000));
    pair.run(3000);
    expect(pair.leader?.list).toHaveLength(1);
    expect(pair.sent).toEqual(['value-1']);
  });

  it('does not take one late reply for a loss', () => {
    const pair = new Pair('multi-paxos');
    pair.delay = 300;
    pair.run(1000);
    pair.propose('value-1');
    pair.delay = 0;
    const replies: Message[] = [];
    pair.isLost = (message) => message.to === 'a' && replies.push(message) > 0;
    pair.run(700);
    // The replies arrive in their order, with long pauses.
    for (const reply of replies.splice(0, 2)) {
      pair.leader?.node.receive(reply);
      pair.run(700);
    }
    expect(pair.leader).toBeDefined();
    expect(pair.sent).toEqual(['value-1']);
  });

  it('sends a follower its entries as soon as it returns', () => {
    const { cluster, leader, followers } = threeReplicas();
    const [behind = ''] = followers;
    cluster.passes = ({ to }) => to !== behind;
    cluster.run(3000);
    for (let n = 0; n < 15; n++) leader.propose(`${n}`);
    cluster.run(2000);
    cluster.passes = () => true;
    cluster.run(500);
    expect(cluster.machines.get(behind)?.list).toHaveLength(15);
  });

  it('does not repeat new slots to a follower that waits for a snapshot', () => {
    const { cluster, leader, followers } = threeReplicas();
    const [behind] = followers;
    cluster.passes = ({ to }) => to !== behind;
    leader.propose('old');
    cluster.run(300);
    leader.snapshot(leader.status().applied, '["old"]');
    let copies = 0;
    cluster.passes = (message) => {
      if (message.to === behind && typeOf(message) === '2a') copies += 1;
      return typeOf(message) !== 'Snapshot';
    };
    leader.propose('new');
    cluster.run(3000);
    expect(copies).toBe(1);
  });

  it('stays in office while the follower that it needs is missing a slot', () => {
    const { cluster, leader, followers } = threeReplicas();
    const { term } = leader.status();
    const [behind, gone] = followers;
    const staysBehind = (message: Message) =>
      message.to !== behind || typeOf(message) === 'Heartbeat';
    cluster.passes = staysBehind;
    leader.propose('value-1');
    cluster.run(500);
    let replies = 0;
    const isLost = (message: Message) =>
      message.from === gone || (typeOf(message) === 'HeartbeatReply' && ++replies % 2 === 0);
    cluster.passes = (message) => staysBehind(message) && !isLost(message);
    cluster.run(5000);
    expect(leader.status()).toMatchObject({ role: 'leader', term });
  });
});
