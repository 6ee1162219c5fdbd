/** Gives a test an Apalache on every machine: the real one if there is one, or its recordings. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { expect, onTestFinished, vi } from 'vitest';
import { launcherOf } from '../../../../conformance/engines/apalache/run.ts';
import { RECORDINGS } from './cases.ts';
import type { PlayerSettings } from './player.ts';
import { installApalache, temporaryFolder } from './support.ts';

const REAL = process.env.APALACHE_HOME ?? '';

const HOW_TO_RENEW =
  'Renew the recordings with a real Apalache: see "Recordings of Apalache" in docs/development.md';

let program: string | undefined;

/** The player as one script, which starts faster than its TypeScript would. */
function player(): string {
  const entryPoints = [fileURLToPath(new URL('./player.ts', import.meta.url))];
  program ??= buildSync({ entryPoints, bundle: true, platform: 'node', write: false })
    .outputFiles.map(({ text }) => text)
    .join('');
  return program;
}

/**
 * Sets APALACHE_HOME for the current test, and returns it. The test fails if one of its runs has no
 * recording, or if the real Apalache gives another answer.
 */
export function recordedApalache(): string {
  const folder = temporaryFolder();
  const settings: PlayerSettings = {
    folder: RECORDINGS,
    problems: join(folder, 'problems'),
    real: REAL === '' ? undefined : launcherOf(REAL),
    renews: process.env.APALACHE_RENEW === '1',
  };
  vi.stubEnv('APALACHE_PLAYER', JSON.stringify(settings));
  const home = installApalache(folder, player(), { hasJava: REAL !== '' });
  onTestFinished(() => {
    vi.unstubAllEnvs();
    const problems = existsSync(settings.problems) ? readFileSync(settings.problems, 'utf8') : '';
    expect(problems, HOW_TO_RENEW).toBe('');
  });
  return home;
}
