/**
 * Raft as a `Protocol`: the initial state, the durable state, and the dispatch from inputs to
 * actions.
 */
import { match } from 'ts-pattern';
import { none, type Protocol, type TypeTest, typeTest } from '../core/index.ts';
import { cachedItems } from '../core/list.ts';
import { checkDistinct } from '../core/members.ts';
import * as actions from './all-actions.ts';
import * as chunks from './chunks.ts';
import { started, Upkeep } from './extended.ts';
import * as followers from './follower-reads.ts';
import * as timed from './leases.ts';
import { NoSnapshot } from './log.ts';
import { AppendRetained } from './retained.ts';
import type {
  Entry,
  RaftConfig,
  RaftDurable,
  RaftInput,
  RaftMessage,
  RaftOutcome,
  RaftState,
} from './types.ts';

const is: TypeTest<RaftInput> = typeTest();

/** Raft!Init, for one server: a follower in term 0, with an empty log. */
export function init(c: RaftConfig): RaftState {
  checkDistinct(c.servers, c.initVoters, c.initLearners);
  const state = actions.Restart(c, {
    currentTerm: 0,
    votedFor: undefined,
    log: none(),
    snapshot: NoSnapshot(c),
  });
  return started(
    c,
    c.leases === undefined ? state : { ...state, promise: 0, lease: timed.NoLease },
  );
}

/**
 * Runs the action that an input names. As in the specification, the caller must make sure that the
 * servers named in an input exist.
 */
export function step(c: RaftConfig, i: string, s: RaftState, input: RaftInput): RaftOutcome {
  const result = dispatch(c, i, s, input);
  return result && Upkeep(c, s, result);
}

