/**
 * Follows docs/reference/test-runners.md with the built package. Each runner must give each binding
 * the same verdict.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Folder, spec } from '../conformance/cli/support.ts';

const own = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const page = readFileSync(own('docs/reference/test-runners.md'), 'utf8');
const quoted = (pattern: RegExp): string =>
  pattern.exec(page)?.[0] ?? expect.fail(`The page lacks ${pattern}`);

const BINDINGS = `
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { anyBinding } from 'lockstep-consensus/conformance';
import { liveBinding } from 'lockstep-consensus/live';
import { raftBinding } from 'lockstep-consensus/raft-kit';

class Dial {
  #turns = 0;
  x = 0;
  constructor(private readonly jamsAt: number) {}
  turn(): void {
    this.#turns = (this.#turns + 1) % 9;
    if (this.#turns !== this.jamsAt) this.x = (this.x + 1) % 3;
  }
}
const turn = (s) => { s.x = (s.x + 1) % 3; };
const live = ({ Turn = turn, ...more }) => liveBinding({ spec: 'Dial.tla', create: () => ({ x: 0 }), handlers: { Turn }, read: ({ x }) => ({ x }), ...more });
const after = (work, more) => live({ Turn(s, _, world) { turn(s); work(s, world); }, ...more });
const timed = (work) => after((s, world) => { work(s); world.advance(1000); }, { clock: 'virtual' });
const raced = (Turn) => live({ Turn, create(_, world) {
  const s = { x: 0 };
  return Object.assign(s, { db: world.wrap('db', { get: () => s.x, set: (x) => { s.x = x; }, turn: () => turn(s) }) });
} });
const pure = (size) => anyBinding({
  protocol: 'pure', spec: 'Dial.tla', models: [{ name: 'default', config: 'Dial.cfg', size: 'default' }],
  code: () => ({ init: () => [{ map: new Map([['x', [0]]]), set: new Set([1]) }], actions: () => [{ type: 'Turn' }], next(s) {
    const next = structuredClone(s);
    next.map.get('x')[0] = (s.map.get('x')[0] + 1) % size;
    return next;
  } }),
  refinement: (t) => ({ variables: { x: (s) => t.int(s.map.get('x')[0]) }, actions: { Turn: () => [{ name: 'Turn', parameters: [] }] } }),
});
const plant = () => { throw new Error('planted'); };
let calls = 0;

export const plain = live({});
export const hidden = live({ create: () => new Dial(-1), Turn: (s) => s.turn() });
export const hiddenBug = live({ create: () => new Dial(7), Turn: (s) => s.turn() });
export const outside = after(() => { calls += 1; }, { accept: { hidden: ['calls'] } });
export const cloned = live({ read: ({ x }) => structuredClone(new Map([['x', x]])) });
export const clonedPure = pure(3);
export const clonedPureBug = pure(4);
export const clock = live({ clock: 'virtual', Turn(s, _, world) {
  const [date, now] = [new Date(), performance.now()];
  setTimeout(() => Date.now() - date.getTime() === 1000 && performance.now() - now === 1000 && turn(s), 1000);
  return world.advance(1000);
} });
export const clockBug = timed((s) => setTimeout(turn, 1500, s));
export const importedTimerBug = timed((s) => sleep(1500).then(() => turn(s)));
export const race = raced(({ db }) => db.turn());
export const raceBug = raced(async ({ db }) => db.set(((await db.get()) + 1) % 3));
export const rejection = after(async () => plant());
export const immediate = after(() => setImmediate(plant));
export const tick = after(() => process.nextTick(plant));
export const timer = timed(() => setTimeout(plant, 10));
export const file = after(() => readFile('planted'));
export const kit = raftBinding({ runs: 1, create: () => readFile('planted'), deliver() {}, submit() {}, read: () => ({}) });
`;

const PASSING = {
  plain: 'exhaustive',
  hidden: 'exhaustive',
  cloned: 'exhaustive',
  clonedPure: 'exhaustive',
  clock: 'tested',
  race: 'tested',
  outside: 'tested',
};
const FAILING = {
  ...Object.fromEntries(
    ['hiddenBug', 'clonedPureBug', 'clockBug', 'raceBug'].map((name) => [
      name,
      /spec: .*Dial\.tla/,
    ]),
  ),
  ...Object.fromEntries(
    ['rejection', 'immediate', 'tick', 'timer', 'file', 'kit'].map((name) => [name, /planted/]),
  ),
  importedTimerBug: /different states|A real timer has started/,
};

/**
 * The outcomes go into files, because a runner also fails a test by itself for an unhandled error.
 */
