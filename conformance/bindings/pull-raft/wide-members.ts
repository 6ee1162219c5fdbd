/** The members of a generated state, as the specification's actions see them. */
import { sortedSet } from '../../../src/core/collections.ts';
import { mapOf, none, spliced } from '../../../src/core/index.ts';
import type {
  Entry,
  MemberConfig,
  Position,
  PositionMap,
  PullRaftState,
  Reading,
  Role,
} from '../../../src/pull-raft/index.ts';
import type { Draw } from '../../index.ts';
import { belowBoundary, type Standing, standing, subset, upTo } from '../common/wide.ts';
import {
  type Log,
  majorityOf,
  type Past,
  positionIn,
  positionNear,
  snapshotLimit,
  snapshotOf,
  some,
  without,
} from './wide-past.ts';

/** A server's state, with the facts that its messages are derived from. */
export interface Member<S extends PullRaftState = PullRaftState> {
  readonly i: string;
  readonly s: S;
  /** The whole log, including the entries of the snapshot. */
  readonly log: Log;
  readonly voters: readonly string[];
  /** The primary of the server's term. */
  readonly leader: string;
}

const NO_POSITION: Position = { term: 0, index: 0 };
const NO_READING: Reading = { queue: none(), batch: none(), round: 0, acks: none() };

type Seat = Pick<Member, 'i' | 'voters'>;

/**
 * Server i, and other voters so that there are `short` fewer than a majority. Members without a
 * vote are added, because they must not count.
 */
export function nearMajority(
  draw: Draw,
  { c }: Past,
  { i, voters }: Seat,
  short: number,
): readonly string[] {
  const count = Math.max(0, majorityOf(voters) - short - Number(voters.includes(i)));
  return sortedSet([
    i,
    ...some(draw, without(voters, [i]), count),
    ...subset(draw, without(c.servers, voters)),
  ]);
}

function aboutMajority(draw: Draw, past: Past, seat: Seat): readonly string[] {
  return nearMajority(draw, past, seat, draw.pick([0, 0, 0, 1, 1, 1, -1, 2]));
}

/** The highest index that a majority has reported in the primary's term, or 0. */
export function reportedIndex(
  { i, voters, log }: Omit<Member, 's' | 'leader'>,
  term: number,
  known: PositionMap,
): number {
  const positions = voters.map((j) => (j === i ? positionIn(log) : known[j]));
  const indexes = positions.map((p) => (p?.term === term ? p.index : 0)).toSorted((a, b) => b - a);
  return Math.min(log.length, indexes[majorityOf(voters) - 1] ?? 0);
}

/**
 * What a primary knows of the others. Most have reported an entry of its term, and some have a long
 * log from an older term.
 */
function reportsTo(draw: Draw, past: Past, i: string, log: Log, term: number): PositionMap {
  const own = log.filter((entry) => entry.term === term).length;
  return mapOf(past.c.servers, (j) => {
    if (j === i) return NO_POSITION;
    if (draw.oneIn(8)) return positionNear(draw, past, positionIn(log));
    return positionIn(log, log.length - own + upTo(draw, own));
  });
}

function readingOf(draw: Draw, past: Past, seat: Seat): Reading {
  // A name is used only once, so one is left for a new read.
  const reads = past.c.reads.toSpliced(1, 1);
  const batch = draw.oneIn(2) ? none<string>() : subset(draw, reads);
  const queue = draw.oneIn(4) ? none<string>() : subset(draw, without(reads, batch));
  const round = batch.length === 0 && draw.oneIn(2) ? 0 : belowBoundary(draw) + draw.below(4);
  return {
    queue,
    batch,
    round,
    acks: batch.length === 0 ? none() : aboutMajority(draw, past, seat),
  };
}

/**
 * Most members have the newest configuration of their term. Some have an older one, or still the
 * first.
 */
function configOf(draw: Draw, { configs }: Past, term: number): MemberConfig | undefined {
  const known = configs.filter((config) => config.term <= term);
  return draw.oneIn(3) ? known[upTo(draw, known.length) - 1] : known.at(-1);
}

