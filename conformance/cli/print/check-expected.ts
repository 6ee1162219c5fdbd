/** Tells whether the check of a single model gave the verdict that its configuration expects. This never changes the exit code. */
import { formatLoc, type Source, TlaError } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { commentsOf, expectationText, type Subject } from '../../runner/index.ts';
import { refuseImpossible, verdictOf, wrongVerdict } from '../../runner/index-node.ts';

export interface ExpectedNote {
  /** Null if the comment is wrong. */
  readonly met: boolean | null;
  readonly message: string;
}

/** Returns undefined if the configuration has no `expect` comment, or if the check ended without a verdict. */
export function expectedNote(config: Source, subject: Subject, answer: Answer): ExpectedNote | undefined {
  try {
    const { expect } = commentsOf(config);
    if (expect === undefined || expect.mark === 'skip') return undefined;
    refuseImpossible(expect.expectation, subject, expect.loc);
    const found = verdictOf(answer);
    if (found === undefined || (found.verdict === 'holds' && (!answer.complete || answer.bound !== undefined))) return undefined;
    const wrong = wrongVerdict(expect.expectation, found);
    return wrong === undefined
      ? { met: true, message: `As the configuration expects: ${expectationText(expect.expectation)}` }
      : { met: false, message: `Not as the configuration expects: ${wrong}` };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return { met: null, message: `Warning: ${error.loc === undefined ? config.path : formatLoc(error.loc)}: ${error.message}` };
  }
}
