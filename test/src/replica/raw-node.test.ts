import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { traceSpecifications } from '../../../conformance/bindings/traces.ts';
import { findSpec } from '../../../conformance/runner/project/spec-files.ts';
import { ProcessLog } from '../../../conformance/runner/validate/log.ts';
import { Specification } from '../../../conformance/runner/validate/specification.ts';
import { Validator } from '../../../conformance/runner/validate/validator.ts';
import { createRawNode, type Message, PROTOCOLS, type ProtocolName, type RawNode, type Ready } from '../../../src/replica/index.ts';
import { type Random, randomOf } from '../../../src/replica/random.ts';

interface Machine {
  readonly stored: Map<string, string>;
  trace: string;
  node: RawNode;
  list: string[];
  index: number;
  /** The Ready whose write is under way. */
  writing?: Ready | undefined;
}

/** Replicas of a list, driven as the manual says. Writes take time, and messages travel as JSON. */
class Cluster {
  readonly machines = new Map<string, Machine>();
  readonly answers = new Map<string, number | string>();
  readonly random: Random;
  loss = 0;
  private network: string[] = [];
  private readonly protocol: ProtocolName;

  constructor(protocol: ProtocolName, seed = 1) {
    [this.protocol, this.random] = [protocol, randomOf(seed, 'test')];
    for (const name of ['a', 'b', 'c']) this.start(name);
  }

  /** Starts a replica, or starts it again. A write that was under way is lost. */
  start(name: string): void {
    const { stored = new Map(), trace = '' } = this.machines.get(name) ?? {};
    const machine = { stored, trace, list: [], index: 0 } as unknown as Machine;
    const write = (lines: string) => {
      machine.trace += lines;
    };
    machine.node = createRawNode({ name, members: ['c', 'a', 'b'], protocol: this.protocol, stored: [...stored].reverse(), trace: write });
    this.machines.set(name, machine);
  }

  leader(): Machine | undefined {
    const leaders = [...this.machines.values()].filter(({ node }) => node.status().role === 'leader');
    return leaders.sort((x, y) => y.node.status().term - x.node.status().term)[0];
  }

  run(milliseconds: number): void {
    for (let time = 0; time < milliseconds; time += 20) {
      for (const text of this.network.splice(0)) {
        const message: Message = JSON.parse(text);
        if (this.random.chance(this.loss)) this.network.push(text);
        if (!this.random.chance(this.loss)) this.machines.get(message.to)?.node.receive(message);
      }
      for (const machine of this.machines.values()) {
        machine.node.tick(20);
        if (machine.writing !== undefined) this.finish(machine, machine.writing);
        machine.writing = machine.node.ready();
        this.send(machine.writing?.sendNow ?? []);
      }
    }
  }

  private send(messages: readonly Message[]): void {
    for (const message of messages) this.network.push(JSON.stringify(structuredClone(message)));
  }

  private finish(machine: Machine, ready: Ready): void {
    for (const { key, value } of ready.write) value === undefined ? machine.stored.delete(key) : machine.stored.set(key, value);
    this.send(ready.sendAfterWrite);
    if (ready.snapshot !== undefined) [machine.index, machine.list] = [ready.snapshot.index, JSON.parse(ready.snapshot.state)];
    for (const { index, value } of ready.apply) [machine.index, machine.list] = [index, [...machine.list, value]];
    for (const id of ready.reads) this.answers.set(id, machine.list.length);
    for (const { id, reason } of ready.refusedReads) this.answers.set(id, reason);
    if (ready.apply.length > 0 && this.random.chance(0.1)) machine.node.snapshot(machine.index, JSON.stringify(machine.list));
    machine.node.advance();
  }
}

function validated(protocol: ProtocolName, { machines }: Cluster) {
  const files = findSpec(process.cwd(), traceSpecifications[protocol] ?? '', {});
  const logs = [...machines].slice(0, 3).map(([name, { trace }]) => new ProcessLog({ name, lines: trace.trimEnd().split('\n') }, 0));
  return new Validator(new Specification(files, logs[0]?.header.groups[0] ?? {}), logs, 0, {}).run();
}

/** Runs random proposals, reads and crashes on a network that loses and duplicates messages. */
function storm(protocol: ProtocolName, seed: number, steps: number): Cluster {
  const cluster = new Cluster(protocol, seed);
  const { random, machines } = cluster;
  const least = new Map<string, number>();
  let longest: string[] = [];
  cluster.loss = 0.05;
  for (let n = 0; n < steps; n++) {
    cluster.run(20);
    for (const { node, list } of machines.values()) {
      if (list.length > longest.length) [longest] = [list, expect(list.slice(0, longest.length)).toEqual(longest)];
      else expect(list.at(-1)).toBe(longest[list.length - 1]);
      if (random.chance(0.3)) node.propose(`${n} "\u{1F600}\ud800`);
    }
    if (random.chance(0.1)) {
      least.set(`${n}`, longest.length);
      machines.get(random.pick(['a', 'b', 'c']))?.node.read(`${n}`);
    }
    if (random.chance(0.01)) cluster.start(random.pick(['a', 'b', 'c']));
  }
  cluster.loss = 0;
  cluster.run(5000);
  for (const { list } of machines.values()) expect(list.slice(0, longest.length)).toEqual(longest);
  for (const [id, answer] of cluster.answers) if (typeof answer === 'number') expect(answer).toBeGreaterThanOrEqual(least.get(id) ?? 0);
  return cluster;
}

