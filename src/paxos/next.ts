import { match } from 'ts-pattern';
import type { Assembly, Move } from '../core/index.ts';
import { protocol } from './protocol.ts';
import type {
  PaxosAction,
  PaxosDurable,
  PaxosInput,
  PaxosMessage,
  PaxosModelConfig,
  PaxosState,
} from './types.ts';

/**
 * The domains of Paxos!Next. As in the specification, they are constant, and only an action's
 * guards decide whether it is enabled.
 */

/** Every instance of every action, in the order of Next. */
export function actions(c: PaxosModelConfig): readonly PaxosAction[] {
  const { proposers, acceptors, learners, ballots, values } = c;
  return [
    ...proposers.flatMap((p) => ballots.map((b) => ({ type: 'Phase1a', p, b }) as const)),
    ...acceptors.flatMap((a) => ballots.map((b) => ({ type: 'Phase1b', a, b }) as const)),
    ...proposers.flatMap((p) =>
      acceptors.flatMap((a) => ballots.map((b) => ({ type: 'ReceivePromise', p, a, b }) as const)),
    ),
    ...proposers.flatMap((p) => values.map((v) => ({ type: 'Phase2a', p, v }) as const)),
    ...acceptors.flatMap((a) =>
      ballots.flatMap((b) => values.map((v) => ({ type: 'Phase2b', a, b, v }) as const)),
    ),
    ...learners.flatMap((l) =>
      ballots.flatMap((b) => values.map((v) => ({ type: 'Learn', l, b, v }) as const)),
    ),
    ...proposers.map((p) => ({ type: 'RestartProposer', p }) as const),
    ...acceptors.map((a) => ({ type: 'RestartAcceptor', a }) as const),
    ...learners.map((l) => ({ type: 'RestartLearner', l }) as const),
  ];
}

function receive(
  at: string,
  input: (m: PaxosMessage) => PaxosInput | undefined,
): Move<PaxosInput, PaxosMessage> {
  return { kind: 'receive', at, input };
}

/**
 * Maps an action to the process that takes it and to its input. The action's parameters select the
 * message that it receives.
 */
export function move(_: PaxosModelConfig, action: PaxosAction): Move<PaxosInput, PaxosMessage> {
  return match<PaxosAction, Move<PaxosInput, PaxosMessage>>(action)
    .with({ type: 'Phase1a' }, ({ type, p, b }) => ({ kind: 'act', at: p, input: { type, b } }))
    .with({ type: 'Phase1b' }, ({ type, a, b }) =>
      receive(a, (m) => (m.type === '1a' && m.bal === b ? { type, m } : undefined)),
    )
    .with({ type: 'ReceivePromise' }, ({ type, p, a, b }) =>
      receive(p, (m) => (m.type === '1b' && m.acc === a && m.bal === b ? { type, m } : undefined)),
    )
    .with({ type: 'Phase2a' }, ({ type, p, v }) => ({ kind: 'act', at: p, input: { type, v } }))
    .with({ type: 'Phase2b' }, ({ type, a, b, v }) =>
      receive(a, (m) => (m.type === '2a' && m.bal === b && m.val === v ? { type, m } : undefined)),
    )
    .with({ type: 'Learn' }, ({ type, l, b, v }) => ({
      kind: 'gather',
      at: l,
      input: (heard) => ({ type, heard, b, v }),
    }))
    .with({ type: 'RestartProposer' }, ({ p }) => ({ kind: 'restart', at: p }))
    .with({ type: 'RestartAcceptor' }, ({ a }) => ({ kind: 'restart', at: a }))
    .with({ type: 'RestartLearner' }, ({ l }) => ({ kind: 'restart', at: l }))
    .exhaustive();
}

/**
 * Paxos with the domains of Next, from which a whole system can be built. The network is a set,
 * like `msgs`.
 * @example
 * const roles = { proposers: ['p'], acceptors: ['a'], learners: [], quorums: [['a']] };
 * const c = { ...roles, ballots: [0], values: ['x'], owner: { 0: 'p' }, input: { p: ['x'] } };
 * console.log(paxos.actions(c)[0]); // => { type: 'Phase1a', p: 'p', b: 0 }
 */
export const paxos: Assembly<
  PaxosModelConfig,
  PaxosState,
  PaxosInput,
  PaxosMessage,
  PaxosDurable,
  PaxosAction
> = {
  protocol,
  network: 'set',
  processes: (c) => [...c.proposers, ...c.acceptors, ...c.learners],
  actions,
  move,
};
