/**
 * Finds the external engines. It tries environment variables, then the folder of
 * `lockstep engines install`, then PATH.
 */

import { existsSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { TlaError } from '../../checker/index.ts';
import { isFolder, isRegularFile } from '../../support/index-node.ts';
import { runProgram } from '../process/guarded.ts';
import lock from './tools.lock.json' with { type: 'json' };

/**
 * The variables that are read: PATH, JAVA_HOME, TLA2TOOLS_JAR, APALACHE_HOME, LOCKSTEP_ENGINES,
 * XDG_CACHE_HOME.
 */
export type Environment = Readonly<Record<string, string | undefined>>;

export interface Java {
  /** The path of the program. */
  readonly program: string;
  /** The major version, such as 17 for 17.0.15 and 8 for 1.8.0. */
  readonly major: number;
  readonly version: string;
}

/** A tool, and how it was found. */
export interface Found {
  /**
   * An absolute class path for TLC. For Apalache, it is the home folder, or the launcher if it was
   * found in PATH.
   */
  readonly path: string;
  readonly origin: 'TLA2TOOLS_JAR' | 'APALACHE_HOME' | 'installed' | 'PATH';
}

/** The folder that `lockstep engines install` writes to. */
export function enginesFolder(env: Environment): string {
  return resolve(
    env.LOCKSTEP_ENGINES ||
      join(env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'lockstep', 'engines'),
  );
}

/** The path of a program in PATH. */
export function inPath(env: Environment, program: string): string | undefined {
  const names =
    process.platform === 'win32'
      ? [`${program}.exe`, `${program}.cmd`, `${program}.bat`]
      : [program];
  return foldersOf(env)
    .flatMap((folder) => names.map((name) => join(folder, name)))
    .find(isRegularFile);
}

function foldersOf(env: Environment): readonly string[] {
  return (env.PATH ?? '').split(delimiter).filter((folder) => folder !== '');
}

/** Returns the path of Java in JAVA_HOME, or else in PATH, without testing it. */
export function javaProgram(env: Environment): string | undefined {
  const home =
    env.JAVA_HOME === undefined || env.JAVA_HOME === ''
      ? undefined
      : join(env.JAVA_HOME, 'bin', 'java');
  return home !== undefined && existsSync(home) ? home : inPath(env, 'java');
}

/** Finds Java in JAVA_HOME, or else in PATH. Returns `undefined` unless it runs. */
export async function locateJava(env: Environment): Promise<Java | undefined> {
  const program = javaProgram(env);
  if (program === undefined) return undefined;
  try {
    const { exit, stdout, stderr } = await runProgram(
      { program, args: ['-version'] },
      { limits: { seconds: 30, outputBytes: 1e5 } },
    );
    const [, version, major] = /version "((?:1\.)?(\d+)[^"]*)"/.exec(stdout + stderr) ?? [];
    return exit === 0 && version !== undefined && major !== undefined
      ? { program, version, major: Number(major) }
      : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Finds TLC: the class path in TLA2TOOLS_JAR (which may have several entries and `folder/*`), the
 * installed version, or a tla2tools.jar in a folder of PATH. A `tlc` executable is ignored, because
 * it could run anything.
 * @throws TlaError `usage` if the variable names a missing file
 */
export function locateTlc(env: Environment, lock: ToolsLock = pinnedTools()): Found | undefined {
  const named = env.TLA2TOOLS_JAR;
  if (named !== undefined && named !== '')
    return { path: classPath(named), origin: 'TLA2TOOLS_JAR' };
  const tool = installedTlc(env, lock);
  const installed = locateInstalled(env, 'tlc', tool);
  if (installed !== undefined)
    return { path: join(installed, ...Object.keys(tool.files)), origin: 'installed' };
  const jar = foldersOf(env)
    .map((folder) => resolve(folder, 'tla2tools.jar'))
    .find(isRegularFile);
  return jar === undefined ? undefined : { path: jar, origin: 'PATH' };
}

/**
 * Finds Apalache: the folder in APALACHE_HOME, the installed version, or the launcher in PATH.
 * @throws TlaError `usage` if the variable names a folder without Apalache
 */
export function locateApalache(
  env: Environment,
  lock: ToolsLock = pinnedTools(),
): Found | undefined {
  const named = env.APALACHE_HOME;
  if (named !== undefined && named !== '') {
    const home = resolve(named);
    const lacking = ['bin/apalache-mc', 'lib/apalache.jar'].find(
      (file) => !isRegularFile(join(home, file)),
    );
    if (lacking !== undefined)
      throw new TlaError(
        'usage',
        `APALACHE_HOME names ${named}, which holds no ${lacking}; it must be the folder of an unpacked release`,
      );
    return { path: home, origin: 'APALACHE_HOME' };
  }
  const installed = locateInstalled(env, 'apalache', lock.apalache);
  if (installed !== undefined) return { path: installed, origin: 'installed' };
  const launcher = inPath(env, 'apalache-mc');
  return launcher === undefined ? undefined : { path: resolve(launcher), origin: 'PATH' };
}

/**
 * Checks that a class path's entries exist, and makes them absolute, because the programs run in
 * their own folders.
 */
function classPath(text: string): string {
  const entries = text.split(delimiter).filter((entry) => entry !== '');
  const missing = entries.find(
    (entry) => !existsSync(entry.endsWith('*') ? dirname(entry) : entry),
  );
  if (entries.length === 0 || missing !== undefined)
    throw new TlaError(
      'usage',
      `TLA2TOOLS_JAR names ${missing ?? 'nothing'}: there is no such file or folder`,
    );
  return entries.map((entry) => resolve(entry)).join(delimiter);
}

/**
 * Returns the pinned version's folder if all its files exist. Only `lockstep engines doctor`
 * verifies their hashes.
 */
function locateInstalled(env: Environment, name: ToolName, tool: PinnedTool): string | undefined {
  const folder = toolFolder(enginesFolder(env), name, tool);
  return Object.keys(tool.files).every((file) => isRegularFile(join(folder, file)))
    ? folder
    : undefined;
}

/**
 * A build of TLC that the user pins. The jar is named after its hash, so that
 * `lockstep engines doctor` can verify it later.
 */
export function ownTlc(sha256: string, { size: _, ...pinned }: PinnedTool): PinnedTool {
  return {
    ...pinned,
    version: `build ${sha256.slice(0, 12)}`,
    sha256,
    files: { [`${sha256}.jar`]: sha256 },
    isOwn: true,
  };
}

/** The user's own build if one is installed, and otherwise the pinned one. */
export function installedTlc(env: Environment, { tlc }: ToolsLock): PinnedTool {
  const folder = toolFolder(enginesFolder(env), 'tlc', { ...tlc, isOwn: true });
  const jar = (isFolder('.', folder) ? readdirSync(folder) : []).find((name) =>
    /^[0-9a-f]{64}\.jar$/.test(name),
  );
  return jar === undefined ? tlc : ownTlc(basename(jar, '.jar'), tlc);
}

/** The tools that `lockstep engines install` can fetch. */
export const TOOL_NAMES = ['tlc', 'apalache'] as const;
export type ToolName = (typeof TOOL_NAMES)[number];

export interface PinnedTool {
  readonly title: string;
  readonly version: string;
  readonly url: string;
  /** The hash of the download, in lower-case hexadecimal digits. */
  readonly sha256: string;
  /** The size of the download in bytes, if known. */
  readonly size?: number;
  /** The oldest major version of Java that runs it. */
  readonly java: number;
  /**
   * `file` keeps the download as it is. `tgz` unpacks the contents of the archive's single
   * top-level folder.
   */
  readonly unpack: 'file' | 'tgz';
  /** The SHA-256 of each file that an installation must contain, by path. */
  readonly files: Readonly<Record<string, string>>;
  /** Where the hashes come from. */
  readonly note: string;
  /** Set for a build that the user pins. Only one is installed at a time. */
  readonly isOwn?: true;
}

export type ToolsLock = Readonly<Record<ToolName, PinnedTool>>;

/** Returns the contents of tools.lock.json, and how to unpack each tool. */
export function pinnedTools(): ToolsLock {
  return { tlc: { ...lock.tlc, unpack: 'file' }, apalache: { ...lock.apalache, unpack: 'tgz' } };
}

/** The folder of one installed tool. */
export function toolFolder(folder: string, name: ToolName, tool: PinnedTool): string {
  return join(folder, `${name}-${tool.isOwn ? 'own' : tool.version}`);
}
