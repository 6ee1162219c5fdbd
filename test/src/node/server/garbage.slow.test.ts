/** Sends corrupted messages to running servers of each protocol. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Tagged } from '../../../../src/core/index.ts';
import type { Runnable, View } from '../../../../src/replica/contract/runnable.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../src/replica/protocols/index.ts';
import { type TestCluster, threeServers } from '../cluster.ts';

const NAMES: readonly string[] = ['n1', 'n2', 'n3'];

/** A cluster with a leader and some entries, and all messages that its servers received. */
interface Running {
  readonly cluster: TestCluster;
  readonly heard: readonly unknown[];
  readonly decode: (x: unknown) => unknown;
}

function listening<C, S, M, I extends Tagged, D>(runnable: Runnable<C, S, M, I, D>): Running {
  const heard: unknown[] = [];
  const decode = (x: unknown): M | undefined => {
    heard.push(x);
    return runnable.decode(x);
  };
  const cluster = threeServers({ ...runnable, decode }, { snapshotSize: 300 });
  cluster.run(1500);
  for (let n = 0; n < 10; n++) {
    for (const name of NAMES) cluster.servers.get(name)?.submit({ key: 'a', n: 1 }, () => {});
    cluster.run(20);
  }
  // Lets all servers learn the commit index.
  cluster.run(200);
  return { cluster, heard: [...heard], decode: runnable.decode };
}

function start(protocol: ProtocolName): Running {
  return withProtocol(protocol, (runnable) => listening(runnable));
}

/** Replacement values, some of the wrong type and some plausible. */
const wrong = fc.oneof(
  fc.jsonValue({ maxDepth: 2 }),
  fc.nat(20),
  fc.constantFrom<unknown>(
    -1,
    0.5,
    2 ** 31,
    2 ** 53,
    1e300,
    '',
    'n1',
    'n2',
    '__proto__',
    'constructor',
    [],
    {},
    null,
  ),
);

/** Replaces one nested value. Each number in `path` selects a key at the next level. */
function spoilt(x: unknown, path: readonly number[], value: unknown): unknown {
  const [first = 0, ...rest] = path;
  if (typeof x !== 'object' || x === null || Object.keys(x).length === 0 || path.length === 0)
    return value;
  const keys = Object.keys(x);
  const at = keys[first % keys.length] ?? '';
  const entries = Object.entries(x).map(
    ([key, part]) => [key, key === at ? spoilt(part, rest, value) : part] as const,
  );
  return Array.isArray(x) ? entries.map(([, part]) => part) : Object.fromEntries(entries);
}

const places = fc.array(fc.nat(30), { minLength: 1, maxLength: 4 });
const changes = fc.array(fc.tuple(fc.nat(), places, wrong, fc.constantFrom(...NAMES)), {
  minLength: 5,
  maxLength: 60,
});

function views({ cluster }: Running): readonly (View | undefined)[] {
  return NAMES.map((name) => {
    const group = cluster.servers.get(name)?.status().groups[0];
    // The time goes on by itself.
    return group && { ...group, time: 0 };
  });
}

describe.each(PROTOCOLS)('servers of %s', (protocol) => {
  it('servers ignore messages that fail to decode, and keep serving', () => {
    const running = start(protocol);
    const { cluster, heard, decode } = running;
    fc.assert(
      fc.property(changes, (all) => {
        const before = views(running);
        const spoiled = all.map(
          ([n, path, value, to]) => [spoilt(heard[n % heard.length], path, value), to] as const,
        );
        for (const [m, to] of spoiled) {
          const from = NAMES.find((name) => name !== to) ?? '';
          if (decode(m) === undefined) cluster.inject(from, to, m);
        }
        cluster.run(10);
        expect([views(running), cluster.failed]).toEqual([before, []]);
      }),
      { numRuns: 100 },
    );
    let total: unknown;
    cluster.servers.get('n2')?.submit({ key: 'a', n: 0 }, (result) => {
      total = result;
    });
    cluster.run(1000);
    expect(total).toEqual({ type: 'done', response: 30 });
  });

  it('corrupted messages do not crash a server or prevent its restart', () => {
    fc.assert(
      fc.property(changes, (all) => {
        const running = start(protocol);
        const { cluster, heard } = running;
        for (const [n, path, value, to] of all) {
          const from = NAMES.find((name) => name !== to) ?? '';
          cluster.inject(from, to, spoilt(heard[n % heard.length], path, value));
        }
        cluster.run(500);
        expect(cluster.failed).toEqual([]);
        for (const view of views(running))
          expect((view?.first ?? 0) <= (view?.last ?? 0) + 1).toBe(true);
        // The servers must be able to start from the data that they stored.
        for (const name of NAMES) cluster.crash(name);
        for (const name of NAMES) cluster.boot(name);
      }),
      { numRuns: 15 },
    );
  });
});
