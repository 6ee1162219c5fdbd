/** Finds a path on which a mutant violates a property. */
import type { Texts } from '../../conformance/explorer/api/host.ts';
import type { Library, Path, Session } from '../../conformance/explorer/api/types.ts';
import { filesOf, protocolOf } from '../../conformance/explorer/session/catalogue.ts';
import { type BrokenState, pathOf, type ReportedBug, subjectOf, violates } from './states.ts';

interface Goal extends Omit<BrokenState, 'path'> {
  /**
   * The steps to take, if the model is too large to search or its shortest path is hard to
   * understand.
   */
  readonly scenario?: readonly string[];
  /** How many of its steps follow the first violation, to show the harm. Default: 0. */
  readonly after?: number;
}

/** The steps in which s3 elects a leader. */
function election(leader: string, term: number, hasPreVote = false): readonly string[] {
  const exchange = (call: string): readonly string[] => [
    `Handle${call}Request(s3, ${leader})`,
    `Handle${call}Response(${leader}, s3)`,
  ];
  return [
    `Timeout(${leader})`,
    ...(hasPreVote ? [...exchange('RequestPreVote'), `BecomeCandidate(${leader})`] : []),
    `UpdateTerm(s3, ${term})`,
    ...exchange('RequestVote'),
    `BecomeLeader(${leader})`,
  ];
}

const append = (leader: string, follower: string): readonly string[] => [
  `AppendEntries(${leader}, ${follower})`,
  `HandleAppendEntriesRequest(${follower}, ${leader})`,
  `HandleAppendEntriesResponse(${leader}, ${follower})`,
];

/**
 * The logs of s1 and s2 differ at index 2. A pipelined request is lost, s1 rejects the next one,
 * and s2 commits index 2 alone.
 */
const REJECTION_COUNTS: readonly string[] = [
  ...election('s1', 1, true),
  'UpdateTerm(s2, 1)',
  ...append('s1', 's2'),
  'ClientRequest(s1, v1)',
  ...election('s2', 2, true),
  'ClientRequest(s2, v2)',
  'UpdateTerm(s1, 2)',
  ...append('s2', 's1'),
  'AppendEntries(s2, s1)',
  ...append('s2', 's1'),
  'AdvanceCommitIndex(s2)',
];

/** s1 answers an empty request with the length of its own log, so s2 believes that s1 stores v2. */
const WHOLE_LOG_ACKNOWLEDGED: readonly string[] = [
  ...election('s1', 1),
  'ClientRequest(s1, v1)',
  'UpdateTerm(s2, 1)',
  ...election('s2', 2),
  'UpdateTerm(s1, 2)',
  'AppendEntries(s2, s1)',
  'ClientRequest(s2, v2)',
  'HandleAppendEntriesRequest(s1, s2)',
  'HandleAppendEntriesResponse(s2, s1)',
  'AdvanceCommitIndex(s2)',
];

/** s3 rejects a request and acknowledges the next one. Then the rejection arrives again. */
const REJECTION_REPEATS: readonly string[] = [
  ...election('s1', 1),
  'UpdateTerm(s2, 1)',
  ...append('s1', 's2'),
  ...election('s2', 2),
  ...append('s2', 's3'),
  ...append('s2', 's3'),
  'HandleAppendEntriesResponse(s2, s3)',
];

/** The steps of pull-based Raft in which s3 elects a primary, which then writes its first entry. */
const takeOver = (primary: string, term: number): readonly string[] => [
  ...election(primary, term).slice(0, -1),
  `BecomePrimary(${primary})`,
  `WriteFirstEntry(${primary})`,
];

const ask = (i: string, source: string): readonly string[] => [
  `PullEntries(${i})`,
  `HandlePullEntriesRequest(${source}, ${i})`,
];

/** @param term the source's term, if it is new to the member */
const follow = (i: string, source: string, term?: number): readonly string[] => [
  `ChooseSyncSource(${i}, ${source})`,
  ...ask(i, source),
  ...(term === undefined ? [] : [`UpdateTerm(${i}, ${term})`]),
  `HandlePullEntriesResponse(${i}, ${source})`,
];

const commit = (primary: string): readonly string[] => [
  'UpdatePosition(s3)',
  `HandleUpdatePositionRequest(${primary}, s3)`,
  `AdvanceCommitPoint(${primary})`,
];

/**
 * s4 learns from s1 that index 2 is committed before it has that entry, and then pulls another
 * entry for index 2 from the old primary s2.
 */
const STALE_BRANCH: readonly string[] = [
  ...takeOver('s1', 1),
  ...follow('s2', 's1', 1),
  ...takeOver('s2', 2),
  'UpdateTerm(s1, 2)',
  ...takeOver('s1', 3),
  ...follow('s3', 's1'),
  ...ask('s3', 's1'),
  'HandlePullEntriesResponse(s3, s1)',
  ...commit('s1'),
  ...follow('s4', 's1', 3),
  ...follow('s4', 's2'),
];

/**
 * s1 must roll back two entries. It learns the commit point after the first, so the other one
 * counts as committed.
 */
