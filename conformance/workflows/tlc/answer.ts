/** Prints the verdict of a search, and returns TLC's exit code for it. */

import {
  aliased,
  type CheckResult,
  failureIn,
  isInitialSet,
  isViolatedByCycles,
  type Model,
  spanOf,
  type TlaError,
  type Trace,
  tlcLocation,
} from '../../checker/index.ts';
import type { ReadModel } from '../../engines/index.ts';
import type { Behaviours } from './behaviour.ts';
import { CODE, evaluationCode, exitOf } from './codes.ts';
import { located, type Messages } from './messages.ts';
import type { TlcCommand } from './options.ts';
import { writeTrace } from './trace-files.ts';

export interface TlcIo {
  readonly cwd: string;
  out(text: string): void;
  interrupted(): boolean;
}

/** A loaded model, with the settings and the printers of the run. */
export interface TlcRun extends ReadModel {
  readonly io: TlcIo;
  readonly command: TlcCommand;
  readonly messages: Messages;
  readonly behaviours: Behaviours;
  /** The options that every kind of search passes to the engine. */
  readonly options: {
    readonly seed: number;
    readonly checkDeadlock?: boolean;
    readonly onPrint: (text: string) => void;
  };
  /** Whether the time limit of `-Dtlc2.TLC.stopAfter` has passed. */
  readonly isLate: () => boolean;
  /** Called after a counterexample is printed and saved. */
  readonly onTrace?: (trace: Trace) => void;
}

/** TLC has no exit code for an incomplete search, so this is the code of `lockstep check`. */
const EXIT_INCOMPLETE = 21;

/** How a run ends. */
interface Ending {
  readonly exit: number;
  /** The statistics that follow the verdict. `all` adds the outdegree to the counts. */
  readonly summary: 'none' | 'counts' | 'all';
}

const ending = (code: number, summary: Ending['summary'] = 'counts'): Ending => ({
  exit: exitOf(code),
  summary,
});

export function tellVerdict(result: CheckResult, run: TlcRun): Ending {
  const { model, messages } = run;
  const { verdict, property = '', message = '', trace, error } = result;
  switch (verdict) {
    case 'ok':
      if (result.complete) tellSuccess(result, messages);
      return { exit: 0, summary: 'all' };
    case 'assumption':
      tellFormula(result, model, messages);
      return ending(
        CODE.assumptionFalse,
        message.startsWith('Postcondition') && result.generated > 0 ? 'counts' : 'none',
      );
    case 'deadlock':
      messages.error(CODE.deadlock, 'Deadlock reached.');
      if (trace !== undefined) tellCounterexample(trace, run);
      if (result.besides !== undefined) tellTemporalViolation(result.besides, run);
      return ending(CODE.deadlock);
    case 'safety':
    case 'liveness':
      if (verdict === 'safety' && !model.liveness.some(({ name }) => name === property))
        return tellViolation(result, run);
      tellTemporalViolation(result, run);
      // If a finite trace violates a temporal property, TLC exits as it does for an invariant.
      return ending(verdict === 'safety' ? CODE.invariant : CODE.temporal);
    case 'incomplete':
      messages.error(CODE.general, message);
      return { exit: EXIT_INCOMPLETE, summary: 'counts' };
    case 'error':
      if (error !== undefined) return tellFailure(result, error, run);
      messages.error(CODE.general, message);
      return ending(CODE.general);
  }
}

function tellSuccess(
  { collisionProbability: chance, closest }: CheckResult,
  messages: Messages,
): void {
  const exponential = (n: number): string => n.toExponential(1).toUpperCase().replace('E+', 'E');
  const shown =
    chance === 0 ? '0.0' : chance >= 0.001 ? chance.toPrecision(2) : exponential(chance);
  const lines = [
    'Model checking completed. No error has been found.',
    '  A state is missed if its fingerprint collides with that of another state.',
    '  The chance of a collision in this run:',
    `  calculated (optimistic):  val = ${shown}`,
    ...(closest === undefined
      ? []
      : [`  based on the actual fingerprints:  val = ${exponential(1 / closest)}`]),
  ];
  messages.say(CODE.success, lines.join('\n'));
}

