import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { beforeAll, describe, expect, it, type TestContext } from 'vitest';
import type { Listening } from '../../../../../src/node/store/access/port.ts';
import { clientCommands } from '../../../../../src/node/store/resp/client-commands.ts';
import { keyCommands } from '../../../../../src/node/store/resp/key-commands.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { realRedis } from '../../../../conformance/engines/real.ts';
import { StubServer } from '../kv/stub.ts';
import { CONVERSATIONS, INTENDED } from './as-redis.ts';
import { HASH_LINES } from './as-redis-hashes.ts';
import { SET_LINES } from './as-redis-sets.ts';
import { SORTED_SET_LINES } from './as-redis-sorted-sets.ts';
import { command, RawClient } from './client.ts';
import { type RealRedis, startRedis } from './real-redis.ts';
import { ALL_COMMANDS, OTHERWISE, SCRIPTS } from './scripts.ts';
import { inOrder, inOrderOfScript } from './unordered.ts';

const MARK = 'end-of-answers';
const END = `$${MARK.length}\r\n${MARK}\r\n`;
const BEGIN = 'flushall; set s text; set n 42; set t later exat 4102444800; rpush l a b c a';

const requestsOf = (line: string): readonly string[] =>
  line
    .split('; ')
    .map((text) => command(...text.split(' ').map((word) => (word === '""' ? '' : word))));

/** Setup commands, and then either a line of commands or the words of one request. */
type Conversation = readonly [before: string, line: string | readonly string[]];

/** A server's replies to each conversation. The replies end if the server closes the connection. */
async function hear(port: number, all: readonly Conversation[]): Promise<readonly string[]> {
  const client = await RawClient.to(port);
  for (const [before, line] of all) {
    const said =
      typeof line === 'string'
        ? requestsOf(line)
        : [command(...line), ...requestsOf('mget s n t a b; persist s; persist t')];
    client.send(
      [
        ...requestsOf(`unwatch; hello 2; ${BEGIN}; ${before}echo ${MARK}`),
        ...said,
        ...requestsOf(`echo ${MARK}`),
      ].join(''),
    );
  }
  const said: string[] = [];
  for (const [, line] of all) {
    await client.until(END);
    const answers = await client.until(END);
    const same =
      typeof line === 'string'
        ? inOrder(answers, line.split('; '))
        : inOrderOfScript(answers, line.slice(3));
    said.push(same.replaceAll('\r\n', ' '));
  }
  client.close();
  return said;
}

/** Runs a script in RESP2 and in RESP3. */
const scriptWays = (script: string | readonly string[]): readonly Conversation[] =>
  ['', 'hello 3; '].map((before) => [
    before,
    ['eval', ...(typeof script === 'string' ? [script, '0'] : script)],
  ]);

/** Runs a conversation directly and in a transaction, in RESP2 and in RESP3. */
const waysOf = (line: string): readonly Conversation[] =>
  ['', 'hello 3; '].flatMap((before) =>
    [line, `multi; ${line}; exec`].map((said) => [before, said] as const),
  );

/** Arguments for random commands: keys, values, options and invalid words. */
const WORDS = [
  's',
  'n',
  't',
  'a',
  'l',
  'h',
  'm',
  'o',
  'z',
  'q',
  '""',
  '1',
  '-1',
  '0',
  '100',
  '4102444800',
  '4102444800123',
  'x',
  'nx',
  'XX',
  'gt',
  'LT',
  'get',
  'ex',
  'px',
  'exat',
  'PXAT',
];
/** Extra keys that exist before the random commands run. */
const STRUCTURES =
  'hset h a 1 1 x x -1; sadd m a 1 x; sadd o 1 s; zadd z 1 a 2 1 -1 x; xadd q 1-1 a 1; ';
const RANDOM = Object.keys(CONVERSATIONS).filter(
  (name) =>
    !/^(B.*|S?SCAN|SPOP|SRANDMEMBER|HRANDFIELD|ZRANDMEMBER|KEYS|FLUSH.*|INFO|HELLO|CLIENT|COMMAND|CONFIG|ACL|QUIT|PTTL|TIME)$/.test(
      name,
    ),
);
const words = fc.tuple(
  fc.constantFrom(...RANDOM),
  fc.array(fc.constantFrom(...WORDS, 'keepttl', 'persist'), { maxLength: 5 }),
);
const conversation = fc.array(
  // These offsets exceed a node's limit on the size of a value.
  words
    .map(([name, args]) => [name, ...args].join(' '))
    .filter((line) => !/^SETRANGE \S+ \d{7}/.test(line)),
  // Without `size`, fast-check generates at most 10 items.
  { maxLength: 30, size: 'max' },
);

let redis: RealRedis | undefined;
let own: Listening | undefined;
let server: StubServer;

/** Runs the conversations on a node and on Redis, and returns the replies that differ. */
async function differences(
  ctx: TestContext,
  all: readonly Conversation[],
): Promise<readonly string[]> {
  realRedis(ctx);
  redis ??= await startRedis();
  own ??= await serveResp(server, { host: '127.0.0.1', port: 0 });
  server.time = Date.now();
  const [ours, theirs] = await Promise.all([hear(own.port, all), hear(redis.port, all)]);
  return all.flatMap(([before, line], n) =>
    ours[n] === theirs[n] ? [] : [`${before}${line}\n  ours   ${ours[n]}\n  theirs ${theirs[n]}`],
  );
}

beforeAll(() => {
  server = new StubServer();
  return async () => void (await Promise.all([own?.close(), redis?.stop()]));
});

