/**
 * The running members of a generated state. A running member takes some actions as soon as they are enabled, and running.ts requires that
 * after every event. So these members are at rest, and most are one message away from such an action.
 */
import { compare, none } from '../../../src/core/index.ts';
import { type Members, nextMembers, type PullEntriesRequest, type RunningMember } from '../../../src/pull-raft/index.ts';
import type { Review } from '../../../src/pull-raft/sources.ts';
import type { Draw } from '../../runner/index.ts';
import { asNetwork, subset } from '../common/wide.ts';
import { type Member, memberOf, nearMajority, reportedIndex } from './wide-members.ts';
import { isMajority, membersNear, type Past, positionIn, positionNear, without } from './wide-past.ts';

type Running = Member<RunningMember>;

function changed(member: Running, change: Partial<RunningMember>): Running {
  return { ...member, s: { ...member.s, ...change } };
}

function waitingAt(draw: Draw, { c }: Past, { i, s, log }: Member): readonly PullEntriesRequest[] {
  const mayBeEarly = c.sources !== undefined && s.state !== 'Primary';
  const queries = (s.state === 'Primary' || draw.oneIn(3) ? subset(draw, without(c.servers, [i])) : []).map((from): PullEntriesRequest => {
    const ahead = mayBeEarly && draw.oneIn(2) ? 1 + draw.below(3) : 0;
    return { type: 'PullEntriesRequest', to: i, from, term: 0, index: log.length + ahead, exclusive: ahead === 0 };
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

/** A majority of votes ends an election at once, and a majority of confirmations ends a round of reads. */
function withoutMajorities(draw: Draw, past: Past, member: Running): Running {
  const { i, voters, s } = member;
  const isAlone = isMajority([i], voters);
  if (isMajority(s.votesGranted, voters))
    return changed(member, isAlone ? { state: 'Secondary', votesGranted: none() } : { votesGranted: nearMajority(draw, past, member, 1) });
  if (!isMajority(s.reading.acks, voters)) return member;
  const rest = isAlone ? { batch: none<string>(), acks: none<string>() } : { acks: nearMajority(draw, past, member, 1) };
  return changed(member, { reading: { ...s.reading, ...rest } });
}

/** The primary has committed all that it may commit. */
function withCommits(member: Running): Running {
  const { s, log, voters } = member;
  const isConfirmed = s.config === undefined || isMajority(s.heldBy ?? none(), voters);
  const index = reportedIndex(member, s.currentTerm, s.lastPosition);
  const mayCommit = isConfirmed && (s.wanted === undefined || compare(s.wanted.voters, voters) === 0);
  return mayCommit && index > s.commitPoint.index ? changed(member, { commitPoint: positionIn(log, index) }) : member;
}

/** True if the primary has to wait for reports before its next step towards `wanted`. */
function awaitsReports(member: Running, now: Members, wanted: Members): boolean {
  const { s, log } = member;
  const hasReached = (voters: readonly string[], index: number): boolean =>
    reportedIndex({ ...member, voters }, s.currentTerm, s.lastPosition) >= index;
  if (compare([now.voters, now.learners], [wanted.voters, wanted.learners]) === 0)
    return !now.voters.includes(member.i) && now.voters.every((j) => !hasReached([j], log.length));
  return ![now.voters, nextMembers(now, wanted).voters].every((voters) => hasReached(voters, s.commitPoint.index));
}

/** Begins a membership change, which waits for reports or for one more confirmation of the configuration. */
function withChange(draw: Draw, past: Past, member: Running): Running {
  const { i, s, voters } = member;
  const { config } = s;
  if (config === undefined || s.commitPoint.term !== s.currentTerm || draw.oneIn(2)) return member;
  const wanted = draw.oneIn(3) ? { voters, learners: config.learners } : membersNear(draw, past.c, config);
  if (awaitsReports(member, config, wanted)) return changed(member, { wanted });
  return isMajority([i], voters) ? member : changed(member, { wanted, heldBy: nearMajority(draw, past, member, 1) });
}

export function runningMemberOf(draw: Draw, past: Past, i: string): Running {
  const member = memberOf(draw, past, i, true);
  const { s, leader } = member;
  const { sources } = past.c;
  const isPrimary = s.state === 'Primary';
  const running: RunningMember = {
    ...s,
    primary: isPrimary || leader === i || draw.oneIn(4) ? undefined : leader,
    waiting: waitingAt(draw, past, member),
    ...(sources !== undefined && !isPrimary && !draw.oneIn(6) && { review: reviewOf(draw, past, member, sources.interval) }),
  };
  const calm = withoutMajorities(draw, past, { ...member, s: running });
  if (!isPrimary) return calm;
  return withCommits(withChange(draw, past, draw.oneIn(3) ? calm : withCommits(calm)));
}
