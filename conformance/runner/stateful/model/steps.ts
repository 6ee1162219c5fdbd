/**
 * Finds the steps of the specification that explain an action of a stateful system. This also gives
 * the variables that `read` leaves out. The runner then verifies these steps, as it does for any
 * binding.
 */
import {
  type ActionLabel,
  initialStatesOf,
  loadValues,
  type Program,
  type Sink,
  TlaError,
  usageError,
} from '../../../checker/index.ts';
import { getOrCompute, groupBy, uniqueBy } from '../../../support/index.ts';
import { suggestion } from '../../compare/binding-problem.ts';
import { tlaValue } from '../../compare/cast.ts';
import { evaluate, satisfiesConstraints } from '../../compare/collector.ts';
import { Recent } from '../../compare/recent.ts';
import type { SpecStep } from '../../compare/refinement.ts';
import { fieldName, Witnesses } from '../../compare/witnesses.ts';
import { type Action, BACKGROUND, type Call, ownFields } from '../contract/contract.ts';
import type { Values } from '../values/values.ts';

/** The values of all variables. */
export type State = readonly number[];

/** A step of the specification, with the action instances that have its name and parameters. */
export interface Step extends SpecStep {
  readonly instances: readonly number[];
  /** The step as an action for the code. */
  readonly action: Action;
  /** A list with only this step. It is shared, because the runner caches labels by list. */
  readonly alone: readonly SpecStep[];
}

/** A sequence of steps and the state that it leads to. */
export interface Run {
  readonly steps: readonly SpecStep[];
  readonly state: State;
  /** The fields of actions that played no part in finding this run, in the form `Cancel.id`. */
  readonly uncompared?: readonly string[] | undefined;
}

/** Tests a call's result against the states before and after its place in a serial order. */
export type ResultTest = (
  call: Pick<Call, 'result' | 'keepsResult'>,
  before: State,
  after: State,
) => boolean;

export const NO_STEPS: readonly SpecStep[] = [];

/** The check fails if one action has more possible explanations than this. */
const MAX_RUNS = 100_000;

export class Steps {
  readonly all: readonly Step[];
  /** The types of the actions that the code has been asked to take. */
  readonly offered: Set<string> = new Set();
  readonly program: Program;
  private readonly values: Values;
  private readonly witnesses: Witnesses;
  private readonly byName: ReadonlyMap<string, readonly Step[]>;
  private readonly byText: Map<string, readonly Step[]> = new Map();
  private readonly byObject: Recent<readonly Step[]> = new Recent(1 << 16);
  private found: State[] = [];
  private readonly sink: Sink = {
    action: -1,
    steps: false,
    offer: () => true,
    take: () => this.found.push(this.program.readT()),
  };

  constructor(
    program: Program,
    values: Values,
    labels: readonly ActionLabel[] = program.instances,
  ) {
    this.program = program;
    this.values = values;
    this.witnesses = new Witnesses(program.model);
    const groups = groupBy(
      labels.entries(),
      ([, { name, parameters }]) => `${name} ${parameters.map((p) => p.value)}`,
    );
    this.all = [...groups.values()].map((same) => {
      const [, { name, parameters }] = same[0];
      const fields = parameters.map((p) => [fieldName(p.name), values.toJson(p.value)] as const);
      const bare = { name, parameters: parameters.map((p) => tlaValue(p.value)) };
      return {
        ...bare,
        instances: same.map(([i]) => i),
        action: { type: name, ...Object.fromEntries(fields) },
        alone: [bare],
      };
    });
    this.byName = groupBy(this.all, (step) => step.name);
  }

  get names(): readonly string[] {
    return [...this.byName.keys()];
  }

  has(name: string): boolean {
    return this.byName.has(name);
  }

  /**
   * True for a step, and for an action that a step calls, such as `Handle` in
   * `\E m \in msgs : Handle(m)`.
   */
  defines(name: string): boolean {
    return this.has(name) || (name !== BACKGROUND && this.witnesses.has(name));
  }

  /** True if the label of a step expresses the whole action. */
  isPlain(action: Action): boolean {
    return this.has(action.type) && this.choicesOf(action).length === 0;
  }

  /** The fields of an action that are not parameters of its step. */
  private choicesOf(action: Action): readonly string[] {
    const example = this.named(action)[0] ?? this.byName.get(action.type)?.[0];
    return ownFields(action).filter((name) => example?.action[name] === undefined);
  }

