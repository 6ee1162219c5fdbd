/** Joins src/counter.ts and spec/Counter.tla. */
import { pureBinding } from 'lockstep-consensus/conformance';
import { Add, empty, Remove } from './src/counter.ts';
import { SPEC } from './types.ts';

export const counter = pureBinding(SPEC, {
  protocol: 'counter',
  spec: 'spec/Counter.tla',
  init: () => empty,
  // Lockstep calls each handler with every choice of its parameters, in every state.
  handlers: {
    Add: (s, { k }, { Limit }) => Add(Limit, s, k),
    Remove: (s) => Remove(s),
  },
  // The file that a report names.
  source: 'src/counter.ts',
});
