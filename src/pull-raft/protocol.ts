/** Pull-based Raft as a `Protocol`, with one input for each action of its specifications. */
import { match } from 'ts-pattern';
import { none, type Protocol, type TypeTest, typeTest } from '../core/index.ts';
import { cachedItems } from '../core/list.ts';
import { checkDistinct } from '../core/members.ts';
import * as actions from './all-actions.ts';
import { among } from './log.ts';
import * as members from './members.ts';
import * as reads from './reads.ts';
import * as snapshots from './snapshots.ts';
import type {
  Entry,
  PullRaftConfig,
  PullRaftDurable,
  PullRaftInput,
  PullRaftMessage,
  PullRaftOutcome,
  PullRaftState,
} from './types.ts';

const is: TypeTest<PullRaftInput> = typeTest();

/** These three inputs are one member of the union, so `exhaustive` needs one test for them. */
function isForPulledEntries(input: PullRaftInput): input is PullRaftInput & {
  readonly type: 'HandlePullEntriesResponse' | 'Rollback' | 'LeaveSyncSource';
} {
  const { type } = input;
  return type === 'HandlePullEntriesResponse' || type === 'Rollback' || type === 'LeaveSyncSource';
}

/**
 * PullRaft!Init, for one server: a secondary in term 0, with an empty log and without a sync
 * source.
 */
export function init(c: PullRaftConfig): PullRaftState {
  checkDistinct(c.servers, c.voters);
  return actions.Restart(c, { currentTerm: 0, votedFor: undefined, log: none(), rollbackId: 0 });
}

/**
 * Applies one input to server i. As in the specification, Next checks that the servers named in an
 * input exist.
 */
export function step(
  constants: PullRaftConfig,
  i: string,
  s: PullRaftState,
  input: PullRaftInput,
): PullRaftOutcome {
  const c = among(constants, s);
  // The most frequent inputs come first, because `match` tries its arms in order.
  return match(input)
    .when(is('HandlePullEntriesRequest'), ({ m }) => actions.HandlePullEntriesRequest(c, i, s, m))
    .when(isForPulledEntries, ({ type, m }) =>
      match(type)
        .with('HandlePullEntriesResponse', () => actions.HandlePullEntriesResponse(c, s, m))
        .with('Rollback', () => actions.Rollback(c, s, m))
        .with('LeaveSyncSource', () => actions.LeaveSyncSource(c, i, s, m))
        .exhaustive(),
    )
    .when(is('UpdatePosition'), () => actions.UpdatePosition(c, i, s))
    .when(is('HandleUpdatePositionRequest'), ({ m }) =>
      actions.HandleUpdatePositionRequest(c, i, s, m),
    )
    .when(is('GetMore'), () => actions.GetMore(c, i, s))
    .when(is('AdvanceCommitPoint'), () => actions.AdvanceCommitPoint(c, i, s))
    .when(is('ClientRequest'), ({ v }) => actions.ClientRequest(c, s, v))
    .when(is('Heartbeat'), ({ j }) => actions.Heartbeat(c, i, s, j))
    .when(is('HandleHeartbeatRequest'), ({ m }) => actions.HandleHeartbeatRequest(i, s, m))
    .when(is('HandleHeartbeatResponse'), ({ m }) => actions.HandleHeartbeatResponse(s, m))
    .when(is('Timeout'), () => actions.Timeout(c, i, s))
    .when(is('BecomeCandidate'), () => actions.BecomeCandidate(c, i, s))
    .when(is('UpdateTerm'), ({ t }) => actions.UpdateTerm(s, t))
    .when(is('HandleRequestVoteRequest'), ({ m }) => actions.HandleRequestVoteRequest(i, s, m))
    .when(is('HandleRequestVoteResponse'), ({ m }) => actions.HandleRequestVoteResponse(s, m))
    .when(is('BecomePrimary'), () => actions.BecomePrimary(c, s))
    .when(is('ReturnToSecondary'), ({ m }) => actions.ReturnToSecondary(s, m))
    .when(is('WriteFirstEntry'), () => actions.WriteFirstEntry(s))
    .when(is('ChooseSyncSource'), ({ j }) => actions.ChooseSyncSource(c, i, s, j))
    .when(is('PullEntries'), () => actions.PullEntries(i, s))
    .when(is('ClientRead'), ({ r }) => reads.ClientRead(s, r))
    .when(is('StartReadRound'), () => reads.StartReadRound(i, s))
    .when(is('AnswerReads'), () => reads.AnswerReads(c, i, s))
    .when(is('StepDown'), ({ j }) => actions.StepDown(c, i, s, j))
    .when(is('HandleStepUpRequest'), ({ m }) => actions.HandleStepUpRequest(c, i, s, m))
    .when(is('LoseQuorum'), ({ heard }) => actions.LoseQuorum(c, i, s, heard))
    .when(is('TakeSnapshot'), ({ machine }) => snapshots.TakeSnapshot(c, i, s, machine))
    .when(is('InitialSync'), ({ m }) => snapshots.InitialSync(c, s, m))
    .when(is('BringConfig'), () => members.BringConfig(c, i, s))
    .when(is('Reconfigure'), ({ wanted }) => members.Reconfigure(c, i, s, wanted))
    .when(is('SendConfig'), ({ j }) => members.SendConfig(c, i, s, j))
    .when(is('HandleConfigRequest'), ({ m }) => members.HandleConfigRequest(i, s, m))
    .when(is('HandleConfigResponse'), ({ m }) => members.HandleConfigResponse(s, m))
    .exhaustive();
}

/**
 * The variables that must be on disk before the messages of a step are sent. `log` is the state's
 * own `List`, so the call takes constant time and `changedPlaces` finds the changes quickly. Use
 * `protocol.durable` to get plain data.
 */
export function sharedDurable(s: PullRaftState): PullRaftDurable {
  const { currentTerm, votedFor, log, rollbackId, snapshot, config } = s;
  const whole = { currentTerm, votedFor, log, rollbackId };
  const cut = snapshot === undefined ? whole : { ...whole, snapshot };
  return config === undefined ? cut : { ...cut, config };
}

const arrayOf = cachedItems<Entry>();

/**
 * The same variables as plain data: `log` is an array at any length. `decodeDurable` accepts the
 * result, also after JSON.
 */
export function durable(s: PullRaftState): PullRaftDurable {
  const d = sharedDurable(s);
  return { ...d, log: arrayOf(d.log) };
}

/** The server's state after a crash, rebuilt from its durable state. */
export function restart(c: PullRaftConfig, i: string, d: PullRaftDurable): PullRaftState {
  checkDistinct(c.servers, c.voters);
  return actions.Restart(c, d, i);
}

/** Pull-based Raft for one server, with one action per step. */
export const protocol: Protocol<
  PullRaftConfig,
  PullRaftState,
  PullRaftInput,
  PullRaftMessage,
  PullRaftDurable
> = {
  init,
  step,
  durable,
  restart,
};
