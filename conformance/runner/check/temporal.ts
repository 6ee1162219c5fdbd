/**
 * Checks the temporal properties of a model whose code agrees with it. The comparison keeps no
 * graph of the states, so the model checker searches the specification again.
 */
import { type CheckResult, checkModel, formatLoc, type Model } from '../../checker/index.ts';
import { actionText } from '../compare/action-text.ts';
import {
  type LockstepResult,
  type SearchedProperties,
  stopped,
  type Violation,
} from '../compare/result.ts';
import { untestedIn } from '../project/untested.ts';

/**
 * If the comparison has not seen all states, the model may be infinite. So the checker gets this
 * many states, or as many as were compared.
 */
const MIN_STATES = 100_000;

/** @param onProgress may throw to end the search */
export function withTemporalProperties(
  result: LockstepResult,
  model: Model,
  onProgress: () => void,
): LockstepResult {
  const { verdict, properties, states } = result;
  const names = [...new Set(model.liveness.map(({ name }) => name))];
  if (names.length === 0 || verdict !== 'identical' || properties === undefined) return result;

  const found = checkModel(onlyProperties(model, names), {
    checkDeadlock: false,
    vacuity: true,
    maxStates: Math.max(MIN_STATES, states),
    onPrint: () => {},
    onProgress,
  });
  if (found.verdict === 'ok' || found.verdict === 'incomplete')
    return found.complete && found.merged === undefined
      ? withPassed(result, properties, found, names)
      : result;

  const violation = violationIn(model, found);
  const message =
    violation === undefined
      ? `${names.join(', ')} could not be checked (${found.message})`
      : `property ${violation.name} does not hold${endText(violation)}`;
  return { ...stopped(result, { message }), ...(violation && { violation }) };
}

/** The comparison has checked the other properties, and it ignores a symmetry too. */
function onlyProperties(model: Model, names: readonly string[]): Model {
  const isWanted = ({ name }: { readonly name: string }): boolean => names.includes(name);
  return {
    ...model,
    invariants: model.invariants.filter(isWanted),
    impliedInits: model.impliedInits.filter(isWanted),
    impliedActions: model.impliedActions.filter(isWanted),
    postconditions: [],
    possible: [],
    symmetry: undefined,
  };
}

function withPassed(
  result: LockstepResult,
  properties: SearchedProperties,
  { vacuity = [], vacuous = [], testedParts = [] }: CheckResult,
  names: readonly string[],
): LockstepResult {
  const unfair = [...new Set(vacuous)].map((name) => ({ property: name, name, title: name }));
  const untested = unfair.length > 0 ? unfair : untestedIn(vacuity);
  const titles = (some: readonly string[]): readonly string[] =>
    some.map((name) => `property ${name}`);
  const tested = names.filter((name) => untested.every((formula) => formula.name !== name));
  return {
    ...result,
    properties: {
      ...properties,
      notChecked: properties.notChecked.filter((title) => !titles(names).includes(title)),
      temporal: titles(tested),
      untested: [...(properties.untested ?? []), ...untested],
      testedParts: [...(properties.testedParts ?? []), ...(unfair.length > 0 ? [] : testedParts)],
    },
  };
}

function violationIn(model: Model, found: CheckResult): Violation | undefined {
  const { verdict, property: name, trace } = found;
  if (verdict === 'error' || name === undefined || trace === undefined) return undefined;
  const loc = model.module.lookup(name)?.loc ?? model.liveness.find((p) => p.name === name)?.x.loc;
  return {
    kind: 'property',
    name,
    source: loc === undefined ? model.module.name : formatLoc(loc),
    path: trace.states.map(({ action, values }) => ({
      action,
      label: action && actionText(model.heap, action),
      values,
    })),
    ...(trace.loop !== undefined && { loop: trace.loop }),
  };
}

function endText({ path, loop }: Violation): string {
  if (loop === undefined) return '';
  if (loop === path.length - 1) return ' if the path stays in its last state forever';
  const state = loop === 0 ? 'its initial state' : `the state after step ${loop}`;
  return ` if the path returns to ${state} and repeats forever`;
}
