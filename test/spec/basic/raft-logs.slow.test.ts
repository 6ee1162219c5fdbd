/**
 * Continues the example of docs/validate.md with each variation of RelaxedRaft, and with
 * mistakes that resemble them.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root } from '../../../scripts/models/manifest.ts';
import { blocksOf } from '../../../scripts/site/commands.ts';
import { Folder, type Ran } from '../../conformance/cli/support.ts';

type Step = readonly [action: string, server: number, fields?: object];

const page = readFileSync(join(root, '../docs/validate.md'), 'utf8');
const SPEC = join(root, 'basic/RelaxedRaft.tla');
const [, OPTIONS = ''] = /RelaxedRaft\.tla (--config .*)/.exec(page) ?? [];
const FILES = Object.fromEntries(
  blocksOf(page).flatMap(({ file, text }) => (file === undefined ? [] : [[file, text]])),
);

/**
 * After the example, server 1 leads term 1. Both servers hold one entry, and only the leader knows
 * that it is committed.
 */
function validateAfterExample(steps: readonly Step[]): Promise<Ran> {
  const files = { ...FILES };
  for (const [index, [msg, i, fields]] of steps.entries()) {
    const time = new Date(Date.UTC(2026, 4, 4, 10, index));
    files[`raft${i}.log`] += `${JSON.stringify({ time, msg, i, ...fields })}\n`;
  }
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write(files);
  return folder.run(['validate', 'raft1.log', 'raft2.log', '--spec', SPEC, ...OPTIONS.split(' ')]);
}

const send = (prev: number, n: number): Step => ['AppendEntries', 1, { j: 2, prev, n }];
const accept = (prevLogIndex: number, commitIndex: number): Step => [
  'AcceptAppendEntries',
  2,
  { j: 1, m: { body: { prevLogIndex } }, commitIndex },
];
const match = (index: number): Step => [
  'HandleAppendEntriesResponse',
  1,
  { j: 2, 'matchIndex[i][j]': index },
];
const vote = (granted: boolean): Step => ['HandleRequestVote', 1, { j: 2, granted }];
const ENTRY = { term: 1, value: 42 };
const EMPTY = { term: 1, value: null };
const NO_OP: Step = ['AppendNoOp', 1];
const RIVAL: readonly Step[] = [
  ['Timeout', 2],
  ['UpdateTerm', 1, { j: 2, currentTerm: 2 }],
];

it.each<[string, readonly Step[]]>([
  ['the example itself', []],
  ['pipelining and skipping back', [NO_OP, NO_OP, send(1, 2), send(2, 3), send(0, 3)]],
  ['a late request for a vote', [['RequestVote', 1, { j: 3, m: { term: 1 } }]]],
  ['a refused vote that could be granted', [...RIVAL, vote(false)]],
  ['a rejection of fitting entries', [['RejectAppendEntries', 2, { j: 1 }]]],
  ['a leader that steps down', [['StepDown', 1, { state: 'Follower', votedFor: 1 }]]],
  ['a late commitIndex', [send(1, 1), accept(1, 0), accept(1, 1)]],
  ['a restart that keeps commitIndex', [['Restart', 1, { commitIndex: 1 }]]],
  ['a command without its line', [['Restart', 1, { log: [ENTRY, { term: 1, value: 7 }] }]]],
  ['a stored entry without its line', [NO_OP, send(1, 2), ['Restart', 2, { log: [ENTRY, EMPTY] }]]],
  ['an election without its line', [['Restart', 2, { currentTerm: 2, votedFor: 2 }]]],
  [
    'a term and a vote without their lines',
    [
      ['Timeout', 2],
      ['Restart', 1, { currentTerm: 2, votedFor: 2 }],
    ],
  ],
  [
    'a response and a stored commit without their lines',
    [NO_OP, send(1, 2), accept(1, 1), ['Restart', 1, { commitIndex: 2, log: [ENTRY, EMPTY] }]],
  ],
  [
    'a won election and its first entry without their lines',
    [
      ...RIVAL,
      vote(true),
      ['Restart', 2, { state: 'Follower', log: [ENTRY, { term: 2, value: null }] }],
    ],
  ],
  ['a response that lowers matchIndex', [['AcknowledgeCommitted', 2, { j: 1 }], match(0)]],
])('allows %s', async (_, steps) => {
  expect(await validateAfterExample(steps)).toMatchObject({ code: 0 });
});

it.each<[string, readonly Step[], string]>([
  ['a vote for a shorter log', [NO_OP, ...RIVAL, vote(true)], 'UpToDate'],
  ['a commit without a majority', [NO_OP, ['AdvanceCommitIndex', 1, { n: 2 }]], 'Majority'],
  ['entries after a gap', [NO_OP, NO_OP, send(2, 3), accept(2, 0)], 'prevLogTerm'],
  ['entries from a leader that stepped down', [['StepDown', 1], send(0, 1)], 'state[i] = "Leader"'],
  [
    'applying an entry that is not known to be committed',
    [['Apply', 2, { n: 1 }]],
    'n <= commitIndex[i]',
  ],
  ['a restart that raises commitIndex', [['Restart', 2, { commitIndex: 1 }]], 'commitIndex'],
  ['a restart that loses a vote', [['Restart', 2, { currentTerm: 1, votedFor: null }]], 'votedFor'],
  ['a restart that loses an entry', [['Restart', 2, { log: [] }]], 'log'],
  ['a restart with an entry that was not sent', [['Restart', 2, { log: [ENTRY, EMPTY] }]], 'log'],
  ['a matchIndex that no response reported', [NO_OP, match(2)], 'matchIndex'],
])('rejects %s', async (_, steps, reason) => {
  expect(await validateAfterExample(steps)).toMatchObject({
    code: 20,
    out: expect.stringContaining(reason),
  });
});

it('the manual lists every action', () => {
  const actions = [
    ...readFileSync(SPEC, 'utf8').matchAll(/^ {4}\\\/ \\E .* : (?:Basic!)?(\w+)\(/gm),
  ].map(([, name]) => name);
  expect(actions).toContain('Timeout');
  expect([...page.matchAll(/^\| `(\w+)` \|/gm)].map(([, name]) => name)).toEqual(actions);
});
