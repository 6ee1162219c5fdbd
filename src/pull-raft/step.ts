/**
 * A running server. It turns each event into a sequence of the specification's actions, so every
 * safety property of the specification also holds for it. The specification leaves some choices
 * open, and this file makes them:
 *
 * - Only a primary sends heartbeats. A server pulls from their sender, unless sources.ts chooses a
 *   secondary.
 * - A query from a server that is up to date waits until there are new entries (MongoDB's
 *   awaitData).
 * - A new primary writes its first entry immediately. It does not catch up, because uncommitted
 *   entries may be lost.
 * - No configuration is sent before the first membership change. After that, every new primary
 *   stamps its configuration with its term and sends it to the members.
 * - A server sends its configuration to a candidate that has an older one, so removed members also
 *   learn of a change.
 * - The primary carries out a membership change in as many steps as it needs. If it is deposed
 *   first, the operator must ask again. A primary that removes itself transfers leadership at the
 *   end.
 */

import { match } from 'ts-pattern';
import { sortedSet } from '../core/collections.ts';
import {
  andThen,
  compare,
  type Handler as HandlerOf,
  insert,
  none,
  type Outcome,
  type Protocol,
  sequence,
  type Taken as TakenBy,
  type TypeTest,
  take as takeIfEnabled,
  typeTest,
  when,
} from '../core/index.ts';
import { changeMembers, type MemberChange, notCaughtUp } from '../core/members.ts';
import { MaxEntries, ReturningMembers, sourcesOf } from './constants.ts';
import {
  among,
  ConfigOf,
  HasCommittedInTerm,
  Id,
  IsMajority,
  IsQuorum,
  LastIndex,
  LastPosition,
  LastTerm,
  Newer,
  NewerConfig,
  Overlap,
  Reported,
} from './log.ts';
import { ConfigIsHeld, LogIsHeld, MayGetVote } from './members.ts';
import { inputs, isBetweenMembers } from './messages.ts';
import { protocol } from './protocol.ts';
import { afterHeartbeat, afterTimeout, keepsSource, type Review, shouldSwitch } from './sources.ts';
import type {
  ConfigRequest,
  HeartbeatRequest,
  MemberMessage,
  Members,
  PullEntriesRequest,
  PullEntriesResponse,
  PullRaftConfig,
  PullRaftDurable,
  PullRaftInput,
  PullRaftMessage,
  PullRaftOutcome,
  PullRaftState,
  UpdatePositionRequest,
  Value,
} from './types.ts';

/**
 * A running server: its state in the specification, and some bookkeeping that does not affect
 * safety.
 */
export interface RunningMember extends PullRaftState {
  /** The primary of the server's term, if the server has received a heartbeat from it. */
  readonly primary: string | undefined;
  /** The queries that wait for new entries, at most one per server. */
  readonly waiting: readonly PullEntriesRequest[];
  /** The membership that this primary is changing to. */
  readonly wanted?: Members;
  /** Is present only with the option `sources`. */
  readonly review?: Review;
}

/** Every event of a running server. */
export type PullRaftEvent =
  | { readonly type: 'Receive'; readonly m: PullRaftMessage }
  | { readonly type: 'ElectionTimeout' | 'HeartbeatTimeout' }
  | { readonly type: 'ClientRequest'; readonly v: Value }
  | { readonly type: 'ClientRead'; readonly r: string }
  | { readonly type: 'TransferLeadership'; readonly j: string }
  /**
   * For `checkQuorum`. `heard` lists the members that a primary has heard from during the last
   * election timeout.
   */
  | { readonly type: 'QuorumTimeout'; readonly heard: readonly string[] }
  | { readonly type: 'TakeSnapshot'; readonly machine?: readonly string[] }
  | MemberChange;

/** An event of the whole system, which happens to server `i`. */
export type PullRaftStepAction =
  | ({ readonly i: string } & PullRaftEvent)
  | { readonly type: 'Restart'; readonly i: string };

/** The state after an event, the messages to send, and the actions that were taken, in order. */
export type Taken = TakenBy<RunningMember, PullRaftMessage, PullRaftInput>;

/** A part of an event's handling, which may take further actions. */
type Handler = HandlerOf<RunningMember, PullRaftMessage, PullRaftInput>;

