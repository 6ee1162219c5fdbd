/**
 * The data that the library of d55e0be5 and later releases wrote. Their clusters were upgraded from
 * version 1 to version 2 of the state machine, with a snapshot of each. Then d was added, c was
 * removed, b changed its address, and all members were killed after further commands.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DivergenceError, PROTOCOLS, replicate, restore, StoreError } from 'lockstep-consensus';
import { afterAll, describe, expect, it } from 'vitest';
import type { ProtocolName } from '../../src/replica/protocols/index.ts';
import { Folder } from '../conformance/cli/support.ts';
import { type Release, releasesBetween, releasesSince } from './releases.ts';
import { queue, stamps, tallies } from './stored/later-machines.ts';
import { type Summary, second, secondAlone, summary } from './stored/notes.ts';
import { rawCluster, runFor } from './stored/raw-cluster.ts';
import { unpackedIn } from './stored/samples.ts';
import { addresses, QUIET } from './stored/servers.ts';

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-stored-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const VOTERS = ['a', 'b', 'd'];
const FIRST: Summary = { count: 3, hash: 208_570, notes: { n0: 'version 1: é€😀\u2028' } };
const NOTES: Summary['notes'] = {
  ...FIRST.notes,
  n3: 'upgraded a',
  n6: 'upgraded b',
  n9: 'upgraded c',
  n12: 'before the snapshot',
  n15: 'four voters',
  n18: 'last',
};

/** The values that a release itself gave for its samples. */
interface Expected {
  readonly release: Release;
  readonly last: Summary;
  readonly afterRestore: Omit<Summary, 'notes'>;
  readonly traceEvents: Readonly<Record<ProtocolName, number>>;
  readonly clusterIds: Readonly<Record<ProtocolName, string>>;
  /** The voters and values of the raw nodes, if they differ from those of d55e0be5. */
  readonly raw?: { readonly voters: readonly string[]; readonly values: readonly string[] };
}

const SAMPLES: readonly Expected[] = [
  {
    release: 'd55e0be5',
    last: { count: 21, hash: 201_636, notes: NOTES },
    afterRestore: { count: 22, hash: 250_748 },
    traceEvents: { raft: 189, 'pull-raft': 314, 'multi-paxos': 365 },
    clusterIds: {
      raft: '00000000000001-9989b2b7cd87971c0efa4e58',
      'pull-raft': '00000000000001-60974276d8ca0efaeadb6ca2',
      'multi-paxos': '00000000000002-229502cda2c737df6722accb',
    },
  },
  {
    release: 'dd98f8b7',
    last: { count: 22, hash: 249_726, notes: NOTES },
    afterRestore: { count: 23, hash: 741_535 },
    traceEvents: { raft: 148, 'pull-raft': 285, 'multi-paxos': 560 },
    clusterIds: {
      raft: '00000000000001-d9b3eb906bae20c7d815f3dd',
      'pull-raft': '00000000000001-db235f12ac6c5a64a0b0b694',
      'multi-paxos': '00000000000002-a1497aa376483171cac783a1',
    },
  },
  {
    release: '443e568f',
    last: { count: 22, hash: 249_726, notes: NOTES },
    afterRestore: { count: 23, hash: 741_535 },
    traceEvents: { raft: 178, 'pull-raft': 304, 'multi-paxos': 329 },
    clusterIds: {
      raft: '00000000000001-2ae3c3a1521589b659a167ab',
      'pull-raft': '00000000000001-9e2a75004b81ad7b3b244428',
      'multi-paxos': '00000000000002-8d75d34f002c8059a5836e3c',
    },
  },
  {
    release: '6387a379',
    last: { count: 21, hash: 201_636, notes: NOTES },
    afterRestore: { count: 22, hash: 250_748 },
    traceEvents: { raft: 185, 'pull-raft': 349, 'multi-paxos': 730 },
    clusterIds: {
      raft: '00000000000001-adee84b595936f0a78faf54e',
      'pull-raft': '00000000000001-73f064436e3f5368d45ad935',
      'multi-paxos': '00000000000003-6ec1c9eaca6be787cedada03',
    },
    // Here c has returned empty under its name.
    raw: { voters: ['a', 'b', 'c', 'd'], values: ['one é', 'two', 'three'] },
  },
];

/** The last time in the samples of each release, which is in the year 2100. */
const LAST_TIMES: readonly (readonly [Release, number])[] = [
  ['dd98f8b7', 4_102_444_800_482],
  ['443e568f', 4_102_444_800_248],
];

