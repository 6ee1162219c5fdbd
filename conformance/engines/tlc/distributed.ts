/**
 * A check with TLC's distributed mode. That mode skips assumptions, and at a violation it prints
 * neither the property nor the trace. So an ordinary TLC runs before it, up to the initial states,
 * and again after it if the workers find a violation.
 */

import {
  Analysis,
  type Expr,
  type Model,
  usageError,
  usesChance,
  usesRegisters,
} from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';
import { lockstepCommand } from '../../support/index-node.ts';
import { type Answer, EngineFailure, type Question, type ServerAddress } from '../engine.ts';
import { withScratch } from '../process/guarded.ts';
import { answerOf } from './answer.ts';
import { type Installed, runTlc } from './run.ts';
import { runServer, type ServerRun, workerCommand } from './server.ts';
import { isRelease17, type Transcript } from './transcript.ts';

/** @throws TlaError `usage` if the distributed mode cannot check the model; EngineFailure */
export async function checkDistributed(
  tlc: Installed,
  asked: Question,
  address: ServerAddress,
  model: Model | undefined,
): Promise<Answer> {
  if (!isRelease17(tlc))
    throw usageError(
      `--distributed needs TLC 1.7.4, but ${tlc.classPath} is version ${tlc.version}. The distributed mode is broken in TLC's builds of 2026. ` +
        `Run ${lockstepCommand()} engines install tlc, and set TLA2TOOLS_JAR to the jar that it installs.`,
    );
  const unsupported = model === undefined ? [] : unsupportedParts(model);
  if (unsupported.length > 0)
    throw usageError(
      [
        "TLC's distributed mode cannot check this model:",
        ...unsupported.map((why) => `  ${why}`),
      ].join('\n'),
    );
  // The time limit applies to all runs together.
  const { timeLimit = Number.POSITIVE_INFINITY, ...unlimited } = asked;
  const seconds = stopwatch();
  const question = {
    ...unlimited,
    interrupted: () => seconds() >= timeLimit || asked.interrupted?.() === true,
  };
  const answer = await search(tlc, question, address, model);
  const late = answer.verdict === 'incomplete' && seconds() >= timeLimit;
  const message = late
    ? answer.message?.replace(/^interrupted/, `the time limit of ${timeLimit} s is reached`)
    : answer.message;
  return { ...answer, message, seconds: seconds() };
}

/** Describes each part of the model that the distributed mode would skip or get wrong. */
function unsupportedParts(model: Model): readonly string[] {
  const each = (formulas: readonly { readonly name: string }[], why: string): readonly string[] =>
    [...new Set(formulas.map(({ name }) => name))].map((name) => `${name}: ${why}`);
  const { view, constraints } = model;
  return [
    ...each(model.liveness, 'it ignores temporal properties'),
    ...each(model.impliedActions, 'it checks action properties only on steps to new states'),
    ...each(model.actionConstraints, 'with an action constraint, it can miss reachable states'),
    ...each(
      view !== undefined && constraints.length > 0 ? [view] : [],
      'with both a view and a constraint, it can miss reachable states',
    ),
    ...each(model.postconditions, 'it ignores postconditions'),
    ...(usesRegisters(model) || usesLevel(model)
      ? ['TLCGet, TLCSet: its workers know neither the registers nor the level']
      : []),
    ...(usesChance(model)
      ? ['random choices: it takes no seed, so a violation could not be found again']
      : []),
  ];
}

function usesLevel(model: Model): boolean {
  const analysis = new Analysis(model);
  const known = new WeakMap<Expr, boolean>();
  const isGet = (x: Expr): boolean =>
    x.k === 'call' && x.op.k === 'op' && x.op.native === 'TLC!TLCGet';
  const formulas = [model.next, model.view, ...model.invariants, ...model.constraints];
  return formulas.some(
    (formula) => formula !== undefined && analysis.deep(formula.x, known, isGet),
  );
}

