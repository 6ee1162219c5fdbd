/** Computes the cause of a failure from the steps of its path. */
import {
  Accounts,
  isVague,
  type Model,
  type Part,
  type StepName,
  type Taken,
} from '../../checker/index.ts';
import { truncate } from '../../support/index.ts';
import type { Cause, Refusal } from '../api/cause.ts';
import type { StepDifference } from '../api/difference.ts';
import { labelOf } from '../api/path.ts';
import type { Failure, Guard } from '../api/types.ts';
import { around, chainOf, type Event, leadingTo } from './chain.ts';
import type { Reference } from './reference.ts';
import { codeReasons, reasonsOf } from './refusal.ts';

export interface PathStep extends Taken {
  readonly isCodeOnly: boolean;
}

/** A longer path gets no cause, because each step is evaluated again. */
const MAX_STEPS = 500;
const MAX_LABEL = 90;
const MAX_VALUE = 300;

const ONLY_IN_SPECIFICATION = 'The specification allows the next step, but the code does not';

function partsReadBy({ reads, variables }: Failure): readonly Part[] {
  if (reads === undefined) return variables.map((name) => [name]);
  return reads.map(({ variable, keys }) => {
    const texts = [...keys.map((key) => (key.kind === 'atom' ? key.text : '')), ''];
    return [variable, ...texts.slice(0, texts.indexOf(''))];
  });
}

export class Causes {
  private readonly model: Model;
  private readonly own: Accounts;
  private readonly reference: { readonly name: string; readonly accounts: Accounts } | undefined;
  private readonly events: WeakMap<PathStep, Event | undefined> = new WeakMap();

  constructor(model: Model, reference: Reference | undefined) {
    const variablesOf = ({ module }: Model): string =>
      module.variables.map(({ name }) => name).join();
    const isComparable =
      reference !== undefined && variablesOf(reference.model) === variablesOf(model);
    this.model = model;
    this.own = new Accounts(model);
    this.reference = isComparable
      ? { name: reference.name, accounts: new Accounts(reference.model, model.heap) }
      : undefined;
  }

  /** The innermost action of a step whose label does not tell it from other steps. */
  name(step: Taken): StepName | undefined {
    return this.needsName(step) ? this.own.name(step) : undefined;
  }

  /**
   * @param failure undefined if the last step is the failure. The user has not taken that step yet
   */
  of(steps: readonly PathStep[], failure: Failure | undefined): Cause | undefined {
    const events = this.eventsOf(steps);
    const last = steps.at(-1);
    const end = events?.at(-1);
    if (events === undefined || last === undefined || end === undefined) return undefined;
    const read = failure === undefined ? [] : partsReadBy(failure);
    const leading = leadingTo(events, read);
    const refinement = this.refinement(last, end, failure);
    const wrong = events.find(({ isWrong }) => isWrong);
    const step = wrong && steps[wrong.step - 1];
    if (wrong === undefined || step === undefined) {
      const title =
        failure?.reads === undefined
          ? 'Steps that led here'
          : `Steps that led to the values that ${failure.property} reads`;
      return { ...refinement, wrong: undefined, title, chain: chainOf(leading, events, read) };
    }
    const { name, accounts } = (step.isCodeOnly ? undefined : this.reference) ?? {
      name: 'the specification',
      accounts: this.own,
    };
    const objection = accounts.objection({ ...step, name: this.originalOf(step.name) });
    const omitted =
      objection?.misses.flatMap(({ changes }) => changes.map(({ part }) => part)) ?? [];
    const blamed = { ...wrong, reads: [...wrong.reads, ...omitted, ...(objection?.reads ?? [])] };
    const isNext = failure === undefined && wrong === end;
    const title = `${isNext ? 'The next step' : `Step ${wrong.step}`} is the first that ${name} does not allow`;
    return {
      ...refinement,
      wrong: { step: wrong.step, label: wrong.label, title, ...reasonsOf(objection, name) },
      title:
        wrong === end ? 'Steps that led to it' : 'Steps that led to it, and from it to the failure',
      chain: chainOf(
        around(
          [
            ...events.slice(0, wrong.step - 1),
            blamed,
            ...leading.filter((event) => event.step > wrong.step),
          ],
          blamed,
          omitted,
          read,
        ),
        events,
        read,
      ),
    };
  }

  /** The action that comes nearest to a step that no action allows. */
  nearest(step: Taken): StepName | undefined {
    return this.own.objection(step)?.name;
  }

  /** Whether the specification allows a step. */
  allows(step: Taken): boolean {
    return this.own.allows(step) === true;
  }

  /** For a path whose last step only the specification takes. @param guards those of the code */
  ofRefused(steps: readonly PathStep[], guards: readonly Guard[]): Cause | undefined {
    const events = this.eventsOf(steps);
    const end = events?.at(-1);
    if (events === undefined || end === undefined) return undefined;
    const wrong: Refusal = {
      step: end.step,
      label: end.label,
      title: ONLY_IN_SPECIFICATION,
      ...codeReasons(guards),
    };
    const chain = chainOf(around(events, end, [], []), events, []);
    return {
      wrong,
      abstract: undefined,
      mapped: [],
      title: 'Steps that led to it, and the step in the specification',
      chain,
    };
  }

