/** Tests `lockstep backup` and `lockstep restore` against a stub node. */

import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Listening } from '../../../../src/node/store/access/port.ts';
import { accessOf } from '../../../../src/node/store/access/users.ts';
import { serveHttp } from '../../../../src/node/store/http/index.ts';
import { Store } from '../../../../src/node/store/kv/data/store.ts';
import { StubServer } from '../../../src/node/store/kv/stub.ts';
import { Folder } from '../../cli/support.ts';

let node: StubServer;
let listening: Listening;
let folder: Folder;
let url: string;

beforeEach(async () => {
  node = new StubServer();
  for (let n = 0; n < 2000; n++) node.store = node.store.set(`key${n}`, `\xff${n}`.repeat(100));
  listening = await serveHttp(node, { host: '127.0.0.1', port: 0, cut: (done) => node.cut(done) });
  folder = new Folder();
  url = `127.0.0.1:${listening.port}`;
});
afterEach(async () => {
  await listening.close();
  folder.remove();
});

/** Runs `use` against a plain HTTP server that replies with `answer`. */
async function withServer(
  answer: Parameters<typeof createServer>[1],
  use: (url: string) => Promise<void>,
): Promise<void> {
  const server: Server = createServer(answer ?? (() => {}));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  await use(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
}

it('a backup is restored into another cluster', async () => {
  expect(await folder.run(['backup', url])).toMatchObject({ code: 0, err: '' });
  const [file = ''] = folder.list();
  expect(file).toMatch(/^lockstep-\d{8}-\d{6}\.ndjson\.gz$/);
  const plain = await folder.run(['backup', `http://${url}/`, '--out', 'b.ndjson', '--json']);
  const { command, ...document } = JSON.parse(plain.out);
  expect(document).toMatchObject({
    verdict: 'ok',
    file: 'b.ndjson',
    keys: 2000,
    protocol: 'raft',
    groups: 1,
  });
  const unzipped = gunzipSync(readFileSync(join(folder.path, file))).toString();
  expect(unzipped.split('\n').slice(1, -2)).toEqual(
    folder.read('b.ndjson').split('\n').slice(1, -2),
  );
  const { store } = node;
  for (const from of [file, 'b.ndjson']) {
    node.store = Store.EMPTY;
    expect((await folder.run(['restore', from, url])).out).toMatch(/^2,000 keys restored in /);
    expect([...node.store].sort()).toEqual([...store].sort());
  }
});

it('restoring into a cluster that has keys requires --overwrite', async () => {
  await folder.run(['backup', url, '--out', 'b']);
  node.store = Store.EMPTY.set('key1', 'other').set('more', '1');
  const refused = await folder.run(['restore', 'b', url, '--json']);
  expect(refused.code).toBe(1);
  expect(refused.err).toContain('the cluster has 2 keys: --overwrite');
  expect(node.store.size()).toBe(2);
  expect((await folder.run(['restore', 'b', url, '--overwrite'])).code).toBe(0);
  expect([node.store.size(), node.store.get('key1')?.length, node.store.get('more')]).toEqual([
    2001,
    200,
    '1',
  ]);
});

it('restore refuses a damaged backup file before it writes any key', async () => {
  await folder.run(['backup', url, '--out', 'b']);
  await folder.run(['backup', url, '--out', 'b.gz']);
  const text = folder.read('b');
  const zipped = readFileSync(join(folder.path, 'b.gz'));
  node.store = Store.EMPTY;
  folder.write({
    cut: text.slice(0, -10),
    changed: text.replace('key7', 'key8'),
    none: 'a',
    empty: '',
  });
  folder.write({ zipped: '' });
  (await import('node:fs')).writeFileSync(
    join(folder.path, 'zipped'),
    zipped.subarray(0, zipped.length - 100),
  );
  for (const [file, why] of [
    ['cut', 'it is truncated after 2000 of 2000 keys'],
    ['changed', 'it was changed'],
    ['none', 'it is not a lockstep backup'],
    ['empty', 'it is not a lockstep backup'],
    ['zipped', 'it is damaged or truncated'],
  ] as const)
    expect(await folder.run(['restore', file, url])).toMatchObject({
      code: 1,
      err: expect.stringContaining(`${file} cannot be restored: ${why}`),
    });
  expect((await folder.run(['restore', 'nothing', url])).err).toContain(
    'nothing cannot be read: there is no such file or folder',
  );
  expect(node.asked).toEqual([]);
});

it('restore retries while the cluster is briefly unavailable', async () => {
  await folder.run(['backup', url, '--out', 'b']);
  const { store } = node;
  node.store = Store.EMPTY;
  const restored = folder.run(['restore', 'b', url]);
  while (node.asked.length === 0) await new Promise(setImmediate);
  node.failure = { type: 'timeout', message: 'no leader' };
  setTimeout(() => {
    node.failure = undefined;
  }, 50);
  expect((await restored).code).toBe(0);
  expect([...node.store].sort()).toEqual([...store].sort());
});

it('an interrupted backup or restore exits with 21 and leaves no partial file', async () => {
  await folder.run(['backup', url, '--out', 'b']);
  const cut = node.cut.bind(node);
  node.cut = () => {};
  expect(
    await folder.run(['backup', url, '--out', 'c'], { interrupted: () => true }),
  ).toMatchObject({ code: 21 });
  node.cut = cut;
  node.store = Store.EMPTY;
  node.hold();
  let isOver = false;
  const restored = folder.run(['restore', 'b', url], { interrupted: () => isOver });
  while (node.asked.length === 0) await new Promise(setImmediate);
  isOver = true;
  expect((await restored).code).toBe(21);
  node.release();
  expect(folder.list()).toEqual(['b']);
});

it('`lockstep backup` and `lockstep restore` log in to a password-protected server with --password-file', async () => {
  const access = accessOf(
    'user default on >p@ss:w/ö ~* +@all\nuser carol on >c1 ~* +@all\nuser dave on >d1 ~* +@read',
  );
  const guarded = await serveHttp(node, {
    host: '127.0.0.1',
    port: 0,
    cut: (done) => node.cut(done),
    access,
  });
  const at = `127.0.0.1:${guarded.port}`;
  folder.write({ secret: 'p@ss:w/ö\n', carol: 'c1', dave: 'd1' });
  const backup = (...argv: readonly string[]): ReturnType<Folder['run']> =>
    folder.run(['backup', ...argv, '--out', 'b', '--json']);
  expect((await backup(at)).err).toContain(
    `${at} refuses: it needs a name and a password (--password-file)`,
  );
  expect((await backup(`dave@${at}`, '--password-file', 'dave')).err).toContain(
    'dave may not do that',
  );
  expect((await backup(at, '--password-file', 'none')).err).toContain(
    'none cannot be read: there is no such file',
  );
  expect((await backup(at, '--password-file', 'secret')).code).toBe(0);
  expect((await backup(`carol@${at}`, '--password-file', 'carol')).code).toBe(0);
  const { code, out } = await backup(`http://carol:c1@${at}`);
  expect([code, JSON.parse(out).command]).toEqual([
    0,
    `lockstep backup http://carol@${at} --out b --json`,
  ]);
  expect(
    (await folder.run(['restore', 'b', at, '--overwrite', '--password-file', 'secret'])).code,
  ).toBe(0);
  await guarded.close();
});

it('`lockstep backup` explains the failure if the server is unreachable or does not send a valid backup', async () => {
  const failure = async (to: string): Promise<string> => {
    const { code, err } = await folder.run(['backup', to, '--out', 'b']);
    expect(code).toBe(1);
    expect(folder.list()).toEqual([]);
    return err;
  };
  node.failure = { type: 'timeout', message: 'no server led each group in time' };
  expect(await failure(url)).toContain(`${url} refuses: no server led each group in time`);
  expect(await failure('redis://127.0.0.1')).toContain(
    '"redis://127.0.0.1" is not the HTTP address',
  );
  await withServer(
    (_, response) => void response.writeHead(404).end('x'),
    async (other) => {
      expect(await failure(other)).toContain(`${other} refuses: unexpected status 404`);
    },
  );
  await withServer(
    (_, response) => void response.write('{"format":"lockstep-backup"', () => response.destroy()),
    async (other) => {
      expect(await failure(other)).toContain(`${other} closed the connection too early`);
    },
  );
  await withServer(
    (_, response) => void response.end('{"format":"lockstep-backup"}\n'),
    async (other) => {
      expect(await failure(other)).toContain(`${other} did not send a backup`);
    },
  );
  await withServer(
    (request) => void request.socket.end('-ERR unknown command\r\n'),
    async (other) => {
      expect(await failure(other)).toContain(
        `${other} does not speak HTTP: is this its port for Redis clients?`,
      );
    },
  );
  await listening.close();
  expect(await failure(url)).toContain(`${url} does not answer: `);
});