const ignore: Handler = (run) => run;

/**
 * Carries the result of an action over to a running server. The server forgets the primary when its
 * term changes.
 */
function running(
  s: RunningMember,
  outcome: PullRaftOutcome,
): Outcome<RunningMember, PullRaftMessage> {
  if (outcome === undefined) return undefined;
  const { state, send } = outcome;
  if (state === s) return { state: s, send };
  return {
    state: {
      ...state,
      primary: state.currentTerm === s.currentTerm ? s.primary : undefined,
      waiting: s.waiting,
    },
    send,
  };
}

/**
 * Takes an action if it is enabled. A dispatch costs more than most actions, so callers use `when`
 * to skip hopeless attempts.
 */
function take(c: PullRaftConfig, i: string, input: PullRaftInput): Handler {
  return takeIfEnabled((s) => running(s, protocol.step(c, i, s, input)), input);
}

/** Sends a heartbeat to every other member. */
function heartbeats(c: PullRaftConfig, i: string): Handler {
  return sequence(...(c.members ?? c.servers).map((j) => take(c, i, { type: 'Heartbeat', j })));
}

/** Answers a query now. */
function sendEntries(c: PullRaftConfig, i: string, m: PullEntriesRequest): Handler {
  return take(c, i, { type: 'HandlePullEntriesRequest', m });
}

/** Reports the known positions to the sync source. */
function report(c: PullRaftConfig, i: string): Handler {
  return when((s) => s.syncSource !== undefined, take(c, i, { type: 'UpdatePosition' }));
}

/** True if a continued query has reached the end of the log. */
function isUpToDate(s: RunningMember, m: PullEntriesRequest): boolean {
  return m.exclusive && m.index === LastIndex(s);
}

/**
 * Under load, a server that leaves the primary is slightly ahead of its new source. So its first
 * query may wait too.
 */
function mayWait(c: PullRaftConfig, s: RunningMember, m: PullEntriesRequest): boolean {
  const isEarly =
    sourcesOf(c) !== undefined && s.state !== 'Primary' && !m.exclusive && m.index > LastIndex(s);
  return isEarly || isUpToDate(s, m);
}

/** Answers the waiting queries, except those for which `stays` is true. */
function answerWaiting(c: PullRaftConfig, i: string, stays: typeof isUpToDate): Handler {
  return (run) => {
    const due = run.state.waiting.filter((m) => !stays(run.state, m));
    if (due.length === 0) return run;
    const waiting = run.state.waiting.filter((m) => !due.includes(m));
    return sequence(...due.map((m) => sendEntries(c, i, m)))({
      ...run,
      state: { ...run.state, waiting },
    });
  };
}

/**
 * PullRaftReconfigRecovery!VotersKnowConfig. A configuration from an older term is about to be
 * stamped with the current term.
 */
function votersKnowConfig(s: PullRaftState): boolean {
  return s.config?.term !== s.currentTerm || ConfigIsHeld(s);
}

/**
 * A primary commits nothing until the requested voters are in force and know it. That also lets
 * them reach its commit point under load.
 */
export function mayCommit(
  c: PullRaftConfig,
  s: PullRaftState & Pick<RunningMember, 'wanted'>,
): boolean {
  return (
    s.state === 'Primary' &&
    votersKnowConfig(s) &&
    (s.wanted === undefined || compare(s.wanted.voters, ConfigOf(c, s).voters) === 0)
  );
}

/**
 * Takes the actions that the last change may have enabled, because no later event would trigger
 * them.
 */
function settle(c: PullRaftConfig, i: string): Handler {
  const lead = andThen(take(c, i, { type: 'BecomePrimary' }), (run) =>
    sequence(take(c, i, { type: 'WriteFirstEntry' }), heartbeats(c, i))(run),
  );
  return sequence(
    when((s) => s.state === 'DryRunCandidate', take(c, i, { type: 'BecomeCandidate' })),
    when((s) => s.state === 'Candidate', lead),
    when(
      (s) => mayCommit(c, s) && s.commitPoint.index < LastIndex(s),
      take(c, i, { type: 'AdvanceCommitPoint' }),
    ),
    when((s) => s.reading.batch.length > 0, take(c, i, { type: 'AnswerReads' })),
    answerWaiting(c, i, (s, m) => mayWait(c, s, m)),
  );
}

