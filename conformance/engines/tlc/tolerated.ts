/** Finds what TLC has tolerated in a run that passed, although the embedded engine refuses it. */
import {
  checkModel,
  type Loc,
  type Model,
  OUTSIDE_DOMAIN,
  orUndefined,
  refuseOutsideDomain,
  TlaError,
} from '../../checker/index.ts';
import { answerOf } from '../embedded/answer.ts';
import type { Answer } from '../engine.ts';

type Refusal = Pick<Answer, 'error' | 'trace'>;

/** TLC only warns of an EXCEPT outside the domain. @param places the locations of these warnings */
export function outsideDomainIn(model: Model, places: readonly Loc[]): Refusal | undefined {
  try {
    for (const loc of places)
      refuseOutsideDomain(model, `${OUTSIDE_DOMAIN}, as its key is not in the domain`, loc);
    return undefined;
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return { error, trace: undefined };
  }
}

/** The embedded engine tests a SYMMETRY while it searches this many states. */
const MAX_STATES = 10_000;

/** TLC trusts a SYMMETRY, so the start of a search by the embedded engine tests it. */
export function falseSymmetryIn(model: Model): Refusal | undefined {
  if (model.symmetry === undefined) return undefined;
  const safety = { ...model, liveness: [], postconditions: [] };
  const options = { maxStates: MAX_STATES, checkDeadlock: false, audit: 'off' } as const;
  const result = orUndefined(() => checkModel(safety, options));
  return result?.error?.errorClass === 'config' ? answerOf(result, safety) : undefined;
}
