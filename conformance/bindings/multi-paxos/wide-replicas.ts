/**
 * The servers of a generated state. Most are one message away from a quorum, from the end of a
 * transfer, or from a commit.
 */
import { insert, type List, none, spliced } from '../../../src/core/index.ts';
import type {
  Ballot,
  MultiPaxosState,
  Reading,
  Slot,
  Vote,
  WaitingRead,
} from '../../../src/multi-paxos/index.ts';
import type { PartialSnapshot } from '../../../src/multi-paxos/types.ts';
import { belowBoundary, subset, times, upTo } from '../common/wide.ts';
import {
  acceptSize,
  ballotUpTo,
  electoratesAfter,
  hasQuorums,
  membersAfter,
  near,
  nearQuorums,
  prepareSize,
  type Scene,
  snapshotAt,
  type View,
  votersAt,
  votesAfter,
} from './wide-scene.ts';

/** A server with its name and its view of the log. */
export interface Replica extends View {
  readonly i: string;
  readonly state: MultiPaxosState;
}

/** The committed part of a server's log. `votes` starts after `base`. */
interface Past {
  readonly i: string;
  readonly maxBal: Ballot;
  readonly base: Slot;
  readonly commit: Slot;
  readonly votes: readonly Vote[];
}

const NO_READING: Reading = { queue: none(), batch: none(), round: 0, acks: none() };
const IDLE = {
  phase: 'idle',
  promised: none<string>(),
  best: none<Vote>(),
  acks: none<string[]>(),
  reading: NO_READING,
} as const;

/** A long log is split into chunks, as it is in a server that has written it. */
function listOf(votes: readonly Vote[]): List<Vote> {
  return spliced(none(), 0, votes);
}

function sorted<T>(items: readonly T[]): readonly T[] {
  return items.reduce<readonly T[]>(insert, none());
}

/**
 * No committed slot is a gap, because the specification takes the last such gap for the end of the
 * snapshot.
 */
function pastOf(scene: Scene, i: string, maxBal: Ballot, isBehind: boolean): Past {
  const { c, draw, decided, span } = scene;
  const lag = isBehind ? upTo(draw, span + 1) : draw.pick([0, 0, 1, 2]);
  const commit = maxBal === 0 ? 0 : Math.max(0, decided.length - lag);
  const hasSnapshot = c.bounds.compacting !== undefined && (commit > 2 * span || !draw.oneIn(3));
  // A snapshot hides the slots of its changes, so it often ends before those that have not taken
  // effect.
  const kept = draw.pick([
    draw.below(2),
    draw.below(span + 1),
    draw.below(span + 1),
    (c.alpha ?? 0) + draw.below(span),
  ]);
  const base = hasSnapshot ? Math.max(0, commit - kept) : 0;
  const older = ballotUpTo(scene, maxBal);
  const newer = ballotUpTo(scene, maxBal);
  const turn = draw.below(commit - base + 1);
  return {
    i,
    maxBal,
    base,
    commit,
    votes: decided.slice(base, commit).map((val, n) => ({ bal: n < turn ? older : newer, val })),
  };
}

/** An idle server with these votes after its committed slots. */
function withVotes(
  scene: Scene,
  { i, maxBal, base, commit, votes: committed }: Past,
  open: readonly Vote[],
): Replica {
  const { c, draw, decided } = scene;
  const votes = [...committed, ...open];
  const retained = decided.slice(base - upTo(draw, Math.min(base, c.maxRetained ?? 0)), base);
  const waiting =
    c.followerReads === true && draw.oneIn(3)
      ? readsNear(scene, someReads(scene), [commit + 1, commit + 2])
      : [];
  const state: MultiPaxosState = {
    maxBal,
    votes: listOf(votes),
    commit,
    ...(base > 0 && { snapshot: snapshotAt(scene, base) }),
    ...IDLE,
    ...(retained.length > 0 && { retained }),
    ...(waiting.length > 0 && { waiting }),
  };
  return { i, base, entries: [...decided.slice(0, base), ...votes.map(({ val }) => val)], state };
}

function withFields(replica: Replica, fields: Partial<MultiPaxosState>): Replica {
  return { ...replica, state: { ...replica.state, ...fields } };
}

function someReads({ draw, reads }: Scene): readonly string[] {
  return draw.oneIn(3) ? sorted(reads) : subset(draw, sorted(reads));
}

