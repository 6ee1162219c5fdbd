/** The wide models of the two basic protocols, and their generated states. */
import type * as pull from '../../../src/basic/pull-raft.ts';
import type * as push from '../../../src/basic/raft.ts';
import { insert, mapOf, type System } from '../../../src/core/index.ts';
import { asNames, type Draw, type Plain, type Wide, type WideModel } from '../../runner/index.ts';
import {
  asNetwork,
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
import type { Action } from './cluster.ts';

const RARE = ['Restart', 'Timeout'];

/** A state costs more in a larger cluster, so those get fewer. */
const SIZES = [
  { servers: 1, runs: 1, generated: 10 },
  { servers: 2, runs: 1, generated: 60 },
  { servers: 3, runs: 2, generated: 150 },
  { servers: 4, runs: 1, generated: 80 },
  { servers: 6, runs: 1, generated: 60 },
  { servers: 9, runs: 1, generated: 50 },
];

function models(module: string): readonly WideModel[] {
  return SIZES.map(({ servers, runs, generated }) => ({
    name: `wide_${servers}`,
    config: `models/${module}_walks.cfg`,
    constants: [`Server = ${setOf('s', servers)}`, 'MaxIndex = 0'],
    far: { count: runs, depth: 400, rare: RARE },
    generated,
  }));
}

type Reigns = readonly Reign<push.Entry>[];

function reignsOf(draw: Draw, constant: (name: string) => Plain): Reigns {
  const values = asNames(constant('Value'));
  const entry = (term: number): push.Entry => ({ term, value: draw.pick(values) });
  return reigns(draw, { leaders: asNames(constant('Server')), after: () => belowBoundary(draw), entry });
}

/** A server with the fields that both protocols have. */
function server(draw: Draw, all: Reigns, servers: readonly string[], id: string): pull.State {
  const { term, leader, log, leads } = standing(draw, all, id);
  const state = leads ? 'Leader' : draw.pick(['Follower', 'Follower', 'Follower', 'Candidate'] as const);
  const commitIndex = draw.oneIn(3) ? upTo(draw, log.length) : draw.below(log.length + 1);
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
const MESSAGES = 24;

/** What a message is made from: its receiver, its sender, a log that is related to the receiver's, and a term close to the receiver's. */
interface Occasion {
  readonly header: { readonly from: string; readonly to: string; readonly term: number };
  readonly receiver: pull.State;
  readonly log: readonly push.Entry[];
}

function occasion(draw: Draw, all: Reigns, processes: Readonly<Record<string, pull.State>>): Occasion {
  const servers = Object.values(processes);
  const receiver = draw.pick(servers);
  const term = Math.max(0, receiver.currentTerm + draw.pick([0, 0, 0, 0, 0, 0, -1, 1]));
  const { log } = draw.pick(all.toReversed());
  return { header: { from: draw.pick(servers).id, to: receiver.id, term }, receiver, log };
}

/** The end of a log that is about as long as the receiver's. */
function lastOf(draw: Draw, { log, receiver }: Occasion): { readonly lastLogIndex: number; readonly lastLogTerm: number } {
  const lastLogIndex = Math.min(log.length, draw.oneIn(3) ? draw.below(log.length + 1) : upTo(draw, receiver.log.length + 1));
  return { lastLogIndex, lastLogTerm: log[lastLogIndex - 1]?.term ?? 0 };
}

/** A batch that starts near the point where the two logs fork. */
function batchOf(draw: Draw, { log, receiver }: Occasion): Omit<push.Message<'AppendEntries'>['body'], 'leaderCommit'> {
  const prevLogIndex = Math.min(log.length, upTo(draw, sharedLength(log, receiver.log) + Number(draw.oneIn(4))));
  const entries = log.slice(prevLogIndex, prevLogIndex + draw.below(log.length - prevLogIndex + 1));
  return { prevLogIndex, prevLogTerm: log[prevLogIndex - 1]?.term ?? 0, entries };
}

function vote(draw: Draw, at: Occasion): push.Message<'RequestVote' | 'RequestVoteResponse'> {
  if (at.receiver.state === 'Candidate') return { type: 'RequestVoteResponse', ...at.header, body: { voteGranted: !draw.oneIn(4) } };
  return { type: 'RequestVote', ...at.header, body: lastOf(draw, at) };
}

function pushMessage(draw: Draw, at: Occasion): push.Message {
  const { header, receiver, log } = at;
  if (draw.oneIn(3)) return vote(draw, at);
  if ((receiver.state === 'Leader') === draw.oneIn(8))
    return { type: 'AppendEntries', ...header, body: { ...batchOf(draw, at), leaderCommit: upTo(draw, log.length) } };
  const success = !draw.oneIn(3);
  return { type: 'AppendEntriesResponse', ...header, body: { success, matchIndex: success ? upTo(draw, receiver.log.length) : 0 } };
}

export const basicRaftWide: Wide<System<push.State, push.Message>, Action<push.Input>> = {
  models: models('MCBasicRaft'),
  lose: withoutOld,
  states: ({ constant, drawn }) =>
    drawn((draw) => {
      const servers = asNames(constant('Server'));
      const all = reignsOf(draw, constant);
      const processes = mapOf(servers, (i) => {
        const s = server(draw, all, servers, i);
        return { ...s, nextIndex: mapOf(servers, () => 1 + (s.state === 'Follower' ? 0 : upTo(draw, s.log.length))) };
      });
      return { processes, network: asNetwork(times(MESSAGES, () => pushMessage(draw, occasion(draw, all, processes)))) };
    }),
};

function pullMessage(draw: Draw, at: Occasion): pull.Message {
  const { header, receiver, log } = at;
  if (draw.oneIn(4)) return vote(draw, at);
  if (draw.oneIn(4)) return { type: 'PullEntries', ...header, body: { lastLogIndex: upTo(draw, receiver.log.length + 1) } };
  if ((receiver.state === 'Leader') !== draw.oneIn(8)) return { type: 'UpdatePosition', ...header, body: lastOf(draw, at) };
  // A response fits only if it starts at the end of the receiver's log.
  const prevLogIndex = Math.max(0, receiver.log.length + draw.pick([0, 0, 0, 0, 0, 0, -1, 1]));
  const source = log.slice(0, upTo(draw, log.length));
  const batch = { prevLogIndex, prevLogTerm: source[prevLogIndex - 1]?.term ?? 0, entries: source.slice(prevLogIndex) };
  const body = { ...batch, lastLogTerm: source.at(-1)?.term ?? 0, sourceCommit: upTo(draw, source.length) };
  return { type: 'PullEntriesResponse', ...header, body };
}

export const basicPullRaftWide: Wide<System<pull.State, pull.Message>, Action<pull.Input>> = {
  models: models('MCBasicPullRaft'),
  lose: withoutOld,
  states: ({ constant, drawn }) =>
    drawn((draw) => {
      const servers = asNames(constant('Server'));
      const all = reignsOf(draw, constant);
      const processes = mapOf(servers, (i) => server(draw, all, servers, i));
      return { processes, network: asNetwork(times(MESSAGES, () => pullMessage(draw, occasion(draw, all, processes)))) };
    }),
};
