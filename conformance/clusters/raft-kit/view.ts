/** Turns the result of a node's `read` into the record that the rules judge. */
import { type Fields, isFields, isList, type Json } from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { type Feature, list, namesAmong, natural, wrong } from './nodes.ts';

export interface Entry {
  readonly term: number;
  readonly value: string;
}

/**
 * What a node shows, as in RaftObserved.tla. The log includes the entries that a snapshot has
 * replaced.
 */
export interface View {
  readonly term: number;
  readonly state: 'Follower' | 'Candidate' | 'Leader';
  readonly log: readonly Entry[];
  readonly commitIndex: number;
  readonly snapshotIndex: number;
  readonly applied: readonly string[] | undefined;
  /** The voters, followed in joint consensus by the old voters. */
  readonly members: readonly [readonly string[], ...(readonly string[])[]];
}

export const UNSTARTED: View = {
  term: 0,
  state: 'Follower',
  log: [],
  commitIndex: 0,
  snapshotIndex: 0,
  applied: undefined,
  members: [[]],
};

/** The length of the longest common prefix. */
export function commonLength<T>(a: readonly T[], b: readonly T[]): number {
  if (a === b) return a.length;
  const end = Math.min(a.length, b.length);
  let at = 0;
  while (at < end && a[at] === b[at]) at++;
  return at;
}

export function isPrefix<T>(a: readonly T[], b: readonly T[]): boolean {
  return a.length <= b.length && commonLength(a, b) === a.length;
}

/** Whether neither log is a prefix of the other. */
export function isFork({ log: a }: View, { log: b }: View): boolean {
  const last = Math.min(a.length, b.length) - 1;
  return last >= 0 && a[last]?.term !== b[last]?.term;
}

/**
 * The election restriction: whether the candidate's log is at least as up-to-date as the voter's.
 */
export function isUpToDate({ log: candidate }: View, { log: voter }: View): boolean {
  return (
    ((candidate.at(-1)?.term ?? 0) - (voter.at(-1)?.term ?? 0) ||
      candidate.length - voter.length) >= 0
  );
}

const FIELDS: ReadonlySet<string> = new Set([
  'term',
  'role',
  'log',
  'commitIndex',
  'snapshotIndex',
  'applied',
  'members',
  'oldMembers',
]);

/** A pre-candidate has not started a term, so it is still a follower. */
const ROLES: ReadonlyMap<string, View['state']> = new Map([
  ['follower', 'Follower'],
  ['precandidate', 'Follower'],
  ['candidate', 'Candidate'],
  ['leader', 'Leader'],
]);

/** The order of fields must not make equal commands differ. */
function commandText(json: Json | undefined): string {
  if (typeof json === 'string') return json;
  if (isList(json)) return `[${json.map(commandText).join(', ')}]`;
  if (!isFields(json)) return String(json ?? '');
  const fields = Object.entries(json).map(([name, field]) => `${name}: ${commandText(field)}`);
  return `{${fields.sort().join(', ')}}`;
}

/**
 * Makes the views of one cluster. Most steps change little, so a view shares every unchanged part
 * with the node's previous view, and is that same object if nothing has changed. Equal entries are
 * one object too, whichever node shows them.
 */
export class ViewReader {
  private readonly names: readonly string[];
  private readonly features: ReadonlySet<Feature>;
  private readonly committed: readonly Entry[];
  private readonly everyone: View['members'];
  private readonly entries: Map<string, Entry[]> = new Map();
  private readonly roles: Map<Json | undefined, View['state']> = new Map();

  /**
   * @param committed the growing list of the committed entries, which stand in for the content of
   *   snapshots
   */
  constructor(
    names: readonly string[],
    features: ReadonlySet<Feature>,
    committed: readonly Entry[],
  ) {
    this.names = names;
    this.features = features;
    this.committed = committed;
    this.everyone = [names];
  }

