/** The kit's contract with a node, in any language. */
import { TlaError } from '../../checker/index.ts';
import { type Failure, type Fields, isFields, isList, type Json, type Waiting } from '../../runner/index.ts';
import { truncate } from '../../support/index.ts';

export type Input =
  | { readonly type: 'Deliver'; readonly from: string; readonly message: unknown }
  | { readonly type: 'Tick' }
  | { readonly type: 'Wait' }
  | { readonly type: 'Submit'; readonly command: string }
  | { readonly type: 'Restart' };

export interface Output {
  /** The result of `read`. */
  readonly variables: Fields;
  readonly sent?: readonly { readonly to: string; readonly message?: unknown }[] | undefined;
}

/** Runs the nodes of one cluster at a time. */
export interface Nodes {
  /** Describes work that was still running when a step ended. */
  readonly pending: string | undefined;
  /** The last error with which a node rejected a command. */
  readonly refusal?: string | undefined;
  /** Replaces the node of this name with a new one. */
  create(name: string, names: readonly string[]): Waiting<Output | Failure>;
  step(name: string, input: Input): Waiting<Output | Failure>;
  /** Whether `Wait` would fire a timer. It advances a virtual clock by a few milliseconds, for code that batches its work. */
  isDue(name: string): boolean;
  /** The content of a message, for reports. */
  content(message: unknown): unknown;
  close(): Waiting<void>;
}

export interface Entry {
  readonly term: number;
  readonly value: string;
}

/** What a node shows, as in RaftObserved.tla. The log includes the entries that a snapshot has replaced. */
export interface View {
  readonly term: number;
  readonly state: 'Follower' | 'Candidate' | 'Leader';
  readonly log: readonly Entry[];
  readonly commitIndex: number;
  readonly applied: readonly string[] | undefined;
}

/** Whether neither log is a prefix of the other. */
export function isFork({ log: a }: View, { log: b }: View): boolean {
  const last = Math.min(a.length, b.length) - 1;
  return a[last]?.term !== b[last]?.term;
}

const FIELDS: readonly string[] = ['term', 'role', 'log', 'commitIndex', 'snapshotIndex', 'applied'];

/** A pre-candidate has not started a term, so it is still a follower. */
const ROLES: ReadonlyMap<string, View['state']> = new Map([
  ['follower', 'Follower'],
  ['precandidate', 'Follower'],
  ['candidate', 'Candidate'],
  ['leader', 'Leader'],
]);

/** No schedule comes near this term or index. */
const MAX_NUMBER = 100_000;

function wrong(name: string, expected: string, found: Json | undefined): never {
  throw new TlaError(
    'config',
    `In the result of \`read\`, ${name} must be ${expected}, not ${truncate(String(JSON.stringify(found)), 200)}`,
  );
}

function natural(name: string, json: Json | undefined): number {
  const isNatural = typeof json === 'number' && Number.isInteger(json) && json >= 0 && json <= MAX_NUMBER;
  return isNatural ? json : wrong(name, `a whole number from 0 to ${MAX_NUMBER} (the first entry has index 1)`, json);
}

/** Go encodes an empty slice as null. */
function list(name: string, json: Json | undefined): readonly Json[] {
  return json === null ? [] : isList(json) ? json : wrong(name, 'a list', json);
}

/** The order of fields must not make equal commands differ. */
function commandText(json: Json | undefined): string {
  if (isList(json)) return `[${json.map(commandText).join(', ')}]`;
  if (!isFields(json)) return String(json ?? '');
  const fields = Object.entries(json).map(([name, field]) => `${name}: ${commandText(field)}`);
  return `{${fields.sort().join(', ')}}`;
}

/** A gap in the log is the node's bug, so it becomes an entry that no leader wrote. */
function entryOf(json: Json): Entry {
  if (json === null) return { term: 0, value: 'missing' };
  if (!isFields(json)) return wrong('an entry of the log', 'an object with term and command', json);
  return { term: natural('the term of an entry', json.term), value: commandText(json.command) || 'no-op' };
}

/** @param compacted gives the entry at a position that a snapshot covers @throws TlaError */
export function viewOf(variables: Fields, compacted: (position: number) => Entry): View {
  const { term, role, log, commitIndex, snapshotIndex, applied } = variables;
  const unknown = Object.keys(variables).find((name) => !FIELDS.includes(name));
  if (unknown !== undefined) wrong('each field', `one of ${FIELDS.join(', ')}`, unknown);
  const prefix = Array.from({ length: natural('snapshotIndex', snapshotIndex ?? 0) }, (_, position) => compacted(position));
  const roleName = String(role).replace(/^state|[-_ ]/gi, '');
  const entries = [...prefix, ...list('log', log).map(entryOf)];
  const commands = applied === undefined ? undefined : list('applied', applied).flatMap((command) => commandText(command) || []);
  const foreign = commands?.find((command) => !/^c\d+$/.test(command) && entries.every(({ value }) => value !== command));
  if (foreign !== undefined) wrong('each item of applied', 'a command as it was submitted', foreign);
  return {
    term: natural('term', term),
    state: ROLES.get(roleName.toLowerCase()) ?? wrong('role', `one of ${[...ROLES.keys()].join(', ')}`, role),
    log: entries,
    commitIndex: Math.max(prefix.length, natural('commitIndex', commitIndex)),
    applied: commands,
  };
}
