/** What a search found, in TLC's words, with TLC's exit code. */

import { orUndefined } from '../../checker/common/errors.ts';
import type { CheckResult, Model, TlaError, Trace } from '../../checker/index.ts';
import { aliased, isViolatedByCycles, type Repeated, type X } from '../../checker/internal.ts';
import { EXIT } from '../shared/host.ts';
import type { Behaviours } from './behaviour.ts';
import { exitOf, type Messages, moment, SAYS } from './messages.ts';
import { idOf } from './operators.ts';
import { warnOfStuttering } from './properties.ts';
import { type Failure, failureIn, failureInProperties, failureOf } from './steps.ts';
import { Thrown } from './values.ts';
import { nestedText, placeOf, stackText, TOO_DEEP, unexpected, type Worded, wordsOf } from './wording.ts';

/** What is said, and to whom. */
export interface Telling {
  readonly model: Model;
  readonly messages: Messages;
  readonly behaviours: Behaviours;
  /** Told of what the specification prints. */
  readonly onPrint: (text: string) => void;
  /** Takes steps once more for what they print. */
  readonly again: Repeated;
  /** Called with each behaviour that violates something, once it is told. `isKept`: is it to be written to the files that were asked for, too? */
  readonly onTrace: (trace: Trace, isKept: boolean) => void;
  /** Does the configuration name a specification, and which? */
  readonly specification: string | undefined;
}

/** How a run ended. */
export interface Ending {
  readonly exit: number;
  /** Are the numbers of the search part of what is said? */
  readonly hasSummary: boolean;
  /** Is the number of successors a part of it, too? */
  readonly hasDegrees: boolean;
}

const PLAIN: Omit<Ending, 'exit'> = { hasSummary: true, hasDegrees: false };

/** Says what is wrong, or that nothing is. */
export function tellVerdict(result: CheckResult, telling: Telling): Ending {
  const { model, messages } = telling;
  const { verdict, property = '', message = '', trace } = result;
  const end = (code: number): Ending => ({ ...PLAIN, exit: exitOf(code) });
  switch (verdict) {
    case 'ok':
      if (result.complete) tellSuccess(result, messages);
      return { exit: EXIT.ok, hasSummary: true, hasDegrees: true };
    case 'assumption': {
      const hasSummary = message.startsWith('Postcondition') && result.generated > 0;
      return { exit: tellFormula(result, model, messages), hasSummary, hasDegrees: false };
    }
    case 'deadlock':
      messages.error(SAYS.deadlock, 'Deadlock reached.');
      break;
    case 'safety':
    case 'liveness':
      if (verdict === 'safety' && !model.liveness.some(({ name }) => name === property)) return tellViolation(result, telling);
      tellTemporalViolation(result, telling);
      // Where a behaviour violates it within its states, TLC exits as of a violation of safety.
      return verdict === 'safety' ? end(SAYS.invariant) : end(SAYS.temporal);
    case 'incomplete':
      messages.error(SAYS.general, message);
      return { ...PLAIN, exit: EXIT.incomplete };
    case 'error':
      if (result.error === undefined) messages.error(SAYS.general, message);
      return result.error === undefined ? end(SAYS.general) : tellFailure(result, result.error, telling);
  }
  if (trace !== undefined) tellViolating(telling, trace, false);
  if (result.besides !== undefined) tellTemporalViolation(result.besides, telling);
  return end(SAYS.deadlock);
}

function tellTemporalViolation(violation: Pick<CheckResult, 'property' | 'properties' | 'trace'>, telling: Telling): void {
  const { property = '', properties = [property], trace } = violation;
  const { messages, behaviours, model, again } = telling;
  const names = new Intl.ListFormat('en').format(properties);
  if (trace !== undefined) again.follow(trace.states.map(({ values }) => values));
  messages.error(SAYS.temporal, `Temporal ${properties.length > 1 ? `properties ${names} were` : `property ${names} was`} violated.\n`);
  messages.error(SAYS.counterexample, 'The following behavior constitutes a counter-example:\n');
  if (trace === undefined) return;
  const [last, first] = [trace.states.at(-1), trace.states[trace.loop ?? -1]];
  behaviours.tell(trace, (i) => {
    if (i === trace.states.length && last !== undefined && first !== undefined) again.step(last.values, first.values);
  });
  if (trace.loop !== undefined && trace.back === undefined && model.fairness.length === 0 && isViolatedByCycles(model, property))
    warnOfStuttering(model, telling.specification, messages);
  telling.onTrace(trace, true);
}

