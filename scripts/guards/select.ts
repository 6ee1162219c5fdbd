/** Selects the mutants that test guards, and explains the ones that fail. */

import type { GeneratedMutant } from '../../conformance/mutation/code/generate.ts';
import type { KnownMutants } from '../../conformance/mutation/fault-list.ts';

/** The properties and the validation of outside data are not actions. */
const WITHOUT_ACTIONS = /\/(invariants|progress|decode)\.ts$/;

/**
 * Returns the ids of the mutants that delete a guard or an operand, except for the ones that
 * known.ts explains.
 */
export function guardsOf(
  mutants: readonly GeneratedMutant[],
  { equivalent = [], surviving = [] }: KnownMutants,
): readonly string[] {
  const explained = new Set([...equivalent, ...surviving].map(({ id }) => id));
  return mutants
    .filter(
      ({ id, file }) =>
        /-no-(guard|operand)-\w+$/.test(id) && !WITHOUT_ACTIONS.test(file) && !explained.has(id),
    )
    .map(({ id }) => id);
}

/**
 * The fields of `mutate --generated --json` that the check reads. Mutants of functions that no
 * model runs are not listed.
 */
export interface MutateResult {
  readonly mutants: readonly {
    readonly id: string;
    readonly title: string;
    readonly file: string;
    readonly line: number;
    readonly verdict: string;
    readonly message: string | null;
  }[];
}

/** Returns a message for each mutant that was not killed, by id. */
export function failuresOf({ mutants }: MutateResult): ReadonlyMap<string, string> {
  const failed = mutants.filter(({ verdict }) => verdict !== 'killed');
  return new Map(
    failed.map(({ id, title, file, line, verdict, message }) => {
      const problem =
        verdict === 'survived'
          ? `No default model notices this. Either the specification lacks the guard, or no model triggers it. Delete the guard, add a model, or explain ${id} in known.ts.`
          : `The mutant ${id} is undecided: ${message}`;
      return [id, `${file}:${line}: ${title}\n  ${problem}`];
    }),
  );
}
