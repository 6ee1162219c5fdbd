/** Chooses the settings to propose for a model that did not pass its trial. */
import { posix } from 'node:path';
import { orUndefined, parseConfig, type Source } from '../../checker/index.ts';
import {
  acceptingLines,
  commentsOf,
  expectationText,
  type Gap,
  type Limits,
  limitsText,
} from '../../runner/index.ts';
import type { ConfigModel } from '../../runner/index-node.ts';
import { counted, DEPTH, groupBy } from '../../support/index.ts';
import type { Row } from '../check/folder-job.ts';
import type { ExistingTools } from './existing-tools.ts';
import { fittingModules, missingImport, pathFrom, type Repository } from './module-search.ts';

export const PROPOSAL_KINDS = [
  'module',
  'library',
  'no-deadlock',
  'deadlock',
  'violation',
  'simulate',
  'states',
  'skip',
  'gap',
  'parse',
] as const;

export interface Proposal {
  readonly kind: (typeof PROPOSAL_KINDS)[number];
  /** The line to add. */
  readonly line: string;
  /** When the setting is right, and what the check loses by it. */
  readonly effect: string;
}

/** A reason why the first run would not be right. */
export interface Obstacle {
  readonly path: string;
  readonly finding: string;
  /** Alternatives, with the recommended one first. */
  readonly proposals: readonly Proposal[];
  readonly counterexample?: string | undefined;
  /** The false guards of a deadlock, which the user must see before allowing it. */
  readonly blocked?: Row['blocked'];
}

export interface TrialContext extends Repository {
  readonly tools: ExistingTools;
  /** The length of a brief trial. */
  readonly seconds: number;
}

const BEHAVIOURS = 1000;
const MIN_STATES = 1000;
const MAX_ALTERNATIVES = 4;

/**
 * The number of states to propose, from those of a brief trial. A search slows down as it grows, so
 * this takes about a minute with the default length of a trial.
 */
function proposedStates({ counts: { distinct = 0 } }: Row): number {
  return Math.max(MIN_STATES, Number((4 * distinct).toPrecision(1)));
}

export function libraryObstacle(
  context: TrialContext,
  config: Source,
  { spec }: ConfigModel,
): Obstacle | undefined {
  const paths = missingImport(context, spec, config).slice(0, MAX_ALTERNATIVES);
  if (paths[0] === undefined) return undefined;
  const proposals = paths.map(
    (path): Proposal => ({
      kind: 'library',
      line: `\\* library: ${pathFrom(config, posix.dirname(path))}`,
      effect: `Uses ${path}.`,
    }),
  );
  return {
    path: config.path,
    finding: `imports ${posix.basename(paths[0], '.tla')} from another folder`,
    proposals,
  };
}

/** For a model that gives no verdict, however long it runs. */
export function errorObstacle(
  context: TrialContext,
  config: Source,
  { spec, problem }: Row,
): Obstacle {
  const about = { path: config.path, finding: `cannot be checked: ${problem?.message}` };
  const comments = orUndefined(() => commentsOf(config));
  // A further comment cannot repair a misspelled one.
  if (comments === undefined) return { ...about, proposals: [] };
  const mayBeOtherModule = problem?.rule === 'config' && comments.module === undefined;
  const fitting = mayBeOtherModule ? fittingModules(context, config) : [];
  const modules = (
    fitting.some((path) => path === spec) ? [] : fitting.slice(0, MAX_ALTERNATIVES)
  ).map(
    (path): Proposal => ({
      kind: 'module',
      line: `\\* module: ${pathFrom(config, path)}`,
      effect: `Checks ${path}, which defines the names in the configuration.`,
    }),
  );
  return { ...about, proposals: [...modules, skip('Lockstep could not check it')] };
}

/** For a model that is too large for its trial. */
export function sizeObstacle(
  context: TrialContext,
  { config, expectation }: ConfigModel,
  row: Row,
): Obstacle {
  const states = counted(row.counts.distinct ?? 0, 'state');
  const about = {
    path: config,
    finding: `did not finish in ${Math.floor(row.seconds)} s (${states}); without a setting, CI allows 600 s`,
  };
  const leaveOut = skip('it is too large for CI');
  if (expectation.verdict !== 'holds') return { ...about, proposals: [leaveOut] };
  const budget = proposedStates(row);
  const bounded: Proposal = {
    kind: 'states',
    line: expectLine('holds', { states: budget }),
    effect: `Passes after ${counted(budget, 'state')} without a violation, so it misses the bugs in later states. A model with fewer states gets no limit.`,
  };
  const simulate: Proposal = {
    kind: 'simulate',
    line: expectLine('holds', { simulate: BEHAVIOURS, depth: DEPTH }),
    effect: 'Checks only random walks, so it misses the bugs that they do not reach.',
  };
  return {
    ...about,
    proposals: [
      ...(context.tools.mentionsSimulate ? [simulate, bounded] : [bounded, simulate]),
      leaveOut,
    ],
  };
}

