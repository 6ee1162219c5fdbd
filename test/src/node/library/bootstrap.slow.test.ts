/**
 * A bootstrap node is the only initial member of its cluster, so it asks nobody before it starts on
 * an empty data directory.
 */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Ports } from '../../../../conformance/clusters/local/nodes.ts';
import {
  type MemberOptions,
  PROTOCOLS,
  replicate,
  restore,
} from '../../../../src/node/library/index.ts';
import type { ServerOptions } from '../../../../src/node/server/contract/options.ts';
import { startServer } from '../../../../src/node/server/start.ts';
import { counters } from '../cluster.ts';
import { useLoopClock } from '../loop-clock.ts';

type Name = 'a' | 'b' | 'c' | 'd' | 'spare';
type Options = Partial<MemberOptions> & { digests?: boolean };

let scratch = '';
let ports: readonly number[] = [];
let logged: string[] = [];
let failures: Partial<Record<Name, Error>> = {};
const running: { stop(): Promise<void> }[] = [];

const at = (name: Name): string =>
  `127.0.0.1:${ports[['a', 'b', 'c', 'd', 'spare'].indexOf(name)]}`;
const folder = (name: string): string => join(scratch, name);
const stopAll = () => Promise.all(running.splice(0).map((one) => one.stop()));
const tuning = { heartbeat: 30, election: 300 };
const SECOND_CLUSTER = {
  name: 'StoreError',
  message: expect.stringMatching(/a has taken part before.*second cluster/),
};

useLoopClock();
beforeEach(async () => {
  [scratch, ports, logged, failures] = [
    mkdtempSync(join(tmpdir(), 'lockstep-founding-')),
    await new Ports().any(5),
    [],
    {},
  ];
});
afterEach(async () => {
  await stopAll();
  rmSync(scratch, { recursive: true, force: true });
});

const optionsOf = (name: Name, more: Options) => ({
  name,
  members: { a: at('a') },
  address: at(name),
  data: folder(name),
  // These tests are about the safeguards that remain if an operator leaves the request in.
  bootstrap: true,
  ...tuning,
  timeout: 30_000,
  log: (line: string) => void logged.push(`${name} logs ${line}`),
  initial: 0,
  apply: (sum: number, n: number) => ({ state: sum + n, result: sum + n }),
  ...more,
});

async function start(name: Name, more: Options = {}) {
  const member = await replicate(optionsOf(name, more));
  member.on('error', (error) => Object.assign(failures, { [name]: error }));
  running.push(member);
  return member;
}

/** Bootstraps a cluster, adds members, and writes 1. */
async function found(names: readonly Name[], options: Options = {}) {
  const a = await start('a', options);
  for (const name of names) {
    await start(name, options);
    await a.addMember(name, at(name));
  }
  expect(await a.submit(1)).toBe(1);
  return a;
}

async function loseFounder(): Promise<void> {
  await stopAll();
  renameSync(folder('a'), folder('lost'));
}

/**
 * Waits until the bootstrap node has stopped or has refused a visitor, and returns the failures.
 */
async function verdict(
  refusal: RegExp = /^a logs.*(another cluster|lost what|not told|, and a has)/m,
): Promise<typeof failures> {
  await expect.poll(() => failures.a !== undefined || refusal.test(logged.join('\n'))).toBe(true);
  if (/^a logs.*"level":"error"/m.test(logged.join('\n')))
    await expect.poll(() => failures.a).toBeDefined();
  return failures;
}

