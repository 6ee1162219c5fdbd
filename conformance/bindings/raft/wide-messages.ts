/**
 * The messages of a generated state. Each is made for its receiver, and lists its fields in the
 * order of src/raft/messages.ts.
 */

import type {
  Index,
  RaftModelConfig,
  Role,
  ServerMessage,
  Snapshot,
  Term,
} from '../../../src/raft/index.ts';
import { leaseTimesOf } from '../../../src/raft/leases.ts';
import { sharedLength } from '../common/wide.ts';
import {
  between,
  commands,
  configIndexOf,
  endOf,
  type Line,
  near,
  snapshotAt,
  termAt,
} from './wide-past.ts';
import { isElector } from './wide-quorums.ts';
import { otherThan, type Scene, type Server } from './wide-servers.ts';

/** What a message is made from. */
interface Occasion extends Scene {
  readonly receiver: Server;
  readonly to: string;
  readonly from: string;
  readonly term: Term;
  /** The sender's entries, and the last index that they share with the receiver's. */
  readonly line: Line;
  readonly fork: Index;
}

type Maker = (at: Occasion) => ServerMessage;

function voteRequest(type: 'RequestVoteRequest' | 'RequestPreVoteRequest'): Maker {
  return ({ draw, past, receiver, to, from, term, line, fork }) => {
    const lastLogIndex = near(
      draw,
      [endOf(past, receiver.line), fork + 1],
      past.origin.lastIncludedIndex,
      endOf(past, line),
    );
    const { votedFor = to } = receiver.state;
    const candidateId = votedFor !== to && draw.oneIn(2) ? votedFor : from;
    return {
      type,
      to,
      term,
      candidateId,
      lastLogIndex,
      lastLogTerm: termAt(past, line, lastLogIndex),
    };
  };
}

const voteResponse: Maker = ({ draw, receiver, to, from, term }) => {
  const isPreVote = (receiver.state.state === 'PreCandidate') !== draw.oneIn(8);
  return {
    type: isPreVote ? 'RequestPreVoteResponse' : 'RequestVoteResponse',
    to,
    term,
    from,
    voteGranted: !draw.oneIn(5),
  };
};

/** A batch starts and ends near the fork, the receiver's snapshot or the end of its log. */
const appendRequest: Maker = ({ draw, past, receiver, to, from, term, line, fork }) => {
  const { snapshot, commitIndex } = receiver.state;
  const first = past.origin.lastIncludedIndex;
  const end = endOf(past, line);
  const ownEnd = endOf(past, receiver.line);
  const prevLogIndex = near(
    draw,
    [fork, fork - 2, snapshot.lastIncludedIndex, snapshot.lastIncludedIndex - 2, ownEnd],
    first,
    end,
  );
  const last = near(draw, [end, end, fork + 1, ownEnd, prevLogIndex + 1], prevLogIndex, end);
  const batch = {
    prevLogIndex,
    prevLogTerm: termAt(past, line, prevLogIndex),
    entries: between(past, line, prevLogIndex, last),
  };
  const leaderCommit = near(draw, [last, end, commitIndex, configIndexOf(past, line)], 0, end);
  return {
    type: 'AppendEntriesRequest',
    to,
    term,
    leaderId: from,
    ...batch,
    leaderCommit,
    round: draw.pick([0, 1, 10, 2 ** 16]),
  };
};

/** No follower acknowledges more than its leader has. */
function acknowledged({ draw, past, receiver, from }: Occasion): Index {
  const { matchIndex, nextIndex, commitIndex, snapshot } = receiver.state;
  const last = endOf(past, receiver.line);
  const marks = [
    last,
    last,
    commitIndex + 1,
    snapshot.lastIncludedIndex,
    matchIndex[from] ?? 0,
    nextIndex[from] ?? 0,
  ];
  return near(draw, marks, 0, last);
}

