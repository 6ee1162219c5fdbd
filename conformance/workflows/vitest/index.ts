/**
 * The lockstep check as an assertion, for vitest and any other runner that treats a thrown error as
 * a failure. The check runs in the test's thread, where a runner cannot interrupt it. Use
 * `lockstep conform` for models that take longer than a minute.
 */

import type { Tagged } from '../../../src/core/index.ts';
import { TlaError } from '../../checker/index.ts';
import { withSchedule } from '../../clusters/index.ts';
import type { AnyBinding, Binding } from '../../runner/index.ts';
import { type VerdictFields, verdictFields, verdictLine, verdictText } from '../../runner/index.ts';
import { problemsOf, protocolCoverage, selectWithWide } from '../../runner/index-node.ts';
import { anySeed, DEPTH, sumOf } from '../../support/index.ts';
import { conformReport } from '../conform/findings.ts';
import { compare } from '../conform/job.ts';
import {
  type ConformReport,
  isWide,
  type ModelReport,
  overallVerdict,
  type Search,
  withoutClosedGaps,
} from '../conform/model-report.ts';
import { staleIn } from '../conform/stale.ts';
import { untakenIn } from '../conform/untaken.ts';
import { conformVerdict } from '../conform/verdict.ts';
import { projectOfTest } from './replay.ts';

export { type LeftOut, readTraces, type TraceInFile } from '../../engines/index-node.ts';
export type { Guard } from '../../runner/index.ts';
export type { Refusal } from './refusal.ts';
export {
  expectRefusal,
  expectReplay,
  type RefusalOptions,
  type ReplayOptions,
  replayTests,
  type TracesReplayed,
} from './replay.ts';

/** The options of `expectLockstep`. */
export interface ExpectOptions {
  /** The name of one model. By default, the default models and the property-based tests run. */
  readonly model?: string;
  /**
   * The folder that the binding's paths are relative to. The default is the folder of the binding's
   * file, unless the paths fit the working directory.
   */
  readonly root?: string;
  /**
   * The required coverage. `actions` (the default) requires that every action is taken. `guards`
   * also requires that every guard of the specification is seen both true and false.
   */
  readonly coverage?: 'actions' | 'guards';
  /** The check fails if the model has more states than this. */
  readonly maxStates?: number;
  /**
   * Takes this many random walks instead of exploring all states. Use it for a model that is too
   * large.
   */
  readonly walks?: number;
  /** The number of steps in each walk. */
  readonly depth?: number;
  /**
   * The seed of the walks, the test sequences of async code, or the property-based tests. By
   * default, walks get a random seed, which a failure prints, and the others a fixed one.
   */
  readonly seed?: number;
  /** For a binding of the Raft kit: runs only this schedule from a report. */
  readonly schedule?: string;
}

/** The totals of a successful check, over all models. */
export interface Compared extends Partial<VerdictFields> {
  readonly states: number;
  readonly transitions: number;
  /** Whether `outcome` is `exhaustive`. If not, `claim` gives the reason. */
  readonly proved?: boolean;
  /** The verdict on one line, with its bounds and limits. */
  readonly claim: string;
}

/**
 * Expects that code and specification take the same steps. Otherwise it throws an error with the
 * report of `lockstep conform`: the path, the difference, and the locations in both sources. It
 * also throws if an invariant fails, if a limit ends the check early, if there is a gap that the
 * binding does not accept, or if it accepts a gap that no default model has.
 *
 * The `outcome` of a pass is `exhaustive` if every state within the model's bounds was compared. It
 * is `tested` if only a sample was, as with random walks, async code and the Raft kit.
 * @example
 * import { counter } from './binding.ts';
 *
 * const { outcome, states } = await expectLockstep(counter);
 * console.log(outcome, states); // => exhaustive 11
 */
