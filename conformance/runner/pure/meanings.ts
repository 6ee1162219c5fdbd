/**
 * What the binding says that an event means: the steps of its entry in `steps`, or else the action
 * that has its name. The code's result never decides this, because a bug would then choose the step
 * with which it is compared.
 *
 * Tests: test/conformance/runner/pure/meanings.test.ts and renaming.test.ts.
 */
import { getOrCompute } from '../../support/index.ts';
import type { Actions } from '../compare/actions.ts';
import { takesAtMost } from '../compare/arity.ts';
import { suggestion } from '../compare/binding-problem.ts';
import { typedAs } from '../compare/cast.ts';
import { argumentsOf, kindOf } from './events.ts';
import type { Pattern, Patterns } from './patterns.ts';
import type { Setting } from './setting.ts';
import { type Entry, type Facts, isObject, type Owner, type Step, valueText } from './system.ts';

export interface Meaning {
  /** This tells meanings apart. Equal meanings of own events are also one object. */
  readonly key: string;
  /** The steps that the event must take, in this order, unless it is silent. */
  readonly patterns: readonly Pattern[];
  /** False if the steps are left to inference. Otherwise an event without patterns is silent. */
  readonly isNamed: boolean;
  /** True for an event of the code's own, which must begin with its first step. */
  readonly isOwn: boolean;
  /** The first step with its arguments. */
  readonly call: Step | undefined;
}

export const INFERRED: Meaning = {
  key: '',
  patterns: [],
  isNamed: false,
  isOwn: false,
  call: undefined,
};
const UNNAMED: Meaning = { ...INFERRED, key: 'own', isOwn: true };

/** The key in `steps` of all messages that have neither a `type` nor a `kind`. */
const UNTAGGED_MESSAGE = 'message';

/** Receives the meaning of each own event, with a way to ask what a changed event would mean. */
export type OnOwnEvent = (facts: Facts, meaning: Meaning, ask: (event: unknown) => Meaning) => void;

export class Meanings {
  private readonly setting: Setting;
  private readonly actions: Actions;
  private readonly patterns: Patterns;
  private readonly onOwnEvent: OnOwnEvent;
  private readonly byKey: Map<string, Meaning> = new Map();

  constructor(setting: Setting, actions: Actions, patterns: Patterns, onOwnEvent: OnOwnEvent) {
    this.setting = setting;
    this.actions = actions;
    this.patterns = patterns;
    this.onOwnEvent = onOwnEvent;
  }

  /**
   * @param state the state of the whole system
   * @throws BindingError, TlaError
   */
  of(given: Facts, state: unknown): Meaning {
    const facts = given.sameAs ?? given;
    const { owner, cause } = facts;
    if (owner === undefined || (cause !== 'event' && owner.steps === undefined)) return INFERRED;
    if (facts.fixed?.reader === this) return typedAs(facts.fixed.meaning);

    const ask = (event: unknown): Meaning => this.read(facts, owner, event, state);
    const meaning = ask(facts.event);
    if (meaning.isOwn) this.onOwnEvent(facts, meaning, ask);
    if (!readsState(facts)) facts.fixed = { reader: this, meaning };
    return meaning;
  }

  private read(facts: Facts, owner: Owner, event: unknown, state: unknown): Meaning {
    const isOwn = facts.cause === 'event';
    const entry = entryOf(facts);
    const listed: unknown =
      typeof entry === 'function' ? entry(event, ...owner.argumentsIn(state)) : entry;
    const steps = listed === undefined ? this.implied(event, isOwn) : this.checked(listed, event);
    if (steps === undefined) return isOwn ? UNNAMED : INFERRED;

    const patterns = steps.map((step) =>
      isOwn ? this.patterns.of(step, owner.node) : this.patterns.of(this.brief(step), undefined),
    );
    const key = `${isOwn} ${patterns.map(({ id }) => id)}`;
    const meaning = getOrCompute(this.byKey, key, () => {
      if (isOwn) for (const [i, step] of steps.entries()) this.refuseTypo(step, patterns[i], event);
      const [first] = patterns;
      const call = first && { ...Object.fromEntries(first.choices), type: first.name };
      return { key, patterns, isNamed: true, isOwn, call };
    });
    return isOwn ? meaning : { ...meaning, call: steps[0] };
  }

  /**
   * A delivery's step without a whole message among its choices. A message may be large, and only
   * `ToldChoices` would read it.
   */
  private brief(step: Step): Step {
    const { isLabel, parameters = [] } = this.actions.get(step.type) ?? {};
    const isKept = ([field, value]: readonly [string, unknown]): boolean =>
      !isLabel || !isObject(value) || parameters.includes(field);
    return { ...Object.fromEntries(Object.entries(step).filter(isKept)), type: step.type };
  }

  /**
   * A message implies nothing, because `Prepare` as an action usually sends the message of that
   * name, and does not receive it.
   */
  private implied(event: unknown, isOwn: boolean): readonly Step[] | undefined {
    const type = kindOf(event);
    const isAction = this.actions.get(type) !== undefined || this.setting.isUnusedAction(type);
    return isOwn && isAction ? [{ ...argumentsOf(event), type }] : undefined;
  }

  private checked(steps: unknown, event: unknown): readonly Step[] {
    if (Array.isArray(steps) && steps.every((one) => isObject(one) && typeof one.type === 'string'))
      return steps;
    throw this.setting.problem(
      'steps',
      `steps must give a list such as [{ type: 'Acquire', c }], but gives ${valueText(steps)} for ${valueText(event)}`,
    );
  }

  /** A misspelled parameter would let any value fit. The event's own fields may be spread there. */
  private refuseTypo(step: Step, pattern: Pattern | undefined, event: unknown): void {
    const { action, open = [] } = pattern ?? {};
    if (action === undefined || open.length === 0) return;

    const unknown = Object.keys(step).find(
      (field) =>
        field !== 'type' &&
        !this.patterns.takes(action, field) &&
        !(isObject(event) && field in event),
    );
    if (unknown !== undefined)
      throw this.setting.problem(
        'steps',
        `steps gives ${unknown} for ${valueText(event)}, which is no parameter of ${action.name}(${action.parameters.join(', ')})${suggestion(unknown, open)}`,
      );
  }
}

function entryOf({ owner, event, cause }: Facts): Entry | undefined {
  const { steps } = owner ?? {};
  if (typeof steps !== 'object') return steps;
  const kind = cause === 'event' ? kindOf(event) : kindOf(event, UNTAGGED_MESSAGE);
  return Object.hasOwn(steps, kind) ? steps[kind] : undefined;
}

/** True if the event's meaning may depend on the state. */
export function readsState(facts: Facts): boolean {
  if ((facts.sameAs ?? facts).fixed !== undefined) return false;
  const entry = entryOf(facts);
  return typeof entry === 'function' && !takesAtMost(entry, facts.owner?.beforeState ?? 0);
}