async function search(
  tlc: Installed,
  question: Question,
  address: ServerAddress,
  model: Model | undefined,
): Promise<Answer> {
  const start = await checkStart(tlc, question, model);
  if (typeof start !== 'number') return start;
  if (model === undefined)
    throw usageError(
      '--distributed: Lockstep cannot load this model, so it cannot tell whether the distributed mode would skip a part of it',
    );
  const command = workerCommand(address);
  const onReady = (): void =>
    question.onNotice?.(
      `TLC's server is ready. To add another machine, run this there with TLC 1.7.4:\n  ${command}`,
    );
  const run = await runServer(
    tlc,
    { ...question, checkDeadlock: question.checkDeadlock ?? model.checkDeadlock },
    address,
    onReady,
  );
  const answer = run.violated
    ? await findViolation(tlc, question, model, run)
    : withoutViolation(tlc, question, model, run, start);
  return { ...answer, distributed: { workerCommand: command, workers: run.joined } };
}

/**
 * Checks the assumptions and the initial states. Returns the number of generated initial states, or
 * the answer if there is nothing left to search.
 */
function checkStart(
  tlc: Installed,
  question: Question,
  model: Model | undefined,
): Promise<Answer | number> {
  const searches = ({ initial = 0 }: Transcript): boolean => initial > 0;
  return withScratch(async (scratch) => {
    const run = await runTlc(
      tlc,
      scratch,
      { ...question, workers: 1, onProgress: () => {} },
      searches,
    );
    const generated = searches(run.transcript) ? run.transcript.initialGenerated : undefined;
    return generated ?? answerOf(question, model, run, tlc.version, scratch.folder);
  });
}

async function findViolation(
  tlc: Installed,
  question: Question,
  model: Model,
  server: ServerRun,
): Promise<Answer> {
  const state = server.transcript.states.at(-1)?.text.trimEnd() ?? '(not printed)';
  question.onNotice?.(
    `The workers found a violation or an error in this state:\n${state}\nTLC's server reports no trace, so TLC now repeats the search on this machine.`,
  );
  const answer = await withScratch(async (scratch) =>
    answerOf(question, model, await runTlc(tlc, scratch, question), tlc.version, scratch.folder),
  );
  if (answer.verdict === 'ok')
    throw new EngineFailure(
      'tlc',
      "TLC's workers found a violation or an error, but a search on this machine found none",
      server.tail,
    );
  if (answer.verdict !== 'incomplete') return answer;
  return {
    ...answer,
    message: `${answer.message}; the workers found a violation or an error, but its trace is not known`,
  };
}

function withoutViolation(
  tlc: Installed,
  question: Question,
  model: Model,
  run: ServerRun,
  initial: number,
): Answer {
  const { transcript, blocks, lost, repeated } = run;
  // The server is stopped after its last message, so it has no exit code of its own.
  const ended = transcript.finished ? { ...run.ended, exit: 0, cut: undefined } : run.ended;
  const { exit: _, ...reported } = answerOf(question, model, { ...run, ended }, tlc.version, '');
  // The search is not breadth first, so the server's depth can be too small or too large.
  const answer = { ...reported, depth: undefined };
  const { complete, generated, distinct } = answer;
  // A lost worker repeats at most one block. A worker that survives a failed block skips its
  // successors, because it has cached them as seen.
  if (complete && repeated > lost) {
    const message =
      'a worker failed on a block of states, probably for lack of memory, so states may have been missed';
    return { ...answer, verdict: 'incomplete', complete: false, message, generated: undefined };
  }
  const exact =
    complete && lost === 0 && blocks > 0 && generated !== undefined && distinct !== undefined;
  // The server's own figure is successors + distinct states - blocks, whereas TLC usually counts
  // successors + initial states.
  return { ...answer, generated: exact ? generated - distinct + blocks + initial : undefined };
}
