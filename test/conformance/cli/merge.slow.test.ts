/** `lockstep merge` combines only shards that saw the same inputs. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { readShares, SHARDS } from '../../../conformance/support/shards.ts';
import { COUNT_FILES } from './count-example.ts';
import { Folder, type Ran } from './support.ts';

type Files = Readonly<Record<string, string>>;

const folders: Folder[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) folder.remove();
});

function machine(files: Files): Folder {
  const folder = new Folder();
  folders.push(folder);
  folder.write(files);
  return folder;
}

/** Runs a shard in a folder of its own. `$PWD` stands for that folder. */
async function shard(command: string, files: Files, share: string): Promise<Folder> {
  const folder = machine(files);
  const ran = await folder.run([
    ...command.split(' ').map((word) => word.replace('$PWD', folder.path)),
    '--shard',
    share,
  ]);
  expect(ran.err).toContain(' is in ');
  return folder;
}

function merge(...machines: readonly Folder[]): Promise<Ran> {
  const folder = machine({});
  for (const { path } of machines)
    cpSync(join(path, SHARDS), join(folder.path, SHARDS), { recursive: true });
  return folder.run(['merge']);
}

const SPEC = ['Count.tla', 'Steps.tla', 'Count.cfg'] as const;
const CODE = [...SPEC, 'binding.mjs', 'code.mjs'] as const;
const SIMULATION = 'check Count.tla --runs 4 --seed 1';

describe.each([
  ['check .', [...SPEC, 'Other.cfg']],
  [SIMULATION, SPEC],
  ['conform $PWD/binding.mjs', [...CODE, 'Other.cfg']],
  ['conform --mode simulate --runs 4 --seed 1 --model one', CODE],
  ['conform --traces trace.itf.json --model one', [...CODE, 'trace.itf.json']],
  ['mutate Count.tla --kinds guard --min-score 0', SPEC],
] as const)('the shards of `lockstep %s`', (command, inputs) => {
  it('merge although folders, line endings and workers differ, but not if a file that they read differs', async () => {
    const first = await shard(`${command} --workers 1`, COUNT_FILES, '1/2');
    const windows = Object.fromEntries(
      Object.entries(COUNT_FILES).map(([name, text]) => [name, text.replaceAll('\n', '\r\n')]),
    );
    const second = await shard(`${command} --workers=2`, { ...windows, 'notes.txt': '' }, '2/2');
    expect(await merge(first, second)).toMatchObject({ code: 0 });
    const edited = Object.fromEntries(
      Object.entries(COUNT_FILES).map(([name, text]) => [name, `${text}\n`]),
    );
    // A message names five files at most.
    for (const names of [inputs.slice(0, 2), inputs.slice(2)]) {
      const files = {
        ...COUNT_FILES,
        ...Object.fromEntries(names.map((name) => [name, edited[name] ?? ''])),
      };
      const { code, err } = await merge(first, await shard(`${command} --workers 1`, files, '2/2'));
      expect([code, /saw different inputs: (.*)\. Run/.exec(err)?.[1]?.split(', ').sort()]).toEqual(
        [1, [...names].sort()],
      );
    }
  });
});

it('merge refuses shards whose equal code selected different models, and names what it cannot compare', async () => {
  const models = "].slice(readFileSync(new URL('first.txt', import.meta.url)).length),\n  code";
  const binding = `import { readFileSync } from 'node:fs';\n${COUNT_FILES['binding.mjs'].replace('],\n  code', models)}`;
  const run = (first: string, share: string): Promise<Folder> =>
    shard(
      'conform --workers 1',
      { ...COUNT_FILES, 'binding.mjs': binding, 'first.txt': first },
      share,
    );
  const one = await run('', '1/2');
  expect(await merge(one, await run('x', '2/2'))).toMatchObject({
    code: 1,
    err: expect.stringContaining('the list of models'),
  });
  expect(await merge(one, await run('', '2/2'))).toMatchObject({
    code: 0,
    err: expect.stringMatching(/Not compared .* the code uses/),
  });
});

describe('the files of two shards', () => {
  async function both(): Promise<readonly [Folder, string]> {
    const folder = await shard(SIMULATION, COUNT_FILES, '1/2');
    await folder.run([...SIMULATION.split(' '), '--shard', '2/2']);
    expect(await folder.run(['merge'])).toMatchObject({ code: 0 });
    return [folder, folder.list().find((name) => name.endsWith('1-of-2.json')) ?? ''];
  }

  it.each([
    ['a doubled shard', (text: string) => text, true, 'one share 1 of 2 too many'],
    [
      'a shard of another version',
      (text: string) => text.replace(/"version":"[^"]*"/, '"version":"0.0.1"'),
      false,
      'lockstep 0.0.1',
    ],
    [
      'a shard without hashes',
      (text: string) => text.replace(/"format":\d+/, '"format":1'),
      false,
      'run that shard again',
    ],
    [
      'a shard whose options were edited',
      (text: string) => text.replace('"4"', '"5"'),
      false,
      'is damaged',
    ],
  ])('merge refuses %s', async (_, edit, isCopy, message) => {
    const [folder, file] = await both();
    folder.write({ [isCopy ? file.replace('check-', 'copy-') : file]: edit(folder.read(file)) });
    expect(await folder.run(['merge'])).toMatchObject({
      code: 1,
      err: expect.stringContaining(message),
    });
  });

  it('merge refuses shards that ran with different options', async () => {
    const folder = await shard(SIMULATION, COUNT_FILES, '1/2');
    await folder.run([...SIMULATION.split(' '), '--no-deadlock', '--shard', '2/2']);
    expect((await folder.run(['merge'])).err).toContain('another command line');
  });

  it('are refused if any character has changed, or if the end is missing', async () => {
    const [folder, file] = await both();
    const text = folder.read(file).trimEnd();
    for (let at = 0; at < text.length; at++) {
      const other = String.fromCharCode(text.charCodeAt(at) ^ 1);
      for (const rest of ['', other + text.slice(at + 1)]) {
        folder.write({ [file]: text.slice(0, at) + rest });
        expect(() => readShares(folder.path, SHARDS), `at ${at}`).toThrow(file);
      }
    }
  });

  it('are refused without a checksum', async () => {
    const [folder, file] = await both();
    const bare = { ...JSON.parse(folder.read(file)), checksum: undefined };
    folder.write({ [file]: JSON.stringify(bare) });
    expect(await folder.run(['merge'])).toMatchObject({ code: 1 });
  });

  it('are out of date once the specification in the folder has changed', async () => {
    const [folder] = await both();
    folder.write({ 'Steps.tla': COUNT_FILES['Steps.tla'].replace('n < Max', 'TRUE') });
    expect(await folder.run(['merge'])).toMatchObject({
      code: 1,
      err: expect.stringMatching(/out of date.*Steps\.tla/),
    });
  });

  it('do not stand in for a later run that fails before it has a result', async () => {
    const [folder] = await both();
    rmSync(join(folder.path, 'Steps.tla'));
    expect(await folder.run([...SIMULATION.split(' '), '--shard', '1/2'])).toMatchObject({
      code: 150,
    });
    expect(await folder.run(['merge'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('lacks share 1'),
    });
  });
});
