/** What the wide models of all protocols share: names, numbers near boundaries, related logs, and the messages of a generated state. */
import { compare, insert, type Model, type System, type Tagged } from '../../../src/core/index.ts';
import { Random } from '../../checker/index.ts';
import type { Draw } from '../../runner/index.ts';
import { attempt, groupBy } from '../../support/index.ts';

export function times<T>(count: number, make: (k: number) => T): readonly T[] {
  return Array.from({ length: count }, (_, k) => make(k));
}

/** A set of model values for a configuration, such as `{s1, s2, s3}`. */
export function setOf(prefix: string, count: number): string {
  return `{${times(count, (k) => `${prefix}${k + 1}`).join(', ')}}`;
}

/** The function `lose` of a binding whose state is a `System`. */
export function withoutOld<S extends System<unknown, object>>(state: S, isOld: (message: object) => boolean): S {
  const network = state.network.filter((m) => !isOld(m));
  return network.length === state.network.length ? state : { ...state, network };
}

/** A sorted subset, whose size is as likely to be small, about half, or large. */
export function subset(draw: Draw, all: readonly string[]): readonly string[] {
  const rest = [...all];
  const size = draw.oneIn(2) ? Math.floor(all.length / 2) + draw.below(2) : draw.below(all.length + 1);
  return times(Math.min(size, all.length), () => rest.splice(draw.below(rest.length), 1))
    .flat()
    .reduce<readonly string[]>(insert, []);
}

/** A number from 0 to n. Half of the time it is close to n, where guards change their result. */
export function upTo(draw: Draw, n: number): number {
  return Math.max(0, n - draw.below(draw.oneIn(2) ? n + 1 : 3));
}

/** A number just below a point where numbers get another digit or no longer fit in a byte or two, so that counting up crosses it. */
export function belowBoundary(draw: Draw): number {
  return Math.max(0, draw.pick([0, 0, 0, 10, 10, 100, 2 ** 8, 2 ** 16]) - draw.below(5));
}

/** A term, its leader, and the log that the leader has written by the end of the term. */
export interface Reign<E> {
  readonly term: number;
  readonly leader: string;
  readonly log: readonly E[];
}

export interface Forks<E> {
  readonly leaders: readonly string[];
  /** Returns the term before the first. */
  readonly after: () => number;
  readonly entry: (term: number) => E;
}

/**
 * Invents up to six terms. Each leader continues a prefix of an earlier log, so the logs agree up to some index and then fork, as real logs do.
 * Most are short, many have about ten entries, and a few are longer than the 64 entries at which a `List` is split into chunks.
 */
export function reigns<E>(draw: Draw, { leaders, after, entry }: Forks<E>): readonly Reign<E>[] {
  const most = draw.pick([2, 3, 3, 5, 5, 5, 9, 9, 9, 18, 50]);
  const found: Reign<E>[] = [];
  for (let left = 1 + draw.below(6); left > 0; left--) {
    const term = (found.at(-1)?.term ?? after()) + 1 + draw.below(2);
    const old = found.at(-1 - draw.below(Math.min(3, found.length)))?.log ?? [];
    const log = [...old.slice(0, upTo(draw, old.length)), ...times(draw.below(most + 1), () => entry(term))];
    found.push({ term, leader: draw.pick(leaders), log });
  }
  return found;
}

/** The length of the common prefix of two logs from `reigns`, which share the objects of their common entries. */
export function sharedLength<E>(a: readonly E[], b: readonly E[]): number {
  const fork = a.findIndex((entry, k) => entry !== b[k]);
  return fork < 0 ? a.length : fork;
}

/** Where a server stands among the reigns. */
export interface Standing<E> extends Reign<E> {
  readonly leads: boolean;
}

/** Most servers are in the last term. A leader has its whole log, and any other server has a prefix of the log of its term or an earlier one. */
export function standing<E>(draw: Draw, all: readonly Reign<E>[], i: string): Standing<E> {
  const own = all.findLastIndex(({ leader }) => leader === i);
  const isLeader = own >= 0 && !draw.oneIn(own === all.length - 1 ? 8 : 2);
  const known = all.slice(0, 1 + (isLeader ? own : upTo(draw, all.length - 1 + 2))).toReversed();
  const reign = draw.pick(known.slice(0, 1));
  if (isLeader) return { ...reign, leads: true };
  const { log } = draw.pick(draw.oneIn(2) ? known : [reign]);
  return { ...reign, log: log.slice(0, upTo(draw, log.length)), leads: false };
}

export interface Traffic<A> {
  /** How many steps of each type add their messages, in each state and round. */
  readonly perType: (type: string) => number;
  /** The first round sends requests, and each later one delivers the messages of the round before. The default is 2. */
  readonly rounds?: number;
  /** Tells the types of actions apart. The default is their `type`. */
  readonly typeOf?: (action: A) => string;
}

/**
 * Lets the code send the messages of a generated state. Every step starts from one of the given states, and only its messages are kept. So
 * the network has requests from related logs and the responses to them, and many guards are true or nearly true at once.
 * @param states the state to return, and then other states that have the same past, whose messages may be stale or premature
 */
export function withTraffic<S extends System<unknown, object>, A extends Tagged>(
  draw: Draw,
  code: Model<S, A>,
  states: readonly [S, ...S[]],
  traffic: Traffic<A>,
): S {
  const { perType, rounds = 2, typeOf = ({ type }: A) => type } = traffic;
  const sent = new Set(states[0].network);
  for (const state of states) {
    // One choice decides all steps, which keeps the list of choices short and quick to shrink.
    const random = new Random(draw.below(2 ** 20));
    let from = state;
    let known = new Set<A>();
    for (let round = 0; round < rounds; round++) {
      const offered = [...code.actions(from)].filter((action) => !known.has(action));
      const found = [...groupBy(offered, typeOf)].flatMap(([type, actions]) => sentBy(code, from, [...actions], perType(type), random));
      known = new Set([...known, ...offered]);
      from = { ...state, network: asNetwork(found.filter((m) => !sent.has(m))) };
      for (const m of found) sent.add(m);
    }
  }
  return { ...states[0], network: asNetwork([...sent]) };
}

/** A network is sorted, and has no message twice. */
export function asNetwork<M>(messages: readonly M[]): readonly M[] {
  return messages.toSorted(compare).filter((m, k, all) => k === 0 || compare(all[k - 1], m) !== 0);
}

/** Most actions are disabled, so this many are tried for each step that is wanted. */
const TRIES_PER_STEP = 8;

function sentBy<S extends System<unknown, object>, A extends Tagged>(
  code: Model<S, A>,
  from: S,
  actions: A[],
  steps: number,
  random: Random,
): readonly object[] {
  const sent: object[] = [];
  for (let [tries, taken] = [0, 0]; tries < steps * TRIES_PER_STEP && taken < steps && actions.length > 0; tries++) {
    const [action] = actions.splice(random.below(actions.length), 1);
    // An exception in the code is left to the comparison.
    const network = action && attempt(() => code.next(from, action))?.network;
    if (network === undefined || network === from.network) continue;
    taken += 1;
    sent.push(...network.filter((m) => !from.network.includes(m)));
  }
  return sent;
}
