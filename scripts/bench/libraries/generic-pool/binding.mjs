import { liveBinding } from 'lockstep-consensus/live';
import { acquire, create, finishCreation, read, shutDown } from './system.mjs';

export const binding = liveBinding({
  spec: 'Pool.tla',
  create,
  handlers: {
    Acquire: (s, _, world) => (s.lent.length + s.waiting < s.clients ? acquire(s) : world.skip()),
    Created: (s, _, world) => (s.creating.length > 0 ? finishCreation(s) : world.skip()),
    Release: ({ pool, lent }, _, world) =>
      lent.length > 0 ? pool.release(lent.shift()) : world.skip(),
    Destroy: ({ pool, lent }, _, world) =>
      lent.length > 0 ? pool.destroy(lent.shift()) : world.skip(),
    Shutdown: (s, _, world) => (s.phase === 'open' ? shutDown(s) : world.skip()),
  },
  read,
});
