/** The sentences and lists that all formats of a review share. */
import { linkText } from '../../explorer/index.ts';
import type { Colors, Remarks } from '../../runner/index-node.ts';
import { counted, groupBy, truncate, uniqueBy } from '../../support/index.ts';
import {
  type ActionChange,
  brokenIn,
  type CheckChange,
  type ModelChange,
  type ModelReview,
  obstacleOf,
  type Review,
  type StepOutcome,
} from '../../workflows/index.ts';
import { differingModel } from './review-rules.ts';
import { firstFew, more } from './review-verdict.ts';

export const KINDS: Readonly<Record<ModelChange['kind'], string>> = {
  appeared: 'is possible where it was not before',
  vanished: 'is no longer possible where it was before',
  elsewhere: 'leads to different states',
  result: 'returns a different result',
};

/** The maximum number of lines for the changes of one step. */
const LINES = 6;

export function headline({ action, kind, sides, refuted }: ActionChange, colors: Colors): string {
  const who = sides.length === 2 ? 'in code and specification' : `in the ${sides[0]}`;
  const said = refuted > 0 ? colors.red('; the specification disagrees') : '';
  return `${colors.bold(`${action} ${KINDS[kind]}`)}, ${who}${said}`;
}

/** How the effect of a step has changed, in at most `most` lines for each version. */
export function outcomeLines(
  { before, after }: ActionChange['example'],
  colors: Colors,
  most: number = LINES,
): readonly string[] {
  return [
    ...shown('- before', before, after, most).map(colors.red),
    ...shown('+ now', after, before, most).map(colors.green),
  ];
}

/** The guards of the specification that are false in a step that only the code takes. */
export function guardLines(
  { models }: Review,
  model: string,
  step: string | null | undefined,
): readonly string[] {
  const { refusal } = models.find(({ name }) => name === model) ?? {};
  return refusal !== undefined && refusal.step === step
    ? refusal.guards.map((guard) => `false in the specification: ${guard}`)
    : [];
}

/** The effects of a step in one version that it does not have in the other. */
function shown(
  when: string,
  own: StepOutcome,
  other: StepOutcome,
  most: number,
): readonly string[] {
  if (own === 'same') return [];
  if (own === 'refused') return [`${when}: not possible`];
  const lines = own.filter((line) => !other.includes(line));
  if (own.length === 0) return [`${when}: changes nothing`];
  if (lines.length === 0) return [`${when}: only ${cut(own, most).join('; ')}`];
  // The remaining effects share the last line, because a count would hide the one that matters.
  const rest = lines.length > most ? [truncate(lines.splice(most - 1).join('; '), 200)] : [];
  return [...lines, ...rest].map((line) => `${when}: ${line}`);
}

export function cut(lines: readonly string[], most: number = LINES): readonly string[] {
  return lines.length <= most
    ? lines
    : [...lines.slice(0, most - 1), `and ${lines.length - most + 1} more`];
}

/** The URL or command that opens a finding in the explorer. */
export function linkOf(
  { explorer }: Review,
  { link }: Pick<ActionChange, 'link'>,
): string | undefined {
  return link && linkText(link, explorer);
}

/** A failure of the version under review. */
export interface Failure
  extends Pick<ActionChange, 'link'>,
    Pick<ModelReview, 'difference' | 'way' | 'actingState' | 'details'> {
  readonly title: string;
  /** The property or the action. */
  readonly subject: string | undefined;
  readonly model: string;
  readonly path: readonly (string | null)[];
}

/** The violated properties, each with its shortest path among all models. */
function violations({ models }: Review): readonly Failure[] {
  const all = models.flatMap(({ name, violated }) =>
    violated === undefined ? [] : [{ ...violated, model: name }],
  );
  return [...groupBy(all, ({ property }) => property)].map(([subject, same]) => {
    const shortest = same.reduce((best, one) => (one.path.length < best.path.length ? one : best));
    return { ...shortest, title: `The specification violates ${subject}`, subject };
  });
}

function formerViolations(review: Review): readonly Failure[] {
  const all = review.models.flatMap((model) =>
    brokenIn(review, model).flatMap(({ name, change, violated }) => {
      const which =
        change === 'removed' ? 'which the change removes' : 'as it was before the change';
      const title = `The specification violates ${name}, ${which}`;
      return violated ? { ...violated, title, subject: name, model: model.name } : [];
    }),
  );
  return uniqueBy(all, ({ subject }) => subject);
}

/** A difference between code and specification that no change of the code explains. */
function differences(review: Review): readonly Failure[] {
  const found = differingModel(review);
  if (found?.difference === undefined) return [];
  const { path, step, kind, next, message, link } = found.difference;
  const isOneSided =
    (kind === 'spec-only' || kind === 'code-only') && (next.spec === null || next.code === null);
  const does = isOneSided
    ? `only the ${next.code === null ? 'specification' : 'code'} takes it`
    : message;
  const what = step === null ? does : does.replace(`${step} leads`, 'it leads');
  const title = `Code and specification disagree on ${step ?? 'the initial states'}: ${what}`;
  const { name: model, disputedAction: subject, difference, way, actingState, details } = found;
  return [{ title, subject, model, path, link, difference, way, actingState, details }];
}

