/**
 * The rules that a running server follows during membership changes. The specification leaves open
 * when it takes each action.
 */
import { match } from 'ts-pattern';
import { at, compare, none } from '../../../src/core/index.ts';
import type { MemberChange } from '../../../src/core/members.ts';
import {
  ConfigIsHeld,
  ConfigOf,
  HasCommittedInTerm,
  isChange,
  LastIndex,
  LogIsHeld,
  type Members,
  type PullRaftMessage,
  type PullRaftModelConfig,
  type RunningMember,
} from '../../../src/pull-raft/index.ts';
import { IsMajority, Overlap, Reported } from '../../../src/pull-raft/log.ts';
import { MayGetVote } from '../../../src/pull-raft/members.ts';
import { nextMembers } from '../../../src/pull-raft/step.ts';
import { type Handled, type Rule, took } from './running.ts';

/** A learner may get a vote if it lacks at most this many full responses of committed entries. */
const RESPONSES_BEHIND = 64;

function allMembers({ voters, learners }: Members): readonly string[] {
  return [...voters, ...learners];
}

function isSame(a: Members, b: Members): boolean {
  return compare([a.voters, a.learners], [b.voters, b.learners]) === 0;
}

function without(names: readonly string[], others: readonly string[]): readonly string[] {
  return names.filter((j) => !others.includes(j));
}

/** The configurations that the primary made during an event, in order. */
function madeBy({ taken }: Handled): readonly Members[] {
  return taken.flatMap((input) => (input.type === 'Reconfigure' ? [input.wanted] : []));
}

/** True if the message suggests that its sender has not seen the server's configuration. */
function needsConfig(
  m: PullRaftMessage,
  { config }: RunningMember,
  { currentTerm }: RunningMember,
): boolean {
  if (config === undefined) return false;
  // A primary that has not sent a configuration of its own term may not know the server's
  // configuration.
  if (m.type === 'HeartbeatRequest') return m.term === currentTerm && config.term < currentTerm;
  const { version, term } = (m.type === 'RequestVoteRequest' && m.config) || {
    version: 1,
    term: 0,
  };
  return (
    m.type === 'RequestVoteRequest' && compare([config.term, config.version], [term, version]) > 0
  );
}

/** True if a retired primary is asked by a server that has its log, but not its configuration. */
function asksRetired(m: PullRaftMessage, s: RunningMember): boolean {
  if (m.type !== 'PullEntriesRequest' || s.config === undefined) return false;
  const hasLog = m.exclusive && m.index === LastIndex(s);
  const isRetired = s.votedFor === m.to && !s.config.voters.includes(m.to);
  return isRetired && hasLog && !(s.heldBy ?? none()).includes(m.from);
}

/** The members to which a server must send its configuration during an event. */
function configReceivers(c: PullRaftModelConfig, handled: Handled): readonly string[] {
  const { a, before, state } = handled;
  const asks =
    a.type === 'Receive' && (needsConfig(a.m, before, state) || asksRetired(a.m, state))
      ? [a.m.from]
      : [];
  // A change goes to all old and new members, and is repeated to each member until it confirms.
  if (took(handled, 'BringConfig') || took(handled, 'Reconfigure'))
    return [...asks, ...[ConfigOf(c, before), ...madeBy(handled)].flatMap(allMembers)];
  if (a.type !== 'HeartbeatTimeout' || before.state !== 'Primary' || before.config === undefined)
    return asks;
  return without(allMembers(before.config), before.heldBy ?? none());
}

/** PullRaftReconfigRecovery!NewVotersHoldLog, for the next step towards `goal`. */
function newVotersHoldLog(
  c: PullRaftModelConfig,
  i: string,
  s: RunningMember,
  goal: Members,
): boolean {
  return IsMajority(
    Reported(c, i, s, s.commitPoint.index),
    nextMembers(ConfigOf(c, s), goal).voters,
  );
}

