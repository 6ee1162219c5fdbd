/** The generated states of the two bindings without messages, in which each action reads the whole replica set. */
import { sortedSet } from '../../../src/core/collections.ts';
import { mapOf, none } from '../../../src/core/index.ts';
import type { reconfig } from '../../../src/pull-raft/index.ts';
import type { Draw } from '../../runner/index.ts';
import { asNetwork, belowBoundary, type Reign, reigns, subset, times, upTo } from '../common/wide.ts';
import { changedSlightly, majorityOf, some, without } from './wide-past.ts';

/** `arbiters` is undefined for the specification that has none, whose configurations have no candidates either. */
export interface Constants extends reconfig.ReconfigConfig {
  readonly arbiters?: readonly string[];
}

function configWith(draw: Draw, c: Constants, leader: string, { members, version, term }: reconfig.Configuration): reconfig.Configuration {
  const all = sortedSet([...members, leader]);
  if (c.arbiters === undefined) return { members: all, version, term };
  const data = without(all, c.arbiters);
  return { members: all, candidates: draw.oneIn(2) ? sortedSet([...subset(draw, data), leader]) : data, version, term };
}

/** The last primary's configuration, and older ones. The version and the term identify a configuration. */
function configsOf(
  draw: Draw,
  c: Constants,
  { term, leader }: Reign<number>,
): readonly [reconfig.Configuration, ...reconfig.Configuration[]] {
  const members = some(draw, c.servers, upTo(draw, c.servers.length));
  const version = 2 + belowBoundary(draw) + draw.below(4);
  const older = (id: Pick<reconfig.Configuration, 'version' | 'term'>): reconfig.Configuration =>
    configWith(draw, c, leader, { members: changedSlightly(draw, c.servers, members), ...id });
  return [
    configWith(draw, c, leader, { members, version, term }),
    older({ version: version - 1, term }),
    older({ version: version + draw.below(2), term: term - 1 }),
  ];
}

/** A few records are enough, because the specification tests each of them alone. */
function commitsOf(draw: Draw, all: readonly Reign<number>[], held: number): readonly reconfig.Commit[] {
  const commits = times(draw.below(4), () => {
    const { term, log } = draw.pick(all.slice(draw.oneIn(4) ? 0 : -1));
    const index = Math.min(log.length, draw.oneIn(6) ? held + 1 : upTo(draw, held));
    return log.slice(Math.max(0, index - 1), index).map((entry) => ({ term, index, entry }));
  });
  return asNetwork(commits.flat());
}

/** Each of the last primary's quorum conditions is met by its own set of members, which is just a majority, or one less, or larger. */
export function replicaSetOf(draw: Draw, c: Constants): reconfig.ReplicaSet {
  const { servers, arbiters = none<string>() } = c;
  const all = reigns(draw, { leaders: without(servers, arbiters), after: () => draw.below(10), entry: (term) => term });
  const last = draw.pick(all.slice(-1));
  const { term, leader, log: trunk } = last;
  const configs = configsOf(draw, c, last);
  const [current] = configs;
  const quorum = (): readonly string[] => {
    const count = majorityOf(current.members) - 1 + draw.pick([0, 0, 0, 1, -1, servers.length]);
    return [
      leader,
      ...some(draw, without(current.members, [leader]), Math.max(0, count)),
      ...subset(draw, without(servers, current.members)),
    ];
  };
  const inTerm = quorum();
  const withConfig = quorum();
  const withLog = draw.oneIn(3) ? quorum() : draw.pick([inTerm, servers]);
  const held = upTo(draw, Math.min(trunk.length, c.maxIndex));
  const logOf = (i: string): readonly number[] => {
    if (i === leader) return trunk;
    if (arbiters.includes(i)) return none();
    if (withLog.includes(i)) return trunk.slice(0, held + draw.below(trunk.length - held + 1));
    const { log } = draw.pick(all);
    return log.slice(0, upTo(draw, log === trunk ? held - 1 : log.length));
  };
  const members = mapOf(servers, (i): reconfig.Member => {
    const currentTerm = inTerm.includes(i) ? term : term + draw.pick([-1, -1, 1]);
    const leads = i === leader ? !draw.oneIn(10) : currentTerm < term && currentTerm > 0 && !arbiters.includes(i) && draw.oneIn(6);
    const config = withConfig.includes(i) ? current : draw.pick(configs.slice(1));
    return { currentTerm, state: leads ? 'Primary' : 'Secondary', log: logOf(i), config };
  });
  return { members, elections: none(), committed: commitsOf(draw, all, held) };
}
