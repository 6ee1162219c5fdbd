/** Replays on stateful systems: objects, async code, races, networks and child processes. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { liveBinding } from '../../../../conformance/runner/stateful/index.ts';
import { moduleAddress } from '../../../../conformance/support/threads.ts';
import {
  expectRefusal,
  expectReplay,
  replayTests,
} from '../../../../conformance/workflows/vitest/index.ts';
import { isAlive } from '../../../processes.ts';
import { both, type Counter, counter, project, step } from '../stateful/support.ts';

const folder = project();
const root = folder.path;
const LIVE = JSON.stringify(
  moduleAddress(new URL('../../../../conformance/runner/stateful/index.ts', import.meta.url)),
);

/** Writes a trace with one state per line, and returns its path. */
function trace(name: string, states: readonly object[]): string {
  folder.write({ [name]: states.map((state) => JSON.stringify(state)).join('\n') });
  return join(root, name);
}

const counts = (name: string, ...values: readonly number[]): string =>
  trace(
    name,
    values.map((x) => ({ x })),
  );

const BACKUP = `spec: 'Backup.tla',
  create: () => ({ data: new Set(), copy: new Set() }),
  handlers: { Add: (s, { x }) => s.data.add(x), Save: (s) => (s.copy = s.data) },
  read: (s) => s,`;

const BANK = (isAtomic: boolean): string => `spec: 'Bank.tla',
  create(_, { wrap }) {
    const row = { balance: 0 };
    return { row, db: wrap('db', { get: () => row.balance, set: (n) => void (row.balance = n), add: () => void (row.balance = Math.min(2, row.balance + 1)) }) };
  },
  handlers: {
    async Deposit({ db }) {
      const n = await db.get();
      if (n < 2) await ${isAtomic ? 'db.add()' : 'db.set(n + 1)'};
    },
  },
  read: (s) => s.row,`;

const BALLOT = `spec: 'Ballot.tla', network: { nodes: 'Node', variable: 'msgs' },
  create: ({ Node }) => ({ vote: null, Node }),
  actions: () => [{ type: 'Ask' }],
  read: ({ vote }) => ({ vote }),
  handlers: {
    Ask(s, _, { node: i, send, took }) {
      if (s.vote !== null) return took();
      s.vote = i;
      for (const to of s.Node) if (to !== i) send(to, { type: 'ask', from: i, to });
      took({ type: 'Ask', i });
    },
    Receive(s, { message }, { node: i, send, took, owes }) {
      took();
      if (message.type !== 'ask') return;
      const j = message.from;
      owes({ type: 'Answer', i, j });
      if (s.vote !== null) return;
      s.vote = j;
      send(j, { type: 'yes', from: i, to: j });
      took({ type: 'Answer', i, j });
    },
  },`;

/** A counter without a key. In the mode `grudge`, it ignores Add after a refused Reset. */
folder.write({
  'adapter.cjs': `
require('node:fs').appendFileSync('pids', process.pid + '\\n');
const act = ({ x, isStuck }, { type }) =>
  type === 'Add' ? { x: isStuck ? x : Math.min(3, x + 1), isStuck } : { x: x % 3, isStuck: x === 1 && process.argv[2] === 'grudge' };
const see = (path) => ({ variables: { x: path.reduce(act, { x: 0 }).x } });
// It outlives its input, so only the runner can end it.
setInterval(() => {}, 1000);
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { path, next } = JSON.parse(line);
  console.log(JSON.stringify({ lockstep: 1, ...(path && { state: see(path), next: next.map((a) => see([...path, a])) }) }));
});`,
  ...Object.fromEntries(
    ['grudge', 'right'].map((mode) => [
      `${mode}.json`,
      JSON.stringify({ spec: 'Counter.tla', command: [process.execPath, 'adapter.cjs', mode] }),
    ]),
  ),
  ...Object.fromEntries(
    Object.entries({
      aliasing: BACKUP,
      race: BANK(false),
      atomic: BANK(true),
      serial: `${BANK(false)} concurrency: 1,`,
      network: BALLOT,
    }).map(([name, fields]) => [
      `${name}.mjs`,
      `import { liveBinding } from ${LIVE};\nexport const binding = liveBinding({ ${fields} });`,
    ]),
  ),
});

