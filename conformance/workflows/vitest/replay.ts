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
  isUnread,
  type LeftOut,
  readTraceFile,
  readTraces,
  type TraceInFile,
} from '../../engines/index-node.ts';
import {
  type AnyBinding,
  anyBinding,
  type Binding,
  checkedAcceptances,
  judge,
  requireParts,
  typedAs,
  type Verdict,
  verdictLine,
  verdictText,
} from '../../runner/index.ts';
import { type Project, projectOf, Session } from '../../runner/index-node.ts';
import { getOrCompute, joinBlocks, once } from '../../support/index.ts';
import { traceReport } from '../conform/explain-trace.ts';
import { projectFor } from '../conform/load.ts';
import {
  briefOf,
  byModel,
  detailsOf,
  likeAnother,
  type ModelReport,
  overallVerdict,
  type Replaying,
} from '../conform/model-report.ts';
import { replayFaultOf } from '../conform/same-bug.ts';
import { conformVerdict } from '../conform/verdict.ts';
import { replayNotes } from '../conform/verdict-replay.ts';
import { namedInReplay } from '../names/replayed.ts';
import { type Refusal, refusalOf } from './refusal.ts';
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
  readonly accept?: {
    /** The files, models and lines of the configuration that the replay need not use. */
    readonly unused?: readonly string[];
    /** The properties that a counterexample violates, and that the models may lack. */
    readonly unchecked?: readonly string[];
  };
}

export interface RefusalOptions extends ReplayOptions {
  /**
   * The number of the state that must be unreachable, counted from 1. The default is the last one,
   * or any if the broken specification in `config` allows the whole trace.
   */
  readonly stateNumber?: number;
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

/**
 * Expects that every trace is a behaviour of specification and code, and that both allow the same
 * steps in each of its states. Otherwise it throws an error with the report of `lockstep replay`.
 * It also throws if a trace violates a property, if there is no trace, or if there is an open gap.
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
    const { replay, task } = await replayerFor(binding, options);
    const reports = await replay(traces);
    const verdict = requirePass(reports, { ...task, leftOut });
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
 * throws if the code takes the whole trace, if the code and the binding's specification differ on
 * the way, or if the trace no longer reaches the step that should be refused.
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
  options: RefusalOptions = {},
): Promise<Refusal> {
  return plainErrors(async () => {
    const { traces } = readTraces(file);
    const [only, ...others] = traces;
    if (only === undefined || others.length > 0)
      throw new Error(`expectRefusal takes one trace, but ${pathOf(file)} has ${traces.length}`);
    const { replay } = await replayerFor(binding, options);
    const expected = { length: only.trace.lines.length, stateNumber: options.stateNumber };
    const [first, ...more] = (await replay([only])).map((report) => refusalOf(report, expected));
    if (first === undefined || more.length > 0)
      throw new Error(`${only.name} fits ${more.length + 1} bindings, but expectRefusal takes one`);
    return first;
  });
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
 * is no trace, or a trace cannot be read, a test fails. Files that are kept beside the traces,
 * such as notes, are listed as skipped tests.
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
            const { replay, task } = await replayer();
            // Other traces may be for the other named models.
            earlier.requirePass(await replay([trace]), { ...task, named: undefined });
          });
      });
    }
    for (const entry of leftOut) {
      const isExcused = !isUnread(entry) || options.accept?.unused?.includes(entry.path) === true;
      const unread = async (): Promise<void> => {
        const { task } = await replayer();
        const notes = replayNotes({
          task: { ...task, named: undefined, leftOut: [entry] },
          models: [],
        });
        throw new Error(verdictText(judge(notes)));
      };
      define(leftOutText(entry), unread, isExcused);
    }
    if (options.model?.includes(','))
      define(`each model of ${options.model} has a trace`, async () => {
        await expectReplay(binding, files, options);
      });
  });
}

/** What the tests of one call of `replayTests` have found so far. */
class EarlierTests {
  /** For each fault, the trace whose test has printed its report. */
  private readonly reported: Map<string, string> = new Map();

