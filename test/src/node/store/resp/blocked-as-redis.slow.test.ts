/** One client blocks while another changes its keys. A node must answer as Redis 7.0 does. */
import { afterAll, describe, expect, it } from 'vitest';
import type { StoreOp } from '../../../../../src/node/store/kv/operations.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { realRedis } from '../../../../conformance/engines/real.ts';
import { StubServer } from '../kv/stub.ts';
import { command, RawClient } from './client.ts';
import { type RealRedis, startRedis } from './real-redis.ts';

type Scenario = readonly [before: string, blocked: string, then: string, answer: string];

const GROUP = 'xgroup create a g $ mkstream; xgroup create b g $ mkstream';
const CONSUMER = 'xreadgroup group g c block 0 streams a b > >';
const UNBLOCKED = '-UNBLOCKED the stream key no longer exists';
const NOGROUP = '-NOGROUP the consumer group this client was blocked on no longer exists';
const ENTRY = '*1 *2 $1 b *1 *2 $3 1-1 *2 $1 f $1 v';

const SCENARIOS: readonly Scenario[] = [
  ['ping', 'blpop a 0', 'set a 1; del a; sadd a x; del a; rpush a x', '*2 $1 a $1 x'],
  ['ping', 'brpop a b 99999999', 'hset a f v; rpush b x y', '*2 $1 b $1 y'],
  ['ping', 'blpop a 0', 'multi, rpush a x, set a 1, exec; rpush c y; rename c a', '*2 $1 a $1 y'],
  ['ping', 'blmpop 0 2 a b right count 2', 'zadd a 1 x; rpush b x y z', '*2 $1 b *2 $1 z $1 y'],
  ['ping', 'bzpopmin a b 0', 'rpush a x; zadd b 2 y 1 x', '*3 $1 b $1 x $1 1'],
  [
    'ping',
    'bzpopmax a 0',
    'set a 1; del a; zadd c 2 y 1 x; zunionstore a 1 c',
    '*3 $1 a $1 y $1 2',
  ],
  ['ping', 'bzmpop 0 2 a b min', 'set a 1; zadd b 1 x', '*2 $1 b *1 *2 $1 x $1 1'],
  ['ping', 'blmove a b left right 0', 'set a 1; set b 1; del a b; rpush a x', '$1 x'],
  [
    'ping',
    'brpoplpush a b 0',
    'set b 1; rpush a x',
    '-WRONGTYPE Operation against a key holding the wrong kind of value',
  ],
  ['xadd a 5 f v', 'xread block 0 streams a b $ $', 'del a; set a 1; xadd b 1-1 f v', ENTRY],
  [
    'ping',
    'xread count 1 block 9999999999 streams b 0',
    'rpush b x; del b; multi, xadd b 1-1 f v, xadd b 2 f v, exec',
    ENTRY,
  ],
  [GROUP, CONSUMER, 'xgroup create a h $; xgroup destroy a h; xadd b 1-1 f v', ENTRY],
  [
    GROUP,
    'xreadgroup group g c noack count 1 block 0 streams b >',
    'multi, xadd b 1-1 f v, xadd b 2 f v, exec',
    ENTRY,
  ],
  ...[
    'del b',
    'set a 1',
    'flushall',
    'rename a c',
    'multi, del a, rpush a x, exec',
    'pexpire b 20',
  ].map((then): Scenario => [GROUP, CONSUMER, then, UNBLOCKED]),
  ...['xgroup destroy b g', 'xadd c 1 f v; rename c a'].map(
    (then): Scenario => [GROUP, CONSUMER, then, NOGROUP],
  ),
];

async function say(client: RawClient, line: string): Promise<string> {
  client.send(
    [...line.split(', '), 'echo end'].map((words) => command(...words.split(' '))).join(''),
  );
  return (await client.until('$3\r\nend\r\n')).replaceAll('\r\n', ' ').slice(0, -' $3 end '.length);
}

/** @param untilBlocked is called when the first client has sent its command */
async function play(
  port: number,
  [before, blocked, then]: Scenario,
  untilBlocked: (other: RawClient) => Promise<void>,
): Promise<string> {
  const one = await RawClient.to(port);
  const other = await RawClient.to(port);
  for (const line of `flushall; ${before}`.split('; ')) await say(other, line);
  const answer = say(one, blocked);
  await untilBlocked(other);
  for (const line of then.split('; ')) await say(other, line);
  return answer.finally(() => {
    one.close();
    other.close();
  });
}

/** Runs a scenario on a node whose clock runs. @param meddle is called before each operation */
async function playOnNode(
  scenario: Scenario,
  meddle?: (server: StubServer, op: StoreOp) => void,
): Promise<string> {
  const server = new StubServer();
  const submit = server.submit.bind(server);
  server.submit = (op, done) => {
    server.time = Date.now();
    meddle?.(server, op);
    submit(op, done);
  };
  const status = server.status();
  server.status = () => ({
    ...status,
    groups: status.groups.map((group) => ({ ...group, time: Date.now() })),
  });
  const listening = await serveResp(server, { host: '127.0.0.1', port: 0 });
  return play(listening.port, scenario, async () => {
    for (const { length } = server.asked; server.asked.length === length; )
      await new Promise(setImmediate);
  }).finally(() => listening.close());
}

let redis: RealRedis | undefined;
afterAll(() => redis?.stop());

describe('a blocked client', () => {
  it.for(SCENARIOS)(
    'a blocked client gets the same reply as in Redis (setup "%s", blocking command "%s", then another client runs "%s")',
    async (scenario) => {
      expect(await playOnNode(scenario)).toBe(scenario[3]);
    },
  );

  it('the replies that these tests expect from blocking commands are the replies that a real Redis server gives', async (ctx) => {
    realRedis(ctx);
    redis = await startRedis();
    for (const scenario of SCENARIOS) {
      const answer = await play(redis.port, scenario, async (other) => {
        while (!(await say(other, 'info clients')).includes('blocked_clients:1'));
      });
      expect(answer, scenario.join('; ')).toBe(scenario[3]);
    }
  });

  it('a BLPOP that waits on two lists pops from the second if the first is overwritten with a string just before the pop', async () => {
    let retries = 0;
    const answer = await playOnNode(
      ['ping', 'blpop a b 0', 'rpush a x; rpush b y', ''],
      (server, op) => {
        if (op.type === 'pipeline' && retries++ === 0) server.store = server.store.set('a', 'text');
      },
    );
    expect(answer).toBe('*2 $1 b $1 y');
  });
});
