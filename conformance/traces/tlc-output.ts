/**
 * Reads the counterexamples in TLC's console output, with or without `-tool`. Apalache's `MC.out`
 * files imitate the output of `-tool`.
 */

import type { Source } from '../checker/index.ts';
import { openApalacheStates } from './apalache.ts';
import { completed, type PrintedState } from './difftrace.ts';
import { jsonError } from './itf/scanner.ts';
import { printedAction, printedState, tlaText } from './tlc-text.ts';
import {
  type OpenTrace,
  openStates,
  type WrittenAction,
  type WrittenLoop,
  withEnding,
} from './trace.ts';
import { type TlaNode, ValueReader } from './value.ts';

/** With `-tool`, a state's heading omits the word "State" and follows a STARTMSG line. */
const TOOL = String.raw`(?<tool>@!@!@STARTMSG (?:221[678]|2122):\d+ @!@!@\s+)`;
const NUMBERED = String.raw`(?:State |${TOOL})(?<number>\d+):(?<how>.*)`;
const BACK = String.raw`Back to state (?<back>\d+):?(?<backHow>.*)`;
/** TLC does not number the state of a behaviour that has only one. */
const INITIAL = String.raw`(?:Error: )?(?:Invariant|Property) .* is violated by the initial state:[ \t]*`;
const HEADING = new RegExp(String.raw`^[ \t]*(?:${NUMBERED}|${BACK}|${INITIAL})$`, 'gm');

const VIOLATION = /^(?:Error: )?(Deadlock reached|[A-Z][^\n"]* (?:is|was|were) violated)\b/gm;

const BANNER = /^[ \t]*(?:TLC2 Version |@!@!@STARTMSG )/m;

/**
 * Returns true for TLC's output, or for an excerpt that contains the first state of a behaviour.
 */
export function isOutput(text: string): boolean {
  return BANNER.test(text) || /^[ \t]*State 1: </m.test(text);
}

/** Returns true if every run in the output finished without printing a behaviour. */
export function showsNoBehaviour(text: string): boolean {
  return (
    text.search(HEADING) < 0 &&
    !/The (following )?behavior (up to|constitutes)/.test(text) &&
    !isUnfinished(text)
  );
}

/** The offsets at which a run of TLC starts and breaks off. */
type Run = readonly [start: number, end: number];

function unfinishedRuns(text: string): readonly Run[] {
  const marks = [...text.matchAll(/^[ \t]*(?:(TLC2 Version )|Finished(?: in |\. \())/gm)];
  return marks.flatMap(({ index, 1: isStart }, i): readonly Run[] => {
    const next = marks[i + 1];
    const isFinished = next !== undefined && next[1] === undefined;
    return isStart === undefined || isFinished ? [] : [[index, next?.index ?? text.length]];
  });
}

export function isUnfinished(text: string): boolean {
  return unfinishedRuns(text).length > 0;
}

/**
 * Blanks out each unfinished run from its last error on. Only a further error shows that a
 * behaviour is complete, because other messages may come between its states.
 */
function withoutCutBehaviours(whole: string, runs: readonly Run[]): string {
  return runs.reduce((text, [start, end]) => {
    const errors = text.slice(start, end).matchAll(/^[ \t]*(?:Error: |@!@!@STARTMSG \d+:1 )/gm);
    const cut = start + ([...errors].at(-1)?.index ?? 0);
    return text.slice(0, cut) + text.slice(cut, end).replace(/[^\n]/g, ' ') + text.slice(end);
  }, whole);
}

interface Behaviour {
  readonly states: PrintedState[];
  loop?: WrittenLoop<TlaNode>;
  stutters?: boolean;
}

/**
 * Opens the behaviours in TLC's output. There may be several, from `-continue` or from several
 * runs. The last one of an unfinished run is left out.
 * @throws TlaError `usage` if there is none
 */
export function openOutput({ path, text: whole }: Source): readonly OpenTrace[] {
  const runs = unfinishedRuns(whole);
  const text = withoutCutBehaviours(whole, runs);
  const source = { path, text };
  const behaviours = behavioursOf(source);
  if (behaviours.length === 0 && runs[0] !== undefined)
    throw jsonError(
      path,
      text,
      runs[0][1],
      "TLC's output ends before TLC did; it may be truncated",
    );
  if (behaviours.length === 0)
    throw jsonError(
      path,
      text,
      0,
      'the output lacks the states of its behaviour; it may be truncated',
    );
  if (/^[ \t]*Created by Apalache /m.test(text))
    return behaviours.map(({ states }) => openApalacheStates(source, states));
  return behaviours.map(({ states, loop, stutters }, i) => {
    const heading = text.slice(behaviours[i - 1]?.states.at(-1)?.at ?? 0, states[0]?.at);
    const description = [...heading.matchAll(VIOLATION)].at(-1)?.[1];
    const open = openStates(source, completed(source, states), loop, tlaText);
    return withEnding(open, { description, stutters });
  });
}

function behavioursOf(source: Source): readonly Behaviour[] {
  const behaviours: Behaviour[] = [];
  for (const found of source.text.matchAll(HEADING)) {
    const { tool, number, how = '', back, backHow } = found.groups ?? {};
    const end = found.index + found[0].length;
    const at = source.text.lastIndexOf('\n', end - 1) + 1;
    const index = Number(number ?? back ?? 1) - 1;
    const wayBack = backHow ?? /^ Back to state:?(.*)/.exec(how)?.[1];
    const action = (): WrittenAction<TlaNode> | undefined => {
      const written = wayBack ?? how;
      return written.trim() === ''
        ? undefined
        : printedAction(new ValueReader(source, end - written.length));
    };
    if (index === 0 && wayBack === undefined) behaviours.push({ states: [] });
    const last = behaviours.at(-1);
    if (last === undefined)
      throw jsonError(source.path, source.text, at, `the behaviour begins with state ${index + 1}`);
    if (wayBack !== undefined) last.loop = { at, to: index, action: action() };
    // A "Stuttering" heading has no state after it.
    else if (how.trim() === 'Stuttering') last.stutters = true;
    else {
      const reader = new ValueReader(source, end);
      last.states.push({
        at,
        index,
        action: index === 0 ? undefined : action(),
        ...stateAt(source, reader),
      });
      if (tool !== undefined) reader.need('@!@!@ENDMSG');
    }
  }
  return behaviours;
}

function stateAt(source: Source, reader: ValueReader): Pick<PrintedState, 'values' | 'hasEnd'> {
  const values = printedState(reader);
  const hasMore = reader.space();
  const lineEnds = lineEndsBefore(source.text, reader.at);
  if (hasMore && lineEnds === 0) reader.expected('the end of the line');
  return { values, hasEnd: lineEnds > 1 };
}

/** Counts the line ends in the white space before an offset. */
function lineEndsBefore(text: string, at: number): number {
  let count = 0;
  for (let i = at - 1; i >= 0 && text.charCodeAt(i) <= 32; i--) if (text[i] === '\n') count++;
  return count;
}
