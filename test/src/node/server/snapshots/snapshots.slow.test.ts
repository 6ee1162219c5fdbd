import { describe, expect, it } from 'vitest';
import {
  createEmbedded,
  type LockstepServer,
} from '../../../../../src/node/server/create-server.ts';
import { Machines } from '../../../../../src/node/server/simulation/machines.ts';
import { CALM } from '../../../../../src/node/server/simulation/network.ts';
import { Chunks } from '../../../../../src/node/server/snapshots/chunks.ts';
import { textsOf } from '../../../../../src/node/server/state/snapshot-format.ts';
import type { Envelope } from '../../../../../src/node/server/world/envelope.ts';
import type { ChunkStore, World } from '../../../../../src/node/server/world/world.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { type Add, type Counters, counters } from '../../cluster.ts';

const NAMES = ['n1', 'n2', 'n3'];
const KEYS = 300;
const keyOf = (n: number): string => `${n % KEYS}`.padEnd(400, '.');
/** About the size of the state, once all keys are there. */
const DATA = KEYS * 400;

/** Counters, where a negative number deletes all of them. */
const app: typeof counters = {
  ...counters,
  machine: {
    ...counters.machine,
    execute: (value, op) =>
      op.n < 0 ? { value: {}, response: 0 } : counters.machine.execute(value, op),
  },
  size: (value) => Object.keys(value).length,
};

/** Three simulated servers, whose envelopes and chunks a test can see and change. */
function clusterOf(protocol: ProtocolName, boundaries: readonly string[] = []) {
  const sent: { from: string; to: string; envelope: Envelope }[] = [];
  const files = new Map(NAMES.map((name) => [name, new Map<string, number>()]));
  const values = new Map<string, Counters>();
  const failures: string[] = [];
  const hooks = {
    send: (_from: string, _to: string, envelope: Envelope): Envelope | undefined => envelope,
    store: (_self: string, store: ChunkStore): ChunkStore => store,
  };
  let starts = 0;
  const watched = (self: string, world: World): World => {
    const store = hooks.store(self, world.chunks);
    const own = files.get(self);
    return {
      ...world,
      send: (to, all) => {
        const envelopes = all.flatMap((envelope) => hooks.send(self, to, envelope) ?? []);
        sent.push(...envelopes.map((envelope) => ({ from: self, to, envelope })));
        world.send(to, envelopes);
      },
      chunks: {
        ...store,
        write: (name, bytes, done) => [
          own?.set(name, bytes.length),
          store.write(name, bytes, done),
        ],
        remove: (name, done) => {
          const isNeeded = machines
            .disk(self)
            .records()
            .some(([, value]) => value.includes(name));
          expect(isNeeded, 'a chunk of the durable snapshot is deleted').toBe(false);
          own?.delete(name);
          store.remove(name, done);
        },
      },
    };
  };
  const machines = new Machines<LockstepServer<Counters, Add, number>>(
    1,
    NAMES,
    (self, world) => {
      const times = { heartbeat: 50, election: 300, sessionTimeout: 1e6 };
      const gateway = { client: `${self}.${starts++}`, window: 100, patience: 5000, retry: 300 };
      const settings = {
        self,
        members: NAMES,
        servers: NAMES,
        boundaries,
        pipeline: 1,
        batchSize: 2000,
        snapshotSize: 8000,
      };
      const server = withProtocol(protocol, (runnable) =>
        createEmbedded({ ...settings, ...times, gateway }, runnable, app, watched(self, world)),
      );
      server.watch(0, (value) => values.set(self, value));
      return server;
    },
    { handled: () => {}, ended: (_, error) => void (error && failures.push(error.message)) },
  );
  const status = (name: string) => machines.process(name)?.status().groups[0];
  const until = (isDone: () => boolean): void => {
    for (const end = machines.now + 20_000; !isDone(); machines.run(2))
      expect(machines.now, failures.join()).toBeLessThan(end);
  };
  const leader = (): string => NAMES.find((name) => status(name)?.role === 'leader') ?? '';
  let written = 0;
  const submit = (op: Add): void => {
    let result: string | undefined;
    machines.process(leader())?.submit(op, ({ type }) => {
      result = type;
    });
    until(() => result !== undefined);
    expect(result).toBe('done');
  };
  return {
    machines,
    sent,
    values,
    failures,
    hooks,
    status,
    until,
    leader,
    submit,
    /** Starts all servers, and returns a follower. */
    start(): string {
      for (const name of NAMES) machines.boot(name);
      until(() => leader() !== '');
      machines.run(500);
      return NAMES.find((name) => name !== leader()) ?? '';
    },
    write(count: number, after = (): void => {}): void {
      for (let n = 0; n < count; n++, after()) submit({ key: keyOf(written++), n: 1 });
    },
    catchUp(name: string): void {
      until(() => NAMES.every((one) => status(one)?.applied === status(leader())?.last));
      expect(values.get(name)).toEqual(values.get(leader()));
      expect(Object.values(values.get(name) ?? {}).reduce((sum, n) => sum + n, 0)).toBe(written);
    },
    chunksTo: (name: string) =>
      sent.flatMap(({ to, envelope }) =>
        to === name && envelope.kind === 'chunk' ? [envelope] : [],
      ),
    onDisk: (name: string): number =>
      [...(files.get(name)?.values() ?? [])].reduce((sum, bytes) => sum + bytes, 0),
  };
}

