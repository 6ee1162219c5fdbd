/** The commands that start threads or processes name each keyword of a configuration too. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { COUNT_FILES } from './count-example.ts';
import { mentionOf, PLANTS, plantedFiles } from './keywords.ts';
import { Folder } from './support.ts';

/** Bounds are applied, and these commands do not print them. */
const CHECKS = PLANTS.filter(([config]) => !/CONSTRAINT|SYMMETRY|VIEW/.test(config));

async function silentIn(
  command: string,
  prepare: (folder: Folder) => void = () => {},
): Promise<readonly string[]> {
  const silent: string[] = [];
  for (const plant of CHECKS) {
    const folder = new Folder();
    folder.write(plantedFiles(plant));
    prepare(folder);
    const { code, out, err } = await folder.run(command.split(' '));
    if (code === 70 || !mentionOf(plant).test(out + err)) silent.push(plant.join(': '));
    folder.remove();
  }
  return silent;
}

it('`lockstep mutate` names every check that is planted in the configuration of a specification', async () => {
  expect(await silentIn('mutate Count.tla --kinds guard --workers 1')).toEqual([]);
});

it('`lockstep review` names every check that is planted in the configuration, if the steps change', async () => {
  const change = (folder: Folder): void => {
    const identity = ['-c', 'user.name=Somebody', '-c', 'user.email=somebody@example.org'];
    for (const command of ['init --initial-branch main', 'add --all', 'commit --message Begin'])
      execFileSync('git', [...identity, ...command.split(' ')], {
        cwd: folder.path,
        stdio: 'ignore',
      });
    folder.write({
      'Steps.tla': COUNT_FILES['Steps.tla'].replace('n < Max', 'n <= Max'),
      'code.mjs': COUNT_FILES['code.mjs'].replace('s.n < max', 's.n <= max'),
    });
  };
  expect(
    await silentIn('review --model one --workers 1 --time-limit 600 --mutant-seconds 0', change),
  ).toEqual([]);
});