  /** The parameters of its step that an action leaves open. */
  omitted(action: Action): readonly string[] {
    const [example] = this.named(action);
    return example === undefined
      ? []
      : parameterNames(example).filter((name) => action[name] === undefined);
  }

  /** True if a state satisfies the model's constraints. */
  isWithin(state: State): boolean {
    return satisfiesConstraints(this.program, state);
  }

  /** True if a step satisfies the model's constraints, including those on actions. */
  staysWithin(from: State, to: State): boolean {
    const { program } = this;
    loadValues(program, from);
    program.assign(to);
    return [...program.constraints, ...program.actionConstraints].every((one) => one.holds());
  }

  initialStates(): readonly State[] {
    return initialStatesOf(this.program);
  }

  /**
   * The steps with an action's name and parameters. A parameter that the action lacks may have any
   * value.
   */
  named(action: Action): readonly Step[] {
    const search = (): readonly Step[] =>
      this.byName.get(action.type)?.filter((step) => this.agrees(action, step)) ?? [];
    return getOrCompute(this.byObject, action, () =>
      getOrCompute(this.byText, JSON.stringify(action), search),
    );
  }

  private agrees(action: Action, step: Step): boolean {
    return parameterNames(step).every(
      (name, i) =>
        action[name] === undefined || this.values.fits(action[name], step.parameters[i] ?? -1),
    );
  }

  /**
   * Like `named`, for a step that the code reports. A typo must not turn into a wildcard.
   * @throws TlaError
   */
  reported(action: Action): readonly Step[] {
    const [example] = this.byName.get(action.type) ?? [];
    if (example === undefined)
      throw new TlaError(
        'config',
        `The code reports the step ${action.type}, which Next does not have${suggestion(action.type, this.names)}`,
      );
    for (const name in action)
      if (!(name in example.action))
        throw new TlaError(
          'config',
          `The code reports the step ${action.type} with the unknown parameter ${name}${suggestion(name, parameterNames(example))}`,
        );
    return this.named(action);
  }

  /** The step to name in a report if an action has no explanation. */
  claimed(action: Action): SpecStep {
    const [example] = this.byName.get(action.type) ?? [];
    const parameters = (example === undefined ? ownFields(action) : parameterNames(example)).map(
      (name, i) => tlaValue(this.values.toValue(action[name], example?.parameters[i])),
    );
    return this.named(action)[0] ?? { name: action.type, parameters };
  }

  /** Extends each run by one of the steps, in every possible way. */
  extend(runs: readonly Run[], choices: readonly Step[]): readonly Run[] {
    const { program } = this;
    const out: Run[] = [];
    program.setSink(this.sink);
    for (const run of runs) {
      loadValues(program, run.state);
      for (const step of choices) {
        this.found = [];
        evaluate(program, () => {
          for (const instance of step.instances) program.step(instance);
        });
        for (const state of this.found)
          out.push({
            uncompared: run.uncompared,
            steps: run.steps.length === 0 ? step.alone : [...run.steps, step],
            state,
          });
      }
    }
    return bounded(out);
  }

  /**
   * Extends a run by the results that the specification gives for the values of all fields of an
   * action.
   */
  private taken(run: Run, action: Action): readonly Run[] {
    const all = this.extend([run], this.has(action.type) ? this.named(action) : this.all);
    if (all.length === 0 || this.isPlain(action)) return all;
    const names = ownFields(action);
    const choices = this.choicesOf(action);
    const fitting = this.witnesses
      .of(run.state, action.type, names)
      ?.filter(({ values }) =>
        names.every(
          (name, i) => values[i] === undefined || this.values.fits(action[name], values[i]),
        ),
      );
    if (fitting === undefined) return all.map((next) => doubted(next, action, choices));
    return all.flatMap((next) => {
      const unbound = fitting
        .filter(({ state }) => state.every((value, i) => value === next.state[i]))
        .map(({ values }) => choices.filter((name) => values[names.indexOf(name)] === undefined));
      const [fewest] = unbound.sort((a, b) => a.length - b.length);
      return fewest === undefined ? [] : [doubted(next, action, fewest)];
    });
  }

