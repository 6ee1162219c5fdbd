/**
 * Prints the result of `lockstep review` as text, as Markdown for a pull request and as JSON, and
 * converts it into findings.
 */

import { linkText } from '../../explorer/index.ts';
import { verdictFields, verdictText } from '../../runner/index.ts';
import {
  type Colors,
  colorsFor,
  type Exhibits,
  type Finding,
  factsMarkdown,
  NO_EXHIBITS,
  type Place,
  problemFinding,
  type Report,
  type RuleExhibit,
  seeMarkdown,
  seeText,
} from '../../runner/index-node.ts';
import {
  counted,
  groupBy,
  htmlLine,
  joinBlocks,
  markdownBlock,
  markdownCode,
  markdownText,
  truncate,
} from '../../support/index.ts';
import {
  type ActionChange,
  type CheckChange,
  changesOf,
  type ModelChange,
  type ModelReview,
  type Review,
  type Side,
  type StepOutcome,
  verdictOf,
} from '../../workflows/index.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { differingModel, ruleMarkdown, rulesOf, ruleText } from './review-rules.ts';
import { firstFew, more, reviewVerdict } from './review-verdict.ts';

export const KINDS: Readonly<Record<ModelChange['kind'], string>> = {
  appeared: 'is possible where it was not before',
  vanished: 'is no longer possible where it was before',
  elsewhere: 'leads to different states',
};

/** This many changes are printed in full. The others get one line each. */
const IN_FULL = 4;
/** The maximum number of lines for the changes of one step. */
const LINES = 6;

export function reviewText(review: Review, { colors, reading }: PageStyle): string {
  const changes = changesOf(review);
  const failures = failuresOf(review);
  const { ofChanges, ofDifference, others } = rulesOf(review, changes.slice(0, IN_FULL));
  const lines = (rules: readonly RuleExhibit[] = []): readonly string[] =>
    rules.flatMap((rule) => ruleText(rule, colors));
  const parts = [
    ...changes.map((change, i) =>
      i < IN_FULL
        ? changeText(review, change, colors, lines(ofChanges[i]))
        : headline(change, colors),
    ),
    ...failures.map((failure, i) =>
      failureText(failure, linkOf(review, failure), colors, lines(i === 0 ? ofDifference : [])),
    ),
    titled('Changed checks', review.checks.map(checkText), colors),
    titled(
      'Changed definitions',
      [...lines(others.slice(0, LISTED)), ...more(others.length - LISTED)],
      colors,
    ),
    titled('Mutants of the changed lines', slipLines(review), colors),
    titled('Features that no model combines', apartLines(review), colors),
    besidesText(review),
    ...review.notes,
    ...unread(review),
    verdictText(reviewVerdict(review), { colors, reading }),
  ];
  return joinBlocks(parts);
}

function headline({ action, kind, sides, refuted }: ActionChange, colors: Colors): string {
  const who = sides.length === 2 ? 'in code and specification' : `in the ${sides[0]}`;
  const said = refuted > 0 ? colors.red('; the specification disagrees') : '';
  return `${colors.bold(`${action} ${KINDS[kind]}`)}, ${who}${said}`;
}

function changeText(
  review: Review,
  change: ActionChange,
  colors: Colors,
  rules: readonly string[] = [],
): string {
  const { models, model, steps, example } = change;
  const { step, before, after } = example;
  const others = models.length === 1 ? '' : ` and ${counted(models.length - 1, 'other model')}`;
  const outcome = [...shown('-', 'before', before, after), ...shown('+', 'now', after, before)];
  return [
    headline(change, colors),
    `  ${counted(steps, 'step')} in ${model}${others}. ${whereText(example)}`,
    ...whereLines(example, colors),
    `  ${colors.cyan(step)}`,
    ...outcome.map((line) => `    ${line.startsWith('-') ? colors.red(line) : colors.green(line)}`),
    ...[...seeText(linkOf(review, change)), ...rules].map((line) => `  ${line}`),
  ].join('\n');
}

