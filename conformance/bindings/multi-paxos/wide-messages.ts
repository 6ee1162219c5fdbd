/**
 * The messages of a generated state. Each is made for its receiver, so that the guards of its
 * handler are true or nearly true.
 */
import { compare, none } from '../../../src/core/index.ts';
import type { ReplicaMessage, Slot } from '../../../src/multi-paxos/index.ts';
import { upTo } from '../common/wide.ts';
import type { Replica } from './wide-replicas.ts';
import { near, type Owned, type Scene, snapshotAt, votesAfter } from './wide-scene.ts';

/** Makes a message for a server, unless the model or the server has no use for that kind. */
type Maker = (scene: Scene, receiver: Replica) => ReplicaMessage | undefined;

/** Another server, which is mostly one that is not counted yet. */
function senderFor(
  { c, draw }: Scene,
  { i }: Replica,
  counted: readonly string[] = none(),
): string {
  const others = c.replicas.filter((j) => j !== i);
  const awaited = others.filter((j) => !counted.includes(j));
  return draw.pick(awaited.length === 0 || draw.oneIn(6) ? others : awaited);
}

/**
 * The ballot of a request, which is close to the receiver's highest. No server sends a request to
 * itself.
 */
function requestBallot(
  { draw, ballots }: Scene,
  { i, state }: Replica,
  steps: readonly number[],
): Owned | undefined {
  const foreign = ballots.filter(({ owner }) => owner !== i);
  const lower = foreign.filter(({ bal }) => bal < state.maxBal).length;
  return foreign[Math.max(0, Math.min(foreign.length - 1, lower + draw.pick(steps)))];
}

/** The ballot of a reply is mostly the receiver's highest, and otherwise another of its own. */
function replyBallot({ draw, ballots }: Scene, { i, state }: Replica): number {
  const own = ballots.filter(({ owner }) => owner === i);
  return own.length > 0 && draw.oneIn(5) ? draw.pick(own).bal : state.maxBal;
}

const prepare: Maker = (scene, receiver) => {
  const { draw, c } = scene;
  const { i, base, entries, state } = receiver;
  const ballot = requestBallot(scene, receiver, [1, 1, 2, 3, 0, -1]);
  const first = near(
    draw,
    [base + 1, state.commit + 1, entries.length, 1 + draw.below(entries.length)],
    1,
    c.bounds.maxSlot + 1,
  );
  return ballot && { type: '1a', to: i, bal: ballot.bal, first };
};

/**
 * A promise for the current ballot starts where the candidate asked, which is after its last
 * committed slot.
 */
const promise: Maker = (scene, receiver) => {
  const { draw, span } = scene;
  const { i, base, state } = receiver;
  const bal = replyBallot(scene, receiver);
  const known = Math.max(0, base + state.best.length - state.commit);
  const votes = votesAfter(
    scene,
    state.commit,
    near(draw, [known, known, draw.below(known + span)], 0, known + span),
    Math.max(0, bal - 1),
  );
  return {
    type: '1b',
    to: i,
    from: senderFor(scene, receiver, state.promised),
    bal,
    first: state.commit + 1,
    votes,
  };
};

/** Only the decided value is proposed in a slot that the receiver has committed. */
const proposal: Maker = (scene, receiver) => {
  const { c, draw, decided, span } = scene;
  const { i, base, entries, state } = receiver;
  const ballot = requestBallot(scene, receiver, [0, 0, 0, 1, 2, -1]);
  const end = entries.length;
  const slot = near(
    draw,
    [end + 1, end + 1 + upTo(draw, span), base + 1, state.commit + 1, upTo(draw, end)],
    1,
    c.bounds.maxSlot,
  );
  const known =
    slot <= state.commit
      ? decided[slot - 1]
      : draw.pick([entries[slot - 1], decided[slot - 1], undefined]);
  return ballot && { type: '2a', to: i, bal: ballot.bal, slot, val: known ?? scene.entry() };
};

const acceptance: Maker = (scene, receiver) => {
  const { c, draw } = scene;
  const { commit, acks } = receiver.state;
  const anywhere = (): Slot =>
    near(
      draw,
      [commit + 1, commit + acks.length, commit + draw.below(acks.length)],
      1,
      c.bounds.maxSlot,
    );
  const slot = draw.oneIn(2) ? anywhere() : Math.min(commit + 1, c.bounds.maxSlot);
  return {
    type: '2b',
    to: receiver.i,
    from: senderFor(scene, receiver, acks[slot - commit - 1]),
    bal: replyBallot(scene, receiver),
    slot,
  };
};

/** A leader announces only decided slots, and so none in which it has proposed another value. */
const heartbeat: Maker = (scene, receiver) => {
  const { draw, decided } = scene;
  const { i, base, entries, state } = receiver;
  const ballot = requestBallot(scene, receiver, [0, 0, 0, 0, 1, -1]);
  const isLost = (n: number): boolean =>
    n >= state.commit && state.votes.at(n - base)?.bal === ballot?.bal;
  const conflict = decided.findIndex((entry, n) => isLost(n) && compare(entry, entries[n]) !== 0);
  const commit = near(
    draw,
    [decided.length, decided.length, entries.length, state.commit],
    0,
    conflict < 0 ? decided.length : conflict,
  );
  return (
    ballot && {
      type: 'Heartbeat',
      to: i,
      bal: ballot.bal,
      commit,
      round: draw.pick([0, 1, 10, 2 ** 8, 2 ** 16]),
    }
  );
};

