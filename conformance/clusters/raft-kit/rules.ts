/** The names of the rules that the kit checks. */

/** Figure 3 of the paper, in RaftObserved.tla, and the rules for clients in RaftService.tla. */
export const SAFETY_RULES = [
  'ElectionSafety',
  'LeaderAppendOnly',
  'LogMatching',
  'LeaderCompleteness',
  'StateMachineSafety',
  'AppliesInOrder',
  'AcknowledgedIsKept',
] as const;

/** The second level, in the same modules. */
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
  'AcknowledgesOnlyCommitted',
  'SnapshotKeepsApplied',
  'MembersFollowLog',
  'OneChangeAtATime',
  'CommitsBeforeChange',
] as const;

/** The rules of the first level that concern a whole run, and not a state or a step. */
const RUN_RULES = [
  'Progress',
  'HandoverEnds',
  'NoExceptions',
  'ReadsAreLinearizable',
  'RecoversInTime',
  'LeaderStays',
] as const;

export type RaftRule =
  | (typeof SAFETY_RULES)[number]
  | (typeof RUN_RULES)[number]
  | (typeof STEP_RULES)[number];

export const RULES: readonly RaftRule[] = [...SAFETY_RULES, ...RUN_RULES, ...STEP_RULES];

/** The rules that are invariants or action properties. */
export const PROPERTIES: readonly RaftRule[] = [...SAFETY_RULES, ...STEP_RULES];

/** The properties that can be judged by terms, leaders and applied commands alone. */
export const WITHOUT_LOGS: readonly RaftRule[] = [
  'ElectionSafety',
  'StateMachineSafety',
  'AppliesInOrder',
  'TermNeverDecreases',
  'RestartEndsLeadership',
  'SnapshotKeepsApplied',
];

/** Whether the rule needs the shared clock. */
export function isTimed(rule: RaftRule): boolean {
  return rule === 'RecoversInTime' || rule === 'LeaderStays';
}

/** Whether the rule is checked after the faults have ended. */
export function isLiveness(rule: RaftRule): boolean {
  return rule === 'Progress' || rule === 'HandoverEnds' || isTimed(rule);
}

export function isStepRule(rule: RaftRule): boolean {
  return STEP_RULES.some((name) => name === rule);
}

const INVARIANT =
  /Safety$|^(LogMatching|LeaderCompleteness|CommitIndexWithinLog|OnlyCompleteLogsCanWin|AppliesInOrder|AcknowledgedIsKept|MembersFollowLog)$/;

/** Whether the rule is about a state, and not about a step. */
export function isInvariant(rule: RaftRule): boolean {
  return INVARIANT.test(rule);
}
