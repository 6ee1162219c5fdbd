/** Prints the result of `lockstep review` as text, and as Markdown for a pull request. */
import { type Verdict, verdictText } from '../../runner/index.ts';
import {
  COMMENT_MARK,
  type Colors,
  colorsFor,
  factsMarkdown,
  markdownList,
  type Report,
  type RuleExhibit,
  seeMarkdown,
  seeText,
} from '../../runner/index-node.ts';
import {
  counted,
  htmlLine,
  joinBlocks,
  markdownBlock,
  markdownCode,
  markdownText,
  truncate,
} from '../../support/index.ts';
import {
  type ActionChange,
  changesOf,
  isRefuted,
  MAX_LISTED_MODELS,
  type Review,
} from '../../workflows/index.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { briefOf } from './review-brief.ts';
import {
  apartLines,
  besidesText,
  checkText,
  cut,
  type Failure,
  failuresOf,
  guardLines,
  headline,
  LISTED,
  linkOf,
  mutantLines,
  outcomeLines,
  unread,
} from './review-parts.ts';
import { excerptsText, ruleMarkdown, rulesOf, ruleText } from './review-rules.ts';
import { boundedModels, more, reviewVerdict } from './review-verdict.ts';

/** This many changes are printed in full. The others get one line each. */
const IN_FULL = 4;
/** The short form lists this many surviving mutants, and this many models on a line. */
const FEW = 3;

export function reviewText(review: Review, { colors, reading }: PageStyle): string {
  const { sections, others } = briefOf(review, colors);
  const told = sections.map(({ title, excerpts, example, link }) =>
    [title, ...excerptsText(excerpts, colors), ...example, ...seeText(link)].join('\n  '),
  );
  // A refuted change has no mutants, which needs no explanation.
  const notes = isRefuted(review) ? [] : review.notes;
  const isCut = sections.length + review.apart.length > 0;
  const remarks = [
    ...others,
    besidesText(review),
    ...notes,
    ...unread(review, FEW),
    isCut ? colors.dim('--verbose adds the paths, whole definitions and all changed steps.') : '',
  ];

  return joinBlocks([
    ...told,
    titled('Changed checks', review.checks.map(checkText), colors),
    titled('Mutants of the changed lines', mutantLines(review, FEW), colors),
    remarks.filter((line) => line !== '').join('\n'),
    verdictText(reviewVerdict(review), { colors, reading }),
  ]);
}

export function verboseReviewText(review: Review, { colors, reading }: PageStyle): string {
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
    titled('Mutants of the changed lines', mutantLines(review), colors),
    titled('Features that no model combines', apartLines(review), colors),
    titled('Models', boundsLines(review), colors),
    besidesText(review),
    ...review.notes,
    ...unread(review),
    verdictText(reviewVerdict(review), { colors, reading }),
  ];
  return joinBlocks(parts);
}

export function changeText(
  review: Review,
  change: ActionChange,
  colors: Colors,
  rules: readonly string[] = [],
): string {
  const { models, model, steps, example } = change;
  const others = models.length === 1 ? '' : ` and ${counted(models.length - 1, 'other model')}`;
  const extent = change.kind === 'result' ? 'Found' : counted(steps, 'step');
  return [
    headline(change, colors),
    `  ${extent} in ${model}${others}. ${whereText(example)}`,
    ...whereLines(example, colors),
    `  ${colors.cyan(example.step)}`,
    ...outcomeLines(example, colors).map((line) => `    ${line}`),
    ...guardLines(review, model, example.step).map((line) => `    ${line}`),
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

export function failureText(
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

function titled(title: string, lines: readonly string[], colors: Colors): string {
  return lines.length === 0
    ? ''
    : [colors.bold(title), ...lines.map((line) => `  ${line}`)].join('\n');
}

/** The verdict lists the bounds of a few models itself. */
function boundsLines(review: Review): readonly string[] {
  const models = boundedModels(review);
  return models.length > MAX_LISTED_MODELS ? models.map((m) => `${m.name}: ${m.bounds}`) : [];
}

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
      `In full: ${headline(change, plain)}`,
      [...example, ...(ofChanges[i] ?? []).map(ruleMarkdown)].join('\n\n'),
      false,
    );
  });
  const definitions = [
    ...others.slice(0, LISTED).map(ruleMarkdown),
    ...more(others.length - LISTED),
  ].join('\n\n');
  const list = (title: string, lines: readonly string[], isOpen: boolean): readonly string[] =>
    lines.length === 0 ? [] : [details(title, markdownList(lines), isOpen)];
  const parts = [
    ...list('Changed checks', review.checks.map(checkText), true),
    ...briefMarkdown(review),
    ...told,
    ...failuresOf(review).map((failure, i) => {
      const rules = i === 0 ? ofDifference.map(ruleMarkdown) : [];
      const body = [markdownBlock(failureText(failure, undefined, plain)), ...rules];
      return details(`In full: ${failure.title}`, body.join('\n\n'), false);
    }),
    ...(others.length === 0 ? [] : [details('Changed definitions', definitions, false)]),
    ...list('Mutants of the changed lines', mutantLines(review), false),
    ...list('Features that no model combines', apartLines(review), false),
    ...list('Models and their bounds', boundsLines(review), false),
    ...[besidesText(review), ...review.notes, ...unread(review)]
      .filter((text) => text !== '')
      .map(markdownText),
    markdownCode(review.command),
  ];
  const head = headMarkdown(reviewVerdict(review));
  return `${[head, ...shortened(parts, COMMENT - head.length)].join('\n\n')}\n`;
}

function headMarkdown(verdict: Verdict): string {
  const title = `### ${verdict.label} ${markdownText(truncate(verdict.summary, HEADING))}`;
  return joinBlocks([COMMENT_MARK, title, factsMarkdown(verdict)]).trimEnd();
}

/** The comment for several files of bindings begins with the verdict of them all. */
export function joinedMarkdown(
  verdict: Verdict,
  files: readonly string[],
  reports: ReadonlyMap<string, Report>,
): string {
  const facts = verdict.facts.filter(({ label }) => label === 'Bindings');
  const sections = files.map((file) => {
    const own = reports.get(file)?.comment?.() ?? '**Not reviewed.** The log has the error.\n';
    return `## ${markdownText(file)}\n\n${own}`;
  });
  return [`${headMarkdown({ ...verdict, facts })}\n`, ...sections].join('\n');
}

function briefMarkdown(review: Review): readonly string[] {
  const { sections, others } = briefOf(review);
  const told = sections.map(({ title, excerpts, example, link }) =>
    [
      ruleMarkdown({ title, notes: [], sides: excerpts }),
      ...(example.length === 0 ? [] : [markdownBlock(example.join('\n'))]),
      ...(link === undefined ? [] : [seeMarkdown(link)]),
    ].join('\n\n'),
  );
  return [...told, ...others.map(markdownText)];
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