/**
 * Only the end of a test's run is printed, because it may have hundreds of steps. The JSON has all
 * of them.
 */
const LAST_STEPS = 12;
/** The maximum length of a variable's line. */
const WIDTH = 400;

function whereText({ path, state, isTested }: ActionChange['example']): string {
  if (state !== undefined) return 'In this state, which may be unreachable:';
  if (path.length === 0) return 'In the initial state:';
  const steps = counted(path.length, 'step');
  if (isTested !== true) return `A shortest path there, ${steps}:`;
  return path.length > LAST_STEPS
    ? `The end of a run there, which has ${steps}:`
    : `A run there, ${steps}:`;
}

function whereLines(
  { path, state, isTested }: ActionChange['example'],
  colors: Colors,
): readonly string[] {
  if (state !== undefined) return state.map((line) => `    ${truncate(line, WIDTH)}`);
  const steps = path.map(({ label, changes }, i) => [
    `  ${String(i + 1).padStart(3)}  ${label}`,
    ...cut(changes).map((line) => `       ${colors.dim(line)}`),
  ]);
  return (isTested === true ? steps.slice(-LAST_STEPS) : steps).flat();
}

/** The effects of a step in one version that it does not have in the other. */
function shown(
  mark: string,
  when: string,
  own: StepOutcome,
  other: StepOutcome,
): readonly string[] {
  if (own === 'same') return [];
  if (own === 'refused') return [`${mark} ${when}: not possible`];
  const lines = own.filter((line) => !other.includes(line));
  if (lines.length === 0) return own.length === 0 ? [`${mark} ${when}: changes nothing`] : [];
  return cut(lines).map((line) => `${mark} ${when}: ${line}`);
}

function cut(lines: readonly string[]): readonly string[] {
  return lines.length <= LINES
    ? lines
    : [...lines.slice(0, LINES - 1), `and ${lines.length - LINES + 1} more`];
}

/** The URL or command that opens a finding in the explorer. */
function linkOf({ explorer }: Review, { link }: Pick<ActionChange, 'link'>): string | undefined {
  return link && linkText(link, explorer);
}

/** A failure of the version under review. */
interface Failure extends Pick<ActionChange, 'link'> {
  readonly title: string;
  /** The property or the action. */
  readonly subject: string | undefined;
  readonly model: string;
  readonly path: readonly (string | null)[];
  /** The report of a test, which replaces the path. */
  readonly details?: string | undefined;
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
  const title = `Code and specification disagree on ${step ?? 'the initial states'}: ${does}`;
  return [
    { title, subject: step?.split('(')[0], model: found.name, path, link, details: found.details },
  ];
}

function failuresOf(review: Review): readonly Failure[] {
  return [...differences(review), ...violations(review)];
}

function failureText(
  { title, model, path, details }: Failure,
  link: string | undefined,
  colors: Colors,
  rules: readonly string[] = [],
): string {
  const steps = path.map((label, i) => `${String(i + 1).padStart(3)}  ${label}`);
  const where =
    details === undefined
      ? [`In ${model}, after ${counted(path.length, 'step')}:`, ...steps]
      : [`In ${model}:`, ...details.split('\n')];
  const lines = [...where, ...seeText(link), ...rules];
  return [colors.red(title), ...lines.map((line) => (line === '' ? '' : `  ${line}`))].join('\n');
}

function checkText({ subject, change, before, after, models }: CheckChange): string {
  const values = [...new Set([before, after])].filter((value) => value !== null).join(' -> ');
  const what = `was ${change}${values === '' ? '' : ` (${values})`}`;
  return subject === 'model'
    ? `A model ${what}: ${models.join(', ')}`
    : `${subject} ${what} in ${firstFew(models)}`;
}

function titled(title: string, lines: readonly string[], colors: Colors): string {
  return lines.length === 0
    ? ''
    : [colors.bold(title), ...lines.map((line) => `  ${line}`)].join('\n');
}

/** The maximum number of entries in a list. */
const LISTED = 12;

