/**
 * Random walks of three servers that can all lead and crash. Every property is checked after each
 * step.
 */
import { describe, expect, it } from 'vitest';
import {
  multiPaxosStep,
  multiPaxosStepObserver,
  type ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import { observed, systemModel } from '../../../src/system/index.ts';
import { deepFreeze } from '../freeze.ts';
import { type Weights, walkUntil } from '../walk.ts';
import { config, model, violated } from './models.ts';

const c = deepFreeze(config());

/** Timeouts and crashes are rare, so that the walks make progress. */
const ACTIONS: Weights = {
  Phase1a: 1,
  Restart: 1,
  Resend: 1,
  Heartbeat: 5,
  BecomeLeader: 40,
  Phase1b: 40,
  ReceivePromise: 40,
  Phase2b: 40,
  ReceiveAccepted: 40,
};
const EVENTS: Weights = { ElectionTimeout: 1, Restart: 1, HeartbeatTimeout: 10, Receive: 200 };

/** Each required action must fire more often than this. */
const OFTEN = 3;

const walks = {
  violated: (s: ObservedMultiPaxos, t: ObservedMultiPaxos) => violated(c, s, t),
  numRuns: 12,
};

describe('random walks', () => {
  it('the specification’s properties hold after every action in random walks', () => {
    const types = [
      'Phase1b',
      'BecomeLeader',
      'Propose',
      'Phase2b',
      'Commit',
      'HandleHeartbeat',
      'ClientRead',
      'Restart',
    ];
    const fired = walkUntil(
      { ...walks, model: model(c), weights: ACTIONS, steps: 150 },
      types,
      OFTEN,
    );
    for (const type of types) expect(fired.get(type) ?? 0, type).toBeGreaterThan(OFTEN);
  });

  it('the specification’s properties hold after every event in random walks of running servers', () => {
    const types = [
      'Receive',
      'ElectionTimeout',
      'HeartbeatTimeout',
      'ClientRequest',
      'ClientRead',
      'Restart',
    ];
    const running = observed(systemModel(multiPaxosStep, c), multiPaxosStepObserver(c));
    const fired = walkUntil(
      { ...walks, model: running, weights: EVENTS, steps: 120 },
      types,
      OFTEN,
    );
    for (const type of types) expect(fired.get(type) ?? 0, type).toBeGreaterThan(OFTEN);
  });
});
