/** Judges the rows of a run together, because one model may test what another leaves out. */
import { coverersOf, type Evidence, type ModelGap, settled } from '../../runner/index.ts';
import { groupBy } from '../../support/index.ts';
import { NO_VIOLATION, type Row } from './folder-job.ts';

/**
 * Keeps only the gaps that a run can judge. A model that has failed has none, and might have closed
 * gaps of the other models of its module. The run fails anyway.
 * @param isShare whether other machines check the other models, so that `merge` has to decide
 */
export function withDecidableGaps(rows: readonly Row[], isShare: boolean): readonly Row[] {
  const failed = groupBy(
    rows.filter(({ problem }) => problem !== undefined),
    ({ spec }) => spec,
  );
  return rows.map((row) => {
    const isDecidable = ({ of, closing, isAccepted }: ModelGap): boolean => {
      if (row.problem !== undefined) return false;
      if (closing === undefined || isAccepted) return true;
      // Only a model that holds can test a property for another one.
      const mightClose = ({ status }: Row): boolean => of !== 'vacuous' || status === 'incomplete';
      return !isShare && failed.get(row.spec)?.some(mightClose) !== true;
    };
    return { ...row, gaps: row.gaps?.filter(isDecidable) };
  });
}

/**
 * @param siblings the evidence of the models that the run has left out
 * @param failsOnVacuity whether every vacuity warning that remains fails its model
 */
export function judgedRows(
  rows: readonly Row[],
  siblings: readonly Evidence[],
  failsOnVacuity: boolean,
): readonly Row[] {
  const coverers = coverersOf([...rows.flatMap(({ evidence }) => evidence ?? []), ...siblings]);
  const reported = new Set<string>();
  // One comment accepts an action for all models, so only the first model reports it.
  const isNew = ({ of, closing }: ModelGap): boolean => {
    if (of !== 'untaken') return true;
    const id = String(closing?.ids);
    if (reported.has(id)) return false;
    reported.add(id);
    return true;
  };
  return rows.map((row) => {
    const { gaps } = settled(row.gaps ?? [], coverers);
    const own = { ...row, gaps: gaps.filter(isNew) };
    return withGaps(withVacuity(own, coverers.covering, failsOnVacuity));
  });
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
