import fc from 'fast-check';
import { afterAll, describe, expect, it, type TestContext } from 'vitest';
import type { Listening } from '../../../../../src/node/store/access/port.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { realRedis } from '../../../../conformance/engines/real.ts';
import { StubServer } from '../kv/stub.ts';
import { command, RawClient } from './client.ts';
import { type RealRedis, startRedis } from './real-redis.ts';
import '../../../../seed.ts';

const END = '$3\r\nend\r\n';

/**
 * A server's replies to each conversation, starting from an empty store. Masks times and the sizes
 * of Redis's radix tree.
 */
async function hear(
  port: number,
  lines: readonly (readonly string[])[],
): Promise<readonly string[]> {
  const client = await RawClient.to(port);
  const all = lines.flatMap((line) => ['flushall', ...line, 'echo end']);
  client.send(all.map((text) => command(...text.split(' '))).join(''));
  const said: string[] = [];
  for (const _ of lines) said.push((await client.until(END)).replaceAll('\r\n', ' '));
  client.close();
  return said.map((text) =>
    text
      .replace(/:\d{13}\b/g, ':time')
      .replace(/(\$4 idle) :\d+/g, '$1 :idle')
      .replace(/(radix-tree-\w+) :\d+/g, '$1 :size')
      .replace(/(\*4 \$\d+ \d+-\d+ \$1 \w) :\d+/g, '$1 :idle'),
  );
}

const either = (...texts: readonly string[]): fc.Arbitrary<string> => fc.constantFrom(...texts);
/** The ID of an entry, or an ID just after it. */
const id = fc.integer({ min: 0, max: 9 }).chain((n) => either(`${n}`, `${n}`, `${n}`, `${n}-1`));
/**
 * A placeholder for the next ascending ID, so that most XADDs succeed and random IDs often exist.
 */
const NEXT = 'NEXT';
const key = either('x', 'x', 'x', 'x', 'x', 'x', 'x', 'y');
const group = either('g', 'g', 'g', 'g', 'h');
const who = either('a', 'b', 'c');
const count = either('0', '1', '2', '5');
const start = fc.oneof(
  id,
  either('-'),
  id.map((text) => `(${text}`),
);
const end = fc.oneof(
  id,
  either('+'),
  id.map((text) => `(${text}`),
);

/** Joins the non-empty words with spaces. */
const line = (...words: readonly (string | fc.Arbitrary<string>)[]): fc.Arbitrary<string> =>
  fc
    .tuple(...words.map((word) => (typeof word === 'string' ? fc.constant(word) : word)))
    .map((all) => all.filter((word) => word !== '').join(' '));
const maybe = (...words: readonly (string | fc.Arbitrary<string>)[]): fc.Arbitrary<string> =>
  fc.oneof(fc.constant(''), line(...words));
const trim = fc.oneof(
  line('maxlen', maybe('='), either('2', '5', '8')),
  line('minid', maybe('='), id),
);
const ever = either('0', '0', '99999');

