/** The parts of `lockstep lab` that need no Go. */
import { afterAll, expect, it } from 'vitest';
import { edited } from '../../../../conformance/workflows/lab/edits.ts';
import { findLayout } from '../../../../conformance/workflows/lab/layout.ts';
import { progressOf, serviceFor } from '../../../../conformance/workflows/lab/service.ts';
import { Folder } from '../../cli/support.ts';

const RAFT =
  'package raft\n// import "old/labrpc"\nimport "6.5840/labrpc"\nfunc Make() {}\nfunc (rf *Raft) GetState() {}';
const folder = new Folder();
folder.write({
  'one/src/go.mod': 'module "6.5840"\r\nreplace a => ../a\r\nreplace b => ./b',
  'one/src/labrpc/labrpc.go': '',
  'one/src/raft/raft.go': RAFT,
  'one/src/raft-backup/raft.go': RAFT,
  'two/raft/raft.go': RAFT,
});
afterAll(() => folder.remove());

it.for(['one', 'one/src', 'one/src/raft'])('the solution is found from %s', (start) => {
  expect(findLayout(folder.path, start)).toMatchObject({
    raft: expect.stringMatching(/one\/src\/raft$/),
    module: '6.5840',
    manifest: expect.stringMatching(/a => "\/.*\/one\/a"\s+replace b => \.\/b/),
  });
});

it.for([
  ['.', 'There are 3 solutions'],
  ['three', 'There is no folder three'],
  ['one/src/labrpc', 'There is no solution'],
  ['two', 'imports "6.5840/labrpc", but that folder is missing'],
  ['one --level steps', 'needs --reader'],
  ['one --reader one/src/go.mod', 'has no method LockstepLog'],
  ['one --prints out.txt', 'needs --schedule'],
  ['one --accept broken=Progres', 'not a rule'],
] as const)('lab %s is refused', async ([words, message]) => {
  expect(await folder.run(['lab', ...words.split(' ')])).toMatchObject({
    code: 1,
    err: expect.stringContaining(message),
  });
});

const SNAPSHOT =
  'SnapshotValid bool\nfunc (rf *Raft) Snapshot(i int, s []byte) { trim() }\nfunc (rf *Raft) CondInstallSnapshot() {}';

it.for([
  ['2020', SNAPSHOT, '', [false, false, true]],
  ['2021', SNAPSHOT, 'r.Snapshot(); r.CondInstallSnapshot()', [true, true, true]],
  ['2022', SNAPSHOT, 'r.Snapshot(); r.CondInstallSnapshot(); ingestSnap()', [true, true, false]],
  ['2023', SNAPSHOT, 'r.Snapshot(); ingestSnap() // r.CondInstallSnapshot()', [true, false, false]],
  [
    '2023 before part D',
    SNAPSHOT.replace('trim()', '// later\n'),
    'r.Snapshot(); ingestSnap()',
    [false, false, true],
  ],
] as const)(
  'the service follows the tests of %s',
  ([, raft, tests, [snapshots, asksToInstall, isLenient]]) => {
    const sources = new Map(
      Object.entries({ 'raft.go': raft, 'config.go': `make_config(); ${tests}` }),
    );
    expect(serviceFor(sources, true)).toMatchObject({ snapshots, asksToInstall, isLenient });
  },
);

it.for([
  'for i := 0; i < 3; i++ {',
  'for range ticks {',
  'for x != (T{}) {',
  'format := T{',
  'print("log.Fatal(", `\nfor {\n`) // os.Exit(1)',
  'rf.log.Fatal()',
])('the copy keeps %s', (line) => {
  const layout = findLayout(folder.path, 'one');
  const source = `package raft\nimport "log"\n${line}\n`;
  expect(edited(source, layout.raft, layout, '')).toBe(source);
});

const start = (body: string) =>
  `func (rf *Raft) Start(command interface{}) (int, int, bool) {\n${body}\n}\n`;
const EMPTY_PERSIST = 'func (rf *Raft) persist() {\n\t// rf.persister.Save(state, nil)\n}\n';

it.for([
  ['the skeleton', start('\t// the command\n\treturn -1, -1, true') + EMPTY_PERSIST, false],
  ['a stub', start('\tDPrintf("%v", command)\n\t_ = command') + EMPTY_PERSIST, false],
  ['a solution', `${start('\tadd(command)')}func (rf *Raft) persist() { store() }`, true],
  [
    'unformatted code',
    `${start('if dead {\nreturn\n}\nadd(command)')}func f() { p.Save(a) }`,
    true,
  ],
  ['other helpers', `${start('\tadd(command)')}${EMPTY_PERSIST}func f() { p.Save(a, b) }`, true],
  ['code of an unknown shape', 'func (n *Node) Start(c any) (int, int, bool) { return n.x }', true],
] as const)('the written parts of %s are recognized', ([, text, isWritten]) => {
  for (const saved of [text, text.replaceAll('\n', '\r\n')])
    expect(
      progressOf(
        new Map([
          ['raft.go', saved],
          ['config.go', 'func f() { p.Save(a, b) }'],
        ]),
      ).written,
    ).toMatchObject({ commands: isWritten, restarts: isWritten });
});

const snapshot = (body: string) =>
  `SnapshotValid bool\nfunc (rf *Raft) Snapshot(index int, data []byte) {\n${body}\n}`;

it.for([
  ['rf.mu.Lock()\n\tdefer rf.mu.Unlock()', false, false],
  ['rf.trim(index)', true, false],
  ['rf.save(index, data)', true, true],
  ['if index < 0 {\n\treturn\n}\nrf.save(data)', true, true],
  ['DPrintf("x"); rf.save(index, data)', true, true],
] as const)(
  'part D is tested if Snapshot uses a parameter, and can pass if it uses its data: %j',
  ([body, isBegun, isWritten]) => {
    expect(progressOf(new Map([['raft.go', snapshot(body)]]))).toMatchObject({
      begun: { snapshots: isBegun },
      written: { snapshots: isWritten },
    });
  },
);

it('a stub in a file that Go does not build hides no part', () => {
  const sources = new Map([
    ['old.go', `//go:build ignore\n${snapshot('')}\n${start('')}${EMPTY_PERSIST}`],
    [
      'raft.go',
      `${snapshot('save(data)')}\n${start('add(command)')}func (rf *Raft) persist() { f() }`,
    ],
  ]);
  expect(progressOf(sources).written).toEqual({ commands: true, restarts: true, snapshots: true });
});

it.for([
  ['last := time.Now().UnixNano()', 'LabLate'],
  ['rand.NewSource(time.Now().UnixNano() + int64(me))', undefined],
  ['seed := time.Now().UnixNano()', undefined],
  ['timeout := 300 + time.Now().UnixNano()%300', 'LabNoisy'],
] as const)('Unix time is made less exact, except for a seed: %s', ([line, shim]) => {
  const layout = findLayout(folder.path, 'one');
  const text = edited(`package raft\n${line}`, layout.raft, layout, '');
  expect(text.match(/Lab(Late|Noisy)/g)?.join()).toBe(shim);
});
