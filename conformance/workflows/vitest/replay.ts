/**
 * Replay as assertions and as tests. Nothing here imports a test runner, so it also works in a
 * plain script.
 */

import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Tagged } from '../../../src/core/index.ts';
import { TlaError } from '../../checker/index.ts';
import {
  findTraces,
  type LeftOut,
  readTraceFile,
  readTraces,
  type TraceInFile,
} from '../../engines/index-node.ts';
import {
  type AnyBinding,
  anyBinding,
  type Binding,
  type Guard,
  requireParts,
  typedAs,
  type Verdict,
  verdictLine,
  verdictText,
} from '../../runner/index.ts';
import { blindSpots, type Catalogue, Session } from '../../runner/index-node.ts';
import { getOrCompute, once } from '../../support/index.ts';
import { traceReport } from '../conform/explain-trace.ts';
import { catalogueFor } from '../conform/load.ts';
import {
  byModel,
  detailsOf,
  likeAnother,
  type ModelReport,
  overallVerdict,
  unsteadyRead,
} from '../conform/model-report.ts';
import { replayFaultOf } from '../conform/same-bug.ts';
import { conformVerdict } from '../conform/verdict.ts';
import { rootOf } from './root.ts';

/** A binding, or the name of one of Lockstep's protocols, such as `raft`. */
type Subject<S, A extends Tagged, V extends string> = AnyBinding | Binding<S, A, V> | string;

/** Files and folders. Relative paths start in the folder where the tests run. */
type Paths = string | URL | readonly (string | URL)[];

export interface ReplayOptions {
  /**
   * The name of one of the binding's models. Without `model` and `config`, each trace is replayed
   * on the models that it fits.
   */
  readonly model?: string;
  /** The `.cfg` file that the traces were made with. */
  readonly config?: string | URL;
  /**
   * The folder that the binding's paths are relative to. The default is the folder of the binding's
   * file, unless the paths fit the working directory.
   */
  readonly root?: string;
}

export interface TracesReplayed {
  /** Each trace, with the model that it was replayed on. */
  readonly traces: readonly {
    readonly name: string;
    readonly model: string;
    readonly steps: number;
  }[];
  /** The entries of folders that contain no trace. */
  readonly leftOut: readonly LeftOut[];
  /**
   * Set if the code was compared only with the states of a trace. It states what was compared, and
   * what was not.
   */
  readonly claim?: string;
}

/** The step of a trace that neither the specification nor the code takes. */
export interface Refusal {
  /**
   * The number of the unreachable state, counted from 1 as in TLC. `line` is its line in the file.
   */
  readonly stateNumber: number;
  readonly line: number | undefined;
  /**
   * The step as the specification calls it, such as `Phase2b(a1, 1, v1)`. Undefined if the trace
   * does not tell which step it is.
   */
  readonly step: string | undefined;
  /**
   * The guards that refuse the step. They are undefined if the step is enabled and leads to another
   * state.
   */
  readonly specGuard: Guard | undefined;
  readonly codeGuard: Guard | undefined;
  /** How the state of the trace differs from the state that the step leads to. */
  readonly differences: readonly {
    readonly path: string;
    readonly trace: string | null;
    readonly code: string | null;
  }[];
  /** The report that `lockstep replay` would print. */
  readonly report: string;
}

/**
 * Expects that every trace is a behaviour of specification and code, and that both allow the same
 * steps in each of its states. Otherwise it throws an error with the report of `lockstep replay`.
 * It also throws if there is no trace, or if a trace cannot be read.
 * @example
 * import { counter } from './binding.ts';
 *
 * // In this trace, count is 0, 3 and 2.
 * const { traces } = await expectReplay(counter, 'good.itf.json');
 * console.log(traces[0]?.steps); // => 2
 */
export function expectReplay<S, A extends Tagged, V extends string>(
  binding: Subject<S, A, V>,
  paths: Paths,
  options: ReplayOptions = {},
): Promise<TracesReplayed> {
  return plainErrors(async () => {
    const { traces, leftOut } = readTraces(paths);
    const reports = await (await replayerFor(binding, options))(traces);
    const verdict = requirePass(reports, leftOut);
    return {
      traces: reports.flatMap((report) =>
        report.traces.map(({ name, steps }) => ({ name, model: report.name, steps })),
      ),
      leftOut,
      ...(reports.some(({ tracesOnly }) => tracesOnly) && {
        claim: verdictLine(verdict),
      }),
    };
  });
}

