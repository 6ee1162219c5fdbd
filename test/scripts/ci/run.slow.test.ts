/** Runs .ci/run in a small repository, where stubs replace the checks. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, existsSync } from 'node:fs';
import { getPriority } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder } from '../../conformance/cli/support.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const STATIC = ['lint', 'types', 'layers', 'dead-code', 'codegen', 'proofs-unchanged'];
const TEST_OR_CHECK = /^(run (-s )?)?(start|test|vitest|lockstep|package-check)\b/m;

/** Logs its arguments and writes the reports. A command fails or hangs if FAIL or HANG matches. */
const STUB = String.raw`#!/usr/bin/env bash
echo "$*" >>../calls
[[ $HANG && $* =~ $HANG ]] && { sleep 500 & echo $! >../sleeper; wait; }
[[ $FAIL && $* =~ $FAIL ]] && { until [[ -z $HANG || -s ../sleeper ]]; do sleep 0.1; done; exit 1; }
[[ $* == 'run -s build' ]] && mkdir -p dist/conformance/cli && cp ../main.js dist/conformance/cli
[[ $* =~ outputFile.json=([^ ]*) ]] || exit 0
report=$(grep -o '[^=]*json$' <<<"$BASH_REMATCH")
echo '{"testResults":[{"name":"a","status":"passed","assertionResults":[{"status":"passed"}]}]}' >"$report"
`;
const MAIN = `require('fs').appendFileSync('../calls', 'lockstep ' + process.argv.slice(2).join(' ') + '\\n');
const report = process.argv.find((word) => word.startsWith('junit='));
if (report) require('fs').writeFileSync(report.slice(6), '<testcase name="a" classname="b"/>');`;

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  const idle = ['redis', 'postgres', 'browser', 'tlc', 'node', 'as-user', 'languages'].map(
    (name) => `clone/.ci/${name}`,
  );
  folder.write({
    ...Object.fromEntries(idle.map((path) => [path, '#!/bin/sh\n'])),
    'bin/npm': STUB,
    'bin/npx': STUB,
    'main.js': MAIN,
  });
  for (const path of [...idle, 'bin/npm', 'bin/npx']) chmodSync(join(folder.path, path), 0o755);
  for (const path of ['.ci/run', 'scripts/ci-summary.mjs'])
    cpSync(join(root, path), join(folder.path, 'clone', path));
});
afterEach(() => folder.remove());

