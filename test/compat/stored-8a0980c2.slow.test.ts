/** The data of 8a0980c2 is read whole. Its servers were killed after a snapshot and further commands. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { PROTOCOLS, RejectedError, replicate } from 'lockstep-consensus';
import type { RunningNode } from 'lockstep-consensus/node';
import { afterAll, expect, it } from 'vitest';
import { Folder } from '../conformance/cli/support.ts';
import { unpack } from './stored/pack.ts';
import { freePorts, NAMES, withServers } from './stored/servers.ts';

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-stored-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function unpacked(name: string): string {
  unpack(readFileSync(new URL(`./stored/8a0980c2/${name}.gz`, import.meta.url)), join(scratch, name));
  return join(scratch, name);
}

const initial = { count: 0, hash: 7, notes: {} };

/** The hash depends on every command, and on their order. */
function apply({ count, hash, notes }: typeof initial, { n, note, padding = '' }: { n: number; note?: string; padding?: string }) {
  if (n < 0) throw new RejectedError('negative');
  const state = {
    count: count + 1,
    hash: (hash * 31 + n + padding.length) % 1_000_003,
    notes: note ? { ...notes, [`n${n}`]: note } : notes,
  };
  return { state, result: state.count };
}

it.each(PROTOCOLS)('a %s cluster recovers its state from data folders that release 8a0980c2 wrote', async (protocol) => {
  const [data, ports] = [unpacked(`replicate-${protocol}`), await freePorts(4)];
  const members = Object.fromEntries([...'abcd'].map((name, n) => [name, `127.0.0.1:${ports[n]}`]));
  const options = { initial, apply, members, timeout: Number.POSITIVE_INFINITY, log: () => {} };
  const all = await Promise.all([...'abd'].map((name) => replicate({ ...options, name, data: join(data, name) })));
  try {
    const state = { count: 30, hash: 967_166, notes: { n0: 'before the snapshot: é€😀', n23: 'four voters', n29: 'last' } };
    for (const member of all) expect([await member.read(), member.status.voters]).toEqual([state, [...'abd']]);
    expect(await all[2]?.submit({ n: 1 })).toBe(31);
  } finally {
    await Promise.all(all.map((member) => member.stop()));
  }
});

const STRINGS = { 'GET Apple': 'red', 'STRLEN bytes': 2, 'PEXPIRETIME later': 4_102_444_800_000 };
const STRUCTURES = {
  ...STRINGS,
  'LRANGE list 0 -1': ['a', 'b', 'c'],
  'HGET hash f': 'v',
  'SMEMBERS set': ['m'],
  'ZRANGE zset 0 -1 WITHSCORES': ['p', '1.5', 'q', '2'],
  'XRANGE stream - +': [['1-1', ['k', 'v']]],
  'XPENDING stream g': [1, '1-1', '1-1', [['reader', '1']]],
  'GET visits': '42',
  DBSIZE: 9,
};

async function expectReplies(node: RunningNode | undefined, replies: object): Promise<void> {
  const redis = new Redis({ port: node?.respPort ?? 0, host: '127.0.0.1', protocol: 2 });
  try {
    for (const [command, reply] of Object.entries(replies)) {
      const [name = '', ...args] = command.split(' ');
      expect(await redis.call(name, ...args), command).toEqual(reply);
    }
  } finally {
    redis.disconnect();
  }
}

it('store servers can read Redis keys of every data type from data folders that release 8a0980c2 wrote', () =>
  withServers(unpacked('store'), NAMES, async (nodes) => {
    for (const node of nodes) await expectReplies(node, STRUCTURES);
    await expect.poll(() => [...new Set(nodes.map(({ server }) => server.status().clusterId))]).toEqual([expect.any(String)]);
  }));

it.each([
  ['strings', STRINGS],
  ['structures', STRUCTURES],
])('a backup that release 8a0980c2 wrote can still be restored (contents: %s)', (name, replies) =>
  withServers(join(scratch, name), ['n1'], async ([node]) => {
    const restore = ['restore', `${name}.ndjson.gz`, `http://127.0.0.1:${node?.httpPort}`];
    expect(await new Folder(unpacked('backups')).run(restore)).toMatchObject({ code: 0 });
    await expectReplies(node, replies);
  }),
);

it('the model checker resumes a search from a checkpoint that release 8a0980c2 wrote', async () => {
  const { code, out } = await new Folder(unpacked('checkpoint')).run(['check', 'Grid.tla', '--checkpoint', 'saved', '--resume', '--json']);
  expect([code, JSON.parse(out)]).toMatchObject([0, { verdict: 'ok', generated: 27_385, distinct: 6964, depth: 61 }]);
});
