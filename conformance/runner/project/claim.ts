/**
 * States what a check has shown, and within which bounds. The command and the explorer's playground
 * both use this verdict.
 */

import { type AuditSummary, exitCodeOf, mergeAudits } from '../../checker/index.ts';
import { type Answer, ENGINE_TITLES } from '../../engines/index.ts';
import { counted, EXIT, groupBy, grouped } from '../../support/index.ts';
import { bound, type Fact, fact, finding } from '../notes/notes.ts';
import { type StaleAcceptance, staleNotes } from '../notes/stale.ts';
import { errorVerdict, judge, stoppedVerdict, type Verdict, withFacts } from '../report/verdict.ts';
import { checkGaps, vacuityGaps, vacuityOf } from './check-gaps.ts';
import { type ClosedGap, settled, unfinishedFact } from './evidence.ts';
import { staleComments } from './stale-comments.ts';
import { allowsDeadlock, boundsFact, namesText, type Subject } from './subject.ts';
import { isTaken } from './untaken.ts';

/** Why no search of a model is exhaustive, if `usesChanceOrClock` holds for it. */
export const CHANCE_OR_CLOCK = 'the specification uses random choices or the clock';

/** The verdict of one model, by any engine. */
export function checkVerdict(answer: Answer, subject: Subject): Verdict {
  const { engine, verdict, search, cached } = answer;
  const result = verdict === 'ok' ? passVerdict(answer, subject) : failureVerdict(answer, subject);
  const by = engine === 'embedded' ? '' : `, checked by ${ENGINE_TITLES[engine]}`;
  const hasAudit = engine === 'embedded' && (verdict === 'ok' || result.outcome === 'failed');
  const facts = [
    fact('Model', subject.module + by),
    boundsFact(subject.bounds),
    ...result.facts,
    ...(hasAudit ? [auditFact(search?.audit)] : []),
    secondOpinionFact(answer),
    fact('Cached', cached && 'the result of an earlier run with the same inputs'),
  ];
  return { ...result, facts };
}

/** The field `verdict` of a JSON document. A search that passes may still leave a gap. */
export function verdictWord({ verdict }: Answer, { exitCode }: Verdict): Answer['verdict'] {
  return verdict === 'ok' && exitCode !== EXIT.ok ? 'incomplete' : verdict;
}

/** Says what Lockstep's own checker made of another engine's answer. */
function secondOpinionFact({ engine, verdict, secondOpinion: opinion }: Answer): Fact {
  switch (opinion?.kind) {
    case 'followed':
      return fact('Audited', "the counterexample, by Lockstep's own checker");
    case 'searched':
      return fact('Audited', `${counted(opinion.states, 'state')}, by Lockstep's own checker`);
    case 'found':
      return fact('Audited', "the sample, by Lockstep's own checker, which found the violation");
    case 'disagrees':
      return fact(
        'Compared',
        `${ENGINE_TITLES[engine]} finds ${opinion.theirs}`,
        `Lockstep finds ${opinion.ours}`,
      );
    case 'none':
      // After a pass, this is a gap.
      return bound(
        'Not checked',
        verdict !== 'ok' && `the counterexample, which Lockstep could not follow: ${opinion.why}`,
      );
    case undefined:
      return fact('Audited');
  }
}

/** A verdict names only this many formulas that were not audited. The JSON has all. */
const MAX_UNEVALUATED = 4;

