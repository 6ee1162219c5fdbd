/** Each keyword of a configuration and each option is used, refused, or named in the output. */
import { Command } from 'commander';
import { afterAll, describe, expect, it } from 'vitest';
import { addAllCommands } from '../../../conformance/cli/run.ts';
import type { Host } from '../../../conformance/cli/shared/host.ts';
import { RULES } from '../../../conformance/cli/shared/no-effect.ts';
import { COUNT_FILES } from './count-example.ts';
import { mentionOf, PLANTS, plantedFiles } from './keywords.ts';
import { Folder } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

it.each([
  'check Count.tla',
  'check Count.tla --runs 2 --seed 1',
  'conform --model one --workers 1',
  'conform --model one --mode simulate --runs 2 --seed 1 --workers 1',
  'replay trace.itf.json --model one --workers 1',
  'replay trace.itf.json --config Copy.cfg --workers 1',
  'validate a.ndjson --spec Logged.tla --config Count.cfg --workers 1',
])('`lockstep %s` names every keyword that is planted in its configuration', async (command) => {
  const silent: string[] = [];
  // A replay never merges states, so it has no use for a reduction.
  for (const plant of PLANTS.filter(
    ([config]) => !(command.startsWith('replay') && /SYMMETRY|VIEW/.test(config)),
  )) {
    folder.write(plantedFiles(plant));
    const { code, out, err } = await folder.run(command.split(' '));
    if (code === 70 || !mentionOf(plant).test(out + err)) silent.push(plant.join(': '));
  }
  expect(silent).toEqual([]);
});

describe('options', () => {
  const run = (command: string): ReturnType<Folder['run']> => {
    folder.write({
      ...COUNT_FILES,
      'Count.tla': COUNT_FILES['Count.tla'].replace('====', 'Small == n < 2\n===='),
    });
    return folder.run(command.split(' '));
  };

  it.each([
    [
      'check Count.tla --config Other.cfg --config Count.cfg',
      '--config Other.cfg has no effect: only the last --config is used',
    ],
    ['check Count.tla --audit all --audit off', '--audit all has no effect'],
    ['check Count.tla --runs 1 --rare Up --rare Next', '--rare Up has no effect'],
    ['check Count.tla --quiet --coverage', '--coverage has no effect with --quiet'],
    ['conform --model two --model one --workers 1', '--model two has no effect'],
    ['conform --verbose --json --workers 1', '--verbose has no effect with --json'],
  ])('`lockstep %s` passes with a warning', async (command, warning) => {
    expect(await run(command)).toMatchObject({
      code: 0,
      err: expect.stringContaining(`Warning: ${warning}`),
    });
  });

  it('`lockstep tlc` warns of a second -config', async () => {
    expect((await run('tlc -config Other.cfg -config Count.cfg Count.tla')).out).toContain(
      '-config Other.cfg has no effect',
    );
  });

  it.each([
    'check Count.tla --workers 1 --workers 1',
    'check Count.tla --invariant Bounded --invariant Init --max-depth 1 --library . --library ..',
    'conform --traces trace.itf.json --traces ./trace.itf.json --model one --workers 1',
  ])('`lockstep %s` gets no warning', async (command) => {
    expect((await run(command)).err).not.toContain('no effect');
  });

  it('a second --inv adds to the first', async () => {
    expect(await run('check Count.tla --inv Small --inv Bounded')).toMatchObject({ code: 12 });
  });

  it('the last value of a constant is used, with a warning', async () => {
    const { out, err } = await run('check Count.tla --constant Max=1 --constant Max=2');
    expect([out, err]).toEqual([
      expect.stringMatching(/Bounds +Max = 2/),
      expect.stringContaining('--constant has no effect'),
    ]);
  });

  it('validate refuses --spec with --from, which would check another specification', async () => {
    const ran = await run('validate --from etcd --spec Count.tla trace.itf.json');
    expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('--from and --spec') });
  });

  it('every option that a warning names exists in its command', async () => {
    const program = new Command();
    await addAllCommands(program, { argv: [], io: {} } as unknown as Host);
    const unknown = Object.entries(RULES).flatMap(([name, rules]) => {
      const known =
        program.commands
          .find((command) => command.name() === name)
          ?.options.map(({ long }) => long) ?? [];
      return rules
        .flatMap(([options]) => options.split(' '))
        .filter((option) => !known.includes(option));
    });
    expect(unknown).toEqual([]);
  });
});