/**
 * Asks the sync source for entries. It continues the query if the logs have already been compared.
 */
function pull(c: PullRaftConfig, i: string): Handler {
  return (run) => take(c, i, { type: run.state.cursor === -1 ? 'PullEntries' : 'GetMore' })(run);
}

/** Answers a query, or lets it wait for new entries. */
function answerQuery(c: PullRaftConfig, i: string, m: PullEntriesRequest): Handler {
  return (run) => {
    const { state } = run;
    if (!mayWait(c, state, m)) return sendEntries(c, i, m)(run);
    const waiting = insert(
      state.waiting.filter((known) => known.from !== m.from),
      m,
    );
    return { ...run, state: { ...state, waiting } };
  };
}

/** Chooses j as the sync source, and sends it a first query. */
function follow(c: PullRaftConfig, i: string, j: string): Handler {
  return andThen(take(c, i, { type: 'ChooseSyncSource', j }), take(c, i, { type: 'PullEntries' }));
}

/**
 * Handles entries from the sync source. If the logs match, the server reports any progress and asks
 * for more. Otherwise it rolls back or leaves the source, and starts a new query if the source is
 * the current primary or is ahead.
 */
function receiveEntries(c: PullRaftConfig, i: string, m: PullEntriesResponse): Handler {
  return (run) => {
    const { log, currentTerm } = run.state;
    const taken = take(c, i, { type: 'HandlePullEntriesResponse', m })(run);
    if (taken !== run) {
      const getMore = take(c, i, { type: 'GetMore' });
      return sequence(taken.state.log === log ? ignore : report(c, i), getMore)(taken);
    }
    const isAhead = sourcesOf(c) !== undefined && Newer(m.position, LastPosition(run.state));
    const again = isAhead || (m.primary && m.term === currentTerm) ? follow(c, i, m.from) : ignore;
    const goBack = andThen(take(c, i, { type: 'Rollback', m }), again);
    const left = goBack(run);
    return left === run ? andThen(take(c, i, { type: 'LeaveSyncSource', m }), again)(run) : left;
  };
}

/** Installs a snapshot, reports the new position, and asks for the entries that follow. */
function installSnapshot(c: PullRaftConfig, i: string, m: PullEntriesResponse): Handler {
  const resume = sequence(
    take(c, i, { type: 'UpdatePosition' }),
    take(c, i, { type: 'PullEntries' }),
  );
  return andThen(take(c, i, { type: 'InitialSync', m }), resume);
}

/**
 * Handles a response. If its sender is a better source, the server switches first, and reports so
 * that the new chain knows of it.
 */
function receiveResponse(c: PullRaftConfig, i: string, m: PullEntriesResponse): Handler {
  const use = m.snapshot === undefined ? receiveEntries(c, i, m) : installSnapshot(c, i, m);
  return (run) => {
    if (!shouldSwitch(c, i, run.state, m)) return use(run);
    const begin = m.index === LastIndex(run.state) ? use : pull(c, i);
    // New entries or a new snapshot have been reported already.
    const { log, snapshot } = run.state;
    const introduce = when((s) => s.log === log && s.snapshot === snapshot, report(c, i));
    return andThen(
      take(c, i, { type: 'ChooseSyncSource', j: m.from }),
      sequence(begin, introduce),
    )(run);
  };
}

/** Merges a report of positions, and forwards it to the sync source if it contains anything new. */
function receiveReport(c: PullRaftConfig, i: string, m: UpdatePositionRequest): Handler {
  return (run) => {
    const after = take(c, i, { type: 'HandleUpdatePositionRequest', m })(run);
    return after.state.lastPosition === run.state.lastPosition ? after : report(c, i)(after);
  };
}

/**
 * Handles a heartbeat. If it is in the server's term, its sender is the primary, so the server ends
 * its election or its dry run. It pulls from the primary unless it has a working source that it
 * prefers. A server whose log has diverged from the primary's could wait forever for more entries,
 * so it compares the logs again.
 */
