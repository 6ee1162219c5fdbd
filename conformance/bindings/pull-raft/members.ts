/**
 * Binds membership changes to spec/pull-raft/PullRaftReconfig.tla, action by action and event by event. That specification groups all
 * actions that do not depend on the membership as `Same` and `SameSync`. The other bindings tell those actions apart.
 */
import { match } from 'ts-pattern';
import { at, compare, none, within } from '../../../src/core/index.ts';
import type { MemberChange } from '../../../src/core/members.ts';
import * as code from '../../../src/pull-raft/index.ts';
import {
  ConfigIsHeld,
  ConfigOf,
  HasCommittedInTerm,
  inputs,
  isChange,
  isConfigMessage,
  LogIsHeld,
  type Members,
  type ObservedPullRaft,
  type PullRaftAction,
  type PullRaftMessage,
  type PullRaftModelConfig,
  type PullRaftStepAction,
  type RunningMember,
} from '../../../src/pull-raft/index.ts';
import type { Binding, Plain, Refinement, SpecStep } from '../../lockstep/binding.ts';
import { asMaps, asNames, asNumber, type Tla, type TlaValue } from '../../lockstep/tla.ts';
import { perEvent } from '../../system/remember.ts';
import { once, renamed, specStepOf, strangersOf } from '../common/systems.ts';
import { type Code, perMember, source, systemOf, type Variables, values } from './binding.ts';
import { type Named, pullRaftSyncConfig, type SyncVariable, syncVariables } from './snapshots.ts';
import { actionOf, coreEvents, knowsThePrimary, type MemberEvent, plannedSteps, type Running, runningSystemOf } from './step.ts';

const SPEC = 'spec/pull-raft/MCPullRaftReconfig.tla';

type MembersVariable = SyncVariable | 'config' | 'heldBy';

/** The specification prefixes these actions with `Config`. */
const PREFIXED = [
  'Timeout',
  'BecomeCandidate',
  'HandleRequestVoteRequest',
  'BecomePrimary',
  'AdvanceCommitPoint',
  'AnswerReads',
  'StepDown',
  'HandleStepUpRequest',
  'Restart',
] as const;
/** These actions have the same names in the specification. */
const OWN = ['BringConfig', 'Reconfigure', 'SendConfig', 'HandleConfigRequest', 'HandleConfigResponse'] as const;
const SYNC: readonly string[] = ['TakeSnapshot', 'HandlePullEntriesRequest', 'InitialSync'];

type Name = `Config${(typeof PREFIXED)[number]}` | (typeof OWN)[number] | 'Same' | 'SameSync';

function named(action: PullRaftAction): Named<Name> {
  const prefixed = PREFIXED.find((name) => name === action.type);
  const own = OWN.find((name) => name === action.type);
  if (prefixed !== undefined) return { type: `Config${prefixed}`, action };
  return { type: own ?? (SYNC.includes(action.type) ? 'SameSync' : 'Same'), action };
}

/** Reads the model's constants into the code's configuration. */
function configOf(constant: (name: string) => Plain): PullRaftModelConfig {
  const config = pullRaftSyncConfig(constant);
  const wanted = asMaps(constant('Wanted')).map(
    (x): Members => ({ voters: asNames(x.get('voters') ?? none()), learners: asNames(x.get('learners') ?? none()) }),
  );
  const bounds = { ...config.bounds, wanted, maxVersion: asNumber(constant('MaxVersion')) };
  return { ...config, voters: asNames(constant('InitVoter')), bounds };
}

function stepOf(t: Tla): (action: PullRaftAction) => SpecStep {
  const specStep = specStepOf(t);
  const names = (x: readonly string[]): TlaValue => t.set(x.map(t.model));
  return (action) => {
    const name = named(action).type;
    if (name === 'Same' || name === 'SameSync') return { name, parameters: [] };
    if (action.type !== 'Reconfigure') return { name, parameters: specStep(action).parameters };
    const { voters, learners } = action.wanted;
    return { name, parameters: [t.model(action.i), t.record({ voters: names(voters), learners: names(learners) })] };
  };
}

function variables(t: Tla, c: PullRaftModelConfig): Variables<MembersVariable> {
  const v = values(t, c);
  return {
    ...syncVariables(t, c),
    config: perMember(t, c, (p) => v.config(ConfigOf(c, p))),
    heldBy: perMember(t, c, (p) => v.names(p.heldBy ?? none())),
  };
}