export async function expectLockstep<S, A extends Tagged, V extends string>(
  binding: AnyBinding | Binding<S, A, V>,
  options: ExpectOptions = {},
): Promise<Compared> {
  const { coverage = 'actions' } = options;
  if (!['actions', 'guards'].includes(coverage))
    throw new Error(
      `coverage must be 'actions' or 'guards', not '${coverage}'. If some actions are never taken, remove the option, and add the line that the check then prints to the binding, such as: accept: { untaken: ['Cancel'] },`,
    );
  const { bindings, ...rest } = projectOfTest(binding, options.root);
  const project = {
    ...rest,
    bindings: bindings.map((one) =>
      options.schedule === undefined ? one : withSchedule(one, options.schedule),
    ),
  };
  const task = taskOf(options);
  const wideTask =
    options.seed === undefined ? task : ({ mode: 'wide', seed: options.seed } as const);
  const models: ModelReport[] = [];
  const warnings = new Set<string>();
  try {
    for (const selected of selectWithWide(project, options.model, task.mode)) {
      const asked = {
        argument: binding.protocol,
        cwd: process.cwd(),
        colors: false,
        coverage: coverage === 'guards',
        task: selected.wide === undefined ? task : wideTask,
      };
      const { reports } = await compare(project, selected, asked, {
        warn: (text) => warnings.add(text),
        progress: () => {},
      });
      models.push(...reports);
    }
  } catch (error) {
    throw error instanceof TlaError ? new Error(explained(error, options)) : error;
  }
  const guards =
    coverage === 'guards' ? protocolCoverage(models.filter((m) => !isWide(m))) : undefined;
  const isSelection = options.model !== undefined;
  const untaken = untakenIn(models, isSelection && coverage === 'actions');
  const report: ConformReport = {
    ...overallVerdict(models),
    models: withoutClosedGaps(models),
    task,
    untaken,
    stale: staleIn({ models, task, untaken, isSelection }),
    coverage: guards,
    uncovered: guards?.filter(({ full }) => !full).map(({ protocol }) => protocol),
    command: '',
  };
  const verdict = conformVerdict(report);
  if (verdict.exitCode !== 0)
    throw new Error(
      [
        ...problemTexts(report),
        ...[...warnings].map((text) => `Warning: ${text}`),
        verdictText(verdict),
      ].join('\n\n'),
    );
  return {
    states: sumOf(models, (m) => m.result.states),
    transitions: sumOf(models, (m) => m.result.transitions),
    proved: verdict.outcome === 'exhaustive',
    claim: verdictLine(verdict),
    ...verdictFields(verdict),
  };
}

function taskOf({ walks, maxStates, depth = DEPTH, seed }: ExpectOptions): Search {
  return walks === undefined
    ? { mode: 'exhaustive', maxStates, ...(seed === undefined ? {} : { seed }) }
    : { mode: 'simulate', walks, depth, seed: seed ?? anySeed() };
}

/** The full reports of all problems. The verdict lists the gaps and the unused acceptances. */
function problemTexts(report: ConformReport): readonly string[] {
  const { task, verdict } = report;
  // A divergence ends the search early, so missing coverage is not reported with it.
  const problems = problemsOf(conformReport(report, verdict !== 'divergent')).filter(
    ({ isNoted, problem }) => !isNoted && problem.rule !== 'gap' && problem.rule !== 'config',
  );
  const texts = problems.map(({ names, problem: { rule, message, details } }) => {
    // The report of a divergence or a violation begins with its message.
    const text =
      ['divergence', 'safety', 'assumption'].includes(rule) && details !== ''
        ? details
        : `${message}\n${details}`;
    return `${names.join(', ')}: ${text.trimEnd()}`;
  });
  return [
    ...texts,
    ...(task.mode === 'simulate' ? [`To repeat the walks, use the seed ${task.seed}.`] : []),
  ];
}

/**
 * Renders an error in the user's files. A missing file gets a hint, because the usual cause is a
 * wrong root folder.
 */
function explained(error: TlaError, { root }: ExpectOptions): string {
  const text = error.render();
  if (root !== undefined || !/cannot be read: there is no such file/.test(text)) return text;
  return `${text}\nA binding names its files relative to the file that creates it; { root: FOLDER } names another folder.`;
}
