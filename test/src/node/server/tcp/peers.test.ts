import { readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { checksum, encodeFrame, keyFrom } from '../../../../../src/node/server/tcp/frames.ts';
import type { Party } from '../../../../../src/node/server/tcp/handshake.ts';
import { TIMES } from '../../../../../src/node/server/tcp/link.ts';
import { MAX_UNIDENTIFIED } from '../../../../../src/node/server/tcp/listener.ts';
import { type Certificates, Peers } from '../../../../../src/node/server/tcp/peers.ts';
import type { Envelope, WireItem } from '../../../../../src/node/server/world/envelope.ts';

const HOST = '127.0.0.1';
const closing: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  vi.useRealTimers();
  for (const close of closing.splice(0)) await close();
});

const NO_DIRECTORY = { text: () => '{}', merge: () => {} };

/** The connection layer of one server. */
interface Side {
  readonly peers: Peers;
  readonly party: Party;
  readonly port: number;
  readonly received: (readonly [from: string, WireItem])[];
  readonly broken: string[];
}

interface Changes {
  readonly party?: Partial<Party>;
  readonly tls?: Certificates;
  /** If set, every peer is refused with this reason. */
  readonly unwelcome?: string;
  /** The port to listen on. The default is any free port. */
  readonly port?: number;
}

async function side(
  self: string,
  others: Readonly<Record<string, number>>,
  { party: changes = {}, tls, unwelcome, port: wanted = 0 }: Changes = {},
): Promise<Side> {
  const party = {
    self,
    store: `the store of ${self}`,
    joined: true,
    agreed: { cluster: 'c', protocol: 'raft' },
    clusterId: () => '',
    ...changes,
  };
  const received: (readonly [string, WireItem])[] = [];
  const broken: string[] = [];
  const peers = new Peers({
    party,
    others: Object.fromEntries(
      Object.entries(others).map(([name, port]) => [name, { host: HOST, port }]),
    ),
    ...(tls === undefined ? {} : { tls }),
    directory: NO_DIRECTORY,
    meet: () => unwelcome,
    receive: (from, envelopes) =>
      received.push(...envelopes.map((envelope) => [from, envelope] as const)),
    broken: (who, why) => broken.push(`${who}: ${why}`),
  });
  closing.push(() => peers.close());
  const port = await peers.listen({ host: HOST, port: wanted });
  return { peers, party, port, received, broken };
}

/** Unlike `expect.poll`, this does not advance fake timers. */
async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await sleep(5);
}

const envelope = (m: unknown): Envelope => ({ kind: 'protocol', group: 0, m });

/** `b` listens, and `a` dials it. */
async function pair(
  ofA: Changes = {},
  ofB: Changes = {},
): Promise<{ readonly a: Side; readonly b: Side }> {
  const b = await side('b', {}, ofB);
  const a = await side('a', { b: b.port }, ofA);
  a.peers.dial(a.party);
  return { a, b };
}

async function isTold({ a, b }: { readonly a: Side; readonly b: Side }): Promise<void> {
  await until(() => a.peers.isThere('b'));
  const texts = ['one', 'zwei: ü', 'x'.repeat(3_000_000), ''];
  for (const text of texts) a.peers.send('b', [envelope(text), envelope(1)]);
  await until(() => b.received.length === 2 * texts.length);
  const sent = texts.flatMap((text) => [envelope(text), envelope(1)]).map((e) => ['a', e]);
  expect(b.received).toEqual(sent);
  expect([...a.broken, ...b.broken]).toEqual([]);
}

const fixture = (name: string): string =>
  readFileSync(new URL(`../../../../fixtures/tls/${name}`, import.meta.url), 'utf8');
const certificates = (of: string): Certificates => ({
  cert: fixture(`of-${of}.pem`),
  key: fixture(`of-${of}.key`),
  ca: fixture('authority.pem'),
});

