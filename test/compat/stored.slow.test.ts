/**
 * The data of 8a0980c2 and later releases is read whole. Their servers were killed after a snapshot
 * and further commands. stored-library.slow.test.ts reads the library's data since d55e0be5.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  DivergenceError,
  PROTOCOLS,
  RejectedError,
  replicate,
  restore,
  SortedMap,
} from 'lockstep-consensus';
import { afterAll, describe, expect, it } from 'vitest';
import type { RunningNode } from '../../src/node/store/start-node.ts';
import { Folder } from '../conformance/cli/support.ts';
import { type Release, releasesBetween, releasesSince } from './releases.ts';
import { type Contents, contentsOf } from './stored/contents.ts';
import { unpackedIn } from './stored/samples.ts';
import { addresses, NAMES, QUIET, withClient, withServers } from './stored/servers.ts';

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-stored-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const unpacked = (release: Release, name: string): string => unpackedIn(scratch, release, name);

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
  /** The samples have 299 further notes with the text "-", which only make the map large. */
  const summary = ({ count, hash, notes }: typeof mapped) => ({
    count,
    hash,
    size: notes.size,
    texts: Object.fromEntries(
      [...notes].filter(([, { text }]) => text !== '-').map(([key, { text }]) => [key, text]),
    ),
  });
  const FIRST = { count: 10, hash: 87_776, size: 1, texts: { n0: 'version 1: é€😀\u2028' } };
  const LAST = {
    count: 317,
    hash: 653_851,
    size: 303,
    texts: { ...FIRST.texts, n23: 'four voters', n250: 'before the snapshot', n29: 'last' },
  };
  const CLUSTER_IDS = {
    raft: '00000000000001-4b9abfe3f46bce0c38a2af5d',
    'pull-raft': '00000000000002-abc2f125dcdf70328de705d2',
    'multi-paxos': '00000000000002-7700f445910aed034f3cc8fa',
  };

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
      for (const member of all) {
        expect(await member.read(summary)).toEqual(LAST);
        expect([member.status.voters.toSorted(), member.version, member.clusterId]).toEqual([
          [...'abd'],
          2,
          CLUSTER_IDS[protocol],
        ]);
      }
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
    [1, FIRST],
    [2, LAST],
  ])('an exported snapshot of version %i is restored', async (version, expected) => {
    expect(
      await restored(join(unpacked('bb10dfab', 'exported'), `version-${version}.snapshot`)),
    ).toEqual(expected);
  });
});

function stringsOf(release: Release): Contents {
  const texts: Partial<Record<Release, string>> = { '8a0980c2': 'kept', '6387a379': 'soon' };
  return {
    [btoa('Apple')]: ['string', btoa('red'), -1],
    [btoa('bytes')]: ['string', btoa('\0\xff'), -1],
    [btoa('later')]: ['string', btoa(texts[release] ?? 'x'), 4_102_444_800_000],
  };
}

const STRUCTURES: Contents = {
  [btoa('visits')]: ['string', btoa('42'), -1],
  [btoa('list')]: ['list', [btoa('a'), btoa('b'), btoa('c')], -1],
  [btoa('hash')]: ['hash', [[btoa('f'), btoa('v')]], -1],
  [btoa('set')]: ['set', [btoa('m')], -1],
  [btoa('zset')]: [
    'zset',
    [
      [btoa('p'), 1.5],
      [btoa('q'), 2],
    ],
    -1,
  ],
  [btoa('stream')]: ['stream', [[['1-1', [[btoa('k'), btoa('v')]]]], [[btoa('g'), 1, '1-1']]], -1],
};

function expectAllTypes(node: RunningNode | undefined, release: Release): Promise<void> {
  return withClient(node, async (redis) => {
    expect(await contentsOf(redis)).toEqual({ ...stringsOf(release), ...STRUCTURES });
    expect(await redis.xpending('stream', 'g')).toEqual([1, '1-1', '1-1', [['reader', '1']]]);
  });
}

