/** Each keyword of a configuration and each option is used, refused, or named in the output. */
import { afterAll, describe, expect, it } from 'vitest';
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
    ['check Count.tla --config Other.cfg --config Count.cfg', 'two: Other.cfg and Count.cfg'],
    ['check Count.tla --audit all --audit off', '--audit takes one value'],
    ['check Count.tla --runs 1 --rare Up --rare Next', '--rare takes one value'],
    ['conform --model two --model one', '--model takes one value'],
    ['check Count.tla --constant Max=1 --constant Max<-Two', '--constant sets one name twice'],
    ['check Count.tla --verbose', "unknown option '--verbose'"],
    ['check Count.tla --engine apalache --seed 1', '--seed does not go with --engine'],
    ['check Count.tla --engine apalache --workers 2', '--workers does not go with --engine'],
    ['check Count.tla --engine apalache --runs 1 --length 3', 'use --depth'],
    ['check Count.tla --engine apalache --runs 1 --max-depth 3', 'use --depth'],
    ['check Count.tla --engine apalache --length 3 --max-depth 2', 'the same limit'],
    ['check Count.tla --engine tlc --distributed --seed 1', '--seed does not go with'],
    ['crosscheck Count.tla --engines embedded --length 3', '--length needs apalache'],
    ['crosscheck Count.tla --size small', '--size needs a protocol'],
    ['init new --accept all', 'need --ci'],
    ['init new --trial-seconds 1', 'need --ci'],
    ['explore Count.tla --out site --port 0', "cannot be used with option '--port"],
    ['explore --at 0.1 --out site', '--at needs a subject'],
    ['explore --library . --out site', '--library needs a subject'],
    ['mutate Count.tla --only X --kinds guard', "cannot be used with option '--kinds"],
    ['mutate --verdicts-only', '--verdicts-only does not apply'],
    ['mutate --generated --trust-known', "one of Lockstep's protocols"],
    ['review --quick --mutant-seconds 5', "cannot be used with option '--mutant-seconds"],
    ['node --groups 2 --boundaries m', "cannot be used with option '--groups"],
  ])('`lockstep %s` is a usage error', async (command, message) => {
    expect(await run(command)).toMatchObject({ code: 1, err: expect.stringContaining(message) });
  });

  it('a suggested command replaces --model instead of repeating it', async () => {
    const { err } = await run('check binding.mjs --model one,two --coverage');
    expect(err).toContain('For example: lockstep check binding.mjs --coverage --model ');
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
    'check Count.tla --constant Max=2 --constant Max=2',
    'check Count.tla --quiet --coverage',
    'conform --verbose --json --workers 1',
  ])('`lockstep %s` is accepted', async (command) => {
    expect((await run(command)).code).not.toBe(1);
  });

  it('a second --inv adds to the first', async () => {
    expect(await run('check Count.tla --inv Small --inv Bounded')).toMatchObject({ code: 12 });
  });

  it('validate refuses --spec with --from, which would check another specification', async () => {
    const ran = await run('validate --from etcd --spec Count.tla trace.itf.json');
    expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('--from and --spec') });
  });
});
