import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { LANGUAGES } from '../conformance/workflows/init/language.ts';
import { NOTICE_FILE } from './build/notices.ts';
import { skill, writeSkill } from './build/skill.mjs';
import { useCurrentTools } from './package-check/current-tools.ts';
import { compileEntryPoints, loadEntryPoints } from './package-check/entry-points.ts';
import { assertEqual, newUser, type User } from './package-check/user.ts';
import { useYarn } from './package-check/yarn.ts';
import { deadReferences } from './site/shipped.ts';

const tick = `---- MODULE Tick ----
EXTENDS Naturals, Sequences, FiniteSets, TLC
VARIABLE x
Init == x = 0
Next == x < 3 /\\ x' = x + 1
Small == x \\in 0..3
====
`;

/** Runs the manual's first commands: conform, check and explore. */
export async function useCommand({ folder, run }: User): Promise<void> {
  run('npx', 'lockstep', 'conform', 'paxos', '--model', 'small');
  // The manual says to run commands with Lockstep's own files in the package's folder.
  const ownModel = 'spec/paxos/MCPaxos.tla --config spec/paxos/models/MCPaxos_small.cfg';
  run('sh', '-c', `cd node_modules/lockstep-consensus && npx lockstep check ${ownModel}`);
  writeFileSync(join(folder, 'Tick.tla'), tick);
  writeFileSync(
    join(folder, 'Tick.cfg'),
    'INIT Init\nNEXT Next\nINVARIANT Small\nCHECK_DEADLOCK FALSE\n',
  );
  const checked: { readonly verdict: string; readonly distinct: number } = JSON.parse(
    run('npx', 'lockstep', 'check', 'Tick.tla', '--json', '--report', 'report'),
  );
  assertEqual('lockstep check: verdict', checked.verdict, 'ok');
  assertEqual('lockstep check: distinct states', checked.distinct, 4);
  assertEqual(
    'lockstep check --report: a page',
    readFileSync(join(folder, 'report/index.html'), 'utf8').startsWith('<!doctype html>'),
    true,
  );
  for (const language of LANGUAGES)
    run('npx', 'lockstep', 'init', '--raft', '--language', language, `raft-${language}`);
  await explore(folder);
}

/**
 * Checks that `lockstep explore` prints its URL, serves the page and its assets, and stops on a
 * signal.
 */
async function explore(folder: string): Promise<void> {
  const program = spawn(join(folder, 'node_modules/.bin/lockstep'), ['explore', '--port', '0'], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = new Promise((resolve) =>
    program.once('exit', (code, signal) => resolve(code ?? signal)),
  );
  try {
    const address = await firstLine(program.stdout);
    const page = await (await fetch(address)).text();
    const parts = [...page.matchAll(/(?:src|href)="\.\/([^"]+)"/g)].map(([, part]) => part ?? '');
    assertEqual(
      'lockstep explore: a page with a program',
      parts.some((part) => part.endsWith('.js')),
      true,
    );
    for (const part of [
      ...parts,
      'specifications.json.gz',
      'code.json.gz',
      'bug-xraft-33.html',
      'previews/xraft-33.png',
    ])
      assertEqual(`lockstep explore: ${part}`, (await fetch(new URL(part, address))).status, 200);
  } finally {
    program.kill('SIGINT');
  }
  assertEqual('lockstep explore: ends', await ended, 0);
}

async function firstLine(stream: NodeJS.ReadableStream): Promise<string> {
  for await (const line of createInterface({ input: stream })) return line;
  throw new Error('lockstep explore ended before it had a page');
}

/** Checks that a project from `lockstep init` installs and passes its tests. */
export function beginProject({ run }: User): void {
  run('npx', 'lockstep', 'init', 'project');
  run('npm', '--prefix', 'project', 'install');
  run('npm', '--prefix', 'project', 'test');
}

/**
 * Checks that the commands that parse code work where no compiler is installed, and that the
 * package installs no `tsc`.
 */
function parseCode({ folder, run }: User): void {
  assertEqual('the package installs tsc', existsSync(join(folder, 'node_modules/.bin/tsc')), false);
  run('npx', 'lockstep', 'init', 'plain', '--example', 'counter');
  const conform = (): string =>
    run('npx', 'lockstep', 'conform', 'plain/binding.ts', '--json', '--cache', 'results');
  conform();
  assertEqual('lockstep conform --cache: cached', JSON.parse(conform()).models[0].cached, true);
  run('npx', 'lockstep', 'mutate', 'plain/binding.ts');
}

/**
 * Packs a fresh clone, so that only committed files count, and checks the tarball with publint and
 * attw. Then installs it into an empty project, and tries the documented features there.
 * `--all-sources` also installs from the clone's folder and from its git URL. The installations
 * share an npm cache that starts empty. The commands are not repeated if git and the tarball give
 * the same files. `--built` packs this checkout's build instead of building again. `--quick` only
 * installs the tarball, compiles its declarations, and runs `init` and `conform` with it.
 */

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const manifest: { readonly name: string; readonly version: string } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);

function here(program: string, ...args: readonly string[]): void {
  execFileSync(program, args, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] });
}

/**
 * @param isBuilt whether `dist/` is up to date. It is then reused, unless the working tree differs
 *   from the commit.
 */
