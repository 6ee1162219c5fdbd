/**
 * Connects src/ring.ts to spec/BoundedQueue.tla. The specification's sequence is the content of the
 * ring, in order.
 */
import { liveBinding } from 'lockstep-consensus/live';
import { Ring } from './src/ring.ts';
import { SPEC } from './types.ts';

/** The ring, and the producers and the consumer that use it. */
interface System {
  readonly ring: Ring<{ readonly from: string; readonly number: number }>;
  /** The number of items that each producer has. */
  readonly count: number;
  readonly sent: Map<string, number>;
  readonly received: Map<string, number>;
}

function produce({ ring, count, sent }: System, from: string): void {
  const number = (sent.get(from) ?? 0) + 1;
  if (number <= count && ring.put({ from, number })) sent.set(from, number);
}

function consume({ ring, received }: System): void {
  const item = ring.take();
  if (item !== undefined) received.set(item.from, item.number);
}

export const boundedQueue = liveBinding(SPEC, {
  protocol: 'bounded-queue',
  spec: 'spec/BoundedQueue.tla',
  models: [
    { name: 'small', config: 'BoundedQueue_small.cfg', size: 'small' },
    { name: 'default', config: 'BoundedQueue.cfg', size: 'default' },
  ],
  create: ({ Producer, Capacity, Count }): System => ({
    ring: new Ring(Capacity),
    count: Count,
    sent: new Map(Producer.map((p) => [p, 0])),
    received: new Map(Producer.map((p) => [p, 0])),
  }),
  // An action that is not enabled must change nothing.
  handlers: {
    Put: (system, { p }) => produce(system, p),
    Take: consume,
  },
  read: ({ ring, sent, received }) => ({ queue: ring.items(), sent, received }),
  source: 'src/ring.ts',
});
