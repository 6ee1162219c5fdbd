/**
 * Decides under which name the code gets each action. The checker names a step after the innermost
 * definition, as TLC does. So with `Pause == Settle(TRUE, volume)`, the step is called Settle, and
 * code that waits for Pause would never be called.
 */
import type { ActionInstance, ActionLabel, Program } from '../../../checker/index.ts';
import { BindingError, type BindingProblem, suggestion } from '../../compare/binding-problem.ts';
import { calledDefinitions } from '../../compare/called.ts';

/** The handlers of a binding. */
export interface HandlerNames {
  readonly title: string;
  readonly names: readonly string[];
  /**
   * True if the binding lists its own actions, or has a network. Their names are then known only
   * during the search.
   */
  readonly isListed: boolean;
  /** True if another model may have actions that this one lacks. */
  readonly hasOtherModels: boolean;
  /** True if an action needs no handler, because it may be a further step of another one. */
  readonly mayLack?: boolean;
}

/**
 * The name of each action instance, where a helper whose arguments depend on the state does not
 * replace the name of its caller.
 */
export function callerLabels({ instances }: Program): readonly ActionLabel[] {
  return instances.map((instance) => (instance.helper && instance.callers?.at(-1)) ?? instance);
}

/**
 * The name of each action instance: the outermost definition that has a handler.
 * @throws BindingError if one is missing or unused
 */
export function handlerLabels(program: Program, handlers: HandlerNames): readonly ActionLabel[] {
  const { instances, model } = program;
  const { title, names, isListed, hasOtherModels } = handlers;
  const candidates = possibleLabels(instances);
  const chosen = candidates.map((labels) => labels.find(({ name }) => names.includes(name)));
  const labels = instances.map((instance, i) => chosen[i] ?? candidates[i]?.at(-1) ?? instance);
  if (isListed) return labels;
  const used = new Set(chosen.map((label) => label?.name));
  const missing = new Set(
    labels.flatMap(({ name }, i) =>
      chosen[i] === undefined && !isOverEmptySet(instances[i]) ? [name] : [],
    ),
  );
  const isElsewhere = (name: string): boolean =>
    hasOtherModels && (handlers.mayLack || missing.size === 0) && !calls(instances, name);
  const unused = names.filter(
    (name) =>
      !used.has(name) && !isElsewhere(name) && !calls(instances.filter(isOverEmptySet), name),
  );
  const whyUnused = (name: string): string => {
    const outer = labels.find(
      (_, i) => candidates[i]?.some((label) => label.name === name) || instances[i]?.name === name,
    );
    if (outer !== undefined) return `it is a part of the action ${outer.name}`;
    if (!calls(instances, name)) return `Next has no such action${suggestion(name, [...missing])}`;
    return 'Next calls it under a condition, or for a set that depends on the state. Move that into the action, or list the calls with `actions`';
  };
  const whyNeeded = (name: string): string =>
    name === model.next?.name ? `a part of ${name} has no name of its own` : 'Next has this action';
  const problems: readonly BindingProblem[] = [
    ...unused.map((name) => ({
      at: ['handlers', name],
      text: `handlers.${name} would never be called, because ${whyUnused(name)}`,
    })),
    ...[...(handlers.mayLack ? [] : missing)].map((name) => ({
      at: ['handlers'],
      text: `handlers.${name} is missing: ${whyNeeded(name)}`,
    })),
  ];
  if (problems.length > 0) throw new BindingError(title, problems);
  return labels;
}

/**
 * The names that each instance may have, outermost first. A helper's name is left out if it would
 * give two different steps the same label.
 */
export function possibleLabels(
  instances: readonly ActionInstance[],
): readonly (readonly ActionLabel[])[] {
  const keyOf = (label: ActionLabel | undefined): string =>
    `${label?.name} ${label?.parameters.map(({ value }) => value)}`;
  const callerOf = new Map<string, string | undefined>();
  const shared = new Set<string>();
  for (const { helper, callers } of instances) {
    if (helper === undefined) continue;
    const caller = callers?.at(-1);
    for (const [key, value] of [
      [helper.name, caller?.name] as const,
      [keyOf(helper), keyOf(caller)] as const,
    ]) {
      if (callerOf.has(key) && callerOf.get(key) !== value) shared.add(helper.name);
      callerOf.set(key, value);
    }
  }
  return instances.map((instance) => {
    const { helper, callers = [] } = instance;
    if (callers.length === 0 || isOverEmptySet(instance)) return [...callers, helper ?? instance];
    return helper === undefined || shared.has(helper.name) ? callers : [...callers, helper];
  });
}

/** True for an action under an \E over an empty set. It has no parameters, and no step. */
export function isOverEmptySet(instance: ActionInstance | undefined): boolean {
  return instance?.root !== instance?.x;
}

/** True if an instance uses the definition, at any depth. */
export function calls(instances: readonly ActionInstance[], name: string): boolean {
  return [...calledDefinitions(instances.map(({ x }) => x))].some((op) => op.name === name);
}