describe('a server', () => {
  const key = keyFrom('what only servers know');

  it('a server receives a peer’s messages unchanged', async () => isTold(await pair()));
  it('a server receives a peer’s messages over a connection with a shared key', async () =>
    isTold(await pair({ party: { key } }, { party: { key } })));
  it('a server receives a peer’s messages over TLS', async () =>
    isTold(await pair({ tls: certificates('authority') }, { tls: certificates('authority') })));

  it.each<readonly [string, Changes, Changes, string]>([
    [
      'has a different key',
      { party: { key: keyFrom('what nobody else knows') } },
      { party: { key } },
      'b: b does not have the key of a',
    ],
    ['lacks the required key', {}, { party: { key } }, 'b: b has a key, and a has none'],
    ['has a key when none is expected', { party: { key } }, {}, 'b: a has a key, and b has none'],
    [
      'uses a different protocol',
      { party: { agreed: { cluster: 'c', protocol: 'paxos' } } },
      {},
      'b: a has protocol paxos, and b has raft',
    ],
    [
      'has an extra cluster setting',
      { party: { agreed: { cluster: 'c', protocol: 'raft', x: '1' } } },
      {},
      'b: a has x 1, and b has unset',
    ],
    ['addresses it by the wrong name', {}, { party: { self: 'c' } }, 'b: this is c, not b'],
    ['its `meet` callback rejects', {}, { unwelcome: 'no' }, 'b: no'],
  ])(
    'a server refuses a mismatched peer during the handshake and tells it why (the peer %s)',
    async (_, ofA, ofB, why) => {
      const { a, b } = await pair(ofA, ofB);
      await until(() => a.broken.length > 0);
      expect(a.broken[0]).toBe(why);
      expect(a.peers.isThere('b')).toBe(false);
      a.peers.send('b', [envelope(1)]);
      expect(b.received).toEqual([]);
    },
  );

  it.each<readonly [string, Changes, Changes]>([
    [
      'an unknown authority signed the dialer’s certificate',
      { tls: certificates('stranger') },
      { tls: certificates('authority') },
    ],
    [
      'an unknown authority signed the listener’s certificate',
      { tls: certificates('authority') },
      { tls: certificates('stranger') },
    ],
    ['only the listener uses TLS', {}, { tls: certificates('authority') }],
  ])(
    'two servers with incompatible TLS settings do not connect (case: %s)',
    async (_, ofA, ofB) => {
      const { a, b } = await pair(ofA, ofB);
      await until(() => a.broken.length + b.broken.length > 0);
      expect(a.peers.isThere('b')).toBe(false);
      expect(b.received).toEqual([]);
    },
  );

  it('if 600 MB of messages are sent to a peer at once, the first ones arrive in order and the rest are dropped', async () => {
    const { a, b } = await pair();
    await until(() => a.peers.isThere('b'));
    const long = 'x'.repeat(2 ** 20);
    for (let n = 0; n < 600; n++) a.peers.send('b', [envelope({ n, long })]);
    await until(() => b.received.length > 8);
    await sleep(50);
    expect(b.received.length).toBeLessThan(300);
    for (const [n, [, received]] of b.received.entries())
      expect(received).toMatchObject({ m: { n } });
  });

  it('a server redials a restarted peer as soon as that peer connects to it', async () => {
    const gone = await side('b', {});
    await gone.peers.close();
    // With fake timers, the reconnect delay never ends by itself.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const a = await side('a', { b: gone.port });
    a.peers.dial(a.party);
    await until(() => vi.getTimerCount() > 0 && !a.peers.isThere('b'));
    const b = await side('b', { a: a.port }, { port: gone.port });
    b.peers.dial(b.party);
    await until(() => a.peers.isThere('b'));
    expect(b.peers.isThere('a')).toBe(true);
  });

  it('a connection survives a process pause that is longer than its timeout', async () => {
    const { a, b } = await pair();
    await until(() => a.peers.isThere('b'));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TIMES.beat * (TIMES.patience + 1));
    a.peers.send('b', [envelope(1)]);
    await until(() => b.received.length > 0);
    expect([...a.broken, ...b.broken]).toEqual([]);
  });

  it('a server reconnects to a peer that has restarted', async () => {
    const { a, b } = await pair();
    await until(() => a.peers.isThere('b'));
    await b.peers.close();
    await until(() => !a.peers.isThere('b'));
    const again = new Peers({
      party: b.party,
      others: {},
      directory: NO_DIRECTORY,
      meet: () => undefined,
      receive: () => {},
      broken: () => {},
    });
    closing.push(() => again.close());
    await again.listen({ host: HOST, port: b.port });
    await until(() => a.peers.isThere('b'));
  });
});

