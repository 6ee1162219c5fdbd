/**
 * GitHub discards a report that exceeds its limits, so large runs must be shortened without looking
 * like a pass.
 */
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { githubSummary } from '../../../../conformance/runner/report/github.ts';
import { summary } from '../../../../conformance/runner/report/page.ts';
import { sarif } from '../../../../conformance/runner/report/sarif.ts';
import { expectAcceptedByGitHub } from './sarif-limits.ts';
import { failed, passed, run } from './support.ts';

const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));
const MEBIBYTE = 2 ** 20;

function accepted(findings: Parameters<typeof run>[0]) {
  const text = sarif(run(findings));
  expectAcceptedByGitHub(text);
  return JSON.parse(text).runs[0];
}

it('SARIF keeps the end of a long trace, and few enough locations', () => {
  const trace = times(12_001, (i) => ({ label: `Step(${i + 1})`, place: undefined }));
  const [result] = accepted([
    failed('A', 'one', { trace, places: times(1500, () => ({ file: 'M.tla' })) }),
  ]).results;
  const steps = result.codeFlows[0].threadFlows[0].locations;
  expect(steps[0].location.message.text).toBe('Step(11002) (after 11,001 omitted steps)');
  expect(steps.at(-1)).toMatchObject({
    executionOrder: 12_001,
    location: { message: { text: 'Step(12001)' } },
  });
});

it('SARIF keeps a failure behind too many remarks, and counts what it omits', () => {
  const remarks = times(26_000, (i) => ({
    ...failed(`M${i}`, 'one', { rule: 'vacuity', trace: [] }),
    verdict: 'noted',
  }));
  const { results, invocations } = accepted([
    ...(remarks as ReturnType<typeof failed>[]),
    failed('Last', 'one'),
  ]);
  expect(results[0].level).toBe('error');
  expect(invocations[0].toolExecutionNotifications[0].message.text).toContain(
    'omits 21,001 problems',
  );
});

it('SARIF stays below 10 MB if its reports do not compress', () => {
  const { results } = accepted(
    times(700, (i) => failed(`M${i}`, 'one', { details: randomBytes(15_000).toString('base64') })),
  );
  expect(results.length).toBeGreaterThan(100);
  expect(results.length).toBeLessThan(700);
});

it('a summary of many long reports stays below 1 MiB, with several commands in one step too', () => {
  const many = run(times(60, (i) => failed(`M${i}`, 'one', { details: '<é😀>'.repeat(9000) })));
  let text = '';
  for (let command = 0; command < 5; command++)
    text += githubSummary(many, Buffer.byteLength(text));
  expect(Buffer.byteLength(text)).toBeLessThan(MEBIBYTE);
  expect(text.match(/^### lockstep check: OK$/gm)).toHaveLength(5);
  expect(text).toMatch(/\| M59 \|[\s\S]*Left out to fit GitHub's size limit: \d+ reports/);
  expect(text).not.toMatch(/\p{Surrogate}/u);
});

it('a summary with too many rows lists the failures first', () => {
  const model = {
    of: 'M',
    verdict: 'ok',
    good: true,
    states: 1,
    steps: 1,
    depth: 1,
    seconds: 0,
    bounds: 'N = 1, '.repeat(20),
    levels: [],
  };
  const exhibits = () => ({
    models: times(20_000, (i) => ({ ...model, name: `M${i}` })),
    coverage: [],
    actions: [],
    mutants: [],
    ways: [],
  });
  const text = summary(
    run([...times(50_000, (i) => passed(`M${i}`, 'Invariant')), failed('Last', 'one')], {
      exhibits,
    }),
  );
  expect(Buffer.byteLength(text)).toBeLessThan(MEBIBYTE);
  expect(text).toMatch(/\|---\|\n\| Last \|/);
});
