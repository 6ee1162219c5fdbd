/** Keys expire by the leader's clock, and never reappear under a later leader. */
import { describe, expect, it } from 'vitest';
import type { Server } from '../../../../src/node/server/contract/server.ts';
import { createServer } from '../../../../src/node/server/create-server.ts';
import { Faults, planOf } from '../../../../src/node/server/simulation/faults.ts';
import { Machines } from '../../../../src/node/server/simulation/machines.ts';
import type { World } from '../../../../src/node/server/world/world.ts';
import type { Store } from '../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../src/node/store/kv/key-store.ts';
import type { KvResponse, StoreOp } from '../../../../src/node/store/kv/operations.ts';
import { PROTOCOLS, withProtocol } from '../../../../src/replica/protocols/index.ts';
import { type Random, randomOf } from '../../../../src/replica/random.ts';
import { type TestCluster, threeServersOf } from '../cluster.ts';

type Cluster = TestCluster<StoreOp, KvResponse, Store>;

function begin(protocol: (typeof PROTOCOLS)[number]): Cluster {
  const cluster = withProtocol(protocol, (runnable) => threeServersOf(keyStore, runnable));
  cluster.run(2000);
  return cluster;
}

/** The response to an operation, if it arrives within `milliseconds`. */
function ask(cluster: Cluster, op: StoreOp, milliseconds = 100): unknown {
  const [server] = [...cluster.servers].find(([name]) => !cluster.cut.has(name)) ?? [''];
  let said: unknown;
  cluster.servers.get(server)?.submit(op, (result) => {
    said = result.type === 'done' ? result.response : result;
  });
  cluster.run(milliseconds);
  return said;
}

const get: StoreOp = { type: 'get', key: 'a' };
const set: StoreOp = { type: 'put', key: 'a', value: '1', due: { after: 1000 } };
const one = { type: 'value', value: '1' };
const none = { type: 'value', value: null };

/**
 * A read of a key that was set earlier: when it began and ended, and whether the key had expired.
 */
interface Seen {
  readonly asked: number;
  readonly answered: number;
  readonly isGone: boolean;
}

/**
 * Clients set keys that expire soon, and read them, while machines, networks, disks and clocks
 * fail.
 */
class DryRun {
  readonly reads: Map<string, Seen[]> = new Map();
  readonly machines: Machines<Server<StoreOp, KvResponse>>;
  private readonly random: Random;
  private readonly faults: Faults<Server<StoreOp, KvResponse>>;
  private moment = 0;
  private keys = 0;

  constructor(protocol: (typeof PROTOCOLS)[number], seed: number) {
    const names = ['n1', 'n2', 'n3'];
    this.random = randomOf(seed, 'expiry');
    const gateway = { window: 10, patience: 2000, retry: 200 };
    const common = {
      members: names,
      servers: names,
      boundaries: [],
      heartbeat: 50,
      election: 200,
      pipeline: 1,
      batchSize: 1000,
    };
    const settings = { ...common, snapshotSize: 2000, sessionTimeout: 1_000_000 };
    let runs = 0;
    const start = (self: string, world: World): Server<StoreOp, KvResponse> =>
      withProtocol(protocol, (runnable) =>
        createServer(
          { ...settings, self, gateway: { ...gateway, client: `${self}.${++runs}` } },
          runnable,
          keyStore,
          world,
        ),
      );
    this.machines = new Machines(seed, names, start, {
      handled: () => {},
      ended: (name) => this.faults.bootLater(name),
    });
    this.faults = new Faults(
      planOf(seed),
      this.machines,
      () => undefined,
      () => {},
    );
    for (const name of names) {
      this.machines.setClock(name, { ahead: this.random.between(0, 5000) });
      this.machines.boot(name);
    }
  }

  run(): void {
    for (let n = 0; n < 160; n++) {
      this.machines.run(this.random.between(0, 50));
      // Most steps only read, because a write would also advance the log's time on all servers.
      if (n % 40 < 10) this.set(`k${++this.keys}`);
      else this.read(`k${Math.max(1, this.keys - this.random.below(10))}`);
    }
    this.faults.end();
    this.machines.run(4000);
  }

  ask(op: StoreOp, done: (response: KvResponse) => void): void {
    const { names } = this.machines;
    this.machines.tell(names[this.random.below(names.length)] ?? '', (server) =>
      server.submit(op, (result) => {
        if (result.type === 'done') done(result.response);
      }),
    );
  }

  private set(k: string): void {
    this.ask(
      { type: 'put', key: k, value: '1', due: { after: this.random.pick([50, 300, 1500]) } },
      () => this.reads.set(k, []),
    );
  }

  private read(k: string): void {
    const asked = ++this.moment;
    const known = this.reads.get(k);
    this.ask({ type: 'get', key: k }, (response) => {
      known?.push({
        asked,
        answered: ++this.moment,
        isGone: response.type === 'value' && response.value === null,
      });
    });
  }
}

const entries = (cluster: Cluster): number | undefined =>
  cluster.servers.get(cluster.leader() ?? '')?.status().groups[0]?.last;

describe.each(PROTOCOLS)('servers with %s', (protocol) => {
  it('an expired key is not returned, even if nothing was written since it was set', () => {
    const cluster = begin(protocol);
    ask(cluster, set);
    const before = entries(cluster) ?? 0;
    expect([ask(cluster, get, 800), ask(cluster, get, 200), ask(cluster, get)]).toEqual([
      one,
      one,
      none,
    ]);
    // One log entry advanced the time, and later reads need no further entry.
    expect([ask(cluster, get), ask(cluster, { type: 'get', key: 'b' }), entries(cluster)]).toEqual([
      none,
      none,
      before + 1,
    ]);
  });

  it('an expired key does not reappear when the next leader’s clock is behind', () => {
    const cluster = begin(protocol);
    const leader = cluster.leader() ?? '';
    for (const name of cluster.servers.keys())
      if (name !== leader) cluster.ahead.set(name, -60_000);
    ask(cluster, set);
    cluster.run(1000);
    expect(ask(cluster, get)).toEqual(none);
    cluster.cut.add(leader);
    cluster.run(3000);
    expect(ask(cluster, get, 1000)).toEqual(none);
    // The log's time advances at half speed, so a new key expires within twice its TTL.
    expect(ask(cluster, set)).toEqual({ type: 'done', changed: true });
    expect([ask(cluster, get, 1000), ask(cluster, get, 1000), ask(cluster, get)]).toEqual([
      one,
      one,
      none,
    ]);
  });

  it('under random faults, an expired key never reappears and all keys eventually expire', () => {
    const changed = { seen: 0, gone: 0 };
    for (const seed of [4, 5]) {
      const trial = new DryRun(protocol, seed);
      trial.run();
      for (const [k, reads] of trial.reads) {
        const gone = Math.min(
          ...reads.filter(({ isGone }) => isGone).map(({ answered }) => answered),
        );
        expect(
          reads.filter(({ isGone, asked }) => !isGone && asked > gone),
          `${k} of seed ${seed}`,
        ).toEqual([]);
        if (reads.some(({ isGone }) => !isGone))
          changed[gone < Number.POSITIVE_INFINITY ? 'gone' : 'seen'] += 1;
      }
      let size: unknown;
      trial.ask({ type: 'size', key: '' }, (response) => {
        size = response;
      });
      trial.machines.run(3000);
      expect(size, `seed ${seed}`).toEqual({ type: 'integer', value: 0 });
    }
    // Makes sure that the reads saw some keys expire.
    expect(changed.gone).toBeGreaterThan(3);
  });
});
