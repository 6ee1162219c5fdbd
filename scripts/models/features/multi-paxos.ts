/** MultiPaxos: the features and settings that the default models must cover. */
import { multiPaxosBinding, multiPaxosConfig } from '../../../conformance/bindings/multi-paxos/binding.ts';
import type { Features } from './coverage.ts';

/** The model rounds has two reads, asked for before and after a slot is used. */
const BATCH = 'StartReadRound and AnswerReads take all reads that wait, and StepDown drops them: of two, none is left behind';

export const multiPaxosFeatures: Features<ReturnType<typeof multiPaxosConfig>> = {
  title: 'MultiPaxos',
  sources: [{ binding: multiPaxosBinding(), config: multiPaxosConfig }],
  features: {
    'third replica': ({ replicas }) => replicas.length > 2,
    'second leader': ({ order, bounds }) => Math.min(order.length, bounds.maxBallot) > 1,
    'leading again': ({ order, bounds }) => bounds.maxBallot > order.length,
    'commands of both leaders': ({ order, bounds }) => order.filter((i) => (bounds.input[i] ?? []).length > 0).length > 1,
    'second slot': ({ bounds }) => bounds.maxSlot > 1,
    reads: ({ reads }) => reads.length > 0,
    'second read': ({ reads }) => reads.length > 1,
    crash: ({ bounds }) => bounds.crashable.length > 0,
  },
  apart: {
    'third replica, second read': BATCH,
    'second leader, second read': BATCH,
    'leading again, second read': BATCH,
    'commands of both leaders, second slot':
      'Propose takes the next slot, whoever filled those before; the model slots has both, and is large',
    'commands of both leaders, second read': BATCH,
    'second slot, second read': BATCH,
    'second read, crash': BATCH,
  },
};
