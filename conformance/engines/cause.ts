/** Lets the embedded checker explain a violation, whichever engine has found it. */
import { blockedActions, type Model, reasonsOf } from '../checker/index.ts';
import type { Answer } from './engine.ts';

export type Cause = Pick<Answer, 'reasons' | 'blocked'>;

/** @param states the values of the model's variables along the counterexample */
export function causeOf(
  model: Model,
  { verdict, property, error }: Pick<Answer, 'verdict' | 'property' | 'error'>,
  states: readonly (readonly number[])[],
): Cause {
  const last = states.at(-1);
  if (verdict === 'deadlock' && last !== undefined) {
    const blocked = blockedActions(model, last, states.length);
    return blocked.length === 0 ? {} : { blocked };
  }

  const reasons = reasonsOf(model, { verdict, property, error, states });
  return reasons.length === 0 ? {} : { reasons };
}
