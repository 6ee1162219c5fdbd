/** Implements Warehouse.tla as a reducer, which returns its input if it ignores the event. */

export interface State {
  readonly stock: Readonly<Record<string, number>>;
  readonly orders: Readonly<Record<string, { readonly status: string; readonly item: string }>>;
  readonly queue: readonly string[];
}

export type Event =
  | { readonly type: 'Restock'; readonly i: string }
  | { readonly type: 'Reserve'; readonly o: string; readonly i: string }
  | { readonly type: 'Cancel' | 'Pay'; readonly o: string }
  | { readonly type: 'Ship' };

const FREE = { status: 'free', item: 'none' };

export function empty(orders: readonly string[], items: readonly string[]): State {
  return {
    stock: Object.fromEntries(items.map((item) => [item, 0])),
    orders: Object.fromEntries(orders.map((order) => [order, FREE])),
    queue: [],
  };
}

export function reduce(s: State, event: Event, capacity: number): State {
  switch (event.type) {
    case 'Restock':
      return (s.stock[event.i] ?? 0) < capacity ? restocked(s, event.i, 1) : s;
    case 'Reserve': {
      if (s.orders[event.o]?.status !== 'free') return s;
      const held = Object.values(s.orders).filter(({ item }) => item === event.i).length;
      if (held >= (s.stock[event.i] ?? 0)) return s;
      return { ...s, orders: { ...s.orders, [event.o]: { status: 'reserved', item: event.i } } };
    }
    case 'Cancel':
      if (s.orders[event.o]?.status !== 'reserved') return s;
      return { ...s, orders: { ...s.orders, [event.o]: FREE } };
    case 'Pay': {
      const order = s.orders[event.o];
      if (order?.status !== 'reserved') return s;
      const orders = { ...s.orders, [event.o]: { ...order, status: 'paid' } };
      return { ...s, orders, queue: [...s.queue, event.o] };
    }
    case 'Ship': {
      const [first, ...queue] = s.queue;
      if (first === undefined) return s;
      const { item } = s.orders[first] ?? FREE;
      return restocked({ ...s, orders: { ...s.orders, [first]: FREE }, queue }, item, -1);
    }
  }
}

function restocked(s: State, item: string, change: number): State {
  return { ...s, stock: { ...s.stock, [item]: (s.stock[item] ?? 0) + change } };
}