/**
 * For a model with an unexpected verdict.
 * @param isStated whether the user wrote the expectation, which then stays
 */
export function verdictObstacle(
  { tools }: TrialContext,
  config: Source,
  model: ConfigModel,
  row: Row,
  isStated: boolean,
): Obstacle {
  const { found = '', problem } = row;
  const verdict = found === 'deadlock' ? 'reaches a deadlock' : found;
  const about = {
    path: config.path,
    finding: (isStated && problem?.message) || verdict,
    counterexample: problem?.details,
    blocked: row.blocked,
  };
  const canTurnOff = orUndefined(() => parseConfig(config))?.checkDeadlock === undefined;
  const turnOff = canTurnOff ? [NO_DEADLOCK] : [];
  if (model.expectation.verdict === 'deadlock')
    return isStated
      ? { ...about, proposals: [] }
      : { ...about, finding: `${found} past the deadlock`, proposals: turnOff };
  if (found === 'deadlock') {
    const expected = isStated || model.limits.simulate !== undefined ? [] : [EXPECTED_DEADLOCK];
    // If the repository's TLC checks for deadlocks, a script may rely on this one, and
    // CHECK_DEADLOCK FALSE would break that script.
    const isLikelyMeant = tools.tlc.length > 0 && !tools.mentionsDeadlock;
    return {
      ...about,
      proposals: isLikelyMeant ? [...expected, ...turnOff] : [...turnOff, ...expected],
    };
  }
  if (!isStated && model.prediction !== undefined && row.surprise === 'no violation')
    return { ...about, finding: problem?.message ?? found, proposals: [HOLDS_ANYWAY] };
  if (isStated || found === expectationText(model.expectation))
    return { ...about, finding: problem?.message ?? found, proposals: [] };
  const { timeLimit: _, ...limits } = model.limits;
  const effect =
    "Only for a deliberate bug. CI then fails if this violation disappears, and does not check the model's other properties.";
  return { ...about, proposals: [{ kind: 'violation', line: expectLine(found, limits), effect }] };
}

/** For the open gaps of a model that ends as expected. Each line to add is a question. */
export function gapObstacles(path: string, gaps: readonly Gap[]): readonly Obstacle[] {
  const open = gaps.filter(({ isAccepted }) => !isAccepted);
  const byLine = groupBy(open, ({ of, name }) => (of === 'vacuous' ? `${of} ${name}` : of));
  return [...byLine.values()].map((some) => ({
    path,
    finding: `has the gap ${some[0].of}: ${some.map(({ text }) => text).join('; ')}`,
    proposals: acceptingLines(some).flatMap(({ lines }) =>
      lines.map((line): Proposal => ({ kind: 'gap', line, effect: GAP_EFFECT })),
    ),
  }));
}

const GAP_EFFECT =
  'Only if that is intended. A gap often points to a typo, or to a model that is too small.';

const HOLDS_ANYWAY: Proposal = {
  kind: 'gap',
  line: expectLine('holds', {}),
  effect: 'Only if that comment is outdated, or is about another model.',
};

const NO_DEADLOCK: Proposal = {
  kind: 'no-deadlock',
  line: 'CHECK_DEADLOCK FALSE',
  effect:
    "For a system that may stop, like TLC's -deadlock. Neither Lockstep nor TLC then reports any deadlock of this model.",
};

const EXPECTED_DEADLOCK: Proposal = {
  kind: 'deadlock',
  line: expectLine('deadlock', {}),
  effect:
    'For a model that exists to show a deadlock. CI then accepts any deadlock, and fails if there is none.',
};

function skip(why: string): Proposal {
  return {
    kind: 'skip',
    line: expectLine(`skip, because ${why}`, {}),
    effect: 'CI then checks nothing of this model.',
  };
}

function expectLine(verdict: string, limits: Limits): string {
  return `\\* expect: ${verdict}${limitsText(limits)}`;
}
