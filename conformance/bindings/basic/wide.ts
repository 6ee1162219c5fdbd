/** The property-based tests of the two basic protocols, and their generated states. */

import type * as pull from '../../../src/basic/pull-raft.ts';
import type * as push from '../../../src/basic/raft.ts';
import { insert, mapOf, type Tagged } from '../../../src/core/index.ts';
import {
  asNames,
  type ClusterState,
  type Draw,
  historyOf,
  type Plain,
  type Wide,
  type WideModel,
} from '../../index.ts';
import { varied } from '../common/varied.ts';
import {
  belowBoundary,
  type Reign,
  reigns,
  setOf,
  sharedLength,
  standing,
  subset,
  times,
  upTo,
  withoutOld,
} from '../common/wide.ts';

const RARE = ['Restart', 'Timeout'];
/**
 * A candidate that pulls gives up, so elections seldom end unless pulls are rare. Requests must
 * then be rare too, or no log catches up.
 */
const RARE_IN_PULL = [...RARE, 'PullEntries', 'ClientRequest'];

/** A state costs more in a larger cluster, so those get fewer. */
const SIZES = [
  { servers: 1, depth: 60, generated: 10 },
  { servers: 2, depth: 120, generated: 40 },
  { servers: 3, depth: 300, generated: 135 },
  { servers: 4, depth: 200, generated: 70 },
  { servers: 6, depth: 200, generated: 40 },
  { servers: 9, depth: 300, generated: 30 },
];

/** @param factor multiplies the numbers of generated states */
function models(module: string, rare: readonly string[], factor: number): readonly WideModel[] {
  const all = SIZES.map(({ servers, depth, generated }) => ({
    name: `wide_${servers}`,
    config: `models/${module}_walks.cfg`,
    constants: [`Server = ${setOf('s', servers)}`, 'MaxIndex = 0'],
    far: { count: 1, depth, rare },
    generated: Math.round(factor * generated),
  }));
  return varied('basic', all, 1);
}

/** The terms so far, and a source of the logs that senders of messages have. */
interface Past {
  readonly all: readonly Reign<push.Entry>[];
  readonly source: (receiver: pull.State) => readonly push.Entry[];
}

/** Logs that fork as real logs do. They may be long, and their terms may be large. */
function forkedPast(draw: Draw, leaders: readonly string[], values: readonly string[]): Past {
  const entry = (term: number): push.Entry => ({ term, value: draw.pick(values) });
  const all = reigns(draw, { leaders, after: () => belowBoundary(draw), entry });
  return { all, source: () => draw.pick(all.toReversed()).log };
}

/**
 * Any logs of about three entries and three terms. They cost little, and their lengths, indexes and
 * terms often coincide.
 */
function tinyPast(draw: Draw, leaders: readonly string[], values: readonly string[]): Past {
  const extended = (start: readonly push.Entry[], latest: number): readonly push.Entry[] => {
    const least = start.at(-1)?.term ?? 1;
    const count = upTo(draw, draw.pick([3, 3, 3, 4]) - start.length);
    const terms = times(count, () => least + draw.below(latest - least + 1)).toSorted(
      (a, b) => a - b,
    );
    return [...start, ...terms.map((term) => ({ term, value: draw.pick(values) }))];
  };
  const all = times(draw.pick([2, 3, 3, 3, 4]), (k) => ({
    term: k + 1,
    leader: draw.pick(leaders),
    log: extended([], k + 1),
  }));
  return {
    all,
    source: ({ log }) => extended(log.slice(0, draw.below(log.length + 1)), all.length),
  };
}

/** Large clusters are there for their quorums and cost more, so they get no tiny logs. */
function pastOf(draw: Draw, constant: (name: string) => Plain): Past {
  const servers = asNames(constant('Server'));
  const isForked = draw.oneIn(servers.length > 4 ? 1 : 2);
  return (isForked ? forkedPast : tinyPast)(draw, servers, asNames(constant('Value')));
}

function commitOf(draw: Draw, log: readonly push.Entry[]): number {
  return draw.oneIn(2) ? upTo(draw, log.length) : draw.below(log.length + 1);
}

/** A server with the fields that both protocols have. */
function server(draw: Draw, { all }: Past, servers: readonly string[], id: string): pull.State {
  const { term, leader, log, leads } = standing(draw, all, id);
  const state = leads
    ? 'Leader'
    : draw.pick(['Follower', 'Follower', 'Follower', 'Candidate'] as const);
  const commitIndex = commitOf(draw, log);
  return {
    id,
    servers,
    currentTerm: term + Number(state === 'Candidate' && draw.oneIn(3)),
    votedFor: state === 'Follower' ? draw.pick([undefined, leader, draw.pick(servers)]) : id,
    log,
    state,
    votesGranted: state === 'Candidate' || draw.oneIn(4) ? insert(subset(draw, servers), id) : [],
    commitIndex,
    lastApplied: upTo(draw, commitIndex),
    matchIndex: mapOf(servers, () => (leads || state === 'Candidate' ? upTo(draw, log.length) : 0)),
  };
}

/** A state has about this many messages. A message costs little, and each one tests a handler. */
const MESSAGES = 32;

/**
 * What a message is made from: its receiver, its sender, a log that is related to the receiver's,
 * and a term close to the receiver's.
 */
