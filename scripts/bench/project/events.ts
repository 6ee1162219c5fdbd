/** What the bindings of the warehouse share. */
import type { Event } from './warehouse.ts';

export interface Constants {
  readonly Order: readonly string[];
  readonly Item: readonly string[];
  readonly Capacity: number;
}

export function eventsOf({ Order, Item }: Constants): Event[] {
  return [
    ...Item.map((i): Event => ({ type: 'Restock', i })),
    ...Order.flatMap((o): Event[] => [
      ...Item.map((i): Event => ({ type: 'Reserve', o, i })),
      { type: 'Cancel', o },
      { type: 'Pay', o },
    ]),
    { type: 'Ship' },
  ];
}

export function forEachAction<H>(handler: H): Record<Event['type'], H> {
  return { Restock: handler, Reserve: handler, Cancel: handler, Pay: handler, Ship: handler };
}
