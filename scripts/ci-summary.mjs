/**
 * The last step of .ci/run. It counts the steps, tests, models and mutants, and prints
 * `N passed, N failed` as its last line. It is plain JavaScript without dependencies, because it
 * must also run after a failed installation.
 * Usage: node scripts/ci-summary.mjs OUT_FOLDER
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const [out = ''] = process.argv.slice(2);
/** @param {string} name */
const read = (name) => readFileSync(join(out, name), 'utf8');
/** @param {string} name */
const linesOf = (name) =>
  read(name)
    .split('\n')
    .filter((line) => line !== '');
/**
 * After a static check, `--fail-fast` or a signal has stopped the run, missing results are
 * expected.
 */
const isStopped = existsSync(join(out, 'stopped'));

/** @type {string[]} */
const failures = [];
let passed = 0;
/** The number of skipped tests for each missing program. @type {Map<string, number>} */
const skipped = new Map();
/** The processor seconds of each step. @type {Map<string, number>} */
const seconds = new Map();
/** The verdict of each step that ran. @type {Map<string, string>} */
const ran = new Map();

/** @param {boolean} ok @param {string} name */
function count(ok, name) {
  if (ok) passed += 1;
  else failures.push(name);
}

/** @param {Map<string, number>} counts @param {string} key @param {number} n */
function add(counts, key, n) {
  counts.set(key, (counts.get(key) ?? 0) + n);
}

/** CI provides TLC, so a test that lacks it fails. @param {string} why @param {string} name */
function countSkipped(why, name) {
  if (why === 'no TLC') count(false, `${name} (no TLC)`);
  else add(skipped, why, 1);
}

/**
 * One line for each step: name, verdict, seconds and `USER + SYSTEM` processor seconds, separated
 * by tabs.
 */
function countSteps() {
  for (const [name = '', verdict = '', , used = ''] of linesOf('steps').map((line) =>
    line.split('\t'),
  )) {
    ran.set(name, verdict);
    for (const part of used.split(' + ')) add(seconds, name, Number(part) || 0);
    if (verdict !== 'stopped') count(verdict === 'passed', `step ${name} (${verdict})`);
  }
  if (ran.size === 0) count(false, 'no step ran');
}

/**
 * Counts the tests of a report. A file that failed to load counts as one failure. A skipped test
 * counts as a failure too, unless its tier may skip and it gives a reason (see
 * test/conformance/engines/real.ts).
 * @param {string} reportFile @param {boolean} maySkip
 */
function countTests(reportFile, maySkip) {
  let tests = 0;
  for (const file of JSON.parse(read(reportFile)).testResults) {
    for (const test of file.assertionResults) {
      const name = `${file.name}: ${test.fullName}`;
      const why = maySkip && test.status === 'skipped' ? test.meta?.skipped : undefined;
      if (typeof why === 'string') countSkipped(why, name);
      else if (!isStopped || test.status === 'passed' || test.status === 'failed')
        count(test.status === 'passed', `${name} (${test.status})`);
      if (test.status === 'passed') tests += 1;
    }
    const silent =
      file.status !== 'passed' &&
      file.assertionResults.every(
        (/** @type {{ status: string }} */ test) =>
          test.status === 'passed' || test.status === 'skipped',
      );
    if (silent) count(false, `${file.name}: ${file.message || file.status}`);
  }
  if (tests === 0 && !isStopped) count(false, 'no test passed');
}

/**
 * Counts the JUnit report of a step. Cases that were left out, and warnings, do not count.
 * @param {string} step
 */
function countCases(step) {
  let checked = 0;
  const cases = read(`${step}.xml`).matchAll(
    /<testcase name="([^"]*)" classname="([^"]*)"[^>]*?(?:\/>|>(.*?)<\/testcase>)/gs,
  );
  for (const [, name, suite, body = ''] of cases) {
    const isFailed = /<(failure|error)\b/.test(body);
    if (!isFailed && /<(skipped|system-out)\b/.test(body)) continue;
    checked += 1;
    count(!isFailed, `${step}: ${suite}/${name}`);
  }
  if (checked === 0) count(false, `${step} checked nothing`);
}

/** The steps in which Lockstep writes a JUnit report. */
const REPORTING = ['models', 'conform', 'mutate'];

/** Counts the report of a step, if it has one. @param {string} step */
function countReport(step) {
  if (step === 'tests') countTests(`${step}.json`, false);
  else if (step.startsWith('slow-tests')) countTests(`${step}.json`, true);
  else if (REPORTING.includes(step)) countCases(step);
}

/**
 * Counts the reports of the steps that the run was to execute.
 * @returns the steps that have not passed
 */
function countExpected() {
  return linesOf('expected').filter((step) => {
    const before = failures.length;
    const hasEnded = (ran.get(step) ?? 'stopped') !== 'stopped';
    if (hasEnded) attempt(() => countReport(step));
    return ran.get(step) !== 'passed' || failures.length > before;
  });
}

function countMissing() {
  for (const name of new Set([...linesOf('expected'), ...readdirSync(join(out, 'begun'))]))
    if (!ran.has(name)) count(false, `${name} has no result`);
}

/** Runs a part of the count. @template T @param {() => T} part */
function attempt(part) {
  try {
    return part();
  } catch (error) {
    count(false, `no report: ${error instanceof Error ? error.message : error}`);
  }
}

attempt(countSteps);
const remaining = attempt(countExpected) ?? [];
if (!isStopped) attempt(countMissing);
else if (failures.length === 0) count(false, 'the run was stopped');

/** @param {Map<string, number>} counts */
const total = (counts) => [...counts.values()].reduce((sum, n) => sum + n, 0);
/** @param {Map<string, number>} counts */
const largestFirst = (counts) =>
  [...counts]
    .sort(([, a], [, b]) => b - a)
    .map(([name, n]) => `${name} ${n}`)
    .join(', ');

console.log(`\nPROCESSOR ${total(seconds)} s: ${largestFirst(seconds)}`);
for (const name of failures) console.log(`FAILED ${name.replaceAll('\n', ' ').slice(0, 300)}`);
if (isStopped) console.log('STOPPED before all checks had run');
for (const [why, n] of skipped)
  console.log(
    `SKIPPED ${n} ${n === 1 ? 'test' : 'tests'}: ${why}; what they show was not shown here`,
  );
if (remaining.length > 0)
  console.log(`TO FINISH ${read('command').trim()} --only ${remaining.join()}`);
if (!isStopped && existsSync(join(out, 'left-out')))
  for (const line of linesOf('left-out')) console.log(line);
console.log(`${passed} passed, ${failures.length} failed`);
process.exitCode = failures.length > 0 ? 1 : 0;