function receiveHeartbeat(c: PullRaftConfig, i: string, m: HeartbeatRequest): Handler {
  const giveUp = when((s) => s.state !== 'Secondary', take(c, i, { type: 'ReturnToSecondary', m }));
  const answer = sequence(take(c, i, { type: 'HandleHeartbeatRequest', m }), giveUp);
  return andThen(answer, (run) => {
    const { state } = run;
    if (m.term !== state.currentTerm) return run;
    const isForked = m.position.term > LastTerm(state) && m.position.index <= LastIndex(state);
    const isKnown = state.primary === m.from;
    const known = {
      ...run,
      state: afterHeartbeat(c, isKnown ? state : { ...state, primary: m.from }),
    };
    const choose = isKnown && keepsSource(c, i, state) ? ignore : follow(c, i, m.from);
    return sequence(choose, isForked ? take(c, i, { type: 'PullEntries' }) : ignore)(known);
  });
}

/** Handles a message after the server has adopted its term. */
function handle(c: PullRaftConfig, i: string, message: MemberMessage): Handler {
  const settled = (handler: Handler): Handler => andThen(handler, settle(c, i));
  return match(message)
    .with({ type: 'PullEntriesRequest' }, (m) => settled(answerQuery(c, i, m)))
    .with({ type: 'PullEntriesResponse' }, (m) => settled(receiveResponse(c, i, m)))
    .with({ type: 'UpdatePositionRequest' }, (m) => settled(receiveReport(c, i, m)))
    .with({ type: 'HeartbeatRequest' }, (m) => settled(receiveHeartbeat(c, i, m)))
    .with(
      { type: 'HeartbeatResponse' },
      { type: 'RequestVoteRequest' },
      { type: 'RequestVoteResponse' },
      { type: 'StepUpRequest' },
      (m) => settled(sequence(...inputs(m).map((input) => take(c, i, input)))),
    )
    .with({ type: 'ConfigRequest' }, (m) => receiveConfig(c, i, m))
    .with({ type: 'ConfigResponse' }, (m) =>
      andThen(take(c, i, { type: 'HandleConfigResponse', m }), settle(c, i)),
    )
    .exhaustive();
}

/**
 * Adopts the term of a message and then handles it. A message from an unknown server, or for
 * another server, is dropped.
 */
function receive(c: PullRaftConfig, i: string, m: PullRaftMessage): Handler {
  if (!isBetweenMembers(c, m) || m.to !== i) return ignore;
  const updateTerm = when(
    (s) => m.term > s.currentTerm,
    take(c, i, { type: 'UpdateTerm', t: m.term }),
  );
  return sequence(updateTerm, handle(c, i, m));
}

/**
 * Queues a read. A primary that is the only voter answers immediately, because it needs no
 * confirmation.
 */
function read(c: PullRaftConfig, i: string, r: string): Handler {
  const alone = IsQuorum(c, [i]) ? take(c, i, { type: 'StartReadRound' }) : ignore;
  return andThen(take(c, i, { type: 'ClientRead', r }), sequence(alone, settle(c, i)));
}

/**
 * Repeats the query, because it may have been lost or the source may have restarted. At a review,
 * the server also queries its candidates. Only a sync source can be queried, so it chooses each
 * candidate in turn, and then its source again.
 */
function queryAgain(c: PullRaftConfig, i: string): Handler {
  return (run) => {
    const { state, candidates } = afterTimeout(c, i, run.state);
    const probes = sequence(...candidates.map((j) => follow(c, i, j)));
    if (state.syncSource === undefined) return probes({ ...run, state });
    const back = take(c, i, { type: 'ChooseSyncSource', j: state.syncSource });
    return sequence(andThen(probes, back), pull(c, i))({ ...run, state });
  };
}

/**
 * A primary sends heartbeats. Any other server answers the first queries that still wait, and
 * queries again.
 */
function onHeartbeatTimeout(c: PullRaftConfig, i: string): Handler {
  const lead = sequence(take(c, i, { type: 'StartReadRound' }), heartbeats(c, i), settle(c, i));
  return (run) =>
    (run.state.state === 'Primary'
      ? lead
      : sequence(answerWaiting(c, i, isUpToDate), queryAgain(c, i)))(run);
}

// Membership changes.

/** True if the event is a request for a membership change. */
export function isChange(event: PullRaftEvent): event is MemberChange {
  return (
    event.type === 'AddLearner' ||
    event.type === 'AddServer' ||
    event.type === 'RemoveServer' ||
    event.type === 'ChangeVoters'
  );
}

