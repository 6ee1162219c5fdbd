import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { LOCKSTEP } from '../../../../processes.ts';

/** A line of a trace log (docs/reference/trace-logs.md). */
export interface Line {
  readonly action: string;
  readonly [field: string]: unknown;
}

/**
 * Runs `lockstep validate` on independent logs. After a failure, the file that the report names
 * stays.
 */
export function expectValid(
  spec: string,
  constants: object,
  logs: readonly (readonly Line[])[],
): void {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-specified-'));
  const file = join(folder, 'log.ndjson');
  const header = { trace: 1, protocol: 'test', process: 'test', groups: logs.map(() => constants) };
  const lines = logs.flatMap((log, g) => log.map((line) => ({ g, ...line })));
  writeFileSync(file, [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join(''));
  const args = [...LOCKSTEP, 'validate', file, '--spec', spec, '--workers', '1'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
  rmSync(folder, { recursive: true });
}