/** Prints an assumption or postcondition that is false or cannot be evaluated. */
export function tellFormula(
  { property = '', message = '', error }: CheckResult,
  model: Model,
  messages: Messages,
): void {
  const isPost = message.startsWith('Postcondition');
  const x = (isPost ? model.postconditions : model.assumes).find(
    ({ name }) => name === property,
  )?.x;
  const op =
    x?.k === 'call' && x.op.k === 'op' && x.op.body !== undefined
      ? x.op
      : model.module.lookup(property);
  const loc = isPost && op?.k === 'op' ? op.body?.loc : x?.loc;
  const place = loc === undefined ? property : tlcLocation(loc);
  const [title, falseCode, failedCode] = isPost
    ? ['Postcondition', CODE.postconditionFalse, CODE.postconditionFailed]
    : ['Assumption', CODE.assumptionFalse, CODE.assumptionFailed];
  const formula = isPost ? `${property} at ${place}` : place;
  if (error === undefined) return messages.error(falseCode, `${title} ${formula} is false.`);
  // The first line already locates the whole formula.
  const cause =
    error.loc === x?.loc
      ? messages.within(evaluationCode(error), error.message)
      : nested(error, messages);
  messages.error(failedCode, `Evaluating ${title.toLowerCase()} ${formula} failed.\n${cause}`);
}

/** Prints a violated invariant or action property. */
export function tellViolation(
  violation: Pick<CheckResult, 'property' | 'message' | 'trace'>,
  run: TlcRun,
): Ending {
  const { property = '', message = '', trace } = violation;
  const { model, messages, behaviours } = run;
  if (trace?.states.length === 1) {
    const [kind, code] = message.startsWith('Property')
      ? ['Property', CODE.propertyInitial]
      : ['Invariant', CODE.invariantInitial];
    const { variables, states } = aliased(model, trace);
    messages.error(
      code,
      `${kind} ${property} is violated by the initial state:\n${behaviours.text(states[0]?.values ?? [], variables)}`,
    );
    saveTrace(trace, run);
    return ending(code, 'none');
  }
  const [kind, code] = message.startsWith('Action property')
    ? ['Action property', CODE.actionProperty]
    : ['Invariant', CODE.invariant];
  messages.error(code, `${kind} ${property} is violated.`);
  if (trace !== undefined) tellCounterexample(trace, run);
  return ending(code);
}

function tellTemporalViolation(
  violation: Pick<CheckResult, 'property' | 'properties' | 'trace'>,
  run: TlcRun,
): void {
  const { property = '', properties = [property], trace } = violation;
  const { messages, behaviours, model } = run;
  const names = new Intl.ListFormat('en').format(properties);
  messages.error(
    CODE.temporal,
    `Temporal ${properties.length > 1 ? `properties ${names} were` : `property ${names} was`} violated.\n`,
  );
  messages.error(CODE.counterexample, 'The following behavior constitutes a counter-example:\n');
  if (trace === undefined) return;
  behaviours.tell(trace);
  if (
    trace.loop !== undefined &&
    trace.back === undefined &&
    model.fairness.length === 0 &&
    isViolatedByCycles(model, property)
  ) {
    const [code, advice] =
      model.vars === undefined
        ? [CODE.noSpecification, 'Replace INIT and NEXT by a SPECIFICATION with']
        : [CODE.noFairness, 'Add'];
    messages.warn(
      code,
      `Without fairness, a behaviour may stutter forever. ${advice} a condition such as WF_vars(Next).`,
    );
  }
  saveTrace(trace, run);
}

function tellCounterexample(trace: Trace, run: TlcRun): void {
  tellTrace(trace, run);
  saveTrace(trace, run);
}

function saveTrace(trace: Trace, { io, command, behaviours, messages, onTrace }: TlcRun): void {
  for (const { format, file } of command.traces) {
    writeTrace(io.cwd, file, format, trace, behaviours);
    messages.plain(`"CounterExample written: ${file}"`);
  }
  onTrace?.(trace);
}

