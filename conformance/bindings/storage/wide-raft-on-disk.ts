/** The property-based tests of Raft on disk, and their generated states. */

import { insert, mapOf } from '../../../src/core/index.ts';
import type { raftOnDisk } from '../../../src/storage/index.ts';
import type { Draw, Wide, WideModel } from '../../index.ts';
import { varied } from '../common/varied.ts';
import { belowBoundary, setOf, subset, times } from '../common/wide.ts';
import { raftOnDiskConfig } from './binding.ts';

/**
 * Next has instances for each pair of a server and a contender, so a large cluster has few
 * contenders.
 */
function model(
  servers: number,
  contenders: string,
  oneRecord: 'TRUE' | 'FALSE',
  generated: number,
): WideModel {
  return {
    name: `wide_${servers}`,
    config: 'models/MCRaftOnDisk_walks.cfg',
    constants: [
      `Server = ${setOf('s', servers)}`,
      `Contender = ${contenders}`,
      `OneRecord = ${oneRecord}`,
      'MaxTerm = 65538',
    ],
    far: { count: 1, depth: 100, rare: ['Timeout', 'Crash'] },
    generated,
  };
}

const models: readonly WideModel[] = [
  model(1, '{s1}', 'TRUE', 20),
  model(4, '{s1, s2, s4}', 'TRUE', 80),
  model(6, '{s1, s2, s6}', 'FALSE', 60),
  model(9, '{s1, s5, s9}', 'TRUE', 40),
];

type State = raftOnDisk.RaftOnDiskState;
type Config = raftOnDisk.RaftOnDiskConfig;

const PARTS: readonly raftOnDisk.Part[] = ['term', 'vote', 'entry'];

function content(draw: Draw, c: Config, latest: number): raftOnDisk.Content {
  const term = Math.max(0, latest - draw.pick([0, 0, 0, 0, 1, 2]));
  const entry = Math.max(0, draw.pick([0, term, term, term - 1, term - 2]));
  return { term, vote: draw.oneIn(2) ? draw.pick(c.contenders) : undefined, entry };
}

function server(draw: Draw, c: Config, i: string, latest: number): raftOnDisk.Server {
  const memory = content(draw, c, latest);
  const role = c.contenders.includes(i)
    ? draw.pick(['Follower', 'Candidate', 'Candidate', 'Leader', 'Leader'] as const)
    : 'Follower';
  if (!draw.oneIn(2)) return { memory, disk: memory, dirty: [], role };
  const written = PARTS.filter(() => draw.oneIn(2));
  const dirty = PARTS.filter((part) =>
    written.includes(c.oneRecord && part === 'vote' ? 'term' : part),
  );
  const old = content(draw, c, memory.term - 1);
  const source = (part: raftOnDisk.Part): raftOnDisk.Content =>
    dirty.includes(part) ? old : memory;
  return {
    memory,
    disk: { term: source('term').term, vote: source('vote').vote, entry: source('entry').entry },
    dirty,
    role,
  };
}

function sorted<T>(all: readonly T[]): readonly T[] {
  return all.reduce<readonly T[]>(insert, []);
}

/**
 * Each contender has votes, and each term has acknowledgements, from about half of the servers.
 * Those of other terms must not count.
 */
function state(draw: Draw, c: Config): State {
  const latest = Math.min(c.maxTerm, belowBoundary(draw) + 1 + draw.below(3));
  const terms = [latest, latest - 1];
  const votes = c.contenders.flatMap((candidate) =>
    terms.flatMap((term) => subset(draw, c.servers).map((voter) => ({ voter, term, candidate }))),
  );
  const acks = terms.flatMap((term) => subset(draw, c.servers).map((i) => ({ server: i, term })));
  const committed = times(draw.below(3), () => Math.max(1, latest - draw.below(4)));
  return {
    servers: mapOf(c.servers, (i) => server(draw, c, i, latest)),
    votes: sorted(votes),
    acks: sorted(acks),
    committed: sorted(committed),
  };
}

export const raftOnDiskWide: Wide<State, raftOnDisk.RaftOnDiskAction> = {
  models: varied('raft-on-disk', models),
  states: ({ constant, drawn }) => {
    const config = raftOnDiskConfig(constant);
    return drawn((draw) => state(draw, config));
  },
};