  /**
   * For a step of a user's code. The page does not know the state that the code reached, so only
   * the specification's guards can be blamed, and not its assignments.
   */
  ofReported(
    steps: readonly PathStep[],
    next: PathStep,
    { kind, detail }: StepDifference,
  ): Cause | undefined {
    // Both sides took the earlier steps, even if git's version of the specification forbids them.
    const events = this.eventsOf([...steps, next])?.map((event) => ({
      ...event,
      isWrong: event.step > steps.length && next.isCodeOnly,
    }));
    const end = events?.at(-1);
    if (events === undefined || end === undefined) return undefined;

    const objection = next.isCodeOnly ? this.own.objection(next) : undefined;
    const blamed = { ...end, reads: objection?.reads ?? end.reads };
    const causeWith = (reasons: Omit<Refusal, 'step' | 'label'>): Cause => ({
      wrong: { step: end.step, label: end.label, ...reasons },
      abstract: undefined,
      mapped: [],
      title: `Steps that led to it${next.isCodeOnly ? '' : ', and the step in the specification'}`,
      chain: chainOf(around(events, blamed, [], []), events, []),
    });

    if (next.isCodeOnly) {
      const misses =
        objection?.misses.filter(({ grounds }) => grounds[0]?.holds !== undefined) ?? [];
      const title = 'The next step is the first that the specification does not allow';
      return causeWith({
        title,
        ...reasonsOf(objection && { ...objection, misses }, 'the specification'),
      });
    }
    if (kind === 'spec-only') {
      const note =
        end.guards.length === 0 ? undefined : `Its guards hold: ${end.guards.join(' and ')}`;
      return causeWith({
        ...codeReasons([]),
        title: ONLY_IN_SPECIFICATION,
        summary: 'is refused by the code',
        note,
      });
    }
    const title = 'The specification allows the next step, but the code does something else';
    return causeWith({
      ...codeReasons([]),
      title,
      summary: 'ends differently in the code',
      note: detail,
    });
  }

  private refinement(
    last: PathStep,
    { step, action }: Event,
    failure: Failure | undefined,
  ): Pick<Cause, 'abstract' | 'mapped'> {
    const found = failure && this.own.unrefined(last, failure.property);
    if (found === undefined) return { abstract: undefined, mapped: [] };
    const label = found.name === undefined ? 'Next' : truncate(labelOf(found.name), MAX_LABEL);
    const title = `No abstract action allows step ${step}. The nearest is ${label}`;
    // An action with another name and other effects may be unrelated to the step, and would
    // mislead.
    const isRelated =
      found.name?.action === action || found.misses.every(({ changes }) => changes.length === 0);
    return {
      abstract: isRelated
        ? { step, label, title, ...reasonsOf(found, 'the abstract action') }
        : undefined,
      mapped: found.mapped.map(({ name, before, after }) => ({
        name,
        before: truncate(before, MAX_VALUE),
        after: before === after ? '' : truncate(after, MAX_VALUE),
      })),
    };
  }

  private needsName({ name, parameters }: Taken): boolean {
    return isVague(name) || parameters.length === 0;
  }

  /**
   * The search names a step after the replacement of its action, which the reference does not call.
   */
  private originalOf(name: string): string {
    const { replacements, constants } = this.model.module;
    return (
      replacements?.find((line) => line.by === name && !constants.some((c) => c.name === line.name))
        ?.name ?? name
    );
  }

  /**
   * Undefined if any step cannot be evaluated, because a chain with a gap would blame the wrong
   * step.
   */
  private eventsOf(steps: readonly PathStep[]): readonly Event[] | undefined {
    if (steps.length > MAX_STEPS) return undefined;
    const events: Event[] = [];
    for (const step of steps) {
      if (!this.events.has(step)) this.events.set(step, this.eventOf(step, events.length + 1));
      const event = this.events.get(step);
      if (event === undefined) return undefined;
      events.push(event);
    }
    return events;
  }

  private eventOf(step: PathStep, number: number): Event | undefined {
    const account = this.own.of(step);
    const isAllowed =
      !step.isCodeOnly && (this.reference === undefined || this.reference.accounts.allows(step));
    if (account === undefined || isAllowed === undefined) return undefined;
    const label = {
      action: this.originalOf(step.name),
      parameters: step.parameters.map((id) => this.model.heap.toText(id)),
    };
    const name = (this.needsName(step) ? account.name : undefined) ?? label;
    return {
      ...account,
      step: number,
      action: name.action,
      label: truncate(labelOf(name), MAX_LABEL),
      isWrong: !isAllowed,
    };
  }
}