/**
 * Expects that the code refuses a trace, such as the counterexample of a broken specification. It
 * throws if the code takes the whole trace, or if the code and the binding's specification differ
 * on the way.
 * @returns the step and the guards, for the test to assert
 * @example
 * import { counter } from './binding.ts';
 *
 * // In this trace, Remove takes count from 0 to -1.
 * const { step, specGuard } = await expectRefusal(counter, 'bad.itf.json');
 * console.log(`${step} needs ${specGuard?.text}`); // => Remove needs count > 0
 */
export function expectRefusal<S, A extends Tagged, V extends string>(
  binding: Subject<S, A, V>,
  file: string | URL,
  options: ReplayOptions = {},
): Promise<Refusal> {
  return plainErrors(async () => {
    const { traces } = readTraces(file);
    const [only, ...others] = traces;
    if (only === undefined || others.length > 0)
      throw new Error(`expectRefusal takes one trace, but ${pathOf(file)} has ${traces.length}`);
    const [first, ...more] = (await (await replayerFor(binding, options))([only])).map(refusalOf);
    if (first === undefined || more.length > 0)
      throw new Error(`${only.name} fits ${more.length + 1} bindings, but expectRefusal takes one`);
    return first;
  });
}

function refusalOf(report: ModelReport): Refusal {
  const [trace] = report.traces;
  if (report.tracesOnly === true)
    throw new Error(
      `${trace?.name} was replayed without a specification's guards, which expectRefusal needs to tell a refusal from a bug in the code`,
    );
  if (trace?.verdict === 'identical')
    throw new Error(
      `${trace.name} was not refused: the code takes all its ${trace.steps} steps in ${report.name}`,
    );
  if (trace?.failure === undefined || trace.verdict === 'incomplete')
    throw new Error(detailsOf(report));
  const { state, step, specGuard, codeGuard, differences } = trace.failure;
  return {
    stateNumber: state + 1,
    line: trace.line,
    step,
    specGuard,
    codeGuard,
    differences: differences.map(({ path, trace, nearest }) => ({ path, trace, code: nearest })),
    report: detailsOf(report),
  };
}

/** The `test` function of vitest or of `node:test`. */
type Test = (
  name: string,
  options: { timeout?: number; skip?: boolean },
  body: () => Promise<void>,
) => unknown;

/**
 * The `test` function of Jest. It has no call signature here, so that a function literal still gets
 * its parameter types from `Test`.
 */
interface JestTest {
  readonly failing: unknown;
  readonly skip: (name: string, body: () => Promise<void>, timeout?: number) => unknown;
}

/** Jest takes the timeout after the body, and has no options. */
function withOptions(test: Test | JestTest): Test {
  if (!('failing' in test)) return test;
  return (name, { timeout, skip }, body) =>
    (skip === true ? test.skip : typedAs<JestTest['skip']>(test))(name, body, timeout);
}

/**
 * The first test also loads the models, which takes longer than vitest's default of 5 seconds on a
 * busy machine.
 */
const TIMEOUT = 120_000;

/**
 * Defines a test for each trace in files and folders, which passes as `expectReplay` does. If there
 * is no trace, or a trace cannot be read, a test fails. Other files of a folder are listed as
 * skipped tests.
 * @example
 * import { counter } from './binding.ts';
 *
 * // In a test file, import `test` from your runner instead.
 * async function test(name: string, _options: object, body: () => Promise<void>) {
 *   await body();
 *   console.log('passed', name); // => passed good.itf.json
 * }
 * replayTests(test, counter, 'good.itf.json');
 */
export function replayTests<S, A extends Tagged, V extends string>(
  test: Test | JestTest,
  binding: Subject<S, A, V>,
  paths: Paths,
  options: ReplayOptions = {},
): void {
  const replayer = once(() => replayerFor(binding, options));
  const earlier = new EarlierTests();
  const define = (name: string, body: () => Promise<void>, skip = false): unknown =>
    withOptions(test)(name, { timeout: TIMEOUT, skip }, () => plainErrors(body));
  /** An error in reading a file becomes a failing test, so that the other tests still run. */
  const reading = (name: string, read: () => void): void => {
    try {
      read();
    } catch (error) {
      define(name, () => Promise.reject(error));
    }
  };
  const named = [paths].flat().map(pathOf);
  reading(named.join(', ') || 'traces', () => {
    const { files, leftOut } = findTraces(process.cwd(), named);
    for (const file of files) {
      reading(file, () => {
        for (const trace of readTraceFile(process.cwd(), file))
          define(trace.name, async () => {
            earlier.requirePass(await (await replayer())([trace]));
          });
      });
    }
    for (const entry of leftOut)
      define(
        leftOutText(entry),
        () => Promise.reject(new Error(leftOutText(entry))),
        !entry.holdsTrace,
      );
  });
}

