import { match } from 'ts-pattern';
import {
  andThen,
  type Handler as HandlerOf,
  none,
  sequence,
  type Taken as TakenBy,
  type TypeTest,
  take as takeAction,
  typeTest,
  update,
  when,
} from '../core/index.ts';
import { Electorates, IsPrepareQuorum, IsQuorum, IsSettled, Newest, Owner } from './log.ts';
import { type ChangeRequest, type MembershipRequest, membersAfter, Retire } from './members.ts';
import { asksForSlots, delivery, isBetweenReplicas, sender } from './messages.ts';
import { protocol } from './protocol.ts';
import { restartsTimer } from './timer.ts';
import type {
  Members,
  MultiPaxosConfig,
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosState,
  Value,
} from './types.ts';

/**
 * A running server handles one event at a time, and takes all actions that follow from it. It
 * changes the specification's variables only through its actions, so the specification's safety
 * properties also hold for running servers.
 */

/**
 * An event at a running server: a message, a timeout, or a request from a client or an operator.
 */
export type MultiPaxosEvent =
  | { readonly type: 'Receive'; readonly m: MultiPaxosMessage }
  | { readonly type: 'ElectionTimeout' | 'HeartbeatTimeout' }
  | { readonly type: 'ClientRequest'; readonly v: Value; readonly members?: Members }
  | { readonly type: 'ClientRead'; readonly r: string }
  | { readonly type: 'TakeSnapshot'; readonly machine?: readonly Value[] }
  /**
   * For `checkQuorum`. `heard` lists the servers that a leader has heard from during the last
   * election timeout.
   */
  | { readonly type: 'QuorumTimeout'; readonly heard: readonly string[] }
  | MembershipRequest;

/** An event at server `i`, or a crash and restart of that server. */
export type MultiPaxosStepAction =
  | ({ readonly i: string } & MultiPaxosEvent)
  | { readonly type: 'Restart'; readonly i: string };

/**
 * The state after an event, the messages to send, and the actions that were taken, in order. A
 * refused event takes no actions.
 */
export type Taken = TakenBy<MultiPaxosState, MultiPaxosMessage, MultiPaxosInput>;

type Actions = HandlerOf<MultiPaxosState, MultiPaxosMessage, MultiPaxosInput>;

const nothing: Actions = (run) => run;

/**
 * Takes an action if it is enabled. A dispatch costs more than most actions, so callers use `when`
 * to skip hopeless attempts.
 */
function take(c: MultiPaxosConfig, i: string, input: MultiPaxosInput): Actions {
  return takeAction((s) => protocol.step(c, i, s, input), input);
}

/**
 * Takes the actions that another action may have enabled, and announces a new leader or a new
 * commit with a heartbeat.
 */
function advance(c: MultiPaxosConfig, i: string): Actions {
  const lead = when((s) => s.phase === 'prepare', take(c, i, { type: 'BecomeLeader' }));
  const commit = when((s) => s.acks.length > 0, take(c, i, { type: 'Commit' }));
  const announce = take(c, i, { type: 'Heartbeat' });
  const answer = when((s) => s.reading.batch.length > 0, take(c, i, { type: 'AnswerReads' }));
  return sequence(andThen(lead, announce), andThen(commit, announce), answer);
}

function takeAndAdvance(c: MultiPaxosConfig, i: string, input: MultiPaxosInput): Actions {
  return andThen(take(c, i, input), advance(c, i));
}

/** Starts a ballot if the server's state at that point meets the condition. */
function startBallotIf(
  c: MultiPaxosConfig,
  i: string,
  condition: (s: MultiPaxosState) => boolean,
): Actions {
  return when(condition, (run) => takeAndAdvance(c, i, { type: 'Phase1a' })(run));
}

/** Whether server j votes in any of the next slots, according to state `s`. */
function isVoter(c: MultiPaxosConfig, s: MultiPaxosState, j: string): boolean {
  return Electorates(c, s).some((voters) => voters.includes(j));
}

/**
 * Whether server i may run for election. A learner or a server that has not joined yet may not,
 * unless it is already collecting promises or must reveal its ballot (see `noteRejection`). A
 * removed server may, because it can be the only one that knows the new members.
 */
export function mayRunForElection(c: MultiPaxosConfig, i: string, s: MultiPaxosState): boolean {
  if (s.phase === 'prepare' || s.hasRejected === true) return true;
  const { learners } = Newest(c, s);
  return isVoter(c, s, i) || (s.commit > 0 && !learners.includes(i));
}

