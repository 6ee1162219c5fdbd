import { match } from 'ts-pattern';
import { type Outcome, type Protocol, type TypeTest, typeTest } from '../core/index.ts';
import {
  Learn,
  Phase1a,
  Phase1b,
  Phase2a,
  Phase2b,
  ReceivePromise,
  RestartAcceptor,
  RestartLearner,
  RestartProposer,
} from './actions.ts';
import {
  NO_BALLOT,
  type PaxosDurable,
  type PaxosInput,
  type PaxosMessage,
  type PaxosModelConfig,
  type PaxosState,
} from './types.ts';

/** Paxos!Init for one process, which has not started, promised, accepted or learned anything. */
export function init(c: PaxosModelConfig, self: string): PaxosState {
  if (c.proposers.includes(self)) return RestartProposer({ role: 'proposer', bal: NO_BALLOT });
  if (c.acceptors.includes(self))
    return RestartAcceptor({
      role: 'acceptor',
      maxBal: NO_BALLOT,
      maxVBal: NO_BALLOT,
      maxVal: undefined,
    });
  return RestartLearner();
}

const is: TypeTest<PaxosInput> = typeTest();

/** Applies one action to a process. An input for another role is not enabled. */
export function step(
  c: PaxosModelConfig,
  self: string,
  s: PaxosState,
  input: PaxosInput,
): Outcome<PaxosState, PaxosMessage> {
  return match(input)
    .when(is('Phase1a'), ({ b }) => (s.role === 'proposer' ? Phase1a(c, self, s, b) : undefined))
    .when(is('Phase1b'), ({ m }) => (s.role === 'acceptor' ? Phase1b(self, s, m) : undefined))
    .when(is('ReceivePromise'), ({ m }) =>
      s.role === 'proposer' ? ReceivePromise(c, s, m) : undefined,
    )
    .when(is('Phase2a'), ({ v }) => (s.role === 'proposer' ? Phase2a(c, self, s, v) : undefined))
    .when(is('Phase2b'), ({ m }) => (s.role === 'acceptor' ? Phase2b(self, s, m) : undefined))
    .when(is('Learn'), ({ heard, b, v }) =>
      s.role === 'learner' ? Learn(c, s, heard, b, v) : undefined,
    )
    .exhaustive();
}

/**
 * The variables that must be on disk before the messages of a step are sent. `decodeDurable`
 * accepts the result, also after JSON.
 */
export function durable(s: PaxosState): PaxosDurable {
  return match(s)
    .with({ role: 'proposer' }, ({ role, bal }) => ({ role, bal }))
    .with({ role: 'acceptor' }, (acceptor) => acceptor)
    .with({ role: 'learner' }, ({ role }) => ({ role }))
    .exhaustive();
}

/** The state of a process that restarts from its durable state. */
export function restart(_: PaxosModelConfig, __: string, d: PaxosDurable): PaxosState {
  return match(d)
    .with({ role: 'proposer' }, RestartProposer)
    .with({ role: 'acceptor' }, RestartAcceptor)
    .with({ role: 'learner' }, RestartLearner)
    .exhaustive();
}

/**
 * Paxos as a `Protocol`, for drivers and model checkers.
 * @example
 * const roles = { proposers: ['p'], acceptors: ['a'], learners: [], quorums: [['a']] };
 * const c = { ...roles, ballots: [0], values: ['x'], owner: { 0: 'p' }, input: { p: ['x'] } };
 * const after = protocol.step(c, 'p', protocol.init(c, 'p'), { type: 'Phase1a', b: 0 });
 * console.log(after?.send); // => [ { type: '1a', bal: 0 } ]
 */
export const protocol: Protocol<
  PaxosModelConfig,
  PaxosState,
  PaxosInput,
  PaxosMessage,
  PaxosDurable
> = { init, step, durable, restart };
