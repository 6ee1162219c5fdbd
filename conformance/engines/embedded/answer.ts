/**
 * Converts a result of the embedded checker to an `Answer`. It needs no Node, because the
 * explorer's playground uses it too.
 */
import {
  type ActionLabel,
  aliased,
  type CheckResult,
  hasBehaviour,
  type Model,
  type SimulateResult,
  type Trace,
} from '../../checker/index.ts';
import type { ItfAction, ItfTrace } from '../../traces/index.ts';
import { causeOf } from '../cause.ts';
import type { Answer } from '../engine.ts';

type Untimed = Omit<Answer, 'version' | 'seconds'>;

/** @param runs the number of random walks that were asked for */
export function answerOf(
  found: CheckResult | SimulateResult,
  model: Model,
  runs?: number,
): Untimed {
  const result = nothingChecked(model, found, runs);
  const { verdict, property, message, error, generated, distinct, depth, complete, actions } =
    result;
  const {
    queue,
    initial,
    memory,
    collisionProbability,
    coverage,
    levels,
    vacuous,
    merged,
    vacuity,
    testedParts,
    audit,
  } = result;
  // The cause needs the real variables, so it is computed before ALIAS is applied.
  const states = (result.trace?.states ?? []).map(({ values }) => values);
  const cause = causeOf(model, result, states);
  const trace = result.trace && aliased(model, result.trace);
  return {
    engine: 'embedded',
    verdict,
    property,
    ...cause,
    message,
    error,
    generated,
    distinct,
    depth,
    complete,
    trace:
      trace === undefined
        ? undefined
        : { ...actionBack(trace), itf: itfTraceOf(trace, message), heap: model.heap },
    actions,
    ...('simulation' in result
      ? { seed: result.simulation.seed, runs: result.simulation.runs }
      : {}),
    search: {
      queue,
      initial,
      memory,
      collisionProbability,
      ...(coverage === undefined ? {} : { coverage }),
      ...(levels === undefined ? {} : { levels }),
      ...(vacuous === undefined ? {} : { vacuous }),
      ...(merged === undefined ? {} : { merged }),
      ...(vacuity === undefined ? {} : { vacuity }),
      ...(testedParts === undefined ? {} : { testedParts }),
      ...(audit === undefined ? {} : { audit }),
    },
  };
}

/** A run that checked nothing must not read as a pass. */
function nothingChecked(
  model: Model,
  result: CheckResult | SimulateResult,
  runs: number | undefined,
): CheckResult | SimulateResult {
  if (
    result.verdict !== 'ok' ||
    result.distinct > 0 ||
    (!hasBehaviour(model) && model.assumes.length > 0)
  )
    return result;
  const why = whyNoStates(model, result, runs);
  return { ...result, verdict: 'incomplete', message: `nothing was checked: ${why}` };
}

function whyNoStates(model: Model, { generated }: CheckResult, runs: number | undefined): string {
  if (model.init === undefined) return 'there is no specification, no INIT and no assumption';
  if (generated > 0) return 'no initial state satisfies the constraints';
  return runs === 0
    ? 'no run was made; there may be more shards than runs'
    : 'the initial predicate has no solution';
}

/** Converts a behaviour to the Informal Trace Format. The values stay in the model's heap. */
export function itfTraceOf(trace: Trace, description: string | undefined): ItfTrace {
  const states = trace.states.map(({ action, values }, index): ItfTrace['states'][number] => ({
    index,
    action: action && itfAction(action),
    values,
  }));
  return { vars: trace.variables, states, loop: trace.loop, description };
}

/** The action that closes the trace's loop. The Informal Trace Format has no field for it. */
function actionBack({ back }: Trace): { readonly back?: ItfAction } {
  return back === undefined ? {} : { back: itfAction(back) };
}

function itfAction({ name, parameters }: ActionLabel): ItfAction {
  return { name, parameters: parameters.map((p) => p.value) };
}
