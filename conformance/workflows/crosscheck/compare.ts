/**
 * Compares the answers of several engines on one model. Only deterministic results are compared. A
 * complete search has one verdict and one state count, but the first violation and the counts up to
 * it are deterministic only with a single thread. A bounded engine can contradict the others only
 * within its bound.
 */
import type { Answer, ByName, Capabilities, EngineName } from '../../engines/index.ts';
import type { Expected } from '../../runner/index-node.ts';
import { counted } from '../../support/index.ts';

/** The outcome of running one engine on one model. */
export type Outcome =
  | { readonly kind: 'answer'; readonly answer: Answer; readonly bounded: boolean }
  /** The engine does not support this model. That says nothing about the model itself. */
  | { readonly kind: 'not run'; readonly why: string }
  /** The engine crashed or gave no usable answer. */
  | { readonly kind: 'failed'; readonly why: string; readonly output: string };

/** The origin of a result: an engine, or the record. */
type Source = EngineName | 'record';
export type Field = 'verdict' | 'property' | 'generated' | 'distinct' | 'depth' | 'trace' | 'graph';

/** A field on which the sources disagree, with each source's value. */
export interface Difference {
  readonly field: Field;
  readonly values: Readonly<Partial<Record<Source, string | number>>>;
}

export interface Comparison {
  /** `agree` means that at least two engines were compared and nothing differs. */
  readonly verdict: 'agree' | 'disagree' | 'incomplete';
  readonly differences: readonly Difference[];
  /** The engines that were compared with one another. */
  readonly compared: readonly EngineName[];
}

/** One source's result, in a form that can be compared. */
interface Claim
  extends Partial<Pick<Answer, 'property' | 'generated' | 'distinct' | 'depth' | 'bound'>> {
  readonly verdict: Answer['verdict'];
  readonly source: Source;
  readonly bounded?: boolean;
  readonly error?: string | undefined;
  /** The number of states in the counterexample. */
  readonly trace?: number | undefined;
  /** True if the engine skipped some properties, so it may have missed a violation. */
  readonly partial?: boolean;
}

export type Outcomes = Readonly<Partial<Record<EngineName, Outcome>>>;

/**
 * Compares the outcomes of the engines with one another and with the record.
 * @param workers the number of threads per engine
 */
export function compare(
  outcomes: Outcomes,
  expected: Expected | undefined,
  workers: number,
): Comparison {
  const claims = Object.values(outcomes).flatMap(claimOf);
  const all: readonly Claim[] =
    expected === undefined ? claims : [...claims, { ...expected, source: 'record' }];
  const whole = all.filter(({ bounded }) => !bounded);
  const bounded = all.filter((claim) => claim.bounded);
  const differences = [
    ...FIELDS.flatMap((field) => fieldDifference(whole, field, workers)),
    ...bounded.flatMap((claim) => whole.flatMap((other) => contradiction(claim, other))),
  ];
  const hasPartner = (a: Claim): boolean =>
    claims.some(
      (b) =>
        a !== b &&
        (a.bounded ? !b.bounded && isComparable(a, b) : !b.bounded || isComparable(b, a)),
    );
  const compared = claims
    .filter(hasPartner)
    .flatMap(({ source }) => (source === 'record' ? [] : [source]));
  const failed = Object.values(outcomes).some(({ kind }) => kind === 'failed');
  if (differences.length > 0) return { verdict: 'disagree', differences, compared };
  return {
    verdict: failed || compared.length === 0 ? 'incomplete' : 'agree',
    differences,
    compared,
  };
}

/**
 * Classifies an answer. An engine that needs types or supports less of TLA+ may reject a valid
 * model, so that counts as "not run".
 */
export function outcomeOf(answer: Answer, capabilities: Capabilities): Outcome {
  const { verdict, error, message } = answer;
  const bounded = capabilities.check === 'bounded';
  if (verdict === 'error' && (bounded || error?.errorClass === 'unsupported'))
    return { kind: 'not run', why: message ?? error?.message ?? 'no reason is known' };
  return { kind: 'answer', answer, bounded };
}

/**
 * Whether a search checked every requested formula. Deadlock does not count, because Apalache never
 * rules it out.
 */
export function coversProperties({
  complete,
  unchecked,
}: Partial<Pick<Answer, 'complete' | 'unchecked'>>): boolean {
  return complete === true || unchecked?.join() === 'deadlock';
}

/** Returns no claim if the engine reached a limit or did not answer. */
function claimOf(outcome: Outcome): readonly Claim[] {
  if (outcome.kind !== 'answer') return [];
  const { answer, bounded } = outcome;
  const { engine: source, verdict, error, trace } = answer;
  const partial = verdict === 'ok' && !coversProperties(answer);
  if (verdict === 'incomplete' || (partial && !bounded && answer.unchecked === undefined))
    return [];
  return [
    {
      ...answer,
      source,
      bounded,
      error: error?.errorClass,
      trace: trace?.itf.states.length,
      partial,
    },
  ];
}

const FIELDS: readonly Exclude<Field, 'graph'>[] = [
  'verdict',
  'property',
  'generated',
  'distinct',
  'depth',
  'trace',
];

