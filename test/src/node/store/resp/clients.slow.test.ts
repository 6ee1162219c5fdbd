/** Runs unmodified Redis clients and libraries against a cluster. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Queue, QueueEvents, Worker } from 'bullmq';
import { RedisStore } from 'connect-redis';
import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { createClient } from 'redis';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { Ports } from '../../../../../conformance/clusters/local/nodes.ts';
import { type RunningNode, startNode } from '../../../../../src/node/store/start-node.ts';
import { realRedisPy, realRedisTools } from '../../../../conformance/engines/real.ts';

const run = promisify(execFile);
const scratch = mkdtempSync(join(tmpdir(), 'lockstep-clients-'));
const closing: (() => Promise<unknown>)[] = [];
let nodes: readonly RunningNode[] = [];
/** The Redis port of each node. */
let ports: readonly number[] = [];

beforeAll(async () => {
  const names = ['n1', 'n2', 'n3'];
  const own = await new Ports().any(names.length);
  const peers = Object.fromEntries(names.map((name, n) => [name, `127.0.0.1:${own[n]}`]));
  const options = {
    peers,
    bootstrap: true,
    respPort: 0,
    httpPort: 0,
    boundaries: ['m', 's'],
    tuning: { heartbeat: 50, election: 500 },
  };
  nodes = await Promise.all(
    names.map((self) => startNode({ ...options, self, data: join(scratch, self) })),
  );
  ports = nodes.map(({ respPort }) => respPort);
});
afterAll(async () => {
  await Promise.all(closing.map((close) => close()));
  await Promise.all(nodes.map((node) => node.stop()));
  rmSync(scratch, { recursive: true, force: true });
});

async function redisClient(port = 0) {
  const client = createClient({ url: `redis://127.0.0.1:${port}` });
  client.on('error', () => {});
  await client.connect();
  closing.push(() => client.close());
  return client;
}

beforeEach(async () => {
  await (await redisClient(ports[0])).flushAll();
});

/** Rounds a TTL up to a multiple of 10,000 seconds, because some time passes during a test. */
const about = (seconds: number): number => Math.ceil(seconds / 10_000) * 10_000;

