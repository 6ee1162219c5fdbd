/**
 * `lockstep init --from` writes a project that compiles, reports each unwritten action, and passes
 * once all are written.
 */
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { AnyBinding } from '../../../../conformance/runner/compare/binding.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { compiled } from '../../cli/compile.ts';
import { Folder } from '../../cli/support.ts';

const SPEC = `---- MODULE FairLock ----
EXTENDS Sequences
CONSTANT Client
VARIABLES holder, waiting
Init == holder = {} /\\ waiting = <<>>
Queued(c) == \\E i \\in DOMAIN waiting : waiting[i] = c
Acquire(c) == /\\ c \\notin holder /\\ ~ Queued(c)
              /\\ IF holder = {} THEN holder' = {c} /\\ UNCHANGED waiting ELSE waiting' = Append(waiting, c) /\\ UNCHANGED holder
Release(c) == /\\ c \\in holder
              /\\ IF waiting = <<>> THEN holder' = {} /\\ UNCHANGED waiting ELSE holder' = {Head(waiting)} /\\ waiting' = Tail(waiting)
Next == \\E c \\in Client : Acquire(c) \\/ Release(c)
====
`;
const CONFIG = 'CONSTANT Client = {c1, c2, c3}\nINIT Init\nNEXT Next\n';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