  requirePass(reports: readonly ModelReport[], task: Replaying): void {
    const failed = reports.filter(({ result }) => result.verdict !== 'identical');
    const repeats = failed.flatMap((report) => this.repeatOf(report) ?? []);
    if (failed.length > 0 && repeats.length === failed.length)
      throw new Error(repeats.join('').trimEnd());
    requirePass(reports, task);
  }

  private repeatOf(report: ModelReport): string | undefined {
    const [trace] = report.traces;
    const fault = replayFaultOf(report);
    if (trace === undefined || fault === undefined) return undefined;
    const first = getOrCompute(this.reported, fault, () => trace.name);
    return first === trace.name ? undefined : likeAnother(trace, first);
  }
}

interface Replayer {
  replay(traces: readonly TraceInFile[]): Promise<readonly ModelReport[]>;
  readonly task: Replaying;
}

async function replayerFor<S, A extends Tagged, V extends string>(
  subject: Subject<S, A, V>,
  options: ReplayOptions,
): Promise<Replayer> {
  const cwd = process.cwd();
  const project =
    typeof subject === 'string'
      ? await projectFor(subject, cwd)
      : projectOfTest(subject, options.root);
  const config = options.config === undefined ? undefined : pathOf(options.config);
  const session = await Session.open(
    { project, cwd, model: options.model, config, coverage: false },
    (text) => process.emitWarning(text),
  );
  const accepted = checkedAcceptances(options.accept, 'option', 'The option `accept`');
  const task: Replaying = {
    mode: 'replay',
    files: [],
    leftOut: [],
    config,
    named: namedInReplay(cwd, project, { model: options.model }),
    acceptance: { syntax: 'binding', where: "the options of the test's replay", accepted },
  };
  const run = { cwd, colors: false, project, argument: '', task };
  const replayAll = async (traces: readonly TraceInFile[]): Promise<readonly ModelReport[]> => {
    const reports: ModelReport[] = [];
    for (const trace of traces)
      for (const replayed of await session.replay(trace))
        reports.push(traceReport(run, replayed, true));
    return reports;
  };
  // Concurrent tests take turns, because they share the session.
  let previous: Promise<unknown> = Promise.resolve();
  const replay: Replayer['replay'] = (traces) => {
    const reports = previous.then(() => replayAll(traces)).finally(() => session.close());
    previous = reports.catch(() => undefined);
    return reports;
  };
  return { replay, task };
}

export function projectOfTest<S, A extends Tagged, V extends string>(
  binding: AnyBinding | Binding<S, A, V>,
  root: string | undefined,
): Project {
  const given = 'open' in binding ? binding : anyBinding(binding);
  given.open(requireParts);
  // An unwrapped binding has no record of its file, and the stack trace above is the test's.
  const folder = root ?? rootOf(given === binding ? given : { ...given, madeAt: undefined });
  return { ...projectOf([given], folder), isFromTest: true };
}

function pathOf(path: string | URL): string {
  return typeof path === 'string' ? path : relative(process.cwd(), fileURLToPath(path)) || '.';
}

function leftOutText({ path, reason }: LeftOut): string {
  return `${path} is left out: ${reason}`;
}

/** @throws the reports of the failed traces, followed by the verdict */
function requirePass(reports: readonly ModelReport[], task: Replaying): Verdict {
  const models = byModel(reports);
  const verdict = conformVerdict({
    ...overallVerdict(models, task),
    models,
    task,
    coverage: undefined,
    command: '',
  });

  if (verdict.exitCode === 0) return verdict;
  const details = models.map(briefOf).filter((text) => text !== '');
  const isCut = models.some((model) => briefOf(model) !== detailsOf(model));
  const hint = isCut
    ? 'To see the whole report, run `lockstep replay --verbose` on the trace.'
    : '';
  throw new Error(joinBlocks([details.join('\n').trimEnd(), hint, verdictText(verdict)]).trim());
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