export function failuresOf(review: Review): readonly Failure[] {
  return [...differences(review), ...violations(review), ...formerViolations(review)];
}

export function checkText({ subject, change, before, after, models }: CheckChange): string {
  const values = [...new Set([before, after])].filter((value) => value !== null).join(' -> ');
  const what = `was ${change}${values === '' ? '' : ` (${values})`}`;
  if (models.length === 0) return `${subject} ${what}`;
  return subject === 'model'
    ? `A model ${what}: ${models.join(', ')}`
    : `${subject} ${what} in ${firstFew(models)}`;
}

/** The maximum number of entries in a list. */
export const LISTED = 12;

/** Lists each surviving mutant, and counts the killed ones by model. */
export function mutantLines(
  { mutants, moreMutants }: Review,
  most: number = LISTED,
): readonly string[] {
  if (mutants.length === 0) return [];
  const shown = mutants.filter((mutant) => mutant.model !== undefined);
  const known = mutants.filter((mutant) => mutant.model === undefined && mutant.by !== undefined);
  const open = mutants.filter((mutant) => mutant.isOpen);
  const silent = mutants.filter(
    (mutant) =>
      mutant.model === undefined &&
      mutant.by === undefined &&
      !mutant.isOpen &&
      mutant.untried === undefined,
  );
  const untried = mutants.filter((mutant) => mutant.untried !== undefined);
  const models = [...groupBy(shown, (mutant) => mutant.model)].map(
    ([name, own]) => `${name} ${own.length}`,
  );
  return [
    `${shown.length} of ${counted(mutants.length, 'mutant')} killed${models.length === 0 ? '' : `: ${models.join(', ')}`}`,
    ...silent
      .slice(0, most)
      .map(
        ({ title, file, line, isMet }) =>
          `no model ${isMet ? 'kills' : 'reaches'} this mutant: ${title} (${file}:${line})`,
      ),
    ...more(silent.length - most),
    ...[...groupBy(untried, (mutant) => mutant.untried)].map(
      ([why, own]) => `${own.length} could not be tried, because ${why}`,
    ),
    ...(known.length === 0 ? [] : [`${known.length} listed as equivalent or as known survivors`]),
    ...(open.length === 0 ? [] : [`${open.length} undecided at the time limit (--mutant-seconds)`]),
    ...(moreMutants === 0 ? [] : [`${moreMutants} more were not tried`]),
  ];
}

export function apartLines({ apart }: Review): readonly string[] {
  return apart.map(
    ({ binding, feature, by, never }) =>
      `${binding}: ${feature} (${by}) is never combined with ${never.join(', ')}`,
  );
}

/** The lists that the long formats show beside the changed steps and the verdict. */
export function remarksOf(review: Review): readonly Remarks[] {
  const notes = [besidesText(review), ...review.notes, ...unread(review)];
  return [
    { title: 'Changed checks', lines: review.checks.map(checkText) },
    { title: 'Mutants of the changed lines', lines: mutantLines(review) },
    { title: 'Features that no model combines', lines: apartLines(review) },
    { title: 'Notes', lines: notes.filter((line) => line !== '') },
  ].filter(({ lines }) => lines.length > 0);
}

export function besidesText({ besides }: Review): string {
  if (besides.length === 0) return '';
  const some = besides.slice(0, 3).join(', ');
  return `No model runs ${counted(besides.length, 'changed file')}: ${some}${besides.length > 3 ? ', ...' : ''}`;
}

/** @param most the number of models that a line names */
export function unread({ models }: Review, most: number = Infinity): readonly string[] {
  const namesOf = (some: readonly ModelReview[]): string =>
    firstFew(
      some.map(({ name }) => name),
      most,
    );
  const lines = (
    title: string,
    reasonOf: (model: ModelReview) => string | undefined,
  ): readonly string[] =>
    [...groupBy(models, reasonOf)].flatMap(([why, same]) =>
      why === undefined ? [] : `${title}: ${namesOf(same)}: ${why}`,
    );
  const unlessTime = (reason: ModelReview['leftOut']): string | undefined =>
    reason?.cause === 'time' ? undefined : reason?.message;
  const partial = models
    .filter(
      (model) =>
        obstacleOf(model) === undefined &&
        model.violated === undefined &&
        !model.complete &&
        !model.awaitsComparison &&
        model.refuted === 0,
    )
    .map(
      ({ name, states }) => `${name} (${states === 0 ? 'not at all' : counted(states, 'state')})`,
    );
  return [
    ...new Set(models.flatMap(({ warnings = [] }) => warnings.map((text) => `Warning: ${text}`))),
    ...lines('Not compared', (model) => unlessTime(model.unread)),
    ...lines('Partly compared', (model) => unlessTime(model.leftOut)),
    ...lines('Only tested', (model) => model.unproved),
    ...(partial.length === 0
      ? []
      : [
          `Partly explored: ${firstFew(partial, most)}. --max-states and --time-limit set the limits.`,
        ]),
  ];
}
