import { liveBinding } from 'lockstep-consensus/live';
import { create, read, TICK_MS } from './system.mjs';

export const binding = liveBinding({
  spec: 'Lru.tla',
  create,
  handlers: {
    Set: (cache, { k }) => cache.set(k, 1),
    Get: (cache, { k }) => cache.get(k),
    Delete: (cache, { k }) => cache.delete(k),
    Tick: (_cache, _, world) => world.advance(TICK_MS),
  },
  read,
  omit: ['left'],
});
