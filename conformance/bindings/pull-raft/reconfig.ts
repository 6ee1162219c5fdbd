/**
 * Binds src/pull-raft/reconfig.ts to spec/pull-raft/PullLogReconfig.tla, which models membership
 * changes without messages.
 */
import { at } from '../../../src/core/index.ts';
import { reconfig } from '../../../src/pull-raft/index.ts';
import {
  type Abstraction,
  asNames,
  asNumber,
  type Binding,
  ofPart,
  type Plain,
  type TlaValue,
} from '../../index.ts';
import { sameActions } from '../common/actions.ts';
import { asSets } from '../common/constants.ts';
import { modelsOf } from '../common/models.ts';
import { recordSet } from '../common/values.ts';

export type ReconfigVariable =
  | 'currentTerm'
  | 'state'
  | 'log'
  | 'config'
  | 'elections'
  | 'committed';

export function reconfigConfig(constant: (name: string) => Plain): reconfig.ReconfigConfig {
  return {
    servers: asNames(constant('Server')),
    initMembers: asNames(constant('InitMembers')),
    electable: asSets(constant('Electable')),
    maxIndex: asNumber(constant('MaxIndex')),
    maxVersion: asNumber(constant('MaxVersion')),
  };
}

/** @param own the module under test, which may be a mutant */
export function pullRaftReconfigBinding(
  own: typeof reconfig = reconfig,
): Binding<reconfig.ReplicaSet, reconfig.Action, ReconfigVariable> {
  return {
    protocol: 'pull-raft',
    part: 'reconfig',
    spec: 'spec/pull-raft/MCPullLogReconfig.tla',
    models: modelsOf('MCPullLogReconfig', [
      { name: 'alone', size: 'small' },
      { name: 'three', config: 'MCPullLogReconfig.cfg' },
      { name: 'logs' },
      { name: 'forked' },
      { name: 'walks', walks: { count: 6, depth: 120, rare: ['BecomePrimary'] } },
    ]),
    code: (constant) => own.replicaSet(reconfigConfig(constant)),
    refinement: (t, constant) => {
      const { servers } = reconfigConfig(constant);
      const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
      const config = t.cached((x: reconfig.Configuration) =>
        t.record({ members: names(x.members), version: t.int(x.version), term: t.int(x.term) }),
      );
      const log = t.cached((x: readonly number[]) => t.seq(x.map(t.int)));
      const field = (value: (x: reconfig.Member) => TlaValue): Abstraction<reconfig.ReplicaSet> =>
        ofPart(membersOf, (all) => t.fn(servers, (i) => value(at(all, i))));
      return {
        variables: {
          currentTerm: field((x) => t.int(x.currentTerm)),
          state: field((x) => t.str(x.state)),
          log: field((x) => log(x.log)),
          config: field((x) => config(x.config)),
          elections: (s) => recordSet(t, s.elections),
          committed: (s) => recordSet(t, s.committed),
        },
        actions: sameActions(t, {
          BecomePrimary: ['i', 'Q'],
          UpdateTerm: ['i', 'j'],
          Write: ['i'],
          Pull: ['i', 'j'],
          Rollback: ['i', 'j'],
          Commit: ['i', 'n'],
          TakeConfig: ['i', 'j'],
          Reconfigure: ['i', 'members'],
        }),
      };
    },
    source: (name) => ({ file: 'src/pull-raft/reconfig.ts', name }),
  };
}

export function membersOf({ members }: reconfig.ReplicaSet): reconfig.ReplicaSet['members'] {
  return members;
}
