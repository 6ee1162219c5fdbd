/**
 * Adapts Apalache to the `Engine` interface, which checks a model with a TLC configuration up to a
 * given length.
 */

import { existsSync, mkdirSync } from 'node:fs';
import { type Config, Heap, parseConfig, TlaError } from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';
import { orUsageError, readTextFile, writeWhole } from '../../support/index-node.ts';
import { readItfTrace, writeItfTrace } from '../../traces/index.ts';
import { withSecondOpinion } from '../embedded/second-opinion.ts';
import {
  type Answer,
  type ByName,
  type Engine,
  EngineFailure,
  emptyAnswer,
  type Question,
} from '../engine.ts';
import { apalacheUnsoundness, withUnsoundness } from '../unsound.ts';
import { amended, modelValuesOf, passedOver } from './config.ts';
import { type Apalache, apalache, type LaunchOptions } from './index.ts';
import type { ApalacheTrace, CheckOutcome } from './outcome.ts';
import { sameModel } from './own-model.ts';
import { refusalError } from './refusal.ts';
import { runModel } from './route.ts';

interface ApalacheEngineOptions extends LaunchOptions, ByName {}

/**
 * Creates the engine. It checks invariants for all behaviours up to a length. It skips temporal
 * properties, because Apalache has no fairness, and the answer lists everything that was skipped.
 * @param path the folder of an unpacked release, or the launcher
 * @throws EngineFailure if Apalache does not report its version
 */
export async function apalacheEngine(
  path: string,
  options: ApalacheEngineOptions = {},
): Promise<Engine> {
  const program = apalache(path, options);
  const version = await program.version({ limits: { seconds: 60 } });
  const unsound = apalacheUnsoundness(version);
  return {
    name: 'apalache',
    version,
    unsound,
    capabilities: { check: 'bounded', simulate: true, coverage: false },
    check: async (question) =>
      withUnsoundness(await ask(program, version, options, question), unsound),
  };
}

async function ask(
  program: Apalache,
  version: string,
  options: ByName,
  question: Question,
): Promise<Answer> {
  const engine: ByName = { ...options, ...question.byName };
  const seconds = stopwatch();
  try {
    const config = amended(
      parseConfig({ path: question.config, text: configOf(question, engine) }),
      engine,
    );
    const { outcome, words } = await runModel(program, question, config, engine);
    const model = sameModel(question, config, engine.cinit, words);
    const context: Context = {
      version,
      question,
      config,
      heap: typeof model === 'string' ? new Heap() : model.heap,
      asserts: words.has('Assert'),
    };
    const folder = question.simulate?.folder;
    const kept = folder === undefined ? {} : { kept: keepBehaviours(folder, outcome, context) };
    const answer = { ...answerOf(outcome, context), ...kept, seconds: seconds() };
    return withSecondOpinion(answer, question, model);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return {
      ...emptyAnswer('apalache', version),
      verdict: 'error',
      message: error.message,
      error,
      seconds: seconds(),
    };
  }
}

/** Reads the configuration. The file is optional if the caller names the operators to check. */
function configOf(
  { config: path }: Question,
  { cinit, init, next, inv, features }: ByName,
): string {
  const named = [cinit, init, next, inv, features].some((option) => option !== undefined);
  if (named && !existsSync(path)) return '';
  return orUsageError('The configuration', path, () => readTextFile(path));
}

interface Context {
  readonly version: string;
  readonly question: Question;
  readonly config: Config;
  /** Holds the values of traces. */
  readonly heap: Heap;
  /**
   * Whether the model calls `Assert`. Apalache treats it as a guard, so a failure only disables the
   * step.
   */
  readonly asserts: boolean;
}

function answerOf(outcome: CheckOutcome, context: Context): Answer {
  const answer = emptyAnswer('apalache', context.version);
  switch (outcome.kind) {
    case 'ok':
      return okAnswer(outcome, context);
    case 'violation': {
      const [first] = outcome.violations;
      if (first === undefined)
        throw new EngineFailure('apalache', 'Apalache found a violation, and wrote none');
      return violated(
        { ...answer, verdict: 'safety', property: first.property, depth: first.state },
        first.trace,
        context,
      );
    }
    case 'deadlock':
      return violated({ ...answer, verdict: 'deadlock' }, outcome.trace, context);
    case 'empty':
      return {
        ...answer,
        message:
          'nothing was checked: no state satisfies the initial predicate with the constants and assumptions',
      };
    case 'unknown':
      return { ...answer, message: 'the solver did not answer every question' };
    case 'cut':
      return {
        ...answer,
        message: outcome.cut === 'time limit' ? 'time limit reached' : outcome.cut,
      };
    case 'refused': {
      const error = refusalError(outcome.refusal, outcome.complaints, context.question);
      return { ...answer, verdict: 'error', message: error.message, error };
    }
  }
}

