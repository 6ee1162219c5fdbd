/**
 * A run for GitHub Actions: workflow commands, which become annotations of the files that they name, and a summary in Markdown.
 * https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands
 */
import { annotationProperty, annotationText, htmlLine, htmlText, markdownCode, markdownLink, markdownText } from '../../support/index.ts';
import { type Finding, isAddress, type Place, problemsOf, type Run, type SharedProblem, seeText, wordOf } from './finding.ts';

/** An annotation lists at most this many steps of a trace. */
const STEPS = 30;
/** The maximum length of one report in the summary. GitHub limits a step's summary to 1 MiB. */
const DETAILS = 20_000;

/** Renders an error for each problem, and a notice for each of its other locations. A run without problems gets one notice. */
export function github(run: Run): string {
  const problems = problemsOf(run);
  const lines =
    problems.length === 0
      ? [command('notice', { title: run.title }, run.claim)]
      : problems.flatMap((problem) => problemLines(run, problem));
  return `${lines.join('\n')}\n`;
}

function problemLines(run: Run, { suite, names, problem, isNoted }: SharedProblem): readonly string[] {
  const { rule, message, places, trace, explorer } = problem;
  const [first, ...others] = places;
  const title = `${run.title}: ${rule}: ${suite}: ${names.join(', ')}`;
  const steps = trace.slice(0, STEPS).map((step, i) => `${String(i + 1).padStart(4)}  ${step.label}`);
  const more = trace.length > STEPS ? [`      and ${trace.length - STEPS} more steps`] : [];
  const text = [message, ...steps, ...more, ...seeText(explorer), `Repeat: ${run.command}`].join('\n');
  return [
    command(isNoted ? (rule === 'changed' ? 'notice' : 'warning') : 'error', { ...placeProperties(first), title }, text),
    ...others.map((place) =>
      command('notice', { ...placeProperties(place), title }, `${place.role === undefined ? '' : `The ${place.role} of this: `}${message}`),
    ),
  ];
}

function placeProperties(place: Place | undefined): Properties {
  return { file: place?.file, line: place?.line, col: place?.line && place.column };
}

type Properties = Readonly<Record<string, string | number | undefined>>;

function command(name: 'error' | 'warning' | 'notice', properties: Properties, message: string): string {
  const given = Object.entries(properties).flatMap(([key, value]) =>
    value === undefined ? [] : `${key}=${annotationProperty(String(value))}`,
  );
  return `::${name}${given.length === 0 ? '' : ` ${given.join(',')}`}::${annotationText(message)}`;
}

/** The summary of a run, for GITHUB_STEP_SUMMARY. */
export function githubSummary(run: Run): string {
  const problems = problemsOf(run);
  const { word: verdict } = verdictOf(problems);
  const rows = run.findings.map(
    (f) => `| ${markdownText(f.suite)} | ${markdownText(f.name)} | ${markdownText(outcomeText(f))} | ${f.seconds.toFixed(2)} |`,
  );
  const details = problems.flatMap(({ suite, names, problem }) => [
    `<details><summary>${htmlLine(`${suite}: ${names.join(', ')}`)}</summary>`,
    // Without an empty line here, Markdown would end the HTML at the first empty line of the report.
    '',
    `<pre>${htmlText(cut([problem.message, problem.details].filter((part) => part !== '').join('\n\n')))}</pre>`,
    '</details>',
    '',
    ...(problem.explorer === undefined ? [] : [seeMarkdown(problem.explorer), '']),
  ]);
  return [
    `### ${markdownText(run.title)}: ${verdict}`,
    '',
    markdownText(run.claim),
    '',
    '| | check | verdict | seconds |',
    '|---|---|---|---|',
    ...rows,
    '',
    ...details,
    `<pre>${htmlText(run.command)}</pre>`,
    '',
    '',
  ].join('\n');
}

/** A Markdown link for a URL, or inline code for a command. */
export function seeMarkdown(explorer: string): string {
  return isAddress(explorer) ? markdownLink('See it in the explorer', explorer) : `See it in the explorer: ${markdownCode(explorer)}`;
}

interface RunVerdict {
  readonly word: 'passed' | 'noted' | 'failed' | 'incomplete';
  /** The CSS class for the verdict. */
  readonly tone: 'good' | 'bad' | 'open';
}

/** A run that only ended early is incomplete, which is neither a pass nor a failure. */
export function verdictOf(problems: readonly SharedProblem[]): RunVerdict {
  if (problems.length === 0) return { word: 'passed', tone: 'good' };
  if (problems.every((p) => p.isNoted)) return { word: 'noted', tone: 'open' };
  return problems.every((p) => p.problem.rule === 'incomplete') ? { word: 'incomplete', tone: 'open' } : { word: 'failed', tone: 'bad' };
}

function outcomeText(finding: Finding): string {
  if (finding.verdict === 'passed') return wordOf(finding);
  return `${wordOf(finding)}: ${'problem' in finding ? finding.problem.message : finding.message}`;
}

function cut(text: string): string {
  return text.length <= DETAILS ? text : `${text.slice(0, DETAILS)}\n... (${text.length - DETAILS} more characters)`;
}
