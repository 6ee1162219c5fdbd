/**
 * Asks the specification which calls are worth racing. Two calls conflict in a state if their order
 * matters, or if both change the same part of a variable. Two deposits are of the second kind: they
 * commute in the specification, but the code may lose one. Calls also conflict if they will once
 * some time has passed, as the renewal of a lease and its next holder do.
 */
import { getOrCompute } from '../../../support/index.ts';
import type { Action } from '../contract/contract.ts';
import type { StatefulModel } from '../model/model.ts';
import type { State } from '../model/steps.ts';
import { isCompletion, MAX_TICKS } from '../scheduler/steps.ts';
import { keyOf, type Vertex } from './state-graph.ts';

/** What a call does in one state. If the specification has a choice, one result stands for all. */
interface Effect {
  readonly to: Known;
  /** The changed variables, each with the position of a changed entry or with `WHOLE`. */
  readonly changes: readonly (readonly [variable: number, entry: number])[];
  isExit?: boolean;
}

interface Known {
  readonly state: State;
  readonly effects: Map<string, Effect>;
  isFinal?: boolean;
}

const WHOLE = -1;

function overlap(a: Effect, b: Effect): boolean {
  return a.changes.some(([variable, entry]) =>
    b.changes.some(([v, e]) => v === variable && (e === entry || [e, entry].includes(WHOLE))),
  );
}

export class Conflicts {
  private readonly live: StatefulModel;
  private readonly states: Map<string, Known> = new Map();
  private readonly later: Map<Vertex, readonly Known[]> = new Map();
  private readonly ofPlace: Map<Vertex, Known> = new Map();

  constructor(live: StatefulModel) {
    this.live = live;
  }

  /** True if the call changes a variable, or if the specification does not say what it does. */
  hasEffect(vertex: Vertex, call: Action): boolean {
    return !this.isDefined(call) || this.effect(this.at(vertex), call).changes.length > 0;
  }

  /** True if the call leads beyond the model's constraints. */
  isExit(vertex: Vertex, call: Action): boolean {
    if (!this.isDefined(call)) return false;
    const from = this.at(vertex);
    const effect = this.effect(from, call);
    effect.isExit ??=
      effect.to !== from && !this.live.steps.staysWithin(from.state, effect.to.state);
    return effect.isExit;
  }

  /** True if the call leads to a state that no step of the specification changes. */
  isFinal(vertex: Vertex, call: Action): boolean {
    if (!this.isDefined(call) || this.isExit(vertex, call)) return false;
    const { to } = this.effect(this.at(vertex), call);
    to.isFinal ??= this.live.steps.all.every(
      ({ action }) => this.effect(to, action).changes.length === 0,
    );
    return to.isFinal;
  }

  between(vertex: Vertex, a: Action, b: Action): boolean {
    if (!this.isDefined(a) || !this.isDefined(b))
      return this.hasEffect(vertex, a) && this.hasEffect(vertex, b);
    // The first call may decide now, and write only after the second one has.
    const now = this.effect(this.at(vertex), a);
    return this.moments(vertex).some(
      (state) => overlap(now, this.effect(state, b)) || this.inState(state, a, b),
    );
  }

  /** Says when a call has an effect: now, and as time passes. */
  effectsOverTime(vertex: Vertex, call: Action): string {
    if (!this.isDefined(call)) return '';
    return this.moments(vertex)
      .map((state) => this.effect(state, call).changes.length > 0)
      .join();
  }

  /** A vertex's state, and those after each tick that may pass during a race. */
  private moments(vertex: Vertex): readonly Known[] {
    return getOrCompute(this.later, vertex, () => {
      const { ticks } = this.live.graph.options.driver.sequenceDriver ?? {};
      const tick = [...vertex.offers.values()].find(({ action }) =>
        ticks?.has(action.type),
      )?.action;
      const moments = [this.at(vertex)];
      if (tick !== undefined && this.isDefined(tick))
        for (let at = this.at(vertex); moments.length <= MAX_TICKS; moments.push(at))
          at = this.effect(at, tick).to;
      return moments;
    });
  }

  private inState(start: Known, a: Action, b: Action): boolean {
    const ofA = this.effect(start, a);
    const ofB = this.effect(start, b);
    if (ofA.changes.length + ofB.changes.length === 0) return false;
    if (overlap(ofA, ofB)) return true;

    const { result } = this.live.variables;
    const ab = this.effect(ofA.to, b).to.state;
    const ba = this.effect(ofB.to, a).to.state;
    // With `returns`, a variable holds the result of the last call.
    return ab.some((value, v) =>
      v === result ? value !== ofB.to.state[v] || ba[v] !== ofA.to.state[v] : value !== ba[v],
    );
  }

  private isDefined(call: Action): boolean {
    return !isCompletion(call) && this.live.steps.defines(call.type);
  }

  private at(vertex: Vertex): Known {
    return getOrCompute(this.ofPlace, vertex, () => {
      const { state, open } = this.live.at(vertex.pair.state);
      return this.known(open?.[0]?.state ?? state);
    });
  }

  private known(state: State): Known {
    return getOrCompute(this.states, state.join(), () => ({ state, effects: new Map() }));
  }

  private effect(from: Known, call: Action): Effect {
    return getOrCompute(from.effects, keyOf(call), () => {
      const { steps } = this.live;
      // The specification may fail beyond its constraints, where no sequence goes on.
      const runs = steps.isWithin(from.state) ? steps.after(from.state, call) : [];
      const effects = runs.map(({ state }) => ({
        to: this.known(state),
        changes: this.changes(from.state, state),
      }));
      return (
        effects.find(({ changes }) => changes.length > 0) ?? effects[0] ?? { to: from, changes: [] }
      );
    });
  }

  private changes(before: State, after: State): Effect['changes'] {
    const { values, variables } = this.live;
    const { heap } = values;
    return before.flatMap((old, v) => {
      const now = after[v] ?? old;
      if (now === old || v === variables.result) return [];
      if (!heap.isFn(old) || !heap.isFn(now) || heap.domain(old) !== heap.domain(now))
        return [[v, WHOLE] as const];
      return Array.from({ length: heap.fnSize(old) }, (_, entry) => [v, entry] as const).filter(
        ([, entry]) => heap.fnValue(old, entry) !== heap.fnValue(now, entry),
      );
    });
  }
}