/**
 * Explains why the primary cannot begin any membership change now, or returns `undefined` if it
 * can.
 */
export function whyNotNow(c: PullRaftConfig, i: string, s: RunningMember): string | undefined {
  if (s.wanted !== undefined) return 'the previous change is not complete yet';
  if (!HasCommittedInTerm(s)) return 'it has committed nothing in its term yet';
  if (!votersKnowConfig(s)) return 'a majority has not confirmed yet who the members are';
  return LogIsHeld(c, i, s)
    ? undefined
    : 'a majority of the voters has not reported yet what is committed';
}

/**
 * A learner counts as caught up if it is at most this many full responses behind. Under load it is
 * always somewhat behind.
 */
const MAX_RESPONSES_BEHIND = 64;

/** Returns the members after a change, or the reason why the primary refuses it. */
function changed(
  c: PullRaftConfig,
  i: string,
  s: RunningMember,
  change: MemberChange,
): Members | string {
  const { voters, learners } = ConfigOf(c, s);
  const members = whyNotNow(c, i, s) ?? changeMembers({ voters, learners }, change, c.servers);
  if (typeof members === 'string') return members;
  const { index } = s.commitPoint;
  const close = Reported(c, i, s, index - MAX_RESPONSES_BEHIND * MaxEntries(c));
  const allowed = ReturningMembers(c) ? MayGetVote(c, i, s) : learners;
  const isReady = (j: string): boolean => close.includes(j) && allowed.includes(j);
  const behind = members.voters.find((j) => !voters.includes(j) && !isReady(j));
  return behind === undefined
    ? members
    : notCaughtUp(behind, { has: s.lastPosition[behind]?.index ?? 0, needs: index });
}

/** Explains why the primary refuses a change, or returns `undefined` if it accepts the change. */
export function whyRefused(
  c: PullRaftConfig,
  i: string,
  s: RunningMember,
  change: MemberChange,
): string | undefined {
  const members = changed(c, i, s, change);
  return typeof members === 'string' ? members : undefined;
}

/**
 * The next configuration on the way to `wanted`. This is `wanted` itself if the majorities overlap.
 * Otherwise one voter is added or removed.
 */
export function nextMembers({ voters, learners }: Members, wanted: Members): Members {
  if (Overlap(voters, wanted.voters)) return wanted;
  const firstOf = (these: readonly string[], others: readonly string[]): readonly string[] =>
    these.filter((j) => !others.includes(j)).slice(0, 1);
  const hasTooMany = voters.length > wanted.voters.length;
  const next = hasTooMany
    ? voters.filter((j) => !firstOf(voters, wanted.voters).includes(j))
    : [...voters, ...firstOf(wanted.voters, voters)].toSorted();
  const rest = [...learners, ...wanted.learners, ...wanted.voters].filter((j) => !next.includes(j));
  return { voters: next, learners: sortedSet(rest) };
}

/**
 * PullRaftReconfigRecovery!NewVotersHoldLog. A change waits until a majority of the next voters has
 * the committed entries, because one old folder among them could otherwise lose an entry.
 */
function awaitsNewVoters(c: PullRaftConfig, i: string, s: RunningMember): boolean {
  return (
    s.wanted !== undefined &&
    !IsMajority(
      Reported(c, i, s, s.commitPoint.index),
      nextMembers(ConfigOf(c, s), s.wanted).voters,
    )
  );
}

/** Sends the configuration to `names`, and a heartbeat to every current member. */
function announce(c: PullRaftConfig, i: string, names: readonly string[]): Handler {
  return (run) => {
    const configs = names.map((j) => take(c, i, { type: 'SendConfig', j }));
    const beats = allMembers(ConfigOf(c, run.state)).map((j) =>
      take(c, i, { type: 'Heartbeat', j }),
    );
    return sequence(...configs, ...beats)(run);
  };
}

function allMembers({ voters, learners }: Members): readonly string[] {
  return [...voters, ...learners];
}

function withoutWanted({ wanted: _, ...state }: RunningMember): RunningMember {
  return state;
}

/**
 * Takes the next step of a membership change. It also lets a new primary stamp its configuration
 * with its term.
 */
