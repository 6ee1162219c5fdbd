/**
 * The server folders, trace logs, backups and checkpoints of the releases must load without loss.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Redis } from 'ioredis';
import { PROTOCOLS } from 'lockstep-consensus';
import type { KvOp, RunningNode } from 'lockstep-consensus/node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Folder } from '../conformance/cli/support.ts';
import { RELEASES } from './releases.ts';
import { type Contents, contentsOf } from './stored/contents.ts';
import { unpack } from './stored/pack.ts';
import { NAMES, submit, withServers } from './stored/servers.ts';

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-stored-'));

beforeAll(() => {
  // The data of later releases has a test file of its own.
  for (const release of RELEASES.slice(0, 2)) {
    const folder = new URL(`./stored/${release}/`, import.meta.url);
    for (const name of readdirSync(folder))
      unpack(readFileSync(new URL(name, folder)), join(scratch, release, basename(name, '.gz')));
  }
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** The values that stored/write.ts wrote. */
const VALUES: Readonly<Record<string, string | null>> = {
  greeting: 'hello again',
  count: '66',
  gone: null,
  yes: '',
  year: '2026',
  zebra: String.fromCharCode(...Array.from({ length: 256 }, (_, n) => n)),
};

async function contentsAt(node: RunningNode | undefined): Promise<Contents> {
  const redis = new Redis({ port: node?.respPort ?? 0, host: '127.0.0.1', protocol: 2 });
  try {
    return await contentsOf(redis);
  } finally {
    redis.disconnect();
  }
}

describe.each(PROTOCOLS)('%s', (protocol) => {
  it('servers recover all values that release f39d29c stored, and accept new writes', () =>
    withServers(join(scratch, 'f39d29c', protocol), NAMES, async (nodes) => {
      for (const node of nodes) {
        for (const [key, value] of Object.entries(VALUES)) {
          const op: KvOp = { type: 'get', key };
          expect([key, await submit(node, op)]).toEqual([key, { type: 'value', value }]);
        }
      }
      expect(await submit(nodes[1], { type: 'increment', key: 'count', by: 1 })).toEqual({
        type: 'integer',
        value: 67,
      });
      const [status] = nodes.map((node) => node.server.status());
      expect([status?.protocol, status?.members, status?.groups.map(({ from }) => from)]).toEqual([
        protocol,
        NAMES,
        ['', 'm'],
      ]);
    }));

  it('servers recover all keys from data folders that release 13ecaca0 wrote', async () => {
    const data = join(scratch, '13ecaca0', protocol);
    const { keys } = JSON.parse(readFileSync(join(data, 'expected.json'), 'utf8'));
    await withServers(data, ['n1', 'n3', 'n4'], async (nodes) => {
      for (const node of nodes) expect(await contentsAt(node)).toEqual(keys);
    });
  });
});

it.each([
  ['f39d29c', 'raft', 320],
  ['f39d29c', 'pull-raft', 312],
  ['f39d29c', 'multi-paxos', 217],
  ['13ecaca0', 'raft', 309],
  ['13ecaca0', 'pull-raft', 296],
  ['13ecaca0', 'multi-paxos', 236],
])(
  'trace logs written by release %s with protocol %s still pass validation',
  async (release, protocol, events) => {
    const { code, out } = await new Folder(join(scratch, release, protocol)).run([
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
    expect(await new Folder(join(scratch, '13ecaca0', 'backups')).run(restore)).toMatchObject({
      code: 0,
    });
    expect(await contentsAt(node)).toEqual(contents);
  }),
);

it.each([
  ['f39d29c', 816, { distinct: 9261, generated: 26_461, depth: 61 }],
  ['13ecaca0', 19_600, { distinct: 226_981, generated: 669_781, depth: 181 }],
])(
  'the model checker resumes a search from a checkpoint that release %s wrote',
  async (release, saved, counts) => {
    const folder = new Folder(join(scratch, release, 'checkpoint'));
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
