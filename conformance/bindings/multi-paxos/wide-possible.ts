/**
 * What the code and the binding take for granted, because it holds in every reachable state. The
 * generator keeps to it, but a step may not, such as the start of a ballot for which promises were
 * generated.
 */
import { compare, find, items } from '../../../src/core/index.ts';
import type {
  Entry,
  Members,
  MultiPaxosMessage,
  MultiPaxosState,
  ObservedMultiPaxos,
  Slot,
} from '../../../src/multi-paxos/index.ts';
import { repeatedVotes } from './wide-states.ts';

export function isPossible({ processes, network, history }: ObservedMultiPaxos): boolean {
  return Object.entries(processes).every(([i, state]) => {
    const base = state.snapshot?.slot ?? 0;
    const inbox = network.filter((m) => m.to === i);
    const prepared = inbox.flatMap((m) => (m.type === '1a' ? [m.bal] : []));
    const repeated = repeatedVotes({ i, base, state }, inbox);
    return (
      new Set(prepared).size === prepared.length &&
      inbox.every((m) => isUsablePromise(state, base, m)) &&
      repeated.every((vote) => find(history.cast, vote) !== undefined) &&
      learnsDecidedMembers(state, base, inbox, history.committed)
    );
  });
}

/** A promise for the current ballot starts within what the candidate knows. */
function isUsablePromise(s: MultiPaxosState, base: Slot, m: MultiPaxosMessage): boolean {
  if (m.type !== '1b' || m.bal !== s.maxBal || s.phase !== 'prepare') return true;
  return m.first > base && m.first <= base + s.best.length + 1;
}

/** The changes of members that a server has committed, or may now commit, are the decided ones. */
function learnsDecidedMembers(
  s: MultiPaxosState,
  base: Slot,
  inbox: readonly MultiPaxosMessage[],
  decided: readonly Entry[],
): boolean {
  const isDecided = (slot: Slot, entry: Entry | undefined): boolean =>
    compare(entry?.members, decided[slot - 1]?.members) === 0;
  const isLatest = ({
    slot,
    members,
  }: {
    readonly slot: Slot;
    readonly members?: Members;
  }): boolean =>
    compare(members, decided.slice(0, slot).findLast((entry) => entry.members)?.members) === 0;
  const isAnnounced = (slot: Slot, bal: number): boolean =>
    inbox.some((m) => m.type === 'Heartbeat' && m.bal === bal && slot <= m.commit);

  const hasDecidedVotes = items(s.votes).every(({ bal, val }, n) => {
    const slot = base + n + 1;
    return isDecided(slot, val) || (slot > s.commit && !isAnnounced(slot, bal));
  });
  const hasDecidedInbox = inbox.every((m) => {
    if (m.type === 'Snapshot' || m.type === 'SnapshotChunk') return isLatest(m);
    return m.type !== '2a' || m.slot > s.commit || isDecided(m.slot, m.val);
  });
  return hasDecidedVotes && hasDecidedInbox && (s.snapshot === undefined || isLatest(s.snapshot));
}