/** The binding of PullRaftReconfig.tla, action by action. */
export function pullRaftMembersBinding(own: Code = code): Binding<ObservedPullRaft, Named<Name>, MembersVariable> {
  return {
    protocol: 'pull-raft',
    part: 'members',
    spec: SPEC,
    models: [
      { name: 'small', config: 'models/MCPullRaftReconfig_small.cfg', size: 'default' },
      { name: 'dryrun', config: 'models/MCPullRaftReconfig_dryrun.cfg', size: 'default' },
      { name: 'handover', config: 'models/MCPullRaftReconfig_handover.cfg', size: 'default' },
      { name: 'learner', config: 'models/MCPullRaftReconfig_learner.cfg', size: 'default' },
      { name: 'leaves', config: 'models/MCPullRaftReconfig_leaves.cfg', size: 'default' },
      { name: 'three', config: 'models/MCPullRaftReconfig_three.cfg', size: 'small' },
      { name: 'again', config: 'models/MCPullRaftReconfig_again.cfg', size: 'default' },
      { name: 'rival', config: 'models/MCPullRaftReconfig_rival.cfg', size: 'default' },
      { name: 'walks', config: 'models/MCPullRaftReconfig_walks.cfg', size: 'walks' },
    ],
    code: (constant) => renamed(systemOf(own.pullRaftMembers, configOf(constant)), named),
    refinement: (t, constant) => {
      const specStep = stepOf(t);
      const step = (a: Named<Name>): readonly SpecStep[] => [specStep(a.action)];
      return {
        variables: variables(t, configOf(constant)),
        actions: {
          ConfigTimeout: step,
          ConfigBecomeCandidate: step,
          ConfigHandleRequestVoteRequest: step,
          ConfigBecomePrimary: step,
          ConfigAdvanceCommitPoint: step,
          ConfigAnswerReads: step,
          ConfigStepDown: step,
          ConfigHandleStepUpRequest: step,
          ConfigRestart: step,
          BringConfig: step,
          Reconfigure: step,
          SendConfig: step,
          HandleConfigRequest: step,
          HandleConfigResponse: step,
          Same: step,
          SameSync: step,
        },
      };
    },
    source,
  };
}

// Running members. The specification leaves open when a member takes each action, so these properties check that.

function allMembers(config: PullRaftModelConfig, s: RunningMember): readonly string[] {
  const { voters, learners } = ConfigOf(config, s);
  return [...voters, ...learners];
}

/** The members to which a member must send its configuration during an event. */
function configReceivers(
  config: PullRaftModelConfig,
  a: PullRaftStepAction,
  before: RunningMember,
  after: RunningMember,
): readonly string[] {
  const asks = a.type === 'Receive' && needsConfig(a.m, before, after) ? [a.m.from] : [];
  const { state, config: known, heldBy = none() } = after;
  if (state !== 'Primary' || known === undefined) return asks;
  // A change goes to all old and new members, and is repeated to each member until it confirms.
  if (compare(known, before.config) !== 0) return [...asks, ...allMembers(config, before), ...allMembers(config, after)];
  return a.type === 'HeartbeatTimeout' ? allMembers(config, after).filter((j) => !heldBy.includes(j)) : asks;
}

/** True if the message suggests that its sender has not seen the member's configuration. */
function needsConfig(m: PullRaftMessage, { config }: RunningMember, { currentTerm }: RunningMember): boolean {
  if (config === undefined) return false;
  // A primary that has not sent a configuration of its own term may not know the member's configuration.
  if (m.type === 'HeartbeatRequest') return m.term === currentTerm && config.term < currentTerm;
  const { version, term } = (m.type === 'RequestVoteRequest' && m.config) || { version: 1, term: 0 };
  return m.type === 'RequestVoteRequest' && compare([config.term, config.version], [term, version]) > 0;
}

/** True if the primary's own state allows it to begin this change. */
function canBegin(config: PullRaftModelConfig, i: string, s: RunningMember, change: MemberChange): boolean {
  const { voters, learners, version, term } = ConfigOf(config, s);
  const { currentTerm, lastPosition } = s;
  const isOld = term < currentTerm;
  const isReady = s.state === 'Primary' && s.wanted === undefined && HasCommittedInTerm(s) && LogIsHeld(config, i, s);
  if (!isReady || !(isOld || (version !== config.bounds.maxVersion && ConfigIsHeld(s)))) return false;
  // Logs in a model are short, so any learner that has reported in this term counts as caught up.
  const mayVote = (j: string): boolean => learners.includes(j) && at(lastPosition, j).term === currentTerm;
  return match(change)
    .with({ type: 'AddLearner' }, ({ j }) => !voters.includes(j) && !learners.includes(j))
    .with({ type: 'AddServer' }, ({ j }) => mayVote(j))
    .with({ type: 'RemoveServer' }, ({ j }) => learners.includes(j) || (voters.includes(j) && voters.length > 1))
    .with({ type: 'ChangeVoters' }, (all) => compare(all.voters, voters) !== 0 && all.voters.every((j) => voters.includes(j) || mayVote(j)))
    .exhaustive();
}