/** True unless PullRaftReconfig!MayGetVote keeps learner j from voting. */
function hasLastNoOp(c: PullRaftModelConfig, i: string, s: RunningMember, j: string): boolean {
  return c.returningMembers === false || MayGetVote(c, i, s).includes(j);
}

/** True if the primary's own state allows it to begin this change. */
function canBegin(
  c: PullRaftModelConfig,
  i: string,
  s: RunningMember,
  change: MemberChange,
): boolean {
  const { voters, learners, term } = ConfigOf(c, s);
  const { currentTerm, lastPosition, commitPoint } = s;
  const isOld = term < currentTerm;
  const isReady =
    s.state === 'Primary' && s.wanted === undefined && HasCommittedInTerm(s) && LogIsHeld(c, i, s);
  if (!isReady || !(isOld || ConfigIsHeld(s))) return false;
  const mayVote = (j: string): boolean => {
    const position = j === i ? commitPoint : at(lastPosition, j);
    const isClose = commitPoint.index - position.index <= RESPONSES_BEHIND * (c.maxEntries ?? 0);
    return (
      learners.includes(j) && position.term === currentTerm && isClose && hasLastNoOp(c, i, s, j)
    );
  };
  return match(change)
    .with({ type: 'AddLearner' }, ({ j }) => !voters.includes(j) && !learners.includes(j))
    .with({ type: 'AddServer' }, ({ j }) => mayVote(j))
    .with(
      { type: 'RemoveServer' },
      ({ j }) => learners.includes(j) || (voters.includes(j) && voters.length > 1),
    )
    .with(
      { type: 'ChangeVoters' },
      (all) =>
        all.voters.length > 0 &&
        compare(all.voters, voters) !== 0 &&
        without(all.voters, voters).every(mayVote),
    )
    .exhaustive();
}

/** The members that an accepted change must lead to. */
function requested({ voters, learners }: Members, change: MemberChange): Members {
  return match(change)
    .with({ type: 'AddLearner' }, ({ j }) => ({ voters, learners: [...learners, j].toSorted() }))
    .with({ type: 'AddServer' }, ({ j }) => ({
      voters: [...voters, j].toSorted(),
      learners: without(learners, [j]),
    }))
    .with({ type: 'RemoveServer' }, ({ j }) => ({
      voters: without(voters, [j]),
      learners: without(learners, [j]),
    }))
    .with({ type: 'ChangeVoters' }, (all) => ({
      voters: all.voters,
      learners: without(learners, all.voters),
    }))
    .exhaustive();
}

/** The members that the primary is heading for during an event, if any. */
function goalOf(c: PullRaftModelConfig, { a, before, taken }: Handled): Members | undefined {
  return isChange(a) && taken.length > 0 ? requested(ConfigOf(c, before), a) : before.wanted;
}

/**
 * True if `next` is the right step from `now` towards `goal`. That is the goal itself if the
 * majorities overlap. Otherwise one voter is removed if there are too many, or else added, and
 * every other member of the goal is kept as a learner.
 */
function isStepTowards(now: Members, next: Members, goal: Members): boolean {
  if (Overlap(now.voters, goal.voters)) return isSame(next, goal);
  const added = without(next.voters, now.voters);
  const removed = without(now.voters, next.voters);
  const isCloser =
    added.every((j) => goal.voters.includes(j)) && removed.every((j) => !goal.voters.includes(j));
  const counts = now.voters.length > goal.voters.length ? [0, 1] : [1, 0];
  const learners = without([...new Set([...now.learners, ...allMembers(goal)])], next.voters);
  const sorted = { voters: next.voters.toSorted(), learners: learners.toSorted() };
  return isCloser && compare([added.length, removed.length], counts) === 0 && isSame(next, sorted);
}