function readsNear(
  { draw }: Scene,
  reads: readonly string[],
  slots: readonly Slot[],
): readonly WaitingRead[] {
  return sorted(
    reads.map((read) => ({ read, index: near(draw, slots, 0, Number.POSITIVE_INFINITY) })),
  );
}

/** The first chunks of up to three snapshots. */
function incomingOf(scene: Scene, { i, commit }: Past): Pick<MultiPaxosState, 'incoming'> {
  const { c, draw, decided } = scene;
  const { chunkSize } = c;
  if (chunkSize === undefined || decided.length === 0) return {};
  const senders = sorted(times(draw.below(4), () => draw.pick(c.replicas))).filter((j) => j !== i);
  const incoming = senders.map((from): PartialSnapshot => {
    const { slot, machine } = snapshotAt(
      scene,
      near(draw, [decided.length, commit + 1], 1, decided.length),
    );
    const chunks = upTo(draw, Math.ceil(machine.length / chunkSize) - 1);
    return { from, slot, machine: machine.slice(0, Math.max(1, chunks) * chunkSize) };
  });
  return incoming.length === 0 ? {} : { incoming: sorted(incoming) };
}

function follower(scene: Scene, i: string): Replica {
  const { c, draw, ballots, decided, span } = scene;
  const { bal, owner } = draw.oneIn(24) ? { bal: 0, owner: i } : draw.pick(ballots);
  const past = pastOf(scene, i, bal, true);
  // A heartbeat commits these votes at once, and then meets a gap, an older vote or the end of the
  // log.
  const learnable = decided.slice(
    past.commit,
    past.commit + upTo(draw, decided.length - past.commit - 1),
  );
  const accepted = bal === 0 ? [] : learnable.map((val) => ({ bal, val }));
  const others = votesAfter(
    scene,
    past.commit + accepted.length,
    draw.below(span + 1),
    Math.max(0, bal - draw.below(2)),
  );
  const replica = withVotes(scene, past, [...accepted, ...others]);
  // A server drops these reads when it starts a ballot.
  const asking = c.followerReads === true && owner !== i ? someReads(scene) : [];
  return withFields(replica, { ...incomingOf(scene, past), ...(asking.length > 0 && { asking }) });
}

/** The highest reported votes are at least as many as the server's own, which it reports first. */
function candidate(scene: Scene, i: string, bal: Ballot): Replica {
  const { draw, span } = scene;
  const past = pastOf(scene, i, bal, draw.oneIn(2));
  const own = votesAfter(scene, past.commit, draw.below(span + 1), bal - 1);
  const reported = draw.oneIn(3)
    ? own
    : votesAfter(scene, past.commit, own.length + draw.below(span), bal - 1);
  const replica = withVotes(scene, past, own);
  const promised = nearQuorums(
    scene,
    i,
    electoratesAfter(scene, replica, past.commit),
    prepareSize(scene),
    draw.oneIn(2),
  );
  return withFields(replica, {
    phase: 'prepare',
    promised,
    best: listOf([...past.votes, ...reported]),
    ...incomingOf(scene, past),
  });
}

/**
 * The servers that have accepted each of the next slots. Most have a quorum, so that one more
 * reply decides many at once.
 */
function acksOf(scene: Scene, replica: Replica, count: number): MultiPaxosState['acks'] {
  const { draw } = scene;
  const firstShort = draw.oneIn(2) ? 0 : upTo(draw, count);
  return times(count, (n) => {
    const voters = votersAt(scene, replica, replica.state.commit + 1 + n);
    return nearQuorums(
      scene,
      replica.i,
      [voters],
      acceptSize(scene),
      n === firstShort || (n > firstShort && draw.oneIn(count)),
    );
  });
}

/** A read is pending at most once at a leader. */
function readingOf(scene: Scene, replica: Replica): Reading {
  const { c, draw } = scene;
  const { i, state, entries } = replica;
  const others = sorted(c.replicas).filter((j) => j !== i);
  const relayed = (q: WaitingRead): WaitingRead =>
    c.followerReads === true && draw.oneIn(2) ? { ...q, from: draw.pick(others) } : q;
  const batched = draw.oneIn(3) ? [] : someReads(scene);
  // At most one thing keeps the batch waiting: a confirmation, or the index of one read.
  const obstacle = draw.pick(['none', 'confirmation', 'confirmation', 'index', 'index']);
  const late = obstacle === 'index' ? upTo(draw, batched.length - 1) : -1;
  const batch = batched.map((read, n) => ({
    read,
    index: n === late ? state.commit + 1 + draw.below(2) : upTo(draw, state.commit),
  }));
  const queued = someReads(scene).filter((read) => !batched.includes(read));
  const electorates = electoratesAfter(scene, replica, state.commit);
  const current = c.alpha === undefined ? [] : draw.oneIn(2) ? others : subset(draw, others);
  const heard = subset(draw, current);
  return {
    queue: sorted(readsNear(scene, queued, [entries.length]).map(relayed)),
    batch: sorted(batch.map(relayed)),
    round: belowBoundary(draw) + Number(batched.length > 0),
    acks:
      batched.length === 0
        ? none()
        : nearQuorums(scene, i, electorates, acceptSize(scene), obstacle === 'confirmation'),
    ...(current.length > 0 && { current }),
    ...(heard.length > 0 && { heard }),
  };
}

