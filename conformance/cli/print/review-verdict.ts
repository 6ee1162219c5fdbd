/** The last lines of a review: what was compared, its limits, and the verdict. */
import {
  bound,
  type Claim,
  caveatNotes,
  commandFact,
  fact,
  finding,
  hasLimit,
  isClosed,
  isGap,
  judge,
  unfinished,
  type Verdict,
} from '../../runner/index.ts';
import { counted, duration, groupBy, shellWords, sumOf } from '../../support/index.ts';
import {
  boundsOf,
  brokenIn,
  changesOf,
  formerProperties,
  isChanged,
  isRefuted,
  isSearchedFully,
  isUnfinished,
  type ModelReview,
  obstacleOf,
  propertyNames,
  type Review,
  reviewGaps,
  unreachedIn,
  unusedData,
  weakenedName,
} from '../../workflows/index.ts';

/** A line of the verdict names this many actions. The JSON lists them all. */
const MAX_ACTIONS = 12;

export function reviewVerdict(review: Review): Verdict {
  const { checks, models, notRun, isQuick } = review;
  const compared = models.filter((model) => model.unread === undefined);
  const searched = compared.filter(({ method }) => method === 'search');
  const tested = compared.filter(({ method }) => method !== 'search');
  const notChecked = [...new Set(models.flatMap((model) => model.notChecked ?? []))];
  const partlyCompared = [...new Set(models.flatMap((model) => model.partlyCompared ?? []))];
  const edited = checks
    .filter(({ mayWeaken }) => mayWeaken)
    .flatMap((one) => (one.subject === 'model' ? one.models : one.subject));
  const never = review.neverTaken.flatMap(({ action, gap }) => (gap ? [] : action));
  const isWrong = isRefuted(review);
  const violated = violatedText(review);
  const broken = [
    ...new Set(models.flatMap((one) => brokenIn(review, one)).map(({ name }) => name)),
  ];
  const open = models.filter((model) => isUnfinished(review, model));
  const claim = claimOf(review);
  const testedParts = new Set(models.flatMap((model) => model.testedParts ?? []));

  const notes = [
    isWrong && finding('REFUTED', 'divergence', refutedText(review)),
    violated !== '' &&
      finding('VIOLATED', 'safety', `The specification does not satisfy ${violated}.`),
    broken.length > 0 && finding('VIOLATED', 'safety', brokenText(review, broken)),
    review.failsOnChange && isChanged(review) && finding('CHANGED', 'divergence', claim.summary),
    open.length > 0 && unfinished(unfinishedText(review, open)),
    fact('Versions', review.names.join(' and ')),
    bound('Bounds', ...boundsOf(boundedModels(review))),
    fact(isQuick ? 'Tested' : 'Compared', searched.length > 0 && sizeText(searched)),
    fact('Tested', tested.length > 0 && testsText(tested)),
    fact('New', firstFew(models.filter(({ isNew }) => isNew).map(({ name }) => name))),
    fact('Changed', firstFew(changedActions(review), MAX_ACTIONS)),
    fact('Changed', edited.length > 0 && `the checks: ${firstFew([...new Set(edited)])}`),
    fact('Violated', isWrong && violated),
    bound(
      'Assumed',
      models.some(assumesOrderAlone) &&
        'the order of sets, maps and object keys does not matter, because only a sample of the orders was tried',
      review.editedBindings !== undefined &&
        `the edited ${review.editedBindings} is right, as in conform`,
    ),
    bound(
      'Limits',
      open.length === 0 &&
        !isWrong &&
        violated === '' &&
        models.some((model) => !model.complete) &&
        'the two versions were not fully compared',
    ),
    bound(
      'Not compared',
      partlyCompared.length > 0 &&
        `the parts of the results of ${firstFew(partlyCompared, MAX_ACTIONS)} that differ between runs or are not data`,
    ),
    ...caveatNotes(
      models.map(({ binding, caveats = [] }) => ({
        binding,
        caveats: caveats.filter((one) => !isGap(one) || !isClosed(one, testedParts)),
      })),
    ),
    bound('Never taken', firstFew([...new Set(never)], MAX_ACTIONS)),
    ...review.neverTaken.map(({ gap }) => gap),
    ...reviewGaps(review),
    bound(
      'Not checked',
      isQuick && 'most states, the properties, and whether a step has changed',
      isWrong &&
        !isQuick &&
        'other changes and faults, because a review ends at the first difference',
      notChecked.length > 0 && propertyNames(notChecked).join(', '),
    ),
    commandFact('To check', notChecked.length > 0 ? review.checkCommand : undefined),
    bound('Not run', firstFew(notRun)),
    fact('Time', duration(review.seconds)),
  ];
  return judge(notes, claim);
}

export function boundedModels({
  models,
}: Review): readonly { readonly name: string; readonly bounds: string }[] {
  return models.flatMap(({ name, bounds }) => (bounds === undefined ? [] : { name, bounds }));
}

/** Whether one of a model's graphs has only some orders, although its limits do not say so. */
function assumesOrderAlone({ hasAllOrders, caveats = [] }: ModelReview): boolean {
  return hasAllOrders === false && !hasLimit(caveats, 'someOrders');
}

