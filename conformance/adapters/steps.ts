/**
 * Finds the steps of the specification that explain an action of a live system. This also gives the variables that `read` leaves out.
 * The runner then verifies these steps, as it does for any binding.
 */
import { TlaError, withPlace } from '../checker/common/errors.ts';
import { initialStatesOf, loadValues, type Program, type Sink } from '../checker/internal.ts';
import type { SpecStep } from '../lockstep/binding.ts';
import { tlaValue } from '../lockstep/cast.ts';
import { suggestion } from '../lockstep/misfit.ts';
import { Recent } from '../lockstep/recent.ts';
import { type Action, BACKGROUND, type Call } from './contract.ts';
import type { Values } from './values.ts';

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
}

export const NO_STEPS: readonly SpecStep[] = [];

/** The check fails if one action has more possible explanations than this. */
const MAX_RUNS = 100_000;

export class Steps {
  readonly all: readonly Step[];
  /** The types of the actions that the code has been asked to take. */
  readonly offered: Set<string> = new Set();
  private readonly program: Program;
  private readonly values: Values;
  private readonly byName: Map<string, Step[]> = new Map();
  private readonly byText: Map<string, readonly Step[]> = new Map();
  private readonly byObject: Recent<readonly Step[]> = new Recent(1 << 16);
  private found: State[] = [];
  private readonly sink: Sink = { action: -1, steps: false, offer: () => true, take: () => this.found.push(this.program.readT()) };

  constructor(program: Program, values: Values) {
    this.program = program;
    this.values = values;
    const steps = new Map<string, Step & { readonly instances: number[] }>();
    program.instances.forEach(({ name, parameters }, i) => {
      const identity = `${name} ${parameters.map((p) => p.value).join()}`;
      const known = steps.get(identity);
      if (known !== undefined) return void known.instances.push(i);
      const fields = parameters.map((p) => [p.name === 'type' ? 'type_' : p.name, values.toJson(p.value)] as const);
      const bare = { name, parameters: parameters.map((p) => tlaValue(p.value)) };
      const step = { ...bare, instances: [i], action: { type: name, ...Object.fromEntries(fields) }, alone: [bare] };
      steps.set(identity, step);
      if (this.byName.get(name)?.push(step) === undefined) this.byName.set(name, [step]);
    });
    this.all = [...steps.values()];
  }

  get names(): readonly string[] {
    return [...this.byName.keys()];
  }

  has(name: string): boolean {
    return this.byName.has(name);
  }

  initialStates(): readonly State[] {
    return initialStatesOf(this.program);
  }

  /** The steps with an action's name and parameters. A parameter that the action lacks may have any value. */
  named(action: Action): readonly Step[] {
    let found = this.byObject.get(action);
    if (found !== undefined) return found;
    const text = JSON.stringify(action);
    found = this.byText.get(text) ?? this.byName.get(action.type)?.filter((step) => this.agrees(action, step)) ?? [];
    this.byText.set(text, found);
    this.byObject.set(action, found);
    return found;
  }

  private agrees(action: Action, step: Step): boolean {
    return parameterNames(step).every((name, i) => action[name] === undefined || this.values.fits(action[name], step.parameters[i] ?? -1));
  }

  /** Like `named`, for a step that the code reports. A typo must not turn into a wildcard. @throws TlaError */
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
    const parameters = (example === undefined ? [] : parameterNames(example)).map((name, i) =>
      tlaValue(this.values.toValue(action[name], example?.parameters[i])),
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
        withPlace(
          () => {
            for (const instance of step.instances) program.step(instance);
          },
          () => program.position(),
        );
        for (const state of this.found) out.push({ steps: run.steps.length === 0 ? step.alone : [...run.steps, step], state });
      }
    }
    if (out.length > MAX_RUNS) throw new TlaError('usage', `One action of the code has more than ${MAX_RUNS} possible explanations`);
    return distinct(out);
  }

  /** The runs that consist of the reported steps, in their order. */
  inOrder(from: State, actions: readonly Action[]): readonly Run[] {
    let runs: readonly Run[] = [{ steps: NO_STEPS, state: from }];
    for (const action of actions) runs = this.extend(runs, this.reported(action));
    return runs;
  }

  /**
   * The runs that one action may stand for. An action with the name of a step takes that step, and may do nothing only if the step is
   * disabled. Any other action takes no step or any one step.
   */
  private once(run: Run, action: Action): readonly Run[] {
    if (!this.has(action.type)) {
      // Otherwise, a call whose work is done twice would pass as two calls.
      const free = action.type === BACKGROUND ? this.all.filter(({ name }) => !this.offered.has(name)) : this.all;
      return [run, ...this.extend([run], free)];
    }
    const steps = this.named(action);
    const taken = this.extend([run], steps);
    // An action with fields of its own stands for only one of the step's choices.
    const isPartial = Object.keys(action).some((name) => !name.startsWith('#') && steps[0]?.action[name] === undefined);
    return taken.length === 0 || isPartial ? [...taken, run] : taken;
  }

  /** The runs in which overlapping calls take effect one after another, in any order that respects which calls had already returned. */
  inAnyOrder(from: State, calls: readonly Call[]): readonly Run[] {
    const rest = (run: Run, left: readonly number[]): readonly Run[] =>
      left.length === 0
        ? [run]
        : left.flatMap((i) => {
            const call = calls[i];
            if (call === undefined || call.after.some((earlier) => left.includes(earlier))) return [];
            const others = left.filter((j) => j !== i);
            return this.once(run, call.action).flatMap((next) => rest(next, others));
          });
    return distinct(rest({ steps: NO_STEPS, state: from }, [...calls.keys()]));
  }

  /** Like `inAnyOrder`, for a single action. */
  after(from: State, action: Action): readonly Run[] {
    return this.once({ steps: NO_STEPS, state: from }, action);
  }
}

function parameterNames({ action }: Step): readonly string[] {
  return Object.keys(action).slice(1);
}

/** Keeps the first run to each state. */
function distinct(runs: readonly Run[]): readonly Run[] {
  if (runs.length < 2) return runs;
  const found = new Map<string, Run>();
  for (const run of runs) {
    const identity = run.state.join();
    if (!found.has(identity)) found.set(identity, run);
  }
  return [...found.values()];
}
