import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import type { Listening } from '../../../../../src/node/store/access/port.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { StubServer } from '../kv/stub.ts';
import { command, RawClient } from './client.ts';

const server = new StubServer();
let listening: Listening | undefined;
const clients: RawClient[] = [];

async function connect(): Promise<RawClient> {
  listening ??= await serveResp(server, { host: '127.0.0.1', port: 0 });
  const client = await RawClient.to(listening.port);
  clients.push(client);
  return client;
}

/** Sends a command, and reads its reply up to `end`. */
async function say(client: RawClient, words: string, end: string): Promise<string> {
  client.send(command(...words.split(' ')));
  return (await client.until(`${end}\r\n`)).replaceAll('\r\n', ' ').trim();
}

/**
 * Waits until the server has received `times` operations, which shows that the clients are blocked.
 */
async function asked(times: number): Promise<void> {
  while (server.asked.length < times) await new Promise(setImmediate);
  await new Promise(setImmediate);
}

beforeEach(() => {
  server.stores[0] = keyStore.machine.init;
  server.asked.length = 0;
});
afterAll(async () => {
  for (const client of clients) client.close();
  await listening?.close();
});

describe('a client that waits for an item', () => {
  it('BLPOP returns when an item is pushed, and the client’s later commands run after it', async () => {
    const one = await connect();
    const other = await connect();
    one.send(command('blpop', 'a', 'b', '0') + command('echo', 'later'));
    await asked(1);
    expect(await say(other, 'rpush c x', ':1')).toBe(':1');
    expect(await say(other, 'rpush b x y', ':2')).toBe(':2');
    expect((await one.until('later\r\n')).replaceAll('\r\n', ' ')).toBe('*2 $1 b $1 x $5 later ');
    expect(await say(other, 'llen b', ':1')).toBe(':1');
  });

  it('blocked clients are served in the order in which they blocked', async () => {
    const all = await Promise.all([connect(), connect(), connect()]);
    const other = await connect();
    const answers = all.map((client, n) => client.until(`${n + 1}\r\n`));
    for (const [n, client] of all.entries()) {
      client.send(command('brpop', 'a', '0'));
      await asked(n + 1);
    }
    const before = server.asked.length;
    await say(other, 'lpush a 1 2 3', ':3');
    await Promise.all(answers);
    expect(keyStore.machine.query(server.store, { type: 'exists', key: 'a' })).toEqual({
      type: 'done',
      changed: false,
    });
    // One LPUSH, and one retry per client.
    expect(server.asked.length - before).toBe(4);
  });

  it('a blocked client that disconnects consumes no item', async () => {
    const one = await connect();
    const other = await connect();
    one.send(command('blpop', 'a', '0'));
    await asked(1);
    one.close();
    const isGone = `connected_clients:${clients.length - 1}`;
    while (!(await say(other, 'info clients', 'maxclients:10000')).includes(isGone))
      await new Promise(setImmediate);
    await say(other, 'rpush a x', ':1');
    await asked(2);
    expect(await say(other, 'llen a', ':1')).toBe(':1');
  });

  it('a blocking pop returns null after its timeout', async () => {
    const one = await connect();
    expect(await say(one, 'blpop a 0.02', '*-1')).toBe('*-1');
    expect(await say(one, 'brpoplpush a b 0.02', '*-1')).toBe('*-1');
  });

  it('every client blocked in XREAD receives a new stream entry', async () => {
    const one = await connect();
    const two = await connect();
    const other = await connect();
    await say(other, 'xadd x 1-1 a 1', '1-1');
    for (const client of [one, two])
      client.send(command('xread', 'block', '0', 'streams', 'x', 'none', '$', '$'));
    await asked(3);
    await say(other, 'xadd x 1-2 a 2', '1-2');
    for (const client of [one, two])
      expect((await client.until('$1\r\n2\r\n')).replaceAll('\r\n', ' ')).toBe(
        '*1 *2 $1 x *1 *2 $3 1-2 *2 $1 a $1 2 ',
      );
  });

  it('BLPOP does not block inside a transaction', async () => {
    const one = await connect();
    one.send(
      ['multi', 'blpop a 0', 'exec', 'echo end']
        .map((words) => command(...words.split(' ')))
        .join(''),
    );
    expect((await one.until('end\r\n')).replaceAll('\r\n', ' ')).toBe('+OK +QUEUED *1 *-1 $3 end ');
  });
});
