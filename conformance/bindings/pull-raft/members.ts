/**
 * Pull-based Raft whose members change: spec/pull-raft/PullRaftReconfig.tla and src/pull-raft/members.ts, action by action, and as it runs. A step that has nothing to do
 * with who the members are is `Same` or `SameSync` in the specification, whichever it is: the bindings of PullRaft.tla and PullRaftInitialSync.tla tell them apart.
 */
import { at, type Model, none, type Observed, type System } from '../../../src/core/index.ts';
import {
  Base,
  ConfigOf,
  type MemberConfig,
  type Members,
  members,
  type PullRaftHistory,
  type PullRaftModelConfig,
  type PullRaftState,
} from '../../../src/pull-raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import { type Binding, ofPart, type Plain, type Refinement, type SpecStep } from '../../lockstep/binding.ts';
import { asMaps, asNames, asNumber, type Tla, type TlaValue } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { processesOf, renamed, specStepOf } from '../common/systems.ts';
import { configIdOf, pullRaftMessage, variablesWith } from './binding.ts';
import type { Variable as PullRaftVariable } from './generated.ts';
import { pullRaftSyncConfig } from './parts.ts';

export const SPEC = 'spec/pull-raft/MCPullRaftReconfig.tla';

export type MembersVariable = PullRaftVariable | 'base' | 'config' | 'heldBy';
type Whole = Observed<System<PullRaftState, members.Message>, PullRaftHistory>;

/** Actions that the specification has under the same name, but for a word before it. */
const AMONG = [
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
/** Those that it has under just the same name. */
const OWN = ['BringConfig', 'Reconfigure', 'SendConfig', 'HandleConfigRequest', 'HandleConfigResponse'] as const;
const SYNC: readonly string[] = ['TakeSnapshot', 'HandlePullEntriesRequest', 'InitialSync'];

type Name = `Config${(typeof AMONG)[number]}` | (typeof OWN)[number] | 'Same' | 'SameSync';

/** An action of the code under the name that it has in the specification. */
interface Named {
  readonly type: Name;
  readonly action: members.Action;
}

export function named(action: members.Action): Named {
  const among = AMONG.find((name) => name === action.type);
  const own = OWN.find((name) => name === action.type);
  if (among !== undefined) return { type: `Config${among}`, action };
  return { type: own ?? (SYNC.includes(action.type) ? 'SameSync' : 'Same'), action };
}

/** The constants of the specification, as the code wants them. */
export function configOf(constant: (name: string) => Plain): PullRaftModelConfig {
  const config = pullRaftSyncConfig(constant);
  const wanted = asMaps(constant('Wanted')).map(
    (x): Members => ({ voters: asNames(x.get('voters') ?? none()), learners: asNames(x.get('learners') ?? none()) }),
  );
  const bounds = { ...config.bounds, wanted, maxVersion: asNumber(constant('MaxVersion')) };
  return { ...config, voters: asNames(constant('InitVoter')), bounds };
}

function configuration(t: Tla): (x: MemberConfig) => TlaValue {
  const names = (x: readonly string[]): TlaValue => t.set(x.map(t.model));
  return t.cached(({ voters, learners, version, term }: MemberConfig) =>
    t.record({ voters: names(voters), learners: names(learners), version: t.int(version), term: t.int(term) }),
  );
}

/** The step of the specification that an action is. */
export function stepOf(t: Tla): (a: Named) => SpecStep {
  const specStep = specStepOf(t);
  const names = (x: readonly string[]): TlaValue => t.set(x.map(t.model));
  return ({ type: name, action }) => {
    if (name === 'Same' || name === 'SameSync') return { name, parameters: [] };
    if (action.type !== 'Reconfigure') return { name, parameters: specStep(action).parameters };
    const { voters, learners } = action.wanted;
    return { name, parameters: [t.model(action.i), t.record({ voters: names(voters), learners: names(learners) })] };
  };
}

export function variables(t: Tla, c: PullRaftModelConfig): Refinement<Whole, Named, MembersVariable>['variables'] {
  const { servers } = c;
  const [known, config, id] = [pullRaftMessage(t, c), configuration(t), configIdOf(t)];
  const message = t.cached((m: members.Message) => {
    if (!members.isConfigMessage(m)) return known(m);
    const head = { type: t.str(m.type), to: t.model(m.to), from: t.model(m.from), term: t.int(m.term) };
    return t.record({ ...head, config: m.type === 'ConfigRequest' ? config(m.config) : id(m.config) });
  });
  return {
    ...variablesWith(t, c, message),
    base: ofPart(processesOf, (all) => t.fn(servers, (i) => t.int(Base(at(all, i))))),
    config: ofPart(processesOf, (all) => t.fn(servers, (i) => config(ConfigOf(c, at(all, i))))),
    heldBy: ofPart(processesOf, (all) => t.fn(servers, (i) => t.set((at(all, i).heldBy ?? none()).map(t.model)))),
  };
}

/** @param own the module with the code to check, which may be a mutant */
export function pullRaftMembersBinding(own: typeof members = members): Binding<Whole, Named, MembersVariable> {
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
    code: (constant): Model<Whole, Named> => {
      const config = configOf(constant);
      return renamed(observed(rememberingModel(own.pullRaft, config), own.pullRaftObserver(config)), named);
    },
    refinement: (t, constant) => {
      const specStep = stepOf(t);
      const step = (a: Named): readonly SpecStep[] => [specStep(a)];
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
    source: (name) => {
      const own = OWN.find((known) => known === name);
      if (own !== undefined) return { file: 'src/pull-raft/members.ts', name: own };
      return name.startsWith('Same')
        ? { file: 'src/pull-raft/protocol.ts', name: 'step' }
        : { file: 'src/pull-raft/actions.ts', name: name.slice('Config'.length) };
    },
  };
}
