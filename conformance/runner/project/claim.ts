/**
 * States what a check has shown, and within which bounds. The command and the explorer's playground
 * both use these sentences.
 */
import {
  type AuditSummary,
  algorithmPlaces,
  formatLoc,
  type Loc,
  mergeAudits,
  type VacuityWarning,
} from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { counted, grouped } from '../../support/index.ts';
import { allowsDeadlock, namesText, type Subject, type Wanted } from './subject.ts';

/** The names of the engines in messages. */
export const ENGINE_TITLES: Readonly<Record<Answer['engine'], string>> = {
  embedded: 'Lockstep',
  tlc: 'TLC',
  apalache: 'Apalache',
};

/**
 * The last line, which states the result, the bounds, and the engine if that is TLC or Apalache.
 */
export function claimText(answer: Answer, subject: Subject): string {
  const outcome =
    answer.verdict === 'ok'
      ? `${successText(answer, subject)}${uncheckedClaim(answer, subject)}${unsoundClaim(answer)}${vacuityClaim(answer)}`
      : failureText(answer, subject);
  const hasVerdict =
    answer.engine === 'embedded' && answer.verdict !== 'error' && answer.verdict !== 'incomplete';
  return [
    outcome,
    subject.bounds,
    hasVerdict && auditText(answer.search?.audit),
    answer.cached && 'From the cache.',
  ]
    .filter(Boolean)
    .join(' ');
}

/** The last line names only this many formulas that were not audited. The JSON has all. */
const MAX_UNEVALUATED = 4;

/** Says what the reference interpreter has evaluated again, and what it could not. */
export function auditText(...runs: readonly (AuditSummary | undefined)[]): string {
  const audits = runs.filter((audit) => audit !== undefined);
  if (audits.length === 0) return 'Not audited.';
  const { states, unevaluated: open } = mergeAudits(audits);
  const confirmed = runs.length === 1 && runs[0]?.confirmed;
  const named = open.slice(0, MAX_UNEVALUATED).map(({ name, reason }) => `${name} (${reason})`);
  const more = open.length > named.length ? ` and ${open.length - named.length} more` : '';
  const except = open.length === 0 ? '' : `; could not evaluate ${named.join(', ')}${more}`;
  return `Audited ${counted(states, 'state')}${confirmed === true ? ' and the counterexample' : ''}${except}.`;
}

function successText(answer: Answer, subject: Subject): string {
  const { distinct, bound, complete, runs, seed } = answer;
  const { module, wanted, steps } = subject;
  const own = answer.engine === 'embedded';
  const by = own ? '' : ` by ${ENGINE_TITLES[answer.engine]}`;
  const proved = answer.unsound === undefined ? 'Proved' : 'No violation';
  if (steps !== undefined && !complete) {
    const length = `of up to ${counted(steps, 'step')}${seed === undefined ? '' : ` (seed ${seed})`}`;
    const many = own
      ? counted(runs ?? 0, 'random behaviour')
      : `${runs === undefined ? 'the' : grouped(runs)} random behaviours`;
    const rest = own ? counted(distinct ?? 0, 'distinct state') : by.trim();
    return `No violation for ${module} in ${many} ${length}, ${rest}. States that they did not reach were not checked.`;
  }
  if (wanted?.behaves === false) {
    const length = wanted.assumptions?.length;
    const assumptions = length === undefined ? 'its assumptions' : counted(length, 'assumption');
    return `${proved} for ${module}${by}: ${assumptions} hold${length === 1 ? 's' : ''}; there is no behaviour to explore.`;
  }
  if (wanted === undefined)
    return `No violation for ${module}${by}. Lockstep cannot parse the configuration, so it cannot tell what was checked.`;
  const vacuous = answer.search?.vacuous ?? [];
  const checked = (kind: string, names: readonly string[]): readonly string[] =>
    names.filter((name) => covers(answer, `${kind} ${name}`));
  const judged = {
    ...wanted,
    invariants: checked('invariant', wanted.invariants),
    properties: checked('property', wanted.properties).filter((name) => !vacuous.includes(name)),
    postconditions: checked('postcondition', wanted.postconditions),
  };
  const claims = claimsOf(
    complete || answer.unchecked !== undefined
      ? judged
      : { ...judged, properties: [], postconditions: [] },
    subject.deadlock && covers(answer, 'deadlock'),
  );
  if (bound !== undefined)
    return `No violation for ${module} within ${counted(bound, 'step')},${by}: ${claims || 'nothing was checked'}.`;
  const depth = answer.depth === undefined ? '' : `, to depth ${answer.depth}`;
  const where =
    distinct === undefined ? '' : `, in all ${grouped(distinct)} reachable states${depth}`;
  const nothing =
    vacuous.length === 0
      ? ''
      : ` Not proved, because there is no fair behaviour: ${vacuous.join(', ')}.`;
  if (claims !== '') return `${proved} for ${module}${by}${where}: ${claims}.${nothing}`;
  const explored = own
    ? `${module}${where.slice(1)}`
    : `${module} with ${ENGINE_TITLES[answer.engine]}${where}`;
  if (nothing !== '' || answer.unchecked !== undefined) return `Explored ${explored}.${nothing}`;
  return `Explored ${explored}, but proved nothing: the configuration names no invariant or property.`;
}

