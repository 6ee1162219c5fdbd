/**
 * Runs a few servers in one thread, on a simulated clock. Faults happen only when a test injects
 * them.
 */
import type { Tagged } from '../../../src/core/index.ts';
import type { Application } from '../../../src/node/server/contract/application.ts';
import type { Result, Server, Settings } from '../../../src/node/server/contract/server.ts';
import { type Cutting, createServer } from '../../../src/node/server/create-server.ts';
import type { Envelope } from '../../../src/node/server/world/envelope.ts';
import type { Change, ChunkStore, Key, World } from '../../../src/node/server/world/world.ts';
import type { Runnable } from '../../../src/replica/contract/runnable.ts';

/** Adds to a counter, which reveals a command that runs twice. */
export interface Add {
  readonly key: string;
  /** 0: a read. */
  readonly n: number;
}

export type Counters = Readonly<Record<string, number>>;

export const counters: Application<Counters, Add, number> = {
  machine: {
    init: {},
    execute: (value, { key, n }) => ({
      value: { ...value, [key]: (value[key] ?? 0) + n },
      response: (value[key] ?? 0) + n,
    }),
    query: (value, { key }) => value[key] ?? 0,
  },
  isRead: ({ n }) => n === 0,
  key: ({ key }) => key,
  decode: (x) => x as Add,
  decodeResponse: (x) => (typeof x === 'number' ? x : undefined),
  // A piece for each counter.
  save: (value) => Object.entries(value),
  load: (pieces) => Object.fromEntries(pieces as readonly (readonly [string, number])[]),
};

interface Due {
  readonly at: number;
  readonly order: number;
  readonly server: string;
  readonly f: () => void;
}

/** The records on a disk, by group, part and index. */
type Records = Map<string, readonly [Key, string]>;

function chunksIn(files: Map<string, Uint8Array>, soon: World['soon']): ChunkStore {
  return {
    names: () => [...files.keys()],
    write: (name, bytes, done) => soon(() => done(void files.set(name, bytes))),
    remove: (name, done) => soon(() => done(void files.delete(name))),
    read: (name, done) => soon(() => done(files.get(name) ?? new Error('no such file'))),
    compress: (text, done) => soon(() => done(Buffer.from(text))),
    expand: (bytes, done) => soon(() => done(bytes)),
  };
}

type Running<O, R, V> = Server<O, R> & Cutting<V>;

export class TestCluster<O = Add, R = number, V = Counters> {
  readonly servers: Map<string, Running<O, R, V>> = new Map();
  readonly disks: Map<string, Records> = new Map();
  /** The chunks of each server's snapshots, by name. */
  readonly files: Map<string, Map<string, Uint8Array>> = new Map();
  /** The servers that neither send nor receive. */
  readonly cut: Set<string> = new Set();
  /** The delay of each link in milliseconds, keyed like `n1 n2`. The default is 1. */
  readonly delays: Map<string, number> = new Map();
  readonly failed: Error[] = [];
  /** By how much a server's clock is ahead. */
  readonly ahead: Map<string, number> = new Map();
  /** The number of characters sent on each link, keyed like `n1 n2`. */
  readonly sent: Map<string, number> = new Map();
  /** How long a write takes. */
  latency = 1;
  /** Overrides `latency` for some servers. */
  readonly latencies: Map<string, number> = new Map();
  /** The number of timers, messages and writes handled so far. */
  steps = 0;
  private now = 0;
  private order = 0;
  private seed = 7;
  private queue: Due[] = [];
  /**
   * The time until which each server is paused. Its overdue events then run in the order in which
   * they were queued.
   */
  private readonly still: Map<string, number> = new Map();
  /** The stamp of each server's last message. */
  private readonly stamps: Map<string, Envelope['stamp']> = new Map();
  private readonly epochs: Map<string, number> = new Map();
  private readonly start: (self: string, world: World) => Running<O, R, V>;

  constructor(names: readonly string[], start: (self: string, world: World) => Running<O, R, V>) {
    this.start = start;
    for (const name of names) this.boot(name);
  }

  boot(name: string): void {
    if (!this.disks.has(name)) this.disks.set(name, new Map());
    if (!this.files.has(name)) this.files.set(name, new Map());
    this.epochs.set(name, (this.epochs.get(name) ?? 0) + 1);
    this.servers.set(name, this.start(name, this.world(name)));
  }

  /** Stops a server immediately. Its unfinished writes are lost. */
  crash(name: string): void {
    this.servers.delete(name);
    this.queue = this.queue.filter((due) => due.server !== name);
  }

  /** Delivers a protocol's message at once. Without its sender's stamp, it would be ignored. */
  inject(from: string, to: string, m: unknown): void {
    const stamp = this.stamps.get(from);
    if (stamp === undefined) throw new Error(`${from} has sent nothing yet`);
    this.servers.get(to)?.receive(from, [{ kind: 'protocol', group: 0, m, stamp }]);
  }

  /** Pauses a server, as if its process were not scheduled. */
  stall(name: string, milliseconds: number): void {
    this.still.set(name, this.now + milliseconds);
  }

