/**
 * Paxos: the features that the default models must cover. No server runs this protocol, so it has
 * no settings to compare.
 */
import { configOf, deepPaxosBinding } from '../../../conformance/bindings/paxos/extended.ts';
import type { Features } from './coverage.ts';

export const paxosFeatures: Features<ReturnType<typeof configOf>> = {
  title: 'Paxos',
  sources: [{ binding: deepPaxosBinding(), config: configOf }],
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