/** The sum of the counts in the sample with quick digests. */
const TALLIES: readonly (readonly [Release, number])[] = [
  ['dd98f8b7', 81_000],
  ['443e568f', 81_000],
  ['6387a379', 88_000],
];

it('no release is left out', () => {
  expect(SAMPLES.map(({ release }) => release)).toEqual(releasesSince('d55e0be5'));
  expect(TALLIES.map(([release]) => release)).toEqual(releasesSince('dd98f8b7'));
});

async function restored(source: string, machine: typeof second = second): Promise<unknown> {
  const data = mkdtempSync(join(scratch, 'restored'));
  const member = await restore(source, {
    ...machine,
    ...QUIET,
    name: 'z',
    members: await addresses('z'),
    cluster: 'restored',
    data,
  });
  return member.read((state) => [summary(state), member.version]).finally(() => member.stop());
}

describe.each(SAMPLES)('$release', (sample) => {
  const { release, last, afterRestore, traceEvents, clusterIds } = sample;
  const { raw = { voters: VOTERS, values: ['one é', 'two'] } } = sample;
  const unpacked = (name: string): string => unpackedIn(scratch, release, name);

  describe.each(PROTOCOLS)('%s', (protocol) => {
    it('a cluster starts with its state, voters, version and id, at new addresses', async () => {
      const data = unpacked(`replicate-${protocol}`);
      const options = {
        ...second,
        ...QUIET,
        members: await addresses('abcd'),
        protocol,
        cluster: 'samples',
        bootstrap: false,
      };
      const all = await Promise.all(
        VOTERS.map((name) => replicate({ ...options, name, data: join(data, name) })),
      );
      try {
        for (const member of all) {
          expect(await member.read(summary)).toEqual(last);
          expect([member.status.voters.toSorted(), member.version, member.clusterId]).toEqual([
            VOTERS,
            2,
            clusterIds[protocol],
          ]);
        }
        expect(await all[2]?.submit({ n: 1 })).toBe(last.count + 1);
      } finally {
        await Promise.all(all.map((member) => member.stop()));
      }
    });

    it("a survivor's folder is restored, unless its digests show that apply() has changed", async () => {
      const folder = join(unpacked(`replicate-${protocol}`), 'a');
      const changed: typeof second = {
        ...second,
        apply: (state, command) => ({ ...second.apply(state, command), result: -1 }),
      };
      await expect(restored(folder, changed)).rejects.toThrow(DivergenceError);
      expect(await restored(folder)).toEqual([last, 2]);
    });

    it('raw nodes start from records with a snapshot and a change of members, and accept a new value', () => {
      const all = rawCluster(
        protocol,
        JSON.parse(readFileSync(join(unpacked('raw'), `${protocol}.json`), 'utf8')),
      );
      runFor(all, 10_000);
      all.find(({ node }) => node.status().role === 'leader')?.node.propose('new');
      runFor(all, 3000);
      const found = all.map(({ name, values, node }) => [
        name,
        values,
        node.status().voters.toSorted(),
      ]);
      expect(found.toSorted()).toEqual(
        raw.voters.map((name) => [name, [...raw.values, 'new'], raw.voters]),
      );
    });

    it('trace logs with a removal still pass validation', async () => {
      const folder = unpacked('trace');
      const logs = readdirSync(folder).filter((file) => file.startsWith(protocol));
      const { code, out } = await new Folder(folder).run([
        'validate',
        ...logs,
        '--json',
        '--workers',
        '1',
      ]);
      const events = traceEvents[protocol];
      expect([code, JSON.parse(out)]).toMatchObject([
        0,
        { verdict: 'explained', protocol, events },
      ]);
    });
  });

  it.each([
    [1, FIRST],
    [2, last],
  ])('an exported snapshot of version %i is restored', async (version, expected) => {
    expect(await restored(join(unpacked('exported'), `version-${version}.snapshot`))).toEqual([
      expected,
      2,
    ]);
  });

  describe('a sole member', () => {
    async function optionsFor(name: string) {
      return {
        ...secondAlone,
        ...QUIET,
        name: 'z',
        members: await addresses('z'),
        cluster: 'single',
        data: join(unpacked('single'), name),
      };
    }

    async function stateAfterStart(
      options: Awaited<ReturnType<typeof optionsFor>>,
      bootstrap?: false,
    ): Promise<Summary> {
      const member = await replicate({ ...options, ...(bootstrap === false && { bootstrap }) });
      return member.read(summary).finally(() => member.stop());
    }

    it('starts from a restored folder without version 1 of the state machine', async () => {
      expect(await stateAfterStart(await optionsFor('restored'), false)).toEqual({
        ...afterRestore,
        notes: { ...NOTES, n50: 'after the restore' },
      });
    });

    if (!releasesBetween('d55e0be5', '443e568f').includes(release)) return;

    it('starts from a folder that began at version 2', async () => {
      expect(await stateAfterStart(await optionsFor('began-at-version-2'), false)).toEqual({
        count: 1,
        hash: 222,
        notes: { n5: 'first' },
      });
    });

    it('refuses to start from an unfinished restore, which can be repeated', async () => {
      const options = await optionsFor('unfinished-restore');
      const start = stateAfterStart(options);
      await expect(start).rejects.toThrow(StoreError);
      await expect(start).rejects.toThrow('restore');
      const member = await restore(join(unpacked('exported'), 'version-2.snapshot'), options);
      expect(await member.read(summary).finally(() => member.stop())).toEqual(last);
    });

    it('refuses to start from a folder that founded a second cluster', async () => {
      const start = stateAfterStart(await optionsFor('second-cluster'));
      await expect(start).rejects.toThrow(StoreError);
      await expect(start).rejects.toThrow('second cluster');
    });
  });
});