describe.each(PROTOCOLS)('replicas of %s', (protocol) => {
  it('replicas agree on their values and serve no stale read, despite crashes and message loss', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => void storm(protocol, seed, 600)),
      { numRuns: Number(process.env.RUNS ?? 5), endOnFailure: true },
    );
  });

  it('the replicas’ trace logs validate against the specification', () => {
    const cluster = storm(protocol, 3, 500);
    expect(cluster.leader()?.list.length).toBeGreaterThan(20);
    expect(validated(protocol, cluster)).toMatchObject({ verdict: 'explained' });
  });

  it('a replica writes only new log entries, and gives a reason when it refuses a request', () => {
    const cluster = new Cluster(protocol);
    expect(cluster.machines.get('a')?.node.propose('x')).toEqual({ accepted: false, reason: 'no leader is known', leader: undefined });
    cluster.run(3000);
    const leader = cluster.leader() as Machine;
    const name = leader.node.status().leader;
    const follower = [...cluster.machines.values()].find((machine) => machine !== leader) as Machine;
    expect(follower.node.propose('x')).toEqual({ accepted: false, reason: `${name} leads`, leader: name });
    expect(leader.node.change({ type: 'AddServer', j: 'd' })).toMatchObject({
      reason: expect.stringContaining('add d as a learner first'),
    });
    follower.node.read('r');
    for (let n = 0; n < 100; n++) {
      expect(leader.node.propose(`${n}`).accepted).toBe(true);
      cluster.run(20);
      expect(leader.writing?.write.filter(({ key, value }) => key.startsWith('log/') && value !== undefined)).toHaveLength(1);
    }
    expect(cluster.answers.get('r')).toBe(`${name} leads`);
  });

  it('an unlisted server can join and lead, after which trace validation reports an incomplete log', () => {
    const cluster = new Cluster(protocol);
    cluster.run(3000);
    cluster.leader()?.node.propose('x');
    cluster.start('d');
    for (const type of ['AddLearner', 'AddServer', 'TransferLeadership'] as const) {
      cluster.run(2000);
      expect(cluster.leader()?.node.change({ type, j: 'd' }).accepted).toBe(true);
    }
    cluster.run(2000);
    expect(cluster.machines.get('d')?.node.propose('y').accepted).toBe(true);
    cluster.run(1000);
    for (const { list } of cluster.machines.values()) expect(list).toEqual(['x', 'y']);
    expect(validated(protocol, cluster)).toMatchObject({
      verdict: 'incomplete',
      message: expect.stringContaining('the server stopped tracing, because it met a member'),
      unknown: { event: 'MeetUnlistedServer' },
    });
  });

  it('a replica refuses to start from data stored by another protocol', () => {
    const cluster = new Cluster(protocol);
    cluster.run(3000);
    const { stored } = cluster.leader() as Machine;
    for (const other of PROTOCOLS.filter((name) => name !== protocol))
      expect(() => createRawNode({ name: 'a', members: ['a'], protocol: other, stored })).toThrow(`no state of ${other}`);
  });
});

it('each misuse of the API throws an error that explains the mistake', () => {
  const options = { name: 'a', members: ['a'] };
  expect(() => createRawNode({ ...options, stored: [['mine', '1']] })).toThrow('no replica wrote the record "mine"');
  expect(() => createRawNode({ ...options, protocol: 'paxos' as never })).toThrow('choose one of raft, pull-raft, multi-paxos');
  expect(() => createRawNode({ ...options, members: ['a', '__proto__'] })).toThrow('reserved');
  const node = createRawNode(options);
  expect(() => node.advance()).toThrow('once for each Ready');
  expect(() => node.propose({} as never)).toThrow('must be a string');
  expect(() => node.receive('{}' as never)).toThrow('as an object');
  expect(() => node.receive({ from: 'b', to: 'c', body: { kind: 'deaf' } })).toThrow('a received a message for c');
  expect(() => node.tick(undefined as never)).toThrow('milliseconds');
  expect(() => node.change({ type: 'AddMember' as never, j: 'b' })).toThrow('there is no change AddMember');
  node.tick(1000);
  node.ready();
  node.advance();
  node.propose('x');
  expect(node.ready()?.apply).toEqual([{ index: 2, value: 'x' }]);
  expect(() => node.ready()).toThrow('call advance()');
  expect(() => node.snapshot(1, '')).toThrow('the state after index 2');
});

it.each(PROTOCOLS)('with %s and one of three voters down, the leader removes the other follower only by force', (protocol) => {
  const cluster = new Cluster(protocol);
  cluster.run(2500);
  const leader = cluster.leader()?.node;
  const [down = '', j = ''] = ['a', 'b', 'c'].filter((name) => name !== leader?.status().leader);
  cluster.machines.delete(down);
  cluster.run(1100);
  expect(leader?.change({ type: 'RemoveServer', j })).toMatchObject({
    accepted: false,
    reason: expect.stringContaining(`not hear ${down}`),
  });
  expect(leader?.change({ type: 'RemoveServer', j, force: true })).toMatchObject({ accepted: true });
});
