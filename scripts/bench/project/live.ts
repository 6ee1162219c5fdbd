import { liveBinding } from 'lockstep-consensus/live';
import { type Constants, forEachAction } from './events.ts';
import { type Event, empty, reduce, type State } from './warehouse.ts';

interface Store {
  state: State;
  readonly capacity: number;
}

export const binding = liveBinding<Store, Event, Constants>({
  spec: 'Warehouse.tla',
  create: ({ Order, Item, Capacity }) => ({ state: empty(Order, Item), capacity: Capacity }),
  handlers: forEachAction((store: Store, event: Event) => {
    store.state = reduce(store.state, event, store.capacity);
  }),
  read: ({ state }) => ({ ...state }),
});