/** An invariant or a property of steps that does not hold. */
export function tellViolation(result: Pick<CheckResult, 'property' | 'message' | 'trace'>, telling: Telling): Ending {
  const { property = '', message = '', trace } = result;
  if (trace?.states.length === 1) return tellInitial(result, telling);
  const isStep = message.startsWith('Action property');
  const code = isStep ? SAYS.actionProperty : SAYS.invariant;
  telling.messages.error(code, `${isStep ? 'Action property' : 'Invariant'} ${property} is violated.`);
  if (trace !== undefined) tellViolating(telling, trace, true);
  return { ...PLAIN, exit: exitOf(code) };
}

/** @param isNext was the last state found when the one before it was expanded? If not, it was being expanded itself */
function tellViolating(telling: Telling, trace: Trace, isNext: boolean): void {
  tellBehaviour(telling, trace, isNext);
  telling.again.follow(trace.states.map(({ values }) => values));
  telling.onTrace(trace, true);
}

/**
 * TLC keeps fingerprints only, so it takes the steps to the state before the one that it was expanding, and then the others while it tells them.
 * @param more what comes after its states
 */
function tellBehaviour({ messages, behaviours, again }: Telling, trace: Trace, isNext: boolean, more: () => void = () => {}): void {
  const states = trace.states.map(({ values }) => values);
  const last = states.length - (isNext ? 2 : 1);
  again.follow(states.slice(0, Math.max(0, last)));
  messages.error(SAYS.behaviour, 'The behavior up to this point is:');
  behaviours.tell(trace, (i) => {
    const [before, state] = [states[i - 1], states[i]];
    if (i >= last && before !== undefined && state !== undefined) again.step(before, state);
  });
  more();
}

function tellSuccess({ collisionProbability, closest }: CheckResult, messages: Messages): void {
  const chance = collisionProbability === 0 ? '0.0' : collisionProbability.toPrecision(2);
  const shown = collisionProbability >= 0.001 || collisionProbability === 0 ? chance : exponential(collisionProbability);
  const text = [
    'Model checking completed. No error has been found.',
    '  Estimates of the probability that TLC did not check all reachable states',
    '  because two distinct states had the same fingerprint:',
    `  calculated (optimistic):  val = ${shown}`,
    ...(closest === undefined ? [] : [`  based on the actual fingerprints:  val = ${exponential(1 / closest)}`]),
  ];
  messages.say(SAYS.success, text.join('\n'));
}

function exponential(n: number): string {
  return n.toExponential(1).toUpperCase().replace('E+', 'E');
}

/** An assumption or a postcondition. @returns the exit code */
export function tellFormula({ property = '', message = '', error }: CheckResult, model: Model, messages: Messages): number {
  const isPost = message.startsWith('Postcondition');
  const x = (isPost ? model.postconditions : model.assumes).find(({ name }) => name === property)?.x;
  const op = x?.k === 'call' && x.op.k === 'op' && x.op.body !== undefined ? x.op : model.module.lookup(property);
  const loc = isPost && op?.k === 'op' ? op.body?.loc : x?.loc;
  const place = loc === undefined ? property : placeOf(loc);
  const what = isPost ? `ostcondition ${property} at ${place}` : `ssumption ${place}`;
  if (error === undefined)
    messages.error(isPost ? SAYS.postconditionFalse : SAYS.assumptionFalse, `${isPost ? 'P' : 'A'}${what} is false.`);
  else {
    const { code, text } = x === undefined ? wordsOf(error) : saidBy(thrownOf(model, x), error);
    const failed = `Evaluating ${isPost ? 'p' : 'a'}${what} failed.\n${messages.within(code, text)}`;
    messages.error(isPost ? SAYS.postconditionFailed : SAYS.assumptionFailed, failed);
  }
  return EXIT.assumption;
}

/** A violation by an initial state, whose behaviour is that state. */
function tellInitial(
  { property = '', message = '', trace }: Pick<CheckResult, 'property' | 'message' | 'trace'>,
  { model, messages, behaviours, onTrace }: Telling,
): Ending {
  const isProperty = message.startsWith('Property');
  const code = isProperty ? SAYS.propertyInitial : SAYS.invariantInitial;
  const shown = trace && aliased(model, trace);
  const state = shown === undefined ? '' : behaviours.text(shown.variables, shown.states[0]?.values ?? []);
  messages.error(code, `${isProperty ? 'Property' : 'Invariant'} ${property} is violated by the initial state:\n${state}`);
  if (trace !== undefined) onTrace(trace, true);
  return { exit: exitOf(code), hasSummary: false, hasDegrees: false };
}

