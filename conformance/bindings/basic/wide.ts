/** The wide models of the two basic protocols, and their generated states. */
import type * as pull from '../../../src/basic/pull-raft.ts';
import type * as push from '../../../src/basic/raft.ts';
import { at, insert, mapOf, type System } from '../../../src/core/index.ts';
import { asNames, type Draw, type Wide, type WideModel } from '../../runner/index.ts';
import { belowBoundary, reigns, setOf, standing, subset, upTo, withoutOld, withTraffic } from '../common/wide.ts';
import type { Action } from './cluster.ts';

const RARE = ['Restart', 'Timeout'];

/** A state costs more in a larger cluster, so those get fewer. */
const SIZES = [
  { servers: 1, runs: 1, generated: 20 },
  { servers: 2, runs: 1, generated: 100 },
  { servers: 3, runs: 4, generated: 400 },
  { servers: 4, runs: 2, generated: 150 },
  { servers: 6, runs: 1, generated: 60 },
  { servers: 9, runs: 1, generated: 30 },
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

/** Gives each server the fields that both protocols have. */
function servers(draw: Draw, names: readonly string[], values: readonly string[]): Readonly<Record<string, pull.State>> {
  const all = reigns(draw, { leaders: names, after: belowBoundary(draw), entry: (term) => ({ term, value: draw.pick(values) }) });
  return mapOf(names, (id) => {
    const { term, leader, log, leads } = standing(draw, all, id);
    const state = leads ? 'Leader' : draw.pick(['Follower', 'Follower', 'Follower', 'Candidate'] as const);
    const commitIndex = draw.oneIn(3) ? upTo(draw, log.length) : draw.below(log.length + 1);
    return {
      id,
      servers: names,
      currentTerm: term + Number(state === 'Candidate' && draw.oneIn(2)),
      votedFor: state === 'Follower' ? draw.pick([undefined, leader, draw.pick(names)]) : id,
      log,
      state,
      votesGranted: state === 'Candidate' || draw.oneIn(4) ? insert(subset(draw, names), id) : [],
      commitIndex,
      lastApplied: upTo(draw, commitIndex),
      matchIndex: mapOf(names, () => (leads || draw.oneIn(8) ? upTo(draw, log.length) : 0)),
    };
  });
}

const traffic = (size: number) => ({ steps: 6 + 3 * size, takes: ({ type }: { readonly type: string }) => type !== 'Restart' });

export const basicRaftWide: Wide<System<push.State, push.Message>, Action<push.Input>> = {
  models: models('MCBasicRaft'),
  lose: withoutOld,
  states: ({ constant, code, drawn }) =>
    drawn((draw) => {
      const names = asNames(constant('Server'));
      const shared = servers(draw, names, asNames(constant('Value')));
      const processes = mapOf(names, (i) => {
        const s = at(shared, i);
        return { ...s, nextIndex: mapOf(names, () => 1 + (s.state === 'Leader' ? upTo(draw, s.log.length) : 0)) };
      });
      return withTraffic(draw, code, { processes, network: [] }, traffic(names.length));
    }),
};

export const basicPullRaftWide: Wide<System<pull.State, pull.Message>, Action<pull.Input>> = {
  models: models('MCBasicPullRaft'),
  lose: withoutOld,
  states: ({ constant, code, drawn }) =>
    drawn((draw) => {
      const names = asNames(constant('Server'));
      const processes = servers(draw, names, asNames(constant('Value')));
      return withTraffic(draw, code, { processes, network: [] }, traffic(names.length));
    }),
};
