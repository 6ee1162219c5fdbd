/** Messages and durable states of Paxos survive their encoders. */
import { expect, it } from 'vitest';
import { decode, decodeDurable, protocol } from '../../../src/paxos/index.ts';
import { roundTrip } from '../round-trip.ts';
import { walk } from '../walk.ts';
import { config, model } from './models.ts';

it('every message and durable state in random walks survives a JSON round trip', () => {
  const c = { ...config(3, { p1: [''], p2: ['v2'] }), values: ['', 'v2'] };
  const seen = new Set<string>();
  walk({
    model: model(c),
    weights: { Phase1a: 1, RestartProposer: 0, RestartAcceptor: 1, RestartLearner: 1 },
    steps: 40,
    numRuns: 10,
    violated: (_, { network, processes }) => {
      for (const m of network) seen.add(roundTrip(m, decode).type);
      for (const [i, state] of Object.entries(processes)) {
        const durable = protocol.durable(state);
        expect(protocol.restart(c, i, roundTrip(durable, decodeDurable))).toStrictEqual(
          protocol.restart(c, i, durable),
        );
      }
      return [];
    },
  });
  expect([...seen].sort()).toEqual(['1a', '1b', '2a', '2b']);
});

it.each([
  ['a vote without its value', { maxVBal: 1 }],
  ['a value without a vote', { maxVBal: -1, maxVal: 'v1' }],
  ['a ballot below -1', { maxVBal: -2, maxVal: 'v1' }],
  ['an unknown field', { maxVBal: -1, other: 0 }],
])('the decoder rejects a malformed promise or acceptor state (one with %s)', (_, vote) => {
  expect(decode({ type: '1b', acc: 'a1', bal: 2, ...vote })).toBeUndefined();
  expect(decodeDurable({ role: 'acceptor', maxBal: 2, ...vote })).toBeUndefined();
});
