/** Runs .ci/run in a small repository, where stubs replace the checks. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, cpSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { COSTS_FILE, readCosts } from '../../../scripts/ci/costs.ts';
import { ALWAYS } from '../../../scripts/ci/gate.ts';
import { Folder } from '../../conformance/cli/support.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const TESTS = ['a', 'b'].map((name) => `test/conformance/checker/${name}.slow.test.ts`);
const STATIC = ['lint', 'types', 'layers', 'dead-code', 'codegen', 'proofs-unchanged'];
const TEST_OR_CHECK = /^(run (-s )?)?(start|test|lockstep|package-check)\b/m;
const [FIXED_TEST = ''] = ALWAYS;

/**
 * Logs its arguments and writes the reports. FAIL, HANG and EDIT are patterns for the commands that
 * misbehave.
 */
const STUB = String.raw`#!/usr/bin/env bash
echo "$*" >>../calls
[[ $1 == tsx && $2 == scripts/ci-* && ! ($FAIL && $* =~ $FAIL) ]] && exec node --import "$TSX" "$ROOT/$2" "$3" "$4" "$5"
[[ $HANG && $* =~ $HANG ]] && { sleep 500 & echo $! >../sleeper; wait; }
[[ $FAIL && $* =~ $FAIL ]] && { until [[ -z $HANG || -s ../sleeper ]]; do sleep 0.1; done; exit 1; }
[[ $EDIT && $* =~ $EDIT ]] && echo edit >>unknown
[[ $* == 'run -s build' ]] && mkdir -p dist/conformance/cli && cp ../main.js dist/conformance/cli
[[ $* =~ outputFile.json=([^ ]*) ]] || exit 0
report=$(grep -o '[^=]*json$' <<<"$BASH_REMATCH")
files=$(grep -o 'test/[^ ]*' <<<"$*")
[[ $1 == test ]] && files=fast
entries=$(for file in $files; do echo '{"name":"'$PWD/$file'","status":"passed","assertionResults":[{"status":"passed"}]}'; done | paste -sd , -)
echo '{"testResults":['$entries']}' >"$report"
for file in $files; do printf '%s\t3\n' "$file"; done >>"$CI_COSTS"
[[ -z $CI_ERRORS ]] || printf 0 >"$CI_ERRORS"
`;
const MAIN = `require('fs').appendFileSync('../calls', 'lockstep ' + process.argv.slice(2).join(' ') + '\\n');
const report = process.argv.find((word) => word.startsWith('junit='));
if (report) require('fs').writeFileSync(report.slice(6), '<testcase name="a" classname="b"/>');`;

const COMMIT =
  'git add . && git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm a';
const shell = (line: string): string =>
  execFileSync('sh', ['-c', line], { cwd: join(folder.path, 'clone'), encoding: 'utf8' }).trim();
const recordedCosts = () => readCosts(join(folder.path, 'clone'));

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  const idle = ['redis', 'postgres', 'browser', 'tlc', 'node', 'as-user', 'languages'].map(
    (name) => `clone/.ci/${name}`,
  );
  const programs = [
    ...idle,
    ...['java', 'go', 'cargo', 'pytest', 'python3'].map((name) => `bin/${name}`),
  ];
  folder.write({
    ...Object.fromEntries(programs.map((path) => [path, '#!/bin/sh\n'])),
    ...Object.fromEntries(
      [...TESTS, FIXED_TEST, 'docs/empty', 'spec/empty'].map((path) => [`clone/${path}`, '']),
    ),
    'clone/.gitignore': '.ci/out\ndist\n',
    'bin/npm': STUB,
    'bin/npx': STUB,
    'main.js': MAIN,
  });
  for (const path of [...programs, 'bin/npm', 'bin/npx']) chmodSync(join(folder.path, path), 0o755);
  for (const path of ['.ci/run', 'scripts/ci-summary.mjs'])
    cpSync(join(root, path), join(folder.path, 'clone', path));
  shell(`git init -q && ${COMMIT}`);
  // The cost of a step that only the full run has sets the gate's budget.
  const steps = {
    ...Object.fromEntries(Object.keys(readCosts(root).steps).map((name) => [name, 0])),
    guards: 100,
  };
  const costs = {
    commit: shell('git rev-parse HEAD'),
    steps,
    tests: {},
    models: {},
    specifications: {},
  };
  folder.write({ [`clone/${COSTS_FILE}`]: JSON.stringify(costs) });
  shell(COMMIT);
});
afterEach(() => folder.remove());

