/** TLC, run as a program of its own. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Model, TlaError } from '../../checker/index.ts';
import { messageOf } from '../../support/index.ts';
import { withSecondOpinion } from '../embedded/second-opinion.ts';
import {
  type Answer,
  type Engine,
  EngineFailure,
  type Question,
  type StateGraph,
} from '../engine.ts';
import { ofEngine, runProgram, withScratch } from '../process/guarded.ts';
import { tlcUnsoundness, withUnsoundness } from '../unsound.ts';
import { answerOf, ownModel } from './answer.ts';
import { checkDistributed } from './distributed.ts';
import { GRAPH, type Installed, MAIN, runTlc, Tail, type TlcOptions } from './run.ts';
import { readDot } from './trace.ts';

const PROBE_SECONDS = 60;
/** Matches the colour codes in TLC's help. */
const ESCAPE = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]*m`, 'g');

/**
 * Creates the engine, and asks TLC for its version.
 * @throws EngineFailure if the class path contains no TLC
 */
export async function tlcEngine(options: TlcOptions): Promise<Engine> {
  const { java, classPath } = options;
  const command = { program: java, args: ['-XX:-UsePerfData', '-cp', classPath, MAIN, '-h'] };
  const { stdout, stderr } = await ofEngine(
    'tlc',
    runProgram(command, { limits: { seconds: PROBE_SECONDS, outputBytes: 1e6 } }),
  );
  const help = stdout.replaceAll(ESCAPE, '');
  const version = /\bVersion (\S.*\S)/.exec(help)?.[1];
  if (version === undefined) {
    const tail = new Tail();
    for (const line of `${stdout}${stderr}`.split('\n')) if (line !== '') tail.add(line);
    throw new EngineFailure('tlc', `${classPath} holds no TLC that ${java} can run`, tail.text());
  }
  const installed: Installed = {
    ...options,
    version,
    explains: help.includes('-noGenerateSpecTE'),
  };
  const unsound = tlcUnsoundness(version, help);
  return {
    name: 'tlc',
    version,
    unsound,
    capabilities: { check: 'exhaustive', simulate: true, coverage: true },
    check: async (question) =>
      withUnsoundness(await ofEngine('tlc', check(installed, question)), unsound),
  };
}

async function check(tlc: Installed, question: Question): Promise<Answer> {
  if (question.maxDepth !== undefined)
    throw new TlaError('usage', 'TLC cannot be told to stop its search at a depth');
  // TLC would split the option at the comma, and write to another place.
  if (question.simulate?.folder?.includes(',') === true)
    throw new TlaError(
      'usage',
      `TLC cannot write behaviours to ${question.simulate.folder}, because the path contains a comma`,
    );
  if (question.simulate?.folder !== undefined)
    mkdirSync(question.simulate.folder, { recursive: true });
  const model = await ownModel(question);
  const answer = await ask(tlc, question, model);
  return withSecondOpinion(answer, question, model ?? 'it cannot load the model');
}

function ask(tlc: Installed, question: Question, model: Model | undefined): Promise<Answer> {
  const { distributed } = question;
  if (distributed !== undefined) return checkDistributed(tlc, question, distributed, model);
  return withScratch(async (scratch) => {
    const run = await runTlc(tlc, scratch, question);
    const answer = answerOf(question, model, run, tlc.version, scratch.folder);
    return question.graph === true && answer.verdict === 'ok' && question.simulate === undefined
      ? { ...answer, graph: await graphIn(scratch.folder) }
      : answer;
  });
}

/** Reads the graph that TLC wrote. @throws EngineFailure if it is missing or invalid */
async function graphIn(folder: string): Promise<StateGraph> {
  try {
    return await readDot(join(folder, GRAPH));
  } catch (error) {
    throw new EngineFailure('tlc', `TLC did not write its graph: ${messageOf(error)}`);
  }
}
