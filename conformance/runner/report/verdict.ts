/**
 * The verdict of a check, and the functions that print it. `judge` derives it from the check's
 * notes. Every command, report and test assertion uses it, so a result reads the same everywhere:
 *
 *     Model        lock/default
 *     Compared     2 traces, 18 steps
 *     Not checked  all other behaviours
 *
 *     TESTED  No difference in 2 traces. This is not exhaustive.
 */

import { counted, EXIT, oneLine, terminalText, uniqueBy, wrapWords } from '../../support/index.ts';
import { acceptingLines } from '../notes/gaps.ts';
import { type Fact, fact, type Gap, type Note, unfinished } from '../notes/notes.ts';
import { type Colors, colorsFor } from './colors.ts';

/**
 * How much a run has shown. It means the same in every command.
 *
 * - `exhaustive`: the check passed in every state within the stated bounds.
 * - `tested`: the check passed on a sample, such as traces, random walks or mutants.
 * - `failed`: the check found a fault.
 * - `incomplete`: the run decided nothing, because of a gap, a limit, an interruption or an error.
 */
export type Outcome = 'exhaustive' | 'tested' | 'failed' | 'incomplete';

/** Only `judge` and `combinedVerdict` make one. */
export interface Verdict {
  readonly outcome: Outcome;
  /** The first word of the last line, such as `IDENTICAL`. Scripts may match it. */
  readonly label: string;
  /** The rest of the last line. It says what was shown, or the cause of a failure. */
  readonly summary: string;
  /** A test assertion throws unless this is 0. */
  readonly exitCode: number;
  /** Facts without items are not shown, and facts with the same label are shown as one. */
  readonly facts: readonly Fact[];
  /** Both the open and the accepted ones. */
  readonly gaps: readonly Gap[];
}

/** What a check has shown, provided that it has no finding and no open gap. */
export interface Claim {
  /** Only an empty shard passes as `incomplete`, because `merge` judges the whole run. */
  readonly outcome: Exclude<Outcome, 'failed'>;
  readonly label: string;
  readonly summary: string;
}

/**
 * The first finding decides, or else the first reason for an early end, or else the open gaps. The
 * claim counts only if there is none of them.
 */
export function judge(notes: readonly (Note | false | undefined)[], claim?: Claim): Verdict {
  const given = notes.flatMap((note) => note || []);
  const facts = given.flatMap((note) => ('kind' in note ? [] : note));
  const weighty = given.flatMap((note) => ('kind' in note ? note : []));
  const gaps = distinctGaps(weighty.filter((note) => note.kind === 'gap'));
  const verdict = (
    outcome: Outcome,
    label: string,
    exitCode: number,
    summary: string,
  ): Verdict => ({
    outcome,
    label,
    summary,
    exitCode,
    facts,
    gaps,
  });
  const incomplete = (summary: string, label = 'INCOMPLETE'): Verdict =>
    verdict('incomplete', label, EXIT.incomplete, summary);

  const found = weighty.find((note) => note.kind === 'finding');
  if (found !== undefined) return verdict('failed', found.label, EXIT[found.exit], found.summary);

  const stop = weighty.find((note) => note.kind === 'unfinished');
  if (stop?.errorCode !== undefined)
    return verdict('incomplete', 'ERROR', stop.errorCode, stop.summary);
  if (stop !== undefined) return incomplete(stop.summary);

  const [first, ...others] = gaps.filter(({ isAccepted }) => !isAccepted);
  const more = others.length === 0 ? '' : ` (and ${counted(others.length, 'more gap')})`;
  if (first !== undefined) return incomplete(`Not checked: ${first.text}${more}.`, first.label);

  if (claim === undefined) return incomplete('Inconclusive: nothing was checked.');
  return verdict(claim.outcome, claim.label, EXIT.ok, claim.summary);
}

/** Several models may report the same gap. One that is open anywhere stays open. */
function distinctGaps(gaps: readonly Gap[]): readonly Gap[] {
  return uniqueBy(gaps, ({ of, name, acceptance, isAccepted }) =>
    JSON.stringify([of, name, acceptance.where, isAccepted]),
  );
}

export function withFacts(verdict: Verdict, ...facts: readonly Fact[]): Verdict {
  return { ...verdict, facts: [...verdict.facts, ...facts] };
}

/** A verdict names this many gaps. The lines that accept them and the JSON have all. */
const MAX_GAPS = 8;

