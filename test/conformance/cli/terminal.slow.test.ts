/**
 * The command in a real terminal: live displays fit its width, and printed commands work when they
 * are typed into it.
 */

import { mkdirSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { fitted } from '../../../conformance/cli/print/layout.ts';
import { packageRoot } from '../../../conformance/runner/project/folder.ts';
import { lockstepCommandIn } from '../../../conformance/support/command-line.ts';
import { shellWords } from '../../../conformance/support/text/escape.ts';
import { LOCKSTEP } from '../../processes.ts';
import { unwrapped } from '../../unwrapped.ts';
import { Folder, spec } from './support.ts';
import { Terminal } from './terminal.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const cwd = folder.path;
const COMMAND = shellWords([process.execPath, ...LOCKSTEP]);

describe('live displays', () => {
  it('lockstep cluster redraws its status table in place, at 80 columns and after the window shrinks', async (ctx) => {
    const terminal = new Terminal(ctx, `exec ${COMMAND} cluster --nodes 1 --resp-port 0`, { cwd });
    const headers = (lines: readonly string[]): number =>
      lines.filter((line) => /^node +redis/.test(line)).length;
    const afterRedraws = async (): Promise<number> => {
      const before = headers(terminal.erased);
      const seen = (): number => headers([...terminal.erased, ...terminal.screen.split('\n')]);
      await expect.poll(seen).toBeGreaterThan(before + 3);
      await terminal.shows(/q quits/);
      return headers(terminal.screen.split('\n'));
    };
    await terminal.shows(/leader/);
    expect(await afterRedraws()).toBe(1);
    terminal.resize(40);
    // A table that was already on its way still has the old width, and may leave lines behind.
    const left = await afterRedraws();
    expect(await afterRedraws()).toBe(left);
    expect(terminal.screen).toMatch(/\nnode +redis +http +role +term\nn1 +\d+ +\d+ +leader +\d+\n/);
    terminal.type('q');
    await terminal.ended;
    expect(terminal.screen).toContain('all nodes have stopped');
  });

  it("conform's progress line fits 80 columns without cutting a field in half", async (ctx) => {
    const terminal = new Terminal(ctx, `exec ${COMMAND} conform raft --workers 2`, { cwd });
    // From the second line on, two models run, and their names do not fit beside the long form of
    // the count.
    await expect.poll(() => terminal.erased.length).toBeGreaterThan(2);
    const part = /about \d+ \w+ left|raft\S+ (starts|[\d,]+ states?(, [\d,]+\/s)?)/.source;
    const whole = new RegExp(`^(\\d+ of \\d+ models|\\d+/\\d+) done( · (${part}))* · [\\d.]+ s$`);
    expect(terminal.erased.filter((line) => !whole.test(line))).toEqual([]);
  });

  it('a progress line that is wider than the terminal drops its middle fields first', () => {
    const line = '3/9 done · 1 min left · 模型 starts · b starts · 4 s';
    expect([53, 52, 41, 20, 10, 6].map((columns) => fitted(line, columns))).toEqual([
      line,
      '3/9 done · 1 min left · 模型 starts · 4 s',
      '3/9 done · 1 min left · 4 s',
      '3/9 done · 4 s',
      '3/9 done',
      '3/9 …',
    ]);
  });
});

describe('printed commands', () => {
  const program = join(packageRoot(), 'bin/lockstep.mjs');
  const link = (path: string): string => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    symlinkSync(program, join(cwd, path));
    return dirname(join(cwd, path));
  };
  const local = link('project/node_modules/.bin/lockstep');
  const global = link('global/lockstep');
  const project = new Folder(join(cwd, 'project'));
  const files = spec(
    'M',
    "Init == x = 0\nNext == x' = x + 1\nSmall == x < 2",
    'INIT Init\nNEXT Next\nINVARIANT Small\n',
  );
  folder.write({ ...files, 'other/lockstep': '#!/bin/sh\n' });
  project.write({ ...files, 'package.json': '{}' });
  const system = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((entry) => !entry.includes('node_modules'));
  const pathWith = (...entries: readonly string[]): string =>
    [...entries, ...system].join(delimiter);

  it.for([
    // This is the environment in which npx and npm scripts run the command.
    {
      start: 'npx lockstep',
      cwd: project.path,
      first: { PATH: pathWith(local), npm_config_user_agent: 'npm' },
      PATH: pathWith(),
    },
    { start: 'lockstep', cwd, first: {}, PATH: pathWith(global) },
    { start: shellWords(['node', program]), cwd, first: {}, PATH: pathWith(join(cwd, 'other')) },
  ])(
    'the command that `check` prints for repeating a run works in a shell, however Lockstep was started (started as $start)',
    async ({ start, cwd: place, first, PATH }, ctx) => {
      const env = {
        LOCKSTEP_COMMAND: '',
        npm_config_user_agent: undefined,
        npm_config_yes: 'false',
        PATH,
      };
      const before = new Terminal(ctx, `${COMMAND} check M.tla`, {
        cwd: place,
        columns: 300,
        env: { ...env, ...first },
      });
      await before.ended;
      expect(unwrapped(before.screen)).toContain(`\nSee it ${start} explore M.tla --at `);
      const [, repeat] = /^Repeat +(.*)$/m.exec(before.screen) ?? [];
      expect(repeat).toBe(`${start} check M.tla`);
      const again = new Terminal(ctx, `${repeat} --json`, { cwd: place, columns: 5000, env });
      await again.ended;
      const [document = ''] = /\{.*\}/.exec(again.screen) ?? [];
      expect(JSON.parse(document)).toMatchObject({
        property: 'Small',
        command: 'lockstep check M.tla --json',
      });
    },
  );

  it('suggested commands start with "npm run lockstep" in a clone, "npx lockstep" under pnpm, or LOCKSTEP_COMMAND if set', () => {
    expect(lockstepCommandIn(packageRoot(), { PATH: global })).toBe('npm run lockstep --');
    folder.write({
      'pnpm/node_modules/.bin/lockstep':
        '#!/bin/sh\nexec node "$basedir/../lockstep-consensus/bin/lockstep.mjs" "$@"\n',
    });
    symlinkSync(packageRoot(), join(cwd, 'pnpm/node_modules/lockstep-consensus'));
    expect(lockstepCommandIn(join(cwd, 'pnpm/src'), {})).toBe('npx lockstep');
    expect(lockstepCommandIn(cwd, { LOCKSTEP_COMMAND: 'docker run checker' })).toBe(
      'docker run checker',
    );
  });
});
