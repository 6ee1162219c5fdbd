/** Two real clusters with the same names and settings. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { Ports } from '../../../../../conformance/clusters/local/nodes.ts';
import { readIdentity, writeIdentity } from '../../../../../src/node/server/disk/identity.ts';
import { type Started, startEmbedded } from '../../../../../src/node/server/start.ts';
import { type Add, type Counters, counters } from '../../cluster.ts';
import { useLoopClock } from '../../loop-clock.ts';

type Running = Started<Counters, Add, number>;

let scratch = '';
const running: Running[] = [];
const stopAll = () => Promise.all(running.splice(0).map((one) => one.stop()));
const add = (one: Running | undefined, n: number) =>
  new Promise((done) => one?.server.enqueue({ key: 'k', n }, done));
const idOf = (one: Running | undefined) => one?.server.status().clusterId;

useLoopClock();
afterEach(async () => {
  await stopAll();
  rmSync(scratch, { recursive: true, force: true });
});

it.each([
  { protocol: 'raft', host: 'startServer', hasId: true },
  { protocol: 'pull-raft', host: 'replicate', hasId: true },
  { protocol: 'multi-paxos', host: 'startServer', hasId: false },
] as const)(
  'peers send no protocol messages to a server started on another cluster’s data directory ($host, $protocol, id stored: $hasId)',
  async ({ protocol, host, hasId }) => {
    scratch = mkdtempSync(join(tmpdir(), 'lockstep-identity-'));
    const names = [...'xyz'];
    const ports = await new Ports().any(3);
    const peers = Object.fromEntries(names.map((name, n) => [name, `127.0.0.1:${ports[n]}`]));
    const warned = new Set<string>();
    const start = async (cluster: string, self: string): Promise<Running> => {
      const log = (line: string) => line.includes('belongs to another cluster') && warned.add(self);
      const options = {
        self,
        peers,
        protocol,
        data: join(scratch, cluster, self),
        bootstrap: true,
        isNew: true,
        tuning: { heartbeat: 30, election: 300 },
        log,
      };
      const one = await startEmbedded(options, counters, host === 'replicate' ? names : undefined);
      running.push(one);
      return one;
    };
    const [staging] = await Promise.all([start('staging', 'x'), start('staging', 'y')]);
    await add(staging, 100);
    await stopAll();
    const stored = readIdentity(join(scratch, 'staging', 'x'));
    if (stored === undefined) throw new Error('x has no identity');
    const { clusterId: stagingId, ...earlier } = stored;
    if (!hasId) writeIdentity(join(scratch, 'staging', 'x'), earlier);

    const [y, z] = await Promise.all([start('live', 'y'), start('live', 'z')]);
    await add(y, 1);
    const foreign = await start('staging', 'x');
    await expect.poll(() => warned.size === 3 || foreign.server.status().received > 0).toBe(true);
    expect([await add(y, 1), await add(z, 1)]).toMatchObject([{ response: 2 }, { response: 3 }]);
    expect([foreign.server.status().received, idOf(foreign)]).toEqual([
      0,
      hasId ? stagingId : undefined,
    ]);
    await foreign.stop();

    const x = await start('live', 'x');
    expect(await add(x, 1)).toMatchObject({ response: 4 });
    expect([idOf(y), idOf(z)]).toEqual([idOf(x), idOf(x)]);
    expect([stagingId, undefined]).not.toContain(idOf(x));
  },
);
