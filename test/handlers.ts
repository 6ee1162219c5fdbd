import { typedAs } from '../conformance/runner/compare/cast.ts';
import type { Handlers } from '../conformance/runner/stateful/index.ts';

/** The handlers of a binding in which one function takes all of these actions. */
export function handlersFor<S, A extends { readonly type: string }>(
  types: readonly A['type'][],
  handler: (system: S, action: A) => unknown,
): Handlers<S, A> {
  return typedAs(Object.fromEntries(types.map((type) => [type, handler])));
}
