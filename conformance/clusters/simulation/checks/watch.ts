import { propertiesOf } from '../../../../src/core/assert.ts';
import { compare, read } from '../../../../src/core/index.ts';
import { ALPHA } from '../../../../src/multi-paxos/constants.ts';
import { withFields } from '../../../../src/node/server/world/fields.ts';
import type { Stored, View } from '../../../../src/replica/contract/runnable.ts';
import { electors, membersOf } from '../../../../src/replica/elections.ts';
import type { ProtocolName } from '../../../../src/replica/protocols/index.ts';
import type { Electorate } from './evidence.ts';
import { ensure, type Findings } from './findings.ts';

/**
 * Checks the specifications' safety properties on running servers. Each check covers only what a
 * step has changed, so it costs about as much as the step.
 */

/**
 * The names of the properties in one protocol's specification, and how to read its log. A property
 * without a name is not checked.
 */
interface Properties {
  readonly oneLeader: string;
  readonly oneEntry: string;
  readonly leaderHasAll?: string;
  readonly committedStays: string;
  readonly termGrows: string;
  readonly commitGrows: string;
  readonly leaderAppends?: string;
  readonly voteIsFinal?: string;
  /**
   * Returns an entry's term or ballot, and the content that must be equal for entries with the same
   * index and term.
   */
  entry(x: unknown): { readonly term: number; readonly content: unknown };
  /**
   * Returns the voters that a configuration entry sets. If there are several sets, a decision needs
   * a majority of each.
   */
  voters?(x: unknown): Electorate | undefined;
  /**
   * New voters take over this many entries later. If absent, they take over at once, and must also
   * have all earlier committed entries.
   */
  readonly alpha?: number;
  /**
   * Returns the configuration, for a protocol that stores it outside the log. Configurations are
   * ordered by term and then by version.
   */
  config?(x: Stored): Configuration | undefined;
  /** True if an entry's index and term determine all entries before it. */
  readonly chained: boolean;
}

/** A set of voters that is stored outside the log. */
interface Configuration {
  readonly term: number;
  readonly version: number;
  readonly voters: readonly string[];
}

/** The history of one group, which survives crashes of its servers. */
interface GroupHistory {
  /** The leader elected in each term. */
  readonly elections: Map<number, string>;
  /** The same leaders, in the order of their elections. */
  readonly leaders: string[];
  /** The voters of each configuration that has taken effect, in order. */
  readonly configurations: (readonly string[])[];
  /**
   * The committed entries, starting with index 1. `term` is the term of the server that was first
   * seen to commit the entry.
   */
  readonly committed: { readonly content: unknown; readonly term: number }[];
  /**
   * The voters according to the committed entries, newest first, each with the index from which
   * they apply.
   */
  voters: readonly { readonly from: number; readonly sets: Electorate }[];
  /** The committed entries that set the voters. */
  readonly changes: { readonly index: number; readonly sets: Electorate }[];
  /** The newest configuration on a disk. */
  config?: Configuration;
  /**
   * Every entry that was ever on a disk, keyed by index and term. `previous` is the preceding
   * entry's term, or -1 if it is unknown.
   */
  readonly entries: Map<string, { readonly content: unknown; readonly previous: number }>;
  /** Each replica's state at its last completed write. */
  readonly seen: Map<string, Seen>;
}

/** A replica's state and the contents of its disk. */
interface Seen {
  readonly view: View;
  readonly stored: Stored;
  /** Identifies the server's incarnation, so it changes with each restart. */
  readonly run: number;
}

function votedFor({ meta }: Stored): unknown {
  return propertiesOf(meta).votedFor;
}

export class Watch {
  /** The number of events that the replicas have handled. */
  steps = 0;
  /** The number of leaders elected, in all groups. */
  elections = 0;
  private readonly properties: Properties;
  private readonly findings: Findings;
  private readonly onElected: (server: string, group: number) => void;
  private readonly groups: readonly GroupHistory[];
  /** The servers whose data directories were replaced, and that have not recovered. */
  private readonly old: Map<string, 'copy' | 'empty'> = new Map();