function ci(
  args: readonly string[] = [],
  variables: NodeJS.ProcessEnv = {},
): { code: number | null; out: string; calls: string } {
  folder.write({ calls: '' });
  const env = {
    PATH: `${join(folder.path, 'bin')}${delimiter}${process.env.PATH}`,
    CI_RECORD: join(folder.path, 'record'),
    ROOT: root,
    TSX: join(root, 'node_modules/tsx/dist/loader.mjs'),
    ...variables,
  };
  const { status, stdout, stderr } = spawnSync(join(folder.path, 'clone/.ci/run'), args, {
    env,
    encoding: 'utf8',
  });
  return { code: status, out: stdout + stderr, calls: folder.read('calls') };
}

describe('the gate', () => {
  it("runs the static checks, then the README's commands, then its fixed tests, and says what it left out", () => {
    const { code, out, calls } = ci();
    expect(code, out).toBe(0);
    const lastStatic = Math.max(...STATIC.map((name) => calls.indexOf(name)));
    expect(STATIC.filter((name) => !calls.includes(name))).toEqual([]);
    expect(calls.slice(0, lastStatic)).not.toMatch(TEST_OR_CHECK);
    expect(calls).toMatch(
      new RegExp(`\nstart[^]*\ntest --[^]*\nrun test:slow -- ${FIXED_TEST} --reporter`),
    );
    expect(calls).toMatch(/^lockstep check spec\/ --shard \d+\/12 /m);
    expect(out).toMatch(
      /^NOT RUN 2 slow test files\n(NOT RUN .*\n)+Last full run: \w{8}, 1 commit ago\..*\n\d+ passed, 0 failed\n$/m,
    );
    expect(shell('git status --porcelain')).toBe('');
  });

  it('selects the slow tests of a folder with a committed, an untracked or a deleted file', () => {
    const listed = () => ci(['--list']).out.match(/^test .*/gm);
    const withNear = [FIXED_TEST, ...TESTS].map((path) => `test  ${path}`);
    expect(listed()).toEqual(withNear.slice(0, 1));
    folder.write({ 'clone/conformance/checker/new.ts': '' });
    expect(listed()).toEqual(withNear);
    shell(COMMIT);
    expect(listed()).toEqual(withNear);
    shell('git reset -q --hard HEAD~ && rm spec/empty');
    expect(listed()).toEqual(withNear);
    expect(folder.read('calls')).not.toContain('run ');
  });
});

it.each([
  ['the gate', 'lint', []],
  ['the gate', 'select', []],
  ['the full run', 'lint', ['--full']],
])('%s starts no test or model if the step %s fails', (_, name, args) => {
  const { code, out, calls } = ci(args, { FAIL: name });
  expect(out).toMatch(
    new RegExp(`^FAILED step ${name} \\(failed\\)\nSTOPPED .*\n\\d+ passed, 1 failed\n$`, 'm'),
  );
  expect(code).toBe(1);
  expect(calls).toContain('run -s types');
  expect(calls).not.toMatch(TEST_OR_CHECK);
});

it.each([
  ['the gate', 'node', []],
  ['the gate', 'as-user', []],
  ['the full run', 'as-user', ['--full']],
])('%s fails if .ci/%s fails', (_, name, args) => {
  folder.write({ [`clone/.ci/${name}`]: '#!/bin/sh\nexit 1\n' });
  expect(ci(args)).toMatchObject({ code: 1, out: expect.stringContaining(`FAILED step ${name} `) });
});

