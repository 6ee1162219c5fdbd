/**
 * Replaces Node's timers, clocks and `Math.random` for the code that runs under a virtual clock.
 * All other code in the thread, such as the runner and the test framework, still reaches the
 * originals.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import type { MarkOptions, MeasureOptions } from 'node:perf_hooks';
import timers from 'node:timers';
import promises from 'node:timers/promises';
import { nodeGlobal } from '../../../support/index-node.ts';
import { typedAs } from '../../compare/cast.ts';
import { type Clock, Timer } from './clock.ts';
import { rounds, sleep } from './clock-promises.ts';
import { type Around, Replacements } from './replacements.ts';

/**
 * The first values of `Date.now()` and `performance.now()`. Neither is 0, which code often takes
 * for "never".
 */
const ORIGINS = { date: Date.UTC(2025, 0, 1), performance: 1_000_000 } as const;

const current: AsyncLocalStorage<Clock> = new AsyncLocalStorage();
const replacements: Replacements = new Replacements(replaceGlobals);

/**
 * Runs code, and all that it starts, under a clock. The globals stay replaced until
 * `releaseGlobals(user)`.
 */
export function withClock<T>(user: object, clock: Clock, code: () => T): T {
  replacements.acquire(user);
  return current.run(clock, code);
}

export function releaseGlobals(user: object): void {
  replacements.release(user);
}

/** True if the calling code runs under a virtual clock. */
export function hasVirtualClock(): boolean {
  return current.getStore() !== undefined;
}

function replaceGlobals(): void {
  replaceTimers();
  replaceClocks();
  replaceDefaultTimes();
  replaceTemporal();
  replace(Math, 'random', (clock) => clock.random.below(2 ** 30) / 2 ** 30);
  syncBuiltinESMExports();
  replacements.onRelease(syncBuiltinESMExports);
  replacements.onRelease(() => current.disable());
  if (nodeGlobal() !== globalThis) refuseRealTimers();
}

function replaceTimers(): void {
  const { clearTimeout } = globalThis;
  const clear = (clock: Clock, timer: Timer | number | string): void => {
    const id = typeof timer === 'string' ? Number(timer) : timer;
    const own = id instanceof Timer ? id : clock.timers.get(id);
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
  replace(promises, 'setInterval', rounds);
  replace(
    promises.scheduler,
    'wait',
    (clock, milliseconds: number, options?: timers.TimerOptions) =>
      sleep(clock, milliseconds, undefined, options),
  );
  replace(AbortSignal, 'timeout', (clock, milliseconds: number) => {
    const controller = new AbortController();
    clock.set(
      () => controller.abort(new DOMException('The operation timed out', 'TimeoutError')),
      milliseconds,
    );
    return controller.signal;
  });
}

function replaceClocks(): void {
  // These methods are replaced in their objects, because modules keep `performance` or `Date` when
  // they load.
  replace(performance, 'now', (clock) => ORIGINS.performance + clock.now);
  replacements.getter(Object.getPrototypeOf(performance), 'timeOrigin', (real: number) =>
    hasVirtualClock() ? ORIGINS.date - ORIGINS.performance : real,
  );
  replace(Date, 'now', (clock) => ORIGINS.date + Math.floor(clock.now));
  replace(globalThis, 'Date', () => String(new Date()), {
    construct: (real, args, made) =>
      Reflect.construct(real, args.length === 0 ? [Date.now()] : args, made),
  });
  const { prototype } = Date;
  const real = prototype.constructor;
  prototype.constructor = Date;
  replacements.onRelease(() => Reflect.set(prototype, 'constructor', real));
  replace(process.hrtime, 'bigint', () => BigInt(Math.round(performance.now() * 1e6)));
  replace(process, 'hrtime', (_, [seconds, nanoseconds]: readonly [number, number] = [0, 0]) => {
    const elapsed = Math.round((performance.now() - seconds * 1e3) * 1e6) - nanoseconds;
    return [Math.floor(elapsed / 1e9), elapsed % 1e9];
  });
  for (const owner of [process, os]) replace(owner, 'uptime', () => performance.now() / 1e3);
}

/** These functions read the real clock unless they are given a time, so they get one. */
function replaceDefaultTimes(): void {
  const orNow = (date: unknown): unknown =>
    date === undefined && hasVirtualClock() ? Date.now() : date;
  const { prototype } = Intl.DateTimeFormat;
  replacements.getter(
    prototype,
    'format',
    (format: (date: unknown) => string) => (date: unknown) => format(orNow(date)),
  );
  adapt(prototype, 'formatToParts', (real, [date]) => real(orNow(date)));
  adapt(performance, 'mark', (real, args) => {
    const options: MarkOptions = args[1] ?? {};
    return real(args[0], { ...options, startTime: options.startTime ?? performance.now() });
  });
  adapt(performance, 'measure', (real, [name, from, endMark]) => {
    const options: MeasureOptions = typeof from === 'string' ? { start: from } : (from ?? {});
    const { start, duration, end = endMark } = options;
    if (end !== undefined || (start !== undefined && duration !== undefined))
      return real(name, from, endMark);
    return real(name, { detail: options.detail, start, end: performance.now() });
  });
}

/** The parts of `Temporal` that the clock needs. Node has it from version 26, in most builds. */
interface Temporal {
  readonly Now: { zonedDateTimeISO(zone: unknown): ZonedDateTime };
  readonly Instant: {
    fromEpochMilliseconds(time: number): { toZonedDateTimeISO(zone: unknown): ZonedDateTime };
  };
}

type ZonedDateTime = Record<'toPlainDateTime' | 'toPlainDate' | 'toPlainTime', () => unknown>;

function replaceTemporal(): void {
  const temporal: Temporal | undefined = Reflect.get(globalThis, 'Temporal');
  if (temporal === undefined) return;
  const { Now, Instant } = temporal;
  replace(Now, 'instant', () => Instant.fromEpochMilliseconds(Date.now()));
  // The real result supplies the time zone, which is the system's unless the caller names one.
  adapt(Now, 'zonedDateTimeISO', (real, args) =>
    Instant.fromEpochMilliseconds(Date.now()).toZonedDateTimeISO(real(...args)),
  );
  replace(Now, 'plainDateTimeISO', (_, zone) => Now.zonedDateTimeISO(zone).toPlainDateTime());
  replace(Now, 'plainDateISO', (_, zone) => Now.zonedDateTimeISO(zone).toPlainDate());
  replace(Now, 'plainTimeISO', (_, zone) => Now.zonedDateTimeISO(zone).toPlainTime());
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
  replacements.onRelease(() => hook.disable());
}

function replace(
  owner: object,
  name: string,
  fake: (clock: Clock, ...args: never[]) => unknown,
  traps?: ProxyHandler<() => void>,
): void {
  const around: Around = (real, args) => {
    const clock = current.getStore();
    if (clock === undefined) return real(...args);
    clock.isUsed = true;
    return fake(clock, ...args);
  };
  replacements.method(owner, name, around, traps);
}

/** Like `replace`, but `around` calls the original, and reads the time through a global. */
function adapt(owner: object, name: string, around: Around): void {
  replacements.method(owner, name, (real, args) =>
    hasVirtualClock() ? around(real, args) : real(...args),
  );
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
