/** `init --ci` leaves no job that would fail because it has nothing to check. */
import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Folder, type Ran, spec } from '../../cli/support.ts';

const PATH = '.github/workflows/lockstep.yml';
const VALID = 'INIT Init\nNEXT Next\n';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  execFileSync('git', ['init', '--quiet'], { cwd: folder.path });
  folder.write({
    ...spec('M', "Init == x = 0\nNext == x' = 1 - x", 'SPECIFICATION Missing\n'),
    // Packing takes seconds, and an existing copy is kept.
    '.github/lockstep/lockstep-consensus.tgz': '',
  });
});
afterEach(() => folder.remove());

const init = (kinds: string): Promise<Ran> => folder.run(['init', '--ci', '--accept', kinds]);

/** Runs each job of the workflow. */
async function exitCodes(): Promise<Readonly<Record<string, number>>> {
  const codes: Record<string, number> = {};
  for (const job of parse(folder.read(PATH)).jobs.check.strategy.matrix.include)
    codes[job.name] = (await folder.run([job.run, ...job.arguments.split(' ')])).code;
  return codes;
}

it.each([
  ['is skipped by a proposal', {}],
  ['is slow', { 'M.cfg': `${VALID}\\* expect: holds (slow)\n` }],
  [
    'has a neighbour that git ignores',
    { '.gitignore': 'N.*\n', ...spec('N', "Init == x = 0\nNext == x' = x") },
  ],
])('there is no job for the models if the only one %s', async (_, files) => {
  folder.write(files);
  expect(await init('skip,parse')).toMatchObject({
    code: 0,
    out: expect.stringContaining('Warning: No job checks the models'),
  });
  expect(await exitCodes()).toEqual({ 'parse .': 0 });
});

it('a later confirmation removes the job from the existing workflow', async () => {
  await init('library');
  expect((await init('skip,parse')).out).toContain('Removed the job check');
  expect(await exitCodes()).toEqual({ 'parse .': 0 });
});

it('the job stays while one model is left', async () => {
  folder.write(spec('N', "Init == x = 0\nNext == x' = 1 - x"));
  await init('skip');
  expect((await init('skip')).out).toContain('Left unchanged');
  expect(await exitCodes()).toEqual({ check: 0 });
});

it.each(['new', 'existing'])(
  'the %s workflow without any job is an error, whose advice works',
  async (age) => {
    if (age === 'existing') await init('library');
    expect(await init('skip')).toMatchObject({
      code: 1,
      err: expect.stringContaining('--accept parse'),
    });
    expect(folder.list().includes(PATH)).toBe(age === 'existing');
    await init('parse');
    expect(await exitCodes()).toEqual({ 'parse .': 0 });
  },
);

it('no setting is added if the workflow cannot be written', async () => {
  folder.write({ '.github/workflows': 'a file' });
  expect(await init('skip,parse')).toMatchObject({ code: 1 });
  expect(folder.read('M.cfg')).not.toContain('skip');
});
