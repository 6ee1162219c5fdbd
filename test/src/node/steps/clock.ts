/** Time and randomness for simulated processes. */
import timers from 'node:timers/promises';
import { Gzip } from 'node:zlib';
import { type Call, invoke, patch } from './patch.ts';

function startTimer({ owner, args: [f, delay, ...rest] }: Call, repeats: boolean): object {
  const timer: object = { ref: () => timer, unref: () => timer };
  const period = Math.max(1, Number(delay ?? 0));
  const fire = (): void => {
    if (!owner.held.has(timer)) return;
    if (repeats) owner.later(fire, period);
    else owner.held.delete(timer);
    invoke(f, rest);
  };
  owner.held.set(timer, { what: `a timer of ${delay} ms`, release: () => {} });
  owner.later(fire, period);
  return timer;
}

function compressInNoTime({ owner, args: [chunk, encoding, done], real }: Call): void {
  const work = new Promise<void>((resolve) => {
    real(chunk, encoding, (...results: readonly unknown[]) => {
      owner.system.background.delete(work);
      resolve();
      invoke(done, results);
    });
  });
  owner.system.background.add(work);
}

export function patchClock(): void {
  patch(globalThis, 'setTimeout', (call) => startTimer(call, false));
  patch(globalThis, 'setInterval', (call) => startTimer(call, true));
  for (const name of ['clearTimeout', 'clearInterval'])
    patch(globalThis, name, ({ owner, args }) => owner.held.delete(args[0]));
  patch(globalThis, 'setImmediate', ({ owner, args: [f, ...rest] }) =>
    owner.later(() => invoke(f, rest)),
  );
  patch(
    timers,
    'setTimeout',
    ({ args }) => new Promise((resolve) => setTimeout(resolve, Number(args[0]))),
  );
  patch(timers, 'setImmediate', () => new Promise((resolve) => setImmediate(resolve)));
  patch(performance, 'now', ({ owner }) => owner.system.now);
  patch(Date, 'now', ({ owner }) => 1e12 + Math.floor(owner.system.now));
  patch(Math, 'random', ({ owner }) => owner.system.random.below(2 ** 20) / 2 ** 20);
  // All of zlib's streams inherit from this prototype.
  patch(
    Object.getPrototypeOf(Object.getPrototypeOf(Gzip.prototype)),
    '_transform',
    compressInNoTime,
  );
}