/** An error of evaluation: what TLC says of it depends on what was being evaluated. */
function tellFailure({ trace, generated, otherError }: CheckResult, error: TlaError, telling: Telling): Ending {
  const { model, messages, behaviours, again } = telling;
  if (/nested too deeply/.test(error.message)) {
    const exit = tellTooDeep(messages);
    if (trace === undefined) return { ...PLAIN, exit: tellNoPlaces(messages) };
    tellBehaviour(telling, trace, false);
    return { ...PLAIN, exit };
  }
  const failure = whereOf(model, trace?.states.map(({ values }) => values) ?? []);
  const isInitial = (trace === undefined || trace.states.length === 1) && failure?.of !== 'next' && failure?.state?.action === undefined;
  const isOfStep = isInitial || failure === undefined || failure.of === 'next';
  if (behaviours.isRandom && isOfStep && !isUnfinished(failure)) return tellFailedWalk(trace, saidBy(failure?.thrown, error), telling);
  if (trace === undefined || (isInitial && generated > 0 && failure?.state !== undefined)) return tellFailedStart(error, failure, telling);
  // What is no part of a step was asked by a temporal property.
  if (failure === undefined && model.liveness.length > 0) return tellFailedProperty(trace, error, telling);
  const isIncomplete = isUnfinished(failure);
  const worded = isIncomplete ? incomplete(failure.state, telling) : saidBy(failure?.thrown, error);
  const said = saidOf(worded, failure, messages);
  messages.error(said.code, said.text);
  tellFailing(trace, failure, telling);
  if (isIncomplete) telling.onTrace(trace, true);
  if (failure?.of === 'invariant') again.all(trace.states.at(-2)?.values);
  if (failure?.of === 'invariant' && otherError !== undefined) return tellOther(otherError, telling);
  if (isIncomplete || failure?.of === 'invariant') return { exit: exitOf(said.code), hasSummary: true, hasDegrees: !isIncomplete };
  if (failure !== undefined) tellPlaces(failure, trace.states.at(-1)?.values, telling);
  return { ...PLAIN, exit: exitOfPlaces(failure, worded) };
}

/** Has a step left variables without a value? */
function isUnfinished(failure: Failure | undefined): failure is Failure & { readonly state: NonNullable<Failure['state']> } {
  return failure?.state !== undefined && failure.thrown === undefined;
}

/** In a random behaviour, TLC does not foresee that a step has no value, and looks for no place. */
function tellFailedWalk(trace: Trace | undefined, { code, text }: Worded, telling: Telling): Ending {
  telling.messages.error(SAYS.general, unexpected(text, code === SAYS.general ? undefined : 'tlc2.tool.EvalException'));
  if (trace !== undefined) tellBehaviour(telling, trace, false);
  return { exit: exitOf(SAYS.general), hasSummary: code !== SAYS.general, hasDegrees: false };
}

/** TLC asks what temporal properties need of a state when it comes to the one before. */
function tellFailedProperty(trace: Trace, error: TlaError, telling: Telling): Ending {
  const { model, messages } = telling;
  const failure = patient(() => failureInProperties(model, trace.states.at(-1)?.values));
  const places = failure?.places ?? (error.loc === undefined ? [] : [error.loc]);
  const said = saidOf(saidBy(failure?.thrown, error), failure, messages);
  messages.error(SAYS.nestedExpression, nestedText(places));
  messages.error(said.code, said.text);
  tellBehaviour(telling, { ...trace, states: trace.states.length > 1 ? trace.states.slice(0, -1) : trace.states }, false);
  return { exit: exitOf(SAYS.general), hasSummary: true, hasDegrees: true };
}

/** The words for an error: those of TLC's own evaluation, where that fails, too. */
function saidBy(thrown: Failure['thrown'], error: TlaError): Worded {
  return thrown === undefined ? wordsOf(error) : { code: thrown.code, text: thrown.message };
}

/** Once it has looked for the place, TLC ends with what came up then. */
function exitOfPlaces(failure: Failure | undefined, { code }: Worded): number {
  return exitOf(code === SAYS.general || failure?.thrown?.through.length !== 0 ? SAYS.nestedExpression : code);
}