  /** @param members the initial voters */
  constructor(
    groups: number,
    members: readonly string[],
    properties: Properties,
    findings: Findings,
    onElected: (server: string, group: number) => void,
  ) {
    [this.properties, this.findings, this.onElected] = [properties, findings, onElected];
    const none = (): GroupHistory => ({
      elections: new Map(),
      leaders: [],
      configurations: [members],
      changes: [],
      committed: [],
      voters: [{ from: 0, sets: [members] }],
      entries: new Map(),
      seen: new Map(),
    });
    this.groups = Array.from({ length: groups }, none);
  }

  /** The number of committed entries, in all groups. */
  get committed(): number {
    return this.groups.reduce((sum, g) => sum + g.committed.length, 0);
  }

  committedIn(group: number): number {
    return this.groups[group]?.committed.length ?? 0;
  }

  /** See `GroupHistory.leaders`. */
  leadersOf(group: number): readonly string[] {
    return this.groups[group]?.leaders ?? [];
  }

  /** See `GroupHistory.configurations`. */
  configurationsOf(group: number): readonly (readonly string[])[] {
    return this.groups[group]?.configurations ?? [];
  }

  /** The highest term in which a leader was elected. */
  termOf(group: number): number {
    return Math.max(0, ...(this.groups[group]?.elections.keys() ?? []));
  }

  /**
   * Whether these servers may lose data, too. In every group, each committed entry must remain with
   * an intact voter, old or new. Each set of voters needs an intact one that knows the highest
   * term, unless its intact voters are a majority, or a lost term could be used again.
   */
  survivesLossOf(servers: readonly string[]): boolean {
    return this.groups.every(({ committed, seen, voters }) => {
      // A learner stops on purpose if the only voter that it knows has an old data directory.
      if (
        [...seen].some(
          ([name, { view }]) =>
            view.learners.includes(name) && servers.includes(electors(view).join()),
        )
      )
        return false;
      const views = [...seen.values()].map(({ view }) => view);
      const term = Math.max(...views.map((view) => view.term));
      const intactIn = (names: readonly string[]): readonly Seen[] =>
        names.flatMap((name) =>
          servers.includes(name) || this.old.has(name) ? [] : (seen.get(name) ?? []),
        );
      const keepsTerm = (names: readonly string[]): boolean =>
        intactIn(names).length * 2 > names.length ||
        intactIn(names).some(({ view }) => view.term === term);
      const keepsEntries = (intact: readonly Seen[]): boolean =>
        committed.every(({ content }, n) =>
          intact.some(({ stored }) => this.holds(stored, n + 1, content)),
        );
      // The voters of an uncommitted configuration count too, because they may take over.
      const open = views
        .filter((view) => view.term === term)
        .map((view) => [view.voters, view.outgoing ?? view.voters]);
      const current = voters
        .filter((_, n) => n === 0 || (voters[n - 1]?.from ?? 0) > committed.length + 1)
        .flatMap(({ sets }) => sets);
      return [current, ...open].every(
        (sets) => sets.every(keepsTerm) && keepsEntries(intactIn(sets.flat())),
      );
    });
  }

  /**
   * The first two assumptions of spec/raft/members.md: in every group, all other servers have this
   * server's removal, and it was never the only voter.
   */
  mayReturnEmpty(server: string): boolean {
    const { alpha = 1, config } = this.properties;
    return this.groups.every((history) => {
      const { configurations, changes, seen } = history;
      const inForce = (changes.at(-1)?.index ?? 0) + alpha - 1;
      const hasRemoval = ({ view, stored }: Seen): boolean =>
        !membersOf(view).includes(server) &&
        view.commit >= inForce &&
        compare(config?.(stored), history.config) === 0;
      return (
        configurations.some((voters) => voters.includes(server)) &&
        configurations.every((voters) => voters.join() !== server) &&
        [...seen].every(([name, own]) =>
          name === server ? own.view.role !== 'leader' : hasRemoval(own),
        )
      );
    });
  }

  /**
   * A server's data directory was replaced. Until it has recovered, the entries that a copy lacks
   * do not count against their durability. An empty data directory has no such excuse, because its
   * server must catch up before it gets a vote.
   */
  rolledBack(server: string, isEmpty: boolean): void {
    this.old.set(server, isEmpty ? 'empty' : 'copy');
    for (const { seen } of this.groups) seen.delete(server);
  }