  /** Advances the simulated clock. */
  run(milliseconds: number): void {
    const end = this.now + milliseconds;
    const when = (due: Due): number => Math.max(due.at, this.still.get(due.server) ?? 0);
    for (;;) {
      const next = this.queue.reduce<Due | undefined>(
        (a, b) =>
          a === undefined || when(b) < when(a) || (when(b) === when(a) && b.order < a.order)
            ? b
            : a,
        undefined,
      );
      if (next === undefined || when(next) > end) break;
      this.queue.splice(this.queue.indexOf(next), 1);
      this.now = when(next);
      this.steps += 1;
      next.f();
    }
    this.now = end;
  }

  leader(group = 0): string | undefined {
    return [...this.servers].find(([, s]) => s.status().groups[group]?.role === 'leader')?.[0];
  }

  private random(): number {
    this.seed = (Math.imul(this.seed, 1103515245) + 12345) >>> 0;
    return this.seed / 2 ** 32;
  }

  private at(server: string, delay: number, f: () => void): Due {
    const due = { at: this.now + delay, order: this.order++, server, f };
    this.queue.push(due);
    return due;
  }

  private world(name: string): World {
    const after = (ms: number, f: () => void): (() => void) => {
      const due = this.at(name, ms, f);
      return () => {
        this.queue = this.queue.filter((d) => d !== due);
      };
    };
    const records = this.disks.get(name) ?? new Map();
    const soon: World['soon'] = (f) => void this.at(name, 0, f);
    return {
      now: () => this.now,
      time: () => 1_000_000 + this.now + (this.ahead.get(name) ?? 0),
      random: () => this.random(),
      after,
      soon,
      chunks: chunksIn(this.files.get(name) ?? new Map(), soon),
      send: (to, envelopes) => {
        this.stamps.set(name, envelopes.at(-1)?.stamp);
        const text = JSON.stringify(envelopes);
        const copy = JSON.parse(text) as readonly Envelope[];
        this.sent.set(`${name} ${to}`, (this.sent.get(`${name} ${to}`) ?? 0) + text.length);
        if (this.cut.has(name) || this.cut.has(to)) return;
        this.at(to, this.delays.get(`${name} ${to}`) ?? 1, () =>
          this.servers.get(to)?.receive(name, copy),
        );
      },
      disk: {
        read: () =>
          [...records.values()].sort(
            ([a], [b]) => a.group - b.group || a.part.localeCompare(b.part) || a.index - b.index,
          ),
        write: (changes: readonly Change[], done) => {
          after(this.latencies.get(name) ?? this.latency, () => {
            for (const { key, value } of changes) {
              const id = `${key.group}/${key.part}/${key.index}`;
              if (value === undefined) records.delete(id);
              else records.set(id, [key, value]);
            }
            done();
          });
        },
        close: () => {},
      },
      fail: (error) => this.failed.push(error),
    };
  }
}

/**
 * A cluster of counters whose initial members are n1, n2 and n3, unless `settings` overrides them.
 */
export function threeServers<C, S, M, I extends Tagged, D>(
  runnable: Runnable<C, S, M, I, D>,
  settings: Partial<Settings> = {},
  own: (self: string) => Partial<Settings> = () => ({}),
): TestCluster {
  return threeServersOf(counters, runnable, settings, own);
}

/** As `threeServers`, for any application. `own` returns the settings of an individual server. */
export function threeServersOf<V, O, R, C, S, M, I extends Tagged, D>(
  app: Application<V, O, R>,
  runnable: Runnable<C, S, M, I, D>,
  settings: Partial<Settings> = {},
  own: (self: string) => Partial<Settings> = () => ({}),
): TestCluster<O, R, V> {
  const members = ['n1', 'n2', 'n3'];
  return new TestCluster(settings.servers ?? members, (self, world) =>
    createServer(
      {
        self,
        members,
        servers: members,
        boundaries: [],
        heartbeat: 50,
        election: 300,
        pipeline: 1,
        batchSize: 10_000,
        snapshotSize: 5_000,
        sessionTimeout: 1_000_000,
        ...settings,
        ...own(self),
        gateway: {
          client: `${self}.${Math.floor(world.random() * 1e9)}`,
          window: 100,
          patience: 5000,
          retry: 500,
        },
      },
      runnable,
      app,
      world,
    ),
  );
}

export const NAMES: readonly string[] = ['n1', 'n2', 'n3'];

/** Submits an operation. `result` is set when the answer arrives. */
export function ask(cluster: TestCluster, server: string, op: Add): { result?: Result<number> } {
  const box: { result?: Result<number> } = {};
  cluster.servers.get(server)?.submit(op, (result) => {
    box.result = result;
  });
  return box;
}

/** Reads the counter `a`. */
export function total(cluster: TestCluster, server = 'n1'): number | undefined {
  const asked = ask(cluster, server, { key: 'a', n: 0 });
  cluster.run(2000);
  return asked.result?.type === 'done' ? asked.result.response : undefined;
}
