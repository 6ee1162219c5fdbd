/**
 * Pull-based Raft whose members change, as it runs: spec/pull-raft/PullRaftReconfig.tla and src/pull-raft/members-step.ts. Each event is several actions of the
 * specification, which leaves open when a member takes them. That is what the rules here are about.
 */
import { at, compare, type Model, none, type Observed, type System, within } from '../../../src/core/index.ts';
import {
  ConfigOf,
  HasCommittedInTerm,
  initialSync,
  members,
  membersStep,
  type PullRaftHistory,
  type PullRaftModelConfig,
  type RunningMember,
} from '../../../src/pull-raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Binding, Refinement, SpecStep } from '../../lockstep/binding.ts';
import { rememberingModel } from '../../system/model.ts';
import { perEvent, rememberingObserver } from '../../system/remember.ts';
import { once, strangersOf } from '../common/systems.ts';
import { configOf, type MembersVariable, named, SPEC, stepOf, variables } from './members.ts';
import { knowsThePrimary } from './step.ts';

type Running = Observed<System<RunningMember, members.Message>, PullRaftHistory>;
type StepAction = membersStep.StepAction;
type MemberEvent = { readonly i: string } & membersStep.Event;
type Rules = NonNullable<Refinement<Running, StepAction, MembersVariable>['properties']>;

/** What an input is as an action of the system. */
function actionOf(i: string, input: members.Input): members.Action {
  return 'm' in input ? { ...input, i, j: input.m.from } : { ...input, i };
}

/** The event, if there is such a one where members do not change. */
function eventBefore(a: membersStep.Event): initialSync.Event | undefined {
  if (membersStep.isChange(a)) return undefined;
  if (a.type !== 'Receive') return a;
  return members.isConfigMessage(a.m) ? undefined : { type: 'Receive', m: a.m };
}

function allOf(config: PullRaftModelConfig, s: RunningMember): readonly string[] {
  const { voters, learners } = ConfigOf(config, s);
  return [...voters, ...learners];
}

/** Whom a member has to tell which configuration it has. */
function hearers(config: PullRaftModelConfig, a: StepAction, before: RunningMember, after: RunningMember): readonly string[] {
  const asks = a.type === 'Receive' && hasToHear(a.m, before, after) ? [a.m.from] : [];
  const { state, config: known, heldBy = none() } = after;
  if (state !== 'Primary' || known === undefined) return asks;
  // Whoever was a member, or is one, is told of a change; and told again until it has confirmed it.
  if (compare(known, before.config) !== 0) return [...asks, ...allOf(config, before), ...allOf(config, after)];
  return a.type === 'HeartbeatTimeout' ? allOf(config, after).filter((j) => !heldBy.includes(j)) : asks;
}

/** Does the sender of a message lack the member's configuration, or one that is newer than both? */
function hasToHear(m: members.Message, { config }: RunningMember, { currentTerm }: RunningMember): boolean {
  if (config === undefined) return false;
  // A primary that has not told this member of its own configuration may not know of this one.
  if (m.type === 'HeartbeatRequest') return m.term === currentTerm && config.term < currentTerm;
  const { version, term } = (m.type === 'RequestVoteRequest' && m.config) || { version: 1, term: 0 };
  return m.type === 'RequestVoteRequest' && compare([config.term, config.version], [term, version]) > 0;
}

/** Can the primary begin this change, as far as it knows? */
function canBegin(config: PullRaftModelConfig, i: string, s: RunningMember, change: membersStep.Change): boolean {
  const { voters, learners, version, term } = ConfigOf(config, s);
  const { currentTerm, lastPosition } = s;
  const isOld = term < currentTerm;
  const isReady = s.state === 'Primary' && s.wanted === undefined && HasCommittedInTerm(s) && members.LogIsHeld(config, i, s);
  if (!isReady || !(isOld || (version !== config.bounds.maxVersion && members.ConfigIsHeld(s)))) return false;
  // In a model nobody is so far behind that it would have to wait for that.
  const mayVote = (j: string): boolean => learners.includes(j) && at(lastPosition, j).term === currentTerm;
  switch (change.type) {
    case 'AddLearner':
      return !voters.includes(change.j) && !learners.includes(change.j);
    case 'AddServer':
      return mayVote(change.j);
    case 'RemoveServer':
      return learners.includes(change.j) || (voters.includes(change.j) && voters.length > 1);
    case 'ChangeVoters':
      return compare(change.voters, voters) !== 0 && change.voters.every((j) => voters.includes(j) || mayVote(j));
  }
}