interface Occasion {
  readonly header: { readonly from: string; readonly to: string; readonly term: number };
  readonly receiver: pull.State;
  readonly log: readonly push.Entry[];
}

function occasion(
  draw: Draw,
  { source }: Past,
  nodes: Readonly<Record<string, pull.State>>,
): Occasion {
  const servers = Object.values(nodes);
  const receiver = draw.pick(servers);
  const term = Math.max(
    0,
    receiver.currentTerm + draw.pick([0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 1, -2, 2]),
  );
  const log = source(receiver);
  return { header: { from: draw.pick(servers).id, to: receiver.id, term }, receiver, log };
}

/** The end of a log that is about as long as the receiver's. */
function lastOf(
  draw: Draw,
  { log, receiver }: Occasion,
): { readonly lastLogIndex: number; readonly lastLogTerm: number } {
  const lastLogIndex = Math.min(
    log.length,
    draw.oneIn(3) ? draw.below(log.length + 1) : upTo(draw, receiver.log.length + 1),
  );
  return { lastLogIndex, lastLogTerm: log[lastLogIndex - 1]?.term ?? 0 };
}

/** A batch that starts near the point where the two logs fork. */
function batchOf(
  draw: Draw,
  { log, receiver }: Occasion,
): Omit<push.Message<'AppendEntries'>['body'], 'leaderCommit'> {
  const prevLogIndex = Math.min(
    log.length,
    upTo(draw, sharedLength(log, receiver.log) + draw.pick([0, 0, 0, 0, 1, 2])),
  );
  const entries = log.slice(prevLogIndex, prevLogIndex + upTo(draw, log.length - prevLogIndex));
  return { prevLogIndex, prevLogTerm: log[prevLogIndex - 1]?.term ?? 0, entries };
}

function vote(draw: Draw, at: Occasion): push.Message<'RequestVote' | 'RequestVoteResponse'> {
  if (at.receiver.state === 'Candidate')
    return { type: 'RequestVoteResponse', ...at.header, body: { voteGranted: !draw.oneIn(4) } };
  return { type: 'RequestVote', ...at.header, body: lastOf(draw, at) };
}

function pushMessage(draw: Draw, at: Occasion): push.Message {
  const { header, receiver, log } = at;
  if (draw.oneIn(3)) return vote(draw, at);
  if ((receiver.state === 'Leader') === draw.oneIn(8))
    return {
      type: 'AppendEntries',
      ...header,
      body: { ...batchOf(draw, at), leaderCommit: commitOf(draw, log) },
    };
  const success = !draw.oneIn(3);
  return {
    type: 'AppendEntriesResponse',
    ...header,
    body: { success, matchIndex: success ? upTo(draw, receiver.log.length) : 0 },
  };
}

export const basicRaftWide: Wide<ClusterState, Tagged> = {
  models: models('MCBasicRaft', RARE, 1),
  lose: withoutOld,
  states: ({ constant, drawn }) =>
    drawn((draw) => {
      const servers = asNames(constant('Server'));
      const past = pastOf(draw, constant);
      const nodes = mapOf(servers, (i) => {
        const s = server(draw, past, servers, i);
        return {
          ...s,
          nextIndex: mapOf(
            servers,
            () => 1 + (s.state === 'Follower' ? 0 : upTo(draw, s.log.length)),
          ),
        };
      });
      return {
        nodes,
        network: historyOf(times(MESSAGES, () => pushMessage(draw, occasion(draw, past, nodes)))),
      };
    }),
};

function pullMessage(draw: Draw, at: Occasion): pull.Message {
  const { header, receiver, log } = at;
  if (draw.oneIn(4)) return vote(draw, at);
  if (draw.oneIn(4))
    return {
      type: 'PullEntries',
      ...header,
      body: { lastLogIndex: upTo(draw, receiver.log.length + 1 + draw.below(3)) },
    };
  if ((receiver.state === 'Leader') !== draw.oneIn(8))
    return { type: 'UpdatePosition', ...header, body: lastOf(draw, at) };
  // A response fits only if it starts at the end of the receiver's log.
  const prevLogIndex = Math.max(0, receiver.log.length + draw.pick([0, 0, 0, 0, 0, 0, -1, 1]));
  const source = draw.oneIn(2) ? log : log.slice(0, upTo(draw, log.length));
  const batch = {
    prevLogIndex,
    prevLogTerm: source[prevLogIndex - 1]?.term ?? 0,
    entries: source.slice(prevLogIndex),
  };
  const body = {
    ...batch,
    lastLogTerm: source.at(-1)?.term ?? 0,
    sourceCommit: commitOf(draw, source),
  };
  return { type: 'PullEntriesResponse', ...header, body };
}

export const basicPullRaftWide: Wide<ClusterState, Tagged> = {
  // Its leaders have no action for each follower and index, so a state costs less.
  models: models('MCBasicPullRaft', RARE_IN_PULL, 1.25),
  lose: withoutOld,
  states: ({ constant, drawn }) =>
    drawn((draw) => {
      const servers = asNames(constant('Server'));
      const past = pastOf(draw, constant);
      const nodes = mapOf(servers, (i) => server(draw, past, servers, i));
      return {
        nodes,
        network: historyOf(times(MESSAGES, () => pullMessage(draw, occasion(draw, past, nodes)))),
      };
    }),
};
