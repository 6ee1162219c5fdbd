import { match } from 'ts-pattern';
import {
  at,
  compare,
  countIn,
  except,
  insert,
  kept,
  type Model,
  mapOf,
  none,
} from '../core/index.ts';
import { IsMajority, NewerConfig, Overlap } from './log.ts';
import type { Election, Index, Term } from './types.ts';

/**
 * Membership changes at the level of logs: spec/pull-raft/PullLogReconfig.tla, under the same
 * names. This model has no messages, so each action reads and changes the whole replica set.
 * Servers run members.ts instead. "The paper" is William Schultz, Siyuan Zhou, Ian Dardik and
 * Stavros Tripakis, "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (OPODIS
 * 2021).
 */

/** The members of the replica set. A configuration is stored outside the log. */
export interface Configuration {
  readonly members: readonly string[];
  readonly version: number;
  /** The term of the last primary that made or adopted this configuration. */
  readonly term: Term;
  /** The members that may run for election (see arbiters.ts). If it is undefined, all may. */
  readonly candidates?: readonly string[] | undefined;
}

/** The state of one server. */
export interface Member {
  readonly currentTerm: Term;
  readonly state: 'Secondary' | 'Primary';
  /** The term of each entry. The term and the index identify an entry. */
  readonly log: readonly Term[];
  readonly config: Configuration;
}

/** A committed entry, with the term of the primary that committed it. */
export interface Commit {
  readonly term: Term;
  readonly index: Index;
  readonly entry: Term;
}

/** All members, and the history variables. */
export interface ReplicaSet {
  readonly members: Readonly<Record<string, Member>>;
  readonly elections: readonly Election[];
  readonly committed: readonly Commit[];
}

/** The constants of the specification. */
export interface ReconfigConfig {
  readonly servers: readonly string[];
  readonly initMembers: readonly string[];
  readonly electable: readonly (readonly string[])[];
  readonly maxIndex: Index;
  readonly maxVersion: number;
}

export type Action =
  | { readonly type: 'BecomePrimary'; readonly i: string; readonly Q: readonly string[] }
  | {
      readonly type: 'UpdateTerm' | 'Pull' | 'Rollback' | 'TakeConfig';
      readonly i: string;
      readonly j: string;
    }
  | { readonly type: 'Write'; readonly i: string }
  | { readonly type: 'Commit'; readonly i: string; readonly n: Index }
  | { readonly type: 'Reconfigure'; readonly i: string; readonly members: readonly string[] };

/** The next state, or `undefined` if the action is not enabled. */
type Acted = ReplicaSet | undefined;

/** All subsets of some names. Each subset is sorted. */
export function subsets(all: readonly string[]): readonly (readonly string[])[] {
  const found: (readonly string[])[] = [none()];
  for (const x of all.toSorted()) found.push(...found.map((S) => [...S, x]));
  return found;
}

/** PullLogReconfig!NewerLog: logs are compared by their last term, and then by length. */
function NewerLog(a: Member, b: Member): boolean {
  const last = a.log.at(-1) ?? 0;
  const other = b.log.at(-1) ?? 0;
  return last > other || (last === other && a.log.length > b.log.length);
}

/** PullLogReconfig!Holds: true if a has b's log up to index n. */
function Holds(a: Member, b: Member, n: Index): boolean {
  return a.log.length >= n && a.log[n - 1] === b.log[n - 1];
}

/** The replica set with a change to server i. */
export function having(s: ReplicaSet, i: string, change: Partial<Member>): ReplicaSet {
  return { ...s, members: except(s.members, i, { ...at(s.members, i), ...change }) };
}

/**
 * PullLogReconfig!MayVote: a voter's log and configuration must not be newer than the candidate's.
 */
function MayVote(voter: Member, candidate: Member, t: Term): boolean {
  return (
    voter.currentTerm < t &&
    !NewerLog(voter, candidate) &&
    !NewerConfig(voter.config, candidate.config)
  );
}

/**
 * PullLogReconfig!BecomePrimary, as in the paper. A majority Q of its configuration elects server
 * i, which stamps that configuration with its new term.
 */
export function BecomePrimary(
  c: ReconfigConfig,
  s: ReplicaSet,
  i: string,
  Q: readonly string[],
): Acted {
  const member = at(s.members, i);
  const { config } = member;
  const t = member.currentTerm + 1;
  if (c.electable[t - 1]?.includes(i) !== true) return undefined;
  if (!Q.includes(i) || countIn(Q, config.members) < Q.length) return undefined;
  if (!IsMajority(Q, config.members)) return undefined;
  if (!Q.every((j) => MayVote(at(s.members, j), member, t))) return undefined;
  const members = mapOf(c.servers, (j): Member => {
    const other = at(s.members, j);
    if (j === i)
      return { ...other, currentTerm: t, state: 'Primary', config: { ...config, term: t } };
    return Q.includes(j) ? { ...other, currentTerm: t, state: 'Secondary' } : other;
  });
  return { ...s, members, elections: insert(s.elections, { term: t, primary: i }) };
}

