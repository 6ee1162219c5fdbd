/** The warehouse as a replicated state machine, for `lockstep simulate`. */
import { eventsOf } from './events.ts';
import { type Event, empty, reduce, type State } from './warehouse.ts';

const constants = { Order: ['o1', 'o2', 'o3'], Item: ['i1', 'i2'], Capacity: 5 };
const events = eventsOf(constants);

export const machine = {
  initial: empty(constants.Order, constants.Item),
  apply: (s: State, event: Event) => ({ state: reduce(s, event, constants.Capacity) }),
};

export const command = (random: () => number): Event | undefined =>
  events[Math.floor(random() * events.length)];
