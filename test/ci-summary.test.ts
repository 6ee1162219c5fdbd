/** Tests the line `N passed, N failed`. Nothing that failed or did not run may count as a pass. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Finding, problemFinding } from '../conformance/runner/report/finding.ts';
import { junit } from '../conformance/runner/report/junit.ts';
import { passWith } from './conformance/runner/report/support.ts';

const script = fileURLToPath(new URL('../scripts/ci-summary.mjs', import.meta.url));
const twoSteps = 'lint\tpassed\t1\t3 + 1\ntypes\tpassed\t2\t5 + 0\n';
const test = (status: string): object => ({ fullName: 'a test', status });
const lacking = { ...test('skipped'), meta: { skipped: 'no Apalache' } };
const file = (status: string, ...tests: readonly object[]): object => ({
  name: 'a.test.ts',
  status,
  message: '',
  assertionResults: tests,
});

const REPORTING = ['models', 'conform', 'mutate'];

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'lockstep-ci-'));
  mkdirSync(join(dir, 'begun'));
  writeFileSync(join(dir, 'command'), '.ci/run\n');
  expected = ['tests', 'slow-tests', ...REPORTING];
  for (const step of ['conform', 'mutate'])
    writeFileSync(join(dir, `${step}.xml`), '<testcase name="a" classname="b" time="0"/>');
  writeModels(
    { ...model, verdict: 'passed' },
    { ...model, verdict: 'undecided', message: 'left out' },
  );
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const model = { suite: 'spec/raft', name: 'A.cfg', seconds: 0 };

/** The steps that the run was to execute. */
let expected: readonly string[] = [];

function writeModels(...findings: readonly Finding[]): void {
  writeFileSync(
    join(dir, 'models.xml'),
    junit({ findings, verdict: passWith(''), command: '', title: '', version: '', exitCode: 0 }),
  );
}

type Files = readonly object[] | string | undefined;

const passing = [file('passed', test('passed'))];

/**
 * Runs the summary. Five steps that every run has are added as passed, unless `steps` has a line
 * for them.
 */
function ran(
  steps: string,
  slow: Files,
  fast: Files = passing,
): { readonly stdout: string; readonly status: number | null } {
  const others = ['tests', 'slow-tests', ...REPORTING].filter(
    (name) => !steps.split('\n').some((line) => line.startsWith(`${name}\t`)),
  );
  writeFileSync(
    join(dir, 'steps'),
    steps + others.map((name) => `${name}\tpassed\t0\t0 + 0\n`).join(''),
  );
  writeFileSync(join(dir, 'expected'), expected.join('\n'));
  for (const [name, files] of Object.entries({ tests: fast, 'slow-tests': slow }))
    if (files !== undefined)
      writeFileSync(
        join(dir, `${name}.json`),
        typeof files === 'string' ? files : JSON.stringify({ testResults: files }),
      );
  return spawnSync(process.execPath, [script, '.'], { cwd: dir, encoding: 'utf8' });
}

function output(steps: string, slow: Files): string {
  return ran(steps, slow).stdout;
}

function summary(
  steps: string,
  slow: Files,
  fast?: Files,
): readonly [last: string, status: number | null] {
  const { stdout, status } = ran(steps, slow, fast);
  return [stdout.trimEnd().split('\n').at(-1) ?? '', status];
}

