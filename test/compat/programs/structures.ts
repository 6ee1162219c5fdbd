/** What 13ecaca0 added for clients: expiry, lists, hashes, sets, sorted sets, streams, scripts, passwords and the routes for backups. */
import { deepEqual, equal, match } from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startNode } from 'lockstep-consensus/node';
import { COMMANDS } from '../commands.ts';
import { freePorts } from '../stored/servers.ts';

const SESSION: typeof COMMANDS = [
  ['AUTH secret', '+OK'],
  ['ACL WHOAMI', '$7|default'],
  ...COMMANDS,
  ['WATCH @s', '+OK'],
  ['MULTI', '+OK'],
  ['INCR @s', '+QUEUED'],
  ['EXEC', '*1|:11'],
  ['UNWATCH', '+OK'],
  ['FLUSHDB', '+OK'],
  ['FLUSHALL', '+OK'],
  ['DBSIZE', ':0'],
];

const data = mkdtempSync(join(tmpdir(), 'lockstep-user-'));
const peers = { n1: `127.0.0.1:${await freePorts(1)}` };
const tuning = { heartbeat: 20, election: 60 };
const node = await startNode({ self: 'n1', peers, data, respPort: 0, httpPort: 0, tuning, password: 'secret' });
try {
  while (node.server.status().groups[0]?.role !== 'leader') await sleep(10);
  const socket = connect(node.respPort, '127.0.0.1').setEncoding('latin1');
  for (const [command, expected] of SESSION) {
    const words = command.split(' ').map((word) => `$${word.length}\r\n${word}\r\n`);
    socket.write(`*${words.length}\r\n${words.join('')}`);
    const [reply]: readonly unknown[] = await once(socket, 'data');
    deepEqual([command, String(reply).trimEnd().replaceAll('\r\n', '|')], [command, expected]);
  }
  socket.destroy();

  const url = `http://127.0.0.1:${node.httpPort}`;
  const headers = { authorization: `Basic ${btoa('default:secret')}`, 'content-type': 'application/json' };
  const ask = (method: string, path: string, body: object): Promise<Response> =>
    fetch(url + path, { method, headers, body: JSON.stringify(body) });
  equal((await fetch(`${url}/kv/k`)).status, 401);
  equal((await fetch(`${url}/health`)).status, 200);
  equal((await ask('PUT', '/kv/k', { value: 'v', seconds: 600 })).status, 200);
  equal((await ask('POST', '/members', { change: 'change-voters', servers: ['n1', 'n9'] })).status, 409);
  const backup = await (await fetch(`${url}/backup`, { headers })).text();
  match(backup, /^\{"format":"lockstep-backup","version":[12],"keys":1,.*\n\{"key":"k","value":"v","expires":\d+\}\n\{"end":true,/);
} finally {
  await node.stop();
  rmSync(data, { recursive: true, force: true });
}
