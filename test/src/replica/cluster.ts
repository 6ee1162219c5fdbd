import { expect } from 'vitest';
import { traceSpecifications } from '../../../conformance/bindings/traces.ts';
import { findSpec } from '../../../conformance/runner/project/spec-files.ts';
import { commonHeader, ProcessLog } from '../../../conformance/runner/validate/log.ts';
import { Specification } from '../../../conformance/runner/validate/specification.ts';
import { Validator } from '../../../conformance/runner/validate/validator.ts';
import {
  createRawNode,
  type Message,
  type ProtocolName,
  type RawNode,
  type Ready,
} from '../../../src/replica/index.ts';
import { type Random, randomOf } from '../../../src/replica/random.ts';

type Members = Readonly<Record<string, { readonly syncFrom?: readonly string[] }>>;

export interface Machine {
  readonly stored: Map<string, string>;
  trace: string;
  node: RawNode;
  list: string[];
  index: number;
  /** The Ready whose write is under way. */
  writing?: Ready | undefined;
}

/** Replicas of a list, driven as the manual says. Writes take time, and messages travel as JSON. */
export class Cluster {
  readonly machines = new Map<string, Machine>();
  readonly answers = new Map<string, number | string>();
  readonly random: Random;
  loss = 0;
  /** Decides whether a message enters the network. */
  passes: (message: Message) => boolean = () => true;
  private network: string[] = [];
  private readonly members: Members;
  private readonly protocol: ProtocolName;
  private readonly followerReads: boolean;

  /** @param members the options of each initial member */
  constructor(
    protocol: ProtocolName,
    seed = 1,
    followerReads = false,
    members: Members = { a: {}, b: {}, c: {} },
  ) {
    this.members = members;
    this.followerReads = followerReads;
    [this.protocol, this.random] = [protocol, randomOf(seed, 'test')];
    for (const name of Object.keys(members)) this.start(name);
  }

  /** Starts a replica, or starts it again. A write that was under way is lost. */
  start(name: string): void {
    const { stored = new Map(), trace = '' } = this.machines.get(name) ?? {};
    const machine = { stored, trace, list: [], index: 0 } as unknown as Machine;
    const write = (lines: string) => {
      machine.trace += lines;
    };
    const { protocol, followerReads } = this;
    machine.node = createRawNode({
      name,
      members: Object.keys(this.members).reverse(),
      ...this.members[name],
      protocol,
      followerReads,
      stored: [...stored].reverse(),
      trace: write,
    });
    this.machines.set(name, machine);
  }

  leader(): Machine | undefined {
    const leaders = [...this.machines.values()].filter(
      ({ node }) => node.status().role === 'leader',
    );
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
    for (const message of messages.filter(this.passes))
      this.network.push(JSON.stringify(structuredClone(message)));
  }

  private finish(machine: Machine, ready: Ready): void {
    for (const { key, value } of ready.write)
      value === undefined ? machine.stored.delete(key) : machine.stored.set(key, value);
    this.send(ready.sendAfterWrite);
    if (ready.snapshot !== undefined)
      [machine.index, machine.list] = [ready.snapshot.index, JSON.parse(ready.snapshot.state)];
    for (const { index, value } of ready.apply)
      [machine.index, machine.list] = [index, [...machine.list, value]];
    for (const id of ready.reads) this.answers.set(id, machine.list.length);
    for (const { id, reason } of ready.refusedReads) this.answers.set(id, reason);
    if (ready.apply.length > 0 && this.random.chance(0.1))
      machine.node.snapshot(machine.index, JSON.stringify(machine.list));
    machine.node.advance();
  }
}

export function validated(protocol: ProtocolName, { machines }: Cluster) {
  const files = findSpec(process.cwd(), traceSpecifications[protocol] ?? '', {});
  const logs = () =>
    [...machines].map(
      ([name, { trace }]) => new ProcessLog({ name, lines: trace.trimEnd().split('\n') }, 0),
    );
  return new Validator(
    new Specification(files, commonHeader(logs()).groups[0] ?? {}),
    logs(),
    0,
    {},
  ).run();
}

/** Runs random proposals, reads and crashes on a network that loses and duplicates messages. */
export function storm(protocol: ProtocolName, seed: number, steps: number): Cluster {
  const cluster = new Cluster(protocol, seed, protocol !== 'pull-raft' && seed % 2 === 1);
  const { random, machines } = cluster;
  const least = new Map<string, number>();
  let longest: string[] = [];
  cluster.loss = 0.05;
  for (let n = 0; n < steps; n++) {
    cluster.run(20);
    for (const { node, list } of machines.values()) {
      if (list.length > longest.length)
        [longest] = [list, expect(list.slice(0, longest.length)).toEqual(longest)];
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
  for (const [id, answer] of cluster.answers)
    if (typeof answer === 'number') expect(answer).toBeGreaterThanOrEqual(least.get(id) ?? 0);
  return cluster;
}
