/** Explains a deadlock by the false guard of each action. */
import { TlaError } from '../common/errors.ts';
import { getOrCompute } from '../common/memo.ts';
import type { ActionInstance } from '../compile/actions/split.ts';
import { hasEffects } from '../compile/analysis/analysis.ts';
import type { Model } from '../semantics/model.ts';
import type { Id } from '../values/heap.ts';
import type { StepName } from './accounts.ts';
import {
  type ExplainedGuard,
  emptyChoices,
  type FalseGuard,
  falseGuardsIn,
  GuardCounter,
  withValues,
} from './false-guards.ts';

/** The steps of one action that the same guards refuse. */
export interface BlockedAction {
  /** The first of the steps. The values of the guards belong to it. */
  readonly step: StepName;
  /** The number of further steps, which have other parameters. */
  readonly others: number;
  /** Empty if the action fails for another reason, such as `x' \in {}`. */
  readonly guards: readonly ExplainedGuard[];
  /**
   * Most actions fail at their first guard, which usually tests a program counter. The others are
   * the ones that wait. If there are no others, all actions count as waiting.
   */
  readonly isWaiting: boolean;
}

/** Further steps of an action are left out, because each one is evaluated alone. */
const MAX_STEPS = 1000;
/** Only this many actions get the values of their guards, which the slow interpreter computes. */
const MAX_EXPLAINED = 8;

interface Group {
  readonly first: ActionInstance;
  readonly guards: readonly FalseGuard[];
  readonly hasTrueGuard: boolean;
  size: number;
}

/**
 * The actions of a state without a step, in the order of Next. The list is empty if the guards
 * cannot be evaluated again, because an explanation must not hide the deadlock or repeat its I/O.
 * @param level the number of states on the path, for `TLCGet("level")`
 */
export function blockedActions(
  model: Model,
  state: readonly Id[],
  level: number,
): readonly BlockedAction[] {
  if (hasEffects(model)) return [];

  model.run.level = level;
  try {
    return model.run.aside(() => explained(model, state, groupsIn(model, state)));
  } catch (error) {
    if (error instanceof TlaError || error instanceof RangeError) return [];
    throw error;
  }
}

function groupsIn(model: Model, state: readonly Id[]): readonly Group[] {
  const counter = new GuardCounter(model);
  const groups = new Map<string, Group>();

  for (const steps of stepsByAction(counter.instances)) {
    for (const instances of steps.slice(0, MAX_STEPS)) {
      const [first] = instances;
      const counted = counter.count(state, (instance) => instances.has(instance));
      // A random choice may enable a step this time, and its guards then explain nothing.
      if (first === undefined || counted.some(({ fired }) => fired > 0)) continue;

      const guards = falseGuardsIn(counted);
      const hasTrueGuard = counted.some((action) => action.guards.some((guard) => guard.true > 0));
      const key = JSON.stringify([first.name, guards]);
      getOrCompute(groups, key, () => ({ first, guards, hasTrueGuard, size: 0 })).size += 1;
    }
  }
  return [...groups.values()];
}

/** For each action, its steps. A step has several instances if the action is a disjunction. */
function stepsByAction(
  instances: readonly ActionInstance[],
): readonly (readonly ReadonlySet<ActionInstance>[])[] {
  const actions = new Map<string, Map<string, Set<ActionInstance>>>();
  for (const instance of instances) {
    const steps = getOrCompute(actions, instance.name, () => new Map());
    const parameters = instance.parameters.map(({ value }) => value).join();
    getOrCompute(steps, parameters, () => new Set()).add(instance);
  }
  return [...actions.values()].map((steps) => [...steps.values()]);
}

function explained(
  model: Model,
  state: readonly Id[],
  groups: readonly Group[],
): readonly BlockedAction[] {
  const near = groups.filter(({ hasTrueGuard }) => hasTrueGuard);
  const waiting = near.length > 0 ? near : groups;
  const withTheirValues = waiting.slice(0, MAX_EXPLAINED);

  return groups.map((group) => {
    const { name } = group.first;
    const parameters = group.first.parameters.map(({ value }) => value);
    const step = { before: state, after: state, name, parameters };
    const guards = withTheirValues.includes(group)
      ? withValues(model, step, group.guards)
      : group.guards.map((guard) => ({ ...guard, values: [] }));
    return {
      step: { action: name, parameters: parameters.map((id) => model.heap.toText(id)) },
      others: group.size - 1,
      guards: guards.length > 0 ? guards : emptyChoices(model, step),
      isWaiting: waiting.includes(group),
    };
  });
}
