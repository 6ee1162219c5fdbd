import { traceBinding } from 'lockstep-consensus/live';
import { forEachAction } from './events.ts';
import { type Event, reduce, type State } from './warehouse.ts';

export const binding = traceBinding<{ state: State }, Event, State>({
  create: ({ stock, orders, queue }) => ({ state: { stock, orders, queue } }),
  parameters: { Restock: ['i'], Reserve: ['o', 'i'], Cancel: ['o'], Pay: ['o'] },
  // A trace has only enabled steps, so the capacity does not matter.
  handlers: forEachAction((store: { state: State }, event: Event) => {
    store.state = reduce(store.state, event, Number.POSITIVE_INFINITY);
  }),
  read: ({ state }) => ({ ...state }),
});
