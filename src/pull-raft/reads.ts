/**
 * Linearizable reads that write nothing to the log: the read actions of
 * spec/pull-raft/PullRaft.tla. actions.ts lists the sources.
 */
import { castDraft, insert, none, produce } from '../core/index.ts';
import { HasCommittedInTerm, IsQuorum } from './log.ts';
import { readResponse } from './messages.ts';
import type { PullRaftConfig, PullRaftOutcome, PullRaftState } from './types.ts';

/**
 * PullRaft!ClientRead, Raft section 8. The primary queues a read. It must have committed an entry
 * of its own term, because only then does it know all committed entries. The caller gives every
 * read a new name.
 */
export function ClientRead(s: PullRaftState, r: string): PullRaftOutcome {
  if (s.state !== 'Primary') return undefined;
  if (!HasCommittedInTerm(s)) return undefined;
  const state = produce(s, (next) => {
    next.reading.queue = castDraft(insert(s.reading.queue, r));
  });
  return { state, send: none() };
}

/**
 * PullRaft!StartReadRound, thesis 6.4. The queued reads become a batch with a new round number.
 * Later heartbeats carry that number, so their responses prove that the server was still primary
 * after the reads arrived.
 */
export function StartReadRound(i: string, s: PullRaftState): PullRaftOutcome {
  const { queue, batch, round } = s.reading;
  if (queue.length === 0) return undefined;
  if (batch.length > 0) return undefined;
  return {
    state: {
      ...s,
      reading: { queue: none(), batch: queue, round: round + 1, acks: [i] },
    },
    send: none(),
  };
}

/**
 * PullRaft!AnswerReads, thesis 6.4. A majority has confirmed that the server is still primary, so
 * it answers the whole batch.
 */
export function AnswerReads(c: PullRaftConfig, i: string, s: PullRaftState): PullRaftOutcome {
  const { batch, acks } = s.reading;
  if (!IsQuorum(c, acks)) return undefined;
  const state = produce(s, (next) => {
    next.reading.batch = [];
    next.reading.acks = [];
  });
  return { state, send: batch.map((r) => readResponse(r, i, s)) };
}
