/**
 * Explains the failures of a user's specification that are not a false invariant: deadlocks,
 * liveness violations and evaluation errors.
 */
import {
  type BlockedAction,
  blockedActions,
  type Model,
  type TlaError,
  wholePartOf,
} from '../../checker/index.ts';
import { counted, truncate } from '../../support/index.ts';
import { type Call, keyOf, pathTo } from '../api/path.ts';
import type { About, Cycle, Failure, Path } from '../api/types.ts';
import { excerptOf, marksOf } from './explain.ts';
import { isWithin, type Machine, type State, type Transition } from './machine.ts';

/** The most steps that a headline lists. */
const MAX_LISTED = 4;
/** Longer guards, calls and messages are truncated. */
const MAX_GUARD = 70;
const MAX_CALL = 40;
const MAX_MESSAGE = 400;

const NO_MARKS = { servers: [], variables: [] } as const;

/** The parts of a session that an explanation needs. */
interface Explored<T extends State> {
  readonly about: About;
  readonly machine: Machine<T>;
  /** The innermost action of a step, if it says more than the label. */
  inner(from: T, transition: Transition<T>): Call | undefined;
  at(path: Path): {
    readonly state: T;
    readonly before: T | undefined;
    readonly transitions: readonly Transition<T>[];
    readonly error?: TlaError;
  };
}

/**
 * The failure with which a path ends, if any.
 * @throws TlaError if a constraint cannot be evaluated
 */
export function endingOf<T extends State>(
  { about, machine, inner, at }: Explored<T>,
  path: Path,
): Failure | undefined {
  const { program } = machine;
  const { model } = program;
  const { state, before, transitions, error } = at(path);
  if (error !== undefined) return errorFailure(error, undefined);
  if (about.subject.kind !== 'spec') return undefined;
  // The checker does not expand a state outside the constraints, so it reports no deadlock there.
  if (transitions.length === 0 && model.checkDeadlock && isWithin(program, before, state))
    return deadlockFailure(about, blockedActions(model, state.values, path.steps.length + 1));
  const { cycle } = about.subject;
  if (cycle === undefined || keyOf(cycle.path) !== keyOf(path)) return undefined;
  const first = path.steps.length - cycle.steps;
  const after = (steps: number): ReturnType<typeof at> => at(pathTo(path, steps));
  // The specification may have changed since the link was made.
  const isCycle = first >= 0 && machine.key(after(first).state) === machine.key(state);
  if (!isCycle || !model.liveness.some(({ name }) => name === cycle.property)) return undefined;
  const callOf = (from: T, transition: Transition<T>): Call =>
    inner(from, transition) ?? {
      action: transition.name,
      parameters: transition.parameters.map((id) => model.heap.toText(id)),
    };
  const taken = path.steps.slice(first).flatMap((step, i) => {
    const from = after(first + i);
    return from.transitions
      .slice(step, step + 1)
      .map((transition) => callOf(from.state, transition));
  });
  const possible = transitions.filter(
    ({ to }) => to !== undefined && machine.key(to) !== machine.key(state),
  );
  return livenessFailure(
    model,
    cycle,
    taken,
    possible.map((transition) => callOf(state, transition)),
  );
}

function callText({ action, parameters }: Call): string {
  return parameters.length === 0
    ? action
    : `${action}(${truncate(parameters.join(', '), MAX_CALL)})`;
}

function listText(items: readonly string[], separator: string, max: number = MAX_LISTED): string {
  return [
    ...items.slice(0, max),
    ...(items.length > max ? [`and ${items.length - max} more`] : []),
  ].join(separator);
}

/** Names the guards for which the actions wait. */
function deadlockFailure({ variables }: About, blocked: readonly BlockedAction[]): Failure {
  const waiting = blocked.filter(({ isWaiting, guards }) => isWaiting && guards.length > 0);
  const reasons = waiting.map(({ step, others, guards }) => {
    const needs = others === 0 ? 'needs' : `and ${counted(others, 'more step')} need`;
    const texts = guards.map(({ text }) => truncate(text, MAX_GUARD));
    return `${callText(step)} ${needs} ${listText(texts, ' or ')}`;
  });
  const words = waiting.flatMap(({ guards }) => guards.flatMap(({ text }) => text.split(/\W+/)));
  const hint = 'If the system may stop here, add CHECK_DEADLOCK FALSE to the configuration.';
  return {
    servers: [],
    variables: variables.filter((name) => words.includes(name)),
    property: 'Deadlock',
    sentence: 'Deadlock: no step is possible in this state',
    detail: reasons.length === 0 ? hint : `${listText(reasons, '; ')}. ${hint}`,
  };
}

/**
 * Describes the end of a liveness counterexample.
 * @param taken the steps of the cycle, which are none if the behaviour stutters
 * @param possible the steps that would change the last state
 */
function livenessFailure(
  model: Model,
  { property, path }: Cycle,
  taken: readonly Call[],
  possible: readonly Call[],
): Failure {
  const formulas = model.liveness.filter(({ name }) => name === property);
  const [only] = formulas.length === 1 ? formulas : [];
  const marks =
    only &&
    marksOf(
      model.heap,
      wholePartOf(model, only.x),
      'The marked formula is false for this behaviour',
    );
  const common = { ...NO_MARKS, ...marks, property, repeats: true };
  if (taken.length === 0) {
    const names = listText([...new Set(possible.map(callText))], ', ');
    return {
      ...common,
      sentence: `${property} is violated: the system can stay in this state for ever`,
      detail:
        names === ''
          ? 'No step changes this state.'
          : `No fairness condition (WF or SF) forces a step here. Possible steps: ${names}.`,
    };
  }
  const start = path.steps.length - taken.length;
  return {
    ...common,
    sentence: `${property} is violated: the last ${counted(taken.length, 'step')} can repeat for ever`,
    detail: `The cycle returns to ${start === 0 ? 'the initial state' : `the state after step ${start}`}: ${listText(taken.map(callText), ', ', 2 * MAX_LISTED)}.`,
  };
}

/** @param property the property that failed, or undefined if it was the next-state relation */
export function errorFailure({ message, loc }: TlaError, property: string | undefined): Failure {
  return {
    ...NO_MARKS,
    property: property ?? 'Evaluation error',
    sentence: `Evaluation error in ${property ?? 'a step from this state'}`,
    detail: truncate(message, MAX_MESSAGE),
    ...(loc === undefined
      ? {}
      : { excerpt: excerptOf(loc, 'The marked part cannot be evaluated') }),
  };
}
