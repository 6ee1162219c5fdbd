/** Raw nodes with the default timing on links of 10 Mbit/s, in virtual time. */
import { describe, expect, it } from 'vitest';
import {
  createRawNode,
  type Message,
  type ProtocolName,
  type RawNode,
  type RawNodeOptions,
} from '../../../src/replica/index.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';

const STEP = 20;
const LARGEST = 2 ** 22;

const isCandidate = (node: RawNode) => node.status().role === 'candidate';

class SlowCluster {
  now = 0;
  /** Bytes per millisecond. */
  rate: (from: string, to: string) => number = () => 1250;
  /** The milliseconds that each message takes, whatever its length. */
  overhead = 0;
  passes: (message: Message) => boolean = () => true;
  readonly nodes = new Map<string, RawNode>();
  readonly received: Record<string, number> = {};
  readonly applied: Record<string, number> = {};
  readonly reads: string[] = [];
  private readonly links = new Map<string, { at: number; text: string }[]>();

  constructor(
    protocol: ProtocolName,
    members = ['a', 'b', 'c'],
    options: Partial<RawNodeOptions> = {},
  ) {
    for (const name of members)
      this.nodes.set(name, createRawNode({ name, members, protocol, ...options }));
    this.wait(3000);
  }

  get leader() {
    const [name = '', node] =
      [...this.nodes].find(([, one]) => one.status().role === 'leader') ?? [];
    return {
      name,
      node,
      term: node?.status().term,
      followers: [...this.nodes.keys()].filter((other) => other !== name),
    };
  }

  wait(milliseconds: number, isDone = () => false): boolean {
    for (const end = this.now + milliseconds; this.now < end && !isDone(); this.now += STEP) {
      for (const link of this.links.values())
        while ((link[0]?.at ?? Infinity) <= this.now) this.deliver(link.shift()?.text ?? '');
      for (const [name, node] of this.nodes) this.turn(name, node);
    }
    return isDone();
  }

  /** Waits until the leader has applied the value. */
  write(length: number): void {
    const { name, node } = this.leader;
    const total = (this.applied[name] ?? 0) + length;
    expect(node?.propose('x'.repeat(length)).accepted).toBe(true);
    expect(this.wait(60_000, () => this.applied[name] === total)).toBe(true);
  }

  /** Offers the leader one value each second. Returns the leaders that follow the present one. */
  offer(seconds: number, length: number): readonly string[] {
    const leaders = new Map([[this.leader.term, this.leader.name]]);
    for (let n = 0; n < seconds; n++) {
      this.leader.node?.propose('x'.repeat(length));
      this.wait(1000, () => {
        const { node, term, name } = this.leader;
        if (node !== undefined) leaders.set(term, name);
        return false;
      });
    }
    return [...leaders.values()].slice(1);
  }

  /** @param total the length of all values */
  expectOneCopy(total: number): void {
    expect(
      this.wait(60_000, () => [...this.nodes.keys()].every((name) => this.applied[name] === total)),
    ).toBe(true);
    this.wait(3000);
    expect(Math.max(...Object.values(this.received)) / total).toBeLessThan(1.2);
  }

  private deliver(text: string): void {
    const message: Message = JSON.parse(text);
    if (!this.passes(message) || !this.nodes.has(message.from)) return;
    this.received[message.to] = (this.received[message.to] ?? 0) + text.length;
    this.nodes.get(message.to)?.receive(message);
  }

  private turn(name: string, node: RawNode): void {
    node.tick(STEP);
    for (let ready = node.ready(); ready !== undefined; ready = node.ready()) {
      for (const message of [...ready.sendNow, ...ready.sendAfterWrite].filter(this.passes)) {
        const text = JSON.stringify(message);
        const link = this.links.get(name + message.to) ?? [];
        link.push({
          text,
          at:
            Math.max(this.now, link.at(-1)?.at ?? 0) +
            this.overhead +
            text.length / this.rate(name, message.to),
        });
        this.links.set(name + message.to, link);
      }
      if (ready.snapshot !== undefined) this.applied[name] = ready.snapshot.state.length;
      for (const { value } of ready.apply)
        this.applied[name] = (this.applied[name] ?? 0) + value.length;
      this.reads.push(...ready.reads);
      node.advance();
    }
  }
}

