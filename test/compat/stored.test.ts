/**
 * The server folders, trace logs, backups and checkpoints of f39d29c and 13ecaca0 must load without
 * loss. stored.slow.test.ts reads the data of later releases.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PROTOCOLS } from 'lockstep-consensus';
import { afterAll, describe, expect, it } from 'vitest';
import { openFolder, Roster } from '../../conformance/clusters/local/folder.ts';
import { Folder } from '../conformance/cli/support.ts';
import type { Release } from './releases.ts';
import { type Contents, contentsOf } from './stored/contents.ts';
import { unpackedIn } from './stored/samples.ts';
import { NAMES, withClient, withServers } from './stored/servers.ts';

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-stored-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const unpacked = (release: Release, name: string): string => unpackedIn(scratch, release, name);

const TWO_GROUPS: Contents = {
  [btoa('greeting')]: ['string', btoa('hello again'), -1],
  [btoa('count')]: ['string', btoa('66'), -1],
  [btoa('yes')]: ['string', '', -1],
  [btoa('year')]: ['string', btoa('2026'), -1],
  [btoa('zebra')]: [
    'string',
    Buffer.from(Array.from({ length: 256 }, (_, n) => n)).toString('base64'),
    -1,
  ],
};

describe.each(PROTOCOLS)('%s', (protocol) => {
  it('servers recover both groups that release f39d29c stored, and accept new writes', () =>
    withServers(unpacked('f39d29c', protocol), NAMES, async (nodes) => {
      for (const node of nodes) expect(await withClient(node, contentsOf)).toEqual(TWO_GROUPS);
      expect(await withClient(nodes[1], (redis) => redis.incr('count'))).toBe(67);
      const [status] = nodes.map((node) => node.server.status());
      expect([status?.protocol, status?.members, status?.groups.map(({ from }) => from)]).toEqual([
        protocol,
        NAMES,
        ['', 'm'],
      ]);
    }));

  it('servers recover all keys from the folder of `lockstep cluster` of release f39d29c', async () => {
    const data = unpacked('f39d29c', `cluster-${protocol}`);
    const { values } = JSON.parse(readFileSync(join(data, 'expected.json'), 'utf8'));
    const keys = Object.fromEntries(
      Object.entries(values).map(([key, value]) => [key, ['string', value, -1]]),
    );
    await withServers(data, NAMES, async (nodes) => {
      for (const node of nodes) expect(await withClient(node, contentsOf)).toEqual(keys);
    });
  });

  it('servers recover all keys from data folders that release 13ecaca0 wrote', async () => {
    const data = unpacked('13ecaca0', protocol);
    const { keys } = JSON.parse(readFileSync(join(data, 'expected.json'), 'utf8'));
    await withServers(data, ['n1', 'n3', 'n4'], async (nodes) => {
      for (const node of nodes) expect(await withClient(node, contentsOf)).toEqual(keys);
    });
  });
});

it.each([
  ['f39d29c', 'cluster-multi-paxos', { protocol: 'multi-paxos', groups: 1 }, NAMES, 3],
  ['13ecaca0', 'cluster-json', { protocol: 'raft', groups: 1 }, ['n1', 'n4', 'n3'], 4],
  ['8a0980c2', 'store', { protocol: 'raft', groups: 2 }, NAMES, 3],
] as const)(
  '`lockstep cluster` reads its settings and members from the cluster.json of release %s',
  (release, sample, settings, names, count) => {
    const folder = openFolder(unpacked(release, sample), {});
    expect(folder.shape).toEqual({ nodes: 3, ...settings });
    expect(new Roster(folder).now).toEqual({
      names,
      count,
      joining: [],
      leaving: [],
      fresh: [],
      isFounding: false,
    });
  },
);

it.each([
  ['f39d29c', 'raft', 320],
  ['f39d29c', 'pull-raft', 312],
  ['f39d29c', 'multi-paxos', 217],
  ['13ecaca0', 'raft', 309],
  ['13ecaca0', 'pull-raft', 296],
  ['13ecaca0', 'multi-paxos', 236],
] as const)(
  'trace logs written by release %s with protocol %s still pass validation',
  async (release, protocol, events) => {
    const { code, out } = await new Folder(unpacked(release, protocol)).run([
      'validate',
      'traces',
      '--json',
      '--workers',
      '1',
    ]);
    expect([code, JSON.parse(out)]).toEqual([
      0,
      expect.objectContaining({ verdict: 'explained', protocol, events }),
    ]);
  },
);

const STRINGS: Contents = {
  [btoa('greeting')]: ['string', btoa('hello'), -1],
  [btoa('bytes\xff')]: ['string', btoa('\0\xff'), -1],
  [Buffer.from('grüße').toString('base64')]: [
    'string',
    Buffer.from('☃').toString('base64'),
    4_102_444_800_000,
  ],
};

const STRUCTURES: Contents = {
  ...STRINGS,
  [btoa('list')]: ['list', [btoa('a'), btoa('b')], -1],
  [btoa('hash')]: ['hash', [[btoa('f'), btoa('v')]], -1],
  [btoa('set')]: ['set', [btoa('m')], -1],
  [btoa('zset')]: [
    'zset',
    [
      [btoa('m'), 1.5],
      [btoa('top'), Number.POSITIVE_INFINITY],
    ],
    -1,
  ],
  [btoa('stream')]: ['stream', [[['1-1', [[btoa('f'), btoa('v')]]]], [[btoa('g'), 1, '1-1']]], -1],
};

it.each([
  [1, STRINGS],
  [2, STRUCTURES],
])('a stored backup of format version %i can still be restored', (version, contents) =>
  withServers(join(scratch, `restored-${version}`), ['n1'], async ([node]) => {
    const restore = ['restore', `${version}.ndjson`, `http://127.0.0.1:${node?.httpPort}`];
    expect(await new Folder(unpacked('13ecaca0', 'backups')).run(restore)).toMatchObject({
      code: 0,
    });
    expect(await withClient(node, contentsOf)).toEqual(contents);
  }),
);

it.each([
  ['f39d29c', 816, { distinct: 9261, generated: 26_461, depth: 61 }],
  ['13ecaca0', 19_600, { distinct: 226_981, generated: 669_781, depth: 181 }],
] as const)(
  'the model checker resumes a search from a checkpoint that release %s wrote',
  async (release, saved, counts) => {
    const folder = new Folder(unpacked(release, 'checkpoint'));
    expect(JSON.parse(folder.read('saved/checkpoint.json'))).toMatchObject({
      format: 1,
      tally: { distinct: saved },
    });
    const { code, out } = await folder.run([
      'check',
      'Jugs.tla',
      '--checkpoint',
      'saved',
      '--resume',
      '--json',
    ]);
    expect([code, JSON.parse(out)]).toEqual([
      0,
      expect.objectContaining({ verdict: 'ok', ...counts }),
    ]);
  },
);