const testsFor = (runner: string, from: string): string => `
import { writeFileSync } from 'node:fs';
import { test } from '${from}';
import { expectLockstep, expectRefusal, expectReplay, replayTests } from 'lockstep-consensus/vitest';
import * as bindings from './my model (v2)/binding.js';

let previous: Promise<unknown> = Promise.resolve();
const record = (name: string, run: () => Promise<string>) => test(name, () => {
  previous = previous.then(run).catch((error) => error.message).then((text) => writeFileSync('${runner}-' + name, text));
  return previous;
});
replayTests(test, bindings.plain, 'traces');
record('replay', async () => (await expectReplay(bindings.plain, 'traces')).traces[0].steps + ' steps');
record('refusal', async () => 'state ' + (await expectRefusal(bindings.clonedPure, 'bad.itf.json')).stateNumber);
for (const [name, binding] of Object.entries(bindings)) record(name, async () => ((await expectLockstep(binding)).proved ? 'exhaustive' : 'tested'));
`;

const project = new Folder();
const shell = (line: string) =>
  spawnSync(line, {
    cwd: project.path,
    shell: true,
    encoding: 'utf8',
    env: { ...process.env, NO_COLOR: '1' },
  });
afterAll(() => project.remove());

beforeAll(() => {
  const trace = (...values: readonly number[]): string =>
    JSON.stringify({ vars: ['x'], states: values.map((x) => ({ x })) });
  project.write({
    'package.json': '{ "type": "module" }',
    'jest.lockstep.mjs': quoted(/^\/\/ jest\.lockstep\.mjs[^`]*/m),
    'traces/good.itf.json': trace(0, 1, 2),
    'traces/notes.md': 'No trace',
    'bad.itf.json': trace(0, 2),
  });
  const dial = spec('Dial', "Init == x = 0\nTurn == x' = (x + 1) % 3\nNext == Turn");
  new Folder(join(project.path, 'my model (v2)')).write({ ...dial, 'binding.ts': BINDINGS });
  // Jest has about 300 packages, which would slow down every installation of this repository.
  expect(
    shell(`${quoted(/^npm install .*jest.*/m)} --prefer-offline --ignore-scripts --no-audit`),
  ).toMatchObject({ status: 0 });
  // A link would not do, because runners treat the files outside node_modules as the project's own.
  for (const part of ['package.json', 'dist/conformance', 'dist/src', 'dist/chunks', 'spec'])
    cpSync(own(part), join(project.path, 'node_modules/lockstep-consensus', part), {
      recursive: true,
    });
  for (const name of ['tsx', 'vitest', 'immer', 'ts-pattern', 'jiti', '@noble'])
    symlinkSync(own(`node_modules/${name}`), join(project.path, 'node_modules', name));
});

test.each([
  [
    'jest',
    '@jest/globals',
    'a.lockstep.ts',
    `${quoted(/^node --experimental.*/m)} --verbose --testTimeout 600000 --cacheDirectory .cache`,
  ],
  [
    'vitest',
    'vitest',
    'b.test.ts',
    'node node_modules/vitest/vitest.mjs run b.test.ts --reporter verbose --testTimeout 0',
  ],
  ['node', 'node:test', 'lock.test.ts', quoted(/node --import tsx[^`]*/)],
])('%s passes correct code, and reports each planted bug', (runner, from, file, line) => {
  project.write({ [file]: testsFor(runner, from) });
  const { stdout, stderr } = shell(line);
  expect(stdout + stderr).toMatch(/^\s*(✓|✔|ok) .*good\.itf\.json/m);
  for (const [name, outcome] of Object.entries({
    ...PASSING,
    replay: '2 steps',
    refusal: 'state 2',
  }))
    expect.soft(project.read(`${runner}-${name}`), name).toBe(outcome);
  for (const [name, report] of Object.entries(FAILING))
    expect.soft(project.read(`${runner}-${name}`), name).toMatch(report);
});
