/**
 * Builds the package where npm gets it as source: from a git address, from a folder, and before it is packed. npm runs it by itself, as
 * `prepare`, and the command runs it in a clone that is not built.
 * It is plain JavaScript, because in a folder that was only cloned nothing is installed yet.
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

/** What is installed from a tarball is built already, and has no sources to build it from. */
const isSource = existsSync(join(root, 'scripts/build-explorer.ts'));

/** In a clone, `npm ci` stays fast: whatever needs `dist/` there builds it first. And before npm packs it, `prepack` has built it. */
const isDone =
  event === 'prepare' &&
  ['ci', 'install', 'pack', 'publish'].includes(command) &&
  isGlobal !== 'true' &&
  existsSync(project) &&
  realpathSync(project) === realpathSync(root);

/** Whether all that the build may need is installed. */
function hasTools() {
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return Object.keys(devDependencies).every((name) => existsSync(join(root, 'node_modules', name)));
}

/** Runs npm in this folder, whatever the npm that called was told to do. Stdout belongs to that one. @param {string} what */
function npm(what) {
  execSync(`npm ${what}`, { cwd: root, stdio: ['ignore', 2, 2] });
}

if (isSource && !isDone) {
  if (!hasTools()) {
    console.error('lockstep: installing what builds it ...');
    npm('install --no-save --include=dev --no-global --no-dry-run --no-package-lock-only --no-audit --no-fund --loglevel=error');
  }
  console.error('lockstep: building from source ...');
  npm('run -s build');
  npm('run -s build-explorer -- --if-changed');
}
