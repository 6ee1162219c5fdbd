/** A real Redis server without persistence. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { command, RawClient } from './client.ts';

export interface RealRedis {
  readonly port: number;
  stop(): Promise<void>;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  await once(server.close(), 'close');
  return typeof address === 'object' && address !== null ? address.port : 0;
}

async function answers(port: number): Promise<boolean> {
  try {
    const client = await RawClient.to(port);
    client.send(command('ping'));
    const said = await client.take(7);
    client.close();
    return said === '+PONG\r\n';
  } catch {
    return false;
  }
}

async function untilItAnswers(server: ChildProcess, port: number): Promise<void> {
  while (!(await answers(port))) {
    if (server.exitCode !== null) throw new Error(`redis-server has ended with ${server.exitCode}`);
    await sleep(10);
  }
}

export async function startRedis(): Promise<RealRedis> {
  const port = await freePort();
  const options = [
    '--port',
    String(port),
    '--bind',
    '127.0.0.1',
    '--save',
    '',
    '--appendonly',
    'no',
    '--dir',
    tmpdir(),
    '--databases',
    '1',
  ];
  const server = spawn('redis-server', options, { stdio: 'ignore' });
  await untilItAnswers(server, port);
  const stop = async (): Promise<void> => {
    const ended = once(server, 'exit');
    server.kill();
    await ended;
  };
  return { port, stop };
}
