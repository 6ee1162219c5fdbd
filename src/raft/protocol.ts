import { none, type Outcome, type Protocol, unreachable } from '../core/index.ts';
import { cachedItems } from '../core/list.ts';
import * as actions from './actions.ts';
import * as timed from './lease.ts';
import { NoSnapshot } from './log.ts';
import type { Beside, Entry, LeaseTimes, RaftConfig, RaftDurable, RaftInput, RaftMessage, RaftState } from './types.ts';

/** Raft as a protocol: one kind of process, and one input for each action of the specification. */

/** Raft!Init, for one server: a follower in term 0, with an empty log. */
export function init(c: RaftConfig): RaftState {
  const state = actions.Restart(c, { currentTerm: 0, votedFor: undefined, log: none(), snapshot: NoSnapshot(c) });
  return c.leases === undefined ? state : { ...state, promise: 0, lease: timed.NoLease };
}

/** One step of one server. That the servers that an input names are servers is the affair of Next, as in the specification. */
export function step(c: RaftConfig, i: string, s: RaftState, input: RaftInput): Outcome<RaftState, RaftMessage> {
  return c.leases === undefined ? stepUntimed(c, i, s, input) : stepTimed(c, c.leases, i, s, input);
}

/** The steps that have to do with time, of a server with leases. */
function stepTimed(c: RaftConfig, times: LeaseTimes, i: string, s: RaftState, input: RaftInput): Outcome<RaftState, RaftMessage> {
  switch (input.type) {
    case 'Timeout':
      return timed.TimedTimeout(c, i, s);
    case 'UpdateTerm':
      return timed.TimedUpdateTerm(c, s, input.t);
    case 'HandleRequestPreVoteRequest':
      return timed.TimedHandleRequestPreVoteRequest(i, s, input.m);
    case 'HandleRequestVoteRequest':
      return timed.TimedHandleRequestVoteRequest(i, s, input.m);
    case 'HandleAppendEntriesRequest':
      return timed.TimedHandleAppendEntriesRequest(c, times, i, s, input.m);
    case 'HandleAppendEntriesResponse':
      return timed.TimedHandleAppendEntriesResponse(c, times, s, input.m);
    case 'StartReadRound':
      return timed.TimedStartReadRound(times, i, s);
    case 'AnswerReads':
      return timed.TimedAnswerReads(s);
    case 'Retire':
      return timed.TimedRetire(c, i, s);
    case 'SendTimeoutNow':
      return timed.TimedSendTimeoutNow(i, s, input.j);
    case 'HandleTimeoutNowRequest':
      return timed.TimedHandleTimeoutNowRequest(c, i, s, input.m);
    default:
      return stepUntimed(c, i, s, input);
  }
}

/** What Raft.tla says of an input. */
function stepUntimed(c: RaftConfig, i: string, s: RaftState, input: RaftInput): Outcome<RaftState, RaftMessage> {
  switch (input.type) {
    case 'Timeout':
      return actions.Timeout(c, i, s);
    case 'ForgetLeader':
      return actions.ForgetLeader(c, i, s);
    case 'BecomeCandidate':
      return actions.BecomeCandidate(i, s);
    case 'UpdateTerm':
      return actions.UpdateTerm(c, s, input.t);
    case 'HandleRequestPreVoteRequest':
      return actions.HandleRequestPreVoteRequest(i, s, input.m);
    case 'HandleRequestPreVoteResponse':
      return actions.HandleRequestPreVoteResponse(s, input.m);
    case 'HandleRequestVoteRequest':
      return actions.HandleRequestVoteRequest(i, s, input.m);
    case 'HandleRequestVoteResponse':
      return actions.HandleRequestVoteResponse(s, input.m);
    case 'BecomeLeader':
      return actions.BecomeLeader(c, i, s);
    case 'ClientRequest':
      return actions.ClientRequest(c, s, input.v);
    case 'AppendEntries':
      return actions.AppendEntries(c, i, s, input.j, input.n);
    case 'HandleAppendEntriesRequest':
      return actions.HandleAppendEntriesRequest(i, s, input.m);
    case 'HandleAppendEntriesResponse':
      return actions.HandleAppendEntriesResponse(s, input.m, c);
    case 'AdvanceCommitIndex':
      return actions.AdvanceCommitIndex(i, s);
    case 'Apply':
      return actions.Apply(c, i, s);
    default:
      return stepBeside(c, i, s, input);
  }
}

/** What Raft does beside electing and replicating: reads, snapshots, membership and transfer. */
function stepBeside(c: RaftConfig, i: string, s: RaftState, input: Beside): Outcome<RaftState, RaftMessage> {
  switch (input.type) {
    case 'ClientRead':
      return actions.ClientRead(s, input.r);
    case 'StartReadRound':
      return actions.StartReadRound(i, s);
    case 'AnswerReads':
      return actions.AnswerReads(s);
    case 'TakeSnapshot':
      return actions.TakeSnapshot(c, i, s, input.machine);
    case 'InstallSnapshot':
      return actions.InstallSnapshot(i, s, input.j);
    case 'HandleInstallSnapshotRequest':
      return actions.HandleInstallSnapshotRequest(i, s, input.m);
    case 'HandleInstallSnapshotResponse':
      return actions.HandleInstallSnapshotResponse(s, input.m);
    case 'AddLearner':
      return actions.AddLearner(c, s, input.j);
    case 'AddServer':
      return actions.AddServer(c, s, input.j);
    case 'RemoveServer':
      return actions.RemoveServer(c, s, input.j);
    case 'Retire':
      return actions.Retire(c, i, s);
    case 'TransferLeadership':
      return actions.TransferLeadership(c, i, s, input.j);
    case 'SendTimeoutNow':
      return actions.SendTimeoutNow(i, s, input.j);
    case 'AbortTransfer':
      return actions.AbortTransfer(s);
    case 'HandleTimeoutNowRequest':
      return actions.HandleTimeoutNowRequest(c, i, s, input.m);
    default:
      return unreachable(input);
  }
}

/**
 * The variables that must be on disk before the messages of a step are sent. `log` is the state's own `List`, so the call takes constant
 * time and `changedPlaces` finds the changes quickly. Use `protocol.durable` to get plain data.
 */
export function sharedDurable(s: RaftState): RaftDurable {
  return { currentTerm: s.currentTerm, votedFor: s.votedFor, log: s.log, snapshot: s.snapshot };
}

const arrayOf = cachedItems<Entry>();

/** The same variables as plain data: `log` is an array at any length. `decodeDurable` accepts the result, also after JSON. */
export function durable(s: RaftState): RaftDurable {
  const d = sharedDurable(s);
  return { ...d, log: arrayOf(d.log) };
}

/** The server after a crash, from what was on disk. */
export function restart(c: RaftConfig, i: string, d: RaftDurable): RaftState {
  if (c.leases !== undefined) return timed.TimedRestart(c, c.leases, i, d);
  return actions.Restart(c, d);
}

/** The four functions together, as a driver or a system wants them. */
export const protocol: Protocol<RaftConfig, RaftState, RaftInput, RaftMessage, RaftDurable> = { init, step, durable, restart };
