import { groupBy, listOf } from '../../support/index.ts';
import type { LockstepResult } from '../compare/result.ts';
import { bound, type Gap, type Note } from '../report/notes.ts';

const LABELS = {
  assumption: 'Assumed',
  weakness: 'Limits',
  uncompared: 'Not compared',
  untried: 'Not tried',
} as const;

export interface Limit {
  readonly kind: keyof typeof LABELS;
  readonly text: string;
  /** Whether a search with this limit is only a test. Other limits narrow what it proves. */
  readonly endsProof: boolean;
  /** The actions whose results were compared as a set. A verdict joins those of all its models. */
  readonly sharedSteps?: readonly string[];
  /** Set if the limit passes only when the user accepts it. */
  readonly gap?: Gap;
}

/** A line shows this many actions. The JSON lists them all. */
const MAX_NAMES = 4;

export function limitsOf(result: Omit<LockstepResult, 'divergence'>): readonly Limit[] {
  const { complete, unproved, live, assumed = [], oneWay, sharedSteps = [] } = result;
  const limits = (
    kind: Limit['kind'],
    ...texts: readonly (string | false | undefined)[]
  ): Limit[] => texts.flatMap((text) => (text ? { kind, text, endsProof: false } : []));
  const hidden = live?.notCompared.join(', ');

  // Only a proof needs assumptions.
  const assumptions = limits(
    'assumption',
    live && 'the key identifies all state, and there is none outside the system',
    ...assumed.map((text) => text.replace(/^the proof assumes that /, '')),
  );
  return [
    ...(result.gaps ?? []).map(
      (gap): Limit => ({ kind: 'weakness', text: gap.text, endsProof: false, gap }),
    ),
    ...(complete ? assumptions : []),
    ...limits('weakness', unproved).map((limit) => ({ ...limit, endsProof: true })),
    ...limits(
      'weakness',
      ...(live?.limits ?? []),
      oneWay &&
        'the check is one-way: the binding lists no owed steps, so a skipped step is not detected',
    ),
    ...comparedAsSets(sharedSteps),
    ...limits(
      'weakness',
      ...(result.unmatchedFields ?? []).map(
        (field) =>
          `${field} never had the specification's value, so it cannot show swapped results`,
      ),
    ),
    ...limits('uncompared', hidden && `${hidden}, which \`read\` leaves out`),
    ...limits('untried', ...(live?.notTried ?? [])),
  ];
}

function comparedAsSets(sharedSteps: readonly string[]): readonly Limit[] {
  if (sharedSteps.length === 0) return [];
  const names =
    sharedSteps.length > MAX_NAMES ? `${sharedSteps.length} actions` : listOf(sharedSteps);
  const text = `for ${names}, all results were compared together, and not each choice with its own result`;
  return [{ kind: 'weakness', text, endsProof: false, sharedSteps }];
}

/** The limits of one model. */
export interface Limited {
  /** The title of the binding. */
  readonly binding: string;
  readonly limits: readonly Limit[];
}

/** The bounds and gaps of some models. */
export function limitNotes(models: readonly Limited[]): readonly Note[] {
  const hasSeveral = groupBy(models, ({ binding }) => binding).size > 1;
  // The name of a variable does not tell its binding.
  const textOf = (binding: string, { kind, text }: Limit): string =>
    hasSeveral && kind === 'uncompared' ? `${binding}: ${text}` : text;
  const shared = models.flatMap(({ limits }) => limits.flatMap((one) => one.sharedSteps ?? []));
  const joined = comparedAsSets([...new Set(shared)].sort());

  return models.flatMap(({ binding, limits }) =>
    limits
      .flatMap((limit) => (limit.sharedSteps === undefined ? limit : joined))
      .map((limit) => limit.gap ?? bound(LABELS[limit.kind], textOf(binding, limit))),
  );
}
