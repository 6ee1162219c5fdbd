import { describe, expect, it } from 'vitest';
import { Dates } from '../../../../../src/node/server/time/dates.ts';
import { GroupClock, PATIENCE } from '../../../../../src/node/server/time/group-clock.ts';

const YEAR = 365 * 86_400_000;
const START = 50 * YEAR;

/** The clock of the server a. All dates are given as errors against the true time. */
function clockAmong(voters: Iterable<string>, logTime = () => 0) {
  const state = { now: 0.25, own: 0 };
  const truth = () => START + Math.floor(state.now);
  const world = { now: () => state.now, time: () => truth() + state.own };
  const dates = new Dates(world);
  const clock = new GroupClock({ self: 'a', world, dates, voters: () => [...voters], logTime });
  return {
    clock,
    dates,
    /** Lets time pass, sets the clocks, and returns the error of the group's date. */
    errorAfter(milliseconds: number, { a = state.own, ...others }: Record<string, number> = {}) {
      state.now += milliseconds;
      state.own = a;
      for (const [name, error] of Object.entries(others)) dates.heard(name, truth() + error);
      const date = clock.date();
      return date === undefined ? undefined : date - truth();
    },
  };
}

describe('with several voters', () => {
  it('there is no date until a majority of the voters is heard', () => {
    const { errorAfter } = clockAmong('abcde');
    expect(errorAfter(0, { b: 0, learner: 0 })).toBeUndefined();
    expect(errorAfter(0, { c: 0 })).toBe(0);
  });

  it.each([YEAR, 1001, -1001, -YEAR])(
    'two clocks of three that differ by %i ms give no first date, until the third decides',
    (error) => {
      for (const wrong of 'ab') {
        const { errorAfter, clock } = clockAmong('abc');
        const clocks = { a: 0, b: 0, [wrong]: error };
        expect([errorAfter(0, clocks), clock.whyDisputed]).toEqual([undefined, undefined]);
        expect(errorAfter(2 * PATIENCE, clocks)).toBeUndefined();
        expect(clock.whyDisputed).toContain("the cluster's time is unknown");
        expect([errorAfter(0, { c: 0 }), clock.whyDisputed]).toEqual([0, undefined]);
      }
    },
  );

  it('two clocks of three give a date once the wrong clock is corrected', () => {
    const { errorAfter } = clockAmong('abc');
    expect([errorAfter(0, { b: -YEAR }), errorAfter(10, { b: 0 })]).toEqual([undefined, 0]);
  });

  it('two voters whose clocks differ use the slower clock, because no third can decide', () => {
    expect(clockAmong('ab').errorAfter(0, { b: -5000 })).toBe(-5000);
  });

  it.each(['abc', 'abcd', 'abcde'])(
    'no minority of %s moves the first date by more than a second, whoever is missing',
    (voters) => {
      const errors = [0, 900, -900, 1800, -1800, YEAR, -YEAR, undefined];
      const minority = Math.ceil(voters.length / 2) - 1;
      let worlds: Record<string, number>[] = [{}];
      for (const name of voters)
        worlds = worlds.flatMap((world) =>
          errors.map((error) => (error === undefined ? world : { ...world, [name]: error })),
        );
      const moves = worlds
        .filter((world) => Object.values(world).filter((error) => error !== 0).length <= minority)
        .map((world) => Math.abs(clockAmong(voters).errorAfter(0, world) ?? 0));
      expect(Math.max(...moves)).toBe(900);
    },
  );

  it('of two running voters, one that is set back in small steps does not take the date along', () => {
    const { errorAfter } = clockAmong('abc');
    errorAfter(0, { b: 0 });
    const errors = [1, 2, 3, 4, 5].map((step) => errorAfter(1000, { a: -600 * step, b: 0 }));
    expect(errors).toEqual([-600, -600, -600, -600, -600]);
  });

  it('a joining server does not keep the date of the only member that it knew at first', () => {
    const voters = ['b'];
    const { errorAfter } = clockAmong(voters);
    errorAfter(0, { b: -YEAR });
    voters.push('c', 'd');
    expect(errorAfter(10, { c: 0 })).toBeUndefined();
    voters.push('a');
    expect([errorAfter(10), errorAfter(10, { d: 0 })]).toEqual([undefined, 0]);
  });

  it.each([
    [YEAR, 3000 - YEAR],
    [1900, 0],
    [-YEAR, 0],
  ])('right clocks and a log that is %i ms ahead of them are reported as %i', (error, ahead) => {
    const { clock, errorAfter } = clockAmong('abc', () => START + error);
    errorAfter(0, { b: 0, c: 0 });
    expect(errorAfter(3000)).toBe(0);
    expect(clock.ahead).toBe(ahead);
  });

  it('a server keeps its own date while that agrees with a majority', () => {
    expect(clockAmong('abc').errorAfter(0, { a: 900, b: 0, c: -5 })).toBe(900);
  });

  it.each([YEAR, 1001, -1001, -YEAR])('one clock that is wrong by %i ms is outvoted', (error) => {
    for (const wrong of 'abc') {
      const fromStart = clockAmong('abc');
      expect(fromStart.errorAfter(0, { a: 0, b: 0, c: 0, [wrong]: error })).toBe(0);
      const { errorAfter } = clockAmong('abc');
      errorAfter(0, { b: 0, c: 0 });
      for (let n = 0; n < 3; n++)
        expect(errorAfter(PATIENCE, { a: 0, b: 0, c: 0, [wrong]: error })).toBe(0);
    }
  });

  it('two wrong clocks of five are outvoted, even while the right ones are silent', () => {
    const { errorAfter } = clockAmong('abcde');
    errorAfter(0, { b: 0, c: 0 });
    expect(errorAfter(10, { a: YEAR, b: YEAR, c: 0 })).toBe(0);
  });

  it.each([YEAR, -YEAR])('of two running voters, one that jumps by %i ms is ignored', (error) => {
    for (const wrong of 'ab') {
      const { errorAfter, clock } = clockAmong('abc');
      errorAfter(0, { b: 0 });
      for (let n = 0; n < 3; n++)
        expect(errorAfter(PATIENCE, { a: 0, b: 0, [wrong]: error })).toBe(0);
      expect(clock.ahead).toBe(wrong === 'a' ? error : 0);
    }
  });

  it('the date follows at once when a majority jumps ahead, as after a suspension', () => {
    const { errorAfter } = clockAmong('abc');
    errorAfter(0, { b: 0, c: 0 });
    expect(errorAfter(10, { a: YEAR })).toBe(0);
    expect(errorAfter(10, { b: YEAR })).toBe(YEAR);
  });

  it('late messages neither move the date nor raise an alarm', () => {
    const { errorAfter, clock } = clockAmong('abc');
    errorAfter(0, { b: 0, c: 0 });
    for (let n = 0; n < 3; n++) expect(errorAfter(30_000, { b: -30_000, c: -30_000 })).toBe(0);
    expect(clock.ahead).toBe(0);
  });

  it('a clock that creeps ahead is brought back to the majority', () => {
    const { errorAfter } = clockAmong('abc');
    errorAfter(0, { b: 0, c: 0 });
    expect(errorAfter(10, { b: -5000, c: -5000 })).toBe(0);
    expect(errorAfter(PATIENCE, { b: -5000, c: -5000 })).toBe(-5000);
  });

  it('the wrong clock of a server that has long been silent no longer counts', () => {
    const { errorAfter } = clockAmong('abc');
    errorAfter(0, { b: 0, c: YEAR });
    expect(errorAfter(PATIENCE + 1, { a: YEAR, b: 0 })).toBe(0);
  });

  it('a wrong clock is reported once the difference has lasted, and until it ends', () => {
    const { errorAfter, clock } = clockAmong('abc');
    errorAfter(0, { a: YEAR, b: 0, c: 0 });
    expect(clock.ahead).toBe(0);
    errorAfter(2000);
    expect(clock.ahead).toBe(YEAR);
    errorAfter(10, { a: 0 });
    expect(clock.ahead).toBe(0);
  });
});

describe('a single voter', () => {
  it('believes the date at its start', () => {
    expect(clockAmong('a').errorAfter(0, { a: YEAR })).toBe(YEAR);
  });

  it('ignores a jump ahead until it has lasted for ten minutes', () => {
    const { errorAfter } = clockAmong('a');
    errorAfter(0);
    expect([
      errorAfter(10, { a: YEAR }),
      errorAfter(PATIENCE - 1),
      errorAfter(0, { a: 0 }),
    ]).toEqual([0, 0, 0]);
    expect([errorAfter(10, { a: YEAR }), errorAfter(PATIENCE - 1), errorAfter(1)]).toEqual([
      0,
      0,
      YEAR,
    ]);
  });

  it('returns at once from a short jump back', () => {
    const { errorAfter } = clockAmong('a');
    errorAfter(0);
    expect([errorAfter(10, { a: -YEAR }), errorAfter(60_000, { a: 0 })]).toEqual([-YEAR, 0]);
  });
});
