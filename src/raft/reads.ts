/**
 * The actions of spec/raft/Raft.tla for linearizable reads that do not write to the log: section 8
 * and thesis 6.4.
 */
import { castDraft, insert, none, produce } from '../core/index.ts';
import { Config, Decides, HasCommittedInTerm } from './log.ts';
import { readResponse } from './messages.ts';
import type { RaftOutcome, RaftState } from './types.ts';

/**
 * Raft!ClientRead, thesis 6.4. The leader queues read r with its current commitIndex, and the
 * answer must be at least that recent. The leader's commitIndex is only up to date once it has
 * committed an entry of its term (section 8). Each read needs a new name.
 */
export function ClientRead(s: RaftState, r: string): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  if (!HasCommittedInTerm(s)) return undefined;
  const state = produce(s, (next) => {
    next.reading.queue = castDraft(insert(s.reading.queue, { read: r, index: s.commitIndex }));
  });
  return { state, send: none() };
}

/**
 * Raft!StartReadRound, thesis 6.4. The queued reads become one batch with a new round number. The
 * following AppendEntries requests carry that number, so a reply with it proves that the server was
 * still leader after the reads arrived.
 */
export function StartReadRound(i: string, s: RaftState): RaftOutcome {
  const { queue, batch, round } = s.reading;
  if (queue.length === 0) return undefined;
  if (batch.length > 0) return undefined;
  return {
    state: { ...s, reading: { queue: none(), batch: queue, round: round + 1, acks: [i] } },
    send: none(),
  };
}

/**
 * Raft!AnswerReads, thesis 6.4. The leader answers the whole batch once a majority has confirmed
 * the round and the state machine has reached the index of every read. `acks` is empty when there
 * is no batch.
 */
export function AnswerReads(s: RaftState): RaftOutcome {
  const { batch, acks } = s.reading;
  // RaftExtended!XAnswerReads: the read indexes of followers are sent first.
  if (batch.some((q) => q.from !== undefined)) return undefined;
  if (!Decides(acks, Config(s))) return undefined;
  if (!batch.every((q) => q.index <= s.lastApplied)) return undefined;
  const state = produce(s, (next) => {
    next.reading.batch = [];
    next.reading.acks = [];
  });
  return { state, send: batch.map((q) => readResponse(q.read, s.lastApplied)) };
}