async function expectAllEnded(): Promise<void> {
  for (const pid of folder.read('pids').trim().split('\n'))
    await expect.poll(() => isAlive(Number(pid))).toBe(false);
}

async function modelOf(...argv: readonly string[]) {
  const { code, out, err } = await folder.run([...argv, '--workers', '1', '--json']);
  expect(err).toBe('');
  return { code, ...JSON.parse(out).models[0] };
}

test.each(['aliasing.mjs', 'race.mjs', 'network.mjs', 'grudge.json'])(
  'replaying the trace that conform wrote for the buggy binding %s reproduces the same divergence',
  async (file) => {
    const out = `${file}.itf.json`;
    const { divergence } = await modelOf('conform', file, '--trace-out', out);
    const { path, step, message } = divergence;
    expect(path).not.toEqual([]);
    const again = await modelOf(
      'conform',
      file,
      '--model',
      'default',
      '--mode',
      'replay',
      '--traces',
      out,
    );
    expect(again).toMatchObject({ code: 20, divergence: { path, step, message } });
  },
);

test('fixed code passes the trace that exposed its race', async () => {
  await modelOf('conform', 'race.mjs', '--trace-out', 'lost.itf.json');
  expect(await modelOf('replay', 'atomic.mjs', 'lost.itf.json')).toMatchObject({ code: 0 });
});

test('the trace of a race is replayed by its scheduler steps, and by a search if it has none', async () => {
  await modelOf('conform', 'race.mjs', '--trace-out', 'moves.itf.json');
  const written = JSON.parse(folder.read('moves.itf.json'));
  const withMoves = (moves: string | undefined) => {
    folder.write({
      'edited.itf.json': JSON.stringify({ ...written, '#meta': { ...written['#meta'], moves } }),
    });
    return folder.run(['replay', 'race.mjs', 'edited.itf.json', '--workers', '1']);
  };
  const [[pair]] = JSON.parse(written['#meta'].moves);
  const [a, b] = pair['#pair'];
  const returns = { type: 'Deposit', '#pending': 0, '#phase': 'return' };

  expect(await withMoves(undefined)).toMatchObject({ code: 20 });
  // These scheduler steps alone do not show the race, as after a change of the code.
  expect(await withMoves(JSON.stringify([[a, returns, returns, b]]))).toMatchObject({ code: 20 });
  expect(await withMoves('[[{"type":"Withdraw"}]]')).toMatchObject({ code: 21 });
  expect(await withMoves('[[1')).toMatchObject({
    code: 1,
    err: expect.stringContaining('damaged'),
  });
});

test.each([
  ['the first call', (call: object) => [[{ type: 'Pay' }, call]]],
  ['the second call', (call: object) => [[call, { type: 'Pay' }]]],
  ['a call in the same tick', (call: object) => [[{ ...call, '#pair': [call, { type: 'Pay' }] }]]],
])('the trace of a race does not pass if the binding lacks %s', async (_, legsWith) => {
  await modelOf('conform', 'race.mjs', '--trace-out', 'renamed.itf.json');
  const written = JSON.parse(folder.read('renamed.itf.json'));
  const [[pair]] = JSON.parse(written['#meta'].moves);
  const moves = JSON.stringify(legsWith(pair['#pair'][0]));
  folder.write({
    'renamed.itf.json': JSON.stringify({ ...written, '#meta': { ...written['#meta'], moves } }),
  });
  expect(await modelOf('replay', 'race.mjs', 'renamed.itf.json')).toMatchObject({
    code: 21,
    message: expect.stringContaining('the binding no longer offers Pay'),
  });
});

