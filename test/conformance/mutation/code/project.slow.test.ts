/** `lockstep mutate` in a user's project. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { loadCompiler } from '../../../../conformance/mutation/code/sources.ts';
import { Emitter } from '../../../../conformance/runner/loader/emit.ts';
import { packageRoot } from '../../../../conformance/runner/project/folder.ts';
import { Folder } from '../../cli/support.ts';
import { mutantsOf } from './mutants-of.ts';

const COUNTER = `import { readFileSync } from 'node:fs'
import { Limit } from './types'
import { isFull } from './full.cjs'
const limit: Limit = Number(readFileSync(new URL('./limit.txt', import.meta.url), 'utf8'))
export class Counter {
  constructor(public x: number) {}
  async add() {
    if (this.x > 100) return
    await new Promise<void>((done) => {
      done()
    })
    if (isFull(this.x, limit)) return
    this.x++
  }
  reset = () => {
    if (this.x < 0) process.exit(3)
    while (this.x > 0) this.x--
  }
  unused() { this.x-- }
}
`;

const FILES = {
  'package.json': '{ "type": "module" }',
  '.gitignore': 'node_modules\n',
  'tsconfig.json': '{ "compilerOptions": { "paths": { "@src/*": ["./src/*"] } } }',
  'src/types.ts': 'export type Limit = number;\n',
  'src/limit.txt': '2',
  'src/counter.ts': `\uFEFF${COUNTER.replaceAll('\n', '\r\n')}`,
  'src/full.cjs': 'exports.isFull = function (x, limit) {\n  return x === limit;\n};\n',
  'check/Counter.tla': `---- MODULE Counter ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Add == x < 2 /\\ x' = x + 1
Reset == x > 0 /\\ x' = 0
Next == Add \\/ Reset
====
`,
  'check/Counter.cfg': 'INIT Init\nNEXT Next\n',
  'check/binding.ts': `import { liveBinding } from 'lockstep-consensus/live';
import { Counter } from '@src/counter';
export const counter = liveBinding({
  spec: 'Counter.tla',
  create: () => new Counter(0),
  handlers: { Add: (counter) => counter.add(), Reset: (counter) => counter.reset() },
  read: ({ x }) => ({ x: x < 0 ? 0 : x }),
});
`,
  'other.json': '{ "spec": "check/Counter.tla", "command": ["go", "run", "."] }',
};

const folder = new Folder();
const git = (...args: readonly string[]): string =>
  execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@localhost', ...args], {
    cwd: folder.path,
    encoding: 'utf8',
  });

beforeAll(() => {
  folder.write(FILES);
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(packageRoot(), join(folder.path, 'node_modules/lockstep-consensus'), 'junction');
  git('init', '--quiet');
  git('add', '--all', ':!src/full.cjs');
  git('commit', '--message', 'Begin');
});
afterAll(() => folder.remove());

interface Judged {
  readonly title: string;
  readonly verdict: string;
  readonly by: string;
  readonly file: string;
  readonly line: number;
}

test('mutation testing tries mutants of every file that the binding imports, without modifying the files', async () => {
  const { code, out } = await folder.run([
    'mutate',
    'check/binding.ts',
    '--json',
    '--workers',
    '1',
  ]);
  const { mutants, leftOut }: { readonly mutants: readonly Judged[]; readonly leftOut: unknown } =
    JSON.parse(out);
  expect(
    mutants
      .filter((m) => m.verdict !== 'killed')
      .map((m) => `${m.verdict} ${m.file}:${m.line} ${m.title}`),
  ).toEqual([
    'survived src/counter.ts:8 Counter.add: if (this.x > 100) return becomes nothing',
    'survived src/counter.ts:8 Counter.add: this.x > 100 becomes this.x >= 100',
    expect.stringMatching(
      /^survived src\/counter.ts:9 Counter.add: await new Promise.* becomes nothing$/,
    ),
    'survived src/counter.ts:16 Counter.reset: this.x < 0 becomes false',
    'survived src/counter.ts:16 Counter.reset: process.exit(3) becomes nothing',
  ]);
  const killers = Object.fromEntries(mutants.map(({ title, by }) => [title, by]));
  expect(killers).toMatchObject({
    'Counter.add: done() becomes nothing': 'lockstep: spec-only Add',
    'Counter.reset: this.x-- becomes nothing': expect.stringContaining('a loop has not ended'),
    'Counter.reset: this.x < 0 becomes true': 'the code crashes the process',
    'Counter.add: this.x++ becomes nothing': 'lockstep: spec-only Add',
  });
  expect(new Set(mutants.map(({ file }) => file))).toEqual(
    new Set(['src/counter.ts', 'src/full.cjs']),
  );
  expect(leftOut).toEqual({
    noProgram: 0,
    notRun: [{ file: 'src/counter.ts', function: 'Counter.unused', mutants: 1 }],
  });
  expect(code).toBe(22);
  expect(git('status', '--short')).toBe('?? src/full.cjs\n');
});

test("mutate --since in a user's project mutates only changed lines and new files", async () => {
  folder.write({ 'src/counter.ts': FILES['src/counter.ts'].replace('> 100', '> 99') });
  const { code, out } = await new Folder(join(folder.path, 'check')).run([
    'mutate',
    '--since',
    'HEAD',
    '--min-score',
    '50',
  ]);
  folder.write(FILES);
  expect(out).toMatch(
    /^survived +\S+ +\S*src\/counter.ts:8\n {2}Counter.add: this.x > 99 becomes this.x >= 99$/m,
  );
  expect(out).toMatch(/\nScore +50%\n.*\nTESTED +The score reaches the required 50%/s);
  expect(out).toContain('2 mutants killed, 2 survived');
  expect(code).toBe(0);
});

test.each([
  ['--files', 'src/full.cjs'],
  ['--since', 'HEAD'],
])('mutate %s compiles no mutants of the code that it leaves out', async (...option) => {
  const emit = vi.spyOn(Emitter.prototype, 'emit');
  folder.write({ 'src/counter.ts': FILES['src/counter.ts'].replace('> 100', '> 99') });
  onTestFinished(() => {
    emit.mockRestore();
    folder.write(FILES);
  });
  const { out } = await folder.run(['mutate', 'check/binding.ts', ...option]);
  expect(out).toMatch(/[1-9] mutants? killed/);
  const texts = emit.mock.calls.filter(([file]) => file.endsWith('counter.ts'));
  expect(texts).not.toEqual([]);
  for (const [, text] of texts) expect(text).toContain('if (this.x < 0) process.exit(3)');
});

test('mutate stops with an error if the unmodified code does not conform', async () => {
  folder.write({ 'src/limit.txt': '3' });
  const ran = await folder.run(['mutate', 'check/binding.ts', '--generated']);
  folder.write(FILES);
  expect(ran).toMatchObject({
    code: 1,
    err: expect.stringMatching(/original code must pass .* fails in the model default of Counter/),
  });
});

test('an interrupted mutation run fails even if the required mutation score is 0', async () => {
  const { code, out } = await folder.run(['mutate', 'check/binding.ts', '--min-score', '0'], {
    interrupted: () => true,
  });
  expect(out).toMatch(/0 mutants killed, 0 survived/);
  expect(code).toBe(21);
});

test('`lockstep mutate` refuses code that is not JavaScript or TypeScript, and advises using another mutation tool', async () => {
  expect(await folder.run(['mutate', 'other.json'])).toMatchObject({
    code: 1,
    err: expect.stringContaining('Use a mutation tool for'),
  });
});

test('in a binding file, the implementation is mutated but the mapping to the specification is not', async () => {
  const text = `const door = { open(s) { return s.n > 0; }, shut: function (s) { return s.n < 1; } };
    const shown = (s) => s.n === 1;
    function record(t: Tla, s) { return s.n >= 2; }
    export const binding = anyBinding({
      code: () => ({ next: (s) => door.open(s) && s }),
      refinement: (t) => ({ variables: { x: (s) => shown(s) || s.n <= 3 } }),
    });`;
  const places = mutantsOf(loadCompiler(), 'binding.ts', text, false).map(({ within }) => within);
  expect([...new Set(places)]).toEqual(['door.open', 'door.shut', 'binding.code.next']);
});

test('in a stateful binding, the handlers are mutated but read is not', () => {
  const text =
    'export const binding = liveBinding({ handlers: { Open: (s) => s.n > 0 }, read: (s) => ({ x: s.n <= 3 }) });';
  const places = mutantsOf(loadCompiler(), 'binding.ts', text, false).map(({ within }) => within);
  expect([...new Set(places)]).toEqual(['binding.Open']);
});
