/** `lockstep review` with stateful bindings. */
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { project } from '../runner/stateful/support.ts';

const folder = project();

function git(...args: readonly string[]): void {
  const identity = ['-c', 'user.name=Somebody', '-c', 'user.email=somebody@example.org'];
  execFileSync('git', [...identity, ...args], { cwd: folder.path, stdio: 'ignore' });
}

const IMPORT = "import { liveBinding } from 'lockstep-consensus/live';";

folder.write({
  'counter.ts': `export default class Counter {
  x = 0;
  constructor(private readonly limit: number) {}
  async add() {
    await null;
    if (this.x >= this.limit) return;
    this.x++;
  }
  reset() {
    if (this.x === this.limit) this.x = 0;
  }
}`,
  'binding.ts': `${IMPORT}
import Counter from './counter.js';
export const counter = liveBinding({
  spec: 'Counter.tla',
  create: () => new Counter(3),
  handlers: { Add: (c) => c.add(), Reset: (c) => c.reset() },
  read: ({ x }) => ({ x }),
});`,
  'bank.mjs': `export async function deposit(db) {
  await db.add();
}`,
  'races.mjs': `${IMPORT}
import { deposit } from './bank.mjs';
export const bank = liveBinding({
  spec: 'Bank.tla',
  create(_, { wrap }) {
    const row = { balance: 0 };
    const set = (n) => void (row.balance = Math.min(2, n));
    return { row, db: wrap('db', { get: () => row.balance, set, add: () => set(row.balance + 1) }) };
  },
  handlers: { Deposit: ({ db }) => deposit(db) },
  read: ({ row }) => row,
});`,
  'adapter.cjs': `
const act = (x, { type }) => (type === 'Add' ? Math.min(3, x + 1) : x % 3);
const see = (path) => ({ variables: { x: path.reduce(act, 0) }, key: '' });
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { path, next } = JSON.parse(line);
  console.log(JSON.stringify({ lockstep: 1, ...(path && { state: see(path), next: next.map((a) => see([...path, a])) }) }));
});`,
  'child.json': JSON.stringify({ spec: 'Counter.tla', command: [process.execPath, 'adapter.cjs'] }),
});
git('init', '--initial-branch', 'main');
git('add', '--all');
git('commit', '--message', 'Begin');

type Edit = readonly [file: string, before: string, after: string];

function edit(edits: readonly Edit[]): void {
  for (const [file, before, after] of edits) {
    expect(folder.read(file)).toContain(before);
    folder.write({ [file]: folder.read(file).replace(before, after) });
  }
}

/** @param args the binding's file, and further options */
async function reviewed(args: string, ...edits: readonly Edit[]): Promise<string> {
  edit(edits);
  const mutants = args.includes('--mutant-seconds') ? [] : ['--mutant-seconds', '600'];
  const limits = ['--time-limit', '600', ...mutants];
  const { out, err } = await folder
    .run(['review', ...limits, '--binding', ...args.split(' '), '--workers', '1', '--verbose'])
    .finally(() => git('checkout', '.'));
  return out || err;
}

describe('a class', () => {
  test('when an edit to a class allows a new step, review reports the step and the line of the changed method', async () => {
    const out = await reviewed('binding.ts', ['counter.ts', 'this.x === this.limit', 'this.x > 1']);
    expect(out).toMatch(
      /^Reset is possible where it was not before, in the code; the specification disagrees\n.*2 steps:/,
    );
    expect(out).toMatch(
      /specification: Counter.tla:6 \(unchanged\).*code: counter.ts:9 \(changed\)\n +reset\(\) \{\n +- /s,
    );
    expect(out).toContain('\nREFUTED');
  });

  test('`review` reports unchanged behaviour if an edit adds a class field that maps to no TLA+ variable', async () => {
    const out = await reviewed(
      'binding.ts',
      ['counter.ts', 'await null;', 'this.isUsed = !this.isUsed;'],
      ['counter.ts', 'this.x++;', 'await (this.x += 1);'],
      ['counter.ts', 'x = 0;', 'x = 0; isUsed = false;'],
    );
    expect(out).toContain('2 of 3 mutants killed: Counter/default 2');
    expect(out).toContain(
      'no model kills this mutant: Counter.add: this.isUsed = !this.isUsed becomes nothing (counter.ts:5)',
    );
    expect(out).toContain('No kind of mutant applies to the changed lines of Counter.isUsed.');
    expect(out).toContain('\nUNCHANGED');
  });

  test('if an edit adds an unbounded counter to the code, `review` only tests the versions, and names the counter', async () => {
    // Async code would get test sequences, which need no finite number of states.
    const out = await reviewed(
      'binding.ts --mutant-seconds 0',
      ['counter.ts', 'async add', 'add'],
      ['counter.ts', 'await null;', 'this.calls = (this.calls ?? 0) + 1;'],
    );
    expect(out).toMatch(
      /Only tested: Counter\/default: .*the field calls.*\nUNCHANGED .* not exhaustive/s,
    );
  });
});

describe('with overlapping calls', () => {
  test('when an edit introduces a race condition, review reports it with the order of awaits that triggers it', async () => {
    const out = await reviewed('races.mjs', [
      'bank.mjs',
      'db.add()',
      'db.set((await db.get()) + 1)',
    ]);
    expect(out).toMatch(
      /^Code and specification disagree on .* in a race.*Deposit\(b\): db.get\(\) runs and returns 0.*\nREFUTED/s,
    );
  });

  test('review reports UNCHANGED if an edit only adds a harmless await', async () => {
    const out = await reviewed('races.mjs --mutant-seconds 0', [
      'bank.mjs',
      'await db.add();',
      'if ((await db.get()) < 2) await db.add();',
    ]);
    expect(out).toMatch(/\nUNCHANGED +No change was found\. This is not exhaustive/);
  });
});

describe('a child process', () => {
  const earlier: readonly Edit[] = [
    ['Counter.tla', 'Reset == x = 3', 'Reset == x > 1'],
    ['adapter.cjs', 'x % 3', 'x > 1 ? 0 : x'],
  ];

  test('if the implementation is an external program, `review` notes that it checked the edited version but not the previous version', async () => {
    const out = await reviewed('child.json', ...earlier);
    expect(out).toMatch(/^Reset is possible where it was not before, in the specification/);
    expect(out).toMatch(
      /only its new version was compared with the specification, and no mutants were tried\n.*\nCHANGED/s,
    );
    expect(out).not.toContain('No model runs');
  });

  test('if an edit plants a bug in an implementation that is an external program, `review` reports that it contradicts the specification', async () => {
    expect(await reviewed('child.json', ...earlier.slice(1))).toMatch(
      /disagree on Reset: only the code takes it.*\nREFUTED/s,
    );
    expect(await reviewed('child.json', ['adapter.cjs', 'x + 1', '1 + x'])).toContain('\nTESTED');
  });

  test('if the implementation is an external program on another git branch, `review` asks the user to check out that branch', async () => {
    git('checkout', '-b', 'other');
    edit(earlier);
    git('commit', '--all', '--message', 'Reset earlier');
    git('checkout', 'main');
    const { out } = await folder.run([
      'review',
      'main..other',
      '--binding',
      'child.json',
      '--workers',
      '1',
    ]);
    expect(out).toMatch(
      /check out the version under review\n.*\nChanged +Reset\n.*\nINCOMPLETE +Nothing was compared/s,
    );
  });
});