/** What the tests of one call of `replayTests` have found so far. */
class EarlierTests {
  /** For each fault, the trace whose test has printed its report. */
  private readonly reported: Map<string, string> = new Map();
  /** Only what they have compared is kept of the traces that passed. */
  private passed: readonly ModelReport[] = [];

  requirePass(reports: readonly ModelReport[]): void {
    const failed = reports.filter(({ result }) => result.verdict !== 'identical');
    const repeats = failed.flatMap((report) => this.repeatOf(report) ?? []);
    if (failed.length > 0 && repeats.length === failed.length)
      throw new Error(repeats.join('').trimEnd());
    requirePass(reports);

    const all = [...this.passed, ...reports.map((report) => ({ ...report, traces: [] }))];
    const unsteady = unsteadyRead(all);
    if (unsteady !== undefined) throw new Error(unsteady);
    this.passed = byModel(all);
  }

  private repeatOf(report: ModelReport): string | undefined {
    const [trace] = report.traces;
    const fault = replayFaultOf(report);
    if (trace === undefined || fault === undefined) return undefined;
    const first = getOrCompute(this.reported, fault, () => trace.name);
    return first === trace.name ? undefined : likeAnother(trace, first);
  }
}

async function replayerFor<S, A extends Tagged, V extends string>(
  subject: Subject<S, A, V>,
  options: ReplayOptions,
): Promise<(traces: readonly TraceInFile[]) => Promise<readonly ModelReport[]>> {
  const cwd = process.cwd();
  const catalogue =
    typeof subject === 'string'
      ? await catalogueFor(subject, cwd)
      : catalogueOf(subject, options.root);
  const config = options.config === undefined ? undefined : pathOf(options.config);
  const session = await Session.open(
    { catalogue, cwd, model: options.model, config, coverage: false },
    (text) => process.emitWarning(text),
  );
  const task = { mode: 'replay', files: [], leftOut: [], config } as const;
  const warned = new Set<string>();
  const replayAll = async (traces: readonly TraceInFile[]): Promise<readonly ModelReport[]> => {
    const reports: ModelReport[] = [];
    for (const trace of traces)
      for (const replayed of await session.replay(trace)) {
        const run = { cwd, colors: false, catalogue, argument: '', task };
        const report = traceReport(run, replayed, true);
        const { binding } = 'on' in replayed ? replayed.on.about.selected : replayed;
        const { verdict, live } = report.result;
        for (const text of verdict === 'identical' ? blindSpots(binding, live) : [])
          if (warned.size < warned.add(text).size) process.emitWarning(text);
        reports.push(report);
      }
    return reports;
  };
  // Concurrent tests take turns, because they share the session.
  let previous: Promise<unknown> = Promise.resolve();
  return (traces) => {
    const reports = previous.then(() => replayAll(traces)).finally(() => session.close());
    previous = reports.catch(() => undefined);
    return reports;
  };
}

export function catalogueOf<S, A extends Tagged, V extends string>(
  binding: AnyBinding | Binding<S, A, V>,
  root: string | undefined,
): Catalogue {
  const given = 'open' in binding ? binding : anyBinding(binding);
  given.open(requireParts);
  // An unwrapped binding has no record of its file, and the stack trace above is the test's.
  return {
    bindings: [given],
    root: root ?? rootOf(given === binding ? given : { ...given, madeAt: undefined }),
  };
}

function pathOf(path: string | URL): string {
  return typeof path === 'string' ? path : relative(process.cwd(), fileURLToPath(path)) || '.';
}

function leftOutText({ path, reason }: LeftOut): string {
  return `${path} is left out: ${reason}`;
}

/** @throws the reports of the failed and unread traces, followed by the verdict */
function requirePass(reports: readonly ModelReport[], leftOut: readonly LeftOut[] = []): Verdict {
  const task = { mode: 'replay', files: [], leftOut, config: undefined } as const;
  const models = byModel(reports);
  const verdict = conformVerdict({
    ...overallVerdict(models, task),
    models,
    task,
    coverage: undefined,
    command: '',
  });

  const unread = leftOut.filter(({ holdsTrace }) => holdsTrace).map(leftOutText);
  const problems = [...models.map(detailsOf), unsteadyRead(reports) ?? '', ...unread].filter(
    (problem) => problem !== '',
  );
  if (problems.length === 0) return verdict;
  throw new Error(`${problems.join('\n').trimEnd()}\n\n${verdictText(verdict)}`);
}

/**
 * A test runner prints only the message of an error, so the message needs the file and the line.
 */
async function plainErrors<T>(run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw error instanceof TlaError ? new Error(error.render()) : error;
  }
}