/** Returns a claim's value for a field, or undefined if it is missing or not deterministic. */
function determined(
  claim: Claim,
  field: Exclude<Field, 'graph'>,
  workers: number,
): string | number | undefined {
  const { verdict } = claim;
  const inOrder = workers === 1;
  // The counts at a liveness violation depend on when the engine runs its liveness check, so they
  // are not compared.
  const hasCounts =
    verdict === 'ok' || ((verdict === 'safety' || verdict === 'deadlock') && inOrder);
  switch (field) {
    case 'verdict':
      if (!inOrder && (isFiniteViolation(verdict) || verdict === 'liveness')) return 'violated';
      return verdict === 'error' && claim.error !== undefined ? `error (${claim.error})` : verdict;
    case 'property':
      return inOrder ? claim.property : undefined;
    case 'generated':
    case 'distinct':
      return hasCounts ? claim[field] : undefined;
    case 'depth':
      // With several threads, a state may be reached first by a path that is not the shortest.
      return hasCounts && inOrder ? claim.depth : undefined;
    case 'trace':
      return hasCounts && verdict !== 'ok' ? claim.trace : undefined;
  }
}

/**
 * Reports a field on which the claims disagree. If their verdicts differ, their other fields are
 * not compared.
 */
function fieldDifference(
  claims: readonly Claim[],
  field: Exclude<Field, 'graph'>,
  workers: number,
): readonly Difference[] {
  if (
    field !== 'verdict' &&
    new Set(claims.map((claim) => determined(claim, 'verdict', workers))).size > 1
  )
    return [];
  const values = claims.flatMap((claim) => {
    const value = determined(claim, field, workers);
    return value === undefined ? [] : [[claim.source, value] as const];
  });
  return new Set(values.map(([, value]) => value)).size > 1
    ? [{ field, values: Object.fromEntries(values) }]
    : [];
}

/** Returns true for the kinds of violation that a bounded search can find. */
function isFiniteViolation(verdict: Claim['verdict']): boolean {
  return verdict === 'safety' || verdict === 'deadlock';
}

/**
 * Returns true if a bounded claim and another claim are precise enough to confirm or contradict
 * each other.
 */
function isComparable(bounded: Claim, other: Claim): boolean {
  const decided =
    bounded.verdict === 'ok' ? bounded.bound !== undefined : isFiniteViolation(bounded.verdict);
  // Apalache misses a deadlock while any other behaviour can continue.
  if (bounded.verdict === 'ok' && other.verdict === 'deadlock') return false;
  if (bounded.partial) return decided && other.verdict === 'ok';
  return (
    decided &&
    (other.verdict === 'ok' || (isFiniteViolation(other.verdict) && other.trace !== undefined))
  );
}

/** Returns the contradiction between a bounded claim and another claim, if any. */
function contradiction(bounded: Claim, other: Claim): readonly Difference[] {
  if (!isComparable(bounded, other)) return [];
  const differ = (field: Field, ours: string, theirs: string): readonly Difference[] => [
    { field, values: { [bounded.source]: ours, [other.source]: theirs } },
  ];
  const violation = `${bounded.verdict}${after(bounded.trace)}`;
  if (isFiniteViolation(other.verdict)) {
    const steps = (other.trace ?? 1) - 1;
    if (bounded.verdict === 'ok') {
      const missed = bounded.bound !== undefined && steps <= bounded.bound;
      return missed
        ? differ(
            'verdict',
            `ok within ${counted(bounded.bound, 'step')}`,
            `${other.verdict}${after(other.trace)}`,
          )
        : [];
    }
    const shorter = bounded.trace !== undefined && bounded.trace - 1 < steps;
    return shorter ? differ('trace', violation, `${other.verdict}${after(other.trace)}`) : [];
  }
  return bounded.verdict === 'ok' ? [] : differ('verdict', violation, other.verdict);
}

function after(states: number | undefined): string {
  return states === undefined ? '' : ` after ${counted(states - 1, 'step')}`;
}

/**
 * A run that is specified by operator names instead of a configuration, with its recorded result.
 * Only Apalache supports such runs.
 */
export interface Run {
  readonly byName: ByName;
  /** The bound, in steps. */
  readonly length: number;
  /** Whether a state without successor is an error. */
  readonly deadlock: boolean;
  readonly result: 'ok' | 'safety';
}

/**
 * Compares Apalache's answer with the record. The verdicts must be equal. A success must reach the
 * recorded bound, and a violation must be of a requested invariant and within the bound. A missing
 * or incomplete answer decides nothing.
 */
export function compareRun(outcomes: Outcomes, run: Run): Comparison {
  const outcome = outcomes.apalache;
  const answered = outcome?.kind === 'answer' && outcome.answer.verdict !== 'incomplete';
  if (!answered || (outcome.answer.verdict === 'ok' && !coversProperties(outcome.answer)))
    return { verdict: 'incomplete', differences: [], compared: [] };
  const differences = differencesOf(outcome.answer, run);
  return {
    verdict: differences.length > 0 ? 'disagree' : 'agree',
    differences,
    compared: ['apalache'],
  };
}

function differencesOf(answer: Answer, { result, length, byName }: Run): readonly Difference[] {
  const { verdict, bound, property } = answer;
  const within = (steps: number | undefined): string =>
    `ok within ${steps === undefined ? 'an unknown number of steps' : counted(steps, 'step')}`;
  if (verdict !== result || (verdict === 'ok' && bound !== length)) {
    const actual = verdict === 'ok' ? within(bound) : verdict;
    return [
      {
        field: 'verdict',
        values: { apalache: actual, record: result === 'ok' ? within(length) : result },
      },
    ];
  }
  if (verdict === 'ok') return [];
  const asked = byName.inv ?? [];
  const states = answer.trace?.itf.states.length ?? 0;
  return [
    ...(property !== undefined && asked.includes(property)
      ? []
      : [
          {
            field: 'property' as const,
            values: { apalache: property ?? 'none', record: asked.join(' or ') },
          },
        ]),
    ...(states <= length + 1
      ? []
      : [{ field: 'trace' as const, values: { apalache: states, record: length + 1 } }]),
  ];
}
