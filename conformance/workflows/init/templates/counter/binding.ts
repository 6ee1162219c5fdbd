/** Joins src/counter.ts and spec/Counter.tla. */
import { anyBinding, asNumber, asNumbers } from 'lockstep-consensus/conformance';
import { Add, type Counter, empty, Remove } from './src/counter.ts';

/** Everything that can happen to the counter. */
type Action = { readonly type: 'Add'; readonly k: number } | { readonly type: 'Remove' };

export const counter = anyBinding<Counter, Action, 'count'>({
  protocol: 'counter',
  spec: 'spec/Counter.tla',
  models: [{ name: 'default', config: 'Counter.cfg', size: 'default' }],

  // The code as a system that takes steps. `constant` reads the bounds of the model from
  // Counter.cfg.
  code: (constant) => {
    const limit = asNumber(constant('Limit'));
    const amounts = asNumbers(constant('Amount'));
    return {
      init: () => [empty],
      actions: () => [...amounts.map((k) => ({ type: 'Add', k }) as const), { type: 'Remove' }],
      next: (s, a) => (a.type === 'Add' ? Add(limit, s, a.k) : Remove(s)),
    };
  },

  // The value of each variable of the specification in a state of the code, and the step of the
  // specification for each action.
  refinement: (t) => ({
    variables: { count: (s) => t.int(s.count) },
    actions: {
      Add: (a) => [{ name: 'Add', parameters: [t.int(a.k)] }],
      Remove: () => [{ name: 'Remove', parameters: [] }],
    },
  }),

  // The place that a report names.
  source: (name) => ({ file: 'src/counter.ts', name }),
});