/** Holds back jobs while it is closed. */
function gate() {
  let held: (() => void)[] | undefined;
  return {
    pass: (job: () => void): void => void (held === undefined ? job() : held.push(job)),
    close(): void {
      held = [];
    },
    open(): void {
      for (const job of held ?? []) job();
      held = undefined;
    },
  };
}

/** A cluster whose follower was down while all keys were written. */
function withFollowerAway(protocol: ProtocolName) {
  const c = clusterOf(protocol);
  const away = c.start();
  c.write(30);
  c.machines.run(100);
  c.machines.crash(away);
  c.write(KEYS);
  return { c, away };
}

describe.each(PROTOCOLS)('snapshots of %s', (protocol) => {
  it('a follower that restarts halfway through downloading a snapshot resumes the download instead of starting over', () => {
    const { c, away } = withFollowerAway(protocol);
    c.machines.boot(away);
    c.until(() => (c.status(away)?.snapshot?.receiving?.bytes ?? 0) > DATA / 2);
    c.machines.crash(away);
    c.machines.boot(away);
    c.catchUp(away);
    const names = c.chunksTo(away).map(({ name }) => name);
    expect(names.length).toBeGreaterThan(40);
    // Only the chunks that were on their way are sent twice.
    expect(names.length - new Set(names).size).toBeLessThanOrEqual(4);
    expect(Math.max(...c.sent.map(({ envelope }) => JSON.stringify(envelope).length))).toBeLessThan(
      DATA / 8,
    );
  });

  it('a snapshot reaches a follower over a lossy link while the leader keeps writing', () => {
    const { c, away } = withFollowerAway(protocol);
    let count = 0;
    c.hooks.send = (_, __, envelope) =>
      envelope.kind === 'chunk' && ++count % 9 === 0 ? undefined : envelope;
    c.machines.boot(away);
    const goal = c.status(c.leader())?.commit ?? 0;
    for (let n = 0; n < 600 && (c.status(away)?.applied ?? 0) < goal; n++)
      c.write(1, () => c.machines.run(20));
    expect(count).toBeGreaterThan(40);
    expect(c.status(away)?.applied).toBeGreaterThanOrEqual(goal);
    c.catchUp(away);
  });

  it('a follower that missed only a few writes downloads less than a quarter of the data to install a snapshot', () => {
    const c = clusterOf(protocol);
    const away = c.start();
    c.write(KEYS + 100);
    c.catchUp(away);
    c.machines.crash(away);
    const last = c.status(c.leader())?.last ?? 0;
    while ((c.status(c.leader())?.snapshot?.index ?? 0) <= last + 2) c.write(1);
    c.sent.length = 0;
    c.machines.boot(away);
    c.catchUp(away);
    const fetched = c.chunksTo(away).reduce((sum, { data }) => sum + data.length, 0);
    expect(fetched).toBeGreaterThan(0);
    expect(fetched).toBeLessThan(DATA / 4);
    // The snapshot that the follower has put together can be loaded.
    c.machines.crash(away);
    c.machines.boot(away);
    c.catchUp(away);
  });

  it('a follower loads a whole snapshot, as a leader with old data may send it, and replaces it with chunks', () => {
    const c = clusterOf(protocol);
    const away = c.start();
    c.write(60);
    c.machines.run(500);
    expect(c.status(away)?.snapshot.isChunked).toBe(true);
    c.machines.crash(away);
    for (const name of NAMES.filter((one) => one !== away)) {
      const { snapshots, loop, machine } = c.machines.process(name)?.firstGroup ?? expect.fail();
      snapshots.shorten = () => void loop.takeSnapshot(() => textsOf(app, machine.current()));
    }
    c.write(10);
    c.machines.run(500);
    c.sent.length = 0;
    c.machines.boot(away);
    c.catchUp(away);
    expect(c.chunksTo(away)).toEqual([]);
    c.write(1);
    c.until(() => c.status(away)?.snapshot.isChunked === true);
    c.machines.crash(away);
    c.values.delete(away);
    c.machines.boot(away);
    c.catchUp(away);
  });
});