  /**
   * @param guess stands in for the part of a snapshot that is not yet known to be committed
   * @throws TlaError
   */
  read(variables: Fields, old: View, guess: readonly Entry[]): View {
    for (const name in variables)
      if (!FIELDS.has(name)) wrong('each field', `one of ${[...FIELDS].join(', ')}`, name);
    const isHidden = this.features.has('hiddenLog') && !this.features.has('guessedLog');
    const snapshotIndex = natural('snapshotIndex', variables.snapshotIndex ?? 0);
    const applied =
      variables.applied === undefined && !this.features.has('hiddenLog')
        ? undefined
        : appliedOf(list('applied', variables.applied), old.applied);
    const log = isHidden
      ? this.logOfApplied(applied, old)
      : this.logOf(list('log', variables.log), snapshotIndex, old.log, guess);
    if (applied !== undefined && applied !== old.applied && !this.features.has('hiddenLog'))
      requireCommands(applied.slice(commonLength(applied, old.applied ?? [])), log);
    const members = this.membersOf(variables, old.members);
    const term = natural('term', variables.term);
    const state = this.roles.get(variables.role) ?? this.learnRole(variables.role);
    const commitIndex = isHidden
      ? log.length
      : Math.max(snapshotIndex, natural('commitIndex', variables.commitIndex));

    const hasSameLists = log === old.log && applied === old.applied && members === old.members;
    const hasSameIndexes = commitIndex === old.commitIndex && snapshotIndex === old.snapshotIndex;
    if (hasSameLists && hasSameIndexes && term === old.term && state === old.state) return old;
    return { term, state, log, commitIndex, snapshotIndex, applied, members };
  }

  /** The part of a view that does not rest on a guess at the log. */
  withoutGuess({ term, state, snapshotIndex, applied, members }: View, old: View): View {
    const log = this.logOfApplied(applied, old);
    return { term, state, log, commitIndex: log.length, snapshotIndex, applied, members };
  }

  private learnRole(role: Json | undefined): View['state'] {
    const name = String(role).replace(/^state|[-_ ]/gi, '');
    const state =
      ROLES.get(name.toLowerCase()) ??
      wrong('role', `one of ${[...ROLES.keys()].join(', ')}`, role);
    this.roles.set(role, state);
    return state;
  }

  private entry(term: number, value: string): Entry {
    const known = getOrCompute(this.entries, value, () => []);
    for (const entry of known) if (entry.term === term) return entry;
    const entry = { term, value };
    known.push(entry);
    return entry;
  }

  /** A gap in the log is the node's bug, so it becomes an entry that no leader wrote. */
  private entryOf(json: Json | undefined, old: Entry | undefined): Entry {
    if (json === null) return this.entry(0, 'missing');
    if (!isFields(json))
      return wrong('an entry of the log', 'an object with term and command', json);
    const value = commandText(json.command) || 'no-op';
    return old !== undefined && old.term === json.term && old.value === value
      ? old
      : this.entry(natural('the term of an entry', json.term), value);
  }

  private logOf(
    shown: readonly Json[],
    snapshotIndex: number,
    old: readonly Entry[],
    guess: readonly Entry[],
  ): readonly Entry[] {
    const { committed } = this;
    const length = snapshotIndex + shown.length;
    let changed: Entry[] | undefined;
    for (let at = 0; at < length; at++) {
      // A node may commit and compact an entry in one step, or start from a snapshot.
      const entry =
        at < snapshotIndex
          ? (committed[at] ?? guess[at] ?? this.entry(0, 'snapshot'))
          : this.entryOf(shown[at - snapshotIndex], old[at]);
      if (changed === undefined && entry !== old[at]) changed = old.slice(0, at);
      changed?.push(entry);
    }
    return changed ?? (length === old.length ? old : old.slice(0, length));
  }

  /** All that is known of a hidden log is that it starts with the applied commands. */
  private logOfApplied(applied: View['applied'], old: View): readonly Entry[] {
    return applied === old.applied
      ? old.log
      : (applied ?? []).map((command) => this.entry(0, command));
  }

  private membersOf({ members, oldMembers }: Fields, old: View['members']): View['members'] {
    const { names } = this;
    if (members === undefined && this.features.has('reconfigure'))
      wrong('members', 'the list of voters', members);
    if (members === undefined && oldMembers === undefined) return this.everyone;
    const voters = namesAmong('members', members ?? names, names);
    const oldVoters = namesAmong('oldMembers', oldMembers, names);
    if (isSame(voters, old[0]) && isSame(oldVoters, old[1] ?? [])) return old;
    return oldVoters.length === 0 ? [voters] : [voters, oldVoters];
  }
}

function isSame(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, at) => item === b[at]);
}

function appliedOf(shown: readonly Json[], old: View['applied']): readonly string[] {
  if (old !== undefined && isSame(shown, old)) return old;
  const commands = shown.map(commandText).filter((text) => text !== '');
  return old !== undefined && isSame(commands, old) ? old : commands;
}

function requireCommands(applied: readonly string[], log: readonly Entry[]): void {
  const foreign = applied.find(
    (command) => !/^c\d+$/.test(command) && log.every(({ value }) => value !== command),
  );
  if (foreign !== undefined)
    wrong('each item of applied', 'a command as it was submitted', foreign);
}
