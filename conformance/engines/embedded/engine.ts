/**
 * Adapts the embedded model checker to the `Engine` interface. A search blocks its thread until it
 * ends.
 */

import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  type CheckResult,
  checkInParts,
  type Heap,
  type InParts,
  type Model,
  type Progress,
  type SimulateResult,
  TlaError,
  vacuityWarnings,
  whole,
} from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';
import {
  outOfMemory,
  outOfMemoryText,
  packageOf,
  readText,
  stackOverflow,
  writeWhole,
} from '../../support/index-node.ts';
import { writeItfTrace } from '../../traces/index.ts';
import {
  type Answer,
  type Engine,
  EngineFailure,
  emptyAnswer,
  type ModelSources,
  type Question,
  type ReadModel,
} from '../engine.ts';
import { answerOf, itfTraceOf } from './answer.ts';
import { checkInParallel } from './check.ts';
import { makeModel, moduleReader } from './load.ts';
import { simulateInParallel } from './simulate.ts';

export function embeddedEngine(): Engine {
  const { version } = packageOf();
  return {
    name: 'embedded',
    version,
    capabilities: { check: 'exhaustive', simulate: true, coverage: true },
    check: (question) => check(question, version),
  };
}

/** Thrown to abort a search. */
class Stopped extends Error {}

class OutOfTime extends Stopped {}

async function check(question: Question, version: string): Promise<Answer> {
  let last: Progress | undefined;
  let known: Model | undefined;
  const seconds = stopwatch();
  const watchMemory = (): void => {
    if (question.watchdog?.isExceeded() === true) throw new Stopped(question.watchdog.message);
  };
  const onProgress = (progress: Progress): void => {
    last = progress;
    question.onProgress?.(progress);
    if (question.interrupted?.() === true) throw new Stopped('interrupted');
    watchMemory();
    if (question.timeLimit !== undefined && seconds() > question.timeLimit)
      throw new OutOfTime(`the time limit of ${question.timeLimit} s`);
  };
  try {
    const { model, sources } = question.model ?? (await read(question));
    known = model;
    // The search for cycles pauses, but reports no progress.
    const search = atEachPause(explore(model, sources, question, onProgress), watchMemory);
    const result = question.inParts === undefined ? whole(search) : await question.inParts(search);
    if (stackOverflow(result.error?.cause)) question.overflowed?.();
    const kept = isSimulation(result)
      ? keepBehaviours(model.heap, result, question.simulate?.folder)
      : undefined;
    const warnings = [...model.run.warnings.values()];
    return {
      ...answerOf(result, model, question.simulate?.runs),
      ...(warnings.length === 0 ? {} : { warnings }),
      ...(kept === undefined ? {} : { kept }),
      version,
      seconds: seconds(),
    };
  } catch (error) {
    if (error instanceof OutOfTime) return stoppedAnswer(version, error.message, last);
    if (error instanceof Stopped)
      return { ...stoppedAnswer(version, error.message, last), isAborted: true };
    if (outOfMemory(error)) return stoppedAnswer(version, outOfMemoryText(error), last);
    const isTooDeep = stackOverflow(error);
    if (isTooDeep) question.overflowed?.();
    const wrong = isTooDeep ? tooDeep(known) : error;
    if (!(wrong instanceof TlaError))
      throw new EngineFailure(
        'embedded',
        error instanceof Error ? `${error.name}: ${error.message}` : String(error),
        '',
        error,
      );
    const counts = { generated: last?.generated, distinct: last?.distinct, depth: last?.depth };
    return {
      ...emptyAnswer('embedded', version),
      ...counts,
      verdict: 'error',
      message: wrong.message,
      error: wrong,
      seconds: seconds(),
    };
  }
}

function* atEachPause<T>(parts: InParts<T>, act: () => void): InParts<T> {
  for (;;) {
    const part = parts.next();
    if (part.done === true) return part.value;
    act();
    yield;
  }
}

function read({ spec, config, libraries }: Question): Promise<ReadModel> {
  const folder = dirname(spec);
  return makeModel(
    folder,
    { path: spec, text: readText(folder, spec, 'The specification') },
    { path: config, text: readText(folder, config, 'The configuration') },
    moduleReader(folder, [folder, ...libraries]),
  );
}

function* explore(
  model: Model,
  sources: ModelSources,
  question: Question,
  onProgress: (progress: Progress) => void,
): InParts<CheckResult | SimulateResult> {
  const {
    workers = 1,
    simulate,
    checkpoint,
    coverage = false,
    vacuity = false,
    ...rest
  } = question;
  // The search takes its options under the same names as the question.
  const options = { ...rest, workers, onProgress, coverage, vacuity };
  if (simulate !== undefined) {
    const { folder, ...walks } = simulate;
    const result = simulateInParallel(model, sources, {
      ...options,
      ...walks,
      keep: folder !== undefined,
    });
    return vacuity && result.verdict === 'ok' && result.initial > 0
      ? { ...result, vacuity: vacuityWarnings(model) }
      : result;
  }
  if (workers === 1 && options.memory === undefined && checkpoint === undefined)
    return yield* checkInParts(model, options);
  return checkInParallel(model, sources, {
    ...options,
    ...(checkpoint && { checkpoint: checkpoint.folder, resume: checkpoint.resume }),
  });
}

function isSimulation(result: CheckResult): result is SimulateResult {
  return 'behaviours' in result;
}

/**
 * Writes each random walk to its own file, and returns their number. Returns `undefined` if
 * there is no folder for them.
 */
function keepBehaviours(
  heap: Heap,
  { behaviours, simulation, message }: SimulateResult,
  folder: string | undefined,
): number | undefined {
  if (folder === undefined) return undefined;
  if (behaviours.length > 0) mkdirSync(folder, { recursive: true });
  behaviours.forEach((trace, i) => {
    const violation = i === behaviours.length - 1 ? message : undefined;
    const itf = itfTraceOf(trace, violation ?? `behaviour ${i + 1} of seed ${simulation.seed}`);
    writeWhole(folder, `behaviour-${i + 1}.itf.json`, writeItfTrace(itf, heap));
  });
  return behaviours.length;
}

/** The answer of a search that was stopped early. @param last its last progress report */
export function stoppedAnswer(
  version: string,
  message: string,
  last: Progress | undefined,
): Answer {
  const { generated = 0, distinct = 0, depth = 0, queue = 0, seconds = 0 } = last ?? {};
  const search = {
    queue,
    initial: 0,
    memory: { visited: 0, frontier: 0, values: 0, disk: 0 },
    collisionProbability: 0,
  };
  const counts = { generated, distinct, depth, actions: [] };
  return { ...emptyAnswer('embedded', version), ...counts, message, seconds, search };
}

function tooDeep(model: Model | undefined): TlaError {
  const message =
    'The stack overflowed: a recursion has no end, or expressions are nested too deeply';
  return new TlaError('evaluation', message, model?.next?.x.loc);
}
