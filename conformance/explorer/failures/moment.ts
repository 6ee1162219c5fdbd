/**
 * What an explanation of a failure reads, and the helpers that all protocols' explanations share.
 */
import { captionOf } from '../api/caption.ts';
import type { EntryScene, Failure, MarkedEntry, Scene, ServerScene, Value } from '../api/types.ts';
import { at, type Get, numberOf, plainText } from '../scenes/table.ts';

/** A state on a path, with access to the states before it. */
export interface Moment {
  readonly fingerprint: string;
  readonly variable: Get<string>;
  readonly constant: Get<string>;
  readonly scene: Scene;
  /** The name of the step that led here. */
  readonly action: string | undefined;
  /** The first parameter of that step, which is the server that took it. */
  readonly actor: string | undefined;
  /** Undefined in the initial state. */
  before(): Moment | undefined;
}

/** The parts of a failure that come from knowing the protocol. */
export type Finding = Pick<
  Failure,
  'sentence' | 'detail' | 'servers' | 'notes' | 'entries' | 'decided' | 'answer'
>;

/**
 * Finds the witnesses of a violated property. It returns undefined if it finds none, and the
 * general explanation is used instead.
 */
export type Explain = (now: Moment) => Finding | undefined;

/** An entry without its status. */
export type Entry = Pick<EntryScene, 'index' | 'term' | 'text'>;

/** Yields the state itself, and then each earlier state. */
export function* history(now: Moment): Generator<Moment> {
  for (let moment: Moment | undefined = now; moment !== undefined; moment = moment.before())
    yield moment;
}

/** Returns the first result that is not undefined. */
export function firstOf<T, R>(items: Iterable<T>, find: (item: T) => R | undefined): R | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Explains a property of steps, from each server before and after the last step. */
export function ofStep(
  explain: (was: ServerScene, is: ServerScene, now: Moment) => Finding | undefined,
): Explain {
  return (now) =>
    firstOf(now.scene.servers, (is) => {
      const was = serverIn(now.before(), is.name);
      return was && explain(was, is, now);
    });
}

/** Such as `snapshot[s1].machine`, for the keys `s1` and `machine`. */
export function read(
  moment: Moment | undefined,
  variable: string,
  ...keys: readonly string[]
): Value | undefined {
  return keys.reduce<Value | undefined>(at, moment?.variable(variable));
}

export const field = (record: Value, name: string): string => plainText(at(record, name));
export const count = (record: Value, name: string): number => numberOf(at(record, name));

export function serverIn(moment: Moment | undefined, name: string): ServerScene | undefined {
  return moment?.scene.servers.find((server) => server.name === name);
}

export function leads({ role }: ServerScene): boolean {
  return role === 'Leader' || role === 'Primary';
}

/**
 * Compares two entries. A decided value of MultiPaxos has no ballot, and matches a vote of any
 * ballot.
 */
export function isSame(a: Entry, b: Entry): boolean {
  return (
    a.index === b.index &&
    a.text === b.text &&
    (a.term === b.term || a.term === undefined || b.term === undefined)
  );
}

/** Whether a server has an entry in its log or its snapshot. */
export function holds({ log, snapshot = 0 }: ServerScene, entry: Entry): boolean {
  return entry.index <= snapshot || log.some((own) => isSame(own, entry));
}

export function entryAt({ log }: ServerScene, index: number): EntryScene | undefined {
  return log.find((entry) => entry.index === index);
}

export function mark(
  server: string,
  { index, term, text }: Entry,
  absent?: MarkedEntry['absent'],
): MarkedEntry {
  return { server, index, term, text, ...(absent === undefined ? {} : { absent }) };
}

export function wronglyCommitted(server: string, entry: Entry): MarkedEntry {
  return { ...mark(server, entry), wrong: true };
}

/** Such as `index 2` or `slot 2`. */
export function indexLabel({ axis }: Scene, index: number): string {
  return `${axis?.name ?? 'index'} ${index}`;
}

/** Whether an entry holds a client's command, and not a no-op or a configuration. */
export function isCommand({ text }: Entry): boolean {
  return /^\w+$/.test(text) && text !== 'NoOp';
}

/** Names an entry by its command if no other entry has the same one, and otherwise by its place. */
export function nameOf(scene: Scene, entry: Entry): string {
  const isUnique = scene.servers.every(({ log }) =>
    log.every((other) => other.text !== entry.text || isSame(other, entry)),
  );
  if (entry.text === '' && entry.term !== undefined) return `entry ${captionOf(scene, entry)}`;
  if (entry.text !== '' && captionOf(scene, entry) !== entry.text)
    return `entry “${captionOf(scene, entry)}”`;
  if (entry.text.startsWith('members '))
    return `membership change at ${indexLabel(scene, entry.index)}`;
  return isCommand(entry) && isUnique
    ? `entry ${entry.text}`
    : `entry at ${indexLabel(scene, entry.index)}`;
}

/** Tells apart two entries at one index: by their commands, or else by their terms. */
export function contrast({ era }: Scene, a: Entry, b: Entry): readonly [string, string] {
  const byTerm = ({ term }: Entry): string => `the entry of ${era} ${term}`;
  return a.text === b.text ? [byTerm(a), byTerm(b)] : [a.text, b.text];
}

/** A finding about one server. @param entries the entries to mark in the picture */
export function about(
  server: string,
  sentence: string,
  detail: string,
  note: string,
  entries: readonly MarkedEntry[],
): Finding {
  return { sentence, detail, servers: [server], notes: [{ server, text: note }], entries };
}