  /**
   * A server says that it has recovered.
   * @throws Violation if that leaves a committed entry on too few disks
   */
  recovered(server: string): void {
    this.old.delete(server);
    for (const history of this.groups)
      for (let k = 1; k <= history.committed.length; k++) this.checkDurable(history, k);
  }

  /** Checks a replica's new state, which must be on disk. @throws Violation */
  look(server: string, group: number, run: number, view: View, stored: Stored): void {
    const history = this.groups[group];
    if (history === undefined) return;
    const before = history.seen.get(server);
    const after: Seen = { view, stored, run };
    history.seen.set(server, after);
    if (before !== undefined) this.step(server, before, after);
    if (before?.stored.log !== stored.log)
      this.checkWritten(server, history, before?.stored, stored);
    this.checkCommitted(server, history, before, after);
    if (before?.stored.meta !== stored.meta)
      this.checkNewConfig(history, this.properties.config?.(stored));
    if (before?.run !== run || before.stored.first !== stored.first)
      this.checkSnapshot(server, history, stored);
    if (before?.stored.log !== stored.log || before.view.voters !== view.voters)
      this.checkVoters(server, history, after);
    if (before?.run === run && stored.first - 1 > before.view.commit)
      this.findings.count('snapshot-installed');
    if (
      view.role === 'leader' &&
      (before?.view.role !== 'leader' || before.view.term !== view.term)
    ) {
      this.checkElected(server, history, after);
      this.onElected(server, group);
    }
  }

  /** Checks that a snapshot has the term and the voters of the entries that it replaces. */
  private checkSnapshot(server: string, history: GroupHistory, { snapshot, first }: Stored): void {
    if (first === 1) return;
    const { chained, entry, voters } = this.properties;
    const hasTerm =
      !chained ||
      read.peek(snapshot, 'lastIncludedTerm') === entry(history.committed[first - 2]?.content).term;
    const hasVoters =
      compare(
        voters?.(snapshot) ?? history.configurations.slice(0, 1),
        this.votersBefore(history, first),
      ) === 0;
    ensure(
      hasTerm && hasVoters,
      'SnapshotIsCommitted',
      () =>
        `the snapshot of ${server} at ${first - 1} has the wrong ${hasTerm ? 'voters' : 'term'}`,
    );
  }

  /** Checks that a server uses the last configuration in its log. */
  private checkVoters(
    server: string,
    history: GroupHistory,
    { view, stored: { first, log } }: Seen,
  ): void {
    const { entry, voters } = this.properties;
    if (voters === undefined) return;
    let sets: Electorate | undefined;
    for (let k = first + log.length - 1; k > view.commit && sets === undefined; k--)
      sets = voters(entry(log.at(k - first)).content);
    const [expected = []] = sets ?? this.votersBefore(history, view.commit + 1);
    ensure(
      compare(expected, view.voters) === 0,
      'VotersFollowLog',
      () =>
        `${server} takes ${view.voters.join(' ')} for the voters, but its log names ${expected.join(' ')}`,
    );
  }

  private votersBefore({ changes, configurations }: GroupHistory, index: number): Electorate {
    return changes.findLast((change) => change.index < index)?.sets ?? configurations.slice(0, 1);
  }

  private configured({ configurations }: GroupHistory, voters: readonly string[]): void {
    for (const name of voters)
      if (
        configurations.at(-1)?.includes(name) === false &&
        configurations.some((earlier) => earlier.includes(name))
      )
        this.findings.count('removed-member-added');
    configurations.push(voters);
  }

  /** Checks the properties that relate two consecutive states of one server. */
  private step(server: string, was: Seen, is: Seen): void {
    const { termGrows, voteIsFinal, commitGrows, leaderAppends } = this.properties;
    const before = was.view;
    const after = is.view;
    ensure(
      after.term >= before.term,
      termGrows,
      () => `${server} went from term ${before.term} back to ${after.term}`,
    );
    if (after.term === before.term && was.stored.meta !== is.stored.meta) {
      const first = votedFor(was.stored);
      const second = votedFor(is.stored);
      const describe = (): string =>
        `${server} voted for ${first} in term ${before.term}, and then for ${second}`;
      ensure(first === undefined || first === second, voteIsFinal, describe);
    }
    if (was.run !== is.run) return;
    const describeCommit = (): string =>
      `${server} knew ${before.commit} entries to be committed, and then ${after.commit}`;
    ensure(after.commit >= before.commit, commitGrows, describeCommit);
    if (before.role !== 'leader' || after.role !== 'leader' || before.term !== after.term) return;
    ensure(
      after.last >= before.last,
      leaderAppends,
      () => `${server}, which leads, had ${before.last} entries, and then ${after.last}`,
    );
  }

