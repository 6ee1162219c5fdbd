/** Tests a server whose application throws or uses values that JSON cannot represent. */
import { expect, it } from 'vitest';
import type { Application } from '../../../../../src/node/server/contract/application.ts';
import type { Result } from '../../../../../src/node/server/contract/server.ts';
import { raft } from '../../../../../src/replica/protocols/raft.ts';
import { threeServersOf } from '../../cluster.ts';

interface Op {
  readonly x?: unknown;
  readonly read?: 'all' | 'nothing' | 'throw';
}

const app: Application<readonly unknown[], Op, unknown> = {
  machine: {
    init: [],
    execute: (list, { x }) => ({
      value: [...list, x === 'throw' ? JSON.parse('{') : x],
      response: undefined,
    }),
    query: (list, { read }) =>
      read === 'throw' ? JSON.parse('{') : read === 'all' ? list : undefined,
  },
  isRead: ({ read }) => read !== undefined,
  key: () => '',
  decode: (x) => ((x as Op).x === 'bad' ? undefined : (x as Op)),
  decodeResponse: (x) => x,
  save: (list) => list,
  load: (pieces) => pieces,
};

function started(application = app) {
  const cluster = threeServersOf(application, raft, { snapshotSize: 300 });
  cluster.run(2000);
  const leader = cluster.leader() ?? '';
  const follower = leader === 'n1' ? 'n2' : 'n1';
  /** All answers to the operations, which are submitted together. */
  const ask = (server: string, ...ops: readonly Op[]): readonly Result<unknown>[] => {
    const results = ops.map((): Result<unknown>[] => []);
    for (const [n, op] of ops.entries())
      cluster.servers.get(server)?.submit(op, (result) => results[n]?.push(result));
    cluster.run(100);
    return results.flat();
  };
  return { cluster, leader, follower, ask };
}

const DONE = { type: 'done', response: undefined };
const refused = (words: string) => ({ type: 'timeout', message: expect.stringContaining(words) });

it('a command whose response is undefined completes on leader and follower, and survives snapshots and restarts', () => {
  const { cluster, leader, follower, ask } = started();
  for (let x = 0; x < 15; x++)
    for (const server of [leader, follower])
      expect(ask(server, { x }, { read: 'nothing' })).toEqual([DONE, DONE]);
  expect(cluster.servers.get(leader)?.status().groups[0]?.first).toBeGreaterThan(1);
  for (const name of ['n1', 'n2', 'n3']) cluster.crash(name);
  for (const name of ['n1', 'n2', 'n3']) cluster.boot(name);
  cluster.run(2000);
  expect(ask(follower, { read: 'all' })).toMatchObject([{ response: { length: 30 } }]);
});

it('if some operations in a batch are not valid JSON data, the server refuses those and executes the valid ones', () => {
  const { follower, ask } = started();
  expect(
    ask(
      follower,
      { x: 1 },
      { x: [new Map([[1, 2]])] },
      { x: 1n },
      { x: 'bad' },
      { x: 1n, read: 'all' },
      { x: 2 },
    ),
  ).toEqual([
    DONE,
    refused('op.x[0] is an instance of Map'),
    refused('op.x is a bigint'),
    refused('cannot decode'),
    refused('op.x is a bigint'),
    DONE,
  ]);
  expect(ask(follower, { read: 'all' })).toEqual([{ type: 'done', response: [1, 2] }]);
});

it("an operation that contains a Date is accepted if the application's decode() rebuilds the Date from JSON", () => {
  const { follower, ask } = started({
    ...app,
    decode: (op) => ({ x: new Date((op as { x: string }).x) }),
  });
  expect(ask(follower, { x: new Date(5) })).toEqual([DONE]);
});

it('a query that throws fails without affecting other queries or the server', () => {
  const { cluster, leader, follower, ask } = started();
  for (const server of [leader, follower])
    expect(ask(server, { read: 'throw' }, { read: 'all' })).toEqual([
      refused('the query threw SyntaxError'),
      { type: 'done', response: [] },
    ]);
  expect(cluster.failed).toEqual([]);
});

it('if executing a command throws, the server stops with an error that names the log entry', () => {
  const { cluster, leader, ask } = started();
  const stopped = { type: 'stopped', message: expect.stringMatching(/committed entry \d+/) };
  expect(ask(leader, { x: 'throw' }, { x: 1 })).toEqual([stopped, stopped]);
  expect(cluster.failed[0]).toMatchObject({ name: 'ApplyError', cause: { name: 'SyntaxError' } });
  expect(ask(leader, { x: 1 })).toMatchObject([{ type: 'stopped' }]);
});

it.each([
  ['its first piece', (list: Iterable<unknown>) => [{ items: new Set(list) }]],
  ['a later piece', (list: Iterable<unknown>) => ['x'.repeat(100_000), { items: new Set(list) }]],
])('a server goes on, and keeps all commands, if a snapshot would lose data in %s', (_, pieces) => {
  const save: typeof app.save = (list) => (list.length === 0 ? app.save(list) : pieces(list));
  const { cluster, leader, ask } = started({ ...app, save });
  for (let x = 0; x < 30; x++) ask(leader, { x });
  const { snapshot } = cluster.servers.get(leader)?.status().groups[0] ?? {};
  expect(snapshot?.failure).toContain('save gave a Set at "items"');
  const before = ask(leader, { read: 'all' });
  expect(before).toMatchObject([{ response: { length: 30 } }]);
  cluster.crash(leader);
  cluster.boot(leader);
  cluster.run(3000);
  expect(ask(leader, { read: 'all' })).toEqual(before);
  expect(cluster.failed).toEqual([]);
});
