import { relative } from 'node:path';
import { outdatedBuilds } from '../../runner/index-node.ts';
import type { ModelReport } from './model-report.ts';

/**
 * Ends the proof if the code may come from an outdated build, because a reader would take it for a
 * proof about today's source. The run still passes, because a checkout also changes times.
 */
export function unlessOutdated(report: ModelReport, cwd: string): ModelReport {
  const [first] = outdatedBuilds();
  const { result } = report;
  if (first === undefined || result.verdict !== 'identical') return report;

  const reason = `${relative(cwd, first.file)} is older than ${relative(cwd, first.source)}, so the code may be outdated`;
  const unproved = result.unproved === undefined ? reason : `${result.unproved}; ${reason}`;
  return { ...report, result: { ...result, unproved, complete: false } };
}
