/** Runs modules in new processes, because the tests' own loader hides what Node would do. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { packageOf } from '../../../../conformance/support/package.ts';
import { LOCKSTEP } from '../../../processes.ts';
import { Folder } from '../../cli/support.ts';

export type Files = Readonly<Record<string, string>>;

/** A project in which Lockstep is installed. It lasts until the end of the test. */
export function project(files: Files): Folder {
  const folder = new Folder(realpathSync(mkdtempSync(join(tmpdir(), 'lockstep loader-'))));
  onTestFinished(() => folder.remove());
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(packageOf().root, join(folder.path, 'node_modules/lockstep-consensus'));
  folder.write(files);
  return folder;
}

export function below(folder: string, files: Files): Files {
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]),
  );
}

export function runNode(
  { path }: Folder,
  ...words: readonly string[]
): { readonly status: number | null; readonly output: string } {
  const ran = spawnSync(process.execPath, words, { cwd: path, encoding: 'utf8' });
  return { status: ran.status, output: ran.stdout + ran.stderr };
}

/**
 * Imports the modules in turn, and returns the values that each passes to the global `see`. An
 * error counts as a last value.
 * @param modules the path of each module, by a title
 */
export function observe(
  folder: Folder,
  loader: 'node' | 'lockstep',
  modules: Files,
): Readonly<Record<string, readonly unknown[]>> {
  folder.write({
    'seen.json': '',
    'observe.mjs': `import { writeFileSync } from 'node:fs';
      const seen = {};
      for (const [title, path] of ${JSON.stringify(Object.entries(modules))}) {
        seen[title] = [];
        globalThis.see = (...values) => { seen[title].push(...values); };
        await import(path).then((module) => module.done).catch((error) => see('threw ' + error));
      }
      writeFileSync('seen.json', JSON.stringify(seen));`,
  });
  const command = loader === 'node' ? [] : [...LOCKSTEP, 'conform'];
  const { output } = runNode(folder, ...command, './observe.mjs');
  expect(folder.read('seen.json'), output).not.toBe('');
  return JSON.parse(folder.read('seen.json'));
}
