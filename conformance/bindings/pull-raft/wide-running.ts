/**
 * The running servers of a generated state. A running server takes some actions as soon as they are
 * enabled, and running.ts requires that after every event. So these members are at rest, and most
 * are one message away from such an action.
 */

import { compare, mapOf, none } from '../../../src/core/index.ts';
import { sourcesOf } from '../../../src/pull-raft/constants.ts';
import {
  type Members,
  nextMembers,
  type PullEntriesRequest,
  type RunningMember,
} from '../../../src/pull-raft/index.ts';
import type { Review } from '../../../src/pull-raft/sources.ts';
import type { Draw } from '../../index.ts';
import { asNetwork, subset } from '../common/wide.ts';
import { type Member, memberOf, nearMajority, reportedIndex } from './wide-members.ts';
import {
  allowedLag,
  isMajority,
  membersNear,
  type Past,
  positionIn,
  positionNear,
  without,
} from './wide-past.ts';

type Running = Member<RunningMember>;

function changed(member: Running, change: Partial<RunningMember>): Running {
  return { ...member, s: { ...member.s, ...change } };
}

function waitingAt(draw: Draw, { c }: Past, { i, s, log }: Member): readonly PullEntriesRequest[] {
  const mayBeEarly = sourcesOf(c) !== undefined && s.state !== 'Primary';
  const queries = (
    s.state === 'Primary' || draw.oneIn(3) ? subset(draw, without(c.servers, [i])) : []
  ).map((from): PullEntriesRequest => {
    const ahead = mayBeEarly && draw.oneIn(2) ? 1 + draw.below(3) : 0;
    return {
      type: 'PullEntriesRequest',
      to: i,
      from,
      term: 0,
      index: log.length + ahead,
      exclusive: ahead === 0,
    };
  });
  return asNetwork(queries);
}

function reviewOf(draw: Draw, past: Past, { s, log }: Member, interval: number): Review {
  const own = positionIn(log);
  return {
    term: s.currentTerm - Number(draw.oneIn(8)),
    beats: draw.below(interval * past.c.servers.length),
    contact: draw.below(interval + 2),
    own: draw.oneIn(2) ? positionNear(draw, past, own) : own,
    announced: positionNear(draw, past, own),
    due: positionNear(draw, past, own),
  };
}

/**
 * A majority of votes ends an election at once, and a majority of confirmations ends a round of
 * reads.
 */
function withoutMajorities(draw: Draw, past: Past, member: Running): Running {
  const { i, voters, s } = member;
  const isAlone = isMajority([i], voters);
  if (isMajority(s.votesGranted, voters))
    return changed(
      member,
      isAlone
        ? { state: 'Secondary', votesGranted: none() }
        : { votesGranted: nearMajority(draw, past, member, 1) },
    );
  if (!isMajority(s.reading.acks, voters)) return member;
  const rest = isAlone
    ? { batch: none<string>(), acks: none<string>() }
    : { acks: nearMajority(draw, past, member, 1) };
  return changed(member, { reading: { ...s.reading, ...rest } });
}

/** The primary has committed all that it may commit. */
function withCommits(member: Running): Running {
  const { s, log, voters } = member;
  const isConfirmed = s.config === undefined || isMajority(s.heldBy ?? none(), voters);
  const index = reportedIndex(member, s.currentTerm, s.lastPosition);
  const mayCommit =
    isConfirmed && (s.wanted === undefined || compare(s.wanted.voters, voters) === 0);
  return mayCommit && index > s.commitPoint.index
    ? changed(member, { commitPoint: positionIn(log, index) })
    : member;
}

/** True if a majority of these voters has reported this index. */
function hasReached(member: Running, voters: readonly string[], index: number): boolean {
  return reportedIndex({ ...member, voters }, member.s.currentTerm, member.s.lastPosition) >= index;
}

/**
 * Begins a membership change, which waits for reports or for one more confirmation of the
 * configuration. The requested voters are in force only if a majority of them has reached the
 * commit point, because neither a request nor a change is accepted without that.
 */
function withChange(draw: Draw, past: Past, member: Running): Running {
  const { i, s, voters, log } = member;
  const { config, commitPoint } = s;
  if (config === undefined || commitPoint.term !== s.currentTerm || draw.oneIn(2)) return member;
  const now: Members = { voters, learners: config.learners };
  const otherLearners: Members = {
    voters,
    learners: subset(draw, without(past.c.servers, voters)),
  };
  const wanted = draw.oneIn(2)
    ? draw.pick([now, now, otherLearners])
    : membersNear(draw, past.c, now);
  const isInForce = compare(wanted, now) === 0;
  const isReported = [voters, nextMembers(now, wanted).voters].every((all) =>
    hasReached(member, all, commitPoint.index),
  );
  if (compare(wanted.voters, voters) === 0 && !isReported) return member;
  const awaitsSuccessor =
    isInForce && !voters.includes(i) && voters.every((j) => !hasReached(member, [j], log.length));
  if (awaitsSuccessor || !isReported) return changed(member, { wanted });
  return isMajority([i], voters)
    ? member
    : changed(member, { wanted, heldBy: nearMajority(draw, past, member, 1) });
}

/**
 * In a long log, the members without a vote are just close enough to get one, or just too far
 * behind.
 */
function withLaggards(draw: Draw, { c }: Past, member: Running): Running {
  const { i, s, voters } = member;
  const limit = s.commitPoint.index - allowedLag(c);
  if (limit < 2 || s.wanted !== undefined) return member;
  const lagging = mapOf(without(c.servers, [i, ...voters]), () => ({
    term: s.currentTerm,
    index: limit - draw.below(2),
  }));
  return changed(member, { lastPosition: { ...s.lastPosition, ...lagging } });
}

export function runningMemberOf(draw: Draw, past: Past, i: string): Running {
  const member = memberOf(draw, past, i, true);
  const { s, leader } = member;
  const sources = sourcesOf(past.c);
  const isPrimary = s.state === 'Primary';
  const running: RunningMember = {
    ...s,
    primary: isPrimary || leader === i || draw.oneIn(4) ? undefined : leader,
    waiting: waitingAt(draw, past, member),
    ...(sources !== undefined &&
      !isPrimary &&
      !draw.oneIn(6) && { review: reviewOf(draw, past, member, sources.interval) }),
  };
  const calm = withoutMajorities(draw, past, { ...member, s: running });
  if (!isPrimary) return calm;
  const changing = withChange(draw, past, draw.oneIn(3) ? calm : withCommits(calm));
  return withLaggards(draw, past, withCommits(changing));
}