/** Says what the reference interpreter has evaluated again, and what it could not. */
export function auditFact(...runs: readonly (AuditSummary | undefined)[]): Fact {
  const audits = runs.filter((audit) => audit !== undefined);
  if (audits.length === 0) return fact('Audited', 'nothing');

  const { states, unevaluated: open, permuted, symmetricByForm } = mergeAudits(audits);
  const confirmed = runs.length === 1 && runs[0]?.confirmed ? ' and the counterexample' : '';
  const named = open.slice(0, MAX_UNEVALUATED).map(({ name, reason }) => `${name} (${reason})`);
  const more = open.length > named.length ? ` and ${open.length - named.length} more` : '';
  return fact(
    'Audited',
    `${counted(states, 'state')}${confirmed}, by a second interpreter`,
    permuted !== undefined && `the symmetry, in ${counted(permuted, 'state')}`,
    permuted === undefined &&
      symmetricByForm === true &&
      'the symmetry, which no formula can break',
    open.length > 0 && `could not evaluate ${named.join(', ')}${more}`,
  );
}

function passVerdict(answer: Answer, subject: Subject): Verdict {
  const { search, complete, actions = [], unchecked = [] } = answer;
  const isSample = isSimulation(answer, subject);
  const { gaps, closed } = settled(checkGaps(answer, subject), subject.others);
  const never = actions
    .filter((action) => !isTaken(action))
    .map(({ name }) => name)
    .filter((name) => !gaps.some((gap) => gap.of === 'untaken' && gap.name === name));
  const skipped = new Set([
    ...(isSample ? unchecked : []),
    ...(allowsDeadlock(subject) ? ['deadlock'] : []),
  ]);
  const partial = new Set(
    vacuityOf(answer, subject).flatMap(({ property, isPartial, untested }) =>
      isPartial && untested === undefined ? property : [],
    ),
  );
  const notes = [
    ...gaps,
    ...staleNotes(staleInConfig(answer, subject)),
    fact(isSample ? 'Tested' : 'Checked', checksText(answer, subject), extentText(answer, subject)),
    bound('Never taken', search !== undefined && complete && never.join(', ')),
    elsewhereFact(closed),
    limitsFact(answer, subject),
    bound(
      'Not checked',
      [...skipped].join(', '),
      partial.size > 0 && `the parts of ${[...partial].join(', ')} that this model never tests`,
      isSample && 'the states that these behaviours did not reach',
      isSample &&
        (subject.wanted?.properties ?? []).length > 0 &&
        'temporal properties, beyond what these behaviours show',
      !isSample && answer.bound !== undefined && 'longer behaviours',
    ),
    unfinishedFact(subject.others?.unfinished ?? []),
  ];

  const doubt = partialSummary(answer, subject);
  if (doubt !== undefined)
    return judge(notes, { outcome: 'tested', label: 'TESTED', summary: doubt });
  const summary =
    subject.wanted?.behaves === false
      ? 'Checked every assumption within these bounds. All hold, and there is no behaviour to explore.'
      : 'Checked every state within these bounds, and found no violation.';
  return judge(notes, { outcome: 'exhaustive', label: 'OK', summary });
}

/** Only a search of all states shows that an acceptance is not needed. */
export function staleInConfig(answer: Answer, subject: Subject): readonly StaleAcceptance[] {
  const isWhole = answer.verdict === 'ok' && answer.complete && subject.steps === undefined;
  return isWhole && !hasLimits(answer, subject) ? staleComments(answer, subject) : [];
}

/** Names the gaps that other models have closed, and those models. */
function elsewhereFact(closed: readonly ClosedGap[]): Fact {
  const byModels = [...groupBy(closed, ({ by }) => by.join(', '))];
  return fact(
    'Elsewhere',
    ...byModels.map(([by, some]) => `${some.map(({ name }) => name).join(', ')}, in ${by}`),
  );
}

/** Whether the search may miss states. If so, no report may say that it covers all of them. */
export function hasLimits(answer: Answer, subject: Subject): boolean {
  return limitsFact(answer, subject).items.length > 0;
}

