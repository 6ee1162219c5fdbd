/** Nodes with real sockets and data directories, as an operator sees them. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Ports } from '../../../../conformance/clusters/local/nodes.ts';
import { type RunningNode, startNode } from '../../../../src/node/store/start-node.ts';
import { useLoopClock } from '../loop-clock.ts';
import { command, RawClient } from './resp/client.ts';

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-node-'));
const lines: string[] = [];
let nodes: readonly RunningNode[] = [];

const fetchAt = ({ httpPort }: RunningNode, path: string, init?: RequestInit): Promise<Response> =>
  fetch(`http://127.0.0.1:${httpPort}${path}`, init);
const readDoc = (path: string): string =>
  readFileSync(new URL(`../../../../docs/${path}`, import.meta.url), 'utf8');

async function leaderAndFollower(): Promise<readonly [RunningNode, RunningNode]> {
  const leads = ({ server }: RunningNode): boolean => server.status().groups[0]?.role === 'leader';
  await expect.poll(() => nodes.filter(leads).length).toBe(1);
  return [nodes.find(leads), nodes.find((node) => !leads(node))] as [RunningNode, RunningNode];
}

useLoopClock();
beforeAll(async () => {
  const ports = await new Ports().any(3);
  const peers = Object.fromEntries(ports.map((port, n) => [`n${n + 1}`, `127.0.0.1:${port}`]));
  const users = 'user default on nopass ~* +@all';
  const options = {
    peers,
    users,
    bootstrap: true,
    respPort: 0,
    httpPort: 0,
    groups: 2,
    log: (line: string) => void lines.push(line),
  };
  nodes = await Promise.all(
    Object.keys(peers).map((self) => startNode({ ...options, self, data: join(scratch, self) })),
  );
  for (const node of nodes) while (!(await fetchAt(node, '/ready')).ok) await sleep(100);
});
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.stop()));
  rmSync(scratch, { recursive: true, force: true });
});

it('/metrics exports every metric that the alert rules or the manual mention', async () => {
  const [, node] = await leaderAndFollower();
  const rules: readonly { readonly alert: string; readonly expr: string }[] = parse(
    readDoc('deploy/alerts.yaml'),
  ).groups[0].rules;
  const table = /^\| subject \|[^#]*?\n\n/m.exec(readDoc('operating.md'))?.[0] ?? '';
  const inManual = table
    .split('\n')
    .flatMap((row) => row.split('|')[3]?.match(/(?<=`)\w+(?=`)/g) ?? []);
  const inRules = rules.flatMap(({ expr }) => expr.match(/lockstep_\w+/g) ?? []);
  expect(Math.min(inRules.length, inManual.length)).toBeGreaterThan(10);
  const names = [...inRules, ...inManual.map((name) => `lockstep_${name}`)];
  const missing = async (): Promise<readonly string[]> => {
    const metrics = await (await fetchAt(node, '/metrics')).text();
    // Only pull-based Raft has sync sources, so this cluster declares that metric without a sample.
    const lineOf = (name: string): string =>
      name === 'lockstep_group_sync_source' ? `^# TYPE ${name} ` : `^${name}(_count)?[ {]`;
    return names.filter((name) => !new RegExp(lineOf(name), 'm').test(metrics));
  };
  await expect.poll(missing).toEqual([]);
  expect(
    rules.filter(({ alert }) => !readDoc('deploy/alerts.test.yaml').includes(`"${alert}"`)),
  ).toEqual([]);
});

it('/ready needs no password', async () => {
  const [node] = await leaderAndFollower();
  const headers = { authorization: `Basic ${btoa('nobody:wrong')}` };
  expect((await fetchAt(node, '/status', { headers })).status).toBe(401);
  await expect.poll(async () => (await fetchAt(node, '/ready', { headers })).status).toBe(200);
});

it('a leader that is shutting down finishes the commands in progress but refuses new ones', async () => {
  const [leader, other] = await leaderAndFollower();
  const connect = (): Promise<RawClient> => RawClient.to(leader.respPort);
  const [pipeline, script, blocked, multi] = await Promise.all([
    connect(),
    connect(),
    connect(),
    connect(),
  ]);
  const refused = '-CLUSTERDOWN it was not executed: this server is stopping\r\n';
  // The replies to PING show that the server has read the commands behind it.
  blocked.send(command('PING') + command('BLPOP', 'queue', '0') + command('SET', 'never', '1'));
  multi.send(command('MULTI') + command('SET', 'never', '1'));
  await Promise.all([blocked.until('+PONG\r\n'), multi.until('+QUEUED\r\n')]);
  // The keys are in different groups, so each command needs a round of its own.
  pipeline.send(command('PING') + (command('INCR', '0') + command('INCR', 'z')).repeat(5));
  script.send(
    command('PING') + command('EVAL', "return redis.call('incr', KEYS[1])", '1', 'scripted'),
  );
  await Promise.all([pipeline.until('+PONG\r\n'), script.until('+PONG\r\n')]);

  const stopped = leader.stop();
  pipeline.send(command('INCR', '0'));
  multi.send(command('EXEC'));
  const put = await fetchAt(leader, '/kv/never', {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: '{"value":"1"}',
  });
  expect([put.status, await put.json()]).toMatchObject([503, { error: 'cluster-down' }]);
  const counts = [1, 2, 3, 4, 5].map((n) => `:${n}\r\n`.repeat(2)).join('');
  const answers = await Promise.all(
    [pipeline, script, blocked, multi].map((client) => client.rest()),
  );
  expect(answers).toEqual([counts + refused, ':1\r\n', refused + refused, refused]);
  await stopped;

  const { self } = leader.server.status();
  const readiness = () =>
    fetchAt(other, '/ready').then(async (ready) => [ready.status, await ready.json()]);
  expect((await fetchAt(other, '/ready')).status).toBe(503);
  await expect
    .poll(readiness)
    .toEqual([503, { ready: false, reasons: [`${self} does not answer`] }]);
  expect([
    (await fetchAt(other, '/kv/never')).status,
    await (await fetchAt(other, '/kv/0')).json(),
  ]).toEqual([404, { value: '5' }]);
  const status = await (await fetchAt(other, '/status')).json();
  expect(status).toMatchObject({ groups: [{ leadership: { cause: 'handover' } }, {}] });
  await expect
    .poll(() => lines.map((line) => JSON.parse(line)))
    .toContainEqual(expect.objectContaining({ event: 'peer-down', peer: self }));
});