/**
 * Whether a message is a prepare request from a removed server, which the receiver ignores. The
 * request is not ignored if its sender has committed more than the receiver, or if the sender owns
 * the highest ballot, because a removed leader leads until another server takes over.
 */
export function isFromRemovedReplica(
  c: MultiPaxosConfig,
  s: MultiPaxosState,
  m: MultiPaxosMessage,
): boolean {
  if (m.type !== '1a' || m.first > s.commit + 1) return false;
  const { voters, learners } = Newest(c, s);
  const from = sender(c, m) ?? '';
  return ![...Electorates(c, s).flat(), ...voters, ...learners, Owner(c, s.maxBal)].includes(from);
}

/**
 * A non-voter may have promised a ballot that only it and a removed server know about. It then has
 * to reject the leader and every candidate, until it starts a higher ballot to make them aware of
 * it. It waits for its election timeout, because the request may just be late: starting at once
 * would depose a working leader, whose messages would then be late too.
 */
function noteRejection(c: MultiPaxosConfig, i: string, m: MultiPaxosMessage): Actions {
  if (m.type !== 'Heartbeat' && m.type !== '1a') return nothing;
  return when(
    (s) => m.bal < s.maxBal && s.phase === 'idle' && !isVoter(c, s, i),
    (run) => ({ ...run, state: update(run.state, { hasRejected: true }) }),
  );
}

/** The ballot is no longer hidden once the server hears a leader or a candidate, or is one. */
function forgetRejection(before: MultiPaxosState, run: Taken): Taken {
  if (before.hasRejected !== true || !restartsTimer(before, run.state, run.taken)) return run;
  const { hasRejected: _, ...state } = run.state;
  return { ...run, state };
}

/**
 * Passes a message to the actions that handle it. `before` is the state in which the message
 * arrived.
 */
function handle(
  c: MultiPaxosConfig,
  i: string,
  before: MultiPaxosState,
  m: MultiPaxosMessage,
): Actions {
  if (!isBetweenReplicas(c, m)) return nothing;
  if (m.type === 'Snapshot' || m.type === 'SnapshotChunk') {
    // A candidate that installs a snapshot retries at once, because its request was refused only
    // for slots that the snapshot covers. If it would now win alone, it waits for its timeout,
    // which a server with an old folder ignores.
    const winsAlone = (s: MultiPaxosState): boolean => IsPrepareQuorum(c, [i], Newest(c, s).voters);
    const retry = startBallotIf(
      c,
      i,
      (s) => before.phase === 'prepare' && s.phase === 'idle' && !winsAlone(s),
    );
    return andThen(take(c, i, delivery(m)), retry);
  }
  const handled = takeAndAdvance(c, i, delivery(m));
  if (!asksForSlots(m)) return handled;
  const sendSnapshot = take(c, i, { type: 'SendSnapshot', m });
  if (m.type === '1a') return sequence(sendSnapshot, handled);
  return m.missing === 0
    ? handled
    : sequence(sendSnapshot, take(c, i, { type: 'SendRetained', m }), handled);
}

function receive(
  c: MultiPaxosConfig,
  i: string,
  before: MultiPaxosState,
  m: MultiPaxosMessage,
): Actions {
  if (isFromRemovedReplica(c, before, m) || m.to !== i) return nothing;
  // A leadership transfer counts only if its sender still owns the highest ballot.
  if (m.type === 'HandOver')
    return startBallotIf(
      c,
      i,
      (s) => Owner(c, m.bal) === m.from && m.bal === s.maxBal && mayRunForElection(c, i, s),
    );
  // A leader that a non-voter has outbid starts its next ballot at once.
  const regainLead = startBallotIf(
    c,
    i,
    (s) => m.type === '1a' && before.phase === 'lead' && !isVoter(c, s, sender(c, m) ?? ''),
  );
  return sequence(noteRejection(c, i, m), andThen(handle(c, i, before, m), regainLead));
}

function requestReadIndexes(c: MultiPaxosConfig, i: string): Actions {
  return when((s) => s.asking !== undefined, take(c, i, { type: 'RequestReadIndexes' }));
}

/**
 * Queues a read. A leader that is a quorum by itself starts the round at once, because it needs no
 * replies. A follower asks its leader for the read index.
 */
