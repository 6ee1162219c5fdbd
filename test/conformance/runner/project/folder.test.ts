/** In a user's project, commands must check the intended model or explain why they cannot. */
import { spawnSync } from 'node:child_process';
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { isInLockstep } from '../../../../conformance/runner/project/folder.ts';
import { LOCKSTEP } from '../../../processes.ts';
import { doorProject } from '../report/door.ts';

describe('without an argument', () => {
  test('conform checks the binding in the current folder', async () => {
    const { code, out } = await doorProject().run(['conform']);
    expect(code).toBe(0);
    expect(out).toMatch(/door\/key.*IDENTICAL +Checked every/s);
  });

  test('conform loads a binding in TypeScript on every supported Node', () => {
    const folder = doorProject(['binding.mjs', 'const types =', 'const types: string[] =']);
    renameSync(join(folder.path, 'binding.mjs'), join(folder.path, 'binding.mts'));
    const { stdout } = spawnSync(process.execPath, [...LOCKSTEP, 'conform'], {
      cwd: folder.path,
      encoding: 'utf8',
    });
    expect(stdout).toMatch(/door\/key.*IDENTICAL +Checked every/s);
  });

  test.for([
    ['conform'],
    ['conform', '--model', 'small'],
    ['mutate'],
    ['mutate', '--specification'],
    ['crosscheck'],
  ])(
    "a command that needs a binding exits with an error in a user's project that has none (case %$: `lockstep %s`)",
    async (argv) => {
      const folder = doorProject();
      rmSync(join(folder.path, 'binding.mjs'));
      const ran = await folder.run(argv, { interrupted: () => true });
      expect(ran).toMatchObject({
        code: 1,
        out: '',
        err: expect.stringContaining(`lockstep ${argv[0]} all`),
      });
    },
  );

  test('--model paxos/small selects a built-in model in a folder without a binding', async () => {
    const folder = doorProject();
    rmSync(join(folder.path, 'binding.mjs'));
    expect(
      (await folder.run(['conform', '--model', 'paxos/small', '--max-states', '5'])).out,
    ).toContain('INCOMPLETE  Inconclusive: paxos/small');
  });

  test("an example project nested in Lockstep's repository is treated as a user's project, not as Lockstep itself", () => {
    const folders = ['', 'spec/raft', 'conformance/workflows/init/templates/counter', '..'];
    const inside = folders.map((path) =>
      isInLockstep(fileURLToPath(new URL(`../../../../${path}`, import.meta.url))),
    );
    expect(inside).toEqual([true, true, false, false]);
  });
});

describe('a name that does not exist', () => {
  test.for([
    [['check', 'Door.tla', '--constant', 'Kyes=2'], 'has no constant Kyes; '],
    [
      ['check', 'Door.tla', '--constant', 'Key=2', '--json'],
      'has no constant Key; did you mean Keys?',
    ],
    [['check', 'Door.tla', '--constant', 'Retires=2', '--runs', '1'], 'did you mean Retries?'],
    [['check', 'Door.tla', '--constant', 'door=2'], 'door is a variable'],
    [
      ['check', 'Door.tla', '--constant', 'Floors(1)=2', '--engine', 'tlc'],
      'has no constant Floors; there is Keys',
    ],
    [['explore', 'Door.tla', '--constant', 'Key=2', '--port', '0'], 'did you mean Keys?'],
    [['explore', 'Door.tla', '--model', 'nope', '--port', '0'], 'There is no model nope'],
    [
      ['explore', 'paxos', '--invariant', 'Nope', '--port', '0'],
      '--invariant needs a specification',
    ],
  ] as const)(
    'a command exits with 1 if it is given an unknown constant or an option that does not apply (%j)',
    async ([argv, message]) => {
      expect(await doorProject().run(argv, { interrupted: () => true })).toMatchObject({
        code: 1,
        err: expect.stringContaining(message),
      });
    },
  );

  test('`lockstep check --constant Retries=3` is accepted although Retries is a definition, not a CONSTANT', async () => {
    expect(
      await doorProject().run([
        'check',
        'Door.tla',
        '--constant',
        'Retries=3',
        '--accept',
        'unchecked=properties',
      ]),
    ).toMatchObject({ code: 0, err: '' });
  });

  test.for([['check', 'Door.tla'], ['conform']])(
    'lockstep %s rejects a .cfg file that overrides a misspelled definition, and suggests the right name',
    async (argv) => {
      const ran = await doorProject(['Door.cfg', 'INIT', 'Retrys = 5\nINIT']).run(argv);
      expect(ran).toMatchObject({
        code: 151,
        err: expect.stringContaining('Did you mean Retries?'),
      });
    },
  );

  test('conform rejects a binding whose model has the misspelled size "defualt", instead of skipping that model', async () => {
    const { code, err } = await doorProject(['binding.mjs', "'small'", "'defualt'"]).run([
      'conform',
    ]);
    expect([code, err]).toEqual([
      151,
      expect.stringContaining('unknown size defualt; did you mean default?'),
    ]);
  });
});

describe('a named model', () => {
  test('`lockstep conform --model` passes but lists an action as never taken if the model never enables it', async () => {
    const folder = doorProject();
    const { code, out } = await folder.run([
      'conform',
      '--model',
      'no_key',
      '--reporter',
      'junit=out.xml',
    ]);
    expect(code).toBe(0);
    expect(out.split('\n').filter((line) => line.includes('Lock'))).toEqual([
      expect.stringMatching(/^Never taken +Lock$/),
    ]);
    expect(folder.read('out.xml')).not.toContain('every action is taken');
    const document = JSON.parse((await folder.run(['conform', '--model', 'no_key', '--json'])).out);
    expect(document).toMatchObject({
      verdict: 'identical',
      neverTaken: ['door: Lock'],
      models: [{ bounds: 'Bounds: Keys = 0.' }],
    });
  });

  test.for(['--require-coverage', '--require-decisive'])(
    'with the strict coverage flag %s, `lockstep conform` is inconclusive if an action is never enabled',
    async (flag) => {
      const { code, out } = await doorProject().run(['conform', '--model', 'no_key', flag]);
      expect([code, out]).toEqual([21, expect.stringContaining('INCOMPLETE')]);
    },
  );
});
