/** The protocols that a server can run, by name. */
import type { Tagged } from '../../core/index.ts';
import type { Runnable } from '../contract/runnable.ts';
import { tracedMultiPaxos } from '../trace/multi-paxos.ts';
import { tracedPullRaft } from '../trace/pull-raft.ts';
import { tracedRaft } from '../trace/raft.ts';
import type { Traced } from '../trace/tracer.ts';
import { multiPaxos } from './multi-paxos.ts';
import { pullRaft } from './pull-raft.ts';
import { raft } from './raft.ts';

/** The protocols that a cluster can run. */
export const PROTOCOLS = ['raft', 'pull-raft', 'multi-paxos'] as const;

export type ProtocolName = (typeof PROTOCOLS)[number];

/** A function that works with any protocol. `traced` describes the protocol's trace log. */
export type WithProtocol<T> = <C, S, M, I extends Tagged, D>(
  runnable: Runnable<C, S, M, I, D>,
  traced: Traced<C, S, M, I>,
) => T;

/**
 * Calls `f` with the named protocol. A generic callback is needed because each protocol has its own
 * types.
 */
export function withProtocol<T>(name: ProtocolName, f: WithProtocol<T>): T {
  switch (name) {
    case 'raft':
      return f(raft, tracedRaft);
    case 'pull-raft':
      return f(pullRaft, tracedPullRaft);
    case 'multi-paxos':
      return f(multiPaxos, tracedMultiPaxos);
  }
}

/** Parses a protocol's name. Returns `undefined` if there is no such protocol. */
export function protocolName(text: string): ProtocolName | undefined {
  return PROTOCOLS.find((name) => name === text);
}
