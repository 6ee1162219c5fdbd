/**
 * Checks a specification in the page, like `lockstep check` with one thread and no disk. The
 * verdict and its wording come from the command's code.
 */

import {
  algorithmWarnings,
  type CheckResult,
  checkModel,
  exitCodeOf,
  type Heap,
  isOutdated,
  isStackOverflow,
  refuseMistakes,
  TlaError,
  type Trace,
  warningText,
  withoutTranslation,
} from '../../checker/index.ts';
import { type Answer, answerOf, itfTraceOf } from '../../engines/index.ts';
import {
  checkVerdict,
  errorVerdict,
  openVacuity,
  subjectOf,
  vacuityLine,
  verdictFields,
  verdictWord,
} from '../../runner/index.ts';
import { grouped, messageOf } from '../../support/index.ts';
import { writeItfTrace } from '../../traces/index.ts';
import { cycleLength } from '../api/cycle.ts';
import type { Checked, Counterexample, SpecSubject } from '../api/types.ts';
import { modelOf, type SpecTexts, specTexts } from './spec.ts';

/** The maximum number of states in the page. Larger models need the command line. */
const MAX_STATES = 3_000_000;
/** The page shows at most this many outputs of Print and PrintT. */
const MAX_PRINTED = 1000;

/**
 * Model checks a specification. An error in the specification is part of the result.
 * @param progress is called with the number of distinct states so far
 */
export function check(subject: SpecSubject, progress: (states: number) => void): Checked {
  let files: SpecTexts | undefined;
  const plusCal = (): Pick<Checked, 'translated' | 'withoutTranslation'> => ({
    translated: files?.translated,
    withoutTranslation:
      files && isOutdated(files.spec) ? withoutTranslation(files.spec.text) : undefined,
  });
  try {
    files = specTexts(subject);
    return { ...search(files, progress), ...plusCal() };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    const nothing = { counts: undefined, warnings: [], printed: [], counterexample: undefined };
    return {
      verdict: 'error',
      ...verdictFields(errorVerdict('nothing was checked', exitCodeOf(error.errorClass))),
      error: error.render(),
      ...nothing,
      ...plusCal(),
    };
  }
}

function search(
  files: SpecTexts,
  progress: (states: number) => void,
): Omit<Checked, 'translated' | 'withoutTranslation'> {
  const { model } = modelOf(files);
  refuseMistakes(model, files.config);
  const printed: string[] = [];
  let prints = 0;
  const result = checkModel(model, {
    maxStates: MAX_STATES,
    vacuity: true,
    onProgress: ({ distinct }) => progress(distinct),
    onPrint: (text) => {
      if (++prints <= MAX_PRINTED) printed.push(text);
    },
  });
  const answer: Answer = { ...answerOf(result, model), version: '', seconds: result.seconds };
  const subject = subjectOf(model, files, { steps: undefined, deadlock: true });
  const { distinct, generated, depth, trace } = result;
  const verdict = checkVerdict(answer, subject);
  return {
    verdict: verdictWord(answer, verdict),
    ...verdictFields(verdict),
    error: answer.error?.render(),
    counts: generated === 0 ? undefined : { distinct, generated, depth },
    warnings: [
      ...model.warnings,
      ...algorithmWarnings(files.spec).map(warningText),
      ...model.run.warnings.values(),
      ...openVacuity(answer, subject).map(vacuityLine),
      ...searchWarnings(result),
    ],
    printed:
      prints > MAX_PRINTED
        ? [...printed, `... and ${grouped(prints - MAX_PRINTED)} more`]
        : printed,
    // The explorer needs the real variables, which an ALIAS replaces in the answer's trace.
    counterexample: trace && counterexampleOf(trace, answer.property ?? '', model.heap),
  };
}

function counterexampleOf(trace: Trace, property: string, heap: Heap): Counterexample {
  const itf = itfTraceOf(trace, undefined);
  const steps = cycleLength(trace);
  return {
    itf: writeItfTrace({ ...itf, loop: undefined }, heap),
    cycle: steps === undefined ? undefined : { property, steps, itf: writeItfTrace(itf, heap) },
  };
}

function searchWarnings({ verdict, distinct, error }: CheckResult): readonly string[] {
  if (isStackOverflow(error?.cause))
    return ['A browser has a small stack. If the recursion has an end, try lockstep check.'];
  if (verdict === 'incomplete' && distinct >= MAX_STATES)
    return ['Only the page limits the number of states. Use lockstep check for this model.'];
  return [];
}

/**
 * The message of an error. For an error in a specification, it includes the location, the line and
 * a caret.
 */
export function errorText(error: unknown): string {
  if (error instanceof TlaError) return error.render();
  return messageOf(error);
}
