/** Describes a violation that the model checker has found. */
import type { CheckResult, Model } from '../../checker/index.ts';
import { actionText, reportModel, spaceTime } from '../../runner/index.ts';
import { oneLine } from '../../support/index.ts';
import type { Violated } from './job.ts';

export function violationIn(model: Model, { property = '', trace }: CheckResult): Violated {
  const { heap } = model;
  const moments = (trace?.states ?? []).map(({ action, values }) => ({
    label: oneLine(actionText(heap, action)),
    action,
    values,
  }));
  return {
    property,
    path: moments.flatMap(({ action, label }) => (action === undefined ? [] : label)),
    way: spaceTime(heap, reportModel(model).variables, moments),
    link: undefined,
  };
}