describe.each(PROTOCOLS)('with %s', (protocol) => {
  it.each(['leader', 'follower', 'removed', 'moved'])(
    'a wiped bootstrap node that has added a member stops when its former cluster reaches it, and stays stopped (it was: %s)',
    async (role) => {
      const options = { protocol, key: 'sixteen characters' };
      const own = { ...options, address: at(role === 'moved' ? 'spare' : 'a') };
      const a = await found(['b', 'c'], options);
      if (role === 'follower') await a.transferLeadership('b');
      if (role === 'removed') await a.removeMember('a');
      if (role === 'moved')
        await a.stop().then(async () => (await start('a', own)).changeAddress('a', own.address));
      await loseFounder();
      const wiped = await start('a', own);
      await start('d', { ...options, members: { a: own.address } });
      await wiped.addMember('d', at('d'));
      expect(await wiped.submit(10)).toBe(10);
      await wiped.stop();
      const restarted = await start('a', own);
      const [b] = await Promise.all([start('b', options), start('c', options)]);
      expect(await verdict()).toMatchObject({ a: SECOND_CLUSTER });
      await expect(restarted.submit(1)).rejects.toMatchObject({
        name: 'StoppedError',
        mayHaveApplied: false,
      });
      expect([await b.submit(1), failures.b, failures.c]).toEqual([2, undefined, undefined]);
      await stopAll();
      await expect(start('a', own)).rejects.toMatchObject(SECOND_CLUSTER);
    },
  );

  it('a wiped bootstrap node of startServer stops although its peers do not list the former member', async () => {
    const serve = async (self: Name, names: readonly Name[]) => {
      const { data, log } = optionsOf(self, {});
      const peers = Object.fromEntries(names.map((name) => [name, at(name)]));
      const one = await startServer(
        { self, peers, members: ['a'], protocol, data, bootstrap: true, log, tuning },
        counters,
      );
      running.push(one);
      void one.failed.then((error) => Object.assign(failures, { [self]: error }));
      return one.server;
    };
    const [, b] = await Promise.all([serve('a', ['a', 'b']), serve('b', ['a', 'b'])]);
    await expect.poll(() => b.status().clusterId).toBeDefined();
    await loseFounder();
    await serve('a', ['a']);
    await serve('b', ['a', 'b']);
    expect(await verdict()).toMatchObject({ a: SECOND_CLUSTER });
    await stopAll();
    await expect(serve('a', ['a'])).rejects.toMatchObject(SECOND_CLUSTER);
  });
});

it('the members that a wiped bootstrap node has added stop with it', async () => {
  await found(['b']);
  await loseFounder();
  await found(['c', 'd']);
  await start('b');
  await expect.poll(() => failures).toMatchObject({ c: SECOND_CLUSTER, d: SECOND_CLUSTER });
  expect(failures.b).toBeUndefined();
});

it('a wiped bootstrap node stops even if it has given the name of the former member to a new member', async () => {
  await found(['b']);
  await loseFounder();
  const [wiped] = await Promise.all([
    start('a'),
    start('b', { data: folder('new'), address: at('spare') }),
  ]);
  await wiped.addMember('b', at('spare'));
  await start('b');
  expect(await verdict()).toMatchObject({ a: SECOND_CLUSTER });
});

it('a wiped bootstrap node stops even if its protocol was stored only in the lost data directory', async () => {
  await found(['b'], { protocol: 'multi-paxos' });
  await loseFounder();
  await found([]);
  await start('b');
  expect(await verdict()).toMatchObject({ a: SECOND_CLUSTER });
});

it('a wiped bootstrap node without members stops even if its clock was set back', async () => {
  await found(['b']);
  await loseFounder();
  const clock = vi.spyOn(Date, 'now').mockReturnValue(1000);
  await start('a').finally(() => clock.mockRestore());
  await start('b');
  expect(await verdict()).toMatchObject({ a: SECOND_CLUSTER });
});

it('a wiped bootstrap node without members stops at a new address too, and starts with its data once the file second-cluster is deleted', async () => {
  await found(['b']);
  await loseFounder();
  const members = { a: at('spare') };
  await found([], { members, address: members.a });
  await start('b', { members });
  expect(await verdict()).toMatchObject({ a: SECOND_CLUSTER });
  await stopAll();
  rmSync(join(folder('a'), 'second-cluster'));
  expect(await (await start('a')).read()).toBe(1);
});

it('a bootstrap node whose data directory is back is not stopped by a member of the second cluster', async () => {
  await found(['b']);
  await loseFounder();
  await found(['d']);
  await stopAll();
  const [a] = await Promise.all([start('a', { data: folder('lost') }), start('b'), start('d')]);
  expect([await verdict(), await a.submit(1)]).toEqual([{}, 2]);
});

it('a bootstrap node with members is not stopped by a member of an older cluster that was given its address by mistake', async () => {
  await found(['b']);
  await loseFounder();
  const members = { a: at('spare') };
  const [a] = await Promise.all([
    start('a', { members, address: members.a }),
    start('d', { members }),
  ]);
  await a.addMember('d', at('d'));
  await start('b', { members });
  expect([await verdict(), await a.submit(1)]).toEqual([{}, 1]);
});

