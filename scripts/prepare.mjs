/**
 * Builds the package and SKILL.md when npm packs it, or installs it from a git URL or a folder. npm
 * runs this as `prepare` and `prepack`. It is plain JavaScript, because a fresh clone has no
 * dependencies.
 */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const {
  npm_command: command = '',
  npm_lifecycle_event: event,
  npm_config_global: isGlobal,
  npm_config_local_prefix: project = '',
} = process.env;

/** @param {string} path */
const isRoot = (path) => existsSync(path) && realpathSync(path) === realpathSync(root);

/** A package from a tarball is already built, and has no sources. */
const isSource = existsSync(join(root, 'scripts/build/ensure.mjs'));

/**
 * Skip the build for `npm ci` and `npx lockstep` in a clone, where the command builds itself, and
 * for packing, where `prepack` has built it.
 */
const isDone =
  event === 'prepare' &&
  ['ci', 'install', 'exec', 'pack', 'publish'].includes(command) &&
  isGlobal !== 'true' &&
  isRoot(project);

/** A linked clone keeps its sources, so the explorer can wait for its first use. */
const isLinked =
  event === 'prepare' &&
  process.env.npm_config_install_links !== 'true' &&
  (command === 'link' ? isRoot(project) : isRoot(join(project, 'node_modules/lockstep-consensus')));

if (isSource && !isDone) {
  const { ensureBuilt } = await import('./build/ensure.mjs');
  const { EXPLORER, PROGRAM } = await import('./build/state.mjs');
  const parts = isLinked ? [PROGRAM] : [PROGRAM, EXPLORER];
  if (!parts.every((part) => ensureBuilt(part))) process.exitCode = 1;
  const { writeSkill } = await import('./build/skill.mjs');
  writeSkill(root);
}
