/**
 * The last step of .ci/run. It counts the steps, tests and models, and prints `N passed, N failed` as its last line. It is plain JavaScript without
 * dependencies, because it must also run after a failed installation.
 * Usage: node scripts/ci-summary.mjs STEPS_FILE MODELS_JUNIT FAST_VITEST_JSON SLOW_VITEST_JSON
 */
import { readFileSync } from 'node:fs';

const [stepsFile = '', modelsFile = '', fastFile = '', slowFile = ''] = process.argv.slice(2);
const failures = [];
let passed = 0;
/** The number of skipped tests for each missing program. @type {Map<string, number>} */
const skipped = new Map();

/** @param {boolean} ok @param {string} name */
function count(ok, name) {
  if (ok) passed += 1;
  else failures.push(name);
}

/** One line for each step: name, verdict, seconds, separated by tabs. */
function countSteps() {
  const steps = readFileSync(stepsFile, 'utf8')
    .split('\n')
    .filter((line) => line !== '');
  for (const [name = '', verdict] of steps.map((line) => line.split('\t'))) count(verdict === 'passed', `step ${name} (${verdict})`);
  if (steps.length === 0) count(false, 'no step ran');
}

/**
 * Counts the tests of a report. A file that failed to load counts as one failure. A skipped test counts as a failure too, unless its tier may skip and it gives
 * a reason (see test/conformance/engines/real.ts).
 * @param {string} reportFile @param {boolean} maySkip
 */
function countTests(reportFile, maySkip) {
  const start = passed;
  const report = JSON.parse(readFileSync(reportFile, 'utf8'));
  for (const file of report.testResults) {
    for (const test of file.assertionResults) {
      const why = maySkip && test.status === 'skipped' ? test.meta?.skipped : undefined;
      if (typeof why === 'string') skipped.set(why, (skipped.get(why) ?? 0) + 1);
      else count(test.status === 'passed', `${file.name}: ${test.fullName} (${test.status})`);
    }
    const silent =
      file.status !== 'passed' &&
      file.assertionResults.every((/** @type {{ status: string }} */ test) => test.status === 'passed' || test.status === 'skipped');
    if (silent) count(false, `${file.name}: ${file.message || file.status}`);
  }
  if (passed === start) count(false, 'no test passed');
}

/** The JUnit report of `lockstep check spec/`. A passed model has no child element. Models that were left out, and warnings, do not count. */
function countModels() {
  const cases = readFileSync(modelsFile, 'utf8').matchAll(/<testcase name="([^"]*)" classname="([^"]*)"[^>]*>(?:<(\w[\w-]*))?/g);
  const checked = [...cases].filter(([, , , child]) => child !== 'skipped' && child !== 'system-out');
  for (const [, name, folder, child] of checked) count(child === undefined, `model ${folder}/${name}`);
  if (checked.length === 0) count(false, 'no model was checked');
}

for (const part of [countSteps, () => countTests(fastFile, false), () => countTests(slowFile, true), countModels]) {
  try {
    part();
  } catch (error) {
    count(false, `no report: ${error instanceof Error ? error.message : error}`);
  }
}
console.log('');
for (const name of failures) console.log(`FAILED ${name.replaceAll('\n', ' ').slice(0, 300)}`);
for (const [why, n] of skipped) console.log(`SKIPPED ${n} ${n === 1 ? 'test' : 'tests'}: ${why}; what they show was not shown here`);
console.log(`${passed} passed, ${failures.length} failed`);
process.exitCode = failures.length > 0 ? 1 : 0;
