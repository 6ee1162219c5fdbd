/**
 * The files of `--report`: an HTML page that needs no network or script, and a short Markdown
 * summary for a CI job.
 */

import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { type ActionCoverage, deadAlternatives, summarizeCoverage } from '../../checker/index.ts';
import {
  counted,
  duration,
  EXIT,
  groupBy,
  grouped,
  htmlText,
  markdownText,
} from '../../support/index.ts';
import { commandFact } from '../notes/notes.ts';
import { colorsFor } from './colors.ts';
import { boundsNote, coverageLine, type ProtocolCoverage } from './coverage.ts';
import {
  type ActionsExhibit,
  type Exhibits,
  type Finding,
  isAddress,
  type ModelExhibit,
  type MutantRow,
  NO_EXHIBITS,
  problemsOf,
  type Run,
  wordOf,
} from './finding.ts';
import { fitting, githubSummary, markdownList, SUMMARY_BYTES } from './github.ts';
import type { SpaceTime, SpaceTimeStep } from './space-time.ts';
import { factsOf, type Outcome, type Verdict, withFacts } from './verdict.ts';

const TONE: Readonly<Record<Outcome, string>> = {
  exhaustive: 'good',
  tested: 'good',
  failed: 'bad',
  incomplete: 'open',
};

export function page(run: Run): string {
  const exhibits = run.exhibits?.() ?? NO_EXHIBITS;
  const { title, verdict } = run;
  const css: Html = { html: readFileSync(new URL('./page.css', import.meta.url), 'utf8') };
  const { html: text } = html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${`${title}: ${verdict.label}`}</title>
<style>
${css}</style>
</head>
<body>
<header>
<h1>${title}: <span class="verdict ${TONE[verdict.outcome]}">${verdict.label}</span></h1>
<p class="summary">${verdict.summary}</p>
<p class="consequence">${consequence(verdict)}</p>
</header>
<main>
${causes(exhibits)}${facts(run)}${rules(exhibits)}${problems(run, exhibits)}${remarks(exhibits)}${bounds(exhibits)}${exhibits.mutants.length > 0 ? scoreboard(exhibits.mutants) : NOTHING}${coverage(exhibits)}${plots(exhibits)}${checks(run)}</main>
<footer><p class="quiet">lockstep ${run.version}, exit code ${run.exitCode}</p></footer>
</body>
</html>
`;
  return text;
}

/** A page has no exit code, and its reader may not know which labels pass. */
function consequence({ outcome, label, exitCode }: Verdict): string {
  if (outcome === 'failed') return 'The check fails.';
  if (exitCode !== EXIT.ok) return 'The check does not pass, because it is incomplete.';
  return label === 'CHANGED'
    ? 'The check passes, but you must decide whether the changes below are intended.'
    : 'The check passes.';
}

/** The false guard or the exception of each divergence, beside the other side's lines. */
function causes({ causes: all = [] }: Exhibits): readonly Html[] {
  const marked = (line: string): Html =>
    line.startsWith('>') ? html`<mark>${line}</mark>\n` : html`${line}\n`;
  return all.map(({ title, sides }) => {
    const figures = sides.map(({ caption, lines, notes }) => {
      const below = notes.map((note) => html`<div><code>${note}</code></div>`);
      return html`<figure><figcaption>${caption}</figcaption><pre tabindex="0">${lines.map(marked)}</pre>${below}</figure>`;
    });
    return html`<section class="cause"><h2>${title}</h2><div class="beside">${figures}</div></section>\n`;
  });
}

/** The rows of the verdict, as the terminal prints them, and the command that repeats the run. */
function facts({ verdict, command }: Run): Html {
  const rows = factsOf(withFacts(verdict, commandFact('Repeat', command))).map(
    ({ label, items, verbatim }) => {
      const values = items.map(
        (item) => html`<dd>${verbatim ? html`<code>${item}</code>` : item}</dd>`,
      );
      return html`<dt>${label}</dt>${values}\n`;
    },
  );
  return html`<dl class="facts">${rows}</dl>\n`;
}

function section(title: string, body: readonly Html[]): Html {
  const shown = body.filter((part) => part !== NOTHING);
  return shown.length === 0 ? NOTHING : html`<section><h2>${title}</h2>\n${shown}</section>\n`;
}

/** A table that scrolls if the page is too narrow. */
function table(label: string, head: Html, rows: readonly Html[]): Html {
  return html`<div class="wide" tabindex="0" role="group" aria-label="${label}"><table><thead><tr>${head}</tr></thead><tbody>\n${rows}</tbody></table></div>\n`;
}

/** Reports with more lines than this are collapsed. */
const SHORT = 25;

function report(details: string, isFolded: boolean): Html {
  if (details === '') return NOTHING;
  const text = html`<summary>The whole report</summary><pre tabindex="0">${details}</pre>`;
  return isFolded || details.trimEnd().split('\n').length > SHORT
    ? html`<details>${text}</details>\n`
    : html`<details open>${text}</details>\n`;
}

/** A link or a command that opens the state in the explorer. */
function see(explorer: string | undefined): Html {
  if (explorer === undefined) return NOTHING;
  if (isAddress(explorer)) return html`<p><a href="${explorer}">See it in the explorer</a></p>\n`;
  return html`<p>See it in the explorer:</p><pre class="command" tabindex="0">${explorer}</pre>\n`;
}

/** The section with each problem's report, and diagrams of the paths to them. */
function problems(run: Run, { ways, causes: shown = [] }: Exhibits): Html {
  const headline = run.verdict.summary.toLowerCase();
  const all = problemsOf(run).toSorted((a, b) => Number(a.isNoted) - Number(b.isNoted));
  const found = all.map(({ suite, names, problem, isNoted }) => {
    const { rule, message, explorer, details } = problem;
    // The top of the page may already show the message and the cause.
    const hasCause = rule === 'divergence' && shown.length > 0;
    const isKnown = all.length === 1 && (hasCause || headline.includes(message.toLowerCase()));
    const tone = isNoted ? 'open' : TONE[run.verdict.outcome];
    const sentence = isKnown
      ? NOTHING
      : html`<p><span class="${tone}">${rule}</span>: ${message}</p>`;
    return html`<h3>${suite}: ${names.join(', ')}</h3>${sentence}
${see(explorer)}${report(stripVTControlCharacters(details), hasCause)}`;
  });

  const drawn = ways
    .filter(({ way }) => way.steps.length > 0)
    .map(({ title, way }) => html`<h3>The path there: ${title}</h3>${diagram(way)}`);
  return section(problemsTitle(run.verdict), [...found, ...drawn]);
}

function problemsTitle({ exitCode }: Verdict): string {
  if (exitCode === EXIT.ok) return 'Worth a look';
  return exitCode === EXIT.incomplete ? 'What was not checked' : 'What went wrong';
}

function remarks({ remarks: all = [] }: Exhibits): readonly Html[] {
  return all.map(({ title, lines }) =>
    section(title, [html`<ul class="remarks">${lines.map((line) => html`<li>${line}</li>`)}</ul>`]),
  );
}

/** The section that shows each rule of the specification beside its code. */
function rules({ rules: all = [] }: Exhibits): Html {
  const marked = (line: string): Html => {
    if (line.startsWith('+')) return html`<ins>${line}</ins>\n`;
    return line.startsWith('-') ? html`<del>${line}</del>\n` : html`${line}\n`;
  };
  const shown = all.map(({ title, notes, sides }) => {
    const figures = sides.map(
      ({ caption, lines }) =>
        html`<figure><figcaption>${caption}</figcaption>${lines.length === 0 ? NOTHING : html`<pre tabindex="0">${lines.map(marked)}</pre>`}</figure>`,
    );
    return html`<h3>${title}</h3>${notes.map((note) => html`<p class="quiet">${note}</p>`)}<div class="beside">${figures}</div>\n`;
  });
  return section('Rules and their code', shown);
}

/** The table of models and their bounds. */
function bounds({ models }: Exhibits): Html {
  const rows = models.map(
    (
      m,
    ) => html`<tr class="above"><th scope="row" class="name">${m.name}</th><td class="word ${m.good ? 'good' : 'bad'}">${m.verdict}</td><td class="n">${grouped(m.states)}</td><td class="n">${grouped(m.steps)}</td><td class="n">${m.depth}</td><td class="n">${duration(m.seconds)}</td></tr>
<tr><td colspan="6" class="quiet">${m.bounds}</td></tr>\n`,
  );
  const head = html`<th scope="col">model</th><th scope="col">verdict</th><th scope="col" class="n">states</th><th scope="col" class="n">steps</th><th scope="col" class="n">depth</th><th scope="col" class="n">time</th>`;
  return section('Models and their bounds', rows.length === 0 ? [] : [table('Models', head, rows)]);
}

function coverage({ coverage: counted, actions }: Exhibits): Html {
  return section('Actions and guards', [
    ...counted.map(guards),
    ...actions.filter((a) => a.actions.length > 0).map(counts),
  ]);
}

/** The guards of one specification. The table is expanded if coverage is not full. */
function guards({ protocol, full, actions }: ProtocolCoverage): Html {
  const head = html`<th scope="col">action, guard</th><th scope="col" class="n">true</th><th scope="col" class="n">false</th><th scope="col">never seen</th>`;
  const summary = coverageLine(actions, protocol, colorsFor(false));
  return html`<details${full ? NOTHING : html` open`}><summary class="${full ? 'good' : 'open'}">${summary}</summary>
${table(`Guards of ${protocol}`, head, actions.map(guardRows))}${boundsNote(actions).join('')}</details>\n`;
}

function guardRows(action: ActionCoverage): Html {
  const { name, fired, guards: own } = action;
  const dead = deadAlternatives(action).map(
    ({ text, at }) =>
      html`<tr class="guard"><td><code>${text}</code><div class="quiet">${at}</div></td><td class="n">0</td><td></td><td class="open">never taken</td></tr>\n`,
  );
  const rows = own.map((g) => {
    const unseen = [...(g.true === 0 ? ['true'] : []), ...(g.false === 0 ? ['false'] : [])].join(
      ', ',
    );
    return html`<tr class="guard"><td><code>${g.kind === 'branch' ? `branch: ${g.text}` : g.text}</code><div class="quiet">${g.at}</div></td><td class="n">${grouped(g.true)}</td><td class="n">${grouped(g.false)}</td><td class="open">${unseen === '' ? '' : `never ${unseen}`}</td></tr>\n`;
  });
  return html`<tr><th scope="row">${name}</th><td class="n">${grouped(fired)}</td><td></td><td class="open">${fired === 0 ? 'never taken' : ''}</td></tr>\n${rows}${dead}`;
}

function counts({ of, actions }: ActionsExhibit): Html {
  const head = html`<th scope="col">action</th><th scope="col" class="n">taken</th>`;
  const rows = actions.map(
    ({ name, count }) =>
      html`<tr><th scope="row">${name}</th><td class="n ${count === 0 ? 'open' : ''}">${count === 0 ? 'never' : grouped(count)}</td></tr>\n`,
  );
  return html`<h3>${of}</h3>${table(`Actions of ${of}`, head, rows)}`;
}

function plots({ models }: Exhibits): Html {
  const levels = models.filter((m) => m.levels.length > 1).map(levelsPlot);
  const growth = [...groupBy(models, (m) => m.of)].map(([of, own]) => growthPlot(of, own));
  return join([
    section(
      'States by depth',
      levels.length === 0 ? [] : [html`<div class="plots">${levels}</div>\n`],
    ),
    section('How the state space grows with the bounds', growth),
  ]);
}

function checks(run: Run): Html {
  const row = (f: Finding): Html => {
    const message = f.verdict === 'undecided' ? f.message : '';
    const tone = f.verdict === 'passed' ? 'good' : f.verdict === 'failed' ? 'bad' : 'open';
    return html`<tr><td>${f.suite}</td><td>${f.name}</td><td><span class="${tone}">${wordOf(f)}</span> <span class="quiet">${message}</span></td><td class="n">${f.seconds.toFixed(2)}</td></tr>\n`;
  };
  const head = html`<th scope="col"></th><th scope="col">check</th><th scope="col">verdict</th><th scope="col" class="n">seconds</th>`;
  const all = table('Checks', head, run.findings.map(row));
  return section('All checks', [
    html`<details><summary>${counted(run.findings.length, 'check')}</summary>\n${all}</details>\n`,
  ]);
}

export function summary(run: Run): string {
  const exhibits = run.exhibits?.() ?? NO_EXHIBITS;
  const more = fitting(
    [
      ...remarkLists(exhibits),
      ...models(exhibits),
      ...exhibits.coverage.flatMap(unseen),
      ...score(exhibits),
    ],
    SUMMARY_BYTES / 4,
    'line',
  );
  return [githubSummary(run, SUMMARY_BYTES / 4).trimEnd(), '', ...more].join('\n');
}

function remarkLists({ remarks: all = [] }: Exhibits): readonly string[] {
  return all.map(({ title, lines }) => `**${title}**\n\n${markdownList(lines)}\n`);
}

function models({ models: all }: Exhibits): readonly string[] {
  if (all.length === 0) return [];
  const rows = all.map(
    (m) =>
      `| ${markdownText(m.name)} | ${markdownText(m.verdict)} | ${grouped(m.states)} | ${grouped(m.steps)} | ${m.depth} | ${markdownText(m.bounds)} |`,
  );
  return [
    '| model | verdict | states | steps | depth | bounds |',
    '|---|---|--:|--:|--:|---|',
    ...rows,
    '',
  ];
}

/** The coverage line, and a list of the actions and guards that were not covered. */
function unseen({ protocol, actions }: ProtocolCoverage): readonly string[] {
  const items = actions.flatMap(({ name, fired, guards }) => [
    ...(fired === 0 ? [`- ${markdownText(name)} was never taken`] : []),
    ...guards
      .filter((g) => g.true === 0 || g.false === 0)
      .map(
        (g) =>
          `- ${markdownText(name)}: ${markdownText(g.text)} was never ${g.true === 0 ? 'true' : 'false'} (${markdownText(g.at)})`,
      ),
  ]);
  for (const { text, at } of actions.flatMap(deadAlternatives))
    items.push(`- ${markdownText(text)} was never taken (${markdownText(at)})`);
  const mark = summarizeCoverage(actions).full ? '' : '**';
  return [
    `${mark}${markdownText(coverageLine(actions, protocol, colorsFor(false)))}${mark}`,
    '',
    ...items,
    ...(items.length === 0 ? [] : ['']),
  ];
}

function score({ mutants }: Exhibits): readonly string[] {
  return mutants.length === 0 ? [] : [markdownText(scoreText(mutants)), ''];
}

/** Whether a mutant has the expected verdict: a bug is killed, and a control is equivalent. */
function isWanted({ verdict, control }: MutantRow): boolean {
  return verdict === (control ? 'equivalent' : 'killed');
}

/** For example, `44 of 45 bugs caught; 2 of 2 controls (harmless changes) found identical`. */
function scoreText(mutants: readonly MutantRow[]): string {
  const score = (control: boolean): readonly [number, number] => {
    const own = mutants.filter((m) => m.control === control);
    return [own.filter(isWanted).length, own.length];
  };
  const [caught, bugs] = score(false);
  const [known, controls] = score(true);
  const others =
    controls === 0
      ? ''
      : `; ${known} of ${counted(controls, 'control')} (harmless changes) found identical`;
  return `${caught} of ${counted(bugs, 'bug')} caught${others}`;
}

function scoreboard(mutants: readonly MutantRow[]): Html {
  const idOf = ({ id, explorer = '' }: MutantRow): Html =>
    isAddress(explorer) ? html`<a href="${explorer}">${id}</a>` : text(id);
  const rows = mutants.map(
    (m) =>
      html`<tr><th scope="row">${idOf(m)}</th><td>${m.title}</td><td class="word ${isWanted(m) ? 'good' : 'bad'}">${m.verdict}</td><td class="n">${m.depth ?? ''}</td><td>${m.by ?? m.message ?? ''}</td><td>${m.violation === undefined ? '' : `${m.violation.property} after ${counted(m.violation.depth, 'step')}`}</td></tr>\n`,
  );
  return html`<section><h2>Planted bugs</h2><p class="${mutants.every(isWanted) ? 'good' : 'bad'}">${scoreText(mutants)}</p>
<div class="wide" tabindex="0" role="group" aria-label="Mutants"><table><thead><tr><th scope="col">mutant</th><th scope="col">bug</th><th scope="col">verdict</th><th scope="col" class="n">depth</th><th scope="col">by</th><th scope="col">then breaks</th></tr></thead><tbody>
${rows}</tbody></table></div></section>\n`;
}

const WIDTH = 260;
const HEIGHT = 110;
/** The space for the axis labels below the plot. */
const FOOT = 18;

/** Plots the number of states at each depth. */
function levelsPlot({ name, levels }: ModelExhibit): Html {
  const most = Math.max(...levels);
  const at = levels.indexOf(most) + 1;
  const x = (i: number): string => ((i / Math.max(1, levels.length - 1)) * WIDTH).toFixed(1);
  const y = (n: number): string => (HEIGHT - (n / most) * (HEIGHT - 4)).toFixed(1);
  const points = levels.map((n, i) => `${x(i)},${y(n)}`).join(' ');
  const caption = `${counted(levels.length, 'level')}; most states at depth ${at}: ${grouped(most)}`;
  return html`<figure><svg viewBox="0 0 ${WIDTH} ${HEIGHT + FOOT}" role="img" aria-label="${`States by depth, ${name}: ${caption}`}">
<polygon class="area" points="${`0,${HEIGHT} ${points} ${WIDTH},${HEIGHT}`}"/><polyline class="stroke" points="${points}"/>
<line class="axis" x1="0" x2="${WIDTH}" y1="${HEIGHT}" y2="${HEIGHT}"/>
<text class="faint" x="0" y="${HEIGHT + 14}">1</text><text class="faint" x="${WIDTH}" y="${HEIGHT + 14}" text-anchor="end">${levels.length}</text>
</svg><figcaption>${name}<br><span class="quiet">${caption}</span></figcaption></figure>
`;
}

/** Plots the number of states in each model of a protocol, on a logarithmic scale. */
function growthPlot(of: string, models: readonly ModelExhibit[]): Html {
  const known = models.filter((m) => m.states > 0).sort((a, b) => a.states - b.states);
  if (known.length < 2) return NOTHING;
  const most = Math.log10(Math.max(10, ...known.map((m) => m.states)));
  const rows = known.map(({ name, states }) => {
    const width = Math.max(1, (Math.log10(states) / most) * 100).toFixed(1);
    return html`<tr><th scope="row" class="name">${name}</th><td class="bar"><svg viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true"><rect class="fill" width="${width}" height="1"/></svg></td><td class="n">${grouped(states)}</td></tr>
`;
  });
  return html`<h3>${of}</h3><div class="wide" tabindex="0" role="group" aria-label="${`States of the models of ${of}`}"><table><thead><tr><th scope="col">model</th><th scope="col">states, logarithmic</th><th scope="col" class="n">states</th></tr></thead><tbody>
${rows}</tbody></table></div>
`;
}

/** In pixels. page.css gives the lines of a step the same height and spacing. */
const LINE = 18;
const SPACING = 10;
/** The width of a character in the name of a lane, in pixels. */
const CHARACTER = 7.5;
/**
 * The diagram shows this many of the last steps, and this many changes per step. The text report is
 * complete.
 */
const STEPS = 100;
const CHANGES = 4;

/** Only the lanes are drawn. The steps are text beside them, so no font can cut them off. */
function diagram(way: SpaceTime): Html {
  const first = Math.max(0, way.steps.length - STEPS);
  const top = way.lanes.length === 0 ? 0 : LINE + SPACING;
  const lane = Math.max(32, ...way.lanes.map((name) => Math.ceil((name.length + 2) * CHARACTER)));
  const width = way.lanes.length * lane + LINE;
  const laneAt = (i: number): number => (i + 0.5) * lane;

  let height = top;
  const rows = way.steps.slice(first).map((step, i) => {
    const lines = stepLines(way, step, first + i);
    const x = step.lane === undefined ? width - LINE / 2 : laneAt(step.lane);
    const y = height + LINE / 2;
    height += lines.length * LINE + SPACING;
    return { x, y, lines };
  });

  const heads = way.lanes.map(
    (name, i) => html`<text x="${laneAt(i)}" y="14" text-anchor="middle">${name}</text>
<line class="axis" x1="${laneAt(i)}" x2="${laneAt(i)}" y1="20" y2="${height}"/>`,
  );
  const arrows = way.messages.map(({ from, to, text }) => {
    const a = rows[from - first];
    const b = rows[to - first];
    if (a === undefined || b === undefined) return NOTHING;
    return html`<line class="stroke" marker-end="url(#head)" x1="${a.x}" y1="${a.y}" x2="${b.x}" y2="${b.y}"><title>${text}</title></line>
`;
  });
  const marks = rows.map(
    ({ x, y }, i) =>
      html`<circle class="${i === rows.length - 1 ? 'last' : 'fill'}" cx="${x}" cy="${y}" r="4.5"/>`,
  );
  const steps = rows.map(({ lines }) => html`<li>${lines}</li>\n`);
  const earlier =
    first === 0 ? NOTHING : html`<p class="quiet">After ${counted(first, 'earlier step')}:</p>`;
  return html`${earlier}<div class="wide way" tabindex="0" role="group" aria-label="${`The path there, ${counted(way.steps.length, 'step')}`}"><svg width="${width}" height="${height}" aria-hidden="true">
<defs><marker id="head" viewBox="0 0 8 8" refX="11" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path class="fill" d="M0 0L8 4L0 8z"/></marker></defs>
${heads}${arrows}${marks}</svg><ol style="padding-top: ${top}px">${steps}</ol></div>
`;
}

function stepLines(
  { messages }: SpaceTime,
  { label, changes, results = [] }: SpaceTimeStep,
  index: number,
): readonly Html[] {
  const few = (lines: readonly string[]): readonly string[] =>
    lines.length > CHANGES + 1
      ? [...lines.slice(0, CHANGES), `and ${lines.length - CHANGES} more changes`]
      : lines;
  const received = messages
    .filter(({ to }) => to === index)
    .map(({ text, from }) => `receives ${text} of step ${from + 1}`);
  return [
    html`<div>${index + 1} ${label}</div>`,
    ...few([...received, ...changes]).map((line) => html`<div class="change">${line}</div>`),
    ...results.flatMap(({ of, lines }) => [
      html`<div class="side">${of}:</div>`,
      ...few(lines).map((line) => html`<div class="result">${line}</div>`),
    ]),
  ];
}

/**
 * Markup has its own type, so that a user's string can only enter the page through `text`, which
 * escapes it.
 */
interface Html {
  readonly html: string;
}

function text(value: string | number): Html {
  return { html: htmlText(String(value)).replaceAll('"', '&quot;').replaceAll("'", '&#39;') };
}

type Part = Html | string | number | readonly Html[];

/** A template tag for markup. It escapes every value that is not already `Html`. */
function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Html {
  const shown = parts.map((part) =>
    typeof part === 'object' ? ('html' in part ? part.html : join(part).html) : text(part).html,
  );
  return { html: strings.map((s, i) => `${s}${shown[i] ?? ''}`).join('') };
}

function join(parts: readonly Html[]): Html {
  return { html: parts.map((p) => p.html).join('') };
}

const NOTHING: Html = { html: '' };