const HALF_ROLLED_BACK: readonly string[] = [
  ...takeOver('s1', 1),
  'ClientRequest(s1, v1)',
  'UpdateTerm(s2, 1)',
  ...takeOver('s2', 2),
  ...follow('s3', 's2'),
  ...commit('s2'),
  'UpdateTerm(s1, 2)',
  'ChooseSyncSource(s1, s2)',
  ...ask('s1', 's2'),
  'Rollback(s1, s2)',
];

/**
 * The bugs for which the fault list's model has no clear counterexample, or whose property only the
 * code has.
 */
const GOALS: Readonly<Record<string, Goal>> = {
  'raft/R21': {
    model: 'AckOwnLastIndex_story',
    property: 'CommittedIsDurable',
    scenario: WHOLE_LOG_ACKNOWLEDGED,
  },
  'raft/R22': { model: 'three_walks', property: 'CommittedIsDurable', scenario: REJECTION_COUNTS },
  'raft/R25': {
    model: 'NextIndexAboveMatchIndex_bug',
    property: 'NextIndexAboveMatchIndex',
    scenario: REJECTION_REPEATS,
  },
  'pull-raft/P6': {
    model: 'NoRollbackBehindCommitPoint_bug',
    property: 'NoRollbackBehindCommitPoint',
  },
  'pull-raft/P7': {
    model: 'StaleBranch_story',
    property: 'CommitPointIsCommitted',
    scenario: STALE_BRANCH,
    after: 4,
  },
  'pull-raft/P14': {
    model: 'RollbackLearns_story',
    property: 'CommitPointInLog',
    scenario: HALF_ROLLED_BACK,
  },
};

function goalOf(library: Library, { key, protocol, mutant }: ReportedBug): Goal {
  const listed = library.protocols
    .find(({ name }) => name === protocol)
    ?.mutants.find(({ id }) => id === mutant.id);
  return GOALS[key] ?? { model: listed?.model ?? '', property: mutant.breaks };
}

/**
 * Follows the model checker's counterexample in the mutant. This works if the model plants the same
 * bug in the specification.
 */
async function counterexample(
  library: Library,
  texts: Texts,
  session: Session,
  protocol: string,
  model: string,
): Promise<Path | undefined> {
  const { spec, config } = filesOf(texts, protocolOf(protocol), model);
  const files = [...texts].map(([path, text]) => ({ path, text }));
  const checked = await library.check({ kind: 'spec', module: spec, config, files }, () => true);
  const trace = checked.counterexample?.itf;
  if (trace === undefined) return undefined;
  const followed = await session
    .load({ path: 'counterexample.itf.json', text: trace })
    .catch(() => undefined);
  return followed?.refused === undefined ? followed?.path : undefined;
}

/**
 * Takes the named steps. One name can stand for several steps, so it tries each until the property
 * is violated at the end, and not before the last `after` steps.
 */
async function followed(
  session: Session,
  path: Path,
  scenario: readonly string[],
  property: string,
  after = 0,
): Promise<Path | undefined> {
  const view = await session.view(path);
  const [next, ...rest] = scenario;
  if (next === undefined) return violates(view, property) ? path : undefined;
  if (violates(view, property) && scenario.length > after) return undefined;
  for (const [step, { action, parameters, side }] of view.steps.entries()) {
    if (side === 'spec' || `${action}(${parameters.join(', ')})` !== next) continue;
    const found = await followed(
      session,
      { ...path, steps: [...path.steps, step] },
      rest,
      property,
      after,
    );
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Searches the states of the mutant, which is much slower than the model checker and works only for
 * invariants.
 */
async function searched(session: Session, property: string): Promise<Path | undefined> {
  for (const { path } of await session.initial()) {
    const result = await session.search(path, `~${property}`, () => true);
    if (result.found) return result.path;
  }
  return undefined;
}

/**
 * Prefers a story's path, then a scenario, and searches only if the stored path no longer fits.
 * @throws Error if none of them violates the property
 */
export async function findBrokenState(
  library: Library,
  texts: Texts,
  bug: ReportedBug,
  stored: BrokenState | undefined,
): Promise<BrokenState> {
  const story = library.guidedStories.find(
    ({ subject: s }) =>
      s.kind === 'model' && s.protocol === bug.protocol && s.mutant === bug.mutant.id,
  );
  const goal = goalOf(library, bug);
  const model = story?.subject.kind === 'model' ? story.subject.model : goal.model;
  const { property, scenario } = goal;
  const session = await library.open(subjectOf(bug, model));
  const sources: readonly (() => Promise<Path | undefined>)[] = [
    async () => story?.path,
    ...(scenario === undefined
      ? [
          async () => stored && pathOf(stored),
          () => counterexample(library, texts, session, bug.protocol, model),
          () => searched(session, property),
        ]
      : [() => followed(session, { initial: 0, steps: [] }, scenario, property, goal.after)]),
  ];
  for (const source of sources) {
    const path = await source();
    const view = path && (await session.view(path).catch(() => undefined));
    if (view !== undefined && violates(view, property))
      return { model, property, path: [view.path.initial, ...view.path.steps].join('.') };
  }
  throw new Error(
    `${bug.key} does not violate ${property} in the model ${model}. Name another model or property in GOALS.`,
  );
}