describe('a follower that loads its snapshot', () => {
  it.each(PROTOCOLS)(
    'a follower that is still loading a snapshot votes in an election but does not become leader (protocol %s)',
    (protocol) => {
      const c = clusterOf(protocol);
      const slow = c.start();
      c.write(60);
      c.machines.crash(slow);
      c.hooks.store = (_, store) => ({ ...store, expand: () => {} });
      c.machines.boot(slow);
      c.machines.run(1000);
      c.machines.crash(c.leader());
      c.until(() => c.leader() !== '');
      expect(c.leader()).not.toBe(slow);
      expect(c.status(slow)?.snapshot?.isLoading).toBe(true);
      c.write(1);
    },
  );

  it('a restarted follower catches up even if a newer snapshot arrives while it is still loading its own', () => {
    const { c, away } = withFollowerAway('raft');
    const loading = gate();
    loading.close();
    c.hooks.store = (_, store) => ({
      ...store,
      expand: (bytes, done) => loading.pass(() => store.expand(bytes, done)),
    });
    c.machines.boot(away);
    c.until(() => (c.status(away)?.snapshot?.index ?? 0) > KEYS / 2);
    c.machines.run(100);
    loading.open();
    c.catchUp(away);
  });

  it('a follower that installs a newer snapshot discards the snapshot that it was still writing', () => {
    const c = clusterOf('raft');
    const writing = gate();
    c.hooks.store = (self, store) =>
      self === 'n3'
        ? { ...store, compress: (text, done) => writing.pass(() => store.compress(text, done)) }
        : store;
    c.start();
    expect(c.leader()).not.toBe('n3');
    writing.close();
    c.write(30);
    c.machines.run(100);
    const heal = c.machines.network.cut([[c.leader(), 'n3']]);
    c.write(KEYS / 2);
    heal();
    c.catchUp('n3');
    writing.open();
    c.write(30);
    c.catchUp('n3');
  });
});

