/**
 * Explores the small models with the code alone, and compares the state counts with the
 * specification.
 */
import { describe, expect, it } from 'vitest';
import type { Tagged } from '../../../src/core/index.ts';
import { logFile, pageStore, raftOnDisk } from '../../../src/storage/index.ts';
import { read } from '../specification.ts';
import { type Explored, explore, logConfig, pageConfig, raftConfig } from './models.ts';

interface Manifest {
  readonly models: readonly {
    readonly config: string;
    readonly distinct?: number;
    readonly depth?: number;
  }[];
}

const manifest: Manifest = JSON.parse(read('spec/storage/manifest.json'));

/** The properties of one storage model. */
interface Properties<C, S> {
  readonly invariants: Readonly<Record<string, (c: C, s: S) => boolean>>;
  readonly stepProperties: Readonly<Record<string, (c: C, s: S, t: S) => boolean>>;
}

function counts(config: string): Pick<Explored, 'distinct' | 'depth'> {
  const { distinct = 0, depth = 0 } = manifest.models.find((m) => m.config === config) ?? {};
  return { distinct, depth };
}

/** All action types except those in `never`. */
function typesOf(actions: readonly Tagged[], never: readonly string[] = []): readonly string[] {
  return [...new Set(actions.map(({ type }) => type))]
    .filter((type) => !never.includes(type))
    .sort();
}

/** The names of the properties that a step from `s` to `t` violates. */
function violations<C, S>(
  { invariants, stepProperties }: Properties<C, S>,
  c: C,
): (s: S, t: S) => readonly string[] {
  return (s, t) => [
    ...Object.keys(invariants).filter((name) => invariants[name]?.(c, t) !== true),
    ...Object.keys(stepProperties).filter((name) => stepProperties[name]?.(c, s, t) !== true),
  ];
}

function logs(c: logFile.LogFileConfig): Explored {
  return explore(logFile.logFile, c, violations(logFile, c));
}

function pages(c: pageStore.PageStoreConfig): Explored {
  return explore(pageStore.pageStore, c, violations(pageStore, c));
}

describe('the log file', () => {
  it.each([
    ['MCLogFile.cfg', true],
    ['models/MCLogFile_unmapped.cfg', false],
  ] as const)(
    'exploring the log file code reaches as many states as the TLA+ model %s, and violates no property',
    (config, mapped) => {
      const c = logConfig(mapped);
      const found = logs(c);
      expect(found).toMatchObject({ ...counts(config), broken: [] });
      expect(found.fired).toEqual(typesOf(logFile.logFile.actions(c), mapped ? [] : ['WriteBack']));
    },
  );
});

describe('the page store', () => {
  const three = { blocks: [0, 1, 2, 3, 4], dataPages: 3 };

  it.each([
    ['MCPageStore.cfg', {}, [], []],
    ['models/MCPageStore_checksum.cfg', { dataSync: false, checksummed: true }, ['SyncData'], []],
    [
      'models/MCPageStore_nometasync.cfg',
      { metaSync: false, mapped: false, ...three },
      ['SyncMeta', 'WriteBack'],
      ['AckedSurvivesCrash'],
    ],
  ])(
    'the code for page-based storage has as many reachable states as the TLA+ model %s',
    (config, changes, never, broken) => {
      const c = pageConfig(changes);
      const found = pages(c);
      expect(found).toMatchObject({ ...counts(config), broken });
      expect(found.fired).toEqual(typesOf(pageStore.pageStore.actions(c), never));
    },
  );

  it('if page-based storage skips an fsync during a commit, its root page can point to data that is not on disk', () => {
    expect(pages(pageConfig({ dataSync: false })).broken).toEqual([
      'MetaImpliesData',
      'RecoveredIsPrefix',
    ]);
    expect(pages(pageConfig({ metaSync: false })).broken).toContain('MetaImpliesData');
  });
});

describe('Raft on its disks', () => {
  it('exploring the code for Raft with a modelled disk reaches as many states as its TLA+ specification, and violates no property', () => {
    const found = explore(raftOnDisk.raftOnDisk, raftConfig, violations(raftOnDisk, raftConfig));
    expect(found).toEqual({
      ...counts('models/MCRaftOnDisk_small.cfg'),
      broken: [],
      fired: typesOf(raftOnDisk.raftOnDisk.actions(raftConfig)),
    });
  });
});
