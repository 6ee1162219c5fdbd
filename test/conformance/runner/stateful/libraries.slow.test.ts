/**
 * The Go, Rust and Python libraries, as `init --language` copies them, with the same requests and
 * paths files.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LANGUAGES } from '../../../../conformance/workflows/init/language.ts';
import { Folder } from '../../cli/support.ts';
import { realToolchain } from '../../engines/real.ts';
import { REPLAY_CASES } from './replay-cases.ts';
import { runIn, TOOLCHAIN_ENV } from './toolchains.ts';

const scripted = (name: string): string =>
  readFileSync(new URL(`scripted/${name}`, import.meta.url), 'utf8');
const libraryFolder = (language: string): string =>
  fileURLToPath(new URL(`../../../../conformance/runner/adapters/${language}`, import.meta.url));

const CARGO = `package = { name = "scripted", edition = "2021" }
bin = [{ name = "scripted", path = "examples/adapter/main.rs" }]
dependencies = { serde = { version = "1", features = ["derive"] }, serde_json = "1" }
`;

const PROJECTS = {
  go: {
    main: 'main.go',
    files: { 'go.mod': 'module project\n\ngo 1.22\n' },
    command: ['go', 'run', '.'],
  },
  rust: {
    main: 'examples/adapter/main.rs',
    files: { 'Cargo.toml': CARGO },
    command: ['cargo', 'run', '--quiet', '--'],
  },
  python: { main: 'main.py', files: {}, command: ['python3', 'main.py'] },
} as const;

const HELLO = { lockstep: 1, constants: { initial: { x: 0, y: 0 } } };

it('the Python library encodes a set of values that have no order, in the same order in every process', (ctx) => {
  realToolchain(ctx, 'python');
  const program = `import enum, lockstep
Colour = enum.Enum("Colour", {"RED": "red", "BLUE": "blue"})
print(lockstep._encode({Colour.RED, Colour.BLUE, 1, "a"}))`;
  const { out, err } = runIn(libraryFolder('python'), ['python3', '-B', '-c', program]);
  expect(JSON.parse(out || 'null'), err).toEqual(['a', 'blue', 'red', 1]);
});

describe.each(LANGUAGES)('%s', (language) => {
  const { main, files, command } = PROJECTS[language];
  const source = scripted(main.replace(/.*\//, ''));
  const folder = new Folder();
  beforeAll(async () => {
    folder.write({ ...files, [main]: source });
    expect(await folder.run(['init', '--language', language])).toMatchObject({ code: 0 });
  });
  afterAll(() => folder.remove());

  function ask(requests: readonly object[], env: NodeJS.ProcessEnv = {}): readonly unknown[] {
    const { code, out, err } = runIn(
      folder.path,
      command,
      requests.map((request) => `${JSON.stringify(request)}\n`).join(''),
      env,
    );
    expect(code, err).toBe(0);
    return out
      .split('\n')
      .flatMap((line) => (line.startsWith('{"lockstep"') ? [JSON.parse(line)] : []));
  }

  it("a Go, Python or Rust program under test keeps answering the checker's requests after an action prints or throws", (ctx) => {
    realToolchain(ctx, language);
    const line = source.split('\n').findIndex((text) => text.includes('"planted"')) + 1;
    const error = expect.stringContaining(`planted\n  at ${main}:${line}`);
    const reporting = {
      type: 'Set',
      took: [{ type: 'A' }, { type: 'B' }],
      owes: [{ type: 'C' }],
      send: [
        ['a', 0, null],
        ['b', null, 'p'],
      ],
    };
    const variables = { x: 1, y: 0 };
    const replies = ask([
      HELLO,
      {
        path: [{ ...reporting, set: { x: 1 } }],
        next: [
          { type: 'Set', set: { y: 2 }, print: 'half a line' },
          { type: 'Fail' },
          reporting,
          { type: 'Set', took: [] },
        ],
      },
      { path: [{ type: 'Fail' }], next: [{ type: 'Set' }] },
      { path: [], next: [{ type: 'Name' }], node: 's1' },
      { path: [], next: [] },
    ]);
    const reported = {
      steps: reporting.took,
      owed: reporting.owes,
      sent: [
        { to: 'a', message: 0 },
        { to: 'b', payload: 'p' },
      ],
    };
    expect(replies).toEqual([
      { lockstep: 1, keeps: true, keepsNodes: true },
      {
        lockstep: 1,
        state: { variables },
        next: [
          { variables: { x: 1, y: 2 } },
          { error },
          { variables, ...reported },
          { variables, steps: [] },
        ],
      },
      { lockstep: 1, state: { error }, next: [] },
      {
        lockstep: 1,
        state: { variables: { x: 0, y: 0 } },
        next: [{ variables: { x: 's1', y: 0 } }],
      },
      { lockstep: 1, state: { variables: { x: 0, y: 0 } }, next: [] },
    ]);
  });

  it('a Go, Python or Rust program under test can supply its own functions to fingerprint a state, copy it and list its actions', (ctx) => {
    realToolchain(ctx, language);
    const next = [
      { type: 'Set', set: { x: 1 } },
      { type: 'Set', set: { y: 1 } },
    ];
    const seen = (x: number, y: number, key: string): object => ({
      variables: { x, y },
      key,
      actions: [{ type: 'Name' }],
    });
    expect(ask([HELLO, { path: [], next }], { OPTIONAL: '1' })).toMatchObject([
      { lockstep: 1, keeps: true },
      { state: seen(0, 0, 'copies: 0'), next: [seen(1, 0, 'copies: 1'), seen(0, 1, 'copies: 1')] },
    ]);
  });

  it('a program under test keeps a separate system for each node, until that node is created again', (ctx) => {
    realToolchain(ctx, language);
    const create = { initial: { x: 1, y: 1 } };
    const exchanges = [
      [{ node: 'n1', create }, { variables: { x: 1, y: 1 } }],
      [{ node: 'n2', create }, { variables: { x: 1, y: 1 } }],
      [
        { node: 'n1', step: { type: 'Set', set: { y: 2 }, send: [['n2', 0, null]] } },
        { variables: { x: 1, y: 2 }, sent: [{ to: 'n2', message: 0 }] },
      ],
      [{ node: 'n2', step: { type: 'Name' } }, { variables: { x: 'n2', y: 1 } }],
      [{ node: 'n1', step: { type: 'Name' } }, { variables: { x: 'n1', y: 2 } }],
      [{ node: 'n1', step: { type: 'Fail' } }, { error: expect.stringContaining('planted') }],
      [{ node: 'n1', create }, { variables: { x: 1, y: 1 } }],
    ];
    const [, ...replies] = ask([
      HELLO,
      ...exchanges.map(([request]) => ({ ...request, path: [], next: [] })),
    ]);
    expect(replies).toEqual(exchanges.map(([, kept]) => ({ lockstep: 1, kept })));
  });

  it('a program under test follows a trace of 3,000 steps on one system, also if its actions have a field named payload', async (ctx) => {
    realToolchain(ctx, language);
    const some = (value: unknown): object => ({ tag: 'Some', value });
    const states = Array.from({ length: 3001 }, (_, i) => ({
      x: 2 ** 52 + i,
      'mbt::actionTaken': 'Set',
      'mbt::nondetPicks': {
        payload: some('text'),
        [i === 0 ? 'initial' : 'set']: some({ x: 2 ** 52 + i }),
      },
    }));
    folder.write({
      'long.itf.json': JSON.stringify({ vars: Object.keys(states[0] ?? {}), states }),
      'binding.json': JSON.stringify({
        spec: null,
        command: [
          'env',
          ...Object.entries(TOOLCHAIN_ENV).map((pair) => pair.join('=')),
          ...command,
        ],
      }),
    });
    // A search would cause a warning.
    expect(await folder.run(['replay', 'long.itf.json', '--workers', '1'])).toMatchObject({
      code: 0,
      err: '',
    });
  });

  it('a program under test tells the checker if an action leaves a thread or goroutine running', (ctx) => {
    realToolchain(ctx, language);
    const isSeen = language !== 'rust' || process.platform === 'linux';
    const [, reply] = ask([HELLO, { path: [], next: [{ type: 'Leak' }] }]);
    expect(reply).toMatchObject(
      isSeen ? { pending: language === 'go' ? 'a goroutine' : 'a thread' } : {},
    );
  });

  if (language === 'python')
    it('a Python program under test runs its ready asyncio callbacks before it reports its state to the checker', (ctx) => {
      realToolchain(ctx, language);
      const [, soon, later] = ask([
        HELLO,
        ...['Soon', 'Later'].map((type) => ({ path: [{ type }], next: [] })),
      ]);
      expect(soon).toEqual({ lockstep: 1, state: { variables: { x: 1, y: 0 } }, next: [] });
      expect(later).toMatchObject({ pending: 'an asyncio task or timer' });
    });

  it('a Go, Python or Rust program under test answers with an error if the checker asks for version 2 of their wire protocol', (ctx) => {
    realToolchain(ctx, language);
    expect(ask([{ ...HELLO, lockstep: 2 }])).toEqual([
      { lockstep: 1, error: 'this library supports version 1, not version 2' },
    ]);
  });

  it('the Go, Python and Rust libraries run exported test cases, and report a failure only for a mismatch or an unusable file', (ctx) => {
    realToolchain(ctx, language);
    const named = Object.fromEntries(REPLAY_CASES.map(({ file }, n) => [`${n}.jsonl`, file]));
    folder.write(named);
    const { code, out, err } = runIn(folder.path, [
      ...command,
      ...Object.keys(named),
      'missing.jsonl',
    ]);
    expect(code, err).toBe(0);
    const failures: readonly string[] = JSON.parse(`[${out.trim().replaceAll('\n', ',')}]`);
    expect(REPLAY_CASES.map(({ name }, n) => [name, failures[n]])).toEqual(
      REPLAY_CASES.map(({ name, failure }) => [
        name,
        failure === undefined ? '' : expect.stringContaining(failure),
      ]),
    );
    expect(failures.at(-1)).toContain('missing.jsonl');
  });

  it('running `lockstep init --language` again in the same folder fails and does not overwrite a file that the user edited', async () => {
    const other = new Folder();
    const { out } = await other.run(['init', '--language', language, 'new']);
    expect(out).toMatch(/Next:\n {2}cd new\n[\s\S]*binding\.json/);
    const [first = '', ...rest] = other.list().filter((path) => path.includes('.'));
    other.write({ [first]: 'mine' });
    const again = await other.run(['init', '--language', language, 'new']);
    expect(again.code).not.toBe(0);
    expect(again.err).toContain('delete the old copy first');
    expect([
      other.read(first),
      ...other.list().filter((path) => path.includes('.') && path !== first),
    ]).toEqual(['mine', ...rest]);
    other.remove();
  });
});

it.for([
  ['go', ['go', 'test', '-vet=off', '.']],
  ['python', ['pytest', '-q', '-p', 'no:cacheprovider']],
] as const)(
  'the library that connects %s programs to the checker passes its own unit tests',
  ([language, command], ctx) => {
    realToolchain(ctx, language);
    const { code, out, err } = runIn(libraryFolder(language), command);
    expect(code, out + err).toBe(0);
  },
);
