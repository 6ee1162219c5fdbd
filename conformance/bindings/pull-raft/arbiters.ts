/** Binds src/pull-raft/arbiters.ts to spec/pull-raft/PullLogArbiters.tla. */
import { at, none } from '../../../src/core/index.ts';
import { arbiters, type reconfig } from '../../../src/pull-raft/index.ts';
import { asNames, type Binding, ofPart, type Plain } from '../../index.ts';
import { grouped, type Named, specStepOf, specStepWith } from '../common/actions.ts';
import { modelsOf } from '../common/models.ts';
import {
  membersOf,
  pullRaftReconfigBinding,
  type ReconfigVariable,
  reconfigConfig,
} from './reconfig.ts';

/** The specification's names for the code's actions. It groups all other actions as `AsBefore`. */
const NAMES = {
  BecomePrimary: 'Elect',
  StepDown: 'StepDown',
  Pull: 'PullData',
  Commit: 'CommitData',
  TakeConfig: 'TakeCandidates',
  ChangeMembers: 'ChangeMembers',
} as const;

type Name = (typeof NAMES)[keyof typeof NAMES] | 'AsBefore';
const names = grouped<Name>(NAMES, 'AsBefore');

function arbitersConfig(constant: (name: string) => Plain): arbiters.ArbitersConfig {
  return { ...reconfigConfig(constant), arbiters: asNames(constant('Arbiter')) };
}

/** @param own the module under test, which may be a mutant */
export function pullRaftArbitersBinding(
  own: typeof arbiters = arbiters,
): Binding<reconfig.ReplicaSet, Named<arbiters.Action, Name>, ReconfigVariable | 'candidates'> {
  return {
    protocol: 'pull-raft',
    part: 'arbiters',
    accept: names.accept,
    spec: 'spec/pull-raft/MCPullLogArbiters.tla',
    models: modelsOf('MCPullLogArbiters', [
      { name: 'joins', config: 'MCPullLogArbiters.cfg' },
      { name: 'leaves' },
      { name: 'again' },
      { name: 'many', size: 'large' },
      { name: 'logs', size: 'small' },
      { name: 'walks', walks: { count: 8, depth: 100, rare: ['Elect', 'StepDown'] } },
      { name: 'five_walks', walks: { count: 4, depth: 40, rare: ['Elect', 'StepDown'] } },
    ]),
    code: (constant) => names.model(own.replicaSet(arbitersConfig(constant))),
    refinement: (t, constant) => {
      const { servers } = arbitersConfig(constant);
      const nameSet = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
      const specStep = names.stepOf((a: arbiters.Action) => {
        if (a.type === 'BecomePrimary') return specStepWith(t, a.type, a.i, a.Q);
        if (a.type === 'Commit') return specStepWith(t, a.type, a.i, a.n);
        if (a.type === 'ChangeMembers') return specStepWith(t, a.type, a.i, a.members, a.standing);
        return specStepOf(t)(a);
      });
      return {
        variables: {
          ...pullRaftReconfigBinding().refinement(t, constant).variables,
          candidates: ofPart(membersOf, (all) =>
            t.fn(servers, (i) => nameSet(at(all, i).config.candidates ?? none())),
          ),
        },
        actions: names.table(specStep),
      };
    },
    source: (name) => {
      if (name === 'AsBefore') return { file: 'src/pull-raft/reconfig.ts', name: 'transition' };
      if (name === 'TakeCandidates')
        return { file: 'src/pull-raft/reconfig.ts', name: 'TakeConfig' };
      return { file: 'src/pull-raft/arbiters.ts', name };
    },
  };
}
