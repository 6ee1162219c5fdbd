import { match } from 'ts-pattern';
import { none, type Outcome, type Protocol, type TypeTest, typeTest } from '../core/index.ts';
import { cachedItems } from '../core/list.ts';
import { checkDistinct } from '../core/members.ts';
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
import type {
  MultiPaxosConfig,
  MultiPaxosDurable,
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosState,
  Vote,
} from './types.ts';

const is: TypeTest<MultiPaxosInput> = typeTest();

/** MultiPaxos!Init for one server, which has seen no ballot and accepted nothing. */
export function init(c: MultiPaxosConfig): MultiPaxosState {
  checkDistinct(c.replicas, c.order);
  return actions.Restart({ maxBal: 0, votes: none(), commit: 0 });
}

/**
 * Applies one action to server i. The caller must check that a message comes from a server, as
 * Next does in the specification.
 */
export function step(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  input: MultiPaxosInput,
): Outcome<MultiPaxosState, MultiPaxosMessage> {
  // The most frequent inputs come first, because `match` tries its arms in order.
  return match(input)
    .when(is('Phase2b'), ({ m }) => actions.Phase2b(c, i, s, m))
    .when(is('ReceiveAccepted'), ({ m }) => actions.ReceiveAccepted(s, m))
    .when(is('Commit'), () => actions.Commit(c, s))
    .when(is('HandleHeartbeat'), ({ m }) => actions.HandleHeartbeat(c, i, s, m))
    .when(is('HandleHeartbeatReply'), ({ m }) => actions.HandleHeartbeatReply(c, s, m))
    .when(is('Propose'), ({ v, members }) => actions.Propose(c, i, s, v, members))
    .when(is('Heartbeat'), () => actions.Heartbeat(c, i, s))
    .when(is('Phase1a'), () => actions.Phase1a(c, i, s))
    .when(is('Phase1b'), ({ m }) => actions.Phase1b(c, i, s, m))
    .when(is('ReceivePromise'), ({ m }) => actions.ReceivePromise(s, m))
    .when(is('BecomeLeader'), () => actions.BecomeLeader(c, i, s))
    .when(is('Resend'), () => actions.Resend(c, i, s))
    .when(is('ClientRead'), ({ r }) => ClientRead(s, r))
    .when(is('StartReadRound'), () => StartReadRound(i, s))
    .when(is('AnswerReads'), () => AnswerReads(c, s))
    .when(is('TakeSnapshot'), ({ machine }) => TakeSnapshot(c, i, s, machine))
    .when(is('SendSnapshot'), ({ m }) => SendSnapshot(c, i, s, m))
    .when(is('InstallSnapshot'), ({ m }) => InstallSnapshot(s, m))
    .when(is('GoOnProposing'), () => GoOnProposing(c, i, s))
    .when(is('HandOver'), ({ j }) => HandOver(c, i, s, j))
    .when(is('Retire'), () => Retire(c, i, s))
    .when(is('LoseQuorum'), ({ heard }) => actions.LoseQuorum(c, i, s, heard))
    .when(is('FollowerRead'), ({ r }) => FollowerRead(c, i, s, r))
    .when(is('RequestReadIndexes'), () => RequestReadIndexes(c, i, s))
    .when(is('HandleReadIndexRequest'), ({ m }) => HandleReadIndexRequest(s, m))
    .when(is('HandleReadIndexResponse'), ({ m }) => HandleReadIndexResponse(s, m))
    .when(is('AnswerFollowerReads'), () => AnswerFollowerReads(s))
    .when(is('SendRetained'), ({ m }) => SendRetained(c, s, m))
    .when(is('SendChunk'), ({ m }) => SendChunk(c, i, s, m))
    .when(is('ReceiveChunk'), ({ m }) => ReceiveChunk(i, s, m))
    .exhaustive();
}

/**
 * The variables that must be on disk before the messages of a step are sent. `votes` is the state's
 * own `List`, so the call takes constant time and `changedPlaces` finds the changes quickly. Use
 * `protocol.durable` to get plain data.
 */
export function sharedDurable(s: MultiPaxosState): MultiPaxosDurable {
  return {
    maxBal: s.maxBal,
    votes: s.votes,
    commit: s.commit,
    ...(s.snapshot && { snapshot: s.snapshot }),
  };
}

const arrayOf = cachedItems<Vote>();

/**
 * The same variables as plain data: `votes` is an array at any length. `decodeDurable` accepts the
 * result, also after JSON.
 */
export function durable(s: MultiPaxosState): MultiPaxosDurable {
  const d = sharedDurable(s);
  return { ...d, votes: arrayOf(d.votes) };
}

/** The state of a server that restarts from its durable state. */
export function restart(c: MultiPaxosConfig, _: string, d: MultiPaxosDurable): MultiPaxosState {
  checkDistinct(c.replicas, c.order);
  return actions.Restart(d);
}

/**
 * MultiPaxos as a `Protocol`, for drivers and model checkers.
 * @example
 * console.log(protocol.init({ replicas: ['a'], order: ['a'] }, 'a').commit); // => 0
 */
export const protocol: Protocol<
  MultiPaxosConfig,
  MultiPaxosState,
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosDurable
> = {
  init,
  step,
  durable,
  restart,
};