describe('invalid incoming connections', () => {
  /** Connects and sends raw bytes. `ended` resolves to the reply when the connection closes. */
  const strange = (
    port: number,
    bytes: Buffer | string,
  ): { readonly socket: Socket; readonly ended: Promise<string> } => {
    const socket = connect(port, HOST);
    let said = '';
    const ended = new Promise<string>((resolve) => socket.on('close', () => resolve(said)));
    socket.on('data', (data) => {
      said += data.toString('latin1');
    });
    socket.on('error', () => {}).write(bytes);
    closing.push(() => void socket.destroy());
    return { socket, ended };
  };
  const hello = (changes: object): Buffer => {
    const said = {
      lockstep: 1,
      from: 'x',
      to: 'b',
      store: 's',
      joined: true,
      keyed: false,
      agreed: { cluster: 'c', protocol: 'raft' },
      clusterId: '',
      flowControl: true,
      nonce: '',
    };
    return encodeFrame(JSON.stringify({ ...said, ...changes }), checksum);
  };

  it.each<readonly [string, string | Buffer, RegExp]>([
    ['speaks HTTP', 'GET / HTTP/1.1\r\nHost: b\r\n\r\n', /it sent a frame of 1195725856 bytes/],
    ['sends invalid JSON', encodeFrame('{', checksum), /it sent what is no hello/],
    [
      'sends JSON that is not a hello',
      encodeFrame('{"a":1}', checksum),
      /it sent what is no hello/,
    ],
    ['sends a hello with an invalid field', hello({ from: 7 }), /it sent what is no hello/],
    [
      'sends an oversized hello',
      hello({ from: 'x'.repeat(9000) }),
      /it sent a frame of 9\d+ bytes/,
    ],
    [
      'sends a hello with a wrong checksum',
      Buffer.concat([hello({}).subarray(0, -1), Buffer.from('!')]),
      /not as it was sent/,
    ],
    ['speaks another version', hello({ lockstep: 2, more: [] }), /b speaks version 1 .* not 2/],
  ])(
    'a server disconnects a peer with an invalid handshake, and reports what was wrong (the peer %s)',
    async (_, bytes, why) => {
      const b = await side('b', {});
      const { ended } = strange(b.port, bytes);
      const said = await ended;
      expect(b.broken).toHaveLength(1);
      expect(b.broken[0]).toMatch(why);
      // A peer of another version must learn the reason, so this reply is the same in all versions.
      if (bytes.includes('"lockstep":2')) expect(said).toContain('{"refusal":"b speaks version 1 ');
    },
  );

  it("a peer that cannot prove that it has the cluster's shared key is disconnected", async () => {
    const b = await side('b', {}, { party: { key: keyFrom('what only servers know') } });
    const { ended } = strange(
      b.port,
      Buffer.concat([
        hello({ keyed: true }),
        encodeFrame(`{"proof":"${'00'.repeat(32)}"}`, checksum),
      ]),
    );
    await ended;
    expect(b.broken).toEqual(['127.0.0.1: it sent no proof that it has the key']);
  });

  it('a replayed frame is detected on a connection that is authenticated with a shared key', async () => {
    const key = keyFrom('what only servers know');
    const b = await side('b', {}, { party: { key } });
    let isRepeating = false;
    const between = createServer((socket) => {
      const on = connect(b.port, HOST);
      on.on('data', (data) => socket.write(data)).on('error', () => {});
      socket
        .on('data', (data) => on.write(isRepeating ? Buffer.concat([data, data]) : data))
        .on('error', () => {});
      on.on('close', () => socket.destroy());
      socket.on('close', () => on.destroy());
    });
    closing.push(() => void between.close());
    await new Promise<void>((listening) => between.listen(0, HOST, listening));
    const address = between.address();
    const a = await side(
      'a',
      { b: typeof address === 'object' && address !== null ? address.port : 0 },
      { party: { key } },
    );
    a.peers.dial(a.party);
    await until(() => a.peers.isThere('b'));
    isRepeating = true;
    a.peers.send('b', [envelope(1)]);
    await until(() => b.broken.length > 0);
    expect(b.broken).toEqual(['a: it sent a frame that is not as it was sent']);
    expect(b.received.length).toBeLessThan(2);
  });

  it('a peer that sends a malformed message after the handshake is disconnected', async () => {
    const b = await side('b', {});
    const { ended } = strange(
      b.port,
      Buffer.concat([
        hello({}),
        encodeFrame('{}', checksum),
        encodeFrame('[{"kind":"protocol"}]', checksum),
      ]),
    );
    await ended;
    expect(b.broken).toEqual(['x: it sent what no server sends']);
    expect(b.received).toEqual([]);
  });

  it('a flood of connections that never send a handshake does not prevent a real peer from connecting', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    const b = await side('b', {});
    const silent = Array.from({ length: MAX_UNIDENTIFIED + 100 }, () => strange(b.port, ''));
    const open = (): number => silent.filter(({ socket }) => !socket.closed).length;
    const a = await side('a', { b: b.port });
    a.peers.dial(a.party);
    await until(() => a.peers.isThere('b'));
    a.peers.send('b', [envelope(1)]);
    await until(() => b.received.length === 1);
    // The clock stands still, so only the limit on their number can close connections.
    await until(() => open() <= MAX_UNIDENTIFIED);
    vi.advanceTimersByTime(TIMES.handshake - 1);
    // Timers fire in order, so the listener has looked at its connections by then.
    for (let beats = 0; beats < 2; beats++) await sleep(TIMES.beat);
    expect(open()).toBeGreaterThan(0);
    vi.advanceTimersByTime(1);
    await until(() => open() === 0);
    expect(a.peers.isThere('b')).toBe(true);
  });
});
