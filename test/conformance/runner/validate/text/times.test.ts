import { expect, it } from 'vitest';
import { timeOf } from '../../../../../conformance/runner/validate/text/times.ts';

/** 2024-05-06T07:08:09.5Z */
const TIME = 1_714_979_289_500_000_000n;

it.each([
  ['2024-05-06T07:08:09.5Z', TIME],
  ['2024-05-06T12:38:09.500000001999+05:30', TIME + 1n],
  ['2024-05-05 23:08:09.5 -0800 PST m=+0.01', TIME],
  ['2024-05-06 07:08:09,500', TIME],
  ['2024/05/06 07:08:09', TIME - 500_000_000n],
  ['12:01:02.5 AM', 62_500_000_000n],
  ['2024-05-06 7:08:09.5 PM GMT+1200', TIME],
  ['2024-05-06 09:08:09.5 UTC+2', TIME],
  ['00:01:02.5', 62_500_000_000n],
  [1714979289.500001, TIME + 1000n],
  [1714979289500, TIME],
  [1714979289500001, TIME + 1000n],
  ['1714979289500000001', TIME + 1n],
  [0, 0n],
  [1.5, 1_500_000n],
])('reads the time %j', (ts, time) =>
  expect(timeOf({ line: 1, data: { ts }, prefix: '' }, 'ts')?.nanoseconds).toBe(time),
);

it.each(['', '5ms', '2024-02-30T00:00:00Z', '25:00:00', '2024-05-06 07:08:09 PST', null, -1])(
  '%j is no time',
  (time) => {
    expect(timeOf({ line: 1, data: { time }, prefix: '' }, 'time')).toBeUndefined();
  },
);

it.each([
  ['web-1  | 2024-05-06T07:08:09.5Z ', TIME],
  ['May  6 07:08:10 host app[12]: 2024-05-06 07:08:09,500 - INFO - ', TIME],
  ['Feb 29 00:00:01 host app[12]: ', BigInt(Date.UTC(1972, 1, 29, 0, 0, 1)) * 1_000_000n],
  ['1714979289.500000 host app[12]: ', TIME],
  ['[12] 10.0.0.1:80 ', undefined],
])('reads the prefix %j', (prefix, time) =>
  expect(timeOf({ line: 1, data: {}, prefix }, '@prefix')?.nanoseconds).toBe(time),
);

it('reads only the given path', () => {
  const line = { line: 1, data: { time: 1, 'a.b': { c: [2] } }, prefix: '07:08:09 ' };
  expect(['time', 'a.b.c.0', 'absent'].map((path) => timeOf(line, path)?.nanoseconds)).toEqual([
    1_000_000n,
    2_000_000n,
    undefined,
  ]);
});

it.each([
  ['2024-05-06T07:08:09Z', 'date', true, 1_000_000_000n],
  ['2024-05-06 07:08:09,500', 'date', false, 1_000_000n],
  ['2024-05-06 07:08:09.5 UTC', 'date', true, 100_000_000n],
  ['May  6 07:08:09', 'date without a year', false, 1_000_000_000n],
  ['07:08:09.1234567891', 'time of day', false, 1n],
  [1714979289.25, 'seconds since 1970', true, 10_000_000n],
  [1714979289500, 'milliseconds since 1970', true, 1_000_000n],
  ['1714979289500000001', 'nanoseconds since 1970', true, 1n],
  [1.7149792895e18, 'nanoseconds since 1970', true, 1000n],
  [0, 'milliseconds since some start', true, 1_000_000n],
])('%j is a %s', (time, form, hasZone, precision) => {
  expect(timeOf({ line: 1, data: { time }, prefix: '' }, 'time')).toMatchObject({
    form,
    hasZone,
    precision,
  });
});
