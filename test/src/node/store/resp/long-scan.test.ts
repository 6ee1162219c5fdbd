import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Store } from '../../../../../src/node/store/kv/data/store.ts';
import { SCAN_STEP } from '../../../../../src/node/store/resp/long-scan.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { StubServer } from '../kv/stub.ts';
import { command, RawClient } from './client.ts';

const COUNT = 10_000;
const filled = (prefix: string, count: number): Store =>
  Array.from({ length: count }, (_, n) => `${prefix}${n}`).reduce(
    (store, key) => store.set(key, ''),
    Store.EMPTY,
  );
const MANY = filled('k', COUNT);

let server: StubServer;
let client: RawClient;

beforeEach(async () => {
  server = new StubServer();
  server.store = MANY;
  const listening = await serveResp(server, { host: '127.0.0.1', port: 0 });
  client = await RawClient.to(listening.port);
  return () => listening.close();
});
afterEach(() => void vi.restoreAllMocks());

async function ask(...requests: readonly string[]): Promise<string> {
  client.send([...requests, 'echo end'].map((words) => command(...words.split(' '))).join(''));
  return (await client.until('$3\r\nend\r\n')).slice(0, -9);
}

/** In a transaction, a scan is one operation of the store. */
const atOnce = async (request: string): Promise<string> =>
  (await ask('multi', request, 'exec')).replace('+OK\r\n+QUEUED\r\n*1\r\n', '');

it.each([
  'keys *7*',
  'scan 0 count 5000',
  'scan 123456789 count 8192 match *1',
  'scan 0 count 99999 type hash',
  'scan 4294967296 count 5000',
])(
  'on a store with thousands of keys, KEYS and SCAN give the same reply inside and outside a transaction (`%s`)',
  async (request) => {
    // A transaction cannot cover two groups.
    if (request.startsWith('scan')) [server.boundary, server.stores[1]] = ['z', filled('z', 20)];
    const said = await ask(request);
    expect(said).toMatch(/^\*/);
    expect(said).toBe(await atOnce(request));
  },
);

it('`KEYS *` returns an error that recommends SCAN if its reply would exceed 2 MiB', async () => {
  server.store = filled('k'.repeat(400), 6000);
  expect(await ask('keys *')).toBe(
    '-ERR there are too many keys for one answer (at most 2097152 bytes): use SCAN\r\n',
  );
  expect((await ask('scan 0 count 9000')) === (await atOnce('scan 0 count 9000'))).toBe(true);
});

it('`KEYS *` returns all 10,000 keys even if the store is emptied while the command runs', async () => {
  const { scan } = Store.prototype;
  let turns = 0;
  const steps: (readonly [turn: number, count: number])[] = [];
  vi.spyOn(Store.prototype, 'scan').mockImplementation(function (this: Store, ...args) {
    steps.push([turns, args[1]]);
    setImmediate(() => {
      turns += 1;
      server.store = Store.EMPTY;
    });
    return scan.apply(this, args);
  });
  expect(await ask('keys *')).toMatch(/^\*10000\r\n/);
  expect(steps).toEqual([0, 1, 2].map((turn) => [turn, SCAN_STEP]));
});

it('`KEYS *` does not list expired keys', async () => {
  server.store = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'].reduce(
    (store, key) => store.set(key, '', server.time),
    Store.EMPTY.set('live', ''),
  );
  expect(await ask('keys *')).toBe('*1\r\n$4\r\nlive\r\n');
  server.failure = { type: 'timeout', message: 'no leader' };
  expect(await ask('keys *')).toBe('-CLUSTERDOWN no leader\r\n');
});
