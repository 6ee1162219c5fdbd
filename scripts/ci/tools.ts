/** Describes the programs and environment variables that can change a check's result. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { sha256 } from '../../conformance/support/build-record.ts';

/** Variables that are read by tests, by Lockstep, or by the programs that they start. */
export const VARIABLES =
  /^(SEED|STEPS|(ORACLE_)?RUNS|PLAYED_VERSION|SITE_BASE|PYTHON(PATH)?|(LOCKSTEP|APALACHE|JAVA)_\w+|NODE_(OPTIONS|ENV)|GOFLAGS|RUSTFLAGS|TZ|LANG|LC_ALL)$/;

export function describeTools(env: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const output = (program: string, ...args: readonly string[]): string => {
    const { status, stdout, stderr } = spawnSync(program, args, { env, encoding: 'utf8' });
    return status === 0 ? `${stdout}${stderr}`.trim() : 'missing';
  };
  const digest = (file: string): string =>
    existsSync(file) ? sha256(readFileSync(file)) : 'missing';
  // test/conformance/engines/real.ts looks in the same places.
  const browsers = [
    '/usr/bin/chromium',
    '/usr/bin/chromium-browser',
    '/usr/bin/google-chrome',
    '/snap/bin/chromium',
  ];
  const pythons = [env.PYTHON ?? 'python3', '/usr/bin/python3'];
  return {
    host: `${process.platform} ${process.arch}, ${availableParallelism()} processors, user ${process.getuid?.()}`,
    system: digest('/etc/os-release'),
    node: process.version,
    npm: output('npm', '--version'),
    git: output('git', '--version'),
    java: output(env.JAVA_HOME ? join(env.JAVA_HOME, 'bin/java') : 'java', '-version'),
    go: output('go', 'version'),
    cargo: output('cargo', '--version'),
    python: output('python3', '--version'),
    pytest: output('pytest', '--version'),
    redis: ['redis-server', 'redis-cli', 'redis-benchmark']
      .map((program) => output(program, '--version'))
      .join(', '),
    postgres: output('pg_config', '--version'),
    'redis-py': pythons
      .map((python) => output(python, '-c', 'import redis; print(redis.__version__)'))
      .join(', '),
    chromium: output(
      env.CHROMIUM_PATH || (browsers.find((path) => existsSync(path)) ?? 'chromium'),
      '--version',
    ),
    unshare: output(
      'unshare',
      '--map-root-user',
      '--net',
      '--pid',
      '--mount-proc',
      '--kill-child',
      'true',
    ),
    tlc: digest(env.TLA2TOOLS_JAR ?? ''),
    apalache: digest(join(env.APALACHE_HOME ?? '', 'lib/apalache.jar')),
    ...Object.fromEntries(
      Object.keys(env)
        .filter((name) => VARIABLES.test(name))
        .toSorted()
        .map((name) => [name, env[name] ?? '']),
    ),
  };
}
