/** Runs Go, Rust and Python for the tests. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** All Rust projects share one target folder, so that serde is compiled only once. */
export const TOOLCHAIN_ENV: Readonly<Record<string, string>> = {
  CARGO_TARGET_DIR: fileURLToPath(new URL('../../../../.ci/out/cargo', import.meta.url)),
  CARGO_PROFILE_DEV_DEBUG: '0',
  CARGO_INCREMENTAL: '0',
  PYTHONDONTWRITEBYTECODE: '1',
};

export interface Finished {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export function runIn(
  cwd: string,
  [program = '', ...args]: readonly string[],
  input = '',
  env: NodeJS.ProcessEnv = {},
): Finished {
  const options = {
    cwd,
    input,
    env: { ...process.env, ...TOOLCHAIN_ENV, ...env },
    encoding: 'utf8',
    timeout: 600_000,
  } as const;
  const { status, stdout, stderr, error } = spawnSync(program, args, options);
  if (error !== undefined) throw error;
  return { code: status, out: stdout, err: stderr };
}
