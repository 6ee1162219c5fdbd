/**
 * Looks for evidence in the configurations that a run has left out, once the run has an open gap.
 * It searches only their first states, and stops as soon as no gap is left.
 */
import { readdirSync } from 'node:fs';
import { dirname, join, normalize, relative, resolve } from 'node:path';
import { budgetOf, TlaError, withoutProperties } from '../../checker/index.ts';
import type { Answer, Question } from '../../engines/index.ts';
import {
  actionEvidence,
  COMMAND_LINE,
  checkGaps,
  coverersOf,
  type Evidence,
  evidenceOf,
  HOLDS,
  hasOverrides,
  type ModelGap,
  settled,
} from '../../runner/index.ts';
import {
  type ConfigModel,
  type Distance,
  extensionDistance,
  loadSharedModel,
  modelOf,
  realPath,
  verdictOf,
  wrongVerdict,
} from '../../runner/index-node.ts';
import { attempt, counted, DEPTH, groupBy } from '../../support/index.ts';
import { readText } from '../../support/index-node.ts';
import { isViolation } from './folder-job.ts';
import type { CheckFlags, CheckTask } from './question.ts';
import { checkTask } from './task.ts';

/**
 * Each round searches further, in fewer of the models that are still unfinished. No limit is a
 * time, so every machine gives the same verdict.
 */
const ROUNDS = [
  { states: 1000, models: Infinity },
  { states: 10_000, models: 20 },
  { states: 100_000, models: 5 },
] as const;

/** Bounds a search whose states take long to compute, or whose first state is never found. */
const LOOP_ROUNDS_PER_STATE = 2000;

/** After this many searches, the user is told why the command still runs. */
const SILENT_SEARCHES = 10;

/** A model of the run. */
export interface Checked {
  readonly config: string;
  readonly spec?: string;
  readonly gaps?: readonly ModelGap[] | undefined;
  readonly evidence?: Evidence | undefined;
  readonly isViolated?: true;
}

export interface SiblingSearch
  extends Pick<Question, 'interrupted' | 'inParts' | 'overflowed' | 'onNotice'> {
  readonly cwd: string;
  readonly flags: Pick<CheckFlags, 'deadlock' | 'library' | 'skipJava'>;
  /** The configurations that the run has checked as they are written. */
  readonly done: readonly string[];
}

export interface Siblings {
  readonly evidence: readonly Evidence[];
  /** The configurations whose further states may close a gap that is still open. */
  readonly unfinished: readonly string[];
}

interface Sibling {
  readonly model: ConfigModel;
  readonly text: string;
  /** True if a violation has ended its search. The later states may still take an action. */
  readonly isViolated: boolean;
}

/**
 * Lets the siblings of a single model close its gaps. If the options have changed the model, or
 * have asked for a sample of it, its own configuration is a sibling too.
 */
export async function withSiblings(
  task: CheckTask,
  answer: Answer,
  flags: CheckFlags,
  searchBeside: (done: readonly string[]) => SiblingSearch,
): Promise<CheckTask> {
  const { subject } = task;
  if (answer.verdict !== 'ok') return task;
  const { spec } = subject;
  const config = subject.config === COMMAND_LINE ? spec : subject.config;
  const isAsWritten = !hasOverrides(flags) && flags.runs === undefined;
  const { evidence, unfinished } = await searchSiblings(
    [{ spec, config, gaps: checkGaps(answer, subject) }],
    searchBeside(isAsWritten ? [config] : []),
  );
  return { ...task, subject: { ...subject, others: coverersOf(evidence, unfinished) } };
}

export async function searchSiblings(
  models: readonly Checked[],
  search: SiblingSearch,
): Promise<Siblings> {
  const own = coverersOf(models.flatMap(({ evidence }) => evidence ?? []));
  const lacking = models.flatMap(({ config, spec, gaps = [] }) =>
    settled(gaps, own)
      .gaps.filter(isOpen)
      .map((gap) => ({ config, spec: spec ?? config, gap })),
  );
  const results: Siblings[] = [];
  for (const [folder, some] of groupBy(lacking, ({ config }) => dirname(config)))
    results.push(await searchFolder(folder, some, models, search));
  return {
    evidence: results.flatMap(({ evidence }) => evidence),
    unfinished: results.flatMap(({ unfinished }) => unfinished),
  };
}

