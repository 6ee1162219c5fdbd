/**
 * Lets Lockstep's own checker test the answer of TLC or Apalache. Both pass some wrong
 * specifications, and Apalache finds violations in some correct ones.
 */
import { dirname } from 'node:path';
import {
  budgetOf,
  checkModel,
  evaluationError,
  follow,
  hasBehaviour,
  type Model,
  TlaError,
  usesRegisters,
} from '../../checker/index.ts';
import { counted } from '../../support/index.ts';
import { type Answer, ENGINE_TITLES, type Question } from '../engine.ts';
import { answerOf } from './answer.ts';
import { prepareToRun } from './load.ts';

/** The search ends at either limit. Neither is a time, so every machine gives the same verdict. */
const MAX_STATES = 10_000;
const MAX_LOOP_ROUNDS = 20_000_000;

const COUNTEREXAMPLES: readonly Answer['verdict'][] = ['safety', 'deadlock', 'liveness'];

/**
 * Follows a counterexample, or makes a short search after a pass. Other answers stay as they are.
 * @param model the model that the engine has checked, whose heap holds the answer's trace; or why
 *   Lockstep cannot load it
 */
export function withSecondOpinion(
  answer: Answer,
  question: Question,
  model: Model | string,
): Answer {
  const { audit = 'sample' } = question;
  if (answer.verdict !== 'ok' && !COUNTEREXAMPLES.includes(answer.verdict)) return answer;
  if (audit === 'off') return unconfirmed(answer, 'the audit is off');
  if (typeof model === 'string') return unconfirmed(answer, model);
  try {
    prepareToRun(model, dirname(question.spec));
    return answer.verdict === 'ok'
      ? afterSearch(answer, question, model)
      : afterFollowing(answer, model, audit);
  } catch (thrown) {
    const error = evaluationError(thrown);
    if (error === undefined) throw thrown;
    return unconfirmed(answer, error.message);
  }
}

function unconfirmed(answer: Answer, why: string): Answer {
  const [reason = ''] = why.split('\n');
  return { ...answer, secondOpinion: { kind: 'none', why: reason } };
}

/** Neither answer may pass for the result, so the verdict is an error. */
function disagreement(answer: Answer, theirs: string, ours: string): Answer {
  const { unchecked: _, bound: __, ...rest } = answer;
  return {
    ...rest,
    verdict: 'error',
    message: `${ENGINE_TITLES[answer.engine]} finds ${theirs}, but Lockstep finds ${ours}`,
    complete: false,
    secondOpinion: { kind: 'disagrees', theirs, ours },
  };
}

/** A violation, as the object of "finds". */
function findingText({
  verdict,
  property,
  trace,
}: Pick<Answer, 'verdict' | 'property' | 'trace'>): string {
  const what = verdict === 'deadlock' ? 'a deadlock' : `a violation of ${property ?? 'a property'}`;
  if (trace === undefined) return what;
  return verdict === 'liveness'
    ? `${what} in an infinite behaviour`
    : `${what} after ${counted(trace.itf.states.length - 1, 'step')}`;
}

function afterFollowing(answer: Answer, model: Model, audit: 'sample' | 'all'): Answer {
  const { verdict, property, trace } = answer;
  if (trace === undefined) return unconfirmed(answer, 'there is no trace that it can read');
  if (model.alias !== undefined) return unconfirmed(answer, 'the trace shows an ALIAS');

  const { vars, loop } = trace.itf;
  const order = model.module.variables.map(({ name }) => vars.indexOf(name));
  if (order.includes(-1)) return unconfirmed(answer, 'the trace lacks a variable');
  const states = trace.itf.states.map(({ values }) => ({
    values: order.flatMap((i) => values[i] ?? []),
  }));
  // Apalache applies an action invariant even to a step that changes nothing. TLA+ never does.
  const [before, last] = states.slice(-2).map(({ values }) => values.join());
  if (verdict === 'safety' && before === last && model.impliedActions.length > 0)
    return unconfirmed(answer, 'the last step changes nothing');

  const followed = follow(model, { verdict, property, trace: { states, loop } }, audit);
  if (followed.kind === 'confirmed') return { ...answer, secondOpinion: { kind: 'followed' } };
  return followed.kind === 'refuted'
    ? disagreement(answer, findingText(answer), `that ${followed.why}`)
    : unconfirmed(answer, followed.why);
}

function afterSearch(answer: Answer, question: Question, whole: Model): Answer {
  const { simulate } = question;
  if (simulate !== undefined && usesRegisters(whole))
    return unconfirmed(answer, 'a search gives other values to TLCGet than a simulation');

  const model = claimedPart(whole, answer, simulate !== undefined);
  const steps = simulate?.depth ?? answer.bound;
  const tooMuchWork = new TlaError('evaluation', 'the states take too much work to compute');
  const result = checkModel(model, {
    maxStates: MAX_STATES,
    maxDepth: steps === undefined ? Infinity : steps + 1,
    checkDeadlock: claims(answer, 'deadlock') && (question.checkDeadlock ?? model.checkDeadlock),
    budget: budgetOf(MAX_LOOP_ROUNDS, tooMuchWork),
    // Learning a layout would search without the budget.
    layout: 'plain',
    audit: question.audit,
    onPrint: () => {},
  });

  const { verdict, error, distinct } = result;
  const isCut = verdict === 'incomplete' || error?.message === tooMuchWork.message;
  if (verdict === 'ok' || isCut)
    return distinct > 0 || (verdict === 'ok' && !hasBehaviour(model))
      ? { ...answer, secondOpinion: { kind: 'searched', states: distinct } }
      : unconfirmed(answer, error?.message ?? 'it finds no initial state');
  if (error !== undefined && error.errorClass !== 'config')
    return unconfirmed(answer, error.message);

  return withOwnFinding(answer, answerOf(result, model), simulate !== undefined);
}

/** Replaces a pass by the violation or the mistake that the search has found. */
function withOwnFinding(
  answer: Answer,
  own: Pick<Answer, 'verdict' | 'property' | 'message' | 'error' | 'trace'>,
  isSample: boolean,
): Answer {
  const { verdict, property, message, error, trace } = own;
  const found: Answer = { ...answer, verdict, property, message, error, trace, complete: false };
  // TLC trusts a SYMMETRY, so a false one is a mistake in the model, and no disagreement.
  if (error !== undefined) return found;
  if (isSample) return { ...found, secondOpinion: { kind: 'found' } };
  const within = answer.bound === undefined ? '' : ` within ${counted(answer.bound, 'step')}`;
  return disagreement(found, `no violation${within}`, findingText(own));
}

function claims({ unchecked = [] }: Answer, check: string): boolean {
  return !unchecked.includes(check);
}

/** Leaves out what the engine has not checked, because that is already a gap. */
function claimedPart(model: Model, answer: Answer, isSimulation: boolean): Model {
  const isClaimed = ({ name }: { readonly name: string }): boolean =>
    claims(answer, `property ${name}`);
  return {
    ...model,
    impliedInits: model.impliedInits.filter(isClaimed),
    liveness: model.liveness.filter(isClaimed),
    // A postcondition is about the engine's own run.
    postconditions: [],
    // A simulation ignores these reductions.
    ...(isSimulation && { symmetry: undefined, view: undefined }),
  };
}
