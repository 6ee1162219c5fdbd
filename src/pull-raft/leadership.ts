/**
 * The actions of spec/pull-raft/PullRaft.tla for dry runs, leadership transfer and CheckQuorum.
 * actions.ts lists the sources.
 */

import { compare, none } from '../core/index.ts';
import { NoReading, StartElection } from './actions.ts';
import { CheckQuorum } from './constants.ts';
import { IsQuorum, LastPosition, Writable } from './log.ts';
import { stepUpRequest } from './messages.ts';
import type { PullRaftConfig, PullRaftOutcome, PullRaftState, StepUpRequest } from './types.ts';

/**
 * PullRaft!BecomeCandidate, thesis 9.6. The dry run has succeeded, so the server starts the real
 * election.
 */
export function BecomeCandidate(c: PullRaftConfig, i: string, s: PullRaftState): PullRaftOutcome {
  if (s.state !== 'DryRunCandidate') return undefined;
  if (!IsQuorum(c, s.votesGranted)) return undefined;
  return StartElection(c, i, s);
}

/**
 * PullRaft!StepDown, the paper, and thesis 3.10. The primary steps down and tells j, which has its
 * whole log, to run for election.
 */
export function StepDown(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  j: string,
): PullRaftOutcome {
  if (!Writable(s)) return undefined;
  if (!c.voters.includes(j) || j === i) return undefined;
  if (compare(s.lastPosition[j], LastPosition(s)) !== 0) return undefined;
  return {
    state: { ...s, state: 'Secondary', reading: NoReading },
    send: [stepUpRequest(i, s, j)],
  };
}

/**
 * PullRaft!HandleStepUpRequest, the paper, and thesis 3.10. The server runs for election without a
 * dry run, because the primary of its term has asked it to.
 */
export function HandleStepUpRequest(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  m: StepUpRequest,
): PullRaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'Secondary') return undefined;
  if (!c.voters.includes(i)) return undefined;
  return StartElection(c, i, s);
}

/**
 * PullRaft!LoseQuorum, thesis 6.2, as in MongoDB. During the last election timeout, the primary has
 * heard only from the members in `heard`. They are not a majority, so it steps down, and its
 * heartbeats no longer prevent an election. It keeps its term and its vote.
 */
export function LoseQuorum(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  heard: readonly string[],
): PullRaftOutcome {
  if (!CheckQuorum(c)) return undefined;
  if (s.state !== 'Primary') return undefined;
  if (IsQuorum(c, [...heard, i])) return undefined;
  return {
    state: { ...s, state: 'Secondary', reading: NoReading },
    send: none(),
  };
}
