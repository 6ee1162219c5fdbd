/** `lockstep lab` on a stand-in with the lab's interface, in the layouts of several years. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Folder } from '../../cli/support.ts';
import { realToolchain } from '../../engines/real.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const RAFT = read('stand-in/raft/raft.go');
const TYPES = read('stand-in/raft/types.go');
const INNER = `//go:build go1.22\n\n${read('../../../../conformance/workflows/init/templates/raft-go/raft.go')}`;
const COMMON = {
  'src/labrpc/labrpc.go': read('stand-in/labrpc/labrpc.go'),
  'src/inner/raft.go': INNER,
};
const MODULE = {
  ...COMMON,
  'src/go.mod': 'module course\n\ngo 1.15\n',
  'src/raft/raft.go': RAFT,
  'src/raft/types.go': TYPES,
};

const SHARED_LOOP_VARIABLE = `package raft
func init() {
	var seen []*int
	for i := 0; i < 2; i++ { seen = append(seen, &i) }
	if seen[0] != seen[1] { panic("the language version has changed") }
}`;

const LAYOUTS = {
  'an old module': { ...MODULE, 'src/raft/old.go': SHARED_LOOP_VARIABLE },
  'relative imports and GOPATH, saved on Windows': {
    ...COMMON,
    'src/raft/raft.go': `\uFEFF${RAFT.replace('course/labrpc', '../labrpc').replace('course/inner', 'inner').replaceAll('\n', '\r\n')}`,
    'src/raft/types.go': TYPES,
    'src/raft/old.go': SHARED_LOOP_VARIABLE,
  },
  'raft1 behind an interface': {
    ...COMMON,
    'src/go.mod': 'module course\n\ngo 1.22\n',
    'src/raftapi/types.go': `${TYPES.replace('package raft', 'package raftapi')}
      type Raft interface { Start(any) (int, int, bool); GetState() (int, bool); Snapshot(int, []byte) }`,
    'src/raft1/raft.go': RAFT.replace('import (', 'import ("course/raftapi"')
      .replace(') *Raft {', ') raftapi.Raft {')
      .replace(/\b(ApplyMsg|Persister)\b/g, 'raftapi.$1'),
  },
};

const READER = `package raft
import "strconv"
func (rf *Raft) LockstepLog(entry func(term int, command interface{})) (int, int, bool) {
	for _, e := range rf.inner.Log {
		number, _ := strconv.Atoi(e.Command)
		entry(e.Term, number)
	}
	return 0, rf.inner.CommitIndex, rf.inner.Role == "candidate"
}`;

let folder: Folder;
beforeEach((ctx) => {
  folder = new Folder();
  return realToolchain(ctx, 'go');
});
afterEach(() => {
  vi.unstubAllEnvs();
  folder.remove();
});

it.for(Object.entries(LAYOUTS))(
  'a correct Raft passes in %s, and its folder stays the same',
  async ([, files]) => {
    folder.write(files);
    const before = folder.list();
    const { code, out } = await folder.run(['lab', '--runs', '6', '--json']);
    expect(JSON.parse(out)).toMatchObject({ models: [{ kit: { findings: [] } }] });
    expect(code).toBe(0);
    expect(folder.list()).toEqual(before);
    for (const [name, text] of Object.entries(files)) expect(folder.read(name)).toBe(text);
  },
);

const ELECTION = 'nodes 3; timer n1; deliver n1>n2 1; deliver n2>n1 2';
const FIRST_COMMAND = `${ELECTION}; submit n1; deliver n1>n2 4; deliver n2>n1 4; wait n1`;

it.for([
  [
    'locks',
    `${ELECTION}; submit n1; submit n1; compact n1; heal`,
    'deadlock: Snapshot does not return',
  ],
  ['replays', `${FIRST_COMMAND}; compact n1; restart n1; heal`, 'got index 1 after index 1'],
  ['old-snapshot', `${FIRST_COMMAND}; compact n1; heal`, 'moves the service backwards'],
  ['wrong-index', FIRST_COMMAND, 'but Start returned index 0'],
] as const)('the bug "%s" is reported', async ([bug, schedule, text]) => {
  vi.stubEnv('LAB_BUG', bug);
  folder.write(MODULE);
  expect(await folder.run(['lab', '--schedule', schedule])).toMatchObject({
    code: 12,
    out: expect.stringContaining(text),
  });
});

it('a Raft may continue after a restart where it stopped, but only without snapshots', async () => {
  vi.stubEnv('LAB_BUG', 'continues');
  folder.write(MODULE);
  const argv = ['lab', '--schedule', `${FIRST_COMMAND}; restart n1; heal`];
  expect(await folder.run(argv)).toMatchObject({
    code: 12,
    out: expect.stringContaining('got index 2 after index 0'),
  });
  expect(await folder.run([...argv, '--no-snapshots'])).toMatchObject({ code: 0 });
});

it('log.Fatal is reported with its line, and the suggested command repeats it with the same random numbers', async () => {
  vi.stubEnv('LAB_BUG', 'fatal');
  folder.write(MODULE);
  const line = RAFT.split('\n').findIndex((text) => text.includes('log.Fatalf')) + 1;
  const first = await folder.run([
    'lab',
    'src/raft',
    '--no-restarts',
    '--schedule',
    ELECTION,
    '--prints',
    'first.txt',
  ]);
  expect(first.out).toContain('no RequestVote, please');
  expect(first.out).toContain(`at raft.go:${line} `);
  const [, words = '', schedule = ''] =
    /To repeat it:\n.* (lab src\/raft --no-restarts --schedule) "(.*)"/.exec(first.out) ?? [];
  expect(await folder.run([...words.split(' '), schedule, '--prints', 'second.txt'])).toMatchObject(
    { code: 12 },
  );
  expect(folder.read('first.txt')).toMatch(/^(server \d draws \d+\n){3}.*please\n$/);
  expect(folder.read('second.txt')).toBe(folder.read('first.txt'));
});

it('a reader adds the rules about logs, and the verdict names an accepted rule', async () => {
  const forgetful = INNER.replace(/(Entry\{r.Term, command\}\))\s+r.save\(r.Disk\)/, '$1');
  folder.write({ ...MODULE, 'src/inner/raft.go': forgetful, 'reader.go': READER });
  const argv = [
    'lab',
    '--reader',
    'reader.go',
    '--level',
    'steps',
    '--schedule',
    `${ELECTION}; submit n1; restart n1`,
  ];
  expect((await folder.run(argv)).out).toMatch(
    /RestartKeepsLog is violated[\s\S]*add --accept broken=RULE/,
  );
  const accepted = await folder.run([...argv, '--accept', 'broken=RestartKeepsLog']);
  expect(accepted).toMatchObject({
    code: 0,
    out: expect.stringContaining('the code breaks RestartKeepsLog'),
  });
});

it.for([
  ['var x int = ""', /does not compile:\n.*extra\.go:2/],
  ['func (rf *Raft) LockstepLog() {}', /does not have the lab's interface:[\s\S]*want LockstepLog/],
] as const)("the compiler's message about `%s` is shown", async ([line, message]) => {
  folder.write({ ...MODULE, 'src/raft/extra.go': `package raft\n${line}` });
  const { code, err } = await folder.run(['lab']);
  expect(err).toMatch(message);
  expect(code).toBe(151);
});
