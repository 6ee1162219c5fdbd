/** The last lines of a review: what was compared, its limits, and the verdict. */
import {
  bound,
  commandFact,
  fact,
  finding,
  judge,
  limitNotes,
  unfinished,
  type Verdict,
} from '../../runner/index.ts';
import { counted, duration, groupBy, sumOf } from '../../support/index.ts';
import {
  changesOf,
  isSearchedFully,
  type ModelReview,
  propertyNames,
  type Review,
  reviewOutcome,
  uncomparedEdits,
  verdictOf,
} from '../../workflows/index.ts';

/** A line of the verdict names this many actions. The JSON lists them all. */
const MAX_ACTIONS = 12;

export function reviewVerdict(review: Review): Verdict {
  const { checks, models, notRun, isQuick } = review;
  const compared = models.filter((model) => model.unread === undefined);
  const searched = compared.filter(({ method }) => method === 'search');
  const tested = compared.filter(({ method }) => method !== 'search');
  const notChecked = [...new Set(models.flatMap((model) => model.notChecked ?? []))];
  const edited = checks
    .filter(({ mayWeaken }) => mayWeaken)
    .flatMap((one) => (one.subject === 'model' ? one.models : one.subject));
  const never = review.neverTaken.map(({ action }) => action);
  const word = verdictOf(review);

  const facts = [
    fact('Versions', review.names.join(' and ')),
    fact(isQuick ? 'Tested' : 'Compared', searched.length > 0 && sizeText(searched)),
    fact('Tested', tested.length > 0 && testsText(tested)),
    fact('New', firstFew(models.filter(({ isNew }) => isNew).map(({ name }) => name))),
    fact('Changed', firstFew(changedActions(review), MAX_ACTIONS)),
    fact('Violated', word === 'refuted' && violatedText(review)),
    bound(
      'Assumed',
      models.some(assumesOrderAlone) &&
        'the order of sets, maps and object keys does not matter, because only a sample of the orders was tried',
    ),
    bound(
      'Limits',
      word !== 'incomplete' &&
        models.some((model) => !model.complete) &&
        'the comparison is incomplete',
    ),
    ...limitNotes(models.map(({ binding, limits = [] }) => ({ binding, limits }))),
    bound('Never taken', firstFew([...new Set(never)], MAX_ACTIONS)),
    bound(
      'Warning',
      edited.length > 0 && `the checks changed: ${firstFew([...new Set(edited)])}`,
      review.editedBindings !== undefined &&
        `${review.editedBindings} was edited, so it may now test less than before`,
    ),
    bound(
      'Not checked',
      isQuick && 'most states, the properties, and whether a step has changed',
      notChecked.length > 0 && propertyNames(notChecked).join(', '),
    ),
    commandFact('To check', notChecked.length > 0 ? review.checkCommand : undefined),
    bound('Not run', firstFew(notRun)),
    fact('Time', duration(review.seconds)),
  ];
  const summary = summaryOf(review);
  const notes = [
    ...facts,
    word === 'refuted' && finding('REFUTED', 'divergence', summary),
    word === 'violated' && finding('VIOLATED', 'safety', summary),
    word === 'incomplete' && unfinished(summary),
  ];
  const outcome = reviewOutcome(review) === 'exhaustive' ? 'exhaustive' : 'tested';
  return judge(notes, { outcome, label: word.toUpperCase(), summary });
}

/** Whether one of a model's graphs has only some orders, although its limits do not say so. */
function assumesOrderAlone({ hasAllOrders, limits = [] }: ModelReview): boolean {
  return hasAllOrders === false && !limits.some(({ text }) => text.includes('the order of sets'));
}

function summaryOf(review: Review): string {
  const { models } = review;
  const compared = models.filter((model) => model.unread === undefined);
  const isExhaustive = reviewOutcome(review) === 'exhaustive';
  const proved = models.filter(isSearchedFully).length;

  switch (verdictOf(review)) {
    case 'unchanged':
      if (models.length === 0) return 'No model runs anything that changed. This is not a proof.';
      if (isExhaustive) return 'No reachable transition changed within the bounds of these models.';
      return proved > 0
        ? `No change: ${counted(proved, 'model')} proved within bounds, and ${models.length - proved} only tested.`
        : 'No change was found. This is not a proof.';
    case 'tested':
      return 'No difference between code and specification was found. This is only a quick test.';
    case 'new': {
      const limit = isExhaustive ? " within the models' bounds" : '. This is not a proof';
      const others = isAllNew(review) ? 'There is no earlier version' : 'No other model changed';
      return `${others}, and code and specification agree${limit}.`;
    }
    case 'changed':
      if (compared.length > 0)
        return `${actions(review)}; specification and code agree as far as compared.`;
      return changesOf(review).length === 0
        ? 'No steps were compared.'
        : `${actions(review)}; the code was not compared.`;
    case 'refuted': {
      const refuted = models.filter((model) => model.refuted > 0).length;
      return `Code and specification take different steps in ${refuted} of ${counted(compared.length, 'model')}.`;
    }
    case 'violated':
      return `The specification does not satisfy ${violatedText(review)}.`;
    case 'incomplete':
      if (uncomparedEdits(review).length > 0)
        return `Never taken, so not compared: ${firstFew(uncomparedEdits(review))}.`;
      if (compared.length === 0) return `Nothing was compared: ${models[0]?.unread}.`;
      return isAllNew(review)
        ? 'Code and specification agree in the explored part of the models.'
        : 'No change was found in the explored part of the models.';
  }
}

function sizeText(
  models: readonly ModelReview[],
  kinds: string = counted(models.length, 'model'),
): string {
  const states = sumOf(models, (m) => m.states);
  const transitions = sumOf(models, (m) => m.transitions);
  return `${kinds}, ${counted(states, 'state')}, ${counted(transitions, 'transition')}`;
}

function testsText(models: readonly ModelReview[]): string {
  const kinds = [...groupBy(models, ({ method }) => method)].map(([method, { length }]) =>
    method === 'wide'
      ? `a sample of ${counted(length, 'wide model')}`
      : `the walks of ${counted(length, 'model')}`,
  );
  return sizeText(models, kinds.join(' and '));
}

function violatedText({ models }: Review): string {
  return [...new Set(models.flatMap((model) => model.violated?.property ?? []))].join(', ');
}

function changedActions(review: Review): readonly string[] {
  return [...new Set(changesOf(review).map(({ action }) => action))];
}

function isAllNew({ models }: Review): boolean {
  return models.every(({ isNew }) => isNew);
}

function actions(review: Review): string {
  if (isAllNew(review)) return 'The binding is new';
  const { length } = changedActions(review);
  if (length > 0) return `The steps of ${counted(length, 'action')} differ from before`;
  return review.isQuick || review.models.some(({ leftOut }) => leftOut !== undefined)
    ? 'The two versions were not fully compared'
    : 'The checks differ, but no step does';
}

export function firstFew(names: readonly string[], most: number = 3): string {
  return [names.slice(0, most).join(', '), ...more(names.length - most)].join(' ');
}

export function more(count: number): readonly string[] {
  return count > 0 ? [`and ${count} more`] : [];
}
