import { pureBinding } from 'lockstep-consensus/conformance';
import { type Constants, eventsOf } from './events.ts';
import { type Event, empty, reduce, type State } from './warehouse.ts';

export const binding = pureBinding<State, Event, Constants>({
  spec: 'Warehouse.tla',
  init: ({ Order, Item }) => empty(Order, Item),
  step: (s, event, { Capacity }) => reduce(s, event, Capacity),
  events: (_, constants) => eventsOf(constants),
});