function roleOf(draw: Draw, { c }: Past): Role {
  return draw.pick<Role>([
    'Secondary',
    'Secondary',
    'Secondary',
    'Candidate',
    c.dryRun ? 'DryRunCandidate' : 'Candidate',
  ]);
}

/**
 * The log and the snapshot. A long log is split into chunks, unless it is what a snapshot has left.
 */
function stored(
  draw: Draw,
  past: Past,
  log: Log,
  commit: number,
): Pick<PullRaftState, 'log' | 'snapshot'> {
  const base = draw.oneIn(4) ? 0 : upTo(draw, Math.min(commit, snapshotLimit(past, log)));
  const rest =
    base > 0 && draw.oneIn(3) ? log.slice(base) : spliced(none<Entry>(), 0, log.slice(base));
  return base === 0 ? { log: rest } : { log: rest, snapshot: snapshotOf(past, log, base) };
}

/**
 * Each action reads only one server, so a term may have several primaries here. That gives a large
 * cluster more than one decision about a majority in each state.
 */
function drawStanding(draw: Draw, past: Past, i: string): Standing<Entry> {
  const mayLead = past.c.bounds.wanted !== undefined || past.c.voters.includes(i);
  if (mayLead && draw.oneIn(3))
    return { ...draw.pick(past.reigns.slice(-2).toReversed()), leader: i, leads: true };
  return { ...standing(draw, past.reigns, i), leads: false };
}

/** A new primary has no entry of its term yet, but a running one writes the first at once. */
function logOfPrimary(draw: Draw, log: Log, term: number, isRunning: boolean): Log {
  if (!isRunning && draw.oneIn(5)) return log.filter((entry) => entry.term < term);
  return log.at(-1)?.term === term ? log : [...log, { term }];
}

/**
 * @param isRunning a running primary has written its first entry, and has stamped its configuration
 *   with its term
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: it draws the fields of one server, which depend on each other
export function memberOf(draw: Draw, past: Past, i: string, isRunning: boolean): Member {
  const { c } = past;
  const { term, leader, leads, log: inherited } = drawStanding(draw, past, i);
  const log = leads ? logOfPrimary(draw, inherited, term, isRunning) : inherited;
  const state = leads ? 'Primary' : roleOf(draw, past);
  const currentTerm = term + Number(!leads && draw.oneIn(2));
  const known = configOf(draw, past, term);
  const config = leads && isRunning && known !== undefined ? { ...known, term } : known;
  const seat = { i, voters: config?.voters ?? c.voters };
  const others = without(c.servers, [i]);
  const lastPosition = leads
    ? reportsTo(draw, past, i, log, term)
    : mapOf(c.servers, (j) =>
        j === i || draw.oneIn(2) ? NO_POSITION : positionNear(draw, past, positionIn(log)),
      );
  const reported =
    leads && !draw.oneIn(5) ? reportedIndex({ ...seat, log }, term, lastPosition) : 0;
  const commit = reported > 0 && draw.oneIn(2) ? reported : upTo(draw, reported || log.length);
  const isWritable = leads && log.at(-1)?.term === term;
  const syncSource =
    isWritable || others.length === 0 || draw.oneIn(8)
      ? undefined
      : draw.pick(leader !== i && draw.oneIn(2) ? [leader] : others);
  const isStanding = state === 'Candidate' || state === 'DryRunCandidate';
  const s: PullRaftState = {
    currentTerm,
    votedFor:
      leads || state === 'Candidate'
        ? i
        : draw.pick([undefined, undefined, leader, draw.pick(c.servers)]),
    ...stored(draw, past, log, commit),
    rollbackId: belowBoundary(draw) + draw.below(5),
    state,
    votesGranted: isStanding ? aboutMajority(draw, past, seat) : none(),
    syncSource,
    cursor:
      c.cursor && syncSource !== undefined && !draw.oneIn(3)
        ? belowBoundary(draw) + draw.below(5)
        : -1,
    commitPoint: positionIn(log, commit),
    lastPosition,
    reading: leads ? readingOf(draw, past, seat) : NO_READING,
    ...(config && {
      config,
      heldBy:
        leads || draw.oneIn(4)
          ? nearMajority(draw, past, seat, draw.pick([0, 0, 0, -1, 1]))
          : none(),
    }),
  };
  return { ...seat, s, log, leader };
}