/** The cluster ids that were noted when the samples were written. 8a0980c2 stored none. */
const STORE_IDS: Readonly<Partial<Record<Release, unknown>>> = {
  '8a0980c2': expect.any(String),
  bb10dfab: '00000000000001-587e483f9976d72e0e427597',
  d55e0be5: '00000000000002-baed32c332b35b213b464c34',
  dd98f8b7: '00000000000001-d904af0cf64bf323ac8fc673',
  '443e568f': '00000000000001-045f2fe20dc8406ef11161fe',
  '6387a379': '00000000000001-345560b8d449016769f995e1',
};

describe.each(releasesSince('8a0980c2'))('the store of release %s', (release) => {
  const voters = release === '6387a379' ? ['n1', 'n3', 'n4'] : NAMES;

  it('servers recover keys of every type, and accept new writes', () =>
    withServers(unpacked(release, 'store'), voters, async (nodes) => {
      for (const node of nodes) await expectAllTypes(node, release);
      expect(await withClient(nodes[0], (redis) => redis.incr('visits'))).toBe(43);
      const ids = (): readonly unknown[] => nodes.map(({ server }) => server.status().clusterId);
      await expect.poll(ids).not.toContain(undefined);
      expect([...new Set(ids())]).toEqual([STORE_IDS[release]]);
    }));

  async function restoreAt(node: RunningNode | undefined, backup: string): Promise<void> {
    const argv = ['restore', backup, `http://127.0.0.1:${node?.httpPort}`];
    expect(await new Folder(unpacked(release, 'backups')).run(argv)).toMatchObject({ code: 0 });
  }

  it('a backup of strings is restored', () =>
    withServers(join(scratch, release, 'strings'), ['n1'], async ([node]) => {
      await restoreAt(node, 'strings.ndjson.gz');
      expect(await withClient(node, contentsOf)).toEqual(stringsOf(release));
    }));

  it('a backup with keys of every type is restored', () =>
    withServers(join(scratch, release, 'structures'), ['n1'], async ([node]) => {
      await restoreAt(node, 'structures.ndjson.gz');
      await expectAllTypes(node, release);
    }));
});

const RESUME: readonly string[] = ['--checkpoint', 'saved', '--resume'];

async function expectWholeGrid(folder: string, options: readonly string[]): Promise<void> {
  const { code, out } = await new Folder(folder).run(['check', 'Grid.tla', ...options, '--json']);
  expect([code, JSON.parse(out)]).toMatchObject([
    0,
    { verdict: 'ok', generated: 27_385, distinct: 6964, depth: 61 },
  ]);
}

it.each(releasesSince('8a0980c2'))(
  'the model checker resumes a search from a checkpoint that release %s wrote',
  (release) => expectWholeGrid(unpacked(release, 'checkpoint'), RESUME),
);

it('the model checker resumes a search whose states release 443e568f kept on disk', () =>
  expectWholeGrid(unpacked('443e568f', 'checkpoint-on-disk'), RESUME));

it.each([
  ...releasesSince('443e568f').map((release) => [release, 'checkpoint', 'states'] as const),
  ['443e568f', 'checkpoint-on-disk', 'fingerprints-0'] as const,
])(
  'the sample %s/%s is refused if one bit of its file %s has changed',
  async (release, sample, name) => {
    const folder = unpacked(release, sample);
    const file = join(folder, 'saved', 'a', name);
    writeFileSync(
      file,
      readFileSync(file).map((byte, n) => (n === 25 ? byte ^ 1 : byte)),
    );
    expect(await new Folder(folder).run(['check', 'Grid.tla', ...RESUME])).toMatchObject({
      code: 1,
      err: expect.stringMatching(`is damaged: .*${name}`),
    });
  },
);

it.each(releasesBetween('d55e0be5', '443e568f'))(
  'a cache that release %s wrote may be ignored, but does not change the answer',
  (release) => expectWholeGrid(unpacked(release, 'cache'), ['--cache', 'saved']),
);