/** PullLogReconfig!UpdateTerm. Server i adopts the higher term of server j. */
export function UpdateTerm(s: ReplicaSet, i: string, j: string): Acted {
  const { currentTerm } = at(s.members, j);
  if (currentTerm <= at(s.members, i).currentTerm) return undefined;
  return having(s, i, { currentTerm, state: 'Secondary' });
}

/** PullLogReconfig!Write. The primary writes an entry. */
export function Write(c: ReconfigConfig, s: ReplicaSet, i: string): Acted {
  const { state, log, currentTerm } = at(s.members, i);
  if (state !== 'Primary') return undefined;
  if (log.length >= c.maxIndex) return undefined;
  return having(s, i, { log: [...log, currentTerm] });
}

/**
 * PullLogReconfig!Pull. Server i copies the next entry from server j, whose log extends its own.
 */
export function Pull(s: ReplicaSet, i: string, j: string): Acted {
  const member = at(s.members, i);
  const source = at(s.members, j);
  const { log } = member;
  if (member.state !== 'Secondary') return undefined;
  const next = source.log[log.length];
  if (next === undefined) return undefined;
  if (!Holds(source, member, log.length)) return undefined;
  return having(s, i, { log: [...log, next] });
}

/**
 * PullLogReconfig!Rollback. Server i removes its last entry, because the newer log of server j does
 * not contain it.
 */
export function Rollback(s: ReplicaSet, i: string, j: string): Acted {
  const member = at(s.members, i);
  const source = at(s.members, j);
  const last = member.log.at(-1);
  if (member.state !== 'Secondary') return undefined;
  if (last === undefined) return undefined;
  if ((source.log.at(-1) ?? 0) <= last) return undefined;
  if (Holds(source, member, member.log.length)) return undefined;
  return having(s, i, { log: member.log.slice(0, -1) });
}

/** The members in the primary's term that hold its log up to index n. */
export function holders(s: ReplicaSet, i: string, n: Index): readonly string[] {
  const primary = at(s.members, i);
  return primary.config.members.filter(
    (j) =>
      at(s.members, j).currentTerm === primary.currentTerm && Holds(at(s.members, j), primary, n),
  );
}

/**
 * PullLogReconfig!IsHeld: true if a majority of the primary's members is in its term and has its
 * log up to index n.
 */
export function IsHeld(s: ReplicaSet, i: string, n: Index): boolean {
  return IsMajority(holders(s, i, n), at(s.members, i).config.members);
}

/**
 * PullLogReconfig!Commit. The primary commits its log up to index n. The entry at n must be from
 * its own term.
 */
export function Commit(s: ReplicaSet, i: string, n: Index, isHeld: typeof IsHeld = IsHeld): Acted {
  const { state, log, currentTerm: term } = at(s.members, i);
  if (state !== 'Primary') return undefined;
  if (log[n - 1] !== term) return undefined;
  if (!isHeld(s, i, n)) return undefined;
  return {
    ...s,
    committed: log
      .slice(0, n)
      .reduce((all, entry, k) => insert(all, { term, index: k + 1, entry }), s.committed),
  };
}

// Configurations.

/**
 * PullLogReconfig!TakeConfig, as in the paper. Server i adopts the newer configuration of server j.
 */
export function TakeConfig(s: ReplicaSet, i: string, j: string): Acted {
  const { config } = at(s.members, j);
  if (at(s.members, i).state !== 'Secondary') return undefined;
  if (!NewerConfig(config, at(s.members, i).config)) return undefined;
  return having(s, i, { config });
}

/**
 * PullLogReconfig!ConfigIsHeld, the first quorum condition: a majority of the members has this
 * configuration.
 */
export function ConfigIsHeld(s: ReplicaSet, i: string): boolean {
  const { config } = at(s.members, i);
  return IsMajority(
    config.members.filter((j) => compare(at(s.members, j).config, config) === 0),
    config.members,
  );
}

/**
 * PullLogReconfig!TermIsHeld, the second quorum condition: a majority of the members is in the
 * primary's term.
 */
export function TermIsHeld(s: ReplicaSet, i: string): boolean {
  const { config, currentTerm } = at(s.members, i);
  return IsMajority(
    config.members.filter((j) => at(s.members, j).currentTerm === currentTerm),
    config.members,
  );
}

/**
 * PullLogReconfig!LogIsHeld, the log condition: if any entry is committed, the primary has
 * committed in its own term, and a majority of this configuration has those entries.
 */
export function LogIsHeld(s: ReplicaSet, i: string, isHeld: typeof IsHeld = IsHeld): boolean {
  const { currentTerm } = at(s.members, i);
  const own = s.committed.filter(({ term }) => term === currentTerm);
  if (s.committed.length > 0 && own.length === 0) return false;
  return own.every(({ index }) => isHeld(s, i, index));
}

