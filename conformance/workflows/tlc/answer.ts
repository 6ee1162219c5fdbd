/** Prints the verdict of a search, and returns TLC's exit code for it. */
import {
  aliased,
  type CheckResult,
  type Failure,
  failureIn,
  isInitialSet,
  isViolatedByCycles,
  type Model,
  placeOf,
  spanOf,
  type TlaError,
  type Trace,
} from '../../checker/index.ts';
import { EXIT } from '../../cli/shared/host.ts';
import type { Behaviours } from './behaviour.ts';
import { CODE, evaluationCode, exitOf } from './codes.ts';
import { located, type Messages } from './messages.ts';

/** Everything that is needed to print a verdict. */
export interface Telling {
  readonly model: Model;
  readonly messages: Messages;
  readonly behaviours: Behaviours;
  /** Called after a trace is printed. @param isSaved whether `-dumpTrace` applies to it */
  readonly onTrace: (trace: Trace, isSaved?: boolean) => void;
}

/** How a run ends. */
interface Ending {
  readonly exit: number;
  /** The statistics that follow the verdict. `all` adds the outdegree to the counts. */
  readonly summary: 'none' | 'counts' | 'all';
}

const ending = (code: number, summary: Ending['summary'] = 'counts'): Ending => ({ exit: exitOf(code), summary });

export function tellVerdict(result: CheckResult, telling: Telling): Ending {
  const { model, messages } = telling;
  const { verdict, property = '', message = '', trace, error } = result;
  switch (verdict) {
    case 'ok':
      if (result.complete) tellSuccess(result, messages);
      return { exit: EXIT.ok, summary: 'all' };
    case 'assumption':
      tellFormula(result, model, messages);
      return ending(CODE.assumptionFalse, message.startsWith('Postcondition') && result.generated > 0 ? 'counts' : 'none');
    case 'deadlock':
      messages.error(CODE.deadlock, 'Deadlock reached.');
      if (trace !== undefined) tellCounterexample(trace, telling);
      if (result.besides !== undefined) tellTemporalViolation(result.besides, telling);
      return ending(CODE.deadlock);
    case 'safety':
    case 'liveness':
      if (verdict === 'safety' && !model.liveness.some(({ name }) => name === property)) return tellViolation(result, telling);
      tellTemporalViolation(result, telling);
      // If a finite trace violates a temporal property, TLC exits as it does for an invariant.
      return ending(verdict === 'safety' ? CODE.invariant : CODE.temporal);
    case 'incomplete':
      messages.error(CODE.general, message);
      return { exit: EXIT.incomplete, summary: 'counts' };
    case 'error':
      if (error !== undefined) return tellFailure(result, error, telling);
      messages.error(CODE.general, message);
      return ending(CODE.general);
  }
}

function tellSuccess({ collisionProbability: chance, closest }: CheckResult, messages: Messages): void {
  const exponential = (n: number): string => n.toExponential(1).toUpperCase().replace('E+', 'E');
  const shown = chance === 0 ? '0.0' : chance >= 0.001 ? chance.toPrecision(2) : exponential(chance);
  const lines = [
    'Model checking completed. No error has been found.',
    '  A state is missed if its fingerprint collides with that of another state.',
    '  The chance of a collision in this run:',
    `  calculated (optimistic):  val = ${shown}`,
    ...(closest === undefined ? [] : [`  based on the actual fingerprints:  val = ${exponential(1 / closest)}`]),
  ];
  messages.say(CODE.success, lines.join('\n'));
}

/** Prints an assumption or postcondition that is false or cannot be evaluated. */
export function tellFormula({ property = '', message = '', error }: CheckResult, model: Model, messages: Messages): void {
  const isPost = message.startsWith('Postcondition');
  const x = (isPost ? model.postconditions : model.assumes).find(({ name }) => name === property)?.x;
  const op = x?.k === 'call' && x.op.k === 'op' && x.op.body !== undefined ? x.op : model.module.lookup(property);
  const loc = isPost && op?.k === 'op' ? op.body?.loc : x?.loc;
  const place = loc === undefined ? property : placeOf(loc);
  const formula = isPost ? `ostcondition ${property} at ${place}` : `ssumption ${place}`;
  if (error === undefined)
    return messages.error(isPost ? CODE.postconditionFalse : CODE.assumptionFalse, `${isPost ? 'P' : 'A'}${formula} is false.`);
  // The first line already locates the whole formula.
  const cause = error.loc === x?.loc ? messages.within(evaluationCode(error), error.message) : nested(error, messages);
  const text = `Evaluating ${isPost ? 'p' : 'a'}${formula} failed.\n${cause}`;
  messages.error(isPost ? CODE.postconditionFailed : CODE.assumptionFailed, text);
}

/** Prints a violated invariant or action property. */
export function tellViolation(violation: Pick<CheckResult, 'property' | 'message' | 'trace'>, telling: Telling): Ending {
  const { property = '', message = '', trace } = violation;
  const { model, messages, behaviours } = telling;
  if (trace?.states.length === 1) {
    const [kind, code] = message.startsWith('Property') ? ['Property', CODE.propertyInitial] : ['Invariant', CODE.invariantInitial];
    const { variables, states } = aliased(model, trace);
    messages.error(code, `${kind} ${property} is violated by the initial state:\n${behaviours.text(states[0]?.values ?? [], variables)}`);
    telling.onTrace(trace);
    return ending(code, 'none');
  }
  const [kind, code] = message.startsWith('Action property') ? ['Action property', CODE.actionProperty] : ['Invariant', CODE.invariant];
  messages.error(code, `${kind} ${property} is violated.`);
  if (trace !== undefined) tellCounterexample(trace, telling);
  return ending(code);
}

