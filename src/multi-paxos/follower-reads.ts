import { insert, none, type Outcome } from '../core/index.ts';
import { Owner, unlessEmpty } from './log.ts';
import { readResponse } from './messages.ts';
import { ClientRead } from './reads.ts';
import type {
  MultiPaxosConfig,
  MultiPaxosMessage,
  MultiPaxosState,
  ReadIndexRequest,
  ReadIndexResponse,
} from './types.ts';

/**
 * The actions of spec/multi-paxos/MultiPaxosExtended.tla that let a follower answer reads. See
 * spec/multi-paxos/README.md.
 */

type Result = Outcome<MultiPaxosState, MultiPaxosMessage>;

/**
 * MultiPaxosExtended!FollowerRead. A server accepts a read if another server owns the highest
 * ballot that it has seen.
 */
export function FollowerRead(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  r: string,
): Result {
  if (c.followerReads !== true) return undefined;
  if (s.maxBal === 0) return undefined;
  if (Owner(c, s.maxBal) === i) return undefined;
  return { state: { ...s, asking: insert(s.asking ?? none(), r) }, send: none() };
}

/**
 * MultiPaxosExtended!RequestReadIndexes. The follower asks its leader for the read indexes that it
 * lacks.
 */
export function RequestReadIndexes(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Result {
  const to = Owner(c, s.maxBal);
  if (s.asking === undefined || to === undefined) return undefined;
  return {
    state: s,
    send: s.asking.map((read) => ({ type: 'ReadIndexRequest', to, from: i, read })),
  };
}

/**
 * MultiPaxosExtended!HandleReadIndexRequest. The leader queues a follower's read like one of its
 * own, unless the read is still pending.
 */
export function HandleReadIndexRequest(s: MultiPaxosState, m: ReadIndexRequest): Result {
  if ([...s.reading.queue, ...s.reading.batch].some((q) => q.read === m.read)) return undefined;
  return ClientRead(s, m.read, m.from);
}

/**
 * MultiPaxosExtended!HandleReadIndexResponse. The follower records the first read index that it
 * receives for a read.
 */
export function HandleReadIndexResponse(
  s: MultiPaxosState,
  { read, index }: ReadIndexResponse,
): Result {
  if (s.asking?.includes(read) !== true) return undefined;
  const asking = unlessEmpty(s.asking.filter((r) => r !== read));
  return {
    state: { ...s, asking, waiting: insert(s.waiting ?? none(), { read, index }) },
    send: none(),
  };
}

/**
 * MultiPaxosExtended!AnswerFollowerReads. The server answers the waiting reads whose index it has
 * committed.
 */
export function AnswerFollowerReads(s: MultiPaxosState): Result {
  const { waiting = none() } = s;
  const due = waiting.filter((q) => q.index <= s.commit);
  if (due.length === 0) return undefined;
  const left = unlessEmpty(waiting.filter((q) => !due.includes(q)));
  return { state: { ...s, waiting: left }, send: due.map((q) => readResponse(q.read, s.commit)) };
}
