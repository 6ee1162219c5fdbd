import { match } from 'ts-pattern';
import { none, type Outcome, type Protocol } from '../core/index.ts';
import { cachedItems } from '../core/list.ts';
import * as actions from './actions.ts';
import { ReceiveChunk, SendChunk } from './chunks.ts';
import {
  AnswerFollowerReads,
  FollowerRead,
  HandleReadIndexRequest,
  HandleReadIndexResponse,
  RequestReadIndexes,
} from './follower-reads.ts';
import { GoOnProposing, HandOver, Retire } from './members.ts';
import { AnswerReads, ClientRead, StartReadRound } from './reads.ts';
import { SendRetained } from './retained.ts';
import { InstallSnapshot, SendSnapshot, TakeSnapshot } from './snapshots.ts';
import type { MultiPaxosConfig, MultiPaxosDurable, MultiPaxosInput, MultiPaxosMessage, MultiPaxosState, Vote } from './types.ts';

/** MultiPaxos!Init for one replica, which has seen no ballot and accepted nothing. */
export function init(): MultiPaxosState {
  return actions.Restart({ maxBal: 0, votes: none(), commit: 0 });
}

/** Applies one action to replica i. The caller must check that a message comes from a replica, as Next does in the specification. */
export function step(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  input: MultiPaxosInput,
): Outcome<MultiPaxosState, MultiPaxosMessage> {
  // The most frequent inputs come first, because `match` tries its patterns in order.
  return match(input)
    .with({ type: 'Phase2b' }, ({ m }) => actions.Phase2b(c, i, s, m))
    .with({ type: 'ReceiveAccepted' }, ({ m }) => actions.ReceiveAccepted(s, m))
    .with({ type: 'Commit' }, () => actions.Commit(c, s))
    .with({ type: 'HandleHeartbeat' }, ({ m }) => actions.HandleHeartbeat(c, i, s, m))
    .with({ type: 'HandleHeartbeatReply' }, ({ m }) => actions.HandleHeartbeatReply(c, s, m))
    .with({ type: 'Propose' }, ({ v, members }) => actions.Propose(c, i, s, v, members))
    .with({ type: 'Heartbeat' }, () => actions.Heartbeat(c, i, s))
    .with({ type: 'Phase1a' }, () => actions.Phase1a(c, i, s))
    .with({ type: 'Phase1b' }, ({ m }) => actions.Phase1b(c, i, s, m))
    .with({ type: 'ReceivePromise' }, ({ m }) => actions.ReceivePromise(s, m))
    .with({ type: 'BecomeLeader' }, () => actions.BecomeLeader(c, i, s))
    .with({ type: 'Resend' }, () => actions.Resend(c, i, s))
    .with({ type: 'ClientRead' }, ({ r }) => ClientRead(s, r))
    .with({ type: 'StartReadRound' }, () => StartReadRound(i, s))
    .with({ type: 'AnswerReads' }, () => AnswerReads(c, s))
    .with({ type: 'TakeSnapshot' }, ({ machine }) => TakeSnapshot(c, i, s, machine))
    .with({ type: 'SendSnapshot' }, ({ m }) => SendSnapshot(c, i, s, m))
    .with({ type: 'InstallSnapshot' }, ({ m }) => InstallSnapshot(s, m))
    .with({ type: 'GoOnProposing' }, () => GoOnProposing(c, i, s))
    .with({ type: 'HandOver' }, ({ j }) => HandOver(c, i, s, j))
    .with({ type: 'Retire' }, () => Retire(c, i, s))
    .with({ type: 'LoseQuorum' }, ({ heard }) => actions.LoseQuorum(c, i, s, heard))
    .with({ type: 'FollowerRead' }, ({ r }) => FollowerRead(c, i, s, r))
    .with({ type: 'RequestReadIndexes' }, () => RequestReadIndexes(c, i, s))
    .with({ type: 'HandleReadIndexRequest' }, ({ m }) => HandleReadIndexRequest(s, m))
    .with({ type: 'HandleReadIndexResponse' }, ({ m }) => HandleReadIndexResponse(s, m))
    .with({ type: 'AnswerFollowerReads' }, () => AnswerFollowerReads(s))
    .with({ type: 'SendRetained' }, ({ m }) => SendRetained(c, s, m))
    .with({ type: 'SendChunk' }, ({ m }) => SendChunk(c, i, s, m))
    .with({ type: 'ReceiveChunk' }, ({ m }) => ReceiveChunk(i, s, m))
    .exhaustive();
}

/**
 * The variables that must be on disk before the messages of a step are sent. `votes` is the state's own `List`, so the call takes constant
 * time and `changedPlaces` finds the changes quickly. Use `protocol.durable` to get plain data.
 */
export function sharedDurable(s: MultiPaxosState): MultiPaxosDurable {
  return { maxBal: s.maxBal, votes: s.votes, commit: s.commit, ...(s.snapshot && { snapshot: s.snapshot }) };
}

const arrayOf = cachedItems<Vote>();

/** The same variables as plain data: `votes` is an array at any length. `decodeDurable` accepts the result, also after JSON. */
export function durable(s: MultiPaxosState): MultiPaxosDurable {
  const d = sharedDurable(s);
  return { ...d, votes: arrayOf(d.votes) };
}

/** The state of a replica that restarts from its durable state. */
export function restart(_: MultiPaxosConfig, __: string, d: MultiPaxosDurable): MultiPaxosState {
  return actions.Restart(d);
}

/** MultiPaxos as a `Protocol`, for drivers and model checkers. */
export const protocol: Protocol<MultiPaxosConfig, MultiPaxosState, MultiPaxosInput, MultiPaxosMessage, MultiPaxosDurable> = {
  init,
  step,
  durable,
  restart,
};
