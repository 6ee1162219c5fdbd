/** Joins src/ring.ts and spec/BoundedQueue.tla: the specification's sequence is the content of the ring, in order. */
import { anyBinding, asNames, asNumber } from 'lockstep-consensus/conformance';
import { emptyRing, itemsOf, put, type Ring, take } from './src/ring.ts';

interface Item {
  readonly from: string;
  readonly number: number;
}

/** The queue and its users. The check is about the ring; everything else only uses it. */
interface System {
  readonly ring: Ring<Item>;
  readonly sent: Readonly<Record<string, number>>;
  readonly received: Readonly<Record<string, number>>;
}

type Action = { readonly type: 'Put'; readonly p: string } | { readonly type: 'Take' };

function next(count: number, s: System, a: Action): System | undefined {
  if (a.type === 'Take') {
    const taken = take(s.ring);
    if (taken === undefined) return undefined;
    const { item, rest } = taken;
    return { ...s, ring: rest, received: { ...s.received, [item.from]: item.number } };
  }
  const number = (s.sent[a.p] ?? 0) + 1;
  if (number > count) return undefined;
  const ring = put(s.ring, { from: a.p, number });
  return ring === undefined ? undefined : { ...s, ring, sent: { ...s.sent, [a.p]: number } };
}

export const boundedQueue = anyBinding<System, Action, 'queue' | 'sent' | 'received'>({
  protocol: 'bounded-queue',
  spec: 'spec/BoundedQueue.tla',
  models: [
    { name: 'small', config: 'BoundedQueue_small.cfg', size: 'small' },
    { name: 'default', config: 'BoundedQueue.cfg', size: 'default' },
  ],
  code: (constant) => {
    const producers = asNames(constant('Producer'));
    const count = asNumber(constant('Count'));
    const zero = Object.fromEntries(producers.map((p) => [p, 0]));
    return {
      init: () => [{ ring: emptyRing(asNumber(constant('Capacity'))), sent: zero, received: zero }],
      actions: () => [...producers.map((p) => ({ type: 'Put', p }) as const), { type: 'Take' }],
      next: (s, a) => next(count, s, a),
    };
  },
  refinement: (t, constant) => {
    const producers = asNames(constant('Producer'));
    return {
      variables: {
        queue: (s) => t.seq(itemsOf(s.ring).map((i) => t.record({ from: t.model(i.from), number: t.int(i.number) }))),
        sent: (s) => t.fn(producers, (p) => t.int(s.sent[p] ?? 0)),
        received: (s) => t.fn(producers, (p) => t.int(s.received[p] ?? 0)),
      },
      actions: {
        Put: (a) => [{ name: 'Put', parameters: [t.model(a.p)] }],
        Take: () => [{ name: 'Take', parameters: [] }],
      },
    };
  },
  source: (name) => ({ file: 'src/ring.ts', name: name.toLowerCase() }),
});
