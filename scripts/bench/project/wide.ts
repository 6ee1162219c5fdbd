import { anyBinding, asNames, asNumber } from 'lockstep-consensus/conformance';
import { eventsOf, forEachAction } from './events.ts';
import { type Event, empty, reduce, type State } from './warehouse.ts';

export const binding = anyBinding<State, Event, keyof State>({
  protocol: 'warehouse',
  spec: 'Warehouse.tla',
  models: [{ name: 'default', config: 'Warehouse.cfg', size: 'default' }],
  wide: { models: [{ name: 'wide', config: 'Warehouse.cfg' }] },
  code(constant) {
    const Order = asNames(constant('Order'));
    const Item = asNames(constant('Item'));
    const Capacity = asNumber(constant('Capacity'));
    const events = eventsOf({ Order, Item, Capacity });
    return {
      init: () => [empty(Order, Item)],
      actions: () => events,
      next(s, event) {
        const next = reduce(s, event, Capacity);
        return next === s ? undefined : next;
      },
    };
  },
  refinement: (t) => ({
    variables: {
      stock: (s) => t.map(Object.entries(s.stock).map(([i, n]) => [t.model(i), t.int(n)])),
      orders: (s) =>
        t.map(
          Object.entries(s.orders).map(([o, { status, item }]) => [
            t.model(o),
            t.record({
              status: t.str(status),
              item: item === 'none' ? t.str(item) : t.model(item),
            }),
          ]),
        ),
      queue: (s) => t.seq(s.queue.map(t.model)),
    },
    actions: forEachAction(({ type, ...parameters }: Event) => [
      { name: type, parameters: Object.values<string>(parameters).map(t.model) },
    ]),
  }),
  source: () => ({ file: 'warehouse.ts', name: 'reduce' }),
});
