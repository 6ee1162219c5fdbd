import { none, type Outcome, type Protocol, unreachable } from '../core/index.ts';
import { cachedItems } from '../core/list.ts';
import * as actions from './actions.ts';
import { among } from './configurations.ts';
import type { Entry, PullRaftConfig, PullRaftDurable, PullRaftInput, PullRaftMessage, PullRaftState } from './types.ts';

/** Pull-based Raft as a protocol: one kind of process, and one input for each action of the specification. */

/** PullRaft!Init, for one member: a secondary in term 0, with an empty log and without a sync source. */
export function init(c: PullRaftConfig): PullRaftState {
  return actions.Restart(c, { currentTerm: 0, votedFor: undefined, log: none(), rollbackId: 0 });
}

/**
 * One step of one member, among the voters that it knows of. That the members that an input names are members is the affair of Next, as in the
 * specification.
 */
export function step(all: PullRaftConfig, i: string, s: PullRaftState, input: PullRaftInput): Outcome<PullRaftState, PullRaftMessage> {
  const c = among(all, s);
  switch (input.type) {
    case 'Timeout':
      return actions.Timeout(c, i, s);
    case 'BecomeCandidate':
      return actions.BecomeCandidate(c, i, s);
    case 'UpdateTerm':
      return actions.UpdateTerm(s, input.t);
    case 'HandleRequestVoteRequest':
      return actions.HandleRequestVoteRequest(i, s, input.m);
    case 'HandleRequestVoteResponse':
      return actions.HandleRequestVoteResponse(s, input.m);
    case 'BecomePrimary':
      return actions.BecomePrimary(c, s);
    case 'WriteFirstEntry':
      return actions.WriteFirstEntry(s);
    case 'ClientRequest':
      return actions.ClientRequest(c, s, input.v);
    case 'ChooseSyncSource':
      return actions.ChooseSyncSource(c, i, s, input.j);
    case 'PullEntries':
      return actions.PullEntries(i, s);
    case 'GetMore':
      return actions.GetMore(c, i, s);
    case 'HandlePullEntriesRequest':
      return actions.HandlePullEntriesRequest(c, i, s, input.m);
    case 'HandlePullEntriesResponse':
      return actions.HandlePullEntriesResponse(c, s, input.m);
    case 'Rollback':
      return actions.Rollback(c, s, input.m);
    case 'LeaveSyncSource':
      return actions.LeaveSyncSource(c, i, s, input.m);
    case 'UpdatePosition':
      return actions.UpdatePosition(c, i, s);
    case 'HandleUpdatePositionRequest':
      return actions.HandleUpdatePositionRequest(c, i, s, input.m);
    case 'AdvanceCommitPoint':
      return actions.AdvanceCommitPoint(c, i, s);
    case 'Heartbeat':
      return actions.Heartbeat(c, i, s, input.j);
    case 'HandleHeartbeatRequest':
      return actions.HandleHeartbeatRequest(i, s, input.m);
    case 'HandleHeartbeatResponse':
      return actions.HandleHeartbeatResponse(s, input.m);
    case 'ClientRead':
      return actions.ClientRead(s, input.r);
    case 'StartReadRound':
      return actions.StartReadRound(i, s);
    case 'AnswerReads':
      return actions.AnswerReads(c, i, s);
    case 'StepDown':
      return actions.StepDown(c, i, s, input.j);
    case 'HandleStepUpRequest':
      return actions.HandleStepUpRequest(c, i, s, input.m);
    default:
      return unreachable(input);
  }
}

/**
 * The variables that must be on disk before the messages of a step are sent. `log` is the state's own `List`, so the call takes constant
 * time and `changedPlaces` finds the changes quickly. Use `protocol.durable` to get plain data.
 */
export function sharedDurable(s: PullRaftState): PullRaftDurable {
  const { currentTerm, votedFor, log, rollbackId, snapshot, config } = s;
  const whole = { currentTerm, votedFor, log, rollbackId };
  const cut = snapshot === undefined ? whole : { ...whole, snapshot };
  return config === undefined ? cut : { ...cut, config };
}

const arrayOf = cachedItems<Entry>();

/** The same variables as plain data: `log` is an array at any length. `decodeDurable` accepts the result, also after JSON. */
export function durable(s: PullRaftState): PullRaftDurable {
  const d = sharedDurable(s);
  return { ...d, log: arrayOf(d.log) };
}

/** The member after a crash, from what was on disk. */
export function restart(c: PullRaftConfig, i: string, d: PullRaftDurable): PullRaftState {
  return actions.Restart(c, d, i);
}

/** The four functions together, as a driver or a system wants them. */
export const protocol: Protocol<PullRaftConfig, PullRaftState, PullRaftInput, PullRaftMessage, PullRaftDurable> = {
  init,
  step,
  durable,
  restart,
};