/** The behaviour up to an error of evaluation. Where the last state has led nowhere so far, TLC takes it for a deadlock, too, and says nothing of that. */
function tellFailing(trace: Trace, failure: Failure | undefined, telling: Telling): void {
  const { model, messages, behaviours, again, onTrace } = telling;
  const { of, state } = failure ?? {};
  const states = trace.states.map(({ values }) => values);
  const last = states.at(-1) ?? [];
  const isNext = of !== undefined && of !== 'next' && state === undefined;
  tellBehaviour(telling, trace, isNext, () => {
    // To show a state TLC looks for its fingerprint.
    if (state === undefined || of === 'fingerprint') return;
    const next = state.values.map((value, v) => (value && patient(() => orUndefined(() => idOf(model.heap, value)))) ?? last[v] ?? 0);
    again.step(last, next);
    messages.state(states.length + 1, `${behaviours.step(state.action)}\n${behaviours.written(state.values)}`);
  });
  const { run } = model;
  if (of !== 'next' || state !== undefined || !run.options.checkDeadlock || run.aside(() => again.all(last)) > 0) return;
  again.follow(states);
  onTrace(trace, false);
}

/** What failed when TLC looked for the place of the first error. */
function tellOther({ error, trace, isOfAction }: NonNullable<CheckResult['otherError']>, telling: Telling): Ending {
  const model = isOfAction ? { ...telling.model, invariants: [] } : telling.model;
  const failure = whereOf(model, trace?.states.map(({ values }) => values) ?? []);
  if (failure !== undefined) tellError(failure, telling.messages);
  return { ...PLAIN, exit: exitOfPlaces(failure, saidBy(failure?.thrown, error)) };
}

/** The expressions around an error. @param now the state that the step is from */
function tellPlaces(failure: Failure, now: readonly number[] | undefined, { model, messages, again }: Telling): void {
  if (failure.thrown === undefined) return;
  again.all(now);
  // After a step that fails TLC still asks what temporal properties need of the state. Where that fails, too, it names the places around it.
  const isAsked = failure.of === 'next' && failure.state === undefined && model.liveness.length > 0;
  const places = isAsked ? patient(() => failureInProperties(model, now))?.places : undefined;
  tellError({ ...failure, places: places ?? failure.places }, messages);
}

function tellError({ places, thrown }: Failure, messages: Messages): void {
  if (thrown === undefined || thrown.through.length === 0) return messages.error(SAYS.nestedExpression, nestedText(places));
  // TLC takes an error that leaves a value for one of its fingerprint.
  const trace = [...new Set(thrown.through)].map((loc, n) => `${n}) ${placeOf(loc)}\n`).reverse();
  const text = `TLC was unable to fingerprint.\n\nFingerprint Stack Trace:\n${places.length === 0 ? trace.join('') : stackText(places)}\nReason:\n${thrown.message}`;
  messages.error(SAYS.fingerprint, text);
}

const whereOf = (model: Model, states: readonly (readonly number[])[]): Failure | undefined => patient(() => failureIn(model, states));
const thrownOf = (model: Model, x: X): Failure['thrown'] => patient(() => failureOf(model, x));

/** The place is looked for by evaluating everything once more, which may take too long. */
function patient<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

function saidOf({ code, text }: Worded, failure: Failure | undefined, messages: Messages): Worded {
  switch (failure?.of) {
    case 'invariant':
      return { code: SAYS.invariantFailed, text: `Evaluating invariant ${failure.name} failed.\n${messages.within(code, text)}` };
    case 'action property':
      return {
        code: SAYS.actionPropertyFailed,
        text: `Evaluating action property ${failure.name} failed.\n${messages.within(code, text)}`,
      };
    default:
      return code === SAYS.general ? { code, text: unexpected(text) } : { code, text };
  }
}

function incomplete({ action, values }: NonNullable<Failure['state']>, { model, behaviours }: Telling): Worded {
  const missing = model.module.variables.filter((_, v) => values[v] === undefined).map(({ name }) => name);
  const are = missing.length === 1 ? 'variable is' : 'variables are';
  const isAlone = action === undefined || behaviours.hasOneAction();
  const by = isAlone ? 'the next-state action' : `action ${action.name} of the next-state relation`;
  return {
    code: SAYS.incompleteNext,
    text: `Successor state is not completely specified by ${by}. The following ${are} not defined: ${missing.join(', ')}.\n`,
  };
}

