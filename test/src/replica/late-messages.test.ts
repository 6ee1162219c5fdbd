/** Followers that return after a partition, and replies that outlive their term. */
import { describe, expect, it } from 'vitest';
import {
  createRawNode,
  type Message,
  type ProtocolName,
  type RawNode,
} from '../../../src/replica/index.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';
import { randomOf } from '../../../src/replica/random.ts';

type Payload = { type?: string; round?: number };
const payload = ({ body }: Message): Payload =>
  body.kind === 'protocol' ? (body.m as Payload) : {};

class Cluster {
  readonly names: string[];
  readonly answered: string[] = [];
  /** The messages that `isHeld` has kept back. */
  held: Message[] = [];
  isHeld = (_: Message) => false;
  private readonly nodes: Map<string, RawNode>;

  constructor(protocol: ProtocolName, size = 3) {
    this.names = [...'abcde'].slice(0, size);
    this.nodes = new Map(
      this.names.map((name) => [
        name,
        createRawNode({ name, members: this.names, protocol, random: randomOf(1, name).next }),
      ]),
    );
    this.run(2000);
  }

  node(name: string): RawNode {
    return this.nodes.get(name) ?? expect.fail(`there is no ${name}`);
  }

  roles() {
    const leader =
      this.names.find((name) => this.node(name).status().role === 'leader') ??
      expect.fail('nobody leads');
    return {
      leader,
      term: this.node(leader).status().term,
      followers: this.names.filter((name) => name !== leader),
    };
  }

  deliver(messages: readonly Message[]): void {
    for (const message of messages) this.node(message.to).receive(message);
    const sent: Message[] = [];
    for (const node of this.nodes.values())
      for (let ready = node.ready(); ready !== undefined; ready = node.ready()) {
        for (const message of [...ready.sendNow, ...ready.sendAfterWrite])
          (this.isHeld(message) ? this.held : sent).push(message);
        this.answered.push(...ready.reads);
        node.advance();
      }
    if (sent.length > 0) this.deliver(sent);
  }

  run(milliseconds: number): void {
    for (let time = 0; time < milliseconds; time += 50) {
      for (const node of this.nodes.values()) node.tick(50);
      this.deliver([]);
    }
  }

  /** Ends the fault, and returns the messages that it has kept back. */
  heal(): Message[] {
    this.isHeld = () => false;
    return this.held.splice(0);
  }

  handOver(j: string): void {
    this.node(this.roles().leader).change({ type: 'TransferLeadership', j });
    this.run(400);
    expect(this.roles().leader).toBe(j);
  }
}

describe.each(PROTOCOLS)('%s', (protocol) => {
  it.each<[string, number, (m: Message, away: string[], leader: string) => boolean]>([
    ['a follower was cut off', 3, (m, away) => away.includes(m.from) !== away.includes(m.to)],
    [
      'two of five servers were cut off together',
      5,
      (m, away) => away.includes(m.from) !== away.includes(m.to),
    ],
    ['a follower could send but not receive', 3, (m, away) => away.includes(m.to)],
    [
      'a follower could not hear the leader',
      3,
      (m, away, leader) => away.includes(m.to) && m.from === leader,
    ],
  ])(
    'delayed messages that arrive when a partition heals change neither the leader nor its term (partition: %s)',
    (_, size, isCut) => {
      const cluster = new Cluster(protocol, size);
      const before = cluster.roles();
      const away = before.followers.slice(0, size >> 1);
      cluster.isHeld = (m) => isCut(m, away, before.leader);
      cluster.run(4000);
      cluster.deliver(cluster.heal());
      cluster.run(2000);
      expect(cluster.roles()).toEqual(before);
      for (const name of away)
        expect(cluster.node(name).status()).toMatchObject({
          role: 'follower',
          leader: before.leader,
        });
      for (const name of away) cluster.handOver(name);
    },
  );

  it('a follower that raised its term in a failed election during a partition rejoins and applies new writes once the partition heals', () => {
    const cluster = new Cluster(protocol);
    const { leader, term, followers } = cluster.roles();
    const [j = ''] = followers;
    cluster.isHeld = (m) => m.from === j;
    cluster.node(leader).change({ type: 'TransferLeadership', j });
    cluster.run(300);
    expect(cluster.node(j).status().term).toBeGreaterThan(term);
    cluster.heal();
    cluster.run(4000);
    const proposed = cluster.node(cluster.roles().leader).propose('x');
    cluster.run(300);
    expect(proposed).toEqual({ accepted: true, index: cluster.node(j).status().applied });
  });

  it('a re-elected leader does not confirm a read with replies to heartbeats of its earlier term', () => {
    const cluster = new Cluster(protocol);
    const { leader, followers } = cluster.roles();
    const [late = '', other = ''] = followers;
    cluster.isHeld = (m) => m.to === late;
    cluster.node(leader).read('first');
    cluster.deliver([]);
    const heartbeats = cluster.heal();
    const [round] = heartbeats.map((m) => payload(m).round);
    expect(round).toBeGreaterThan(0);
    cluster.handOver(other);
    cluster.handOver(leader);
    cluster.isHeld = () => true;
    cluster.deliver(heartbeats);
    const replies = cluster.held.splice(0);
    expect(replies.map((m) => payload(m).round)).not.toContain(round);
    cluster.node(leader).read('second');
    cluster.deliver([]);
    cluster.deliver(replies);
    expect(cluster.answered).toEqual(['first']);
  });
});