/** The rules that a running member follows in addition to the specification. */
function properties(config: PullRaftModelConfig, own: Code): Refinement<Running, PullRaftStepAction, MembersVariable>['properties'] {
  const planOf = perEvent((member: RunningMember, a: MemberEvent) => own.plan(config, a.i, member, a));
  const membersOf = (a: PullRaftStepAction, to: Running, from: Running): readonly [RunningMember, RunningMember] => [
    at(from.processes, a.i),
    at(to.processes, a.i),
  ];
  return {
    /** A member without a vote also forgets the primary when its election timer expires. */
    KnowsThePrimary: (a, to, from) => {
      const [before, after] = membersOf(a, to, from);
      const isLost = a.type === 'ElectionTimeout' && after.config?.voters.includes(a.i) === false;
      return isLost ? after.primary === undefined : knowsThePrimary(a, before, after);
    },
    /** A primary begins a change if it can, and refuses it otherwise. */
    BeginsWhatItCan: (a, to, from) => {
      const [before, after] = membersOf(a, to, from);
      return a.type === 'Restart' || !isChange(a) || canBegin(config, a.i, before, a) === (after !== before);
    },
    /** A primary advances a requested change as far as it can, and no other member has a change in progress. */
    PursuesWhatIsWanted: (a, to) => {
      const after = at(to.processes, a.i);
      const { state, wanted, config: known, currentTerm } = after;
      if (state !== 'Primary') return wanted === undefined;
      // A primary that has heard of any change must have stamped its configuration with its own term.
      const hears = a.type === 'Receive' && a.m.type === 'ConfigRequest';
      if (known === undefined) return wanted === undefined && !hears;
      if (known.term !== currentTerm) return false;
      if (wanted === undefined || !ConfigIsHeld(after)) return true;
      const isDone = compare([known.voters, known.learners], [wanted.voters, wanted.learners]) === 0;
      return isDone ? !known.voters.includes(a.i) : known.version === config.bounds.maxVersion || !LogIsHeld(config, a.i, after);
    },
    /** A member sends its configuration to exactly the members that need it. */
    TellsWhoHasToKnow: (a, to, from) => {
      const [before, after] = membersOf(a, to, from);
      const told = a.type === 'Restart' ? [] : planOf(before, a).flatMap((step) => (step.type === 'SendConfig' ? [step.j] : []));
      const wanted = within(config.bounds.heartbeating, a.i) ? configReceivers(config, a, before, after).filter((j) => j !== a.i) : [];
      return compare([...new Set(told)].toSorted(), [...new Set(wanted)].toSorted()) === 0;
    },
  };
}

/**
 * The binding of PullRaftReconfig.tla, event by event. It only requires the handling of configuration messages, because step.ts requires
 * the other steps.
 */
export function pullRaftMembersStepBinding(own: Code = code): Binding<Running, PullRaftStepAction, MembersVariable> {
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
    code: (constant) => runningSystemOf(own.pullRaftMembersStep, configOf(constant), own),
    refinement: (t, constant) => {
      const config = configOf(constant);
      const specStep = stepOf(t);
      const planned = plannedSteps(config, own, specStep);
      return {
        variables: variables(t, config),
        actions: {
          ...coreEvents(planned),
          TakeSnapshot: planned,
          AddLearner: planned,
          AddServer: planned,
          RemoveServer: planned,
          ChangeVoters: planned,
        },
        properties: properties(config, own),
        strangers: strangersOf(
          config.servers,
          (to, from, { currentTerm }): PullRaftMessage => {
            const changed = { voters: [to], learners: none<string>(), version: 9, term: currentTerm + 1 };
            return { type: 'ConfigRequest', to, from, term: currentTerm + 1, config: changed };
          },
          (to, { currentTerm: term }) => {
            return { type: 'RequestVoteRequest', to, from: 'somebody', term, dryRun: false, position: { term: 0, index: 0 } };
          },
        ),
        owed: (a, to) => {
          if (a.type !== 'Receive' || !isConfigMessage(a.m)) return [];
          const { i, m } = a;
          return inputs(m).map((input) => ({ ...once(specStep(actionOf(i, input))), in: { ...to, network: [m] } }));
        },
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  };
}
