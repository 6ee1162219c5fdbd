/** Paxos: the features and settings that the default models must cover. */
import { paxosBinding, paxosConfig } from '../../../conformance/bindings/paxos/binding.ts';
import type { Features } from './coverage.ts';

/** The model large has two learners, and both values asked of both proposers. */
const LEARNER = 'Learn changes what its learner has learned, which nobody else reads';

export const paxosFeatures: Features<ReturnType<typeof paxosConfig>> = {
  title: 'Paxos',
  sources: [{ binding: paxosBinding(), config: paxosConfig }],
  features: {
    'third ballot': ({ ballots }) => ballots.length > 2,
    'second learner': ({ learners }) => learners.length > 1,
    'choice of a value': ({ input }) => Object.values(input).some((values) => values.length > 1),
  },
  apart: {
    'third ballot, second learner': LEARNER,
    'third ballot, choice of a value': 'Phase2a takes one of its own values only where no vote is reported, as in a first ballot',
    'second learner, choice of a value': LEARNER,
  },
};
