/**
 * The verdict of a check, as a record, and the functions that print it. Every command, report and
 * test assertion uses them, so a result reads the same everywhere:
 *
 *     Model        lock/default
 *     Compared     2 traces, 18 steps
 *     Not checked  all other behaviours
 *
 *     TESTED  No difference in 2 traces. This is not a proof.
 */

import { oneLine, terminalText, wrapWords } from '../../support/index.ts';
import { type Colors, colorsFor } from './colors.ts';

/**
 * How much a run has shown. It means the same in every command.
 *
 * - `exhaustive`: the check passed in every state within the stated bounds.
 * - `tested`: the check passed on a sample, such as traces, random walks or mutants.
 * - `failed`: the check found a fault.
 * - `incomplete`: the run decided nothing, because of a limit, an interruption or an error.
 */
export type Outcome = 'exhaustive' | 'tested' | 'failed' | 'incomplete';

/** A labelled part of a verdict, such as its bounds. */
export interface Fact {
  /** One or two words, such as `Bounds` or `Not checked`. */
  readonly label: string;
  /** Phrases without a full stop. Each one starts on a new line. */
  readonly items: readonly string[];
  /** Set for commands and URLs. They are never wrapped, so that they can be copied. */
  readonly verbatim?: true;
}

export interface Verdict {
  readonly outcome: Outcome;
  /** The first word of the last line, such as `IDENTICAL`. Scripts may match it. */
  readonly label: string;
  /** The rest of the last line. It says what was shown, or the cause of a failure. */
  readonly summary: string;
  /** Facts without items are not shown, and facts with the same label are shown as one. */
  readonly facts: readonly Fact[];
}

/** A verdict without its facts. */
export type Headline = Omit<Verdict, 'facts'>;

/** Leaves out empty items, so that a caller can write `fact('Limits', isSampled && 'a sample')`. */
export function fact(label: string, ...items: readonly (string | false | undefined)[]): Fact {
  return { label, items: items.flatMap((item) => item || []) };
}

/** A fact that holds commands or URLs. */
export function commandFact(label: string, ...commands: readonly (string | undefined)[]): Fact {
  return { ...fact(label, ...commands), verbatim: true };
}

export function withFacts(verdict: Verdict, ...facts: readonly Fact[]): Verdict {
  return { ...verdict, facts: [...verdict.facts, ...facts] };
}

/** The facts to show: one for each label that has items, without repeated items. */
export function factsOf({ facts }: Verdict): readonly Fact[] {
  const byLabel = new Map<string, Fact>();
  for (const one of facts) {
    const items = [...new Set([...(byLabel.get(one.label)?.items ?? []), ...one.items])];
    if (items.length > 0) byLabel.set(one.label, { ...one, items });
  }
  return [...byLabel.values()];
}

const WEAKEST_FIRST: readonly Outcome[] = ['failed', 'incomplete', 'tested', 'exhaustive'];

/** The outcome of several checks together. No checks at all show nothing. */
export function weakestOutcome(outcomes: readonly Outcome[]): Outcome {
  return WEAKEST_FIRST.find((outcome) => outcomes.includes(outcome)) ?? 'incomplete';
}

/**
 * The verdict of several runs, with a fact for each. It has the label and the cause of the weakest
 * run, unless all have passed.
 */
export function combinedVerdict(verdicts: readonly Verdict[]): Verdict {
  const outcome = weakestOutcome(verdicts.map((one) => one.outcome));
  // With --exit-code, a mere change fails a review too, but must not hide a fault.
  const candidates = verdicts.filter((one) => one.outcome === outcome);
  const weakest = candidates.find(({ label }) => label !== 'CHANGED') ?? candidates[0];
  if (weakest === undefined) return stoppedVerdict('INCOMPLETE', 'nothing ran');
  if (verdicts.length === 1) return weakest;

  const facts = verdicts.map((one, i) => fact(`Run ${i + 1}`, verdictLine(one).replace(/\.$/, '')));
  if (outcome === 'failed' || outcome === 'incomplete') return { ...weakest, facts };

  // A change passes a review, but the last line must still point it out.
  const changed = verdicts.find(({ label }) => label === 'CHANGED');
  if (changed !== undefined) return { ...changed, facts };

  const isUniform = verdicts.every(({ label }) => label === weakest.label);
  const passed = `No failure in ${verdicts.length} runs`;
  const { label, summary } =
    outcome === 'exhaustive'
      ? { label: 'OK', summary: `${passed}, within the bounds and limits that each run states.` }
      : { label: 'TESTED', summary: `${passed}. This is not a proof.` };
  return { outcome, label: isUniform ? weakest.label : label, summary, facts };
}

/** The verdict of a run that ended without a result. It quotes the first line of the reason. */
export function stoppedVerdict(label: 'ERROR' | 'INCOMPLETE', reason: string): Verdict {
  const [line = ''] = reason.split('\n');
  const start = label === 'ERROR' ? 'No result' : 'Not proved';
  const summary = `${start}: ${line.replace(/[.:]$/, '')}${line.endsWith('?') ? '' : '.'}`;
  return { outcome: 'incomplete', label, summary, facts: [] };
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
    ({ verbatim }) => !(verbatim && style.quiet),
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
  readonly conclusion: Omit<Verdict, 'outcome'>;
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
  return { outcome, conclusion: { label, summary, facts } };
}

/** A user's text, such as the message of an exception, must not begin a line of its own. */
function printable(text: string): string {
  return terminalText(oneLine(text));
}

function shortened(text: string, room: number): string {
  if (text.length <= room) return text;
  const start = text.slice(0, room - '...'.length);
  const space = start.lastIndexOf(' ');
  // A cut inside a word may fall between the two halves of an emoji.
  const kept = space > room / 2 ? start.slice(0, space) : start.replace(/[\ud800-\udbff]$/, '');
  return `${kept}...`;
}
