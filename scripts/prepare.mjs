/**
 * Builds the package when npm packs it, or installs it from a git URL or a folder. npm runs this as
 * `prepare`, and the command runs it in an unbuilt clone. It is plain JavaScript, because a fresh
 * clone has no dependencies installed.
 */
import { execSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const {
  npm_command: command = '',
  npm_lifecycle_event: event,
  npm_config_global: isGlobal,
  npm_config_local_prefix: project = '',
} = process.env;

/** A package from a tarball is already built, and has no sources. */
const isSource = existsSync(join(root, 'scripts/build-explorer.ts'));

/**
 * Skip the build for `npm ci` in a clone, where scripts build `dist/` on demand, and for packing,
 * where `prepack` has built it.
 */
const isDone =
  event === 'prepare' &&
  ['ci', 'install', 'pack', 'publish'].includes(command) &&
  isGlobal !== 'true' &&
  existsSync(project) &&
  realpathSync(project) === realpathSync(root);

/** Whether all development dependencies are installed. */
function hasTools() {
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return Object.keys(devDependencies).every((name) => existsSync(join(root, 'node_modules', name)));
}

/**
 * Runs npm in this folder. Its output goes to stderr, because the calling npm owns stdout.
 * @param {string} what
 */
function npm(what) {
  execSync(`npm ${what}`, { cwd: root, stdio: ['ignore', 2, 2] });
}

if (isSource && !isDone) {
  if (!hasTools()) {
    console.error('lockstep: installing what builds it ...');
    npm(
      'install --no-save --include=dev --no-global --no-dry-run --no-package-lock-only --no-audit --no-fund --loglevel=error',
    );
  }
  console.error('lockstep: building from source ...');
  npm('run -s build');
  npm('run -s build-explorer -- --if-changed');
}