/** The result of a review that has no finding and no open gap. */
function claimOf(review: Review): Claim {
  const { models, isQuick } = review;
  const tested = (label: string, summary: string): Claim => ({ outcome: 'tested', label, summary });
  // A change is never `exhaustive`, because only its reviewer can tell whether it is right.
  if (isChanged(review)) return tested('CHANGED', changedText(review));
  if (isQuick && models.length > 0)
    return tested(
      'TESTED',
      'No difference between code and specification was found. This is only a quick test.',
    );
  if (!models.every(({ complete }) => complete))
    return tested(
      'TESTED',
      'No fault was found, but steps may have changed. This is not exhaustive.',
    );
  if (unreachedIn(review).length + unusedData(review).length > 0)
    return tested(
      'TESTED',
      'No change was found in the code that models run. This is not exhaustive.',
    );
  if (models.length === 0)
    return tested('UNCHANGED', 'No model runs anything that changed, so nothing was compared.');

  const exhaustive = models.filter(isSearchedFully).length;
  const outcome = exhaustive === models.length ? 'exhaustive' : 'tested';
  if (models.some(({ isNew }) => isNew)) {
    const limit =
      outcome === 'exhaustive' ? " within the models' bounds" : '. This is not exhaustive';
    const others = isAllNew(review) ? 'There is no earlier version' : 'No other model changed';
    const summary = `${others}, and code and specification agree${limit}.`;
    return { outcome, label: 'NEW', summary };
  }
  return {
    outcome,
    label: 'UNCHANGED',
    summary: unchangedText(exhaustive, models.length - exhaustive),
  };
}

function unchangedText(exhaustive: number, tested: number): string {
  if (tested === 0) return 'No reachable transition changed within the bounds of these models.';
  return exhaustive > 0
    ? `No change: ${counted(exhaustive, 'model')} checked exhaustively within bounds, and ${tested} only tested.`
    : 'No change was found. This is not exhaustive.';
}

export function extentOfAgreement({ models, isQuick }: Review): string {
  return !isQuick && models.every(isSearchedFully) ? 'within the bounds' : 'as far as compared';
}

function changedText(review: Review): string {
  const changes = changesOf(review);
  const returning = changes.flatMap(({ kind, action }) => (kind === 'result' ? action : []));
  const ofResults =
    returning.length > 0 &&
    `The results of ${firstFew(returning)} differ from before, and the specification does not describe them.`;
  const hasOnlyResults =
    returning.length === changes.length && !review.checks.some(({ mayWeaken }) => mayWeaken);
  return [...formerSentences(review), ofResults, !hasOnlyResults && changedStepsText(review)]
    .filter(Boolean)
    .join(' ');
}

/** Says which properties the change has removed or edited, and whether they still hold. */
function formerSentences(review: Review): readonly string[] {
  const worstFirst = formerProperties(review).toSorted(
    (a, b) => Number(b.violated !== undefined) - Number(a.violated !== undefined),
  );
  const endings = groupBy(worstFirst, ({ change, violated, unchecked, isTested }) => {
    const subject = change === 'removed' ? 'it' : 'its old formula';
    if (violated) return `${change}, and ${subject} no longer holds`;
    if (unchecked) return `${change}, and ${subject} was not checked`;
    return `${change}, but ${subject} still holds ${isTested ? 'in a test' : 'within the bounds'}`;
  });
  return [...endings].map(([ending, same]) => {
    const names = firstFew(same.map(({ name }) => name));
    return `${same.length === 1 ? names : `Each of ${names}`} was ${ending}.`;
  });
}

function brokenText(review: Review, names: readonly string[]): string {
  const options = shellWords(
    names.flatMap((name) => ['--accept', `weakened=${weakenedName(review, name)}`]),
  );
  return [...formerSentences(review), `If that is intended, add ${options}`].join(' ');
}

function changedStepsText(review: Review): string {
  if (review.models.some(({ unread }) => unread === undefined))
    return `${actions(review)}; specification and code agree ${extentOfAgreement(review)}.`;
  return changesOf(review).length === 0
    ? 'No steps were compared.'
    : `${actions(review)}; the code was not compared.`;
}

function refutedText({ models }: Review): string {
  const refuted = models.filter((model) => model.refuted > 0).length;
  const compared = models.filter(({ unread }) => unread === undefined).length;
  return `Code and specification take different steps in ${refuted} of ${counted(compared, 'model')}.`;
}

function unfinishedText(review: Review, open: readonly ModelReview[]): string {
  const { models } = review;
  if (models.every(({ unread }) => unread !== undefined))
    return `Nothing was compared: ${open[0]?.unread?.message}.`;
  const [obstacle] = open.flatMap((model) => obstacleOf(model)?.message ?? []);
  if (obstacle !== undefined) return `Inconclusive: ${obstacle}.`;
  return isAllNew(review) || isChanged(review)
    ? 'Code and specification agree in the explored part of the models.'
    : 'No change was found in the explored part of the models.';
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
      ? counted(length, 'property-based test')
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
  const steps = changesOf(review).filter(({ kind }) => kind !== 'result');
  const { size } = new Set(steps.map(({ action }) => action));
  if (size > 0) return `The steps of ${counted(size, 'action')} differ from before`;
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