function gapFacts({ gaps, outcome }: Verdict): readonly Fact[] {
  const listed = (label: string, own: readonly Gap[]): Fact => {
    const texts = [...new Set(own.map(({ text }) => text))];
    const more = texts.length - MAX_GAPS;
    return { label, items: more > 1 ? [...texts.slice(0, MAX_GAPS), `and ${more} more`] : texts };
  };
  // A failure ends a search early, so its gaps would only distract.
  if (outcome === 'failed') return [];
  const open = gaps.filter(({ isAccepted }) => !isAccepted);
  const remedies = acceptingLines(open).flatMap(({ where, lines, condition }) => [
    `if ${condition}, add this to ${where}:`,
    ...lines.map((line) => `  ${line}`),
  ]);
  return [
    listed(
      'Accepted',
      gaps.filter(({ isAccepted }) => isAccepted),
    ),
    listed('Gaps', open),
    { label: TO_ACCEPT, items: remedies.map(printable), verbatim: true },
  ];
}

export const TO_ACCEPT = 'To accept';

/** The facts to show: one for each label that has items, without repeated items. */
export function factsOf(verdict: Verdict): readonly Fact[] {
  const byLabel = new Map<string, Fact>();
  for (const one of verdict.facts) {
    const items = [...new Set([...(byLabel.get(one.label)?.items ?? []), ...one.items])];
    if (items.length > 0) byLabel.set(one.label, { ...one, items });
  }
  return [...byLabel.values(), ...gapFacts(verdict).filter(({ items }) => items.length > 0)];
}

/** An error outranks an incomplete run, because the user must mend it first. */
function severityOf({ outcome, exitCode, label }: Verdict): number {
  if (outcome === 'failed') return label === 'CHANGED' ? 5 : 6;
  if (exitCode !== EXIT.ok) return exitCode === EXIT.incomplete ? 3 : 4;
  // A change passes a review, but the last line must still point it out.
  return label === 'CHANGED' ? 2 : Number(outcome !== 'exhaustive');
}

/**
 * The verdict of several runs, with a fact for each. It has the label and the cause of the weakest
 * run, unless all have passed.
 */
export function combinedVerdict(verdicts: readonly Verdict[]): Verdict {
  const [weakest] = verdicts.toSorted((a, b) => severityOf(b) - severityOf(a));
  if (weakest === undefined) return stoppedVerdict('nothing ran');
  if (verdicts.length === 1) return weakest;

  const facts = verdicts.map((one, i) => fact(`Run ${i + 1}`, verdictLine(one).replace(/\.$/, '')));
  const gaps = distinctGaps(verdicts.flatMap((one) => one.gaps));
  if (weakest.exitCode !== EXIT.ok || weakest.label === 'CHANGED')
    return { ...weakest, facts, gaps };

  const passed = `No failure in ${verdicts.length} runs`;
  const isUniform = verdicts.every(({ label }) => label === weakest.label);
  const claim: Claim =
    weakest.outcome === 'exhaustive'
      ? {
          outcome: 'exhaustive',
          label: 'OK',
          summary: `${passed}, within the bounds and limits that each run states.`,
        }
      : { outcome: 'tested', label: 'TESTED', summary: `${passed}. This is not exhaustive.` };
  return judge([...facts, ...gaps], isUniform ? { ...claim, label: weakest.label } : claim);
}

/** The verdict of a run that a limit or an interruption has ended. */
export function stoppedVerdict(reason: string): Verdict {
  return judge([unfinished(`Inconclusive: ${firstSentence(reason)}`)]);
}

/** The verdict of a run that an error has ended. */
export function errorVerdict(reason: string, exitCode: number): Verdict {
  return judge([unfinished(`No result: ${firstSentence(reason)}`, exitCode)]);
}

function firstSentence(reason: string): string {
  const [line = ''] = reason.split('\n');
  return `${line.replace(/[.:]$/, '')}${line.endsWith('?') ? '' : '.'}`;
}

/** The width of a verdict in a pipe, and on a wider terminal. */
const MAX_COLUMNS = 100;

const GAP = '  ';

const COLOR = {
  exhaustive: 'green',
  tested: 'green',
  failed: 'red',
  incomplete: 'yellow',
} as const;

export interface VerdictStyle {
  readonly colors?: Colors;
  /** The width of the terminal, if the text goes to one. */
  readonly reading?: number | undefined;
  /** Leaves out the commands. */
  readonly quiet?: boolean | undefined;
}

