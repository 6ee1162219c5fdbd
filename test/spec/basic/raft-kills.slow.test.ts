/**
 * Validates the logs of three Raft processes, which are killed between their disks and their logs.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { Random } from '../../../conformance/checker/index.ts';
import { root } from '../../../scripts/models/manifest.ts';
import type { Message } from '../../../src/basic/raft.ts';
import { Folder } from '../../conformance/cli/support.ts';

const SERVERS = ['a', 'b', 'c'];
const LIBRARY = pathToFileURL(join(root, '../dist/src/basic/raft.js')).href;
const HANDLERS = {
  RequestVote: ['HandleRequestVote'],
  RequestVoteResponse: ['HandleRequestVoteResponse'],
  AppendEntries: ['RejectAppendEntries', 'ReturnToFollower', 'AcceptAppendEntries'],
  AppendEntriesResponse: ['HandleAppendEntriesResponse'],
};

async function validateAfterKills(kills: number, bug = 'none') {
  const folder = new Folder();
  const random = new Random(Number(process.env.SEED ?? 1));
  const children = new Map<string, ChildProcess>();
  onTestFinished(() => {
    for (const child of children.values()) child.kill();
    folder.remove();
  });
  const start = async (name: string) => {
    const program = join(import.meta.dirname, 'killed-server.mjs');
    const child = fork(program, [LIBRARY, name, bug], { cwd: folder.path, execArgv: [] });
    children.set(name, child);
    await once(child, 'message');
  };
  for (const name of SERVERS) await start(name);

  const network: Message[] = [];
  const leaders = new Set<string>();
  const eventAt = (): [string, object[]] => {
    const m = network.shift();
    if (m !== undefined) {
      const inputs = ['UpdateTerm', ...HANDLERS[m.type]].map((type) => ({ type, m }));
      return [m.to, [...inputs, { type: 'BecomeLeader' }, { type: 'AdvanceCommitIndex' }]];
    }
    const leader = random.pick([...leaders]);
    if (leader === undefined) return [random.pick(SERVERS) ?? '', [{ type: 'Timeout' }]];
    const sends = SERVERS.map((j) => ({ type: 'AppendEntries', j }));
    return [
      leader,
      [{ type: 'ClientRequest', v: random.below(1000) }, ...sends].slice(random.below(2)),
    ];
  };

  for (let killed = 0; killed < kills; ) {
    const [name, inputs] = eventAt();
    const child = children.get(name) as ChildProcess;
    // Half of the kills lose all lines of the event, and the others tear one.
    const killAt = random.below(6) === 0 ? Math.max(0, random.below(200) / 100 - 1) : undefined;
    child.send({ inputs, killAt });
    const stop = new AbortController();
    const [answer] = await Promise.race(
      ['message', 'exit'].map((event) => once(child, event, { signal: stop.signal })),
    ).finally(() => stop.abort());
    if (answer?.isLeader) leaders.add(name);
    else leaders.delete(name);
    if (answer !== null) network.push(...answer.send);
    else {
      killed += 1;
      await start(name);
    }
  }

  const config = 'SPECIFICATION Spec CONSTANTS Server = {a, b, c} Value <- Int Nil = Nil';
  folder.write({ 'cluster.cfg': config });
  const spec = join(root, 'basic/RelaxedRaft.tla');
  const logs = SERVERS.map((name) => `${name}.log`);
  return folder.run(['validate', ...logs, '--spec', spec, '--config', 'cluster.cfg', '--merge']);
}

it('the logs of a correct Raft are explained after 50 kills', async () => {
  const { code, out, err } = await validateAfterKills(50);
  expect({ code, out, err }).toMatchObject({
    code: 0,
    out: expect.stringMatching(/\nRestart +50\n/),
  });
  expect(out).toContain('cut off');
  expect(out).toMatch(/\nAdvanceCommitIndex +\d\d/);
});

it.each([
  ['vote', 'votedFor'],
  ['entry', 'log'],
])('a restart that loses its last %s is rejected', async (bug, variable) => {
  expect(await validateAfterKills(20, bug)).toMatchObject({
    code: 20,
    out: expect.stringMatching(new RegExp(`: Restart.*\\n.*disagrees on ${variable}`)),
  });
});
