/**
 * The generated states of the two bindings without messages, in which each action reads the whole
 * replica set.
 */
import { sortedSet } from '../../../src/core/collections.ts';
import { mapOf, none } from '../../../src/core/index.ts';
import type { reconfig } from '../../../src/pull-raft/index.ts';
import type { Draw } from '../../index.ts';
import {
  asNetwork,
  belowBoundary,
  type Reign,
  reigns,
  subset,
  times,
  upTo,
} from '../common/wide.ts';
import { changedSlightly, majorityOf, some, without } from './wide-past.ts';

/**
 * `arbiters` is undefined for the specification that has none, whose configurations have no
 * candidates either.
 */
export interface Constants extends reconfig.ReconfigConfig {
  readonly arbiters?: readonly string[];
}

function configWith(
  draw: Draw,
  c: Constants,
  leader: string,
  { members, version, term }: reconfig.Configuration,
): reconfig.Configuration {
  const all = sortedSet([...members, leader]);
  if (c.arbiters === undefined) return { members: all, version, term };
  const data = without(all, c.arbiters);
  return {
    members: all,
    candidates: draw.oneIn(2) ? sortedSet([...subset(draw, data), leader]) : data,
    version,
    term,
  };
}

/**
 * The last primary's configuration, and older ones. The version and the term identify a
 * configuration.
 */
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

/**
 * The entries up to about the index that a majority holds, and sometimes an older term's commits.
 * With arbiters only the last three are recorded, because the specification's cost doubles with
 * each.
 */
function commitsOf(
  draw: Draw,
  c: Constants,
  all: readonly Reign<number>[],
  held: number,
): readonly reconfig.Commit[] {
  const commitsIn = ({ term, log }: Reign<number>): readonly reconfig.Commit[] => {
    const entries = log.slice(
      0,
      draw.pick([held, held, held, held + 1, held + 1, upTo(draw, held)]),
    );
    return entries
      .map((entry, k) => ({ term, index: k + 1, entry }))
      .slice(c.arbiters === undefined ? 0 : -3);
  };
  return asNetwork(
    [
      ...all.slice(-2, -1).filter(() => draw.oneIn(2)),
      ...all.slice(-1).filter(() => !draw.oneIn(8)),
    ].flatMap(commitsIn),
  );
}

/**
 * Each of the last primary's quorum conditions is met by its own set of members, which is just a
 * majority, or one less, or larger.
 */
export function replicaSetOf(draw: Draw, c: Constants): reconfig.ReplicaSet {
  const { servers, arbiters = none<string>() } = c;
  const all = reigns(draw, {
    leaders: without(servers, arbiters),
    after: () => draw.below(10),
    entry: (term) => term,
  });
  const last = draw.pick(all.slice(-1));
  const { term, leader, log: trunk } = last;
  const configs = configsOf(draw, c, last);
  const [current] = configs;
  const quorum = (): readonly string[] => {
    const count = majorityOf(current.members) - 1 + draw.pick([0, 0, 0, 0, 1, -1, servers.length]);
    return [
      leader,
      ...some(draw, without(current.members, [leader]), Math.max(0, count)),
      ...subset(draw, without(servers, current.members)),
    ];
  };
  const inTerm = quorum();
  const withConfig = quorum();
  const withLog = draw.oneIn(3) ? quorum() : inTerm;
  const held = upTo(draw, Math.min(trunk.length, c.maxIndex));
  const logOf = (i: string): readonly number[] => {
    if (i === leader) return trunk;
    if (arbiters.includes(i)) return none();
    if (withLog.includes(i)) return trunk.slice(0, held + draw.below(trunk.length - held + 1));
    const { log } = draw.pick(all);
    const prefix = log.slice(0, upTo(draw, log === trunk ? held - 1 : log.length));
    // A deposed primary may have written many entries that nobody else has.
    const lost = draw.oneIn(2) ? draw.pick([1, 10, 20, 70]) : 0;
    return [...prefix, ...times(lost, () => Math.max(prefix.at(-1) ?? 1, term - 1))];
  };
  const members = mapOf(servers, (i): reconfig.Member => {
    const currentTerm = inTerm.includes(i) ? term : term + draw.pick([-1, -1, 1]);
    const leads =
      i === leader
        ? !draw.oneIn(10)
        : currentTerm < term && currentTerm > 0 && !arbiters.includes(i) && draw.oneIn(6);
    const config = withConfig.includes(i) ? current : draw.pick(configs.slice(1));
    return { currentTerm, state: leads ? 'Primary' : 'Secondary', log: logOf(i), config };
  });
  return { members, elections: none(), committed: commitsOf(draw, c, all, held) };
}