/**
 * The facts, an empty line, and a last line of at most 100 characters. A longer summary is
 * shortened there, and printed whole as the last fact.
 */
export function verdictText(verdict: Verdict, style: VerdictStyle = {}): string {
  const { colors = colorsFor(false), reading = MAX_COLUMNS } = style;
  const summary = printable(verdict.summary);
  const short = shortened(summary, MAX_COLUMNS - verdict.label.length - GAP.length);
  const facts = factsOf(withFacts(verdict, fact('In full', short !== summary && summary))).filter(
    ({ verbatim, label }) => !(verbatim && style.quiet) || label === TO_ACCEPT,
  );

  const indent = Math.max(0, ...facts.map(({ label }) => label.length)) + GAP.length;
  const room = Math.min(reading, MAX_COLUMNS) - indent;
  const rows = facts.flatMap(({ label, items, verbatim }) =>
    items
      .flatMap((item) => (verbatim ? [item] : wrapWords(printable(item), room)))
      .map((line, i) => (i === 0 ? colors.bold(label.padEnd(indent)) : ' '.repeat(indent)) + line),
  );

  const last = colors[COLOR[verdict.outcome]](colors.bold(verdict.label)) + GAP + short;
  return rows.length === 0 ? last : [...rows, '', last].join('\n');
}

/** The whole verdict on one line, for formats without rows, such as a property in JUnit. */
export function verdictLine(verdict: Verdict): string {
  const sentences = factsOf(verdict)
    .filter(({ verbatim }) => !verbatim)
    .map(({ label, items }) => `${label}: ${items.join('; ')}.`);
  return oneLine([verdict.label, verdict.summary, ...sentences].join(' '));
}

/** The fields that every check adds to its JSON document. */
export interface VerdictFields {
  readonly outcome: Outcome;
  readonly conclusion: Pick<Verdict, 'label' | 'summary' | 'facts'>;
  /** Absent if the check has no gap, or has failed. */
  readonly gaps?: readonly GapDocument[];
}

interface GapDocument {
  readonly kind: string;
  readonly name: string;
  readonly text: string;
  readonly accepted: boolean;
  /** The place and the line that accept this gap alone. */
  readonly where: string;
  readonly line: string;
}

/**
 * A document has its own fields for these facts and for commands. Without them, equal results have
 * equal conclusions.
 */
const ABOUT_THE_RUN: readonly string[] = ['Time', 'Cached'];

export function verdictFields(verdict: Verdict): VerdictFields {
  const { outcome, label, summary } = verdict;
  const facts = factsOf(verdict).filter(
    (one) => !one.verbatim && !ABOUT_THE_RUN.includes(one.label),
  );
  const gaps = outcome === 'failed' ? [] : verdict.gaps.map(gapDocument);
  return { outcome, conclusion: { label, summary, facts }, ...(gaps.length > 0 && { gaps }) };
}

export function gapDocument(gap: Gap): GapDocument {
  const { of: kind, name, text, isAccepted: accepted, acceptance } = gap;
  const line = acceptingLines([gap])
    .flatMap(({ lines }) => lines)
    .join('\n');
  return { kind, name, text, accepted, where: acceptance.where, line };
}

/** A user's text, such as the message of an exception, must not begin a line of its own. */
function printable(text: string): string {
  return terminalText(oneLine(text));
}

const OMITTED = '(...)';

/** Empties the longest parentheses until the text fits, so that the sentence stays whole. */
function withoutArguments(text: string, room: number): string {
  let short = text;
  for (const group of parenthesesIn(text).toSorted((a, b) => b.length - a.length))
    if (short.length > room && group.length > OMITTED.length) short = short.replace(group, OMITTED);
  return short;
}

/** The outermost pairs of parentheses, with their content. */
function parenthesesIn(text: string): readonly string[] {
  const groups: string[] = [];
  const open: number[] = [];
  for (const { 0: sign, index } of text.matchAll(/[()]/g)) {
    if (sign === '(') open.push(index);
    else if (open.length === 1) groups.push(text.slice(open.pop(), index + 1));
    else open.pop();
  }
  return groups;
}

function shortened(text: string, room: number): string {
  const whole = withoutArguments(text, room);
  if (whole.length <= room) return whole;
  const start = text.slice(0, room - '...'.length);
  const space = start.lastIndexOf(' ');
  // A cut inside a word may fall between the two halves of an emoji.
  const kept = space > room / 2 ? start.slice(0, space) : start.replace(/[\ud800-\udbff]$/, '');
  return `${kept}...`;
}