/** The promise in a reply is a constant of its sender. */
const appendResponse: Maker = (at) => {
  const { draw, c, past, receiver, to, from, term } = at;
  const { reading, snapshot } = receiver.state;
  const match = receiver.state.matchIndex[from] ?? 0;
  const next = receiver.state.nextIndex[from] ?? 1;
  const success = !draw.oneIn(3);
  const prevLogIndex = success
    ? 0
    : near(draw, [next - 1, next - 1, match + 1], 0, endOf(past, receiver.line));
  const matchIndex = success
    ? acknowledged(at)
    : near(draw, [prevLogIndex, match, snapshot.lastIncludedIndex], 0, prevLogIndex - 1);
  const round = Math.max(0, reading.round - draw.pick([0, 0, 0, 0, 1, 1, -1, 2 ** 8]));
  const promise = leaseTimesOf(c, from)?.electionTimeout;
  const reply = {
    type: 'AppendEntriesResponse',
    to,
    term,
    from,
    success,
    prevLogIndex,
    matchIndex,
    round,
  } as const;
  return promise === undefined ? reply : { ...reply, promise };
};

function snapshotFor({ draw, past, receiver, line, fork }: Occasion): Snapshot {
  const marks = [
    receiver.state.commitIndex + 1,
    fork,
    fork + 1,
    endOf(past, receiver.line),
    endOf(past, line),
  ];
  return snapshotAt(
    past,
    line,
    near(draw, marks, past.origin.lastIncludedIndex, endOf(past, line)),
  );
}

const snapshotRequest: Maker = (at) => {
  const { to, from, term } = at;
  const { lastIncludedIndex, lastIncludedTerm, config, machine } = snapshotFor(at);
  return {
    type: 'InstallSnapshotRequest',
    to,
    term,
    leaderId: from,
    lastIncludedIndex,
    lastIncludedTerm,
    data: { config, machine },
  };
};

const snapshotResponse: Maker = (at) => {
  return {
    type: 'InstallSnapshotResponse',
    to: at.to,
    term: at.term,
    from: at.from,
    matchIndex: acknowledged(at),
  };
};

const timeoutNow: Maker = ({ to, from, term }) => ({
  type: 'TimeoutNowRequest',
  to,
  term,
  leaderId: from,
});

const readIndexRequest: Maker = ({ draw, c, to, from, term }) => ({
  type: 'ReadIndexRequest',
  to,
  term,
  from,
  read: draw.pick(c.reads),
});

const readIndexResponse: Maker = ({ draw, c, receiver, to, from, term }) => {
  const { extended, lastApplied } = receiver.state;
  const asking = extended?.asking ?? [];
  const read = draw.pick(asking.length === 0 || draw.oneIn(5) ? c.reads : asking);
  return {
    type: 'ReadIndexResponse',
    to,
    term,
    from,
    read,
    index: near(draw, [lastApplied], 0, lastApplied + 12),
  };
};

/**
 * Most chunks continue the receiver's partial snapshot, or just miss it. The others belong to an
 * earlier or a later snapshot.
 */
const chunkRequest: Maker = (at) => {
  const { draw, c, past, receiver, to, from, term, line } = at;
  const { chunkSize = 1 } = c;
  const { index = 0, data: { length = 0 } = {} } = receiver.state.extended?.incoming ?? {};
  const isSame = index > 0 && !draw.oneIn(3);
  const { lastIncludedIndex, lastIncludedTerm, config } = isSame
    ? snapshotAt(past, line, index)
    : snapshotFor(at);
  const offset = Math.max(
    0,
    draw.pick(
      isSame ? [length, length, length, length - chunkSize, length + chunkSize, 0] : [0, 0, length],
    ),
  );
  const done = draw.oneIn(2);
  const chunk = {
    offset,
    data: commands(draw, c, done ? chunkSize - draw.below(chunkSize + 1) : chunkSize),
    done,
  };
  return {
    type: 'SnapshotChunkRequest',
    to,
    term,
    leaderId: from,
    lastIncludedIndex,
    lastIncludedTerm,
    config,
    ...chunk,
  };
};

const chunkResponse: Maker = ({ draw, c, receiver, to, from, term }) => {
  const { chunkSize = 1 } = c;
  const { snapshot, extended } = receiver.state;
  const known = extended?.offsets[from] ?? 0;
  const size = snapshot.machine.length;
  const lastIncludedIndex = Math.max(
    0,
    snapshot.lastIncludedIndex + draw.pick([0, 0, 0, 0, -1, 1]),
  );
  const offset = near(draw, [known + chunkSize, known, 0, size - chunkSize], 0, size);
  return { type: 'SnapshotChunkResponse', to, term, from, lastIncludedIndex, offset };
};

