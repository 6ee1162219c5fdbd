/** Servers with their default settings and their flow control, on simulated machines. */
import assert from 'node:assert/strict';
import type { Application } from '../../../../src/node/server/contract/application.ts';
import { settingsFor } from '../../../../src/node/server/contract/options.ts';
import { createEmbedded, type LockstepServer } from '../../../../src/node/server/create-server.ts';
import { Machines, type Process } from '../../../../src/node/server/simulation/machines.ts';
import { framesOf } from '../../../../src/node/server/tcp/frame-text.ts';
import { Traffic } from '../../../../src/node/server/traffic.ts';
import type { ChunkStore, World } from '../../../../src/node/server/world/world.ts';
import { SIZES } from '../../../../src/replica/links/signals.ts';
import { type ProtocolName, withProtocol } from '../../../../src/replica/protocols/index.ts';

type Node = Process & { readonly server: LockstepServer<readonly string[], string, number> };

const list: Application<readonly string[], string, number> = {
  machine: {
    init: [],
    execute: (texts, text) => ({ value: [...texts, text], response: 0 }),
    query: () => 0,
  },
  isRead: () => false,
  key: () => '',
  decode: String,
  decodeResponse: Number,
  save: (texts) => texts,
  load: (texts) => [...texts].map(String),
};

/** Keeps only the last command, so that a long run stays cheap. */
const register: typeof list = {
  ...list,
  machine: { ...list.machine, execute: (_, text) => ({ value: [text], response: 0 }) },
};

type Tuning = Partial<Record<'snapshotSize' | 'batchSize' | 'pipeline', number>>;
type Options = Tuning & {
  readonly names?: string;
  readonly seed?: number;
  readonly keepsCommands?: boolean;
};

export class Servers {
  readonly machines: Machines<Node>;
  received: Record<string, number> = {};
  /** The number of frames that servers have sent to each other. */
  frames = 0;
  /** The number of commands that servers have sent to each other. */
  forwarded = 0;
  /** The milliseconds that loading one chunk takes. */
  loading = 0;
  private starts = 0;
  private readonly app: typeof list;

  constructor(protocol: ProtocolName, options: Options = {}) {
    const { names = 'abc', seed = 1, keepsCommands = true, ...tuning } = options;
    this.app = keepsCommands ? list : register;
    const ended = (_: string, error: unknown) => assert.ifError(error);
    this.machines = new Machines(
      seed,
      [...names],
      (self, world) => this.start(protocol, self, world, { snapshotSize: 1e9, ...tuning }),
      {
        handled() {},
        ended,
      },
    );
    this.machines.network.capacity = { rate: 1250, queue: Infinity };
    this.machines.mend();
    this.write(1, ...names);
  }

  group(name: string) {
    return this.machines.process(name)?.server.firstGroup;
  }

  get roles() {
    const { names } = this.machines;
    const leader = names.find((name) => this.group(name)?.loop.view.role === 'leader') ?? '';
    return {
      leader,
      follower: names.find((name) => name !== leader) ?? '',
      term: this.group(leader)?.loop.view.term,
    };
  }

  /**
   * Submits a command at each of these servers. Returns the milliseconds until all are answered.
   */
  write(length: number, ...names: string[]): number {
    const { machines } = this;
    const began = machines.now;
    const results: string[] = [];
    for (const name of names)
      machines
        .process(name)
        ?.server.enqueue(`${began}`.padEnd(length), ({ type }) => results.push(type));
    while (results.length < names.length && machines.step(began + 40_000));
    assert.deepEqual(
      results,
      names.map(() => 'done'),
    );
    return machines.now - began;
  }

  /** Submits one command each second, without waiting for the answers. */
  offer(seconds: number, length: number, name: string): void {
    for (let n = 0; n < seconds; n++) {
      this.machines.process(name)?.server.enqueue(`${n}`.padEnd(length), () => {});
      this.machines.run(1000);
    }
  }

  /** Makes the link between the leader and one follower a hundred times as fast. */
  speedUp(follower: string): void {
    const { network } = this.machines;
    const ends = [this.roles.leader, follower];
    network.speed = (from, to) => (ends.includes(from) && ends.includes(to) ? 100 : 1);
  }

  restartAll(): void {
    this.machines.run(200);
    for (const name of this.machines.names) this.machines.crash(name);
    this.machines.mend();
  }

  private start(protocol: ProtocolName, self: string, given: World, tuning: Tuning): Node {
    const { names } = this.machines;
    const run = `${self}.${++this.starts}`;
    const peers = Object.fromEntries(names.map((name) => [name, '']));
    const settings = settingsFor({ self, peers, protocol, tuning }, { members: names.join() }, run);
    const files = given.chunks as ChunkStore;
    const chunks: ChunkStore = {
      ...files,
      expand: (bytes, done) => given.after(this.loading, () => files.expand(bytes, done)),
    };
    const world: World = { ...given, chunks, send: (to, envelopes) => traffic.send(to, envelopes) };
    const server = withProtocol(protocol, (runnable) =>
      createEmbedded(settings, runnable, this.app, world),
    );
    const traffic: Traffic = new Traffic({
      sizes: SIZES,
      election: settings.election,
      run,
      world,
      groups: server.groups,
      isConnected: () => true,
      transmit: (to, items) => {
        const text = JSON.stringify(items);
        this.received[to] = (this.received[to] ?? 0) + text.length;
        this.forwarded += text.split('"CommandRequest"').length - 1;
        for (const frame of framesOf(items)) {
          this.frames += 1;
          given.send(to, frame as never);
        }
      },
      deliver: (from, envelopes) => server.receive(from, envelopes),
    });
    return { server, receive: (from, items) => traffic.receive(from, items) };
  }
}