it.each([{ cluster: 'other' }, { key: 'another long secret' }])(
  'a bootstrap node with %j is not stopped by the cluster that had its address',
  async (other) => {
    const key = 'sixteen characters';
    await found(['b'], { key });
    await loseFounder();
    const a = await found([], { key, ...other });
    await start('b', { key });
    expect([await verdict(/^b logs.*(has cluster|have the key)/m), await a.submit(1)]).toEqual([
      {},
      2,
    ]);
  },
);

const FORBIDDEN = {
  name: 'StoreError',
  message: expect.stringMatching(/a contains no cluster.*new name.*bootstrap: true/),
};

it('by default an initial member refuses a missing or empty data directory, and leaves nothing behind', async () => {
  const server: ServerOptions = {
    self: 'a',
    peers: { a: at('a') },
    data: folder('a'),
  };
  for (const bootstrap of [undefined, false])
    await expect(start('a', { bootstrap })).rejects.toMatchObject(FORBIDDEN);
  await expect(startServer(server, counters)).rejects.toMatchObject(FORBIDDEN);
  expect(existsSync(folder('a'))).toBe(false);
  mkdirSync(folder('a'));
  await expect(
    start('a', { bootstrap: undefined, isNew: true, members: { a: at('a'), b: at('b') } }),
  ).rejects.toMatchObject(FORBIDDEN);
  expect(readdirSync(folder('a'))).toEqual([]);
  await found([], { isNew: false });
});

it('by default an initial member refuses a data directory whose first start was aborted', async () => {
  await expect(
    start('a', { members: { a: at('a'), b: at('b') }, signal: AbortSignal.timeout(50) }),
  ).rejects.toThrow('abort');
  await expect(start('a', { bootstrap: undefined })).rejects.toMatchObject(FORBIDDEN);
});

it('restore, restarts and joining members need no bootstrap, and the restored bootstrap node is refused once it is wiped', async () => {
  await found([]);
  await loseFounder();
  const options = { cluster: 'restored', bootstrap: undefined };
  await (await restore(folder('lost'), { ...optionsOf('a', {}), ...options })).stop();
  const [a, b] = await Promise.all([start('a', options), start('b', options)]);
  await a.addMember('b', at('b'));
  expect(await b.submit(1)).toBe(2);
  await stopAll();
  rmSync(folder('a'), { recursive: true });
  await expect(start('a', options)).rejects.toMatchObject(FORBIDDEN);
});

it('a member warns if it is asked to found a cluster that exists', async () => {
  const warnings = async (options: Options): Promise<number> => {
    await (await start('a', options)).stop();
    return logged.splice(0).filter((line) => line.includes('"bootstrap-left-on"')).length;
  };
  expect(await warnings({})).toBe(0);
  expect(await warnings({ bootstrap: undefined })).toBe(0);
  expect(await warnings({})).toBe(1);
});

it('a member logs that it bootstraps a cluster, and that its checksums are off', async () => {
  const events = async (options: Options): Promise<readonly string[]> => {
    await (await start('a', options)).stop();
    return logged.splice(0).flatMap((line) => /"(founding|digests-off)"/.exec(line)?.[1] ?? []);
  };
  expect(await events({})).toEqual(['founding']);
  expect(await events({})).toEqual([]);
  expect(await events({ digests: false })).toEqual(['digests-off']);
});

