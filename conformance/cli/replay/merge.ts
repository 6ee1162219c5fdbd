/** Puts together the reports of single traces, of threads or of machines. */

import { mergeCoverage } from '../../checker/index.ts';
import type { ModelReport } from '../print/conform.ts';

/** One report for each model, in the order in which the models first appear. */
export function byModel(reports: readonly ModelReport[]): readonly ModelReport[] {
  const groups = new Map<string, [ModelReport, ...ModelReport[]]>();
  for (const report of reports) {
    const group = groups.get(report.name);
    if (group === undefined) groups.set(report.name, [report]);
    else group.push(report);
  }
  return [...groups.values()].map(together);
}

/** A divergence of the two sides counts more than a trace that is wrong. */
function together(reports: readonly [ModelReport, ...ModelReport[]]): ModelReport {
  const [first] = reports;
  if (reports.length === 1) return first;
  const worst =
    reports.find((r) => r.divergence !== undefined) ??
    reports.find((r) => r.result.verdict === 'divergent') ??
    reports.find((r) => r.result.verdict === 'incomplete') ??
    first;
  const results = reports.map((r) => r.result);
  const coverage = results.flatMap((r) => (r.coverage === undefined ? [] : [r.coverage]));
  const actions = new Map<string, number>();
  for (const result of results) for (const [name, n] of result.actions) actions.set(name, (actions.get(name) ?? 0) + n);
  const result: ModelReport['result'] = {
    verdict: worst.result.verdict,
    message: worst.result.message,
    complete: false,
    states: results.reduce((sum, r) => sum + r.states, 0),
    transitions: results.reduce((sum, r) => sum + r.transitions, 0),
    depth: results.reduce((most, r) => Math.max(most, r.depth), 0),
    seconds: results.reduce((sum, r) => sum + r.seconds, 0),
    actions,
    ...(first.result.oneWay === undefined ? {} : { oneWay: true }),
    ...(coverage.length === 0 ? {} : { coverage: mergeCoverage(coverage) }),
  };
  return { ...worst, result, traces: reports.flatMap((r) => r.traces) };
}
