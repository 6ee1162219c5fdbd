/** A server may get a request for a ballot whose owner it has not met yet. No model has one. */
import { expect, test } from 'vitest';
import {
  actions,
  type MultiPaxosConfig,
  type MultiPaxosState,
  Owner,
  PlaceOf,
  protocol,
  step,
} from '../../../src/multi-paxos/index.ts';

const order = ['a', 'b'];
const config: MultiPaxosConfig = { replicas: order, order, voters: order, alpha: 4 };
const wider = { ...config, replicas: [...order, 'late'] };
const bal = 2 ** 30 + PlaceOf(config, 'late');
const start = protocol.init(config, 'a');

const prepare = { type: '1a', to: 'a', bal, first: 2 } as const;
const proposal = { type: '2a', to: 'a', bal, slot: 1, val: { type: 'noop' } } as const;
const heartbeat = { type: 'Heartbeat', to: 'a', bal, commit: 0, round: 0 } as const;

test('the ballot has an owner only once the server knows its name', () => {
  expect([Owner(config, bal), Owner(wider, bal)]).toEqual([undefined, 'late']);
});

test.each([prepare, proposal, heartbeat])('a running server ignores a $type until then', (m) => {
  expect(step(config, 'a', start, { type: 'Receive', m }).taken).toEqual([]);
  expect(step(wider, 'a', start, { type: 'Receive', m }).send).toMatchObject([{ to: 'late' }]);
});

test('no action answers such a request', () => {
  const compacted: MultiPaxosState = { ...start, commit: 2, snapshot: { slot: 2, machine: [] } };
  const outcomes = (c: MultiPaxosConfig) => [
    actions.Phase1b(c, 'a', start, prepare),
    actions.Phase2b(c, 'a', start, proposal),
    actions.HandleHeartbeat(c, 'a', start, heartbeat),
    protocol.step(c, 'a', compacted, { type: 'SendSnapshot', m: prepare }),
  ];
  expect(outcomes(config)).toEqual([undefined, undefined, undefined, undefined]);
  expect(outcomes(wider)).not.toContain(undefined);
});
