/** Is a line of a log a step of the specification? And if not, which step would be the nearest? */
import { TlaError } from '../checker/common/errors.ts';
import { type Json, matches } from './json.ts';
import type { Event } from './log.ts';
import type { Network } from './network.ts';
import type { Difference, FalseGuard } from './result.ts';
import type { Specification, State, Step } from './specification.ts';

/** A process as the last of its events has left it. */
export interface Shown {
  /** The record of all that a log can show of it. */
  readonly record: number;
  /** The variables that this log shows: those of its first event. */
  readonly variables: readonly string[];
}

export interface Explanation {
  /** The step; undefined where the specification allows none that is as the line says. */
  readonly step: Step | undefined;
  readonly shown: Shown | undefined;
  /** All that the specification allows for the action of the line. */
  readonly allowed: readonly Step[];
  /** The action has no value: why. */
  readonly error: TlaError | undefined;
}

/** What the specification allows for one message. */
interface Possible {
  readonly steps: readonly Step[];
  /** The action has no value: why. */
  readonly error: TlaError | undefined;
}

export class Explainer {
  private readonly spec: Specification;
  private readonly network: Network;

  constructor(spec: Specification, network: Network) {
    [this.spec, this.network] = [spec, network];
  }

  /** @param before the process before the event; undefined where it has just started */
  explain(process: number, state: State, event: Event, before: Shown | undefined): Explanation {
    const found = this.possible(process, state, event);
    const allowed = found.flatMap(({ steps }) => steps);
    const last = event.isFirst ? undefined : before;
    const step = allowed.find((one) => this.isAsTold(event, one, last));
    if (step === undefined) return { step, shown: undefined, allowed, error: found.findLast(({ error }) => error !== undefined)?.error };
    return {
      step,
      shown: { record: step.seen, variables: last?.variables ?? (event.isFirst ? Object.keys(event.seen) : []) },
      allowed,
      error: undefined,
    };
  }

  /** A step that the specification allows, whichever message it was that the line shows, though the line says that none was taken. */
  left(process: number, state: State, event: Event): Step | undefined {
    const found = this.possible(process, state, event);
    return found.every(({ steps }) => steps.length > 0) ? found[0]?.steps[0] : undefined;
  }

  /** What the specification allows for the action of a line, for each message that the line may mean. */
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

  /** Why an action is not allowed at all. */
  falseGuards(process: number, state: State, event: Event): readonly FalseGuard[] {
    const [m] = event.message === undefined ? [] : this.network.find(event.message);
    return this.spec.falseGuards(state, process, event, m);
  }

  /** What an allowed step does differently from what the log says. */
  differences(event: Event, step: Step, before: Shown | undefined): readonly Difference[] {
    const { heap } = this.spec;
    const told = new Map<string, Json | undefined>([...Object.entries(event.seen), ...Object.entries(event.disk)]);
    const { sent } = event;
    const other =
      sent === undefined || step.sent.some((m) => matches(heap, sent, m))
        ? []
        : [{ variable: 'sent', log: sent, spec: step.sent.map((m) => heap.toText(m)).join(', ') }];
    if (!event.isFirst) for (const name of before?.variables ?? []) if (!told.has(name)) told.set(name, undefined);
    return [
      ...other,
      ...[...told].flatMap(([variable, log]) => {
        const value = this.valueIn(variable in event.disk ? step.disk : step.seen, variable);
        if (value !== undefined && (log === undefined ? value === this.valueIn(before?.record, variable) : matches(heap, log, value)))
          return [];
        return [{ variable, log, spec: value === undefined ? undefined : heap.toText(value) }];
      }),
    ];
  }

  private isAsTold({ seen, disk, sent }: Event, step: Step, before: Shown | undefined): boolean {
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