/** The rules that the binding of PullRaftReconfig.tla checks in addition to those of running.ts. */
export const MEMBERS_RULES: Readonly<Record<string, Rule>> = {
  /** A primary begins a change if it can, and refuses it otherwise. */
  BeginsWhatItCan: (c, { a, before, state }) =>
    !isChange(a) || canBegin(c, a.i, before, a) === (state !== before),
  /** Every new configuration is a step towards the requested members. */
  ChangesAsRequested: (c, handled) => {
    const goal = goalOf(c, handled);
    const made = madeBy(handled);
    return made.every(
      (next, n) =>
        goal !== undefined && isStepTowards(made[n - 1] ?? ConfigOf(c, handled.before), next, goal),
    );
  },
  /**
   * A primary remembers a request until a majority has confirmed the requested members. If it has
   * removed itself, it remembers it longer.
   */
  RemembersTheRequest: (c, handled) => {
    const { a, state } = handled;
    const goal = goalOf(c, handled);
    if (goal === undefined || state.state !== 'Primary') return state.wanted === undefined;
    const isDone =
      isSame(ConfigOf(c, state), goal) && ConfigIsHeld(state) && goal.voters.includes(a.i);
    return isDone
      ? state.wanted === undefined
      : state.wanted !== undefined && isSame(state.wanted, goal);
  },
  /** A primary takes the next step of a change as soon as it can. */
  PursuesWhatIsWanted: (c, { a, state }) => {
    const { wanted, config } = state;
    if (wanted === undefined || config === undefined || isSame(config, wanted)) return true;
    return (
      !ConfigIsHeld(state) ||
      !LogIsHeld(c, a.i, state) ||
      !newVotersHoldLog(c, a.i, state, wanted) ||
      without(nextMembers(config, wanted).voters, config.voters).some(
        (j) => !hasLastNoOp(c, a.i, state, j),
      )
    );
  },
  /**
   * A primary changes the voters only if a majority of the new voters has the committed entries,
   * and commits nothing until they confirm.
   */
  WaitsForNewVoters: (c, handled) => {
    const { a, before, state, taken } = handled;
    const changedAt = taken.findLastIndex(({ type }) => type === 'Reconfigure');
    const commits = taken.flatMap(({ type }, n) => (type === 'AdvanceCommitPoint' ? [n] : []));
    // The confirmation that allows a change of the learners may also allow a commit, which then
    // comes first.
    const keepsVoters = compare(goalOf(c, handled)?.voters, ConfigOf(c, before).voters) === 0;
    if (!keepsVoters && commits.some((n) => n < changedAt)) return false;
    const isWaiting =
      state.wanted !== undefined && compare(state.wanted.voters, ConfigOf(c, state).voters) !== 0;
    const isUnconfirmed =
      state.state === 'Primary' && state.config !== undefined && !ConfigIsHeld(state);
    if ((isWaiting || isUnconfirmed) && commits.some((n) => n > changedAt)) return false;
    return !took(handled, 'Reconfigure') || state.state !== 'Primary' || LogIsHeld(c, a.i, state);
  },
  /** A primary takes no snapshot during a change, because that could leave a new voter behind. */
  PostponesSnapshots: (_, handled) =>
    handled.before.wanted === undefined || !took(handled, 'TakeSnapshot'),
  /** A primary has stamped its configuration with its term exactly if it knows of any change. */
  StampsItsConfig: (c, handled) => {
    const { a, before, state } = handled;
    if (state.state !== 'Primary') return true;
    const hears = a.type === 'Receive' && a.m.type === 'ConfigRequest';
    return (
      state.config?.term ===
      (hears || before.config !== undefined || goalOf(c, handled) !== undefined
        ? state.currentTerm
        : undefined)
    );
  },
  /** A server sends its configuration to exactly the members that need it. */
  TellsWhoHasToKnow: (c, handled) => {
    const { a, taken } = handled;
    const told = taken.flatMap((input) => (input.type === 'SendConfig' ? [input.j] : []));
    const due = without(configReceivers(c, handled), [a.i]);
    return compare([...new Set(told)].toSorted(), [...new Set(due)].toSorted()) === 0;
  },
};
