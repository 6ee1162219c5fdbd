import { request } from 'node:http';
import { beforeEach, describe, expect, it } from 'vitest';
import { BOUNDS } from '../../../../../src/node/server/monitoring/histogram.ts';
import type { Listening } from '../../../../../src/node/store/access/port.ts';
import { serveHttp } from '../../../../../src/node/store/http/index.ts';
import { measured, quantile } from '../../../../../src/node/store/http/latency.ts';
import { NEVER } from '../../../../../src/node/store/kv/data/store.ts';
import { StubServer } from '../kv/stub.ts';
import { RawClient } from '../resp/client.ts';

let server: StubServer;
let listening: Listening;

beforeEach(async () => {
  server = new StubServer();
  const { server: clients, latencies } = measured(server);
  listening = await serveHttp(clients, {
    host: '127.0.0.1',
    port: 0,
    latencies,
    cut: (done) => server.cut(done),
  });
  return () => listening.close();
});

interface Said {
  readonly status: number | undefined;
  readonly text: string;
  readonly allow: string | undefined;
}

const JSON_TYPE = { 'content-type': 'application/json' };

function ask(
  method: string,
  path: string,
  body?: string,
  headers: Readonly<Record<string, string>> = JSON_TYPE,
): Promise<Said> {
  return new Promise((resolve, reject) => {
    const sent = request(
      { host: '127.0.0.1', port: listening.port, method, path, headers },
      (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('data', (chunk: string) => {
          text += chunk;
        });
        response.on('end', () =>
          resolve({ status: response.statusCode, text, allow: response.headers.allow }),
        );
      },
    );
    sent.on('error', reject);
    sent.end(body);
  });
}

/** Status and body of the answer. */
async function json(method: string, path: string, body?: unknown): Promise<unknown> {
  const { status, text } = await ask(
    method,
    path,
    body === undefined ? undefined : JSON.stringify(body),
  );
  return [status, JSON.parse(text)];
}

describe('keys over HTTP', () => {
  it('PUT, GET and DELETE write, read and delete a key', async () => {
    expect(await json('GET', '/kv/a')).toEqual([
      404,
      { error: 'no-key', message: 'there is no such key' },
    ]);
    expect(await json('PUT', '/kv/a%2Fb%C3%A9', { value: 'é' })).toEqual([200, { changed: true }]);
    expect(await json('GET', '/kv/a%2Fb%C3%A9')).toEqual([200, { value: 'é' }]);
    expect([...server.store]).toEqual([['a/b\xc3\xa9', '\xc3\xa9', NEVER]]);
    expect(await json('DELETE', '/kv/a%2Fb%C3%A9')).toEqual([200, { changed: true }]);
    expect(await json('DELETE', '/kv/a%2Fb%C3%A9')).toMatchObject([404, {}]);
  });

  it('a binary value is written and read as Base64', async () => {
    expect(await json('PUT', '/kv/a', { base64: 'AP8=' })).toEqual([200, { changed: true }]);
    expect(server.store.get('a')).toBe('\0\xff');
    expect(await json('GET', '/kv/a')).toEqual([200, { base64: 'AP8=' }]);
  });

  it('a conditional PUT returns 412 if its condition does not hold', async () => {
    const failed = [
      412,
      { error: 'condition-failed', message: 'the condition does not hold: nothing was changed' },
    ];
    expect(await json('PUT', '/kv/a', { value: '1', when: 'present' })).toEqual(failed);
    expect(await json('PUT', '/kv/a', { value: '1', expected: null })).toEqual([
      200,
      { changed: true },
    ]);
    expect(await json('PUT', '/kv/a', { value: '2', when: 'absent' })).toEqual(failed);
    expect(await json('PUT', '/kv/a', { value: '2', expected: '1' })).toEqual([
      200,
      { changed: true },
    ]);
    expect(server.store.get('a')).toBe('2');
  });

  it('a key written with `seconds` expires after that time', async () => {
    expect(await json('PUT', '/kv/a', { value: '1', when: 'absent', seconds: 5 })).toEqual([
      200,
      { changed: true },
    ]);
    server.time += 4999;
    expect(await json('GET', '/kv/a')).toEqual([200, { value: '1' }]);
    server.time += 1;
    expect(await json('GET', '/kv/a')).toMatchObject([404, { error: 'no-key' }]);
  });

  it.each([
    [{}],
    [{ value: 1 }],
    [{ value: 'a', base64: '' }],
    [{ base64: '?' }],
    [{ value: 'a', when: 'later' }],
    [{ value: 'a', expected: 1 }],
    [{ value: 'a', ttl: 5 }],
    [{ value: 'a', seconds: 0 }],
    [{ value: 'a', seconds: '5' }],
    [{ value: 'a', seconds: 5, expected: null }],
    [null],
  ])('a PUT with an invalid body returns 400 (body: %j)', async (body) => {
    expect(await json('PUT', '/kv/a', body)).toMatchObject([400, { error: 'bad-body' }]);
    expect(server.asked).toEqual([]);
  });

  it('an HTTP request gets 503 if it was certainly not executed, and 504 if it may have been', async () => {
    server.failure = { type: 'timeout', message: 'no' };
    expect(await json('GET', '/kv/a')).toEqual([503, { error: 'cluster-down', message: 'no' }]);
    server.failure = { type: 'unknown', message: 'perhaps' };
    expect(await json('PUT', '/kv/a', { value: '1' })).toEqual([
      504,
      { error: 'unknown-outcome', message: 'perhaps' },
    ]);
  });
});

