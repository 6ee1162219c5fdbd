import { afterAll, describe, expect, it } from 'vitest';
import type { Listening } from '../../../../../src/node/store/access/port.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { PROTOCOLS, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { threeServersOf } from '../../cluster.ts';
import { command, RawClient } from './client.ts';

/** Three servers on a simulated clock that runs in the background, with one client each. */
async function begin(protocol: (typeof PROTOCOLS)[number], boundaries: readonly string[]) {
  const cluster = withProtocol(protocol, (runnable) =>
    threeServersOf(keyStore, runnable, { boundaries }),
  );
  cluster.run(3000);
  const timer = setInterval(() => cluster.run(20), 1);
  const listening: Listening[] = [];
  const clients: RawClient[] = [];
  for (const server of cluster.servers.values()) {
    const one = await serveResp(server, { host: '127.0.0.1', port: 0 });
    listening.push(one);
    clients.push(await RawClient.to(one.port));
  }
  const end = async (): Promise<void> => {
    clearInterval(timer);
    for (const client of clients) client.close();
    await Promise.all(listening.map((one) => one.close()));
  };
  return { cluster, clients, end };
}

const ends: (() => Promise<void>)[] = [];
afterAll(async () => void (await Promise.all(ends.map((end) => end()))));

describe.each(PROTOCOLS)('three servers with %s', (protocol) => {
  it('pipelined commands from clients of all servers each run once, in each client’s order', async () => {
    const { cluster, clients, end } = await begin(protocol, ['m']);
    ends.push(end);
    expect(cluster.leader()).toBeDefined();
    const rounds = 30;
    // All clients increment both shared keys. Each client also writes its own key and immediately
    // reads it.
    const said = clients.map(async (client, n) => {
      const own = `own${n}`;
      let answers = '';
      for (let i = 0; i < rounds; i++)
        client.send(
          command('incr', 'a') +
            command('set', own, String(i)) +
            command('get', own) +
            command('incr', 'z'),
        );
      client.send(command('quit'));
      answers += await client.rest();
      return answers.split('\r\n');
    });
    const all = await Promise.all(said);
    for (const lines of all) {
      // ":a +OK $length i :z" for each round: 5 lines.
      expect(lines).toHaveLength(rounds * 5 + 2);
      for (let i = 0; i < rounds; i++)
        expect(lines.slice(i * 5 + 1, i * 5 + 4)).toEqual([
          '+OK',
          `$${String(i).length}`,
          String(i),
        ]);
    }
    const counts = (at: number): readonly number[] =>
      all
        .flatMap((lines) =>
          Array.from({ length: rounds }, (_, i) => Number(lines[i * 5 + at]?.slice(1))),
        )
        .sort((a, b) => a - b);
    const expected = Array.from({ length: clients.length * rounds }, (_, n) => n + 1);
    expect([counts(0), counts(4)]).toEqual([expected, expected]);
  });

  it('concurrent read-modify-write scripts on different servers lose no update', async () => {
    const { clients, end } = await begin(protocol, []);
    ends.push(end);
    const rounds = 10;
    const script =
      "local n = (redis.call('get', KEYS[1]) or 0) + 1; redis.call('set', KEYS[1], n); return n";
    const said = clients.map((client) => {
      client.send(command('eval', script, '1', 'a').repeat(rounds) + command('quit'));
      return client.rest();
    });
    const counts = (await Promise.all(said)).flatMap((text) => text.split('\r\n').slice(0, rounds));
    const sorted = counts.map((line) => Number(line.slice(1))).sort((a, b) => a - b);
    expect(sorted).toEqual(Array.from({ length: clients.length * rounds }, (_, n) => n + 1));
  });
});