describe('with a restore that is repeated under the same name', () => {
  const cluster = 'restored';
  const second = (name: Name, founder: Name = 'a') => ({
    cluster,
    data: folder(`second-${name}`),
    members: { a: at(founder) },
  });

  async function restored(more: Options) {
    const a = await restore(folder('lost'), { ...optionsOf('a', more), cluster });
    a.on('error', (error) => Object.assign(failures, { a: error }));
    running.push(a);
    return a;
  }

  beforeEach(async () => {
    await found([]);
    await loseFounder();
    const a = await restored({});
    for (const name of ['b', 'c'] as const)
      await start(name, { cluster }).then(() => a.addMember(name, at(name)));
    await stopAll();
    logged = [];
  });

  it('a leftover member does not stop a restored bootstrap node, whether that is alone, has reused its name or has restarted', async () => {
    const a = await restored(second('a'));
    await start('b', { cluster });
    expect(await verdict()).toEqual({});
    const b = await start('b', { ...second('b'), address: at('spare') });
    await a.addMember('b', at('spare'));
    await a.stop();
    logged = [];
    await start('a', second('a'));
    expect([await verdict(), await b.submit(1)]).toEqual([{}, 2]);
  });

  const SECOND_RESTORE = {
    name: 'StoreError',
    message: expect.stringMatching(/an earlier restore .* still acknowledges writes at [bc]/),
  };
  const startFirst = () => Promise.all([start('b', { cluster }), start('c', { cluster })]);

  it.each([
    ['right', 0],
    ['a day behind', 86_400_000],
  ])(
    'restore() fails beside a running majority of the first restore, and succeeds once that has stopped (its clock is %s)',
    async (_, behind) => {
      const [b] = await startFirst();
      expect(await b.submit(1)).toBe(2);
      const { now } = Date;
      const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() - behind);
      const restoring = restored(second('a')).finally(() => clock.mockRestore());
      await expect(restoring).rejects.toMatchObject(SECOND_RESTORE);
      expect([await b.submit(1), failures]).toEqual([3, {}]);
      await stopAll();
      expect(await (await restored(second('a'))).read()).toBe(1);
    },
  );

  it('all members of the second restore stop when a majority of the first returns, and stay stopped', async () => {
    const a = await restored(second('a'));
    for (const name of ['d', 'spare'] as const)
      await start(name, second(name)).then(() => a.addMember(name, at(name)));
    const [b] = await startFirst();
    await expect
      .poll(() => failures)
      .toMatchObject({ a: SECOND_RESTORE, d: SECOND_RESTORE, spare: SECOND_RESTORE });
    expect([await b.submit(1), failures.b, failures.c]).toEqual([2, undefined, undefined]);
    await stopAll();
    await expect(start('d', second('d'))).rejects.toMatchObject(SECOND_RESTORE);

    for (const name of ['a', 'd']) rmSync(join(folder(`second-${name}`), 'second-cluster'));
    const [again] = await Promise.all([start('a', second('a')), start('d', second('d'))]);
    expect(await again.submit(10)).toBe(11);
  });

  it('a second restore under another server name stops when it dials a member of the first', async () => {
    const [b] = await startFirst();
    expect(await b.submit(1)).toBe(2);
    const own = { ...second('d'), members: { d: at('d') } };
    const d = await restore(folder('lost'), { ...optionsOf('d', own), cluster });
    d.on('error', (error) => Object.assign(failures, { d: error }));
    running.push(d);
    await expect(d.addMember('b', at('b'))).rejects.toMatchObject({ cause: SECOND_RESTORE });
    expect([await b.submit(1), failures.b]).toEqual([3, undefined]);
  });

  it.each([{ cluster: 'other' }, { key: 'sixteen characters' }])(
    'a restore with %j is not stopped by the running cluster that had its address',
    async (other) => {
      const [b] = await startFirst();
      expect(await b.submit(1)).toBe(2);
      const a = await restore(folder('lost'), {
        ...optionsOf('a', second('a')),
        cluster,
        ...other,
      });
      running.push(a);
      await expect.poll(() => logged.join('\n')).toMatch(/^a logs.*(has cluster|has a key)/m);
      expect(await a.submit(10)).toBe(11);
    },
  );

  it.each(['a', 'c'] as const)(
    'the leftover member %s does not stop a member that waits to be added',
    async (leftover) => {
      const a = await restored({ ...second('a', 'spare'), address: at('spare') });
      await start(leftover, { cluster });
      const b = await start('b', second('b', 'spare'));
      await expect.poll(() => logged.join('\n')).toMatch(/^b logs.*lost what/m);
      await a.addMember('b', at('b'));
      expect([await b.submit(1), failures]).toEqual([2, {}]);
    },
  );

  it.each(['a', 'b'] as const)(
    'the member %s of a restored cluster still stops if it has lost its data directory',
    async (name) => {
      rmSync(folder(name), { recursive: true });
      await Promise.all([start('a', { cluster }), start('b', { cluster })]);
      await expect.poll(() => failures[name]?.message).toContain(`${name} has taken part before`);
    },
  );
});