describe('the administration endpoints', () => {
  it('`GET /health` changes from 200 to 503 when the server no longer knows a leader', async () => {
    expect(await json('GET', '/status')).toMatchObject([
      200,
      { self: 'n1', groups: [{ role: 'leader', term: 2 }], latencies: { sum: 0 } },
    ]);
    expect(await json('GET', '/health')).toEqual([200, { ready: true }]);
    server.current = {
      ...server.current,
      groups: server.current.groups.map((g) => ({ ...g, leader: undefined })),
    };
    expect(await json('GET', '/health')).toEqual([503, { ready: false, groupsWithoutLeader: [0] }]);
  });

  it('`POST /members` and `POST /leader` pass only valid membership and leadership changes to the server', async () => {
    expect(await json('POST', '/members', { change: 'add-learner', server: 'n3' })).toEqual([
      202,
      { taken: true },
    ]);
    expect(await json('POST', '/leader', { server: 'n2', group: 0 })).toEqual([
      202,
      { taken: true },
    ]);
    expect(server.changes).toEqual([
      { group: 0, change: { type: 'AddLearner', j: 'n3' } },
      { group: 0, change: { type: 'TransferLeadership', j: 'n2' } },
    ]);
    expect(
      await json('POST', '/members', { change: 'change-voters', servers: ['n1', 'n3'] }),
    ).toEqual([202, { taken: true }]);
    expect(server.changes.at(-1)).toEqual({
      group: 0,
      change: { type: 'ChangeVoters', voters: ['n1', 'n3'] },
    });
    expect(await json('POST', '/members', { change: 'change-voters', server: 'n3' })).toMatchObject(
      [400, { error: 'bad-body' }],
    );
    await json('POST', '/members', { change: 'remove-server', server: 'n3', force: true });
    expect(server.changes.at(-1)).toEqual({
      group: 0,
      change: { type: 'RemoveServer', j: 'n3', force: true },
    });
    server.refusal = 'n2 leads';
    expect(await json('POST', '/leader', { server: 'n2' })).toEqual([
      409,
      { error: 'refused', message: 'n2 leads' },
    ]);
    // A change may wait until the leader takes it.
    setTimeout(() => {
      server.refusal = undefined;
    }, 20);
    expect(
      await json('POST', '/members', { change: 'add-server', server: 'n3', wait: 60 }),
    ).toEqual([202, { taken: true }]);
    const { length } = server.changes;
    for (const body of [
      { change: 'add-server', server: 'n3', wait: 61 },
      { change: 'add-server', server: 'n3', wait: 'long' },
      { change: 'constructor', server: 'n3' },
      { change: 'add-server' },
      { change: 'remove-server', server: 'n3', force: 'yes' },
      { change: 'add-server', server: 'n3', group: 1 },
    ])
      expect(await json('POST', '/members', body)).toMatchObject([400, { error: 'bad-body' }]);
    expect(server.changes).toHaveLength(length);
  });

  it('/metrics returns Prometheus text with HELP and TYPE for every metric', async () => {
    await json('PUT', '/kv/a', { value: '1' });
    const { status, text } = await ask('GET', '/metrics');
    expect(status).toBe(200);
    const lines = text.trimEnd().split('\n');
    expect(lines.filter((line) => line.startsWith('# TYPE ')).length).toBeGreaterThan(10);
    let family = '';
    for (const [n, line] of lines.entries()) {
      const help = /^# HELP (\S+) \S.*\.$/.exec(line)?.[1];
      if (help !== undefined) {
        family = help;
        expect(lines[n + 1]).toMatch(new RegExp(`^# TYPE ${family} `));
        if (family.endsWith('_total')) expect(lines[n + 1]).toContain('counter');
      } else if (!line.startsWith('#'))
        expect(line).toMatch(
          new RegExp(`^${family}(_bucket|_sum|_count)?(\\{(\\w+="[^"]*",?)+\\})? [\\d.e+-]+$`),
        );
    }
    expect(text).toContain('lockstep_group_role{group="0",role="leader"} 1\n');
    expect(text).toContain('lockstep_operation_seconds_bucket{le="+Inf"} 1\n');
    expect(text).toContain('lockstep_operation_seconds_count 1\n');
  });
});

