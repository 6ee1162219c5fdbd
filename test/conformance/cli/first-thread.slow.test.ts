/** `check` starts in the main thread, which handles signals. This must affect only its speed. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { FirstThread, placeFor, within } from '../../../conformance/cli/first-thread.ts';
import { run } from '../../../conformance/cli/run.ts';
import { LOCKSTEP } from '../../processes.ts';

const ROOM = 2 ** 31;
const place = mkdtempSync(join(tmpdir(), 'lockstep-small-'));
afterAll(() => rmSync(place, { recursive: true, force: true }));

/** A specification whose only variable becomes `next`. */
function write(name: string, next: string, small = 'x < 2'): void {
  writeFileSync(
    join(place, `${name}.tla`),
    `---- MODULE ${name} ----\nEXTENDS Naturals, FiniteSets\nVARIABLE x\nInit == x = 0\nNext == x' = ${next}\nSmall == ${small}\n====\n`,
  );
  writeFileSync(join(place, `${name}.cfg`), 'INIT Init\nNEXT Next\nINVARIANT Small\n');
}
write('One', 'x');
write('Wrong', 'x + 1');
write('Endless', 'Cardinality({s \\in SUBSET (1..60) : Cardinality(s) = 30})');
write('Unknown', 'y');
write('Deep', 'LET F[n \\in 0..100000] == IF n = 0 THEN 0 ELSE F[n - 1] IN F[20000]');
write('Many', 'x + 1', 'x >= 0');

const terminal = { cwd: place, columns: 100, colors: false };

describe('choice of thread', () => {
  it.each([
    ['--help', 'here'],
    ['', 'here'],
    ['conform --help', 'here'],
    ['init project', 'here'],
    ['check A.tla', 'tried'],
    ['check A.tla --config=B.cfg --json --constant N=3', 'tried'],
    // These commands write files, start threads or programs, or run for long.
    ['check A.tla --trace-out t.json', 'thread'],
    ['check A.tla --reporter junit=r.xml', 'thread'],
    ['check A.tla --report r', 'thread'],
    ['check A.tla --checkpoint=c', 'thread'],
    ['check A.tla --workers 1', 'tried'],
    ['check A.tla --workers 2', 'thread'],
    ['check A.tla --workers=12', 'thread'],
    ['check A.tla --engine tlc', 'thread'],
    ['conform paxos', 'thread'],
    ['cluster', 'thread'],
  ] as const)(
    'the CLI runs quick commands such as --help in the main thread, and long ones such as `cluster` in a worker (%j: %s)',
    (line, expected) => {
      expect(placeFor(line === '' ? [] : line.split(' '), ROOM)).toBe(expected);
    },
  );

  it("`check` starts in a worker thread instead of the main thread if Node's memory limit is only 256 MB", () => {
    expect(placeFor(['check', 'A.tla'], 2 ** 28)).toBe('thread');
  });
});

/**
 * Runs a command in the main thread. Returns its exit code or a request to restart, and its output.
 */
async function tried(
  argv: readonly string[],
  moment = 600_000,
): Promise<{ readonly ended: unknown; readonly said: readonly string[] }> {
  const said: string[] = [];
  const thread = new FirstThread((to, text) => void said.push(`${to}: ${text}`), moment);
  return { ended: await thread.run(run, argv, { ...terminal, live: false }), said };
}

describe('a command in the main thread', () => {
  it('`check` returns its usual exit codes when it runs in the main thread instead of a worker thread', async () => {
    expect(await tried(['check', 'One.tla', '--quiet'])).toEqual({
      ended: 0,
      said: [expect.stringMatching(/^stdout: .*\nOK/s)],
    });
    expect((await tried(['check', 'Wrong'])).ended).toBe(12);
    expect(await tried(['check', 'Unknown'])).toEqual({
      ended: 150,
      said: [expect.stringMatching(/^stderr: .*\n.*y/)],
    });
    expect((await tried(['check', 'Missing'])).ended).toBe(1);
  });

  it.each(['Endless', 'Deep'])(
    'a model check that is too slow or recursive for the main thread stops silently, so that a worker thread can redo it (%s)',
    async (name) => {
      expect(await tried(['check', name], 100)).toEqual({ ended: { written: 0 }, said: [] });
    },
  );

  it('interrupting `check` while it runs in the main thread makes it print "interrupted" and exit with code 21', async () => {
    const said: string[] = [];
    const thread = new FirstThread((_, text) => void said.push(text), 600_000);
    setTimeout(() => thread.stop(), 300);
    expect(await thread.run(run, ['check', 'Many'], { ...terminal, live: false })).toBe(21);
    expect(said.join('')).toMatch(/interrupted/);
  });
});

it('a function that is called with a time limit is stopped with a timeout error if it loops forever', () => {
  const endless = (): never => {
    for (;;);
  };
  expect(() => within(20, endless)).toThrow(/timed out/);
  expect(within(600_000, () => 7)).toBe(7);
  expect(() =>
    within(600_000, () => {
      throw new RangeError('its own');
    }),
  ).toThrow(new RangeError('its own'));
});

it("if a formula is nested too deeply for the main thread's stack, `check` stops silently, so that a worker thread can redo it", async () => {
  writeFileSync(
    join(place, 'Nested.tla'),
    `---- MODULE Nested ----\nASSUME ${'('.repeat(20_000)}TRUE${')'.repeat(20_000)}\n====\n`,
  );
  writeFileSync(join(place, 'Nested.cfg'), '');
  const said: string[] = [];
  const thread = new FirstThread((_, text) => void said.push(text), 600_000);
  const ended = await thread.run(run, ['check', 'Nested'], {
    cwd: place,
    columns: 100,
    colors: false,
    isRead: false,
    live: false,
  });
  expect({ ended, said }).toEqual({ ended: { written: 0 }, said: [] });
});

describe('the process of a command', () => {
  it('the CLI, run as a child process, prints its version and verdicts on stdout and errors on stderr', () => {
    const says = (...args: readonly string[]): readonly unknown[] => {
      const { status, stdout, stderr } = spawnSync(process.execPath, [...LOCKSTEP, ...args], {
        cwd: place,
        encoding: 'utf8',
      });
      return [status, stdout.split('\n')[0], stderr.split('\n')[0]];
    };
    expect(says('--version')).toEqual([0, expect.stringMatching(/^\d+\.\d+\.\d+$/), '']);
    expect(says('check', 'One')).toEqual([0, expect.stringMatching(/^states +\d+ distinct/), '']);
    expect(says('check', 'Missing')).toEqual([
      1,
      '',
      'error: The specification Missing.tla cannot be read: there is no such file or folder',
    ]);
  });

  // Early signals arrive during loading or in the main thread. The last arrives while the worker
  // thread runs.
  it.each([150, 250, 350, 500, 1500])(
    'Ctrl-C after %i ms stops a check that is stuck in one evaluation',
    async (ms) => {
      const child = spawn(process.execPath, [...LOCKSTEP, 'check', 'Endless'], {
        cwd: place,
        stdio: 'ignore',
      });
      setTimeout(() => child.kill('SIGINT'), ms);
      const [code, signal]: readonly unknown[] = await once(child, 'exit');
      // The signal may arrive before Node.js has installed our handler.
      expect(code === 21 || signal === 'SIGINT').toBe(true);
    },
  );
});
