/**
 * A removed member may return with an empty disk, while its old position still counts for commits.
 * The primary cannot just forget that position, because other members and delayed messages repeat
 * it. So the member gets no vote until it has shown that its log is at least as long again.
 */
import { except } from '../../core/index.ts';
import {
  LastIndex,
  type PullRaftConfig,
  type PullRaftEvent,
  type PullRaftMessage,
  type RunningMember,
  step,
  type Taken,
} from '../../pull-raft/index.ts';

/**
 * The primary's term, last index and round of reads when it added a member again. No earlier
 * message has a higher index or round.
 */
interface Rejoin {
  readonly term: number;
  readonly index: number;
  readonly round: number;
}

interface Member extends RunningMember {
  readonly rejoins?: Readonly<Record<string, Rejoin | undefined>>;
}

/**
 * The learner that this event would promote although its position may be an old one. Positions of
 * earlier terms never count.
 */
export function unconfirmedVoter(s: Member, event: PullRaftEvent): string | undefined {
  const isUnconfirmed = (j: string): boolean => {
    const rejoin = s.rejoins?.[j];
    return rejoin?.term === s.currentTerm && (s.lastPosition[j]?.index ?? 0) <= rejoin.index;
  };
  if (event.type === 'ChangeVoters') return event.voters.find(isUnconfirmed);
  return event.type === 'AddServer' && isUnconfirmed(event.j) ? event.j : undefined;
}

/**
 * Without new entries, only the round of a heartbeat's response shows that its position is a recent
 * one.
 */
function afterMessage(s: Member, m: PullRaftMessage): Member {
  if (m.type !== 'HeartbeatResponse' || s.rejoins === undefined) return s;
  const rejoin = s.rejoins[m.from];
  const confirms =
    rejoin?.term === m.position.term && m.position.index >= rejoin.index && m.round > rejoin.round;
  return confirms ? { ...s, rejoins: except(s.rejoins, m.from, undefined) } : s;
}

/** Like `step`, but it refuses to promote a learner on the strength of an old position. */
export function stepWithRejoins(
  c: PullRaftConfig,
  i: string,
  s: Member,
  event: PullRaftEvent,
): Taken {
  if (unconfirmedVoter(s, event) !== undefined) return { state: s, send: [], taken: [] };
  const result = step(c, i, event.type === 'Receive' ? afterMessage(s, event.m) : s, event);
  if (
    event.type !== 'AddLearner' ||
    result.taken.length === 0 ||
    (s.lastPosition[event.j]?.index ?? 0) === 0
  )
    return result;
  const rejoin = { term: s.currentTerm, index: LastIndex(s), round: s.reading.round };
  const state: Member = { ...result.state, rejoins: except(s.rejoins ?? {}, event.j, rejoin) };
  // Nobody waits for this read. It only starts the next round.
  const read = step(c, i, state, {
    type: 'ClientRead',
    r: `${i}.${rejoin.term}.rejoin${s.config?.version}`,
  });
  return {
    state: read.state,
    send: [...result.send, ...read.send],
    taken: [...result.taken, ...read.taken],
  };
}
