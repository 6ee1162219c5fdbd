import { asRecord } from '../../src/core/assert.ts';
import { compare, read } from '../../src/core/index.ts';
import type { Stored, View } from '../../src/replica/contract/runnable.ts';
import type { ProtocolName } from '../../src/replica/protocols/index.ts';
import { ALPHA } from '../../src/replica/protocols/multi-paxos.ts';

/**
 * The properties of the specifications, by their names there, held against the servers while they run. Each is looked at where a step can
 * break it, and only for what the step has changed: so a check costs about as much as the step.
 */

/** What the properties are called in the specification of a protocol; a name that is absent: it has no such property. */
interface Properties {
  readonly oneLeader: string;
  readonly oneEntry: string;
  readonly leaderHasAll?: string;
  readonly committedStays: string;
  readonly durable: string;
  readonly termGrows: string;
  readonly commitGrows: string;
  readonly leaderAppends?: string;
  readonly voteIsFinal?: string;
  /** The term or the ballot of an entry of a log, and what is the same where both are. */
  entry(x: unknown): { readonly term: number; readonly content: unknown };
  /** Who votes from an entry on, where that is what it says. Of several sets a majority of each decides. */
  voters?(x: unknown): readonly (readonly string[])[] | undefined;
  /** So many entries later they do. Absent: at once, and also on all that was committed before. */
  readonly alpha?: number;
  /** The same where it stands beside the log; the one of the later term is newer, and then the one of the later version. */
  config?(x: Stored): Configuration | undefined;
  /** Does an entry's place say what all entries before it are? */
  readonly chained: boolean;
}

/** Who votes, where that is no entry of the log. */
interface Configuration {
  readonly term: number;
  readonly version: number;
  readonly voters: readonly string[];
}

/** What is known of one group, whichever servers are up. */
interface GroupHistory {
  /** By term: who was elected. */
  readonly elections: Map<number, string>;
  /** What was committed at each index, the first one being 1, and in which term of a leader that was first seen. */
  readonly committed: { readonly content: unknown; readonly term: number }[];
  /** Who votes, from which index on, as the committed entries have it that say so: the last one first. */
  voters: readonly { readonly from: number; readonly sets: readonly (readonly string[])[] }[];
  /** The newest configuration on a disk. */
  config?: Configuration;
  /** Every entry that was ever on a disk, by index and term, with the term of the one before it; -1: that is not known. */
  readonly entries: Map<string, { readonly content: unknown; readonly previous: number }>;
  /** The replicas, as they were when they last could be seen by others. */
  readonly seen: Map<string, Seen>;
}

/** A replica with all that it had written. */
interface Seen {
  readonly view: View;
  readonly stored: Stored;
  /** Which run of the server that was. */
  readonly run: number;
}

function votedFor({ meta }: Stored): unknown {
  return asRecord(Object(meta)).votedFor;
}

export class Watch {
  /** Events that replicas have handled. */
  steps = 0;
  /** Leaders that were elected, in all groups. */
  elections = 0;
  private readonly properties: Properties;
  private readonly groups: readonly GroupHistory[];

  /** @param members those that vote at first */
  constructor(groups: number, members: readonly string[], properties: Properties) {
    this.properties = properties;
    const none = (): GroupHistory => ({
      elections: new Map(),
      committed: [],
      voters: [{ from: 0, sets: [members] }],
      entries: new Map(),
      seen: new Map(),
    });
    this.groups = Array.from({ length: groups }, none);
  }

  /** Entries that were committed, in all groups. */
  get committed(): number {
    return this.groups.reduce((sum, g) => sum + g.committed.length, 0);
  }

  /** A replica whose state is on the disk. @throws Violation */
  look(server: string, group: number, run: number, view: View, stored: Stored): void {
    const history = this.groups[group];
    if (history === undefined) return;
    const before = history.seen.get(server);
    const after: Seen = { view, stored, run };
    history.seen.set(server, after);
    if (before !== undefined) this.step(server, before, after);
    if (before?.stored.log !== stored.log) this.written(server, history, before?.stored, stored);
    this.committing(server, history, before, after);
    if (before?.stored.meta !== stored.meta) this.configured(history, this.properties.config?.(stored));
    if (view.role === 'leader' && (before?.view.role !== 'leader' || before.view.term !== view.term)) this.elected(server, history, after);
  }

  /** Properties of a step of one server. */
  private step(server: string, was: Seen, is: Seen): void {
    const { termGrows, voteIsFinal, commitGrows, leaderAppends } = this.properties;
    const [before, after] = [was.view, is.view];
    ensure(after.term >= before.term, termGrows, () => `${server} went from term ${before.term} back to ${after.term}`);
    if (after.term === before.term && was.stored.meta !== is.stored.meta) {
      const [first, second] = [votedFor(was.stored), votedFor(is.stored)];
      const said = (): string => `${server} voted for ${first} in term ${before.term}, and then for ${second}`;
      ensure(first === undefined || first === second, voteIsFinal, said);
    }
    if (was.run !== is.run) return;
    const told = (): string => `${server} knew ${before.commit} entries to be committed, and then ${after.commit}`;
    ensure(after.commit >= before.commit, commitGrows, told);
    if (before.role !== 'leader' || after.role !== 'leader' || before.term !== after.term) return;
    ensure(after.last >= before.last, leaderAppends, () => `${server}, which leads, had ${before.last} entries, and then ${after.last}`);
  }