function read(c: MultiPaxosConfig, i: string, r: string): Actions {
  const confirm = IsQuorum(c, [i]) ? take(c, i, { type: 'StartReadRound' }) : nothing;
  const asLeader = andThen(take(c, i, { type: 'ClientRead', r }), sequence(confirm, advance(c, i)));
  return sequence(
    asLeader,
    andThen(take(c, i, { type: 'FollowerRead', r }), requestReadIndexes(c, i)),
  );
}

/** Proposes a membership change, unless the leader refuses it. */
function changeMembers(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  change: ChangeRequest,
): Actions {
  const members = membersAfter(c, i, s, change);
  if (typeof members === 'string') return nothing;
  return takeAndAdvance(c, i, { type: 'Propose', v: change.v ?? '', members });
}

const is: TypeTest<MultiPaxosEvent> = typeTest();

function actionsForEvent(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  event: MultiPaxosEvent,
): Actions {
  return match(event)
    .when(is('Receive'), ({ m }) => receive(c, i, s, m))
    .when(is('ElectionTimeout'), () => startBallotIf(c, i, () => mayRunForElection(c, i, s)))
    .when(is('HeartbeatTimeout'), () =>
      sequence(
        take(c, i, { type: 'StartReadRound' }),
        take(c, i, { type: 'Resend' }),
        take(c, i, { type: 'Heartbeat' }),
        advance(c, i),
        requestReadIndexes(c, i),
      ),
    )
    .when(is('ClientRequest'), (request) => takeAndAdvance(c, i, { ...request, type: 'Propose' }))
    .when(is('ClientRead'), ({ r }) => read(c, i, r))
    .when(is('TakeSnapshot'), (input) => take(c, i, input))
    .when(is('QuorumTimeout'), ({ heard }) => take(c, i, { type: 'LoseQuorum', heard }))
    .when(is('TransferLeadership'), ({ j }) => take(c, i, { type: 'HandOver', j }))
    .with(
      { type: 'AddLearner' },
      { type: 'AddServer' },
      { type: 'RemoveServer' },
      { type: 'ChangeVoters' },
      (change) => changeMembers(c, i, s, change),
    )
    .exhaustive();
}

/**
 * A leader that has lost its vote transfers leadership to a voter that is caught up, and steps
 * down.
 */
function retire(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Actions {
  if (Retire(c, i, s) === undefined) return nothing;
  const j = Newest(c, s).voters.find((name) => s.reading.current?.includes(name));
  return j === undefined
    ? nothing
    : sequence(take(c, i, { type: 'HandOver', j }), take(c, i, { type: 'Retire' }));
}

/** Takes the actions that a membership change needs next, until none is enabled. */
function advanceMembership(c: MultiPaxosConfig, i: string, run: Taken): Taken {
  const { state, taken } = run;
  const asLeader = (): Actions =>
    state.best.length > 0 || !IsSettled(c, state)
      ? takeAndAdvance(c, i, { type: 'GoOnProposing' })
      : retire(c, i, state);
  // Committing a change of voters ends the leader's ballot, so it starts the next one at once.
  const next =
    state.phase === 'lead'
      ? asLeader()
      : startBallotIf(c, i, () => taken.at(-1)?.type === 'Commit');
  const after = next(run);
  return after === run ? run : advanceMembership(c, i, after);
}

/**
 * Handles one event at server i. The function is pure, and is defined for every state and event.
 * @example
 * const c = { replicas: ['a', 'b'], order: ['a', 'b'] };
 * const after = step(c, 'a', protocol.init(c, 'a'), { type: 'ElectionTimeout' });
 * console.log(after.state.phase); // => prepare
 */
export function step(
  c: MultiPaxosConfig,
  i: string,
  state: MultiPaxosState,
  event: MultiPaxosEvent,
): Taken {
  const start: Taken = { state, send: none(), taken: none() };
  const run = actionsForEvent(c, i, state, event)(start);
  if (run === start) return run;
  const answer = when((s) => s.waiting !== undefined, take(c, i, { type: 'AnswerFollowerReads' }));
  return forgetRejection(state, answer(advanceMembership(c, i, run)));
}

/** The actions of the specification that an event leads to, in order. */
export function plan(
  c: MultiPaxosConfig,
  i: string,
  state: MultiPaxosState,
  event: MultiPaxosEvent,
): readonly MultiPaxosInput[] {
  return step(c, i, state, event).taken;
}