describe('comparison with a real Redis server', () => {
  it.for(Object.entries(CONVERSATIONS))(
    'the store gives the same replies as a real Redis server for the command %s',
    async ([name, lines], ctx) => {
      const ways = lines.flatMap(waysOf);
      // QUIT closes the connection, so each conversation needs its own.
      const batches = name === 'QUIT' ? ways.map((way) => [way]) : [ways];
      for (const batch of batches) expect((await differences(ctx, batch)).join('\n')).toBe('');
    },
  );

  it.for(Object.entries(SCRIPTS))(
    'Lua scripts give the same replies as in Redis: %s',
    async ([, scripts], ctx) => {
      expect((await differences(ctx, scripts.flatMap(scriptWays))).join('\n')).toBe('');
    },
  );

  it('each Lua script that is listed as deliberately incompatible gets a different reply from this store than from real Redis', async (ctx) => {
    const found = await differences(
      ctx,
      OTHERWISE.map(([script]) => ['', ['eval', script, '0']]),
    );
    expect(found.map((text) => text.split('\n', 1)[0])).toEqual(
      OTHERWISE.map(([script]) => `eval,${script},0`),
    );
  });

  it('each command that is listed as deliberately incompatible gets a different reply from this store than from real Redis', async (ctx) => {
    const found = await differences(
      ctx,
      INTENDED.map(([line]) => ['', line]),
    );
    expect(found.map((text) => text.split('\n', 1)[0])).toEqual(INTENDED.map(([line]) => line));
  });

  it('random command sequences give the same replies as in Redis', async (ctx) => {
    await fc.assert(
      fc.asyncProperty(fc.array(conversation, { minLength: 1, maxLength: 10 }), async (lines) => {
        const all = lines.map((line) => [STRUCTURES, [...line, 'discard'].join('; ')] as const);
        expect((await differences(ctx, all)).join('\n')).toBe('');
      }),
      { numRuns: 40 },
    );
  });

  it.for([
    [
      'hashes',
      HASH_LINES,
      'hset h a 1 b x; hset g c 2.5; ',
      'hgetall h; hgetall g; pexpiretime h; pexpiretime g',
    ],
    [
      'sets',
      SET_LINES,
      'del n; sadd m 1 2 a; sadd n 2 3; sadd o b; ',
      'smembers m; smembers n; smembers o; pexpiretime m; pexpiretime n',
    ],
    [
      'sorted sets',
      SORTED_SET_LINES,
      'sadd m a b; zadd z 0 a 1 b 1 c 2 d 3 e; zadd y 0 a 0 b 0 c 0 d; ',
      'zrange z 0 -1 withscores; zrange y 0 -1 withscores',
    ],
  ] as const)(
    'random commands on one data type (%s) give the same replies as in Redis',
    async ([, anyLine, before, after], ctx) => {
      await fc.assert(
        fc.asyncProperty(
          fc.array(anyLine, { minLength: 1, maxLength: 40, size: 'max' }),
          async (lines) => {
            expect(
              (await differences(ctx, [[before, [...lines, after].join('; ')]])).join('\n'),
            ).toBe('');
          },
        ),
      );
    },
  );

  it('INCRBYFLOAT and HINCRBYFLOAT match Redis to the last digit', async (ctx) => {
    const digits = fc.stringMatching(/^\d{1,20}$/);
    const number = fc.oneof(
      fc
        .tuple(fc.constantFrom('', '-', '+'), digits, digits)
        .map(([sign, whole, part]) => `${sign}${whole}.${part}`),
      fc
        .tuple(fc.integer({ min: -99_999, max: 99_999 }), fc.integer({ min: 1, max: 4 }))
        .map(([n, places]) => (n / 10 ** places).toFixed(places)),
      fc
        .tuple(fc.integer(), fc.integer({ min: -4960, max: 4925 }))
        .map(([n, exponent]) => `${n}e${exponent}`),
      fc.double({ noNaN: true }).map(String),
    );
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.tuple(number, number), { minLength: 1, maxLength: 100 }),
        async (all) => {
          const lines = all.map(
            ([a, b]) =>
              ['', `set a ${a}; incrbyfloat a ${b}; hset h f ${a}; hincrbyfloat h f ${b}`] as const,
          );
          expect((await differences(ctx, lines)).join('\n')).toBe('');
        },
      ),
      { numRuns: 10 },
    );
  });

  it('random commands called from a script give the same replies as in Redis', async (ctx) => {
    await fc.assert(
      fc.asyncProperty(fc.array(conversation, { minLength: 1, maxLength: 10 }), async (lines) => {
        const all = lines.map(
          (line) =>
            [
              STRUCTURES,
              ['eval', ALL_COMMANDS, '0', ...line.filter((text) => !/^(DBSIZE|SCRIPT)/.test(text))],
            ] as const,
        );
        expect((await differences(ctx, all)).join('\n')).toBe('');
      }),
      { numRuns: 40 },
    );
  });

  it('every supported command is in docs/running.md and, except CAS, has a test against real Redis', () => {
    const names = [
      'multi',
      'exec',
      'discard',
      'watch',
      'unwatch',
      ...keyCommands.keys(),
      ...clientCommands.keys(),
    ].map((name) => name.toUpperCase());
    const text = readFileSync(new URL('../../../../../docs/running.md', import.meta.url), 'utf8');
    expect(names.filter((name) => !new RegExp(`\`${name}[ \`]`).test(text))).toEqual([]);
    expect(
      names.filter((name) => name !== 'CAS' && (CONVERSATIONS[name] ?? []).length === 0),
    ).toEqual([]);
  });
});
