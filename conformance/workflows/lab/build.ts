/** Compiles the copy of a solution with its adapter. */
import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { TlaError, usageError } from '../../checker/index.ts';
import { counted, stopwatch } from '../../support/index.ts';
import { Interrupted, isFolder, POLL_MS } from '../../support/index-node.ts';
import { GO_SETTINGS, type Lab, writeCopy } from './copy.ts';
import { ADAPTER } from './layout.ts';

export interface BuildWatcher {
  note(text: string): void;
  interrupted(): boolean;
}

const MIN_GO = 25;
const SECONDS_PER_NOTE = 5;

/**
 * @param target an empty folder
 * @returns the folder in which the adapter runs, and its program
 * @throws TlaError
 */
export async function buildLab(
  lab: Lab,
  target: string,
  watcher: BuildWatcher,
): Promise<{ readonly folder: string; readonly program: string }> {
  const folder = writeCopy(lab, target, goRoot(target));
  const program = join(folder, ADAPTER, 'adapter.exe');
  // Go may complete the copy's go.mod and go.sum, which many repositories lack.
  const modules = isFolder(target, 'vendor') ? [] : ['-mod=mod'];
  const errors = await compile(
    ['build', '-v', ...modules, '-o', program, `./${ADAPTER}`],
    folder,
    watcher,
  );
  if (errors === undefined) return { folder, program };
  const problem = errors.includes(`${ADAPTER}.go:`)
    ? "does not have the lab's interface"
    : 'does not compile';
  throw new TlaError('config', `The solution in ${lab.layout.raft} ${problem}:\n${errors}`);
}

/** @throws TlaError `usage` if Go is missing or too old */
function goRoot(cwd: string): string {
  const { status, stdout, stderr, error } = spawnSync('go', ['env', 'GOVERSION', 'GOROOT'], {
    cwd,
    encoding: 'utf8',
  });
  const need = `The lab needs Go 1.${MIN_GO} or later`;
  if (status !== 0)
    throw usageError(
      `${need}, but the go command ${error === undefined ? `fails: ${stderr.trim()}` : 'was not found'}`,
    );
  const [version = '', root = ''] = stdout.split(/\r?\n/);
  if (Number(/go1\.(\d+)/.exec(version)?.[1]) >= MIN_GO) return root;
  throw usageError(
    `${need}, not ${version || 'this version'}. Go 1.21 and later download it if you set GOTOOLCHAIN=go1.26.8`,
  );
}

/** @returns the compiler's messages if it fails */
async function compile(
  args: readonly string[],
  cwd: string,
  watcher: BuildWatcher,
): Promise<string | undefined> {
  const go = spawn('go', args, {
    cwd,
    env: { ...process.env, ...GO_SETTINGS },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const messages: string[] = [];
  let packages = 0;
  createInterface(go.stderr).on('line', (line) => {
    if (/^\S+$/.test(line)) packages += 1;
    else if (!line.startsWith('#')) messages.push(line);
  });
  let sinceNote = stopwatch();
  const timer = setInterval(() => {
    if (watcher.interrupted()) go.kill();
    if (sinceNote() < SECONDS_PER_NOTE) return;
    sinceNote = stopwatch();
    watcher.note(`Compiling the solution: ${counted(packages, 'package')} so far`);
  }, POLL_MS);
  const code = await new Promise((resolve, reject) =>
    go.on('close', resolve).on('error', reject),
  ).finally(() => clearInterval(timer));
  if (watcher.interrupted()) throw new Interrupted();
  return code === 0 ? undefined : messages.join('\n');
}
