/**
 * What the servers and messages of a generated state have in common: a few ballots, and the
 * decided log. This file repeats the rules for owners and voters, so that a fault in the code's
 * rules cannot hide itself by changing the states.
 */
import { sortedSet } from '../../../src/core/collections.ts';
import { compare, insert, none } from '../../../src/core/index.ts';
import type {
  Ballot,
  Entry,
  Members,
  MultiPaxosModelConfig,
  Slot,
  Snapshot,
  Vote,
} from '../../../src/multi-paxos/index.ts';
import type { Draw } from '../../index.ts';
import { belowBoundary, subset, times, upTo } from '../common/wide.ts';

/** A ballot with its owner. */
export interface Owned {
  readonly bal: Ballot;
  readonly owner: string;
}

export interface Scene {
  readonly c: MultiPaxosModelConfig;
  readonly draw: Draw;
  /** Consecutive ballots, in ascending order. */
  readonly ballots: readonly Owned[];
  readonly decided: readonly Entry[];
  /** The most slots in one part of a log, such as its uncommitted end. */
  readonly span: number;
  /** The reads that clients have asked for. The others are still free. */
  readonly reads: readonly string[];
  /** Draws a new entry. */
  readonly entry: () => Entry;
}

export const GAP: Vote = { bal: 0 };
const NO_OP: Entry = { type: 'noop' };

/** The two constants of NamedBallots.tla. */
const FIRST_BY_NAME = 2 ** 30;
const ROUND_SIZE = 2 ** 8;

/** NamedBallots!NamedOwner, which is undefined for a place that no server has. */
function ownersOf({ order, replicas }: MultiPaxosModelConfig): (bal: Ballot) => string | undefined {
  const hash = (name: string): number =>
    [...name].reduce((sum, x) => (31 * sum + x.charCodeAt(0)) % (ROUND_SIZE - order.length), 0);
  const places = replicas.map((name) =>
    order.includes(name) ? order.indexOf(name) : order.length + hash(name),
  );
  return (bal) =>
    bal < FIRST_BY_NAME
      ? order[(bal - 1) % order.length]
      : replicas[places.indexOf(bal % ROUND_SIZE)];
}

/**
 * About two ballots for each server. Later members own only ballots by name, so most states have
 * those.
 */
function ballotsOf(draw: Draw, c: MultiPaxosModelConfig): readonly Owned[] {
  const { maxBallot } = c.bounds;
  const ownerOf = ownersOf(c);
  const isByName = maxBallot > FIRST_BY_NAME && draw.below(3) > 0;
  const byName = (): Ballot =>
    FIRST_BY_NAME - 1 - draw.below(c.order.length + 2) + ROUND_SIZE * draw.pick([0, 0, 1, 255]);
  const count = 2 * (isByName ? c.replicas : c.order).length + 2;
  const before = isByName
    ? byName()
    : Math.min(belowBoundary(draw), Math.max(0, maxBallot - count));
  const found: Owned[] = [];
  for (let bal = before + 1; found.length < count && bal <= maxBallot; bal++) {
    const owner = ownerOf(bal);
    if (owner !== undefined) found.push({ bal, owner });
  }
  return found;
}

function commandOf(draw: Draw, { values, changes }: MultiPaxosModelConfig): Entry {
  return draw.oneIn(6)
    ? NO_OP
    : { type: 'value', value: draw.pick(values.filter((v) => changes?.[v] === undefined)) };
}

/** A change of members, if the model has any. */
function changeOf(draw: Draw, c: MultiPaxosModelConfig): Entry {
  const changes = Object.entries(c.changes ?? {});
  if (changes.length === 0) return commandOf(draw, c);
  const [value, voters] = draw.pick(changes);
  const others = sortedSet(c.replicas).filter((j) => !voters.includes(j));
  return {
    type: 'value',
    value,
    members: { voters, learners: draw.oneIn(2) ? subset(draw, others) : others },
  };
}

/**
 * Most logs are short, many have about ten slots, and a few are longer than the 64 items at which a
 * `List` is split into chunks.
 */
const SPANS = [2, 3, 3, 4, 4, 6, 6, 6, 12, 12, 20, 40, 72];

/** A log may start with no-ops up to here, which gives a snapshot a large slot at little cost. */
const FAR_SLOT = 2 ** 8;

export function sceneOf(draw: Draw, c: MultiPaxosModelConfig): Scene {
  const { maxSlot } = c.bounds;
  const span = draw.pick(SPANS.filter((n) => n < maxSlot));
  const isFar = maxSlot > FAR_SLOT + span && draw.oneIn(16);
  const length = Math.min(span + draw.below(span) - draw.below(3), maxSlot - 1, 80);
  const changeOneIn = draw.pick([0, 0, 2 * span, span, 3]);
  const entry = (): Entry =>
    (changeOneIn > 0 && draw.oneIn(changeOneIn) ? changeOf : commandOf)(draw, c);
  // Most logs start with a change, so that the voters vary. Many end with changes that have not
  // taken effect yet.
  const pending = times(
    draw.pick([0, 0, 1, 2, 4]),
    () => length - 1 - draw.below(Math.min(length, c.alpha ?? 0)),
  );
  const changes = draw.below(4) > 0 ? [0, ...pending] : pending;
  const entries = times(Math.max(0, length), (n) =>
    changes.includes(n) ? changeOf(draw, c) : entry(),
  );
  const decided = [...times(isFar ? FAR_SLOT - upTo(draw, span) : 0, () => NO_OP), ...entries];
  return {
    c,
    draw,
    ballots: ballotsOf(draw, c),
    decided,
    span,
    reads: c.reads.slice(draw.below(2)),
    entry,
  };
}

