/**
 * The steps of `.ci/run --full`. Coverage, vacuity and pairs hold only over all models or seeds, so
 * only this run requires them.
 */
import { join } from 'node:path';
import { isSlowTest } from './paths.ts';
import {
  checkStep,
  codeScanning,
  LANGUAGES,
  LOCKSTEP,
  reportingStep,
  type Selection,
  type Step,
} from './plan.ts';

/**
 * @param reused the steps and slow tests that have passed with the same inputs
 * @param modelCache the folder for `--cache`
 */
export function selectFull(
  files: readonly string[],
  reused: ReadonlySet<string>,
  modelCache: string | undefined,
): Selection {
  const cached = (name: string, args: readonly string[]): Step =>
    reportingStep(
      name,
      modelCache === undefined ? args : [...args, '--cache', join(modelCache, name)],
    );
  // The long steps come first, so that the short ones can fill the idle processor at the end.
  const steps: readonly Step[] = [
    LANGUAGES,
    cached('models', ['check', 'spec/', '--fail-on-vacuity']),
    cached('mutate', ['mutate', '--workers', '1', '--verdicts-only']),
    checkStep('simulate', [
      ...LOCKSTEP,
      ...'simulate --runs 100 --nodes mixed --workers 1 --require-coverage --require-pairs'.split(
        ' ',
      ),
    ]),
    checkStep('as-user', ['.ci/as-user', '--gate-tests']),
    checkStep('package', ['npm', 'run', '-s', 'package-check', '--', '--built']),
    checkStep('branches', ['npm', 'run', '-s', 'branches']),
    checkStep('guards', ['npx', 'tsx', 'scripts/guards.ts', '--check']),
    checkStep('documents', ['npm', 'run', '-s', 'doc-commands']),
    // The gate selects models by their times in this report, and other steps would distort them.
    { ...cached('conform', ['conform', '--require-coverage', ...codeScanning()]), when: 'after' },
  ];
  return {
    steps: steps.filter(({ name }) => !reused.has(name)),
    slowTests: files.filter((path) => isSlowTest(path) && !reused.has(path)),
    leftOut: [],
  };
}
