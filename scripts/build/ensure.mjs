/**
 * Brings a part of `dist/` up to date, for the command, the tests and npm. It is plain JavaScript,
 * because a fresh clone has no dependencies installed.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PROGRAM, stateOf, toolVersions } from './state.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * All output goes to stderr, because stdout belongs to the command that runs next.
 * @type {import('node:child_process').SpawnSyncOptions}
 */
const IN_CLONE = { cwd: root, stdio: ['ignore', 2, 2] };

const INSTALL =
  'npm install --no-save --include=dev --no-global --no-dry-run --no-package-lock-only --no-audit --no-fund --loglevel=error';

/** @returns {boolean} whether the development dependencies are installed now */
function ensureTools() {
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const installed = toolVersions(root);
  if (Object.keys(devDependencies).every((name) => name in installed)) return true;

  console.error('Installing the tools that build Lockstep ...');
  return spawnSync(INSTALL, { ...IN_CLONE, shell: true }).status === 0;
}

/**
 * @param {import('./state.mjs').Part} part
 * @returns {boolean} false if the build failed. `dist/` must not be used then.
 */
export function ensureBuilt(part = PROGRAM) {
  if (stateOf(root, part) === 'current') return true;
  return (
    ensureTools() &&
    spawnSync(process.execPath, ['--import', 'tsx', part.script], IN_CLONE).status === 0
  );
}
