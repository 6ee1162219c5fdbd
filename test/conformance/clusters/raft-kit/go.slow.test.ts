/** The Raft adapter for concurrent Go. The programs are in ./go. */
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { raftBinding } from '../../../../conformance/clusters/raft-kit/index.ts';
import { gapsIn } from '../../../../conformance/runner/index.ts';
import { libraryFiles } from '../../../../conformance/workflows/init/language.ts';
import { Folder } from '../../cli/support.ts';
import { realToolchain } from '../../engines/real.ts';
import { runIn } from '../../runner/stateful/toolchains.ts';
import { reportOf } from './planted.ts';

const FOLDER = fileURLToPath(new URL('go', import.meta.url));
const ELECTION = 'nodes 3; timer n1; deliver n1>n2 1; deliver n2>n1 1';

beforeEach((ctx) => realToolchain(ctx, 'go'));

const lab = (bugs: readonly string[], runs: number, schedules: readonly string[]) =>
  reportOf(
    raftBinding({
      command: ['go', '-C', FOLDER, 'run', './lab', ...bugs],
      level: 'steps',
      timeout: 120,
      runs,
      schedules,
    }),
  );

const BUGS = [
  [
    'late-sync',
    'LeaderCompleteness',
    `${ELECTION}; submit n1; deliver n1>n2 3 pause 1; restart n2; deliver n2>n1 2; timer n2; deliver n2>n3 1; deliver n3>n2 1`,
  ],
  [
    'late-term',
    'StateMachineSafety',
    `${ELECTION}; submit n1; restart n1; timer n1; deliver n1>n2 4; deliver n2>n1 2; deliver n1>n2 5
    timer n2; deliver n2>n1 3 overlap; deliver n2>n1 4
    deliver n2>n3 1; deliver n3>n2 1; submit n2; deliver n2>n3 3; deliver n3>n2 2; deliver n1>n2 7`,
  ],
  [
    'wrong-ack',
    'AcknowledgesOnlyCommitted',
    `${ELECTION}; submit n1; timer n2; deliver n2>n3 1; deliver n3>n2 1; submit n2; deliver n2>n1 4; deliver n1>n2 4; timer n2; deliver n2>n1 5`,
  ],
] as const;

it('a Raft that polls, blocks in calls and persists under its mutex passes, with the same counts each time', async () => {
  const schedules = BUGS.map(([, , schedule]) => schedule);
  const first = await lab([], 10, schedules);
  const second = await lab([], 10, schedules);
  expect(first.rules).toEqual([]);
  expect(gapsIn(first.result.caveats).filter(({ of }) => of !== 'impossible')).toEqual([]);
  expect(second.result.actions).toEqual(first.result.actions);
});

it.for(BUGS)('the bug %s breaks %s', async ([bug, rule, schedule]) => {
  expect((await lab([bug], 0, [schedule])).findings).toContainEqual(
    expect.objectContaining({ rule, isRepeatable: true }),
  );
});

it('the library compiles in a module for an old version of Go', () => {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({ 'go.mod': 'module old\n\ngo 1.15\n' });
  for (const { path, text } of [...libraryFiles('go'), ...libraryFiles('go', 'raftPaths')])
    folder.write({ [path]: text });
  expect(runIn(folder.path, ['go', 'build', './lockstep'])).toMatchObject({ code: 0, err: '' });
});
