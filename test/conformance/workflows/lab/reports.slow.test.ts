/** What `lockstep lab` tells a student: the faulty line, the failing part, and no false alarm. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder } from '../../cli/support.ts';
import { realToolchain } from '../../engines/real.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const RAFT = read('stand-in/whole-log/raft.go');

type Edit = readonly [old: string | RegExp, now: string];

let folder: Folder;
beforeEach((ctx) => {
  folder = new Folder();
  return realToolchain(ctx, 'go');
});
afterEach(() => folder.remove());

/** Runs the edited Raft. In `out`, the line with the comment `// here` has the number HERE. */
async function lab(edits: readonly Edit[], words: readonly string[], more = '') {
  const text = edits.reduce((source, [old, now]) => {
    expect(source).toMatch(old);
    return source.replace(old, now);
  }, RAFT);
  folder.write({
    'go.mod': 'module course\n\ngo 1.22\n',
    'labrpc/labrpc.go': read('stand-in/labrpc/labrpc.go'),
    'raft/raft.go': text,
    'raft/more.go': `package raft\n${more}`,
  });
  const line = text.split('\n').findIndex((one) => one.includes('// here')) + 1;
  const { code, out, err } = await folder.run(['lab', ...words]);
  return { code, err, out: out.replaceAll(`raft.go:${line})`, 'raft.go:HERE)') };
}

const schedule = (steps: string) => ['--schedule', `nodes 3; ${steps}`];
const inHandler = (code: string): Edit => [/(func \(rf \*Raft\) Append.*)/, `$1\n${code}`];
const ELECTION = 'timer n1; deliver n1>n2 1; deliver n2>n1 1';
const FIRST_COMMIT = `${ELECTION}; submit n1; deliver n1>n2 3; deliver n2>n1 2`;
const SECOND_LEADER = 'timer n2; deliver n2>n3 1; deliver n3>n2 1';
const SECOND_COMMIT = `${SECOND_LEADER}; submit n2; deliver n2>n3 3; deliver n3>n2 2`;
const NO_POSTPONING: Edit = [/(return\n\t\}\n)\trf.postpone\(\)\n/, '$1'];

