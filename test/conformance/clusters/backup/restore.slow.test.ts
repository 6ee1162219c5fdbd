/** A backup restores every data type completely, and a failed restore reports how far it got. */
import fc from 'fast-check';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Listening } from '../../../../src/node/store/access/port.ts';
import { serveHttp } from '../../../../src/node/store/http/index.ts';
import { splitStructure } from '../../../../src/node/store/kv/commands/serialize.ts';
import { Store } from '../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../src/node/store/kv/key-store.ts';
import type { StoreOp } from '../../../../src/node/store/kv/operations.ts';
import { keyCommands } from '../../../../src/node/store/resp/key-commands.ts';
import '../../../seed.ts';
import { StubServer } from '../../../src/node/store/kv/stub.ts';
import { Folder } from '../../cli/support.ts';

type Words = readonly (string | number)[];

let folder: Folder;
const open: Listening[] = [];

beforeEach(() => {
  folder = new Folder();
});
afterEach(async () => {
  await Promise.all(open.splice(0).map((one) => one.close()));
  folder.remove();
});

async function urlOf(node: StubServer): Promise<string> {
  const listening = await serveHttp(node, {
    host: '127.0.0.1',
    port: 0,
    cut: (done) => node.cut(done),
  });
  open.push(listening);
  return `127.0.0.1:${listening.port}`;
}

/** Runs a command on a node's stores, a millisecond after the last one. */
function run(node: StubServer, [name, ...args]: Words): void {
  node.time += 1;
  for (const op of keyCommands.get(String(name))?.plan(args.map(String)).ops ?? []) {
    const group = node.groupOf(op.key);
    node.stores[group] = keyStore.machine.execute(
      node.stores[group] ?? Store.EMPTY,
      op,
      node.time,
    ).value;
  }
}

function nodeWith(commands: readonly Words[], boundary?: string): StubServer {
  const node = new StubServer();
  node.boundary = boundary;
  for (const words of commands) run(node, words);
  return node;
}

const READS: Readonly<Record<string, (key: string) => readonly string[]>> = {
  list: (key) => ['lrange', key, '0', '-1'],
  hash: (key) => ['hgetall', key],
  set: (key) => ['smembers', key],
  zset: (key) => ['zrange', key, '0', '-1', 'withscores'],
  stream: (key) => ['xinfo', 'stream', key, 'full', 'count', '0'],
};

/**
 * All keys with their expiry times and values. Commands read the values, so that the comparison
 * does not rely on the code that saves them.
 */
function contentsOf({ stores }: StubServer): readonly unknown[] {
  const rows = stores.flatMap((store) =>
    [...store].map(([key, value, due]) => {
      if (typeof value === 'string') return { key, due, value };
      const response = keyStore.machine.query(store, {
        type: 'ask',
        key,
        words: READS[value.type]?.(key) ?? [],
      });
      expect(response.type).toBe('value');
      return { key, due, value: response };
    }),
  );
  return rows.toSorted((a, b) => (a.key < b.key ? -1 : 1));
}

async function copy(from: StubServer, to: StubServer): ReturnType<Folder['run']> {
  expect(await folder.run(['backup', await urlOf(from), '--out', 'b'])).toMatchObject({
    code: 0,
  });
  return folder.run(['restore', 'b', await urlOf(to)]);
}

const bytes = fc.oneof(
  fc.constantFrom(
    '',
    'a',
    'base64',
    'inf',
    '\xc3\xa9',
    '\xff\0',
    '\xef\xbb\xbf',
    '\xe2\x80\xa8',
    '\r\n',
  ),
  fc.uint8Array({ maxLength: 8 }).map((x) => Buffer.from(x).toString('latin1')),
);
const word = (...words: readonly string[]): fc.Arbitrary<string> => fc.constantFrom(...words);
const line = (...parts: readonly (string | fc.Arbitrary<string | number>)[]): fc.Arbitrary<Words> =>
  fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)));

const stream = word('s', '\xfes');
const group = word('g', '\xc3\xa9', '\xff');
const consumer = word('', 'c', '\x80');
const small = fc.integer({ min: 0, max: 6 });
const score = fc.oneof(word('inf', '-inf', '-0'), fc.double({ noNaN: true }).map(String));
const anyCommand = fc.oneof(
  line('set', bytes, bytes),
  line('rpush', word('l', 'xl'), bytes, bytes),
  line('hset', word('h', 'xh'), bytes, bytes),
  line('sadd', word('m', 'xm'), bytes, bytes),
  line('zadd', word('z', 'Z'), score, bytes),
  line('expire', fc.oneof(bytes, stream, word('l', 'h', 'm', 'z')), '5000'),
  line('xadd', stream, word('*', '1-*', '2', '3', '4', '5'), bytes, bytes),
  line('xdel', stream, small),
  line('xtrim', stream, 'maxlen', small),
  line('xsetid', stream, '9-9', 'entriesadded', '99', 'maxdeletedid', small),
  line('xgroup', 'create', stream, group, word('0', '$'), 'mkstream'),
  line('xgroup', 'setid', stream, group, small, 'entriesread', small),
  line('xgroup', word('createconsumer', 'delconsumer'), stream, group, consumer),
  line('xreadgroup', 'group', group, consumer, 'count', small, 'streams', stream, word('>', '0')),
  line('xack', stream, group, small),
  line('xclaim', stream, group, consumer, '0', small, 'force', 'retrycount', small),
);
/** A stream with pending entries, for the random commands to change. */
const BEGIN: readonly Words[] = [
  ...[1, 2, 3].map((id) => ['xadd', 's', id, 'f', 'v']),
  ['xgroup', 'create', 's', 'g', '0'],
  ['xreadgroup', 'group', 'g', 'c', 'count', 2, 'streams', 's', '>'],
];