const spoken = fc.oneof(
  {
    weight: 9,
    arbitrary: line(
      'xadd',
      key,
      either('', '', 'nomkstream'),
      either(NEXT, NEXT, `${NEXT}-*`),
      'f',
      count,
    ),
  },
  {
    weight: 6,
    arbitrary: line(
      'xreadgroup group',
      group,
      who,
      'count',
      count,
      either('', '', 'noack'),
      'streams',
      key,
      either('>', '>', '0'),
    ),
  },
  { weight: 4, arbitrary: line('xdel', key, id, maybe(id)) },
  {
    weight: 2,
    arbitrary: line(
      'xclaim',
      key,
      group,
      who,
      ever,
      id,
      id,
      maybe('force'),
      maybe('justid'),
      maybe('lastid', id),
    ),
  },
  {
    weight: 2,
    arbitrary: line(
      'xautoclaim',
      key,
      group,
      who,
      ever,
      start,
      maybe('count', count),
      maybe('justid'),
    ),
  },
  { weight: 2, arbitrary: line('xpending', key, group, maybe(start, end, count, maybe(who))) },
  { weight: 2, arbitrary: line('xinfo stream', key, 'full', maybe('count', count)) },
  { weight: 2, arbitrary: line('xinfo groups', key) },
  { weight: 2, arbitrary: line('xack', key, group, id, maybe(id)) },
  line('xadd', key, trim, fc.oneof(id, either(NEXT)), 'f', count),
  line('xreadgroup group', group, who, 'streams', key, id),
  line('xinfo stream', key),
  line('xinfo consumers', key, group),
  line('xtrim', key, trim),
  line('xrange', key, start, end, maybe('count', count)),
  line('xrevrange', key, end, start, maybe('count', count)),
  line('xread', maybe('count', count), 'streams', key, key, id, fc.oneof(id, either('$'))),
  line(
    'xgroup create',
    key,
    group,
    fc.oneof(id, either('$')),
    maybe('mkstream'),
    maybe('entriesread', count),
  ),
  line('xgroup setid', key, group, fc.oneof(id, either('$')), maybe('entriesread', count)),
  line('xgroup', either('createconsumer', 'delconsumer'), key, group, who),
  line('xgroup destroy', key, either('g', 'h', 'h', 'h')),
  line(
    'xsetid',
    key,
    either(NEXT),
    maybe('entriesadded', either('20', '50')),
    maybe('maxdeletedid', id),
  ),
);
/** Fills in the IDs, and appends commands that dump the final state. */
function numbered(lines: readonly string[]): readonly string[] {
  let next = 0;
  const all = lines.map((text) => text.replace(NEXT, () => String(++next)));
  return ['xgroup create x g 0 mkstream', ...all, 'xinfo stream x full count 0', 'xinfo groups x'];
}

const conversation = fc.array(spoken, { minLength: 30, maxLength: 30 }).map(numbered);

describe('streams', () => {
  let redis: RealRedis | undefined;
  let own: Listening | undefined;
  const server = new StubServer();

  afterAll(async () => void (await Promise.all([own?.close(), redis?.stop()])));

  it('random stream and consumer-group commands give the same replies as in Redis', async (ctx: TestContext) => {
    realRedis(ctx);
    const [{ port }, listening] = await Promise.all([
      startRedis(),
      serveResp(server, { host: '127.0.0.1', port: 0 }),
    ]).then((both) => {
      [redis, own] = both;
      return both;
    });
    await fc.assert(
      fc.asyncProperty(fc.array(conversation, { minLength: 10, maxLength: 20 }), async (lines) => {
        server.time = Date.now();
        const [ours, theirs] = await Promise.all([hear(listening.port, lines), hear(port, lines)]);
        expect(ours).toEqual(theirs);
      }),
      { numRuns: 30 },
    );
  });
  it('each new stream entry goes to only one of the blocked consumers in a group', async () => {
    const waiting = new StubServer();
    const node = await serveResp(waiting, { host: '127.0.0.1', port: 0 });
    const [one, two, other] = await Promise.all([
      RawClient.to(node.port),
      RawClient.to(node.port),
      RawClient.to(node.port),
    ]);
    const send = (client: RawClient, text: string): void =>
      client.send(command(...text.split(' ')));
    send(other, 'xgroup create x g $ mkstream');
    await other.until('+OK\r\n');
    for (const [n, client] of [one, two].entries()) {
      send(client, `xreadgroup group g c${n} block 0 streams x >`);
      while (waiting.asked.length < n + 2) await new Promise(setImmediate);
    }
    for (const [n, client] of [one, two].entries()) {
      send(other, `xadd x ${n + 1} n entry${n}`);
      expect((await client.until(`entry${n}\r\n`)).replaceAll('\r\n', ' ')).toBe(
        `*1 *2 $1 x *1 *2 $3 ${n + 1}-0 *2 $1 n $6 entry${n} `,
      );
    }
    for (const client of [one, two, other]) client.close();
    await node.close();
  });
});