/** A number close to one of these, within the limits. */
export function near(draw: Draw, points: readonly number[], least: number, most: number): number {
  return Math.max(
    least,
    Math.min(most, draw.pick(points) + draw.pick([0, 0, 0, 1, -1, 1, -1, 2, -2])),
  );
}

/** The snapshot of the decided log after a slot. */
export function snapshotAt({ decided }: Scene, slot: Slot): Snapshot {
  const covered = decided.slice(0, slot);
  const members = covered.findLast((entry) => entry.members !== undefined)?.members;
  return {
    slot,
    machine: covered.flatMap((entry) => (entry.type === 'value' ? [entry.value] : [])),
    ...(members && { members }),
  };
}

/**
 * A server's view of the log: the last slot of its snapshot, and its entries from the first slot
 * on.
 */
export interface View {
  readonly base: Slot;
  readonly entries: readonly (Entry | undefined)[];
}

/** MultiPaxosMembers!Newest. */
export function membersAfter({ c }: Scene, { entries }: View, slot: Slot): Members {
  const change = entries.findLast((entry, n) => n < slot && entry?.members !== undefined);
  return change?.members ?? { voters: sortedSet(c.voters ?? c.replicas), learners: none() };
}

/** MultiPaxosMembers!VotersAt. */
export function votersAt(scene: Scene, view: View, slot: Slot): readonly string[] {
  return membersAfter(scene, view, Math.max(slot - (scene.c.alpha ?? 0), view.base)).voters;
}

export type Electorates = readonly (readonly string[])[];

/** MultiPaxosMembers!Electorates. */
export function electoratesAfter(scene: Scene, view: View, commit: Slot): Electorates {
  const all = times(scene.c.alpha ?? 1, (n) => votersAt(scene, view, commit + 1 + n));
  return all.filter((voters, n) => n === all.findIndex((other) => compare(other, voters) === 0));
}

/** How many of these voters are a quorum. */
export type QuorumSize = (voters: readonly string[]) => number;

export function acceptSize({ c }: Scene): QuorumSize {
  return (voters) => c.acceptSize ?? Math.floor(voters.length / 2) + 1;
}

export function prepareSize(scene: Scene): QuorumSize {
  const { alpha, acceptSize: fixed, prepareSize: size } = scene.c;
  if (alpha !== undefined && fixed !== undefined) return (voters) => voters.length + 1 - fixed;
  return (voters) => size ?? acceptSize(scene)(voters);
}

function among(names: readonly string[], voters: readonly string[]): readonly string[] {
  return names.filter((j) => voters.includes(j));
}

export function hasQuorums(
  names: readonly string[],
  electorates: Electorates,
  size: QuorumSize,
): boolean {
  return electorates.every((voters) => among(names, voters).length >= size(voters));
}

/**
 * Server i, some non-voters, and just enough voters for a quorum of each set. If `isShort`, one
 * set lacks one voter where that is possible.
 */
export function nearQuorums(
  { c, draw }: Scene,
  i: string,
  electorates: Electorates,
  size: QuorumSize,
  isShort: boolean,
): readonly string[] {
  const outsiders = c.replicas.filter((j) => !electorates.some((voters) => voters.includes(j)));
  let names = insert(subset(draw, outsiders), i);
  const fill = (voters: readonly string[], count: number, barred: readonly string[]): void => {
    const free = voters.filter((j) => !names.includes(j) && !barred.includes(j));
    while (free.length > 0 && among(names, voters).length < count)
      names = free.splice(draw.below(free.length), 1).reduce(insert, names);
  };
  // The other sets are filled from outside the short one, so that it is the only one without a
  // quorum.
  const short = isShort ? draw.pick(electorates) : none<string>();
  fill(short, size(short) - 1, none());
  for (const voters of electorates) fill(voters, size(voters), short);
  return names;
}

/**
 * Votes for the slots after `after`, at ballots up to `most`. They come in runs at one ballot, with
 * gaps and with values that were not decided. The last one is never a gap, because a log only grows
 * to hold a vote.
 */
export function votesAfter(
  scene: Scene,
  after: Slot,
  count: number,
  most: Ballot,
): readonly Vote[] {
  const { c, draw, decided } = scene;
  const length = most === 0 ? 0 : Math.max(0, Math.min(count, c.bounds.maxSlot - after));
  const runLength = draw.pick([2, 4, length + 1]);
  let bal = draw.oneIn(2) ? ballotUpTo(scene, most) : most;
  return times(length, (n) => {
    if (draw.oneIn(runLength)) bal = ballotUpTo(scene, most);
    if (n < length - 1 && draw.oneIn(2 * runLength)) return GAP;
    return { bal, val: (draw.oneIn(runLength) ? undefined : decided[after + n]) ?? scene.entry() };
  });
}

/** One of the scene's ballots up to `most`, or an older one with fewer digits. */
export function ballotUpTo({ draw, ballots }: Scene, most: Ballot): Ballot {
  const known = ballots.map(({ bal }) => bal).filter((bal) => bal <= most);
  return draw.pick([...known.toReversed(), Math.max(1, Math.min(most, 9))]);
}