describe('the summary of a run', () => {
  const cases: readonly (readonly [string, string, Files, string, number])[] = [
    [
      'all passed',
      twoSteps,
      [file('passed', test('passed'), test('passed'))],
      '13 passed, 0 failed',
      0,
    ],
    [
      'a failed step',
      'lint\tfailed\t1\n',
      [file('passed', test('passed'))],
      '10 passed, 1 failed',
      1,
    ],
    [
      'a failed test',
      twoSteps,
      [file('failed', test('passed'), test('failed'))],
      '12 passed, 1 failed',
      1,
    ],
    [
      'a skipped test',
      twoSteps,
      [file('passed', test('passed'), test('pending'))],
      '12 passed, 1 failed',
      1,
    ],
    [
      'a test that was skipped without a reason',
      twoSteps,
      [file('passed', test('passed'), test('skipped'))],
      '12 passed, 1 failed',
      1,
    ],
    [
      'a test that was skipped for want of a program',
      twoSteps,
      [file('passed', test('passed'), lacking)],
      '12 passed, 0 failed',
      0,
    ],
    [
      'a test that lacks TLC',
      twoSteps,
      [file('passed', test('passed'), { ...lacking, meta: { skipped: 'no TLC' } })],
      '12 passed, 1 failed',
      1,
    ],
    ['nothing but skipped tests', twoSteps, [file('passed', lacking)], '11 passed, 1 failed', 1],
    [
      'a file that did not load',
      twoSteps,
      [file('failed'), file('passed', test('passed'))],
      '12 passed, 1 failed',
      1,
    ],
    ['no test at all', twoSteps, [], '11 passed, 1 failed', 1],
    [
      'an error outside of the tests',
      `${twoSteps}slow-tests\tfailed\t1\n`,
      [file('passed', test('passed'))],
      '11 passed, 1 failed',
      1,
    ],
    ['no report', twoSteps, undefined, '11 passed, 1 failed', 1],
    ['a truncated report', twoSteps, '{"testRes', '11 passed, 1 failed', 1],
  ];

  it.each(cases)(
    'the CI summary ends with a line that totals the passed and failed tests and steps (case: %s)',
    (_, steps, files, last, status) => {
      expect(summary(steps, files)).toEqual([last, status]);
    },
  );

  it.each([lacking, test('failed')])(
    'the CI summary counts a skipped or failed test of `npm test` as a failure (status: $status)',
    (one) => {
      expect(summary(twoSteps, passing, [file('passed', test('passed'), one)])).toEqual([
        '12 passed, 1 failed',
        1,
      ]);
    },
  );

  it('the CI summary counts each failed TLA+ model check as one failure', () => {
    const problem = { rule: 'unexpected', message: 'a > b' } as const;
    writeModels(
      ...(['failed', 'error', 'noted'] as const).map((verdict) =>
        problemFinding(model, verdict, problem),
      ),
    );
    expect(output(twoSteps, passing)).toMatch(
      /^FAILED models: spec\/raft\/A.cfg\nTO FINISH \.ci\/run --only models\n11 passed, 2 failed$/m,
    );
    writeModels();
    expect(summary(twoSteps, passing)).toEqual(['11 passed, 1 failed', 1]);
  });

  it('the CI summary fails if an expected step, or a step that was started, has no result', () => {
    expected = ['tests', 'package'];
    mkdirSync(join(dir, 'begun/layers'));
    expect(output(twoSteps, undefined).match(/^FAILED .*/gm)).toEqual(
      ['package', 'layers'].map((name) => `FAILED ${name} has no result`),
    );
  });

  it('the CI summary fails for a run that was stopped, even if nothing had failed', () => {
    writeFileSync(join(dir, 'stopped'), '');
    expected = ['tests'];
    expect(summary(`${twoSteps}tests\tstopped\t1\n`, undefined)).toEqual(['6 passed, 1 failed', 1]);
  });

  it('the CI summary fails if no step ran', () => {
    writeFileSync(join(dir, 'steps'), '');
    const { stdout, status } = spawnSync(process.execPath, [script, '.'], {
      cwd: dir,
      encoding: 'utf8',
    });
    expect([stdout, status]).toEqual([
      expect.stringMatching(/^FAILED no step ran\n(.*\n)*0 passed, /m),
      1,
    ]);
  });

  it('the CI summary says above its last line what the run left out', () => {
    writeFileSync(join(dir, 'left-out'), 'NOT RUN 3 slow test files\n');
    expect(output(twoSteps, passing)).toMatch(
      /^NOT RUN 3 slow test files\n\d+ passed, 0 failed\n$/m,
    );
  });

  it('the CI summary prints the processor time of the run and of each step', () => {
    expect(output(twoSteps, passing)).toMatch(/^PROCESSOR 9 s: types 5, lint 4, /m);
  });

  it('the CI summary marks a step that timed out as FAILED', () => {
    expect(output('tests\ttimed out\t9\n', undefined)).toMatch(
      /^FAILED step tests \(timed out\)$/m,
    );
  });

  it('the CI summary prints how many tests were skipped and which tool they lacked', () => {
    expect(output(twoSteps, [file('passed', test('passed'), lacking, lacking)])).toMatch(
      /^SKIPPED 2 tests: no Apalache;/m,
    );
  });
});
