/** The generated states of the bindings that have messages. */
import { compare, mapOf, none, type Observed, type System } from '../../../src/core/index.ts';
import type { PullRaftHistory, PullRaftMessage, PullRaftModelConfig, PullRaftState, RunningMember } from '../../../src/pull-raft/index.ts';
import type { Draw } from '../../runner/index.ts';
import { asNetwork, times, withoutOld } from '../common/wide.ts';
import type { Member } from './wide-members.ts';
import { messageTo } from './wide-messages.ts';
import { type Past, pastOf } from './wide-past.ts';

export type State<S> = Observed<System<S, PullRaftMessage>, PullRaftHistory>;

/** Only a running member has waiting queries. */
export type AnyMember = PullRaftState & Partial<Pick<RunningMember, 'waiting'>>;

export type MemberOf<S extends AnyMember> = (draw: Draw, past: Past, i: string) => Member<S>;

/** Most of a state's cost is in the actions without a message, so it pays to give each member several. */
const MESSAGES_PER_MEMBER = 8;

/** No action reads `elections` or `written`, so they start empty. A read that waits has been asked. */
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

/** The specification answers a query only if it is in flight, so a query that waits at a member is never lost. */
export function withoutOldMessages<S extends AnyMember>(state: State<S>, isOld: (message: object) => boolean): State<S> {
  const waiting = Object.values(state.processes).flatMap((s) => s.waiting ?? none());
  return withoutOld(state, (m) => isOld(m) && waiting.every((query) => compare(query, m) !== 0));
}

export function stateOf<S extends AnyMember>(draw: Draw, c: PullRaftModelConfig, memberOf: MemberOf<S>): State<S> {
  const past = pastOf(draw, c);
  const members = c.servers.map((i) => memberOf(draw, past, i));
  const count = members.length === 1 ? 0 : MESSAGES_PER_MEMBER;
  const messages = members.flatMap((member) => times(count, () => messageTo(draw, past, member)));
  const processes = Object.fromEntries(members.map(({ i, s }) => [i, s]));
  const waiting = members.flatMap(({ s }) => s.waiting ?? []);
  return { processes, network: asNetwork([...messages, ...waiting]), history: historyOf(past, members) };
}
