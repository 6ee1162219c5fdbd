/** Presents the vacuity warnings of a check as text, as JSON and as findings. */
import type { VacuityWarning } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { inAlgorithm, type Subject, vacuityLine, vacuityOf } from '../../runner/index.ts';
import { type Colors, type Finding, type Problem, placeAt, problemFinding } from '../../runner/index-node.ts';

/** One line for each warning. */
export function vacuityText(answer: Answer, subject: Subject, isFailure: boolean, colors: Colors): string {
  const label = isFailure ? colors.red('Error') : colors.yellow('Warning');
  return vacuityOf(answer, subject)
    .map((warning) => `${label} ${vacuityLine(warning)}`)
    .join('\n');
}

export function vacuityDocument(warning: VacuityWarning): object {
  const { kind, property, message, loc } = inAlgorithm(warning);
  return { kind, property, message, file: loc.source.path, line: loc.line, col: loc.col };
}

export function vacuityFindings(suite: string, answer: Answer, subject: Subject, isFailure: boolean): readonly Finding[] {
  return vacuityOf(answer, subject).map((warning) => {
    const { property, loc } = warning;
    const name = `vacuity of ${property}${loc === undefined ? '' : ` at ${loc.line}:${loc.col}`}`;
    return problemFinding({ suite, name, seconds: 0 }, isFailure ? 'failed' : 'noted', vacuityProblem(warning, subject));
  });
}

export function vacuityProblem({ property, message, loc }: ReturnType<typeof vacuityOf>[number], subject: Subject): Problem {
  const places = [loc === undefined ? { file: subject.spec, line: 1 } : placeAt(loc)];
  return { rule: 'vacuity', message: `${property}: ${message}`, places, trace: [], details: '' };
}