describe('a snapshot transfer', () => {
  it("a follower that is downloading a snapshot switches to the leader's newer snapshot without waiting for a timeout", () => {
    const { c, away } = withFollowerAway('raft');
    c.hooks.send = (_, __, envelope) => (envelope.kind === 'fetch' ? undefined : envelope);
    c.machines.boot(away);
    c.until(() => c.status(away)?.snapshot?.receiving !== undefined);
    c.write(KEYS / 2);
    c.hooks.send = (_, __, envelope) => envelope;
    const began = c.machines.now;
    c.catchUp(away);
    // Giving up the first offer would take six simulated seconds.
    expect(c.machines.now - began).toBeLessThan(3000);
  });

  it('a follower still installs the snapshots that it is downloading if its disk stalls for three seconds', () => {
    const c = clusterOf('raft', ['2']);
    const away = c.start();
    c.machines.crash(away);
    c.write(KEYS);
    c.machines.boot(away);
    c.until(() => c.chunksTo(away).length > 0);
    // One group's snapshot is being stored while the other group's arrives.
    c.machines.failWrite(away, { type: 'stall', for: 3000 });
    c.machines.run(4000);
    expect(c.failures).toEqual([]);
    expect(
      c.machines
        .process(away)
        ?.status()
        .groups.map(({ snapshot }) => (snapshot?.index ?? 0) > 50),
    ).toEqual([true, true]);
  });

  it('a snapshot transfer switches to the new leader as soon as leadership changes', () => {
    const { c, away } = withFollowerAway('raft');
    const old = c.leader();
    c.machines.network.conditions = { ...CALM, least: 60, most: 60 };
    c.machines.boot(away);
    c.until(() => c.chunksTo(away).length > 0);
    c.machines.process(old)?.change(
      0,
      {
        type: 'TransferLeadership',
        j: NAMES.find((name) => name !== old && name !== away) ?? '',
      },
      () => {},
    );
    c.catchUp(away);
    expect(c.leader()).not.toBe(old);
    expect(
      c.sent.filter(({ from, envelope }) => from === old && envelope.kind === 'chunk').length,
    ).toBeLessThan(30);
  });

  it.each(PROTOCOLS)(
    'a follower requests at most four snapshot chunks at a time from each server (protocol %s)',
    (protocol) => {
      const c = clusterOf(protocol, ['2', '4', '6']);
      const away = c.start();
      c.machines.crash(away);
      c.write(KEYS);
      const requested = new Map(NAMES.map((name) => [name, new Set<string>()]));
      let most = 0;
      c.hooks.send = (from, to, envelope) => {
        if (envelope.kind === 'fetch')
          for (const name of envelope.names) requested.get(to)?.add(name);
        if (envelope.kind === 'chunk') requested.get(from)?.delete(envelope.name);
        most = Math.max(most, requested.get(to)?.size ?? 0);
        return envelope;
      };
      const commands = (name: string) =>
        c.machines
          .process(name)
          ?.status()
          .groups.map((group) => group.commands) ?? [];
      const goals = commands(c.leader());
      c.machines.network.conditions = { ...CALM, least: 120, most: 120 };
      c.machines.boot(away);
      c.until(() => commands(away).every((count, group) => count >= (goals[group] ?? 0)));
      expect(new Set(c.chunksTo(away).map(({ group }) => group)).size).toBe(4);
      expect(most).toBe(4);
    },
  );

  it('the message that offers a snapshot to a follower stays small while the leader keeps writing and taking snapshots', () => {
    const c = clusterOf('raft');
    const away = c.start();
    c.machines.crash(away);
    // A server that has gone quiet rebuilds its base, while the latest commands are in no chunk
    // yet.
    for (let n = 0; n < 12; n++) {
      c.write(23);
      c.machines.run(5500);
    }
    const tails = c.sent.flatMap(({ envelope }) =>
      envelope.kind === 'offer' ? [JSON.stringify(envelope).split('....').length / 100] : [],
    );
    expect(tails.length).toBeGreaterThan(10);
    expect(Math.max(...tails)).toBeLessThan(4);
  });
});

