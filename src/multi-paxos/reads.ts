import { castDraft, insert, none, type Outcome, produce } from '../core/index.ts';
import { Electorates, IsQuorum, LastSlot, Owner } from './log.ts';
import { readResponse } from './messages.ts';
import type { MultiPaxosConfig, MultiPaxosMessage, MultiPaxosState, WaitingRead } from './types.ts';

/**
 * The actions of MultiPaxos.tla that answer linearizable reads without using a slot. See
 * spec/multi-paxos/README.md.
 */

type Result = Outcome<MultiPaxosState, MultiPaxosMessage>;

/**
 * MultiPaxos!ClientRead, section 3. The leader queues a read. The answer must cover every slot
 * proposed so far, because those slots include everything that earlier leaders decided. Clients
 * must give each read a new ID.
 * MultiPaxosMembers!ReadOfVoters: the leader must first have proposed all reported votes again.
 * @param from the follower that asks for the read's index, if the read is not the leader's own
 */
export function ClientRead(s: MultiPaxosState, r: string, from?: string): Result {
  if (s.phase !== 'lead') return undefined;
  if (s.best.length > 0) return undefined;
  const state = produce(s, (next) => {
    next.reading.queue = castDraft(
      insert(s.reading.queue, { read: r, index: LastSlot(s), ...(from !== undefined && { from }) }),
    );
  });
  return { state, send: none() };
}

/**
 * MultiPaxos!StartReadRound, section 3. The queued reads become one batch, which a new round of
 * heartbeats confirms. Replies to earlier heartbeats cannot prove that the server was still the
 * leader when the reads arrived.
 */
export function StartReadRound(i: string, s: MultiPaxosState): Result {
  const { queue, batch, round } = s.reading;
  if (queue.length === 0) return undefined;
  if (batch.length > 0) return undefined;
  const state = produce(s, (next) => {
    next.reading.queue = [];
    next.reading.batch = castDraft(queue);
    next.reading.round = round + 1;
    next.reading.acks = [i];
  });
  return { state, send: none() };
}

/**
 * MultiPaxosExtended!Answer: the answer to the leader's own client, or the read index for a
 * follower.
 */
function Answer(
  c: MultiPaxosConfig,
  s: MultiPaxosState,
  { read, from }: WaitingRead,
): MultiPaxosMessage {
  if (from === undefined) return readResponse(read, s.commit);
  return {
    type: 'ReadIndexResponse',
    to: from,
    from: Owner(c, s.maxBal) ?? '',
    read,
    index: s.commit,
  };
}

/**
 * MultiPaxos!AnswerReads, section 3. The leader answers the batch once a quorum has confirmed its
 * leadership and all slots that the reads must cover are committed.
 * MultiPaxosMembers!AnswerReadsOfVoters: every voter set of the next slots must confirm, because
 * any of them could elect another leader.
 */
export function AnswerReads(c: MultiPaxosConfig, s: MultiPaxosState): Result {
  const { batch, acks } = s.reading;
  if (!Electorates(c, s).every((voters) => IsQuorum(c, acks, voters))) return undefined;
  if (!batch.every((q) => q.index <= s.commit)) return undefined;
  const state = produce(s, (next) => {
    next.reading.batch = [];
    next.reading.acks = [];
  });
  return { state, send: batch.map((q) => Answer(c, s, q)) };
}