function advanceChange(c: PullRaftConfig, i: string): Handler {
  return (run) => {
    const { state } = run;
    const { wanted } = state;
    if (wanted === undefined && state.config === undefined) return run;
    if (state.state !== 'Primary')
      return wanted === undefined ? run : { ...run, state: withoutWanted(state) };
    const config = ConfigOf(c, state);
    if (config.term < state.currentTerm)
      return andThen(take(c, i, { type: 'BringConfig' }), announce(c, i, allMembers(config)))(run);
    if (wanted === undefined || awaitsNewVoters(c, i, state)) return run;
    const { voters, learners } = config;
    if (compare([voters, learners], [wanted.voters, wanted.learners]) === 0) {
      if (!ConfigIsHeld(state)) return run;
      // A primary that has removed itself transfers leadership to a voter that has its whole log.
      return voters.includes(i)
        ? { ...run, state: withoutWanted(state) }
        : sequence(...voters.map((j) => take(c, i, { type: 'StepDown', j })))(run);
    }
    const next = nextMembers(config, wanted);
    const told = [...new Set([...allMembers(config), ...allMembers(next)])];
    // The new voters may already have reported an entry or confirmed a read.
    const settleAmongNew: Handler = (changed) => settle(among(c, changed.state), i)(changed);
    return andThen(
      take(c, i, { type: 'Reconfigure', wanted: next }),
      sequence(announce(c, i, told), settleAmongNew),
    )(run);
  };
}

/** Repeats `advanceChange` until the primary has to wait for other servers. */
function advanceChangeFully(c: PullRaftConfig, i: string): Handler {
  const once = advanceChange(c, i);
  return (run) => {
    let before = run;
    let after = once(run);
    while (after !== before) [before, after] = [after, once(after)];
    return after;
  };
}

/**
 * Handles a configuration. A primary does not adopt it. If the primary still has the first
 * configuration, it stamps that one with its term, which overrides the change that an earlier
 * primary left unfinished.
 */
function receiveConfig(c: PullRaftConfig, i: string, m: ConfigRequest): Handler {
  const override = andThen(take(c, i, { type: 'BringConfig' }), announce(c, i, c.voters));
  return sequence(take(c, i, { type: 'HandleConfigRequest', m }), (run) =>
    run.state.config === undefined ? override(run) : run,
  );
}

/**
 * Records the requested members, unless the change is refused. `advanceChange` then carries it out.
 */
function requestChange(c: PullRaftConfig, i: string, change: MemberChange): Handler {
  return (run) => {
    const wanted = changed(c, i, run.state, change);
    if (typeof wanted === 'string') return run;
    const after = advanceChangeFully(c, i)({ ...run, state: { ...run.state, wanted } });
    if (after.taken.length > 0) return after;
    // An event without actions counts as refused, so a change that has to wait begins with
    // heartbeats.
    const waiting = awaitsNewVoters(c, i, after.state) ? announce(c, i, none())(after) : after;
    return waiting.taken.length === 0 ? run : waiting;
  };
}

/**
 * True if a primary that has removed itself must tell the sender of a query, because a voter with
 * an old folder may not know of its vote, and nobody else runs for election. The sender must have
 * the whole log first, or an only voter would elect itself and lose entries.
 */
function handsDownConfig(
  c: PullRaftConfig,
  i: string,
  s: RunningMember,
  m: PullEntriesRequest,
): boolean {
  const hasRetired = s.votedFor === i && !ConfigOf(c, s).voters.includes(i);
  return hasRetired && isUpToDate(s, m) && s.heldBy?.includes(m.from) !== true;
}

/**
 * Runs after each event once the membership has changed. A primary resends its configuration until
 * every member has confirmed it. A server sends its configuration to a candidate with an older one,
 * and to a primary whose configuration it has not received yet. A member without a vote cannot run
 * for election, so its election timeout only makes it forget the primary.
 */