  /**
   * The runs that consist of the steps that the action `cause` has reported, in their order.
   * @throws TlaError
   */
  inOrder(from: State, actions: readonly Action[], cause: Action): readonly Run[] {
    let runs: readonly Run[] = [{ steps: NO_STEPS, state: from }];
    for (const action of actions) {
      const binds = (name: string): boolean => this.witnesses.binds(action.type, name);
      if (!this.defines(action.type) || !this.choicesOf(action).every(binds)) this.reported(action);
      // The step could then be explained by another value than the one that the code was given.
      const dropped = ownFields(cause).filter((name) => action[name] === undefined && binds(name));
      runs = bounded(runs.flatMap((run) => this.taken(doubted(run, cause, dropped), action)));
    }
    return runs;
  }

  /**
   * The runs that one action may stand for. An action that the specification defines takes that
   * step, and may do nothing only if the step is disabled. Any other action takes no step or any
   * one step.
   */
  private once(run: Run, action: Action): readonly Run[] {
    if (!this.defines(action.type)) {
      // Otherwise, a call whose work is done twice would pass as two calls.
      const free =
        action.type === BACKGROUND
          ? this.all.filter(({ name }) => !this.offered.has(name))
          : this.all;
      return [run, ...this.extend([doubted(run, action, ownFields(action))], free)];
    }
    const own = this.taken({ steps: run.steps, state: run.state }, action);
    // A field that is not compared may stand for a choice that is disabled.
    const refusal = own.every(({ uncompared }) => uncompared !== undefined)
      ? [{ steps: run.steps, state: run.state, uncompared: own[0]?.uncompared }]
      : [];
    return [...own, ...refusal].map((next) => ({
      steps: next.steps,
      state: next.state,
      uncompared: uncomparedIn(run, next),
    }));
  }

  /**
   * The runs in which overlapping calls take effect one after another, in any order that respects
   * which calls had already returned.
   */
  inAnyOrder(from: State, calls: readonly Call[], hasResult?: ResultTest): readonly Run[] {
    const runs: Run[] = [];
    // Orders that reach the same state with the same calls left are continued once.
    const tried = new Set<string>();
    const visit = (run: Run, left: readonly number[]): void => {
      const key = `${left} ${run.state}`;
      if (tried.has(key)) return;
      tried.add(key);
      if (left.length === 0) runs.push(run);
      for (const i of left) {
        const call = calls[i];
        if (call === undefined || call.after.some((earlier) => left.includes(earlier))) continue;
        const others = left.filter((j) => j !== i);
        for (const next of call.isReported
          ? this.takenAsReported(run, call.action)
          : this.once(run, call.action))
          if (hasResult?.(call, run.state, next.state) !== false) visit(next, others);
        if (call.isSkipped) visit(run, others);
      }
    };
    visit({ steps: NO_STEPS, state: from }, [...calls.keys()]);
    return runs;
  }

  private takenAsReported(run: Run, action: Action): readonly Run[] {
    return this.inOrder(run.state, [action], action).map((next) => joined(run, next));
  }

  /** Like `inAnyOrder`, for a single action. */
  after(from: State, action: Action): readonly Run[] {
    return this.once({ steps: NO_STEPS, state: from }, action);
  }
}

/** The run that takes the steps of `first`, and then those of `second`. */
export function joined(first: Run, second: Run): Run {
  const steps = first.steps.length === 0 ? second.steps : [...first.steps, ...second.steps];
  return { steps, state: second.state, uncompared: uncomparedIn(first, second) };
}

export function parameterNames({ action }: Step): readonly string[] {
  return Object.keys(action).slice(1);
}

function uncomparedIn({ uncompared: first }: Run, { uncompared: second }: Run): Run['uncompared'] {
  return first && second ? [...first, ...second] : (first ?? second);
}

function doubted(run: Run, { type }: Action, fields: readonly string[]): Run {
  if (fields.length === 0) return run;
  const names = fields.map((field) => `${type}.${field}`);
  return { ...run, uncompared: [...(run.uncompared ?? []), ...names] };
}

/** @throws TlaError */
function bounded(runs: readonly Run[]): readonly Run[] {
  if (runs.length > MAX_RUNS)
    throw usageError(`One action of the code has more than ${MAX_RUNS} possible explanations`);
  return distinct(runs);
}

/** Keeps the first run to each state. */
export function distinct(runs: readonly Run[]): readonly Run[] {
  return uniqueBy(runs, (run) => run.state.join());
}
