/** The part of the MultiPaxos binding that covers reads. The models `small`, `rounds` and `reads` in binding.ts exercise it. */
import type { MultiPaxosHistory, Reading, WaitingRead } from '../../../src/multi-paxos/index.ts';
import type { Tla, TlaValue } from '../../runner/index.ts';

/** The rows of the action table for src/multi-paxos/reads.ts. */
export function readActions<F>(step: F): Readonly<Record<'ClientRead' | 'StartReadRound' | 'AnswerReads', F>> {
  return { ClientRead: step, StartReadRound: step, AnswerReads: step };
}

/** Converts a replica's `reading` and the history variable `asked` to values of the specification. */
export function readVariables(
  t: Tla,
  reads: readonly string[],
  names: (x: readonly string[]) => TlaValue,
): { readonly reading: (x: Reading) => TlaValue; readonly asked: (x: MultiPaxosHistory['asked']) => TlaValue } {
  const waiting = t.cached((x: readonly WaitingRead[]) => t.set(x.map((q) => t.record({ read: t.model(q.read), index: t.int(q.index) }))));
  return {
    reading: t.cached((x) => t.record({ queue: waiting(x.queue), batch: waiting(x.batch), round: t.int(x.round), acks: names(x.acks) })),
    asked: t.cached((x) => t.fn(reads, (r) => t.int(x[r] ?? -1))),
  };
}
