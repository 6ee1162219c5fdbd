/** Finds the actions that no model of a binding has taken, and decides whether they are gaps. */

import { resolve } from 'node:path';
import { type Acceptance, type Gap, gap, isDefault } from '../../runner/index.ts';
import { acceptanceOf, type Project, pathsOf, type Selected } from '../../runner/index-node.ts';
import { groupBy } from '../../support/index.ts';
import { type ModelReport, type Origin, type Untaken, untakenNames } from './model-report.ts';

export function originOf(project: Project, selected: Selected, cwd: string): Origin {
  const { binding } = selected;
  // `--config` has replaced the models that the binding lists.
  const listed =
    project.choice?.models === undefined ? binding.models : binding.open(({ models }) => models);
  const filesOf = (model: Selected['model']): string => {
    const { spec, config } = pathsOf(project, { ...selected, model }, cwd);
    return [spec, config].map((path) => resolve(cwd, path)).join('\n');
  };
  const own = selected.wide === undefined ? filesOf(selected.model) : undefined;
  const defaults = listed.filter(isDefault);
  return {
    acceptance: acceptanceOf(binding, cwd),
    defaults: defaults.map(({ name }) => name),
    covers: defaults.filter((model) => filesOf(model) === own).map(({ name }) => name),
    hasOneModule: listed.every(({ spec }) => spec === selected.model.spec),
  };
}

/** The parts of a report that show which actions were taken. A review has only these. */
interface Counted extends Pick<ModelReport, 'binding' | 'origin'> {
  readonly result: Pick<ModelReport['result'], 'actions' | 'wide' | 'live' | 'untakenSteps'>;
}

/**
 * @param isSelection whether the user has named the models. An action is then no gap if a default
 *   model that was left out may take it.
 */
export function untakenIn(models: readonly Counted[], isSelection: boolean): readonly Untaken[] {
  return [...groupBy(models, ({ binding }) => binding)].flatMap(([binding, own]) => {
    const { origin } = own[0];
    const covered = own.flatMap((one) => one.origin?.covers ?? []);
    const isPartial = isSelection && origin?.defaults.some((name) => !covered.includes(name));
    const gapOf = (action: string, acceptance: Acceptance): Gap =>
      gap('untaken', action, `${action}, which no model of ${binding} takes`, acceptance);

    return [...new Set([...untakenNames(own), ...untakenSteps(own)])].map((action) => ({
      binding,
      action,
      gap: origin === undefined || isPartial ? undefined : gapOf(action, origin.acceptance),
    }));
  });
}

/**
 * With the relation `refines`, a result counts the actions of the code. The code must also take
 * the specification's, except for the known deviations of a stateful system.
 */
function untakenSteps(models: readonly Counted[]): readonly string[] {
  const results = models
    .map(({ result }) => result)
    .filter(({ wide, untakenSteps }) => untakenSteps !== undefined && wide === undefined);
  return (results[0]?.untakenSteps ?? []).filter((name) =>
    results.every(
      ({ untakenSteps, live }) =>
        untakenSteps?.includes(name) && !Object.hasOwn(live?.deviations ?? {}, name),
    ),
  );
}
