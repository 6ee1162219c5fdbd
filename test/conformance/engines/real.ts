/**
 * Finds the external programs that tests need. If a program is missing, the test is skipped with a
 * reason, and CI counts it separately. Tests may be skipped only here. Only slow tests may import
 * this file, which .dependency-cruiser.cjs enforces.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type TestContext, vi } from 'vitest';
import type { Engine } from '../../../conformance/engines/engine.ts';
import { type Opened, openEngine } from '../../../conformance/engines/launch/open.ts';
import { isRelease17 } from '../../../conformance/engines/tlc/transcript.ts';

declare module 'vitest' {
  interface TaskMeta {
    /** Why the test was skipped; scripts/ci-summary.mjs reads it. */
    skipped?: string;
  }
}

let tlc: Promise<Opened> | undefined;

/** The TLC of TLA2TOOLS_JAR. It is opened only once, because that starts Java. */
export async function realTlc(ctx: TestContext): Promise<Engine> {
  if ((process.env.TLA2TOOLS_JAR ?? '') === '') lacks(ctx, 'no TLC');
  // The tests' models are tiny, so Java's optimizing compiler would waste a third of the processor
  // time.
  vi.stubEnv('JAVA_TOOL_OPTIONS', '-XX:TieredStopAtLevel=1');
  tlc ??= openEngine('tlc', process.env);
  const opened = await tlc;
  if ('why' in opened) throw new Error(opened.why);
  return opened.engine;
}

/** TLA2TOOLS_JAR is a release 1.7, whose distributed mode works. */
export async function realTlc17(ctx: TestContext): Promise<void> {
  if (!isRelease17(await realTlc(ctx))) lacks(ctx, 'no TLC 1.7');
}

/** The path of the Apalache of APALACHE_HOME. */
export function realApalache(ctx: TestContext): string {
  const home = process.env.APALACHE_HOME ?? '';
  return home === '' ? lacks(ctx, 'no Apalache') : home;
}

/** Redis's own clients, `redis-cli` and `redis-benchmark`, are in PATH. */
export function realRedisTools(ctx: TestContext): void {
  for (const program of ['redis-cli', 'redis-benchmark'])
    if (!succeeds(program, '--version')) lacks(ctx, `no ${program}`);
}

/** Finds a Python with redis-py in PYTHON, PATH or /usr/bin. */
export function realRedisPy(ctx: TestContext): string {
  const named = process.env.PYTHON;
  const pythons = named === undefined ? ['python3', '/usr/bin/python3'] : [named];
  return (
    pythons.find((python) => succeeds(python, '-c', 'import redis')) ?? lacks(ctx, 'no redis-py')
  );
}

/** A Python that can open a pseudo-terminal. */
export function realPython(ctx: TestContext): string {
  return succeeds('python3', '-c', 'import pty') ? 'python3' : lacks(ctx, 'no Python');
}

/** `redis-server` is in PATH. */
export function realRedis(ctx: TestContext): void {
  if (!succeeds('redis-server', '--version')) lacks(ctx, 'no redis-server');
}

/** The folder with the programs of PostgreSQL's server, which Debian keeps out of PATH. */
export function realPostgres(ctx: TestContext): string {
  const versions = '/usr/lib/postgresql';
  const folders = existsSync(versions)
    ? readdirSync(versions).map((v) => `${versions}/${v}/bin`)
    : [];
  return (
    folders.findLast((folder) => existsSync(`${folder}/initdb`)) ?? lacks(ctx, 'no PostgreSQL')
  );
}

/** Finds Chromium in CHROMIUM_PATH or the usual system locations. */
export function realChromium(ctx: TestContext): string {
  const named = process.env.CHROMIUM_PATH ?? '';
  if (named !== '') return named;
  const usual = [
    '/usr/bin/chromium',
    '/usr/bin/chromium-browser',
    '/usr/bin/google-chrome',
    '/snap/bin/chromium',
  ];
  return usual.find((path) => existsSync(path)) ?? lacks(ctx, 'no Chromium');
}

/**
 * The program that builds and tests each language. `.ci/languages` fails without them, so CI never
 * skips these tests.
 */
const TOOLCHAINS = {
  go: ['go', 'version'],
  rust: ['cargo', '--version'],
  python: ['pytest', '--version'],
} as const;

/** The toolchain of a language is in PATH. */
export function realToolchain(ctx: TestContext, language: keyof typeof TOOLCHAINS): void {
  const [program, argument] = TOOLCHAINS[language];
  if (!succeeds(program, argument)) lacks(ctx, `no ${program}`);
}

/** Before version 26, Node has a draft of Temporal behind a flag. Some later builds have none. */
export function realTemporal(ctx: TestContext): { Now: Record<string, (zone: string) => unknown> } {
  if (Reflect.has(globalThis, 'Temporal')) return Reflect.get(globalThis, 'Temporal');
  setFlagsFromString('--harmony-temporal');
  const draft = runInNewContext('globalThis.Temporal');
  setFlagsFromString('--no-harmony-temporal');
  return draft ?? lacks(ctx, 'this build of Node has no Temporal');
}

const probes = new Map<string, boolean>();

/** The answer is cached, because property tests ask in every run. */
function succeeds(program: string, ...args: readonly string[]): boolean {
  const key = [program, ...args].join(' ');
  if (!probes.has(key)) probes.set(key, spawnSync(program, args).status === 0);
  return probes.get(key) === true;
}

function lacks(ctx: TestContext, why: string): never {
  ctx.task.meta.skipped = why;
  return ctx.skip(`skipped: ${why}`);
}

/** The command that runs a program in network and process namespaces of its own. */
export function realContainer(ctx: TestContext): readonly string[] {
  const options = ['--map-root-user', '--net', '--pid', '--mount-proc', '--kill-child'];
  return spawnSync('unshare', [...options, 'true']).status === 0
    ? ['unshare', ...options]
    : lacks(ctx, 'unshare is missing or not permitted');
}

/** Skips the test where sockets cannot have abstract names. */
export function realAbstractSockets(ctx: TestContext): void {
  if (process.platform !== 'linux') lacks(ctx, 'only Linux has abstract sockets');
}
