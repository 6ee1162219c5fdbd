/** Judges the vacuity warnings of a folder. Some model must test each part of each property. */
import type { Answer } from '../../engines/index.ts';
import { type Subject, vacuityOf } from '../../runner/index.ts';
import type { ConfigModel } from '../../runner/index-node.ts';
import type { Row } from '../../cli/print/check-folder.ts';
import { vacuityProblem } from '../../cli/print/check-vacuity.ts';
import { EXIT } from '../../cli/shared/host.ts';

/** A warning keeps its `parts` only if another model may make up for it. An `expect vacuous` comment that is wrong gets a warning too. */
export function vacuityOfModel({ vacuous = [], expectation }: ConfigModel, answer: Answer, subject: Subject): Row['warnings'] {
  const found = vacuityOf(answer, subject);
  const isExpected = (name: string): boolean => vacuous.some(({ property }) => property === name);
  const isVacuous = (name: string): boolean => found.some(({ property, isPartial }) => property === name && isPartial !== true);
  const isUndecided = expectation.verdict === 'holds' && answer.verdict !== 'ok';
  const wrong = isUndecided ? [] : vacuous.filter(({ property }) => !isVacuous(property));
  const message = 'the comment expects it to hold vacuously, but the model either tests it or does not check it';
  return [
    ...found.map((warning) => ({
      ...vacuityProblem(warning, subject),
      parts: warning.isPartial === true || isExpected(warning.property) ? warning.parts : undefined,
    })),
    ...wrong.map((comment) => vacuityProblem({ ...comment, message }, subject)),
  ];
}

/** Sets aside the warnings about parts that another model tests. If `isFailure`, any other vacuity warning fails its model. */
export function judgeVacuity(rows: readonly Row[], isFailure: boolean): readonly Row[] {
  const testers = new Map(rows.flatMap(({ config, testedParts = [] }) => testedParts.map((id) => [id, config] as const)));
  return rows.map((row): Row => {
    const covered = row.warnings.filter(({ parts }) => parts?.every((id) => testers.has(id)));
    const testedElsewhere = covered.map(({ message, places, parts = [] }) => ({
      message,
      places,
      by: [...new Set(parts.flatMap((id) => testers.get(id) ?? []))],
    }));
    const left = row.warnings.filter((warning) => !covered.includes(warning));
    const problem = isFailure && row.status === 'passed' ? left.find(({ rule }) => rule === 'vacuity') : undefined;
    const judged = { ...row, testedElsewhere, warnings: left.filter((warning) => warning !== problem) };
    return problem === undefined ? judged : { ...judged, status: 'vacuous', exit: EXIT.incomplete, problem };
  });
}