function failureText(answer: Answer, subject: Subject): string {
  const { module, steps: random } = subject;
  const {
    trace,
    verdict,
    distinct = 0,
    depth,
    message = 'the search is incomplete',
    search,
  } = answer;
  const title = ENGINE_TITLES[answer.engine];
  const violated = `Violated for ${module}${search === undefined ? `, by ${title}` : ''}:`;
  const steps = counted((trace?.itf.states.length ?? 1) - 1, 'step');
  const notProved = `Not proved for ${module}${search === undefined ? ` by ${title}` : ''}:`;
  const found = random === undefined ? ', on a shortest path' : ', in a random behaviour';
  const way = search === undefined ? '' : found;
  const after = trace === undefined && search === undefined ? '' : ` after ${steps}${way}`;
  const { property = 'a property' } = answer;
  const reached = `${counted(distinct, 'state')} ${distinct === 1 ? 'was' : 'were'} reached${depth === undefined ? '' : ` to depth ${depth}`}`;
  switch (verdict) {
    case 'assumption': {
      const unknown = unevaluated(answer, subject);
      if (unknown === undefined)
        return `${violated} ${formulaName(answer, subject)} does not hold.`;
      return `${notProved} ${unknown}.`;
    }
    case 'deadlock':
      return `${violated} a state without a successor is reached${after}.`;
    case 'safety':
      return `${violated} ${property} does not hold${after}.`;
    case 'liveness':
      return `${violated} ${property} does not hold in an infinite behaviour${search === undefined ? '' : `, ${steps} and then ${cycleText(trace)}`}.`;
    case 'incomplete':
      return search === undefined
        ? `${notProved} ${message}.`
        : `${notProved} ${message}; ${reached} without a violation.`;
    default:
      return search === undefined
        ? `${notProved} an error occurred.`
        : `${notProved} its evaluation failed; ${reached} before the error.`;
  }
}

/** Describes the part of a liveness counterexample that repeats for ever. */
function cycleText(trace: Answer['trace']): string {
  const loop = trace?.itf.loop;
  if (trace?.back === undefined || loop === undefined) return 'nothing';
  return `a cycle of ${counted(trace.itf.states.length - loop, 'step')}`;
}

/** Whether the verdict `ok` covers a check, which is named as in `Answer.unchecked`. */
export function covers({ unchecked = [] }: Answer, check: string): boolean {
  return !unchecked.includes(check);
}

function uncheckedClaim({ unchecked = [] }: Answer, subject: Subject): string {
  const all = new Set([...unchecked, ...(allowsDeadlock(subject) ? ['deadlock'] : [])]);
  return all.size === 0 ? '' : ` Not checked: ${[...all].join(', ')}.`;
}

function unsoundClaim({ engine, unsound }: Answer): string {
  return unsound === undefined
    ? ''
    : ` Not proved, because this version of ${ENGINE_TITLES[engine]} can miss violations.`;
}

export function claimsOf(wanted: Wanted | undefined, deadlock: boolean): string {
  return [
    ...namesText(wanted?.invariants, 'invariant'),
    ...namesText(wanted?.properties, 'property', 'properties'),
    ...(deadlock ? ['no deadlock'] : []),
    ...namesText(wanted?.postconditions, 'postcondition'),
  ].join('; ');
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

type Warning = Pick<VacuityWarning, 'property' | 'message' | 'parts' | 'isPartial'> & {
  readonly loc: Loc | undefined;
};

const NO_FAIR_BEHAVIOUR = 'no fair behaviour stays within the constraint, so it was never tested';

/**
 * Everything that `--fail-on-vacuity` turns into an error. That includes the properties that hold
 * because there is no fair behaviour.
 */
export function vacuityOf({ verdict, search }: Answer, subject: Subject): readonly Warning[] {
  if (verdict !== 'ok') return [];
  const unfair = [...new Set(search?.vacuous)].map((property) => ({
    property,
    message: NO_FAIR_BEHAVIOUR,
    loc: subject.definitionOf(property),
  }));
  return [...(search?.vacuity ?? []).map(inAlgorithm), ...unfair];
}

/** The user edits a PlusCal algorithm, and not its translation. */
export function inAlgorithm(warning: VacuityWarning): VacuityWarning {
  const loc = algorithmPlaces(warning.loc.source)?.(warning.loc);
  return typeof loc === 'object' ? { ...warning, loc } : warning;
}

export function vacuityLine({ property, message, loc }: Warning): string {
  return `${loc === undefined ? '' : `${formatLoc(loc)}: `}${property}: ${message}`;
}

/** The sentence that qualifies the last line. It is empty if there is no warning. */
function vacuityClaim({ search }: Answer): string {
  const warnings = search?.vacuity ?? [];
  if (warnings.length === 0) return '';
  const names = [...new Set(warnings.map(({ property }) => property))];
  return ` But ${names.join(', ')} may hold vacuously (${counted(warnings.length, 'warning')}).`;
}
