import { Mutex } from 'async-mutex';
import { liveBinding } from 'lockstep-consensus/live';

export const binding = liveBinding({
  spec: 'Mutex.tla',
  create: ({ Client }, world) => ({
    mutex: new Mutex(),
    calls: world.calls(Client, { pending: 'queued', resolved: 'holding', rejected: 'idle' }),
  }),
  handlers: {
    Acquire: ({ mutex, calls }, { c }) => calls.start(c, () => mutex.acquire()),
    Release: ({ calls }, { c }) => calls.take(c)?.(),
    WaitForUnlock: ({ mutex, calls }, { c }) =>
      calls.start(c, () => mutex.waitForUnlock(), { pending: 'watching', resolved: 'idle' }),
    Cancel: ({ mutex }) => mutex.cancel(),
  },
  read: ({ calls }) => ({ pc: calls.status }),
  omit: ['queue'],
});
