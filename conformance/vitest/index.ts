/**
 * The lockstep check as an assertion, for vitest and for whatever else takes a thrown error for a failure. It compares in the thread of the
 * test, which a runner cannot interrupt: for models that take longer than a minute there is `lockstep conform`.
 */

import type { Tagged } from '../../src/core/index.ts';
import { TlaError } from '../checker/common/errors.ts';
import { claim } from '../conform/claim.ts';
import { conformReport } from '../conform/findings.ts';
import { compare } from '../conform/job.ts';
import { type ConformReport, type ModelReport, neverTaken, overallVerdict, type Search } from '../conform/result.ts';
import { anySeed, DEPTH } from '../engines/random.ts';
import type { AnyBinding, Binding } from '../lockstep/binding.ts';
import { selectModels } from '../project/catalogue.ts';
import { colorsFor } from '../report/colors.ts';
import { protocolCoverage } from '../report/coverage.ts';
import { problemsOf } from '../report/finding.ts';
import { catalogueOf } from './replay.ts';

export { type LeftOut, readTraces, type TraceInFile } from '../engines/trace-files.ts';
export type { Guard } from '../replay/guards.ts';
export { expectRefusal, expectReplay, type Refusal, type ReplayOptions, replayTests, type TracesReplayed } from './replay.ts';

/** What is to be compared, and what is asked for besides. */
export interface ExpectOptions {
  /** The name of one model; without it, the models whose size is `default`. */
  readonly model?: string;
  /** The folder from which the binding names its files; without it, the folder in which the tests are run. */
  readonly root?: string;
  /**
   * What must have been tried. `actions`, unless something else is said: every action was taken. `guards`: also, every guard of the
   * specification was seen both true and false. `none`: for a model that is known to leave something out.
   */
  readonly coverage?: 'actions' | 'guards' | 'none';
  /** Fail beyond this many states. */
  readonly maxStates?: number;
  /** So many random walks in place of all reachable states, for a model that is too large. */
  readonly walks?: number;
  /** Steps of a walk. */
  readonly depth?: number;
  /** The same seed, the same walks; without it, others each time, and a failure names it. */
  readonly seed?: number;
}

/** What was compared without a difference, in all models together. */
export interface Compared {
  readonly states: number;
  readonly transitions: number;
  /** What was shown, and within which bounds, in a sentence. */
  readonly claim: string;
}

/**
 * Expects that code and specification take the same steps, in every state that a model can reach. Otherwise it throws an error that says what
 * `lockstep conform` would print: a shortest path, what differs there, and both places in the sources. What was not compared is no success:
 * a limit that was reached is an error, too.
 */
export async function expectLockstep<S, A extends Tagged, V extends string>(
  binding: AnyBinding | Binding<S, A, V>,
  options: ExpectOptions = {},
): Promise<Compared> {
  const { coverage = 'actions' } = options;
  const catalogue = catalogueOf(binding, options.root);
  const task = taskOf(options);
  const models: ModelReport[] = [];
  const warnings = new Set<string>();
  try {
    for (const selected of selectModels(catalogue, options.model, task.mode === 'simulate')) {
      const asked = { argument: binding.protocol, cwd: process.cwd(), colors: false, coverage: coverage === 'guards', task };
      const { reports } = await compare(catalogue, selected, asked, { warn: (text) => warnings.add(text), progress: () => {} });
      models.push(...reports);
    }
  } catch (error) {
    throw error instanceof TlaError ? new Error(explained(error, options)) : error;
  }
  const never = coverage === 'none' ? [] : neverTaken(models);
  const report: ConformReport = {
    ...overallVerdict(models, never),
    models,
    task,
    never,
    coverage: coverage === 'guards' ? protocolCoverage(models) : undefined,
    command: '',
  };
  const problem = problemText(report);
  if (problem !== undefined) throw new Error([problem, ...[...warnings].map((text) => `Warning: ${text}`)].join('\n\n'));
  const sum = (f: (m: ModelReport) => number): number => models.reduce((all, m) => all + f(m), 0);
  return {
    states: sum((m) => m.result.states),
    transitions: sum((m) => m.result.transitions),
    claim: claim(report, colorsFor(false)),
  };
}

function taskOf({ walks, maxStates, depth = DEPTH, seed = anySeed() }: ExpectOptions): Search {
  return walks === undefined ? { mode: 'exhaustive', maxStates } : { mode: 'simulate', walks, depth, seed };
}

/** What is wrong, with the whole report of each problem; undefined if nothing is. */
function problemText(report: ConformReport): string | undefined {
  const { task, verdict } = report;
  // What a difference kept the check from reaching is no news.
  const problems = problemsOf(conformReport(report, verdict !== 'divergent'));
  if (problems.length === 0) return undefined;
  const texts = problems.map(({ names, problem: { rule, message, details } }) => {
    // The report of a divergence begins with its message.
    const text = rule === 'divergence' && details !== '' ? details : `${message}\n${details}`;
    return `${names.join(', ')}: ${text.trimEnd()}`;
  });
  return [...texts, ...(task.mode === 'simulate' ? [`To repeat the walks, use the seed ${task.seed}.`] : [])].join('\n\n');
}

/** An error in what was brought. The usual one is a file that is looked for in the wrong folder. */
function explained(error: TlaError, { root }: ExpectOptions): string {
  const text = error.render();
  if (root !== undefined || !/cannot be read: there is no such file/.test(text)) return text;
  return `${text}\nA binding names its files relative to the folder where the tests run; { root: FOLDER } names another one.`;
}
