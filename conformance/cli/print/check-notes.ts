/** The remarks that follow the check of a single model. They never change the exit code. */
import { formatLoc, type Source, TlaError } from '../../checker/index.ts';
import type { Answer, Question } from '../../engines/index.ts';
import { whyAlone } from '../../engines/index-node.ts';
import { commentsOf, expectationText, type Subject } from '../../runner/index.ts';
import {
  refuseImpossible,
  uncheckedAfter,
  verdictOf,
  wrongVerdict,
} from '../../runner/index-node.ts';

export interface ExpectedNote {
  /** Null if the comment is wrong. */
  readonly met: boolean | null;
  readonly message: string;
}

/**
 * Compares the verdict with the configuration's `expect` comment. Returns undefined if either is
 * missing.
 */
export function expectedNote(
  config: Source,
  subject: Subject,
  answer: Answer,
): ExpectedNote | undefined {
  try {
    const { expect } = commentsOf(config);
    if (expect === undefined || expect.mark === 'skip') return undefined;
    refuseImpossible(expect.expectation, subject, expect.loc);
    const found = verdictOf(answer);
    if (
      found === undefined ||
      (found.verdict === 'holds' && (!answer.complete || answer.bound !== undefined))
    )
      return undefined;
    const wrong = wrongVerdict(expect.expectation, found);
    if (wrong !== undefined)
      return { met: false, message: `Not as the configuration expects: ${wrong}` };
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
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return {
      met: null,
      message: `Warning: ${error.loc === undefined ? config.path : formatLoc(error.loc)}: ${error.message}`,
    };
  }
}

/**
 * This threshold was chosen, not measured. It keeps the advice away from short searches, in which
 * each thread must first warm up.
 */
const LONG_SECONDS = 30;

/** Suggests more threads after a long search on one. */
export function workersNote(
  { model, workers = 1, simulate }: Question,
  { seconds, cached }: Pick<Answer, 'seconds' | 'cached'>,
  cores: number,
): string | undefined {
  if (
    workers > 1 ||
    cores < 2 ||
    seconds < LONG_SECONDS ||
    cached === true ||
    simulate !== undefined
  )
    return undefined;
  if (model === undefined || whyAlone(model.model) !== undefined) return undefined;
  return `This search used 1 of ${cores} cores. With --workers auto it may finish sooner, but needs more memory.`;
}
