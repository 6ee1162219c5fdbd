/** Servers of different versions in one cluster. */
import { describe, expect, it } from 'vitest';
import type { Application } from '../../../../../src/node/server/contract/application.ts';
import type { Change, Result } from '../../../../../src/node/server/contract/server.ts';
import { createServer } from '../../../../../src/node/server/create-server.ts';
import { calls } from '../../../../../src/node/store/kv/commands/table.ts';
import type { Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import {
  decode,
  type KvResponse,
  type StoreOp,
} from '../../../../../src/node/store/kv/operations.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { NAMES, TestCluster } from '../../cluster.ts';
import { COMMANDS } from '../../store/sample-commands.ts';

type App = Application<Store, StoreOp, KvResponse>;

const { formats, ...unannounced } = keyStore;
if (formats === undefined) throw new Error('the store has no log formats');

const SET: StoreOp = { type: 'set', key: 'a', value: '1' };
const PUSH: StoreOp = { type: 'call', key: 'l', words: ['rpush', 'l', 'x'] };
const LENGTH: StoreOp = { type: 'ask', key: 'l', words: ['llen', 'l'] };
/** Represents a command that a later version adds. */
const LATER: StoreOp = { type: 'set', key: 'later', value: '1' };

const VERSIONS = {
  /** An application without log formats, which knows only the commands of format 1. */
  first: { ...unannounced, decode },
  /** An application without log formats, which knows all commands. */
  second: unannounced,
  today: keyStore,
  later: {
    ...keyStore,
    formats: {
      ...formats,
      latest: 3,
      of: (op) => ('key' in op && op.key === 'later' ? 3 : formats.of(op)),
    },
  },
} satisfies Record<string, App>;

type Version = keyof typeof VERSIONS;

class Mixed {
  readonly cluster: TestCluster<StoreOp, KvResponse, Store>;
  private readonly versions: Map<string, Version>;
  private starts = 0;

  constructor(protocol: ProtocolName, versions: readonly Version[]) {
    this.versions = new Map(versions.map((version, n) => [`n${n + 1}`, version]));
    const servers = [...this.versions.keys()];
    const settings = {
      members: NAMES,
      servers,
      boundaries: [],
      heartbeat: 50,
      election: 300,
      pipeline: 1,
      batchSize: 10_000,
    };
    this.cluster = new TestCluster(servers, (self, world) => {
      const gateway = {
        client: `${self}.${++this.starts}`,
        window: 100,
        patience: 3000,
        retry: 500,
      };
      const app: App = VERSIONS[this.versions.get(self) ?? 'today'];
      const all = {
        ...settings,
        self,
        gateway,
        snapshotSize: 1_000_000,
        sessionTimeout: 1_000_000,
      };
      return withProtocol(protocol, (runnable) => createServer(all, runnable, app, world));
    });
    this.cluster.run(2000);
  }

  restart(name: string, version: Version): void {
    this.cluster.crash(name);
    this.versions.set(name, version);
    this.cluster.boot(name);
    this.cluster.run(2000);
  }

  /** Returns `done` or the error message. */
  submit(name: string, op: StoreOp): string {
    let result: Result<KvResponse> | undefined;
    this.cluster.servers.get(name)?.submit(op, (given) => {
      result = given;
    });
    for (let n = 0; n < 40 && result === undefined; n++) this.cluster.run(100);
    return result?.type === 'done' ? 'done' : `${result?.message}`;
  }

  change(change: Change): string | undefined {
    let refusal: string | undefined = 'no answer';
    this.cluster.servers.get(this.cluster.leader() ?? '')?.change(0, change, (given) => {
      refusal = given;
    });
    this.cluster.run(1000);
    return refusal;
  }

  lead(name: string): void {
    if (this.cluster.leader() !== name) this.change({ type: 'TransferLeadership', j: name });
    expect(this.cluster.leader()).toBe(name);
  }

  status(name: string) {
    return this.cluster.servers.get(name)?.status();
  }
}

describe.each(PROTOCOLS)('%s', (protocol) => {
  it.each([
    ['first', 'today', PUSH, 2],
    ['today', 'later', LATER, 3],
  ] as const)(
    'during a rolling upgrade, a command that only the new release supports is refused until all members are upgraded (%s to %s)',
    (from, to, op, format) => {
      const mixed = new Mixed(protocol, [from, from, from]);
      for (const [name, lacking] of [
        ['n1', 'n2, n3 are'],
        ['n2', 'n3 is'],
      ] as const) {
        mixed.restart(name, to);
        for (const leader of [name, 'n3']) {
          mixed.lead(leader);
          expect(mixed.submit(name, op)).toContain(
            `not executed: it needs log format ${format}, which ${lacking} not known to support`,
          );
          for (const server of NAMES) expect(mixed.submit(server, SET)).toBe('done');
        }
      }
      mixed.restart('n3', to);
      for (const name of NAMES) expect(mixed.submit(name, op)).toBe('done');
      expect(mixed.status('n1')?.format).toEqual({
        supported: format,
        enabled: format,
        lacking: [],
      });
      expect(mixed.cluster.failed).toEqual([]);
    },
  );

  it('Redis list commands still work if all three servers crash and only two restart', () => {
    const mixed = new Mixed(protocol, ['today', 'today', 'today']);
    for (const name of NAMES) mixed.cluster.crash(name);
    for (const name of ['n1', 'n2']) mixed.restart(name, 'today');
    expect([mixed.submit('n1', PUSH), mixed.submit('n2', PUSH)]).toEqual(['done', 'done']);
  });

  it('a command that the cluster accepted before an upgrade (a list push) still works if only two of three servers come back upgraded', () => {
    const mixed = new Mixed(protocol, ['second', 'second', 'second']);
    expect(mixed.submit('n1', PUSH)).toBe('done');
    for (const name of NAMES) mixed.cluster.crash(name);
    for (const name of ['n1', 'n2']) mixed.restart(name, 'today');
    expect(mixed.submit('n1', PUSH)).toBe('done');
  });

  it('a forwarded write times out instead of crashing a member whose release is too old to decode it', () => {
    const mixed = new Mixed(protocol, ['today', 'second', 'first']);
    mixed.lead('n1');
    expect(mixed.submit('n2', PUSH)).toContain('no answer came in time');
    expect([mixed.submit('n3', SET), mixed.cluster.failed]).toEqual(['done', []]);
  });

  it("a joining server whose release is too old to read the cluster's log gets no entries until it is upgraded", () => {
    const mixed = new Mixed(protocol, ['today', 'today', 'today', 'first']);
    expect([mixed.submit('n1', PUSH), mixed.change({ type: 'AddLearner', j: 'n4' })]).toEqual([
      'done',
      undefined,
    ]);
    expect(mixed.submit('n2', PUSH)).toBe('done');
    expect([
      mixed.status('n4')?.groups[0]?.last,
      mixed.status('n1')?.format?.lacking,
      mixed.cluster.failed,
    ]).toEqual([0, ['n4'], []]);
    mixed.restart('n4', 'today');
    expect(mixed.status('n4')?.groups[0]?.commands).toBe(mixed.status('n1')?.groups[0]?.commands);
  });

  it('a server stops at a committed entry that it cannot decode, and catches up after its upgrade', () => {
    const mixed = new Mixed(protocol, ['second', 'second', 'first']);
    mixed.lead('n1');
    expect([mixed.submit('n1', PUSH), mixed.submit('n1', SET)]).toEqual(['done', 'done']);
    mixed.cluster.run(1000);
    expect(mixed.cluster.failed.map(({ message }) => message)).toEqual([
      expect.stringMatching(
        /^committed entry \d+ has a command that this version cannot decode\. The data of this server is kept/,
      ),
    ]);
    mixed.restart('n3', 'today');
    const seen: unknown[] = [];
    mixed.cluster.servers
      .get('n3')
      ?.watch(0, (store) => seen.push(store.get('a'), store.has('l')))();
    expect(seen).toEqual(['1', true]);
  });
});

it('a server stops, or refuses to start, if the cluster uses a newer log format than its release supports', () => {
  const mixed = new Mixed('raft', ['later', 'later', 'later', 'today']);
  const message = 'the cluster uses log format 3, and this version supports formats up to 2';
  mixed.change({ type: 'AddLearner', j: 'n4' });
  expect(mixed.cluster.failed.map((error) => error.message)).toEqual([
    expect.stringContaining(message),
  ]);
  expect(() => mixed.restart('n1', 'today')).toThrow(message);
});

it("if the leader's release is too old to support a read, the read fails with an error that names the leader", () => {
  const mixed = new Mixed('raft', ['today', 'first', 'first']);
  mixed.lead('n2');
  expect(mixed.submit('n1', LENGTH)).toContain('log format 2, which n2 is not known to support');
  mixed.lead('n1');
  expect(mixed.submit('n1', LENGTH)).toBe('done');
});

it('an operation that the log cannot represent, such as an increment by NaN, is refused and stops no server', () => {
  const mixed = new Mixed('raft', ['today', 'today', 'today']);
  for (const name of NAMES) {
    expect(mixed.submit(name, { type: 'increment', key: 'a', by: Number.NaN })).toContain(
      'op.by is NaN',
    );
    expect(mixed.submit(name, SET)).toBe('done');
  }
  expect(mixed.cluster.failed).toEqual([]);
});

it('every Redis command added since release 13ecaca0 requires a newer log format than that release supports', () => {
  const released = new Set(COMMANDS.map(([command]) => command.split(' ')[0]?.toLowerCase()));
  const added = [...calls.keys()].filter((name) => !released.has(name));
  expect(added.filter((name) => formats.of({ type: 'call', key: '', words: [name] }) <= 2)).toEqual(
    [],
  );
});