function okAnswer(
  { length, reached }: Extract<CheckOutcome, { readonly kind: 'ok' }>,
  { version, question, config, asserts }: Context,
): Answer {
  // Apalache reports a deadlock only if all behaviours of some length are stuck, so its silence
  // does not rule one out.
  const deadlock = question.checkDeadlock ?? config.checkDeadlock ?? true;
  const unchecked = [
    ...passedOver(config).unchecked,
    ...(asserts ? ['assertions'] : []),
    ...(deadlock ? ['deadlock'] : []),
  ];
  const random = question.simulate !== undefined;
  const notes = [
    `no violation ${random ? 'in random walks of' : 'within'} ${counted(length, 'step')}`,
    ...(reached < length && !random
      ? [`no behaviour has more than ${counted(reached, 'step')}`]
      : []),
    ...(random ? ['Apalache takes no seed'] : []),
    ...(unchecked.length === 0 ? [] : [`not checked: ${unchecked.join(', ')}`]),
  ];
  const complete = unchecked.length === 0 && !random;
  const checks = unchecked.map((check) =>
    check.replace(/^[A-Z]+/, (keyword) => keyword.toLowerCase()),
  );
  const scope = {
    ...(random ? {} : { bound: length }),
    ...(unchecked.length === 0 ? {} : { unchecked: checks }),
  };
  return {
    ...emptyAnswer('apalache', version),
    verdict: 'ok',
    message: notes.join('; '),
    depth: reached,
    complete,
    ...scope,
  };
}

function counted(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? '' : 's'}`;
}

/**
 * Builds the answer for a violation. It is inconclusive if Apalache ignored constraints, because
 * the trace may then be outside the model.
 */
function violated(answer: Answer, trace: ApalacheTrace | undefined, context: Context): Answer {
  const found =
    trace === undefined ? { trace: undefined, message: undefined } : readTrace(trace, context);
  const { widened } = passedOver(context.config);
  if (widened.length === 0) {
    const what =
      answer.verdict === 'deadlock'
        ? 'a state has no successor'
        : `${answer.property ?? 'an invariant'} does not hold`;
    return {
      ...answer,
      ...found,
      message: [what, ...(found.message === undefined ? [] : [found.message])].join('; '),
    };
  }
  const what =
    answer.verdict === 'deadlock'
      ? 'a deadlock'
      : `a violation of ${answer.property ?? 'an invariant'}`;
  const message = `${what} was found, but perhaps outside the model: not checked: ${widened.join(', ')}`;
  return { ...answer, ...found, verdict: 'incomplete', message };
}

/**
 * Parses a trace, and restores the names of model values. Returns a message instead if the trace
 * contains values that our engine lacks.
 */
function readTrace(
  { name, text }: ApalacheTrace,
  { heap, config }: Context,
): Pick<Answer, 'trace' | 'message'> {
  try {
    const itf = readItfTrace(text, heap, { path: name, modelValues: modelValuesOf(config) });
    return { trace: { itf, heap }, message: undefined };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return {
      trace: undefined,
      message: `its trace has values that TLC's engines do not have: ${error.message}`,
    };
  }
}

/**
 * Writes each example and counterexample of a simulation to its own file, and returns their number.
 * A trace that we cannot parse is written unchanged.
 */
function keepBehaviours(folder: string, outcome: CheckOutcome, context: Context): number {
  const behaviours = behavioursOf(outcome);
  if (behaviours.length > 0) mkdirSync(folder, { recursive: true });
  behaviours.forEach((behaviour, i) => {
    const { trace } = readTrace(behaviour, context);
    writeWhole(
      folder,
      `behaviour-${i + 1}.itf.json`,
      trace === undefined ? behaviour.text : writeItfTrace(trace.itf, trace.heap),
    );
  });
  return behaviours.length;
}

function behavioursOf(outcome: CheckOutcome): readonly ApalacheTrace[] {
  if (outcome.kind === 'violation')
    return [...outcome.examples, ...outcome.violations.map(({ trace }) => trace)];
  if (outcome.kind === 'deadlock' && outcome.trace !== undefined)
    return [...outcome.examples, outcome.trace];
  return 'examples' in outcome ? outcome.examples : [];
}
