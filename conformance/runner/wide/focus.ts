/**
 * Chooses the part of a state's steps that is compared. With nine servers, a state has thousands of
 * actions, and most differ only in a parameter. Time is better spent on more states.
 *
 * With the relation `identical`, the results of a label are compared as a set, so all actions with
 * that label are kept or dropped together.
 */
import type { Tagged } from '../../../src/core/index.ts';
import type { Random } from '../../checker/index.ts';
import { attempt, getOrCompute, groupBy } from '../../support/index.ts';
import { NO_SUCH_STEP } from '../compare/labels.ts';
import type { Focus } from '../compare/pair.ts';
import type { Sides } from '../compare/sides.ts';
import type { ActionInfos } from './action-info.ts';

/**
 * A sample spends about this much on each kind of action, in units of one refused action. It keeps
 * all actions that deliver a message, because a generator has made those on purpose.
 */
const BUDGET_PER_KIND = 120;
/** An enabled action also costs the translation of its result, and a step of the specification. */
const ENABLED_COST = 8;

/** How many actions of a kind the samples have tried, and how many of those were enabled. */
interface Yield {
  tried: number;
  enabled: number;
}

export class Focuses<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;
  private readonly infos: ActionInfos;
  private readonly yields: Map<string, Yield> = new Map();

  constructor(sides: Sides<S, A>, infos: ActionInfos) {
    this.sides = sides;
    this.infos = infos;
  }

  /**
   * Only the actions that are wanted, and the steps of the specification that they are bound to.
   */
  on(state: S, isWanted: (action: A) => boolean): Focus<A> {
    const all = [...this.sides.code.actions(state)];
    const units = new Set(all.filter(isWanted).map((action) => this.unitOf(action, state)));
    return {
      actions: all.filter((action) => units.has(this.unitOf(action, state))),
      hasLabel: (label) => units.has(label),
    };
  }

  /**
   * Only the steps of the specification with these names, and the actions that are bound to them.
   */
  onNames(state: S, names: readonly string[], within?: Focus<A>): Focus<A> {
    const all = within?.actions ?? [...this.sides.code.actions(state)];
    return {
      actions: all.filter((action) => this.isNamed(this.unitOf(action, state), names)),
      hasLabel: (label) => this.isNamed(label, names) && within?.hasLabel(label) !== false,
    };
  }

  private isNamed(unit: number | A, names: readonly string[]): boolean {
    const { program, instanceOfLabel } = this.sides;
    return (
      typeof unit === 'number' &&
      names.includes(program.instances[instanceOfLabel[unit] ?? -1]?.name ?? '')
    );
  }

  /**
   * Everything, or everything within another focus, except for some parameters of the actions that
   * have many.
   * @param whole the names of steps that are never dropped. They do not affect the other choices.
   */
  sample(state: S, random: Random, within?: Focus<A>, whole?: readonly string[]): Focus<A> {
    const all = within?.actions ?? [...this.sides.code.actions(state)];
    const dropped = new Set<number | A>();
    for (const [kind, actions] of groupBy(all, (action) => this.infos.of(action).kind)) {
      const { tried, enabled } = this.yieldOf(kind);
      const cost = actions.length * (1 + (ENABLED_COST * enabled) / tried);
      if (cost <= BUDGET_PER_KIND || this.infos.of(actions[0]).hasMessage) continue;
      for (const unit of new Set(actions.map((action) => this.unitOf(action, state))))
        if (random.below(cost) >= BUDGET_PER_KIND) dropped.add(unit);
    }
    if (whole !== undefined)
      for (const unit of dropped) if (this.isNamed(unit, whole)) dropped.delete(unit);
    return {
      actions: all.filter((action) => !dropped.has(this.unitOf(action, state))),
      hasLabel: (label) => !dropped.has(label) && within?.hasLabel(label) !== false,
    };
  }

  /** Learns from a comparison how often each kind of action is enabled. */
  learn({ actions }: Focus<A>, successors: readonly { readonly action: A }[]): void {
    for (const action of actions) this.yieldOf(this.infos.of(action).kind).tried += 1;
    for (const { action } of successors) this.yieldOf(this.infos.of(action).kind).enabled += 1;
  }

  private yieldOf(kind: string): Yield {
    return getOrCompute(this.yields, kind, () => ({ tried: 1, enabled: 0 }));
  }

  /** What is kept or dropped as a whole: a label, or an action that is checked alone. */
  private unitOf(action: A, state: S): number | A {
    if (this.sides.relation === 'refines') return action;
    // The binding need not be able to name the step of a disabled action.
    const label = attempt(() => this.sides.labelFor(action, state).label) ?? NO_SUCH_STEP;
    return label < 0 ? action : label;
  }
}
