/** Presents the vacuity warnings of a check as text, as JSON and as findings. */
import { formatLoc, type Loc, type VacuityWarning } from '../../checker/index.ts';
import { algorithmPlaces } from '../../checker/internal.ts';
import type { Answer } from '../../engines/engine.ts';
import type { Subject } from '../../project/subject.ts';
import type { Colors } from '../../report/colors.ts';
import { type Finding, placeAt, problemFinding } from '../../report/finding.ts';
import { counted } from '../../text/format.ts';

type Warning = Pick<VacuityWarning, 'property' | 'message'> & { readonly loc: Loc | undefined };

const NO_FAIR_BEHAVIOUR = 'no fair behaviour stays within the constraint, so it was never tested';

/** Everything that `--fail-on-vacuity` turns into an error. That includes the properties that hold because there is no fair behaviour. */
export function vacuityOf({ verdict, search }: Answer, subject: Subject): readonly Warning[] {
  if (verdict !== 'ok') return [];
  const unfair = [...new Set(search?.vacuous)].map((property) => ({
    property,
    message: NO_FAIR_BEHAVIOUR,
    loc: subject.definitionOf(property),
  }));
  return [...(search?.vacuity ?? []).map(inAlgorithm), ...unfair];
}

/** The user edits a PlusCal algorithm, and not its translation. */
function inAlgorithm(warning: VacuityWarning): VacuityWarning {
  const loc = algorithmPlaces(warning.loc.source)?.(warning.loc);
  return typeof loc === 'object' ? { ...warning, loc } : warning;
}

function vacuityLine({ property, message, loc }: Warning): string {
  return `${loc === undefined ? '' : `${formatLoc(loc)}: `}${property}: ${message}`;
}

/** One line for each warning. */
export function vacuityText(answer: Answer, subject: Subject, isFailure: boolean, colors: Colors): string {
  const label = isFailure ? colors.red('Error') : colors.yellow('Warning');
  return vacuityOf(answer, subject)
    .map((warning) => `${label} ${vacuityLine(warning)}`)
    .join('\n');
}

/** The sentence that qualifies the last line. It is empty if there is no warning. */
export function vacuityClaim({ search }: Answer): string {
  const warnings = search?.vacuity ?? [];
  if (warnings.length === 0) return '';
  const names = [...new Set(warnings.map(({ property }) => property))];
  return ` But ${names.join(', ')} may hold vacuously (${counted(warnings.length, 'warning')}).`;
}

export function vacuityDocument(warning: VacuityWarning): object {
  const { kind, property, message, loc } = inAlgorithm(warning);
  return { kind, property, message, file: loc.source.path, line: loc.line, col: loc.col };
}

export function vacuityFindings(suite: string, answer: Answer, subject: Subject, isFailure: boolean): readonly Finding[] {
  return vacuityOf(answer, subject).map(({ property, message, loc }) => {
    const name = `vacuity of ${property}${loc === undefined ? '' : ` at ${loc.line}:${loc.col}`}`;
    const places = [loc === undefined ? { file: subject.spec, line: 1 } : placeAt(loc)];
    return problemFinding({ suite, name, seconds: 0 }, isFailure ? 'failed' : 'noted', {
      rule: 'vacuity',
      message: `${property}: ${message}`,
      places,
    });
  });
}