/**
 * A leader proposes at most `alpha` slots ahead, so a new one may still have reported votes after
 * its proposals.
 */
function leader(scene: Scene, i: string, bal: Ballot): Replica {
  const { c, draw, decided, span } = scene;
  const past = pastOf(scene, i, bal, draw.oneIn(3));
  const room = c.bounds.maxSlot - past.commit;
  const isRecovering = c.alpha !== undefined && bal > 1 && room > c.alpha && draw.oneIn(4);
  const most = Math.min(
    room,
    c.alpha ?? room,
    isRecovering ? room : Math.max(span, draw.below(12)),
  );
  // An operator's request needs a leader without open changes.
  const count = !isRecovering && draw.oneIn(4) ? 0 : upTo(draw, most);
  const proposals = times(count, (n) => ({ bal, val: decided[past.commit + n] ?? scene.entry() }));
  const later = (length: number): readonly Vote[] =>
    votesAfter(scene, past.commit + count, length, bal - 1);
  const reported = isRecovering ? later(1 + draw.below(span)) : [];
  const replica = withVotes(scene, past, [...proposals, ...later(upTo(draw, reported.length))]);
  const best = isRecovering ? listOf([...past.votes, ...proposals, ...reported]) : none<Vote>();
  return withFields(replica, {
    phase: 'lead',
    best,
    acks: acksOf(scene, replica, count),
    reading: readingOf(scene, replica),
  });
}

/** Draws a role for server i, and returns a function that draws servers in that role. */
function roleOf(scene: Scene, i: string): () => Replica {
  const { draw, ballots } = scene;
  const own = ballots.filter(({ owner }) => owner === i);
  if (own.length === 0 || draw.below(7) < 2) return () => follower(scene, i);
  const role = draw.below(5) < 2 ? candidate : leader;
  return () => role(scene, i, draw.pick(own).bal);
}

export function anyReplica(scene: Scene, i: string): Replica {
  return roleOf(scene, i)();
}

/**
 * Whether a server could lead, commit, answer reads, go on proposing or retire. A running server
 * does all that before its next event.
 */
function hasWorkLeft(scene: Scene, replica: Replica): boolean {
  const { i, state } = replica;
  const { commit, acks, reading, waiting = none() } = state;
  const electorates = electoratesAfter(scene, replica, commit);
  if (waiting.some(({ index }) => index <= commit)) return true;
  if (state.phase !== 'lead')
    return state.phase === 'prepare' && hasQuorums(state.promised, electorates, prepareSize(scene));
  if (hasQuorums(acks[0] ?? none(), [votersAt(scene, replica, commit + 1)], acceptSize(scene)))
    return true;
  if (
    hasQuorums(reading.acks, electorates, acceptSize(scene)) &&
    reading.batch.every(({ index }) => index <= commit)
  )
    return true;
  if (state.best.length > 0) return acks.length !== scene.c.alpha;
  const changed = 1 + replica.entries.slice(0, commit).findLastIndex((entry) => entry?.members);
  const pending = changed > replica.base ? changed + (scene.c.alpha ?? 0) - 1 - commit : 0;
  if (pending > 0) return acks.length < pending;
  const { voters } = membersAfter(scene, replica, commit);
  return !voters.includes(i) && voters.some((j) => reading.current?.includes(j));
}

/**
 * A role is given up after this many attempts. For example, a candidate that is a quorum by itself
 * always has work left.
 */
const TRIES = 12;

/** A server without work left. */
export function restingReplica(scene: Scene, i: string): Replica {
  const drawReplica = roleOf(scene, i);
  for (let n = 0; n < TRIES; n++) {
    const replica = drawReplica();
    if (!hasWorkLeft(scene, replica)) return replica;
  }
  return withFields(follower(scene, i), { waiting: undefined });
}
