/**
 * The models in which our specifications are compared with their authors' specifications.
 * docs/design/build.md describes the mappings.
 */

/** The right side of each constant in a configuration, such as `= 2` or `<- Majorities`. */
type Constants = Readonly<Record<string, string>>;

export interface Check {
  readonly title: string;
  /** Added to the mapping's constants, or replacing them. */
  readonly constants?: Constants;
  /** The property that must fail. Without it, all properties must hold. */
  readonly violates?: string;
}

export interface Mapping {
  /** The name of the author's module. */
  readonly theirs: string;
  /** The module in this folder, and the folder of spec/ that it extends. */
  readonly module: string;
  readonly folder: string;
  /** The configuration without its constants. */
  readonly formulas: string;
  readonly constants: Constants;
  readonly checks: readonly Check[];
}

const modelValues = (...names: readonly string[]): Constants =>
  Object.fromEntries(names.map((name) => [name, `= ${name}`]));

/** A check that a named difference is real: the mapping must fail without it. */
function without(name: string, violates: string, model: Omit<Check, 'title'> = {}): Check {
  return {
    ...model,
    title: `without the difference ${name}`,
    constants: { ...model.constants, Forbidden: `= {"${name}"}` },
    violates,
  };
}

const paxos: Mapping = {
  theirs: 'Paxos',
  module: 'PaxosToLamport',
  folder: 'paxos',
  formulas:
    'SPECIFICATION Spec PROPERTY RefinesLamport CONSTANTS Ballot <- [TheirPaxos] OurBallots None <- [TheirPaxos] OurNone',
  constants: {
    ...modelValues('p1', 'p2', 'v1', 'v2', 'None'),
    Value: '= {v1, v2}',
    Proposer: '= {p1, p2}',
    Acceptor: '= {a1, a2, a3}',
    Learner: '= {}',
    Ballot: '= {1, 2, 3}',
    Quorum: '<- Majorities',
    Owner: '<- InTurn',
    Input: '<- OneEach',
  },
  checks: [
    { title: 'three acceptors and three ballots' },
    {
      title: 'bug: a proposer ignores the reported votes',
      constants: { Proposable: '<- IgnoresVotes' },
      violates: 'RefinesLamport',
    },
  ],
};

const THREE = {
  Server: '= {s1, s2, s3}',
  InitVoters: '= {s1, s2, s3}',
  MaxIndex: '= 0',
  MaxDelayed: '= 0',
};
const REELECTED = { Electable: '<- OneTwice', MaxIndex: '= 2', MaxDelayed: '= 0' };

const raft: Mapping = {
  theirs: 'raft',
  module: 'RaftToOngaro',
  folder: 'raft',
  formulas: 'INIT BothInit NEXT BothNext VIEW Essentials INVARIANTS OngaroFollows StatesAgree',
  constants: {
    ...modelValues('s1', 's2', 'Nil'),
    Server: '= {s1, s2}',
    InitVoters: '= {s1, s2}',
    InitLearners: '= {}',
    Value: '= {v1}',
    Read: '= {}',
    PreVote: '= FALSE',
    NoOp: '= TRUE',
    Electable: '<- OneThenOther',
    Crashable: '= {s1, s2}',
    Applying: '= {}',
    Compacting: '= {}',
    Transferable: '= {}',
    Removable: '= {}',
    MaxEntries: '= 1',
    MaxIndex: '= 2',
    MaxConfigs: '= 0',
    MaxDelayed: '= 1',
    Forbidden: '= {}',
  },
  checks: [
    { title: 'two servers, two terms and one delayed message' },
    { title: 'three servers and two terms', constants: THREE },
    {
      title: 'three servers and three terms without restarts',
      constants: { ...THREE, Electable: '<- ThreeTerms', Crashable: '= {}' },
    },
    { title: 'a leader that is elected twice', constants: REELECTED },
    ...['VoteAtOnce', 'NoOp', 'IgnoreStaleResponse', 'KeepCommitIndex'].map((name) =>
      without(name, 'StatesAgree'),
    ),
    without('SkipBack', 'StatesAgree', { constants: REELECTED }),
    {
      title: 'bug: a voter does not compare logs',
      constants: { UpToDate: '<- AnyLogWins' },
      violates: 'StatesAgree',
    },
    {
      title: 'bug: one server is a quorum',
      constants: { IsQuorum: '<- OneIsQuorum' },
      violates: 'OngaroFollows',
    },
    {
      title: 'bug: a leader counts replicas of an old entry',
      constants: { ...REELECTED, Committable: '<- CountsOldEntries' },
      violates: 'StatesAgree',
    },
  ],
};

const mongo: Mapping = {
  theirs: 'MongoStaticRaft',
  module: 'PullLogToMongo',
  folder: 'pull-raft',
  formulas:
    'INIT ObservedInit NEXT ObservedNext PROPERTY FollowsMongo INVARIANT TheirInvariants CONSTRAINTS LengthBound InTurn ThirdLearnsNothing ThirdReports',
  constants: {
    ...modelValues('s1', 's2', 's3', 'Nil'),
    Server: '= {s1, s2, s3}',
    Voter: '= {s1, s2, s3}',
    Value: '= {}',
    MaxTerm: '= 2',
    MaxLength: '= 2',
    Forbidden: '= {}',
  },
  checks: [
    { title: 'three members, two terms and two entries' },
    {
      title: 'three members, three terms and one entry',
      constants: { MaxTerm: '= 3', MaxLength: '= 1' },
    },
    ...[
      'SlowElection',
      'CommitFromReports',
      'OldSource',
      'CatchUp',
      'Batch',
      'StepDown',
      'OldTerm',
    ].map((name) => without(name, 'FollowsMongo')),
    {
      title: 'bug: a report counts in a later term',
      constants: { Report: '<- ReportInAnyTerm' },
      violates: 'FollowsMongo',
    },
    {
      title: 'bug: a member rolls back for an older log',
      constants: { Rollback: '<- RollbackToOlder' },
      violates: 'FollowsMongo',
    },
  ],
};

/** The mappings, by the option that names the author's file. */
export const mappings: Readonly<Record<string, Mapping>> = { paxos, raft, mongo };

export function configOf(mapping: Mapping, check: Check): string {
  const constants = Object.entries({ ...mapping.constants, ...check.constants }).map(
    ([name, value]) => `    ${name} ${value}`,
  );
  const verdict = check.violates === undefined ? 'holds' : `violates ${check.violates}`;
  return [
    `\\* expect: ${verdict}`,
    mapping.formulas,
    'CONSTANTS',
    ...constants,
    'CHECK_DEADLOCK FALSE',
    '',
  ].join('\n');
}