async function compare(project: string): Promise<string> {
  const root = join(folder.path, project);
  const exported: Readonly<Record<string, AnyBinding>> = await import(join(root, 'binding.ts'));
  const [binding] = Object.values(exported);
  if (binding === undefined) throw new Error('the project exports no binding');
  return expectLockstep(binding, { root }).then(
    ({ claim }) => claim,
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
}

const FIRST =
  /^fair-lock\/default: Acquire is not written yet: the specification takes Acquire\(c1\) here, the code does not\./;

test('a project generated from a specification passes its conformance check only once every action stub is implemented', async () => {
  folder.write({ 'FairLock.tla': SPEC, 'FairLock.cfg': CONFIG });
  const { code, err } = await folder.run(['init', 'p', '--from', 'FairLock.tla']);
  expect([code, err]).toEqual([0, '']);
  const files = ['binding.ts', 'src/fair-lock.ts', 'test/fair-lock.test.ts', 'types.ts'];
  expect(compiled(join(folder.path, 'p'))).toEqual({ files, complaints: [] });
  expect(await compare('p')).toMatch(FIRST);
  const written = folder.read('p/src/fair-lock.ts');
  const acquire = `if (state.holder.includes(c) || state.waiting.includes(c)) return undefined;
  return state.holder.length === 0 ? { ...state, holder: [c] } : { ...state, waiting: [...state.waiting, c] };`;
  const release = `if (!state.holder.includes(c)) return undefined;
  return { holder: state.waiting.slice(0, 1), waiting: state.waiting.slice(1) };`;
  const first = written.replace("return notWritten('Acquire', state, c);", acquire);
  folder.write({
    'q/src/fair-lock.ts': first,
    'r/src/fair-lock.ts': first.replace("return notWritten('Release', state, c);", release),
  });
  for (const project of ['q', 'r'])
    for (const file of ['binding.ts', 'types.ts', 'spec/FairLock.tla', 'spec/FairLock.cfg'])
      folder.write({ [`${project}/${file}`]: folder.read(`p/${file}`) });
  expect(await compare('q')).toContain(
    'Release is not written yet: the specification takes Release(c1) here',
  );
  expect(await compare('r')).toMatch(/take the same steps.* all 16 reachable states/);
});

describe('with --live', () => {
  const acquire = `if (this.holder.includes(c) || this.waiting.includes(c)) return;
    if (this.holder.length === 0) this.holder = [c];
    else this.waiting = [...this.waiting, c];`;
  const release = `if (!this.holder.includes(c)) return;
    [this.holder, this.waiting] = [this.waiting.slice(0, 1), this.waiting.slice(1)];`;

  test.each([
    ['no method', [], FIRST],
    ['one method', [acquire], /Release is not written yet.*code: \S*src\/fair-lock\.ts:\d+/s],
    ['both methods', [acquire, release], /take the same steps.* all 16 reachable states/],
    [
      'a missing guard',
      [acquire.replace('this.holder.includes(c) || ', ''), release],
      /FairLock\.tla:7: c \\notin holder/,
    ],
  ])(
    'a class generated from a specification passes its conformance check only once all method stubs are filled in correctly (%s)',
    async (_, bodies, report) => {
      folder.write({ 'FairLock.tla': SPEC, 'FairLock.cfg': CONFIG });
      expect(await folder.run(['init', 'p', '--from', 'FairLock.tla', '--live'])).toMatchObject({
        code: 0,
        err: '',
      });
      const code = bodies.reduce(
        (text, body) => text.replace(/notWritten\('\w+', c\);/, body),
        folder.read('p/src/fair-lock.ts'),
      );
      folder.write({ 'p/src/fair-lock.ts': code });
      expect(await compare('p')).toMatch(report);
    },
  );

  test('actions that share a helper get their own methods, and the project passes once they are written', async () => {
    const text = `---- MODULE Player ----
VARIABLES paused, volume
Init == paused = FALSE /\\ volume = 1
Settle(p, v) == paused' = p /\\ volume' = v
Pause == Settle(TRUE, volume)
2nd_wind == Settle(FALSE, volume)
SetVolume(type) == Settle(paused, type)
Admin == Pause \\/ 2nd_wind
Next == Admin \\/ \\E n \\in {1, 2} : SetVolume(n)
====`;
    folder.write({ 'Player.tla': text });
    for (const project of ['p', 'q'])
      await folder.run(['init', project, '--from', 'Player.tla', '--live']);
    expect(await compare('p')).toMatch(/Pause is not written yet.*code: \S*src\/player\.ts:\d+/s);
    const bodies = ['this.paused = true;', 'this.paused = false;', 'this.volume = type;'];
    const stubs = folder.read('q/src/player.ts').replace(/^import \{ notWritten.*/m, '');
    folder.write({
      'q/src/player.ts': bodies.reduce((code, body) => code.replace(/notWritten\(.*/, body), stubs),
    });
    expect(compiled(folder.path).complaints).toEqual([]);
    expect(await compare('q')).toMatch(/take the same steps.* all 4 reachable states/);
  });

  test('for a class generated from a specification, a constant that is a set of sets is typed as an array of arrays', async () => {
    const text = SPEC.replace(
      '\nCONSTANT Client',
      ', Naturals\nCONSTANTS Client, Groups, Mode, Any, Rank(_)\nOne(c) == 1',
    );
    const config = `${CONFIG}CONSTANTS Groups = {{c1}, {c2}} Mode = "fair" Any <- Nat Rank <- One\n`;
    folder.write({ 'FairLock.tla': text, 'FairLock.cfg': config });
    expect(await folder.run(['init', '--from', 'FairLock.tla', '--live'])).toMatchObject({
      code: 0,
      err: '',
    });
    const types = folder.read('types.ts');
    expect(types).toContain(`export interface Constants {
  readonly Client: readonly Client[];
  readonly Groups: readonly (readonly Client[])[];
  readonly Mode: string;
}`);
    const [, command = ''] = /lockstep (codegen .*)/.exec(types) ?? [];
    expect(await folder.run([...command.split(' '), '--check'])).toMatchObject({
      code: 0,
      out: 'types.ts is up to date\n',
    });
  });
});

describe('input files', () => {
  test.each<[string, Readonly<Record<string, string>>, string]>([
    [
      'with a byte order mark and CRLF',
      {
        'my specs/FairLock.tla': `\uFEFF${SPEC.replaceAll('\n', '\r\n')}`,
        'my specs/FairLock.cfg': `\uFEFF${CONFIG.replaceAll('\n', '\r\n')}`,
      },
      'my specs/FairLock.tla',
    ],
    [
      'whose file name differs from its module name',
      { 'a lock.tla': SPEC, 'a lock.cfg': CONFIG },
      'a lock.tla',
    ],
    [
      'whose configurations all have other names',
      { 'FairLock.tla': SPEC, 'three.cfg': CONFIG, 'Other.tla': '', 'Other.cfg': 'nonsense' },
      'FairLock',
    ],
    ['without a configuration', { 'FairLock.tla': SPEC }, 'FairLock.tla'],
  ])(
    '`lockstep init --from` generates a runnable project despite unusual input files (for example, a specification %s)',
    async (_, files, from) => {
      folder.write(files);
      expect(await folder.run(['init', 'p', '--from', from])).toMatchObject({ code: 0, err: '' });
      expect(await compare('p')).toMatch(FIRST);
    },
  );
});

test('`lockstep init --from FairLock.tla` picks FairLock.cfg as the default model among several .cfg files', async () => {
  folder.write({
    'FairLock.tla': SPEC,
    'FairLock.cfg': CONFIG,
    'FairLock_a.cfg': CONFIG,
    'FairLock_b.cfg': 'INIT Init\nNEXT Next\n',
  });
  const { out } = await folder.run(['init', 'p', '--from', 'FairLock.tla']);
  expect(out).toContain(
    'FairLock_b.cfg was left out: The configuration gives no value to the constant Client',
  );
  expect(folder.read('p/binding.ts')).toContain(
    `    { name: 'default', config: 'FairLock.cfg', size: 'default' },\n    { name: 'a', config: 'FairLock_a.cfg', size: 'large' },\n  ]`,
  );
});

test('init --from writes nothing and asks for a .cfg file if it cannot guess a configuration', async () => {
  folder.write({
    'FairLock.tla': SPEC.replace('Init ==', 'Start ==').replace(
      'CONSTANT Client',
      'CONSTANTS Client, Weight(_)',
    ),
  });
  const { code, err } = await folder.run(['init', 'p', '--from', 'FairLock.tla']);
  expect(code).toBe(1);
  expect(err).toContain(
    'Write FairLock.cfg beside it, with a value for Client, Weight, and SPECIFICATION, or INIT and NEXT. Nothing was written',
  );
  expect(folder.list()).toEqual(['FairLock.tla']);
});

test('code generated by init --from compiles even if the specification uses TypeScript keywords as names', async () => {
  const text = `---- MODULE Odd ----
EXTENDS Integers
CONSTANTS Node, None
VARIABLES leader, msgs, pair, state
vars == <<leader, msgs, pair, state>>
Begin == leader = None /\\ msgs = {} /\\ pair = <<0, "a">> /\\ state = [n \\in Node |-> 0]
Terms == 1..2
new(s, type) == leader = None /\\ leader' = s /\\ msgs' = msgs \\cup {[type |-> "vote", t |-> type], [type |-> "ask", from |-> s]} /\\ UNCHANGED <<pair, state>>
Receive == \\E m \\in msgs : msgs' = msgs \\ {m} /\\ leader' = None /\\ pair' = <<1, "b">> /\\ UNCHANGED state
Step == (\\E s \\in Node, t \\in Terms : new(s, t)) \\/ Receive \\/ (pair[1] = 1 /\\ pair' = <<0, "a">> /\\ UNCHANGED <<leader, msgs, state>>)
Behaviour == Begin /\\ [][Step]_vars /\\ WF_vars(Receive)
====
`;
  folder.write({ 'Odd.tla': text });
  expect(await folder.run(['init', 'p', '--from', 'Odd.tla'])).toMatchObject({ code: 0, err: '' });
  expect(folder.read('p/spec/Odd.cfg')).toContain('  None = None\nSPECIFICATION Behaviour\n');
  expect(compiled(join(folder.path, 'p')).complaints).toEqual([]);
  expect(await compare('p')).toMatch(
    /^odd\/default: New is not written yet: .*code: \S+src\/odd\.ts:\d+/s,
  );
  expect(folder.read('p/src/odd.ts')).toContain('The action chooses m itself.');
});

/**
 * Specifications that are hard to translate, each with the step that the first report must name.
 * All have the constant Proc = {p1, p2}.
 */
const HARD: Readonly<
  Record<string, { readonly text: string; readonly config?: string; readonly first: string }>
> = {
  MixedKeys: {
    text: `VARIABLE pc
Init == pc = [p \\in Proc \\cup {"main"} |-> "run"]
Stop(p) == pc[p] = "run" /\\ pc' = [pc EXCEPT ![p] = "done"]
Next == \\E p \\in {"main"} \\cup Proc : Stop(p)`,
    first: 'Stop',
  },
  OperatorConstant: {
    text: `CONSTANT Send(_, _)
VARIABLE mem
MCSend(p, new) == new = {p}
Init == mem = {}
Put(p) == Send(p, mem')
Next == \\E p \\in Proc : Put(p)`,
    config: 'CONSTANT Send <- MCSend',
    first: 'Put',
  },
  StuckAtFirst: {
    text: `VARIABLE n
Init == n \\in 0..2
Down == n > 0 /\\ n' = n - 1
Next == Down`,
    first: 'Down',
  },
  Parameters: {
    text: `VARIABLE x
Init == x = 0
Take(S, f, g, 1st) == x = 0 /\\ x' = 1
Next == \\E S \\in SUBSET Proc, f \\in [{0, 2} -> {{}}], g \\in [{<<1, "a">>} -> BOOLEAN], r \\in [a : {1}] \\cup [b : {"b"}] : Take(S, f, g, r)`,
    first: 'Take',
  },
  // The comparison of the initial states shows whether each kind of value is converted correctly.
  Kinds: {
    text: `CONSTANTS A, B
VARIABLES x, some, m
Init == \\/ x = <<>> /\\ some = (A :> 1) /\\ m = [type |-> "a", v |-> 1]
        \\/ x = [p \\in Proc |-> {p}] /\\ some = (B :> 1) /\\ m = [type |-> "a", w |-> "w"]
        \\/ x = [p \\in {0} \\cup Proc |-> "zero"] /\\ some = (B :> 2) /\\ m = [type |-> "in", of |-> [type |-> "in", of |-> 0]]
        \\/ x = [f |-> {<<A, "s">>}] /\\ some = (B :> 2) /\\ m = [kind |-> "k"]
Reset == x' = <<>> /\\ some' = (A :> 2) /\\ UNCHANGED m
Next == Reset`,
    config: 'CONSTANTS A = A B = B',
    first: 'Reset',
  },
  Test: {
    text: `VARIABLES state, constructor, then
Init == state = {} /\\ constructor = 0 /\\ then = 0
Set(p) == p \\notin state /\\ state' = state \\cup {p} /\\ UNCHANGED <<constructor, then>>
State == state = Proc /\\ state' = {} /\\ UNCHANGED <<constructor, then>>
Action(constant) == FALSE /\\ UNCHANGED <<state, constructor, then>>
Next == (\\E p \\in Proc : Set(p) \\/ Action(p)) \\/ State \\/ Action(state)`,
    first: 'Set',
  },
};

test('projects generated from a collection of edge-case TLA+ specifications compile without TypeScript errors', async () => {
  const projects = Object.entries(HARD).flatMap(([name, spec]) => [
    { ...spec, name, project: `out/pure/${name}`, flags: [] },
    { ...spec, name, project: `out/live/${name}`, flags: ['--live'] },
  ]);
  for (const { name, text, config = '', project, flags } of projects) {
    folder.write({
      [`${name}.tla`]: `---- MODULE ${name} ----\nEXTENDS Integers, TLC\nCONSTANT Proc\n${text}\n====\n`,
      [`${name}.cfg`]: `CONSTANT Proc = {p1, p2}\n${config}\nINIT Init\nNEXT Next\n`,
    });
    expect(
      await folder.run(['init', project, '--from', `${name}.tla`, ...flags]),
      project,
    ).toMatchObject({ code: 0, err: '' });
  }
  const { files, complaints } = compiled(join(folder.path, 'out'));
  expect([files.length, complaints]).toEqual([4 * projects.length, []]);
  for (const { project, first } of projects)
    expect(await compare(project), project).toContain(`: ${first} is not written yet: `);
});

test.each([
  [
    '\\E t \\in tx : Close(t)',
    'Close is chosen from tx, which changes: choose from TxId, and keep t \\in tx as a guard.',
  ],
  [
    '\\E t \\in tx \\cap TxId : Close(t)',
    'choose from a constant set, and keep t \\in tx \\cap TxId as a guard.',
  ],
  ["tx' = {}", 'Some steps of Next have no name.'],
])(
  '`lockstep init --from` prints a hint if an action in Next is unnamed or its parameter ranges over a non-constant set (%s)',
  async (alternative, hint) => {
    const text = `---- MODULE Tx ----
CONSTANTS Other, TxId
VARIABLE tx
Init == tx = {}
Open(t) == tx' = tx \\cup {t}
Close(t) == tx' = tx \\ {t}
Next == (\\E t \\in TxId : Open(t)) \\/ (${alternative})
====
`;
    folder.write({
      'Tx.tla': text,
      'Tx.cfg': 'CONSTANTS Other = {o} TxId = {t1, t2}\nINIT Init\nNEXT Next\n',
    });
    const { out } = await folder.run(['init', 'p', '--from', 'Tx.tla']);
    expect(out).toContain(hint);
    expect(folder.read('p/src/tx.ts')).toContain(hint);
    expect(out.includes('have no name')).toBe(hint.includes('have no name'));
  },
);

describe('existing files', () => {
  test('init --from in an existing project keeps its package.json and does not copy the specification', async () => {
    const mine = {
      'package.json': '{ "type": "module" }',
      'FairLock.tla': SPEC,
      'FairLock.cfg': CONFIG,
    };
    folder.write(mine);
    const { code, out } = await folder.run(['init', '--from', 'FairLock.tla']);
    expect([code, out]).toEqual([0, expect.stringContaining('Left unchanged: package.json')]);
    for (const [file, text] of Object.entries(mine)) expect(folder.read(file)).toBe(text);
    expect(folder.read('binding.ts')).toContain("spec: 'FairLock.tla'");
  });

  test("if a specification's .cfg file gives its constants no values, `lockstep init` writes guessed values to a new .cfg file", async () => {
    folder.write({ 'FairLock.tla': SPEC, 'FairLock.cfg': 'INIT Init\nNEXT Next\n' });
    const { out } = await folder.run(['init', '--from', 'FairLock.tla']);
    expect(out).toContain('so init wrote FairLock_guess.cfg');
    expect(await compare('.')).toMatch(FIRST);
  });

  test('init --from refuses to overwrite an existing binding.ts', async () => {
    folder.write({ 'FairLock.tla': SPEC, 'FairLock.cfg': CONFIG, 'binding.ts': 'mine' });
    const { code, err } = await folder.run(['init', '--from', 'FairLock.tla']);
    expect([code, err]).toEqual([
      1,
      expect.stringContaining('binding.ts is already in this folder. Nothing was written'),
    ]);
    expect(folder.read('binding.ts')).toBe('mine');
  });
});
