/**
 * Finds the steps whose lines a crash has lost. A server writes its disk and then its log, so it
 * may be killed in between, and its restart then shows a state that no line has led to.
 *
 * Such steps are tried only if the restart does not fit without them, and the fewest first. They
 * are steps of the same server, and each changes a variable in which the restart's line differs
 * from the state. Otherwise every restart would multiply the candidates by all the messages that
 * the server could have sent.
 *
 * Only as a last resort may the first step change nothing that the line shows. For example, a
 * leader counts an acknowledgement, commits, and writes its commit index. A leader has many such
 * steps, so a path after one is kept only if the line's variables get values that no other path
 * gives them.
 *
 * Another server may have seen a missing step long before the restart. If no line fits while a
 * server is down, the searches therefore try any steps of that server (`anyStepBefore`).
 */
import { uniqueBy } from '../../support/index.ts';
import type { Fields, Json } from '../stateful/contract/contract.ts';
import { type Entry, unknownAt } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import { toJson } from './json.ts';
import { isCollection, type Mismatch } from './shown.ts';
import type { State } from './specification.ts';
import { Unknown } from './stops.ts';

/** The states after each of some missing steps. */
type Path = readonly State[];

const MAX_PATHS = 10_000;

export class MissingSteps {
  private readonly evaluator: Evaluator;

  constructor(evaluator: Evaluator) {
    this.evaluator = evaluator;
  }

  /**
   * The shortest paths of missing steps after which a line fits. There are none if the line is no
   * restart, or if it fits without them.
   * @param limit the most steps of a path
   * @throws Unknown
   */
  pathsBefore(restart: Entry, start: State, limit: number): readonly Path[] {
    const { evaluator } = this;
    const fits = (state: State): boolean =>
      this.mayFit(restart, state) && evaluator.after(restart, state).length > 0;
    if (limit === 0 || fits(start)) return [];

    const shownIn = (state: State): string =>
      restart.seen.map(({ variable }) => state[variable]).join();
    const known = new Set([shownIn(start)]);

    const follow = (first: readonly Path[], isLastResort: boolean): readonly Path[] => {
      let paths = first;
      while (paths[0] !== undefined && paths[0].length < limit) {
        const longer = paths.flatMap((path) =>
          this.statesBefore(restart, path.at(-1) ?? start).flatMap((state) => {
            const isNew = known.size < known.add(shownIn(state)).size;
            return isNew || !isLastResort ? [[...path, state]] : [];
          }),
        );
        paths = uniqueBy(longer, (path) => String(path.at(-1)));
        if (paths.length > MAX_PATHS)
          throw unknownAt(
            restart,
            `may follow more than ${MAX_PATHS} sequences of missing steps; allow fewer, and flush the log more often`,
          );
        const fitting = paths.filter((path) => fits(path.at(-1) ?? start));
        if (fitting.length > 0) return fitting;
      }
      return [];
    };
    const found = follow([[]], false);
    return found.length > 0 || limit === 1 ? found : follow(this.unseenSteps(restart, start), true);
  }

  /**
   * The states after any one step of a server whose next line is this restart. Another server may
   * have seen an effect that the restart does not show, such as a message.
   * @throws Unknown
   */
  anyStepBefore(restart: Entry, state: State): readonly State[] {
    const { variables } = this.evaluator;
    const wrong = this.evaluator.wrongVariables(restart, state);
    return this.statesChanging([...variables.keys()], restart, state, [...wrong.values()]);
  }

  /** The actions that a missing step may have. */
  get actions(): readonly string[] {
    return this.changing([...this.evaluator.variables.keys()]);
  }

  private changing(variables: readonly number[]): readonly string[] {
    const { actions, restarts } = this.evaluator;
    return actions.changing(variables).filter((name) => !restarts.limits.has(name));
  }

  /** A restart may have many steps, so this first compares the variables that it keeps. */
  private mayFit(restart: Entry, state: State): boolean {
    const { evaluator } = this;
    return [...evaluator.wrongVariables(restart, state).keys()].every((variable) =>
      evaluator.actions.mayChange(restart.action ?? '', variable),
    );
  }

  /** The states after one step that changes a variable in which the line differs. */
  private statesBefore(restart: Entry, state: State): readonly State[] {
    const wrong = this.evaluator.wrongVariables(restart, state);
    return this.statesChanging([...wrong.keys()], restart, state, [...wrong.values()]);
  }

  /** The steps that change only what the line does not show. Sending a message does not count. */
  private unseenSteps(restart: Entry, state: State): readonly Path[] {
    const { evaluator } = this;
    const shown = restart.seen.map(({ variable }) => variable);
    const sets = evaluator.setsIn([state]);
    const unseen = [...evaluator.variables.keys()].filter(
      (v) => !shown.includes(v) && !(sets.includes(v) && evaluator.actions.isMonotonic(v)),
    );
    return this.statesChanging(unseen, restart, state, [])
      .filter((to) => shown.every((v) => to[v] === state[v]))
      .map((to) => [to]);
  }

  private statesChanging(
    variables: readonly number[],
    restart: Entry,
    state: State,
    wrong: readonly Mismatch[],
  ): readonly State[] {
    const states = this.changing(variables)
      .flatMap((action) => this.stepsOf(action, restart, state, wrong))
      .filter((to) => variables.some((v) => to[v] !== state[v]));
    return uniqueBy(states, String);
  }

  /** For a report: follows the missing steps that bring a state closer to a line. */
  closest(entry: Entry, start: State): State {
    const distance = (state: State): number => this.evaluator.wrongVariables(entry, state).size;
    let best = start;
    for (let missing = 0; missing < this.evaluator.restarts.limitBefore(entry.action); missing++)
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
