/**
 * The servers of a generated state. An action reads only one server, so each is drawn by itself,
 * and a state may have many leaders.
 *
 * A running server is settled between events: it has taken every action that needs no event
 * (step.ts, `AT_ONCE`). For the bindings of running servers, the generator therefore stops one
 * reply short of each quorum.
 */

import { compare, type List, mapOf, none, spliced } from '../../../src/core/index.ts';
import type {
  Configuration,
  Entry,
  Extended,
  Index,
  Lease,
  RaftModelConfig,
  RaftState,
  Reading,
  Term,
  WaitingRead,
} from '../../../src/raft/index.ts';
import { leaseTimesOf } from '../../../src/raft/leases.ts';
import type { Draw } from '../../index.ts';
import { belowBoundary, upTo } from '../common/wide.ts';
import {
  between,
  commands,
  configIndexOf,
  configuration,
  endOf,
  type Line,
  near,
  type Past,
  shuffled,
  snapshotAt,
  termAt,
} from './wide-past.ts';
import { almostQuorum, bareQuorum, decides, isElector } from './wide-quorums.ts';

/** What all parts of one generated state are made from. */
export interface Scene {
  readonly draw: Draw;
  readonly c: RaftModelConfig;
  readonly isSettled: boolean;
  readonly past: Past;
  /** The reads that clients have sent. */
  readonly reads: readonly string[];
}

export interface Server {
  readonly id: string;
  readonly line: Line;
  /** The latest configuration in the line. */
  readonly config: Configuration;
  readonly state: RaftState;
}

function hasOptions(c: RaftModelConfig): boolean {
  return c.followerReads === true || c.chunkSize !== undefined || c.maxRetained !== undefined;
}

export function otherThan({ draw, c }: Scene, i: string): string {
  return draw.pick(c.servers.filter((j) => j !== i));
}

/** A long list is in chunks once it has grown, and an array after a restart or a snapshot. */
function listOf<T>(draw: Draw, all: readonly T[]): List<T> {
  return draw.oneIn(4) ? all : spliced(none<T>(), 0, all);
}

function edgeOfQuorum(
  { draw, c, isSettled }: Scene,
  config: Configuration,
  i: string,
): readonly string[] {
  return (isSettled || draw.oneIn(2) ? almostQuorum : bareQuorum)(draw, c.servers, config, i);
}

/** The fields that follow from how much of its line a server has applied. */
function applied(
  { draw, past }: Scene,
  line: Line,
  lastApplied: Index,
): Pick<RaftState, 'lastApplied' | 'machine'> {
  return { lastApplied, machine: listOf(draw, snapshotAt(past, line, lastApplied).machine) };
}

function follower(
  scene: Scene,
  id: string,
  currentTerm: Term,
  line: Line,
  commitIndex: Index,
): Server {
  const { draw, c, past, isSettled } = scene;
  const first = past.origin.lastIncludedIndex;
  const lastApplied = isSettled ? commitIndex : near(draw, [commitIndex], first, commitIndex);
  const base = draw.oneIn(2)
    ? near(draw, [lastApplied, lastApplied - 2], first, lastApplied)
    : first;
  const state: RaftState = {
    currentTerm,
    votedFor: draw.oneIn(2) ? draw.pick(c.servers) : undefined,
    log: listOf(draw, between(past, line, base, endOf(past, line))),
    snapshot: snapshotAt(past, line, base),
    state: 'Follower',
    leaderId: draw.oneIn(3) ? undefined : otherThan(scene, id),
    votesGranted: none(),
    commitIndex,
    ...applied(scene, line, lastApplied),
    nextIndex: mapOf(c.servers, () => 1),
    matchIndex: mapOf(c.servers, () => 0),
    transferee: undefined,
    reading: { queue: none(), batch: none(), round: 0, acks: none() },
  };
  return { id, line, config: snapshotAt(past, line, endOf(past, line)).config, state };
}

function candidate(scene: Scene, server: Server): Server {
  const { draw, c, isSettled } = scene;
  const { id, config, state } = server;
  const votesGranted = edgeOfQuorum(scene, config, id);
  if (isSettled && decides(votesGranted, config)) return server;
  // The code's pre-candidate would stand after the model's last term, as the specification's does,
  // but no step leads there.
  const asks = c.preVote && state.currentTerm < c.bounds.electable.length && draw.oneIn(2);
  const role = asks
    ? ({ state: 'PreCandidate' } as const)
    : ({ state: 'Candidate', votedFor: id } as const);
  return { ...server, state: { ...state, ...role, leaderId: undefined, votesGranted } };
}

