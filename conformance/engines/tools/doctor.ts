/** Diagnoses and installs the engines. An engine counts as working only after it has responded. */

import { randomUUID } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { checkModel, loadModel, TlaError } from '../../checker/index.ts';
import { attempt, errorCode, messageOf } from '../../support/index.ts';
import { isRegularFile, lockstepCommand, packageOf, reason } from '../../support/index-node.ts';
import { apalacheEngine } from '../apalache/engine.ts';
import { EngineFailure, type EngineName } from '../engine.ts';
import { tlcEngine } from '../tlc/index.ts';
import {
  type DownloadOptions,
  download,
  InstallError,
  mismatch,
  sha256OfFile,
} from './download.ts';
import {
  type Environment,
  enginesFolder,
  type Found,
  installedTlc,
  type Java,
  locateApalache,
  locateJava,
  locateTlc,
  type PinnedTool,
  pinnedTools,
  type ToolName,
  type ToolsLock,
  toolFolder,
} from './locate.ts';
import { untar } from './untar.ts';

/** The diagnosis of one engine, or of Java. */
export interface Finding {
  readonly name: EngineName | 'java';
  /** `broken` means that it is installed or configured, but cannot be used. */
  readonly state: 'works' | 'missing' | 'broken';
  readonly path?: string;
  readonly origin?: Found['origin'];
  /** The version that the program reports. */
  readonly version?: string;
  /** Whether its files match the lock file, or the hash that the user gave at installation. */
  readonly checksum?: 'as pinned' | 'not the pinned one';
  /** A known fault of a version that otherwise works. */
  readonly warning?: string;
  readonly problem?: string;
  /** The features that are unavailable without it. */
  readonly cost?: string;
  /** How to get it. */
  readonly remedy?: string;
}

/** Diagnoses the embedded engine, Java, TLC and Apalache. */
export async function examine(
  env: Environment,
  lock: ToolsLock = pinnedTools(),
): Promise<readonly Finding[]> {
  const java = await locateJava(env);
  return [
    await embedded(),
    javaFinding(java, lock),
    await examineTool('tlc', env, java, lock),
    await examineTool('apalache', env, java, lock),
  ];
}

/** A model with two states. */
const TINY = "---- MODULE Tiny ----\nVARIABLE x\nInit == x = FALSE\nNext == x' = ~x\n====\n";

async function embedded(): Promise<Finding> {
  try {
    const spec = { path: 'Tiny.tla', text: TINY };
    const config = { path: 'Tiny.cfg', text: 'INIT Init\nNEXT Next\n' };
    const { verdict, distinct } = checkModel(loadModel(spec, config, () => undefined));
    if (verdict === 'ok' && distinct === 2)
      return { name: 'embedded', state: 'works', version: packageOf().version };
    return {
      name: 'embedded',
      state: 'broken',
      problem: `it finds ${distinct} states where there are 2 (${verdict})`,
    };
  } catch (error) {
    return {
      name: 'embedded',
      state: 'broken',
      problem: messageOf(error),
      remedy: 'reinstall this package',
    };
  }
}

function javaFinding(java: Java | undefined, lock: ToolsLock): Finding {
  const oldest = Math.max(lock.tlc.java, lock.apalache.java);
  const remedy = `install Java ${oldest} or later, and add it to PATH or set JAVA_HOME to its folder`;
  if (java === undefined)
    return { name: 'java', state: 'missing', cost: 'TLC and Apalache do not run', remedy };
  return { name: 'java', state: 'works', path: java.program, version: java.version };
}

const LOCATE = { tlc: locateTlc, apalache: locateApalache } as const;
const COST = {
  tlc: 'crosscheck cannot compare verdicts and counts with TLC',
  apalache:
    'there are no symbolic checks, no checks of inductive invariants, and crosscheck cannot compare with it',
} as const;