/** An error in the initial predicate, or of what is evaluated of an initial state. */
function tellFailedStart(error: TlaError, failure: Failure | undefined, telling: Telling): Ending {
  const { messages, behaviours } = telling;
  const { code, text } = saidBy(failure?.thrown, error);
  const isIncomplete = error.message.startsWith('The initial state is not completely specified');
  const said = isIncomplete ? 'current state is not a legal state' : messages.within(code, text);
  const { state } = failure ?? {};
  // Of what operators of modules throw, TLC does not know in which state it was.
  if (state === undefined || (code !== SAYS.general && !isIncomplete)) messages.error(SAYS.general, said);
  else {
    const shown = textOf(() => behaviours.written(state.values));
    if (shown instanceof Thrown) {
      // A state that cannot be written ends the run.
      messages.error(SAYS.general, unexpected(shown.message));
      return { exit: exitOf(SAYS.general), hasSummary: false, hasDegrees: false };
    }
    messages.error(SAYS.initialState, `${said}\nWhile working on the initial state:\n${shown}`);
  }
  if (isIncomplete) return { exit: exitOf(SAYS.initialState), hasSummary: false, hasDegrees: false };
  if (failure !== undefined) tellPlaces(failure, undefined, telling);
  return { ...PLAIN, exit: exitOf(SAYS.nestedExpression) };
}

function textOf(write: () => string): string | Thrown {
  try {
    return write();
  } catch (error) {
    if (error instanceof Thrown) return error;
    throw error;
  }
}

/** TLC's stack has an end, too. @returns the exit code */
export function tellTooDeep(messages: Messages): number {
  messages.error(SAYS.stackOverflow, TOO_DEEP);
  return exitOf(SAYS.stackOverflow);
}

/** Of an initial state TLC looks for the place of every error, and has none of this one. @returns the exit code */
export function tellNoPlaces(messages: Messages): number {
  messages.error(SAYS.nestedExpression, nestedText([]));
  return exitOf(SAYS.nestedExpression);
}

/** How far a search has come. */
export interface Counts {
  readonly depth: number;
  readonly generated: number;
  readonly distinct: number;
  readonly queue: number;
}

/** @param minutes since these numbers began to grow; undefined: no rates are said */
export function progressText({ depth, generated, distinct, queue }: Counts, minutes?: number): string {
  const show = (n: number): string => Math.floor(n).toLocaleString('en-US');
  const rate = (n: number, unit: string): string => (minutes === undefined ? '' : ` (${show(n / Math.max(minutes, 1e-5))} ${unit}/min)`);
  const states = `${show(generated)} states generated${rate(generated, 's')}, ${show(distinct)} distinct states found${rate(distinct, 'ds')}`;
  return `Progress(${depth}) at ${moment()}: ${states}, ${show(queue)} states left on queue.`;
}

/** The numbers of a search that has ended. */
export function tellSummary(counts: Counts, degrees: CheckResult['degrees'], minutes: number, messages: Messages): void {
  const { generated, distinct, queue } = counts;
  const depth = Math.max(1, counts.depth);
  messages.tell(SAYS.progress, progressText({ ...counts, depth }, minutes));
  messages.say(SAYS.stats, `${generated} states generated, ${distinct} distinct states found, ${queue} states left on queue.`);
  messages.say(SAYS.depth, `The depth of the complete state graph search is ${generated === 0 ? 0 : depth}.`);
  if (degrees !== undefined && generated > 0) messages.say(SAYS.degrees, degreesText(degrees));
}

function degreesText(degrees: ReadonlyMap<number, number>): string {
  const sorted = [...degrees].sort(([a], [b]) => a - b);
  const states = sorted.reduce((sum, [, count]) => sum + count, 0);
  const mean = sorted.reduce((sum, [degree, count]) => sum + degree * count, 0) / Math.max(states, 1);
  let below = 0;
  const [most] = sorted.find(([, count]) => {
    below += count;
    return below > Math.floor(states * 0.95);
  }) ?? [0];
  const [least, largest] = [sorted[0]?.[0] ?? 0, sorted.at(-1)?.[0] ?? 0];
  return `The average outdegree of the complete state graph is ${Math.round(mean)} (minimum is ${least}, the maximum ${largest} and the 95th percentile is ${most}).`;
}