  /**
   * When a newer configuration appears, checks that the committed entries are still durable among
   * its voters.
   */
  private checkNewConfig(history: GroupHistory, config: Configuration | undefined): void {
    const { config: known, committed } = history;
    if (config === undefined) return;
    if (
      known !== undefined &&
      (known.term > config.term || (known.term === config.term && known.version >= config.version))
    )
      return;
    [history.config, history.voters] = [config, [{ from: 0, sets: [config.voters] }]];
    this.configured(history, config.voters);
    for (let k = 1; k <= committed.length; k++) this.checkDurable(history, k);
  }

  private checkElected(
    server: string,
    history: GroupHistory,
    { view: { term }, stored }: Seen,
  ): void {
    const { oneLeader, leaderHasAll } = this.properties;
    const other = history.elections.get(term);
    ensure(
      other === undefined,
      oneLeader,
      () => `in term ${term}, ${other} was elected, and then ${server}`,
    );
    this.elections += 1;
    if (history.leaders.at(-1) !== server && history.leaders.includes(server))
      this.findings.count('former-leader-elected');
    history.leaders.push(server);
    history.elections.set(term, server);
    if (leaderHasAll === undefined) return;
    history.committed.forEach((committed, n) => {
      const holds = committed.term >= term || this.holds(stored, n + 1, committed.content);
      ensure(
        holds,
        leaderHasAll,
        () =>
          `${server} leads term ${term} without entry ${n + 1}, committed in term ${committed.term}`,
      );
    });
  }

  /**
   * Returns true if the log has this content at index k. An index that a snapshot covers always
   * counts.
   */
  private holds({ first, log }: Stored, k: number, content: unknown): boolean {
    if (k < first) return true;
    return (
      k < first + log.length &&
      compare(this.properties.entry(log.at(k - first)).content, content) === 0
    );
  }

