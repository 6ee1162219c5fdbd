import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { RedisClient } from '../nemesis/cluster/redis-client.ts';
import { connected, keyOf } from './load.ts';
import { SERVERS, type Servers } from './nodes.ts';

/**
 * Clients that write a large data set. Values are random Base64, so that compression gains little.
 */

export interface DataSet {
  readonly keys: number;
  readonly valueLength: number;
}

const NOISE = randomBytes(2 ** 24).toString('base64');

function randomValue(length: number): string {
  const from = Math.floor(Math.random() * (NOISE.length - length));
  return NOISE.slice(from, from + length);
}

/** Writes every key once, as fast as possible. @throws Error if a write fails */
export async function fill(port: number, { keys, valueLength }: DataSet): Promise<void> {
  const perCommand = Math.max(1, Math.min(500, Math.floor(100_000 / valueLength)));
  let next = 0;
  const write = async (): Promise<void> => {
    const client = await connected(port);
    while (next < keys) {
      const words: string[] = [];
      for (const end = Math.min(keys, next + perCommand); next < end; next++)
        words.push(keyOf(next), randomValue(valueLength));
      const reply = await client.ask('MSET', ...words);
      if (reply?.type !== 'text')
        throw new Error(`a write was answered with ${JSON.stringify(reply)}`);
    }
    client.close();
  };
  await Promise.all([write(), write(), write(), write()]);
}

const CLIENTS = 50;

/** What the clients have seen. */
export interface Seen {
  readonly perSecond: number;
  /**
   * The longest time from a write's scheduled moment to its acknowledgement, in milliseconds,
   * including retries.
   */
  readonly longest: number;
  /** Writes whose outcome the client could not know. They were repeated. */
  readonly unknown: number;
}

/**
 * Fifty clients that overwrite random keys at a fixed rate. A client whose write fails repeats it
 * at the next server.
 */
export class Writers {
  private readonly nodes: Servers;
  private readonly data: DataSet;
  private readonly began: number = performance.now();
  private readonly running: readonly Promise<void>[];
  /** The last acknowledged value of each key. Each key belongs to one client. */
  private readonly written: Map<string, string> = new Map();
  private isOver = false;
  private readonly counts = { writes: 0, longest: 0, unknown: 0 };

  /** @param rate writes per second, or Infinity @param servers where the clients start */
  constructor(nodes: Servers, data: DataSet, rate: number, servers: readonly number[] = SERVERS) {
    this.nodes = nodes;
    this.data = data;
    this.running = Array.from({ length: CLIENTS }, (_, n) =>
      this.run(n, (1000 * CLIENTS) / rate, servers[n % servers.length] ?? 0),
    );
  }

  async stop(): Promise<Seen> {
    this.isOver = true;
    await Promise.all(this.running);
    const { writes, ...seen } = this.counts;
    return { ...seen, perSecond: (1000 * writes) / (performance.now() - this.began) };
  }

  /** Reads all written keys, and counts those without their last acknowledged value. */
  async lost(server: number): Promise<number> {
    const client = await connected(this.nodes.respPort(server));
    const all = [...this.written];
    let lost = 0;
    while (all.length > 0) {
      const checks = all
        .splice(0, Math.ceil(100_000 / this.data.valueLength))
        .map(async ([key, value]) => {
          const reply = await client.ask('GET', key);
          if (reply?.type !== 'text' || reply.text !== value) lost += 1;
        });
      await Promise.all(checks);
    }
    client.close();
    return lost;
  }

  private async run(number: number, gap: number, first: number): Promise<void> {
    const { counts, data } = this;
    let server = first;
    let client = await RedisClient.open(this.nodes.respPort(server));
    for (
      let due = performance.now() + (gap * number) / CLIENTS;
      !this.isOver;
      due = gap > 0 ? due + gap : performance.now()
    ) {
      if (due > performance.now()) await sleep(due - performance.now());
      const key = keyOf(number + CLIENTS * Math.floor((Math.random() * data.keys) / CLIENTS));
      const value = randomValue(data.valueLength);
      for (;;) {
        const isSent = client?.isOpen === true;
        const reply = await client?.ask('SET', key, value);
        if (reply?.type === 'text') break;
        if (reply === undefined ? isSent : reply.type === 'error' && reply.code === 'UNKNOWN')
          counts.unknown += 1;
        client?.close();
        server = (server + 1) % SERVERS.length;
        client = await RedisClient.open(this.nodes.respPort(server));
      }
      this.written.set(key, value);
      counts.writes += 1;
      counts.longest = Math.max(counts.longest, performance.now() - due);
    }
    client?.close();
  }
}
