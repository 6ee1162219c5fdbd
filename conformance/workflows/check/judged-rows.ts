/** Judges the rows of a run together, because one model may test what another leaves out. */
import { NO_VIOLATION, type Row } from './folder-job.ts';

/** @param failsOnVacuity whether every vacuity warning that remains fails its model */
export function judgedRows(rows: readonly Row[], failsOnVacuity: boolean): readonly Row[] {
  const testers = new Map(
    rows.flatMap(({ config, testedParts = [] }) => testedParts.map((id) => [id, config] as const)),
  );
  return rows.map((row) => withGaps(withVacuity(row, testers, failsOnVacuity)));
}

/**
 * Sets aside the warnings about parts that another model tests.
 * @param testers a configuration for each tested part
 */
function withVacuity(row: Row, testers: ReadonlyMap<string, string>, isFailure: boolean): Row {
  const covered = row.warnings.filter(({ parts }) => parts?.every((id) => testers.has(id)));
  const testedElsewhere = covered.map(({ message, places, parts = [] }) => ({
    message,
    places,
    by: [...new Set(parts.flatMap((id) => testers.get(id) ?? []))],
  }));
  const left = row.warnings.filter(
    (warning) => !covered.includes(warning) && (isFailure || warning.isExpected !== true),
  );
  const problem =
    isFailure && row.status === 'passed' ? left.find(({ rule }) => rule === 'vacuity') : undefined;
  const judged = {
    ...row,
    testedElsewhere,
    gaps: row.gaps?.filter(
      ({ isAccepted, parts }) => isAccepted || !parts?.every((id) => testers.has(id)),
    ),
    warnings: left.filter((warning) => warning !== problem),
  };
  return problem === undefined ? judged : { ...judged, status: 'vacuous', problem };
}

/** A model with an open gap has not passed, and must not read as if it holds. */
function withGaps(row: Row): Row {
  const open = (row.gaps ?? []).filter(({ isAccepted }) => !isAccepted);
  if (row.status !== 'passed' || open.length === 0) return row;
  return {
    ...row,
    status: open.some(({ of }) => of === 'vacuous') ? 'vacuous' : 'incomplete',
    ...(row.found === 'holds' && { found: NO_VIOLATION }),
  };
}