describe('the full run', () => {
  it('repeats only the static checks, the fast tier and the checks that failed or whose inputs changed', () => {
    expect(ci(['--full'], { FAIL: 'package-check' })).toMatchObject({
      code: 1,
      out: expect.stringContaining('FAILED step package'),
    });
    const second = ci(['--full']);
    expect(second.out).toMatch(/^REUSED 7 results .*\n\d+ passed, 0 failed\n$/m);
    for (const call of ['package-check', 'test --', 'start', 'types'])
      expect(second.calls).toContain(call);
    expect(second.calls).not.toMatch(/test:slow|guards/);

    folder.write({ [`clone/${TESTS[0]}`]: '// changed' });
    const listed = ci(['--full', '--list']);
    expect(listed.out.match(/^test .*/gm)).toEqual([`test  ${TESTS[0]}`]);
    expect(listed.calls).not.toContain('run ');
    expect(folder.read('clone/.ci/out/steps')).toContain('package\tpassed');
    expect(ci(['--full'])).toMatchObject({
      code: 0,
      calls: expect.stringContaining(`test:slow -- ${TESTS[0]} --reporter`),
    });
    expect(ci(['--full'], { CI_RECORD: 'off' })).toMatchObject({
      code: 0,
      out: expect.not.stringMatching(/REUSED|NOT RUN/),
    });
  });

  it('records nothing if a file changes during the run', () => {
    const { commit } = recordedCosts();
    expect(ci(['--full'], { EDIT: 'test:slow' }).out).toMatch(
      /^unknown changed during the run.*\nChecks added to the record: 0\./m,
    );
    expect(recordedCosts().commit).toBe(commit);
  });

  it('writes its costs, and names its commit only if it passed on the files of that commit', () => {
    const { commit } = recordedCosts();
    ci(['--full'], { FAIL: 'guards' });
    expect(recordedCosts()).toMatchObject({
      commit,
      tests: { [FIXED_TEST]: 3 },
      steps: { guards: 100 },
    });
    folder.write({ 'clone/uncommitted': '' });
    expect([ci(['--full']).code, recordedCosts().commit]).toEqual([0, commit]);
    shell('rm uncommitted');
    expect([ci(['--full']).code, recordedCosts().commit]).toEqual([0, shell('git rev-parse HEAD')]);
  });
});

describe('--only', () => {
  it('runs one step although it has passed before, and does not count as a full run', () => {
    ci(['--full']);
    shell(COMMIT);
    const { code, out, calls } = ci(['--full', '--only', 'guards']);
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/^NOT RUN every step but guards\n\d+ passed, 0 failed\n$/m),
    ]);
    expect(calls).toContain('scripts/guards.ts');
    expect(calls).not.toMatch(TEST_OR_CHECK);
    expect(calls).not.toContain('run -s lint');
    expect(shell('git status --porcelain')).toBe('');
  });

  it('fails if its step fails', () => {
    expect(ci(['--only', 'slow-tests'], { FAIL: 'test:slow' })).toMatchObject({
      code: 1,
      out: expect.stringContaining('FAILED step slow-tests'),
    });
  });

  it('lists the steps if the run has no step of that name', () => {
    const { code, out } = ci(['--only', 'guards']);
    expect([code, out]).toEqual([
      2,
      expect.stringMatching(/^error: the gate has no step 'guards'; it has: lint .* slow-tests/m),
    ]);
  });
});

it('--fail-fast ends the other steps after a failure, and prints the summary', async () => {
  const { code, out, calls } = ci(['--full', '--fail-fast'], {
    FAIL: 'test:slow',
    HANG: 'package-check',
  });
  expect(out).toMatch(
    /^FAILED step slow-tests \(failed\)\n(.*\n)*STOPPED .*\n\d+ passed, \d failed\n$/m,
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
  [['--only', 'lint', '--only', 'types'], '--only takes one step'],
  [['--only', 'lint', '--list'], '--only and --list exclude each other'],
])('the arguments %j are an error, and start no step', (args, message) => {
  expect(ci(args)).toEqual({ code: 2, out: `error: ${message}\n`, calls: '' });
});
