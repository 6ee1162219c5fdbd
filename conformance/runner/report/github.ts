/**
 * A run for GitHub Actions: workflow commands, which become annotations of the files that they
 * name, and a summary in Markdown.
 * https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands
 */
import {
  annotationProperty,
  annotationText,
  counted,
  groupBy,
  htmlLine,
  htmlText,
  joinBlocks,
  markdownBlock,
  markdownCode,
  markdownLink,
  markdownText,
  truncate,
} from '../../support/index.ts';
import {
  type Finding,
  isAddress,
  type Place,
  problemsOf,
  type Run,
  type SharedProblem,
  seeText,
  wordOf,
} from './finding.ts';
import { factsOf, TO_ACCEPT, type Verdict, verdictLine } from './verdict.ts';

/** An annotation lists at most this many steps of a trace. */
const STEPS = 30;
/** The maximum length of one report. */
const DETAILS = 20_000;
/** The maximum length of one fact of the verdict. */
const FACT = 2_000;
/**
 * GitHub discards a step's summary of more than 1 MiB. The rest is kept for the verdicts of further
 * commands in the step.
 */
export const SUMMARY_BYTES = 1_000_000;

/**
 * The runner keeps this many annotations of each level for a step, and this many characters of
 * each.
 */
const KEPT = { annotations: 10, characters: 4096 } as const;

interface Annotation {
  readonly level: 'error' | 'warning' | 'notice';
  readonly properties: Properties;
  readonly message: string;
}

/**
 * Renders an error for each problem, and a notice for each of its other locations. A run without
 * problems gets one notice.
 */
export function github(run: Run): string {
  const problems = problemsOf(run);
  const properties = { title: run.title };
  if (problems.length === 0)
    return command({ level: 'notice', properties, message: verdictLine(run.verdict) });
  const all = problems.flatMap((problem) => annotationsOf(run, problem));
  const kept = [...groupBy(all, ({ level }) => level)].flatMap(([level, same]) => {
    if (same.length <= KEPT.annotations) return same;
    const shown = same.slice(0, KEPT.annotations - 1);
    const message = `Left out to fit GitHub's limit: ${counted(same.length - shown.length, level)}. See the summary of the job.`;
    return [...shown, { level, properties, message }];
  });
  return kept.map(command).join('');
}

function annotationsOf(
  run: Run,
  { suite, names, problem, isNoted }: SharedProblem,
): readonly Annotation[] {
  const { rule, message, places, trace, explorer } = problem;
  const [first, ...others] = places;
  const title = `${run.title}: ${rule}: ${suite}: ${names.join(', ')}`;
  const steps = trace
    .slice(0, STEPS)
    .map((step, i) => `${String(i + 1).padStart(4)}  ${step.label}`);
  const more = trace.length > STEPS ? [`      and ${trace.length - STEPS} more steps`] : [];
  const repeat = `\nRepeat: ${truncate(run.command, KEPT.characters / 2)}`;
  const room = KEPT.characters - repeat.length;
  const story = [message, ...steps, ...more].join('\n');
  // A part of a link is useless, so a link that does not fit is left to the summary.
  const linked = [story, ...seeText(explorer)].join('\n');
  const text = linked.length <= room ? linked : truncate(story, room);
  const at = (place: Place | undefined): Properties => ({ ...placeProperties(place), title });
  return [
    {
      level: isNoted ? (rule === 'changed' ? 'notice' : 'warning') : 'error',
      properties: at(first),
      message: text + repeat,
    },
    ...others.map((place): Annotation => {
      const role = place.role === undefined ? '' : `The ${place.role} of this: `;
      return { level: 'notice', properties: at(place), message: role + message };
    }),
  ];
}

function placeProperties(place: Place | undefined): Properties {
  return { file: place?.file, line: place?.line, col: place?.line && place.column };
}

type Properties = Readonly<Record<string, string | number | undefined>>;

function command({ level, properties, message }: Annotation): string {
  const given = Object.entries(properties).flatMap(([key, value]) =>
    value === undefined ? [] : `${key}=${annotationProperty(String(value))}`,
  );
  return `::${level}${given.length === 0 ? '' : ` ${given.join(',')}`}::${annotationText(truncate(message, KEPT.characters))}\n`;
}

