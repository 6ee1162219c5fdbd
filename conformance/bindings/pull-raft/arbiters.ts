/** Binds src/pull-raft/arbiters.ts to spec/pull-raft/PullLogArbiters.tla. */
import { at, none } from '../../../src/core/index.ts';
import { arbiters, type reconfig } from '../../../src/pull-raft/index.ts';
import { asNames, type Binding, ofPart, type Plain, type SpecStep } from '../../runner/index.ts';
import { renamed } from '../common/systems.ts';
import { membersOf, pullRaftReconfigBinding, type ReconfigVariable, reconfigConfig } from './reconfig.ts';

/** The specification's names for the code's actions. It groups all other actions as `AsBefore`. */
const NAMES = {
  BecomePrimary: 'Elect',
  Pull: 'PullData',
  StepDown: 'StepDown',
  Commit: 'CommitData',
  TakeConfig: 'TakeCandidates',
  ChangeMembers: 'ChangeMembers',
} as const;

type Name = (typeof NAMES)[keyof typeof NAMES] | 'AsBefore';

/** An action of the code, under its name in the specification. */
interface Named {
  readonly type: Name;
  readonly action: arbiters.Action;
}

function named(action: arbiters.Action): Named {
  const names: Partial<Readonly<Record<arbiters.Action['type'], Name>>> = NAMES;
  return { type: names[action.type] ?? 'AsBefore', action };
}

function arbitersConfig(constant: (name: string) => Plain): arbiters.ArbitersConfig {
  return { ...reconfigConfig(constant), arbiters: asNames(constant('Arbiter')) };
}

/** @param own the module under test, which may be a mutant */
export function pullRaftArbitersBinding(
  own: typeof arbiters = arbiters,
): Binding<reconfig.ReplicaSet, Named, ReconfigVariable | 'candidates'> {
  return {
    protocol: 'pull-raft',
    part: 'arbiters',
    spec: 'spec/pull-raft/MCPullLogArbiters.tla',
    models: [
      { name: 'joins', config: 'MCPullLogArbiters.cfg', size: 'default' },
      { name: 'leaves', config: 'models/MCPullLogArbiters_leaves.cfg', size: 'default' },
      { name: 'again', config: 'models/MCPullLogArbiters_again.cfg', size: 'default' },
      { name: 'many', config: 'models/MCPullLogArbiters_many.cfg', size: 'large' },
      { name: 'logs', config: 'models/MCPullLogArbiters_logs.cfg', size: 'small' },
      {
        name: 'walks',
        config: 'models/MCPullLogArbiters_walks.cfg',
        size: 'walks',
        walks: { count: 8, depth: 100, rare: ['Elect', 'StepDown'] },
      },
      {
        name: 'five_walks',
        config: 'models/MCPullLogArbiters_five_walks.cfg',
        size: 'walks',
        walks: { count: 4, depth: 40, rare: ['Elect', 'StepDown'] },
      },
    ],
    code: (constant) => renamed(own.replicaSet(arbitersConfig(constant)), named),
    refinement: (t, constant) => {
      const { servers } = arbitersConfig(constant);
      const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
      const step = ({ type: name, action }: Named): readonly SpecStep[] => {
        if (name === 'AsBefore') return [{ name, parameters: [] }];
        const i = t.model(action.i);
        if (action.type === 'BecomePrimary') return [{ name, parameters: [i, names(action.Q)] }];
        if (action.type === 'Commit') return [{ name, parameters: [i, t.int(action.n)] }];
        if (action.type === 'ChangeMembers') return [{ name, parameters: [i, names(action.members), names(action.standing)] }];
        return [{ name, parameters: 'j' in action ? [i, t.model(action.j)] : [i] }];
      };
      return {
        variables: {
          ...pullRaftReconfigBinding().refinement(t, constant).variables,
          candidates: ofPart(membersOf, (all) => t.fn(servers, (i) => names(at(all, i).config.candidates ?? none()))),
        },
        actions: {
          Elect: step,
          StepDown: step,
          PullData: step,
          CommitData: step,
          TakeCandidates: step,
          ChangeMembers: step,
          AsBefore: step,
        },
      };
    },
    source: (name) => {
      if (name === 'AsBefore') return { file: 'src/pull-raft/reconfig.ts', name: 'transition' };
      if (name === 'TakeCandidates') return { file: 'src/pull-raft/reconfig.ts', name: 'TakeConfig' };
      return { file: 'src/pull-raft/arbiters.ts', name };
    },
  };
}