describe('backups over HTTP', () => {
  it('GET /backup returns the current keys, or 503 if the cluster is down', async () => {
    await json('PUT', '/kv/a', { value: '1' });
    const { status, text } = await ask('GET', '/backup');
    expect(status).toBe(200);
    expect(text).toMatch(
      /^\{"format":"lockstep-backup",.*"keys":1,"protocol":"raft","groups":1,.*\}\n\{"key":"a","value":"1"\}\n\{"end":true,.*\}\n$/,
    );
    expect(await ask('HEAD', '/backup')).toMatchObject({ status: 200, text: '' });
    server.failure = { type: 'timeout', message: 'no' };
    expect(await json('GET', '/backup')).toEqual([503, { error: 'cluster-down', message: 'no' }]);
  });

  it('serving a 10 MB backup over HTTP does not block the event loop', async () => {
    for (let n = 0; n < 1000; n++) server.store = server.store.set(`key${n}`, 'v'.repeat(10_000));
    let turns = 0;
    let isOver = false;
    const count = (): void => {
      turns += 1;
      if (!isOver) setImmediate(count);
    };
    setImmediate(count);
    const { text } = await ask('GET', '/backup');
    isOver = true;
    expect(text.length).toBeGreaterThan(10_000_000);
    // At least one turn per chunk.
    expect(turns).toBeGreaterThan(140);
    const left = request({ host: '127.0.0.1', port: listening.port, path: '/backup' }, (response) =>
      response.once('data', () => left.destroy()),
    );
    left.on('error', () => {}).end();
    await new Promise((resolve) => left.once('close', resolve));
    expect(await json('GET', '/health')).toEqual([200, { ready: true }]);
  });

  it('POST /restore writes the posted keys with one batch for each replication group', async () => {
    server.boundary = 'm';
    const rows = [
      { key: 'z', valueBase64: 'AP8=' },
      { key: 'é', value: '1' },
      { key: 'a', value: '' },
    ];
    expect(await json('POST', '/restore', rows)).toEqual([200, { restored: 3 }]);
    expect(server.stores.map((store) => [...store].sort())).toEqual([
      [['a', '', NEVER]],
      [
        ['z', '\0\xff', NEVER],
        ['\xc3\xa9', '1', NEVER],
      ],
    ]);
    expect(server.asked.map((op) => 'ops' in op && op.ops.length)).toEqual([2, 1]);
    for (const body of [{}, [], [{ key: 'a' }], [...rows, null]])
      expect(await json('POST', '/restore', body)).toMatchObject([400, { error: 'bad-body' }]);
    expect(await json('POST', '/restore', [{ key: 'a'.repeat(4097), value: '' }])).toMatchObject([
      400,
      { error: 'refused' },
    ]);
    server.failure = { type: 'unknown', message: 'perhaps' };
    expect(await json('POST', '/restore', rows)).toEqual([
      504,
      { error: 'unknown-outcome', message: 'perhaps' },
    ]);
    server.failure = { type: 'timeout', message: 'no' };
    expect(await json('POST', '/restore', rows)).toEqual([
      503,
      { error: 'cluster-down', message: 'no' },
    ]);
  });

  it('a backup includes expiry times and omits expired keys', async () => {
    const soon = server.time + 1000;
    const rows = [
      { key: 'a', value: '1', expires: soon + 1 },
      { key: 'b', value: '1', expires: soon },
      { key: 'c', value: '1', expires: 1 },
    ];
    await json('PUT', '/kv/c', { value: '0' });
    expect(await json('POST', '/restore', rows)).toEqual([200, { restored: 3 }]);
    expect((await ask('GET', '/backup')).text).toContain('"keys":2,');
    server.time = soon;
    await json('GET', '/kv/a');
    const { text } = await ask('GET', '/backup');
    expect(text.split('\n').slice(1, -2)).toEqual([
      `{"key":"a","value":"1","expires":${soon + 1}}`,
    ]);
  });

  it('cross-origin requests cannot back up or restore', async () => {
    const headers = { origin: 'http://evil.test' };
    expect((await ask('GET', '/backup', undefined, headers)).status).toBe(403);
    expect(
      (await ask('POST', '/restore', '[{"key":"a","value":""}]', { ...JSON_TYPE, ...headers }))
        .status,
    ).toBe(403);
    expect(
      (await ask('POST', '/restore', '[{"key":"a","value":""}]', { 'content-type': 'text/plain' }))
        .status,
    ).toBe(415);
    expect(server.asked).toEqual([]);
  });
});