function tellTemporalViolation(violation: Pick<CheckResult, 'property' | 'properties' | 'trace'>, telling: Telling): void {
  const { property = '', properties = [property], trace } = violation;
  const { messages, behaviours, model } = telling;
  const names = new Intl.ListFormat('en').format(properties);
  messages.error(CODE.temporal, `Temporal ${properties.length > 1 ? `properties ${names} were` : `property ${names} was`} violated.\n`);
  messages.error(CODE.counterexample, 'The following behavior constitutes a counter-example:\n');
  if (trace === undefined) return;
  behaviours.tell(trace);
  if (trace.loop !== undefined && trace.back === undefined && model.fairness.length === 0 && isViolatedByCycles(model, property)) {
    const [code, advice] =
      model.vars === undefined ? [CODE.noSpecification, 'Replace INIT and NEXT by a SPECIFICATION with'] : [CODE.noFairness, 'Add'];
    messages.warn(code, `Without fairness, a behaviour may stutter forever. ${advice} a condition such as WF_vars(Next).`);
  }
  telling.onTrace(trace);
}

function tellCounterexample(trace: Trace, telling: Telling): void {
  tellTrace(trace, telling);
  telling.onTrace(trace);
}

function tellTrace(trace: Trace, { messages, behaviours }: Telling): void {
  messages.error(CODE.behaviour, 'The behavior up to this point is:');
  behaviours.tell(trace);
}

/** Prints an evaluation error. The message code and the exit code depend on the kind of formula that failed. */
function tellFailure({ trace, otherError }: CheckResult, error: TlaError, telling: Telling): Ending {
  const { model, messages, behaviours } = telling;
  const tell = (code: number, text: string): void => {
    messages.error(code, text);
    if (trace !== undefined) tellTrace(trace, telling);
  };
  if (/nested too deeply/.test(error.message)) {
    tell(CODE.stackOverflow, located(error));
    return ending(trace === undefined ? CODE.nestedExpression : CODE.stackOverflow);
  }
  if (/^The initial predicate gives no value/.test(error.message)) {
    tell(CODE.initialState, located(error));
    return ending(CODE.initialState, 'none');
  }
  if (trace !== undefined && /^The action \S+ gives no next value/.test(error.message)) {
    messages.error(CODE.notSpecifiedNext, located(error));
    tellCounterexample(trace, telling);
    return ending(CODE.notSpecifiedNext);
  }
  const code = evaluationCode(error);
  const failure = failureIn(model, trace);
  const { kind, name, state } = failure ?? {};
  const isInitial = trace === undefined || (state !== undefined && state.action === undefined);
  if (behaviours.mode === 'simulation' && (isInitial || kind === undefined || kind === 'action')) {
    tell(CODE.general, located(error));
    return ending(CODE.general, code === CODE.general ? 'none' : 'counts');
  }
  // TLC sorts a set only when it prints the failing state, so incomparable elements end its run with the general code.
  if (isInitial && error.message.startsWith('Cannot compare') && isInitialSet(model, error.loc)) {
    tell(CODE.general, located(error));
    return ending(CODE.general, 'none');
  }
  if (isInitial) {
    const shown = state === undefined ? '' : `\nWhile working on the initial state:\n${behaviours.text(state.values)}`;
    messages.error(state !== undefined && code === CODE.general ? CODE.initialState : CODE.general, nested(error, messages) + shown);
    tellLocation(error, messages);
    return ending(CODE.nestedExpression);
  }
  // No step fails, so the error is in a temporal formula.
  if (kind === undefined && model.liveness.length > 0) {
    tellLocation(error, messages);
    tell(code, located(error));
    return ending(CODE.general, 'all');
  }
  if (kind === 'invariant' || kind === 'action property')
    tell(
      kind === 'invariant' ? CODE.invariantFailed : CODE.actionPropertyFailed,
      `Evaluating ${kind} ${name} failed.\n${nested(error, messages)}`,
    );
  else tell(code, located(error));
  tellFailedState(trace, state, telling);
  // TLC also counts a state without successors as a deadlock, and so evaluates the postconditions.
  if (failure?.isDeadEnd === true && model.run.options.checkDeadlock) telling.onTrace(trace, false);
  // After an invariant fails, TLC visits the other successors too, and an error among them decides the exit code.
  const last = kind === 'invariant' ? otherError?.error : error;
  if (last === undefined) return ending(CODE.invariantFailed, 'all');
  tellLocation(last, messages);
  return ending(evaluationCode(last) === CODE.general ? CODE.nestedExpression : evaluationCode(last));
}

/** Appends the state in which a formula failed to the printed trace. */
function tellFailedState(trace: Trace, state: Failure['state'], { messages, behaviours }: Telling): void {
  if (state !== undefined) messages.state(trace.states.length + 1, `${behaviours.step(state.action)}\n${behaviours.text(state.values)}`);
}

function nested(error: TlaError, messages: Messages): string {
  return messages.within(evaluationCode(error), located(error));
}

/** Prints the location of an error as a stack trace with one entry, which is where editors look for it. */
function tellLocation({ loc }: TlaError, messages: Messages): void {
  if (loc === undefined) return;
  const { line, col, endLine, endCol, module } = spanOf(loc);
  const entry = `0. Line ${line}, column ${col} to line ${endLine}, column ${endCol} in ${module}`;
  messages.error(CODE.nestedExpression, `The evaluation failed in this expression:\n${entry}\n\n`);
}
