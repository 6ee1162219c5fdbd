import { items, none, type Outcome } from '../core/index.ts';
import { MaxEntries } from './constants.ts';
import { Base, unlessEmpty } from './log.ts';
import { msg2a } from './messages.ts';
import type {
  Entry,
  HeartbeatReply,
  MultiPaxosConfig,
  MultiPaxosMessage,
  MultiPaxosState,
  Slot,
} from './types.ts';

/**
 * The part of spec/multi-paxos/MultiPaxosExtended.tla that keeps decided values behind a snapshot.
 * See spec/multi-paxos/README.md. Lockstep's servers do not use this option
 * (spec/storage/snapshot-files.md).
 */

/** MultiPaxosExtended!RetainedBase: the slot before the retained slots. */
export function RetainedBase(s: MultiPaxosState): Slot {
  return Base(s) - (s.retained?.length ?? 0);
}

/**
 * MultiPaxosExtended!Retain: the last `maxRetained` values up to the last committed slot, or
 * `undefined` if there are none.
 */
export function Retain(s: MultiPaxosState, maxRetained: number): readonly Entry[] | undefined {
  const decided = items(s.votes.slice(0, s.commit - Base(s))).flatMap(({ val }) => val ?? []);
  const all = [...(s.retained ?? none()), ...decided];
  return unlessEmpty(all.slice(Math.max(0, all.length - maxRetained)));
}

/**
 * MultiPaxosExtended!SendRetained. The leader proposes retained values again to a follower that is
 * missing them. `HandleHeartbeatReply` sends the slots after the snapshot.
 */
export function SendRetained(
  c: MultiPaxosConfig,
  s: MultiPaxosState,
  m: HeartbeatReply,
): Outcome<MultiPaxosState, MultiPaxosMessage> {
  if (m.bal !== s.maxBal) return undefined;
  if (s.phase !== 'lead') return undefined;
  if (m.missing <= RetainedBase(s) || m.missing > Base(s)) return undefined;
  const missed = (s.retained ?? none())
    .slice(m.missing - RetainedBase(s) - 1)
    .slice(0, MaxEntries(c));
  return { state: s, send: missed.map((val, n) => msg2a(m.from, s.maxBal, m.missing + n, val)) };
}
