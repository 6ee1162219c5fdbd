/** The generated states of the bindings that have messages. */

import { at, compare, mapOf, none, type Observed, type System } from '../../../src/core/index.ts';
import type {
  PullRaftHistory,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftState,
  RunningMember,
} from '../../../src/pull-raft/index.ts';
import {
  Base,
  EntryAt,
  LastPosition,
  LastTerm,
  Newer,
  Writable,
} from '../../../src/pull-raft/index.ts';
import type { Draw } from '../../index.ts';
import { drawFrom } from '../common/seeded.ts';
import { asNetwork, times, withoutOld } from '../common/wide.ts';
import { entriesIn } from './binding.ts';
import type { Member } from './wide-members.ts';
import { messageTo } from './wide-messages.ts';
import { type Past, pastOf } from './wide-past.ts';

export type State<S> = Observed<System<S, PullRaftMessage>, PullRaftHistory>;

/** Only a running server has waiting queries. */
export type AnyMember = PullRaftState & Partial<Pick<RunningMember, 'waiting'>>;

export type MemberOf<S extends AnyMember> = (draw: Draw, past: Past, i: string) => Member<S>;

/**
 * Most of a state's cost is in the actions without a message, so it pays to give each server
 * several.
 */
const MESSAGES_PER_MEMBER = 8;

const SEEDS = 2 ** 12;

/**
 * No action reads `elections` or `written`, so they start empty. A read that waits has been asked.
 */
function historyOf({ c, committed, reigns }: Past, members: readonly Member[]): PullRaftHistory {
  const waiting = members.flatMap(({ s }) => [...s.reading.queue, ...s.reading.batch]);
  const term = reigns.at(-1)?.term ?? 0;
  return {
    elections: none(),
    written: c.bounds.electable.map(() => none()),
    committed: committed.map((entry) => ({ entry, term: Math.min(term, entry.term + 1) })),
    asked: mapOf(c.reads, (r) => (waiting.includes(r) ? 0 : -1)),
  };
}

/**
 * The specification answers a query only if it is in flight, so a query that waits at a server is
 * never lost.
 */
export function withoutOldMessages<S extends AnyMember>(
  state: State<S>,
  isOld: (message: object) => boolean,
): State<S> {
  const waiting = Object.values(state.processes).flatMap((s) => s.waiting ?? none());
  return withoutOld(state, (m) => isOld(m) && waiting.every((query) => compare(query, m) !== 0));
}

/**
 * What the code takes for granted, because it holds in every reachable state. The generator keeps
 * to it, but a step from one of its states may not.
 */
export function isPossible({ processes, network, history }: State<AnyMember>): boolean {
  // The history takes the entries of a snapshot from its committed log.
  const hasCommittedSnapshot = ({ snapshot }: AnyMember): boolean =>
    snapshot === undefined ||
    entriesIn(snapshot).every((entry, k) => compare(entry, history.committed[k]?.entry) === 0);
  // A primary stops pulling with its first entry, but a generated candidate may already have one.
  const pullsAfterFirstEntry = (s: AnyMember): boolean => Writable(s) && s.syncSource !== undefined;
  const hasCommitPoint = (s: AnyMember): boolean =>
    s.commitPoint.index <= Base(s) || EntryAt(s, s.commitPoint.index)?.term === s.commitPoint.term;
  // A snapshot is committed, so no answer of a sync source makes a server roll it back.
  const rollsBackSnapshot = (m: PullRaftMessage): boolean => {
    if (m.type !== 'PullEntriesResponse' || m.exclusive || m.snapshot !== undefined) return false;
    const s = at(processes, m.to);
    if (s.log.length > 0 || m.index !== Base(s)) return false;
    return m.index > 0 && m.entries[0]?.term !== LastTerm(s) && Newer(m.position, LastPosition(s));
  };
  return (
    Object.values(processes).every(
      (s) => hasCommittedSnapshot(s) && hasCommitPoint(s) && !pullsAfterFirstEntry(s),
    ) && !network.some(rollsBackSnapshot)
  );
}

/**
 * One choice decides a server and its messages, and the choice 0 leaves it in its initial state. A
 * difference needs only one server, so shrinking soon clears the others, and then has only the few
 * choices of the past to try.
 */
export function stateOf<S extends AnyMember>(
  draw: Draw,
  c: PullRaftModelConfig,
  initial: State<S>,
  memberOf: MemberOf<S>,
): State<S> {
  const seeds = mapOf(c.servers, () => draw.below(SEEDS));
  const past = pastOf(draw, c);
  const count = c.servers.length === 1 ? 0 : MESSAGES_PER_MEMBER;
  const parts = Object.entries(seeds)
    .filter(([, seed]) => seed > 0)
    .map(([i, seed]) => {
      const own = drawFrom(seed);
      const member = memberOf(own, past, i);
      return {
        member,
        messages: [
          ...times(count, () => messageTo(own, past, member)),
          ...(member.s.waiting ?? []),
        ],
      };
    });
  const members = parts.map(({ member }) => member);
  return {
    processes: { ...initial.processes, ...Object.fromEntries(members.map(({ i, s }) => [i, s])) },
    network: asNetwork(parts.flatMap(({ messages }) => messages)),
    history: historyOf(past, members),
  };
}
