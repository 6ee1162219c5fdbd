/** The actions of spec/raft/RaftExtended.tla for reads at followers and learners: thesis 6.4. */
import { castDraft, insert, none, produce } from '../core/index.ts';
import { extendedOf, withExtended } from './extended.ts';
import { leaseOf } from './leases.ts';
import { Config, Decides, HasCommittedInTerm } from './log.ts';
import { readIndexRequest, readIndexResponse, readResponse } from './messages.ts';
import type {
  RaftConfig,
  RaftOutcome,
  RaftState,
  ReadIndexRequest,
  ReadIndexResponse,
} from './types.ts';

/**
 * RaftExtended!FollowerRead. A server that follows a leader accepts read r. Each read needs a name
 * that no server has used, not even before a restart, because a late reply to an earlier read would
 * give it an index that is too low.
 */
export function FollowerRead(c: RaftConfig, i: string, s: RaftState, r: string): RaftOutcome {
  if (c.followerReads !== true) return undefined;
  if (s.leaderId === undefined || s.leaderId === i) return undefined;
  return { state: withExtended(s, { asking: insert(extendedOf(s).asking, r) }), send: none() };
}

/**
 * RaftExtended!RequestReadIndex. The follower asks its leader for the read index of r. It may ask
 * again, because messages get lost.
 */
export function RequestReadIndex(i: string, s: RaftState, r: string): RaftOutcome {
  if (!extendedOf(s).asking.includes(r)) return undefined;
  if (s.leaderId === undefined) return undefined;
  return { state: s, send: [readIndexRequest(i, s, s.leaderId, r)] };
}

/**
 * RaftExtended!HandleReadIndexRequest. The read index is the leader's commitIndex. With a lease,
 * the leader replies at once. Otherwise it queues the read like one of its own, together with the
 * sender, because it must first confirm that it is still leader.
 */
export function HandleReadIndexRequest(i: string, s: RaftState, m: ReadIndexRequest): RaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'Leader') return undefined;
  if (!HasCommittedInTerm(s)) return undefined;
  if ([...s.reading.queue, ...s.reading.batch].some((q) => q.read === m.read)) return undefined;
  if (leaseOf(s).left > 0)
    return { state: s, send: [readIndexResponse(i, s, m.from, m.read, s.commitIndex)] };
  const state = produce(s, (next) => {
    next.reading.queue = castDraft(
      insert(s.reading.queue, { read: m.read, index: s.commitIndex, from: m.from }),
    );
  });
  return { state, send: none() };
}

/**
 * RaftExtended!SendReadIndexes. A quorum has confirmed the round, so the leader sends the read
 * indexes. It need not have applied them.
 */
export function SendReadIndexes(i: string, s: RaftState): RaftOutcome {
  const { batch, acks } = s.reading;
  const send = batch.flatMap((q) =>
    q.from === undefined ? [] : [readIndexResponse(i, s, q.from, q.read, q.index)],
  );
  if (send.length === 0) return undefined;
  if (!Decides(acks, Config(s))) return undefined;
  const state = produce(s, (next) => {
    next.reading.batch = batch.filter((q) => q.from === undefined);
  });
  return { state, send };
}

/**
 * RaftExtended!HandleReadIndexResponse. The follower learns the read index. The name of the read
 * identifies the request.
 */
export function HandleReadIndexResponse(s: RaftState, m: ReadIndexResponse): RaftOutcome {
  const { asking, waiting } = extendedOf(s);
  if (!asking.includes(m.read)) return undefined;
  const changes = {
    asking: asking.filter((r) => r !== m.read),
    waiting: insert(waiting, { read: m.read, index: m.index }),
  };
  return { state: withExtended(s, changes), send: none() };
}

/**
 * RaftExtended!AnswerFollowerReads. The follower answers, from its own state machine, every read
 * whose index it has applied.
 */
export function AnswerFollowerReads(s: RaftState): RaftOutcome {
  const { waiting } = extendedOf(s);
  const answerable = waiting.filter((q) => q.index <= s.lastApplied);
  if (answerable.length === 0) return undefined;
  const state = withExtended(s, { waiting: waiting.filter((q) => q.index > s.lastApplied) });
  return { state, send: answerable.map((q) => readResponse(q.read, s.lastApplied)) };
}