function spreadConfig(c: PullRaftConfig, i: string, event: PullRaftEvent): Handler {
  return (run) => {
    const { config, state, currentTerm, heldBy = none() } = run.state;
    if (config === undefined) return run;
    const sendTo = (names: readonly string[]): Taken =>
      sequence(...names.map((j) => take(c, i, { type: 'SendConfig', j })))(run);
    const replyIf = (isNeeded: boolean, j: string): Taken =>
      isNeeded && c.servers.includes(j) ? sendTo([j]) : run;
    return match(event)
      .with({ type: 'HeartbeatTimeout' }, () =>
        state === 'Primary' ? sendTo(allMembers(config).filter((j) => !heldBy.includes(j))) : run,
      )
      .with({ type: 'ElectionTimeout' }, () =>
        config.voters.includes(i) ? run : { ...run, state: { ...run.state, primary: undefined } },
      )
      .with({ m: { type: 'RequestVoteRequest' } }, ({ m }) =>
        replyIf(NewerConfig(config, Id(m.config)), m.from),
      )
      .with({ m: { type: 'HeartbeatRequest' } }, ({ m }) =>
        replyIf(m.term === currentTerm && config.term < currentTerm, m.from),
      )
      .with({ m: { type: 'PullEntriesRequest' } }, ({ m }) =>
        replyIf(handsDownConfig(c, i, run.state, m), m.from),
      )
      .otherwise(() => run);
  };
}

/**
 * A snapshot waits for the end of a change, because a new voter would have to reach its position
 * too (PullRaftReconfig!LastNoOp). If that member failed, nothing would be committed any more.
 */
export function mayTakeSnapshot(s: PullRaftState & Pick<RunningMember, 'wanted'>): boolean {
  return s.wanted === undefined;
}

// Events.

const is: TypeTest<PullRaftEvent> = typeTest();

/** The actions that an event causes directly. */
function actionsForEvent(c: PullRaftConfig, i: string, event: PullRaftEvent): Handler {
  return match(event)
    .when(is('Receive'), ({ m }) => receive(c, i, m))
    .when(is('ClientRequest'), (request) => andThen(take(c, i, request), settle(c, i)))
    .when(is('ClientRead'), ({ r }) => read(c, i, r))
    .when(is('ElectionTimeout'), () => andThen(take(c, i, { type: 'Timeout' }), settle(c, i)))
    .when(is('HeartbeatTimeout'), () => onHeartbeatTimeout(c, i))
    .when(is('TransferLeadership'), ({ j }) =>
      c.servers.includes(j) ? take(c, i, { type: 'StepDown', j }) : ignore,
    )
    .when(is('QuorumTimeout'), ({ heard }) => take(c, i, { type: 'LoseQuorum', heard }))
    .when(is('TakeSnapshot'), (snapshot) => when(mayTakeSnapshot, take(c, i, snapshot)))
    .when(isChange, (change) => requestChange(c, i, change))
    .exhaustive();
}

/**
 * Applies one event to a running server. It is a pure function, and accepts any event in any state.
 * @example
 * const c = { servers: ['a'], voters: ['a'] };
 * const after = step(c, 'a', runningProtocol.init(c, 'a'), { type: 'ElectionTimeout' });
 * console.log(after.state.state); // => Primary
 */
export function step(
  constants: PullRaftConfig,
  i: string,
  state: RunningMember,
  event: PullRaftEvent,
): Taken {
  const c = among(constants, state);
  return sequence(
    actionsForEvent(c, i, event),
    spreadConfig(c, i, event),
    advanceChangeFully(c, i),
  )({ state, send: none(), taken: none() });
}

/** The actions of the specification that an event causes, in order. */
export function plan(
  c: PullRaftConfig,
  i: string,
  state: RunningMember,
  event: PullRaftEvent,
): readonly PullRaftInput[] {
  return step(c, i, state, event).taken;
}

function started(s: PullRaftState): RunningMember {
  return { ...s, primary: undefined, waiting: none() };
}

/**
 * A running server as a `Protocol` with one action per step. Its `init` and `restart` return the
 * states that `step` takes. Trace logs use it to find the states between the actions of an event.
 * @example
 * const c = { servers: ['a'], voters: ['a'] };
 * console.log(runningProtocol.init(c, 'a').state); // => Secondary
 */
export const runningProtocol: Protocol<
  PullRaftConfig,
  RunningMember,
  PullRaftInput,
  PullRaftMessage,
  PullRaftDurable
> = {
  init: (c, i) => started(protocol.init(c, i)),
  step: (c, i, s, input) => running(s, protocol.step(c, i, s, input)),
  durable: protocol.durable,
  restart: (c, i, d) => started(protocol.restart(c, i, d)),
};
