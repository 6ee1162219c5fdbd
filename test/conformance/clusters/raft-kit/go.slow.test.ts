/** The Raft adapter for concurrent Go. The programs are in ./go. */
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it } from 'vitest';
import { raftBinding } from '../../../../conformance/clusters/raft-kit/index.ts';
import { realToolchain } from '../../engines/real.ts';
import { runIn } from '../../runner/adapters/toolchains.ts';
import { reportOf } from './planted.ts';

const FOLDER = fileURLToPath(new URL('go', import.meta.url));
const ELECTION = 'nodes 3; timer n1; deliver n1>n2 1; deliver n2>n1 1';

beforeEach((ctx) => realToolchain(ctx, 'go'));

const lab = (bugs: readonly string[], runs: number, schedules: readonly string[]) =>
  reportOf(
    raftBinding({ command: ['go', '-C', FOLDER, 'run', './lab', ...bugs], level: 'steps', timeout: 120, overlaps: true, runs, schedules }),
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
  const [first, second] = [await lab([], 10, schedules), await lab([], 10, schedules)];
  expect(first.rules).toEqual([]);
  expect(first.limits.join()).not.toContain('different results');
  expect(second.result.actions).toEqual(first.result.actions);
});

it.for(BUGS)('the bug %s breaks %s', async ([bug, rule, schedule]) => {
  expect((await lab([bug], 0, [schedule])).findings).toContainEqual(expect.objectContaining({ rule, isRepeatable: true }));
});

interface Kept {
  readonly sent?: readonly { readonly message: { readonly body: string } }[];
  readonly variables?: { readonly kit: object };
  readonly error?: string;
}

const [CREATE, TICK, RESTART, RESUME] = [{}, { type: 'Tick' }, { type: 'Restart' }, { type: 'Resume' }];
const submit = (command: string, pause = 0) => ({ type: 'Submit', command, pause });
const told = (replies: readonly Kept[]) => replies.flatMap(({ sent = [] }) => sent.map(({ message }) => message.body));

/** Takes the steps on a new node, and returns the reply to each. */
function probe(...steps: readonly object[]): readonly Kept[] {
  const requests = [CREATE, ...steps].map((step) => ({ node: 'n1', ...(step === CREATE ? { create: { peers: ['n2'] } } : { step }) }));
  // The padding keeps the next request out of the read buffer, as if the test had waited for each reply.
  const input = requests.map((request) => JSON.stringify(request)).join(' '.repeat(300_000));
  const { out, ...ending } = runIn(FOLDER, ['go', 'run', './probe'], input);
  expect(ending).toEqual({ code: 0, err: '' });
  return out
    .trim()
    .split(/\n+/)
    .slice(1)
    .map((line) => JSON.parse(line).kept);
}

it('time passes while a goroutine waits for a mutex, and a reply from before a crash matches no call', () => {
  const reply = (life: number) => ({ type: 'Deliver', message: { body: `life ${life} ` }, payload: { life, call: 1, isReply: true } });
  const replies = probe(submit('call'), submit('call'), TICK, RESTART, submit('call'), reply(0), reply(1), reply(1), TICK);
  expect(told(replies)).toEqual(['request', 'the call timed out 1s', 'request', 'request', 'life 1 <nil> 0s']);
});

it('select, maps, simultaneous timers and random numbers repeat, in one process and in the next', () => {
  const steps = [submit('random'), TICK];
  const first = told(probe(...steps));
  expect(new Set(first).size).toBe(30);
  expect(told(probe(...steps, CREATE, ...steps))).toEqual([...first, ...first]);
});

it('a crash loses only the unsynced writes, even if one sync has overtaken another', () => {
  const keys = submit('keys');
  const replies = probe(submit('a', 1), submit('b'), RESUME, submit('c', 1), keys, RESTART, RESUME, keys, CREATE, keys);
  expect(told(replies)).toEqual(['[a b c]', '[a b]', '[]']);
  expect(replies[0]?.variables?.kit).toMatchObject({ pauses: 1, paused: 1 });
});

it('overlapping handlers both start before the goroutines of the first, and a crash drops the first', () => {
  const [a, b] = ['a', 'b'].map((method) => ({ type: 'Deliver', message: { method } }));
  const replies = probe({ ...a, overlaps: true }, { ...b }, { ...a, overlaps: true }, RESTART, TICK);
  expect(told(replies)).toEqual(['a', 'b', 'after a', 'after b']);
});

it('the optional functions get their arguments', () => {
  const change = { type: 'Reconfigure', change: 'add', member: 'n2', members: ['n1', 'n2'] };
  const replies = probe({ type: 'Query', id: 'r1' }, { type: 'Transfer', to: 'n2' }, { type: 'Compact' }, change);
  expect(replies[0]?.variables?.kit).toEqual({
    supports: ['clock', 'compact', 'overlap', 'query', 'reconfigure', 'time', 'transfer'],
    answers: [{ id: 'r1', value: 'c1' }],
  });
  expect(told(replies)).toEqual(['n2', 'compact', '{add n2 [n1 n2]}']);
});

it('a panic in any goroutine and a deadlock each fail their step, and the process goes on', () => {
  expect(probe(submit('panic'), CREATE, submit('deadlock')).map(({ error }) => error)).toEqual([
    expect.stringMatching(/^panic: in the background\n {2}at probe.main\.go/),
    undefined,
    expect.stringContaining('Read is blocked'),
  ]);
});

it('the goroutines of old nodes are freed once the process is large', () => {
  const count = submit('goroutines');
  const [first = 0, grown, last] = told(probe(count, RESTART, CREATE, count, submit('grow'), CREATE, count)).map(Number);
  expect(grown).toBeGreaterThan(first);
  expect(last).toBe(first);
});
