/** The names of the rules that the kit checks. */

/** Figure 3 of the paper, in RaftObserved.tla. */
export const SAFETY_RULES = ['ElectionSafety', 'LeaderAppendOnly', 'LogMatching', 'LeaderCompleteness', 'StateMachineSafety'] as const;

/** The second level, in RaftObserved.tla. */
export const STEP_RULES = [
  'TermNeverDecreases',
  'CandidateStartsNewTerm',
  'ElectedByMajority',
  'LeaderWritesOwnTerm',
  'FollowerCopiesLeader',
  'DeletesOnlyConflicts',
  'CommitsWithMajority',
  'CommitsOwnTerm',
  'OnlyLeaderCommits',
  'CommitIndexWithinLog',
  'CommitIndexNeverDecreases',
  'RestartKeepsLog',
  'RestartEndsLeadership',
  'OnlyCompleteLogsCanWin',
] as const;

export type RaftRule = (typeof SAFETY_RULES)[number] | 'Progress' | 'NoExceptions' | (typeof STEP_RULES)[number];

export const RULES: readonly RaftRule[] = [...SAFETY_RULES, 'Progress', 'NoExceptions', ...STEP_RULES];

export function isStepRule(rule: RaftRule): boolean {
  return STEP_RULES.some((name) => name === rule);
}
