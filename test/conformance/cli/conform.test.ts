/** `lockstep conform`: modes, exit codes, JSON and text output, and replay of a divergence. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Folder } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const SPEC = `---- MODULE Count ----
EXTENDS Integers
CONSTANT Max
VARIABLE n
Init == n = 0
Up(k) == n + k <= Max /\\ n' = n + k
Down == n > 0 /\\ n' = n - 1
Next == (\\E k \\in 1..2 : Up(k)) \\/ Down
====
`;

/** A user's code and binding, which import nothing from this package. */
const CODE = `export function Up(max, s, k) { return s.n + k <= max ? { n: s.n + k } : undefined; }
export function Down(s) { return s.n > 0 ? { n: s.n - 1 } : undefined; }
`;
const BINDING = `import { Down, Up } from './code.mjs';
const binding = {
  protocol: 'count', spec: 'Count.tla',
  models: [
    { name: 'default', config: 'Count.cfg', size: 'default' },
    { name: 'large', config: 'Large.cfg', size: 'large' },
  ],
  code: (constant) => ({
    init: () => [{ n: 0 }],
    actions: () => [{ type: 'Up', k: 1 }, { type: 'Up', k: 2 }, { type: 'Down' }],
    next: (s, a) => (a.type === 'Up' ? Up(constant('Max'), s, a.k) : Down(s)),
  }),
  refinement: (t) => ({
    variables: { n: (s) => t.int(s.n) },
    actions: { Up: (a) => [{ name: 'Up', parameters: [t.int(a.k)] }], Down: () => [{ name: 'Down', parameters: [] }] },
  }),
  source: (name) => ({ file: 'code.mjs', name }),
};
export const count = { ...binding, open: (use) => use(binding) };
`;

/** Each run uses new file names, because Node caches loaded modules. */
let runs = 0;

function write(code: string = CODE, binding: string = BINDING): string {
  runs += 1;
  folder.write({
    [`code${runs}.mjs`]: code,
    [`binding${runs}.mjs`]: binding.replaceAll('code.mjs', `code${runs}.mjs`),
    'Count.tla': SPEC,
    'Count.cfg': 'CONSTANT Max = 4\nINIT Init\nNEXT Next\n',
    'Large.cfg': 'CONSTANT Max = 9\nINIT Init\nNEXT Next\n',
  });
  return `binding${runs}.mjs`;
}

const WRONG = CODE.replace('s.n > 0 ? { n: s.n - 1 }', 's.n > 0 ? { n: s.n === 4 ? 2 : s.n - 1 }');

interface Document {
  readonly verdict: string;
  readonly message?: string;
  readonly command: string;
  readonly seed?: number;
  readonly models: readonly {
    readonly name: string;
    readonly verdict: string;
    readonly complete: boolean;
    readonly states: number;
    readonly transitions: number;
    readonly depth: number;
    readonly actions: Readonly<Record<string, number>>;
    readonly divergence?: {
      readonly trace: string | null;
      readonly replay: string | null;
      readonly differences: readonly unknown[];
      readonly codeSource: string;
    };
  }[];
}

async function json(
  argv: readonly string[],
): Promise<{ readonly code: number; readonly document: Document; readonly err: string }> {
  const { code, out, err } = await folder.run(['conform', ...argv, '--json']);
  expect(out.trimEnd().split('\n')).toHaveLength(1);
  return { code, document: JSON.parse(out), err };
}

/** Removes the temporary folder that holds the trace when there is no --trace-out. */
function forget(trace: string | null | undefined): void {
  if (typeof trace === 'string' && trace.includes('lockstep-'))
    rmSync(dirname(trace), { recursive: true, force: true });
}