  /**
   * Checks log matching for new entries: the same index and term imply the same content. In a
   * chained log they also imply the same preceding term, and therefore the same prefix.
   */
  private checkWritten(
    server: string,
    history: GroupHistory,
    old: Stored | undefined,
    stored: Stored,
  ): void {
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
      if (known === undefined || known.previous < 0)
        history.entries.set(key, { content, previous });
      if (known === undefined) continue;
      const matches =
        compare(known.content, content) === 0 &&
        (previous < 0 || known.previous < 0 || known.previous === previous);
      ensure(
        matches,
        oneEntry,
        () =>
          `${server} has another entry ${first + n} of term ${term} than there was before, or another before it`,
      );
    }
    if (old !== undefined) this.checkOverwritten(history, old, stored);
  }

  /**
   * Checks that each committed entry that a server has removed or overwritten is still durable on
   * other servers.
   */
  private checkOverwritten(history: GroupHistory, old: Stored, { first, log }: Stored): void {
    const { entry } = this.properties;
    for (let k = Math.max(old.first, first); k < old.first + old.log.length; k++) {
      const before = old.log.at(k - old.first);
      const after = log.at(k - first);
      if (
        before === after ||
        entry(before).content === undefined ||
        compare(entry(before).content, entry(after).content) === 0
      )
        continue;
      this.findings.count('entry-overwritten');
      if (k <= history.committed.length) this.checkDurable(history, k);
    }
  }

  /**
   * Checks that no majority of voters lacks committed entry k, so every election involves a server
   * that has it. Requiring a majority to have it would be too strict, because half of the voters
   * may be enough after one leaves.
   */
  private checkDurable(history: GroupHistory, k: number): void {
    const { committed, seen } = history;
    const voters = history.voters.find(({ from }) => from <= k)?.sets ?? [];
    const content = committed[k - 1]?.content;
    const lacks = (name: string): boolean => {
      const stored = seen.get(name)?.stored;
      return (
        this.old.get(name) !== 'copy' && (stored === undefined || !this.holds(stored, k, content))
      );
    };
    const all = [...new Set(voters.flat())];
    const describe = (): string =>
      `entry ${k} is committed, but of ${all.join(' ')} these do not have it on their disks: ${all.filter(lacks).join(' ')}`;
    const isHeld = voters.some((names) => names.filter(lacks).length * 2 <= names.length);
    ensure(isHeld, 'CommittedIsDurable', describe);
  }

  /** Checks that a committed entry never changes. */
  private checkCommitted(
    server: string,
    history: GroupHistory,
    before: Seen | undefined,
    after: Seen,
  ): void {
    const { committedStays, entry } = this.properties;
    const { committed } = history;
    const { commit, term } = after.view;
    const { first, log } = after.stored;
    const from = before === undefined || before.run !== after.run ? 0 : before.view.commit;
    const missing = (): string =>
      `${server} has a snapshot up to ${first - 1}, but only ${committed.length} entries were committed`;
    ensure(committed.length >= first - 1, committedStays, missing);
    const known = committed.length;
    for (let k = Math.max(from + 1, first); k <= commit; k++) {
      ensure(
        k < first + log.length,
        committedStays,
        () => `${server} believes that entry ${k} is committed, but lacks it`,
      );
      const { content } = entry(log.at(k - first));
      const other = committed[k - 1];
      if (other === undefined) committed.push({ content, term });
      else
        ensure(
          compare(other.content, content) === 0,
          committedStays,
          () => `at index ${k}, ${server} has committed another entry`,
        );
    }
    this.checkNewCommits(history, known);
  }

  /**
   * Checks the durability of the entries after the first `known`. If they change the voters with
   * immediate effect, checks all entries again.
   */
  private checkNewCommits(history: GroupHistory, known: number): void {
    const { committed } = history;
    const { voters, alpha } = this.properties;
    let first = known + 1;
    for (let k = known + 1; k <= committed.length; k++) {
      const sets = voters?.(committed[k - 1]?.content);
      if (sets === undefined) continue;
      history.changes.push({ index: k, sets });
      this.configured(history, sets[0] ?? []);
      history.voters =
        alpha === undefined ? [{ from: 0, sets }] : [{ from: k + alpha, sets }, ...history.voters];
      if (alpha === undefined) first = 1;
    }
    for (let k = first; k <= committed.length; k++) this.checkDurable(history, k);
  }
}

/** The properties that Raft and pull-based Raft share. */
const OF_BOTH_RAFTS = {
  oneLeader: 'ElectionSafety',
  oneEntry: 'LogMatching',
  leaderHasAll: 'LeaderCompleteness',
  termGrows: 'MonotonicTerm',
  voteIsFinal: 'VoteIsFinal',
  entry: (x: unknown) => ({ term: Number(propertiesOf(x).term), content: x }),
  chained: true,
};

const readConfiguration = withFields({ term: read.index, version: read.index, voters: read.names });

/** The properties that are checked for each protocol. */
export const PROPERTIES: Readonly<Record<ProtocolName, Properties>> = {
  raft: {
    ...OF_BOTH_RAFTS,
    committedStays: 'StateMachineSafety',
    commitGrows: 'MonotonicCommitIndex',
    leaderAppends: 'LeaderAppendOnly',
    voters: (x) => {
      const config = read.peek(x, 'config');
      const found = ['voters', 'outgoing']
        .flatMap((field) => [read.names(read.peek(config, field)) ?? []])
        .filter(({ length }) => length > 0);
      return found.length > 0 ? found : undefined;
    },
  },
  'pull-raft': {
    ...OF_BOTH_RAFTS,
    committedStays: 'CommitPointIsCommitted',
    commitGrows: 'MonotonicCommitPoint',
    leaderAppends: 'PrimaryAppendOnly',
    config: ({ meta }) => readConfiguration(read.peek(meta, 'config')),
  },
  'multi-paxos': {
    // Each ballot belongs to one replica, so two replicas must never lead the same ballot.
    oneLeader: 'Agreement',
    oneEntry: 'OneValuePerBallot',
    committedStays: 'LogsAgree',
    termGrows: 'MonotonicMaxBal',
    commitGrows: 'MonotonicCommit',
    entry: (x) => {
      const { bal, val } = propertiesOf(x);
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
