/** Compares the result of a call with the variable that `returns` names. */
import { NONE } from '../../../checker/index.ts';
import type { Returns } from '../contract/returns.ts';
import type { Values } from '../values/values.ts';
import type { ResultTest, State } from './steps.ts';

/** @param position the position of the variable in a state */
export function resultTest({ variable }: Returns, position: number, values: Values): ResultTest {
  const { heap } = values;
  const fields = variable.split('.').slice(1);
  const valueIn = (state: State): number =>
    fields.reduce(
      (whole, name) =>
        whole !== NONE && heap.isFn(whole) ? heap.applyOr(whole, heap.str(name)) : NONE,
      state[position] ?? NONE,
    );
  return ({ result, keepsResult }, before, after) => {
    const value = valueIn(after);
    return result === undefined
      ? keepsResult !== true || value === valueIn(before)
      : value !== NONE && values.fits(result, value);
  };
}
