/** Compares the virtual clock's replacements with what the running Node exports. */
import { AsyncLocalStorage } from 'node:async_hooks';
import os from 'node:os';
import timers from 'node:timers';
import promises from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Clock, Timer } from '../../../../conformance/runner/stateful/time/clock.ts';
import {
  releaseGlobals,
  withClock,
} from '../../../../conformance/runner/stateful/time/clock-globals.ts';
import { rounds } from '../../../../conformance/runner/stateful/time/clock-promises.ts';

function virtually<T>(code: () => T, clock = new Clock()): T {
  try {
    return withClock(clock, clock, code);
  } finally {
    releaseGlobals(clock);
  }
}

/** The functions and getters of an object and of its class. */
function membersOf(owner: object): Map<string, unknown> {
  const prototype = Object.getPrototypeOf(owner);
  const isPlain = Object.getPrototypeOf(prototype) === null;
  const all = {
    ...(isPlain ? {} : Object.getOwnPropertyDescriptors(prototype)),
    ...Object.getOwnPropertyDescriptors(owner),
  };
  return new Map(
    Object.entries(all)
      .filter(
        ([name, { value, get }]) => name !== 'constructor' && typeof (get ?? value) === 'function',
      )
      .map(([name, { value, get }]) => [name, get ?? value]),
  );
}

/** The members that stay real, by the reason. */
const LEFT_ALONE = {
  'it has no delay, and the runner waits for it': ['setImmediate', 'clearImmediate', 'yield'],
  'it is deprecated, and its timer is reported as real': [
    'active',
    '_unrefActive',
    'enroll',
    'unenroll',
  ],
  'it profiles the real process': ['eventLoopUtilization', 'timerify', 'toJSON'],
  'it reads no clock': [
    'promises',
    'clearMarks',
    'clearMeasures',
    'clearResourceTimings',
    'getEntries',
    'getEntriesByName',
    'getEntriesByType',
    'markResourceTiming',
    'setResourceTimingBufferSize',
    'onresourcetimingbufferfull',
  ],
};

const ALL = /./;
const ABOUT_TIME = /time|interval|immediate|now|clock|sleep|schedul|^date/i;
const OWNERS: [string, object, RegExp][] = [
  ['node:timers', timers, ALL],
  ['node:timers/promises', promises, ALL],
  ['scheduler', promises.scheduler, ALL],
  ['performance', performance, ALL],
  ['globalThis', globalThis, ABOUT_TIME],
  ['process', process, ABOUT_TIME],
  ['node:os', os, ABOUT_TIME],
  ['AbortSignal', AbortSignal, ABOUT_TIME],
  ['Date', Date, ABOUT_TIME],
];

test.each(OWNERS)(
  'each timer and clock of %s is replaced and restored, or is left alone for a reason',
  (_, owner, pattern) => {
    const excused = Object.values(LEFT_ALONE).flat();
    const real = membersOf(owner);
    const names = [...real.keys()].filter((name) => pattern.test(name) && !excused.includes(name));
    const realIn = (members: Map<string, unknown>) =>
      names.filter((name) => members.get(name) === real.get(name));
    expect(names).not.toEqual([]);
    expect(realIn(virtually(() => membersOf(owner)))).toEqual([]);
    expect(realIn(membersOf(owner))).toEqual(names);
  },
);

test("a virtual timer has each method of Node's timers", () => {
  const real = setTimeout(() => {});
  clearTimeout(real);
  const missing = Reflect.ownKeys(Object.getPrototypeOf(real)).filter(
    (name) => !(name in Timer.prototype),
  );
  expect(missing).toEqual([Symbol.for('nodejs.util.inspect.custom')]);
});

test('a virtual timer runs in the async context in which it was set', () => {
  const clock = new Clock();
  const request = new AsyncLocalStorage<string>();
  const seen: unknown[] = [];
  request.run('first', () => clock.set(() => seen.push(request.getStore()), 0));
  while (clock.step());
  expect(seen).toEqual(['first']);
});

test('performance.timeOrigin agrees with Date', () => {
  expect(virtually(() => performance.timeOrigin + performance.now() - Date.now())).toBe(0);
});

test('a function that is given a time keeps it, and does not use the clock', () => {
  const clock = new Clock();
  const times = () => [
    new Intl.DateTimeFormat().format(0),
    new Intl.DateTimeFormat().formatToParts(0),
    performance.mark('given', { startTime: 7 }).startTime,
    performance.measure('given', undefined, 'given').duration,
    performance.measure('given', { start: 1, duration: 2 }).duration,
    performance.measure('given', { start: 1, end: 5 }).duration,
  ];
  expect(virtually(times, clock)).toEqual(times());
  expect(clock.isUsed).toBe(false);
});

test.each(['abort', 'return'])(
  'a promised interval keeps the missed rounds, and stops its timer at %s',
  async (end) => {
    const clock = new Clock();
    const controller = new AbortController();
    const iterator = rounds(clock, 10, 'tick', controller);
    const first = iterator.next();
    void clock.advance(20);
    while (clock.step());
    if (end === 'abort') controller.abort();
    expect([(await first).value, (await iterator.next()).value]).toEqual(['tick', 'tick']);
    if (end === 'abort') await expect(iterator.next()).rejects.toMatchObject({ code: 'ABORT_ERR' });
    else await iterator.return(undefined);
    expect(clock.timers.size).toBe(0);
  },
);
