/**
 * Upgrades real clusters one server at a time under load, and checks that no acknowledged write is
 * lost: `npm run upgrade-check -- --from CLONE`, where CLONE is a built clone of release 0.6.0 or
 * later. Runs take turns among the protocols; the seed decides the order, the signals and the
 * leaders. The clusters run the store, or with `--library` a program that uses `replicate`. With
 * odd seeds, that program also changes its codec.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { read } from '../../src/core/index.ts';
import { startNode } from '../../src/node/index.ts';
import { PROTOCOLS } from '../../src/replica/protocols/index.ts';
import { randomOf } from '../../src/replica/random.ts';
import { Cluster, ELECTION } from '../nemesis/cluster/cluster.ts';
import { until } from '../until.ts';
import { upgradeLibrary } from './library.ts';
import { connect, differing, Load } from './load.ts';
import { identityFaults, type Outcome, type Plan, STAGE } from './outcome.ts';

const { values } = parseArgs({
  options: {
    from: { type: 'string' },
    to: { type: 'string', default: fileURLToPath(new URL('../..', import.meta.url)) },
    library: { type: 'boolean', default: false },
    runs: { type: 'string', default: '20' },
    seed: { type: 'string', default: '1' },
    port: { type: 'string', default: '24000' },
  },
});

const programOf = (clone: string): string => resolve(clone, 'dist/conformance/cli/main.js');
const urlOf = (cluster: Cluster, server: number): string =>
  `http://127.0.0.1:${cluster.httpPort(server)}`;

async function untilServing(cluster: Cluster, server: number): Promise<void> {
  const read = (): Promise<Response | undefined> =>
    fetch(`${urlOf(cluster, server)}/kv/none`).catch(() => undefined);
  await until(`${cluster.name(server)} serves`, async () => (await read())?.status === 404);
}

async function moveLeader(cluster: Cluster, to: number): Promise<void> {
  await until(`${cluster.name(to)} leads`, async () => {
    const leader = await cluster.leader();
    if (leader === to) return true;
    if (leader !== undefined)
      await fetch(`${urlOf(cluster, leader)}/leader`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ server: cluster.name(to), group: 0 }),
      });
    await sleep(ELECTION);
    return false;
  });
}

async function upgrade(cluster: Cluster, load: Load, { from, to, random }: Plan): Promise<void> {
  const waiting = [...cluster.servers];
  await sleep(STAGE);
  while (waiting.length > 0) {
    const [server = 0] = waiting.splice(random.below(waiting.length), 1);
    // The first server is also rolled back once, after it has led.
    for (const clone of waiting.length === 2 ? [to, from, to] : [to]) {
      await cluster.end(server, random.chance(0.5) ? 'SIGTERM' : 'SIGKILL');
      cluster.start(server, programOf(clone));
      await untilServing(cluster, server);
      for (const leader of [server, ...waiting.slice(0, 1)]) {
        await moveLeader(cluster, leader);
        await sleep(STAGE / 2);
      }
    }
  }
  const { whole } = load;
  await until('every command is accepted', async () => load.whole > whole);
}

/** The keys in a server's own copy of the store: a backup is made from that copy. */
async function copyOf(cluster: Cluster, server: number): Promise<string> {
  const response = await fetch(`${urlOf(cluster, server)}/backup`);
  if (!response.ok)
    throw new Error(`${cluster.name(server)} makes no backup: ${await response.text()}`);
  return (await response.text()).split('\n').slice(1, -2).toSorted().join('\n');
}

/** What is wrong with the data after the upgrade. */
async function faultsIn(cluster: Cluster, load: Load, folder: string): Promise<readonly string[]> {
  const copies = new Set(
    await Promise.all(cluster.servers.map((server) => copyOf(cluster, server))),
  );
  const statuses = await Promise.all(
    cluster.servers.map(async (server) => (await fetch(`${urlOf(cluster, server)}/status`)).json()),
  );
  const peers = { alone: `127.0.0.1:${Number(values.port) - 1}` };
  const node = await startNode({
    self: 'alone',
    peers,
    data: join(folder, 'reference'),
    bootstrap: true,
    respPort: 0,
    httpPort: 0,
  });
  const [actual, reference] = await Promise.all([
    connect(cluster.respPort(0)),
    connect(node.respPort),
  ]);
  try {
    const wrong = await differing(load.passes, actual, reference);
    return [
      ...(load.lost > 0 ? [`${load.lost} acknowledged increments were lost`] : []),
      ...(copies.size > 1 ? ['the servers have different data'] : []),
      ...(wrong.length > 0
        ? [`${wrong.length} of ${load.passes.length} passes lost or gained writes`]
        : []),
      ...identityFaults(statuses.map((status) => read.peek(status, 'clusterId'))),
    ];
  } finally {
    for (const redis of [actual, reference]) redis.disconnect();
    await node.stop();
  }
}

async function upgradeStore(plan: Plan): Promise<Outcome> {
  const { from, protocol, folder, port } = plan;
  const faults: string[] = [];
  const cluster = new Cluster({
    ...{ program: programOf(from), protocol, nodes: 3, folder, port, spares: 0, traces: false },
    args: () => ({ node: [], command: [] }),
    died: (server, how) => void faults.push(`${server} ended with ${how}`),
  });
  await cluster.links.listen();
  for (const server of cluster.servers) cluster.start(server);
  const load = new Load(cluster.servers.map((server) => cluster.respPort(server)));
  try {
    for (const server of cluster.servers) await untilServing(cluster, server);
    await upgrade(cluster, load, plan);
    await load.stop();
    faults.push(...(await faultsIn(cluster, load, folder)));
  } catch (error) {
    faults.push(String(error));
  }
  await Promise.all([load.stop(), cluster.close()]);
  const acknowledged = load.passes.reduce(
    (sum, pass) => sum + pass.acknowledged.length,
    load.increments,
  );
  return { summary: `${acknowledged} commands acknowledged`, faults };
}

/** @returns whether the run passed */
async function run(from: string, seed: number): Promise<boolean> {
  const protocol = PROTOCOLS[seed % PROTOCOLS.length] ?? 'raft';
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-upgrade-'));
  const plan = {
    from,
    to: values.to,
    version: 1 + (seed % 2),
    protocol,
    folder,
    port: Number(values.port),
    random: randomOf(seed, 'upgrade'),
  };
  const { summary, faults } = await (values.library ? upgradeLibrary : upgradeStore)(plan);
  const outcome =
    faults.length === 0
      ? 'nothing lost, one cluster id'
      : `FAILED: ${faults.join('; ')}; the data is in ${folder}`;
  console.log(`seed ${seed}, ${protocol}: ${summary}; ${outcome}`);
  if (faults.length === 0) rmSync(folder, { recursive: true, force: true });
  return faults.length === 0;
}

if (values.from === undefined)
  throw new Error('--from names a built clone of the release to upgrade from');
const runs = Number(values.runs);
let passed = 0;
for (let n = 0; n < runs; n++) if (await run(values.from, Number(values.seed) + n)) passed += 1;
console.log(`${passed} passed, ${runs - passed} failed`);
process.exitCode = passed === runs ? 0 : 1;