/** With leases, the actions of RaftLease.tla replace some actions of Raft.tla. */
function dispatch(c: RaftConfig, i: string, s: RaftState, input: RaftInput): RaftOutcome {
  const leases = timed.leaseTimesOf(c, i);
  // The most frequent inputs come first, because `match` tries its arms in order.
  return match(input)
    .when(is('AppendEntries'), ({ j, n }) => actions.AppendEntries(c, i, s, j, n))
    .when(is('HandleAppendEntriesRequest'), ({ m }) =>
      leases
        ? timed.TimedHandleAppendEntriesRequest(leases, i, s, m)
        : actions.HandleAppendEntriesRequest(i, s, m),
    )
    .when(is('HandleAppendEntriesResponse'), ({ m }) =>
      leases
        ? timed.TimedHandleAppendEntriesResponse(c, leases, s, m)
        : actions.HandleAppendEntriesResponse(s, m, c),
    )
    .when(is('Apply'), () => actions.Apply(c, i, s))
    .when(is('AdvanceCommitIndex'), () => actions.AdvanceCommitIndex(i, s))
    .when(is('ClientRequest'), ({ v }) => actions.ClientRequest(c, s, v))
    .when(is('Timeout'), () => (leases ? timed.TimedTimeout(c, i, s) : actions.Timeout(c, i, s)))
    .when(is('ForgetLeader'), () => actions.ForgetLeader(c, i, s))
    .when(is('BecomeCandidate'), () => actions.BecomeCandidate(i, s))
    .when(is('UpdateTerm'), ({ t }) =>
      leases ? timed.TimedUpdateTerm(c, s, t) : actions.UpdateTerm(c, s, t),
    )
    .when(is('HandleRequestPreVoteRequest'), ({ m }) =>
      leases
        ? timed.TimedHandleRequestPreVoteRequest(i, s, m)
        : actions.HandleRequestPreVoteRequest(i, s, m),
    )
    .when(is('HandleRequestPreVoteResponse'), ({ m }) => actions.HandleRequestPreVoteResponse(s, m))
    .when(is('HandleRequestVoteRequest'), ({ m }) =>
      leases
        ? timed.TimedHandleRequestVoteRequest(i, s, m)
        : actions.HandleRequestVoteRequest(i, s, m),
    )
    .when(is('HandleRequestVoteResponse'), ({ m }) => actions.HandleRequestVoteResponse(s, m))
    .when(is('BecomeLeader'), () => actions.BecomeLeader(c, i, s))
    .when(is('ClientRead'), ({ r }) => actions.ClientRead(s, r))
    .when(is('StartReadRound'), () =>
      leases ? timed.TimedStartReadRound(leases, i, s) : actions.StartReadRound(i, s),
    )
    .when(is('AnswerReads'), () => (leases ? timed.TimedAnswerReads(s) : actions.AnswerReads(s)))
    .when(is('TakeSnapshot'), ({ machine }) => actions.TakeSnapshot(c, i, s, machine))
    .when(is('InstallSnapshot'), ({ j }) =>
      (c.chunkSize ?? 0) === 0 ? actions.InstallSnapshot(i, s, j) : undefined,
    )
    .when(is('HandleInstallSnapshotRequest'), ({ m }) =>
      actions.HandleInstallSnapshotRequest(i, s, m),
    )
    .when(is('HandleInstallSnapshotResponse'), ({ m }) =>
      actions.HandleInstallSnapshotResponse(s, m),
    )
    .when(is('AddLearner'), ({ j }) => actions.AddLearner(c, s, j))
    .when(is('AddServer'), ({ j }) => timed.TimedReconfigure(actions.AddServer(c, s, j)))
    .when(is('RemoveServer'), ({ j }) => timed.TimedReconfigure(actions.RemoveServer(c, s, j)))
    .when(is('Retire'), () => (leases ? timed.TimedRetire(c, i, s) : actions.Retire(c, i, s)))
    .when(is('ForgetProgress'), ({ m }) => actions.ForgetProgress(s, m))
    .when(is('TransferLeadership'), ({ j }) => actions.TransferLeadership(c, i, s, j))
    .when(is('SendTimeoutNow'), ({ j }) =>
      leases ? timed.TimedSendTimeoutNow(i, s, j) : actions.SendTimeoutNow(i, s, j),
    )
    .when(is('AbortTransfer'), () => actions.AbortTransfer(s))
    .when(is('HandleTimeoutNowRequest'), ({ m }) =>
      leases
        ? timed.TimedHandleTimeoutNowRequest(c, i, s, m)
        : actions.HandleTimeoutNowRequest(c, i, s, m),
    )
    .when(is('ChangeVoters'), ({ voters }) =>
      timed.TimedReconfigure(actions.ChangeVoters(c, s, voters)),
    )
    .when(is('LeaveJoint'), () => timed.TimedReconfigure(actions.LeaveJoint(s)))
    .when(is('LoseQuorum'), ({ heard }) =>
      leases ? timed.TimedLoseQuorum(c, i, s, heard) : actions.LoseQuorum(c, i, s, heard),
    )
    .when(is('LeaseRead'), ({ r }) => timed.LeaseRead(s, r))
    .when(is('Elapse'), ({ d }) => timed.Elapse(s, d))
    .when(is('FollowerRead'), ({ r }) => followers.FollowerRead(c, i, s, r))
    .when(is('RequestReadIndex'), ({ r }) => followers.RequestReadIndex(i, s, r))
    .when(is('HandleReadIndexRequest'), ({ m }) => followers.HandleReadIndexRequest(i, s, m))
    .when(is('SendReadIndexes'), () => followers.SendReadIndexes(i, s))
    .when(is('HandleReadIndexResponse'), ({ m }) => followers.HandleReadIndexResponse(s, m))
    .when(is('AnswerFollowerReads'), () => followers.AnswerFollowerReads(s))
    .when(is('AppendRetained'), ({ j, n }) => AppendRetained(c, i, s, j, n))
    .when(is('SendSnapshotChunk'), ({ j }) => chunks.SendSnapshotChunk(c, i, s, j))
    .when(is('HandleSnapshotChunkRequest'), ({ m }) => chunks.HandleSnapshotChunkRequest(i, s, m))
    .when(is('HandleSnapshotChunkResponse'), ({ m }) => chunks.HandleSnapshotChunkResponse(s, m))
    .exhaustive();
}

/**
 * The variables that must be on disk before the messages of a step are sent. `log` is the state's
 * own `List`, so the call takes constant time and `changedPlaces` finds the changes quickly. Use
 * `protocol.durable` to get plain data.
 */
export function sharedDurable(s: RaftState): RaftDurable {
  return { currentTerm: s.currentTerm, votedFor: s.votedFor, log: s.log, snapshot: s.snapshot };
}

const arrayOf = cachedItems<Entry>();

/**
 * The durable variables as plain data, in which `log` is always an array. `decodeDurable` accepts
 * the result, also after JSON.
 */
export function durable(s: RaftState): RaftDurable {
  const d = sharedDurable(s);
  return { ...d, log: arrayOf(d.log) };
}

/** The state of a server that restarts from its durable variables. */
export function restart(c: RaftConfig, i: string, d: RaftDurable): RaftState {
  return started(c, c.leases ? timed.TimedRestart(c, i, d) : actions.Restart(c, d));
}

/**
 * One Raft server, which takes one action of the specification per step.
 * @example
 * const c = { servers: ['a'], initVoters: ['a'] };
 * const disk = protocol.durable(protocol.init(c, 'a'));
 * console.log(protocol.restart(c, 'a', disk).state); // => Follower
 */
export const protocol: Protocol<RaftConfig, RaftState, RaftInput, RaftMessage, RaftDurable> = {
  init,
  step,
  durable,
  restart,
};
