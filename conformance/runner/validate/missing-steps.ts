/**
 * Finds the steps whose lines a crash has lost. A server writes its disk and then its log, so it
 * may be killed in between, and its restart then shows a state that no line has led to.
 *
 * Such a step is tried only if the restart does not fit without it. It is a step of the same
 * server, and it changes a variable in which the restart's line differs from the state. Otherwise
 * every restart would multiply the candidates by all the messages that the server could have sent.
 */
import { usageError } from '../../checker/index.ts';
import { uniqueBy } from '../../support/index.ts';
import { type Fields, isFields, type Json } from '../adapters/contract.ts';
import { suggestion } from '../compare/misfit.ts';
import type { Entry } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import { toJson } from './json.ts';
import { isCollection, type Mismatch } from './shown.ts';
import type { State } from './specification.ts';
import { Unknown } from './stops.ts';

/** A specification may define this record, in place of the option. */
const DEFINITION = 'UnloggedBefore';

export class MissingSteps {
  /** For each action that follows a crash, the most steps that may be missing before it. */
  readonly limits: ReadonlyMap<string, number>;
  private readonly evaluator: Evaluator;

  /** @throws TlaError `usage` */
  constructor(evaluator: Evaluator, given: ReadonlyMap<string, number> = new Map()) {
    this.evaluator = evaluator;
    const all = new Map([...declaredLimits(evaluator), ...given]);
    const actions = [...evaluator.signatures.keys()];
    for (const action of all.keys())
      if (!actions.includes(action))
        throw usageError(
          `${given.has(action) ? '--unlogged' : DEFINITION}: ${action} is not an action${suggestion(action, actions)}`,
        );
    this.limits = new Map([...all].filter(([, steps]) => steps > 0));
  }

  get hasRestarts(): boolean {
    return this.limits.size > 0;
  }

  limitBefore(action: string | undefined): number {
    return this.limits.get(action ?? '') ?? 0;
  }

  /** The actions that could change a variable in which a restart's line differs from a state. */
  actionsBefore(restart: Entry, state: State): readonly string[] {
    const { evaluator } = this;
    const wrong = evaluator.wrongVariables(restart, state);
    return evaluator.actions.changing([...wrong.keys()]).filter((name) => !this.limits.has(name));
  }

  /** The states after one missing step. @throws Unknown */
  statesBefore(restart: Entry, state: State): readonly State[] {
    const wrong = this.evaluator.wrongVariables(restart, state);
    const states = this.actionsBefore(restart, state)
      .flatMap((action) => this.stepsOf(action, restart, state, [...wrong.values()]))
      .filter((to) => [...wrong.keys()].some((v) => to[v] !== state[v]));
    return uniqueBy(states, String);
  }

  /** For a report: follows the missing steps that bring a state closer to a line. */
  closest(entry: Entry, start: State): State {
    const distance = (state: State): number => this.evaluator.wrongVariables(entry, state).size;
    let best = start;
    for (let missing = 0; missing < this.limitBefore(entry.action); missing++)
      for (const state of this.statesBefore(entry, best))
        if (distance(state) < distance(best)) best = state;
    return best;
  }

  private stepsOf(
    action: string,
    restart: Entry,
    state: State,
    wrong: readonly Mismatch[],
  ): readonly State[] {
    const { evaluator } = this;
    const names = evaluator.signatures.get(action)?.parameters ?? [];
    const [server] = restart.owners;
    const [first] = names;
    const own: Fields = server === undefined || first === undefined ? {} : { [first]: server };
    const call = (parameters: Fields): readonly State[] =>
      evaluator.statesOf({ ...restart, action, parameters, chosen: {} }, state);
    try {
      return call(own);
    } catch (error) {
      // An argument from an infinite set, such as a command, can only be one that the line shows.
      const last = names.findLast((name) => !Object.hasOwn(own, name));
      if (!(error instanceof Unknown) || last === undefined) throw error;
      return this.newScalars(wrong).flatMap((x) => call({ ...own, [last]: x }));
    }
  }

  /** The numbers and strings that the line has more often than the state. */
  private newScalars(wrong: readonly Mismatch[]): readonly Json[] {
    const { heap } = this.evaluator.actions.model;
    const surplus = new Map<Json, number>();
    const count = (x: Json, by: number): void => {
      if (isCollection(x)) for (const part of Object.values(x)) count(part, by);
      else surplus.set(x, (surplus.get(x) ?? 0) + by);
    };
    for (const { log, value } of wrong) {
      count(log, 1);
      if (value !== undefined) count(toJson(heap, value), -1);
    }
    return [...surplus].flatMap(([x, n]) => (n > 0 && x !== null ? [x] : []));
  }
}

function declaredLimits({ actions }: Evaluator): readonly (readonly [string, number])[] {
  const declared = actions.constant(DEFINITION);
  if (declared === undefined) return [];
  const limits = Object.entries(isFields(declared) ? declared : {});
  if (limits.length === 0 || limits.some(([, n]) => typeof n !== 'number'))
    throw usageError(`${DEFINITION} must be a record such as [Restart |-> 1]`);
  return limits.map(([action, n]) => [action, Number(n)]);
}