/**
 * The kinds of messages that matter to each role. A kind that is listed twice is twice as likely.
 */
function makers(c: RaftModelConfig): Readonly<Record<Role, readonly Maker[]>> {
  const votes = [voteRequest('RequestVoteRequest'), voteRequest('RequestPreVoteRequest')];
  const ifReads = (...all: readonly Maker[]): readonly Maker[] =>
    c.followerReads === true ? all : [];
  const ifChunks = (...all: readonly Maker[]): readonly Maker[] =>
    c.chunkSize !== undefined ? all : [];
  const fromLeader = [
    appendRequest,
    appendRequest,
    snapshotRequest,
    ...ifChunks(chunkRequest),
    ...ifReads(readIndexResponse),
  ];
  const standing = [
    voteResponse,
    voteResponse,
    voteResponse,
    voteResponse,
    ...fromLeader,
    ...votes,
  ];
  return {
    Follower: [
      appendRequest,
      appendRequest,
      ...fromLeader,
      ...votes,
      timeoutNow,
      ...ifChunks(chunkRequest),
    ],
    PreCandidate: standing,
    Candidate: standing,
    Leader: [
      ...[
        appendResponse,
        appendResponse,
        appendResponse,
        appendResponse,
        appendResponse,
        snapshotResponse,
      ],
      ...ifReads(readIndexRequest),
      ...ifChunks(chunkResponse),
    ],
  };
}

/**
 * `UpdateTerm` exists only for the terms of the model, so no message is ahead of its receiver
 * beyond them.
 */
function termFor({ draw, c }: Scene, { state: { currentTerm } }: Server, isUnusual: boolean): Term {
  const term =
    currentTerm +
    draw.pick(isUnusual ? [0, 0, -1, 1] : [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -2, 1, 3]);
  return term > currentTerm && term > c.bounds.electable.length ? currentTerm : Math.max(0, term);
}

/**
 * A running server applies entries in the step that receives them, so it needs a leader that has
 * kept the committed ones.
 */
function lineFor({ draw, past, isSettled }: Scene, { line, state }: Server): Line {
  const committed = state.commitIndex - past.origin.lastIncludedIndex;
  const keepsCommitted = (log: Line): boolean =>
    sharedLength(log, line) >= Math.min(committed, log.length);
  return draw.pick(
    past.reigns.map(({ log }) => log).filter((log) => !isSettled || keepsCommitted(log)),
  );
}

const FROM_LEADER: readonly ServerMessage['type'][] = [
  'AppendEntriesRequest',
  'InstallSnapshotRequest',
  'SnapshotChunkRequest',
];

/**
 * A reply matters most if it comes from the successor, or from a voter that the next commit still
 * needs.
 */
function senderFor(scene: Scene, { id, line, config, state }: Server): string {
  const { draw, c, past } = scene;
  if (state.transferee !== undefined && draw.oneIn(3)) return state.transferee;
  const lagging = c.servers.filter(
    (j) => j !== id && isElector(config, j) && (state.matchIndex[j] ?? 0) < endOf(past, line),
  );
  return state.state === 'Leader' && lagging.length > 0 && draw.oneIn(2)
    ? draw.pick(lagging)
    : otherThan(scene, id);
}

export function messageFor(scene: Scene, receiver: Server): ServerMessage {
  const { draw, c, past } = scene;
  const { state, currentTerm } = receiver.state;
  const byRole = makers(c);
  const isUnusual = draw.oneIn(6);
  const make = draw.pick(isUnusual ? [...new Set(Object.values(byRole).flat())] : byRole[state]);
  const line = lineFor(scene, receiver);
  const fork = past.origin.lastIncludedIndex + sharedLength(line, receiver.line);
  const m = make({
    ...scene,
    receiver,
    to: receiver.id,
    from: senderFor(scene, receiver),
    term: termFor(scene, receiver, isUnusual),
    line,
    fork,
  });
  // A term has one leader.
  return state === 'Leader' && m.term === currentTerm && FROM_LEADER.includes(m.type)
    ? { ...m, term: currentTerm - 1 }
    : m;
}
