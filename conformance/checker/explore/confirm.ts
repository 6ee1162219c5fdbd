/**
 * Confirms the verdict of a finished run with the reference interpreter: its assumptions, and its
 * counterexample or error.
 */
import { type AuditMode, mergeAudits, Opinion } from '../audit/opinion.ts';
import { OUTSIDE_DOMAIN } from '../compile/runtime/outside-domain.ts';
import { NO_STEP, type State } from '../reference/names.ts';
import { NoValue } from '../reference/values.ts';
import { actionProperties, type Model } from '../semantics/model.ts';
import { claimsOf } from './counterexample.ts';
import type { CheckResult } from './result.ts';

/** Returns the result with its audit completed. @throws AuditFailure */
export function confirmed<R extends CheckResult>(
  model: Model,
  result: R,
  mode: AuditMode = 'sample',
): R {
  if (mode === 'off') return result;
  const { verdict, property, error } = result;
  const opinion = new Opinion(model, mode);
  const failed =
    verdict === 'assumption' ? model.assumes.find(({ name }) => name === property) : undefined;
  for (const assumption of model.assumes) {
    if (assumption !== failed || error === undefined)
      opinion.expect(assumption, assumption !== failed, NO_STEP);
    if (assumption === failed) break;
  }
  if (verdict === 'ok') {
    for (const formula of model.liveness) opinion.skip(formula, 'a temporal property');
    for (const formula of model.postconditions) opinion.skip(formula, 'a postcondition');
  }
  if (verdict === 'error' && mode === 'all') confirmError(model, result);
  const isViolation = verdict === 'safety' || verdict === 'liveness' || verdict === 'deadlock';
  const open = isViolation ? confirmCounterexample(model, result, new Opinion(model, mode)) : [];
  const audit = mergeAudits([
    ...(result.audit === undefined ? [] : [result.audit]),
    { states: 0, unevaluated: [...opinion.unevaluated, ...open] },
  ]);
  return {
    ...result,
    audit: isViolation
      ? { ...audit, confirmed: open.length === 0 && result.trace !== undefined }
      : audit,
  };
}

/** @returns what the interpreter could not evaluate */
function confirmCounterexample(
  model: Model,
  result: CheckResult,
  opinion: Opinion,
): Opinion['unevaluated'] {
  for (const { formula, isTrue, step, evaluate } of claimsOf(model, result, opinion)) {
    const found = opinion.ask(formula, evaluate);
    if (found !== undefined && found !== isTrue)
      opinion.disagree(
        formula,
        opinion.u.show(isTrue),
        found instanceof NoValue ? found : opinion.u.show(found),
        step,
      );
  }
  return opinion.unevaluated;
}

/** Requires that eager evaluation also fails somewhere near the end of the trace. */
function confirmError(model: Model, { error, trace }: CheckResult): void {
  const { init, next, view } = model;
  // The interpreter knows neither the engine's limits nor the other places where an error can
  // arise.
  const isLimit =
    error?.errorClass !== 'evaluation' ||
    error.message.startsWith(OUTSIDE_DOMAIN) ||
    /too (large|deep|many)|infinite|Cannot list/.test(error.message);
  const mayBeElsewhere =
    model.liveness.length + (model.possible?.length ?? 0) > 0 ||
    (model.symmetry !== undefined && error?.message.includes('compare'));
  if (isLimit || mayBeElsewhere || init === undefined || next === undefined) return;
  const opinion = new Opinion(model, 'all', 'eager');
  const { interpreter, u } = opinion;
  const evaluateAll = (from: State): void => {
    const ofStates = [
      ...model.constraints,
      ...model.invariants,
      ...(from === undefined ? model.impliedInits : []),
    ];
    const ofSteps =
      from === undefined ? [] : [...model.actionConstraints, ...actionProperties(model)];
    interpreter.someState((from === undefined ? init : next).x, from ?? 'start', (state) => {
      opinion.key(state);
      for (const { x } of ofStates)
        interpreter.holds(x, undefined, { now: state, next: undefined });
      if (view !== undefined)
        u.show(interpreter.value(view.x, undefined, { now: state, next: undefined }));
      for (const { x } of ofSteps) interpreter.holds(x, undefined, { now: from, next: state });
      return false;
    });
  };
  const states = [
    undefined,
    ...(trace?.states.slice(-2).map(({ values }) => opinion.state(values)) ?? []),
  ].slice(-2);
  const outcome = opinion.ask(next, () => states.map(evaluateAll));
  if (Array.isArray(outcome) && opinion.unevaluated.length === 0)
    opinion.disagree(
      { name: 'an expression', x: { ...next.x, loc: error.loc ?? next.x.loc } },
      error.message,
      'no error',
      {
        now: states.at(-1),
        next: undefined,
      },
    );
}
