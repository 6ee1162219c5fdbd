/** Runs .ci/run in a small repository, where stubs replace the checks. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, cpSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { PROTOCOLS } from '../../../scripts/ci/rules.ts';
import { Folder } from '../../conformance/cli/support.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const TESTS = ['a', 'b'].map((name) => `test/conformance/checker/${name}.slow.test.ts`);

/** Logs its arguments and writes the reports. FAIL, HANG and EDIT are patterns for the commands that misbehave. */
const STUB = String.raw`#!/usr/bin/env bash
echo "$*" >>../calls
[[ $1 == tsx && $2 == scripts/ci-* ]] && exec node --import "$TSX" "$ROOT/$2" "$3" "$4"
[[ $HANG && $* =~ $HANG ]] && { sleep 500 & echo $! >../sleeper; wait; }
[[ $FAIL && $* =~ $FAIL ]] && { until [[ -z $HANG || -s ../sleeper ]]; do sleep 0.1; done; exit 1; }
[[ $EDIT && $* =~ $EDIT ]] && echo edit >>unknown
[[ $* == 'run -s build' ]] && mkdir -p dist/conformance/cli && cp ../main.js dist/conformance/cli
[[ $* =~ outputFile.json=([^ ]*) ]] || exit 0
report=$(grep -o '[^=]*json$' <<<"$BASH_REMATCH")
files=$(grep -o 'test/[^ ]*' <<<"$*" || git ls-files '*.slow.test.ts')
[[ $1 == test ]] && files=fast
entries=$(for file in $files; do echo '{"name":"'$PWD/$file'","status":"passed","assertionResults":[{"status":"passed"}]}'; done | paste -sd , -)
echo '{"testResults":['$entries']}' >"$report"
[[ -z $CI_ERRORS ]] || printf 0 >"$CI_ERRORS"
`;
const MAIN = `const report = process.argv.find((word) => word.startsWith('junit='));
if (report) require('fs').writeFileSync(report.slice(6), '<testcase name="a" classname="b"/>');`;

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  const idle = ['redis', 'browser', 'tlc', 'languages'].map((name) => `clone/.ci/${name}`);
  const programs = [...idle, ...['java', 'go', 'cargo', 'pytest', 'python3'].map((name) => `bin/${name}`)];
  folder.write({
    ...Object.fromEntries(programs.map((path) => [path, '#!/bin/sh\n'])),
    ...Object.fromEntries([...TESTS, 'conformance/cli/run.ts'].map((path) => [`clone/${path}`, ''])),
    ...Object.fromEntries(PROTOCOLS.map((name) => [`clone/spec/${name}/manifest.json`, '{}'])),
    'clone/.gitignore': '.ci/out\ndist\n',
    'bin/npm': STUB,
    'bin/npx': STUB,
    'main.js': MAIN,
  });
  for (const path of [...programs, 'bin/npm', 'bin/npx']) chmodSync(join(folder.path, path), 0o755);
  for (const path of ['.ci/run', 'scripts/ci-summary.mjs']) cpSync(join(root, path), join(folder.path, 'clone', path));
  const commit = 'git init -q && git add . && git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm a';
  execFileSync('sh', ['-c', commit], { cwd: join(folder.path, 'clone') });
});
afterEach(() => folder.remove());

function ci(args: readonly string[] = [], variables: NodeJS.ProcessEnv = {}): { code: number | null; out: string; calls: string } {
  folder.write({ calls: '' });
  const env = {
    PATH: `${join(folder.path, 'bin')}${delimiter}${process.env.PATH}`,
    CI_RECORD: join(folder.path, 'record'),
    ROOT: root,
    TSX: join(root, 'node_modules/tsx/dist/loader.mjs'),
    ...variables,
  };
  const { status, stdout, stderr } = spawnSync(join(folder.path, 'clone/.ci/run'), args, { env, encoding: 'utf8' });
  return { code: status, out: stdout + stderr, calls: folder.read('calls') };
}

it('a second run repeats only the static checks, the fast tier and the checks that failed or whose inputs changed', () => {
  expect(ci([], { FAIL: 'package-check' })).toMatchObject({ code: 1, out: expect.stringContaining('FAILED step package') });
  const second = ci();
  expect(second.out).toMatch(/^REUSED 5 results .*\n\d+ passed, 0 failed\n$/m);
  for (const call of ['package-check', 'test --', 'lockstep -- conform', 'types']) expect(second.calls).toContain(call);
  expect(second.calls).not.toMatch(/test:slow|guards/);

  folder.write({ [`clone/${TESTS[0]}`]: '// changed' });
  const listed = ci(['--list']);
  expect(listed.out.match(/^run .*/gm)).toEqual(['run    documents', `run    ${TESTS[0]}`]);
  expect(listed.calls).not.toContain('run ');
  expect(ci()).toMatchObject({ code: 0, calls: expect.stringContaining(`test:slow -- ${TESTS[0]} --reporter`) });
  expect(ci([], { CI_RECORD: 'off' })).toMatchObject({ code: 0, out: expect.not.stringContaining('REUSED') });
});

it('nothing is recorded if a file changes during the run', () => {
  expect(ci([], { EDIT: 'test:slow' }).out).toMatch(/^unknown changed during the run.*\nChecks added to the record: 0\./m);
});

it('if the selection fails, every check runs and the run fails', () => {
  folder.write({ 'clone/.git/HEAD': '' });
  expect(ci()).toMatchObject({ code: 1, calls: expect.stringContaining('test:slow -- --reporter') });
});

it('--fail-fast ends the other steps after a failure, and prints the summary', async () => {
  const { code, out, calls } = ci(['--fail-fast'], { FAIL: 'test:slow', HANG: 'package-check' });
  expect(out).toMatch(/^FAILED step slow-tests \(failed\)\n(.*\n)*STOPPED .*\n\d+ passed, \d failed\n$/m);
  expect([code, calls.includes('types')]).toEqual([1, false]);
  const state = (): string => spawnSync('ps', ['-o', 'stat=', '-p', folder.read('sleeper').trim()], { encoding: 'utf8' }).stdout ?? '';
  await expect.poll(state).toMatch(/^(Z|$)/);
});

it('an unknown argument is an error, and starts no step', () => {
  expect(ci(['--fast'])).toEqual({ code: 2, out: "error: unknown argument '--fast'; see .ci/run --help\n", calls: '' });
});
