/**
 * Reads keys of every type through a Redis client, in the form of the `expected.json` files of
 * 13ecaca0.
 */
import type { Redis } from 'ioredis';

/** Keys and strings are in base64. `expires` is the reply to PEXPIRETIME. */
export type Contents = Readonly<
  Record<string, readonly [type: string, value: unknown, expires: number]>
>;

const base64 = (bytes: Buffer): string => bytes.toString('base64');
const byFirst = (a: readonly unknown[], b: readonly unknown[]): number =>
  String(a[0]) < String(b[0]) ? -1 : 1;

function pairs<T>(list: readonly T[]): readonly (readonly T[])[] {
  return Array.from({ length: list.length / 2 }, (_, n) => list.slice(2 * n, 2 * n + 2));
}

async function stream(redis: Redis, key: Buffer): Promise<unknown> {
  const entries = (await redis.xrangeBuffer(key, '-', '+')).map(([id, fields]) => [
    String(id),
    pairs(fields.map(base64)),
  ]);
  const groups = (await redis.callBuffer('XINFO', 'GROUPS', key)) as Buffer[][];
  const summaries = groups.map((fields) => {
    const group = Object.fromEntries(pairs(fields));
    return [base64(group.name), group.pending, String(group['last-delivered-id'])];
  });
  return [entries, summaries.toSorted(byFirst)];
}

async function valueAt(redis: Redis, key: Buffer, type: string): Promise<unknown> {
  switch (type) {
    case 'string':
      return (await redis.getBuffer(key))?.toString('base64');
    case 'list':
      return (await redis.lrangeBuffer(key, 0, -1)).map(base64);
    case 'hash':
      return pairs((await redis.hscanBuffer(key, 0, 'COUNT', 1_000_000))[1].map(base64)).toSorted(
        byFirst,
      );
    case 'set':
      return (await redis.smembersBuffer(key)).map(base64).toSorted();
    case 'zset':
      return pairs(await redis.zrangeBuffer(key, 0, '-1', 'WITHSCORES')).map(([member, score]) => [
        member?.toString('base64'),
        Number(String(score).replace('inf', 'Infinity')),
      ]);
    default:
      return stream(redis, key);
  }
}

export async function contentsOf(redis: Redis): Promise<Contents> {
  const rows = (await redis.keysBuffer('*')).map(async (key) => {
    const type = await redis.type(key);
    return [
      base64(key),
      [type, await valueAt(redis, key, type), await redis.pexpiretime(key)],
    ] as const;
  });
  return Object.fromEntries(await Promise.all(rows));
}
