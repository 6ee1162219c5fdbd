/**
 * The data of 8a0980c2 and later releases is read whole. Their servers were killed after a snapshot
 * and further commands. stored-library.slow.test.ts reads the library's data since d55e0be5.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import {
  DivergenceError,
  PROTOCOLS,
  RejectedError,
  replicate,
  restore,
  SortedMap,
} from 'lockstep-consensus';
import type { RunningNode } from 'lockstep-consensus/node';
import { afterAll, describe, expect, it } from 'vitest';
import { Folder } from '../conformance/cli/support.ts';
import { unpackedIn } from './stored/samples.ts';
import { addresses, NAMES, QUIET, withServers } from './stored/servers.ts';

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-stored-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const unpacked = (release: string, name: string): string => unpackedIn(scratch, release, name);

const initial = { count: 0, hash: 7, notes: {} };

/** The hash depends on every command, and on their order. */
function apply(
  { count, hash, notes }: typeof initial,
  { n, note, padding = '' }: { n: number; note?: string; padding?: string },
) {
  if (n < 0) throw new RejectedError('negative');
  const state = {
    count: count + 1,
    hash: (hash * 31 + n + padding.length) % 1_000_003,
    notes: note ? { ...notes, [`n${n}`]: note } : notes,
  };
  return { state, result: state.count };
}

it.each(PROTOCOLS)(
  'a %s cluster recovers its state from data folders that release 8a0980c2 wrote',
  async (protocol) => {
    const data = unpacked('8a0980c2', `replicate-${protocol}`);
    const options = { ...QUIET, initial, apply, members: await addresses('abcd') };
    const all = await Promise.all(
      [...'abd'].map((name) => replicate({ ...options, name, data: join(data, name) })),
    );
    try {
      const state = {
        count: 30,
        hash: 967_166,
        notes: { n0: 'before the snapshot: é€😀', n23: 'four voters', n29: 'last' },
      };
      for (const member of all)
        expect([await member.read(), member.status.voters]).toEqual([state, [...'abd']]);
      expect(await all[2]?.submit({ n: 1 })).toBe(31);
    } finally {
      await Promise.all(all.map((member) => member.stop()));
    }
  },
);

describe("the library's data from release bb10dfab, which migrated the notes to a SortedMap", () => {
  const mapped = { ...initial, notes: new SortedMap<{ text: unknown }>() };
  const second = {
    ...QUIET,
    version: 2,
    previous: {
      initial,
      apply: (state: typeof initial, command: { n: number }) =>
        apply(state, { ...command, padding: '' }),
    },
    migrate: (state: typeof initial) => ({
      ...state,
      notes: new SortedMap(Object.entries(state.notes).map(([key, text]) => [key, { text }])),
    }),
    initial: mapped,
    apply(before: typeof mapped, { n, note }: { n: number; note?: string }) {
      const { state, result } = apply(before, { n });
      return {
        state: {
          ...state,
          notes: note ? before.notes.with(`n${n}`, { text: note }) : before.notes,
        },
        result,
      };
    },
  };
  const summary = ({ count, hash, notes }: typeof mapped) => [
    count,
    hash,
    notes.size,
    notes.get('n29')?.text,
  ];
  const LAST = [317, 653_851, 303, 'last'];

  async function restored(source: string, machine = second): Promise<unknown> {
    const data = mkdtempSync(join(scratch, 'restored'));
    const member = await restore(source, {
      ...machine,
      name: 'z',
      members: await addresses('z'),
      cluster: 'restored',
      data,
    });
    return member.read(summary).finally(() => member.stop());
  }

  it.each(PROTOCOLS)('a %s cluster starts from snapshots of both versions', async (protocol) => {
    const data = unpacked('bb10dfab', `replicate-${protocol}`);
    const options = { ...second, members: await addresses('abcd'), cluster: 'samples' };
    const all = await Promise.all(
      [...'abd'].map((name) => replicate({ ...options, name, data: join(data, name) })),
    );
    try {
      for (const member of all)
        expect([await member.read(summary), member.version]).toEqual([LAST, 2]);
      expect(await all[2]?.submit({ n: 1 })).toBe(318);
    } finally {
      await Promise.all(all.map((member) => member.stop()));
    }
  });

  it.each(PROTOCOLS)(
    'a %s folder is restored, unless its digests show that apply() has changed',
    async (protocol) => {
      const folder = join(unpacked('bb10dfab', `replicate-${protocol}`), 'a');
      const changed: typeof second = {
        ...second,
        apply: (state, command) => ({ ...second.apply(state, command), result: -1 }),
      };
      await expect(restored(folder, changed)).rejects.toThrow(DivergenceError);
      expect(await restored(folder)).toEqual(LAST);
    },
  );

  it.each([
    [1, [10, 87_776, 1, undefined]],
    [2, LAST],
  ])('an exported snapshot of version %i is restored', async (version, expected) => {
    expect(
      await restored(join(unpacked('bb10dfab', 'exported'), `version-${version}.snapshot`)),
    ).toEqual(expected);
  });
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

/** The cluster ids that were noted when the samples were written. */
const STORE_IDS: Readonly<Record<string, string>> = {
  d55e0be5: '00000000000002-baed32c332b35b213b464c34',
  dd98f8b7: '00000000000001-d904af0cf64bf323ac8fc673',
};

describe.each(['8a0980c2', 'bb10dfab', 'd55e0be5', 'dd98f8b7'])('release %s', (release) => {
  it('store servers can read Redis keys of every data type from data folders that the release wrote', () =>
    withServers(unpacked(release, 'store'), NAMES, async (nodes) => {
      for (const node of nodes) await expectReplies(node, STRUCTURES);
      await expect
        .poll(() => [...new Set(nodes.map(({ server }) => server.status().clusterId))])
        .toEqual([STORE_IDS[release] ?? expect.any(String)]);
    }));

  it.each([
    ['strings', STRINGS],
    ['structures', STRUCTURES],
  ])('a backup that the release wrote can still be restored (contents: %s)', (name, replies) =>
    withServers(join(scratch, release, name), ['n1'], async ([node]) => {
      const restore = ['restore', `${name}.ndjson.gz`, `http://127.0.0.1:${node?.httpPort}`];
      expect(await new Folder(unpacked(release, 'backups')).run(restore)).toMatchObject({
        code: 0,
      });
      await expectReplies(node, replies);
    }),
  );

  it('the model checker resumes a search from a checkpoint that the release wrote', async () => {
    const { code, out } = await new Folder(unpacked(release, 'checkpoint')).run([
      'check',
      'Grid.tla',
      '--checkpoint',
      'saved',
      '--resume',
      '--json',
    ]);
    expect([code, JSON.parse(out)]).toMatchObject([
      0,
      { verdict: 'ok', generated: 27_385, distinct: 6964, depth: 61 },
    ]);
  });
});

it.each(['d55e0be5', 'dd98f8b7'])(
  'a cache that release %s wrote may be ignored, but does not change the answer',
  async (release) => {
    const { code, out } = await new Folder(unpacked(release, 'cache')).run([
      'check',
      'Grid.tla',
      '--cache',
      'saved',
      '--json',
    ]);
    expect([code, JSON.parse(out)]).toMatchObject([
      0,
      { verdict: 'ok', generated: 27_385, distinct: 6964, depth: 61 },
    ]);
  },
);
