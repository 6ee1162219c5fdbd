/** Uses a model checker to generate random walks of a model, as files that can be replayed. */
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { TlaError } from '../../checker/index.ts';
import { makeFolder, writeWhole } from '../../support/index-node.ts';
import { writeItfTrace } from '../../traces/index.ts';
import type { Answer, Engine, EngineName, Question } from '../engine.ts';
import { withScratch } from '../process/guarded.ts';
import { withinConstraints } from '../tlc/constrained.ts';
import { isRelease17 } from '../tlc/transcript.ts';
import type { Environment } from '../tools/locate.ts';
import { findTraces } from '../trace-files.ts';
import { openEngine } from './open.ts';

export interface BehaviourRequest
  extends Pick<Question, 'spec' | 'config' | 'libraries' | 'timeLimit' | 'interrupted'> {
  readonly engine: EngineName;
  /** The number of behaviours. */
  readonly runs: number;
  /**
   * The most steps of one behaviour. After 1.7.4, TLC counts stuttering steps, but leaves them out
   * of its files.
   */
  readonly depth: number;
  /** Apalache takes no seed, so its behaviours differ from run to run. */
  readonly seed: number;
  /** The actions that the embedded engine takes seldom. */
  readonly rare?: readonly string[] | undefined;
  /** The absolute path of a new or empty folder for the files. */
  readonly folder: string;
  /** Tells where TLC, Apalache and Java are. */
  readonly env: Environment;
}

export interface Behaviours {
  /**
   * Absolute paths. If the checker found a violation, it stopped there, and the counterexample is
   * among the files.
   */
  readonly files: readonly string[];
  readonly answer: Answer;
}

const TITLES: Readonly<Record<EngineName, string>> = {
  embedded: 'The embedded engine',
  tlc: 'TLC',
  apalache: 'Apalache',
};

/**
 * Generates behaviours. A behaviour ends early in a state without a successor. Apalache ignores the
 * model's constraints and properties.
 * @returns at least one file, unless the user interrupted the run
 * @throws TlaError if the checker is not installed, refuses the model or generates nothing;
 *   EngineFailure if it crashes
 */
export async function generateBehaviours(request: BehaviourRequest): Promise<Behaviours> {
  const { engine: name, runs, depth, seed, rare, folder, env, ...model } = request;
  const opened = await openEngine(name, env);
  if ('why' in opened)
    throw new TlaError('usage', `${TITLES[name]} is not available: ${opened.why}`);
  makeFolder(folder, folder);
  const question: Question = {
    ...model,
    checkDeadlock: false,
    // The replay audits states of these behaviours, and reports only its own audit.
    audit: 'off',
    simulate: { runs, depth, seed, folder, ...(name === 'embedded' && { rare }) },
  };
  const answer = await ask(opened.engine, question);
  if (answer.error !== undefined)
    throw name === 'apalache' ? withAdvice(answer.error, model.spec) : answer.error;
  // TLC writes no file for the behaviour in which it finds a violation.
  if (name === 'tlc' && answer.trace !== undefined)
    writeWhole(
      folder,
      'counterexample.itf.json',
      writeItfTrace(answer.trace.itf, answer.trace.heap),
    );
  if (model.interrupted?.() === true) return { files: [], answer };
  if (readdirSync(folder).length === 0)
    throw new TlaError('usage', `${TITLES[name]} generated no behaviour: ${answer.message}`);
  return { files: findTraces(folder, [folder]).files, answer };
}

function ask(engine: Engine, question: Question): Promise<Answer> {
  // Invariants take most of Apalache's time, and it cannot encode many of them.
  if (engine.name === 'apalache') return engine.check({ ...question, byName: { inv: [] } });
  if (engine.name !== 'tlc' || !isRelease17(engine)) return engine.check(question);
  return withScratch(async ({ folder }) => engine.check(await withinConstraints(question, folder)));
}

function withAdvice(error: TlaError, spec: string): TlaError {
  const message = `Apalache cannot run ${basename(spec)}; use --engine tlc or --engine embedded.\n${error.message}`;
  return new TlaError(error.errorClass, message, error.loc, error.feature);
}
