import { type List, none, type Outcome } from '../core/index.ts';
import { Base, IsSettled, LastChange, LastSlot, StepDown, VoteOf } from './log.ts';
import { sender, snapshotChunk } from './messages.ts';
import { Retain, RetainedBase } from './retained.ts';
import type {
  HeartbeatReply,
  Msg1a,
  MultiPaxosConfig,
  MultiPaxosMessage,
  MultiPaxosState,
  Slot,
  Snapshot,
  SnapshotMessage,
  Value,
  Vote,
} from './types.ts';

/**
 * The actions that spec/multi-paxos/MultiPaxosSnapshots.tla adds. See
 * spec/multi-paxos/README.md.
 */

type Result = Outcome<MultiPaxosState, MultiPaxosMessage>;

/** MultiPaxosSnapshots!MachineAt: the commands executed up to and including slot n. */
function MachineAt(s: MultiPaxosState, n: Slot): readonly Value[] {
  const machine = [...(s.snapshot?.machine ?? [])];
  for (let slot = Base(s) + 1; slot <= n; slot++) {
    const { val } = VoteOf(s, slot);
    if (val?.type === 'value') machine.push(val.value);
  }
  return machine;
}

/** MultiPaxosSnapshots!Forget: the server's votes in the slots after n. */
function Forget(s: MultiPaxosState, n: Slot): List<Vote> {
  return n >= LastSlot(s) ? none() : s.votes.slice(n - Base(s));
}

/**
 * MultiPaxosSnapshots!TakeSnapshot and MultiPaxosMembers!TakeSettledSnapshot. The server replaces
 * its committed slots with its state machine. It waits until all membership changes have taken
 * effect, because a snapshot does not record the slot of a change. It also waits until `best` is
 * empty, because `best` must start at the same slot as `votes`. That guard also excludes every
 * candidate.
 */
export function TakeSnapshot(
  c: MultiPaxosConfig,
  _i: string,
  s: MultiPaxosState,
  machine?: readonly Value[],
): Result {
  if (s.commit <= Base(s)) return undefined;
  if (!IsSettled(c, s)) return undefined;
  if (s.best.length > 0) return undefined;
  const members = LastChange(s);
  const snapshot: Snapshot = {
    slot: s.commit,
    machine: machine ?? MachineAt(s, s.commit),
    ...(members && { members }),
  };
  return {
    state: {
      ...s,
      snapshot,
      votes: Forget(s, s.commit),
      ...(c.maxRetained !== undefined && { retained: Retain(s, c.maxRetained) }),
    },
    send: none(),
  };
}

/**
 * MultiPaxosSnapshots!SendSnapshot. The server sends its snapshot to a candidate or a follower
 * that asks about a slot in it. MultiPaxosExtended!DoSendSnapshot: a follower gets no snapshot if
 * the slot is retained. With `chunkSize`, only the first chunk is sent.
 */
export function SendSnapshot(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  m: Msg1a | HeartbeatReply,
): Result {
  const isLagging =
    m.type === '1a' ? m.first <= Base(s) : m.missing > 0 && m.missing <= RetainedBase(s);
  if (!isLagging) return undefined;
  const to = sender(c, m);
  if (to === undefined || s.snapshot === undefined) return undefined;
  if (c.chunkSize !== undefined)
    return { state: s, send: [snapshotChunk(c, to, i, s.snapshot, 0)] };
  return { state: s, send: [{ type: 'Snapshot', to, from: i, ...s.snapshot }] };
}

/**
 * MultiPaxosSnapshots!InstallSnapshot. A snapshot beyond the server's last committed slot replaces
 * its log up to that point. A candidate gives up its ballot. A leader ignores snapshots, because it
 * commits those slots itself. MultiPaxosExtended!ForgetPartial: the server drops its retained
 * slots and its partial snapshots.
 */
export function InstallSnapshot(
  s: MultiPaxosState,
  { type: _, to: __, from: ___, ...snapshot }: SnapshotMessage,
): Result {
  const { slot } = snapshot;
  if (s.phase === 'lead') return undefined;
  if (slot <= s.commit) return undefined;
  const { incoming: _incoming, retained: _retained, ...kept } = s;
  return {
    state: { ...kept, snapshot, commit: slot, votes: Forget(s, slot), ...StepDown },
    send: none(),
  };
}