describe('conforming code', () => {
  test('conform summarizes many models in one line per protocol, unless --verbose is given', async () => {
    const models = Array.from(
      { length: 13 },
      (_, i) => `{ name: 'm${i}', config: 'Count.cfg', size: 'default' }`,
    ).join();
    const binding = write(CODE, BINDING.replace(/models: \[[^\]]*\]/, `models: [${models}]`));
    const short = await folder.run(['conform', binding, '--workers', '1']);
    expect(short.out).toMatch(
      /^protocol {2}verdict +models +states +transitions +time\ncount +identical +13 +65 +143 +[\d.]+ s\n\n/,
    );
    const long = await folder.run(['conform', binding, '--workers', '1', '--verbose']);
    expect(long.out).toMatch(/\ncount\/m12 +identical +5 +11 +3 /);
    expect(long.out).toContain('\ncount/m12: Bounds: Max = 4.\n');
  });

  test('the built-in Paxos binding passes from any working directory', async () => {
    const { code, document } = await json(['paxos', '--model', 'small']);
    expect(code).toBe(0);
    expect(document.models).toMatchObject([
      { name: 'paxos/small', verdict: 'identical', complete: true, states: 6521, depth: 22 },
    ]);
    expect(Object.values(document.models[0]?.actions ?? {}).every((n) => n > 0)).toBe(true);
  });
});

describe('divergent code', () => {
  test('when the code and the specification reach different states, `conform` prints the shortest sequence of steps that leads there', async () => {
    const binding = write(WRONG);
    const { code, out } = await folder.run(['conform', binding, '--trace-out', 'new/d.itf.json']);
    expect(code).toBe(20);
    for (const part of [
      'Down leads to different states.',
      'A shortest path there, 2 steps:\n  1  Up(2)\n     n: 0 -> 2\n  2  Up(2)\n     n: 2 -> 4\n',
      'Down:\n  n: spec 3, code 2\n',
      'spec: Count.tla:7:1\n',
      `code: code${runs}.mjs:2\n`,
      'trace: new/d.itf.json\n',
      `replay: lockstep conform ${binding} --model default --mode replay --traces new/d.itf.json\n`,
      `Repeat  lockstep conform ${binding} --trace-out new/d.itf.json\n\nDIVERGENT  Down leads to different states.`,
    ])
      expect(out).toContain(part);
    const again = await folder.run([
      'conform',
      binding,
      '--mode',
      'replay',
      '--traces',
      'new/d.itf.json',
    ]);
    expect(again.code).toBe(20);
    expect(again.out).toContain('Down leads to different states.');
    const mended = await folder.run([
      'conform',
      write(),
      '--mode',
      'replay',
      '--traces',
      'new/d.itf.json',
    ]);
    expect(mended.code).toBe(0);
  });

  test('when the code and the specification reach different states, `conform --json` names the step and the variable that differs', async () => {
    const { code, document } = await json([write(WRONG)]);
    const divergence = document.models[0]?.divergence;
    try {
      expect(code).toBe(20);
      expect(document.verdict).toBe('divergent');
      expect(divergence).toMatchObject({
        kind: 'spec-only',
        step: 'Down',
        path: ['Up(2)', 'Up(2)'],
        differences: [{ path: 'n', spec: '3', code: '2' }],
      });
      expect(existsSync(divergence?.trace ?? '')).toBe(true);
      expect(JSON.parse(readFileSync(divergence?.trace ?? '', 'utf8'))).toMatchObject({
        vars: ['n'],
      });
    } finally {
      forget(divergence?.trace);
    }
    expect(folder.list().filter((f) => f.endsWith('.itf.json'))).toEqual([]);
  });
});

describe('incomplete runs', () => {
  test('`conform` exits with code 21 instead of passing if Ctrl-C interrupts it', async () => {
    let asked = 0;
    const interrupted = (): boolean => ++asked > 1;
    const { code, out, setOutputOnAbort } = await folder.run(
      ['conform', write(), '--mode', 'simulate', '--runs', '100', '--json'],
      {
        interrupted,
      },
    );
    expect(code).toBe(21);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'incomplete',
      models: [{ message: 'interrupted' }],
    });
    expect(JSON.parse(setOutputOnAbort?.stdout ?? '')).toMatchObject({ verdict: 'incomplete' });
    expect(setOutputOnAbort?.exitCode).toBe(21);
  });
});

