import { liveBinding } from 'lockstep-consensus/live';
import { type Constants, forEachAction } from './events.ts';
import { type Event, empty, reduce, type State } from './warehouse.ts';

interface Service {
  readonly row: { state: State };
  handle(event: Event): Promise<void>;
}

export const binding = liveBinding<Service, Event, Constants>({
  spec: 'Warehouse.tla',
  create({ Order, Item, Capacity }, world) {
    const row = { state: empty(Order, Item) };
    const db = world.wrap('db', {
      load: () => row.state,
      save(state: State) {
        row.state = state;
      },
    });
    // Each call waits for the one before it.
    let last: Promise<void> = Promise.resolve();
    const handle = (event: Event): Promise<void> => {
      last = last.then(async () => db.save(reduce(await db.load(), event, Capacity)));
      return last;
    };
    return { row, handle };
  },
  handlers: forEachAction((service: Service, event: Event) => service.handle(event)),
  read: ({ row }) => ({ ...row.state }),
});
