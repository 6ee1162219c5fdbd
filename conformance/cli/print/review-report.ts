/** Converts the result of `lockstep review` into JSON, and into findings for the reporters. */
import { verdictFields } from '../../runner/index.ts';
import {
  colorsFor,
  type Exhibits,
  type Finding,
  NO_EXHIBITS,
  type Place,
  type Problem,
  problemFinding,
  type Report,
  type TraceStep,
} from '../../runner/index-node.ts';
import { EXIT, uniqueBy } from '../../support/index.ts';
import {
  type ActionChange,
  changesOf,
  isUnfinished,
  type ModelReview,
  type Review,
  type Side,
  unreachedIn,
  type Violated,
} from '../../workflows/index.ts';
import { changeText, failureText, reviewMarkdown } from './review.ts';
import { checkText, failuresOf, headline, KINDS, linkOf, remarksOf } from './review-parts.ts';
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
  const withoutDiagram = ({ way: _, ...rest }: Violated): object => linked(rest);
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
      bounds: model.bounds ?? null,
      method: model.method,
      states: model.states,
      transitions: model.transitions,
      complete: model.complete,
      ...(model.isNew === true && { isNew: true }),
      refuted: model.refuted,
      difference: model.difference === undefined ? null : linked(model.difference),
      violated: model.violated === undefined ? null : withoutDiagram(model.violated),
      former: (model.former ?? []).map(({ violated, fingerprint: _, ...property }) => ({
        ...property,
        violated: violated === undefined ? null : withoutDiagram(violated),
      })),
      partlyCompared: model.partlyCompared ?? [],
      notChecked: model.notChecked ?? [],
      unread: model.unread?.message ?? null,
      leftOut: model.leftOut?.message ?? null,
      unproved: model.unproved ?? null,
      ...(model.hasAllOrders === false && { hasAllOrders: false }),
      seconds: model.seconds,
    })),
    checks,
    notRun,
    neverTaken: review.neverTaken.map(({ binding, action }) => `${binding}: ${action}`),
    unreached: unreachedIn(review).map(({ fingerprint: _, ...place }) => place),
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

const PLAIN = colorsFor(false);

/** The findings for the reporters. */
export function reviewReport(review: Review): Report {
  const verdict = reviewVerdict(review);
  const ofChange = review.failsOnChange === true ? 'failed' : 'noted';
  const changes = changesOf(review).map((change) => {
    const suite = review.models.find(({ name }) => name === change.model)?.binding ?? change.model;
    const of = { suite, name: change.action, seconds: 0 };
    return problemFinding(of, change.refuted > 0 ? 'failed' : ofChange, problemOf(review, change));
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
  const models = review.models.flatMap((model) => modelFindings(review, model));
  const findings = [...changes, ...checks, ...models];
  const isIdle = verdict.exitCode === EXIT.ok && findings.every((f) => f.verdict === 'undecided');
  return {
    findings: isIdle ? [...findings, NOTHING_TO_RUN] : findings,
    verdict,
    command: review.command,
    exhibits: () => exhibitsOf(review),
    comment: () => reviewMarkdown(review),
  };
}

/** The reporters take a run that has decided no check for an incomplete one. */
const NOTHING_TO_RUN: Finding = {
  suite: 'lockstep review',
  name: 'no model to run',
  seconds: 0,
  verdict: 'passed',
};

function problemOf(review: Review, change: ActionChange): Problem {
  const { action, model, refuted, example } = change;
  const [found] = review.counterpartsFor(model, action);
  const place = (side: Side | undefined, role: string): readonly Place[] =>
    side === undefined ? [] : [{ file: side.file, line: side.line, role }];
  const places = [...place(found?.code, 'code'), ...place(found?.specification, 'specification')];
  return {
    rule: refuted > 0 ? 'divergence' : 'changed',
    message: headline(change, PLAIN),
    places: places.length > 0 ? places : [review.placeOf(model, action)],
    trace: traceOf([...example.path.map(({ label }) => label), example.step]),
    details: changeText(review, change, PLAIN),
    explorer: linkOf(review, change),
  };
}

function traceOf(labels: readonly (string | null)[]): readonly TraceStep[] {
  return labels.map((label) => ({ label: label ?? 'an internal step', place: undefined }));
}

function modelFindings(review: Review, model: ModelReview): readonly Finding[] {
  const of = { suite: model.binding, name: model.name, seconds: model.seconds };
  const problems = failuresOf(only(review, model)).map(
    (failure): Problem => ({
      rule: failure.difference === undefined ? 'safety' : 'divergence',
      message: failure.title,
      places: [review.placeOf(model.name, failure.subject)],
      trace: traceOf([...failure.path, ...[failure.difference?.step ?? []].flat()]),
      details: failureText(failure, undefined, PLAIN),
      explorer: linkOf(review, failure),
    }),
  );
  const failed = problems.map((problem) => problemFinding(of, 'failed', problem));
  const places = [review.placeOf(model.name)];

  if (model.refuted > 0 && !problems.some(({ rule }) => rule === 'divergence')) {
    // The model shares the problem of the change that it refutes, so the reporters show it once.
    const change = changesOf(review).find(
      ({ refuted, models }) => refuted > 0 && models.includes(model.name),
    );
    const message = 'Code and specification take different steps';
    const problem = change
      ? problemOf(review, change)
      : { rule: 'divergence' as const, message, places };
    return [problemFinding(of, 'failed', problem), ...failed];
  }
  if (failed.length > 0) return failed;

  if (isUnfinished(review, model)) {
    const message = (model.unread ?? model.leftOut)?.message ?? 'a limit was reached';
    return [problemFinding(of, 'error', { rule: 'incomplete', message, places })];
  }
  if (model.cannotRun)
    return [{ ...of, verdict: 'undecided', message: model.unread?.message ?? '' }];
  return [{ ...of, verdict: 'passed' }];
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
    remarks: remarksOf(review),
    models: review.models.map((model) => {
      const { name, binding: of, states, transitions: steps, depth, seconds, bounds = '' } = model;
      const { label, exitCode } = reviewVerdict(only(review, model));
      const verdict = label.toLowerCase();
      const good = exitCode === EXIT.ok;
      return { name, of, verdict, good, states, steps, depth, seconds, bounds, levels: [] };
    }),
    ways: waysOf(review),
  };
}

/** A refuted step is drawn with the results of specification and code, if they are known. */
function waysOf(review: Review): Exhibits['ways'] {
  const disputeIn = ({ name, disputedAction = 'Init', way }: ModelReview): Exhibits['ways'] =>
    way ? [{ title: `code and specification differ in ${disputedAction} (${name})`, way }] : [];
  const ofChanges = changesOf(review).flatMap(({ action, kind, model, refuted, example }) => {
    const disputes = review.models
      .filter((one) => refuted > 0 && one.name === model && one.disputedAction === action)
      .flatMap(disputeIn);
    if (disputes.length > 0 || example.state !== undefined) return disputes;
    return [{ title: `${action} ${KINDS[kind]} (${model})`, way: example.way }];
  });
  const ofFailures = failuresOf(review).flatMap(({ difference, model, subject, way }) => {
    if (difference !== undefined)
      return review.models.filter(({ name }) => name === model).flatMap(disputeIn);
    return way ? [{ title: `${subject} is violated (${model})`, way }] : [];
  });
  return uniqueBy([...ofChanges, ...ofFailures], ({ title }) => title);
}
