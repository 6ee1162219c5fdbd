import { expect, it } from 'vitest';
import { LogClock } from '../../../../../src/node/server/time/log-clock.ts';

it('the clock that timestamps log entries never goes back, and runs at half speed while it is ahead of the wall clock', () => {
  const world = {
    moment: 0,
    ahead: 0,
    now: () => world.moment,
    time: () => 1000 + world.moment + world.ahead,
  };
  const clock = new LogClock(world.now, world.time);
  const after = (milliseconds: number, known = 0) => {
    world.moment += milliseconds;
    return clock.time(known);
  };
  expect([after(0), after(7)]).toEqual([1000, 1007]);
  // An earlier leader's clock was 93 ms ahead. The wall clock catches up after twice that time.
  expect([after(0, 1100), after(1), after(1), after(98), after(86), after(10)]).toEqual([
    1100, 1100, 1101, 1150, 1193, 1203,
  ]);
  world.ahead = -50;
  expect([after(10), after(100)]).toEqual([1208, 1263]);
});
