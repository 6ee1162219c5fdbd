/**
 * Checks our specifications against their authors' specifications, which are not in this
 * repository. See docs/design/build.md.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command } from 'commander';
import { mappings } from './authors/checks.ts';
import { prepare } from './authors/prepare.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const command = new Command('npm run authors --')
  .option('--keep', 'keep the folder of models even if all checks pass')
  .option('--workers <n>', 'number of models to check at once', 'auto');
for (const [name, { theirs }] of Object.entries(mappings))
  command.option(`--${name} <file>`, `the path of ${theirs}.tla`);
const options = command.parse().opts<Readonly<Record<string, string | undefined>>>();
if (Object.keys(mappings).every((name) => options[name] === undefined))
  command.help({ error: true });

const folder = mkdtempSync(join(tmpdir(), 'lockstep-authors-'));
try {
  for (const [name, mapping] of Object.entries(mappings)) {
    const path = options[name];
    if (path === undefined)
      console.log(`${mapping.module} is not checked, because --${name} is missing.`);
    else prepare(mapping, resolve(process.env['INIT_CWD'] ?? '.', path), folder);
  }
} catch (error) {
  rmSync(folder, { recursive: true });
  command.error(String(error));
}

const libraries = ['consensus', ...Object.values(mappings).map((mapping) => mapping.folder)];
const args = [
  'check',
  folder,
  '--workers',
  `${options['workers']}`,
  ...libraries.flatMap((name) => ['--library', join(root, 'spec', name)]),
];
const { status } = spawnSync(
  process.execPath,
  [join(root, 'dist/conformance/cli/main.js'), ...args],
  { stdio: 'inherit' },
);
if (status === 0 && options['keep'] === undefined) rmSync(folder, { recursive: true });
else console.log(`The models are in ${folder}`);
process.exitCode = status ?? 1;