describe('the chunks on the disk', () => {
  it('a busy server optimizes its snapshots for small size, and an idle server optimizes them for fast loading', () => {
    const c = clusterOf('raft');
    const asked = new Set<boolean | undefined>();
    c.hooks.store = (_, store) => ({
      ...store,
      compress: (text, done, prefersSpeed) => [asked.add(prefersSpeed), store.compress(text, done)],
    });
    c.start();
    c.write(2 * KEYS);
    expect([...asked]).toEqual([false]);
    for (let n = 0; n < 4; n++) {
      c.write(23);
      c.machines.run(5500);
    }
    expect([...asked]).toEqual([false, true]);
  });

  it('a restarted follower deletes a chunk file that belongs to no snapshot', () => {
    const c = clusterOf('raft');
    const follower = c.start();
    c.write(60);
    c.machines.run(100);
    const { records, files } = c.machines.directory(follower);
    const chunksIn = (names: Iterable<string>) =>
      [...names].filter((name) => name.startsWith('chunk-'));
    const orphan = `chunk-0-${'0'.repeat(32)}`;
    c.machines.replaceDirectory(follower, {
      records,
      files: new Map([...files, [orphan, Buffer.from('x')]]),
    });
    c.machines.boot(follower);
    c.write(1);
    c.machines.run(1000);
    expect(chunksIn(c.machines.directory(follower).files.keys())).toEqual(chunksIn(files.keys()));
  });

  it('two concurrent requests to store the same snapshot chunk cause only one disk write', () => {
    const writes: (() => void)[] = [];
    const store = {
      names: () => [],
      compress: (text, done) => done(Buffer.from(text)),
      write: (_, __, done) => void writes.push(() => done()),
    } satisfies Partial<ChunkStore>;
    const chunks = new Chunks(store as unknown as ChunkStore, 0, (f) => f());
    const names: string[] = [];
    for (const _ of [1, 2]) chunks.write(Buffer.from('x'), 1, ({ name }) => names.push(name));
    expect(writes).toHaveLength(1);
    writes[0]?.();
    expect(names.filter((name) => chunks.has(name))).toHaveLength(2);
  });

  it('under repeated overwrites, snapshot chunks take less than three times the data’s size on disk', () => {
    const c = clusterOf('raft');
    const follower = c.start();
    let most = 0;
    c.write(3 * KEYS, () => {
      most = Math.max(most, c.onDisk(follower));
    });
    expect(most).toBeGreaterThan(DATA);
    expect(most).toBeLessThan(3 * DATA);
    c.submit({ key: '', n: -1 });
    c.machines.run(1000);
    expect(c.onDisk(follower)).toBeLessThan(DATA / 10);
  });

  const flipped = (bytes: Uint8Array): Buffer =>
    Buffer.from(bytes.map((byte, n) => (n === 9 ? byte ^ 1 : byte)));

  it('a chunk that arrives damaged is fetched again', () => {
    const { c, away } = withFollowerAway('raft');
    let count = 0;
    c.hooks.send = (_, __, envelope) =>
      envelope.kind === 'chunk' && count++ < 3
        ? { ...envelope, data: flipped(Buffer.from(envelope.data, 'base64')).toString('base64') }
        : envelope;
    c.machines.boot(away);
    c.catchUp(away);
    expect(c.machines.process(away)?.status().dropped).toBe(3);
  });

  it('a server stops if a chunk on its disk is corrupted or missing', () => {
    const c = clusterOf('raft');
    const follower = c.start();
    c.write(60);
    c.machines.crash(follower);
    c.hooks.store = (_, store) => ({
      ...store,
      read: (name, done) =>
        store.read(name, (bytes) => done(bytes instanceof Error ? bytes : flipped(bytes))),
    });
    c.machines.boot(follower);
    c.machines.run(100);
    expect(c.failures).toEqual([
      expect.stringMatching(
        /^the snapshot is damaged: chunk-0-[0-9a-f]{32}-[0-9a-f]{8} has changed on the disk/,
      ),
    ]);
    // A crash may also leave chunks that no snapshot needs.
    const isKept = (name: string) => !String(c.failures[0]).includes(name);
    c.hooks.store = (_, store) => ({ ...store, names: () => store.names().filter(isKept) });
    expect(() => c.machines.boot(follower)).toThrow(/chunk-0-[0-9a-f]{32}-[0-9a-f]{8} is missing/);
  });
});