describe('simulate', () => {
  test('`conform --mode simulate` gives the same result when it is rerun with the seed that it printed', async () => {
    const file = write();
    const argv = [file, '--model', 'large', '--mode', 'simulate', '--runs', '5', '--depth', '8'];
    const first = await json(argv);
    expect(first.code).toBe(0);
    expect(first.document.models[0]).toMatchObject({ verdict: 'identical', complete: false });
    expect(first.document.command).toMatch(new RegExp(`--seed ${first.document.seed}$`));
    const again = await json([...argv, '--seed', String(first.document.seed)]);
    expect(again.document.models).toEqual(
      first.document.models.map((m) => ({ ...m, seconds: expect.any(Number) })),
    );
  });
});

describe('replay', () => {
  const check = async (): Promise<void> => {
    const made = await folder.run([
      'check',
      'Count.tla',
      '--runs',
      '4',
      '--depth',
      '9',
      '--seed',
      '3',
      '--trace-out',
      'traces',
    ]);
    expect(made.code).toBe(0);
    expect(made.out).toContain('4 behaviours written to traces');
    expect(made.out).toMatch(
      /up to 9 steps \(seed 3\), \d distinct states.*\nTESTED +No violation in 4 random walks/s,
    );
  };

  test('`conform --traces` replays the trace files that `check --runs` wrote', async () => {
    const file = write();
    await check();
    expect(folder.list().filter((f) => f.endsWith('.itf.json'))).toHaveLength(4);
    const { code, document } = await json([file, '--traces', 'traces']);
    expect(code).toBe(0);
    expect(document.models[0]).toMatchObject({
      transitions: 36,
      states: 40,
      traces: expect.arrayContaining([expect.objectContaining({ steps: 9 })]),
    });
    const { out } = await folder.run([
      'conform',
      file,
      '--traces',
      'traces/behaviour-1.itf.json',
      'traces/behaviour-2.itf.json',
    ]);
    expect(out.trimEnd().split('\n').at(-1)).toMatch(
      /^TESTED {2}No difference in 2 traces\. This is not exhaustive\.$/,
    );
  });

  test.each([
    ['truncated', (text: string) => text.slice(0, 200), /it may be truncated|may be truncated/],
    ['empty', () => '', /the file is empty/],
    ['missing its states', () => '{"vars":["n"],"states":[]}', /the trace has no state/],
    [
      'from another specification',
      () => '{"vars":["m"],"states":[{"m":1}]}',
      /lacks the variables n/,
    ],
  ])(
    'replaying an unusable trace file fails with an explanation and no stack trace (the file is %s)',
    async (_, change, message) => {
      const file = write();
      await check();
      const name = 'traces/behaviour-1.itf.json';
      folder.write({ [name]: change(folder.read(name)) });
      const { code, out, err } = await folder.run(['conform', file, '--traces', name]);
      expect(code).toBe(1);
      expect(out + err).toMatch(message);
      expect(out + err).not.toMatch(/\n\s+at /);
    },
  );
});

test.each(['1', '2'])(
  '--model takes several short or full names, with --workers %s',
  async (workers) => {
    const { code, document } = await json([
      write(),
      '--model',
      'large, count/default',
      '--workers',
      workers,
    ]);
    expect(code).toBe(0);
    expect(document.models.map(({ states }) => states)).toEqual([5, 10]);
  },
);

