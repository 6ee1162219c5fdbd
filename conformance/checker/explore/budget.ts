/** Limits the work of a search without a clock, so that it ends alike on every machine. */
import type { TlaError } from '../common/errors.ts';
import type { Budget } from '../compile/generator/gen.ts';

/** The count starts again after the error, because the checker then rebuilds the path to it. */
export function budgetOf(loopRounds: number, error: TlaError): Budget {
  let rounds = 0;
  return {
    spend() {
      rounds += 1;
      if (rounds % loopRounds === 0) throw error;
    },
  };
}
