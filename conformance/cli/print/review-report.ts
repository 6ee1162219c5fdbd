/** Converts the result of `lockstep review` into JSON, and into findings for the reporters. */
import { verdictFields } from '../../runner/index.ts';
import {
  colorsFor,
  type Exhibits,
  type Finding,
  NO_EXHIBITS,
  type Place,
  problemFinding,
  type Report,
} from '../../runner/index-node.ts';
import {
  type ActionChange,
  changesOf,
  isUnfinished,
  type ModelReview,
  type Review,
  type Side,
  unreachedIn,
} from '../../workflows/index.ts';
import { changeText } from './review.ts';
import { checkText, failuresOf, headline, KINDS, linkOf } from './review-parts.ts';
import { rulesOf } from './review-rules.ts';
import { reviewVerdict } from './review-verdict.ts';

/** The JSON document. */
export function reviewDocument(review: Review): unknown {
  const {
    names,
    models,
    checks,
    notRun,
    counterparts,
    mutants,
    moreMutants,
    apart,
    besides,
    notes,
    seconds,
    command,
  } = review;
  const linked = ({ link, ...rest }: Pick<ActionChange, 'link'>): object => ({
    ...rest,
    explorer: linkOf(review, { link }) ?? null,
  });
  const verdict = reviewVerdict(review);
  return {
    verdict: verdict.label.toLowerCase(),
    ...(review.isQuick && { isQuick: true }),
    ...verdictFields(verdict),
    before: names[0],
    after: names[1],
    changes: changesOf(review).map(
      ({ example: { way: _, actingState: __, ...example }, ...change }) => ({
        ...linked({ ...change, ...example }),
        counterparts: review.counterpartsFor(change.model, change.action),
      }),
    ),
    models: models.map((model) => ({
      name: model.name,
      method: model.method,
      states: model.states,
      transitions: model.transitions,
      complete: model.complete,
      ...(model.isNew === true && { isNew: true }),
      refuted: model.refuted,
      difference: model.difference === undefined ? null : linked(model.difference),
      violated: model.violated === undefined ? null : linked(model.violated),
      notChecked: model.notChecked ?? [],
      unread: model.unread ?? null,
      leftOut: model.leftOut ?? null,
      unproved: model.unproved ?? null,
      ...(model.hasAllOrders === false && { hasAllOrders: false }),
      seconds: model.seconds,
    })),
    checks,
    notRun,
    neverTaken: review.neverTaken.map(({ binding, action }) => `${binding}: ${action}`),
    unreached: unreachedIn(review),
    counterparts,
    mutants,
    moreMutants,
    apart,
    besides,
    notes,
    seconds,
    command,
  };
}

/** The findings for the reporters. */
export function reviewReport(review: Review): Report {
  const plain = colorsFor(false);
  const ofChange = review.failsOnChange === true ? 'failed' : 'noted';
  const findings = changesOf(review).map((change): Finding => {
    const { action, model, refuted, example } = change;
    const [found] = review.counterpartsFor(model, action);
    const place = (side: Side | undefined, role: string): readonly Place[] =>
      side === undefined ? [] : [{ file: side.file, line: side.line, role }];
    const places = [...place(found?.code, 'code'), ...place(found?.specification, 'specification')];
    const verdict = refuted > 0 ? 'failed' : ofChange;
    return problemFinding({ suite: model, name: action, seconds: 0 }, verdict, {
      rule: refuted > 0 ? 'divergence' : 'changed',
      message: headline(change, plain),
      places: places.length > 0 ? places : [review.placeOf(model, action)],
      trace: [...example.path.map(({ label }) => label), example.step].map((label) => ({
        label,
        place: undefined,
      })),
      details: changeText(review, change, plain),
      explorer: linkOf(review, change),
    });
  });
  const checks = review.checks
    .filter(({ mayWeaken }) => mayWeaken)
    .map((one) =>
      problemFinding({ suite: 'checks', name: one.subject, seconds: 0 }, ofChange, {
        rule: 'changed',
        message: checkText(one),
        places: [review.placeOf(one.models[0] ?? '', one.subject)],
      }),
    );
  const compared = review.models.map((model): Finding => {
    const of = { suite: model.binding, name: model.name, seconds: model.seconds };
    const [failure] = failuresOf(only(review, model));
    const places = [review.placeOf(model.name, failure?.subject)];
    if (failure !== undefined)
      return problemFinding(of, 'failed', {
        rule: model.difference === undefined ? 'safety' : 'divergence',
        message: failure.title,
        places,
        ...(failure.details !== undefined && { details: failure.details }),
      });
    if (!isUnfinished(review, model)) return { ...of, verdict: 'passed' };
    return problemFinding(of, 'error', {
      rule: 'incomplete',
      message: model.unread ?? model.leftOut ?? 'a limit was reached',
      places,
    });
  });
  return {
    findings: [...findings, ...checks, ...compared],
    verdict: reviewVerdict(review),
    command: review.command,
    exhibits: () => exhibitsOf(review),
  };
}

/** The part of a review that concerns one model. */
function only(review: Review, model: ModelReview): Review {
  return {
    ...review,
    models: [model],
    neverTaken: [],
    unreached: [],
    checks: review.checks.filter(({ models }) => models.includes(model.name)),
  };
}

function exhibitsOf(review: Review): Exhibits {
  const { ofChanges, ofDifference, others } = rulesOf(review, changesOf(review));
  return {
    ...NO_EXHIBITS,
    rules: [...ofChanges.flat(), ...ofDifference, ...others].filter(
      ({ sides }) => sides.length > 0,
    ),
    models: review.models.map((model) => {
      const { name, binding: of, states, transitions: steps, depth, seconds } = model;
      const verdict = reviewVerdict(only(review, model)).label.toLowerCase();
      return {
        name,
        of,
        verdict,
        good: ['unchanged', 'new'].includes(verdict),
        states,
        steps,
        depth,
        seconds,
        bounds: '',
        levels: [],
      };
    }),
    ways: changesOf(review).map(({ action, kind, model, example }) => ({
      title: `${action} ${KINDS[kind]} (${model})`,
      way: example.way,
    })),
  };
}