describe('wrong usage', () => {
  test.each<[readonly string[], RegExp]>([
    [['raft2'], /There is no protocol raft2; there are: paxos/],
    [['./none.mjs'], /The binding \.\/none\.mjs cannot be read/],
    [
      ['BINDING', '--model', 'huge'],
      /There is no model huge; there are: count\/default, count\/large/,
    ],
    [['BINDING', '--model', 'default,huge'], /There is no model huge; there are: /],
    [['BINDING', '--mode', 'replay'], /--mode replay needs --traces FILE/],
    [
      ['BINDING', '--mode', 'replay', '--traces', 'none.itf.json'],
      /The trace none\.itf\.json cannot be read/,
    ],
    [['BINDING', '--mode', 'replay', '--traces', '.'], /There is no trace in the folder \./],
    [
      ['BINDING', '--traces', 'x', '--trace-out', 'y'],
      /--trace-out has no effect with --mode replay/,
    ],
    [['BINDING', '--seed', '4'], /--seed needs --mode simulate/],
    [
      ['BINDING', '--mode', 'simulate', '--max-states', '4'],
      /--max-states needs --mode exhaustive/,
    ],
    [['BINDING', '--mode', 'simulate', '--traces', 'x'], /--traces needs --mode replay/],
    [['BINDING', '--mode', 'simulate', '--seed', '-1'], /--seed needs a whole number/],
    [['BINDING', '--mode', 'simulate', '--seed', '4294967296'], /--seed needs a whole number/],
    [['BINDING', '--runs', '0'], /--runs needs a positive whole number/],
    [['BINDING', '--mode', 'everything'], /Allowed choices are exhaustive, simulate, replay/],
    [['BINDING', '--trace-out', 'Count.tla/t.json'], /cannot be made: it is a file/],
  ])('conform rejects the invalid arguments %s as a usage error', async (argv, message) => {
    const file = write();
    const { code, out, err } = await folder.run([
      'conform',
      ...argv.map((a) => (a === 'BINDING' ? file : a)),
    ]);
    expect(code).toBe(1);
    expect(err).toMatch(message);
    expect(out).toBe('');
  });

  test('`conform` explains the error if the binding file is unusable, for example if it throws on import or exports no binding', async () => {
    folder.write({
      'none.mjs': 'export const x = 1;',
      'broken.mjs': "throw new Error('no luck');",
    });
    expect((await folder.run(['conform', 'none.mjs'])).err).toContain(
      'none.mjs exports no binding',
    );
    expect((await folder.run(['conform', './broken.mjs'])).err).toContain(
      'The binding ./broken.mjs cannot be loaded: no luck',
    );
    const misfit = await folder.run([
      'conform',
      write(CODE, BINDING.replace('variables: { n:', 'variables: { m:')),
    ]);
    expect(misfit).toMatchObject({
      code: 151,
      err: expect.stringContaining(
        'variables.m: the specification has no variable m; it has n (Count.tla:4:10)',
      ),
    });
    const { code, document } = await json([
      write(CODE, BINDING.replace("'Count.cfg'", "'Gone.cfg'")),
    ]);
    expect([code, document.verdict]).toEqual([1, 'error']);
  });

  test('`check` explains invalid simulation options, such as --depth without --runs', async () => {
    write();
    folder.write({ file: '' });
    const err = async (...argv: readonly string[]): Promise<string> =>
      (await folder.run(['check', 'Count.tla', ...argv])).err;
    expect(await err('--depth', '1')).toMatch('--depth needs --runs');
    expect(await err('--runs', '1', '--max-states', '5')).toMatch(
      'use --runs and --depth to bound random walks',
    );
    expect(await err('--runs', '1', '--memory', '1GB')).toMatch('--memory bounds a search');
    expect(await err('--runs', '1', '--workers', '0')).toMatch(
      '--workers needs a positive whole number',
    );
    expect(await err('--runs', '1', '--trace-out', 'file')).toMatch('it is a file');
    expect(await err('--runs', '1', '--trace-out', 'file/folder')).toMatch(
      'a part of the path is not a folder',
    );
  });
});
