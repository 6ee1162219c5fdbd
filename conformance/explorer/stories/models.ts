/**
 * Models that only the explorer uses. Each is a configuration in `spec/` with wider bounds, such as
 * a second command, so that the picture shows which entry survives. Those bounds would only make
 * the original's check slower.
 */

interface StoryModel {
  /** The name of the original model. */
  readonly base: string;
  /** The lines to change, without their indentation. */
  readonly changes: Readonly<Record<string, string>>;
  /** Replaces the original's properties and constraints. */
  readonly only?: string;
}

const TWO_VALUES: StoryModel['changes'] = { 'Value = {v1}': 'Value = {v1, v2}' };

const MODELS: Readonly<Record<string, StoryModel>> = {
  'pull-raft/StaleBranch_story': {
    base: 'CutCommitPoint_bug',
    changes: {
      'SyncFrom <- FirstAndStale': 'SyncFrom <- FromAnyone',
      LateFourth: '',
      'MaxPulls = 4': 'MaxPulls = 5',
      'MaxResponses = 4': 'MaxResponses = 5',
      'LearnedFrom <- CutToLog': 'INVARIANT CommitPointIsCommitted',
      'PROPERTY NoRollbackBehindCommitPoint': '',
    },
  },
  'pull-raft/RollbackLearns_story': {
    base: 'RollbackLearns_bug',
    changes: { 'MaxIndex = 0': 'MaxIndex = 2' },
  },
  'raft/AckOwnLastIndex_story': { base: 'AckOwnLastIndex_bug', changes: TWO_VALUES },
  'raft/Figure8_story': {
    base: 'Figure8_bug',
    changes: { ...TWO_VALUES, OnlyThirdTermSends: '', 'MaxAppends = 2': 'MaxAppends = 4' },
  },
  'raft/StaleRead_story': {
    base: 'StaleRead_bug',
    changes: { ...TWO_VALUES, 'NoOp = TRUE': 'NoOp = FALSE', 'MaxIndex = 0': 'MaxIndex = 2' },
  },
  'raft/Rivals_story': {
    base: 'Figure8_bug',
    changes: { ...TWO_VALUES, 'Committable <- CommittableOfAnyTerm': '' },
    only: 'INVARIANT CommittedIsDurable',
  },
  'paxos/Rivals_story': {
    base: 'default',
    changes: { 'Ballot = {1, 2, 3}': 'Ballot = {1, 2, 3, 4}' },
    only: 'PROPERTY LearnedStable',
  },
  'pull-raft/Five_story': {
    base: 'report',
    changes: {
      'Server = {s1, s2, s3}': 'Server = {s1, s2, s3, s4, s5}',
      'Voter = {s1, s2, s3}': 'Voter = {s1, s2, s3, s4, s5}',
      'Electable <- OneThenOther': 'Electable <- AnyVoter',
      'SyncFrom <- ThirdFromFirst': 'SyncFrom <- FromAnyone',
      'MaxIndex = 0': 'MaxIndex = 2',
    },
    only: 'INVARIANT CommittedIsDurable',
  },
  'client/Retry_story': { base: 'small', changes: {}, only: 'INVARIANT AtMostOnceApplied' },
};

/** The properties and constraints of a configuration, and the comments that describe them. */
const CHECKS = /^(?:(?:CONSTRAINT|INVARIANT|PROPERT).*\n(?: .*\n)*|\\\*.*\n)/gm;

/**
 * The model in `spec/` that a name refers to, and a function that adapts the text of its
 * configuration.
 */
export function storyModel(
  protocol: string,
  model: string,
): { readonly base: string; adapt(config: string): string } {
  const { base, changes, only }: StoryModel = MODELS[`${protocol}/${model}`] ?? {
    base: model,
    changes: {},
  };
  const change = (config: string, [from, to]: readonly [string, string]): string => {
    if (!config.includes(`${from}\n`))
      throw new Error(`The model ${model} changes the line "${from}", which ${base} does not have`);
    return config.replace(`${from}\n`, `${to}\n`);
  };
  const narrow = (config: string): string =>
    only === undefined ? config : `${config.replace(CHECKS, '')}${only}\n`;
  return { base, adapt: (config) => Object.entries(changes).reduce(change, narrow(config)) };
}
