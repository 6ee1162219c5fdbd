/** The actions that follow a crash, and how many steps may be missing before each. */
import { usageError } from '../../checker/index.ts';
import { suggestion } from '../compare/binding-problem.ts';
import { isFields } from '../stateful/contract/contract.ts';
import type { Actions } from './actions.ts';

/** A specification may define this record, in place of the option. */
const DEFINITION = 'UnloggedBefore';

export class Restarts {
  /** Has only positive limits. */
  readonly limits: ReadonlyMap<string, number>;

  /** @throws TlaError `usage` */
  constructor(actions: Actions, given: ReadonlyMap<string, number> = new Map()) {
    const all = new Map([...declaredLimits(actions), ...given]);
    const names = [...actions.signatures.keys()];
    for (const action of all.keys())
      if (!names.includes(action))
        throw usageError(
          `${given.has(action) ? '--unlogged' : DEFINITION}: ${action} is not an action${suggestion(action, names)}`,
        );
    this.limits = new Map([...all].filter(([, steps]) => steps > 0));
  }

  /** The most steps that may be missing before an action. It is 0 unless that is a restart. */
  limitBefore(action: string | undefined): number {
    return this.limits.get(action ?? '') ?? 0;
  }
}

function declaredLimits(actions: Actions): readonly (readonly [string, number])[] {
  const declared = actions.constant(DEFINITION);
  if (declared === undefined) return [];
  const limits = Object.entries(isFields(declared) ? declared : {});
  if (limits.length === 0 || limits.some(([, n]) => typeof n !== 'number'))
    throw usageError(`${DEFINITION} must be a record such as [Restart |-> 1]`);
  return limits.map(([action, n]) => [action, Number(n)]);
}