describe('HTTP', () => {
  it('an unknown path returns 404, and a wrong method returns 405', async () => {
    expect(await json('GET', '/')).toMatchObject([404, { error: 'no-path' }]);
    expect(await json('GET', '/kv/')).toMatchObject([404, { error: 'no-path' }]);
    expect(await json('GET', '/kv/%ff')).toMatchObject([400, { error: 'bad-key' }]);
    expect(await ask('POST', '/kv/a', '{}')).toMatchObject({
      status: 405,
      allow: 'GET, PUT, DELETE',
    });
    expect(await ask('GET', '/leader')).toMatchObject({ status: 405, allow: 'POST' });
    expect(await ask('HEAD', '/health')).toMatchObject({ status: 200, text: '' });
  });

  it('a request body must be valid JSON within the size limit', async () => {
    expect((await ask('PUT', '/kv/a', '{"value":"1"}', {})).status).toBe(415);
    expect(
      (await ask('PUT', '/kv/a', '{"value":"1"}', { 'content-type': 'text/plain' })).status,
    ).toBe(415);
    expect((await ask('PUT', '/kv/a', '{')).status).toBe(400);
    expect(
      (
        await ask('PUT', '/kv/a', undefined, {
          ...JSON_TYPE,
          'content-length': '8388609',
          expect: '100-continue',
        })
      ).status,
    ).toBe(413);
    expect(
      (await ask('PUT', '/kv/a', JSON.stringify({ value: 'v'.repeat(1_048_577) }))).status,
    ).toBe(400);
    expect(server.asked).toEqual([]);
  });

  it.each(['content-length', 'chunked'])(
    'a client that sends an oversized body is not cut off while sending, and gets a 413 that names the limit (%s)',
    async (kind) => {
      const body = JSON.stringify({ value: 'v'.repeat(20_000_000) });
      const rest =
        kind === 'chunked'
          ? `transfer-encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`
          : `content-length: ${body.length}\r\n\r\n${body}`;
      const client = await RawClient.to(listening.port);
      const text = `PUT /kv/a HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n${rest}`;
      expect(await new Promise((sent) => client.socket.write(text, sent))).toBeFalsy();
      expect(await client.rest()).toMatch(/^HTTP\/1.1 413 .*more than 8388608 bytes/s);
    },
  );

  it('the HTTP API refuses a request body that is not UTF-8', async () => {
    const body = Buffer.from('{"value":"caf\xe9"}', 'latin1');
    const response = await fetch(`http://127.0.0.1:${listening.port}/kv/a`, {
      method: 'PUT',
      headers: JSON_TYPE,
      body,
    });
    expect([response.status, server.asked]).toEqual([400, []]);
  });

  it('a request with a foreign Host or Origin header is refused', async () => {
    const port = listening.port;
    const put = (headers: Readonly<Record<string, string>>): Promise<Said> =>
      ask('PUT', '/kv/a', '{"value":"1"}', { ...JSON_TYPE, ...headers });
    for (const host of [`evil.test:${port}`, `127.0.0.1.evil.test:${port}`, 'localhost.evil.test'])
      expect(JSON.parse((await put({ host })).text)).toMatchObject({ error: 'forbidden-host' });
    for (const origin of ['http://evil.test', 'null', `http://127.0.0.1:${port + 1}`])
      expect(JSON.parse((await put({ origin })).text)).toMatchObject({ error: 'forbidden-origin' });
    expect(server.asked).toEqual([]);
    for (const host of [`localhost:${port}`, `[::1]:${port}`, '10.0.0.1'])
      expect((await put({ host, origin: `http://${host}` })).status).toBe(200);
  });
});

describe('latencies', () => {
  it('a latency quantile is reported as the upper bound of the histogram bucket that contains it', () => {
    const counts = BOUNDS.map(() => 0);
    expect(quantile([...counts, 0], 0.5)).toBeUndefined();
    expect(quantile([98, 1, 1, ...counts.slice(2)], 0.99)).toBe(BOUNDS[1]);
    expect(quantile([...counts, 1], 0.5)).toBe(Number.POSITIVE_INFINITY);
  });
});
