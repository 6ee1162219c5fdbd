/** Helpers for the Apalache tests: recorded runs and fake launchers. */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { simulateArguments } from '../../../../conformance/engines/apalache/options.ts';
import type { Evidence } from '../../../../conformance/engines/apalache/outcome.ts';
import { CASES, FIXTURES, RECORDINGS } from './cases.ts';
import { type Recording, recordingName } from './recording.ts';

/** The recorded run of one of the `CASES`. */
export function recorded(name: string): Evidence {
  const asked = CASES[name];
  if (asked === undefined) throw new Error(`There is no case ${name}`);
  const args = [asked.command, ...simulateArguments(asked.options), join(FIXTURES, asked.spec)];
  const { exit, stdout, files }: Recording = JSON.parse(
    readFileSync(join(RECORDINGS, recordingName(args)), 'utf8'),
  );
  return { exit, signal: undefined, cut: undefined, stdout, stderr: [], files };
}

/** A folder that is removed after the current test. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Writes a launcher that runs this JavaScript instead of Apalache. The script can use `args`. */
export function launcherThat(folder: string, text: string, name = 'apalache-mc'): string {
  return program(folder, name, `const args = process.argv.slice(2);\n${text}`);
}

/**
 * Installs this JavaScript as Apalache, and sets APALACHE_HOME, which it returns. Lockstep also
 * looks for Java, so that is faked unless `hasJava` is set.
 */
export function installApalache(folder: string, text: string, { hasJava = false } = {}): string {
  const home = join(folder, 'apalache');
  program(join(home, 'bin'), 'apalache-mc', text);
  mkdirSync(join(home, 'lib'), { recursive: true });
  writeFileSync(join(home, 'lib', 'apalache.jar'), '');
  vi.stubEnv('APALACHE_HOME', home);
  if (!hasJava) {
    program(join(folder, 'java', 'bin'), 'java', `console.error('openjdk version "17.0.1"');`);
    vi.stubEnv('JAVA_HOME', join(folder, 'java'));
  }
  return home;
}

function program(folder: string, name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(folder, { recursive: true });
  writeFileSync(path, `#!${process.execPath}\n${text}\n`);
  chmodSync(path, 0o755);
  return path;
}