test('the trace of a race does not pass if it leaves the model before one of its calls', async () => {
  await modelOf('conform', 'race.mjs', '--trace-out', 'long.itf.json');
  const written = JSON.parse(folder.read('long.itf.json'));
  const [[pair]] = JSON.parse(written['#meta'].moves);
  const moves = JSON.stringify(pair['#pair'].map((call: object) => [call]));
  folder.write({
    'long.itf.json': JSON.stringify({ ...written, '#meta': { ...written['#meta'], moves } }),
    'narrow/Bank.tla': folder.read('Bank.tla').replace('Next ==', 'Empty == balance = 0\nNext =='),
    'narrow/Bank.cfg': `${folder.read('Bank.cfg')}CONSTRAINT Empty`,
    'narrow/race.mjs': folder.read('race.mjs'),
  });
  expect(await modelOf('replay', 'narrow/race.mjs', 'long.itf.json')).toMatchObject({
    code: 21,
    message: expect.stringContaining('the model or the binding excludes the trace before Deposit'),
  });
});

test('the trace of a race does not pass if the calls of the binding never overlap', async () => {
  await modelOf('conform', 'race.mjs', '--trace-out', 'copied.itf.json');
  folder.write({
    'copied.mjs': `import { liveBinding } from ${LIVE};
export default liveBinding({ spec: 'Bank.tla', create: () => ({ balance: 0 }), copy: (s) => ({ ...s }), concurrency: 1,
  handlers: { Deposit: (s) => void (s.balance < 2 && s.balance++) }, read: (s) => s });`,
  });
  expect(await modelOf('replay', 'copied.mjs', 'copied.itf.json')).toMatchObject({
    code: 21,
    message: expect.stringContaining('the calls of this binding never overlap'),
  });
});

test('the calls of a race are replayed one after the other if they can no longer overlap', async () => {
  await modelOf('conform', 'race.mjs', '--trace-out', 'serial.itf.json');
  expect(await modelOf('replay', 'serial.mjs', 'serial.itf.json')).toMatchObject({
    code: 0,
    transitions: 2,
  });
});

test('the scheduler steps of a race are replayed even if the trace does not call it a race', async () => {
  await modelOf('conform', 'race.mjs', '--trace-out', 'plain.itf.json');
  folder.write({ 'plain.itf.json': folder.read('plain.itf.json').replace('in a race, ', '') });
  expect((await modelOf('replay', 'race.mjs', 'plain.itf.json')).divergence.step).toContain(
    'db.set(1)',
  );
});

test('the replay of a trace without a race says that calls did not overlap', async () => {
  const file = trace('deposits.json', [{ balance: 0 }, { balance: 1 }, { balance: 2 }]);
  expect(await modelOf('replay', 'race.mjs', file)).toMatchObject({
    code: 0,
    transitions: 2,
    live: { notTried: expect.arrayContaining([expect.stringContaining('overlapping calls')]) },
  });
});

test('code that runs as a child process can replay generated traces, and the process is ended afterwards', async () => {
  const { code, out } = await folder.run([
    'replay',
    'right.json',
    '--runs',
    '2',
    '--depth',
    '6',
    '--workers',
    '1',
  ]);
  expect([code, out]).toEqual([0, expect.stringContaining('2 traces from embedded')]);
  const binding = liveBinding({ spec: 'Counter.tla', command: [process.execPath, 'adapter.cjs'] });
  await expect(expectReplay(binding, counts('skips.json', 0, 2), { root })).rejects.toThrow(
    'no step leads to state 2',
  );
  await expectAllEnded();
});