describe('clients of a cluster', () => {
  it('express-session stores sessions in the cluster, and they expire', async () => {
    const [client, other] = await Promise.all([redisClient(ports[0]), redisClient(ports[1])]);
    const [store, elsewhere] = [client, other].map(
      (one) => new RedisStore({ client: one, ttl: 50_000 }),
    );
    if (store === undefined || elsewhere === undefined) throw new Error('no store');
    const data = { cookie: { originalMaxAge: null }, user: 'me' };
    for (let n = 0; n < 30; n++) await store.set(`id${n}`, data);
    expect([
      await elsewhere.get('id7'),
      await elsewhere.length(),
      about(await other.ttl('sess:id7')),
    ]).toEqual([data, 30, 50_000]);
    await other.expire('sess:id7', 10_000);
    await elsewhere.touch('id7', data);
    await store.destroy('id8');
    expect([
      about(await client.ttl('sess:id7')),
      await store.get('id8'),
      (await store.ids()).length,
    ]).toEqual([50_000, null, 29]);
    await client.pExpire('sess:id7', 30);
    while ((await elsewhere.get('id7')) !== null) await sleep(5);
    expect([await store.get('id7'), (await store.all()).length]).toEqual([null, 28]);
    await elsewhere.clear();
    expect(await store.length()).toBe(0);
  });

  it('ioredis pipelines, transactions and scans work against the cluster', async () => {
    const [client, other] = ports.slice(0, 2).map((port) => new Redis(port));
    if (client === undefined || other === undefined) throw new Error('no client');
    closing.push(
      () => client.quit(),
      () => other.quit(),
    );
    const counted = await Promise.all(Array.from({ length: 50 }, () => client.incr('count')));
    expect(counted).toEqual(Array.from({ length: 50 }, (_, n) => n + 1));
    expect(await client.pipeline().set('a', '1', 'EX', 50_000).ttl('a').get('z').exec()).toEqual([
      [null, 'OK'],
      [null, expect.toSatisfy((ttl: number) => about(ttl) === 50_000)],
      [null, null],
    ]);
    await client.watch('count');
    expect(await client.multi().incr('count').get('count').exec()).toEqual([
      [null, 51],
      [null, '51'],
    ]);
    await client.watch('count');
    await other.incr('count');
    expect(await client.multi().set('count', 0).exec()).toBeNull();
    await client.mset(
      Object.fromEntries(
        Array.from({ length: 40 }, (_, n) => [`${n % 2 === 0 ? 'b' : 'z'}${n}`, '']),
      ),
    );
    const found: string[] = [];
    for await (const keys of other.scanStream({ match: 'z*', count: 7 })) found.push(...keys);
    expect(new Set(found).size).toBe(20);
  });

  it('BullMQ workers on all nodes run each job once, and handle delayed jobs and retries', async () => {
    const connection = (n: number) => ({
      host: '127.0.0.1',
      port: ports[n] ?? 0,
      maxRetriesPerRequest: null,
    });
    const queue = new Queue('jobs', { connection: connection(0) });
    const events = new QueueEvents('jobs', { connection: connection(1) });
    await events.waitUntilReady();
    for (const one of [queue, events]) one.setMaxListeners(100);
    const done: string[] = [];
    const workers = [0, 1, 2].map(
      (n) =>
        new Worker(
          'jobs',
          (job) => {
            done.push(job.name);
            if (job.name === 'again' && job.attemptsMade === 0)
              return Promise.reject(new Error('not yet'));
            return Promise.resolve(job.data * 2);
          },
          { connection: connection(n), concurrency: 3 },
        ),
    );
    const names = Array.from({ length: 20 }, (_, n) => `${n}`);
    const jobs = await queue.addBulk(names.map((name, n) => ({ name, data: n })));
    const again = await queue.add('again', 21, { attempts: 2, backoff: 10 });
    const later = await queue.add('later', 30, { delay: 50, priority: 1 });
    const results = await Promise.all(
      [...jobs, again, later].map((job) => job.waitUntilFinished(events)),
    );
    expect(results).toEqual([...names.map((_, n) => 2 * n), 42, 60]);
    expect(done.toSorted()).toEqual([...names, 'again', 'again', 'later'].toSorted());
    expect(await queue.getJobCounts('completed', 'failed', 'wait', 'active', 'delayed')).toEqual({
      active: 0,
      completed: 22,
      delayed: 0,
      failed: 0,
      wait: 0,
    });
    // A node counts only its own clients.
    expect(await queue.getWorkersCount()).toBe(1);
    await Promise.all([...workers.map((worker) => worker.close()), events.close()]);
    await queue.close();
  });

  it('redis-py retries a transaction if another client has changed a watched key', async (ctx) => {
    const python = realRedisPy(ctx);
    const program = `
import redis, sys
one, other = [redis.Redis(port=int(port), decode_responses=True) for port in sys.argv[1:3]]
one.set('count', 1, ex=50000)
tries = []
def add(pipe):
    count = int(pipe.get('count'))
    tries.append(count)
    if len(tries) == 1: other.incr('count')
    pipe.multi()
    pipe.set('count', count + 10, keepttl=True)
    pipe.get('count')
print(one.transaction(add, 'count'), tries, other.ttl('count') > 40000)
with one.pipeline() as pipe: print(pipe.set('a', 1).incr('a').expire('a', 50000).get('b').execute())
with one.pipeline(transaction=False) as pipe: print(pipe.set('b', 1).set('z', 2).mget('z', 'b').execute())
print(sorted(other.scan_iter(count=1)))
`;
    const { stdout } = await run(python, ['-c', program, ...ports.slice(0, 2).map(String)]);
    expect(stdout.trim().split('\n')).toEqual([
      "[True, '12'] [1, 2] True",
      '[True, 2, True, None]',
      "[True, True, ['2', '1']]",
      "['a', 'b', 'count', 'z']",
    ]);
  });

  it('redis-py can acquire a lock in the store, and loses it when it expires', async (ctx) => {
    const python = realRedisPy(ctx);
    const program = `
import redis, sys, time
from redis.exceptions import LockNotOwnedError
one, other = [redis.Redis(port=int(port)) for port in sys.argv[1:3]]
mine, yours = [client.lock('lock', timeout=100) for client in (one, other)]
print(mine.acquire(), yours.acquire(blocking=False), yours.locked())
mine.extend(200); print(200 < one.ttl('lock') <= 300)
mine.extend(50, replace_ttl=True); print(one.ttl('lock') <= 50)
mine.reacquire(); print(50 < one.ttl('lock') <= 100)
mine.release(); print(yours.acquire(blocking=False), mine.acquire(blocking=False))
other.pexpire('lock', 1)
while yours.locked(): time.sleep(0.001)
for lost in (yours.extend, yours.reacquire, yours.release):
    try: lost(*[1] if lost == yours.extend else [])
    except LockNotOwnedError as error: print(type(error).__name__)
with one.lock('lock', timeout=100, blocking_timeout=100):
    print(other.lock('lock').acquire(blocking=False))
print(one.exists('lock'))
`;
    const { stdout } = await run(python, ['-c', program, ...ports.slice(0, 2).map(String)]);
    expect(stdout.trim().split('\n')).toEqual([
      'True False True',
      ...['True', 'True', 'True'],
      'True False',
      ...['LockNotOwnedError', 'LockNotOwnedError', 'LockNotOwnedError'],
      ...['False', '0'],
    ]);
  });

  it('rate-limiter-flexible enforces one limit across all nodes', async () => {
    const limiters = ports.map((port) => {
      const client = new Redis(port);
      closing.push(() => client.quit());
      return new RateLimiterRedis({ storeClient: client, points: 20, duration: 50_000 });
    });
    const tries = Array.from({ length: 30 }, (_, n) =>
      limiters[n % limiters.length]?.consume('me'),
    );
    const done = await Promise.allSettled(tries);
    const passed = done.flatMap((one) =>
      one.status === 'fulfilled' ? [one.value?.remainingPoints] : [],
    );
    expect(passed.toSorted((a = 0, b = 0) => a - b)).toEqual(
      Array.from({ length: 20 }, (_, n) => n),
    );
    const refused = done.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
    expect(refused.map(({ consumedPoints }) => consumedPoints).toSorted()).toEqual(
      Array.from({ length: 10 }, (_, n) => n + 21),
    );
    expect(about(refused[0].msBeforeNext / 1000)).toBe(50_000);
  });

  it('redis-cli --scan lists the keys of all replication groups', async (ctx) => {
    realRedisTools(ctx);
    const client = await redisClient(ports[1]);
    const names = Array.from({ length: 100 }, (_, n) => `${'amz'.charAt(n % 3)}${n}`);
    await client.mSet(names.map((name) => [name, '1'] as const));
    const { stdout } = await run('redis-cli', ['-p', String(ports[2]), '--scan']);
    expect(stdout.trim().split('\n').sort()).toEqual(names.toSorted());
  });
});
