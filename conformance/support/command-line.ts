/**
 * Writes the `lockstep` commands that the user is told to run, so that they work in the user's
 * shell.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { attempt, once } from './collections.ts';
import { packageOf } from './package.ts';
import { shellWords } from './text/escape.ts';

/** A command line that runs Lockstep with these arguments. */
export function shellLine(argv: readonly string[]): string {
  return `${lockstepCommand()} ${shellWords(argv)}`.trimEnd();
}

/**
 * Restores the plain `lockstep` in the `command` fields of a JSON document, because scripts split
 * them into arguments.
 */
export function withPlainCommands(json: string): string {
  return json.replaceAll(
    `"command":${JSON.stringify(`${lockstepCommand()} `).slice(0, -1)}`,
    '"command":"lockstep ',
  );
}

/** The words that start Lockstep in the current folder, such as `npx lockstep`. */
export const lockstepCommand: () => string = once(() => lockstepCommandIn(undefined));

/**
 * The words that start this installation of Lockstep in a folder. LOCKSTEP_COMMAND overrides them,
 * for example in a wrapper script.
 * @param folder undefined means the current folder
 */
export function lockstepCommandIn(
  folder: string | undefined,
  env: NodeJS.ProcessEnv = process.env,
): string {
  if (env.LOCKSTEP_COMMAND !== undefined && env.LOCKSTEP_COMMAND !== '')
    return env.LOCKSTEP_COMMAND;
  const { root } = packageOf();
  const place = real(folder ?? process.cwd());
  if (place === real(root) && existsSync(join(root, 'scripts', 'build.ts')))
    return 'npm run lockstep --';
  const program = real(join(root, 'bin', 'lockstep.mjs'));
  const onPath = usersPath(env)
    .map((entry) => join(entry, 'lockstep'))
    .find(existsSync);
  if (onPath !== undefined && starts(onPath, program)) return 'lockstep';
  // Without a local installation, npx would download an unrelated package of this name.
  const local = localProgram(place);
  if (local !== undefined && starts(local, program)) return 'npx lockstep';
  return shellWords(['node', program]);
}

/** The folders of PATH, without those that a package manager adds only for its child process. */
function usersPath({
  PATH = '',
  npm_config_user_agent: manager,
}: NodeJS.ProcessEnv): readonly string[] {
  return PATH.split(delimiter).filter(
    (entry) =>
      entry !== '' && (manager === undefined || !/node_modules[/\\]\.bin[/\\]?$/.test(entry)),
  );
}

/** The program that `npx lockstep` would find. */
function localProgram(folder: string): string | undefined {
  const program = join(folder, 'node_modules', '.bin', 'lockstep');
  if (existsSync(program)) return program;
  return dirname(folder) === folder ? undefined : localProgram(dirname(folder));
}

/**
 * Whether a file is a link to the program, or a script that runs it, as pnpm writes, and npm on
 * Windows.
 */
function starts(file: string, program: string): boolean {
  if (real(file) === program) return true;
  const script = attempt(() => readFileSync(file, 'latin1')) ?? '';
  const [, target] = /"\$basedir\/([^"]*lockstep\.mjs)"/.exec(script) ?? [];
  return target !== undefined && real(join(dirname(file), target)) === program;
}

function real(path: string): string {
  return existsSync(path) ? realpathSync.native(path) : path;
}