it('a backup of random data is restored exactly, even into a cluster that shards its keys differently', async () => {
  const boundary = fc.option(word('i', 't'), { nil: undefined });
  await fc.assert(
    fc.asyncProperty(
      fc.array(anyCommand, { maxLength: 150, size: 'max' }),
      boundary,
      boundary,
      async (commands, before, after) => {
        const from = nodeWith([...BEGIN, ...commands], before);
        const to = nodeWith([], after);
        expect(await copy(from, to)).toMatchObject({ code: 0, err: '' });
        expect(contentsOf(to)).toEqual(contentsOf(from));
      },
    ),
    { numRuns: 30 },
  );
});

const ITEMS = Array.from({ length: 3000 }, (_, n) => `\xff${n}`.padEnd(60, '.'));
/** Structures that take several rows each. */
const LARGE: readonly Words[] = [
  ['rpush', 'list', ...ITEMS],
  ['hset', 'hash', ...ITEMS],
  ['sadd', 'set', ...ITEMS],
  ['zadd', 'zset', ...ITEMS.flatMap((item, n) => [n / 7, item])],
  ...ITEMS.map((item, n) => ['xadd', 'stream', n + 1, 'f', item]),
  ...['g', '\xff'].flatMap((name) => [
    ['xgroup', 'create', 'stream', name, '0'],
    ...[100, 2850].map((count) => [
      'xreadgroup',
      'group',
      name,
      `c\xe9${count}`,
      'count',
      count,
      'streams',
      'stream',
      '>',
    ]),
  ]),
  ['xtrim', 'stream', 'maxlen', 2000],
  ...['list', 'hash', 'set', 'zset', 'stream'].map((key) => ['expire', key, 60]),
  ['set', 'stays', '1'],
];

it('values so large that they span several lines of the backup file are restored whole', async () => {
  const from = nodeWith(LARGE);
  const to = nodeWith([], 'm');
  const later = nodeWith([]);
  expect((await copy(from, to)).out).toMatch(/^6 keys restored/);
  expect(folder.read('b').split('\n').length).toBeGreaterThan(18);
  expect(contentsOf(to)).toEqual(contentsOf(from));
  later.time += 3_600_000;
  expect(await copy(from, later)).toMatchObject({ code: 0, err: '' });
  expect([...later.store].map(([key]) => key)).toEqual(['stays']);
});

it('a Redis stream entry with 3 MB of control characters survives backup and restore unchanged', async () => {
  const value = '\x01'.repeat(1_000_000);
  const from = nodeWith([['xadd', 'x', '1', value, value, value, '']]);
  const to = nodeWith([]);
  expect(await copy(from, to)).toMatchObject({ code: 0, err: '' });
  expect(JSON.stringify(to.store.value('x')) === JSON.stringify(from.store.value('x'))).toBe(true);
});

it('a backup encodes non-ASCII names of stream consumer groups and consumers as version 0.1.0 did', async () => {
  const commands = [
    ['xgroup', 'create', 'x', '\xc3\xa9', '0', 'mkstream'],
    ['xgroup', 'createconsumer', 'x', '\xc3\xa9', '\xff'],
  ];
  await copy(nodeWith(commands), nodeWith([]));
  expect(folder.read('b').split('\n')[1]).toBe(
    '{"key":"x","type":"stream","from":0,"items":[{"group":"Ã©","last":[0,0]},{"group":"Ã©","consumer":"ÿ","seen":1000000000002,"pending":[]}],"head":[[0,0],[0,0],0]}',
  );
});

it('a failed restore reports which keys were written', async () => {
  const from = nodeWith(LARGE);
  const to = nodeWith([]);
  const structures = [...from.store].flatMap(([key, value], n) =>
    typeof value === 'string' ? [] : [{ key, value, n }],
  );
  const { key, value, n } = structures[2] ?? expect.unreachable();
  const [, second] = splitStructure(value, 65_536);
  const submit = to.submit.bind(to);
  const isBroken = (op: StoreOp): boolean =>
    'ops' in op
      ? op.ops.some(isBroken)
      : op.type === 'fill' && op.key === key && op.part.from === second?.from;
  to.submit = (op, done) =>
    isBroken(op)
      ? done({ type: 'done', response: { type: 'error', message: 'no room' } })
      : submit(op, done);
  const { code, err } = await copy(from, to);
  expect(code).toBe(1);
  expect(err).toContain(
    `${n} of 6 keys written, in the order of the file; the next 1, from "${key}" on, may be missing or incomplete; `,
  );
  expect(err).toContain(`the last ${5 - n} not written`);
  expect(err).toContain(`refuses: the key "${key}": no room`);
  expect(to.store.size()).toBe(n + 1);
});
