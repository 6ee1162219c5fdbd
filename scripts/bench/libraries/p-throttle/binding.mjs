import { liveBinding } from 'lockstep-consensus/live';
import { create, read, TICK_MS } from './system.mjs';

export const binding = liveBinding({
  spec: 'Throttle.tla',
  create,
  handlers: {
    Call: ({ call, backlog }, _, world) => (call.queueSize < backlog ? call() : world.skip()),
    Tick(s, _, world) {
      [s.before, s.now] = [s.now, 0];
      return world.advance(TICK_MS);
    },
  },
  read,
});
