import { groupBy } from '../../support/index.ts';
import type { LockstepResult } from '../compare/result.ts';
import { type Acceptance, entryIn } from '../notes/gaps.ts';
import type { Unchecked } from '../notes/notes.ts';
import { bound, type Gap, gap, type Note } from '../notes/notes.ts';

const LABELS = {
  assumption: 'Assumed',
  weakness: 'Limits',
  uncompared: 'Not compared',
  untried: 'Not tried',
} as const;

export interface Limit {
  readonly kind: keyof typeof LABELS;
  readonly text: string;
  /** Whether a search with this limit is only a test. Other limits narrow what it shows. */
  readonly makesPartial: boolean;
  /** Set if the limit passes only when the user accepts it. */
  readonly gap?: Gap;
}

export function gapsOf(unchecked: readonly Unchecked[], acceptance: Acceptance): readonly Gap[] {
  return unchecked.map(({ of, name, text, entry }) =>
    gap(of, name, text, entry === undefined ? acceptance : entryIn(acceptance.where, entry)),
  );
}

export function limitOfGap(gap: Gap): Limit {
  return { kind: 'weakness', text: gap.text, makesPartial: false, gap };
}

export function limitsOf(result: Omit<LockstepResult, 'divergence'>): readonly Limit[] {
  const { complete, unproved, live, assumed = [], oneWay, gaps = [] } = result;
  const limits = (
    kind: Limit['kind'],
    ...texts: readonly (string | false | undefined)[]
  ): Limit[] => texts.flatMap((text) => (text ? { kind, text, makesPartial: false } : []));
  const hidden = (live?.notCompared ?? result.inferred?.omitted)?.join(', ');

  // Only an exhaustive search needs assumptions.
  const assumptions = limits(
    'assumption',
    live && 'the key identifies all state, and there is none outside the system',
    ...assumed.map((text) => text.replace(/^the search assumes that /, '')),
  );
  return [
    ...gaps.map(limitOfGap),
    ...(complete ? assumptions : []),
    ...limits('weakness', unproved).map((limit) => ({ ...limit, makesPartial: true })),
    ...limits(
      'weakness',
      ...(live?.limits ?? []),
      result.hasSampledChoices &&
        'each call was matched with its own choice only in a sample of the states',
      oneWay &&
        gaps.every(({ of }) => of !== 'skippable') &&
        'the check is one-way: the binding lists no required steps, so a skipped step is not detected',
    ),
    ...limits(
      'assumption',
      result.inferred?.isGuessed &&
        'a message that `steps` does not name may stand for any step that fits its result',
    ),
    ...limits('uncompared', hidden && `${hidden}, which \`read\` leaves out`),
    ...limits('untried', ...(live?.notTried ?? [])),
  ];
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

  return models.flatMap(({ binding, limits }) =>
    limits.map((limit) => limit.gap ?? bound(LABELS[limit.kind], textOf(binding, limit))),
  );
}
