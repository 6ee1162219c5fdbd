/**
 * Generates the states of all bindings of Raft. The constants of a model decide which features a
 * state has.
 */

import { at, mapOf, none } from '../../../src/core/index.ts';
import type {
  CommittedEntry,
  ObservedRaft,
  RaftMessage,
  RaftModelConfig,
  RaftState,
  ServerMessage,
} from '../../../src/raft/index.ts';
import { leaseTimesOf } from '../../../src/raft/leases.ts';
import type { Draw } from '../../index.ts';
import { asNetwork, times } from '../common/wide.ts';
import { messageFor } from './wide-messages.ts';
import { between, endOf, near, pastOf } from './wide-past.ts';
import { type Scene, type Server, serverOf } from './wide-servers.ts';

/** A message costs little, and each one tests a handler. */
const MESSAGES = 28;

/**
 * Raft!CommittedBy needs a history that covers every snapshot. A model whose indexes go beyond this
 * one must replace it with MCRaft!CommittedAfterGap, because such a history would cost more than
 * the rest of the state.
 */
export const MAX_RECORDED_INDEX = 250;

function committed(
  { draw, c, past }: Scene,
  servers: readonly Server[],
): readonly CommittedEntry[] {
  const { lastIncludedIndex: first, lastIncludedTerm: term } = past.origin;
  if (c.bounds.maxIndex > MAX_RECORDED_INDEX && first > 0) return none();
  const base = Math.max(...servers.map(({ state }) => state.snapshot.lastIncludedIndex));
  const { line, state } = draw.pick(servers.filter((server) => endOf(past, server.line) >= base));
  const known = between(
    past,
    line,
    first,
    near(draw, [state.commitIndex], base, endOf(past, line)),
  );
  return [...times(first, () => ({ term, type: 'noop' }) as const), ...known].map((entry) => ({
    entry,
    term: entry.term,
  }));
}

/**
 * RaftLease.tla permits all requests of one election or none, so the flag depends only on the
 * candidate and the term. That includes the requests of a term that the candidate has not reached,
 * because a TimeoutNow may yet start that election.
 */
function withPermits(
  { draw, c }: Scene,
  servers: readonly Server[],
  messages: readonly ServerMessage[],
): readonly ServerMessage[] {
  const promising = servers.filter(({ id }) => leaseTimesOf(c, id) !== undefined);
  const since = new Map(
    promising.map(({ id, state }) => [id, draw.oneIn(4) ? 0 : state.currentTerm + 1]),
  );
  return messages.map((m) =>
    m.type === 'RequestVoteRequest' &&
    m.term >= (since.get(m.candidateId) ?? Number.POSITIVE_INFINITY)
      ? { ...m, permitted: true }
      : m,
  );
}

/**
 * What the specification and the code take for granted, because it holds in every reachable state.
 * The generator keeps to it, but a step from one of its states may not.
 */
export function isPossible(
  { bounds }: RaftModelConfig,
  { processes, network, history }: ObservedRaft,
): boolean {
  const isRecorded = (s: RaftState): boolean =>
    bounds.maxIndex > MAX_RECORDED_INDEX ||
    s.snapshot.lastIncludedIndex <= history.committed.length;
  const hasCommitted = (s: RaftState): boolean =>
    s.commitIndex <= s.snapshot.lastIncludedIndex + s.log.length;

  const fitsReceiver = (m: RaftMessage): boolean => {
    if (m.to === undefined) return true;
    const { currentTerm, state } = at(processes, m.to);
    // Next has UpdateTerm only for the terms in which somebody may run for election.
    const hasKnownTerm = m.term <= Math.max(bounds.electable.length, currentTerm);
    const isFromRival =
      m.type === 'SnapshotChunkRequest' && state === 'Leader' && m.term === currentTerm;
    return hasKnownTerm && !isFromRival;
  };
  return (
    Object.values(processes).every((s) => isRecorded(s) && hasCommitted(s)) &&
    network.every(fitsReceiver)
  );
}

/** @param isSettled true for the bindings of running servers */
export function raftState(draw: Draw, c: RaftModelConfig, isSettled: boolean): ObservedRaft {
  const past = pastOf(draw, c);
  // One read is new, because each new read multiplies the enabled actions.
  const fresh = draw.pick(c.reads);
  const scene: Scene = { draw, c, isSettled, past, reads: c.reads.filter((r) => r !== fresh) };
  const servers = c.servers.map((i) => serverOf(scene, i));
  const messages = times(MESSAGES, () => messageFor(scene, draw.pick(servers)));
  return {
    processes: Object.fromEntries(servers.map(({ id, state }) => [id, state])),
    network: asNetwork(withPermits(scene, servers, messages)),
    history: {
      elections: none(),
      committed: committed(scene, servers),
      asked: mapOf(c.reads, (r) => (r === fresh ? -1 : 0)),
    },
  };
}
