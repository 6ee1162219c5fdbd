import { pureBinding } from 'lockstep-consensus/conformance';
import type { Constants } from './events.ts';
import { type Event, empty, reduce, type State } from './warehouse.ts';

export const binding = pureBinding<State, Event, Constants>({
  spec: 'Warehouse.tla',
  init: ({ Order, Item }) => empty(Order, Item),
  handlers: {
    Restock: (s, { i }, c) => reduce(s, { type: 'Restock', i: `${i}` }, c.Capacity),
    Reserve: (s, { o, i }, c) => reduce(s, { type: 'Reserve', o: `${o}`, i: `${i}` }, c.Capacity),
    Cancel: (s, { o }, c) => reduce(s, { type: 'Cancel', o: `${o}` }, c.Capacity),
    Pay: (s, { o }, c) => reduce(s, { type: 'Pay', o: `${o}` }, c.Capacity),
    Ship: (s, _, c) => reduce(s, { type: 'Ship' }, c.Capacity),
  },
});
