/**
 * Reads the costs of the checks from the reports of a full run. A check that failed or was reused
 * keeps its earlier cost.
 */
import { groupBy, sumOf } from '../../conformance/support/index.ts';
import { type Costs, type Seconds, total } from './costs.ts';
import type { Plan } from './plan.ts';
import { passedSteps, reportIn } from './results.ts';

const CASE = /<testcase name="([^"]*)" classname="([^"]*)" time="([\d.]+)"/g;
const CACHED = '<property name="cached" value="true"/>';

/**
 * Divides a step's processor time among its cases, in proportion to their elapsed times.
 * @param keyOf the entry that a case belongs to
 */
function divided(
  seconds: number,
  report: string,
  keyOf: (name: string, suite: string) => string,
): Seconds {
  // A requirement on all models together, such as coverage, is a case without a time.
  const cases = [...report.matchAll(CASE)]
    .map(([, name = '', suite = '', time]) => ({ key: keyOf(name, suite), time: Number(time) }))
    .filter(({ time }) => time > 0);
  const scale = seconds / sumOf(cases, ({ time }) => time);
  return Object.fromEntries(
    [...groupBy(cases, ({ key }) => key)].map(([key, own]) => [
      key,
      scale * sumOf(own, ({ time }) => time),
    ]),
  );
}

/** @param out the folder of the reports @param passed the slow tests that passed */
export function measuredCosts(
  before: Costs,
  { units }: Pick<Plan, 'units'>,
  out: string,
  passed: ReadonlySet<string>,
): Costs {
  const report = (step: string): string => reportIn(out, `${step}.xml`);
  const whole = new Map([...passedSteps(out)].filter(([name]) => !report(name).includes(CACHED)));

  // test/cost.ts writes these lines.
  const lines = reportIn(out, 'test-costs').split('\n');
  const measured = new Map(
    lines.map((line) => line.split('\t')).map(([path = '', seconds]) => [path, Number(seconds)]),
  );
  const tests = Object.fromEntries(
    units.flatMap(({ name }) => {
      const seconds = (passed.has(name) ? measured.get(name) : undefined) ?? before.tests[name];
      return seconds === undefined ? [] : [[name, seconds] as const];
    }),
  );

  const parts = (
    step: string,
    keyOf: (name: string, suite: string) => string,
  ): Seconds | undefined => {
    const seconds = whole.get(step);
    return seconds === undefined ? undefined : divided(seconds, report(step), keyOf);
  };
  return {
    commit: before.commit,
    // The step of the slow tests may have run only some of them.
    steps: { ...before.steps, ...Object.fromEntries(whole), 'slow-tests': total(tests) },
    tests,
    models: parts('conform', (name) => name) ?? before.models,
    specifications:
      parts('models', (_, folder) => folder.split('/').slice(0, 2).join('/')) ??
      before.specifications,
  };
}