/** The reasons why even a search that passes is not exhaustive. */
export function limitsFact(answer: Answer, { isRandom, wanted, steps }: Subject): Fact {
  const { engine, unsound, verdict, complete, message = 'the search ended early' } = answer;
  // A specification can end its own search with TLCSet("exit", TRUE).
  const endedEarly = engine === 'embedded' && verdict === 'ok' && !complete && steps === undefined;
  // TLC's output does not tell whether it has made a random choice.
  const mayBeRandom = engine === 'tlc' && isRandom === undefined;
  return bound(
    'Limits',
    unsound !== undefined && `this version of ${ENGINE_TITLES[engine]} can miss violations`,
    isRandom && CHANCE_OR_CLOCK,
    endedEarly && message,
    wanted === undefined
      ? 'Lockstep cannot parse the configuration, so it cannot tell what was checked'
      : mayBeRandom && 'Lockstep cannot load the model, so it cannot rule out random choices',
  );
}

function isSimulation({ complete }: Answer, { steps }: Subject): boolean {
  return steps !== undefined && !complete;
}

/** The summary of a pass that has not made all requested checks exhaustively, if this is one. */
function partialSummary(answer: Answer, subject: Subject): string | undefined {
  const { runs, bound: length, complete, search, unchecked = [] } = answer;
  const { wanted } = subject;
  if (isSimulation(answer, subject)) {
    const sample = runs === undefined ? 'random walks' : counted(runs, 'random walk');
    return `No violation in ${sample}. This is not exhaustive.`;
  }
  if (wanted === undefined || hasLimits(answer, subject))
    return 'No violation was found. This is not exhaustive, because of the limits above.';
  if (!wanted.behaves) return undefined;

  const isPartial = !complete || unchecked.length > 0 || (search?.vacuous ?? []).length > 0;
  if (checksText(answer, subject) === '')
    return isPartial || vacuityGaps(answer, subject).length > 0
      ? 'No property was checked.'
      : 'No property was checked, because the configuration names no invariant or property.';
  if (length !== undefined)
    return `No violation within ${counted(length, 'step')}. This is not exhaustive.`;
  return isPartial
    ? 'No violation was found. This is not exhaustive, because some checks were left out.'
    : undefined;
}

/** The checks that have passed, such as `invariants A, B; no deadlock`. */
function checksText(answer: Answer, subject: Subject): string {
  const { wanted, deadlock } = subject;
  if (wanted === undefined) return '';
  if (!wanted.behaves)
    return wanted.assumptions
      ? counted(wanted.assumptions.length, 'assumption')
      : 'its assumptions';

  const untested = vacuityGaps(answer, subject).map(({ name }) => name);
  const passed = (kind: string, names: readonly string[], plural?: string): readonly string[] =>
    namesText(
      names.filter((name) => !untested.includes(name) && covers(answer, `${kind} ${name}`)),
      kind,
      plural,
    );
  const invariants = passed('invariant', wanted.invariants);
  // The engines differ in what else they check in a random walk.
  if (isSimulation(answer, subject)) return invariants.join();

  // After a partial search, only the engine's own list tells whether it judged the properties.
  const isJudged = answer.complete || answer.unchecked !== undefined;
  return [
    ...invariants,
    ...(isJudged ? passed('property', wanted.properties, 'properties') : []),
    ...(deadlock && covers(answer, 'deadlock') ? ['no deadlock'] : []),
    ...(isJudged ? passed('postcondition', wanted.postconditions) : []),
  ].join('; ');
}

/** The states or behaviours in which the checks have passed. */
function extentText(answer: Answer, subject: Subject): string {
  const { engine, distinct, depth, bound: length, seed } = answer;
  if (isSimulation(answer, subject)) {
    const seeded = seed === undefined ? '' : ` (seed ${seed})`;
    const states = engine === 'embedded' ? `, ${counted(distinct ?? 0, 'distinct state')}` : '';
    return `behaviours of up to ${counted(subject.steps ?? 0, 'step')}${seeded}${states}`;
  }
  if (subject.wanted?.behaves !== true) return '';
  if (length !== undefined) return `all behaviours of up to ${counted(length, 'step')}`;
  if (distinct === undefined) return '';
  if (subject.isRandom) return `${counted(distinct, 'state')}; another run may reach others`;
  if (hasLimits(answer, subject)) return counted(distinct, 'state');
  return `all ${grouped(distinct)} reachable states${depth === undefined ? '' : `, to depth ${depth}`}`;
}

