/**
 * Decides whether a line of a log is a step of the specification, and if not, how the allowed steps
 * differ from it.
 */
import { TlaError } from '../../checker/index.ts';
import { differenceOf } from './first-difference.ts';
import { fieldOf, matches } from './json.ts';
import type { Event } from './log.ts';
import type { Network } from './network.ts';
import { addFields, omittedChanges, type ShownFields } from './omitted.ts';
import type { Difference, FalseGuard } from './result.ts';
import type { Rules, Specification, State, Step } from './specification.ts';

/** The loggable state of a process after its last event. */
export interface Shown {
  /** The value of `TraceSeen` for the process. */
  readonly record: number;
  /** Undefined for a log in another format, whose lines may show any part of the state. */
  readonly fields: ShownFields | undefined;
}

export interface Explanation {
  /** The step that matches the line, or undefined if no allowed step does. */
  readonly step: Step | undefined;
  /** All steps that match the line. Only the first is followed. */
  readonly matching: readonly Step[];
  readonly shown: Shown | undefined;
  /** All steps that the specification allows for the line's action. */
  readonly allowed: readonly Step[];
  /** The error, if evaluating the action failed. */
  readonly error: TlaError | undefined;
}

/** The steps that the specification allows for one candidate message. */
interface Possible extends Pick<Explanation, 'error'> {
  readonly steps: readonly Step[];
}

export class Explainer {
  private readonly spec: Specification;
  private readonly network: Network;

  constructor(spec: Specification, network: Network) {
    this.spec = spec;
    this.network = network;
  }

  /**
   * Finds the step that matches an event.
   * @param before the process before the event; undefined if it has just started
   */
  explain(process: number, state: State, event: Event, before: Shown | undefined): Explanation {
    const found = this.possible(process, state, event);
    const allowed = found.flatMap(({ steps }) => steps);
    const fields = event.isFirst ? new Map() : before?.fields;
    if (fields !== undefined) addFields(fields, event.seen);
    const matching = allowed.filter((one) => this.matchesLog(event, one, before));
    const [step] = matching;
    const error =
      step === undefined ? found.findLast((one) => one.error !== undefined)?.error : undefined;
    return { step, matching, shown: step && { record: step.seen, fields }, allowed, error };
  }

  /**
   * For an action that was logged as not taken: returns an allowed step, if there is one for every
   * message that matches the line.
   */
  left(process: number, state: State, event: Event): Step | undefined {
    const found = this.possible(process, state, event);
    return found.every(({ steps }) => steps.length > 0) ? found[0]?.steps[0] : undefined;
  }

  /**
   * Describes the earlier rule that a rejected line follows. Returns undefined if the line is wrong
   * under that rule too.
   */
  earlierRule(
    process: number,
    state: State,
    event: Event,
    before: Shown | undefined,
  ): string | undefined {
    const [m] = event.message === undefined ? [] : this.network.find(event.message);
    const rule = this.spec.earlierRule(state, process, event, m);
    if (rule === undefined) return undefined;
    if (!event.taken)
      return before === undefined || matches(this.spec.heap, event.seen, before.record)
        ? rule
        : undefined;
    const steps = this.possible(process, state, event, 'earlier').flatMap((found) => found.steps);
    return steps.some((step) => step.violated.length === 0 && this.matchesLog(event, step, before))
      ? rule
      : undefined;
  }

  /** Returns the allowed steps for a line's action, for each message that matches the line. */
  private possible(
    process: number,
    state: State,
    event: Event,
    rules: Rules = 'current',
  ): readonly Possible[] {
    const { spec, network } = this;
    const messages = event.message === undefined ? [undefined] : network.find(event.message);
    return messages.map((m) => {
      try {
        return { steps: spec.steps(state, process, event, m, rules), error: undefined };
      } catch (error) {
        if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
        spec.heap.sp = 0;
        return { steps: [], error };
      }
    });
  }

  /** Returns the guards that disable an action. */
  falseGuards(process: number, state: State, event: Event): readonly FalseGuard[] {
    const [m] = event.message === undefined ? [] : this.network.find(event.message);
    const guards = this.spec.guards(state, process, event, m);
    return guards.filter((g) => g.false > 0).map(({ at, text }) => ({ at, text }));
  }

  /** Lists the differences between an allowed step and the logged event. */
  differences(event: Event, step: Step, before: Shown | undefined): readonly Difference[] {
    const { heap } = this.spec;
    const { sent } = event;
    const other =
      sent === undefined || step.sent.some((m) => matches(heap, sent, m))
        ? []
        : [{ variable: 'sent', log: sent, spec: step.sent.map((m) => heap.toText(m)).join(', ') }];
    const wrong = Object.entries({ ...event.seen, ...event.disk }).flatMap(([variable, log]) => {
      const value = fieldOf(
        heap,
        Object.hasOwn(event.disk, variable) ? step.disk : step.seen,
        variable,
      );
      if (value !== undefined && matches(heap, log, value)) return [];
      return [differenceOf(heap, variable, log, value, matches)];
    });
    // A wrong variable is reported once, so its fields are not searched.
    const seen = Object.fromEntries(
      Object.entries(event.seen).map(([name, x]) => [
        name,
        wrong.some((w) => w.variable === name) ? null : x,
      ]),
    );
    return [...other, ...wrong, ...this.omitted({ ...event, seen }, step, before)];
  }

  private matchesLog(event: Event, step: Step, before: Shown | undefined): boolean {
    const { heap } = this.spec;
    const { seen, disk, sent } = event;
    if (sent !== undefined && !step.sent.some((m) => matches(heap, sent, m))) return false;
    if (
      !matches(heap, seen, step.seen) ||
      (step.disk !== undefined && !matches(heap, disk, step.disk))
    )
      return false;
    return this.omitted(event, step, before).length === 0;
  }

  private omitted(
    { seen, isFirst }: Event,
    step: Step,
    before: Shown | undefined,
  ): readonly Difference[] {
    const { heap } = this.spec;
    if (isFirst || before?.fields === undefined) return [];
    const found = omittedChanges(heap, seen, step.seen, before.record, before.fields);
    return found.map(([path, value]) => ({
      variable: path.slice(1),
      log: undefined,
      spec: heap.toText(value),
    }));
  }
}
