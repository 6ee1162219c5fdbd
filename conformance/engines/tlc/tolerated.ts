/** Finds what TLC has tolerated in a run that passed, although the embedded engine refuses it. */
import {
  type Loc,
  type Model,
  OUTSIDE_DOMAIN,
  refuseOutsideDomain,
  TlaError,
} from '../../checker/index.ts';

/** TLC only warns of an EXCEPT outside the domain. @param places the locations of these warnings */
export function outsideDomainIn(model: Model, places: readonly Loc[]): TlaError | undefined {
  try {
    for (const loc of places)
      refuseOutsideDomain(model, `${OUTSIDE_DOMAIN}, as its key is not in the domain`, loc);
    return undefined;
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return error;
  }
}