function isOpen({ isAccepted, closing }: ModelGap): boolean {
  return !isAccepted && closing !== undefined;
}

/** An open gap, with the module of its model. */
interface Lack {
  readonly spec: string;
  readonly gap: ModelGap;
}

async function searchFolder(
  folder: string,
  all: readonly [Lack, ...Lack[]],
  checked: readonly Checked[],
  search: SiblingSearch,
): Promise<Siblings> {
  const known = checked.flatMap(({ evidence }) => evidence ?? []);
  const distance = extensionDistance(search.cwd);
  const evidence: Evidence[] = [];
  let lacks: readonly Lack[] = all;
  const mayHelp = (sibling: Sibling): boolean =>
    lacks.some((lack) => mayClose(sibling, lack, distance));

  let searches = 0;
  const searchIn = (sibling: Sibling, states: number): Promise<Searched> => {
    if (searches++ === SILENT_SEARCHES)
      search.onNotice?.(
        `Searching the other models in ${folder} for ${counted(lacks.length, 'open gap')}.`,
      );
    const needsProperties = lacks.some(
      (lack) => lack.gap.of !== 'untaken' && mayClose(sibling, lack, distance),
    );
    return searchStart(sibling.model, states, needsProperties, search);
  };

  let waiting = likeliestFirst(siblingsIn(folder, all[0].spec, checked, search), all);
  for (const { states, models } of ROUNDS) {
    const unfinished: Sibling[] = [];
    let searched = 0;
    for (const sibling of waiting) {
      if (!mayHelp(sibling)) continue;
      const isDue = searched++ < models && search.interrupted?.() !== true;
      const found: Searched = isDue ? await searchIn(sibling, states) : { isOver: false };
      if (found.isViolated) unfinished.push({ ...sibling, isViolated: true });
      else if (!found.isOver) unfinished.push(sibling);
      if (found.evidence === undefined) continue;

      evidence.push(asTyped(found.evidence, all[0].spec));
      const coverers = coverersOf([...known, ...evidence]);
      lacks = lacks.filter(({ gap }) => settled([gap], coverers).gaps.some(isOpen));
    }
    waiting = unfinished;
  }
  return { evidence, unfinished: waiting.filter(mayHelp).map(({ model }) => model.config) };
}

/**
 * The other models in a folder. One that is marked `skip` is never checked, so it closes nothing.
 * @param spec a module of the run. Ids contain paths, so all modules are spelled like this one.
 */
function siblingsIn(
  folder: string,
  spec: string,
  checked: readonly Checked[],
  { cwd, done }: SiblingSearch,
): readonly Sibling[] {
  const violated = checked.flatMap(({ config, isViolated }) =>
    isViolated ? realPath(cwd, config) : [],
  );
  const finished = done
    .map((config) => realPath(cwd, config))
    .filter((path) => !violated.includes(path));
  const home = dirname(realPath(cwd, spec));
  const spelled = (other: string): string =>
    join(dirname(spec), relative(home, realPath(cwd, other)));

  return (attempt(() => readdirSync(resolve(cwd, folder))) ?? [])
    .filter((name) => /^[^.].*\.cfg$/i.test(name))
    .sort()
    .map((name) => join(folder, name))
    .filter((config) => !finished.includes(realPath(cwd, config)))
    .flatMap((config) => attempt(() => modelOf(cwd, config)) ?? [])
    .filter(({ mark }) => mark !== 'skip')
    .map((model) => ({
      model: { ...model, spec: spelled(model.spec) },
      text: readText(cwd, model.config, 'The configuration'),
      isViolated: violated.includes(realPath(cwd, model.config)),
    }));
}