/**
 * The summary of a run, for GITHUB_STEP_SUMMARY. Rows and reports are left out if it would be too
 * large.
 * @param used the bytes that the step's summary needs for other text
 */
export function githubSummary(run: Run, used: number = 0): string {
  const problems = problemsOf(run);
  const head = joinBlocks([
    `### ${markdownText(run.title)}: ${run.verdict.label}`,
    markdownText(shortened(run.verdict.summary)),
    factsMarkdown(run.verdict),
  ]);
  const foot = `<pre>${htmlText(shortened(run.command))}</pre>\n\n`;
  const room = SUMMARY_BYTES - used - bytesOf(head + foot);
  const rowOf = (f: Finding): string =>
    `| ${markdownText(f.suite)} | ${markdownText(f.name)} | ${markdownText(shortened(outcomeText(f)))} | ${f.seconds.toFixed(2)} |`;
  const isLong = bytesOf(run.findings.map(rowOf).join('\n')) > room / 2;
  const findings = isLong
    ? run.findings.toSorted((a, b) => Number('problem' in b) - Number('problem' in a))
    : run.findings;
  const table = [
    '| | check | verdict | seconds |',
    '|---|---|---|---|',
    ...fitting(findings.map(rowOf), room / 2, 'row'),
    '',
  ].join('\n');
  const reports = problems.map(({ suite, names, problem }) =>
    [
      `<details><summary>${htmlLine(`${suite}: ${names.join(', ')}`)}</summary>`,
      // Without an empty line here, Markdown would end the HTML at the first empty line of the
      // report.
      '',
      `<pre>${htmlText(shortened([problem.message, problem.details].filter((part) => part !== '').join('\n\n')))}</pre>`,
      '</details>',
      '',
      ...(problem.explorer === undefined ? [] : [seeMarkdown(problem.explorer), '']),
    ].join('\n'),
  );
  return [head, table, ...fitting(reports, room - bytesOf(table), 'report'), foot].join('\n');
}

/** A document shows the other commands of a verdict in places of their own. */
const NEXT_STEPS: readonly string[] = ['To check', TO_ACCEPT];

/** The facts of a verdict as a list, followed by the lines to copy. */
export function factsMarkdown(verdict: Verdict): readonly string[] {
  const facts = factsOf(verdict);
  const rows = facts
    .filter(({ verbatim }) => !verbatim)
    .map(({ label, items }) => `- **${label}:** ${markdownText(truncate(items.join('; '), FACT))}`);
  const blocks = facts
    .filter(({ label }) => NEXT_STEPS.includes(label))
    .map(({ label, items }) => `\n**${label}:**\n\n${markdownBlock(items.join('\n'))}`);
  return fitting([...rows, ...blocks], DETAILS, 'fact');
}

export function markdownList(lines: readonly string[]): string {
  return lines.map((line) => `- ${markdownText(line)}`).join('\n');
}

/** The marker by which a later review finds its comment on the pull request. */
export const COMMENT_MARK = '<!-- lockstep review -->';

/** The file of `review --markdown`. A run that has ended without a review gets its summary. */
export function comment(run: Run): string {
  return run.comment?.() ?? `${COMMENT_MARK}\n\n${githubSummary(run)}`;
}

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}

/**
 * The first blocks of Markdown that fit into this many bytes, and a line that counts the others.
 */
export function fitting(blocks: readonly string[], bytes: number, noun: string): readonly string[] {
  let left = bytes;
  const end = blocks.findIndex((block) => {
    left -= bytesOf(block) + 1;
    return left < 0;
  });
  return end < 0
    ? blocks
    : [
        ...blocks.slice(0, end),
        `\nLeft out to fit GitHub's size limit: ${counted(blocks.length - end, noun)}.\n`,
      ];
}

/** A Markdown link for a URL, or inline code for a command. */
export function seeMarkdown(explorer: string): string {
  return isAddress(explorer)
    ? markdownLink('See it in the explorer', explorer)
    : `See it in the explorer: ${markdownCode(explorer)}`;
}

function outcomeText(finding: Finding): string {
  if (finding.verdict === 'passed') return wordOf(finding);
  return `${wordOf(finding)}: ${'problem' in finding ? finding.problem.message : finding.message}`;
}

export function shortened(text: string): string {
  return text.length <= DETAILS
    ? text
    : `${truncate(text, DETAILS)} (${counted(text.length, 'character')} in all)`;
}
