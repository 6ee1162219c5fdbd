/**
 * Predicts the steps of the specification that a call would take, without running the code. A call
 * is expected to take the steps that it has taken before, or else the step of its name. A delivery
 * also takes the steps that its message enables. A replay checks the result of each call, so a
 * wrong forecast cannot blame correct code.
 */
import { orUndefined } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { SpecStep } from '../compare/refinement.ts';
import type { Action } from '../stateful/contract/contract.ts';
import { delivery, type Message, type NodeState } from '../stateful/model/graph.ts';
import type { StatefulModel } from '../stateful/model/model.ts';
import { NO_STEPS, type Run, type State, type Step } from '../stateful/model/steps.ts';
import { keyOf } from '../stateful/sequences/state-graph.ts';
import type { StepAhead } from './index.ts';

/** An action that is possible in the state of a node. */
export interface NodeCall {
  readonly local: NodeState;
  readonly action: Action;
  readonly received: Message | undefined;
}

/** The steps that each call and each type of call has taken, as positions in `Steps.all`. */
export type Experience = Map<string, Set<number>>;

export class Forecast {
  private readonly model: StatefulModel;
  private readonly experience: Experience;
  private readonly positions: Map<SpecStep, number> = new Map();
  private readonly deliveries: Map<Message, Action> = new Map();

  constructor(model: StatefulModel, experience: Experience) {
    this.model = model;
    this.experience = experience;
    for (const [position, step] of model.steps.all.entries())
      for (const form of [step, ...step.alone]) this.positions.set(form, position);
  }

  callsIn(s: number): readonly NodeCall[] {
    const { model, deliveries } = this;
    const { locals, messages } = model.at(s);
    return locals.flatMap((local) => [
      ...(local.seen.actions ?? model.actionsOf(local.node)).map((action) => ({
        local,
        action,
        received: undefined,
      })),
      ...messages
        .filter(({ node }) => node === local.node)
        .map((received) => ({
          local,
          action: getOrCompute(deliveries, received, () => delivery(received)),
          received,
        })),
    ]);
  }

  /** The calls that may take one of these steps. */
  callsFor(s: number, ahead: readonly StepAhead[]): readonly NodeCall[] {
    const { state } = this.model.at(s);
    const isAhead = ({ instances }: Step): boolean =>
      ahead.some(({ instance }) => instances.includes(instance));
    return this.callsIn(s).filter((call) =>
      this.runsOf(state, call, isAhead).some((run) => this.isAmong(run, ahead)),
    );
  }

  /** True if a call should change nothing, because it is disabled or repeats a delivery. */
  isIdle(s: number, call: NodeCall): boolean {
    const { state } = this.model.at(s);
    const runs = this.runsOf(state, call, () => true);
    return runs.every((run) => call.received !== undefined && isSame(run.state, state));
  }

  /** True if a run begins with one of these steps. A single step must also have its result. */
  isAmong({ steps, state }: Run, ahead: readonly StepAhead[]): boolean {
    const { instances = [] } = this.model.steps.all[this.positionOf(steps[0])] ?? {};
    return ahead.some(
      ({ instance, values }) =>
        instances.includes(instance) && (steps.length > 1 || isSame(values, state)),
    );
  }

  /** Notes the steps of the calls in a state that has been compared. */
  learn(s: number): void {
    const { model, experience } = this;
    const { state } = model.at(s);
    for (const edge of model.code.actions(s)) {
      const { from: local, action, received } = edge;
      const isNamed = edge.steps === undefined && model.steps.defines(action.type);
      if (isNamed && !model.variables.hasNetwork) continue;
      const call = { local, action, received };
      const own = getOrCompute(experience, nameOf(call), () => new Set());
      const position = this.positionOf(model.transition(s, edge).steps[0]);
      const step = model.steps.all[position];
      if (step === undefined) continue;
      if (received === undefined) {
        own.add(position);
        getOrCompute(experience, typeOf(call), () => new Set()).add(position);
      }
      // Another message may enable the same step later, when this one must be ignored.
      else if (this.enabledBy(received, state, [step]).length === 0) own.add(position);
    }
  }

  /** @param isWanted selects the steps to consider */
  private runsOf(state: State, call: NodeCall, isWanted: (step: Step) => boolean): readonly Run[] {
    const { all } = this.model.steps;
    const { received } = call;
    const taken = this.experience.get(nameOf(call)) ?? this.experience.get(typeOf(call)) ?? [];
    const known = [...taken].flatMap((position) => all[position] ?? []);
    const runs = [
      ...(known.length > 0
        ? this.each(state, known.filter(isWanted))
        : this.named(state, call, isWanted)),
      ...(received === undefined ? [] : this.enabledBy(received, state, all.filter(isWanted))),
    ];
    return runs.filter((run) => this.leavesOtherNodes(call, state, run.state));
  }

  private named(
    state: State,
    { action }: NodeCall,
    isWanted: (step: Step) => boolean,
  ): readonly Run[] {
    const { steps } = this.model;
    const mayTake = steps.has(action.type)
      ? steps.named(action).some(isWanted)
      : steps.defines(action.type);
    return mayTake ? steps.after(state, action).filter((run) => run.steps.length > 0) : [];
  }

  /** An action need not name its node, and then has the name of every node's step. */
  private leavesOtherNodes({ local }: NodeCall, from: State, to: State): boolean {
    const { variables } = this.model;
    return variables.nodes.every(
      (_, node) =>
        node === local.node || isSame(variables.partOf(from, node), variables.partOf(to, node)),
    );
  }

  /** The runs that are possible if this is the only message, and impossible without any. */
  private enabledBy(message: Message, state: State, among: readonly Step[]): readonly Run[] {
    const { variables } = this.model;
    const statesAfter = (step: Step, messages: readonly Message[]): readonly State[] =>
      this.each(variables.withOnly(state, messages), [step]).map((run) =>
        variables.withMessagesOf(run.state, state),
      );
    const runsOf = (step: Step): readonly Run[] => {
      const without = statesAfter(step, []);
      return statesAfter(step, [message])
        .filter((next) => !without.some((other) => isSame(other, next)))
        .map((next) => ({ steps: step.alone, state: next }));
    };
    // No behaviour need reach these states, so the specification may fail in them.
    return among.flatMap((step) => orUndefined(() => runsOf(step)) ?? []);
  }

  /** Steps with the same result stay apart, because a trace may name either. */
  private each(state: State, steps: readonly Step[]): readonly Run[] {
    return steps.flatMap((step) => this.model.steps.extend([{ steps: NO_STEPS, state }], [step]));
  }

  private positionOf(step: SpecStep | undefined): number {
    return (step && this.positions.get(step)) ?? -1;
  }
}

export function nameOf({ local, action }: NodeCall): string {
  return `${local.node} ${keyOf(action)}`;
}

function typeOf({ local, action }: NodeCall): string {
  return `${local.node} ${action.type}`;
}

export function isSame(a: State, b: State): boolean {
  return a.every((value, i) => value === b[i]);
}