/** Ids contain paths, and the user may have typed one such as `./Lock.tla`. */
function asTyped({ config, covered, accepted }: Evidence, spec: string): Evidence {
  const typed = (id: string): string => id.split(` ${normalize(spec)}:`).join(` ${spec}:`);
  return { config, covered: covered.map(typed), accepted: accepted.map(typed) };
}

/** A model must have the definition, and must list it if it is a property. */
function mayClose(sibling: Sibling, { spec, gap }: Lack, distance: Distance): boolean {
  const { model, text, isViolated } = sibling;
  const { name, file } = gap.closing ?? { name: gap.name, file: spec };
  if (gap.of !== 'untaken' && (isViolated || !text.includes(name))) return false;
  return (
    model.spec === normalize(spec) ||
    [spec, file].some((base) => distance(model.spec, base) < Infinity)
  );
}

/** A configuration that names an action probably accepts it or turns it on. */
function likeliestFirst(siblings: readonly Sibling[], lacks: readonly Lack[]): readonly Sibling[] {
  const rank = ({ model, text }: Sibling): number =>
    4 * Number(!lacks.some(({ gap }) => gap.of === 'untaken' && text.includes(gap.name))) +
    2 * Number(model.expectation.verdict !== 'holds') +
    Number(!lacks.some(({ spec }) => normalize(spec) === model.spec));
  return siblings.toSorted((a, b) => rank(a) - rank(b));
}

interface Searched {
  readonly evidence?: Evidence;
  /** Whether a longer search would show nothing more. */
  readonly isOver: boolean;
  readonly isViolated?: boolean;
}

/**
 * A model that has an error gives no evidence. One that does not end as expected still shows that
 * its actions are possible, but nothing about its properties.
 * @param needsProperties false if only actions are sought. Properties often take most of the time.
 */
async function searchStart(
  { spec, config, expectation, limits }: ConfigModel,
  states: number,
  needsProperties: boolean,
  { cwd, flags, done: _, ...hooks }: SiblingSearch,
): Promise<Searched> {
  const { simulate, depth = DEPTH } = limits;
  const runs = simulate && Math.min(simulate, Math.ceil(states / depth));
  const maxStates = Math.min(states, limits.states ?? Infinity);
  // As in a folder, the states past an expected deadlock count too.
  const expected = expectation.verdict === 'deadlock' ? HOLDS : expectation;
  const options: CheckFlags = {
    ...flags,
    ...(runs === undefined ? { maxStates } : { runs, depth }),
    config,
    deadlock: flags.deadlock && needsProperties && expected === expectation,
    engine: 'embedded',
    workers: 1,
    seed: 0,
    audit: 'off',
  };
  try {
    const task = await checkTask({ cwd, argv: [] }, spec, options, loadSharedModel);
    const tooMuchWork = new TlaError('evaluation', 'the states take too much work to compute');
    const { model: read } = task.question;
    const answer = await task.engine.check({
      ...task.question,
      ...(read && !needsProperties && { model: { ...read, model: withoutProperties(read.model) } }),
      ...hooks,
      // Learning a layout would search without the budget.
      layout: 'plain',
      budget: budgetOf(states * LOOP_ROUNDS_PER_STATE, tooMuchWork),
      onPrint: () => {},
    });
    const claimsToHold = expected.verdict === 'holds' && (answer.distinct ?? 0) > 0;
    const ofActions = actionEvidence(answer, task.subject);
    const evidence = needsProperties ? evidenceOf(answer, task.subject, claimsToHold) : ofActions;
    if (answer.verdict === 'incomplete') return { evidence, isOver: maxStates < states };
    if (answer.error?.message === tooMuchWork.message) return { evidence, isOver: false };

    const found = verdictOf(answer);
    if (found?.verdict === 'holds' && runs !== simulate) return { evidence, isOver: false };
    const isExpected = found !== undefined && wrongVerdict(expected, found) === undefined;
    const ending = { isOver: true, isViolated: needsProperties && isViolation(answer) };
    if (isExpected) return { evidence, ...ending };
    return { ...(found && { evidence: ofActions }), ...ending };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return { isOver: true };
  }
}