  /** Others vote: they, too, have what is committed. */
  private configured(history: GroupHistory, config: Configuration | undefined): void {
    const { config: known, committed } = history;
    if (config === undefined) return;
    if (known !== undefined && (known.term > config.term || (known.term === config.term && known.version >= config.version))) return;
    [history.config, history.voters] = [config, [{ from: 0, sets: [config.voters] }]];
    for (let k = 1; k <= committed.length; k++) this.isDurable(history, k);
  }

  private elected(server: string, history: GroupHistory, { view: { term }, stored }: Seen): void {
    const { oneLeader, leaderHasAll } = this.properties;
    const other = history.elections.get(term);
    ensure(other === undefined || other === server, oneLeader, () => `in term ${term}, ${other} was elected, and then ${server}`);
    if (other === undefined) this.elections += 1;
    history.elections.set(term, server);
    if (leaderHasAll === undefined) return;
    history.committed.forEach((committed, n) => {
      const holds = committed.term >= term || this.holds(stored, n + 1, committed.content);
      ensure(holds, leaderHasAll, () => `${server} leads term ${term} without entry ${n + 1}, committed in term ${committed.term}`);
    });
  }

  /** Is this at index k of a log? What a snapshot stands for counts as held. */
  private holds({ first, log }: Stored, k: number, content: unknown): boolean {
    if (k < first) return true;
    return k < first + log.length && compare(this.properties.entry(log.at(k - first)).content, content) === 0;
  }

  /**
   * An entry of the same index and term is the same everywhere; and so is, in a log whose entries are chained, the term of the one before it: so
   * are all before it.
   */
  private written(server: string, history: GroupHistory, old: Stored | undefined, stored: Stored): void {
    const { oneEntry, chained, entry } = this.properties;
    const { first, log } = stored;
    const shift = old === undefined ? 0 : first - old.first;
    for (let n = log.length - 1; n >= 0; n--) {
      if (old !== undefined && old.log.at(n + shift) === log.at(n)) {
        if (chained) break;
        continue;
      }
      const { term, content } = entry(log.at(n));
      const previous = n === 0 || !chained ? -1 : entry(log.at(n - 1)).term;
      const key = `${first + n} ${term}`;
      const known = history.entries.get(key);
      if (known === undefined || known.previous < 0) history.entries.set(key, { content, previous });
      if (known === undefined) continue;
      const matches = compare(known.content, content) === 0 && (previous < 0 || known.previous < 0 || known.previous === previous);
      ensure(
        matches,
        oneEntry,
        () => `${server} has another entry ${first + n} of term ${term} than there was before, or another before it`,
      );
    }
    if (old !== undefined) this.lost(history, old, stored);
  }

  /** What a server had of the committed entries, and has no more, others have. */
  private lost(history: GroupHistory, old: Stored, { first, log }: Stored): void {
    const end = Math.min(old.first + old.log.length, history.committed.length + 1);
    for (let k = Math.max(old.first, first); k < end; k++) {
      const [before, after] = [old.log.at(k - old.first), log.at(k - first)];
      if (before !== after && compare(before, after) !== 0) this.isDurable(history, k);
    }
  }

  /**
   * No majority is left that lacks a committed entry: whoever is elected has asked one that has it. That a majority has it would be too much to
   * ask: while a voter leaves, the majority of those who stay is smaller.
   */
  private isDurable(history: GroupHistory, k: number): void {
    const { committed, seen } = history;
    const voters = history.voters.find(({ from }) => from <= k)?.sets ?? [];
    const content = committed[k - 1]?.content;
    const lacks = (name: string): boolean => {
      const stored = seen.get(name)?.stored;
      return stored === undefined || !this.holds(stored, k, content);
    };
    const all = [...new Set(voters.flat())];
    const said = (): string =>
      `entry ${k} is committed, but of ${all.join(' ')} these do not have it on their disks: ${all.filter(lacks).join(' ')}`;
    const isHeld = voters.some((names) => names.filter(lacks).length * 2 <= names.length);
    ensure(isHeld, this.properties.durable, said);
  }

