/** Binds src/pull-raft/reconfig.ts to spec/pull-raft/PullLogReconfig.tla, which models membership changes without messages. */
import { at } from '../../../src/core/index.ts';
import { reconfig } from '../../../src/pull-raft/index.ts';
import {
  type Abstraction,
  asNames,
  asNumber,
  asSets,
  type Binding,
  ofPart,
  type Plain,
  type SpecStep,
  type TlaValue,
} from '../../runner/index.ts';

export type ReconfigVariable = 'currentTerm' | 'state' | 'log' | 'config' | 'elections' | 'committed';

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
export function pullRaftReconfigBinding(own: typeof reconfig = reconfig): Binding<reconfig.ReplicaSet, reconfig.Action, ReconfigVariable> {
  return {
    protocol: 'pull-raft',
    part: 'reconfig',
    spec: 'spec/pull-raft/MCPullLogReconfig.tla',
    models: [
      { name: 'alone', config: 'models/MCPullLogReconfig_alone.cfg', size: 'small' },
      { name: 'three', config: 'MCPullLogReconfig.cfg', size: 'default' },
      { name: 'logs', config: 'models/MCPullLogReconfig_logs.cfg', size: 'default' },
      { name: 'forked', config: 'models/MCPullLogReconfig_forked.cfg', size: 'default' },
      {
        name: 'walks',
        config: 'models/MCPullLogReconfig_walks.cfg',
        size: 'walks',
        walks: { count: 6, depth: 120, rare: ['BecomePrimary'] },
      },
    ],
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
      const pair = ({ type, i, j }: { readonly type: string; readonly i: string; readonly j: string }): readonly SpecStep[] => [
        { name: type, parameters: [t.model(i), t.model(j)] },
      ];
      return {
        variables: {
          currentTerm: field((x) => t.int(x.currentTerm)),
          state: field((x) => t.str(x.state)),
          log: field((x) => log(x.log)),
          config: field((x) => config(x.config)),
          elections: (s) => t.set(s.elections.map((e) => t.record({ term: t.int(e.term), primary: t.model(e.primary) }))),
          committed: (s) => t.set(s.committed.map((c) => t.record({ term: t.int(c.term), index: t.int(c.index), entry: t.int(c.entry) }))),
        },
        actions: {
          BecomePrimary: ({ type, i, Q }) => [{ name: type, parameters: [t.model(i), names(Q)] }],
          UpdateTerm: pair,
          Write: ({ type, i }) => [{ name: type, parameters: [t.model(i)] }],
          Pull: pair,
          Rollback: pair,
          Commit: ({ type, i, n }) => [{ name: type, parameters: [t.model(i), t.int(n)] }],
          TakeConfig: pair,
          Reconfigure: ({ type, i, members }) => [{ name: type, parameters: [t.model(i), names(members)] }],
        },
      };
    },
    source: (name) => ({ file: 'src/pull-raft/reconfig.ts', name }),
  };
}

export function membersOf({ members }: reconfig.ReplicaSet): reconfig.ReplicaSet['members'] {
  return members;
}
