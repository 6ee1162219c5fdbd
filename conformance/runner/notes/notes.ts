/**
 * The parts of a verdict. Whatever weakens a result is a note, and there are three kinds:
 *
 * - A finding is something wrong that Lockstep saw. It fails the check.
 * - A gap is something that Lockstep noticed and did not check. The check is incomplete until the
 *   user accepts the gap by name.
 * - A bound is a size, a sample or a budget. The check passes, and states it.
 *
 * A fact only describes the run. Its labels are fixed, so that a caveat cannot be written as one.
 * See docs/design/runner.md.
 */
import type { EXIT } from '../../support/index.ts';
import { type Acceptance, type GapKind, isAccepted, type ProposedEntry } from './gaps.ts';

/** A labelled line of a verdict. */
export interface Fact {
  /** One or two words, such as `Bounds` or `Not checked`. */
  readonly label: string;
  /** Phrases without a full stop. Each one starts on a new line. */
  readonly items: readonly string[];
  /** Set for commands and URLs. They are never wrapped, so that they can be copied. */
  readonly verbatim?: true;
}

type FactLabel =
  | 'Also failed'
  | 'Audited'
  | 'Bindings'
  | 'Cached'
  | 'Changed'
  | 'Checked'
  | 'Compared'
  | 'Deviations'
  | 'Elsewhere'
  | 'Failed'
  | 'In full'
  | 'Model'
  | 'Models'
  | 'New'
  | 'Parsed'
  | 'Reached'
  | 'Runs'
  | 'Score'
  | 'Sizes'
  | 'Tested'
  | 'Time'
  | 'Trace'
  | 'Unused'
  | 'Variables'
  | 'Versions'
  | 'Violated'
  | 'Where'
  | `Part ${string}`
  | `Run ${number}`;

type BoundLabel =
  | 'Assumed'
  | 'Bounds'
  | 'Limits'
  | 'Never taken'
  | 'Not applied'
  | 'Not checked'
  | 'Not compared'
  | 'Not installed'
  | 'Not run'
  | 'Not shown'
  | 'Not tried';

type Items = readonly (string | false | undefined)[];

function line(label: string, items: Items): Fact {
  return { label, items: items.flatMap((item) => item || []) };
}

/** Leaves out empty items, so that a caller can write `fact('Trace', hasTrace && name)`. */
export function fact(label: FactLabel, ...items: Items): Fact {
  return line(label, items);
}

/** A fact that holds commands or URLs. */
export function commandFact(label: 'Repeat' | 'See it' | 'To check', ...commands: Items): Fact {
  return { ...line(label, commands), verbatim: true };
}

/**
 * A size, a sample or a budget, or something that the user has excluded by name. Nobody reads a
 * pass, so anything that a user would want to act on is a gap or a finding instead.
 */
export function bound(label: BoundLabel, ...items: Items): Fact {
  return line(label, items);
}

export interface FindingNote {
  readonly kind: 'finding';
  /** The first word of the last line. */
  readonly label:
    | 'CHANGED'
    | 'DIVERGENT'
    | 'FAILED'
    | 'REFUTED'
    | 'SURVIVED'
    | 'UNEXPECTED'
    | 'UNEXPLAINED'
    | 'VIOLATED';
  readonly exit: Exclude<keyof typeof EXIT, 'ok' | 'usage' | 'incomplete' | 'internal' | 'engine'>;
  /** The cause, as a sentence. */
  readonly summary: string;
}

export function finding(
  label: FindingNote['label'],
  exit: FindingNote['exit'],
  summary: string,
): FindingNote {
  return { kind: 'finding', label, exit, summary };
}

export interface Gap {
  readonly kind: 'gap';
  readonly of: GapKind;
  /** The action, variable, field, property or file that an acceptance must name. */
  readonly name: string;
  /** What was not checked, as a phrase without a full stop. */
  readonly text: string;
  readonly acceptance: Acceptance;
  readonly isAccepted: boolean;
  /** Replaces `INCOMPLETE` if this is the first open gap. */
  readonly label?: 'UNREACHED';
  /** For `vacuous` in a comparison: another model closes the gap if it tests all these parts. */
  readonly parts?: readonly string[];
}

/** A gap whose acceptance has not been looked up yet. */
export interface Unchecked extends Pick<Gap, 'of' | 'name' | 'text'> {
  /** Set if only an entry in `steps` closes the gap. */
  readonly entry?: ProposedEntry;
  /** Set if the gap is outside the condition under which its name is accepted. */
  readonly isOutside?: true;
}

/** Gaps are plain data, because they pass between threads, shards and the cache. */
export function gap(of: GapKind, name: string, text: string, acceptance: Acceptance): Gap {
  return { kind: 'gap', of, name, text, acceptance, isAccepted: isAccepted(acceptance, of, name) };
}

/** Whether the models of a run, taken together, test all that a gap names. */
export function isClosed({ parts }: Gap, testedParts: ReadonlySet<string>): boolean {
  return parts?.every((id) => testedParts.has(id)) === true;
}

/** The gap of a run that ended early. It cannot be accepted, because the rest has no name. */
export interface Unfinished {
  readonly kind: 'unfinished';
  /** The cause, as a sentence. */
  readonly summary: string;
  /** Set if an error ended the run, and not a limit or an interruption. */
  readonly errorCode?: number;
}

export function unfinished(summary: string, errorCode?: number): Unfinished {
  return { kind: 'unfinished', summary, ...(errorCode === undefined ? {} : { errorCode }) };
}

export type Note = Fact | FindingNote | Gap | Unfinished;
