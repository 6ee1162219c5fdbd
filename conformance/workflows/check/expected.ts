/** Compares the answer for a single model with the `expect` comment of its configuration. */
import { basename } from 'node:path';
import { exitCodeOf, formatLoc, TlaError } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import {
  commentsOf,
  expectationText,
  finding,
  hasOverrides,
  type Note,
  unfinished,
} from '../../runner/index.ts';
import {
  refuseImpossible,
  uncheckedAfter,
  unmetPrediction,
  verdictOf,
  wrongVerdict,
} from '../../runner/index-node.ts';
import { DEPTH } from '../../support/index.ts';
import type { CheckFlags, CheckTask } from './question.ts';

export interface ExpectedEnd {
  /** Null if the comment is wrong. */
  readonly met: boolean | null;
  readonly message: string;
  /** Set if the comparison decides the verdict. */
  readonly failure?: Note;
}

/** Returns undefined if there is no comment or no verdict, or if the options change the model. */
export function expectedEnd(
  task: CheckTask,
  answer: Answer,
  flags: CheckFlags,
): ExpectedEnd | undefined {
  try {
    return hasOverrides(flags) ? undefined : compared(task, answer, flags);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    const place = error.loc === undefined ? task.files.config.path : formatLoc(error.loc);
    const message = `${place}: ${error.message}`;
    // The comment may be meant to expect a violation, so the model must not pass.
    if (answer.verdict !== 'ok') return { met: null, message: `Warning: ${message}` };
    const failure = unfinished(`No result: ${message}.`, exitCodeOf(error.errorClass));
    return { met: null, message, failure };
  }
}

/** @throws TlaError `config` */
function compared(
  { files, subject }: CheckTask,
  answer: Answer,
  { deadlock, runs, depth = DEPTH, shard }: CheckFlags,
): ExpectedEnd | undefined {
  const { expect, prediction } = commentsOf(files.config);
  const found = verdictOf(answer);
  if (expect?.mark === 'skip' || found === undefined) return undefined;
  if (!deadlock && (expect ?? prediction)?.expectation.verdict === 'deadlock') return undefined;
  if (expect !== undefined) refuseImpossible(expect.expectation, subject, expect.loc);

  // A sample may miss a violation, unless it is as large as the comment asks for.
  const { simulate = Infinity, depth: steps = DEPTH } = expect?.limits ?? {};
  const isSmallSample =
    runs === undefined
      ? answer.bound !== undefined
      : runs < simulate || depth < steps || shard !== undefined;
  if (found.verdict === 'holds' && isSmallSample) return undefined;

  const wrong =
    expect === undefined
      ? unmetPrediction(prediction, found)
      : wrongVerdict(expect.expectation, found);
  if (wrong !== undefined) {
    // A model that should hold keeps the exit code of its violation.
    const failure = finding('UNEXPECTED', 'divergence', `${basename(subject.config)}: ${wrong}.`);
    const message = `Not as the configuration expects: ${wrong}`;
    return { met: false, message, ...(expect?.expectation.verdict !== 'holds' && { failure }) };
  }
  if (expect === undefined) return undefined;

  const unchecked = uncheckedAfter(found, subject);
  const remedy =
    found.verdict === 'deadlock' ? ' To check the remaining states, add --no-deadlock.' : '';
  const loss =
    unchecked === undefined
      ? ''
      : `\nNot checked past that point: ${unchecked.join(', ')}.${remedy}`;
  return {
    met: true,
    message: `As the configuration expects: ${expectationText(expect.expectation)}${loss}`,
  };
}