function pack(clone: string, place: string, isBuilt: boolean): string {
  const reuses =
    isBuilt &&
    execFileSync('git', ['status', '--porcelain'], { cwd: root, encoding: 'utf8' }) === '';
  if (reuses) {
    // Commands that run at the same time add and delete files in dist/compiled.
    cpSync(join(root, 'dist'), join(clone, 'dist'), {
      recursive: true,
      filter: (path) => path !== join(root, 'dist/compiled'),
    });
    writeSkill(clone);
  }
  execFileSync(
    'npm',
    ['pack', '--silent', ...(reuses ? ['--ignore-scripts'] : []), '--pack-destination', place],
    {
      cwd: clone,
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  );
  return join(place, `${manifest.name}-${manifest.version}.tgz`);
}

function lint(packed: string): void {
  here('npx', 'publint', '--strict', packed);
  here('npx', 'attw', packed, '--profile', 'esm-only');
}

/** A hash of the installed package, or undefined if it is a symlink. */
function installedFiles({ folder }: User): string | undefined {
  const installed = join(folder, 'node_modules', manifest.name);
  if (lstatSync(installed).isSymbolicLink()) return undefined;
  const hash = createHash('sha256');
  for (const path of readdirSync(installed, { recursive: true, encoding: 'utf8' }).sort()) {
    if (!statSync(join(installed, path)).isFile()) continue;
    hash.update(`${path}\n`).update(readFileSync(join(installed, path)));
  }
  return hash.digest('hex');
}

function checkManual({ folder }: User): void {
  const installed = join(folder, 'node_modules', manifest.name);
  assertEqual('SKILL.md', readFileSync(join(installed, 'SKILL.md'), 'utf8'), skill(installed));
  const dead = deadReferences(installed);
  if (dead.length > 0)
    throw new Error(
      [
        'The package lacks these targets (see "Writing the manual" in docs/development.md):',
        ...dead,
      ].join('\n'),
    );
}

/** Looks for a project from each source: chunks, explorer's page and worker, and copied files. */
function checkNotices({ folder }: User): void {
  const text = readFileSync(
    join(folder, 'node_modules', manifest.name, 'dist', NOTICE_FILE),
    'utf8',
  );
  for (const name of ['tar', 'preact', 'immer', 'Lua', 'typescript'])
    assertEqual(`${NOTICE_FILE} lists ${name}`, text.includes(`\n- ${name}, version `), true);
}

/** The newest vitest and fast-check need a newer Node than Lockstep does. */
function currentNode(): string {
  return execFileSync(join(root, '.ci/node'), { encoding: 'utf8' }).trim();
}

function quickCheck(place: string, isBuilt: boolean): void {
  const clone = join(place, 'clone');
  here('git', 'clone', '--quiet', root, clone);
  const user = newUser(root, join(place, 'tarball'), join(place, 'cache'));
  user.run('npm', 'install', pack(clone, place, isBuilt));
  checkManual(user);
  checkNotices(user);
  compileEntryPoints(user, join(root, 'node_modules/typescript-7'));
  user.run('npx', 'lockstep', 'init', 'plain', '--example', 'counter');
  user.run('npx', 'lockstep', 'conform', 'plain/binding.ts');
  user.run('npx', 'lockstep', 'conform', 'paxos', '--model', 'small');
  console.log('The tarball installs, its declarations compile, and init and conform work in it.');
}

async function main(place: string, allSources: boolean, isBuilt: boolean): Promise<void> {
  const node = currentNode();
  const began = Date.now();
  const say = (text: string): void =>
    console.log(`${((Date.now() - began) / 1000).toFixed(0).padStart(4)} s  ${text}`);
  const clone = join(place, 'clone');
  here('git', 'clone', '--quiet', root, clone);
  const used = new Set<string>();
  const use = async (way: string, ...source: readonly string[]): Promise<User> => {
    const user = newUser(root, join(place, way), join(place, 'cache'));
    user.run('npm', 'install', ...source);
    // With npm 12, this first run builds a package that was installed from a folder.
    assertEqual(
      'lockstep --version',
      user.run('npx', 'lockstep', '--version').trim(),
      manifest.version,
    );
    say(`${way}: installed`);
    // A folder is installed as a link to the whole clone.
    if (way !== 'folder') {
      checkManual(user);
      checkNotices(user);
    }
    for (const compiler of ['typescript', 'typescript-7'])
      compileEntryPoints(user, join(root, 'node_modules', compiler));
    loadEntryPoints(user);
    say(`${way}: every entry point compiled and loaded`);
    const files = installedFiles(user);
    if (files !== undefined && used.has(files)) {
      say(`${way}: the same files as before, whose command was used`);
      return user;
    }
    await useCommand(user);
    if (files !== undefined) used.add(files);
    say(`${way}: the command used`);
    return user;
  };
  if (allSources) await use('folder', clone);
  const packed = pack(clone, place, isBuilt);
  say('packed');
  lint(packed);
  say('looked at');
  const user = await use('tarball', packed);
  parseCode(user);
  beginProject(user);
  say('tarball: a project begun');
  const versions = await useCurrentTools(
    newUser(root, join(place, 'current tools'), join(place, 'cache'), node),
    packed,
  );
  say(`tarball: used with ${versions}`);
  useYarn(newUser(root, join(place, 'yarn'), join(place, 'cache')), packed);
  say('tarball: used with Yarn');
  if (allSources) await use('git', '--allow-git=root', `git+${pathToFileURL(clone)}`);
}

const { values } = parseArgs({
  options: {
    'all-sources': { type: 'boolean', default: false },
    built: { type: 'boolean', default: false },
    quick: { type: 'boolean', default: false },
  },
});
// The real path, because the loader resolves links and a linked temporary directory must not lead
// back here.
const place = realpathSync(mkdtempSync(join(tmpdir(), 'lockstep-package-')));
try {
  if (values.quick) quickCheck(place, values.built);
  else await main(place, values['all-sources'], values.built);
} finally {
  rmSync(place, { recursive: true, force: true });
}