/** PullLogReconfig!Reconfigure, as in the paper. The primary changes the members. */
export function Reconfigure(
  c: ReconfigConfig,
  s: ReplicaSet,
  i: string,
  members: readonly string[],
): Acted {
  const { state, config, currentTerm: term } = at(s.members, i);
  if (state !== 'Primary') return undefined;
  if (config.version >= c.maxVersion) return undefined;
  if (!members.includes(i)) return undefined;
  if (compare(members, config.members) === 0) return undefined;
  if (!Overlap(config.members, members)) return undefined;
  if (!ConfigIsHeld(s, i)) return undefined;
  if (!TermIsHeld(s, i)) return undefined;
  if (!LogIsHeld(s, i)) return undefined;
  return having(s, i, { config: { members, version: config.version + 1, term } });
}

/** PullLogReconfig!Next: the domains of its quantifiers, in its order. */
function actionsOf(c: ReconfigConfig): readonly Action[] {
  const { servers } = c;
  const sets = subsets(servers);
  const pairs = (type: 'UpdateTerm' | 'Pull' | 'Rollback' | 'TakeConfig'): readonly Action[] =>
    servers.flatMap((i) => servers.map((j) => ({ type, i, j })));
  return [
    ...servers.flatMap((i) => sets.map((Q) => ({ type: 'BecomePrimary', i, Q }) as const)),
    ...pairs('UpdateTerm'),
    ...servers.map((i) => ({ type: 'Write', i }) as const),
    ...pairs('Pull'),
    ...pairs('Rollback'),
    ...servers.flatMap((i) =>
      Array.from({ length: c.maxIndex }, (_, k) => ({ type: 'Commit', i, n: k + 1 }) as const),
    ),
    ...pairs('TakeConfig'),
    ...servers.flatMap((i) =>
      sets.map((members) => ({ type: 'Reconfigure', i, members }) as const),
    ),
  ];
}

/**
 * The function that takes an action. `replicaSet` caches it, because a search tries every action in
 * every state.
 */
function transition(c: ReconfigConfig, action: Action): (s: ReplicaSet) => Acted {
  return match(action)
    .returnType<(s: ReplicaSet) => Acted>()
    .with(
      { type: 'BecomePrimary' },
      ({ i, Q }) =>
        (s) =>
          BecomePrimary(c, s, i, Q),
    )
    .with(
      { type: 'UpdateTerm' },
      ({ i, j }) =>
        (s) =>
          UpdateTerm(s, i, j),
    )
    .with(
      { type: 'Write' },
      ({ i }) =>
        (s) =>
          Write(c, s, i),
    )
    .with(
      { type: 'Pull' },
      ({ i, j }) =>
        (s) =>
          Pull(s, i, j),
    )
    .with(
      { type: 'Rollback' },
      ({ i, j }) =>
        (s) =>
          Rollback(s, i, j),
    )
    .with(
      { type: 'Commit' },
      ({ i, n }) =>
        (s) =>
          Commit(s, i, n),
    )
    .with(
      { type: 'TakeConfig' },
      ({ i, j }) =>
        (s) =>
          TakeConfig(s, i, j),
    )
    .with(
      { type: 'Reconfigure' },
      ({ i, members }) =>
        (s) =>
          Reconfigure(c, s, i, members),
    )
    .exhaustive();
}

/** The invariants of PullLogReconfig.tla, with its names. */
export const invariants: Readonly<Record<string, (s: ReplicaSet) => boolean>> = {
  /** At most one primary is elected in a term, even by different configurations. */
  ElectionSafety: ({ elections }) =>
    elections.every((e) => elections.every((f) => e.term !== f.term || e.primary === f.primary)),
  /**
   * If two logs have an entry with the same index and term, they are identical up to that entry.
   */
  LogMatching: ({ members }) =>
    Object.values(members).every((a) =>
      Object.values(members).every((b) =>
        a.log.every(
          (_, k) =>
            !Holds(b, a, k + 1) || compare(a.log.slice(0, k + 1), b.log.slice(0, k + 1)) === 0,
        ),
      ),
    ),
  /**
   * An entry that was committed in a term is in the log of every primary of a higher term, across
   * all membership changes.
   */
  LeaderCompleteness: ({ members, committed }) =>
    Object.values(members).every(
      ({ state, currentTerm, log }) =>
        state !== 'Primary' ||
        committed.every((x) => x.term >= currentTerm || log[x.index - 1] === x.entry),
    ),
  /** At most one entry is committed at each index. */
  CommitsAgree: ({ committed }) =>
    committed.every((x) => committed.every((y) => x.index !== y.index || x.entry === y.entry)),
};

/** The replica set as a model that can be explored. */
export function replicaSet(c: ReconfigConfig): Model<ReplicaSet, Action> {
  const actions = actionsOf(c);
  const transitionOf = kept((action: Action) => transition(c, action));
  const config: Configuration = { members: c.initMembers.toSorted(), version: 1, term: 0 };
  const members = mapOf(
    c.servers,
    (): Member => ({ currentTerm: 0, state: 'Secondary', log: none(), config }),
  );
  return {
    init: () => [{ members, elections: none(), committed: none() }],
    actions: () => actions,
    next: (s, action) => transitionOf(action)(s),
  };
}