describe('the report names the function of the wrong step', () => {
  it.for<readonly [string, readonly Edit[], string, RegExp]>([
    [
      'a late request shortens the log',
      [[/if n := len\(args.Log\);.*/, '{']],
      `${FIRST_COMMIT}; deliver n1>n2 2; ${SECOND_COMMIT}`,
      /n2: drops c1, log \[\].*step 7: n2 drops c1, .*\n +in Append \(/s,
    ],
    [
      'a follower does not save its log',
      [[/(rf.log = args.Log)\s+rf.persist\(\)/, '$1']],
      `${FIRST_COMMIT}; restart n2; ${SECOND_COMMIT}`,
      /n2 changes its log\n +in Append \(.*\n.*n2 restarts with another log/,
    ],
    [
      'a server votes twice',
      [[' && (rf.vote == 0 || rf.vote == args.From+1)', '']],
      `${ELECTION}; timer n3; deliver n3>n2 1; deliver n2>n3 1`,
      /n2 is asked for a second vote in term 1\n +in Vote \(/,
    ],
    [
      'a server votes for an older log',
      [['&& isFresh', '&& (isFresh || true)']],
      `${FIRST_COMMIT}; timer n3; timer n3; deliver n3>n2 2; deliver n2>n3 1; heal`,
      /n2 must refuse n3, whose log is older\n +in Vote \(/,
    ],
    [
      'a leader does not step down',
      [['rf.term, rf.vote, rf.leads = term, 0, false', 'rf.term, rf.vote = term, 0']],
      `${ELECTION}; ${SECOND_LEADER}; deliver n2>n1 2`,
      /n1 stays leader, although it adopts term 2\n +in Vote \(/,
    ],
    [
      'a heartbeat does not postpone the election',
      [NO_POSTPONING],
      'heal on one clock',
      /\.\.\.\n.*hears from n\d for the last time\n +in Append \(/s,
    ],
  ])('if %s', async ([, edits, steps, text]) => {
    expect(await lab(edits, schedule(steps))).toMatchObject({
      code: 12,
      out: expect.stringMatching(text),
    });
  });
});

it('a delayed goroutine is shown at its line', async () => {
  const { out } = await lab(
    [['applyCh <- message', 'go func() { applyCh <- message }() // here']],
    ['--runs', '30'],
  );
  expect(out).toContain('one goroutine is delayed in applyForEver (raft.go:HERE)');
});

describe('a deadlock is shown with the line that took the lock', () => {
  const leak = inHandler('if args.Term < rf.term {\nrf.mu.Lock() // here\nreturn\n}');
  const withoutLock: Edit = [/(GetState.*\n).*\n.*\n/, '$1'];
  const polling: Edit = [
    'go rf.tickForEver()',
    '$&\ngo func() { for range time.Tick(time.Second) {} }()',
  ];
  const wrapper: Edit = ['rf.mu.Lock() // here', 'rf.lock() // here'];

  it.for<readonly [string, readonly Edit[]]>([
    ['if GetState is blocked', [leak]],
    ['if GetState takes no lock', [leak, withoutLock]],
    ['if another timer keeps firing', [leak, withoutLock, polling]],
    ['if a helper takes the lock', [leak, wrapper]],
  ])('%s', async ([, edits]) => {
    const steps = `${ELECTION}; timer n3; timer n3; deliver n1>n3 2; timer n3; timer n3`;
    const { out } = await lab(edits, schedule(steps), 'func (rf *Raft) lock() { rf.mu.Lock() }');
    expect(out).toMatch(/NoExceptions is violated.*deadlock: /s);
    expect(out).toContain('a lock is still held that was taken in Append (raft.go:HERE)');
    expect(out).toContain('1 goroutine is waiting for a lock in tickForEver');
  });
});

it('a server that only its applier has left is shown as blocked', async () => {
  const { out } = await lab(
    [['applyCh <- message', 'var own sync.Mutex\nown.Lock()\nown.Lock() // here\n$&']],
    schedule('heal on one clock'),
  );
  expect(out).toMatch(/is blocked:.*waiting for a lock in applyForEver \(raft.go:HERE\)/s);
});

it('a saved schedule has exact timers, unless it needs late ones and says so', async () => {
  const more = `import "time"
    func nap() { start := time.Now(); time.Sleep(1); if time.Since(start) > 1 { panic("late") } }`;
  const run = (words: readonly string[]) => lab([inHandler('nap()')], words, more);
  const [, found = ''] = /--schedule "(.*)"/.exec((await run(['--runs', '1'])).out) ?? [];
  expect(found).toMatch(/^nodes \d; late timers; /);
  expect(await run(['--schedule', found])).toMatchObject({ code: 12 });
  expect(await run(['--schedule', found.replace('late timers; ', '')])).toMatchObject({ code: 0 });
});

it('an exit that the copy does not replace is reported with its line', async () => {
  const edits = [inHandler('quit(2)')];
  const { out } = await lab(edits, schedule('heal'), 'import system "os"\nvar quit = system.Exit');
  expect(out).toMatch(/os.Exit was called.*\n +at raft\.go:\d+ .*Append/);
});

it('a second Unlock is reported with its line', async () => {
  const { code, out } = await lab([inHandler('rf.mu.Unlock()')], schedule('heal'));
  expect(out).toMatch(/unlock of unlocked mutex\n +at raft\.go:\d+ .*Append/);
  expect(code).toBe(12);
});

describe('a correct Raft passes', () => {
  const heartbeatIf = (condition: string): readonly Edit[] => [
    [/time.Sleep\(time.Duration\(80.*/, 'start := time.Now()\ntime.Sleep(100 * time.Millisecond)'],
    ['if rf.leads {\n\t\t\trf.replicate()', `if rf.leads {\nif ${condition} { rf.replicate() }`],
  ];

  it.for([
    'time.Since(start) > 100*time.Millisecond',
    'time.Now().After(start.Add(100 * time.Millisecond))',
    'time.Now().UnixNano()-start.UnixNano() > 100e6',
  ])('if its heartbeat needs `%s`', async (condition) => {
    expect(await lab(heartbeatIf(condition), schedule('heal on one clock'))).toMatchObject({
      code: 0,
    });
  });

  it('if it takes timers from a pool', async () => {
    const more = `import ("sync"; "time")
      var timers = sync.Pool{New: func() any { return time.NewTimer(time.Hour) }}
      func nap() { t := timers.Get().(*time.Timer); defer timers.Put(t); t.Reset(1); <-t.C }`;
    expect(await lab([inHandler('nap()')], ['--runs', '3', '--no-snapshots'], more)).toMatchObject({
      code: 0,
    });
  });

  it('if a call waits for a lock of an unreachable peer', async () => {
    const edits: readonly Edit[] = [
      ['changed  *sync.Cond', '$&\nlines [7]sync.Mutex'],
      ['go rf.tickForEver()', '$&\nfor i := range peers { go rf.greet(i); go rf.greet(i) }'],
    ];
    const more = `func (rf *Raft) Ping(_ *Reply, _ *Reply) {}
      func (rf *Raft) greet(peer int) {
        rf.lines[peer].Lock()
        defer rf.lines[peer].Unlock()
        for !rf.peers[peer].Call("Raft.Ping", &Reply{}, &Reply{}) {}
      }`;
    const steps = 'wait n1 for 40000; wait n1 for 40000; heal on one clock without n3';
    expect(await lab(edits, schedule(steps), more)).toMatchObject({ code: 0 });
  });
});

it.for([
  [
    'the servers share a timer',
    'import "time"\nvar t *time.Timer\nfunc fail() { if t == nil { t = time.NewTimer(1) }; t.Reset(1); <-t.C }',
    'the nodes share a timer',
  ],
  [
    'its process is killed',
    'import "os"\nfunc fail() { own, _ := os.FindProcess(os.Getpid()); own.Kill(); select {} }',
    'killed',
  ],
] as const)('the Raft is not blamed if %s', async ([, more, text]) => {
  const { code, err } = await lab([inHandler('fail()')], schedule('heal'), more);
  expect(err).toMatch(new RegExp(`the Raft was not judged: .*${text}`, 's'));
  expect(code).toBe(151);
});

it('a stack overflow is a bug of the Raft', async () => {
  const more =
    'import "runtime/debug"\nfunc init() { debug.SetMaxStack(1e6) }\nfunc deep() { deep() }';
  expect(await lab([inHandler('deep()')], schedule('heal'), more)).toMatchObject({ code: 12 });
});

it('--prints has the output of global loggers, in its order', async () => {
  const more = `import ("log"; "os")
    var a, b = log.New(os.Stderr, "", 0), log.New(os.Stdout, "", 0)
    func say() { a.Print("one"); b.Print("two"); a.Print("three") }`;
  const words = [...schedule(`${ELECTION}; deliver n1>n2 2`), '--prints', 'out.txt'];
  await lab([inHandler('say()')], words, more);
  expect(folder.read('out.txt')).toBe('one\ntwo\nthree\n');
});

describe('each part gets a verdict', () => {
  const NO_START: Edit = [
    /(func \(rf \*Raft\) Start.*\n)[\s\S]*?\n\}/,
    '$1_ = slices.Clip(rf.log)\nreturn -1, -1, true\n}',
  ];
  const NO_PERSIST: Edit = ['*rf.disk = rf.Persister', '// Your code here.'];
  const UNSAVED_LOG: Edit = [/(rf.log = args.Log)\s+rf.persist\(\)/, '$1'];
  const NO_COMMIT: Edit = ['2*copies >', '0*copies >'];
  // Start still sends entries, so only an idle cluster shows this.
  const SILENT_LEADER: readonly Edit[] = [
    ['if rf.leads {\n\t\t\trf.replicate()', 'if rf.leads {\nif len(rf.log) > 0 { rf.replicate() }'],
  ];

  it.for<readonly [string, readonly Edit[], string, number]>([
    ['parts A to C', [], 'passed passed passed missing', 21],
    ['parts A and B', [NO_PERSIST], 'passed passed missing missing', 21],
    ['part A', [NO_START, NO_PERSIST], 'passed missing missing missing', 21],
    ['a wrong part A', [NO_START, NO_POSTPONING], 'failed missing undecided missing', 12],
    ['a part B that commits nothing', [NO_COMMIT], 'passed failed undecided missing', 12],
    ['a wrong part C', [UNSAVED_LOG], 'passed passed failed missing', 12],
    ['a leader that is silent without entries', SILENT_LEADER, 'failed passed passed missing', 12],
  ])('with %s', async ([, edits, verdicts, expected]) => {
    const { code, out } = await lab(edits, ['--runs', '12', '--json']);
    const { parts } = JSON.parse(out).models[0].kit;
    expect(parts.map(({ verdict }: { verdict: string }) => verdict).join(' ')).toBe(verdicts);
    expect(code).toBe(expected);
  });

  it('a bug in a snapshot that no step asks for belongs to part D', async () => {
    const more = `var SnapshotValid bool
func (rf *Raft) Snapshot(index int, data []byte) {
if index%10 == 9 { panic(len(data)) }
}`;
    const { out } = await lab([], ['--runs', '12'], more);
    expect(out).toMatch(/Part B .*: passed.*\nPart C .*: passed.*\nPart D .*: violates NoExc/);
  });

  it('a missing part needs the option that leaves it out, and the pass names its parts', async () => {
    expect((await lab([NO_PERSIST], ['--runs', '3'])).out).toMatch(
      /add this to the command:\n +--no-restarts --no-snapshots\n/,
    );
    const { code, out } = await lab(
      [NO_PERSIST],
      ['--runs', '3', '--no-restarts', '--no-snapshots'],
    );
    expect(out).toMatch(/Part C +persistence: not tested.*TESTED +Only parts A and B passed/s);
    expect(code).toBe(0);
  });
});