/** Lists each surviving mutant, and counts the killed ones by model. */
function slipLines({ slips, moreSlips }: Review): readonly string[] {
  if (slips.length === 0) return [];
  const shown = slips.filter((slip) => slip.model !== undefined);
  const known = slips.filter((slip) => slip.model === undefined && slip.by !== undefined);
  const open = slips.filter((slip) => slip.isOpen);
  const silent = slips.filter(
    (slip) =>
      slip.model === undefined &&
      slip.by === undefined &&
      !slip.isOpen &&
      slip.untried === undefined,
  );
  const untried = slips.filter((slip) => slip.untried !== undefined);
  const models = [...groupBy(shown, (slip) => slip.model)].map(
    ([name, own]) => `${name} ${own.length}`,
  );
  return [
    `${shown.length} of ${counted(slips.length, 'mutant')} killed${models.length === 0 ? '' : `: ${models.join(', ')}`}`,
    ...silent
      .slice(0, LISTED)
      .map(
        ({ title, file, line, isMet }) =>
          `no model ${isMet ? 'kills' : 'reaches'} this mutant: ${title} (${file}:${line})`,
      ),
    ...more(silent.length - LISTED),
    ...[...groupBy(untried, (slip) => slip.untried)].map(
      ([why, own]) => `${own.length} could not be tried, because ${why}`,
    ),
    ...(known.length === 0 ? [] : [`${known.length} listed as equivalent or as known survivors`]),
    ...(open.length === 0 ? [] : [`${open.length} undecided at the time limit (--mutant-seconds)`]),
    ...(moreSlips === 0 ? [] : [`${moreSlips} more were not tried`]),
  ];
}

function apartLines({ apart }: Review): readonly string[] {
  return apart.map(
    ({ binding, feature, by, never }) =>
      `${binding}: ${feature} (${by}) is never combined with ${never.join(', ')}`,
  );
}

function besidesText({ besides }: Review): string {
  if (besides.length === 0) return '';
  const some = besides.slice(0, 3).join(', ');
  return `No model runs ${counted(besides.length, 'changed file')}: ${some}${besides.length > 3 ? ', ...' : ''}`;
}

function unread({ models }: Review): readonly string[] {
  const lines = (title: string, field: 'unread' | 'leftOut' | 'unproved'): readonly string[] =>
    [...groupBy(models, (model) => model[field])].flatMap(([why, same]) =>
      why === undefined ? [] : `${title}: ${same.map(({ name }) => name).join(', ')}: ${why}`,
    );
  const partial = models
    .filter(
      (model) =>
        model.unread === undefined &&
        model.leftOut === undefined &&
        !model.complete &&
        model.refuted === 0,
    )
    .map(({ name, states }) => `${name} (${states.toLocaleString('en-US')} states)`);
  return [
    ...new Set(models.flatMap(({ warnings = [] }) => warnings.map((text) => `Warning: ${text}`))),
    ...lines('Not compared', 'unread'),
    ...lines('Partly compared', 'leftOut'),
    ...lines('Tested, not proved', 'unproved'),
    ...(partial.length === 0
      ? []
      : [`Partly explored: ${partial.join(', ')}. --max-states and --time-limit set the limits.`]),
  ];
}

/** The marker by which a later run finds its comment on the pull request. */
const MARK = '<!-- lockstep review -->';

