/**
 * Binds running replicas with membership changes to MultiPaxosMembers.tla. The specification allows more than a running replica does, so
 * properties fix the rest: which change a leader proposes, when a replica starts a ballot, and when a leader steps down. They repeat the
 * rules of src/multi-paxos/step.ts independently, so that a mutant of that file cannot change them.
 */
import { at, compare, type Model, mapOf } from '../../../src/core/index.ts';
import type {
  MultiPaxosStepAction as Action,
  Members,
  Msg1a,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import { Base, Electorates, IsSettled, LastSlot, Newest, Owner, VoteOf } from '../../../src/multi-paxos/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Binding, Refinement } from '../../lockstep/binding.ts';
import { rememberingModel } from '../../system/model.ts';
import { rememberingObserver } from '../../system/remember.ts';
import { once, strangersOf } from '../common/systems.ts';
import type { Module } from './binding.ts';
import { type MembersVariable, membersConfig, membersSpecStep, membersVariables } from './members.ts';
import { coreEvents, plannedSteps } from './step.ts';

/** The first ballot that is assigned by a hash of the replica's name. */
const FIRST_BY_NAME = 2 ** 30;

/** The members that an operator asks for, or `undefined` if the event is not a valid change. */
function wanted(now: Members, a: Action): Members | undefined {
  const isMember = (j: string): boolean => now.voters.includes(j) || now.learners.includes(j);
  const among = (voters: readonly string[], learners: readonly string[]): Members => ({
    voters: [...voters].sort(),
    learners: learners.filter((j) => !voters.includes(j)).sort(),
  });
  const others = (names: readonly string[], j: string): readonly string[] => names.filter((name) => name !== j);
  switch (a.type) {
    case 'AddLearner':
      return isMember(a.j) ? undefined : among(now.voters, [...now.learners, a.j]);
    case 'AddServer':
      return now.learners.includes(a.j) ? among([...now.voters, a.j], now.learners) : undefined;
    case 'RemoveServer':
      return isMember(a.j) ? among(others(now.voters, a.j), others(now.learners, a.j)) : undefined;
    case 'ChangeVoters':
      return a.voters.every(isMember) && compare([...a.voters].sort(), now.voters) !== 0 ? among(a.voters, now.learners) : undefined;
    default:
      return undefined;
  }
}

/** The numbers after `first`, up to and including `last`. */
function between(first: number, last: number): readonly number[] {
  return Array.from({ length: Math.max(0, last - first) }, (_, n) => first + 1 + n);
}

/** Whether the replica is a leader with no change in progress. */
function mayChange(c: MultiPaxosModelConfig, s: MultiPaxosState): boolean {
  const isOpen = between(s.commit, LastSlot(s)).some((slot) => VoteOf(s, slot).val?.members !== undefined);
  return s.phase === 'lead' && s.best.length === 0 && !isOpen && IsSettled(c, s);
}

/** The model's commands that a leader may propose for an operator's request. */
function commandsFor(c: MultiPaxosModelConfig, a: Action, s: MultiPaxosState): readonly string[] {
  const voters = mayChange(c, s) ? wanted(Newest(c, s), a)?.voters : undefined;
  return Object.entries(c.bounds.changes ?? {}).flatMap(([v, named]) => (compare(named, voters) === 0 ? [v] : []));
}

/** One replica's view of another. */
interface Status {
  readonly isVoter: boolean;
  /** True for a voter, a learner, and a removed replica that is still the leader. */
  readonly isKnown: boolean;
}

function statusOf(c: MultiPaxosModelConfig, s: MultiPaxosState, j: string): Status {
  const { voters, learners } = Newest(c, s);
  const isVoter = Electorates(c, s).some((electorate) => electorate.includes(j));
  return { isVoter, isKnown: isVoter || [...voters, ...learners, Owner(c, s.maxBal)].includes(j) };
}

/** Whether a replica must answer a prepare request with a promise. */
function mustPromise(c: MultiPaxosModelConfig, s: MultiPaxosState, m: Msg1a): boolean {
  return m.bal > s.maxBal && m.first > Base(s) && (m.first > s.commit + 1 || statusOf(c, s, Owner(c, m.bal) ?? '').isKnown);
}

/** Whether an event gives a replica a reason to run for election. */
function isReasonToRun(c: MultiPaxosModelConfig, a: Action, s: MultiPaxosState): boolean {
  const { isVoter } = statusOf(c, s, a.i);
  const wasRemoved = s.commit > 0 && !Newest(c, s).learners.includes(a.i);
  const mayLead = s.phase !== 'lead' && (isVoter || wasRemoved || s.phase === 'prepare');
  if (a.type === 'ElectionTimeout') return mayLead;
  if (a.type !== 'Receive') return false;
  const { m } = a;
  switch (m.type) {
    // The leader has chosen this replica as its successor.
    case 'HandOver':
      return mayLead && m.bal === s.maxBal;
    // This non-voter has promised a higher ballot, and no voter will tell the leader about it.
    case 'Heartbeat':
      return s.phase === 'idle' && m.bal < s.maxBal && !isVoter;
    // Either a non-voter has outbid this leader, or a candidate does not know about the higher ballot that this non-voter promised.
    case '1a':
      if (s.phase === 'lead') return mustPromise(c, s, m) && !statusOf(c, s, Owner(c, m.bal) ?? '').isVoter;
      return s.phase === 'idle' && m.bal < s.maxBal && !isVoter;
    case 'Snapshot':
      return s.phase === 'prepare' && m.slot > s.commit;
    default:
      return false;
  }
}

/** Whether a leader has committed a slot that changes the voters of the next slots. */
function hasNewVoters(c: MultiPaxosModelConfig, a: Action, before: MultiPaxosState, after: MultiPaxosState): boolean {
  const isOutbid = a.type === 'Receive' && a.m.type !== 'Snapshot' && a.m.bal > before.maxBal;
  return before.phase !== 'idle' && !isOutbid && compare(Electorates(c, before), Electorates(c, after)) !== 0;
}

/**
 * Whether every replica, including one that joined later, picks its lowest ballot above the highest that it has seen. Models reach only the
 * low ballots that are assigned by position in `order`, so this also tries the ballots that are assigned by name.
 */
function haveBallots(own: Module, { bounds: _, ...c }: MultiPaxosModelConfig): boolean {
  const [first = ''] = c.replicas;
  const order = [first, 'another'];
  const replicas = [...order, ...c.replicas.slice(1), 'n', 'n69'];
  const open = { ...c, order, replicas };
  const start = own.protocol.init(open, first);
  // With fixed membership, a replica outside `order` owns no ballot.
  const { alpha: __, ...closed } = open;
  if (own.actions.Phase1a(closed, 'n', start) !== undefined) return false;
  const isLeast = (j: string, seen: number): boolean => {
    const b = own.actions.Phase1a(open, j, { ...start, maxBal: seen })?.state.maxBal ?? 0;
    const least = order.includes(j) && seen < FIRST_BY_NAME - order.length ? seen : Math.max(seen, FIRST_BY_NAME - 1);
    return b > seen && own.Owner(open, b) === j && !between(least, b - 1).some((other) => own.Owner(open, other) === j);
  };
  return (
    order.every((j, place) => own.PlaceOf(open, j) === place) &&
    replicas.every((j) => [0, 7, FIRST_BY_NAME - 1, FIRST_BY_NAME, FIRST_BY_NAME + 1000].every((seen) => isLeast(j, seen)))
  );
}

/** Whether prepare quorums and accept quorums intersect for every `acceptSize`. */
function haveQuorums(own: Module, c: MultiPaxosModelConfig): boolean {
  const voters = ['a', 'b', 'c', 'd'];
  const sizes = between(0, voters.length);
  return sizes.every((acceptSize) =>
    sizes.every((n) => own.IsPrepareQuorum({ ...c, acceptSize }, voters.slice(0, n), voters) === n + acceptSize > voters.length),
  );
}

type Properties = NonNullable<Refinement<ObservedMultiPaxos, Action, string>['properties']>;

/** @param own the module to check */
function runningProperties(c: MultiPaxosModelConfig, own: Module): Properties {
  const of =
    (holds: (a: Action, after: MultiPaxosState, before: MultiPaxosState) => boolean): Properties[string] =>
    (a, to, from) =>
      a.type === 'Restart' || holds(a, at(to.processes, a.i), at(from.processes, a.i));
  return {
    /** Checks ballots and quorum sizes that no bounded model reaches. The result does not depend on the state, so it is checked only at first elections. */
    IsForAnyMembers: of(
      (a, _, before) => a.type !== 'ElectionTimeout' || before.maxBal > 0 || (haveBallots(own, c) && haveQuorums(own, c)),
    ),
    /** A leader proposes exactly the requested change, and only one change at a time. */
    MakesTheChange: of((a, after, before) => {
      if (a.type === 'Receive' || LastSlot(after) === LastSlot(before)) return true;
      const made = VoteOf(after, LastSlot(before) + 1).val?.members;
      return made === undefined || (mayChange(c, before) && compare(made, wanted(Newest(c, before), a)) === 0);
    }),
    /** A replica starts a ballot if and only if it has a reason to. */
    StandsForAReason: of((a, after, before) => {
      const seen = a.type === 'Receive' && a.m.type === '1a' ? Math.max(a.m.bal, before.maxBal) : before.maxBal;
      const runs = after.maxBal > before.maxBal && Owner(c, after.maxBal) === a.i;
      const isReason = isReasonToRun(c, a, before) || hasNewVoters(c, a, before, after);
      return runs === (isReason && between(seen, c.bounds.maxBallot).some((b) => Owner(c, b) === a.i));
    }),
    /** A replica ignores a prepare request from a removed replica, unless that replica has committed more. */
    HearsMembers: of((a, after, before) => {
      if (a.type !== 'Receive' || a.m.type !== '1a' || a.m.bal <= before.maxBal) return true;
      return after.maxBal >= a.m.bal === mustPromise(c, before, a.m);
    }),
    /** A leader without a vote steps down exactly when it has proposed all reported votes again and a voter can take over. */
    LeadsWhileItMust: of((a, after, before) => {
      const isAnswer = a.type === 'Receive' && a.m.type === 'HeartbeatReply' && a.m.bal === before.maxBal && a.m.missing === 0;
      const current = [...((after.phase === 'lead' ? after : before).reading.current ?? []), ...(isAnswer ? [a.m.from] : [])];
      const { voters } = Newest(c, after);
      const hasSuccessor = !voters.includes(a.i) && IsSettled(c, after) && voters.some((j) => current.includes(j));
      if (after.phase === 'lead') return !hasSuccessor || after.best.length > 0;
      const hasEnded =
        after.phase === 'idle' && before.phase !== 'idle' && after.maxBal === before.maxBal && after.commit === before.commit;
      return !hasEnded || hasSuccessor || a.type === 'QuorumTimeout';
    }),
  };
}

/** The binding of running replicas with membership changes. */
export function membersStepBinding(own: Module = code): Binding<ObservedMultiPaxos, Action, MembersVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'members/step',
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxosMembers.tla',
    models: [
      { name: 'votes', config: 'models/MCMultiPaxosMembers_step.cfg', size: 'default' },
      { name: 'joins', config: 'models/MCMultiPaxosMembers_step_joins.cfg', size: 'default' },
      { name: 'asks', config: 'models/MCMultiPaxosMembers_step_asks.cfg', size: 'default' },
      { name: 'returns', config: 'models/MCMultiPaxosMembers_step_returns.cfg', size: 'default' },
      { name: 'open', config: 'models/MCMultiPaxosMembers_step_open.cfg', size: 'default' },
    ],
    code: (constant): Model<ObservedMultiPaxos, Action> => {
      const config = membersConfig(constant);
      return observed(rememberingModel(own.multiPaxosMembersStep, config), rememberingObserver(own.multiPaxosStepObserver(config)));
    },
    refinement: (t, constant) => {
      const config = membersConfig(constant);
      const specStep = membersSpecStep(t, config);
      const planned = plannedSteps(config, own, specStep);
      const followUpsOf = mapOf(config.replicas, (i) =>
        (['BecomeLeader', 'GoOnProposing', 'Commit', 'AnswerReads'] as const).map((type) => specStep({ type, i })),
      );
      return {
        variables: membersVariables(t, config),
        actions: {
          ...coreEvents(planned, specStep),
          TakeSnapshot: planned,
          TransferLeadership: planned,
          AddLearner: planned,
          AddServer: planned,
          RemoveServer: planned,
          ChangeVoters: planned,
        },
        // A replica must take the requested action if it is enabled, and then every action that no later event would trigger.
        owed: (event, to, from) => {
          const { type, i, ...a } = event;
          const followUps = at(followUpsOf, i);
          if (event.type === 'Receive' && event.m.type === 'HeartbeatReply') {
            const heard = specStep({ type: 'HandleHeartbeatReply', i, m: event.m });
            // The replica has received only this message, so the others are removed from the network.
            return [{ ...once(heard), in: { ...to, network: [event.m] } }, ...followUps];
          }
          if (event.type === 'QuorumTimeout') return [specStep({ ...event, type: 'LoseQuorum' })];
          if (type === 'TakeSnapshot') return [...followUps, once(specStep({ type, i }))];
          if ('v' in a) return [...followUps, once(specStep({ type: 'Propose', i, v: a.v }))];
          if (type === 'TransferLeadership' && 'j' in a) return [...followUps, once(specStep({ type: 'HandOver', i, j: a.j }))];
          const changes = commandsFor(config, event, at(from.processes, i)).map((v) => specStep({ type: 'Propose', i, v }));
          return [...followUps, ...changes.map((step) => ({ ...step, unless: changes }))];
        },
        properties: runningProperties(config, own),
        strangers: strangersOf(config.replicas, (to, from, { maxBal }): MultiPaxosMessage => ({ type: 'HandOver', to, from, bal: maxBal })),
      };
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  };
}
