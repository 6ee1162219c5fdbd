/**
 * Replaces Node's timers, clocks and `Math.random` for the code that runs under a virtual clock.
 * All other code in the thread, such as the runner and the test framework, still reaches the
 * originals.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import promises from 'node:timers/promises';
import { nodeGlobal } from '../../support/index-node.ts';
import { typedAs } from '../compare/cast.ts';
import { type Clock, Timer } from './clock.ts';

/**
 * The first values of `Date.now()` and `performance.now()`. Neither is 0, which code often takes
 * for "never".
 */
const ORIGINS = { date: Date.UTC(2025, 0, 1), performance: 1_000_000 } as const;

const current: AsyncLocalStorage<Clock> = new AsyncLocalStorage();
/** The checks that need the replacements. Tests may run several at once. */
const users: Set<object> = new Set();
const restorers: (() => void)[] = [];

/**
 * Runs code, and all that it starts, under a clock. The globals stay replaced until
 * `releaseGlobals(user)`.
 */
export function withClock<T>(user: object, clock: Clock, code: () => T): T {
  if (users.size === 0) replaceGlobals();
  users.add(user);
  return current.run(clock, code);
}

export function releaseGlobals(user: object): void {
  if (!users.delete(user) || users.size > 0) return;
  for (const restore of restorers.splice(0)) restore();
  syncBuiltinESMExports();
  current.disable();
}

function replaceGlobals(): void {
  const { clearTimeout } = globalThis;
  const clear = (clock: Clock, timer: Timer | number): void => {
    const own = timer instanceof Timer ? timer : clock.timers.get(timer);
    if (own === undefined) clearTimeout(typedAs<number>(timer));
    else own.close();
  };
  for (const owner of [globalThis, timers]) {
    replace(owner, 'setTimeout', starter(false));
    replace(owner, 'setInterval', starter(true));
    replace(owner, 'clearTimeout', clear);
    replace(owner, 'clearInterval', clear);
  }
  replace(promises, 'setTimeout', sleep);
  replace(AbortSignal, 'timeout', (clock, milliseconds: number) => {
    const controller = new AbortController();
    clock.set(
      () => controller.abort(new DOMException('The operation timed out', 'TimeoutError')),
      milliseconds,
    );
    return controller.signal;
  });
  // These methods are replaced in their objects, because modules keep `performance` or `Date` when
  // they load.
  replace(performance, 'now', (clock) => ORIGINS.performance + clock.now);
  replace(Date, 'now', (clock) => ORIGINS.date + Math.floor(clock.now));
  replace(globalThis, 'Date', () => String(new Date()), {
    construct: (real, args, made) =>
      Reflect.construct(real, args.length === 0 ? [Date.now()] : args, made),
  });
  const { prototype } = Date;
  const real = prototype.constructor;
  prototype.constructor = Date;
  restorers.push(() => Reflect.set(prototype, 'constructor', real));
  replace(process.hrtime, 'bigint', () => BigInt(Math.round(performance.now() * 1e6)));
  replace(process, 'hrtime', (_, [seconds, nanoseconds]: readonly [number, number] = [0, 0]) => {
    const elapsed = Math.round((performance.now() - seconds * 1e3) * 1e6) - nanoseconds;
    return [Math.floor(elapsed / 1e9), elapsed % 1e9];
  });
  replace(Math, 'random', (clock) => clock.random.below(2 ** 30) / 2 ** 30);
  syncBuiltinESMExports();
  if (nodeGlobal() !== globalThis) refuseRealTimers();
}

/**
 * Jest ignores `syncBuiltinESMExports`. A timer from a named import would never fire there, and so
 * hide a bug that the command finds.
 */
function refuseRealTimers(): void {
  const hook = createHook({
    init(_, type) {
      if (type !== 'Timeout' || current.getStore() === undefined) return;
      const error = new Error(
        "A real timer has started despite the virtual clock. This test runner's sandbox keeps named imports from node:timers, so use the global timers, or run `lockstep conform`",
      );
      // An error that is thrown here would end the process.
      void Promise.reject(error);
    },
  }).enable();
  restorers.push(() => hook.disable());
}

function replace(
  owner: object,
  name: string,
  fake: (clock: Clock, ...args: never[]) => unknown,
  traps?: ProxyHandler<() => void>,
): void {
  const real = Reflect.get(owner, name);
  const apply = (_: unknown, self: unknown, args: never[]): unknown => {
    const clock = current.getStore();
    if (clock === undefined) return Reflect.apply(real, self, args);
    clock.isUsed = true;
    return fake(clock, ...args);
  };
  Reflect.set(owner, name, new Proxy(real, { ...traps, apply }));
  restorers.push(() => Reflect.set(owner, name, real));
}

function starter(
  repeats: boolean,
): (clock: Clock, callback: () => void, milliseconds: unknown) => Timer {
  return (clock, callback, milliseconds, ...args) => {
    const timer: Timer = clock.set(
      () => Reflect.apply(callback, timer, args),
      Number(milliseconds),
      repeats,
    );
    return timer;
  };
}

function sleep(
  clock: Clock,
  milliseconds: number,
  value: unknown,
  { signal }: timers.TimerOptions = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const timer = clock.set(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    }, milliseconds);
    const abort = (): void => {
      timer.close();
      reject(
        Object.assign(new Error('The operation was aborted', { cause: signal?.reason }), {
          name: 'AbortError',
          code: 'ABORT_ERR',
        }),
      );
    };
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}
