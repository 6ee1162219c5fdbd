/** Compares a node's command descriptions and ACL checks with Redis. */
import fc from 'fast-check';
import { afterAll, expect, it, type TestContext } from 'vitest';
import { CATEGORIES } from '../../../../../src/node/store/access/categories.ts';
import { accessOf } from '../../../../../src/node/store/access/users.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { realRedis } from '../../../../conformance/engines/real.ts';
import '../../../../seed.ts';
import { StubServer } from '../kv/stub.ts';
import { command, RawClient } from './client.ts';
import { type RealRedis, startRedis } from './real-redis.ts';

type Reply = string | null | readonly Reply[];

/** The replies of a server to some requests. No string in them may contain a line break. */
async function ask(
  port: number,
  ...requests: readonly (readonly string[])[]
): Promise<readonly Reply[]> {
  const client = await RawClient.to(port);
  client.send([...requests, ['quit']].map((words) => command(...words)).join(''));
  const lines = (await client.rest()).split('\r\n').values();
  const read = (): Reply => {
    const line = lines.next().value ?? '';
    if (line === '$-1') return null;
    if (line.startsWith('*')) return Array.from({ length: Number(line.slice(1)) }, read);
    return line.startsWith('$') ? (lines.next().value ?? '') : line.slice(1);
  };
  return requests.map(read);
}

const list = (reply: Reply | undefined): readonly Reply[] => (Array.isArray(reply) ? reply : []);

const node = await serveResp(new StubServer(), { host: '127.0.0.1', port: 0 });
const [described, count] = await ask(node.port, ['command'], ['command', 'count']);
const all = list(described).flatMap((one) => [list(one), ...list(list(one)[9]).map(list)]);
/** The commands that Redis 7.0 has too. */
const shared = all.filter(([name]) => name !== 'cas' && name !== 'client|setinfo');

let redis: RealRedis | undefined;
afterAll(() => Promise.all([node.close(), redis?.stop()]));

async function redisPort(ctx: TestContext): Promise<number> {
  realRedis(ctx);
  redis ??= await startRedis();
  return redis.port;
}

it('the reply to COMMAND has a ten-element entry for every supported command', () => {
  expect(String(list(described).length)).toBe(count);
  expect(all.map(([name]) => name)).toEqual(
    expect.arrayContaining(['get', 'ping', 'exec', 'eval', 'xgroup|create', 'client|id']),
  );
  expect(all.filter((fields) => fields.length !== 10 || list(fields[6]).length === 0)).toEqual([]);
});

it('COMMAND gives the arities, flags, keys and categories that Redis gives', async (ctx) => {
  const [theirs] = await ask(await redisPort(ctx), [
    'command',
    'info',
    ...shared.map(([name]) => String(name)),
  ]);
  const known: readonly Reply[] = ['write', 'readonly', 'admin', 'blocking', 'fast', 'movablekeys'];
  const essence = ([
    name,
    arity,
    flags,
    first,
    last,
    step,
    categories,
    ,
    specs,
  ]: readonly Reply[]): unknown => [
    ...[
      name,
      name === 'client|list' ? 'a node takes no filters' : arity,
      list(flags).filter((flag) => known.includes(flag)),
      first,
      last,
      step,
      categories,
    ],
    // For keys at fixed positions, Redis may use several key specifications where a node uses one.
    list(flags).includes('movablekeys') || last === '1'
      ? list(specs).map((spec) => list(spec).slice(-4))
      : [],
  ];
  expect(shared.map(essence)).toEqual(list(theirs).map(list).map(essence));
});

it('random ACL rules allow a user the same commands in this store as in a real Redis server', async (ctx) => {
  const port = await redisPort(ctx);
  // AUTH, HELLO and QUIT are always allowed, and a command with subcommands never runs alone.
  const runnable = shared.filter(
    (fields) => list(fields[9]).length === 0 && !/^(auth|hello|quit)$/.test(String(fields[0])),
  );
  const names = runnable.map(([name]) => String(name));
  const target = fc.oneof(
    fc.constantFrom('@all', ...CATEGORIES),
    fc.constantFrom('client', 'xgroup', 'restore-asking', ...names),
  );
  const rule = fc.tuple(fc.constantFrom('+', '+', '-'), target).map((parts) => parts.join(''));
  const tries = runnable.map(([name, arity]) => {
    const words = String(name).split('|');
    return [
      'acl',
      'dryrun',
      'u',
      ...words,
      ...Array.from({ length: Math.abs(Number(arity)) - words.length }, () => '1'),
    ];
  });
  await fc.assert(
    fc.asyncProperty(fc.array(rule, { minLength: 1, maxLength: 8 }), async (rules) => {
      const [, users, ...verdicts] = await ask(
        port,
        ['acl', 'setuser', 'u', 'reset', 'on', '>p', '~*', ...rules],
        ['acl', 'list'],
        ...tries,
      );
      const allowed = names.filter((_, n) => verdicts[n] === 'OK');
      for (const text of [list(users).join('\n'), `user u on >p ~* ${rules.join(' ')}`]) {
        const user = accessOf(text).enter('u', 'p');
        expect(
          names.filter((name) => user?.mayRun(name.split('|')[0] ?? '', name.split('|')[1])),
        ).toEqual(allowed);
      }
    }),
    { numRuns: 40 },
  );
});