/** Diagnoses the TLC or Apalache that a check would use. */
export async function examineTool(
  name: ToolName,
  env: Environment,
  java: Java | undefined,
  lock: ToolsLock = pinnedTools(),
): Promise<Finding> {
  const pinned = name === 'tlc' && !env.TLA2TOOLS_JAR ? installedTlc(env, lock) : lock[name];
  const install = `${lockstepCommand()} engines install ${name}${pinned.isOwn ? ` --from FILE --sha256 ${pinned.sha256}` : ''}`;
  const remedy = `${install}, or ${name === 'tlc' ? 'set TLA2TOOLS_JAR to a tla2tools.jar' : 'set APALACHE_HOME to its folder'}`;
  const cost = COST[name];
  const damaged = (how?: string): Finding => ({
    name,
    state: 'broken',
    problem: `it is damaged: ${how}`,
    cost,
    remedy: install,
  });
  let found: Found | undefined;
  try {
    found = LOCATE[name](env, lock);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return { name, state: 'broken', problem: error.message, cost, remedy };
  }
  if (found === undefined) {
    const folder = toolFolder(enginesFolder(env), name, pinned);
    if (!existsSync(folder)) return { name, state: 'missing', cost, remedy };
    return { ...damaged(await damageOf(folder, pinned)), path: folder, origin: 'installed' };
  }
  const difference = await differenceOf(name, found, pinned);
  const checksum = difference === undefined ? 'as pinned' : 'not the pinned one';
  const place = { name, ...found, checksum } as const;
  if (found.origin === 'installed' && difference !== undefined)
    return { ...place, ...damaged(difference) };
  const answer = await asked(name, found, pinned, checksum === 'as pinned', java);
  return 'version' in answer
    ? { ...place, state: 'works', ...answer }
    : { ...place, state: 'broken', cost, remedy, ...answer };
}

/** Describes how a tool differs from the pinned version. Returns `undefined` if it matches. */
async function differenceOf(
  name: ToolName,
  found: Found,
  pinned: PinnedTool,
): Promise<string | undefined> {
  if (name === 'apalache')
    return found.origin === 'PATH' ? 'it was found in PATH' : damageOf(found.path, pinned);
  if (found.path.includes(delimiter) || !isRegularFile(found.path)) return 'it is no single jar';
  return mismatch(found.path, pinned);
}

type Answer =
  | { readonly version: string; readonly warning?: string }
  | { readonly problem: string; readonly remedy?: string };

/** Opens the engine as a check does, which asks it for its version. */
async function asked(
  name: ToolName,
  found: Found,
  pinned: PinnedTool,
  isPinned: boolean,
  java: Java | undefined,
): Promise<Answer> {
  const remedy = `install Java ${pinned.java} or later`;
  if (java === undefined) return { problem: 'there is no Java to run it with', remedy };
  if (isPinned && java.major < pinned.java)
    return {
      problem: `it needs Java ${pinned.java}, and ${java.program} is ${java.version}`,
      remedy,
    };
  try {
    const { version, unsound } = await (name === 'tlc'
      ? tlcEngine({ java: java.program, classPath: found.path })
      : apalacheEngine(found.path, { java: java.program }));
    return unsound === undefined ? { version } : { version, warning: unsound };
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw error;
    const said = error.output.trim().split('\n')[0] || error.message;
    return { problem: `it does not say its version, but: ${said} (Java ${java.version})` };
  }
}

export interface InstallOptions extends DownloadOptions {
  /** The absolute path of a file to install instead of downloading it. */
  readonly from?: string;
  /** Receives notes for the user, one sentence each. */
  readonly onNote?: (text: string) => void;
}

export interface Installed {
  /** The folder. */
  readonly path: string;
  /** `repaired` means that a damaged installation was replaced. */
  readonly done: 'already there' | 'installed' | 'repaired';
}

/**
 * Installs a pinned tool atomically into a subfolder of `folder`, after verifying it.
 * @throws InstallError, in which case nothing is left behind
 */
export async function installTool(
  name: ToolName,
  tool: PinnedTool,
  folder: string,
  options: InstallOptions = {},
): Promise<Installed> {
  try {
    mkdirSync(folder, { recursive: true });
    return await install(name, tool, folder, options);
  } catch (error) {
    if (error instanceof InstallError || errorCode(error) === undefined) throw error;
    throw new InstallError(`${tool.title} cannot be installed in ${folder}: ${reason(error)}`);
  }
}

