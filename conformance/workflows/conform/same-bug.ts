/**
 * One bug usually fails several models. They all stay failed, but the reports show one example for
 * each action.
 */
import type { DivergenceDocument } from '../../runner/index.ts';

/** The part of a model's report that identifies its bug. */
interface Checked {
  readonly binding: string;
  readonly divergence: DivergenceDocument | undefined;
  readonly traces: readonly unknown[];
}

/** The models that differ in the same action of the same code. */
interface SameBug<M> {
  /** The first model with a run, because a generated state may be unreachable. */
  readonly example: M;
  readonly others: readonly M[];
}

/** A model without a divergence is its own example. */
export function sameBug<M extends Checked>(models: readonly M[], model: M): SameBug<M> {
  const place = placeOf(model);
  const same = place === undefined ? [] : models.filter((other) => placeOf(other) === place);

  const example = same.find(({ divergence }) => !divergence?.mayBeUnreachable) ?? same[0] ?? model;
  return { example, others: same.filter((other) => other !== example) };
}

export function isExample<M extends Checked>(models: readonly M[], model: M): boolean {
  return sameBug(models, model).example === model;
}

interface FailedTrace {
  readonly stack?: readonly string[];
  readonly failure:
    | {
        readonly step?: string;
        readonly differences: readonly { readonly path: string }[];
        readonly specGuard?: { readonly text: string };
      }
    | undefined;
}

/**
 * Identifies the fault of a trace by the place of an exception, or by the action and the variables
 * that differ. Arguments and keys do not count.
 */
export function traceFaultOf({ stack, failure }: FailedTrace): string | undefined {
  if (failure === undefined) return stack?.[0];
  const variables = failure.differences.map(({ path }) => path.replace(/[.[].*/s, ''));
  const action = failure.step?.replace(/\(.*/s, '');
  return JSON.stringify([action, failure.specGuard?.text ?? [...new Set(variables)]]);
}

/** Identifies the fault of a replay of one trace. */
export function replayFaultOf(
  model: Checked & { readonly traces: readonly FailedTrace[] },
): string | undefined {
  const [trace]: readonly FailedTrace[] = model.traces;
  return placeOf({ ...model, traces: [] }) ?? (trace && traceFaultOf(trace));
}

/**
 * Identifies a bug by its locations. If the specification has no action for it, as for a wrong
 * initial state, the message must be the same.
 */
function placeOf({ binding, divergence, traces }: Checked): string | undefined {
  // The report of a replay is about its traces, which differ from model to model.
  if (divergence === undefined || traces.length > 0) return undefined;

  const { specSource, codeSource, message, rule, helper } = divergence;
  return JSON.stringify([specSource ?? message, codeSource ?? binding, rule, helper?.name]);
}