/** The review as a comment for a pull request. */
export function reviewMarkdown(review: Review): string {
  const plain = colorsFor(false);
  const changes = changesOf(review);
  const { ofChanges, ofDifference, others } = rulesOf(review, changes);
  const told = changes.map((change, i) => {
    const link = linkOf(review, change);
    const text = changeText(review, { ...change, link: undefined }, plain);
    const example = [
      ...(link === undefined ? [] : [seeMarkdown(link)]),
      markdownBlock(text.split('\n').slice(1).join('\n')),
    ];
    return details(
      headline(change, plain),
      [...example, ...(ofChanges[i] ?? []).map(ruleMarkdown)].join('\n\n'),
      i === 0,
    );
  });
  const definitions = [
    ...others.slice(0, LISTED).map(ruleMarkdown),
    ...more(others.length - LISTED),
  ].join('\n\n');
  const list = (lines: readonly string[]): string =>
    lines.map((line) => `- ${markdownText(line)}`).join('\n');
  const parts = [
    ...(review.checks.length === 0
      ? []
      : [details('Changed checks', list(review.checks.map(checkText)), true)]),
    ...told,
    ...failuresOf(review).flatMap((failure) => {
      const link = linkOf(review, failure);
      return [
        markdownBlock(failureText(failure, undefined, plain)),
        ...(link === undefined ? [] : [seeMarkdown(link)]),
      ];
    }),
    ...ofDifference.map(ruleMarkdown),
    ...(others.length === 0
      ? []
      : [details('Changed definitions', definitions, changes.length === 0)]),
    ...(review.slips.length === 0
      ? []
      : [details('Mutants of the changed lines', list(slipLines(review)), false)]),
    ...(review.apart.length === 0
      ? []
      : [details('Features that no model combines', list(apartLines(review)), false)]),
    ...[besidesText(review), ...review.notes, ...unread(review)]
      .filter((text) => text !== '')
      .map(markdownText),
    markdownCode(review.command),
  ];
  const verdict = reviewVerdict(review);
  const title = `### ${verdict.label} ${markdownText(truncate(verdict.summary, HEADING))}`;
  const head = joinBlocks([MARK, title, factsMarkdown(verdict)]).trimEnd();
  return `${[head, ...shortened(parts, COMMENT - head.length)].join('\n\n')}\n`;
}

/** The maximum length of the comment. GitHub allows 65,536 characters. */
const COMMENT = 60_000;
const HEADING = 2_000;

/** Drops the longest parts until the others fit, so that the short warnings at the end remain. */
function shortened(parts: readonly string[], room: number): readonly string[] {
  let length = 0;
  const fitting = [...parts.entries()]
    .sort(([, a], [, b]) => a.length - b.length)
    .filter(([, part]) => {
      length += part.length + 2;
      return length <= room;
    });
  const kept = fitting.sort(([a], [b]) => a - b).map(([, part]) => part);
  return kept.length === parts.length
    ? parts
    : [...kept, 'This comment is cut off. The HTML report contains the rest.'];
}

function details(title: string, body: string, isOpen: boolean): string {
  return `<details${isOpen ? ' open' : ''}><summary>${htmlLine(title)}</summary>\n\n${body}\n\n</details>`;
}

/** The JSON document. */
export function reviewDocument(review: Review): unknown {
  const {
    names,
    models,
    checks,
    notRun,
    counterparts,
    slips,
    moreSlips,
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
  return {
    verdict: verdictOf(review),
    ...verdictFields(reviewVerdict(review)),
    before: names[0],
    after: names[1],
    changes: changesOf(review).map(({ example: { way: _, ...example }, ...change }) => ({
      ...linked({ ...change, ...example }),
      counterparts: review.counterpartsFor(change.model, change.action),
    })),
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
    counterparts,
    slips,
    moreSlips,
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
  const verdict = review.failsOnChange === true ? 'failed' : 'noted';
  const findings = changesOf(review).map((change): Finding => {
    const { action, model, refuted, example } = change;
    const [found] = review.counterpartsFor(model, action);
    const place = (side: Side | undefined, role: string): readonly Place[] =>
      side === undefined ? [] : [{ file: side.file, line: side.line, role }];
    const places = [...place(found?.code, 'code'), ...place(found?.specification, 'specification')];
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
      problemFinding({ suite: 'checks', name: one.subject, seconds: 0 }, verdict, {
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
      return problemFinding(of, verdict, {
        rule: model.difference === undefined ? 'safety' : 'divergence',
        message: failure.title,
        places,
        ...(failure.details !== undefined && { details: failure.details }),
      });
    if (model.complete && model.unread === undefined) return { ...of, verdict: 'passed' };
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
      const verdict = verdictOf(only(review, model));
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
