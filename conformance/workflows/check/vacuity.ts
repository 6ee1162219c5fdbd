/** Converts the vacuity warnings of a model into problems. */

import type { VacuityWarning } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { type Subject, vacuityOf } from '../../runner/index.ts';
import { type ConfigModel, type Problem, placeAt } from '../../runner/index-node.ts';

export type Warning = Problem & {
  readonly parts?: VacuityWarning['parts'];
  /** The name of the gap that the warning explains, if it is one. */
  readonly gap?: string | undefined;
  /** Set if a comment expects that gap. */
  readonly isExpected?: boolean;
};

/** A model that is not expected to hold gets a warning for each `expect vacuous` comment. */
export function vacuityOfModel(
  { vacuous = [], expectation }: ConfigModel,
  answer: Answer,
  subject: Subject,
): readonly Warning[] {
  const found = vacuityOf(answer, subject);
  const isExpected = (name?: string): boolean => vacuous.some(({ property }) => property === name);
  const wrong = expectation.verdict === 'holds' ? [] : vacuous;
  const message =
    'the comment expects it to hold vacuously, but the model either tests it or does not check it';
  return [
    ...found.map((warning) => ({
      ...vacuityProblem(warning, subject),
      parts: warning.parts,
      gap: warning.untested?.name,
      isExpected: isExpected(warning.untested?.name),
    })),
    ...wrong.map((comment) => vacuityProblem({ ...comment, message }, subject)),
  ];
}

export function vacuityProblem(
  { property, untested, message, loc }: ReturnType<typeof vacuityOf>[number],
  subject: Subject,
): Problem {
  const name = untested?.name ?? property;
  const places = [loc === undefined ? { file: subject.spec, line: 1 } : placeAt(loc)];
  return { rule: 'vacuity', message: `${name}: ${message}`, places, trace: [], details: '' };
}
