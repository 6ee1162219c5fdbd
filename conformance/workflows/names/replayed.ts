/** Traces select their own models, so a replay may never reach a model that the user has named. */
import { usageError } from '../../checker/index.ts';
import { type AnyBinding, titleOf } from '../../runner/index.ts';
import {
  type Caller,
  type Catalogue,
  extensionDistance,
  isOwnCatalogue,
  type ModelOptions,
  selectWithWide,
  shownPath,
} from '../../runner/index-node.ts';
import { type ModelReport, withoutReport } from '../conform/model-report.ts';
import { boundTo } from './of-config.ts';

function bindingsOf(cwd: string, catalogue: Catalogue, subject: string): readonly AnyBinding[] {
  if (/\.cfg$/i.test(subject))
    return boundTo(cwd, catalogue, { config: subject }).map(({ binding }) => binding);
  const distance = extensionDistance(cwd);
  return catalogue.bindings.filter(({ spec }) => {
    const bound = spec && shownPath(catalogue, spec, cwd);
    return bound && Math.min(distance(bound, subject), distance(subject, bound)) < Infinity;
  });
}

/**
 * Checks the reports of a passing replay. `--model` only lists candidates, so an unused one is a
 * warning.
 * @throws TlaError `usage` if all traces belong to other specifications than the named one
 */
export function checkReplayed(
  caller: Caller,
  catalogue: Catalogue,
  { subject, model }: ModelOptions,
  reports: readonly ModelReport[],
): void {
  if (reports.length === 0 || reports.some(({ result }) => result.verdict !== 'identical')) return;

  if (subject !== undefined && !isOwnCatalogue(catalogue)) {
    const titles = bindingsOf(caller.cwd, catalogue, subject).map(titleOf);
    if (!reports.some(({ name }) => titles.some((title) => name.startsWith(`${title}/`))))
      throw usageError(
        `No trace has the variables of the named model, so its code was not compared. The traces belong to ${reports[0]?.name}`,
      );
  }

  if (model === undefined || (isOwnCatalogue(catalogue) && !model.includes(','))) return;
  const named = selectWithWide(catalogue, model, 'replay').map(({ name }) => name);
  for (const name of withoutReport(named, reports))
    caller.err(`Warning: no trace was replayed in ${name}\n`);
}
