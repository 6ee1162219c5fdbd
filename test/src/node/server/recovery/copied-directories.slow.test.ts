import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Ports } from '../../../../../conformance/clusters/local/nodes.ts';
import { LOCKSTEP } from '../../../../processes.ts';
import { NAMES } from '../../cluster.ts';

it('if two of three servers restart from old copies of their data directories, they recover the latest writes from the third', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-copies-'));
  const ports = await new Ports().any(6);
  const peers = NAMES.map((name, n) => `${name}=127.0.0.1:${ports[n]}`).join(',');
  const portOf = (name: string): string => String(ports[3 + NAMES.indexOf(name)]);
  const running = new Map<string, ChildProcess>();
  let log = '';
  const start = (name: string): void => {
    const options = [
      '--name',
      name,
      '--peers',
      peers,
      '--data',
      join(folder, name),
      '--http-port',
      portOf(name),
      '--bootstrap',
      '--groups',
      '2',
    ];
    const child = spawn(process.execPath, [...LOCKSTEP, 'node', ...options], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    child.stderr.on('data', (text) => {
      log += text;
    });
    running.set(name, child);
  };
  const kill = async (name: string): Promise<void> => {
    const child = running.get(name);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  };
  onTestFinished(async () => {
    await Promise.all(NAMES.map(kill));
    rmSync(folder, { recursive: true, force: true });
  });
  const ask = (name: string, path: string, init?: RequestInit): Promise<Response> =>
    fetch(`http://127.0.0.1:${portOf(name)}${path}`, init);
  const get = async (name: string, path: string): Promise<unknown> =>
    (await ask(name, path)).json();
  const put = async (value: string): Promise<void> => {
    const init = {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ value }),
    };
    for (const key of ['0', 'z'])
      await expect.poll(async () => (await ask('n3', `/kv/${key}`, init)).ok).toBe(true);
  };
  const victims = ['n1', 'n2'];

  for (const name of NAMES) start(name);
  await put('old');
  for (const name of victims) {
    // A paused server's data directory does not change while it is copied.
    running.get(name)?.kill('SIGSTOP');
    cpSync(join(folder, name), join(folder, `${name}.copy`), {
      recursive: true,
      filter: (path) => !path.endsWith('/lock'),
    });
    running.get(name)?.kill('SIGCONT');
  }
  await put('new');
  // Followers hear of each other's writes only through reports.
  const reported = { lag: NAMES.map(() => ({ entries: 0 })) };
  await expect.poll(() => get('n3', '/status')).toMatchObject({ groups: [reported, reported] });
  await put('newer');
  await Promise.all(victims.map(kill));
  for (const name of victims) {
    rmSync(join(folder, name), { recursive: true });
    cpSync(join(folder, `${name}.copy`), join(folder, name), { recursive: true });
  }
  start('n1');
  const waiting = { recovery: { state: 'waiting', waitingFor: ['n2'], noticedBy: 'n3' } };
  await expect.poll(() => get('n1', '/status')).toMatchObject({ groups: [waiting, waiting] });
  start('n2');

  await expect.poll(() => log).toContain('"event":"rollback-recovered"');
  for (const key of ['0', 'z'])
    await expect.poll(() => get('n1', `/kv/${key}`)).toEqual({ value: 'newer' });
  expect([...running.values()].map(({ exitCode }) => exitCode)).toEqual([null, null, null]);
});
