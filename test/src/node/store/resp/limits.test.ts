/** At a limit, a client gets the right answer or an error that names the limit. */
import { beforeEach, expect, it } from 'vitest';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { StubServer } from '../kv/stub.ts';
import { command, RawClient } from './client.ts';

let server: StubServer;
let client: RawClient;

const VALUE = 'v'.repeat(900_000);
const FIVE = ['a', 'a', 'a', 'a', 'a'];
const TOO_LONG = '-ERR the values are too long for one answer: at most 4194304';

beforeEach(async () => {
  server = new StubServer();
  server.store = server.store.set('a', VALUE);
  const listening = await serveResp(server, { host: '127.0.0.1', port: 0 });
  client = await RawClient.to(listening.port);
  return () => listening.close();
});

/** The lines of all answers. */
async function answers(requests: readonly (readonly string[])[]): Promise<readonly string[]> {
  client.send([...requests, ['quit']].map((words) => command(...words)).join(''));
  return (await client.rest()).replaceAll(VALUE, 'VALUE').split('\r\n').slice(0, -2);
}

it('MGET returns an error, not nulls, if the values are too long for one reply', async () => {
  const script = "return redis.pcall('mget', unpack(KEYS))";
  expect(
    await answers([
      ['mget', ...FIVE],
      ['eval', script, '5', ...FIVE],
      ['rpush', 'l', 'x'],
      ['mget', 'l', 'a'],
    ]),
  ).toEqual([...[TOO_LONG, TOO_LONG], ...[':1', '*2', '$-1', '$900000', 'VALUE']]);
});

it('a transaction whose combined replies are too long changes nothing', async () => {
  const said = await answers([
    ['multi'],
    ['set', 'b', '1'],
    ['mget', 'a', 'a', 'a'],
    ['mget', 'a', 'a'],
    ['exec'],
    ['exists', 'b'],
  ]);
  expect(said.slice(4)).toEqual(['*3', TOO_LONG, TOO_LONG, TOO_LONG, ':0']);
});

it('a WATCH of 55,000 keys returns an error because it exceeds a size limit', async () => {
  const keys = Array.from({ length: 55_000 }, (_, n) => `k${n}`);
  server.store = keys.reduce(
    (store, key) => store.set(key, 'v'.repeat(64), server.time + 1000),
    server.store,
  );
  expect(await answers([['watch', ...keys]])).toEqual([TOO_LONG]);
});

it('a transaction with 10,001 commands is discarded with an error that names the limit of 10,000', async () => {
  const said = await answers([
    ['multi'],
    ...Array.from({ length: 10_001 }, () => ['incr', 'n']),
    ['exec'],
    ['exists', 'n'],
  ]);
  const why = 'a transaction has at most 10000 commands';
  expect(said.slice(-4)).toEqual([
    '+QUEUED',
    `-ERR ${why}`,
    `-EXECABORT Transaction discarded because of: ${why}`,
    ':0',
  ]);
});

it('a transaction too large to send between servers fails with an error that names the limit', async () => {
  const said = await answers([
    ['multi'],
    ...Array.from({ length: 21 }, () => ['set', 'b', '\0'.repeat(1_000_000)]),
    ['exec'],
  ]);
  expect(said.at(-1)).toBe(
    '-EXECABORT Transaction discarded because of: a transaction has at most 125829120 bytes as JSON',
  );
  expect(server.asked).toEqual([]);
});

it('a request that is too long gets an error, aborts its transaction, and leaves the connection open', async () => {
  const long = ['set', 'b', 'x'.repeat(9_000_000)];
  const refusal = '-ERR the request is too long: at most 8388608 bytes';
  expect(
    await answers([long, ['multi'], ['del', 'a'], long, ['exec'], ['exists', 'a', 'b']]),
  ).toEqual([
    ...[refusal, '+OK', '+QUEUED', refusal],
    ...['-EXECABORT Transaction discarded because of previous errors.', ':1'],
  ]);
});

it('a client whose connection is closed for an error still receives that error, even if it is still sending', async () => {
  expect(
    await new Promise((sent) => client.socket.write('x'.repeat(20_000_000), sent)),
  ).toBeFalsy();
  expect(await client.rest()).toBe('-ERR Protocol error: too big inline request\r\n');
});

it('RENAME, COPY, MSETNX and BRPOPLPUSH refuse to create a key over the length limit', async () => {
  const key = 'k'.repeat(4097);
  const said = await answers([
    ['rename', 'a', key],
    ['copy', 'a', key],
    ['msetnx', 'b', '1', key, '1'],
    ['brpoplpush', 'l', key, '0.01'],
  ]);
  expect(said).toEqual(
    Array.from({ length: 4 }, () => '-ERR a key of 4097 bytes is too long: at most 4096'),
  );
});