/** What holds of a running member besides. */
function rulesOf(config: PullRaftModelConfig, planOf: (s: RunningMember, a: MemberEvent) => readonly members.Input[]): Rules {
  const membersOf = (a: StepAction, to: Running, from: Running): readonly [RunningMember, RunningMember] => [
    at(from.processes, a.i),
    at(to.processes, a.i),
  ];
  const restOf = perEvent((s: RunningMember, a: MemberEvent): Partial<initialSync.Taken> => {
    const event = eventBefore(a);
    return event === undefined ? {} : initialSync.step(config, a.i, s, event);
  });
  return {
    /** Before the first change, every other event leads to what it leads to where members do not change; and after that, it leads to it first. */
    DoesTheRestAsBefore: (a, to, from) => {
      const [before, after] = membersOf(a, to, from);
      // Clients of a model ask for each read once.
      if (a.type === 'Restart' || (a.type === 'ClientRead' && after === before)) return true;
      const { state, taken } = restOf(before, a);
      if (state === undefined || taken === undefined) return true;
      if (before.config === undefined && before.wanted === undefined) return compare(after, state) === 0;
      return compare(planOf(before, a).slice(0, taken.length), taken) === 0;
    },
    /** Who has no vote, and does not hear of the primary, follows nobody. */
    KnowsThePrimary: (a, to, from) => {
      const [before, after] = membersOf(a, to, from);
      const isLost = a.type === 'ElectionTimeout' && after.config?.voters.includes(a.i) === false;
      return isLost ? after.primary === undefined : knowsThePrimary(a, before, after);
    },
    /** A primary begins a change if it can, and refuses it otherwise. */
    BeginsWhatItCan: (a, to, from) => {
      const [before, after] = membersOf(a, to, from);
      return a.type === 'Restart' || !membersStep.isChange(a) || canBegin(config, a.i, before, a) === (after !== before);
    },
    /** A primary does at once what it may do for what it was asked for, until all of it is done; and nobody else does any of it. */
    PursuesWhatIsWanted: (a, to) => {
      const after = at(to.processes, a.i);
      const { state, wanted, config: known, currentTerm } = after;
      if (state !== 'Primary') return wanted === undefined;
      // Once somebody knows of a change, the primary has brought its own configuration into its term.
      const hears = a.type === 'Receive' && a.m.type === 'ConfigRequest';
      if (known === undefined) return wanted === undefined && !hears;
      if (known.term !== currentTerm) return false;
      if (wanted === undefined || !members.ConfigIsHeld(after)) return true;
      const isDone = compare([known.voters, known.learners], [wanted.voters, wanted.learners]) === 0;
      return isDone ? !known.voters.includes(a.i) : known.version === config.bounds.maxVersion || !members.LogIsHeld(config, a.i, after);
    },
    /** A member tells those of its configuration who have to know, and nobody else. */
    TellsWhoHasToKnow: (a, to, from) => {
      const [before, after] = membersOf(a, to, from);
      const told = a.type === 'Restart' ? [] : planOf(before, a).flatMap((step) => (step.type === 'SendConfig' ? [step.j] : []));
      const wanted = within(config.bounds.heartbeating, a.i) ? hearers(config, a, before, after).filter((j) => j !== a.i) : [];
      return compare([...new Set(told)].toSorted(), [...new Set(wanted)].toSorted()) === 0;
    },
  };
}

/** As it runs. What a member owes at an event is said of the events of PullRaft.tla; here, what it owes to a message with a configuration. */
export function pullRaftMembersStepBinding(own: typeof membersStep = membersStep): Binding<Running, StepAction, MembersVariable> {
  return {
    protocol: 'pull-raft',
    part: 'members-step',
    relation: 'refines',
    spec: SPEC,
    models: [
      { name: 'step', config: 'models/MCPullRaftReconfig_step.cfg', size: 'default' },
      { name: 'alone', config: 'models/MCPullRaftReconfig_step_alone.cfg', size: 'default' },
      { name: 'leaves', config: 'models/MCPullRaftReconfig_step_leaves.cfg', size: 'default' },
    ],
    code: (constant): Model<Running, StepAction> => {
      const config = configOf(constant);
      return observed(rememberingModel(own.pullRaftStep, config), rememberingObserver(own.pullRaftStepObserver(config)));
    },
    refinement: (t, constant) => {
      const config = configOf(constant);
      const specStep = stepOf(t);
      const planOf = perEvent((member: RunningMember, a: MemberEvent) => own.plan(config, a.i, member, a));
      const ofMember = perEvent((member: RunningMember, a: MemberEvent) =>
        planOf(member, a).map((input) => specStep(named(actionOf(a.i, input)))),
      );
      const planned = (a: MemberEvent, from: Running): readonly SpecStep[] => ofMember(at(from.processes, a.i), a);
      return {
        variables: variables(t, config),
        actions: {
          Receive: planned,
          ElectionTimeout: planned,
          HeartbeatTimeout: planned,
          ClientRequest: planned,
          ClientRead: planned,
          TransferLeadership: planned,
          TakeSnapshot: planned,
          AddLearner: planned,
          AddServer: planned,
          RemoveServer: planned,
          ChangeVoters: planned,
          Restart: (a) => [specStep(named(a))],
        },
        properties: rulesOf(config, planOf),
        strangers: strangersOf(
          config.servers,
          (to, from, { currentTerm }): members.Message => {
            const changed = { voters: [to], learners: none<string>(), version: 9, term: currentTerm + 1 };
            return { type: 'ConfigRequest', to, from, term: currentTerm + 1, config: changed };
          },
          (to, { currentTerm: term }) => {
            return { type: 'RequestVoteRequest', to, from: 'somebody', term, dryRun: false, position: { term: 0, index: 0 } };
          },
        ),
        owed: (a, to) => {
          if (a.type !== 'Receive' || !members.isConfigMessage(a.m)) return [];
          const { i, m } = a;
          const handled =
            m.type === 'ConfigRequest'
              ? ({ type: 'HandleConfigRequest', i, j: m.from, m } as const)
              : ({ type: 'HandleConfigResponse', i, j: m.from, m } as const);
          return [once(specStep(named(handled)))].map((step) => ({ ...step, in: { ...to, network: [m] } }));
        },
      };
    },
    source: () => ({ file: 'src/pull-raft/members-step.ts', name: 'step' }),
  };
}