describe.each(PROTOCOLS)('%s', (protocol) => {
  it.each([
    [20, 200_000, 1250],
    [2, LARGEST, 1250],
    [1, 1_000_000, 125],
  ])(
    'sends %i values of %i characters once at %i kB/s, and keeps its leader',
    (count, length, rate) => {
      const cluster = new SlowCluster(protocol);
      const { term } = cluster.leader;
      cluster.rate = () => rate;
      for (let n = 0; n < count; n++) cluster.write(length);
      cluster.expectOneCopy(count * length);
      expect(cluster.leader.term).toBe(term);
    },
  );

  it.each(['entries', 'a snapshot'])(
    'sends %s once to a member that returns and is needed for the majority',
    (what) => {
      const cluster = new SlowCluster(protocol);
      const { term, node, followers } = cluster.leader;
      cluster.passes = ({ from, to }) => from !== followers[0] && to !== followers[0];
      for (let n = 0; n < 50; n++) cluster.write(200_000);
      if (what !== 'entries')
        expect(node?.snapshot(node.status().applied, 'x'.repeat(10_000_000))).toBe(true);
      cluster.passes = () => true;
      cluster.wait(2500);
      cluster.nodes.delete(followers[1] ?? '');
      cluster.write(1);
      cluster.expectOneCopy(10_000_001);
      expect(cluster.leader.term).toBe(term);
    },
  );

  it.each([
    [3, 80, 250_000],
    [5, 1, LARGEST],
  ])(
    'sends each value once to %i members, of which only one follower has a fast link',
    (size, count, length) => {
      const cluster = new SlowCluster(protocol, [...'abcde'].slice(0, size));
      const { term, followers } = cluster.leader;
      cluster.rate = (_, to) => (to === followers[0] ? 125_000 : 1250);
      for (let n = 0; n < count; n++) cluster.write(length);
      cluster.expectOneCopy(count * length);
      expect(cluster.leader.term).toBe(term);
    },
  );

  describe('under twice the load that a slow link carries', () => {
    const SLOW = 125;
    const FAST = 125_000;
    const LOAD = 250_000;

    it('replaces a slow leader with one election, and then commits at once', () => {
      const cluster = new SlowCluster(protocol);
      const { name, followers } = cluster.leader;
      cluster.rate = (from) => (from === name ? SLOW : FAST);
      expect(cluster.offer(30, LOAD)).toEqual([expect.toBeOneOf(followers)]);
      const began = cluster.now;
      cluster.write(LOAD);
      expect(cluster.now - began).toBeLessThan(200);
    });

    it('leaves the election to the others, although their first attempts fail', () => {
      const cluster = new SlowCluster(protocol);
      const { name, node } = cluster.leader;
      cluster.rate = (from) => (from === name ? SLOW : FAST);
      for (let n = 0; n < 20 && node?.status().role === 'leader'; n++) cluster.offer(1, LOAD);
      expect(node?.status().role).toBe('follower');
      cluster.rate = () => FAST;
      cluster.passes = ({ from, to }) => from === name || to === name;
      expect(cluster.wait(30_000, () => [...cluster.nodes.values()].some(isCandidate))).toBe(true);
      expect(cluster.wait(3000, () => node?.status().role !== 'follower')).toBe(false);
    });

    it('has only one election if all links are slow', () => {
      const cluster = new SlowCluster(protocol);
      cluster.rate = () => SLOW;
      expect(cluster.offer(100, LOAD)).toHaveLength(1);
    });

    it('has only one election if all links are slow, and the election takes long', () => {
      const cluster = new SlowCluster(protocol);
      cluster.rate = () => SLOW;
      const { name, node } = cluster.leader;
      for (let n = 0; n < 20 && node?.status().role === 'leader'; n++) cluster.offer(1, LOAD);
      // Both followers must get the backlog and the notice before the network fails.
      cluster.passes = ({ from, to }) => from === name || to === name;
      cluster.wait(30_000, () => [...cluster.nodes.values()].filter(isCandidate).length >= 2);
      cluster.passes = () => false;
      cluster.wait(40_000);
      cluster.passes = () => true;
      expect(cluster.offer(60, LOAD)).toHaveLength(1);
    });

    it.each(['up', 'down'])('keeps its leader if one follower is slow and one is %s', (state) => {
      const cluster = new SlowCluster(protocol);
      const [slow, other = ''] = cluster.leader.followers;
      cluster.rate = (from, to) => (from === slow || to === slow ? SLOW : FAST);
      if (state === 'down') cluster.nodes.delete(other);
      expect(cluster.offer(20, LOAD)).toEqual([]);
      expect(cluster.leader.node).toBeDefined();
    });
  });

  it('keeps its leader while small values wait behind a large one for 16 s', () => {
    const cluster = new SlowCluster(protocol);
    cluster.rate = () => 125;
    expect([...cluster.offer(1, 2_000_000), ...cluster.offer(20, 2000)]).toEqual([]);
    cluster.expectOneCopy(2_040_000);
  });

  it('is not slowed by a transport that takes 20 ms per message, if nothing is cut', () => {
    const cluster = new SlowCluster(protocol, [...'abc'], { packetSize: Infinity });
    cluster.rate = () => Infinity;
    cluster.overhead = 20;
    const began = cluster.now;
    for (let n = 0; n < 5; n++) cluster.write(2_000_000);
    expect((cluster.now - began) / 5).toBeLessThan(200);
  });

  it('replaces a leader that fails half way through a large value within two election timeouts', () => {
    const cluster = new SlowCluster(protocol);
    cluster.leader.node?.propose('x'.repeat(LARGEST));
    cluster.wait(2000);
    cluster.nodes.delete(cluster.leader.name);
    expect(cluster.wait(2000, () => cluster.leader.node !== undefined)).toBe(true);
  });

  it('recovers a large value that the followers have, but do not know to be committed', () => {
    const cluster = new SlowCluster(protocol);
    cluster.write(LARGEST);
    cluster.nodes.delete(cluster.leader.name);
    expect(cluster.wait(12_000, () => cluster.applied[cluster.leader.name] === LARGEST)).toBe(true);
  });

  it('answers no read on the strength of receipts', () => {
    const cluster = new SlowCluster(protocol);
    const { name, node } = cluster.leader;
    node?.propose('x'.repeat(LARGEST));
    cluster.wait(100);
    cluster.passes = ({ to, body }) => to !== name || JSON.stringify(body).includes('"receipt"');
    node?.read('r');
    cluster.wait(3000);
    expect(node?.status().role).toBe('leader');
    expect(cluster.wait(3000, () => node?.status().role !== 'leader')).toBe(true);
    expect(cluster.reads).toEqual([]);
  });
});
