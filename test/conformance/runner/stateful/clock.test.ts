import { uptime } from 'node:os';
import { setInterval as every, scheduler, setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import type { World } from '../../../../conformance/runner/stateful/index.ts';
import { both, Counter, check, counter, module, project, step } from './support.ts';

const folder = project();
folder.write(
  module('Wait', "VARIABLE x\nInit == x = 0\nTick == x < 2 /\\ x' = x + 1\nNext == Tick"),
);

/**
 * The first tick calls `start`, and sets x to 1. The function that `start` returns must become true
 * in the second tick.
 */
function ticking(start: () => () => boolean) {
  return check(folder, {
    spec: 'Wait.tla',
    clock: 'virtual',
    timeout: 1e5,
    create: () => ({ ticks: 0, isDue: (): boolean => false }),
    actions: ({ ticks }) => (ticks < 2 ? [{ type: 'Tick' }] : []),
    handlers: {
      Tick(s, _, world) {
        if (s.ticks++ === 0) s.isDue = start();
        return world.advance(1000);
      },
    },
    read: ({ ticks, isDue }) => ({ x: isDue() ? 2 : Math.min(ticks, 1) }),
  });
}

const timer = (set: (ring: () => void, ms: number) => unknown) => (ms: number) => {
  const rung: true[] = [];
  set(() => rung.push(true), ms);
  return () => rung.length > 0;
};
const watch = (now: () => number) => (ms: number) => {
  const start = now();
  return () => now() - start >= ms;
};
const seconds = new Intl.DateTimeFormat('en', { second: 'numeric' });
const kept = { performance, Date, setTimeout, random: Math.random };

test.each([
  ['setTimeout', timer((ring, ms) => setTimeout(ring, ms).unref())],
  [
    'the second round of setInterval',
    timer((ring, ms) => setInterval((rounds: 0[]) => rounds.push(0) === 2 && ring(), ms / 2, [])),
  ],
  [
    'a refreshed timer',
    timer((ring, ms) => setTimeout((one) => one.refresh(), 500, setTimeout(ring, ms - 500))),
  ],
  [
    'a timer beside a cleared one',
    timer((ring, ms) => [clearTimeout(Number(setTimeout(ring))), setTimeout(ring, ms)]),
  ],
  [
    'two sleeps in a row',
    timer((ring, ms) => sleep(1500).then(() => promisify(setTimeout)(ms - 1500).then(ring))),
  ],
  [
    'an aborted sleep',
    timer((ring, ms) => sleep(1e6, 0, { signal: AbortSignal.timeout(ms) }).catch(ring)),
  ],
  ['scheduler.wait', timer((ring, ms) => scheduler.wait(ms).then(ring))],
  [
    'an aborted scheduler.wait',
    timer((ring, ms) => scheduler.wait(1e6, { signal: AbortSignal.timeout(ms) }).catch(ring)),
  ],
  [
    'the second round of a promised interval',
    timer(async (ring, ms) => {
      let rounds = 0;
      for await (const _ of every(ms / 2)) if (++rounds === 2) break;
      ring();
    }),
  ],
  [
    'an aborted promised interval',
    timer((ring, ms) =>
      every(1e6, 0, { signal: AbortSignal.timeout(ms) })
        .next()
        .catch(ring),
    ),
  ],
  [
    'a timer beside a disposed one',
    timer((ring, ms) => [setTimeout(ring)[Symbol.dispose](), setTimeout(ring, ms)]),
  ],
  [
    'a timer beside one that is cleared by a string',
    timer((ring, ms) => [clearTimeout(String(setTimeout(ring))), setTimeout(ring, ms)]),
  ],
  ['process.uptime', watch(() => process.uptime() * 1000)],
  ['os.uptime', watch(() => uptime() * 1000)],
  ['performance.mark', watch(() => performance.mark('now').startTime)],
  ['performance.measure', watch(() => performance.measure('so far').duration)],
  ["Intl's format", watch(() => Number(seconds.format()) * 1000)],
  ["Intl's formatToParts", watch(() => Number(seconds.formatToParts()[0]?.value) * 1000)],
  ['new Date', watch(() => Date.parse(new Date().toISOString()))],
  ['a Date kept at import', watch(() => kept.Date.now())],
  ['a performance kept at import', watch(() => kept.performance.now())],
  ['hrtime', watch(() => process.hrtime()[0] * 1000)],
  ['hrtime.bigint', watch(() => Number(process.hrtime.bigint()) / 1e6)],
])(
  'after 2,000 virtual milliseconds, a delay of 2,000 is over and one of 2,002 is not (%s)',
  async (_, start) => {
    expect((await ticking(() => start(2000))).claim).toMatch(
      /^TESTED .* the clock was virtual, so a bug .* may be missed/,
    );
    expect((await ticking(() => start(2002))).divergence?.path).toEqual(['Tick']);
  },
);

test('Math.random repeats in every replay, and the globals are restored after the check', async () => {
  const values = new Set<number>();
  await ticking(() => values.add(Math.random()).add(Math.random()) && watch(Date.now)(2000));
  expect(values.size).toBe(2);
  expect([Date, setTimeout, Math.random, new Date().constructor]).toEqual([
    kept.Date,
    kept.setTimeout,
    kept.random,
    kept.Date,
  ]);
});

test('a loop of timers without delay does not stop the virtual clock', async () => {
  const poll = (end: number, ring: () => void): unknown =>
    Date.now() < end ? setTimeout(poll, 0, end, ring) : ring();
  const start = timer((ring, ms) => setTimeout(poll, ms - 5, Date.now() + ms, ring));
  expect((await ticking(() => start(2000))).claim).toMatch(/^TESTED/);
});

test('a setTimeout that was kept at import is reported with a remedy', async () => {
  const { claim } = await ticking(() => kept.setTimeout(() => {}, 1e6) && watch(Date.now)(2000));
  expect(claim).toContain('import it inside `create`');
});

test('a call may wait for a later action, and its rejection is a finding in that action', async () => {
  const { divergence } = await check(folder, {
    ...counter,
    clock: 'virtual',
    spec: 'Wait.tla',
    handlers: {
      Tick: (c, _, world) =>
        c.x++ === 0 ? sleep(5).then(() => Promise.reject(new Error('late'))) : world.advance(5),
    },
  });
  expect(divergence).toMatchObject({
    path: ['Tick'],
    message: 'the code raised an error in Tick: the earlier call Tick rejected: late',
  });
});

test.each([false, true])(
  'each system is torn down before the next one is created (an action throws: %s)',
  async (throws) => {
    let events = '';
    const { verdict } = await check(folder, {
      ...counter,
      key: (c) => c.x,
      create() {
        events += '(';
        return counter.create();
      },
      handlers: both((c, a) => (throws && c.x === 2 ? JSON.parse('') : step(c, a))),
      async teardown() {
        void Promise.reject(new Error('closed while waiting'));
        events += await Promise.resolve(')');
      },
    });
    expect(verdict === 'identical').toBe(!throws);
    expect(events).toMatch(/^(\(\))+$/);
  },
);

test.each<[Partial<Parameters<typeof check<ReturnType<typeof counter.create>>>[1]>, string]>([
  [
    { teardown: () => Promise.reject(new Error('busy')) },
    '`teardown` must work in every state, but it failed: busy',
  ],
  [
    {
      copy: (c) => Object.assign(new Counter(), c),
      handlers: both((_, __, world) => world.advance(1)),
    },
    'world.advance cannot be combined with `copy`',
  ],
  [{ clock: 'virtual', handlers: both((_, __, world) => world.advance(-1)) }, '0 or more, not -1'],
])(
  'a wrong use of the clock or of teardown is an error of the binding (case %#)',
  async (more, message) => {
    await expect(check(folder, Object.assign({ ...counter }, more))).rejects.toThrow(message);
  },
);

test('a call of world.advance that the first random calls have missed is an error with advice', async () => {
  const handlers = {
    Add: (c: Counter, _: unknown, world: World) => c.x++ === 30 && world.advance(1),
  };
  await expect(check(folder, { ...counter, spec: 'Endless.tla', handlers })).rejects.toThrow(
    "world.advance needs `clock: 'virtual'`",
  );
});
