/**
 * Runs real servers with slow disks, crashes and partitions, and validates how they handle
 * snapshots against the specification.
 */
import { expect, it } from 'vitest';
import { createServer } from '../../../../../src/node/server/create-server.ts';
import type { ChunkStore, World } from '../../../../../src/node/server/world/world.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { type Random, randomOf } from '../../../../../src/replica/random.ts';
import { SEED } from '../../../../seed.ts';
import { ask, counters, NAMES, TestCluster } from '../../cluster.ts';
import { Contents, type CounterGroup, SnapshotLog } from './snapshot-log.ts';
import { expectValid, type Line } from './validate.ts';

const ROUNDS = 20;

/** Each log value has one command, and a snapshot is due after a few of them. */
const SETTINGS = {
  members: NAMES,
  servers: NAMES,
  boundaries: [],
  heartbeat: 50,
  election: 300,
  pipeline: 4,
  batchSize: 1,
  snapshotSize: 300,
  sessionTimeout: 1_000_000,
};

/** A server's files and log, which survive its crashes. */
class Host {
  /** The slow server falls behind, and its loads and rebuilds overlap with later transfers. */
  isSlow = false;
  readonly log: SnapshotLog;
  private readonly files: Map<string, Uint8Array> = new Map();
  private readonly contents: Contents;
  private readonly random: Random;

  constructor(contents: Contents, random: Random) {
    [this.contents, this.random, this.log] = [contents, random, new SnapshotLog(contents)];
  }

  start(protocol: ProtocolName, self: string, world: World) {
    const app: typeof counters = {
      ...counters,
      // The state is small and large in turns, because only a large base is kept for several
      // snapshots.
      save: (value) => {
        const count = group.machine.commands();
        return [{ count, value, padding: ' '.repeat(count % 100 < 30 ? 0 : 20_000) }];
      },
      load: ([piece]) => (piece as { value: Record<string, number> }).value,
    };
    const write: World['disk']['write'] = (changes, done) =>
      world.after(this.delay(80), () =>
        world.disk.write(changes, () => {
          this.log.written(changes);
          done();
        }),
      );
    const send: World['send'] = (to, envelopes) => {
      world.send(to, envelopes);
      if (envelopes.some(({ kind }) => kind === 'offer'))
        world.after(this.random.below(200), () => world.send(to, envelopes));
    };
    // As in Node.js, a timer takes at least a millisecond. A tiny fraction would not advance the
    // clock.
    const after: World['after'] = (milliseconds, f) => world.after(Math.max(1, milliseconds), f);
    const slowWorld = {
      ...world,
      after,
      send,
      disk: { ...world.disk, write },
      chunks: this.store(world),
    };
    const gateway = {
      client: `${self}.${this.random.below(1e9)}`,
      window: 100,
      patience: 1000,
      retry: 500,
    };
    const server = withProtocol(protocol, (runnable) =>
      createServer({ ...SETTINGS, self, gateway }, runnable, app, slowWorld),
    );
    const group: CounterGroup = Reflect.get(server, 'groups')[0];
    this.log.attach(group);
    return server;
  }

  private delay(most: number): number {
    return this.random.chance(0.5) ? this.random.below(this.isSlow ? most : 5) : 0;
  }

  /** A write takes effect as late as possible, and a removal at once. */
  private store({ after, soon }: World): ChunkStore {
    const { files, log } = this;
    return {
      names: () => [...files.keys()],
      write: (name, bytes, done) =>
        after(this.delay(100), () => {
          files.set(name, bytes);
          this.contents.add(name, bytes);
          log.fileChanged('Store', name, [...files.keys()]);
          done();
        }),
      remove: (name, done) => {
        log.fileChanged('Delete', name, [...files.keys()]);
        files.delete(name);
        soon(() => done());
      },
      read: (name, done) =>
        after(this.delay(50), () => done(files.get(name) ?? new Error('no such file'))),
      compress: (text, done) =>
        after(this.delay(text.length > 1000 ? 1500 : 10), () => done(Buffer.from(text))),
      expand: (bytes, done) => after(this.delay(800), () => done(bytes)),
    };
  }
}

function run(protocol: ProtocolName): {
  readonly logs: readonly (readonly Line[])[];
  readonly failed: readonly Error[];
} {
  const contents = new Contents();
  const random = randomOf(SEED, protocol);
  const hosts = new Map(NAMES.map((name) => [name, new Host(contents, random)]));
  const cluster = new TestCluster(
    NAMES,
    (self, world) => hosts.get(self)?.start(protocol, self, world) ?? expect.fail(self),
  );
  const work = (commands: number): void => {
    for (let n = 0; n < commands; n++) {
      ask(cluster, cluster.leader() ?? 'n1', { key: 'a', n: 1 + random.below(99) });
      cluster.run(random.below(20));
    }
  };
  cluster.run(1000);
  for (let round = 0; round < ROUNDS; round++) {
    const victim = random.chance(0.85)
      ? (NAMES.find((name) => name !== cluster.leader()) ?? '')
      : random.pick(['n1', 'n2', 'n3']);
    for (const [name, host] of hosts) host.isSlow = name === victim;
    cluster.cut.add(victim);
    work(5 + random.below(12));
    cluster.cut.clear();
    work(random.below(6));
    cluster.run(100 + random.below(500));
    if (!random.chance(0.15)) continue;
    cluster.crash(victim);
    cluster.boot(victim);
  }
  return { logs: [...hosts.values()].map(({ log }) => log.lines), failed: cluster.failed };
}

it('servers of every protocol write, fetch, load and delete snapshots only as ServerSnapshots.tla allows', () => {
  const runs = PROTOCOLS.map(run);
  expectValid(
    'spec/storage/TraceServerSnapshots.tla',
    {},
    runs.flatMap(({ logs }) => logs),
  );
  const own = [
    'Apply',
    'Store',
    'AddBatches',
    'StartOver',
    'StartRebuild',
    'UseBase',
    'TakeWith',
    'Persist',
    'Delete',
  ];
  const others = ['TurnTo', 'Enqueue', 'HandleWaiting', 'StartLoad', 'EndLoad', 'Restart', 'Crash'];
  for (const { logs, failed } of runs) {
    expect(failed).toEqual([]);
    expect(new Set(logs.flat().map(({ action }) => action))).toEqual(new Set([...own, ...others]));
  }
});