async function install(
  name: ToolName,
  tool: PinnedTool,
  folder: string,
  options: InstallOptions,
): Promise<Installed> {
  const target = toolFolder(folder, name, tool);
  const damage = await damageOf(target, tool);
  if (damage === undefined) return { path: target, done: 'already there' };
  // Another build of the user's is replaced too, but is not damaged.
  const replaces = existsSync(tool.isOwn ? join(target, ...Object.keys(tool.files)) : target);
  if (replaces) options.onNote?.(`What is in ${target} is damaged (${damage}) and is replaced`);
  sweep(folder);
  const staging = temporaryPath(folder);
  const downloaded = temporaryPath(folder);
  try {
    if (options.from === undefined) await download(tool, downloaded, options);
    else await verifyLocalFile(options.from, tool);
    mkdirSync(staging);
    unpack(options.from ?? downloaded, tool, staging);
    const wrong = await damageOf(staging, tool);
    if (wrong !== undefined)
      throw new InstallError(
        `The archive of ${tool.title} ${tool.version} does not hold what it must: ${wrong}`,
      );
    refuseOtherFiles(target, staging);
    await appear(staging, target, tool, folder);
  } finally {
    rmSync(staging, { recursive: true, force: true });
    rmSync(downloaded, { force: true });
  }
  return { path: target, done: replaces ? 'repaired' : 'installed' };
}

/**
 * Describes a missing or modified file of an installed tool. Returns `undefined` if the tool is
 * intact.
 */
export async function damageOf(folder: string, tool: PinnedTool): Promise<string | undefined> {
  for (const [file, hash] of Object.entries(tool.files)) {
    const path = join(folder, file);
    if (!isRegularFile(path)) return `there is no ${file}`;
    try {
      const found = await sha256OfFile(path);
      if (found !== hash) return `the SHA-256 of ${file} is ${found} and must be ${hash}`;
    } catch (error) {
      return `${file} cannot be read: ${reason(error)}`;
    }
  }
  return undefined;
}

/** Verifies a file from the user like a download. */
async function verifyLocalFile(path: string, tool: PinnedTool): Promise<void> {
  if (!isRegularFile(path))
    throw new InstallError(`The file ${path} cannot be read: there is no such file`);
  const wrong = await mismatch(path, tool);
  if (wrong === undefined) return;
  const advice = ` It must be the file of ${tool.url}.${tool.unpack === 'file' ? ' To install another build, add --sha256.' : ''}`;
  throw new InstallError(
    `${path} is not ${tool.title} ${tool.version}: ${wrong}.${tool.isOwn ? '' : advice}`,
  );
}

function unpack(archive: string, tool: PinnedTool, staging: string): void {
  const [first = ''] = Object.keys(tool.files);
  if (tool.unpack === 'file') return copyFileSync(archive, join(staging, first));
  untar(archive, staging);
}

/** The name contains the process id, so that `sweep` can tell when the path is abandoned. */
function temporaryPath(folder: string): string {
  return join(folder, `.${process.pid}.${randomUUID()}.new`);
}

/** A build of TLC that the user pinned earlier, which is installed under its checksum. */
const PINNED_JAR = /^[\da-f]{64}\.jar$/;

/** A repair replaces the whole folder, so it would delete the files that the user keeps there. */
function refuseOtherFiles(target: string, staging: string): void {
  const names = attempt(() => readdirSync(target, { recursive: true, encoding: 'utf8' })) ?? [];
  const other = names.find((name) => !existsSync(join(staging, name)) && !PINNED_JAR.test(name));
  if (other !== undefined)
    throw new InstallError(
      `${join(target, other)} would be deleted, but Lockstep did not install it. Move it first`,
    );
}

/** Removes the staging folders and downloads of killed installations. */
function sweep(folder: string): void {
  for (const name of readdirSync(folder)) {
    const [, owner] = /^\.(\d+)\.[0-9a-f-]{36}\.new$/.exec(name) ?? [];
    if (owner !== undefined && !isRunning(Number(owner)))
      rmSync(join(folder, name), { recursive: true, force: true });
  }
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return errorCode(error) === 'EPERM';
  }
}

/** Renames the staging folder into place. If two installations race, one intact copy remains. */
async function appear(
  staging: string,
  target: string,
  tool: PinnedTool,
  folder: string,
): Promise<void> {
  for (let round = 0; ; round++) {
    try {
      renameSync(staging, target);
      return;
    } catch (error) {
      if (round > 9 || !/^(ENOTEMPTY|EEXIST|EPERM|EACCES)$/.test(errorCode(error) ?? ''))
        throw error;
    }
    if ((await damageOf(target, tool)) === undefined) return;
    putAside(target, folder);
  }
}

/** Moves a folder aside and removes it, because a rename cannot replace a folder. */
function putAside(target: string, folder: string): void {
  const aside = temporaryPath(folder);
  try {
    renameSync(target, aside);
  } catch {
    // Another installation has already moved it.
    return;
  }
  rmSync(aside, { recursive: true, force: true });
}