function reading(scene: Scene, { id, config, state }: Server): Reading {
  const { draw, c, isSettled } = scene;
  const { lastApplied, commitIndex } = state;
  const highest = draw.oneIn(2) ? commitIndex : lastApplied;
  const forwards = c.followerReads === true && !draw.oneIn(3);
  const names = [...shuffled(draw, scene.reads)];
  const some = (): readonly WaitingRead[] =>
    names
      .splice(0, draw.pick([0, 1, 2, 3, names.length]))
      .toSorted(compare)
      .map((read) => {
        const index = near(draw, [highest], 0, highest);
        return forwards && draw.oneIn(2)
          ? { read, index, from: otherThan(scene, id) }
          : { read, index };
      });
  const acks = edgeOfQuorum(scene, config, id);
  const batch = isSettled && decides(acks, config) ? [] : some();
  // The acknowledgements stay when the reads of followers have left a batch.
  const hasAcks = batch.length > 0 || (forwards && !isSettled && draw.oneIn(2));
  return {
    queue: some(),
    batch,
    round: belowBoundary(draw) + draw.below(3) + Number(hasAcks),
    acks: hasAcks ? acks : none(),
  };
}

/**
 * The commitIndex of a leader that has committed all that it may (src/raft/step.ts, `mayCommit`).
 */
function settledCommit(
  { c, past }: Scene,
  { id, line, config, state }: Server,
  matchIndex: RaftState['matchIndex'],
): Index {
  const having = (n: Index): readonly string[] =>
    c.servers.filter((j) => j === id || (matchIndex[j] ?? 0) >= n);
  const agreed = Math.max(
    0,
    ...[endOf(past, line), ...Object.values(matchIndex)].filter((n) => decides(having(n), config)),
  );
  const mayCommit =
    termAt(past, line, agreed) === state.currentTerm && configIndexOf(past, line) <= agreed;
  return mayCommit ? Math.max(agreed, state.commitIndex) : state.commitIndex;
}

/**
 * The servers at the edge of a quorum have some entry after commitIndex. The others are just before
 * it, or near the snapshot.
 */
function leader(scene: Scene, server: Server): Server {
  const { draw, c, past, isSettled } = scene;
  const { id, line, config, state } = server;
  const base = state.snapshot.lastIncludedIndex;
  const last = endOf(past, line);
  const retainedFrom = Math.max(past.origin.lastIncludedIndex, base - (c.maxRetained ?? 0));
  const behind = [base, base - 2, retainedFrom, retainedFrom - 1];
  const target = Math.min(
    last,
    near(
      draw,
      [state.commitIndex + 1, configIndexOf(past, line), last],
      state.commitIndex + 1,
      last + 1,
    ),
  );
  const ahead = edgeOfQuorum(scene, config, id);
  const matchIndex = mapOf(c.servers, (j) => {
    if (j === id) return 0;
    if (ahead.includes(j)) return near(draw, [target, last], target, last);
    return draw.oneIn(4)
      ? 0
      : near(draw, draw.oneIn(2) ? behind : [target - 1, state.commitIndex], 0, target - 1);
  });
  const nextIndex = mapOf(c.servers, (j) => {
    const match = matchIndex[j] ?? 0;
    return (
      1 +
      near(draw, [match, match, last, last - (c.maxEntries ?? 0), draw.pick(behind)], match, last)
    );
  });
  const successors = config.voters.filter(
    (j) => j !== id && !(isSettled && matchIndex[j] === last),
  );
  const transferee = successors.length > 0 && draw.oneIn(4) ? draw.pick(successors) : undefined;
  const commitIndex = isSettled ? settledCommit(scene, server, matchIndex) : state.commitIndex;
  const mustAct =
    !isElector(config, id) || (config.outgoing !== undefined && transferee === undefined);
  if (isSettled && mustAct && configIndexOf(past, line) <= commitIndex) return server;
  const progress = {
    commitIndex,
    ...(isSettled && applied(scene, line, commitIndex)),
    nextIndex,
    matchIndex,
    transferee,
  };
  const leading: Server = {
    ...server,
    state: { ...state, state: 'Leader', votedFor: id, leaderId: id, ...progress },
  };
  return { ...leading, state: { ...leading.state, reading: reading(scene, leading) } };
}

/** Only a leader that runs with leases has one, and it has none once it has yielded. */
function timed(
  { draw, c }: Scene,
  { id, state }: Server,
): { readonly promise: number; readonly lease: Lease } {
  const { electionTimeout = 0, leaseTime = 0 } = leaseTimesOf(c, id) ?? {};
  const left = (most: number): number =>
    draw.oneIn(3) ? 0 : near(draw, [1, most, Math.floor(most / 3)], 0, most);
  const mayHold = state.state === 'Leader' && leaseTime > 0;
  const yielded = mayHold && draw.oneIn(6);
  const most = mayHold && !yielded ? leaseTime : 0;
  return {
    promise: left(electionTimeout),
    lease: { left: left(most), claim: left(most), yielded },
  };
}

