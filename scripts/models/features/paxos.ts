/**
 * Paxos: the features that the default models must cover. No server runs this protocol, so it has
 * no settings to compare.
 */
import { paxosBinding, paxosConfig } from '../../../conformance/bindings/paxos/binding.ts';
import type { Features } from './coverage.ts';

export const paxosFeatures: Features<ReturnType<typeof paxosConfig>> = {
  title: 'Paxos',
  sources: [{ binding: paxosBinding(), config: paxosConfig }],
  features: {
    'three acceptors': ({ acceptors }) => acceptors.length >= 3,
    'five acceptors': ({ acceptors }) => acceptors.length >= 5,
    'third ballot': ({ ballots }) => ballots.length > 2,
    'second learner': ({ learners }) => learners.length > 1,
    'choice of a value': ({ input }) => Object.values(input).some((values) => values.length > 1),
    'flexible quorums': ({ prepareQuorums }) => prepareQuorums !== undefined,
  },
  apart: {},
};