async function newMember() {
  const data = mkdtempSync(join(scratch, 'restored'));
  return { ...QUIET, name: 'z', members: await addresses('z'), cluster: 'restored', data };
}

it.each(TALLIES)(
  'the quick digests of %s accept the same apply(), and expose a changed one',
  async (release, sum) => {
    const data = join(unpackedIn(scratch, release, 'single'), 'quick-digests');
    const options = await newMember();
    await expect(restore(data, { ...options, ...tallies(2) })).rejects.toThrow(DivergenceError);

    const member = await replicate({
      ...options,
      ...tallies(1),
      cluster: 'single',
      data,
      bootstrap: false,
    });
    const counts = await member.read((state) => [...state.values()]).finally(() => member.stop());
    expect([counts.length, counts.reduce((a, b) => a + b)]).toEqual([1100, sum]);
  },
);

describe.each(releasesSince('6387a379'))('the digests of the order of arrays of %s', (release) => {
  const ITEMS = ['one', 'two', 'three'];

  it('a folder starts with the same apply(), and exposes one that changes the order', async () => {
    const data = join(unpackedIn(scratch, release, 'single'), 'ordered');
    const options = await newMember();
    await expect(restore(data, { ...options, ...queue('unshift') })).rejects.toThrow(
      DivergenceError,
    );
    const member = await replicate({ ...options, ...queue('push'), cluster: 'single', data });
    expect(await member.read(({ items }) => [...items]).finally(() => member.stop())).toEqual(
      ITEMS,
    );
  });

  it('an export is restored with the same codec, and exposes one that changes the order', async () => {
    const file = join(unpackedIn(scratch, release, 'exported'), 'ordered.snapshot');
    const sorting = queue('push', (items) => items.toSorted());
    await expect(restore(file, { ...(await newMember()), ...sorting })).rejects.toThrow(StoreError);
    const member = await restore(file, { ...(await newMember()), ...queue('push') });
    expect(await member.read(({ items }) => [...items]).finally(() => member.stop())).toEqual(
      ITEMS,
    );
  });
});

describe.each(LAST_TIMES)('the stored times of %s', (release, lastTime) => {
  const unpacked = (name: string): string => unpackedIn(scratch, release, name);

  it('the time of an exported snapshot does not go back', async () => {
    const file = join(unpacked('exported'), 'year-2100.snapshot');
    const member = await restore(file, { ...(await newMember()), ...stamps });
    expect(await member.submit(0).finally(() => member.stop())).toBeGreaterThanOrEqual(lastTime);
  });

  it('a restored founder and the member that it added keep their state, voters and time', async () => {
    const data = unpacked('restored-pair');
    const options = {
      ...stamps,
      ...QUIET,
      members: await addresses('yz'),
      cluster: 'pair',
      bootstrap: false,
    };
    const all = await Promise.all(
      ['y', 'z'].map((name) => replicate({ ...options, name, data: join(data, name) })),
    );
    try {
      expect(await all[0]?.submit(0)).toBeGreaterThanOrEqual(lastTime);
      for (const member of all)
        expect([await member.read(), member.status.voters.toSorted()]).toEqual([2, ['y', 'z']]);
    } finally {
      await Promise.all(all.map((member) => member.stop()));
    }
  });
});
