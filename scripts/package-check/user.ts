/** A simulated user, with an empty folder outside this repository and a separate npm cache. */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { delimiter, dirname } from 'node:path';

export interface User {
  readonly folder: string;
  /**
   * Runs a program in the folder.
   * @returns its stdout
   * @throws with all its output if it fails or prints an error
   */
  readonly run: (program: string, ...args: readonly string[]) => string;
}

/** The environment without the variables that `npm run` and this repository add. */
function environment(root: string, cache: string, node?: string): NodeJS.ProcessEnv {
  const own =
    /^(INIT_CWD|NODE_PATH|NODE_OPTIONS|npm_(command|execpath|lifecycle_.*|package_.*|config_(local_prefix|global|ignore_scripts|yes)))$/;
  const kept = Object.entries(process.env).filter(([name]) => !own.test(name));
  const path = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((folder) => !folder.startsWith(root));
  // The cache is only minutes old, so it needs no revalidation.
  const fromCache = {
    npm_config_cache: cache,
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
  };
  // npx must not download a missing command.
  return {
    ...Object.fromEntries(kept),
    PATH: (node === undefined ? path : [dirname(node), ...path]).join(delimiter),
    ...fromCache,
    npm_config_yes: 'false',
  };
}

/** @param node the path of the user's Node, if it is not the first one in PATH */
export function newUser(root: string, folder: string, cache: string, node?: string): User {
  mkdirSync(folder);
  const env = environment(root, cache, node);
  return {
    folder,
    run: (program, ...args) => {
      const { status, signal, error, stdout, stderr } = spawnSync(program, args, {
        cwd: folder,
        env,
        encoding: 'utf8',
      });
      const complains = /^error:/im.test(stderr);
      if (status === 0 && !complains) return stdout;
      const how = error?.message ?? `ended with ${status ?? signal}`;
      throw new Error(
        [`${program} ${args.join(' ')}, in ${folder}: ${how}`, stdout, stderr].join('\n'),
      );
    },
  };
}

export function assertEqual(what: string, actual: unknown, expected: unknown): void {
  if (actual !== expected)
    throw new Error(`${what}: ${JSON.stringify(actual)}, expected ${JSON.stringify(expected)}`);
}