const program = (): string => join(folder.path, 'clone/.ci/run');
const environment = (variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv => ({
  PATH: `${join(folder.path, 'bin')}${delimiter}${process.env.PATH}`,
  ...variables,
});

function ci(
  args: readonly string[] = [],
  variables: NodeJS.ProcessEnv = {},
): { code: number | null; out: string; calls: string } {
  folder.write({ calls: '' });
  const env = environment(variables);
  const { status, stdout, stderr } = spawnSync(program(), args, { env, encoding: 'utf8' });
  return { code: status, out: stdout + stderr, calls: folder.read('calls') };
}

it("pre-merge CI runs the static checks, then the README's commands and all protocols, and says what it left out", () => {
  const { code, out, calls } = ci();
  expect(code, out).toBe(0);
  const lastStatic = Math.max(...STATIC.map((name) => calls.indexOf(name)));
  expect(STATIC.filter((name) => !calls.includes(name))).toEqual([]);
  expect(calls.slice(0, lastStatic)).not.toMatch(TEST_OR_CHECK);
  expect(calls).toMatch(/\nstart[\s\S]*\ntest --[\s\S]*\nvitest run --project slow-pre-merge\* /);
  expect(calls).toMatch(/^lockstep conform --require-coverage --reporter /m);
  expect(out).toMatch(/^NOT RUN most slow tests.*\.ci\/run --full\n\d+ passed, 0 failed\n$/m);
});

it('the full run has every shard of the slow tests, and requires coverage, pairs and no vacuity', () => {
  const { code, out, calls } = ci(['--full']);
  expect([code, out]).toEqual([0, expect.not.stringContaining('NOT RUN')]);
  expect(calls.match(/(?<=^run test:slow -- --shard )\S+/gm)).toEqual(['1/4', '2/4', '3/4', '4/4']);
  for (const words of [
    'conform --require-coverage',
    'check spec/ --fail-on-vacuity',
    '--require-coverage --require-pairs',
    'branches',
    'guards',
  ])
    expect(calls).toContain(words);
  expect(calls).not.toMatch(/--(model|quick)\b/);
});

it('--list prints the steps that a run takes, and runs none', () => {
  const { out, calls } = ci(['--full', '--list']);
  expect(calls).toBe('');
  ci(['--full']);
  expect(out.match(/^\S+/gm)).toEqual(folder.read('clone/.ci/out/expected').trim().split('\n'));
});

it.each([
  ['pre-merge CI', 'lint', []],
  ['the full run', 'lint', ['--full']],
])('%s starts no test or model if the step %s fails', (_, name, args) => {
  const { code, out, calls } = ci(args, { FAIL: name });
  expect(out).toMatch(
    new RegExp(
      `^FAILED step ${name} \\(failed\\)\nSTOPPED .*\nTO FINISH .*\n\\d+ passed, 1 failed\n$`,
      'm',
    ),
  );
  expect(code).toBe(1);
  expect(calls).toContain('run -s types');
  expect(calls).not.toMatch(TEST_OR_CHECK);
});

it.each([
  ['pre-merge CI', 'node', []],
  ['pre-merge CI', 'as-user', []],
  ['the full run', 'as-user', ['--full']],
])('%s fails if .ci/%s fails', (_, name, args) => {
  folder.write({ [`clone/.ci/${name}`]: '#!/bin/sh\nexit 1\n' });
  expect(ci(args)).toMatchObject({ code: 1, out: expect.stringContaining(`FAILED step ${name} `) });
});

it('runs the tests on Node 26 at normal priority, so that other steps cannot make them time out', () => {
  folder.write({ 'clone/.ci/as-user': '#!/bin/sh\nnode -p "os.getPriority()" >../priority\n' });
  expect(ci(['--full']).code).toBe(0);
  expect(Number(folder.read('priority'))).toBe(getPriority());
});

describe('--only', () => {
  it('runs only the named steps, and says so', () => {
    const { code, out, calls } = ci(['--full', '--only', 'guards,types']);
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/^NOT RUN every step but guards types\n\d+ passed, 0 failed\n$/m),
    ]);
    expect(calls).toContain('scripts/guards.ts');
    expect(calls).toContain('run -s types');
    expect(calls).not.toMatch(TEST_OR_CHECK);
    expect(calls).not.toContain('run -s lint');
  });

  it('finishes an interrupted run with the command that the run has printed', async () => {
    const child = spawn(program(), ['--full'], { env: environment({ HANG: '--shard 3/4' }) });
    const printed = child.stdout.toArray();
    await expect.poll(() => existsSync(join(folder.path, 'sleeper'))).toBe(true);
    child.kill('SIGTERM');
    expect(await once(child, 'close')).toEqual([1, null]);

    const [, rest = ''] = /^TO FINISH \.ci\/run (.*)$/m.exec((await printed).join('')) ?? [];
    const { code, calls } = ci(rest.split(' '));
    expect(code).toBe(0);
    expect(calls.match(/(?<=--shard )\S+/g)).toEqual(['3/4', '4/4']);
    expect(calls).not.toMatch(/^(start|test --|run -s lint)/m);
  });

  it('fails if its step fails', () => {
    expect(ci(['--only', 'slow-tests'], { FAIL: 'slow-pre-merge' })).toMatchObject({
      code: 1,
      out: expect.stringContaining('FAILED step slow-tests'),
    });
  });

  it('lists the steps if the run has no step of that name', () => {
    const { code, out } = ci(['--only', 'guards']);
    expect([code, out]).toEqual([
      2,
      expect.stringMatching(
        /^error: pre-merge CI has no step 'guards'; it has: languages .* slow-tests/m,
      ),
    ]);
  });
});

it('--fail-fast ends the other steps after a failure, and prints the summary', async () => {
  const { code, out, calls } = ci(['--full', '--fail-fast'], {
    FAIL: 'test:slow',
    HANG: 'package-check',
  });
  expect(out).toMatch(
    /^FAILED step slow-tests-1 \(failed\)\n(.*\n)*STOPPED .*\nTO FINISH .*\n\d+ passed, \d failed\n$/m,
  );
  expect([code, calls.includes('guards')]).toEqual([1, false]);
  const state = (): string =>
    spawnSync('ps', ['-o', 'stat=', '-p', folder.read('sleeper').trim()], { encoding: 'utf8' })
      .stdout ?? '';
  await expect.poll(state).toMatch(/^(Z|$)/);
});

it.each([
  [['--fast'], "unknown argument '--fast'; see .ci/run --help"],
  [['--only'], '--only needs the name of a step; see .ci/run --list'],
  [['--only', '--full'], '--only needs the name of a step; see .ci/run --list'],
  [['--only', 'lint', '--list'], '--only and --list exclude each other'],
])('the arguments %j are an error, and start no step', (args, message) => {
  expect(ci(args)).toEqual({ code: 2, out: `error: ${message}\n`, calls: '' });
});