describe('an async object', () => {
  const binding = liveBinding({
    ...counter,
    handlers: both(async (c, a) => step(await Promise.resolve(c), a)),
  });
  replayTests(
    test.concurrent,
    binding,
    [counts('round.json', 0, 1, 2, 3, 0, 1), counts('short.json', 0, 1)],
    { root },
  );

  test('if async code correctly refuses an illegal step in a TLC trace, replay reports that step and the TLA+ guard that forbids it', async () => {
    folder.write({
      'early.out':
        'Error: The behavior up to this point is:\nState 1: <Initial predicate>\nx = 0\n\nState 2: <Reset line 6, col 10 to line 6, col 24 of module Counter>\nx = 0\n',
    });
    const refusal = await expectRefusal(binding, join(root, 'early.out'), { root });
    expect(refusal).toMatchObject({ stateNumber: 2, step: 'Reset', specGuard: { text: 'x = 3' } });
  });
});

test('replaying a trace catches a counter object that stops working after its first reset', async () => {
  const binding = liveBinding({
    spec: 'Counter.tla',
    create: () => Object.assign(counter.create(), { isWorn: false }),
    read: ({ x }) => ({ x }),
    key: () => '',
    handlers: both((c: { isWorn: boolean } & Counter, { type }) => {
      if (c.isWorn) return;
      c.isWorn = type === 'Reset' && c.x === 3;
      step(c, { type });
    }),
  });
  await expect(
    expectReplay(binding, counts('twice.json', 0, 1, 2, 3, 0), { root }),
  ).rejects.toThrow('the specification takes Add here, the code does not; this is state 5');
});

describe('a choice that the code never takes', () => {
  const binding = liveBinding({
    spec: 'Pick.tla',
    create: () => ({ x: 0, picks: 0 }),
    handlers: {
      Pick: (s) => s.picks < 2 && s.x === 0 && Object.assign(s, { x: 1, picks: s.picks + 1 }),
      Drop: (s) => s.picks < 2 && Object.assign(s, { x: 0 }),
    },
    read: (s) => s,
  });
  const other = trace('other.json', [
    { x: 0, picks: 0 },
    { x: 2, picks: 1 },
  ]);

  test('if the code makes a legal choice other than the trace\'s, replay stops with "This is not a divergence"', async () => {
    const message =
      /allows Pick, the step to state 2 of the trace .*, but the code chooses another result.*This is not a divergence/s;
    await expect(expectReplay(binding, other, { root })).rejects.toThrow(message);
    await expect(expectRefusal(binding, other, { root })).rejects.toThrow(message);
  });

  test('replay fails with an explanation if a trace starts in an initial state that the specification allows but the code does not start in', async () => {
    const nine = trace('nine.json', [
      { x: 9, picks: 0 },
      { x: 0, picks: 0 },
    ]);
    await expect(expectReplay(binding, nine, { root })).rejects.toThrow('may start in state 1');
  });
});

describe.each(['', "replay: 'recorded',"])('the trace of a finding (%s)', (mode) => {
  test.each([
    ['race', 'const n = await s.balance; if (n < 2) s.balance = n + 1;', 20, 'no serial order'],
    [
      'hang',
      'if (s.balance < 2) s.balance += 1; await new Promise(() => {});',
      21,
      'only a search can show',
    ],
  ])('does not pass a replay: %s', async (name, body, code, message) => {
    const file = `${name}${mode.length}.mjs`;
    const options = `spec: 'Bank.tla', ${mode} create: () => ({ balance: 0 }), handlers: { async Deposit(s) { ${body} } }, read: (s) => s`;
    folder.write({
      [file]: `import { liveBinding } from ${LIVE};\nexport const bank = liveBinding({ ${options} });`,
    });
    expect((await folder.run(['conform', file, '--trace-out', `${file}.itf.json`])).code).toBe(20);

    const written = JSON.parse(folder.read(`${file}.itf.json`));
    // Earlier releases wrote only the description, and a new trace must not depend on it.
    for (const lacking of [{}, { needs: undefined }, { description: undefined }]) {
      const meta = { ...written['#meta'], ...lacking };
      folder.write({ 'saved.itf.json': JSON.stringify({ ...written, '#meta': meta }) });
      expect(await folder.run(['replay', file, 'saved.itf.json'])).toMatchObject({
        code,
        out: expect.stringContaining(message),
      });
    }
  });
});