function failureVerdict(answer: Answer, subject: Subject): Verdict {
  const { verdict, distinct = 0, depth, message, error, search } = answer;
  if (answer.secondOpinion?.kind === 'disagrees') {
    const summary = `${ENGINE_TITLES[answer.engine]} and Lockstep disagree, so one of them is wrong.`;
    return judge([finding('FAILED', 'divergence', summary)]);
  }
  const unknown = unevaluated(answer, subject);
  if (unknown !== undefined) return errorVerdict(unknown, EXIT.assumption);
  if (verdict !== 'incomplete' && verdict !== 'error') {
    const exit = verdict === 'ok' ? 'safety' : verdict;
    return judge([finding('VIOLATED', exit, violationText(answer, subject))]);
  }

  const reached = `${counted(distinct, 'state')}${depth === undefined ? '' : ` to depth ${depth}`}`;
  if (verdict === 'error')
    return withFacts(
      errorVerdict(
        error?.message ?? message ?? 'an error occurred',
        exitCodeOf(error?.errorClass ?? 'evaluation'),
      ),
      fact('Reached', search && `${reached} before the error`),
    );
  return withFacts(
    stoppedVerdict(message ?? 'the search is incomplete'),
    fact('Reached', search && `${reached} without a violation`),
  );
}

function violationText(answer: Answer, subject: Subject): string {
  const { trace, verdict, search, property = 'A property' } = answer;
  const steps = counted((trace?.itf.states.length ?? 1) - 1, 'step');
  const found = subject.steps === undefined ? ', on a shortest path' : ', in a random walk';
  const way = search === undefined ? '' : found;
  const after = trace === undefined && search === undefined ? '' : ` after ${steps}${way}`;

  switch (verdict) {
    case 'assumption': {
      const name = formulaName(answer, subject);
      return `${name.charAt(0).toUpperCase()}${name.slice(1)} does not hold.`;
    }
    case 'deadlock':
      return `A deadlock is reached${after}.`;
    case 'liveness': {
      const shape = search === undefined ? '' : ` ${endingText(trace)}`;
      return `${property} does not hold in an infinite behaviour${shape}.`;
    }
    default:
      return `${property} does not hold${after}.`;
  }
}

/** Describes how a liveness counterexample goes on for ever. */
function endingText(trace: Answer['trace']): string {
  const length = trace?.itf.states.length ?? 1;
  const loop = trace?.itf.loop;
  return trace?.back === undefined || loop === undefined
    ? `that stutters after ${counted(length - 1, 'step')}`
    : `that repeats a cycle of ${counted(length - loop, 'step')}`;
}

/** Whether the verdict `ok` covers a check, which is named as in `Answer.unchecked`. */
export function covers({ unchecked = [] }: Answer, check: string): boolean {
  return !unchecked.includes(check);
}

/** The assumption or postcondition that ended the check, as a noun phrase. */
function formulaName({ property }: Answer, { wanted }: Subject): string {
  if (property === undefined) return 'an assumption';
  if (wanted?.postconditions.includes(property) === true) return `postcondition ${property}`;
  // An assumption without a name is called `assumption 1`.
  return property.startsWith('assumption ') ? property : `assumption ${property}`;
}

/**
 * Names the assumption or postcondition that could not be evaluated, if any. As in TLC, this has
 * the same exit code as a false one.
 */
export function unevaluated(answer: Answer, subject: Subject): string | undefined {
  return answer.verdict === 'assumption' && answer.error !== undefined
    ? `${formulaName(answer, subject)} could not be evaluated`
    : undefined;
}