function tellTrace(trace: Trace, { messages, behaviours }: TlcRun): void {
  messages.error(CODE.behaviour, 'The behavior up to this point is:');
  behaviours.tell(trace);
}

/** Prints an error in the initial predicate, or in a formula about the given initial state. */
function tellInitialFailure(
  error: TlaError,
  values: readonly number[] | undefined,
  { messages, behaviours }: TlcRun,
): Ending {
  const shown =
    values === undefined ? '' : `\nWhile working on the initial state:\n${behaviours.text(values)}`;
  const isAboutState = values !== undefined && evaluationCode(error) === CODE.general;
  messages.error(isAboutState ? CODE.initialState : CODE.general, nested(error, messages) + shown);
  tellLocation(error, messages);
  return ending(CODE.nestedExpression);
}

/**
 * Prints an evaluation error. The message code and the exit code depend on the kind of formula that
 * failed.
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each of TLC's endings
function tellFailure({ trace, otherError }: CheckResult, error: TlaError, run: TlcRun): Ending {
  const { model, messages, behaviours } = run;
  const tell = (code: number, text: string): void => {
    messages.error(code, text);
    if (trace !== undefined) tellTrace(trace, run);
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
    tellCounterexample(trace, run);
    return ending(CODE.notSpecifiedNext);
  }
  const code = evaluationCode(error);
  const failure = failureIn(model, trace);
  const { kind, name, state } = failure ?? {};
  const isInitial = trace === undefined || (state !== undefined && state.action === undefined);
  if (
    run.command.simulation !== undefined &&
    (isInitial || kind === undefined || kind === 'action')
  ) {
    tell(CODE.general, located(error));
    return ending(CODE.general, code === CODE.general ? 'none' : 'counts');
  }
  // TLC sorts a set only when it prints the failing state, so incomparable elements end its run
  // with the general code.
  if (isInitial && error.message.startsWith('Cannot compare') && isInitialSet(model, error.loc)) {
    tell(CODE.general, located(error));
    return ending(CODE.general, 'none');
  }
  if (isInitial) return tellInitialFailure(error, state?.values, run);
  // No step fails, so the error is in a temporal formula.
  if (kind === undefined && model.liveness.length > 0) {
    tellLocation(error, messages);
    tell(code, located(error));
    return ending(CODE.general, 'all');
  }
  if (kind === 'invariant')
    tell(CODE.invariantFailed, `Evaluating invariant ${name} failed.\n${nested(error, messages)}`);
  else if (kind === 'action property')
    tell(
      CODE.actionPropertyFailed,
      `Evaluating ${kind} ${name} failed.\n${nested(error, messages)}`,
    );
  else tell(code, located(error));
  if (state !== undefined)
    messages.state(
      trace.states.length + 1,
      `${behaviours.step(state.action)}\n${behaviours.text(state.values)}`,
    );
  // TLC also counts a state without successors as a deadlock, and so evaluates the postconditions.
  if (failure?.isDeadEnd === true && model.run.options.checkDeadlock) run.onTrace?.(trace);
  // After an invariant fails, TLC visits the other successors too, and an error among them decides
  // the exit code.
  const last = kind === 'invariant' ? otherError?.error : error;
  if (last === undefined) return ending(CODE.invariantFailed, 'all');
  tellLocation(last, messages);
  return ending(
    evaluationCode(last) === CODE.general ? CODE.nestedExpression : evaluationCode(last),
  );
}

function nested(error: TlaError, messages: Messages): string {
  return messages.within(evaluationCode(error), located(error));
}

/**
 * Prints the location of an error as a stack trace with one entry, which is where editors look for
 * it.
 */
function tellLocation({ loc }: TlaError, messages: Messages): void {
  if (loc === undefined) return;
  const { line, col, endLine, endCol, module } = spanOf(loc);
  const entry = `0. Line ${line}, column ${col} to line ${endLine}, column ${endCol} in ${module}`;
  messages.error(CODE.nestedExpression, `The evaluation failed in this expression:\n${entry}\n\n`);
}