  /** What is committed at an index is so for ever. */
  private committing(server: string, history: GroupHistory, before: Seen | undefined, after: Seen): void {
    const { committedStays, entry } = this.properties;
    const { committed } = history;
    const { commit, term } = after.view;
    const { first, log } = after.stored;
    const from = before === undefined || before.run !== after.run ? 0 : before.view.commit;
    const missing = (): string => `${server} has a snapshot up to ${first - 1}, but only ${committed.length} entries were committed`;
    ensure(committed.length >= first - 1, committedStays, missing);
    const known = committed.length;
    for (let k = Math.max(from + 1, first); k <= commit; k++) {
      ensure(k < first + log.length, committedStays, () => `${server} believes that entry ${k} is committed, but lacks it`);
      const { content } = entry(log.at(k - first));
      const other = committed[k - 1];
      if (other === undefined) committed.push({ content, term });
      else ensure(compare(other.content, content) === 0, committedStays, () => `at index ${k}, ${server} has committed another entry`);
    }
    this.committedMore(history, known);
  }

  /** So many entries were committed until now: what holds of the others has to hold of the new ones, and of all where others vote. */
  private committedMore(history: GroupHistory, known: number): void {
    const { committed } = history;
    const { voters, alpha } = this.properties;
    let first = known + 1;
    for (let k = known + 1; k <= committed.length; k++) {
      const sets = voters?.(committed[k - 1]?.content);
      if (sets === undefined) continue;
      history.voters = alpha === undefined ? [{ from: 0, sets }] : [{ from: k + alpha, sets }, ...history.voters];
      if (alpha === undefined) first = 1;
    }
    for (let k = first; k <= committed.length; k++) this.isDurable(history, k);
  }
}

// What a simulated run has shown to be wrong.

/** A property that does not hold, as plain data. */
export interface Found {
  /** `divergence`: what the servers have written down is no behaviour of the specification. */
  readonly kind: 'safety' | 'divergence' | 'liveness';
  readonly property: string;
  readonly message: string;
}

/** Thrown at the event that broke a property. */
export class Violation extends Error {
  readonly found: Found;

  constructor(kind: Found['kind'], property: string, message: string) {
    super(message);
    this.name = 'Violation';
    this.found = { kind, property, message };
  }
}

/** What an error says of a run: a server that throws is as wrong as one that breaks a property. */
export function foundBy(error: unknown): Found {
  if (error instanceof Violation) return error.found;
  return { kind: 'safety', property: 'NoError', message: error instanceof Error ? (error.stack ?? error.message) : String(error) };
}

/** Ends the run where something is not safe. @param property `undefined`: nothing is claimed @throws Violation */
export function ensure(condition: boolean, property: string | undefined, message: () => string): void {
  if (!condition && property !== undefined) throw new Violation('safety', property, message());
}

function ofTerm(x: unknown): { readonly term: number; readonly content: unknown } {
  return { term: Number(asRecord(Object(x)).term), content: x };
}

/** What each specification calls the properties that simulated servers are held to. */
export const PROPERTIES: Readonly<Record<ProtocolName, Properties>> = {
  raft: {
    oneLeader: 'ElectionSafety',
    oneEntry: 'LogMatching',
    leaderHasAll: 'LeaderCompleteness',
    committedStays: 'StateMachineSafety',
    durable: 'CommittedIsDurable',
    termGrows: 'MonotonicTerm',
    commitGrows: 'MonotonicCommitIndex',
    leaderAppends: 'LeaderAppendOnly',
    voteIsFinal: 'VoteIsFinal',
    entry: ofTerm,
    voters: (x) => {
      const config = read.peek(x, 'config');
      const found = ['voters', 'outgoing']
        .flatMap((field) => [read.names(read.peek(config, field)) ?? []])
        .filter(({ length }) => length > 0);
      return found.length > 0 ? found : undefined;
    },
    chained: true,
  },
  'pull-raft': {
    oneLeader: 'ElectionSafety',
    oneEntry: 'LogMatching',
    leaderHasAll: 'LeaderCompleteness',
    committedStays: 'CommitPointIsCommitted',
    durable: 'CommittedIsDurable',
    termGrows: 'MonotonicTerm',
    commitGrows: 'MonotonicCommitPoint',
    leaderAppends: 'PrimaryAppendOnly',
    voteIsFinal: 'VoteIsFinal',
    entry: ofTerm,
    config: ({ meta }) => {
      const config = read.peek(meta, 'config');
      const found = [
        read.index(read.peek(config, 'term')),
        read.index(read.peek(config, 'version')),
        read.names(read.peek(config, 'voters')),
      ] as const;
      return read.all(found) ? { term: found[0], version: found[1], voters: found[2] } : undefined;
    },
    chained: true,
  },
  'multi-paxos': {
    // Ballots have owners: it is by them that no two replicas lead the same one.
    oneLeader: 'Agreement',
    oneEntry: 'OneValuePerBallot',
    committedStays: 'LogsAgree',
    durable: 'CommittedIsDurable',
    termGrows: 'MonotonicMaxBal',
    commitGrows: 'MonotonicCommit',
    entry: (x) => {
      const { bal, val } = asRecord(Object(x));
      return { term: Number(bal), content: val };
    },
    voters: (x) => {
      const found = read.names(read.peek(read.peek(x, 'members'), 'voters'));
      return found === undefined ? undefined : [found];
    },
    alpha: ALPHA,
    chained: false,
  },
};