const heartbeatReply: Maker = (scene, receiver) => {
  const { c, draw } = scene;
  const { i, base, state } = receiver;
  const { commit, reading, retained = none() } = state;
  const edges = [
    base + 1,
    base + 1 - retained.length,
    commit,
    commit + 1 - (c.maxEntries ?? 0),
    upTo(draw, commit),
  ];
  const missing = draw.oneIn(3) ? 0 : near(draw, edges, 1, commit + 1);
  const round = draw.oneIn(5) ? upTo(draw, reading.round + 1) : reading.round;
  return {
    type: 'HeartbeatReply',
    to: i,
    from: senderFor(scene, receiver, reading.acks),
    bal: replyBallot(scene, receiver),
    round,
    missing,
  };
};

/** The slot of a snapshot that ends before, within or after the receiver's uncommitted votes. */
function snapshotSlot({ draw, decided }: Scene, { entries, state }: Replica): Slot {
  return near(draw, [state.commit + 1, entries.length, decided.length], 1, decided.length);
}

const snapshot: Maker = (scene, receiver) => {
  const { c, decided } = scene;
  if (c.bounds.compacting === undefined || c.chunkSize !== undefined || decided.length === 0)
    return undefined;
  return {
    type: 'Snapshot',
    to: receiver.i,
    from: senderFor(scene, receiver),
    ...snapshotAt(scene, snapshotSlot(scene, receiver)),
  };
};

/**
 * Mostly the next chunk of a partial snapshot. Its sender, its slot or its offset may be another.
 */
const chunk: Maker = (scene, receiver) => {
  const { c, draw, decided } = scene;
  const { chunkSize: size } = c;
  if (size === undefined || decided.length === 0) return undefined;
  const part = draw.pick([...(receiver.state.incoming ?? []), undefined]);
  const from = part === undefined || draw.oneIn(8) ? senderFor(scene, receiver) : part.from;
  const { machine, ...rest } = snapshotAt(
    scene,
    part === undefined || draw.oneIn(4) ? snapshotSlot(scene, receiver) : part.slot,
  );
  const next = part?.machine.length ?? 0;
  const offset = Math.max(
    0,
    Math.min(machine.length, draw.pick([next, next, next, 0, 0, next - size, next + size])),
  );
  const data = machine.slice(offset, offset + size);
  return {
    type: 'SnapshotChunk',
    to: receiver.i,
    from,
    ...rest,
    offset,
    data,
    done: offset + size >= machine.length,
  };
};

const chunkRequest: Maker = (scene, receiver) => {
  const { c, draw } = scene;
  const { snapshot: own } = receiver.state;
  if (c.chunkSize === undefined || own === undefined) return undefined;
  const { length } = own.machine;
  const slot = draw.oneIn(5) ? near(draw, [own.slot], 1, c.bounds.maxSlot) : own.slot;
  const offset = near(draw, [length - c.chunkSize, draw.below(length)], 0, length);
  return { type: 'ChunkRequest', to: receiver.i, from: senderFor(scene, receiver), slot, offset };
};

const handOver: Maker = (scene, receiver) => {
  const ballot =
    scene.c.alpha === undefined ? undefined : requestBallot(scene, receiver, [0, 0, 0, 1, -1]);
  return ballot && { type: 'HandOver', to: receiver.i, from: ballot.owner, bal: ballot.bal };
};

const readIndexRequest: Maker = (scene, receiver) => {
  const { c, draw, reads } = scene;
  if (c.followerReads !== true) return undefined;
  return {
    type: 'ReadIndexRequest',
    to: receiver.i,
    from: senderFor(scene, receiver),
    read: draw.pick(reads),
  };
};

const readIndexResponse: Maker = (scene, receiver) => {
  const { c, draw, reads } = scene;
  const { commit, asking = none() } = receiver.state;
  if (c.followerReads !== true) return undefined;
  const read = draw.pick([...asking, draw.pick(reads)]);
  const index = near(draw, [commit, commit + 1], 0, c.bounds.maxSlot);
  return {
    type: 'ReadIndexResponse',
    to: receiver.i,
    from: senderFor(scene, receiver),
    read,
    index,
  };
};

const ANY = [
  prepare,
  promise,
  proposal,
  acceptance,
  heartbeat,
  heartbeatReply,
  snapshot,
  chunk,
  handOver,
  readIndexRequest,
];

/** What a server mostly receives in each phase. */
const EXPECTED: Readonly<Record<Replica['state']['phase'], readonly Maker[]>> = {
  idle: [
    proposal,
    proposal,
    heartbeat,
    heartbeat,
    heartbeat,
    prepare,
    prepare,
    snapshot,
    chunk,
    chunk,
    readIndexResponse,
    handOver,
  ],
  prepare: [promise, promise, promise, promise, prepare, snapshot, chunk, chunkRequest],
  lead: [
    acceptance,
    acceptance,
    acceptance,
    heartbeatReply,
    heartbeatReply,
    heartbeatReply,
    prepare,
    readIndexRequest,
    chunkRequest,
  ],
};

/**
 * The messages for one server. It gets at most one prepare request for each ballot, because the
 * ballot's owner sends only one.
 * @param count the number of attempts
 */
export function inboxOf(scene: Scene, receiver: Replica, count: number): readonly ReplicaMessage[] {
  const { c, draw } = scene;
  const inbox: ReplicaMessage[] = [];
  for (let n = 0; n < count && c.replicas.length > 1; n++) {
    const m = draw.pick(draw.oneIn(5) ? ANY : EXPECTED[receiver.state.phase])(scene, receiver);
    if (m === undefined || ('bal' in m && m.bal === 0)) continue;
    if (m.type !== '1a' || !inbox.some((other) => other.type === '1a' && other.bal === m.bal))
      inbox.push(m);
  }
  return inbox;
}
