/** The choice of one example among the models that find a bug. */
import { expect, it } from 'vitest';
import { typedAs } from '../../../../conformance/runner/compare/cast.ts';
import type { DivergenceDocument } from '../../../../conformance/runner/index.ts';
import {
  type ModelReport,
  worstOf,
} from '../../../../conformance/workflows/conform/model-report.ts';
import { emptyReport } from '../../../../conformance/workflows/conform/run.ts';
import { sameBug } from '../../../../conformance/workflows/conform/same-bug.ts';

function failed(name: string, divergence: Partial<DivergenceDocument> = {}): ModelReport {
  const places = { specSource: 'M.tla:3:1', codeSource: 'm.ts:8' };
  return { ...emptyReport(name), divergence: typedAs({ ...places, ...divergence }) };
}

it('a run is a better example than a state that may be unreachable, also for the verdict', () => {
  const generated = failed('generated', { mayBeUnreachable: true });
  const run = failed('run');
  const later = failed('later');
  const models = [generated, run, later];

  expect(sameBug(models, generated)).toEqual({ example: run, others: [generated, later] });
  expect(worstOf(models)).toBe(run);
});

it.each<Partial<DivergenceDocument>>([
  { specSource: 'M.tla:9:1' },
  { codeSource: 'other.ts:8' },
  { codeSource: null },
  { rule: 'strangers' },
])('a difference with %j is another bug', (other) => {
  const second = failed('second', other);
  expect(sameBug([failed('first'), second], second)).toEqual({ example: second, others: [] });
});
