/** Lets the tests beyond a binding's own models see the states of a `pureBinding`. */
import { asGiven } from '../../../src/core/assert.ts';
import type { Tagged } from '../../../src/core/index.ts';
import type { AnyBinding, Binding } from '../../index.ts';

/** The general form of a binding, whose states the caller knows to be `S`. */
export function opened<S, A extends Tagged = Tagged>(binding: AnyBinding): Binding<S, A> {
  return binding.open((general) => asGiven(general));
}
