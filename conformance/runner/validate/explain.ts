/** Decides whether a line of a log is a step of the specification, and if not, how the allowed steps differ from it. */
import { TlaError } from '../../checker/index.ts';
import type { Json } from '../adapters/contract.ts';
import { matches } from './json.ts';
import type { Event } from './log.ts';
import type { Network } from './network.ts';
import type { Difference, FalseGuard } from './result.ts';
import type { Specification, State, Step } from './specification.ts';

/** The loggable state of a process after its last event. */
export interface Shown {
  /** The value of `TraceSeen` for the process. */
  readonly record: number;
  /** The variables that this log shows, which are the ones in its first event. */
  readonly variables: readonly string[];
}

export interface Explanation {
  /** The step that matches the line, or undefined if no allowed step does. */
  readonly step: Step | undefined;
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
    [this.spec, this.network] = [spec, network];
  }

  /** Finds the step that matches an event. @param before the process before the event; undefined if it has just started */
  explain(process: number, state: State, event: Event, before: Shown | undefined): Explanation {
    const found = this.possible(process, state, event);
    const allowed = found.flatMap(({ steps }) => steps);
    const last = event.isFirst ? undefined : before;
    const step = allowed.find((one) => this.matchesLog(event, one, last));
    if (step === undefined) return { step, shown: undefined, allowed, error: found.findLast(({ error }) => error !== undefined)?.error };
    return {
      step,
      shown: { record: step.seen, variables: last?.variables ?? (event.isFirst ? Object.keys(event.seen) : []) },
      allowed,
      error: undefined,
    };
  }

  /** For an action that was logged as not taken: returns an allowed step, if there is one for every message that matches the line. */
  left(process: number, state: State, event: Event): Step | undefined {
    const found = this.possible(process, state, event);
    return found.every(({ steps }) => steps.length > 0) ? found[0]?.steps[0] : undefined;
  }

  /** Returns the allowed steps for a line's action, for each message that matches the line. */
  private possible(process: number, state: State, event: Event): readonly Possible[] {
    const { spec, network } = this;
    const messages = event.message === undefined ? [undefined] : network.find(event.message);
    return messages.map((m) => {
      try {
        return { steps: spec.steps(state, process, event, m), error: undefined };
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
    const logged = new Map<string, Json | undefined>([...Object.entries(event.seen), ...Object.entries(event.disk)]);
    const { sent } = event;
    const other =
      sent === undefined || step.sent.some((m) => matches(heap, sent, m))
        ? []
        : [{ variable: 'sent', log: sent, spec: step.sent.map((m) => heap.toText(m)).join(', ') }];
    if (!event.isFirst) for (const name of before?.variables ?? []) if (!logged.has(name)) logged.set(name, undefined);
    return [
      ...other,
      ...[...logged].flatMap(([variable, log]) => {
        const value = this.valueIn(variable in event.disk ? step.disk : step.seen, variable);
        if (value !== undefined && (log === undefined ? value === this.valueIn(before?.record, variable) : matches(heap, log, value)))
          return [];
        return [{ variable, log, spec: value === undefined ? undefined : heap.toText(value) }];
      }),
    ];
  }

  private matchesLog({ seen, disk, sent }: Event, step: Step, before: Shown | undefined): boolean {
    const { heap } = this.spec;
    if (sent !== undefined && !step.sent.some((m) => matches(heap, sent, m))) return false;
    if (!matches(heap, seen, step.seen) || (step.disk !== undefined && !matches(heap, disk, step.disk))) return false;
    if (before === undefined || step.seen === before.record) return true;
    return before.variables.every((name) => name in seen || this.valueIn(step.seen, name) === this.valueIn(before.record, name));
  }

  private valueIn(record: number | undefined, name: string): number | undefined {
    const { heap } = this.spec;
    if (record === undefined) return undefined;
    const at = heap.fieldPos(heap.domain(record), heap.str(name));
    return at < 0 ? undefined : heap.fnValue(record, at);
  }
}
