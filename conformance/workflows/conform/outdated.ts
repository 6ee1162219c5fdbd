/** Makes a limit of the outdated builds that the loader has noticed. */
import { relative } from 'node:path';
import type { Limit } from '../../runner/index.ts';
import { outdatedBuilds } from '../../runner/index-node.ts';
import type { ModelReport } from './model-report.ts';

/**
 * A reader would take a proof about an outdated build for one about today's source. The run still
 * passes, because a checkout also changes times.
 */
export function outdatedLimit(cwd: string): Limit | undefined {
  const [first] = outdatedBuilds();
  if (first === undefined) return undefined;
  const text = `${relative(cwd, first.file)} is older than ${relative(cwd, first.source)}, so the code may be outdated`;
  return { kind: 'weakness', text, endsProof: true };
}

export function unlessOutdated(report: ModelReport, cwd: string): ModelReport {
  const reason = outdatedLimit(cwd)?.text;
  const { result } = report;
  if (reason === undefined || result.verdict !== 'identical') return report;

  const unproved = result.unproved === undefined ? reason : `${result.unproved}; ${reason}`;
  return { ...report, result: { ...result, unproved, complete: false } };
}
