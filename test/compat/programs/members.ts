/** What 13ecaca0 added to the protocols: joint consensus in Raft, and snapshots and membership changes in MultiPaxos and pull-based Raft. */
import { deepEqual, equal } from 'node:assert/strict';
import { Base, type MultiPaxosConfig, members } from 'lockstep-consensus/multi-paxos';
import { ConfigOf, membersStep, type PullRaftConfig } from 'lockstep-consensus/pull-raft';
import { Config, IsJoint, joint, type RaftConfig, Voters } from 'lockstep-consensus/raft';

/** Servers in one process, whose messages arrive at once. */
function cluster<S, E, M extends object>(
  init: (name: string) => S,
  step: (name: string, state: S, event: E) => { readonly state: S; readonly send: readonly M[] },
  receive: (m: M) => E,
): { state(name: string): S; happens(name: string, ...events: readonly E[]): void } {
  const states = new Map<string, S>();
  const state = (name: string): S => states.get(name) ?? init(name);
  const happens = (name: string, ...events: readonly E[]): void => {
    for (const event of events) {
      const after = step(name, state(name), event);
      states.set(name, after.state);
      for (const m of after.send) if ('to' in m && typeof m.to === 'string') happens(m.to, receive(m));
    }
  };
  return { state, happens };
}

const servers = ['a', 'b', 'c'];
const beat = { type: 'HeartbeatTimeout' } as const;

const raftConfig: RaftConfig = { servers, initVoters: ['a'], initLearners: ['b', 'c'], preVote: true, noOp: true };
const raft = cluster(
  (name) => joint.protocol.init(raftConfig, name),
  (name, state, event: joint.Event) => joint.step(raftConfig, name, state, event),
  (m): joint.Event => ({ type: 'Receive', m }),
);
raft.happens('a', { type: 'ElectionTimeout' }, beat, beat, { type: 'ChangeVoters', voters: servers });
raft.happens('a', beat, beat, beat);
deepEqual([Voters(raft.state('c')), IsJoint(Config(raft.state('c')))], [servers, false]);

const paxosConfig: MultiPaxosConfig = { replicas: servers, order: servers, alpha: 2 };
const paxos = cluster(
  (name) => members.protocol.init(paxosConfig, name),
  (name, state, event: members.Event) => members.step(paxosConfig, name, state, event),
  (m): members.Event => ({ type: 'Receive', m }),
);
paxos.happens('a', { type: 'ElectionTimeout' }, { type: 'ClientRequest', v: 'one' }, beat, { type: 'TakeSnapshot' });
equal(Base(paxos.state('a')), 1);
paxos.happens('a', { type: 'TransferLeadership', j: 'b' }, beat);
equal(paxos.state('b').phase, 'lead');

const pullConfig: PullRaftConfig = {
  ...{ servers, voters: ['a'], members: ['a'] },
  ...{ positionTerm: true, sourceTermChecked: true, chaining: true, dryRun: true, cursor: true },
};
const pull = cluster(
  (name) => membersStep.runningProtocol.init(pullConfig, name),
  (name, state, event: membersStep.Event) => membersStep.step(pullConfig, name, state, event),
  (m): membersStep.Event => ({ type: 'Receive', m }),
);
pull.happens('a', { type: 'ElectionTimeout' }, beat, { type: 'AddLearner', j: 'b' }, beat);
deepEqual(ConfigOf(pullConfig, pull.state('b')).learners, ['b']);