/**
 * `Upkeep` leaves offsets only on a leader, and a partial snapshot only if it ends after
 * commitIndex.
 */
function extended(scene: Scene, { line, state }: Server): Extended {
  const { draw, c, past, isSettled } = scene;
  const { chunkSize = 0, maxRetained = 0 } = c;
  const { commitIndex, lastApplied, snapshot } = state;
  const base = snapshot.lastIncludedIndex;
  const size = snapshot.machine.length;
  const names =
    c.followerReads === true && state.state !== 'Leader' ? [...shuffled(draw, scene.reads)] : [];
  const some = (): readonly string[] =>
    names.splice(0, draw.pick([0, 1, 2, 3, names.length])).toSorted(compare);
  const lowest = isSettled ? lastApplied + 1 : 0;
  const isReceiving = chunkSize > 0 && state.state !== 'Leader' && !draw.oneIn(3);
  const index = isReceiving
    ? near(draw, [commitIndex + 1, endOf(past, line)], commitIndex + 1, endOf(past, line) + 2)
    : 0;
  const received = isReceiving
    ? chunkSize * Math.ceil(draw.pick([1, 1, 4, 9, 30, 60, 65]) / chunkSize)
    : 0;
  const retainedBase =
    base - upTo(draw, Math.min(maxRetained, base - past.origin.lastIncludedIndex));
  const isSending = chunkSize > 0 && state.state === 'Leader';
  return {
    asking: some(),
    waiting: some().map((read) => ({
      read,
      index: near(draw, [lastApplied, lastApplied + 2], lowest, lastApplied + 12),
    })),
    incoming: { index, data: listOf(draw, commands(draw, c, received)) },
    offsets: mapOf(c.servers, () =>
      isSending ? near(draw, [0, chunkSize, size - chunkSize], 0, size) : 0,
    ),
    retained: {
      prevTerm: retainedBase === base ? 0 : termAt(past, line, retainedBase),
      entries: between(past, line, retainedBase, base),
    },
  };
}

/**
 * The entry of a leader that is changing the members. Half of these changes remove the leader
 * itself.
 */
function change({ draw, c }: Scene, id: string, term: Term): Entry {
  return {
    term,
    type: 'config',
    config: configuration(draw, draw.oneIn(2) ? c.servers.filter((j) => j !== id) : c.servers),
  };
}

/**
 * A leader that may add servers: it has committed a configuration that has a learner and leaves out
 * another server.
 */
function recruiter(scene: Scene, id: string): Server {
  const { draw, c, past } = scene;
  const { term, log } = draw.pick(past.reigns);
  const others = shuffled(
    draw,
    c.servers.filter((j) => j !== id),
  ).slice(1);
  const config = {
    voters: [id, ...others.slice(1)].toSorted(compare),
    learners: others.slice(0, 1),
  };
  const line: Line = [...log, { term, type: 'config', config }];
  return leader(scene, follower(scene, id, term, line, endOf(past, line)));
}

function inRole(scene: Scene, id: string): Server {
  const { draw, past, isSettled } = scene;
  const first = past.origin.lastIncludedIndex;
  const role = draw.pick([
    'follower',
    'follower',
    'leader',
    'leader',
    'leader',
    'candidate',
  ] as const);
  const { term, log } = draw.pick(past.reigns);
  const isChanging = role === 'leader' && draw.oneIn(4);
  const whole = isChanging ? [...log, change(scene, id, term)] : log;
  const line = role === 'leader' ? whole : log.slice(0, upTo(draw, log.length));
  const last = endOf(past, line);
  const configIndex = configIndexOf(past, line);
  // A leader's guards turn on an entry of its term and on its configuration. A follower needs
  // uncommitted entries to have conflicts.
  const ownFrom = first + line.findLastIndex((entry) => entry.term < term) + 2;
  const marks =
    role === 'leader'
      ? [last, last, last - 1, last - 3, ownFrom, configIndex - 1]
      : [first, last, ownFrom - 2, configIndex];
  const currentTerm = role === 'leader' ? term : Math.max(term, draw.pick(past.reigns).term);
  const server = follower(
    scene,
    id,
    currentTerm,
    line,
    near(draw, marks, first, last - Number(isChanging && isSettled)),
  );
  if (role === 'follower') return server;
  return role === 'leader' ? leader(scene, server) : candidate(scene, server);
}

export function serverOf(scene: Scene, id: string): Server {
  const { draw, c, isSettled } = scene;
  // The models of running servers can afford few states, so they cannot leave this to chance.
  const server = isSettled && draw.oneIn(10) ? recruiter(scene, id) : inRole(scene, id);
  const options = {
    ...(c.leases && timed(scene, server)),
    ...(hasOptions(c) && { extended: extended(scene, server) }),
  };
  return { ...server, state: { ...server.state, ...options } };
}
