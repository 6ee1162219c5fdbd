import { once } from 'node:events';
import { connect } from 'node:http2';
import { RedisClient } from '../nemesis/cluster/redis-client.ts';

/**
 * A closed-loop load generator. Each client has its own connection and sends one operation at a
 * time.
 */

/** A connection that does one operation at a time. */
export interface Client {
  put(key: string, value: string): Promise<void>;
  get(key: string): Promise<void>;
  close(): void;
}

export type Operation = 'put' | 'get';

/** Operations per second, and latencies in milliseconds. */
export interface Figures {
  readonly rate: number;
  readonly p50: number;
  readonly p99: number;
  readonly operations: number;
}

export interface Load {
  readonly clients: number;
  readonly operation: Operation;
  readonly seconds: number;
  /** Unmeasured time for JIT compilation and for connecting. */
  readonly warmUpSeconds: number;
  readonly keys: number;
  readonly valueLength: number;
  /** The number of the first client, where several processes share a load. Default: 0. */
  readonly firstClient?: number;
}

export function keyOf(n: number): string {
  return `key:${String(n).padStart(12, '0')}`;
}

/** All keys of a load with their values, in groups of this size. */
export function* pairsOf(
  { keys, valueLength }: Load,
  size: number,
): Generator<readonly (readonly [string, string])[]> {
  const value = 'x'.repeat(valueLength);
  for (let first = 0; first < keys; first += size)
    yield Array.from({ length: Math.min(size, keys - first) }, (_, n) => [keyOf(first + n), value]);
}

function quantile(sorted: Float64Array, q: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))] ?? Number.NaN;
}

/**
 * Runs a load.
 * @param connect creates the n-th client, on one of `nodes` nodes
 * @throws Error as soon as an operation fails
 */
export async function run(
  load: Load,
  connect: (n: number) => Promise<Client>,
  nodes: number,
): Promise<Figures> {
  // Followers are slower and the leader is unknown, so a single client takes turns at each node.
  const places = load.clients < nodes ? nodes : 1;
  let times: readonly number[] = [];
  for (let place = 0; place < places; place++) {
    const part = {
      ...load,
      seconds: load.seconds / places,
      warmUpSeconds: load.warmUpSeconds / places,
    };
    times = times.concat(await timesOf(part, (n) => connect(n + place)));
  }
  const sorted = Float64Array.from(times).sort();
  return {
    rate: times.length / load.seconds,
    p50: quantile(sorted, 0.5),
    p99: quantile(sorted, 0.99),
    operations: times.length,
  };
}

/** The latency of each operation that started and ended in the measured period. */
async function timesOf(
  load: Load,
  connect: (n: number) => Promise<Client>,
): Promise<readonly number[]> {
  const clients = await Promise.all(Array.from({ length: load.clients }, (_, n) => connect(n)));
  const value = 'x'.repeat(load.valueLength);
  const begin = performance.now() + load.warmUpSeconds * 1000;
  const end = begin + load.seconds * 1000;
  const times: number[] = [];
  const one = async (client: Client, n: number): Promise<void> => {
    // A linear congruential generator with period 2^32 gives each client its own order of keys.
    let seed = ((n + (load.firstClient ?? 0)) * 2654435761) >>> 0;
    for (;;) {
      seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0;
      const key = keyOf(Math.floor((seed / 2 ** 32) * load.keys));
      const from = performance.now();
      if (from >= end) return;
      await (load.operation === 'put' ? client.put(key, value) : client.get(key));
      const to = performance.now();
      if (from >= begin && to <= end) times.push(to - from);
    }
  };
  await Promise.all(clients.map(one));
  for (const client of clients) client.close();
  return times;
}

/**
 * A client of etcd's gRPC interface (etcdserverpb.KV, Put and Range), on node:http2 alone. Each
 * message has only two byte fields, so this client encodes protobuf's wire format
 * (https://protobuf.dev/programming-guides/encoding) and gRPC's five-byte frame without a library.
 */

function varint(n: number): Buffer {
  const bytes: number[] = [];
  let rest = n;
  while (rest >= 128) {
    bytes.push((rest & 127) | 128);
    rest >>>= 7;
  }
  return Buffer.from([...bytes, rest]);
}

/** A field of bytes. */
function field(number: number, text: string): Buffer {
  const bytes = Buffer.from(text);
  return Buffer.concat([varint((number << 3) | 2), varint(bytes.length), bytes]);
}

function frame(message: Buffer): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** Connects to a node. Reads are linearizable by default. @throws Error if the connection fails */
export async function etcdClient(port: number): Promise<Client> {
  const session = connect(`http://127.0.0.1:${port}`);
  await once(session, 'connect');
  const call = (method: string, message: Buffer): Promise<void> =>
    new Promise((resolve, reject) => {
      const stream = session.request({
        ':method': 'POST',
        ':path': `/etcdserverpb.KV/${method}`,
        'content-type': 'application/grpc',
        te: 'trailers',
      });
      let status = '';
      stream.on('trailers', (trailers) => {
        status = String(trailers['grpc-status']);
      });
      stream.on('response', (headers) => {
        if (headers['grpc-status'] !== undefined) status = String(headers['grpc-status']);
      });
      stream.on('error', reject);
      stream.on('data', () => {});
      stream.on('close', () =>
        status === '0'
          ? resolve()
          : reject(new Error(`etcd answered ${method} with gRPC status ${status || 'none'}`)),
      );
      stream.end(frame(message));
    });
  return {
    put: (key, value) => call('Put', Buffer.concat([field(1, key), field(2, value)])),
    get: (key) => call('Range', field(1, key)),
    close: () => session.destroy(),
  };
}

export async function connected(port: number): Promise<RedisClient> {
  const client = await RedisClient.open(port);
  if (client === undefined) throw new Error(`nobody listens on port ${port}`);
  return client;
}

/** Connects to a node with the Redis protocol. @throws Error if the connection fails */
export async function respClient(port: number): Promise<Client> {
  const client = await connected(port);
  const ask = async (...words: readonly string[]): Promise<void> => {
    const reply = await client.ask(...words);
    if (reply === undefined) throw new Error(`the node on port ${port} closed the connection`);
    if (reply.type === 'error') throw new Error(`${reply.code} ${reply.message}`);
  };
  return {
    put: (key, value) => ask('SET', key, value),
    get: (key) => ask('GET', key),
    close: () => client.close(),
  };
}
